//! Draws one plot as a filled area with its value axis and reference line, at a resolution of 1/8 row.

use std::ops::RangeInclusive;

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{MetricGap, Plot, PlotKind};
use crate::kernel::SimTime;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::chart::ChartLabel;

use super::canvas::{PictureCanvas, Point};

/// Pods that are wanted but not ready are grey, because orange marks a metric above its target.
const UNREADY_TINT: Tint = Tint::Rest;
/// Without colours, this fills the lost part of the load.
const LOST_PATTERN: &str = "×";

/// Maps times to screen columns.
#[derive(Clone, Copy, Debug)]
pub(super) struct TimeScale {
    /// The first column after the value axis.
    pub(super) left: usize,
    pub(super) columns: usize,
    pub(super) now: SimTime,
    pub(super) end: SimTime,
}

/// `value × scale / total`, rounded down.
fn mul_div(value: u64, total: u64, scale: u64) -> u64 {
    let part = u128::from(value) * u128::from(scale) / u128::from(total.max(1));
    u64::try_from(part).unwrap_or(u64::MAX)
}

fn saturating_usize(count: u64) -> usize {
    usize::try_from(count).unwrap_or(usize::MAX)
}

impl TimeScale {
    /// The index of the column that contains `at`.
    fn column_index_at(self, at: SimTime) -> usize {
        let column = mul_div(at.as_nanos(), self.end.as_nanos(), self.columns as u64);
        saturating_usize(column).min(self.columns.saturating_sub(1))
    }

    /// Returns the screen column for a time. Time zero is on the value axis.
    pub(super) fn screen_column(self, at: SimTime) -> usize {
        if at == SimTime::ZERO { self.left - 1 } else { self.left + self.column_index_at(at) }
    }

    /// The screen column just after the current time.
    pub(super) fn cursor_column(self) -> usize {
        self.left + self.column_index_at(self.now) + 1
    }

    /// The indexes of the columns up to the current time.
    pub(super) fn past_columns(self) -> RangeInclusive<usize> {
        0..=self.column_index_at(self.now)
    }

    /// The time range that a column covers. The last column covers only the current time.
    pub(super) fn time_range(self, column: usize) -> (SimTime, SimTime) {
        let begin =
            |column: usize| mul_div(column as u64, self.columns as u64, self.end.as_nanos());
        if column >= self.column_index_at(self.now) {
            return (self.now, self.now);
        }
        let last = begin(column + 1).saturating_sub(1);
        (SimTime::from_nanos(begin(column)), SimTime::from_nanos(last))
    }
}

/// Maps values to screen rows.
#[derive(Clone, Copy)]
struct ValueScale {
    rows: usize,
    top: u64,
    /// The number of rows below the target.
    target: Option<usize>,
}

impl ValueScale {
    /// Aligns the target with a row boundary, so that only the excess gets a different colour.
    fn new(plot: &Plot, rows: usize) -> ValueScale {
        let Some((target, _)) = plot.rule.as_ref().filter(|_| plot.subject == PlotKind::Usage)
        else {
            // Other reference lines are centred in the top row.
            let halves = rows as u64 * 2;
            let below = halves.saturating_sub(u64::from(plot.rule.is_some()));
            return ValueScale { rows, top: mul_div(plot.axis_max(), below, halves), target: None };
        };
        let top = |below: usize| mul_div(*target, below as u64, rows as u64);
        // Reserve headroom above the target, so that the scale changes less often.
        let min = plot.peak().max(target.saturating_add(target / 4));
        match (1..rows).rev().find(|below| top(*below) >= min) {
            Some(below) => ValueScale { rows, top: top(below), target: Some(below) },
            None => ValueScale { rows, top: plot.axis_max(), target: Some(0) },
        }
    }

    /// The height of a value in eighths of a row, at least 1 for a nonzero value.
    fn height_in_eighths(self, value: u64) -> usize {
        let twice = mul_div(value, self.top, self.rows as u64 * 16);
        saturating_usize(twice.div_ceil(2)).max(usize::from(value > 0)).min(self.rows * 8)
    }
}

/// Draws a plot's name and current values. Returns the column after them.
pub(super) fn draw_title(canvas: &mut PictureCanvas<'_>, (x, y): Point, plot: &Plot) -> usize {
    let name = truncate(&plot.title, canvas.width() / 3);
    let mut x = canvas.draw_text(x, y, &name, Tint::Loud) + 2;
    let Some(desired) = &plot.desired else {
        x = canvas.draw_text(x, y, &plot.actual.label, Tint::Text);
        let Some(lost) = &plot.lost else { return x };
        let sign = if has_colours(canvas) { "■" } else { LOST_PATTERN };
        x = canvas.draw_text(x + 2, y, sign, lost_tint(canvas));
        return canvas.draw_text(x + 1, y, &lost.label, Tint::Lost);
    };
    x = canvas.draw_text(x, y, "■ ", tint_for_plot_kind(plot.subject));
    x = canvas.draw_text(x, y, &plot.actual.label, Tint::Text) + 2;
    let (sign, sign_tint) = unready_pods_symbol(canvas, 8);
    // A full block would merge with the plots above and below.
    x = canvas.draw_text(x, y, if sign == "█" { "■" } else { sign }, sign_tint) + 1;
    canvas.draw_text(x, y, &desired.label, Tint::Text)
}

pub(super) const fn tint_for_plot_kind(subject: PlotKind) -> Tint {
    match subject {
        PlotKind::Requests => Tint::Quiet,
        PlotKind::Losses => Tint::Lost,
        PlotKind::Usage => Tint::Lit,
        PlotKind::Pods | PlotKind::Nodes => Tint::New,
        PlotKind::Latency => Tint::Live,
    }
}

pub(super) fn block_symbol(eighths: usize, ascii: bool) -> &'static str {
    const BLOCKS: [&str; 9] = [" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];
    const ASCII_BLOCKS: [&str; 9] = [" ", ".", ".", ".", ":", ":", ":", "#", "#"];
    if ascii { ASCII_BLOCKS } else { BLOCKS }.get(eighths.min(8)).copied().unwrap_or(" ")
}

fn has_colours(canvas: &PictureCanvas<'_>) -> bool {
    canvas.palette.is_some() && !canvas.ascii
}

/// Reverse video would make the pattern look like the bars around it.
fn lost_tint(canvas: &PictureCanvas<'_>) -> Tint {
    if canvas.palette.is_some() { Tint::Lost } else { Tint::Loud }
}

/// Without colours, a pattern distinguishes unready pods from ready ones.
fn unready_pods_symbol(canvas: &PictureCanvas<'_>, eighths: usize) -> (&'static str, Tint) {
    match (canvas.ascii, canvas.palette) {
        (true, _) => ("o", Tint::Quiet),
        (false, None) => ("░", Tint::Text),
        (false, Some(_)) => (block_symbol(eighths, false), UNREADY_TINT),
    }
}

/// Draws an arrow for each rescale, with the change in replicas if it fits.
pub(super) fn draw_scaling_events(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    plot: &Plot,
    scale: TimeScale,
) {
    canvas.draw_right_aligned(
        scale.left - 2,
        y,
        ChartLabel::Autoscaler.text(canvas.lang),
        Tint::Text,
    );
    let mut marks: Vec<(usize, i64)> = Vec::new();
    for (at, pods) in &plot.scalings {
        let x = scale.left + scale.column_index_at(*at);
        match marks.last_mut().filter(|(last, _)| *last == x) {
            Some((_, sum)) => *sum += pods,
            None => marks.push((x, *pods)),
        }
    }
    let limits = marks.iter().skip(1).map(|(x, _)| *x).chain([usize::MAX]);
    let marks: Vec<_> = marks.iter().zip(limits).filter(|((_, pods), _)| *pods != 0).collect();
    let label = |pods: i64| format!("{pods:+}");
    // Label all arrows or none, so that they look consistent.
    let numbered =
        marks.iter().all(|((x, pods), next)| x + 1 + display_width(&label(*pods)) < *next);
    for ((x, pods), _) in marks {
        let sign = match (*pods > 0, canvas.ascii) {
            (true, false) => "▲",
            (true, true) => "^",
            (false, false) => "▼",
            (false, true) => "v",
        };
        let after = canvas.draw_text(*x, y, sign, Tint::Loud);
        if numbered {
            let overlaps_cursor =
                (after..after + display_width(&label(*pods))).contains(&scale.cursor_column());
            canvas.draw_text(
                if overlaps_cursor { scale.cursor_column() + 1 } else { after },
                y,
                &label(*pods),
                Tint::Text,
            );
        }
    }
}

/// Draws a plot in `rows` rows starting at `y`.
pub(super) fn draw_plot(
    canvas: &mut PictureCanvas<'_>,
    (y, rows): (usize, usize),
    plot: &Plot,
    time: TimeScale,
) {
    let scale = ValueScale::new(plot, rows);
    let bottom = (y + rows).saturating_sub(1);
    draw_value_axis(canvas, bottom, plot, (scale, time));
    for column in time.past_columns() {
        let (from, to) = time.time_range(column);
        let values = plot.actual.values_between(from, to);
        // Keep short usage peaks and short drops in pod count visible.
        let value = if plot.subject == PlotKind::Pods { values.min() } else { values.max() };
        let Some(value) = value else { continue };
        let desired = plot.desired.as_ref().and_then(|curve| curve.value_at(to)).unwrap_or(0);
        draw_bar(canvas, time.left + column, bottom, plot, scale, value, desired);
        if let Some(lost) = plot.lost.as_ref().and_then(|lost| lost.values_between(from, to).max())
        {
            draw_lost_part(canvas, (time.left + column, bottom), scale, value, lost);
        }
    }
}

/// Draws the lost requests as the lower part of a bar of the load.
fn draw_lost_part(
    canvas: &mut PictureCanvas<'_>,
    (x, bottom): Point,
    scale: ValueScale,
    load: u64,
    lost: u64,
) {
    let (load, lost) = (scale.height_in_eighths(load), scale.height_in_eighths(lost));
    for row in 0..lost.div_ceil(8) {
        let symbol = block_symbol(lost - row * 8, false);
        if !has_colours(canvas) {
            // A pattern fills a whole cell, so it is rounded to the nearest row.
            if row == 0 || lost - row * 8 >= 4 {
                canvas.draw_text(x, bottom - row, LOST_PATTERN, lost_tint(canvas));
            }
        } else if load > lost.max(row * 8 + 4) {
            // A cell has only two colours, so the load is rounded to the nearest row.
            let background = tint_for_plot_kind(PlotKind::Requests);
            canvas.draw_on_background(x, bottom - row, symbol, Tint::Lost, background);
        } else {
            canvas.draw_text(x, bottom - row, symbol, Tint::Lost);
        }
    }
}

/// Labels the gaps of a metric in the row `y`. One that is too narrow for its label gets question marks, which are
/// explained at `legend`.
pub(super) fn draw_metric_gaps(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    legend: Point,
    plot: &Plot,
    time: TimeScale,
) {
    let label = ChartLabel::NoMetrics.text(canvas.lang);
    for MetricGap { from, until, is_initial } in plot.metric_gaps(time.now) {
        let is_empty = |column: &usize| {
            let (from, to) = time.time_range(*column);
            plot.actual.values_between(from, to).next().is_none()
        };
        let columns = time.column_index_at(from)..=time.column_index_at(until);
        let first = columns.clone().find(is_empty).unwrap_or(*columns.start());
        let (x, width) = (time.left + first, columns.filter(is_empty).count().max(1));
        if width >= display_width(label) {
            canvas.draw_text(x, y, &"·".repeat(width), Tint::Quiet);
            let padding = if width >= display_width(label) + 2 { " " } else { "" };
            let text = format!("{padding}{label}{padding}");
            canvas.draw_text(x + (width - display_width(&text)) / 2, y, &text, Tint::Text);
        } else if !is_initial {
            canvas.draw_text(x, y, &"?".repeat(width), Tint::Text);
            let text = format!("? {label}");
            let start = legend.0.min(canvas.width().saturating_sub(display_width(&text) + 1));
            canvas.draw_text(start.saturating_sub(1), legend.1, &format!(" {text}"), Tint::Text);
        }
    }
}

/// Draws the axis, its labels and the reference line.
fn draw_value_axis(
    canvas: &mut PictureCanvas<'_>,
    bottom: usize,
    plot: &Plot,
    (scale, time): (ValueScale, TimeScale),
) {
    let (axis, highest) = (time.left - 1, scale.rows.saturating_sub(1));
    let top = if scale.top >= 10_000 { scale.top / 1_000 * 1_000 } else { scale.top };
    for row in 0..scale.rows {
        let y = bottom - row;
        let rule = plot.rule.as_ref().filter(|_| row == scale.target.unwrap_or(highest));
        let (label, tint) = match rule {
            Some((_, label)) if display_width(label) < axis => (label.clone(), Tint::Text),
            Some((value, _)) => (plot.format_value(canvas.lang, *value), Tint::Text),
            None if row == highest => (plot.format_value(canvas.lang, top), Tint::Quiet),
            None if row == 0 => ("0".to_owned(), Tint::Quiet),
            None => (String::new(), Tint::Quiet),
        };
        canvas.draw_right_aligned(axis - 1, y, &truncate(&label, axis - 1), tint);
        let tick = if canvas.ascii { "+" } else { "┤" };
        canvas.draw_text(axis, y, if label.is_empty() { "│" } else { tick }, Tint::Quiet);
        if rule.is_some() {
            let (line, tint) =
                if scale.target.is_some() { ("_", Tint::Loud) } else { ("╌", Tint::Rest) };
            canvas.draw_text(time.left, y, &line.repeat(time.columns + 1), tint);
        }
    }
}

/// Draws one column: the value, the desired value above it, and any excess over the target in orange.
fn draw_bar(
    canvas: &mut PictureCanvas<'_>,
    x: usize,
    bottom: usize,
    plot: &Plot,
    scale: ValueScale,
    value: u64,
    desired: u64,
) {
    let is_excess = plot.rule.as_ref().is_some_and(|(target, _)| value > *target);
    let excess_from = scale.target.filter(|_| is_excess);
    let height = scale.height_in_eighths(value).max(excess_from.map_or(0, |rows| rows * 8 + 1));
    let desired =
        if desired > value { scale.height_in_eighths(desired).max(height + 1) } else { 0 };
    let has_colours = has_colours(canvas);
    for row in 0..scale.rows {
        let y = bottom - row;
        let [filled, desired_fill] =
            [height, desired].map(|eighths| eighths.saturating_sub(row * 8).min(8));
        // A cell has only two colours. If both levels end in it, the ready pods take precedence in the
        // bottom row, so that a bar with ready pods never looks as if it had none.
        let is_shared = filled > 0 && desired_fill > filled;
        if is_shared && has_colours && (desired_fill == 8 || row == 0) {
            canvas.draw_on_background(
                x,
                y,
                block_symbol(filled, false),
                tint_for_plot_kind(plot.subject),
                UNREADY_TINT,
            );
        } else if desired_fill > filled && !(is_shared && row == 0) {
            let (sign, sign_tint) = unready_pods_symbol(canvas, desired_fill);
            canvas.draw_text(x, y, sign, sign_tint);
        } else if filled > 0 && excess_from.is_some_and(|from| row >= from) {
            canvas.draw_text(
                x,
                y,
                if canvas.ascii { "!" } else { block_symbol(filled, false) },
                Tint::Wait,
            );
        } else if filled > 0 {
            // Without colours, show the target line as a gap in the filled area.
            let gap = !has_colours && excess_from == Some(row + 1);
            canvas.draw_text(
                x,
                y,
                block_symbol(filled - usize::from(gap), canvas.ascii),
                tint_for_plot_kind(plot.subject),
            );
        }
    }
}
