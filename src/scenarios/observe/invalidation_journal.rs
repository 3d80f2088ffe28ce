//! A journal of recent changes that tells readers what to re-evaluate.

#![expect(missing_docs, reason = "`prova` does not export these items")]

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::SimTime;
use crate::wire::audit_event::AuditEvent;
use crate::wire::observer_notes::{RequestLossReason, RequestNote};

use super::committed_state::ObjectChange;
pub use super::request_cpu_waits::RequestCpuWait;

/// At this length the journal is cleared between events, to keep checkpoints cheap.
const MAX_ENTRIES: usize = 64;

/// One change to the state that predicates read.
#[derive(Clone, Debug)]
pub enum JournalEntry {
    /// An object was created, updated or deleted.
    Object(ObjectChange),
    /// The leader of etcd or the holder of a leader-election Lease may have changed.
    Leaders,
    /// A command started or finished.
    Command,
    /// An API server wrote an audit event.
    Audit(Arc<AuditEvent>),
    /// An etcd property was violated, or etcd's convergence or availability changed.
    Etcd,
    /// A container wrote a file.
    File,
    /// A client's request was served or lost.
    Request(FinishedRequest),
}

/// The result of a client's request.
#[derive(Clone, Debug)]
pub struct FinishedRequest {
    pub client: Str,
    pub sent: SimTime,
    pub ended: SimTime,
    /// The name of the pod that the Service's proxy rules selected.
    pub pod: Option<Str>,
    pub is_lost: bool,
    /// Whether the client gave up waiting, for a pod or for DNS.
    pub timed_out: bool,
    /// Whether the request was served by a pod on the client's own node.
    pub is_node_local: bool,
    pub cpu_wait: Option<RequestCpuWait>,
}

impl FinishedRequest {
    pub(super) fn new(
        ended: SimTime,
        request: &RequestNote,
        is_node_local: bool,
        cpu_wait: Option<RequestCpuWait>,
    ) -> Self {
        FinishedRequest {
            client: request.client.clone(),
            sent: SimTime::ZERO + ended.since(SimTime::ZERO + request.took),
            ended,
            pod: request.pod.as_ref().map(|pod| pod.name.clone()),
            is_lost: request.lost.is_some(),
            timed_out: request.lost == Some(RequestLossReason::TimedOut)
                || request.name_server.is_some(),
            is_node_local,
            cpu_wait,
        }
    }
}

/// The latest changes, numbered from the beginning of the run.
#[derive(Clone, Debug, Default)]
pub struct InvalidationJournal {
    /// The sequence number of the oldest retained entry.
    first: usize,
    entries: Vec<JournalEntry>,
}

impl InvalidationJournal {
    /// The sequence number of the next entry.
    #[inline]
    pub fn position(&self) -> usize {
        self.first + self.entries.len()
    }

    /// The entries from `position` on. Returns `None` if some were dropped, in which case anything may have
    /// changed.
    pub fn since(&self, position: usize) -> Option<&[JournalEntry]> {
        self.entries.get(position.checked_sub(self.first)?..)
    }

    pub(super) fn push(&mut self, entry: JournalEntry) {
        self.entries.push(entry);
    }

    /// Drops old entries. A reader that reads after every event misses none.
    pub(super) fn trim(&mut self) {
        if self.entries.len() >= MAX_ENTRIES {
            self.first = self.position();
            self.entries.clear();
        }
    }

    /// Tells every reader that anything may have changed.
    pub(super) fn invalidate(&mut self) {
        self.first = self.position() + 1;
        self.entries.clear();
    }
}
