//! The view that shows a run's verdict. Also adds the verdict to the headline of the cluster map.

use crate::dashboard::page_model::{Block, Page, Role, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::StableSort as _;
use crate::narration::explanation::{Explanation, explain_failure};
use crate::narration::verdict::RunComparison;
use crate::narration::{expectations, number_format, verdict};
use crate::runner::{Assumption, RunReport, VerdictCause, VerdictStatus, unconditional_caveat};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureHeadline as Situation;
use crate::ui_texts::dashboard::views::headlines::ViewHeadline;
use crate::ui_texts::dashboard::views::verdict::{self as words, VerdictViewText};
use crate::ui_texts::diagnosis::ExplanationText;

use super::{Replayed, View};

pub(super) const VIEW: View =
    View::new("verdict", None, (words::NAME, words::HINT), build_verdict_page)
        .with_headline(headline);

fn headline(cx: &ViewContext<'_>) -> Headline {
    let lang = cx.lang;
    let summary = match final_report(cx) {
        Some(report) => VerdictViewText::Short
            .fill(lang, &[("status", verdict::status_label(report.verdict.status, lang))]),
        None if cx.asks => ViewHeadline::AwaitingAnswers.text(lang).to_owned(),
        None => ViewHeadline::Running.text(lang).to_owned(),
    };
    super::headline::new(summary, "")
}

/// Returns the report of a finished run, unless showing it would reveal the solution to an exercise.
fn final_report(cx: &ViewContext<'_>) -> Option<RunReport> {
    (cx.run.is_over() && !cx.asks).then(|| cx.run.report())
}

fn status_role(status: VerdictStatus) -> Role {
    if status == VerdictStatus::Passed {
        Role::Good
    } else if status == VerdictStatus::Failed {
        Role::Bad
    } else {
        Role::Warning
    }
}

/// The expectations and other reasons of a verdict, the worst first, and then its remarks and assumptions.
fn check_lines(cx: &ViewContext<'_>, report: &RunReport) -> Vec<Text> {
    let (run, lang) = (cx.run, cx.lang);
    let line =
        |(status, text): (VerdictStatus, String)| Text::state(status_role(status), text, cx.ascii);
    let expectation = |(number, expected): (usize, &_)| {
        let status = report.verdict.expectation(number);
        if status == VerdictStatus::Failed {
            return (
                status,
                verdict::describe_cause(&VerdictCause::Expectation(number), run, report, lang),
            );
        }
        (status, expectations::title(expected, lang))
    };
    let expectations =
        run.plan().expect.iter().map(|check| &check.value).enumerate().map(expectation);
    let mut lines: Vec<_> =
        expectations.chain(verdict::reason_lines(run, report, lang, false)).collect();
    lines.stable_sort_by_key(|(status, _)| std::cmp::Reverse(*status));
    let remarks = report
        .verdict
        .remarks
        .iter()
        .map(|remark| verdict::describe_cause(remark, run, report, lang));
    let assumptions = report
        .verdict
        .assumptions
        .iter()
        .map(|assumption| verdict::describe_assumption(assumption, lang));
    let notes = remarks.chain(assumptions).map(|text| Text::new(Role::Faint, text));
    lines.into_iter().map(line).chain(notes).collect()
}

fn build_verdict_page(cx: &ViewContext<'_>) -> Page {
    let (run, lang) = (cx.run, cx.lang);
    let Some(report) = final_report(cx) else {
        let blocks = vec![Block::Prose(vec![Text::plain(VerdictViewText::NotYet.text(lang))])];
        return Page { title: Text::default(), blocks };
    };
    let status = report.verdict.status;
    let headline = Text::new(status_role(status), verdict::headline(run, &report, lang));
    let prose = check_lines(cx, &report);
    let blocks = match diagnosis_blocks(cx, &report) {
        Some(diagnosis) => {
            [vec![Block::Prose(vec![headline])], diagnosis, vec![Block::Prose(prose)]].concat()
        }
        None => vec![Block::Prose(std::iter::once(headline).chain(prose).collect())],
    };
    let title = Text::new(status_role(status), verdict::status_label(status, lang));
    Page { title, blocks }
}

fn diagnosis_blocks(cx: &ViewContext<'_>, report: &RunReport) -> Option<Vec<Block>> {
    let failure = explain_failure(cx.run, report, cx.lang).filter(|_| !cx.hides_answers)?;
    // The diagnosis describes the time of the first failure, and the cluster may have recovered since.
    let at = number_format::compact_timestamp(cx.lang, failure.at);
    let heading = ExplanationText::Diagnosis.fill(cx.lang, &[("at", at)]);
    let mut blocks = vec![Block::Heading(Text::new(Role::Title, heading.trim_end_matches(':')))];
    let diagnosis = Explanation { chain: Vec::new(), ..failure };
    blocks.extend(super::why::explanation_blocks(cx, &diagnosis, Replayed::default()));
    Some(blocks)
}

/// The verdict of a fork: the change, its effect, the expectations that differ, and then all of them.
pub(crate) fn fork_verdict_page(
    cx: &ViewContext<'_>,
    change: String,
    comparison: &RunComparison,
) -> Page {
    let report = cx.run.report();
    let summary = [&[change, comparison.sentence(cx.lang)], &comparison.differences[..]].concat();
    let prose = summary.into_iter().map(Text::plain).chain(check_lines(cx, &report)).collect();
    let blocks =
        [vec![Block::Prose(prose)], diagnosis_blocks(cx, &report).unwrap_or_default()].concat();
    Page { title: Text::plain(comparison.effect()), blocks }
}

/// Adds the run's result to the map's headline when the run ends. Before that, if the run can no longer pass,
/// a warning replaces the headline that reports a healthy cluster.
pub(super) fn add_verdict_to_headline(head: &mut Headline, cx: &ViewContext<'_>) {
    let (run, lang) = (cx.run, cx.lang);
    let is_healthy = head.says == Situation::Calm.text(lang);
    let Some(report) = final_report(cx) else {
        if let Some(caveat) = is_healthy.then(|| unconditional_caveat(run.plan())).flatten() {
            VerdictViewText::NoFaultSeen.text(lang).clone_into(&mut head.says);
            head.more = verdict::describe_caveat(caveat, lang);
        }
        return;
    };
    let short = VerdictViewText::Short
        .fill(lang, &[("status", verdict::status_label(report.verdict.status, lang))]);
    if let Some(reason) = verdict::main_reason(run, &report, lang) {
        head.says = if is_healthy { short } else { format!("{short} {}", head.says) };
        // Keep the headline's detail line only if it diagnoses the problem for which the run failed. An unmet
        // expectation may have nothing to do with the state at the end.
        let is_unmet = |number| report.verdict.expectation(number) == VerdictStatus::Failed;
        let is_diagnosed = report.verdict.status == VerdictStatus::Failed
            && (cx.hides_answers || !(0..run.plan().expect.len()).any(is_unmet));
        if is_healthy || head.more.is_empty() || !is_diagnosed {
            // Without a label, the note of an unmet expectation could be mistaken for what happened.
            let first =
                report.verdict.reasons.iter().find(|reason| reason.status == VerdictStatus::Failed);
            head.more =
                if first.is_some_and(|first| matches!(first.cause, VerdictCause::Expectation(_))) {
                    VerdictViewText::Unmet.fill(lang, &[("reason", reason)])
                } else {
                    reason
                };
        }
        return;
    }
    head.says = format!("{short} {}", head.says);
    let is_about_images =
        |assumption: &Assumption| matches!(assumption, Assumption::ImagesCanBePulled { .. });
    if report.verdict.assumptions.iter().any(is_about_images) {
        head.more = format!("{} {}", head.more, VerdictViewText::ImagesAssumed.text(lang))
            .trim()
            .to_owned();
    }
}
