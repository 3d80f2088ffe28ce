//! The final phase of an `etcd` storm: recovery and liveness checks.
//!
//! A majority must make progress before the other members restart, because a restarting member can break a
//! livelock and hide it.
//! Source: tigerbeetle/tigerbeetle:src/vopr.zig, `transition_to_liveness_mode`.

use crate::kernel::{OrderedSet, Span};
use crate::storm::plan::{ConvergenceTimeout, PropertyCheck, RecoveryPhase, StormStep};

use super::START;
use super::membership::{HEALTHY_AT, changed_member, destroyed_member};
use super::schedule::{etcd_target, format_member_list};
use super::topology::{EtcdTopology, IsolatedRole};

const MAJORITY_PROGRESS: &str = "majority-progress";
const CONVERGENCE: &str = "convergence";
const ONE_WAY_PROGRESS: &str = "one-way-progress";
const LEADER_STABILITY: &str = "leader-stability";

/// The delay that lets a step take effect before a check begins.
const SETTLE_DELAY: Span = Span::millis(100);

/// Builds the recovery phase. Its `until` is the time of the next step.
struct RecoveryBuilder {
    ending: RecoveryPhase,
    /// The timeout of each check.
    window: Span,
    /// The time allowed for an `etcdctl` command.
    pause: Span,
}

pub(super) fn build_recovery_phase(
    topology: &EtcdTopology,
    steps: &[StormStep],
    timeout: ConvergenceTimeout,
) -> RecoveryPhase {
    let faults_end = steps.iter().map(step_end).max().unwrap_or(START);
    let (window, pause) = match timeout {
        ConvergenceTimeout::Short => (Span::secs(6), Span::millis(300)),
        ConvergenceTimeout::Long => (Span::secs(60), Span::secs(8)),
    };
    let ending = RecoveryPhase { steps: Vec::new(), checks: Vec::new(), until: faults_end };
    let mut phases = RecoveryBuilder { ending, window, pause };
    let destroyed: OrderedSet<u64> = steps.iter().filter_map(destroyed_member).collect();
    let touched: OrderedSet<u64> =
        steps.iter().filter_map(|step| destroyed_member(step).or(changed_member(step))).collect();
    let is_resized = touched.iter().any(|member| !topology.minority_members().contains(member));
    // A two-member cluster can stall permanently when one leaves:
    // `scenarios/raft/leader-removes-itself.ron`. After shrinking, the members with data may also no longer
    // form a quorum.
    let keeps_two = touched.iter().all(|member| member + 2 <= topology.members);
    if is_resized && !(keeps_two && destroyed.is_empty()) {
        return RecoveryPhase { until: faults_end + window, ..phases.ending };
    }
    phases.restart_stopped_members(topology, steps);
    let has_minority = !topology.minority_members().is_empty();
    if is_resized {
        phases.restore_cluster_size(&touched);
    } else {
        if has_minority && topology.has_outage || !touched.is_empty() {
            phases.check_majority_progress(topology, &destroyed);
        }
        phases.replace_members(&destroyed, &touched);
    }
    phases.expect_eventually(CONVERGENCE, "all([etcd(converged), etcd(serving)])");
    phases.check_members_rejoined(topology, &touched);
    // Without pre-vote, a rejoining member disrupts the leader, as in real etcd.
    if let Some(isolated) = topology.isolated_member.filter(|_| has_minority && topology.pre_vote) {
        phases.check_one_way_partition(topology, isolated);
    }
    let mut ending = phases.ending;
    let duration = ending.until.saturating_sub(faults_end);
    let clients = "rate: 6, clients: 2, watchers: 0, timeout: \"500ms\", mix: (put: 1, get: 1)";
    ending
        .steps
        .insert(0, StormStep::new(faults_end, format!("etcd_load(\"{duration}\", {clients})")));
    ending
}

/// Returns the time at which a step ends. The `timeout` of a client load step is ignored.
fn step_end(step: &StormStep) -> Span {
    let restored = step.source.split_once("after: \"").and_then(|(_, rest)| rest.split_once('"'));
    let after = restored.and_then(|(after, _)| after.parse::<Span>().ok());
    if step.fault.is_some() { step.end_time() + after.unwrap_or_default() } else { step.at }
}

impl RecoveryBuilder {
    fn push_step(&mut self, source: String) {
        self.ending.steps.push(StormStep::new(self.ending.until, source));
    }

    fn push_etcdctl_step(&mut self, command: &str) {
        self.push_step(format!("etcdctl({command:?})"));
        self.ending.until += self.pause;
    }

    /// Adds a check that `predicate` becomes true within the timeout.
    fn expect_eventually(&mut self, property: &'static str, predicate: &str) {
        let (from, within) =
            (self.ending.until + SETTLE_DELAY, self.window.saturating_sub(SETTLE_DELAY));
        let call =
            format!("eventually(that: {predicate}, note: {property:?}, within: \"{within}\"");
        self.ending.checks.push(PropertyCheck {
            property,
            call,
            from,
            until: None,
            is_liveness: true,
        });
        self.ending.until += self.window;
    }

    /// A paused member handles SIGTERM on resume, possibly after the step's `for` has elapsed.
    fn restart_stopped_members(&mut self, topology: &EtcdTopology, steps: &[StormStep]) {
        let has_step = |word: &str| steps.iter().any(|step| step.source.starts_with(word));
        if has_step("stop_member") && has_step("pause") {
            self.ending.until += SETTLE_DELAY;
            (1..=topology.members)
                .for_each(|member| self.push_step(format!("recover({})", etcd_target(member))));
        }
    }

    /// Checks that a majority makes progress while the members that lost their data stay down. If the run
    /// includes an outage, all minority members stay down.
    fn check_majority_progress(&mut self, topology: &EtcdTopology, destroyed: &OrderedSet<u64>) {
        for member in topology.minority_members() {
            if destroyed.contains(&member) {
                self.push_step(format!("crash({})", etcd_target(member)));
            } else if topology.has_outage {
                self.push_step(format!("crash({}, for: \"{}\")", etcd_target(member), self.window));
            }
        }
        self.expect_eventually(MAJORITY_PROGRESS, "etcd(serving)");
    }

    /// Replaces members. It is not known which membership changes succeeded, so this may add an existing
    /// member again, which has no effect.
    fn replace_members(&mut self, destroyed: &OrderedSet<u64>, touched: &OrderedSet<u64>) {
        for member in destroyed.iter() {
            self.push_etcdctl_step(&format!("member remove etcd-{member}"));
        }
        for member in touched.iter() {
            self.push_etcdctl_step(&format!("member add etcd-{member}"));
            self.push_step(format!("recover({})", etcd_target(*member)));
        }
    }

    /// A smaller cluster also converges, so check that the removed members have rejoined.
    fn check_members_rejoined(&mut self, topology: &EtcdTopology, touched: &OrderedSet<u64>) {
        if touched.is_empty() {
            return;
        }
        let listed = |member| {
            format!("answer(to: \"etcdctl member list\", says: \"etcd-{member}, started\")")
        };
        let predicate = touched.iter().map(listed).collect::<Vec<_>>().join(", ");
        let (property, from, within) = (CONVERGENCE, self.ending.until, self.pause);
        let call = format!(
            "eventually(that: all([{predicate}]), note: {property:?}, within: \"{within}\""
        );
        self.ending.checks.push(PropertyCheck {
            property,
            call,
            from,
            until: None,
            is_liveness: true,
        });
        // Query the last member. It is never removed, so it cannot be a learner, and a learner would reject
        // this request.
        self.push_etcdctl_step(&format!("member list --endpoints=etcd-{}", topology.members));
    }

    /// Restores the original cluster size. Starts the members that were already added, then adds each missing
    /// member once the cluster is healthy.
    fn restore_cluster_size(&mut self, touched: &OrderedSet<u64>) {
        touched
            .iter()
            .for_each(|member| self.push_step(format!("recover({})", etcd_target(*member))));
        // A removal that has timed out may still be committed in this phase.
        self.expect_eventually(MAJORITY_PROGRESS, "etcd(serving)");
        for member in touched.iter() {
            self.push_etcdctl_step(&format!("member add etcd-{member}"));
            self.push_step(format!("recover({})", etcd_target(*member)));
            self.ending.until += HEALTHY_AT;
        }
    }

    /// One member can send but not receive. If it is the leader it must step down, and after healing it must
    /// not disrupt the new leader.
    ///
    /// Source: Ongaro, "Consensus: Bridging Theory and Practice" (2014), 6.2 and 9.6.
    fn check_one_way_partition(&mut self, topology: &EtcdTopology, isolated: IsolatedRole) {
        if isolated == IsolatedRole::Leader {
            self.push_etcdctl_step("move-leader etcd-1");
        }
        let others = format_member_list(&(2..=topology.members).collect::<Vec<_>>());
        self.push_step(format!(
            "partition({others}, [etcd(1)], one_way: true, for: \"{}\")",
            self.window
        ));
        self.expect_eventually(ONE_WAY_PROGRESS, "etcd(serving)");
        let (property, from) = (LEADER_STABILITY, self.ending.until);
        let call = format!("always(that: leader(etcd), note: {property:?}");
        self.ending.checks.push(PropertyCheck {
            property,
            call,
            from,
            until: None,
            is_liveness: true,
        });
        self.ending.until += Span::secs(2);
    }
}
