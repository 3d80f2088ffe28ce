//! Draws the figures of two branches side by side.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::page_model::Table;

use super::canvas::PictureCanvas;

/// Spaces between two columns, and before the first.
const GAP: usize = 4;

/// Draws the header and the first `count` rows, highlighting the values that differ.
pub(super) fn draw_result_table(
    canvas: &mut PictureCanvas<'_>,
    top: usize,
    table: &Table,
    count: usize,
) {
    let mut rows: Vec<Vec<String>> =
        vec![table.columns.iter().map(|one| one.head.clone()).collect()];
    let figures = table.rows.iter().take(count);
    rows.extend(figures.map(|row| row.cells.iter().map(|cell| cell.letters()).collect()));
    let [labels, old, new] =
        [0, 1, 2].map(|index| rows.iter().map(|row| display_width(&row[index])).max().unwrap_or(0));
    let labels = labels.min(canvas.width().saturating_sub(old + new + 3 * GAP + 1));
    let first = GAP + labels + GAP + old;
    for (y, row) in (top..).zip(&rows) {
        let tint = if y == top || row[1] == row[2] { Tint::Quiet } else { Tint::Loud };
        canvas.draw_text(GAP, y, &truncate(&row[0], labels), Tint::Text);
        canvas.draw_right_aligned(first, y, &row[1], tint);
        canvas.draw_right_aligned(first + GAP + new, y, &row[2], tint);
    }
}
