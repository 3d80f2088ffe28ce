//! The commands of the interaction files, carried out on our nodes.

use prova::raft::{
    Body, Change, ConfChange, Config, HardState, Message, Node, NodeId, Options, Position,
    ReadOnly, Snapshot, Storage, Transition, VoterSet, Write,
};

use super::member::{Delivery, Member};
use super::transcript::{self, Command};

/// The election time-out of upstream's test environment \[ticks\].
const ELECTION_TICK: u32 = 3;

/// The words after a command's name.
struct Args<'a>(Vec<&'a str>);

impl Args<'_> {
    fn value(&self, key: &str) -> Option<&str> {
        self.0.iter().find_map(|word| word.strip_prefix(key)?.strip_prefix('='))
    }

    fn is_on(&self, key: &str) -> bool {
        self.value(key) == Some("true")
    }

    fn list(&self, key: &str) -> Vec<u64> {
        let items = self.value(key).unwrap_or_default().split(['(', ',', ')']);
        items.filter_map(|item| item.parse().ok()).collect()
    }

    fn numbers(&self) -> Vec<u64> {
        self.0.iter().filter_map(|word| word.parse().ok()).collect()
    }
}

#[derive(Default)]
pub(super) struct Cluster {
    members: Vec<Member>,
    network: Vec<Delivery>,
    /// At `log-level none` upstream records no output.
    is_muted: bool,
}

/// A piece of work of one node, with the heading of its output.
type Work = (&'static str, fn(&mut Member, &mut Vec<Delivery>) -> String);

const READY: Work = ("handling Ready", Member::process_ready);
const APPEND: Work = ("processing append thread", Member::append_thread);
const APPLY: Work = ("processing apply thread", Member::apply_thread);

fn place(id: u64) -> usize {
    usize::try_from(id - 1).expect("few nodes")
}

impl Cluster {
    /// Carries out one command and answers its output.
    pub(super) fn run(&mut self, command: &str, input: &[&str]) -> Result<String, String> {
        let command = command.replace(", ", ",");
        let mut words = command.split_whitespace();
        let verb = words.next().unwrap_or_default();
        let args = Args(words.collect());
        let ids = args.numbers();
        let mut out = String::new();
        match (verb, &ids[..]) {
            ("log-level", []) => self.is_muted = args.0 == ["none"],
            ("add-nodes", [count]) => (0..*count).try_for_each(|_| self.add_node(&args))?,
            ("stabilize", []) => {
                out = self.stabilize(&Vec::from_iter(1..=self.members.len() as u64))
            }
            ("stabilize", _) => out = self.stabilize(&ids),
            ("process-ready", _) => out = self.each(&ids, READY),
            ("process-append-thread", _) => out = self.each(&ids, APPEND),
            ("process-apply-thread", _) => out = self.each(&ids, APPLY),
            ("deliver-msgs", _) => {
                let drops = args.list("drop").into_iter().map(|id| (id, true));
                for (id, drop) in ids.iter().map(|id| (*id, false)).chain(drops) {
                    out += &self.deliver(id, args.value("type"), drop).unwrap_or_default();
                }
            }
            ("raft-state", []) => out = self.members.iter().map(describe_role).collect(),
            ("send-snapshot", [from, to]) => {
                let node = &self.members[place(*from)].node;
                let body = Body::Snapshot(node.snapshot().ok_or("no snapshot")?.clone());
                let message = Message { from: node.id(), to: NodeId(*to), term: node.term(), body };
                out = transcript::message(&message);
                self.network.push(Delivery::Peer(message));
            }
            ("transfer-leadership", []) => {
                let (from, to) = (args.list("from")[0], NodeId(args.list("to")[0]));
                self.members[place(from)].input(|node| node.transfer_leader(to));
            }
            (_, [id, ..]) => out = run_at(&mut self.members[place(*id)], verb, &args, input)?,
            _ => return Err(format!("unknown command `{command}`")),
        }
        if let Some(reason) = self.members.iter().find_map(|member| member.node.failure()) {
            return Err(reason.to_owned());
        }
        let is_muted = args.value("log-level").map_or(self.is_muted, |level| level == "none");
        Ok(if is_muted { String::new() } else { out })
    }

    fn add_node(&mut self, args: &Args<'_>) -> Result<(), String> {
        let ids = |key| args.list(key).into_iter().map(NodeId);
        let mut disk = Storage::new(VoterSet::default());
        if let [index] = args.list("index")[..] {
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
            pre_vote: args.is_on("prevote"),
            check_quorum: args.is_on("checkquorum"),
            ..Config::new(NodeId(self.members.len() as u64 + 1))
        };
        let mut options = Options::default();
        options.max_election_tick = Some(u32::MAX);
        options.step_down_on_removal = args.is_on("step-down-on-removal");
        options.validate_conf_changes = !args.is_on("disable-conf-change-validation");
        if args.value("read-only") == Some("lease-based") {
            options.read_only = ReadOnly::Lease;
        }
        let mut member = Member::new(Node::start(config, &disk)?.with_options(options)?, disk);
        member.is_async = args.is_on("async-storage-writes");
        member.applies_singly = args.value("max-committed-size-per-ready") == Some("1");
        self.members.push(member);
        Ok(())
    }

    fn each(&mut self, ids: &[u64], (heading, work): Work) -> String {
        let mut out = String::new();
        for id in ids {
            if ids.len() > 1 {
                out += &format!("> {id} {heading}\n");
            }
            out += &work(&mut self.members[place(*id)], &mut self.network);
        }
        out
    }

    /// Delivers or drops what is under way to `id`; answers nothing if there was nothing.
    fn deliver(&mut self, id: u64, kind: Option<&str>, drop: bool) -> Option<String> {
        let is_meant = |delivery: &mut Delivery| match delivery {
            Delivery::Peer(m) => m.to.0 == id && kind.is_none_or(|kind| kind == m.body.name()),
            Delivery::Written(to, _) | Delivery::Applied(to, _) => {
                to.0 == id && !drop && kind.is_none()
            }
        };
        let mut out: Option<String> = None;
        for delivery in self.network.extract_if(.., is_meant) {
            let out = out.get_or_insert_default();
            match delivery {
                Delivery::Peer(message) if drop => {
                    *out += &format!("dropped: {}", transcript::message(&message));
                }
                Delivery::Peer(message) => {
                    *out += &transcript::message(&message);
                    self.members[place(id)].input(|node| node.step(message));
                }
                Delivery::Written(_, number) => self.members[place(id)].written(number),
                Delivery::Applied(_, index) => self.members[place(id)].applied(index),
            }
        }
        out
    }

    /// Lets the nodes work in rounds until none has anything left to do.
    fn stabilize(&mut self, ids: &[u64]) -> String {
        let mut out = String::new();
        for _ in 0..1_000 {
            let before = out.len();
            for id in ids {
                if self.members[place(*id)].has_ready() {
                    out += &format!("> {id} {}\n{}", READY.0, self.each(&[*id], READY));
                }
            }
            for id in ids {
                if let Some(received) = self.deliver(*id, None, false) {
                    out += &format!("> {id} receiving messages\n{received}");
                }
            }
            let appends: fn(&Member) -> usize = |member| member.to_append.len();
            for (work, count) in [(APPEND, appends), (APPLY, |member| member.to_apply.len())] {
                for id in ids {
                    let count = count(&self.members[place(*id)]);
                    if count > 0 {
                        out += &format!("> {id} {}\n", work.0);
                        out.extend((0..count).map(|_| self.each(&[*id], work)));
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

/// The commands that concern one node.
fn run_at(
    member: &mut Member,
    verb: &str,
    args: &Args<'_>,
    input: &[&str],
) -> Result<String, String> {
    let mut out = String::new();
    let extra = member.timeout - ELECTION_TICK;
    match (verb, &args.0[1..]) {
        ("campaign", []) => member.input(Node::campaign),
        ("forget-leader", []) => member.input(Node::forget_leader),
        ("tick-heartbeat", []) => member.input(|node| node.tick(|_| extra)),
        ("tick-election", []) => {
            (0..ELECTION_TICK).for_each(|_| member.input(|node| node.tick(|_| extra)));
        }
        ("set-randomized-election-timeout", [_]) => {
            member.timeout =
                args.value("timeout").and_then(|t| t.parse().ok()).ok_or("no timeout")?;
        }
        ("report-unreachable", [_]) => {
            member.input(|node| node.report_unreachable(NodeId(args.numbers()[1])));
        }
        ("propose", [data]) => {
            out = propose(member, Command { text: format!("EntryNormal {data:?}"), change: None });
        }
        ("propose-conf-change", _) => out = propose(member, conf_change(args, &input.join(" "))?),
        ("compact", [_]) => {
            member.input(|node| node.compact(args.numbers()[1]));
            member.disk.compact(args.numbers()[1]);
            out = member.describe_log();
        }
        ("raft-log", []) => out = member.describe_log(),
        ("status", []) => {
            let learners = member.node.voters().learners();
            let all = member.node.progress().iter();
            out = all.map(|(id, p)| transcript::progress(*id, p, learners.contains(id))).collect();
        }
        _ => return Err(format!("unknown command `{verb}`")),
    }
    Ok(out)
}

fn propose(member: &mut Member, command: Command) -> String {
    let is_taken = member.input(|node| node.propose(command)).is_ok();
    if is_taken { "ok" } else { "raft proposal dropped" }.to_owned()
}

fn conf_change(args: &Args<'_>, words: &str) -> Result<Command, String> {
    let change = |word: &str| match word.split_at_checked(1).map(|(kind, id)| (kind, id.parse())) {
        Some(("v", Ok(id))) => Ok(Change::AddVoter(NodeId(id))),
        Some(("l", Ok(id))) => Ok(Change::AddLearner(NodeId(id))),
        Some(("r", Ok(id))) => Ok(Change::Remove(NodeId(id))),
        _ => Err(format!("unknown change `{word}`")),
    };
    let changes = words.split_whitespace().map(change).collect::<Result<Vec<_>, _>>()?;
    let transition = match args.value("transition") {
        None | Some("auto") => Transition::Auto,
        Some("implicit") => Transition::Implicit,
        Some("explicit") => Transition::Explicit,
        Some(other) => return Err(format!("unknown transition `{other}`")),
    };
    let kind = if args.is_on("v1") { "EntryConfChange" } else { "EntryConfChangeV2" };
    let text = format!("{kind} {words}").trim_end().to_owned();
    Ok(Command { text, change: Some(ConfChange::new(transition, changes)) })
}

fn describe_role(Member { node, .. }: &Member) -> String {
    let voter = if node.voters().contains(node.id()) { "Voter" } else { "Non-Voter" };
    let (role, leader) = (node.role().name(), node.leader().map_or(0, |id| id.0));
    format!("{}: {role} ({voter}) Term:{} Lead:{leader}\n", node.id(), node.term())
}
