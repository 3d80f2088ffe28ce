//! Lays out a chart: its plots above one time axis, the cursor, and the autoscaler's formula.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{FormulaTerm, MetricsChart, Plot, PlotKind, ScalingFormula};
use crate::dashboard::screen_model::TimelineStrip;
use crate::narration::story::stops::LabelKind;
use crate::ui_texts::dashboard::views::chart::ChartLabel;
use crate::ui_texts::{Key as _, wrap_words};

use super::canvas::PictureCanvas;
use super::chart_plot::{self, TimeScale};
use super::chart_strip::draw_strip;
use super::headline_fit::leading_clauses;
use super::view_frame::PictureBounds;

/// The width reserved for the labels of the value axis.
const GUTTER: usize = 14;
/// The minimum height of a plot, excluding its title.
const MIN_PLOT_ROWS: usize = 2;
/// The height of a plot that is drawn in the row of its title.
const STRIP: usize = 0;
const MAX_ROWS_PER_WEIGHT: usize = 4;
/// The minimum height at which the chart includes blank separator rows and bookmark names.
const TALL_LAYOUT_ROWS: usize = 27;
/// The autoscaler's decision below the formula gets one row per five rows of the chart, and at least one.
const ROWS_PER_OUTCOME_ROW: usize = 5;
/// The columns beside the outcome of a formula.
const OUTCOME_MARGIN: usize = 5;

pub(super) fn draw_chart(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    chart: &MetricsChart,
    strip: Option<&TimelineStrip>,
) {
    let height = frame.bottom.saturating_sub(frame.top);
    let is_tall = height >= TALL_LAYOUT_ROWS;
    let mut y = frame.top + usize::from(is_tall);
    let outcome =
        chart.formula.as_ref().map(|formula| wrap_outcome(formula, canvas.width(), height));
    let formula_rows = outcome.as_ref().map_or(0, |rows| 1 + rows.len() + usize::from(is_tall));
    let axis_rows = 2 + usize::from(is_tall);
    let columns = canvas.width().saturating_sub(GUTTER + 4).max(1);
    let scale = TimeScale { left: GUTTER + 1, columns, now: chart.now, end: chart.end };
    let available_rows = frame.bottom.saturating_sub(y + axis_rows + formula_rows);
    let plots = plot_heights(chart, available_rows, is_tall);
    if plots.is_empty() {
        canvas.draw_text(GUTTER + 1, y + 1, ChartLabel::Nothing.text(canvas.lang), Tint::Quiet);
        y += 3;
    }
    let scales = chart.formula.is_some();
    for (index, (plot, rows)) in plots.into_iter().enumerate() {
        y += usize::from(is_tall && index > 0);
        if rows == STRIP {
            draw_strip(canvas, y, plot, scale);
            canvas.draw_text(scale.cursor_column(), y, "│", Tint::Text);
            y += 1;
            continue;
        }
        let end = chart_plot::draw_title(canvas, (scale.left, y), plot);
        if plot.subject == PlotKind::Pods {
            draw_new_pod_label(canvas, (end, y), chart);
        }
        y += 1;
        // The scaling events use the first row of their plot.
        let marks = usize::from(scales && plot.subject == PlotKind::Pods && rows > MIN_PLOT_ROWS);
        if marks > 0 {
            chart_plot::draw_scaling_events(canvas, y, plot, scale);
        }
        chart_plot::draw_plot(canvas, (y + marks, rows - marks), plot, scale);
        chart_plot::draw_metric_gaps(canvas, y + rows - 1, (end + 2, y - 1), plot, scale);
        for row in y..y + rows {
            canvas.draw_text(scale.cursor_column(), row, "│", Tint::Text);
        }
        y += rows;
    }
    draw_time_axis(canvas, y, chart, scale);
    if let Some(strip) = strip {
        draw_bookmarks(canvas, (y, is_tall), strip, scale);
    }
    if let Some((calculation, outcome)) = chart.formula.as_ref().zip(outcome) {
        draw_formula(
            canvas,
            (frame.bottom.saturating_sub(formula_rows), is_tall),
            chart,
            calculation,
            &outcome,
        );
    }
}

/// Wraps a formula's outcome, between its sentences if possible. If the chart is too low for that, the rows
/// are filled, and then the last clauses are dropped.
fn wrap_outcome(formula: &ScalingFormula, width: usize, height: usize) -> Vec<String> {
    let width = width.saturating_sub(OUTCOME_MARGIN).max(1);
    let mut rows: Vec<String> = Vec::new();
    for sentence in formula.outcome.split_inclusive(". ").map(str::trim_end) {
        match rows.last_mut() {
            Some(row) if display_width(row) + 1 + display_width(sentence) <= width => {
                row.push(' ');
                row.push_str(sentence);
            }
            Some(_) | None => rows.extend(wrap_words(sentence, width)),
        }
    }
    let max_rows = (height / ROWS_PER_OUTCOME_ROW).max(1);
    if rows.len() <= max_rows {
        return rows;
    }

    let forms = std::iter::once(formula.outcome.clone()).chain(leading_clauses(&formula.outcome));
    let mut wrapped = forms.map(|form| wrap_words(&form, width));
    if let Some(filled) = wrapped.find(|filled| filled.len() <= max_rows) {
        return filled;
    }
    let rest = rows.split_off(max_rows - 1).join(" ");
    rows.push(truncate(&rest, width));
    rows
}

/// Returns the plots that fit, each with its height.
fn plot_heights(chart: &MetricsChart, available_rows: usize, is_tall: bool) -> Vec<(&Plot, usize)> {
    // An autoscaler's plots should be shown together. For unrelated plots, it is more readable to show fewer
    // of them at a greater height.
    let min = MIN_PLOT_ROWS + usize::from(chart.formula.is_none());
    let height = |plots: &[(&Plot, usize)]| {
        let separators = if is_tall { plots.len().saturating_sub(1) } else { 0 };
        separators + plots.iter().map(|(_, rows)| 1 + rows).sum::<usize>()
    };
    let rows_of = |plot: &Plot| if plot.subject == PlotKind::Nodes { STRIP } else { min };
    let mut visible: Vec<(&Plot, usize)> =
        chart.plots.iter().map(|plot| (plot, rows_of(plot))).collect();
    // Latency gets a title and an axis only if each of the main plots can still double its height.
    let main_plots = chart.plots.iter().filter(|plot| !plot.subject.is_secondary()).count();
    if height(&visible) + main_plots * min > available_rows {
        let secondary = visible.iter_mut().filter(|(plot, _)| plot.subject.is_secondary());
        secondary.for_each(|(_, rows)| *rows = STRIP);
    }
    if height(&visible) > available_rows && chart.formula.is_some() {
        let load = visible.iter_mut().filter(|(plot, _)| plot.subject == PlotKind::Requests);
        load.for_each(|(_, rows)| *rows = 1);
    }
    while height(&visible) > available_rows {
        let last = visible.iter().enumerate().max_by_key(|(_, (plot, _))| plot.rank);
        let Some((index, _)) = last else { break };
        visible.remove(index);
    }

    let weight = |plot: &Plot| match plot.subject {
        PlotKind::Usage => 4,
        PlotKind::Requests if plot.lost.is_some() => 4,
        PlotKind::Pods if plot.rule.is_some() || !plot.scalings.is_empty() => 5,
        PlotKind::Requests | PlotKind::Losses | PlotKind::Pods => 3,
        PlotKind::Latency | PlotKind::Nodes => 2,
    };
    for _ in height(&visible)..available_rows {
        let growing = visible
            .iter_mut()
            .filter(|(plot, rows)| *rows != STRIP && *rows < weight(plot) * MAX_ROWS_PER_WEIGHT);
        if let Some((_, rows)) = growing.min_by_key(|(plot, rows)| (*rows + 1) * 60 / weight(plot))
        {
            *rows += 1;
        }
    }
    visible
}

/// Draws the name of the pod that the "why?" command would explain, at the right end of the title row.
fn draw_new_pod_label(
    canvas: &mut PictureCanvas<'_>,
    (after, y): (usize, usize),
    chart: &MetricsChart,
) {
    let Some((pod, name)) = &chart.new_pod else { return };
    let short = format!("…{}", name.rsplit('-').next().unwrap_or(name));
    let available_width = canvas.width().saturating_sub(after + 4);
    let texts = [name, &short].map(|name| ChartLabel::NewPod.fill(canvas.lang, &[("name", name)]));
    if let Some(text) = texts.iter().find(|text| display_width(text) <= available_width) {
        let x = canvas.width().saturating_sub(display_width(text) + 2);
        canvas.draw_text(x, y, text, Tint::Quiet);
        canvas.add_selectable_region((x, y), (display_width(text), 1), pod);
    }
}

/// Draws the axis with its labels in the row below.
fn draw_time_axis(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    chart: &MetricsChart,
    scale: TimeScale,
) {
    canvas.draw_text(GUTTER, y, &format!("└{}", "─".repeat(scale.columns + 1)), Tint::Quiet);
    canvas.draw_right_aligned(GUTTER - 3, y + 1, ChartLabel::Time.text(canvas.lang), Tint::Quiet);
    for (at, label) in chart.ticks(scale.columns as u64 / 9, canvas.lang) {
        let x = scale.screen_column(at);
        if x > GUTTER {
            canvas.draw_text(x, y, if canvas.ascii { "+" } else { "┬" }, Tint::Quiet);
        }
        let start = x.saturating_sub(display_width(&label) / 2);
        let start = start.min(canvas.width().saturating_sub(display_width(&label) + 1));
        canvas.draw_text(start, y + 1, &label, Tint::Quiet);
    }
    canvas.draw_text(scale.cursor_column(), y, "◉", Tint::Loud);
}

/// Draws only past bookmarks, because future ones would reveal the answer to a prediction.
fn draw_bookmarks(
    canvas: &mut PictureCanvas<'_>,
    (y, named): (usize, bool),
    strip: &TimelineStrip,
    scale: TimeScale,
) {
    let mut free = 0;
    // The chart itself shows the outcomes.
    let marks = strip.marks.iter().filter(|mark| mark.kind != LabelKind::Outcome);
    for mark in marks.filter(|mark| mark.at <= scale.now) {
        let x = scale.screen_column(mark.at).max(scale.left);
        if x < scale.cursor_column() {
            canvas.draw_text(x, y, "◆", Tint::Text);
        }
        if named && x >= free && x + display_width(&mark.name) + 2 < canvas.width() {
            free = canvas.draw_text(x, y + 2, &format!("◆ {}", mark.name), Tint::Quiet) + 1;
        }
    }
}

/// Draws the formula, its outcome and the autoscaler selector.
fn draw_formula(
    canvas: &mut PictureCanvas<'_>,
    (y, is_tall): (usize, bool),
    chart: &MetricsChart,
    formula: &ScalingFormula,
    outcome: &[String],
) {
    let band_width = canvas.width().saturating_sub(4);
    canvas.fill_background(
        (2, y),
        (band_width, 1 + outcome.len() + usize::from(is_tall)),
        Tint::Band,
    );
    let terms: usize = formula.terms.iter().map(|(_, text)| display_width(text)).sum();
    let widest = outcome.iter().map(|row| display_width(row)).fold(terms, usize::max);
    let left = if is_tall && GUTTER + widest < band_width { GUTTER + 1 } else { 3 };
    let row = y + usize::from(is_tall);
    let mut x = left;
    for (term, text) in &formula.terms {
        let tint = match term {
            FormulaTerm::Sign => Tint::Quiet,
            FormulaTerm::Replicas | FormulaTerm::Usage => Tint::Live,
            FormulaTerm::Excess => Tint::Wait,
            FormulaTerm::Target => Tint::Text,
            FormulaTerm::Result => Tint::Loud,
        };
        x = canvas.draw_text(x, row, text, tint);
    }
    for (index, text) in outcome.iter().enumerate() {
        canvas.draw_text(left, row + 1 + index, text, Tint::Text);
    }
    if is_tall {
        x = canvas.draw_text(left, y, ChartLabel::Calculation.text(canvas.lang), Tint::Quiet);
    }
    draw_autoscaler_selector(canvas, (x + 2, y), chart);
}

/// Lists all autoscalers, or only the current one and its position if they don't fit.
fn draw_autoscaler_selector(
    canvas: &mut PictureCanvas<'_>,
    (after, y): (usize, usize),
    chart: &MetricsChart,
) {
    let keys = if chart.choices.len() > 1 && canvas.has_arrows { "↑↓" } else { "HPA" };
    let available_width = canvas.width().saturating_sub(after + 3 + display_width(keys));
    let total_width: usize =
        chart.choices.iter().map(|choice| display_width(&choice.name) + 2).sum();
    let listed = chart
        .choices
        .iter()
        .zip(1..)
        .filter(|(choice, _)| total_width <= available_width || choice.shown);
    let named =
        listed.map(|(choice, number)| match (total_width <= available_width, choice.shown) {
            (true, true) => (choice, format!("[{}]", choice.name)),
            (true, false) => (choice, format!(" {} ", choice.name)),
            (false, _) => (
                choice,
                truncate(
                    &format!(" {number}/{} {}", chart.choices.len(), choice.name),
                    available_width,
                ),
            ),
        });
    let named: Vec<_> = named.collect();
    let list_width: usize = named.iter().map(|(_, text)| display_width(text)).sum();
    if available_width < 5 {
        return;
    }
    let mut x = canvas.width().saturating_sub(list_width + 3);
    canvas.draw_right_aligned(
        x.saturating_sub(usize::from(total_width <= available_width)),
        y,
        keys,
        Tint::Quiet,
    );
    for (choice, text) in named {
        let end =
            canvas.draw_text(x, y, &text, if choice.shown { Tint::Text } else { Tint::Quiet });
        canvas.add_selectable_region((x, y), (end - x, 1), &choice.target);
        x = end;
    }
}
