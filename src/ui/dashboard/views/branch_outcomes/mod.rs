//! Compares the ready pods, lost requests and expectations of two branches.
//!
//! | File | Contents |
//! |---|---|
//! | `workload_availability` | each workload's ready and desired pods over time |
//! | `initial_difference` | the initial difference between the branches |

mod initial_difference;
mod workload_availability;

use crate::dashboard::page_model::{Block, Column, Page, PageRow, SizeTier, Table, Text};
use crate::dashboard::picture::{
    BranchComparison, BranchOutcome, Headline, Picture, WorkloadAvailability,
};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span, StableSort as _};
use crate::narration::number_format::{format_count, format_timestamp, rounded_duration};
use crate::narration::verdict::RunComparison;
use crate::observe::Observation;
use crate::runner::{MarkKind, Timeline};
use crate::ui_texts::dashboard::views::compare::BranchOutcomeText;
use crate::ui_texts::{Key as _, Lang};

use super::shared_helpers::display_key;
pub(crate) use initial_difference::describe_differences;
use workload_availability::{Periods, availability_by_workload, etcd_leadership};

/// A startup that ends this close together in both branches is not shown.
const MAX_STARTUP_DIFFERENCE: Span = Span::secs(1);

/// One workload, or etcd's leadership, in both branches.
struct ComparedRow {
    sides: [WorkloadAvailability; 2],
    /// The label of the total time of the gaps.
    label: BranchOutcomeText,
    difference: Option<CountDifference>,
}

/// The whole seconds in which the numbers of ready pods are constant and differ.
#[derive(Clone, Copy)]
struct CountDifference {
    from: u64,
    until: u64,
    ready: [usize; 2],
}

impl CountDifference {
    fn pod_seconds(self) -> u64 {
        self.until.saturating_sub(self.from) * self.ready[0].abs_diff(self.ready[1]) as u64
    }
}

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
    let runs = timelines.map(Timeline::known);
    let end = timelines[0].end().max(timelines[1].end());
    let known = timelines.map(|one| if one.is_explored() { end } else { one.frontier().at });
    let known = known[0].min(known[1]);
    let [Some(old), Some(new)] = runs.map(|run| run.seen()) else { return Page::default() };
    let ends = timelines.map(Timeline::end);
    let rows = compare_rows([old, new], known.min(ends[0]).min(ends[1]), lang);
    let (more, notes) = describe_differences(runs, lang);
    let steps = runs.iter().flat_map(|run| &run.plan().steps).map(|step| step.at).collect();
    let marks = timelines.map(|timeline| timeline_mark_labels(timeline, &steps, lang));
    let common: Vec<(SimTime, String)> =
        marks[0].iter().filter(|mark| marks[1].contains(mark)).cloned().collect();
    let drawn = || rows.iter().filter(|row| row.sides.iter().any(|side| !side.gaps.is_empty()));
    let sides = [(0, old), (1, new)].map(|(side, observation)| BranchOutcome {
        name: branches[side].1.clone(),
        note: notes[side].clone(),
        rows: drawn().map(|row| row.sides[side].clone()).collect(),
        lost: observation.metrics.all_requests().1,
        seconds: observation.request_rate.seconds().collect(),
        marks: marks[side].iter().filter(|mark| !common.contains(mark)).cloned().collect(),
    });
    let (says, why, results) = match RunComparison::between(runs[0], runs[1], lang) {
        Some(result) => {
            let table = Block::Table(result_table(&sides, &rows, ends, lang));
            let has_pods = drawn().any(|row| row.label == BranchOutcomeText::TooFew);
            let legend = has_pods.then(|| Text::plain(BranchOutcomeText::Legend.text(lang)));
            let blocks = vec![table, Block::Prose(legend.into_iter().collect())];
            (result.sentence(lang), result.differences, blocks)
        }
        None => {
            let at = [("at", format_timestamp(lang, known))];
            (BranchOutcomeText::SoFar.fill(lang, &at), Vec::new(), Vec::new())
        }
    };
    let title = Text::plain(says.as_str());
    let head = Headline { says, more, step: String::new() };
    let picture = BranchComparison { head, sides, why, marks: common, now, end, known };
    let picture = vec![Block::Picture(Picture::Futures(Box::new(picture)))];
    Page { title, blocks: [picture, results].concat() }
}

/// The rows of both branches. Outages that differ come first, and then the largest differences.
fn compare_rows(observations: [&Observation; 2], end: SimTime, lang: Lang) -> Vec<ComparedRow> {
    let mut histories = observations.map(availability_by_workload);
    let workloads: OrderedSet<_> = histories.iter().flat_map(OrderedMap::keys).cloned().collect();
    let leader = BranchOutcomeText::Leader.text(lang);
    let sides = gaps(leader, &observations.map(etcd_leadership));
    let mut rows =
        vec![ComparedRow { sides, label: BranchOutcomeText::NoLeader, difference: None }];
    for id in workloads {
        let periods = histories.each_mut().map(|history| history.remove(&id).unwrap_or_default());
        let (sides, difference) =
            (gaps(&display_key(&id.1), &periods), widest_apart(&periods, end));
        rows.push(ComparedRow { sides, label: BranchOutcomeText::TooFew, difference });
    }
    rows.stable_sort_by_key(|row| {
        let [old, new] = row.sides.each_ref().map(|side| side.long(end).as_secs());
        let size = row.difference.map_or(old.abs_diff(new), CountDifference::pod_seconds);
        let has_outage = row.sides.iter().flat_map(|side| &side.gaps).any(|gap| gap.works == 0);
        std::cmp::Reverse((has_outage && size > 1, size, has_outage, old.max(new)))
    });
    rows
}

/// The periods with too few ready pods, without a startup that both branches share.
fn gaps(name: &str, periods: &[Periods; 2]) -> [WorkloadAvailability; 2] {
    let started = periods.each_ref().map(|periods| {
        periods.iter().find(|one| (1..=one.works).contains(&one.wanted)).map(|one| one.from)
    });
    let is_shared = started[0]
        .zip(started[1])
        .is_some_and(|(old, new)| old.max(new).since(old.min(new)) <= MAX_STARTUP_DIFFERENCE);
    [0, 1].map(|side| {
        let from = started[side].filter(|_| is_shared).unwrap_or(SimTime::ZERO);
        let gaps = periods[side].iter().filter(|one| one.works < one.wanted && one.from >= from);
        WorkloadAvailability { name: name.to_owned(), gaps: gaps.copied().collect() }
    })
}

/// The period in which the numbers of ready pods differ by the most pod-seconds.
fn widest_apart(periods: &[Periods; 2], end: SimTime) -> Option<CountDifference> {
    let times: OrderedSet<SimTime> = periods.iter().flatten().map(|one| one.from).collect();
    let ready_at = |at: SimTime, periods: &Periods| {
        periods[..periods.partition_point(|one| one.from <= at)].last().map_or(0, |one| one.works)
    };
    let mut counts: Vec<(SimTime, [usize; 2])> = (times.into_iter().filter(|at| *at < end))
        .map(|at| (at, periods.each_ref().map(|periods| ready_at(at, periods))))
        .collect();
    counts.dedup_by_key(|(_, ready)| *ready);
    let ends = counts.iter().skip(1).map(|(at, _)| *at).chain([end]);
    // Rounding inward keeps the counts true throughout the printed period.
    let differences = counts.iter().zip(ends).map(|(&(from, ready), until)| CountDifference {
        from: from.as_secs() + 1,
        until: until.as_secs(),
        ready,
    });
    differences.filter(|one| one.pod_seconds() > 0).max_by_key(|one| one.pod_seconds())
}

/// The figures of two ended branches: the lost requests, and then those of each row.
fn result_table(
    sides: &[BranchOutcome; 2],
    rows: &[ComparedRow],
    ends: [SimTime; 2],
    lang: Lang,
) -> Table {
    let mut figures = Vec::new();
    if sides.iter().flat_map(|side| &side.seconds).any(|counts| counts.all() > 0) {
        let lost = sides.each_ref().map(|side| format_count(lang, side.lost));
        figures.push((BranchOutcomeText::LostRequests.text(lang).to_owned(), lost));
    }
    for row in rows {
        let name = ("name", row.sides[0].name.clone());
        if let Some(CountDifference { from, until, ready }) = row.difference {
            let args = [name.clone(), ("from", from.to_string()), ("until", until.to_string())];
            let label = BranchOutcomeText::ReadyPods.fill(lang, &args);
            figures.push((label, ready.map(|count| count.to_string())));
        }
        let times = [0, 1].map(|side| row.sides[side].long(ends[side]));
        if times != [Span::ZERO; 2] {
            let times = times.map(|time| rounded_duration(lang, time));
            figures.push((row.label.fill(lang, &[name]), times));
        }
    }
    let column = |head: &str| Column {
        head: head.to_owned(),
        from: SizeTier::Small,
        least: 0,
        share: 0,
        right: !head.is_empty(),
    };
    let rows = figures.into_iter().map(|(label, [old, new])| PageRow {
        cells: [label, old, new].map(Text::plain).into(),
        ..PageRow::default()
    });
    let columns = ["", &sides[0].name, &sides[1].name].map(column).into();
    Table { columns, rows: rows.collect(), ..Table::default() }
}

/// Returns the time and name of each bookmark in the timeline, and of each scenario step that does not
/// coincide with a bookmark. A mark at the time of one of the `steps` names it, and so needs it to take effect.
fn timeline_mark_labels(
    timeline: &Timeline,
    steps: &OrderedSet<SimTime>,
    lang: Lang,
) -> Vec<(SimTime, String)> {
    let mut marks: OrderedMap<SimTime, (MarkKind, String)> = OrderedMap::new();
    let effective = timeline.known().effective_step_times();
    for mark in timeline.marks() {
        let is_scripted = matches!(mark.kind, MarkKind::Step | MarkKind::Bookmark);
        let is_missed = steps.contains(&mark.at) && !effective.contains(&mark.at);
        if is_scripted && is_missed {
            continue;
        }
        let name = match mark.kind {
            MarkKind::Step | MarkKind::Action if !mark.alias.is_empty() => {
                mark.alias.split(' ').take(2).collect::<Vec<_>>().join(" ")
            }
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
