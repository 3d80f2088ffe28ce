//! The chart of an autoscaler: the load, its metric against the target, the pods, and its formula.

use std::fmt::Write as _;

use crate::cluster::ActorRole;
use crate::dashboard::picture::{LayerKind, Picture, Plot, PlotKind, StepCurve};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::kernel::SimTime;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::{Canvas, Rect, Tone, share};
use super::{Drawn, Kind, Spec, parts};

pub(super) const KIND: Kind = Kind {
    name: "chart",
    view: "metrics",
    fits: |plan| plan.by_hand.is_none() && plan.cluster.nodes.len() <= 10,
    draw,
};

/// The height of a plot, and the most plots.
const PLOT: i32 = 68;
const PLOTS_MAX: usize = 4;

/// The place of a plot, and what its edges stand for.
#[derive(Clone, Copy)]
struct Axes {
    place: Rect,
    /// The first, the present and the last time \[ms\].
    times: [u64; 3],
    top: u64,
}

impl Axes {
    fn x(self, millis: u64) -> i32 {
        let [from, _, until] = self.times;
        self.place.x + share(self.place.w, millis.saturating_sub(from), until - from)
    }

    fn y(self, value: u64) -> i32 {
        self.place.bottom() - share(self.place.h, value, self.top)
    }

    /// A curve as a path of steps, from the left edge to the present.
    fn steps(self, curve: &StepCurve) -> String {
        let [from, now, _] = self.times;
        let mut y = self.y(curve.value_at(SimTime::from_nanos(from * 1_000_000)).unwrap_or(0));
        let mut path = format!("M{} {y}", self.place.x);
        for (at, value) in curve.points.iter().filter(|(at, _)| millis(*at) > from) {
            let next = value.map_or(y, |value| self.y(value));
            if next != y {
                // Writing to a String cannot fail.
                let _ = write!(path, "H{}V{next}", self.x(millis(*at)));
            }
            y = next;
        }
        format!("{path}H{}", self.x(now))
    }
}

fn millis(at: SimTime) -> u64 {
    at.as_nanos() / 1_000_000
}

fn draw(canvas: &mut Canvas, scene: &ViewContext<'_>, spec: &Spec) -> Drawn {
    let mut chart = figure_models::chart_model(scene);
    let cluster = figure_models::cluster_model(scene, LayerKind::Machines).unwrap_or_default();
    let (lang, page) = (canvas.lang, canvas.page);
    let all = figure_models::processes(scene, spec.trail());
    let controllers =
        parts::of_control_plane(&all, |role| matches!(role, ActorRole::Controllers(_)));
    let cells: Vec<Rect> = page.row(page.y, 42).columns(2, 8).collect();
    if let Some((own, cell)) = controllers.zip(cells.first()) {
        let next = cluster.scaler.as_ref().and_then(|own| own.next);
        let next =
            next.map(|own| Label::ScalerNext.fill(lang, &[("secs", own.as_secs().to_string())]));
        parts::process(
            canvas,
            *cell,
            own,
            &next.map(|own| format!("HPA: {own}")).unwrap_or_default(),
        );
    }
    if let Some((customers, cell)) = cluster.customers.zip(cells.get(1)) {
        let tone = if customers.late.lost > 0 { Tone::Lost } else { Tone::Well };
        let lost = Label::Lost.fill(lang, &[("count", number_format::count(lang, customers.lost))]);
        canvas.open(tone, None);
        parts::tile(canvas, *cell, tone, [Label::Customers.text(lang), &lost]);
        canvas.close();
    }
    let times = [spec.from, millis(chart.now), spec.until];
    let mut axes = Axes { place: Rect::new(44, 44, page.right() - 46, 0), times, top: 1 };
    for own in chart.plots.iter().take(PLOTS_MAX) {
        let head = if canvas.narrow { 50 } else { 34 };
        axes = Axes {
            place: axes.place.row(axes.place.bottom() + head, PLOT),
            top: own.axis_max(),
            times,
        };
        plot(canvas, own, axes);
    }
    let mut y = axes.place.bottom() + 17;
    for (class, at) in
        [("q", spec.from), ("m q", spec.from.midpoint(spec.until)), ("e q", spec.until)]
    {
        canvas.text(class, (axes.x(at), y), 80, &format!("{} s", at / 1_000));
    }
    let is_stopped = controllers.is_some_and(|own| !own.is_running);
    if let Some(formula) = chart.formula.as_ref().filter(|_| !is_stopped) {
        y = canvas.lines("", (page.x, y + 24), page.w, &formula.to_sentence()) - 12;
    }
    // The autoscaler's last decision is no news when nobody decides any more.
    if is_stopped || cluster.shut.is_some() {
        chart.head = cluster.head;
    }
    parts::described(Picture::Chart(Box::new(chart)), canvas.reserve(y + 4), lang)
}

fn plot(canvas: &mut Canvas, plot: &Plot, axes: Axes) {
    let (place, page, now) = (axes.place, canvas.page, axes.x(axes.times[1]));
    let value = plot.actual.points.last().and_then(|(_, value)| *value);
    let is_over = plot.subject == PlotKind::Usage && plot.rule.as_ref().map(|own| own.0) < value;
    let tone = match plot.subject {
        PlotKind::Losses => Tone::Lost,
        PlotKind::Requests | PlotKind::Usage | PlotKind::Pods if is_over => Tone::Warning,
        PlotKind::Requests | PlotKind::Usage | PlotKind::Pods => Tone::Well,
    };
    let labels = [Some(&plot.actual), plot.desired.as_ref()].into_iter().flatten();
    let label = labels.map(|own| own.label.as_str()).collect::<Vec<_>>().join(" · ");
    let label = if is_over { format!("▲ {label}") } else { label };
    canvas.open(tone, None);
    if canvas.narrow {
        canvas.text("s", (page.x, place.y - 26), page.w, &plot.title);
        canvas.text("c", (page.x, place.y - 10), page.w, &label);
    } else {
        canvas.text("s", (page.x, place.y - 10), page.w / 2, &plot.title);
        canvas.text("e c", (page.right(), place.y - 10), page.w / 2, &label);
    }
    canvas.rect("band", place);
    canvas.text(
        "e q",
        (place.x - 4, place.y + 11),
        40,
        &plot.unit.format_value(canvas.lang, axes.top),
    );
    canvas.text("e q", (place.x - 4, place.bottom()), 40, "0");
    let steps = axes.steps(&plot.actual);
    canvas.path("area", &format!("{steps}V{}H{}z", place.bottom(), place.x));
    canvas.path("pen", &steps);
    canvas.circle("ink", (now, axes.y(value.unwrap_or(0))), 4);
    canvas.close();
    if let Some(wanted) = &plot.desired {
        canvas.path("gap", &axes.steps(wanted));
    }
    if let Some((value, label)) = &plot.rule {
        let y = axes.y(*value);
        canvas.line("gap", (place.x, y), (place.right(), y));
        let baseline = if y < place.y + 18 { y + 15 } else { y - 4 };
        canvas.text("e halo", (place.right() - 4, baseline), place.w, label);
    }
}
