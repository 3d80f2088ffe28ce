//! The answer of `prova explain` about a subject: its present state, then one block for each past problem. Each
//! `cause:` line stands under the problem that it explains.

use std::cell::Cell;

use crate::api::Kind;
use crate::ask::{Investigation, InvestigationResult};
use crate::kernel::StableSort as _;
use crate::narration::explanation::{Condition, EarlierProblem, Explanation, Finding};
use crate::narration::explanation::{FindingLevel, Link, Past, Problem, Subject};
use crate::narration::{number_format, verdict};
use crate::observe::FactKind;
use crate::runner::{Run, VerdictStatus};
use crate::ui_texts::diagnosis::ExplanationText;
use crate::ui_texts::earlier_problems::EarlierText;
use crate::ui_texts::verdict::ExplainText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::explanation_text::{print_causes, print_chain, print_findings};
use crate::cli::explanation_text::{print_findings_with_causes, print_problem};
use crate::cli::output::console::{CliScreen, CliTextStyle};

const LABEL_WIDTH: usize = 14;
/// The maximum number of past problems that are printed without `-v`.
const MAX_LISTED: usize = 3;
/// The maximum number of past problems whose causes are searched.
const MAX_INVESTIGATED: usize = 10;

#[derive(Clone, Copy)]
pub(super) struct AnswerOptions {
    /// Whether the question has `--at`.
    pub(super) has_time: bool,
    pub(super) lists_all: bool,
}

pub(super) struct Answer<'s> {
    subject: &'s Subject,
    options: AnswerOptions,
    pub(super) explanation: Explanation,
    pub(super) past: Past,
    pub(super) replayed: Option<InvestigationResult>,
    /// Whether a changed setting has been named as the cause of the verdict.
    pub(super) is_changed: bool,
    /// Whether a line has said that the replays would exceed their limit, which is said only once.
    has_named_limit: Cell<bool>,
}

fn print_heading(text: &str, screen: &mut CliScreen) {
    screen.write_line(&screen.styled(text, CliTextStyle::Bold));
}

/// Whether a causal chain only says that a command created the object, which adds nothing to a problem.
fn has_trivial_chain(explanation: &Explanation, run: &Run) -> bool {
    let ([created, command], Some(observation)) = (&explanation.chain[..], run.seen()) else {
        return false;
    };
    let what = observation.facts.get(created.fact).map(|fact| &fact.what);
    matches!(what, Some(FactKind::Changed(change)) if change.old.is_none())
        && observation.facts.is_beginning(command.fact)
        && explanation.diagnosis.iter().any(|finding| finding.level == FindingLevel::Problem)
}

impl<'s> Answer<'s> {
    pub(super) fn new(
        subject: &'s Subject,
        mut explanation: Explanation,
        past: Past,
        options: AnswerOptions,
    ) -> Self {
        let is_autoscaler = matches!(subject, Subject::Object(Kind::HorizontalPodAutoscaler, _));
        let tells_scaling = if *subject == Subject::Cluster {
            explanation.is_well()
        } else {
            !options.has_time || is_autoscaler && explanation.is_well()
        };
        if tells_scaling {
            explanation.remarks.splice(0..0, past.scaling.clone());
        }
        Answer {
            subject,
            options,
            explanation,
            past,
            replayed: None,
            is_changed: false,
            has_named_limit: Cell::new(false),
        }
    }

    /// Whether the answer includes past problems. With `--at`, it does so only if the subject would otherwise
    /// appear to have had none.
    fn has_past(&self) -> bool {
        let is_group = matches!(self.subject, Subject::Group(_));
        !self.options.has_time
            || matches!(self.subject, Subject::Process(_))
            || !is_group && self.explanation.diagnosis.is_empty()
    }

    /// The ended problems that are printed, the most serious first. With `--at`, the latest is among them.
    fn listed(&self) -> Vec<&EarlierProblem> {
        let problems = self.past.problems.iter().filter(|_| self.has_past());
        let max = if self.options.lists_all { usize::MAX } else { MAX_LISTED };
        let mut listed: Vec<&EarlierProblem> = problems.clone().take(max).collect();
        let latest = problems.max_by_key(|problem| problem.until).filter(|_| self.options.has_time);
        if let Some(latest) =
            latest.filter(|latest| listed.iter().all(|one| one.until < latest.until))
        {
            listed.pop();
            listed.push(latest);
        }
        listed
    }

    /// The losses that go on and have had several phases, which the diagnosis of the present does not show.
    fn ongoing_losses(&self) -> Vec<&EarlierProblem> {
        let is_shown = self.has_past() || matches!(self.subject, Subject::Client(_));
        let has_history = |one: &&EarlierProblem| one.client.is_some() && one.phases.len() > 1;
        self.past.ongoing.iter().filter(|_| is_shown).filter(has_history).take(MAX_LISTED).collect()
    }

    /// Replays the run to find the causes and remedies, and corrects the causal chains by them.
    pub(super) fn investigate(&mut self, run: &Run) {
        let mut past = [self.listed(), self.ongoing_losses()].concat();
        past.truncate(MAX_INVESTIGATED);
        let failure = self.past.worst.iter().filter(|_| self.past.is_failure);
        let explanations: Vec<&Explanation> =
            [&self.explanation].into_iter().chain(failure).collect();
        let investigation = Investigation::with_past(run, self.subject, &explanations, &past);
        let Some(result) = investigation.map(Investigation::finish) else { return };
        result.correct_chain(&mut self.explanation, run);
        if let Some(worst) = &mut self.past.worst {
            let is_worst = |one: &&EarlierProblem| (one.since..=one.until).contains(&worst.at);
            let problem =
                self.past.problems.iter().find(is_worst).and_then(|one| one.problem.as_ref());
            match problem.filter(|_| !self.past.is_failure) {
                Some(problem) => result.causes.correct_chain(worst, problem, run),
                None => result.correct_chain(worst, run),
            }
        }
        self.replayed = Some(result);
    }

    fn cause_lines(&self, problems: &[Problem], run: &Run, lang: Lang) -> Vec<String> {
        let lines = self.replayed.as_ref().map(|result| {
            let is_over_limit =
                problems.iter().any(|one| result.causes.status_of(one) == "over-limit");
            let is_repeated = is_over_limit && self.has_named_limit.replace(true);
            let mut problems = if is_repeated { Vec::new() } else { problems.to_vec() };
            problems.retain(|one| !self.is_changed || result.causes.status_of(one) == "replayed");
            result.causes.lines(&problems, false, run, lang)
        });
        lines.unwrap_or_default()
    }

    /// The problems with a cause that are not printed as blocks of the history.
    fn present_problems(&self) -> Vec<Problem> {
        let history = || self.past.problems.iter().chain(&self.past.ongoing);
        let is_present =
            |problem: &&Problem| history().all(|one| one.problem.as_ref() != Some(problem));
        let problems = self.replayed.iter().flat_map(|result| &result.problems);
        problems.filter(is_present).cloned().collect()
    }

    pub(super) fn print(&mut self, run: &Run, state: &[(&str, String)], screen: &mut CliScreen) {
        let continues_remark = self.shorten(run, screen.options.verbose);
        self.print_status(run, state, screen);
        let mut unprinted = self.present_problems();
        let is_cluster = *self.subject == Subject::Cluster;
        let has_several = is_cluster
            && (self.explanation.diagnosis.len() > 1 || self.explanation.chain.is_empty());
        let (lang, has_loss_block) = (screen.lang, !self.ongoing_losses().is_empty());
        let mut roots: Vec<String> = Vec::new();
        let mut causes = |finding: &Finding| {
            // Further symptoms of one root cause do not repeat its line.
            let is_new = !roots.contains(&finding.deepest().text);
            roots.push(finding.deepest().text.clone());
            let problem = Problem::of_finding(run, finding).filter(|_| has_several && is_new);
            let Some(problem) = problem.filter(|one| !(has_loss_block && one.is_loss(run))) else {
                return Vec::new();
            };
            let is_same = |other: &Problem| problem.is_same_as(other) && !self.past.is_failure;
            let verdict = unprinted.iter().position(is_same).map(|index| unprinted.remove(index));
            self.cause_lines(&[verdict.unwrap_or(problem)], run, lang)
        };
        print_findings_with_causes(&self.explanation, &mut causes, screen);
        print_state(state, screen);
        print_chain(&self.explanation, screen);
        if !self.past.is_failure {
            unprinted.retain(|problem| {
                problem.is_failure() || !(has_several || has_loss_block && problem.is_loss(run))
            });
            print_causes(&self.cause_lines(&unprinted, run, lang), screen);
        }
        self.print_failure(run, &unprinted, screen);
        self.print_history(run, continues_remark, screen);
    }

    /// Removes what the blocks of the history say better. Returns whether the only block continues the remark
    /// on a client's losses.
    fn shorten(&mut self, run: &Run, is_verbose: bool) -> bool {
        let listed = self.listed().len();
        let has_blocks = listed > 0 || self.past.is_failure || !self.ongoing_losses().is_empty();
        // The summary of the scaling replaces the chain of its last step, unless that chain leads to a step.
        let is_step =
            |link: &Link| run.seen().is_some_and(|seen| seen.facts.is_beginning(link.fact));
        let has_scaling =
            !self.past.scaling.is_empty() && !self.explanation.root().is_some_and(is_step);
        let has_history = !self.options.has_time && (has_blocks || has_scaling);
        let explanation = &mut self.explanation;
        let is_client =
            matches!(self.subject, Subject::Client(_)) && explanation.diagnosis.is_empty();
        if is_client && listed > 0 {
            explanation.remarks.truncate(1);
            explanation.remarks.iter_mut().for_each(|remark| remark.reasons.clear());
        }
        if has_blocks {
            // That no autoscaler sets the replicas would suggest a wrong reason beside a failed command.
            explanation
                .remarks
                .retain(|remark| remark.field != "spec.replicas" || remark.cause.is_some());
        }
        let is_secondary = match self.subject {
            Subject::Client(_) => has_blocks,
            Subject::Object(..) => has_history && explanation.diagnosis.is_empty(),
            Subject::Cluster => has_blocks || explanation.diagnosis.len() > 1,
            // The chain of a component is that of its latest election, which may precede all its problems.
            Subject::Group(_) | Subject::ApiServers | Subject::Process(_) | Subject::Fact(_) => {
                let start = explanation.chain.first().map(|link| link.at);
                listed > 0
                    && explanation.diagnosis.is_empty()
                    && self.past.problems.iter().all(|one| start < Some(one.since))
            }
        };
        if !is_verbose && (is_secondary || has_trivial_chain(explanation, run)) {
            explanation.chain.clear();
        }
        is_client && listed == 1 && self.past.problems.len() == 1
    }

    /// Prints the line that stands in place of a diagnosis.
    fn print_status(&self, run: &Run, state: &[(&str, String)], screen: &mut CliScreen) {
        let (lang, explanation) = (screen.lang, &self.explanation);
        let is_cluster = *self.subject == Subject::Cluster;
        let is_empty =
            explanation.remarks.is_empty() && explanation.chain.is_empty() && state.is_empty();
        if screen.hides_answers {
            return screen.write_line(&format!("  {}", ExplanationText::Unsolved.text(lang)));
        } else if !explanation.is_well() || !is_cluster && !is_empty {
            return;
        }
        let report = run.is_over().then(|| run.report());
        let status = report.as_ref().map(|report| report.verdict.status);
        let has_failed = status == Some(VerdictStatus::Failed);
        let text = if has_failed || self.past.worst.is_some() || !self.past.problems.is_empty() {
            EarlierText::WellNow.text(lang)
        } else {
            ExplanationText::AllWell.text(lang)
        };
        screen.write_line(&format!("  {text}"));
        // A diagnosis covers only what is simulated, so an empty one does not mean that the run passed.
        let Some(report) = report.filter(|_| is_cluster) else { return };
        let is_untold = !self.past.is_failure
            && !self.is_changed
            && verdict::failures_to_diagnose(run, &report).next().is_some();
        let head = if is_untold {
            format!("  {} ", screen.status_mark(false))
        } else if status == Some(VerdictStatus::Inconclusive) {
            "  ? ".to_owned()
        } else {
            return;
        };
        if let Some(reason) = verdict::main_reason(run, &report, lang) {
            let status = verdict::status_label(report.verdict.status, lang);
            screen.write_wrapped(&head, &format!("{status}: {reason}"), CliTextStyle::Plain, 4);
        }
    }

    /// Prints what failed the run. Lost requests are left to their block, which has their phases and causes.
    fn print_failure(&self, run: &Run, problems: &[Problem], screen: &mut CliScreen) {
        let lang = screen.lang;
        let Some(worst) = self.past.worst.as_ref().filter(|_| self.past.is_failure) else { return };
        let blocks = [self.listed(), self.ongoing_losses()].concat();
        let blocks: Vec<&EarlierProblem> =
            blocks.into_iter().filter(|one| one.client.is_some()).collect();
        let mut shown = worst.clone();
        let is_told = |finding: &Finding| {
            finding.condition == Condition::RequestsLost
                && blocks.iter().any(|one| one.summary == finding.text)
        };
        let mut causes = self.cause_lines(problems, run, lang);
        if shown.diagnosis.iter().any(is_told) {
            shown.diagnosis.truncate(1);
            shown.chain.clear();
            let block_causes =
                |one: &&EarlierProblem| self.cause_lines(one.problem.as_slice(), run, lang);
            let repeated: Vec<String> = blocks.iter().flat_map(block_causes).collect();
            causes.retain(|line| !repeated.contains(line));
        }
        // The comparison with the unchanged run has already listed the expectation.
        if self.is_changed && shown.diagnosis.len() == 1 && shown.chain.is_empty() {
            return;
        }
        let at = number_format::compact_timestamp(lang, worst.at);
        print_heading(&EarlierText::Failure.fill(lang, &[("at", at)]), screen);
        print_findings(&shown, screen);
        if self.explanation.chain.is_empty() && !has_trivial_chain(&shown, run) {
            print_chain(&shown, screen);
        }
        print_causes(&causes, screen);
    }

    fn print_history(&self, run: &Run, continues_remark: bool, screen: &mut CliScreen) {
        let (lang, listed) = (screen.lang, self.listed());
        let hidden = if self.has_past() { self.past.problems.len() - listed.len() } else { 0 };
        for (heading, mut problems) in
            [(EarlierText::Ongoing, self.ongoing_losses()), (EarlierText::Heading, listed)]
        {
            problems.stable_sort_by_key(|problem| problem.since);
            if !problems.is_empty() && !continues_remark {
                print_heading(heading.text(lang), screen);
            }
            for problem in problems {
                let causes = self.cause_lines(problem.problem.as_slice(), run, lang);
                print_problem(problem, &causes, !continues_remark, screen);
            }
        }
        if hidden > 0 {
            screen.write_line(&format!(
                "  {}",
                EarlierText::More.fill(lang, &[("count", hidden.to_string())])
            ));
        }
    }
}

/// Prints an object's state. The long rows repeat the diagnosis, so they are shown only with `-v`.
fn print_state(state: &[(&str, String)], screen: &mut CliScreen) {
    let long = [ExplainText::Conditions, ExplainText::Containers, ExplainText::DeletionMark];
    for (label, text) in state {
        let is_brief = long.iter().all(|row| row.text(screen.lang) != *label);
        if is_brief || screen.options.verbose || screen.hides_answers {
            let head = format!("  {label:LABEL_WIDTH$} ");
            screen.write_wrapped(&head, text, CliTextStyle::Plain, LABEL_WIDTH + 3);
        }
    }
}
