//! Formats the rounded times in a run's summary. `--verbose` and `prova explain` print exact times.

use crate::kernel::{SimTime, Span};
use crate::simulation_texts::{Lang, localize_decimal};

fn format_seconds(lang: Lang, span: Span) -> String {
    let tenths = (span.as_millis() + 50) / 100;
    localize_decimal(lang, &format!("{}.{} s", tenths / 10, tenths % 10))
}

/// Formats `365–620 s`, or `60.0 s` if both ends are within a second.
pub(super) fn format_range(lang: Lang, from: Span, to: Span) -> String {
    if to.saturating_sub(from) < Span::secs(1) {
        return format_seconds(lang, from);
    }
    let [from, to] = [from, to].map(|span| (span.as_millis() + 500) / 1_000);
    format!("{from}–{to} s")
}

/// The width of the time column, which must fit the widest time range in a run that ends at `end`.
pub fn column_width(end: SimTime) -> usize {
    (2 * end.as_secs().to_string().len() + "- s".len()).max("60.0 s".len())
}
