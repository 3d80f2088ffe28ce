//! Renders cumulative curves as a standalone SVG, in the colours of the book's figures.

use std::fmt::Write as _;

use crate::ui_texts::sweep_plots::SweepPlotText;
use crate::ui_texts::{Key as _, Lang};

use super::axis::Axis;
use super::{DistributionChart, ReferenceCurve, SortedCurve, round_to_i32};
use crate::figures::canvas::{Point, Rect, SvgCanvas, escape};
use crate::figures::player::RenderOptions;
use crate::figures::text_fit::{LINE_HEIGHT, pixel_wrapper, text_width};

/// The prefix of every generated document.
pub const SVG_SIGNATURE: &str = "<svg class=\"prova-plot\"";

const PLOT_HEIGHT: i32 = 240;
const LEGEND_SAMPLE_WIDTH: i32 = 44;

/// Curve colours for light and dark backgrounds.
const COLOURS: [[&str; 2]; 6] = [
    ["#0067a3", "#6cc0f0"],
    ["#a85a00", "#f7b955"],
    ["#00775a", "#5fd3a9"],
    ["#a1349b", "#f0a0e8"],
    ["#6f42b5", "#c3a6f7"],
    ["#1d2730", "#e3e9ef"],
];
/// Dash patterns distinguish curves without colour. With six colours they give thirty line styles.
const DASHES: [&str; 5] = ["none", "9 4", "2 3", "10 3 2 3", "5 5"];

/// Stacks the charts vertically. `narrow` selects the phone layout.
pub fn render_svg(title: &str, charts: &[DistributionChart], narrow: bool, lang: Lang) -> String {
    let mut canvas = SvgCanvas::new(RenderOptions { lang, narrow, reserved_height: 0 }, Vec::new());
    let page = canvas.page.inset(10);
    let mut y = canvas.draw_wrapped_text("s", (page.x, 24), page.w * 7 / 8, title);
    let mut sentences = vec![SweepPlotText::HowToRead.text(lang).to_owned()];
    for chart in charts {
        y = draw_panel(&mut canvas, chart, page.with_y_and_height(y + 10, 0), &mut sentences);
    }
    finish_document(canvas, y, title, &sentences.join(" "))
}

pub(super) fn finish_document(canvas: SvgCanvas, h: i32, title: &str, description: &str) -> String {
    let (w, lang) = (canvas.page.w + 4, canvas.lang);
    format!(
        "{SVG_SIGNATURE} xmlns=\"http://www.w3.org/2000/svg\" width=\"{w}\" height=\"{h}\" \
         viewBox=\"0 0 {w} {h}\" role=\"img\" lang=\"{}\">\n<title>{}</title>\n<desc>{}</desc>\n\
         <style>{}</style>\n<rect class=\"ground\" width=\"{w}\" height=\"{h}\"/>\n{}\n</svg>\n",
        if lang == Lang::Tr { "tr" } else { "en" },
        escape(title),
        escape(description),
        build_stylesheet(),
        canvas.into_elements(),
    )
}

/// Builds the stylesheet. It avoids CSS custom properties, which converters such as librsvg do not support.
fn build_stylesheet() -> String {
    let rule = |selector: &str, body: &str| format!(".prova-plot {selector}{{{body}}}");
    let theme = |dark: usize, [background, grid, wire, text, quiet]: [&str; 5]| {
        let mut rules = vec![
            rule(".ground", &format!("fill:{background}")),
            rule("text", &format!("fill:{text}")),
            rule("text.q", &format!("fill:{quiet}")),
            rule(".grid", &format!("stroke:{grid}")),
            rule(".rule", &format!("stroke:{wire}")),
        ];
        for (number, colour) in COLOURS.iter().filter_map(|pair| pair.get(dark)).enumerate() {
            rules.push(rule(&format!(".c{number}"), &format!("stroke:{colour}")));
            rules.push(rule(&format!(".dot.c{number}"), &format!("fill:{colour}")));
        }
        rules.concat()
    };
    let dash =
        |(number, dashes)| rule(&format!(".d{number}"), &format!("stroke-dasharray:{dashes}"));
    [
        rule("text", "font-size:13px;font-family:system-ui,'Segoe UI','DejaVu Sans',sans-serif"),
        rule(".s", "font-weight:700"),
        rule(".m", "text-anchor:middle"),
        rule(".e", "text-anchor:end"),
        rule("path", "fill:none;stroke-linejoin:round"),
        rule(".curve", "stroke-width:2"),
        rule(".given", "stroke-opacity:.55"),
        rule(".mark", "stroke-width:1.5"),
        DASHES.iter().enumerate().skip(1).map(dash).collect(),
        theme(0, ["#fff", "#e3eaf1", "#7d8b98", "#1d2730", "#4d5b68"]),
        "@media screen and (prefers-color-scheme:dark){".to_owned(),
        theme(1, ["#0e1318", "#1f2b38", "#6c7d8e", "#e3e9ef", "#a6b3c0"]),
        "}".to_owned(),
    ]
    .concat()
}

/// Draws a chart with its legend and appends its description to `sentences`. Returns the next baseline.
fn draw_panel(
    canvas: &mut SvgCanvas,
    chart: &DistributionChart,
    page: Rect,
    sentences: &mut Vec<String>,
) -> i32 {
    let (lang, curves) = (canvas.lang, chart.sorted_curves());
    let axis = chart.build_axis(&curves);
    let heading = chart.heading(axis.as_ref(), lang);
    let mut y = canvas.draw_wrapped_text("", (page.x, page.y), page.w, &heading);
    sentences.push(format!("{heading}."));
    if let Some(axis) = &axis {
        canvas.draw_text("q", (page.x, y), page.w, SweepPlotText::Share.text(lang));
        let rect = Rect::new(page.x + 44, y + 16, page.w - 68, PLOT_HEIGHT);
        draw_grid(canvas, chart, axis, rect);
        chart.references.iter().for_each(|reference| draw_reference(canvas, reference, axis, rect));
        for (number, curve) in curves.iter().enumerate() {
            draw_curve(canvas, (number, curve), axis, rect);
        }
        y = rect.bottom() + 42;
    }
    let mut entry = |canvas: &mut SvgCanvas, y: &mut i32, parts: Vec<String>| {
        let available_width = page.w - LEGEND_SAMPLE_WIDTH;
        for line in pixel_wrapper(available_width).join(&parts, " · ") {
            *y = canvas.draw_wrapped_text(
                "",
                (page.x + LEGEND_SAMPLE_WIDTH, *y),
                available_width,
                &line,
            );
        }
        *y += LINE_HEIGHT / 4;
        sentences.push(format!("{}.", parts.join(", ")));
    };
    for (number, curve) in curves.iter().enumerate() {
        canvas.draw_line(
            &line_class(number),
            (page.x, y - 4),
            (page.x + LEGEND_SAMPLE_WIDTH - 8, y - 4),
        );
        entry(canvas, &mut y, chart.legend(curve, lang));
    }
    for reference in &chart.references {
        let class = reference_colour(reference);
        canvas.draw_line(
            &format!("given {class}"),
            (page.x, y - 4),
            (page.x + LEGEND_SAMPLE_WIDTH - 8, y - 4),
        );
        draw_square(canvas, &class, (page.x + LEGEND_SAMPLE_WIDTH / 2 - 4, y - 4));
        entry(canvas, &mut y, chart.reference_legend(reference, lang));
    }
    y
}

pub(super) fn colour_class(number: usize) -> String {
    format!("c{}", number % COLOURS.len())
}

pub(super) fn reference_colour(reference: &ReferenceCurve) -> String {
    reference.colour_index.map_or_else(|| "rule".to_owned(), colour_class)
}

fn line_class(number: usize) -> String {
    format!("curve {} d{}", colour_class(number), number % DASHES.len())
}

pub(super) fn y_for_fraction(rect: Rect, share: f64) -> i32 {
    rect.bottom() - round_to_i32(share * f64::from(rect.h))
}

pub(super) fn draw_grid(
    canvas: &mut SvgCanvas,
    chart: &DistributionChart,
    axis: &Axis,
    rect: Rect,
) {
    let mut free = i32::MIN;
    for tick in &axis.ticks {
        let (x, label) =
            (rect.x + axis.cell_index(*tick, rect.w), chart.format_value(*tick, canvas.lang));
        canvas.draw_path("grid", &format!("M{x} {}V{}", rect.y, rect.bottom() + 4));
        let half = text_width(&label, false) / 2;
        let middle = x.min(canvas.page.right() - half);
        if middle - half >= free {
            canvas.draw_text("m q", (middle, rect.bottom() + 18), 2 * half + 2, &label);
            free = middle + half + 6;
        }
    }
    for percent in [0, 25, 50, 75, 90, 100] {
        let y = y_for_fraction(rect, f64::from(percent) / 100.0);
        canvas.draw_path(
            if percent == 0 { "rule" } else { "grid" },
            &format!("M{} {y}H{}", rect.x, rect.right()),
        );
        let label = SweepPlotText::Percent.fill(canvas.lang, &[("percent", percent.to_string())]);
        canvas.draw_text("e q", (rect.x - 6, y + 4), 44, &label);
    }
}

/// Draws a cumulative curve with at most one step per pixel, and marks the median and p90 with dots.
pub(super) fn draw_curve(
    canvas: &mut SvgCanvas,
    (number, curve): (usize, &SortedCurve<'_>),
    axis: &Axis,
    rect: Rect,
) {
    let Some(shape) = &curve.stats else { return };
    let (first, last) = (axis.cell_index(shape.min, rect.w), axis.cell_index(shape.max, rect.w));
    // Relative steps are a third shorter, which keeps the pages with a plot below their size limit.
    let (mut x, mut y) = (first, rect.bottom());
    let mut path = format!("M{} {y}", rect.x + first);
    for cell in first..=last {
        let next = y_for_fraction(rect, curve.cumulative_fraction(axis, cell, rect.w));
        if next != y {
            // Writing to a String cannot fail.
            let _ = write!(path, "h{}v{}", cell - x, next - y);
            (x, y) = (cell, next);
        }
    }
    canvas.draw_path(&line_class(number), &format!("{path}H{}", rect.x + last));
    for (share, value) in [(0.5, shape.median), (0.9, shape.p90)] {
        let point = (rect.x + axis.cell_index(value, rect.w), y_for_fraction(rect, share));
        canvas.draw_circle(&format!("dot {}", colour_class(number)), point, 3);
    }
}

/// Draws a reference distribution's quantiles as squares. The connecting line is faint because it is not
/// measured data.
fn draw_reference(canvas: &mut SvgCanvas, reference: &ReferenceCurve, axis: &Axis, rect: Rect) {
    let point = |(percent, value)| {
        (rect.x + axis.cell_index(value, rect.w), y_for_fraction(rect, percent / 100.0))
    };
    let (points, class) =
        (reference.points().map(point).collect::<Vec<_>>(), reference_colour(reference));
    let path: Vec<String> = points.iter().map(|(x, y)| format!("{x} {y}")).collect();
    if !path.is_empty() {
        canvas.draw_path(&format!("given {class}"), &format!("M{}", path.join("L")));
    }
    points.into_iter().for_each(|point| draw_square(canvas, &class, point));
}

pub(super) fn draw_square(canvas: &mut SvgCanvas, colour: &str, (x, y): Point) {
    canvas.draw_path(&format!("mark {colour}"), &format!("M{} {}h8v8h-8z", x - 4, y - 4));
}
