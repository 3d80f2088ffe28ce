//! The autoscaler chart, which shows the load, the current and target metric values, the pods, and the
//! scaling formula.

use std::fmt::Write as _;

use crate::cluster::ActorRole;
use crate::dashboard::picture::{LayerKind, Picture, Plot, PlotKind, StepCurve};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::kernel::{SimTime, StableSort as _};
use crate::narration::number_format;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::chart::ChartLabel;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::{Rect, StatusColor, SvgCanvas, scale_length};
use super::text_fit::text_width;
use super::{DrawResult, FigureKind, FigureSpec, parts};

pub(super) const KIND: FigureKind = FigureKind {
    name: "chart",
    view: "metrics",
    fits: |plan| plan.manual_deployment.is_none() && plan.cluster.nodes.len() <= 10,
    draw,
};

const PLOTS_MAX: usize = 6;
/// The heights of a plot's title and of its area, if the chart has at most three plots.
const WIDE_HEIGHTS: (i32, i32) = (28, 68);
const NARROW_HEIGHTS: (i32, i32) = (39, 44);
/// The height of a title in one line, if the chart has more plots.
const COMPACT_TITLE_HEIGHT: i32 = 23;
/// The height that the two labels of a value axis need.
const MIN_PLOT_HEIGHT: i32 = 27;

/// A plot's rectangle and axis ranges.
#[derive(Clone, Copy)]
struct Axes {
    rect: Rect,
    /// The start, current and end times of the time axis, in milliseconds.
    times: [u64; 3],
    top: u64,
}

impl Axes {
    fn x_for_time(self, millis: u64) -> i32 {
        let [from, _, until] = self.times;
        self.rect.x + scale_length(self.rect.w, millis.saturating_sub(from), until - from)
    }

    fn y_for_value(self, value: u64) -> i32 {
        self.rect.bottom() - scale_length(self.rect.h, value, self.top)
    }

    /// Returns the SVG paths of a step curve from the left edge to the current time. They have a gap wherever
    /// the value is unknown.
    fn step_paths(self, curve: &StepCurve) -> StepPaths {
        let [from, now, _] = self.times;
        let mut points = vec![(from, curve.value_at(SimTime::from_nanos(from * 1_000_000)))];
        let later = curve.points.iter().map(|(at, value)| (sim_time_to_millis(*at), *value));
        points.extend(later.filter(|(at, _)| (from + 1..=now).contains(at)));
        // An unknown value ends the last segment.
        points.push((now, None));
        let mut paths = StepPaths::default();
        let (mut segment, mut left, mut previous) = (String::new(), 0, None);
        for (at, value) in points {
            let (x, next) = (self.x_for_time(at), value.map(|value| self.y_for_value(value)));
            // Writing to a String cannot fail.
            match (previous, next) {
                (None, Some(y)) => (segment, left) = (format!("M{x} {y}"), x),
                (Some(_), Some(y)) if next != previous => _ = write!(segment, "H{x}V{y}"),
                (Some(_), None) => {
                    let _ = write!(paths.line, "{segment}H{x}");
                    let _ = write!(paths.area, "{segment}H{x}V{}H{left}z", self.rect.bottom());
                }
                (Some(_), Some(_)) | (None, None) => {}
            }
            previous = next;
        }
        paths
    }
}

/// A curve, and the area below it.
#[derive(Default)]
struct StepPaths {
    line: String,
    area: String,
}

fn sim_time_to_millis(at: SimTime) -> u64 {
    at.as_nanos() / 1_000_000
}

fn draw(canvas: &mut SvgCanvas, cx: &ViewContext<'_>, spec: &FigureSpec) -> DrawResult {
    let mut chart = figure_models::chart_model(cx);
    let cluster = figure_models::cluster_model(cx, LayerKind::Machines).unwrap_or_default();
    let (lang, page) = (canvas.lang, canvas.page);
    let processes = figure_models::collect_processes(cx, spec.message_lifetime());
    let is_manager: fn(ActorRole) -> bool = |role| matches!(role, ActorRole::Controllers(_));
    let leader = processes.iter().find(|process| process.is_leader && is_manager(process.role));
    let controllers = leader.or_else(|| parts::find_control_plane_process(&processes, is_manager));
    let cells: Vec<Rect> = page.with_y_and_height(page.y, 42).columns(2, 8).collect();
    if let Some((process, cell)) = controllers.zip(cells.first()) {
        let next = cluster.scaler.as_ref().and_then(|scaler| scaler.next);
        let next = next.map(|delay| {
            PictureLabel::ScalerNext.fill(lang, &[("secs", delay.as_secs().to_string())])
        });
        parts::draw_process(
            canvas,
            *cell,
            process,
            &next.map(|text| format!("HPA: {text}")).unwrap_or_default(),
        );
    }
    if let Some((customers, cell)) = cluster.customers.zip(cells.get(1)) {
        let tone = if customers.late.lost > 0 { StatusColor::Lost } else { StatusColor::Healthy };
        let lost = PictureLabel::Lost
            .fill(lang, &[("count", number_format::format_count(lang, customers.lost))]);
        canvas.open_group(tone, None);
        parts::draw_tile(canvas, *cell, tone, [&cluster.client_label, &lost]);
        canvas.close_group();
    }
    let whole = spec.whole_chart.as_ref();
    let (from, until) = whole.map_or((spec.from, spec.until), |whole| (whole.from, whole.until));
    let times = [from, sim_time_to_millis(chart.now), until];
    let mut axes = Axes { rect: Rect::new(44, 44, page.right() - 46, 0), times, top: 1 };
    for (plot, head, height) in lay_out_plots(&chart.plots, canvas.narrow) {
        let later =
            whole.and_then(|whole| whole.plots.iter().find(|other| other.subject == plot.subject));
        axes = Axes {
            rect: axes.rect.with_y_and_height(axes.rect.bottom() + head, height),
            top: plot.axis_max().max(later.map_or(0, Plot::axis_max)),
            times,
        };
        draw_plot(canvas, plot, later, axes);
    }
    let mut y = axes.rect.bottom() + 17;
    for (class, at) in [("q", from), ("m q", from.midpoint(until)), ("e q", until)] {
        canvas.draw_text(class, (axes.x_for_time(at), y), 80, &format!("{} s", at / 1_000));
    }
    let is_stopped = controllers.is_some_and(|process| !process.is_running);
    if let Some(formula) = chart.formula.as_ref().filter(|_| !is_stopped) {
        y = canvas.draw_wrapped_text("", (page.x, y + 19), page.w, &formula.to_sentence()) - 12;
    }
    // Hide the autoscaler's last decision while it is not running.
    if is_stopped || cluster.shut.is_some() {
        chart.head = cluster.head;
    }
    parts::describe_picture(Picture::Chart(Box::new(chart)), canvas.reserve_height(y + 4), lang)
}

/// The plots that are shown, each with the heights of its title and its area. More than three plots share the
/// height of three as far as they can, so that the text below the figure barely moves when one appears.
fn lay_out_plots(plots: &[Plot], is_narrow: bool) -> Vec<(&Plot, i32, i32)> {
    let mut shown: Vec<(usize, &Plot)> = plots.iter().enumerate().collect();
    shown.stable_sort_by_key(|(_, plot)| plot.rank);
    shown.truncate(PLOTS_MAX);
    shown.stable_sort_by_key(|(index, _)| *index);

    let (head, height) = if is_narrow { NARROW_HEIGHTS } else { WIDE_HEIGHTS };
    let weight = |plot: &Plot| if plot.subject.is_secondary() { 2 } else { 3 };
    let weights = shown.iter().map(|(_, plot)| weight(plot)).sum::<i32>().max(9);
    let is_crowded = shown.len() > 3;
    let lay_out = |(_, plot): (usize, _)| {
        let is_compact = if is_narrow { !has_two_title_lines(plot) } else { is_crowded };
        let share = 3 * height * weight(plot) / weights;
        (plot, if is_compact { COMPACT_TITLE_HEIGHT } else { head }, share.max(MIN_PLOT_HEIGHT))
    };
    shown.into_iter().map(lay_out).collect()
}

/// Whether a phone shows the plot's values below its name.
const fn has_two_title_lines(plot: &Plot) -> bool {
    !plot.subject.is_secondary()
}

/// Draws a plot's name and current values above `rect`.
fn draw_title(canvas: &mut SvgCanvas, plot: &Plot, rect: Rect, is_over: bool) {
    let (page, y) = (canvas.page, rect.y - 6);
    let labels = [Some(&plot.actual), plot.desired.as_ref()].into_iter().flatten();
    let label = labels.map(|curve| curve.label.as_str()).collect::<Vec<_>>().join(" · ");
    let label = if is_over { format!("▲ {label}") } else { label };
    let is_stacked = canvas.narrow && has_two_title_lines(plot);
    if is_stacked {
        canvas.draw_text("s", (page.x, y - 15), page.w, &plot.title);
    } else {
        canvas.draw_text("s", (page.x, y), page.w / 2, &plot.title);
    }

    // The losses take the usual place of the values, which move beside the name.
    let (class, at, width) = if is_stacked {
        ("c", (page.x, y), page.w)
    } else {
        ("e c", (page.right(), y), page.w / 2)
    };
    let Some(lost) = &plot.lost else { return canvas.draw_text(class, at, width, &label) };
    let beside = (page.x + text_width(&plot.title, true) + 10, if is_stacked { y - 15 } else { y });
    canvas.draw_text("c", beside, page.w / 2, &label);
    canvas.open_group(StatusColor::Lost, None);
    canvas.draw_text(&format!("s {class}"), at, width, &format!("× {}", lost.label));
    canvas.close_group();
}

/// Shades and labels the periods in which a metric has no value.
fn draw_metric_gaps(canvas: &mut SvgCanvas, plot: &Plot, axes: Axes) {
    let (rect, label) = (axes.rect, ChartLabel::NoMetrics.text(canvas.lang));
    let width = text_width(label, false);
    // The label of the target is just above its line.
    let is_rule_low =
        plot.rule.as_ref().is_some_and(|(value, _)| axes.y_for_value(*value) > rect.y + rect.h / 2);
    let baseline = if is_rule_low { rect.y + 13 } else { rect.bottom() - 4 };
    let mut free = rect.x;
    for gap in plot.metric_gaps(SimTime::from_nanos(axes.times[1] * 1_000_000)) {
        let [left, right] = [gap.from, gap.until].map(|at| axes.x_for_time(sim_time_to_millis(at)));
        if right == rect.x || gap.is_initial && right - left < width {
            continue;
        }
        canvas.draw_rect("mark", Rect { x: left, w: (right - left).max(2), ..rect });
        let x = (left.midpoint(right) - width / 2).min(rect.right() - width).max(rect.x);
        if x >= free {
            let class = if right - left < width { "m halo" } else { "m" };
            canvas.draw_text(class, (x + width / 2, baseline), width, label);
            free = x + width;
        }
    }
}

/// `later` is the same plot at the end of the time axis, if it is known.
fn draw_plot(canvas: &mut SvgCanvas, plot: &Plot, later: Option<&Plot>, axes: Axes) {
    let (rect, now) = (axes.rect, axes.x_for_time(axes.times[1]));
    let value = plot.actual.points.last().and_then(|(_, value)| *value);
    let is_over = plot.subject == PlotKind::Usage && plot.rule.as_ref().map(|rule| rule.0) < value;
    let tone = if plot.subject == PlotKind::Losses {
        StatusColor::Lost
    } else if is_over {
        StatusColor::Warning
    } else {
        StatusColor::Healthy
    };
    canvas.open_group(tone, None);
    draw_title(canvas, plot, rect, is_over);
    canvas.draw_rect("band", rect);
    canvas.draw_text(
        "e q",
        (rect.x - 4, rect.y + 11),
        40,
        &plot.format_value(canvas.lang, axes.top),
    );
    canvas.draw_text("e q", (rect.x - 4, rect.bottom()), 40, "0");
    if let Some(later) = later {
        let [from, _, until] = axes.times;
        let whole = Axes { times: [from, until, until], ..axes };
        canvas.draw_path("wire ahead-of-cursor", &whole.step_paths(&later.actual).line);
        canvas.draw_line("wire cursor", (now, rect.y), (now, rect.bottom()));
    }
    let paths = axes.step_paths(&plot.actual);
    canvas.draw_path("area", &paths.area);
    if let Some(lost) = &plot.lost {
        canvas.open_group(StatusColor::Lost, None);
        canvas.draw_path("area lost", &axes.step_paths(lost).area);
        canvas.close_group();
    }
    canvas.draw_path("pen", &paths.line);
    if let Some(value) = value {
        canvas.draw_circle("ink", (now, axes.y_for_value(value)), 4);
    }
    canvas.close_group();
    if let Some(desired) = &plot.desired {
        canvas.draw_path("gap", &axes.step_paths(desired).line);
    }
    if let Some((value, label)) = &plot.rule {
        let y = axes.y_for_value(*value);
        canvas.draw_line("gap", (rect.x, y), (rect.right(), y));
        let baseline = if y < rect.y + 18 { y + 15 } else { y - 4 };
        canvas.draw_text("e halo", (rect.right() - 4, baseline), rect.w, label);
    }
    draw_metric_gaps(canvas, plot, axes);
}
