//! What follows the faults of an `etcd` storm: the healing, and the checks of liveness.
//!
//! A majority must serve on its own before the others return: a returning member can end a livelock
//! by chance, and so hide it.
//! Source: tigerbeetle/tigerbeetle:src/vopr.zig, `transition_to_liveness_mode`.

use crate::kernel::{OrderedSet, Span};
use crate::storm::plan::{Check, Ending, Patience, Step};

use super::START;
use super::membership::{HEALTHY_AT, changed_by, destroyed_by};
use super::schedule::{etcd, side};
use super::topology::{Deaf, Topology};

const MAJORITY_PROGRESS: &str = "majority-progress";
const CONVERGENCE: &str = "convergence";
const ONE_WAY_PROGRESS: &str = "one-way-progress";
const LEADER_STABILITY: &str = "leader-stability";

/// Lets a step take effect before a check begins.
const MOMENT: Span = Span::millis(100);

/// The ending so far; its `until` is the time of the next step.
struct Phases {
    ending: Ending,
    /// How long a check waits.
    window: Span,
    /// The time for a command of `etcdctl`.
    pause: Span,
}

pub(super) fn of(topology: &Topology, steps: &[Step], patience: Patience) -> Ending {
    let calm = steps.iter().map(end).max().unwrap_or(START);
    let (window, pause) = match patience {
        Patience::Short => (Span::secs(6), Span::millis(300)),
        Patience::Long => (Span::secs(60), Span::secs(8)),
    };
    let ending = Ending { steps: Vec::new(), checks: Vec::new(), until: calm };
    let mut phases = Phases { ending, window, pause };
    let destroyed: OrderedSet<u64> = steps.iter().filter_map(destroyed_by).collect();
    let touched: OrderedSet<u64> =
        steps.iter().filter_map(|step| destroyed_by(step).or(changed_by(step))).collect();
    let is_resized = touched.iter().any(|member| !topology.minority().contains(member));
    // A cluster of two can stall for good when one leaves: `scenarios/raft/leader-removes-itself.ron`.
    // And where the shrinker has taken members away, those with data need not be a quorum any more.
    let keeps_two = touched.iter().all(|member| member + 2 <= topology.members);
    if is_resized && !(keeps_two && destroyed.is_empty()) {
        return Ending { until: calm + window, ..phases.ending };
    }
    phases.restart_stopped(topology, steps);
    let has_minority = !topology.minority().is_empty();
    if is_resized {
        phases.grow(&touched);
    } else {
        if has_minority && topology.has_outage || !touched.is_empty() {
            phases.majority_alone(topology, &destroyed);
        }
        phases.replace(&destroyed, &touched);
    }
    phases.eventually(CONVERGENCE, "all([etcd(converged), etcd(serving)])");
    phases.all_returned(topology, &touched);
    // Without pre-vote a member that returns does depose the leader, in etcd too.
    if let Some(deaf) = topology.deaf_member.filter(|_| has_minority && topology.pre_vote) {
        phases.deaf_member(topology, deaf);
    }
    let mut ending = phases.ending;
    let lasting = ending.until.saturating_sub(calm);
    let clients = "rate: 6, clients: 2, watchers: 0, timeout: \"500ms\", mix: (put: 1, get: 1)";
    ending.steps.insert(0, Step::new(calm, format!("etcd_load(\"{lasting}\", {clients})")));
    ending
}

/// When a step is over. A load's `timeout` is no duration of its own.
fn end(step: &Step) -> Span {
    let restored = step.words.split_once("after: \"").and_then(|(_, rest)| rest.split_once('"'));
    let after = restored.and_then(|(after, _)| after.parse::<Span>().ok());
    if step.fault.is_some() { step.end() + after.unwrap_or_default() } else { step.at }
}

impl Phases {
    fn step(&mut self, words: String) {
        self.ending.steps.push(Step::new(self.ending.until, words));
    }

    fn etcdctl(&mut self, command: &str) {
        self.step(format!("etcdctl({command:?})"));
        self.ending.until += self.pause;
    }

    /// Waits for a window in which a predicate must come true.
    fn eventually(&mut self, property: &'static str, that: &str) {
        let (from, within) = (self.ending.until + MOMENT, self.window.saturating_sub(MOMENT));
        let call = format!("eventually(that: {that}, note: {property:?}, within: \"{within}\"");
        self.ending.checks.push(Check { property, call, from, until: None, is_liveness: true });
        self.ending.until += self.window;
    }

    /// A paused member takes its SIGTERM when it goes on, perhaps after the step's `for`.
    fn restart_stopped(&mut self, topology: &Topology, steps: &[Step]) {
        let has = |word: &str| steps.iter().any(|step| step.words.starts_with(word));
        if has("stop_member") && has("pause") {
            self.ending.until += MOMENT;
            (1..=topology.members).for_each(|own| self.step(format!("recover({})", etcd(own))));
        }
    }

    /// The members whose data is destroyed stay down, and in an outage the whole minority.
    fn majority_alone(&mut self, topology: &Topology, destroyed: &OrderedSet<u64>) {
        for member in topology.minority() {
            if destroyed.contains(&member) {
                self.step(format!("crash({})", etcd(member)));
            } else if topology.has_outage {
                self.step(format!("crash({}, for: \"{}\")", etcd(member), self.window));
            }
        }
        self.eventually(MAJORITY_PROGRESS, "etcd(serving)");
    }

    /// Nobody knows which changes were made, so a member that is still there is added in vain.
    fn replace(&mut self, destroyed: &OrderedSet<u64>, touched: &OrderedSet<u64>) {
        for member in destroyed.iter() {
            self.etcdctl(&format!("member remove etcd-{member}"));
        }
        for member in touched.iter() {
            self.etcdctl(&format!("member add etcd-{member}"));
            self.step(format!("recover({})", etcd(*member)));
        }
    }

    /// The members of a smaller cluster converge too, so those that were away are looked for.
    fn all_returned(&mut self, topology: &Topology, touched: &OrderedSet<u64>) {
        if touched.is_empty() {
            return;
        }
        let listed = |member| {
            format!("answer(to: \"etcdctl member list\", says: \"etcd-{member}, started\")")
        };
        let that = touched.iter().map(listed).collect::<Vec<_>>().join(", ");
        let (property, from, within) = (CONVERGENCE, self.ending.until, self.pause);
        let call =
            format!("eventually(that: all([{that}]), note: {property:?}, within: \"{within}\"");
        self.ending.checks.push(Check { property, call, from, until: None, is_liveness: true });
        // The last member is never away, so it is no learner, which would refuse.
        self.etcdctl(&format!("member list --endpoints=etcd-{}", topology.members));
    }

    /// Starts the members that were added, and adds the others, each once the cluster is healthy.
    fn grow(&mut self, touched: &OrderedSet<u64>) {
        touched.iter().for_each(|member| self.step(format!("recover({})", etcd(*member))));
        // A removal that has timed out may still be committed in this phase.
        self.eventually(MAJORITY_PROGRESS, "etcd(serving)");
        for member in touched.iter() {
            self.etcdctl(&format!("member add etcd-{member}"));
            self.step(format!("recover({})", etcd(*member)));
            self.ending.until += HEALTHY_AT;
        }
    }

    /// A member can speak and hears nobody. As a leader it must step down, and when it hears again it
    /// must leave the leader alone.
    ///
    /// Source: Ongaro, "Consensus: Bridging Theory and Practice" (2014), 6.2 and 9.6.
    fn deaf_member(&mut self, topology: &Topology, deaf: Deaf) {
        if deaf == Deaf::Leader {
            self.etcdctl("move-leader etcd-1");
        }
        let others = side(&(2..=topology.members).collect::<Vec<_>>());
        self.step(format!(
            "partition({others}, [etcd(1)], one_way: true, for: \"{}\")",
            self.window
        ));
        self.eventually(ONE_WAY_PROGRESS, "etcd(serving)");
        let (property, from) = (LEADER_STABILITY, self.ending.until);
        let call = format!("always(that: leader(etcd), note: {property:?}");
        self.ending.checks.push(Check { property, call, from, until: None, is_liveness: true });
        self.ending.until += Span::secs(2);
    }
}
