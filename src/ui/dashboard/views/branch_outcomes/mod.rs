//! Compares the pod availability and lost requests of two branches, and explains the difference.
//!
//! | File | Contents |
//! |---|---|
//! | `workload_availability` | each workload's availability gaps |
//! | `initial_difference` | the initial difference between the branches |
//! | `summary_sentence` | a one-sentence summary of the difference |

mod initial_difference;
mod summary_sentence;
mod workload_availability;

use crate::api::ObjectKey;
use crate::dashboard::page_model::{Block, Page, Text};
use crate::dashboard::picture::{
    AvailabilityGap, BranchComparison, BranchOutcome, Headline, Picture, WorkloadAvailability,
};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span, StableSort as _};
use crate::observe::{Observation, ResponseCounts};
use crate::runner::{MarkKind, Run, Timeline};
use crate::ui_texts::dashboard::views::compare::BranchOutcomeText;
use crate::ui_texts::{Key as _, Lang};

use super::shared_helpers::display_key;
use workload_availability::AvailabilityHistory;

/// The smallest difference in startup time between two branches that is reported.
const MIN_STARTUP_DIFFERENCE: Span = Span::secs(1);

/// Builds a page that compares the outcomes of two branches over the period that both have simulated. The
/// older branch comes first.
///
/// `lang` is the language in which bookmark names are displayed.
pub fn branch_comparison_page(
    branches: [(&Timeline, String); 2],
    now: SimTime,
    lang: Lang,
) -> Page {
    let timelines = [branches[0].0, branches[1].0];
    let end = timelines[0].end().max(timelines[1].end());
    let frontiers =
        timelines.map(|timeline| if timeline.is_explored() { end } else { timeline.frontier().at });
    let frontier = frontiers[0].min(frontiers[1]);
    let mut comparison =
        BranchComparison { now, end, known: frontier, ..BranchComparison::default() };
    let observations = timelines.map(|timeline| timeline.known().seen());
    let [Some(old), Some(new)] = observations else { return Page::default() };
    let rows = availability_rows([old, new], frontier, lang);
    let differences =
        initial_difference::branch_differences(timelines[0].known(), timelines[1].known(), lang);
    let marks = timelines.map(|timeline| timeline_mark_labels(timeline, lang));
    let common: Vec<(SimTime, String)> =
        marks[0].iter().filter(|mark| marks[1].contains(mark)).cloned().collect();
    let names = branches.map(|(_, name)| name);
    for (side, (((rows, observation), branch_marks), name)) in
        rows.into_iter().zip([old, new]).zip(marks).zip(names).enumerate()
    {
        let seconds: Vec<ResponseCounts> = observation.flow.seconds().collect();
        comparison.sides[side] = BranchOutcome {
            name,
            note: differences
                .first()
                .map(|difference| difference.notes[side].clone())
                .unwrap_or_default(),
            rows,
            lost: observation.metrics.all_requests().1,
            seconds,
            marks: branch_marks.into_iter().filter(|mark| !common.contains(mark)).collect(),
        };
    }
    comparison.marks = common;
    let verdict =
        summary_sentence::summarize_outcome(&comparison, timelines.map(Timeline::known), lang);
    let more = describe_differences(timelines[0].known(), timelines[1].known(), lang);
    comparison.head = Headline { says: verdict.summary, more, step: String::new() };
    comparison.gain = verdict.time_difference;
    comparison.why.extend(summary_sentence::explain_losses([old, new], &comparison, lang));
    if frontier < end {
        let at = crate::narration::number_format::format_timestamp(lang, frontier);
        let progress = BranchOutcomeText::SoFar.fill(lang, &[("at", at)]);
        // A branch that is still being simulated would seem never to recover.
        comparison.head.says.clone_from(&progress);
        comparison.why.push(progress);
    }
    let title = Text::plain(comparison.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Futures(Box::new(comparison)))] }
}

/// Says what was changed between two runs.
pub(crate) fn describe_differences(first: &Run, second: &Run, lang: Lang) -> String {
    let differences = initial_difference::branch_differences(first, second, lang).into_iter();
    let sentences: Vec<String> = differences.map(|difference| difference.summary).collect();
    if sentences.is_empty() {
        summary_sentence::no_difference_text(lang)
    } else {
        sentences.join(" ")
    }
}

/// The workloads that lacked pods in either branch, largest difference first.
fn availability_rows(
    observations: [&Observation; 2],
    end: SimTime,
    lang: Lang,
) -> [Vec<WorkloadAvailability>; 2] {
    let mut histories = observations.map(workload_availability::availability_by_workload);
    let names: OrderedSet<ObjectKey> =
        histories.iter().flat_map(|workloads| workloads.keys()).cloned().collect();
    let mut pairs: Vec<[WorkloadAvailability; 2]> = Vec::new();
    for key in names {
        let mut take = |side: usize| histories[side].remove(&key).unwrap_or_default();
        let histories = [take(0), take(1)];
        let starts = has_startup_difference(&histories, end);
        let row = |history: AvailabilityHistory| {
            let start = history.start.filter(|_| starts);
            WorkloadAvailability {
                name: display_key(&key),
                gaps: start.into_iter().chain(history.gaps).collect(),
            }
        };
        pairs.push(histories.map(row));
    }
    pairs.push(observations.map(|observation| write_outage_row(observation, lang)));
    pairs.retain(|pair| pair.iter().any(|row| !row.gaps.is_empty()));
    pairs.stable_sort_by_key(|pair| std::cmp::Reverse(difference_rank(pair, end)));
    let (old, new): (Vec<WorkloadAvailability>, Vec<WorkloadAvailability>) =
        pairs.into_iter().map(|[old, new]| (old, new)).unzip();
    [old, new]
}

/// Returns a sort key based on how much a workload's downtime differs between the branches. A total outage
/// ranks higher.
fn difference_rank(pair: &[WorkloadAvailability; 2], end: SimTime) -> (Span, Span) {
    let [old, new] = [pair[0].long(end), pair[1].long(end)];
    let differs = old.max(new).as_nanos() - old.min(new).as_nanos();
    // Differences under 100 ms are noise.
    let differs = Span::millis(differs / 100_000_000 * 100);
    let had_outage = pair.iter().flat_map(|row| &row.gaps).any(|gap| gap.works == 0);
    (if had_outage { differs + Span::secs(1) } else { differs }, old.max(new))
}

/// Whether a workload started much later, or never, in one of the branches.
fn has_startup_difference(histories: &[AvailabilityHistory; 2], end: SimTime) -> bool {
    let durations =
        [&histories[0], &histories[1]].map(|history| history.start.map(|start| start.long(end)));
    let [Some(old), Some(new)] = durations else { return false };
    let finished =
        |history: &AvailabilityHistory| history.start.is_none_or(|start| start.until.is_some());
    old.max(new).as_nanos() - old.min(new).as_nanos() > MIN_STARTUP_DIFFERENCE.as_nanos()
        || finished(&histories[0]) != finished(&histories[1])
}

/// The periods when etcd had no leader and so accepted no writes.
fn write_outage_row(observation: &Observation, lang: Lang) -> WorkloadAvailability {
    let gap = |from: SimTime, until: Option<SimTime>| AvailabilityGap {
        from,
        until,
        works: 0,
        wanted: 1,
    };
    let finished =
        observation.metrics.leaderless.iter().map(|(from, span)| gap(*from, Some(*from + *span)));
    let open = observation.metrics.leaderless_since.map(|from| gap(from, None));
    WorkloadAvailability {
        name: BranchOutcomeText::Writes.text(lang).to_owned(),
        gaps: finished.chain(open).collect(),
    }
}

/// Returns the time and name of each bookmark in the timeline, and of each scenario step that does not
/// coincide with a bookmark.
fn timeline_mark_labels(timeline: &Timeline, lang: Lang) -> Vec<(SimTime, String)> {
    let mut marks: OrderedMap<SimTime, (MarkKind, String)> = OrderedMap::new();
    for mark in timeline.marks() {
        let name = match mark.kind {
            MarkKind::Step | MarkKind::Action => {
                crate::scenario::steps::action_label(&mark.name, lang).to_owned()
            }
            MarkKind::Bookmark | MarkKind::Own => mark.name,
        };
        let is_taken = marks.get(&mark.at).is_some_and(|(kind, _)| *kind != MarkKind::Step);
        if !is_taken {
            marks.insert(mark.at, (mark.kind, name));
        }
    }
    marks.into_iter().map(|(at, (_, name))| (at, name)).collect()
}
