//! Explains the expectation, command or removed object that failed a run, at the time of the failure.

use crate::api::{Kind, Str};
use crate::explanation::explainer::Explainer;
use crate::explanation::failed_verdict::{
    MAX_SUBJECTS, autoscalers_behind, begin_with_writers, failed_subject,
};
use crate::explanation::{Explanation, Finding, FindingLevel, Subject, explain, explain_failure};
use crate::kernel::{SimTime, Span};
use crate::runner::{ExpectationOutcome, PastFailure, RunReport, VerdictCause};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::earlier_problems::EarlierText;
use crate::verdict::{describe_past_failure, failures_to_diagnose};
use crate::{expectations, observed_values};

use super::episode::{Episode, Explained, Impact};

/// In a large cluster, a problem may be diagnosed this long after it began.
const DIAGNOSIS_DELAY: Span = Span::secs(10);

fn overlaps(episode: &Episode, from: SimTime, to: SimTime) -> bool {
    episode.since() <= to && from <= episode.until()
}

impl Explainer<'_> {
    /// Explains the objects that failed the run and are gone, which a diagnosis of the end cannot see.
    fn removed_objects(&self, report: &RunReport) -> Option<Explained> {
        // If an implicit expectation names the object, the verdict keeps its fate as a remark.
        let failed: Vec<Subject> = failures_to_diagnose(self.run, report)
            .filter_map(|reason| Some(failed_subject(self.run, report, &reason.cause)?.1))
            .collect();
        let remarks = report.verdict.remarks.iter().filter(|cause| {
            matches!(cause, VerdictCause::Past(kind, key, _) if failed.contains(&Subject::Object(*kind, key.clone())))
        });
        let causes =
            failures_to_diagnose(self.run, report).map(|reason| &reason.cause).chain(remarks);
        let findings = causes.filter_map(|cause| {
            let VerdictCause::Past(kind, key, failure) = cause else { return None };
            let text = describe_past_failure(*kind, key, failure, self.lang);
            let finding = Finding::new(FindingLevel::Problem, text);
            if let (Kind::Job, PastFailure::Failed { at, removed, .. }) = (kind, failure) {
                let before = removed.saturating_sub(Span::nanos(1));
                let replay =
                    (!self.run.is_large()).then(|| self.run.replay_until(before)).flatten();
                let job = Subject::Object(Kind::Job, key.clone());
                let diagnosis =
                    replay.iter().flat_map(|run| explain(run, &job, self.lang).diagnosis);
                return Some((*at, finding.because(diagnosis.flat_map(|job| job.reasons))));
            }
            if matches!(failure, PastFailure::NewContent(..)) {
                return Some((self.now, finding));
            }
            let (PastFailure::Lost(at, _) | PastFailure::Restored(at)) = failure else {
                return None;
            };
            Some((*at, finding))
        });
        let (times, diagnosis): (Vec<SimTime>, Vec<Finding>) = findings.take(MAX_SUBJECTS).unzip();
        let at = times.into_iter().min()?;
        Some((Explanation { at, diagnosis, ..Explanation::default() }, None))
    }

    /// Explains the first reason of a failed verdict that is an expectation or a command, or else the objects
    /// that are gone.
    pub(super) fn failure(&self, episodes: &[Episode]) -> Option<Explained> {
        let (plan, report) = (self.run.plan(), self.run.is_over().then(|| self.run.report())?);
        // The implicit expectations of plain manifests apply to the final state, which is described anyway.
        let reason = failures_to_diagnose(self.run, &report).find(|reason| {
            matches!(reason.cause, VerdictCause::Command(_))
                || !plan.expects_health && matches!(reason.cause, VerdictCause::Expectation(_))
        });
        let Some(reason) = reason else { return self.removed_objects(&report) };
        let VerdictCause::Expectation(number) = reason.cause else {
            let commands = episodes.iter().filter(|one| one.impact == Impact::RefusedCommand);
            return Some(commands.min_by_key(|command| command.until())?.explain(self));
        };
        let ExpectationOutcome::Broken(failure) = report.outcomes.get(number)? else { return None };
        let expectation = &plan.expect.get(number)?.value;
        let episode = if let Expectation::Requests(spec) = expectation {
            let from = SimTime::ZERO + spec.from.value.0;
            let until =
                spec.until.as_ref().map_or(SimTime::MAX, |until| SimTime::ZERO + until.value.0);
            let is_counted =
                |client: &Str| spec.traffic.as_ref().is_none_or(|name| *client == name.value);
            let counted = episodes.iter().filter(|episode| {
                episode.client().is_some_and(is_counted) && overlaps(episode, from, until)
            });
            counted.max_by_key(|episode| episode.lost())
        } else {
            // A large cluster is not replayed, so use the episodes recorded at that time.
            let open = episodes.iter().filter(|episode| {
                self.run.is_large() && overlaps(episode, failure.at, failure.at + DIAGNOSIS_DELAY)
            });
            open.max_by_key(|episode| episode.impact)
        };
        let replayed = || Some((explain_failure(self.run, &report, self.lang)?, None));
        let explained = episode.map(|episode| episode.explain(self)).or_else(replayed);
        let (mut explanation, last_step) =
            explained.filter(|(explanation, _)| explanation.at < self.now).unwrap_or_else(|| {
                let mut diagnosis = autoscalers_behind(self.run, &report, self.lang);
                begin_with_writers(&mut diagnosis, self.run, self.run, &report, self.lang);
                (Explanation { at: failure.at, diagnosis, ..Explanation::default() }, None)
            });
        let unmet = self.problem(
            EarlierText::NotMet,
            &[
                ("expectation", &expectations::title(expectation, self.lang)),
                (
                    "seen",
                    &observed_values::describe_observed(expectation, &failure.observed, self.lang),
                ),
            ],
        );
        explanation.diagnosis.insert(0, unmet.because(self.latency_findings(number)));
        Some((explanation, last_step))
    }
}
