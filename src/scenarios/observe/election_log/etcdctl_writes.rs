//! Remembers which log entries hold the writes of `etcdctl` commands.
//!
//! The members' logs cannot answer that: they drop the content of an entry once all have applied it, and an erased
//! entry is in none of them.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::etcd::Member;
use crate::kernel::{ChunkedList, SimTime};
use crate::raft::{Index, Position};
use crate::wire::etcd::{Command, EtcdRequest, Mutation, PutRequest, RequestOp};
use crate::wire::recorded_command::RecordedCommand;

/// Limits both the recorded `etcdctl` commands and the Raft log entries that they wrote.
const MAX_WRITES: usize = 256;

/// A put, delete or transaction of `etcdctl` that a leader has appended to its log.
#[derive(Clone, Debug)]
pub struct EtcdctlWrite {
    /// When the leader appended the entry.
    pub at: SimTime,
    /// The entry's place in the log.
    pub entry: Position,
    /// The content of the entry.
    pub command: Arc<Command>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct EtcdctlWrites {
    /// Finished commands stay, because a request can reach the leader after its command has timed out.
    commands: ChunkedList<Arc<RecordedCommand>>,
    pub(super) entries: ChunkedList<EtcdctlWrite>,
}

impl EtcdctlWrites {
    pub(super) fn record_command(&mut self, command: &Arc<RecordedCommand>) {
        let request = command.etcd_request();
        if matches!(
            request,
            Some(EtcdRequest::Put(_) | EtcdRequest::DeleteRange(_) | EtcdRequest::Txn(_))
        ) {
            self.commands.push(command.clone());
            if self.commands.len() > MAX_WRITES {
                self.commands.drop_first();
            }
        }
    }

    /// Records those of the leader's new entries that a command has asked for.
    pub(super) fn record_append(
        &mut self,
        at: SimTime,
        leader: &Member,
        appended: RangeInclusive<Index>,
    ) {
        if self.commands.is_empty() {
            return;
        }
        for entry in appended.filter_map(|index| leader.node().entry(index)) {
            let Some(command) = entry.data() else { continue };
            let mut requests = self.commands.iter().filter_map(|command| command.etcd_request());
            if !requests.any(|request| is_requested_by(&command.mutation, request)) {
                continue;
            }

            // The whole log looks new after a restart.
            let entry = entry.position();
            if self.entries.iter().all(|write| write.entry != entry) {
                self.entries.push(EtcdctlWrite { at, entry, command: command.clone() });
            }
            if self.entries.len() > MAX_WRITES {
                self.entries.drop_first();
            }
        }
    }
}

/// Leases are not compared, because `etcdctl` fills in their IDs when it sends the request.
fn is_requested_by(mutation: &Mutation, request: &EtcdRequest) -> bool {
    match (mutation, request) {
        (Mutation::Put(logged), EtcdRequest::Put(sent)) => is_same_put(logged, sent),
        (Mutation::DeleteRange(logged), EtcdRequest::DeleteRange(sent)) => **logged == *sent,
        (Mutation::Txn(logged), EtcdRequest::Txn(sent)) => {
            are_same_operations(&logged.success, &sent.success)
                && are_same_operations(&logged.failure, &sent.failure)
        }
        _ => false,
    }
}

fn is_same_put(logged: &PutRequest, sent: &PutRequest) -> bool {
    logged.key == sent.key && logged.value == sent.value
}

fn are_same_operations(logged: &[RequestOp], sent: &[RequestOp]) -> bool {
    let is_same = |pair: (&RequestOp, &RequestOp)| match pair {
        (RequestOp::Put(logged), RequestOp::Put(sent)) => is_same_put(logged, sent),
        (logged, sent) => logged == sent,
    };
    logged.len() == sent.len() && logged.iter().zip(sent).all(is_same)
}
