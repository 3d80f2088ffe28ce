//! The per-workload summary at the top of a report that answers several questions.

use std::cmp::Reverse;

use crate::ask::{ExperimentOutcome, WorkloadImpact, WorkloadResult, format_duration, localize};
use crate::kernel::{OrderedMap, Span, StableSort as _};
use crate::runner::VerdictStatus;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::ProblemText;
use crate::ui_texts::ask::findings::WorkloadSummaryText as Text;

use super::report::AskReport;

/// The number of rows shown without `-v`, so that the summary fits on a screen of 24 lines.
pub(super) const MAX_SUMMARY_ROWS: usize = 16;

/// What happens to one object in one answer. A greater value is a worse outcome.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Finding {
    pub(super) status: VerdictStatus,
    impact: Reverse<WorkloadImpact>,
    down_for: Option<Span>,
    pub(super) text: String,
}

/// The order of rows that have the same status.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum RowRank {
    Cluster,
    Blocker,
    Workload,
    AddOn,
}

pub(super) struct SummaryRow {
    pub(super) object: String,
    rank: RowRank,
    /// The worst outcome for this object in the answers to each question, keyed by question.
    pub(super) findings: OrderedMap<String, Finding>,
}

impl SummaryRow {
    pub(super) fn status(&self) -> VerdictStatus {
        self.findings.values().map(|finding| finding.status).max().unwrap_or(VerdictStatus::Passed)
    }
}

pub(super) struct WorkloadSummary {
    /// The questions whose answers affect the exit code.
    pub(super) questions: Vec<String>,
    /// The affected objects, worst first.
    pub(super) rows: Vec<SummaryRow>,
    total_losses: OrderedMap<String, Finding>,
}

impl WorkloadSummary {
    pub(super) fn new(report: &AskReport) -> WorkloadSummary {
        let (mut questions, mut total_losses) = (Vec::new(), OrderedMap::new());
        let mut rows: OrderedMap<String, SummaryRow> = OrderedMap::new();
        for entry in report.entries.iter().filter(|entry| entry.affects_exit_code) {
            let question = entry.answer.args.first().cloned().unwrap_or_default();
            for (object, rank, finding) in list_findings(&entry.answer.outcome, report.lang) {
                if entry.answer.outcome.is_total_loss {
                    total_losses.insert(question.clone(), finding.clone());
                }
                let findings = OrderedMap::new();
                let row =
                    rows.entry(object.clone()).or_insert(SummaryRow { object, rank, findings });
                row.rank = row.rank.min(rank);
                if row.findings.get(&question).is_none_or(|known| *known < finding) {
                    row.findings.insert(question.clone(), finding);
                }
            }
            questions.push(question);
        }
        questions.dedup();
        let mut rows: Vec<SummaryRow> = rows.into_values().collect();
        rows.stable_sort_by_key(|row| {
            (
                Reverse(row.status()),
                row.rank,
                row.findings.values().max().map(|worst| worst.impact.0),
            )
        });
        WorkloadSummary { questions, rows, total_losses }
    }

    /// The object's name, and a cell for each question.
    pub(super) fn cells<'s>(&'s self, row: &'s SummaryRow) -> Vec<&'s str> {
        let cell = |question: &String| {
            // If this object has no entry, fall back to the loss of the whole cluster. That loss is stored as
            // one row, but it applies to every object.
            row.findings
                .get(question)
                .or_else(|| self.total_losses.get(question))
                .map_or("-", |finding| finding.text.as_str())
        };
        [row.object.as_str()].into_iter().chain(self.questions.iter().map(cell)).collect()
    }
}

fn list_findings(outcome: &ExperimentOutcome, lang: Lang) -> Vec<(String, RowRank, Finding)> {
    let finding = |status: VerdictStatus, text: String| {
        let is_unknown = status == VerdictStatus::Inconclusive;
        let text = if is_unknown { localize!(lang, Text::Unknown) } else { text };
        Finding { status, impact: Reverse(WorkloadImpact::Down), down_for: None, text }
    };
    let cluster =
        |name| (name, RowRank::Cluster, finding(outcome.status, localize!(lang, Text::StaysDown)));
    if outcome.is_total_loss {
        return vec![cluster(localize!(lang, Text::WholeCluster))];
    }
    let mut all = Vec::new();
    all.extend(
        outcome.stops_control_plane().then(|| cluster(localize!(lang, ProblemText::ControlPlane))),
    );
    for blocker in &outcome.blockers {
        let object = blocker.workload.as_ref().unwrap_or(&blocker.object).clone();
        let status = outcome.status_of(&blocker.object);
        all.push((object, RowRank::Blocker, finding(status, localize!(lang, Text::Blocks))));
    }
    for row in &outcome.rows {
        let Some(text) = describe_briefly(row, lang) else { continue };
        let rank =
            if outcome.add_ons.contains(&row.object) { RowRank::AddOn } else { RowRank::Workload };
        let base = finding(outcome.status_of(&row.object), text);
        all.push((
            row.object.clone(),
            rank,
            Finding { impact: Reverse(row.state), down_for: row.down_for, ..base },
        ));
    }
    all
}

fn describe_briefly(row: &WorkloadResult, lang: Lang) -> Option<String> {
    let text = match row.state {
        WorkloadImpact::Down => Text::StaysDown,
        WorkloadImpact::Failed => Text::Fails,
        WorkloadImpact::BelowMinimum => Text::BelowMinimum,
        WorkloadImpact::Interrupted => row.down_for.map_or(Text::Interrupted, |_| Text::DownFor),
        WorkloadImpact::Degraded | WorkloadImpact::Preempted => Text::Short,
        WorkloadImpact::Moved | WorkloadImpact::Placed => return None,
    };
    let span = row.down_for.unwrap_or(Span::ZERO);
    let span = if span > Span::mins(1) { Span::mins((span.as_secs() + 30) / 60) } else { span };
    Some(localize!(
        lang,
        text,
        time = format_duration(span, lang),
        ready = row.ready,
        wanted = row.desired
    ))
}
