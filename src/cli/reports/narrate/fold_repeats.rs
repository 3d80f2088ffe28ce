//! Folds the same news about many objects: the first few get a line each, the others share one.

use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::narration::Tone;
use crate::texts::narration::Summary;
use crate::texts::{Key as _, Lang};

use super::fact_group_summaries::names;
use super::ordered_line_buffer::{Line, Page, Place};

/// So many objects of a series get a line of their own.
const TOLD_MAX: usize = 5;
/// A series ends after this pause; the node controller taints one node every ten seconds.
const PAUSE: Span = Span::secs(15);

/// The series that are going on, by what they report.
#[derive(Debug, Default)]
pub(super) struct Repeats(OrderedMap<String, Series>);

#[derive(Debug, Default)]
struct Series {
    last: SimTime,
    told: OrderedSet<String>,
    folded: OrderedSet<String>,
    /// The place, the moment and the tone of the shared line.
    line: Option<(Place, SimTime, Tone)>,
}

impl Repeats {
    /// Whether the news `what` about the object `name` goes into a shared line, and so needs none of its own.
    pub(super) fn folds(
        &mut self,
        page: &mut Page,
        (at, tone): (SimTime, Tone),
        (what, name): (String, &str),
    ) -> bool {
        let series = self.0.entry(what).or_default();
        series.last = at;
        if series.told.len() < TOLD_MAX || series.told.contains(name) {
            series.told.insert(name.to_owned());
            return false;
        }
        series.folded.insert(name.to_owned());
        series.line.get_or_insert_with(|| (page.keep(), at, tone));
        true
    }

    /// Writes the shared line of every series that has ended by `now`.
    pub(super) fn settle(&mut self, page: &mut Page, now: SimTime, lang: Lang) {
        self.0.retain(|what, series| {
            let goes_on = now.since(series.last) <= PAUSE;
            if let Some((place, at, tone)) = series.line.filter(|_| !goes_on) {
                let args = [
                    ("count", series.folded.len().to_string()),
                    ("what", what.clone()),
                    ("names", names(lang, series.folded.iter().map(String::as_str))),
                ];
                let text = Summary::SameFor.fill(lang, &args);
                page.fill(place, Some(Line { at, tone, text, note: String::new() }));
            }
            goes_on
        });
    }
}
