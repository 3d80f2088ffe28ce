//! The verdict of a run: passed, failed or inconclusive, with its reasons and assumptions.
//!
//! It is computed here and nowhere else; every front end shows this value. A run with expectations is
//! judged by them. A run without any is judged by its end: every command must be accepted, and
//! everything that was applied must be up.

mod assumptions;
pub(crate) mod expectation_subject;
mod pending_requests;
mod relevant_caveats;
mod unknown_objects;

use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::{BrokenProperty, InvariantViolation};
use crate::scenario::caveats::Caveat;
use crate::scenario::expect::Expectation;

use super::final_health::{Failure, Halt, Why, down_and_exempt, failed, halt};
use super::final_health_without_kubernetes::{HostFailure, fallen, unanswered};
use super::judge::Outcome;
use super::run::Run;
use super::unfinished_drains::{self, Drain};
pub use assumptions::Assumption;
use relevant_caveats::Caveats;
pub use relevant_caveats::standing_caveat;

/// The result of a run, or of one expectation. A later variant outweighs an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Status {
    /// It holds, under the stated assumptions.
    Passed,
    /// Something that is not simulated could change the result.
    Inconclusive,
    /// It does not hold.
    Failed,
}

impl Status {
    /// `passed`, `inconclusive` or `failed`.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Status::Passed => "passed",
            Status::Inconclusive => "inconclusive",
            Status::Failed => "failed",
        }
    }
}

/// Something that a verdict reports.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Cause {
    /// The expectation of this number, in the plan's order.
    Expectation(usize),
    /// An invariant of the engine was violated: a bug in Prova.
    Invariant(InvariantViolation),
    /// A safety property of etcd broke under a bug switch or a fault outside Raft's model.
    Property(BrokenProperty),
    /// A command failed.
    Command(Failure),
    /// A drain has not finished.
    Drain(Drain),
    /// An object is not up at the end.
    Object(Kind, ObjectKey, Why),
    /// These objects are not up at the end, and were no better in the dump that the run began with.
    DownInDump(Vec<(Kind, ObjectKey)>),
    /// Containers that were started by hand do not run, or a client gets no answers.
    Host(HostFailure),
    /// So many requests of this client, sent in the window of an expectation, have neither been answered
    /// nor timed out.
    RequestsWaiting(Str, usize),
    /// An expectation holds of this object, which a `kubectl` or `request` step mentions but which never
    /// existed.
    NeverExisted(Kind, ObjectKey),
    /// The control plane does not work at the end, so a status may be out of date.
    ControlPlane(Halt),
    /// Something that is not simulated.
    Caveat(Caveat),
    /// The run was not observed ([`Options::observe`](super::Options::observe)).
    NotObserved,
}

/// Why a run did not pass.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reason {
    /// What it makes of the run: [`Status::Failed`] or [`Status::Inconclusive`].
    pub status: Status,
    /// What was found.
    pub cause: Cause,
}

/// The verdict of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Verdict {
    /// The worst status among the reasons; passed if there are none.
    pub status: Status,
    /// Why it did not pass: first the expectations, in their order.
    pub reasons: Vec<Reason>,
    /// What is worth knowing and decides nothing.
    pub remarks: Vec<Cause>,
    /// What the result takes for granted.
    pub assumptions: Vec<Assumption>,
}

impl Verdict {
    /// The status of the expectation of this number.
    #[must_use]
    pub fn expectation(&self, number: usize) -> Status {
        let is_earlier = |own: &Reason| matches!(own.cause, Cause::Expectation(n) if n < number);
        let found = self.reasons.get(self.reasons.partition_point(is_earlier));
        let found = found.filter(|own| own.cause == Cause::Expectation(number));
        found.map_or(Status::Passed, |own| own.status)
    }

    /// What is not simulated and could change the result.
    pub fn caveats(&self) -> impl Iterator<Item = &Caveat> {
        self.reasons.iter().filter_map(|own| {
            let Cause::Caveat(caveat) = &own.cause else { return None };
            Some(caveat)
        })
    }

    /// Whether an invariant of the engine was violated.
    #[must_use]
    pub fn found_a_bug(&self) -> bool {
        self.reasons.iter().any(|own| matches!(own.cause, Cause::Invariant(_)))
    }

    /// The verdict if the run ended now.
    pub(super) fn of(
        run: &Run,
        outcomes: &[Outcome],
        violations: &[InvariantViolation],
    ) -> Verdict {
        let (reasons, remarks) = (Vec::new(), Vec::new());
        let assumptions = assumptions::of(run);
        let mut verdict = Verdict { status: Status::Passed, reasons, remarks, assumptions };
        let mut unanswered = OrderedMap::new();
        let mut unknown = OrderedSet::new();
        let mut caveats = Caveats::new(run.plan());
        for (number, (expected, outcome)) in run.plan().expect.iter().zip(outcomes).enumerate() {
            let status = caveats.status(&expected.value, outcome.is_broken());
            let waits = (status == Status::Passed)
                .then(|| pending_requests::in_window(&expected.value, run))
                .flatten();
            let missing = (status == Status::Passed)
                .then(|| unknown_objects::first_in(&expected.value, run))
                .flatten();
            verdict.add(
                if waits.is_some() || missing.is_some() { Status::Inconclusive } else { status },
                Cause::Expectation(number),
            );
            unanswered.extend(waits);
            unknown.extend(missing);
        }
        for (kind, key) in unknown {
            verdict.add(Status::Inconclusive, Cause::NeverExisted(kind, key));
        }
        for (client, count) in unanswered {
            verdict.add(Status::Inconclusive, Cause::RequestsWaiting(client, count));
        }
        for violation in violations {
            verdict.add(Status::Failed, Cause::Invariant(violation.clone()));
        }
        for (status, cause) in super::etcd_properties::causes(run) {
            if status == Status::Passed {
                verdict.remarks.push(cause);
            } else {
                verdict.add(status, cause);
            }
        }
        if run.seen().is_none() {
            verdict.add(Status::Inconclusive, Cause::NotObserved);
        }
        verdict.remarks.extend(halt(run).map(Cause::ControlPlane));
        failed(run).for_each(|failure| verdict.add(Status::Failed, Cause::Command(failure)));
        verdict.judge_drains(run);
        if run.plan().is_bare {
            verdict.judge_the_end(run, outcomes, &mut caveats);
        }
        for caveat in caveats.finish(run, verdict.status) {
            verdict.add(Status::Inconclusive, Cause::Caveat(caveat.clone()));
        }
        verdict
    }

    fn add(&mut self, status: Status, cause: Cause) {
        if status != Status::Passed {
            self.status = self.status.max(status);
            self.reasons.push(Reason { status, cause });
        }
    }

    /// Without expectations a blocked drain fails the run; one that only takes long does not.
    fn judge_drains(&mut self, run: &Run) {
        for drain in run.seen().map(unfinished_drains::drains).unwrap_or_default() {
            match (run.plan().is_bare, &drain.why) {
                (true, unfinished_drains::Why::Held(_)) => {
                    self.add(Status::Failed, Cause::Drain(drain))
                }
                // It is among the failed commands.
                (true, unfinished_drains::Why::Failed(_)) => {}
                (true, unfinished_drains::Why::Waits) | (false, _) => {
                    self.remarks.push(Cause::Drain(drain))
                }
            }
        }
    }

    /// Adds what is down at the end and is not the subject of a broken expectation already.
    fn judge_the_end(&mut self, run: &Run, outcomes: &[Outcome], caveats: &mut Caveats<'_>) {
        let all = run.plan().expect.iter().zip(outcomes);
        let broken = all.filter(|(_, outcome)| outcome.is_broken());
        let reported: OrderedSet<(Kind, ObjectKey)> =
            broken.filter_map(|(expected, _)| expectation_subject::of(&expected.value)).collect();
        let (down, exempt) = down_and_exempt(run);
        if !exempt.is_empty() {
            self.remarks.push(Cause::DownInDump(exempt));
        }
        for (about, why) in down.into_iter().filter(|(about, _)| !reported.contains(about)) {
            let is_up: Expectation = expectation_subject::is_up(&about);
            let (is_fault, cause) = (why.is_fault(), Cause::Object(about.0, about.1, why));
            if is_fault {
                self.add(caveats.status_of_down(&is_up), cause);
            } else {
                self.remarks.push(cause);
            }
        }
        fallen(run).into_iter().for_each(|host| self.add(Status::Failed, Cause::Host(host)));
        if run.plan().by_hand.is_none() {
            self.remarks.extend(unanswered(run).map(Cause::Host));
        }
    }
}
