//! Drives one of Prova's Raft nodes in the same way that the upstream test environment drives a `RawNode`.
//!
//! Upstream builds messages on each input, but this implementation builds appends in `ready`. So `ready` is
//! called after every input, and its output is buffered until `process-ready`.

use std::collections::VecDeque;

use prova_raft::{Entry, Index, Message, MessageBody, Node, NodeId, Role, Storage, Write};

use super::transcript::{self, TestProposal, format_field};

pub(super) type Packet = Message<TestProposal, ()>;

/// A message or completion in flight to a node.
pub(super) enum Delivery {
    Peer(Packet),
    Written(NodeId, u64),
    Applied(NodeId, Index),
}

/// The storage writes that a `Ready` requests.
#[derive(Default)]
pub(super) struct DiskWork {
    writes: Vec<Write<TestProposal, ()>>,
    responses: Vec<Packet>,
}

pub(super) struct NodeDriver {
    pub(super) node: Node<TestProposal, ()>,
    pub(super) disk: Storage<TestProposal, ()>,
    /// The next randomized election timeout, in ticks.
    pub(super) timeout: u32,
    pub(super) is_async: bool,
    pub(super) applies_singly: bool,
    pub(super) to_append: VecDeque<DiskWork>,
    pub(super) to_apply: VecDeque<Vec<Entry<TestProposal>>>,
    last_soft_state: (Option<NodeId>, Role),
    work: DiskWork,
    messages: Vec<Packet>,
    committed: VecDeque<Entry<TestProposal>>,
}

impl NodeDriver {
    pub(super) fn new(node: Node<TestProposal, ()>, disk: Storage<TestProposal, ()>) -> Self {
        Self {
            timeout: 2 * node.config().election_tick - 1,
            node,
            disk,
            is_async: false,
            applies_singly: false,
            to_append: VecDeque::new(),
            to_apply: VecDeque::new(),
            last_soft_state: (None, Role::Follower),
            work: DiskWork::default(),
            messages: Vec::new(),
            committed: VecDeque::new(),
        }
    }

    /// Gives the node one input and stages its output.
    pub(super) fn feed_node_input<T>(
        &mut self,
        call: impl FnOnce(&mut Node<TestProposal, ()>) -> T,
    ) -> T {
        let result = call(&mut self.node);
        while self.node.has_ready() {
            let ready = self.node.ready();
            self.work.writes.extend(ready.write);
            self.committed.extend(ready.committed);
            // Upstream always delays these responses until the write is persisted, but never delays vote
            // requests.
            for message in ready.messages.into_iter().chain(ready.messages_after_write) {
                let waits = matches!(
                    message.body,
                    MessageBody::AppendAccepted { .. }
                        | MessageBody::AppendRejected { .. }
                        | MessageBody::VoteResponse { .. }
                );
                if waits { &mut self.work.responses } else { &mut self.messages }.push(message);
            }
        }
        result
    }

    pub(super) fn has_ready(&self) -> bool {
        self.last_soft_state != (self.node.leader(), self.node.role())
            || !(self.work.writes.is_empty() && self.work.responses.is_empty())
            || !(self.messages.is_empty() && self.committed.is_empty())
    }

    pub(super) fn process_ready(&mut self, network: &mut Vec<Delivery>) -> String {
        let mut out = self.describe_state();
        let work = std::mem::take(&mut self.work);
        let messages = std::mem::take(&mut self.messages);
        let sent: String =
            messages.iter().chain(&work.responses).map(transcript::format_message).collect();
        network.extend(messages.into_iter().map(Delivery::Peer));
        let commit = self.node.commit();
        let mut committed = self.take_committed(commit);
        if self.is_async {
            if !(work.writes.is_empty() && work.responses.is_empty()) {
                self.to_append.push_back(work);
            }
            self.to_apply.extend((!committed.is_empty()).then(|| committed.clone()));
        } else {
            self.apply_conf_changes(&committed);
            if let Some(number) = self.persist_disk_work(work, network) {
                self.on_persisted(number);
            }
            // We return committed entries only once they are on disk; upstream returns them in the same
            // `Ready`.
            if !self.applies_singly {
                let late = self.take_committed(commit);
                self.apply_conf_changes(&late);
                committed.extend(late);
            }
            if let Some(last) = committed.last() {
                self.on_applied(last.index);
            }
        }
        if !committed.is_empty() {
            out += &format!("CommittedEntries:\n{}", transcript::format_entries(&committed));
        }
        out + &sent
    }

    /// Formats the role and the contents of the staged writes.
    fn describe_state(&mut self) -> String {
        let writes = &self.work.writes;
        // We sync a snapshot with the log; upstream leaves that to its caller.
        let must_sync = writes.iter().any(|write| write.must_sync && write.snapshot.is_none());
        let mut out = format!("Ready MustSync={must_sync}:\n");
        let now = (self.node.leader(), self.node.role());
        if std::mem::replace(&mut self.last_soft_state, now) != now {
            out += &format!("Lead:{} State:{}\n", now.0.map_or(0, |id| id.0), now.1.name());
        }
        if let Some(state) = writes.iter().rev().find_map(|write| write.hard_state) {
            let vote = format_field("Vote", state.vote.map_or(0, |id| id.0));
            out += &format!("HardState Term:{}{vote} Commit:{}\n", state.term, state.commit);
        }
        let mut entries: Vec<&Entry<TestProposal>> = Vec::new();
        for entry in writes.iter().flat_map(|write| &write.entries) {
            entries.retain(|earlier| earlier.index < entry.index);
            entries.push(entry);
        }
        if !entries.is_empty() {
            out += &format!("Entries:\n{}", transcript::format_entries(entries));
        }
        if let Some(snapshot) = writes.iter().rev().find_map(|write| write.snapshot.as_ref()) {
            out += &format!("Snapshot {}\n", transcript::format_snapshot(snapshot));
        }
        out
    }

    fn take_committed(&mut self, up_to: Index) -> Vec<Entry<TestProposal>> {
        let count = self.committed.partition_point(|entry| entry.index <= up_to);
        self.committed.drain(..if self.applies_singly { count.min(1) } else { count }).collect()
    }

    /// Persists the pending writes and returns the sequence number of the last one.
    fn persist_disk_work(&mut self, work: DiskWork, network: &mut Vec<Delivery>) -> Option<u64> {
        work.writes.iter().for_each(|write| self.disk.save(write));
        network.extend(work.responses.into_iter().map(Delivery::Peer));
        work.writes.last().map(|write| write.number)
    }

    fn apply_conf_changes(&mut self, entries: &[Entry<TestProposal>]) {
        for change in entries.iter().filter_map(|entry| entry.data()?.change.as_ref()) {
            self.feed_node_input(|node| node.apply_conf_change(change))
                .expect("a change that fits");
        }
    }

    pub(super) fn on_persisted(&mut self, number: u64) {
        self.feed_node_input(|node| node.persisted(number));
        if let Some(index) = self.disk.snapshot().map(|snapshot| snapshot.position.index) {
            self.feed_node_input(|node| node.applied(index));
        }
    }

    /// Upstream's environment always has a snapshot of everything that is applied.
    pub(super) fn on_applied(&mut self, index: Index) {
        let snapshot = self.feed_node_input(|node| {
            node.applied(index);
            node.create_snapshot(index, ()).cloned()
        });
        if let Some(snapshot) = snapshot {
            self.disk.save_snapshot(snapshot);
        }
    }

    pub(super) fn process_append_work(&mut self, network: &mut Vec<Delivery>) -> String {
        let Some(work) = self.to_append.pop_front() else {
            return "no append work to perform\n".to_owned();
        };
        let out = work.responses.iter().map(transcript::format_message).collect();
        let number = self.persist_disk_work(work, network);
        network.extend(number.map(|number| Delivery::Written(self.node.id(), number)));
        out
    }

    pub(super) fn process_apply_work(&mut self, network: &mut Vec<Delivery>) -> String {
        let Some(entries) = self.to_apply.pop_front() else {
            return "no apply work to perform\n".to_owned();
        };
        self.apply_conf_changes(&entries);
        network.extend(entries.last().map(|last| Delivery::Applied(self.node.id(), last.index)));
        String::new()
    }

    pub(super) fn describe_log(&self) -> String {
        let last = self.disk.last_index();
        if self.disk.entries().is_empty() {
            format!("log is empty: first index={}, last index={last}", last + 1)
        } else {
            transcript::format_entries(self.disk.entries())
        }
    }
}
