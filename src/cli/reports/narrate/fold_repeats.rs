//! Collapses repeated output when many objects have the same change. The first few are printed separately,
//! and the rest are summarized in one line.

use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::narration::LineSeverity;
use crate::texts::narration::NarrationSummary;
use crate::texts::{Key as _, Lang};

use super::fact_group_summaries::format_name_list;
use super::ordered_line_buffer::{LineSlot, NarrationLine, OrderedLineBuffer};

/// The number of objects in a series that get their own line.
const MAX_SEPARATE_LINES: usize = 5;
/// A series of repeated changes ends after this much inactivity. It allows for the node controller, which
/// taints one node every ten seconds.
const IDLE_TIMEOUT: Span = Span::secs(15);

/// The active series, keyed by the change that they report.
#[derive(Debug, Default)]
pub(super) struct RepeatCollapser(OrderedMap<String, RepeatSeries>);

#[derive(Debug, Default)]
struct RepeatSeries {
    last: SimTime,
    reported: OrderedSet<String>,
    collapsed: OrderedSet<String>,
    /// The buffer position, timestamp and severity of the summary line.
    line: Option<(LineSlot, SimTime, LineSeverity)>,
}

impl RepeatCollapser {
    /// Records a change to the object `name`. Returns `true` if it was added to a shared line.
    pub(super) fn try_collapse(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        (at, tone): (SimTime, LineSeverity),
        (change, name): (String, &str),
    ) -> bool {
        let series = self.0.entry(change).or_default();
        series.last = at;
        if series.reported.len() < MAX_SEPARATE_LINES || series.reported.contains(name) {
            series.reported.insert(name.to_owned());
            return false;
        }
        series.collapsed.insert(name.to_owned());
        series.line.get_or_insert_with(|| (buffer.reserve(), at, tone));
        true
    }

    /// Writes a summary line for each series of repeated changes that has ended by `now`.
    pub(super) fn flush_expired(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        now: SimTime,
        lang: Lang,
    ) {
        self.0.retain(|change, series| {
            let is_active = now.since(series.last) <= IDLE_TIMEOUT;
            if let Some((slot, at, tone)) = series.line.filter(|_| !is_active) {
                let args = [
                    ("count", series.collapsed.len().to_string()),
                    ("what", change.clone()),
                    ("names", format_name_list(lang, series.collapsed.iter().map(String::as_str))),
                ];
                let text = NarrationSummary::SameFor.fill(lang, &args);
                buffer.fill(slot, Some(NarrationLine { at, tone, text, note: String::new() }));
            }
            is_active
        });
    }
}
