//! Explains the expectation or command that failed a run, at the time of the failure.

use crate::api::Str;
use crate::explanation::explainer::Explainer;
use crate::explanation::{Explanation, explain_failure};
use crate::kernel::{SimTime, Span};
use crate::runner::{ExpectationOutcome, VerdictCause};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::earlier_problems::EarlierText;
use crate::verdict::harmful_failures;
use crate::{expectations, observed_values};

use super::episode::{Episode, Explained, Impact};

/// In a large cluster, a problem may be diagnosed this long after it began.
const DIAGNOSIS_DELAY: Span = Span::secs(10);

fn overlaps(episode: &Episode, from: SimTime, to: SimTime) -> bool {
    episode.since() <= to && from <= episode.until()
}

impl Explainer<'_> {
    /// Explains the first reason of a failed verdict that is an expectation or a command.
    pub(super) fn failure(&self, episodes: &[Episode]) -> Option<Explained> {
        let (plan, report) = (self.run.plan(), self.run.is_over().then(|| self.run.report())?);
        // The implicit expectations of plain manifests apply to the final state, which is described anyway.
        let reason = harmful_failures(self.run, &report).find(|reason| {
            matches!(reason.cause, VerdictCause::Command(_))
                || !plan.is_bare && matches!(reason.cause, VerdictCause::Expectation(_))
        })?;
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
        let (mut explanation, last_step) = explained
            .filter(|(explanation, _)| explanation.at < self.now)
            .unwrap_or_else(|| (Explanation { at: failure.at, ..Explanation::default() }, None));
        let unmet = self.problem(
            EarlierText::NotMet,
            &[
                ("expectation", &expectations::title(expectation, self.lang)),
                ("seen", &observed_values::describe_observed(&failure.seen, self.lang)),
            ],
        );
        explanation.diagnosis.insert(0, unmet);
        Some((explanation, last_step))
    }
}
