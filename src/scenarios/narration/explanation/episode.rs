//! Episodes (periods in which a problem persisted), and the explanation of the problem that failed a run.

use crate::api::Str;
use crate::client_names::client_name;
use crate::kernel::{SimTime, Span};
use crate::number_format::format_count;
use crate::observe::FactId;
use crate::runner::{ExpectationOutcome, VerdictCause, VerdictStatus};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::earlier_problems::EarlierText;
use crate::wire::{FaultEffect, Note};
use crate::{expectations, observed_values};

use super::earlier::RECHECK;
use super::explainer::Explainer;
use super::finding::ProblemId;
use super::{
    Condition, EarlierProblem, Explanation, Finding, Link, Subject, explain_failure, flatten,
};

/// A problem that recurs within this time, such as a crash loop, counts as the same problem.
const RECURRENCE: Span = Span::secs(30);
/// The longest wait of a pod for a node or a volume that counts as normal, for example during cluster
/// startup.
const ROUTINE_WAIT: Span = Span::secs(10);
/// Two periods that overlap by less than this count as consecutive.
const PRECISION: Span = Span::millis(500);
/// The maximum time from a step to the end of a problem for the step to be mentioned as a possible fix.
const RECOVERY: Span = Span::secs(60);

/// How much a problem matters to the users of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Impact {
    RefusedCommand,
    Degraded,
    Outage,
    LostRequests,
}

/// One symptom with one root cause, and its latest diagnosis.
#[derive(Debug)]
pub(super) struct Episode {
    pub(super) subject: Subject,
    /// The client that lost requests, and how many it lost.
    pub(super) losses: Option<(Str, u64)>,
    pub(super) ids: [ProblemId; 2],
    pub(super) impact: Impact,
    pub(super) since: SimTime,
    /// `None` while the problem lasts.
    pub(super) until: Option<SimTime>,
    pub(super) at: SimTime,
    pub(super) finding: Finding,
    pub(super) chain_start: Option<FactId>,
}

impl Impact {
    /// Whether the problem is a persistent state, which ends only when a later diagnosis no longer reports it.
    pub(super) const fn is_state(self) -> bool {
        matches!(self, Impact::Degraded | Impact::Outage)
    }
}

/// The explanation of a problem, and the last step before it ended.
type Explained = (Explanation, Option<Link>);

impl Episode {
    pub(super) fn new(
        explainer: &Explainer<'_>,
        subject: &Subject,
        mut finding: Finding,
    ) -> Episode {
        let at = explainer.now;
        finding.drop_missed_deadlines(at);
        let is_outage = finding.condition <= Condition::EtcdUnreachable
            || finding.condition == Condition::NoEndpoints;
        Episode {
            subject: subject.clone(),
            losses: None,
            ids: [
                explainer.problem_id(&finding).of_object(),
                explainer.problem_id(reason_of(&finding).unwrap_or(&finding)),
            ],
            impact: if is_outage { Impact::Outage } else { Impact::Degraded },
            since: at,
            until: None,
            at,
            chain_start: explainer.chain_start(&Subject::Cluster, std::slice::from_ref(&finding)),
            finding,
        }
    }

    pub(super) fn client(&self) -> Option<&Str> {
        self.losses.as_ref().map(|(client, _)| client)
    }

    pub(super) fn lost(&self) -> u64 {
        self.losses.as_ref().map_or(0, |(_, count)| *count)
    }

    pub(super) fn length(&self) -> Span {
        self.until.unwrap_or(self.at).since(self.since)
    }

    pub(super) fn is_recent(&self, now: SimTime) -> bool {
        self.until.is_none_or(|until| now.since(until) <= RECURRENCE)
    }

    pub(super) fn has_reason_of(&self, other: &Episode) -> bool {
        let [left, right] =
            [self, other].map(|episode| reason_of(&episode.finding).map(|reason| &reason.text));
        self.ids == other.ids || left == right
    }

    /// Whether both findings have the same text, ignoring numbers and object names. A failed node's periods
    /// before and after it becomes NotReady have the same root cause, but are separate episodes.
    pub(super) fn has_wording_of(&self, other: &Episode) -> bool {
        let [left, right] = [self, other].map(|episode| {
            let words = episode.finding.text.split(' ');
            words.filter(|word| !word.contains(|ch: char| ch == '/' || ch.is_ascii_digit()))
        });
        left.eq(right)
    }

    /// The end time of a problem that is no longer diagnosed: when its object was deleted, or else now.
    pub(super) fn end(&self, explainer: &Explainer<'_>) -> SimTime {
        let object = self.finding.object.as_ref();
        let deleted = object.filter(|(kind, key)| explainer.model.get(*kind, key).is_none());
        let deletion =
            deleted.and_then(|(kind, key)| explainer.observation.facts.newest(*kind, key));
        deletion
            .map(|fact| explainer.time_of(fact))
            .filter(|at| *at >= self.since)
            .unwrap_or(explainer.now)
    }

    pub(super) fn mentions(&self, name: &str) -> bool {
        let findings = flatten([&self.finding]);
        findings.iter().any(|(_, finding)| finding.text.split([' ', ',']).any(|word| word == name))
    }

    fn overlaps(&self, from: SimTime, to: SimTime) -> bool {
        self.since <= to && self.until.is_none_or(|until| from <= until)
    }

    pub(super) fn is_routine(&self) -> bool {
        let is_unscheduled =
            self.finding.path().any(|part| part.condition == Condition::PodUnscheduled);
        self.impact.is_state() && is_unscheduled && self.length() <= ROUTINE_WAIT
    }

    /// Whether `other` is another symptom of the same root cause at the same time.
    pub(super) fn covers(&self, other: &Episode) -> bool {
        other.impact.is_state()
            && self.ids[1] == other.ids[1]
            && other.overlaps(
                self.since + PRECISION,
                self.until.unwrap_or(self.at).saturating_sub(PRECISION),
            )
    }

    pub(super) fn summary(&self, explainer: &Explainer<'_>) -> EarlierProblem {
        let lang = explainer.lang;
        let problem = self.client().map_or(self.finding.text.clone(), |client| {
            let count = format_count(lang, self.lost());
            explainer.text(
                EarlierText::Lost,
                &[("client", &client_name(lang, client)), ("count", &count)],
            )
        });
        let text = match reason_of(&self.finding) {
            Some(reason) => explainer
                .text(EarlierText::WithReason, &[("problem", &problem), ("reason", &reason.text)]),
            None => problem,
        };
        EarlierProblem { since: self.since, until: self.until.unwrap_or(self.at), text }
    }

    pub(super) fn explain(&self, explainer: &Explainer<'_>) -> Explained {
        let chain = self.chain_start.map(|fact| explainer.chain(fact, false)).unwrap_or_default();
        let (diagnosis, last_step) =
            (vec![self.finding.clone()], self.last_step(explainer, &chain));
        (Explanation { at: self.at, diagnosis, remarks: Vec::new(), chain }, last_step)
    }

    /// The last step that may have ended the problem, shortly before it ended. This is a recovery if `chain`
    /// leads to a fault, and otherwise a command that names an object of the finding.
    fn last_step(&self, explainer: &Explainer<'_>, chain: &[Link]) -> Option<Link> {
        let is_fault =
            chain.iter().any(|link| matches!(explainer.note(link.fact), Some(Note::Fault { .. })));
        let objects =
            flatten([&self.finding]).into_iter().filter_map(|(_, part)| part.object.as_ref());
        let names: Vec<Str> =
            objects.map(|object| explainer.top_controller(object).1.name).collect();
        let names_an_object = |command: &str| {
            command.split([' ', '/']).any(|word| names.iter().any(|name| name == word))
        };
        let until = self.until.filter(|_| self.impact != Impact::RefusedCommand)?;
        let period =
            self.since.max(until.saturating_sub(RECOVERY)) + Span::nanos(1)..=until + Span::secs(1);
        let (step, _) = explainer.notes(explainer.end()).find(|(id, note)| {
            let is_repair = if is_fault {
                matches!(note, Note::Fault { effect: FaultEffect::Mends | FaultEffect::Heals, .. })
            } else {
                matches!(note, Note::Kubectl { outcome: None, command } if names_an_object(command))
            };
            is_repair && period.contains(&explainer.time_of(*id))
        })?;
        explainer.chain(step, false).into_iter().next()
    }
}

/// The deepest reason that is a problem, or else the first reason.
fn reason_of(finding: &Finding) -> Option<&Finding> {
    let first = finding.reasons.first()?;
    first.root().or(Some(first))
}

impl Explainer<'_> {
    /// Explains the first expectation or command that failed the run, at the time of the failure.
    pub(super) fn failure(&self, episodes: &[Episode]) -> Option<Explained> {
        let (plan, report) = (self.run.plan(), self.run.is_over().then(|| self.run.report())?);
        let mut reasons =
            report.verdict.reasons.iter().filter(|reason| reason.status == VerdictStatus::Failed);
        // The implicit expectations of plain manifests apply to the final state, which is described anyway.
        let reason = reasons.find(|reason| {
            matches!(reason.cause, VerdictCause::Command(_))
                || !plan.is_bare && matches!(reason.cause, VerdictCause::Expectation(_))
        })?;
        let VerdictCause::Expectation(number) = reason.cause else {
            let command =
                episodes.iter().find(|episode| episode.impact == Impact::RefusedCommand)?;
            return Some(command.explain(self));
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
                episode.client().is_some_and(is_counted) && episode.overlaps(from, until)
            });
            counted.max_by_key(|episode| episode.lost())
        } else {
            // A large cluster is not replayed, so use the episodes recorded at that time.
            let open = episodes.iter().filter(|episode| {
                self.run.is_large() && episode.overlaps(failure.at, failure.at + RECHECK)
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
