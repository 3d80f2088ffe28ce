//! Summarizes the difference in outcome in one sentence, and explains the number of lost requests.

use crate::api::{ConditionStatus, Object, Str, well_known_constants};
use crate::dashboard::picture::{BranchComparison, TimeDifference, WorkloadAvailability};
use crate::kernel::{SimTime, Span};
use crate::narration::number_format;
use crate::narration::verdict::{RunComparison, status_label};
use crate::observe::{FactKind, Observation};
use crate::runner::Run;
use crate::ui_texts::dashboard::views::compare::{BranchChangeText, BranchOutcomeText};
use crate::ui_texts::{Key as _, Lang};

const NOISE_THRESHOLD: Span = Span::millis(100);
/// Times closer than this count as equal.
const TIME_TOLERANCE: Span = Span::secs(1);

/// A one-sentence summary, and the difference in recovery time.
pub(super) struct OutcomeSummary {
    pub(super) summary: String,
    pub(super) time_difference: Option<TimeDifference>,
}

pub(super) fn no_difference_text(lang: Lang) -> String {
    BranchChangeText::Nothing.text(lang).to_owned()
}

fn time_between(first: SimTime, second: SimTime) -> Span {
    Span::nanos(first.as_nanos().abs_diff(second.as_nanos()))
}

/// Formats a duration, rounding it to whole seconds if it is at least 10 s.
fn format_rounded_duration(lang: Lang, span: Span) -> String {
    match span.as_nanos() {
        nanos if nanos < 1_000_000_000 => number_format::format_span(lang, span),
        nanos if nanos < 10_000_000_000 => {
            format!("{} s", number_format::format_tenths(lang, (nanos + 50_000_000) / 100_000_000))
        }
        nanos => format!("{} s", (nanos + 500_000_000) / 1_000_000_000),
    }
}

pub(super) fn format_rounded_time(lang: Lang, at: SimTime) -> String {
    format_rounded_duration(lang, at.since(SimTime::ZERO))
}

/// Compares the verdicts. Returns `None` if they are equal, or if a run has not ended.
fn describe_verdict_difference(runs: [&Run; 2], lang: Lang) -> Option<String> {
    let comparison = RunComparison::between(runs[0], runs[1]);
    if let Some(comparison) = comparison.filter(|comparison| comparison.no_longer_passes()) {
        return Some(comparison.sentence(lang));
    }
    let [old, new] = runs.map(|run| run.is_over().then(|| run.report().verdict.status));
    let [old, new] = [old?, new?].map(|status| status_label(status, lang));
    (old != new).then(|| BranchOutcomeText::OtherVerdict.fill(lang, &[("old", old), ("new", new)]))
}

pub(super) fn summarize_outcome(
    comparison: &BranchComparison,
    runs: [&Run; 2],
    lang: Lang,
) -> OutcomeSummary {
    let [old, new] = &comparison.sides;
    let pairs = old.rows.iter().zip(&new.rows);
    let workload = pairs
        .filter_map(|(old, new)| summarize_workload_difference(old, new, comparison.known, lang))
        .next();
    let losses = describe_loss_difference(comparison, lang);
    match (workload, losses) {
        (Some((summary, time_difference)), losses) => {
            let summary = losses.map_or(summary.clone(), |lost| format!("{summary} {lost}"));
            OutcomeSummary { summary, time_difference }
        }
        (None, Some(lost)) if old.lost != new.lost => {
            OutcomeSummary { summary: lost, time_difference: None }
        }
        (None, lost) => {
            let result = describe_verdict_difference(runs, lang)
                .unwrap_or_else(|| BranchOutcomeText::Same.text(lang).to_owned());
            let summary = [result].into_iter().chain(lost).collect::<Vec<_>>().join(" ");
            OutcomeSummary { summary, time_difference: None }
        }
    }
}

/// Compares the lost requests of the two branches, or returns `None` if there are no clients.
fn describe_loss_difference(comparison: &BranchComparison, lang: Lang) -> Option<String> {
    let [old, new] = &comparison.sides;
    if old.seconds.is_empty() && new.seconds.is_empty() {
        return None;
    }
    let count = |number: u64| number_format::format_count(lang, number);
    Some(match (old.lost, new.lost) {
        (0, 0) => BranchOutcomeText::NoneLost.text(lang).to_owned(),
        (lost, other) if lost == other => {
            BranchOutcomeText::SameLost.fill(lang, &[("lost", count(lost))])
        }
        (lost, other) => {
            let key = if other < lost {
                BranchOutcomeText::FewerLost
            } else {
                BranchOutcomeText::MoreLost
            };
            key.fill(lang, &[("count", count(lost.abs_diff(other)))])
        }
    })
}

/// Returns `None` if the workload's availability is the same in both branches.
fn summarize_workload_difference(
    old: &WorkloadAvailability,
    new: &WorkloadAvailability,
    end: SimTime,
    lang: Lang,
) -> Option<(String, Option<TimeDifference>)> {
    let downtime = [old.long(end), new.long(end)];
    let differs = Span::nanos(downtime[0].as_nanos().abs_diff(downtime[1].as_nanos()));
    let name = ("name", old.name.clone());
    let describe = |key: BranchOutcomeText, span: Span| {
        Some((key.fill(lang, &[name.clone(), ("span", format_rounded_duration(lang, span))]), None))
    };
    if differs < NOISE_THRESHOLD && old.is_whole() == new.is_whole() {
        return None;
    }
    let is_writes = old.name == BranchOutcomeText::Writes.text(lang);
    if is_writes {
        return describe(
            if downtime[1] < downtime[0] {
                BranchOutcomeText::WritesSooner
            } else {
                BranchOutcomeText::WritesLater
            },
            differs,
        );
    }
    match (old.gaps.as_slice(), new.gaps.as_slice()) {
        (_, []) => return describe(BranchOutcomeText::Spared, differs),
        ([], [.., last]) if last.until.is_some() => {
            return describe(BranchOutcomeText::Struck, differs);
        }
        _ => {}
    }
    match (old.is_whole(), new.is_whole()) {
        (false, true) => return describe(BranchOutcomeText::Recovers, differs),
        (true, false) => return describe(BranchOutcomeText::NeverBack, differs),
        (false, false) | (true, true) => {}
    }
    let last_gaps = old.gaps.iter().zip(&new.gaps).next_back();
    let last_gaps = last_gaps.filter(|_| old.gaps.len() == new.gaps.len());
    let recoveries = last_gaps.and_then(|(old, new)| {
        let same = time_between(old.from, new.from) < TIME_TOLERANCE;
        Some([old.until.filter(|_| same)?, new.until?])
    });
    let Some(moments) = recoveries else {
        return describe(
            if downtime[1] < downtime[0] {
                BranchOutcomeText::Shorter
            } else {
                BranchOutcomeText::Longer
            },
            differs,
        );
    };
    let sooner = moments[1] < moments[0];
    let span = format_rounded_duration(lang, time_between(moments[0], moments[1]));
    let (key, short) = if sooner {
        (BranchOutcomeText::Sooner, BranchOutcomeText::Earlier)
    } else {
        (BranchOutcomeText::Later, BranchOutcomeText::After)
    };
    let text = short.fill(lang, &[("span", span.as_str())]);
    Some((key.fill(lang, &[name, ("span", span)]), Some(TimeDifference { moments, text })))
}

/// The time and name of the first node marked `Unknown`.
fn first_unknown_node(observation: &Observation) -> Option<(SimTime, Str)> {
    observation.facts.iter().find_map(|(_, fact)| {
        let FactKind::Changed(change) = &fact.what else { return None };
        let Some(Object::Node(node)) = &change.new else { return None };
        let ready = node.status.conditions.status(&well_known_constants::READY);
        (ready == Some(ConditionStatus::Unknown)).then(|| (fact.at, node.metadata.name.clone()))
    })
}

/// Explains why the branches lost the same or a different number of requests. The explanation uses the time
/// at which a node failure was detected, because requests are routed to the node until then.
pub(super) fn explain_losses(
    observations: [&Observation; 2],
    comparison: &BranchComparison,
    lang: Lang,
) -> Option<String> {
    let [old, new] = [first_unknown_node(observations[0])?, first_unknown_node(observations[1])?];
    if old.1 != new.1 {
        return None;
    }
    // This explanation applies only if the rate of lost requests fell after the node failure was detected.
    let explains = |side: usize, at: SimTime| {
        let seconds = &comparison.sides[side].seconds;
        let at = usize::try_from(at.as_secs()).unwrap_or(0).min(seconds.len());
        let lost = |part: &[crate::observe::ResponseCounts]| {
            let sum: u64 = part.iter().map(|counts| u64::from(counts.lost)).sum();
            sum * 100 / u64::try_from(part.len()).unwrap_or(1).max(1)
        };
        let before = lost(&seconds[at.saturating_sub(20)..at]);
        before > 0 && lost(&seconds[(at + 5).min(seconds.len())..]) * 3 < before
    };
    if !explains(0, old.0) || !explains(1, new.0) {
        return None;
    }
    let args = [
        ("node", old.1.to_string()),
        ("at", format_rounded_time(lang, old.0)),
        ("old", format_rounded_time(lang, old.0)),
        ("new", format_rounded_time(lang, new.0)),
    ];
    let lost = [comparison.sides[0].lost, comparison.sides[1].lost];
    let near = lost[0].abs_diff(lost[1]) * 50 <= lost[0].max(lost[1]);
    match (near, time_between(old.0, new.0) < TIME_TOLERANCE) {
        (true, true) => Some(BranchOutcomeText::WhyLost.fill(lang, &args)),
        (false, false) => Some(BranchOutcomeText::WhyNoticed.fill(lang, &args)),
        (true, false) | (false, true) => None,
    }
}
