//! Executes the commands of the interaction files on our nodes.

use prova_raft::{
    ConfChange, ConfChangeTransition, Config, HardState, MembershipChange, Message, MessageBody,
    Node, NodeId, Options, Position, ReadConfirmationMode, Snapshot, Storage, VoterSet, Write,
};

use super::member::{Delivery, NodeDriver};
use super::transcript::{self, TestProposal};

/// The election time-out of upstream's test environment \[ticks\].
const ELECTION_TICK: u32 = 3;

struct InteractionArgs<'a>(Vec<&'a str>);

impl InteractionArgs<'_> {
    fn value(&self, key: &str) -> Option<&str> {
        self.0.iter().find_map(|word| word.strip_prefix(key)?.strip_prefix('='))
    }

    fn is_flag_enabled(&self, key: &str) -> bool {
        self.value(key) == Some("true")
    }

    fn parse_number_list(&self, key: &str) -> Vec<u64> {
        let items = self.value(key).unwrap_or_default().split(['(', ',', ')']);
        items.filter_map(|item| item.parse().ok()).collect()
    }

    fn numbers(&self) -> Vec<u64> {
        self.0.iter().filter_map(|word| word.parse().ok()).collect()
    }
}

#[derive(Default)]
pub(super) struct InteractionEnv {
    members: Vec<NodeDriver>,
    network: Vec<Delivery>,
    /// At `log-level none` upstream records no output.
    is_muted: bool,
}

/// A task to run on one node: the heading for its output, and the function to call.
type NodeTask = (&'static str, fn(&mut NodeDriver, &mut Vec<Delivery>) -> String);

const READY: NodeTask = ("handling Ready", NodeDriver::process_ready);
const APPEND: NodeTask = ("processing append thread", NodeDriver::process_append_work);
const APPLY: NodeTask = ("processing apply thread", NodeDriver::process_apply_work);

fn member_index(id: u64) -> usize {
    usize::try_from(id - 1).expect("few nodes")
}

impl InteractionEnv {
    /// Executes one command and returns its output.
    pub(super) fn run(&mut self, command: &str, input: &[&str]) -> Result<String, String> {
        let command = command.replace(", ", ",");
        let mut words = command.split_whitespace();
        let verb = words.next().unwrap_or_default();
        let args = InteractionArgs(words.collect());
        let ids = args.numbers();
        let mut out = String::new();
        match (verb, &ids[..]) {
            ("log-level", []) => self.is_muted = args.0 == ["none"],
            ("add-nodes", [count]) => (0..*count).try_for_each(|_| self.add_node(&args))?,
            ("stabilize", []) => {
                out = self.stabilize(&Vec::from_iter(1..=self.members.len() as u64))
            }
            ("stabilize", _) => out = self.stabilize(&ids),
            ("process-ready", _) => out = self.run_task(&ids, READY),
            ("process-append-thread", _) => out = self.run_task(&ids, APPEND),
            ("process-apply-thread", _) => out = self.run_task(&ids, APPLY),
            ("deliver-msgs", _) => {
                let drops = args.parse_number_list("drop").into_iter().map(|id| (id, true));
                for (id, drop) in ids.iter().map(|id| (*id, false)).chain(drops) {
                    out += &self.deliver(id, args.value("type"), drop).unwrap_or_default();
                }
            }
            ("raft-state", []) => out = self.members.iter().map(describe_role).collect(),
            ("send-snapshot", [from, to]) => {
                let node = &self.members[member_index(*from)].node;
                let body = MessageBody::Snapshot(node.snapshot().ok_or("no snapshot")?.clone());
                let message = Message { from: node.id(), to: NodeId(*to), term: node.term(), body };
                out = transcript::format_message(&message);
                self.network.push(Delivery::Peer(message));
            }
            ("transfer-leadership", []) => {
                let (from, to) =
                    (args.parse_number_list("from")[0], NodeId(args.parse_number_list("to")[0]));
                self.members[member_index(from)].feed_node_input(|node| node.transfer_leader(to));
            }
            (_, [id, ..]) => {
                out = run_node_command(&mut self.members[member_index(*id)], verb, &args, input)?
            }
            _ => return Err(format!("unknown command `{command}`")),
        }
        if let Some(reason) = self.members.iter().find_map(|member| member.node.failure()) {
            return Err(reason.to_owned());
        }
        let is_muted = args.value("log-level").map_or(self.is_muted, |level| level == "none");
        Ok(if is_muted { String::new() } else { out })
    }

    fn add_node(&mut self, args: &InteractionArgs<'_>) -> Result<(), String> {
        let ids = |key| args.parse_number_list(key).into_iter().map(NodeId);
        let mut disk = Storage::new(VoterSet::default());
        if let [index] = args.parse_number_list("index")[..] {
            let voters = VoterSet::new(ids("voters")).with_learners(ids("learners"));
            disk.save(&Write {
                number: 0,
                hard_state: Some(HardState { commit: index, ..HardState::default() }),
                snapshot: Some(Snapshot {
                    position: Position { index, term: 1 },
                    voters,
                    data: (),
                }),
                entries: Vec::new(),
                must_sync: true,
            });
        }
        let inflight = args.value("inflight").and_then(|count| count.parse().ok());
        let config = Config {
            election_tick: ELECTION_TICK,
            max_inflight_msgs: inflight.unwrap_or(usize::MAX),
            pre_vote: args.is_flag_enabled("prevote"),
            check_quorum: args.is_flag_enabled("checkquorum"),
            ..Config::new(NodeId(self.members.len() as u64 + 1))
        };
        let mut options = Options::default();
        options.max_election_tick = Some(u32::MAX);
        options.step_down_on_removal = args.is_flag_enabled("step-down-on-removal");
        options.validate_conf_changes = !args.is_flag_enabled("disable-conf-change-validation");
        if args.value("read-only") == Some("lease-based") {
            options.read_only = ReadConfirmationMode::Lease;
        }
        let mut member = NodeDriver::new(Node::start(config, &disk)?.with_options(options)?, disk);
        member.is_async = args.is_flag_enabled("async-storage-writes");
        member.applies_singly = args.value("max-committed-size-per-ready") == Some("1");
        self.members.push(member);
        Ok(())
    }

    fn run_task(&mut self, ids: &[u64], (heading, work): NodeTask) -> String {
        let mut out = String::new();
        for id in ids {
            if ids.len() > 1 {
                out += &format!("> {id} {heading}\n");
            }
            out += &work(&mut self.members[member_index(*id)], &mut self.network);
        }
        out
    }

    /// Delivers or drops the messages in flight to `id`. Returns `None` if there are none.
    fn deliver(&mut self, id: u64, kind: Option<&str>, drop: bool) -> Option<String> {
        let matches = |delivery: &mut Delivery| match delivery {
            Delivery::Peer(m) => m.to.0 == id && kind.is_none_or(|kind| kind == m.body.name()),
            Delivery::Written(to, _) | Delivery::Applied(to, _) => {
                to.0 == id && !drop && kind.is_none()
            }
        };
        let mut out: Option<String> = None;
        for delivery in self.network.extract_if(.., matches) {
            let out = out.get_or_insert_default();
            match delivery {
                Delivery::Peer(message) if drop => {
                    *out += &format!("dropped: {}", transcript::format_message(&message));
                }
                Delivery::Peer(message) => {
                    *out += &transcript::format_message(&message);
                    self.members[member_index(id)].feed_node_input(|node| node.step(message));
                }
                Delivery::Written(_, number) => self.members[member_index(id)].on_persisted(number),
                Delivery::Applied(_, index) => self.members[member_index(id)].on_applied(index),
            }
        }
        out
    }

    /// Runs the nodes in rounds until all are idle.
    fn stabilize(&mut self, ids: &[u64]) -> String {
        let mut out = String::new();
        for _ in 0..1_000 {
            let before = out.len();
            for id in ids {
                if self.members[member_index(*id)].has_ready() {
                    out += &format!("> {id} {}\n{}", READY.0, self.run_task(&[*id], READY));
                }
            }
            for id in ids {
                if let Some(received) = self.deliver(*id, None, false) {
                    out += &format!("> {id} receiving messages\n{received}");
                }
            }
            let appends: fn(&NodeDriver) -> usize = |member| member.to_append.len();
            for (work, count) in [(APPEND, appends), (APPLY, |member| member.to_apply.len())] {
                for id in ids {
                    let count = count(&self.members[member_index(*id)]);
                    if count > 0 {
                        out += &format!("> {id} {}\n", work.0);
                        out.extend((0..count).map(|_| self.run_task(&[*id], work)));
                    }
                }
            }
            if out.len() == before {
                return out;
            }
        }
        out + "the nodes never come to rest\n"
    }
}

fn run_node_command(
    member: &mut NodeDriver,
    verb: &str,
    args: &InteractionArgs<'_>,
    input: &[&str],
) -> Result<String, String> {
    let mut out = String::new();
    let extra = member.timeout - ELECTION_TICK;
    match (verb, &args.0[1..]) {
        ("campaign", []) => member.feed_node_input(Node::campaign),
        ("forget-leader", []) => member.feed_node_input(Node::forget_leader),
        ("tick-heartbeat", []) => member.feed_node_input(|node| node.tick(|_| extra)),
        ("tick-election", []) => {
            (0..ELECTION_TICK).for_each(|_| member.feed_node_input(|node| node.tick(|_| extra)));
        }
        ("set-randomized-election-timeout", [_]) => {
            member.timeout =
                args.value("timeout").and_then(|t| t.parse().ok()).ok_or("no timeout")?;
        }
        ("report-unreachable", [_]) => {
            member.feed_node_input(|node| node.report_unreachable(NodeId(args.numbers()[1])));
        }
        ("propose", [data]) => {
            out = propose(
                member,
                TestProposal { text: format!("EntryNormal {data:?}"), change: None },
            );
        }
        ("propose-conf-change", _) => {
            out = propose(member, parse_conf_change(args, &input.join(" "))?)
        }
        ("compact", [_]) => {
            member.feed_node_input(|node| node.compact(args.numbers()[1]));
            member.disk.compact(args.numbers()[1]);
            out = member.describe_log();
        }
        ("raft-log", []) => out = member.describe_log(),
        ("status", []) => {
            let learners = member.node.voters().learners();
            let all = member.node.progress().iter();
            out = all
                .map(|(id, p)| transcript::format_progress(*id, p, learners.contains(id)))
                .collect();
        }
        _ => return Err(format!("unknown command `{verb}`")),
    }
    Ok(out)
}

fn propose(member: &mut NodeDriver, command: TestProposal) -> String {
    let is_accepted = member.feed_node_input(|node| node.propose(command)).is_ok();
    if is_accepted { "ok" } else { "raft proposal dropped" }.to_owned()
}

fn parse_conf_change(args: &InteractionArgs<'_>, words: &str) -> Result<TestProposal, String> {
    let change = |word: &str| match word.split_at_checked(1).map(|(kind, id)| (kind, id.parse())) {
        Some(("v", Ok(id))) => Ok(MembershipChange::AddVoter(NodeId(id))),
        Some(("l", Ok(id))) => Ok(MembershipChange::AddLearner(NodeId(id))),
        Some(("r", Ok(id))) => Ok(MembershipChange::Remove(NodeId(id))),
        _ => Err(format!("unknown change `{word}`")),
    };
    let changes = words.split_whitespace().map(change).collect::<Result<Vec<_>, _>>()?;
    let transition = match args.value("transition") {
        None | Some("auto") => ConfChangeTransition::Auto,
        Some("implicit") => ConfChangeTransition::Implicit,
        Some("explicit") => ConfChangeTransition::Explicit,
        Some(other) => return Err(format!("unknown transition `{other}`")),
    };
    let kind = if args.is_flag_enabled("v1") { "EntryConfChange" } else { "EntryConfChangeV2" };
    let text = format!("{kind} {words}").trim_end().to_owned();
    Ok(TestProposal { text, change: Some(ConfChange::new(transition, changes)) })
}

fn describe_role(NodeDriver { node, .. }: &NodeDriver) -> String {
    let voter = if node.voters().contains(node.id()) { "Voter" } else { "Non-Voter" };
    let (role, leader) = (node.role().name(), node.leader().map_or(0, |id| id.0));
    format!("{}: {role} ({voter}) Term:{} Lead:{leader}\n", node.id(), node.term())
}
