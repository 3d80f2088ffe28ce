//! Draws the results of two branches as numbers side by side: recovered at 154 s instead of 424 s.

use crate::dashboard::cells::styled_line::display_width;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{BranchComparison, WorkloadAvailability};
use crate::kernel::SimTime;
use crate::narration::number_format;
use crate::ui_texts::dashboard::views::compare::BranchOutcomeText;
use crate::ui_texts::{Key as _, Lang};

use super::canvas::PictureCanvas;

/// A label and its value in each branch.
type ResultRow = [String; 3];

/// Spaces between two columns.
const GAP: usize = 4;

/// Rows for the branch names, the recovery times of the first workloads, and the lost requests.
pub(super) fn result_rows(lang: Lang, comparison: &BranchComparison, max: usize) -> Vec<ResultRow> {
    let [old, new] = &comparison.sides;
    let mut rows = vec![[String::new(), old.name.clone(), new.name.clone()]];
    rows.extend(old.rows.iter().zip(&new.rows).take(max).map(|(old, new)| {
        let label = BranchOutcomeText::BackAt.fill(lang, &[("name", old.name.as_str())]);
        [label, format_recovery_time(lang, old), format_recovery_time(lang, new)]
    }));
    if old.lost + new.lost > 0 {
        let label = BranchOutcomeText::LostRequests.text(lang).to_owned();
        rows.push([
            label,
            number_format::format_count(lang, old.lost),
            number_format::format_count(lang, new.lost),
        ]);
    }
    // Omit a table that has only its header.
    if rows.len() > 1 { rows } else { Vec::new() }
}

fn format_recovery_time(lang: Lang, row: &WorkloadAvailability) -> String {
    match row.gaps.last().map(|gap| gap.until) {
        None => BranchOutcomeText::NeverShort.text(lang).to_owned(),
        Some(None) => BranchOutcomeText::StaysShort.text(lang).to_owned(),
        Some(Some(at)) => {
            let nanos = at.since(SimTime::ZERO).as_nanos();
            format!("{} s", (nanos + 500_000_000) / 1_000_000_000)
        }
    }
}

/// Draws the results of both branches as a table, highlighting the values that differ.
pub(super) fn draw_result_table(canvas: &mut PictureCanvas<'_>, top: usize, results: &[ResultRow]) {
    let column_width =
        |index: usize| results.iter().map(|row| display_width(&row[index])).max().unwrap_or(0);
    let first = 4 + column_width(0) + GAP + column_width(1);
    let second = first + GAP + column_width(2);
    for (row, [label, old, new]) in (top..).zip(results) {
        let tint = if row == top || old == new { Tint::Quiet } else { Tint::Loud };
        canvas.draw_text(4, row, label, Tint::Text);
        canvas.draw_right_aligned(first, row, old, tint);
        canvas.draw_right_aligned(second, row, new, tint);
    }
}
