//! The steps of an `etcd` storm: a client load, and episodes of a few patterns of faults.
//!
//! A run enables only some patterns, so that those meet more often, and with fewer others in their way,
//! than in an even mix.
//! Source: Groce et al., "Swarm Testing" (2012).

use crate::kernel::{Span, Stream};
use crate::storm::draw::{item, moment, one_of, percent, spelled};
use crate::storm::plan::Step;

use super::topology::Topology;
use super::{START, faults, membership};

/// Writes the steps of one episode.
pub(super) type Pattern = fn(&mut Schedule<'_>);

/// The steps so far, and the time of the next.
pub(super) struct Schedule<'s> {
    pub(super) random: &'s mut Stream,
    pub(super) topology: &'s Topology,
    pub(super) now: Span,
    /// No step begins after it, and every fault is over by then.
    end: Span,
    steps: Vec<Step>,
}

/// What happens to the members of a run. The two do not mix: a cluster that has shrunk has no minority
/// that could lose its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Members {
    /// Those of the minority may be destroyed and replaced.
    Replaced,
    /// The cluster shrinks and grows again.
    Resized,
}

pub(super) fn draw(
    random: &mut Stream,
    topology: &Topology,
    time: Span,
    members: Members,
) -> Vec<Step> {
    let mut all = Schedule { random, topology, now: START, end: START + time, steps: Vec::new() };
    all.load(time);
    let mut patterns = faults::PATTERNS.to_vec();
    if topology.members >= 2 {
        patterns.extend(faults::OF_THE_NETWORK);
    }
    if members == Members::Resized {
        membership::resize(&mut all);
    } else if topology.members >= 3 {
        patterns.extend(membership::PATTERNS);
        if percent(all.random, 10) {
            membership::begin_with_a_learner(&mut all);
        }
        if topology.flow_limits.is_some() {
            patterns.push((faults::alternating_leaders, 12));
        }
    }
    let weighted = |(pattern, weight): (Pattern, usize)| std::iter::repeat_n(pattern, weight);
    let patterns: Vec<Pattern> = patterns.into_iter().flat_map(weighted).collect();
    for _ in 0..one_of(all.random, [1, 1, 2, 2, 3, 4, 6, 9]) {
        let Some(pattern) = item(all.random, &patterns).copied() else { continue };
        let per_minute: u64 = one_of(all.random, [2, 2, 4, 8]);
        for _ in 0..(per_minute * time.as_millis()).div_ceil(Span::mins(1).as_millis()) {
            all.now = moment(all.random, START, time);
            pattern(&mut all);
        }
    }
    if topology.members >= 2 && percent(all.random, 25) {
        all.now = START;
        faults::disturb_messages(&mut all, None, time);
    }
    if topology.members >= 3 && percent(all.random, 25) {
        faults::end_without_a_leader(&mut all);
    }
    all.steps
}

/// A busy load and one pattern that takes a leader by surprise. In a mix, other faults mostly spoil the
/// long sequence that it needs.
pub(super) fn draw_one_pattern(random: &mut Stream, topology: &Topology, time: Span) -> Vec<Step> {
    let mut all = Schedule { random, topology, now: START, end: START + time, steps: Vec::new() };
    all.act(format!("etcd_load(\"{time}\", rate: 30, watchers: 0, mix: (put: 1, get: 1))"));
    let (pattern, timeouts): (Pattern, u64) = match topology.flow_limits {
        Some(_) => (faults::alternating_leaders, 25),
        None if percent(all.random, 60) => (faults::muted_leader, 10),
        None => (faults::frozen_leader, 10),
    };
    let period = topology.election_timeout.saturating_mul(timeouts);
    for episode in 0..(time.as_millis() / period.as_millis()).max(1) {
        all.now = START + period.saturating_mul(episode);
        pattern(&mut all);
    }
    all.steps
}

impl Schedule<'_> {
    /// Clients of one kind, for the whole time.
    fn load(&mut self, time: Span) {
        let mix = one_of(
            self.random,
            [
                "",
                "",
                ", mix: (put: 1, get: 1)",
                ", mix: (put: 3, get: 2)",
                ", mix: (get: 3, txn: 6, compact: 1)",
                ", mix: (put: 2, get: 2, serializable_get: 1, delete: 1, lock: 2)",
            ],
        );
        let (rate, keys) = (one_of(self.random, [5, 15, 30, 45]), one_of(self.random, [1, 3, 20]));
        let (clients, watchers) = (one_of(self.random, [1, 4, 9]), self.random.below(3));
        let timeout = one_of(self.random, [1, 3, 8]);
        let who = format!("clients: {clients}, watchers: {watchers}, timeout: \"{timeout}s\"");
        let words = format!("etcd_load(\"{time}\", rate: {rate}, keys: {keys}, {who}{mix})");
        self.steps.push(Step::new(self.now, words));
    }

    /// A time between so many hundredths of the election timeout.
    pub(super) fn timeouts(&mut self, least: u64, most: u64) -> Span {
        let timeout = self.topology.election_timeout.as_millis();
        Span::millis(self.random.between(least, most) * timeout / 100)
    }

    /// Lets such a time pass.
    pub(super) fn wait(&mut self, least: u64, most: u64) {
        let pause = self.timeouts(least, most);
        self.now += pause;
    }

    /// Begins an episode early enough to have so much time.
    pub(super) fn make_room(&mut self, length: Span) {
        self.now = self.now.min(self.end.saturating_sub(length)).max(START);
    }

    /// Begins an episode so long before the end.
    pub(super) fn before_the_end(&mut self, length: Span) {
        self.now = self.end;
        self.make_room(length);
    }

    pub(super) fn member(&mut self) -> u64 {
        self.random.between(1, self.topology.members)
    }

    pub(super) fn others(&self, member: u64) -> Vec<u64> {
        self.topology.everybody().into_iter().filter(|other| *other != member).collect()
    }

    pub(super) fn other(&mut self, member: u64) -> u64 {
        let others = self.others(member);
        item(self.random, &others).copied().unwrap_or(member)
    }

    /// The leader, or a member by its number.
    pub(super) fn target(&mut self) -> String {
        if percent(self.random, 40) { LEADER.to_owned() } else { etcd(self.member()) }
    }

    /// A step that is no fault.
    pub(super) fn act(&mut self, words: String) {
        self.steps.extend((self.now < self.end).then(|| Step::new(self.now, words)));
    }

    pub(super) fn etcdctl(&mut self, command: &str) {
        self.act(format!("etcdctl({command:?})"));
    }

    /// A fault that has no duration.
    pub(super) fn strike(&mut self, words: &str) {
        if self.now < self.end {
            self.steps.extend(spelled(self.now, words));
        }
    }

    /// A fault, by its word and its arguments, that lasts so long.
    pub(super) fn fault(&mut self, word: &str, arguments: &str, lasting: Span) {
        let lasting = lasting.min(self.end.saturating_sub(self.now)).max(Span::millis(1));
        self.strike(&format!("{word}({arguments}, for: \"{lasting}\")"));
    }

    /// The same for a time between so many hundredths of the election timeout.
    pub(super) fn fault_for(&mut self, word: &str, arguments: &str, (least, most): (u64, u64)) {
        let lasting = self.timeouts(least, most);
        self.fault(word, arguments, lasting);
    }
}

pub(super) const LEADER: &str = "leader(etcd)";

pub(super) fn etcd(member: u64) -> String {
    format!("etcd({member})")
}

/// One side of a partition.
pub(super) fn side(members: &[u64]) -> String {
    let all: Vec<String> = members.iter().copied().map(etcd).collect();
    format!("[{}]", all.join(", "))
}
