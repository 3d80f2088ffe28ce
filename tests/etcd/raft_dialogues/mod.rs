//! Transcript tests for Raft: `tests/dialogues/raft/*.txt`.
//!
//! Commands run against a few nodes with disks and a list of in-flight messages. Every tick, delivery and
//! fsync is an explicit command. Jitter is 0 unless `jitter` sets it, so a node campaigns after exactly the
//! election timeout.

use crate::dialogue;

mod formatting;

use std::collections::VecDeque;
use std::fmt::Write as _;

use prova_raft::{
    Config, Entry, HardState, Message, Node, NodeId, Payload, ReadContext, Ready, Role, Storage,
    VoterSet, Write,
};

use formatting::{describe_entry, describe_fact, describe_message, format_position, payload_text};

type RaftTestMessage = Message<String, String>;

/// A write from `ready` that has not been persisted yet.
struct PendingWrite {
    number: u64,
    write: Option<Write<String, String>>,
    after_write: Vec<RaftTestMessage>,
}

struct TestNode {
    node: Option<Node<String, String>>,
    disk: Storage<String, String>,
    pending: VecDeque<PendingWrite>,
    applied: Vec<String>,
    jitter: u32,
    isolated: bool,
}

#[derive(Default)]
struct RaftGroup {
    members: Vec<TestNode>,
    config: Option<Config>,
    network: Vec<RaftTestMessage>,
    out: String,
}

/// Positional and `name=value` arguments.
struct CommandArgs<'a>(Vec<&'a str>);

impl CommandArgs<'_> {
    fn positional(&self, index: usize) -> Option<&str> {
        self.0.iter().filter(|word| !word.contains('=')).nth(index).copied()
    }

    fn named_arg<T: std::str::FromStr>(&self, name: &str) -> Option<T> {
        let value_of = |word: &&str| {
            word.split_once('=').filter(|(key, _)| *key == name).map(|p| p.1.to_owned())
        };
        self.0.iter().find_map(value_of).and_then(|value| value.parse().ok())
    }

    fn number(&self, index: usize) -> Option<u64> {
        self.positional(index).and_then(|word| word.parse().ok())
    }
}

#[test]
fn raft_transcripts_match() {
    dialogue::run_dialogues("raft", RaftGroup::default, |group, command| {
        group.run_command(command)
    });
}

impl RaftGroup {
    fn run_command(&mut self, command: &str) -> String {
        let args = CommandArgs(command.split_whitespace().collect());
        self.out.clear();
        self.execute(&args)
            .unwrap_or_else(|| self.out.push_str("? this command is not understood\n"));
        std::mem::take(&mut self.out)
    }

    fn execute(&mut self, args: &CommandArgs<'_>) -> Option<()> {
        let id = args.number(1);
        match args.positional(0)? {
            "add-nodes" => self.add_nodes(id?, args),
            "jitter" => self.member_mut(id?)?.jitter = u32::try_from(args.number(2)?).ok()?,
            "tick" => self.tick(id?, args.named_arg("times").unwrap_or(1))?,
            "tick-election" => {
                let ticks = self.config.as_ref()?.election_tick;
                self.tick(id?, ticks)?;
            }
            "campaign" => self.running_node_mut(id?)?.campaign(),
            "propose" => {
                let data = args.positional(2)?.to_owned();
                let outcome = self.running_node_mut(id?)?.propose(data);
                writeln!(self.out, "{outcome:?}").ok()?;
            }
            "read-index" => {
                let outcome = self.running_node_mut(id?)?.read_index(ReadContext(args.number(2)?));
                writeln!(self.out, "{outcome:?}").ok()?;
            }
            "transfer-leader" => {
                self.running_node_mut(id?)?.transfer_leader(NodeId(args.number(2)?))
            }
            "forget-leader" => self.running_node_mut(id?)?.forget_leader(),
            "report-unreachable" => {
                self.running_node_mut(id?)?.report_unreachable(NodeId(args.number(2)?));
            }
            "report-snapshot" => {
                let delivered = args.positional(3)? == "ok";
                self.running_node_mut(id?)?.report_snapshot(NodeId(args.number(2)?), delivered);
            }
            "compact" => self.compact(id?, args.number(2)?)?,
            "ready" => self.handle_ready(id?)?,
            "persist" => self.persist(id?)?,
            "process" => self.process_until_idle(id?)?,
            "deliver" => self.deliver(args)?,
            "drop" => self.drop_messages(args),
            "messages" => self.show_network()?,
            "isolate" => self.member_mut(id?)?.isolated = true,
            "join" => self.member_mut(id?)?.isolated = false,
            "stabilize" => self.stabilize(args)?,
            // Like `stabilize`, but without output.
            "settle" => {
                self.stabilize(args)?;
                self.out.clear();
            }
            "crash" => self.crash(id?)?,
            "write-log" => self.restart_with_log(id?, args)?,
            "restart" => self.restart(id?)?,
            "raft-state" => self.show_states()?,
            "raft-log" => self.show_log(id?)?,
            "status" => self.show_progress(id?)?,
            "applied" => {
                let applied = self.member_mut(id?)?.applied.join(" ");
                writeln!(self.out, "{applied}").ok()?;
            }
            _ => return None,
        }
        Some(())
    }

    fn add_nodes(&mut self, count: u64, args: &CommandArgs<'_>) {
        let mut config = Config::new(NodeId(1));
        config.pre_vote = args.named_arg("pre-vote").unwrap_or(config.pre_vote);
        config.check_quorum = args.named_arg("check-quorum").unwrap_or(config.check_quorum);
        config.max_inflight_msgs = args.named_arg("inflight").unwrap_or(config.max_inflight_msgs);
        config.max_size_per_msg = args.named_arg("size").unwrap_or(config.max_size_per_msg);
        let voters = VoterSet::new((1..=count).map(NodeId));
        for id in 1..=count {
            let disk = Storage::new(voters.clone());
            let config = Config { id: NodeId(id), ..config.clone() };
            let node = Node::start(config, &disk).ok();
            self.members.push(TestNode {
                node,
                disk,
                pending: VecDeque::new(),
                applied: Vec::new(),
                jitter: 0,
                isolated: false,
            });
        }
        self.config = Some(config);
    }

    fn member_mut(&mut self, id: u64) -> Option<&mut TestNode> {
        self.members.get_mut(usize::try_from(id.checked_sub(1)?).ok()?)
    }

    fn running_node_mut(&mut self, id: u64) -> Option<&mut Node<String, String>> {
        self.member_mut(id)?.node.as_mut()
    }

    fn tick(&mut self, id: u64, times: u32) -> Option<()> {
        let jitter = self.member_mut(id)?.jitter;
        let node = self.running_node_mut(id)?;
        (0..times).for_each(|_| node.tick(|_| jitter));
        Some(())
    }

    /// Handles the node's `Ready`. Writes and the messages that depend on them wait for `persist`.
    fn handle_ready(&mut self, id: u64) -> Option<()> {
        let node = self.running_node_mut(id)?;
        if !node.has_ready() {
            return Some(());
        }
        let ready = node.ready();
        self.show_ready(id, &ready);
        self.send(ready.messages);
        let member = self.member_mut(id)?;
        for entry in &ready.committed {
            member.applied.push(payload_text(entry));
        }
        if let (Some(last), Some(node)) = (ready.committed.last(), &mut member.node) {
            node.applied(last.index);
        }
        if ready.write.is_some() || !ready.messages_after_write.is_empty() {
            member.pending.push_back(PendingWrite {
                number: ready.number,
                write: ready.write,
                after_write: ready.messages_after_write,
            });
        }
        Some(())
    }

    /// Completes the oldest pending write.
    fn persist(&mut self, id: u64) -> Option<()> {
        let member = self.member_mut(id)?;
        let Some(pending) = member.pending.pop_front() else { return Some(()) };
        let node = member.node.as_mut()?;
        if let Some(write) = &pending.write {
            member.disk.save(write);
        }
        node.persisted(pending.number);
        if let Some(snapshot) = pending.write.and_then(|write| write.snapshot) {
            member.applied = vec![snapshot.data];
            node.applied(snapshot.position.index);
        }
        self.send(pending.after_write);
        Some(())
    }

    /// Repeats `ready` and `persist` until the node is idle.
    fn process_until_idle(&mut self, id: u64) -> Option<()> {
        loop {
            let member = self.member_mut(id)?;
            let idle = member.node.as_ref().is_none_or(|node| !node.has_ready());
            if idle && member.pending.is_empty() {
                return Some(());
            }
            self.handle_ready(id)?;
            while !self.member_mut(id)?.pending.is_empty() {
                self.persist(id)?;
            }
        }
    }

    fn send(&mut self, messages: Vec<RaftTestMessage>) {
        for message in messages {
            let mut isolated =
                |id: NodeId| self.member_mut(id.0).is_none_or(|member| member.isolated);
            if !(isolated(message.from) || isolated(message.to)) {
                self.network.push(message);
            }
        }
    }

    /// Removes the messages that match the optional filters `to=`, `from=` and `type=`.
    fn take_matching(&mut self, args: &CommandArgs<'_>) -> Vec<RaftTestMessage> {
        let (to, from) = (args.named_arg("to"), args.named_arg("from"));
        let name: Option<String> = args.named_arg("type");
        let matches = |message: &RaftTestMessage| {
            to.is_none_or(|to| message.to == NodeId(to))
                && from.is_none_or(|from| message.from == NodeId(from))
                && name.as_ref().is_none_or(|name| message.body.name() == name)
        };
        let (selected, others) = std::mem::take(&mut self.network).into_iter().partition(matches);
        self.network = others;
        selected
    }

    fn deliver(&mut self, args: &CommandArgs<'_>) -> Option<()> {
        let keep: bool = args.named_arg("keep").unwrap_or(false);
        for message in self.take_matching(args) {
            writeln!(self.out, "{}", describe_message(&message)).ok()?;
            if keep {
                self.network.push(message.clone());
            }
            if let Some(node) = self.running_node_mut(message.to.0) {
                node.step(message);
            }
        }
        Some(())
    }

    fn drop_messages(&mut self, args: &CommandArgs<'_>) {
        for message in self.take_matching(args) {
            let line = describe_message(&message);
            self.out.push_str(&format!("lost: {line}\n"));
        }
    }

    /// Processes and delivers until all nodes are idle. IDs in `args` restrict this to those members.
    fn stabilize(&mut self, args: &CommandArgs<'_>) -> Option<()> {
        let named: Vec<u64> = (1..).map_while(|index| args.number(index)).collect();
        let all = 1..=self.members.len() as u64;
        let ids: Vec<u64> = if named.is_empty() { all.collect() } else { named };
        loop {
            let before = self.out.len();
            for id in &ids {
                if self.running_node_mut(*id).is_some() {
                    self.process_until_idle(*id)?;
                }
            }
            let (deliverable, others) = std::mem::take(&mut self.network)
                .into_iter()
                .partition(|m: &RaftTestMessage| ids.contains(&m.to.0));
            self.network = others;
            let deliverable: Vec<RaftTestMessage> = deliverable;
            for message in &deliverable {
                if let Some(node) = self.running_node_mut(message.to.0) {
                    node.step(message.clone());
                }
            }
            if deliverable.is_empty() && self.out.len() == before {
                return Some(());
            }
        }
    }

    fn crash(&mut self, id: u64) -> Option<()> {
        let member = self.member_mut(id)?;
        member.node = None;
        member.pending.clear();
        Some(())
    }

    /// Restarts a member with a log whose entries have the given terms.
    fn restart_with_log(&mut self, id: u64, args: &CommandArgs<'_>) -> Option<()> {
        let terms: Vec<u64> = (2..).map_while(|index| args.number(index)).collect();
        let entries = (1..)
            .zip(&terms)
            .map(|(index, term)| Entry { term: *term, index, payload: Payload::Empty })
            .collect();
        let hard_state = HardState {
            term: args.named_arg("term")?,
            vote: None,
            commit: args.named_arg("commit")?,
        };
        let write = Write {
            number: 0,
            hard_state: Some(hard_state),
            snapshot: None,
            entries,
            must_sync: true,
        };
        self.crash(id)?;
        self.member_mut(id)?.disk.save(&write);
        self.restart(id)
    }

    fn restart(&mut self, id: u64) -> Option<()> {
        let config = Config { id: NodeId(id), ..self.config.clone()? };
        let member = self.member_mut(id)?;
        member.applied =
            member.disk.snapshot().map(|snapshot| snapshot.data.clone()).into_iter().collect();
        member.node = Some(Node::start(config, &member.disk).ok()?);
        Some(())
    }

    fn compact(&mut self, id: u64, index: u64) -> Option<()> {
        let member = self.member_mut(id)?;
        let image = member.applied.join("+");
        let node = member.node.as_mut()?;
        let applied = node.applied_index();
        if let Some(snapshot) = node.create_snapshot(applied, image) {
            member.disk.save_snapshot(snapshot.clone());
        }
        node.compact(index);
        member.disk.compact(index);
        let first = node.first_index();
        writeln!(self.out, "first index {first}").ok()
    }

    fn show_ready(&mut self, id: u64, ready: &Ready<String, String>) {
        let mut line = |text: String| self.out.push_str(&format!("{id}: {text}\n"));
        ready.facts.iter().for_each(|fact| line(describe_fact(*fact)));
        if let Some(write) = &ready.write {
            let mut parts = Vec::new();
            if let Some(hard) = write.hard_state {
                let vote = hard.vote.map_or(0, |vote| vote.0);
                parts.push(format!("term={} vote={vote} commit={}", hard.term, hard.commit));
            }
            if let Some(snapshot) = &write.snapshot {
                parts.push(format!("snapshot at {}", format_position(snapshot.position)));
            }
            if !write.entries.is_empty() {
                let entries: Vec<String> = write.entries.iter().map(describe_entry).collect();
                parts.push(format!("entries [{}]", entries.join(", ")));
            }
            let sync = if write.must_sync { "fsync" } else { "no fsync" };
            line(format!("writes ({sync}): {}", parts.join("; ")));
        }
        ready
            .messages
            .iter()
            .for_each(|message| line(format!("sends {}", describe_message(message))));
        for message in &ready.messages_after_write {
            line(format!("after the write sends {}", describe_message(message)));
        }
        if !ready.committed.is_empty() {
            let entries: Vec<String> = ready.committed.iter().map(describe_entry).collect();
            line(format!("applies [{}]", entries.join(", ")));
        }
        for read in &ready.reads {
            line(format!("read {} may be answered at index {}", read.context.0, read.index));
        }
    }

    fn show_network(&mut self) -> Option<()> {
        for message in &self.network {
            writeln!(self.out, "{}", describe_message(message)).ok()?;
        }
        Some(())
    }

    fn show_states(&mut self) -> Option<()> {
        for (id, member) in (1..).zip(&self.members) {
            let Some(node) = &member.node else {
                writeln!(self.out, "{id}: down").ok()?;
                continue;
            };
            let leader = node.leader().map_or(0, |leader| leader.0);
            writeln!(
                self.out,
                "{id}: {} term={} leader={leader} commit={} last={} elapsed={}",
                node.role().name(),
                node.term(),
                node.commit(),
                format_position(node.last()),
                node.election_elapsed(),
            )
            .ok()?;
        }
        Some(())
    }

    fn show_log(&mut self, id: u64) -> Option<()> {
        let node = self.member_mut(id)?.node.as_ref()?;
        let mut lines = format!("commit={} applied={}\n", node.commit(), node.applied_index());
        if let Some(snapshot) = node.snapshot() {
            writeln!(
                lines,
                "snapshot at {}: {}",
                format_position(snapshot.position),
                snapshot.data
            )
            .ok()?;
        }
        for entry in node.entries() {
            writeln!(lines, "{}", describe_entry(entry)).ok()?;
        }
        self.out.push_str(&lines);
        Some(())
    }

    fn show_progress(&mut self, id: u64) -> Option<()> {
        let node = self.member_mut(id)?.node.as_ref()?;
        let mut lines = String::new();
        if node.role() != Role::Leader {
            lines.push_str("not the leader\n");
        }
        for (peer, progress) in node.progress() {
            let state = progress.state.name();
            write!(lines, "{peer}: {state} match={} next={}", progress.matched, progress.next)
                .ok()?;
            if progress.is_paused() {
                lines.push_str(" paused");
            }
            if !progress.recent_active {
                lines.push_str(" inactive");
            }
            if progress.inflight() > 0 {
                write!(lines, " inflight={}", progress.inflight()).ok()?;
            }
            lines.push('\n');
        }
        self.out.push_str(&lines);
        Some(())
    }
}
