//! A bounded log of the latest deliveries and API calls, for inspecting single messages.
//!
//! The log stores only each message's name and object. It drops the oldest entries when full, and is cheap to
//! clone because full chunks are shared.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::{DropReason, Event, EventId, KernelNote, NoteRecord, SimTime, Slot};
use crate::raft::{MessageBody, VoteKind};
use crate::wire::api::{ApiOk, ApiReply, WatchChange};
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::cri::CriCall;
use crate::wire::etcd::{EtcdIn, PeerMessage};
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::observer_notes::CallNote;
use crate::wire::traffic_client_messages::TrafficIn;
use crate::wire::{Msg, Note};

use super::timer_names::timer_name;

/// The number of entries per allocation.
const CHUNK_LEN: usize = 64;
/// The number of full chunks of message deliveries to keep, which is about 2,000 deliveries.
const DELIVERY_CHUNKS: usize = 31;
/// The number of full chunks to keep: about 500 calls.
const CALL_CHUNKS: usize = 8;

/// A message that was delivered or lost, or a timer that fired.
#[derive(Clone, Debug)]
pub struct Delivery {
    /// The event ID.
    pub id: EventId,
    /// The event whose handler sent the message.
    pub cause: EventId,
    /// The time of delivery or loss.
    pub at: SimTime,
    /// The sender.
    pub from: Slot,
    /// The recipient.
    pub to: Slot,
    /// The message's name: `RequestVote`, `WatchModified`. Empty if it was lost in the network.
    pub word: &'static str,
    /// The timer's purpose, such as `renew` or `probe`. Empty for other messages.
    pub chore: &'static str,
    /// The object that the message concerns. The name is empty for lists and watches.
    pub object: Option<(Kind, ObjectKey)>,
    /// The reason that the message was lost, if it was.
    pub lost: Option<DropReason>,
}

impl Delivery {
    /// Whether this is a timer, which an actor sends to itself.
    pub fn is_timer(&self) -> bool {
        self.from == self.to
    }
}

/// A completed call to an API server.
#[derive(Clone, Debug)]
pub struct LoggedCall {
    /// The time of the response.
    pub at: SimTime,
    /// The API server.
    pub server: Slot,
    /// The request and its outcome.
    pub note: Arc<CallNote>,
}

/// A bounded log of the most recent message deliveries and API calls.
#[derive(Clone, Debug, Default)]
pub struct MessageLog {
    /// Whether logging is disabled.
    brief: bool,
    deliveries: ChunkedRing<Delivery>,
    calls: ChunkedRing<LoggedCall>,
}

impl MessageLog {
    /// Creates an empty log. With `brief`, nothing is recorded.
    pub fn new(brief: bool) -> Self {
        MessageLog { brief, ..MessageLog::default() }
    }

    /// Iterates over the most recently delivered or lost messages, oldest first.
    pub fn deliveries(&self) -> impl DoubleEndedIterator<Item = &Delivery> {
        self.deliveries.iter()
    }

    /// The last calls, oldest first.
    pub fn calls(&self) -> impl DoubleEndedIterator<Item = &LoggedCall> {
        self.calls.iter()
    }

    /// Looks up a delivery, if it is still in the log.
    pub fn delivery(&self, id: EventId) -> Option<&Delivery> {
        self.deliveries().rev().find(|delivery| delivery.id == id)
    }

    /// Looks up a call by its request event, if it is still in the log.
    pub fn call(&self, request: EventId) -> Option<&LoggedCall> {
        self.calls().rev().find(|call| call.note.request == request)
    }

    /// The time at which a message was sent, if its cause is still in the log.
    pub fn sent_at(&self, delivery: &Delivery) -> Option<SimTime> {
        self.delivery(delivery.cause).map(|cause| cause.at)
    }

    pub(super) fn record_delivery(&mut self, event: &Event<Msg>) {
        if self.brief {
            return;
        }
        let delivery = Delivery {
            id: event.id,
            cause: event.cause,
            at: event.at,
            from: event.from.slot,
            to: event.to.slot,
            word: message_name(&event.msg),
            chore: timer_name(&event.msg),
            object: message_object(&event.msg),
            lost: None,
        };
        self.deliveries.push(delivery, DELIVERY_CHUNKS);
    }

    pub(super) fn record_note(&mut self, record: &NoteRecord<Note>) {
        if self.brief {
            return;
        }
        if let Note::Call(call) = &record.note {
            let note = Arc::new(call.as_ref().clone());
            self.calls.push(LoggedCall { at: record.at, server: record.actor, note }, CALL_CHUNKS);
        }
        if let Note::Kernel(KernelNote::Lost { event, from, to, why: reason }) = record.note {
            self.record_loss(record, event, from, to, reason);
        }
    }

    fn record_loss(
        &mut self,
        record: &NoteRecord<Note>,
        id: EventId,
        from: Slot,
        to: Slot,
        reason: DropReason,
    ) {
        // A message to a crashed recipient was already logged as a delivery.
        if let Some(last) = self.deliveries.tail.iter_mut().rev().find(|logged| logged.id == id) {
            last.lost = Some(reason);
            return;
        }
        let cause = if record.event == id { EventId::NONE } else { record.event };
        let (at, lost) = (record.at, Some(reason));
        let (word, chore, object) = ("", "", None);
        let delivery = Delivery { id, cause, at, from, to, word, chore, object, lost };
        self.deliveries.push(delivery, DELIVERY_CHUNKS);
    }
}

/// A ring buffer whose full chunks are shared between clones.
#[derive(Clone, Debug)]
struct ChunkedRing<T> {
    full: VecDeque<Arc<[T]>>,
    tail: Vec<T>,
}

impl<T> Default for ChunkedRing<T> {
    fn default() -> Self {
        ChunkedRing { full: VecDeque::new(), tail: Vec::new() }
    }
}

impl<T> ChunkedRing<T> {
    /// Adds an entry, keeping at most `max_chunks` full chunks. The newest entry is always in `tail`.
    fn push(&mut self, entry: T, max_chunks: usize) {
        if self.tail.len() == CHUNK_LEN {
            if self.full.len() == max_chunks {
                self.full.pop_front();
            }
            self.full.push_back(self.tail.drain(..).collect());
        }
        self.tail.push(entry);
    }

    fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.full.iter().flat_map(|chunk| chunk.iter()).chain(&self.tail)
    }
}

fn message_name(msg: &Msg) -> &'static str {
    match msg {
        Msg::Etcd(EtcdIn::Peer(message)) => raft_message_name(message),
        Msg::Api(ApiReply::Watch(event)) => match &event.change {
            WatchChange::Added(_) => "WatchAdded",
            WatchChange::Modified(_) => "WatchModified",
            WatchChange::Deleted(_) => "WatchDeleted",
            WatchChange::Several(_) => "WatchSeveral",
            WatchChange::Bookmark(_) => "WatchBookmark",
            WatchChange::Expired => "WatchExpired",
            WatchChange::Closed => "WatchClosed",
        },
        Msg::Etcd(_)
        | Msg::Hosts(_)
        | Msg::Api(_)
        | Msg::ApiServer(_)
        | Msg::Authorizer(_)
        | Msg::Autoscaler(_)
        | Msg::Balancer(_)
        | Msg::Cloud(_)
        | Msg::Controllers(_)
        | Msg::Kubelet(_)
        | Msg::Metrics(_)
        | Msg::Kubectl(_)
        | Msg::Proxy(_)
        | Msg::Runtime(_)
        | Msg::Scheduler(_)
        | Msg::Traffic(_) => msg.label(),
    }
}

/// Uses the names from the Raft paper.
fn raft_message_name(message: &PeerMessage) -> &'static str {
    match &message.body {
        MessageBody::Vote { kind: VoteKind::PreVote, .. } => "RequestPreVote",
        MessageBody::Vote { kind: VoteKind::Vote, .. } => "RequestVote",
        MessageBody::VoteResponse { kind: VoteKind::PreVote, granted: true } => "PreVoteGranted",
        MessageBody::VoteResponse { kind: VoteKind::PreVote, granted: false } => "PreVoteRefused",
        MessageBody::VoteResponse { kind: VoteKind::Vote, granted: true } => "VoteGranted",
        MessageBody::VoteResponse { kind: VoteKind::Vote, granted: false } => "VoteRefused",
        MessageBody::Append { .. } => "AppendEntries",
        MessageBody::AppendAccepted { .. } => "AppendAccepted",
        MessageBody::AppendRejected { .. } => "AppendRejected",
        MessageBody::Heartbeat { .. } => "Heartbeat",
        MessageBody::HeartbeatResponse { .. } => "HeartbeatResponse",
        MessageBody::Snapshot(_) => "InstallSnapshot",
        MessageBody::TimeoutNow => "TimeoutNow",
        MessageBody::TransferLeader { .. } => "TransferLeader",
        MessageBody::Propose { .. } => "Propose",
        MessageBody::ReadIndex { .. } => "ReadIndex",
        MessageBody::ReadIndexResponse { .. } => "ReadIndexResponse",
    }
}

fn message_object(msg: &Msg) -> Option<(Kind, ObjectKey)> {
    let identity = |object: &Object| (object.kind(), object.key());
    match msg {
        Msg::Api(ApiReply::Watch(event)) => event.change.object().map(identity),
        Msg::Api(ApiReply::Response(response)) => match &response.result {
            Ok(ApiOk::Object(object)) => Some(identity(object)),
            Ok(ApiOk::List { .. } | ApiOk::Token(_) | ApiOk::Done) | Err(_) => None,
        },
        Msg::ApiServer(ApiServerIn::Request(request)) => {
            Some((request.call.kind(), request.call.key()))
        }
        Msg::ApiServer(ApiServerIn::AddedEvent(event)) => {
            Some((event.request.call.kind(), event.request.call.key()))
        }
        Msg::ApiServer(ApiServerIn::Watch(start)) => Some((start.kind, ObjectKey::default())),
        Msg::Runtime(RuntimeIn::Cri(CriCall::RunPodSandbox(pod))) => {
            Some((Kind::Pod, pod.metadata.key()))
        }
        Msg::Runtime(RuntimeIn::Dial(dial)) => Some((Kind::Service, dial.service.clone())),
        Msg::Runtime(RuntimeIn::Review(review)) | Msg::ApiServer(ApiServerIn::Reviewed(review)) => {
            Some((Kind::Pod, review.target.pod.clone()))
        }
        Msg::Runtime(RuntimeIn::Serve(serve)) => Some((Kind::Pod, serve.target.pod.clone())),
        Msg::Traffic(TrafficIn::Routed { pod, .. }) => Some((Kind::Pod, pod.as_ref().clone())),
        Msg::Api(_)
        | Msg::ApiServer(_)
        | Msg::Authorizer(_)
        | Msg::Autoscaler(_)
        | Msg::Balancer(_)
        | Msg::Cloud(_)
        | Msg::Controllers(_)
        | Msg::Etcd(_)
        | Msg::Hosts(_)
        | Msg::Kubelet(_)
        | Msg::Metrics(_)
        | Msg::Kubectl(_)
        | Msg::Proxy(_)
        | Msg::Runtime(_)
        | Msg::Scheduler(_)
        | Msg::Traffic(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ring_drops_oldest_entries_and_preserves_order() {
        let mut ring = ChunkedRing::default();
        for number in 0..1_000_usize {
            ring.push(number, 3);
        }
        let entries: Vec<usize> = ring.iter().copied().collect();
        assert!(entries.len() <= 4 * CHUNK_LEN && entries.len() > 3 * CHUNK_LEN);
        assert_eq!(entries.last(), Some(&999));
        assert!(entries.is_sorted());
    }
}
