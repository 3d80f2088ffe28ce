//! The autoscaler chart, which shows the load, the current and target metric values, the pods, and the
//! scaling formula.

use std::fmt::Write as _;

use crate::cluster::ActorRole;
use crate::dashboard::picture::{LayerKind, Picture, Plot, PlotKind, StepCurve};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::kernel::SimTime;
use crate::narration::number_format;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::{Rect, StatusColor, SvgCanvas, scale_length, to_i32};
use super::{DrawResult, FigureKind, FigureSpec, parts};

pub(super) const KIND: FigureKind = FigureKind {
    name: "chart",
    view: "metrics",
    fits: |plan| plan.manual_deployment.is_none() && plan.cluster.nodes.len() <= 10,
    draw,
};

const PLOTS_MAX: usize = 4;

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
    // The total height is fixed, so adding a fourth plot reduces the height of each plot.
    let (head, total) = if canvas.narrow { (39, 132) } else { (28, 204) };
    let height = total / to_i32(chart.plots.len().clamp(3, PLOTS_MAX));
    for plot in chart.plots.iter().take(PLOTS_MAX) {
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

/// `later` is the same plot at the end of the time axis, if it is known.
fn draw_plot(canvas: &mut SvgCanvas, plot: &Plot, later: Option<&Plot>, axes: Axes) {
    let (rect, page, now) = (axes.rect, canvas.page, axes.x_for_time(axes.times[1]));
    let value = plot.actual.points.last().and_then(|(_, value)| *value);
    let is_over = plot.subject == PlotKind::Usage && plot.rule.as_ref().map(|rule| rule.0) < value;
    let tone = match plot.subject {
        PlotKind::Losses => StatusColor::Lost,
        PlotKind::Requests | PlotKind::Usage | PlotKind::Pods if is_over => StatusColor::Warning,
        PlotKind::Requests | PlotKind::Usage | PlotKind::Pods => StatusColor::Healthy,
    };
    let labels = [Some(&plot.actual), plot.desired.as_ref()].into_iter().flatten();
    let label = labels.map(|curve| curve.label.as_str()).collect::<Vec<_>>().join(" · ");
    let label = if is_over { format!("▲ {label}") } else { label };
    canvas.open_group(tone, None);
    if canvas.narrow {
        canvas.draw_text("s", (page.x, rect.y - 21), page.w, &plot.title);
        canvas.draw_text("c", (page.x, rect.y - 6), page.w, &label);
    } else {
        canvas.draw_text("s", (page.x, rect.y - 6), page.w / 2, &plot.title);
        canvas.draw_text("e c", (page.right(), rect.y - 6), page.w / 2, &label);
    }
    canvas.draw_rect("band", rect);
    canvas.draw_text(
        "e q",
        (rect.x - 4, rect.y + 11),
        40,
        &plot.unit.format_value(canvas.lang, axes.top),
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
}
