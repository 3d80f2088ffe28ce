//! Linearizable reads, processed one batch at a time.
//!
//! While one batch waits for its read index, new reads collect in the next, so a thousand reads cost one
//! round of heartbeats.
//! Source: etcd-io/etcd:server/etcdserver/read/read.go `LinearizableReadLoop`.

use super::pending_requests::{PendingRequestId, ReplyAddress};
use super::{Member, timer_msg};
use crate::raft::{Index, ReadContext, ReadState};
use crate::wire::Cx;
use crate::wire::etcd::{EtcdError, EtcdRequest, EtcdTimer};

#[derive(Debug, Clone, Default)]
pub(super) struct LinearizableReads {
    batch: Option<ReadBatch>,
    next: Vec<(ReplyAddress, EtcdRequest)>,
}

/// Reads that share one read index.
#[derive(Debug, Clone)]
struct ReadBatch {
    number: u64,
    /// The contexts of all ReadIndex requests sent for this batch. A response to any one of them confirms the
    /// batch.
    contexts: Vec<ReadContext>,
    /// The read index from the leader, which must be applied before responding.
    index: Option<Index>,
    reads: Vec<(ReplyAddress, EtcdRequest)>,
}

impl LinearizableReads {
    pub(super) fn pending_count(&self) -> usize {
        self.next.len() + self.batch.as_ref().map_or(0, |batch| batch.reads.len())
    }

    pub(super) fn is_pending(&self, number: u64) -> bool {
        self.batch.as_ref().is_some_and(|batch| batch.number == number)
    }
}

impl Member {
    pub(super) fn queue_read(
        &mut self,
        cx: &mut Cx<'_>,
        client: ReplyAddress,
        request: EtcdRequest,
    ) {
        self.reads.next.push((client, request));
        self.start_read_batch(cx);
    }

    /// Requests a read index for the queued reads, unless a batch is in flight.
    ///
    /// A member that is not serving yet sends an empty batch to check its readiness.
    pub(super) fn start_read_batch(&mut self, cx: &mut Cx<'_>) {
        let idle = self.reads.next.is_empty() && self.startup_queue.is_none();
        if self.reads.batch.is_some() || idle {
            return;
        }
        let number = self.requests.next_id();
        let reads = std::mem::take(&mut self.reads.next);
        self.reads.batch = Some(ReadBatch { number, contexts: Vec::new(), index: None, reads });
        self.set_request_deadline(cx, PendingRequestId::Read(number));
        self.request_read_index(cx, number);
    }

    /// Each attempt uses a new context, so that responses cannot be confused.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/read/read.go `RequestCurrentIndex`.
    fn request_read_index(&mut self, cx: &mut Cx<'_>, number: u64) {
        let reuses = self.has_reused_read_context_bug();
        let Some(batch) = &mut self.reads.batch else { return };
        cx.after(self.config.read_index_retry, timer_msg(EtcdTimer::ReadRetry(number)));
        let is_first = batch.contexts.is_empty() || reuses;
        let context = ReadContext(if is_first { number } else { self.requests.next_id() });
        // Without a leader the request is not sent, and is retried when the timer fires.
        if self.node.read_index(context).is_ok() {
            batch.contexts.push(context);
        }
    }

    /// Resends a ReadIndex request that has received no response and may have been lost.
    pub(super) fn retry_read(&mut self, cx: &mut Cx<'_>, number: u64) {
        let unconfirmed = |batch: &ReadBatch| batch.number == number && batch.index.is_none();
        if self.reads.batch.as_ref().is_some_and(unconfirmed) {
            self.request_read_index(cx, number);
        }
    }

    pub(super) fn on_read_index(&mut self, state: ReadState) {
        if let Some(batch) = &mut self.reads.batch
            && batch.contexts.contains(&state.context)
        {
            batch.index.get_or_insert(state.index);
        }
    }

    /// Serves the batch once its read index is applied, and starts the next.
    pub(super) fn serve_ready_reads(&mut self, cx: &mut Cx<'_>) {
        let applied = self.node.applied_index();
        let is_applied = |batch: &mut ReadBatch| batch.index.is_some_and(|index| index <= applied);
        let Some(batch) = self.reads.batch.take_if(is_applied) else { return };
        for (client, request) in batch.reads {
            if let Some(result) = self.store.answer(&request, self.now(cx)) {
                self.send_response(cx, client, result);
            }
        }
        self.start_serving(cx);
        self.start_read_batch(cx);
    }

    /// Fails the unconfirmed reads after a leader change, so that clients retry.
    pub(super) fn fail_unconfirmed_reads(&mut self, cx: &mut Cx<'_>) {
        if let Some(batch) = self.reads.batch.take_if(|batch| batch.index.is_none()) {
            self.fail_read_batch(cx, batch, EtcdError::LeaderChanged);
        }
    }

    pub(super) fn expire_read(&mut self, cx: &mut Cx<'_>, number: u64) {
        if let Some(batch) = self.reads.batch.take_if(|batch| batch.number == number) {
            self.fail_read_batch(cx, batch, EtcdError::Timeout);
        }
    }

    fn fail_read_batch(&mut self, cx: &mut Cx<'_>, batch: ReadBatch, error: EtcdError) {
        for (client, _) in batch.reads {
            self.send_response(cx, client, Err(error));
        }
        self.start_read_batch(cx);
    }
}
