//! Runs the replays for one explanation: first the search for causes, then the search for remedies.

use crate::narration::explanation::{CauseSearch, Causes, EarlierProblem, Explanation};
use crate::narration::explanation::{FindingLevel, Problem, Subject};
use crate::runner::Run;
use crate::ui_texts::Lang;

use super::run_remedies::{Remedies, RemedySearch};

/// At most this many findings in the diagnosis of the cluster get a cause of their own.
const MAX_FINDINGS: usize = 4;

/// An incremental search for the causes of a subject's problems and for their remedies.
#[derive(Clone, Debug)]
pub struct Investigation {
    subject: Subject,
    problems: Vec<Problem>,
    is_labeled: bool,
    cause_search: CauseSearch,
    causes: Option<Causes>,
    remedy_search: RemedySearch,
}

/// The replay results of an [`Investigation`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct InvestigationResult {
    subject: Subject,
    is_labeled: bool,
    /// The problems whose causes are reported.
    pub problems: Vec<Problem>,
    pub causes: Causes,
    pub remedies: Remedies,
}

impl Investigation {
    /// Prepares the replays for a subject's explanations, which are ordered most relevant first. Returns
    /// `None` if there is no problem to investigate.
    pub fn new(run: &Run, subject: &Subject, explanations: &[&Explanation]) -> Option<Self> {
        Investigation::with_past(run, subject, explanations, &[])
    }

    /// Like [`Investigation::new`], but also finds the cause of each problem in `past`. These then stand for
    /// the run's lost requests.
    pub fn with_past(
        run: &Run,
        subject: &Subject,
        explanations: &[&Explanation],
        past: &[&EarlierProblem],
    ) -> Option<Self> {
        let is_cluster = *subject == Subject::Cluster;
        let mut problems = Vec::new();
        if is_cluster && run.is_over() {
            problems = Problem::of_verdict(run, &run.report());
        }
        let explained =
            explanations.iter().filter(|one| past.is_empty() || !one.diagnosis.is_empty());
        let explained = explained.filter_map(|one| Problem::of_explanation(run, subject, one));
        let explained: Vec<Problem> = explained.collect();
        let earlier: Vec<Problem> = past.iter().filter_map(|one| one.problem.clone()).collect();
        // The cluster can have several problems, so each `cause:` line must name the problem it explains.
        let shown: usize = explanations.iter().map(|one| one.diagnosis.len()).sum();
        let is_labeled = is_cluster && (problems.is_empty() || shown > 1);
        if problems.is_empty() {
            // The requests lost since the start of the run are normally replayed as one problem. That replay can
            // blame an earlier step, so it is skipped if the cause of the current losses is recorded.
            let is_recorded_loss =
                explained.first().is_some_and(|one| one.is_loss(run) && one.has_recorded_cause());
            let losses = Problem::of_losses(run, None)
                .filter(|_| is_cluster && past.is_empty() && !is_recorded_loss);
            let first = explained.first().filter(|first| losses.is_none() || !first.is_loss(run));
            problems.extend(first.cloned().into_iter().chain(losses).chain(earlier.clone()));
        }
        let findings =
            explanations.iter().take(usize::from(is_cluster)).flat_map(|one| &one.diagnosis);
        let others = findings.filter_map(|finding| Problem::of_finding(run, finding));
        let mut searched = [&problems[..], &explained, &earlier].concat();
        searched.extend(others.take(MAX_FINDINGS).filter(|_| !problems.is_empty()));
        (!problems.is_empty()).then(|| Investigation {
            is_labeled,
            subject: subject.clone(),
            problems,
            cause_search: CauseSearch::new(run, searched),
            causes: None,
            remedy_search: RemedySearch::new(run, subject.clone()),
        })
    }

    /// Prepares the replays for the problem with which an explanation opens: its first finding or, if it has none,
    /// the `earlier` problem. Returns `None` if that finding is still in progress, and so has no cause.
    pub fn of_opening(
        run: &Run,
        subject: &Subject,
        explanation: &Explanation,
        earlier: Option<&EarlierProblem>,
    ) -> Option<Self> {
        let Some(first) = explanation.diagnosis.first() else {
            let mut search =
                Investigation::with_past(run, subject, &[explanation], earlier.as_slice())?;
            // The card of a healthy cluster shows no problem, so a `cause:` line must name its own.
            if *subject == Subject::Cluster {
                search.is_labeled = true;
                search.problems.retain(|problem| problem.has_label(run));
            }
            return Some(search);
        };
        if first.level != FindingLevel::Problem {
            return None;
        }
        let problems = vec![Problem::of_explanation(run, subject, explanation)?];
        Some(Investigation {
            is_labeled: *subject == Subject::Cluster && explanation.diagnosis.len() > 1,
            subject: subject.clone(),
            cause_search: CauseSearch::new(run, problems.clone()),
            problems,
            causes: None,
            remedy_search: RemedySearch::new(run, subject.clone()),
        })
    }

    /// Replays at most `events` events. Returns the result if both searches have ended.
    pub fn advance(&mut self, events: u64) -> Option<InvestigationResult> {
        let Some(causes) = &self.causes else {
            self.causes = self.cause_search.advance(events);
            return None;
        };
        Some(InvestigationResult {
            remedies: self.remedy_search.advance(events)?,
            subject: self.subject.clone(),
            is_labeled: self.is_labeled,
            problems: self.problems.clone(),
            causes: causes.clone(),
        })
    }

    /// Runs both searches to their end.
    pub fn finish(mut self) -> InvestigationResult {
        loop {
            if let Some(result) = self.advance(u64::MAX) {
                return result;
            }
        }
    }
}

impl InvestigationResult {
    /// The lines that begin with `cause:`.
    pub fn cause_lines(&self, run: &Run, lang: Lang) -> Vec<String> {
        self.causes.lines(&self.problems, self.is_labeled, run, lang)
    }

    /// The lines that begin with `cause:` for one problem of the subject's history.
    pub fn causes_of(&self, earlier: &EarlierProblem, run: &Run, lang: Lang) -> Vec<String> {
        self.causes.lines(earlier.problem.as_slice(), false, run, lang)
    }

    /// Removes an explanation's causal chain if it contradicts the replay results.
    pub fn correct_chain(&self, explanation: &mut Explanation, run: &Run) {
        if let Some(problem) = Problem::of_explanation(run, &self.subject, explanation) {
            self.causes.correct_chain(explanation, &problem, run);
        }
    }
}
