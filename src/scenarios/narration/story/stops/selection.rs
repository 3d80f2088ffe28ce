//! Chooses stops from a list: the most important ones, and the one that a time names.

use crate::kernel::{SimTime, Span};

use super::{Stop, StopKind};

/// A time that is typed as the clock shows it names a stop that is less than this far from it.
const CLOCK_RESOLUTION: Span = Span::millis(1);

/// How much a lecture would miss a stop, in descending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    /// The start, and what the author has marked or written a note for.
    Authored,
    /// Steps and turning points.
    Labelled,
    Trouble,
    Other,
}

fn importance(stop: &Stop) -> Importance {
    let has = |kind: StopKind| stop.lines.iter().any(|line| line.kind == kind);
    let has_bookmark = stop.labels.iter().any(|label| label.kind <= super::LabelKind::Bookmark);
    if has(StopKind::Start) || has_bookmark || !stop.notes.is_empty() {
        Importance::Authored
    } else if !stop.labels.is_empty() || has(StopKind::Step) {
        Importance::Labelled
    } else if stop.lines.iter().any(|line| line.tone.is_trouble()) {
        Importance::Trouble
    } else {
        Importance::Other
    }
}

/// The indexes of at most `max` stops, in order. More important stops come first, and those of which only some fit
/// are spread evenly over the run.
pub fn summarize(stops: &[Stop], max: usize) -> Vec<usize> {
    let mut chosen = Vec::new();
    for level in
        [Importance::Authored, Importance::Labelled, Importance::Trouble, Importance::Other]
    {
        let candidates: Vec<usize> =
            (0..stops.len()).filter(|index| importance(&stops[*index]) == level).collect();
        let count = candidates.len().min(max - chosen.len());
        let spread = |number: usize| number * (candidates.len() - 1) / (count - 1).max(1);
        chosen.extend((0..count).map(|number| candidates[spread(number)]));
    }
    chosen.sort_unstable();
    chosen
}

/// The index of the stop at `at`, of the first one in the millisecond that the clock shows as `at`, or of the one
/// that has a label, such as a bookmark's, at that time.
pub fn stop_named_by(stops: &[Stop], at: SimTime) -> Option<usize> {
    let index = stops.partition_point(|stop| stop.at < at);
    let is_named = |stop: &&Stop| {
        stop.at.since(at) < CLOCK_RESOLUTION || stop.labels.iter().any(|label| label.at == at)
    };
    stops.get(index).filter(is_named).map(|_| index)
}

/// The shortest value of `--at` that names a stop, such as `61.325s`.
pub fn moment_argument(stops: &[Stop], index: usize) -> String {
    let exact = stops.get(index).map_or(0, |stop| stop.at.as_nanos());
    let rounded = exact - exact % CLOCK_RESOLUTION.as_nanos();
    let is_unique = stop_named_by(stops, SimTime::from_nanos(rounded)) == Some(index);
    let nanos = if is_unique { rounded } else { exact };
    let seconds = format!("{}.{:09}", nanos / 1_000_000_000, nanos % 1_000_000_000);
    format!("{}s", seconds.trim_end_matches('0').trim_end_matches('.'))
}
