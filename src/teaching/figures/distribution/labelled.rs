//! A distribution chart for the book: each curve has its label beside it, and the statistics are in a table.

use crate::figures::canvas::{Point, Rect, SvgCanvas, escape};
use crate::figures::player::RenderOptions;
use crate::figures::text_fit::{LINE_HEIGHT, text_width};
use crate::ui_texts::sweep_plots::SweepPlotText;
use crate::ui_texts::verdict::SweepText;
use crate::ui_texts::{Key as _, Lang};

use super::axis::Axis;
use super::{DistributionChart, SortedCurve, round_to_i32, svg};

/// The least distance between a curve and a label.
const LABEL_GAP: i32 = 14;

struct Plot<'a> {
    rect: Rect,
    axis: &'a Axis,
    curves: &'a [SortedCurve<'a>],
    /// The positions of the markers for published reference values. A label must not cover them.
    squares: Vec<Point>,
    /// The y coordinates that already have a label.
    taken: Vec<i32>,
}

impl Plot<'_> {
    fn point(&self, value: f64, share: f64) -> Point {
        (
            self.rect.x + self.axis.cell_index(value, self.rect.w),
            svg::y_for_fraction(self.rect, share),
        )
    }

    /// The x coordinate at which a curve reaches the height `y`.
    fn crossing(&self, curve: &SortedCurve<'_>, y: i32) -> i32 {
        let share = f64::from(self.rect.bottom() - y) / f64::from(self.rect.h);
        let index = usize::try_from(round_to_i32(share * curve.values.len() as f64)).unwrap_or(0);
        let value = curve.values.get(index).or(curve.values.last());
        value.map_or(self.rect.x, |value| self.point(*value as f64, share).0)
    }

    /// The first x coordinate to the right of a point at which `text` overlaps no curve or marker.
    fn free_x(&self, (x, y): Point, text: &str) -> i32 {
        let curves = self
            .curves
            .iter()
            .map(|curve| (self.crossing(curve, y + 7), self.crossing(curve, y - 7)));
        let squares = self.squares.iter().filter(|square| (square.1 - y).abs() < 12);
        let mut obstacles: Vec<_> = curves.chain(squares.map(|(x, _)| (x - 4, *x))).collect();
        obstacles.sort_unstable();
        obstacles.into_iter().fold(x + LABEL_GAP, |x, (left, right)| {
            if left < x + text_width(text, false) { x.max(right + LABEL_GAP) } else { x }
        })
    }

    /// The point of a curve that is far from the other curves, and has room for the label nearby.
    fn label_anchor(&self, curve: &SortedCurve<'_>, right: i32) -> Option<Point> {
        let rows = (self.rect.y + 30..self.rect.bottom() - 10).step_by(4);
        let rows = rows.filter(|y| self.taken.iter().all(|taken| (taken - y).abs() > LINE_HEIGHT));
        rows.map(|y| (self.crossing(curve, y), y)).min_by_key(|&(x, y)| {
            let start = self.free_x((x, y), curve.label);
            let overflow = (start + text_width(curve.label, false) - right).max(0);
            let close = self.curves.iter().filter(|other| (self.crossing(other, y) - x).abs() < 5);
            (overflow, close.count(), start - x)
        })
    }

    fn draw_label(&mut self, canvas: &mut SvgCanvas, anchor: Point, number: usize, text: &str) {
        let (x, y, colour) = (self.free_x(anchor, text), anchor.1, svg::colour_class(number));
        canvas.draw_line(&format!("given {colour}"), anchor, (x - 3, y));
        canvas.draw_text(&format!("dot {colour}"), (x, y + 4), canvas.page.right() - x, text);
        self.taken.push(y);
    }

    /// The ends of a curve's widest flat section. The tail is excluded, because a gap there only means that
    /// there are few samples.
    fn widest_step(&self, curve: &SortedCurve<'_>) -> Option<[Point; 2]> {
        let count = curve.values.len();
        let pairs = curve.values.iter().zip(curve.values.iter().skip(1)).zip(1..count * 4 / 5);
        let steps = pairs.map(|((from, to), below)| {
            [from, to].map(|value| self.point(*value as f64, below as f64 / count as f64))
        });
        steps.max_by_key(|[from, to]| to.0 - from.0)
    }
}

/// Renders one chart as SVG. `source` is the label of the published reference values. `step` is the index of
/// a curve and a note to show at its widest flat section.
pub fn render_labelled_svg(
    chart: &DistributionChart,
    source: &str,
    step: Option<(usize, &str)>,
    narrow: bool,
    lang: Lang,
) -> String {
    let mut canvas = SvgCanvas::new(RenderOptions { lang, narrow, reserved_height: 0 }, Vec::new());
    let (page, curves) = (canvas.page, chart.sorted_curves());
    let Some(axis) = &chart.build_axis(&curves) else { return String::new() };
    let rect = Rect::new(page.x + 42, 34, page.w - 52, 260);
    let mut plot = Plot { rect, axis, curves: &curves, squares: Vec::new(), taken: Vec::new() };
    canvas.draw_text("", (page.x, 16), page.w / 2, SweepPlotText::Share.text(lang));
    canvas.draw_text(
        "m",
        (page.center_x(), rect.bottom() + 38),
        page.w,
        &chart.heading(Some(axis), lang),
    );
    svg::draw_grid(&mut canvas, chart, axis, rect);
    if !chart.references.is_empty() {
        let x = rect.right() - text_width(source, false).min(page.w / 3);
        svg::draw_square(&mut canvas, "rule", (x - 10, 12));
        canvas.draw_text("q", (x, 16), page.w / 3, source);
    }
    for reference in &chart.references {
        for (percent, value) in reference.points() {
            let point = plot.point(value, percent / 100.0);
            svg::draw_square(&mut canvas, &svg::reference_colour(reference), point);
            plot.squares.push(point);
        }
    }
    if let Some((number, note)) = step
        && let Some([from, to]) = curves.get(number).and_then(|curve| plot.widest_step(curve))
    {
        canvas.draw_line(&format!("step {}", svg::colour_class(number)), from, to);
        plot.draw_label(&mut canvas, to, number, note);
    }
    for (number, curve) in curves.iter().enumerate() {
        svg::draw_curve(&mut canvas, (number, curve), axis, rect);
        if let Some(anchor) = plot.label_anchor(curve, page.right()) {
            plot.draw_label(&mut canvas, anchor, number, curve.label);
        }
    }
    svg::finish_document(
        canvas,
        rect.bottom() + 46,
        &chart.title,
        SweepPlotText::HowToRead.text(lang),
    )
}

/// Renders an HTML table of each curve's simulated quantiles, followed by the published quantiles.
pub fn render_quantile_table(chart: &DistributionChart, lang: Lang) -> String {
    let mut table = format!(
        "<table><tr><td></td><th>{}</th><th>p90</th><th>p99</th></tr>",
        SweepText::Median.text(lang)
    );
    let mut add_row = |label: &str, values: [Option<f64>; 3]| {
        let cells = values
            .map(|value| value.map(|value| chart.format_value(value, lang)).unwrap_or_default());
        table.extend([
            "<tr><th scope=\"row\">",
            &escape(label),
            "</th><td>",
            &cells.join("</td><td>"),
            "</td></tr>",
        ]);
    };
    for (number, curve) in chart.sorted_curves().iter().enumerate() {
        let Some(stats) = &curve.stats else { continue };
        add_row(curve.label, [stats.median, stats.p90, stats.p99].map(Some));
        for reference in chart.references.iter().filter(|curve| curve.colour_index == Some(number))
        {
            add_row(
                &reference.label,
                [50.0, 90.0, 99.0].map(|percent| reference.quantile(percent)),
            );
        }
    }
    table + "</table>"
}
