//! Lays out a chart: its plots above one time axis, the cursor, and the autoscaler's formula.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Chart, Formula, Plot, Subject, Term};
use crate::dashboard::screen_model::Strip;
use crate::texts::Key as _;
use crate::texts::dashboard::views::chart::ChartWords as W;

use super::canvas::Canvas;
use super::chart_plot::{self, TimeScale};
use super::view_frame::Frame;

/// The columns before the value axis: for its labels.
const GUTTER: usize = 14;
/// The fewest rows of a plot, without its title.
const PLOT_LEAST: usize = 2;
/// The most rows for each unit of a plot's weight.
const PLOT_MOST: usize = 4;
/// From so many rows on, blank rows and the names of bookmarks are affordable.
const ROOMY: usize = 27;

/// Draws a chart into the rows of a frame.
pub(super) fn chart(canvas: &mut Canvas<'_>, frame: Frame, chart: &Chart, strip: Option<&Strip>) {
    let roomy = frame.bottom.saturating_sub(frame.top) >= ROOMY;
    let mut y = frame.top + usize::from(roomy);
    let formula_rows = if chart.formula.is_none() { 0 } else { 2 + usize::from(roomy) };
    let axis_rows = 2 + usize::from(roomy);
    let columns = canvas.width().saturating_sub(GUTTER + 4).max(1);
    let scale = TimeScale { left: GUTTER + 1, columns, now: chart.now, end: chart.end };
    let room = frame.bottom.saturating_sub(y + axis_rows + formula_rows);
    let plots = heights(chart, room, roomy);
    if plots.is_empty() {
        canvas.put(GUTTER + 1, y + 1, W::Nothing.text(canvas.lang), Tint::Quiet);
        y += 3;
    }
    let scales = chart.formula.is_some();
    for (place, (plot, rows)) in plots.into_iter().enumerate() {
        y += usize::from(roomy && place > 0);
        let end = chart_plot::title(canvas, (scale.left, y), plot);
        if plot.subject == Subject::Pods {
            new_pod(canvas, (end, y), chart);
        }
        y += 1;
        // The scalings take the first row of their plot.
        let marks = usize::from(scales && plot.subject == Subject::Pods && rows > PLOT_LEAST);
        if marks > 0 {
            chart_plot::scalings(canvas, y, plot, scale);
        }
        chart_plot::plot(canvas, (y + marks, rows - marks), plot, scale);
        for row in y..y + rows {
            canvas.put(scale.cursor(), row, "│", Tint::Text);
        }
        y += rows;
    }
    time_axis(canvas, y, chart, scale);
    if let Some(strip) = strip {
        bookmarks(canvas, (y, roomy), strip, scale);
    }
    if let Some(own) = &chart.formula {
        formula(canvas, (frame.bottom.saturating_sub(formula_rows), roomy), chart, own);
    }
}

/// The plots that fit into so many rows, each with its height.
fn heights(chart: &Chart, room: usize, roomy: bool) -> Vec<(&Plot, usize)> {
    // An autoscaler's plots explain each other; of unrelated ones, fewer and taller read better.
    let least = PLOT_LEAST + usize::from(chart.formula.is_none());
    let around = |count: usize| count + if roomy { count.saturating_sub(1) } else { 0 };
    let mut shown: Vec<(&Plot, usize)> = chart.plots.iter().map(|plot| (plot, least)).collect();
    while around(shown.len()) + shown.len() * least > room {
        let last = shown.iter().enumerate().max_by_key(|(_, (plot, _))| plot.rank);
        let Some((place, _)) = last else { break };
        shown.remove(place);
    }
    let weight = |plot: &Plot| match plot.subject {
        Subject::Usage => 4,
        Subject::Pods if plot.rule.is_some() || !plot.scalings.is_empty() => 5,
        Subject::Requests | Subject::Losses | Subject::Pods => 3,
    };
    for _ in around(shown.len()) + shown.len() * least..room {
        let growing = shown.iter_mut().filter(|(plot, rows)| *rows < weight(plot) * PLOT_MOST);
        if let Some((_, rows)) = growing.min_by_key(|(plot, rows)| (*rows + 1) * 60 / weight(plot))
        {
            *rows += 1;
        }
    }
    shown
}

/// The pod that "why?" asks about, at the end of a title's row.
fn new_pod(canvas: &mut Canvas<'_>, (after, y): (usize, usize), chart: &Chart) {
    let Some((pod, name)) = &chart.new_pod else { return };
    let short = format!("…{}", name.rsplit('-').next().unwrap_or(name));
    let room = canvas.width().saturating_sub(after + 4);
    let texts = [name, &short].map(|name| W::NewPod.fill(canvas.lang, &[("name", name)]));
    if let Some(text) = texts.iter().find(|text| width(text) <= room) {
        let x = canvas.width().saturating_sub(width(text) + 2);
        canvas.put(x, y, text, Tint::Quiet);
        canvas.stands_for((x, y), (width(text), 1), pod);
    }
}

/// The axis, and its labels in the row below.
fn time_axis(canvas: &mut Canvas<'_>, y: usize, chart: &Chart, scale: TimeScale) {
    canvas.put(GUTTER, y, &format!("└{}", "─".repeat(scale.columns + 1)), Tint::Quiet);
    canvas.right(GUTTER - 3, y + 1, W::Time.text(canvas.lang), Tint::Quiet);
    for (at, label) in chart.ticks(scale.columns as u64 / 9, canvas.lang) {
        let x = scale.edge(at);
        if x > GUTTER {
            canvas.put(x, y, if canvas.ascii { "+" } else { "┬" }, Tint::Quiet);
        }
        let start = x.saturating_sub(width(&label) / 2);
        let start = start.min(canvas.width().saturating_sub(width(&label) + 1));
        canvas.put(start, y + 1, &label, Tint::Quiet);
    }
    canvas.put(scale.cursor(), y, "◉", Tint::Loud);
}

/// The bookmarks that were passed; those ahead would answer before anybody asked.
fn bookmarks(canvas: &mut Canvas<'_>, (y, named): (usize, bool), strip: &Strip, scale: TimeScale) {
    let mut free = 0;
    for mark in strip.marks.iter().filter(|mark| mark.at <= scale.now) {
        let x = scale.edge(mark.at).max(scale.left);
        if x < scale.cursor() {
            canvas.put(x, y, "◆", Tint::Text);
        }
        if named && x >= free && x + width(&mark.name) + 2 < canvas.width() {
            free = canvas.put(x, y + 2, &format!("◆ {}", mark.name), Tint::Quiet) + 1;
        }
    }
}

/// The calculation and its outcome on a band, with the autoscalers to choose from.
fn formula(canvas: &mut Canvas<'_>, (y, roomy): (usize, bool), chart: &Chart, formula: &Formula) {
    let wide = canvas.width().saturating_sub(4);
    canvas.fill((2, y), (wide, 2 + usize::from(roomy)), Tint::Band);
    let terms: usize = formula.terms.iter().map(|(_, text)| width(text)).sum();
    let left =
        if roomy && GUTTER + terms.max(width(&formula.outcome)) < wide { GUTTER + 1 } else { 3 };
    let row = y + usize::from(roomy);
    let mut x = left;
    for (term, text) in &formula.terms {
        let tint = match term {
            Term::Sign => Tint::Quiet,
            Term::Replicas | Term::Usage => Tint::Live,
            Term::Excess => Tint::Wait,
            Term::Target => Tint::Text,
            Term::Result => Tint::Loud,
        };
        x = canvas.put(x, row, text, tint);
    }
    let outcome = cut(&formula.outcome, canvas.width().saturating_sub(left + 2));
    canvas.put(left, row + 1, &outcome, Tint::Text);
    if roomy {
        x = canvas.put(left, y, W::Calculation.text(canvas.lang), Tint::Quiet);
    }
    choices(canvas, (x + 2, y), chart);
}

/// All autoscalers by name; where they do not fit, the shown one and its number.
fn choices(canvas: &mut Canvas<'_>, (after, y): (usize, usize), chart: &Chart) {
    let keys = if chart.choices.len() > 1 { "↑↓" } else { "HPA" };
    let room = canvas.width().saturating_sub(after + 3 + width(keys));
    let all: usize = chart.choices.iter().map(|own| width(&own.name) + 2).sum();
    let listed = chart.choices.iter().zip(1..).filter(|(own, _)| all <= room || own.shown);
    let named = listed.map(|(own, number)| match (all <= room, own.shown) {
        (true, true) => (own, format!("[{}]", own.name)),
        (true, false) => (own, format!(" {} ", own.name)),
        (false, _) => (own, cut(&format!(" {number}/{} {}", chart.choices.len(), own.name), room)),
    });
    let named: Vec<_> = named.collect();
    let long: usize = named.iter().map(|(_, text)| width(text)).sum();
    if room < 5 {
        return;
    }
    let mut x = canvas.width().saturating_sub(long + 3);
    canvas.right(x.saturating_sub(usize::from(all <= room)), y, keys, Tint::Quiet);
    for (own, text) in named {
        let end = canvas.put(x, y, &text, if own.shown { Tint::Text } else { Tint::Quiet });
        canvas.stands_for((x, y), (end - x, 1), &own.target);
        x = end;
    }
}
