//! Draws a plot in one row: the nodes, and the latency on a screen without room for its title and axis.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Plot, PlotKind};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::chart::ChartLabel;

use super::canvas::PictureCanvas;
use super::chart_plot::{TimeScale, block_symbol, tint_for_plot_kind};

/// The height of the peak in eighths of a row. A full block would merge with the plot above.
const PEAK_EIGHTHS: u64 = 6;

/// Draws the name and the current value in place of the value axis, and the curve beside them.
pub(super) fn draw_strip(canvas: &mut PictureCanvas<'_>, y: usize, plot: &Plot, time: TimeScale) {
    let room = time.left - 2;
    let value = plot.current_value(canvas.lang).unwrap_or_else(|| "–".to_owned());
    let value = match display_width(&plot.title) + 1 + display_width(&value) > room {
        true => value.replace(' ', ""),
        false => value,
    };
    let name = truncate(&plot.title, room.saturating_sub(display_width(&value) + 1));
    canvas.draw_right_aligned(room, y, &value, Tint::Text);
    canvas.draw_right_aligned(room.saturating_sub(display_width(&value) + 1), y, &name, Tint::Loud);
    canvas.draw_text(time.left - 1, y, "│", Tint::Quiet);
    if plot.subject == PlotKind::Nodes {
        draw_counts(canvas, y, plot, time);
    } else {
        draw_bars(canvas, y, plot, time);
    }
}

/// Draws a line with the new count wherever it changes: `3━━━━4━━`. One row of bars could not tell 7 from 8.
fn draw_counts(canvas: &mut PictureCanvas<'_>, y: usize, plot: &Plot, time: TimeScale) {
    let (mut drawn, mut x) = (None, time.left);
    while x < time.cursor_column() {
        let count = plot.actual.value_at(time.time_range(x - time.left).1);
        let text = plot.format_value(canvas.lang, count.unwrap_or(0));
        if count != drawn && x + display_width(&text) <= time.cursor_column() {
            drawn = count;
            x = canvas.draw_text(x, y, &text, Tint::Loud);
            if x < time.cursor_column() {
                x = canvas.draw_text(x, y, "─", Tint::Quiet);
            }
        } else {
            x = canvas.draw_text(x, y, "─", Tint::Quiet);
        }
    }
}

/// Draws the curve, and its peak in the widest part of the row that is free.
fn draw_bars(canvas: &mut PictureCanvas<'_>, y: usize, plot: &Plot, time: TimeScale) {
    let peak = plot.peak().max(1);
    let mut first = time.cursor_column();
    for column in time.past_columns() {
        let (from, to) = time.time_range(column);
        let Some(value) = plot.actual.values_between(from, to).max() else { continue };
        let eighths = value.saturating_mul(PEAK_EIGHTHS).div_ceil(peak).max(1);
        let symbol = block_symbol(usize::try_from(eighths).unwrap_or(0), canvas.ascii);
        canvas.draw_text(time.left + column, y, symbol, tint_for_plot_kind(plot.subject));
        first = first.min(time.left + column);
    }

    let text =
        ChartLabel::Peak.fill(canvas.lang, &[("value", plot.format_value(canvas.lang, peak))]);
    let after = time.cursor_column() + 2;
    if after + display_width(&text) <= canvas.width() {
        canvas.draw_text(after, y, &text, Tint::Quiet);
    } else if time.left + display_width(&text) < first {
        canvas.draw_text(time.left, y, &text, Tint::Quiet);
    }
}
