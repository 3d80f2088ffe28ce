//! Generates the steps of an etcd storm: a client load and a sequence of fault patterns.
//!
//! Each run enables only some patterns, so that they interact more often and with less interference than in a
//! uniform mix.
//! Source: Groce et al., "Swarm Testing" (2012).

use crate::kernel::{Span, Stream};
use crate::storm::draw::{
    choose, parse_fault, pick_random_value, random_time, sample_bool_with_percent,
};
use crate::storm::plan::StormStep;

use super::topology::EtcdTopology;
use super::{START, faults, membership};

/// Adds the steps of one fault pattern to the schedule.
pub(super) type FaultPattern = fn(&mut FaultSchedule<'_>);

/// Builds the list of steps. `now` is the time of the next step.
pub(super) struct FaultSchedule<'s> {
    pub(super) rng: &'s mut Stream,
    pub(super) topology: &'s EtcdTopology,
    pub(super) now: Span,
    /// No step starts after this time, and all faults end by it.
    end: Span,
    steps: Vec<StormStep>,
}

/// How membership changes in a run. The modes are exclusive, because a shrunken cluster has no minority that
/// can safely lose data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MembershipMode {
    /// Minority members may be destroyed and replaced.
    Replaced,
    /// The cluster shrinks and grows again.
    Resized,
}

pub(super) fn generate_steps(
    rng: &mut Stream,
    topology: &EtcdTopology,
    time: Span,
    members: MembershipMode,
) -> Vec<StormStep> {
    let mut schedule =
        FaultSchedule { rng, topology, now: START, end: START + time, steps: Vec::new() };
    schedule.add_client_load(time);
    let mut patterns = faults::PATTERNS.to_vec();
    if topology.members >= 2 {
        patterns.extend(faults::NETWORK_PATTERNS);
    }
    if members == MembershipMode::Resized {
        membership::resize_cluster(&mut schedule);
    } else if topology.members >= 3 {
        patterns.extend(membership::PATTERNS);
        if sample_bool_with_percent(schedule.rng, 10) {
            membership::begin_with_a_learner(&mut schedule);
        }
        if topology.flow_limits.is_some() {
            patterns.push((faults::schedule_alternating_leaders, 12));
        }
    }
    let weighted = |(pattern, weight): (FaultPattern, usize)| std::iter::repeat_n(pattern, weight);
    let patterns: Vec<FaultPattern> = patterns.into_iter().flat_map(weighted).collect();
    for _ in 0..pick_random_value(schedule.rng, [1, 1, 2, 2, 3, 4, 6, 9]) {
        let Some(pattern) = choose(schedule.rng, &patterns).copied() else { continue };
        let per_minute: u64 = pick_random_value(schedule.rng, [2, 2, 4, 8]);
        for _ in 0..(per_minute * time.as_millis()).div_ceil(Span::mins(1).as_millis()) {
            schedule.now = random_time(schedule.rng, START, time);
            pattern(&mut schedule);
        }
    }
    if topology.members >= 2 && sample_bool_with_percent(schedule.rng, 25) {
        schedule.now = START;
        faults::duplicate_or_reorder(&mut schedule, None, time);
    }
    if topology.members >= 3 && sample_bool_with_percent(schedule.rng, 25) {
        faults::end_without_a_leader(&mut schedule);
    }
    schedule.steps
}

/// Generates a heavy load and a single fault pattern that targets the leader. The pattern needs a long
/// sequence of events, which other faults would usually interrupt.
pub(super) fn generate_single_pattern(
    rng: &mut Stream,
    topology: &EtcdTopology,
    time: Span,
) -> Vec<StormStep> {
    let mut schedule =
        FaultSchedule { rng, topology, now: START, end: START + time, steps: Vec::new() };
    schedule.push_action(format!(
        "etcd_load(\"{time}\", rate: 30, watchers: 0, mix: (put: 1, get: 1))"
    ));
    let (pattern, timeouts): (FaultPattern, u64) = match topology.flow_limits {
        Some(_) => (faults::schedule_alternating_leaders, 25),
        None if sample_bool_with_percent(schedule.rng, 60) => (faults::one_way_isolated_leader, 10),
        None => (faults::schedule_leader_pause, 10),
    };
    let period = topology.election_timeout.saturating_mul(timeouts);
    for episode in 0..(time.as_millis() / period.as_millis()).max(1) {
        schedule.now = START + period.saturating_mul(episode);
        pattern(&mut schedule);
    }
    schedule.steps
}

impl FaultSchedule<'_> {
    /// Adds a client load that lasts for `time`.
    fn add_client_load(&mut self, time: Span) {
        let mix = pick_random_value(
            self.rng,
            [
                "",
                "",
                ", mix: (put: 1, get: 1)",
                ", mix: (put: 3, get: 2)",
                ", mix: (get: 3, txn: 6, compact: 1)",
                ", mix: (put: 2, get: 2, serializable_get: 1, delete: 1, lock: 2)",
            ],
        );
        let (rate, keys) =
            (pick_random_value(self.rng, [5, 15, 30, 45]), pick_random_value(self.rng, [1, 3, 20]));
        let (clients, watchers) = (pick_random_value(self.rng, [1, 4, 9]), self.rng.below(3));
        let timeout = pick_random_value(self.rng, [1, 3, 8]);
        let options = format!("clients: {clients}, watchers: {watchers}, timeout: \"{timeout}s\"");
        let source = format!("etcd_load(\"{time}\", rate: {rate}, keys: {keys}, {options}{mix})");
        self.steps.push(StormStep::new(self.now, source));
    }

    /// A random duration between `min` and `max` percent of the election timeout.
    pub(super) fn random_duration(&mut self, min: u64, max: u64) -> Span {
        let timeout = self.topology.election_timeout.as_millis();
        Span::millis(self.rng.between(min, max) * timeout / 100)
    }

    /// Advances by `min` to `max` percent of the election timeout.
    pub(super) fn advance_by_random_duration(&mut self, min: u64, max: u64) {
        let pause = self.random_duration(min, max);
        self.now += pause;
    }

    /// Moves the current time back, if needed, so that `length` remains before the end.
    pub(super) fn reserve_time(&mut self, length: Span) {
        self.now = self.now.min(self.end.saturating_sub(length)).max(START);
    }

    pub(super) fn start_before_end(&mut self, length: Span) {
        self.now = self.end;
        self.reserve_time(length);
    }

    pub(super) fn random_member(&mut self) -> u64 {
        self.rng.between(1, self.topology.members)
    }

    pub(super) fn other_members(&self, member: u64) -> Vec<u64> {
        self.topology.all_members().into_iter().filter(|other| *other != member).collect()
    }

    pub(super) fn random_peer(&mut self, member: u64) -> u64 {
        let others = self.other_members(member);
        choose(self.rng, &others).copied().unwrap_or(member)
    }

    /// Picks either the leader or a specific member.
    pub(super) fn random_target(&mut self) -> String {
        if sample_bool_with_percent(self.rng, 40) {
            LEADER.to_owned()
        } else {
            etcd_target(self.random_member())
        }
    }

    pub(super) fn push_action(&mut self, source: String) {
        self.steps.extend((self.now < self.end).then(|| StormStep::new(self.now, source)));
    }

    pub(super) fn push_etcdctl_step(&mut self, command: &str) {
        self.push_action(format!("etcdctl({command:?})"));
    }

    pub(super) fn push_fault(&mut self, source: &str) {
        if self.now < self.end {
            self.steps.extend(parse_fault(self.now, source));
        }
    }

    /// Adds a fault with the given keyword, arguments and duration.
    pub(super) fn push_timed_fault(&mut self, word: &str, arguments: &str, duration: Span) {
        let duration = duration.min(self.end.saturating_sub(self.now)).max(Span::millis(1));
        self.push_fault(&format!("{word}({arguments}, for: \"{duration}\")"));
    }

    /// Adds a fault that lasts `min` to `max` percent of the election timeout.
    pub(super) fn push_random_duration_fault(
        &mut self,
        word: &str,
        arguments: &str,
        (min, max): (u64, u64),
    ) {
        let duration = self.random_duration(min, max);
        self.push_timed_fault(word, arguments, duration);
    }
}

pub(super) const LEADER: &str = "leader(etcd)";

pub(super) fn etcd_target(member: u64) -> String {
    format!("etcd({member})")
}

/// Formats one side of a partition.
pub(super) fn format_member_list(members: &[u64]) -> String {
    let targets: Vec<String> = members.iter().copied().map(etcd_target).collect();
    format!("[{}]", targets.join(", "))
}
