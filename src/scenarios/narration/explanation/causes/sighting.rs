//! Examines a replay for a problem of the original run.

use std::mem::{Discriminant, discriminant};

use crate::api::{Kind, ObjectKey, Str};
use crate::explanation::failed_verdict::failed_subject;
use crate::explanation::{Condition, Finding, FindingLevel, Subject, diagnose_object, explain};
use crate::kernel::SimTime;
use crate::runner::{ExpectationOutcome, Run, VerdictCause, VerdictStatus};
use crate::simulation_texts::Lang;
use crate::wire::observer_notes::RequestLossReason;

use super::obstacles::{Obstacles, finished_requests, has_lasting_outage, has_ready_pod};
use super::problem::{
    Problem, Symptom, TIME_MARGIN, faulty_object, has_existed, lost_requests, object_of,
};
use super::same_problem::{count_problems, has_condition, is_same_failure};

/// The condition of a finding, and the manifest field of its root cause.
type ProblemClass = (Discriminant<Condition>, &'static str);

/// The observations about one problem in a replay.
#[derive(Clone, Debug, Default)]
pub(super) struct Sighting {
    pub(super) is_present: bool,
    /// Whether the expectation holds, if that is the problem. An inconclusive one is neither unmet nor held.
    pub(super) holds: bool,
    /// Whether the replay never created the object that has the problem in the original run.
    pub(super) lacks_object: bool,
    pub(super) class: Option<ProblemClass>,
    pub(super) obstacles: Obstacles,
    /// Whether the replay lacks the problem, but could not have shown it. Such a replay proves nothing.
    pub(super) is_blind: bool,
    /// The number of lost requests, if they are the problem.
    pub(super) lost: u64,
    earlier_losses: u64,
    earlier_requests: u64,
    /// How the requests of the run so far were lost, by client.
    pub(super) loss_kinds: Vec<(Str, RequestLossReason)>,
    /// Whether the replay never created the object whose field loses the requests in the original run.
    pub(super) lacks_faulty_object: bool,
    /// The steps whose target pod never existed in the replay, for example because it got another generated name.
    pub(super) missed_steps: Vec<usize>,
}

impl Problem {
    /// The times at which a replay must be examined, in order.
    pub(super) fn stops(&self, original: &Run) -> Vec<SimTime> {
        let at = self.at;
        match &self.symptom {
            Symptom::Verdict(_) => vec![at, original.now().max(at)],
            Symptom::Diagnosis(..)
            | Symptom::Processes(..)
            | Symptom::Exit(_)
            | Symptom::Forbidden(_) => {
                vec![at.saturating_sub(TIME_MARGIN), at, at + TIME_MARGIN]
            }
            Symptom::LostRequests(_, from, _) => vec![*from, at],
        }
    }

    /// Records observations from a replay in `seen`, if `stop` is one of this problem's examination times.
    pub(super) fn examine(&self, original: &Run, replay: &Run, stop: SimTime, seen: &mut Sighting) {
        let stops = self.stops(original);
        if !stops.contains(&stop) {
            return;
        }
        if let Some(object) = &self.object {
            seen.lacks_object = has_existed(original, object) && !has_existed(replay, object);
        }
        if stop == self.at {
            let is_about_state =
                self.written_expectation(original).is_some() && !self.is_loss(original);
            seen.obstacles.has_outage = !is_about_state && has_lasting_outage(replay);
        }
        if let Some((kind, key)) = self.object.as_ref().filter(|_| stop == self.at) {
            let finding = diagnose_object(replay, (*kind, key), Lang::En);
            seen.obstacles.has_other_problem =
                finding.as_ref().is_some_and(|finding| self.is_hidden_by(finding));
            seen.obstacles.lacks_ready_pod =
                self.is_about_lost_data() && !has_ready_pod(replay, *kind, key);
            seen.class = finding.and_then(|finding| {
                let field = finding.deepest().field;
                Some((discriminant(&finding.into_classified()?.condition), field))
            });
        }
        if self.is_loss(original) {
            let clients = replay.seen().into_iter().flat_map(|seen| &seen.metrics.clients);
            let kinds = clients
                .flat_map(|(name, counts)| counts.lost.keys().map(|kind| (name.clone(), *kind)));
            seen.loss_kinds = kinds.collect();
            let faulty = self.faulty_object(original);
            seen.lacks_faulty_object = faulty.is_some_and(|object| !has_existed(replay, &object));
        }
        seen.is_present |= match &self.symptom {
            Symptom::Verdict(cause) => {
                seen.lost = lost_requests(replay, None);
                seen.obstacles.lacks_requests =
                    self.is_loss(original) && finished_requests(replay, None) == 0;
                stops.last() == Some(&stop) && self.fails(cause, replay, &mut seen.holds)
            }
            Symptom::Diagnosis(subject, condition) => has_condition(replay, subject, *condition),
            Symptom::Processes(subject, condition, count) => {
                count_problems(&explain(replay, subject, Lang::En), *condition) >= *count
            }
            Symptom::Exit(exit) => exit.is_in(original, replay),
            Symptom::Forbidden(condition) => {
                let findings = explain(replay, &Subject::Cluster, Lang::En).diagnosis;
                findings.iter().any(|finding| finding.condition == *condition)
            }
            Symptom::LostRequests(client, from, _) if stop == *from => {
                seen.earlier_losses = lost_requests(replay, client.as_ref());
                seen.earlier_requests = finished_requests(replay, client.as_ref());
                false
            }
            Symptom::LostRequests(client, ..) => {
                seen.lost = lost_requests(replay, client.as_ref()) - seen.earlier_losses;
                seen.obstacles.lacks_requests =
                    finished_requests(replay, client.as_ref()) == seen.earlier_requests;
                seen.lost > 0
            }
        };
    }

    /// Whether a finding about the problem's object would keep its diagnosis from reporting the problem.
    fn is_hidden_by(&self, finding: &Finding) -> bool {
        self.is_about_lost_data() || self.is_diagnosed() && finding.level == FindingLevel::Problem
    }

    /// Whether the problem of an object is lost data, which shows only once the program that reads it runs.
    const fn is_about_lost_data(&self) -> bool {
        matches!(self.symptom, Symptom::Diagnosis(Subject::Cluster, _))
    }

    /// The object whose field loses the requests: the recorded one, or else the one that still loses them.
    fn faulty_object(&self, original: &Run) -> Option<(Kind, ObjectKey)> {
        if let Symptom::LostRequests(_, _, Some(object)) = &self.symptom {
            return Some(object.clone());
        }
        let clients = original.seen()?.metrics.clients.keys();
        let mut findings = clients.flat_map(|client| {
            explain(original, &Subject::Client(client.clone()), Lang::En).diagnosis
        });
        findings.find_map(|finding| faulty_object(&finding))
    }

    fn fails(&self, cause: &VerdictCause, replay: &Run, holds: &mut bool) -> bool {
        let report = replay.report();
        if let VerdictCause::Expectation(number) = cause {
            *holds = report.verdict.expectation(*number) == VerdictStatus::Passed;
            return report.outcomes.get(*number).is_some_and(ExpectationOutcome::is_broken);
        }
        report.verdict.reasons.iter().any(|reason| {
            // A verdict reports an unhealthy object only once, possibly as a failed expectation. So accept
            // any reason that is about the same object.
            let is_about_object = || {
                let subject = failed_subject(replay, &report, &reason.cause);
                self.object.is_some()
                    && subject.and_then(|(_, subject)| object_of(replay, &subject)) == self.object
            };
            is_same_failure(cause, &reason.cause) || is_about_object()
        })
    }
}
