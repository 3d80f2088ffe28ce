//! The verdict of a run: passed, failed or inconclusive, with its reasons and assumptions.
//!
//! All front ends show the verdict computed here. If a run has expectations, they decide it. Otherwise every
//! command must succeed and every applied object must be healthy at the end, or have ended as intended.
//! The folder `verdict/tables` has a small input and its verdict for each rule.

mod assumptions;
mod caller_addresses;
mod changed_policies;
mod claim_data;
pub(crate) mod counterfactuals;
mod data_locations;
mod diagnosed_problems;
mod dump_changes;
mod dumped_programs;
pub(crate) mod empty_expectations;
mod eviction_loops;
pub(crate) mod expectation_subject;
mod ignored_causes;
mod load_assumptions;
mod lost_references;
mod lost_services;
mod lost_sources;
mod omitted_kinds;
mod open_questions;
mod pending_requests;
mod program_findings;
mod relevant_caveats;
mod uncalled_webhooks;
mod unknown_objects;
mod untested;
mod untried_manifests;

use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::{InvariantViolation, PropertyViolation};
use crate::scenario::caveats::Caveat;
use crate::scenario::expect::Expectation;

use super::final_health::failed_commands::failures_with_errors;
use super::final_health::past_failures::PastFailure;
use super::final_health::{
    CommandFailure, ControlPlaneOutage, UnhealthyReason, control_plane_outage, final_health,
    missing_ingress_classes,
};
use super::final_health_without_kubernetes::{HostFailure, host_failures};
use super::judge::ExpectationOutcome;
use super::missed_steps::StepFindings;
use super::run::Run;
use super::unfinished_drains::{self, UnfinishedDrain};
pub use assumptions::Assumption;
use relevant_caveats::CaveatSelector;
pub use relevant_caveats::unconditional_caveat;
pub use untested::Untested;

/// The result of a run or an expectation, ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum VerdictStatus {
    /// Passed, under the stated assumptions.
    Passed,
    /// Something that is not simulated could change the result, or a part of the scenario tested nothing.
    Inconclusive,
    /// The run or expectation failed.
    Failed,
}

impl VerdictStatus {
    /// `passed`, `inconclusive` or `failed`.
    pub const fn word(self) -> &'static str {
        match self {
            VerdictStatus::Passed => "passed",
            VerdictStatus::Inconclusive => "inconclusive",
            VerdictStatus::Failed => "failed",
        }
    }
}

/// A problem or remark reported in a verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum VerdictCause {
    /// The expectation at this index in the plan.
    Expectation(usize),
    /// An invariant of the engine was violated: a bug in Prova.
    Invariant(InvariantViolation),
    /// An etcd safety property was violated under an injected bug or a fault outside Raft's model.
    Property(PropertyViolation),
    /// A command failed.
    Command(CommandFailure),
    /// A drain has not finished.
    Drain(UnfinishedDrain),
    /// An object is unhealthy at the end.
    Object(Kind, ObjectKey, UnhealthyReason),
    /// Objects that are unhealthy at the end of the run and were already unhealthy in the initial cluster
    /// dump.
    DownInDump(Vec<(Kind, ObjectKey)>),
    /// Manually started containers are not running, or a client's requests are failing.
    Host(HostFailure),
    /// A client still has pending requests in an expectation's time window. Holds the client's name and the
    /// request count.
    RequestsWaiting(Str, usize),
    /// An expectation passed for an object that a `kubectl` or `request` step mentions but that never
    /// existed.
    NeverExisted(Kind, ObjectKey),
    /// The control plane is unavailable at the end, so statuses may be stale.
    ControlPlane(ControlPlaneOutage),
    /// A feature that is not simulated.
    Caveat(Caveat),
    /// The run was not observed ([`RunOptions::observe`](super::RunOptions::observe)).
    NotObserved,
    /// A step had no effect, or an expectation had nothing to evaluate.
    Untested(Untested),
    /// An object failed or was lost, although the final state does not show it.
    Past(Kind, ObjectKey, PastFailure),
    /// These static pods and DaemonSets are unhealthy only because a step took down their nodes.
    DownWithNode(Vec<ObjectKey>),
}

/// Why a run did not pass.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct VerdictReason {
    /// The effect on the run: [`VerdictStatus::Failed`] or [`VerdictStatus::Inconclusive`].
    pub status: VerdictStatus,
    /// The underlying problem.
    pub cause: VerdictCause,
}

/// The verdict of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Verdict {
    /// The worst status among the reasons; passed if there are none.
    pub status: VerdictStatus,
    /// The reasons the run did not pass, starting with the expectations in plan order.
    pub reasons: Vec<VerdictReason>,
    /// Informational notes that do not affect the status.
    pub remarks: Vec<VerdictCause>,
    /// The assumptions that the result depends on.
    pub assumptions: Vec<Assumption>,
    /// The problems that would be in `reasons` if `--ignore` did not exclude their objects.
    #[doc(hidden)]
    pub ignored: Vec<VerdictCause>,
    ignored_names: Vec<String>,
}

impl Verdict {
    /// The status of the expectation at index `number`.
    pub fn expectation(&self, number: usize) -> VerdictStatus {
        let is_earlier = |reason: &VerdictReason| matches!(reason.cause, VerdictCause::Expectation(n) if n < number);
        let found = self.reasons.get(self.reasons.partition_point(is_earlier));
        let found = found.filter(|reason| reason.cause == VerdictCause::Expectation(number));
        found.map_or(VerdictStatus::Passed, |reason| reason.status)
    }

    /// The unsimulated features that could change the result.
    pub fn caveats(&self) -> impl Iterator<Item = &Caveat> {
        self.reasons.iter().filter_map(|reason| {
            let VerdictCause::Caveat(caveat) = &reason.cause else { return None };
            Some(caveat)
        })
    }

    /// The steps and expectations that tested nothing.
    pub fn untested(&self) -> impl Iterator<Item = &Untested> {
        self.reasons.iter().filter_map(|reason| {
            let VerdictCause::Untested(untested) = &reason.cause else { return None };
            Some(untested)
        })
    }

    /// Whether an invariant of the engine was violated.
    pub fn found_a_bug(&self) -> bool {
        self.reasons.iter().any(|reason| matches!(reason.cause, VerdictCause::Invariant(_)))
    }

    /// The verdict if the run ended now.
    pub(super) fn evaluate(
        run: &Run,
        outcomes: &[ExpectationOutcome],
        violations: &[InvariantViolation],
    ) -> Verdict {
        let mut verdict = Verdict::without_reasons(run);
        let mut unanswered = OrderedMap::new();
        let mut unknown = OrderedSet::new();
        let mut caveats = CaveatSelector::new(run.plan()).restricted_to(run);
        let untested = untested::find_all(run, outcomes);
        let empty: OrderedSet<usize> =
            untested.iter().filter_map(|found| found.expectation).collect();
        for (number, (expected, outcome)) in run.plan().expect.iter().zip(outcomes).enumerate() {
            let status = caveats.evaluate_expectation_status(&expected.value, outcome.is_broken());
            let pending = (status == VerdictStatus::Passed)
                .then(|| pending_requests::find_overdue_client(&expected.value, run))
                .flatten();
            let missing = (status == VerdictStatus::Passed)
                .then(|| unknown_objects::find_in_expectation(&expected.value, run))
                .flatten();
            let is_open = pending.is_some() || missing.is_some() || empty.contains(&number);
            let status = if is_open { VerdictStatus::Inconclusive } else { status };
            verdict.add_reason(status, VerdictCause::Expectation(number));
            let remark = empty_expectations::find_remark(run, number, outcome, status);
            verdict.remarks.extend(remark.map(VerdictCause::Untested));
            unanswered.extend(pending);
            unknown.extend(missing);
        }
        verdict.add_untested(StepFindings::of(run), untested);
        for (kind, key) in unknown {
            verdict.add_reason(VerdictStatus::Inconclusive, VerdictCause::NeverExisted(kind, key));
        }
        for (client, count) in unanswered {
            verdict.add_reason(
                VerdictStatus::Inconclusive,
                VerdictCause::RequestsWaiting(client, count),
            );
        }
        for violation in violations {
            verdict.add_reason(VerdictStatus::Failed, VerdictCause::Invariant(violation.clone()));
        }
        for (status, cause) in super::etcd_properties::verdict_causes(run) {
            if status == VerdictStatus::Passed {
                verdict.remarks.push(cause);
            } else {
                verdict.add_reason(status, cause);
            }
        }
        if run.seen().is_none() {
            verdict.add_reason(VerdictStatus::Inconclusive, VerdictCause::NotObserved);
        }
        verdict.remarks.extend(control_plane_outage(run).map(VerdictCause::ControlPlane));
        for (failure, errors) in failures_with_errors(run) {
            verdict.add_failed_command(run, failure, errors);
        }
        verdict.check_drains(run);
        if run.plan().expects_health {
            verdict.check_final_health(run, outcomes, &mut caveats);
        }
        verdict.add_probe_errors(run);
        for caveat in caveats.finish(run, verdict.status) {
            verdict.add_reason(VerdictStatus::Inconclusive, VerdictCause::Caveat(caveat.clone()));
        }
        program_findings::add_caveats(&mut verdict, run);
        counterfactuals::doubt_pull_times(&mut verdict, run);
        uncalled_webhooks::add_caveats(&mut verdict, run);
        verdict.doubt_caller_addresses(run);
        verdict.doubt_changes_since_dump(run);
        verdict.doubt_claim_data(run);
        verdict
    }

    fn without_reasons(run: &Run) -> Verdict {
        Verdict {
            status: VerdictStatus::Passed,
            reasons: Vec::new(),
            remarks: Vec::new(),
            assumptions: assumptions::collect_assumptions(run),
            ignored: Vec::new(),
            ignored_names: run.plan().ignored_names(),
        }
    }

    /// Invariant: an ignored problem never changes the status, not even temporarily. Some later checks are skipped once
    /// the run does not pass, so it would hide the problems of other objects.
    fn add_reason(&mut self, status: VerdictStatus, cause: VerdictCause) {
        if status == VerdictStatus::Passed {
            return;
        }
        if self.ignores(&cause) {
            self.ignored.push(cause);
        } else {
            self.status = self.status.max(status);
            self.reasons.push(VerdictReason { status, cause });
        }
    }

    /// Makes the verdict inconclusive for each step or expectation that tested nothing.
    fn add_untested(&mut self, steps: StepFindings, expectations: Vec<Untested>) {
        for found in steps.reasons.into_iter().chain(expectations) {
            self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Untested(found));
        }
        self.remarks.extend(steps.remarks.into_iter().map(VerdictCause::Untested));
    }

    /// In a run without expectations, a blocked drain fails the run. A drain that is merely slow is reported
    /// as an unanswered command.
    fn check_drains(&mut self, run: &Run) {
        for drain in run.seen().map(unfinished_drains::unfinished_drains).unwrap_or_default() {
            match (run.plan().expects_health, &drain.why) {
                (true, unfinished_drains::DrainStatus::Held(_)) => {
                    self.add_reason(VerdictStatus::Failed, VerdictCause::Drain(drain))
                }
                // Already reported as a failed command.
                (true, unfinished_drains::DrainStatus::Failed(_)) => {}
                (true, unfinished_drains::DrainStatus::Waits) | (false, _) => {
                    self.remarks.push(VerdictCause::Drain(drain))
                }
            }
        }
    }

    /// Adds the unhealthy objects that no failed expectation already covers.
    fn check_final_health(
        &mut self,
        run: &Run,
        outcomes: &[ExpectationOutcome],
        caveats: &mut CaveatSelector<'_>,
    ) {
        let all = run.plan().expect.iter().zip(outcomes);
        let broken = all.filter(|(_, outcome)| outcome.is_broken());
        let reported: OrderedSet<(Kind, ObjectKey)> = broken
            .filter_map(|(expected, _)| expectation_subject::subject_of(&expected.value))
            .collect();
        let mut health = final_health(run);
        counterfactuals::add_uncaused_restarts(run, &mut health);
        self.add_uncertain_ports(&health);
        let exempt = health.exempt.clone();
        if !health.exempt.is_empty() {
            self.remarks.push(VerdictCause::DownInDump(health.exempt));
        }
        if !health.down_with_node.is_empty() {
            self.remarks.push(VerdictCause::DownWithNode(health.down_with_node));
        }
        for (id, failure) in health.past_failures {
            let cause = VerdictCause::Past(id.0, id.1.clone(), failure);
            if reported.contains(&id) {
                // The failed expectation does not say when and why.
                self.remarks.push(cause);
            } else {
                let is_up = expectation_subject::build_ready_expectation(&id);
                self.add_reason(caveats.evaluate_unhealthy_status(&is_up), cause);
            }
        }
        let down = health.unhealthy.into_iter().filter(|(id, _)| !reported.contains(id));
        for (id, reason) in down.chain(missing_ingress_classes(run)) {
            let is_up: Expectation = expectation_subject::build_ready_expectation(&id);
            let (is_fault, cause) = (reason.is_fault(), VerdictCause::Object(id.0, id.1, reason));
            if is_fault {
                self.add_reason(caveats.evaluate_unhealthy_status(&is_up), cause);
            } else {
                self.remarks.push(cause);
            }
        }
        host_failures(run)
            .into_iter()
            .for_each(|host| self.add_reason(VerdictStatus::Failed, VerdictCause::Host(host)));
        if run.plan().manual_deployment.is_none() {
            self.check_clients(run, caveats, &exempt);
            self.add_unproven_problems(run);
            self.add_eviction_loops(run);
            self.add_lost_references(run);
        }
        self.add_unfinished_workloads(run);
    }
}
