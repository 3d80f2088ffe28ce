//! Cumulative curves as an SVG document that needs no other file, in the colours of the book's figures.

use std::fmt::Write as _;

use crate::texts::sweep_plots::Plots;
use crate::texts::{Key as _, Lang};

use super::axis::Axis;
use super::{Chart, Reference, Sorted, packed, rounded};
use crate::figures::canvas::{Canvas, Point, Rect, escape};
use crate::figures::player::View;
use crate::figures::text_fit::{LINE, width};

/// How every document begins.
pub const SVG_SIGNATURE: &str = "<svg class=\"prova-plot\"";

const PLOT_HEIGHT: i32 = 240;
/// The room of a line's sample in the legend.
const SAMPLE: i32 = 44;

/// The colours of curves on a light and on a dark ground.
const COLOURS: [[&str; 2]; 6] = [
    ["#0067a3", "#6cc0f0"],
    ["#a85a00", "#f7b955"],
    ["#00775a", "#5fd3a9"],
    ["#b0102c", "#ff8078"],
    ["#6f42b5", "#c3a6f7"],
    ["#1d2730", "#e3e9ef"],
];
/// Curves differ without colour too. Five patterns and six colours give thirty kinds of line.
const DASHES: [&str; 5] = ["none", "9 4", "2 3", "10 3 2 3", "5 5"];

/// The charts below each other; `narrow` is the layout for a phone.
#[must_use]
pub fn svg(title: &str, charts: &[Chart], narrow: bool, lang: Lang) -> String {
    let mut canvas = Canvas::new(View { lang, narrow, room: 0 }, Vec::new());
    let page = canvas.page.inset(10);
    let mut y = canvas.lines("s", (page.x, 24), page.w * 7 / 8, title);
    let mut sentences = vec![Plots::HowToRead.text(lang).to_owned()];
    for chart in charts {
        y = panel(&mut canvas, chart, page.row(y + 10, 0), &mut sentences);
    }
    let (w, h) = (canvas.page.w + 4, y);
    format!(
        "{SVG_SIGNATURE} xmlns=\"http://www.w3.org/2000/svg\" width=\"{w}\" height=\"{h}\" \
         viewBox=\"0 0 {w} {h}\" role=\"img\" lang=\"{}\">\n<title>{}</title>\n<desc>{}</desc>\n\
         <style>{}</style>\n<rect class=\"ground\" width=\"{w}\" height=\"{h}\"/>\n{}\n</svg>\n",
        if lang == Lang::Tr { "tr" } else { "en" },
        escape(title),
        escape(&sentences.join(" ")),
        style(),
        canvas.into_elements(),
    )
}

/// Plain rules, since converters such as librsvg know no custom properties.
fn style() -> String {
    let rule = |selector: &str, body: &str| format!(".prova-plot {selector}{{{body}}}");
    let theme = |dark: usize, [ground, grid, wire, text, quiet]: [&str; 5]| {
        let mut rules = vec![
            rule(".ground", &format!("fill:{ground}")),
            rule("text", &format!("fill:{text}")),
            rule("text.q", &format!("fill:{quiet}")),
            rule(".grid", &format!("stroke:{grid}")),
            rule(".rule", &format!("stroke:{wire}")),
        ];
        for (number, colour) in COLOURS.iter().filter_map(|own| own.get(dark)).enumerate() {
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
        DASHES.iter().enumerate().map(dash).collect(),
        theme(0, ["#fff", "#e3eaf1", "#7d8b98", "#1d2730", "#4d5b68"]),
        "@media screen and (prefers-color-scheme:dark){".to_owned(),
        theme(1, ["#0e1318", "#1f2b38", "#6c7d8e", "#e3e9ef", "#a6b3c0"]),
        "}".to_owned(),
    ]
    .concat()
}

/// Draws one chart with its legend, and adds its content in words; gives the baseline after it.
fn panel(canvas: &mut Canvas, chart: &Chart, page: Rect, sentences: &mut Vec<String>) -> i32 {
    let (lang, curves) = (canvas.lang, chart.sorted());
    let axis = chart.axis(&curves);
    let heading = chart.heading(axis.as_ref(), lang);
    let mut y = canvas.lines("", (page.x, page.y), page.w, &heading);
    sentences.push(format!("{heading}."));
    if let Some(axis) = &axis {
        canvas.text("q", (page.x, y), page.w, Plots::Share.text(lang));
        let place = Rect::new(page.x + 44, y + 16, page.w - 68, PLOT_HEIGHT);
        grid(canvas, chart, axis, place);
        chart.references.iter().for_each(|own| reference(canvas, own, axis, place));
        for (number, own) in curves.iter().enumerate() {
            curve(canvas, (number, own), axis, place);
        }
        y = place.bottom() + 42;
    }
    let mut entry = |canvas: &mut Canvas, y: &mut i32, parts: Vec<String>| {
        let room = page.w - SAMPLE;
        for line in packed(&parts, " · ", |line| width(line, false) <= room) {
            *y = canvas.lines("", (page.x + SAMPLE, *y), room, &line);
        }
        *y += LINE / 4;
        sentences.push(format!("{}.", parts.join(", ")));
    };
    for (number, own) in curves.iter().enumerate() {
        canvas.line(&line_class(number), (page.x, y - 4), (page.x + SAMPLE - 8, y - 4));
        entry(canvas, &mut y, chart.legend(own, lang));
    }
    for own in &chart.references {
        let class = reference_colour(own);
        canvas.line(&format!("given {class}"), (page.x, y - 4), (page.x + SAMPLE - 8, y - 4));
        square(canvas, &class, (page.x + SAMPLE / 2 - 4, y - 4));
        entry(canvas, &mut y, chart.reference_legend(own, lang));
    }
    y
}

fn colour(number: usize) -> String {
    format!("c{}", number % COLOURS.len())
}

fn reference_colour(reference: &Reference) -> String {
    reference.beside.map_or_else(|| "rule".to_owned(), colour)
}

fn line_class(number: usize) -> String {
    format!("curve {} d{}", colour(number), number % DASHES.len())
}

fn height(place: Rect, share: f64) -> i32 {
    place.bottom() - rounded(share * f64::from(place.h))
}

fn grid(canvas: &mut Canvas, chart: &Chart, axis: &Axis, place: Rect) {
    let mut free = i32::MIN;
    for tick in &axis.ticks {
        let (x, label) = (place.x + axis.cell(*tick, place.w), chart.words(*tick, canvas.lang));
        canvas.line("grid", (x, place.y), (x, place.bottom() + 4));
        let half = width(&label, false) / 2;
        let middle = x.min(canvas.page.right() - half);
        if middle - half >= free {
            canvas.text("m q", (middle, place.bottom() + 18), 2 * half + 2, &label);
            free = middle + half + 6;
        }
    }
    for percent in [0, 25, 50, 75, 90, 100] {
        let y = height(place, f64::from(percent) / 100.0);
        canvas.line(if percent == 0 { "rule" } else { "grid" }, (place.x, y), (place.right(), y));
        let label = Plots::Percent.fill(canvas.lang, &[("percent", percent.to_string())]);
        canvas.text("e q", (place.x - 6, y + 4), 44, &label);
    }
}

/// At most one step per pixel, however many values there are; dots at the median and at p90.
fn curve(canvas: &mut Canvas, (number, curve): (usize, &Sorted<'_>), axis: &Axis, place: Rect) {
    let Some(shape) = &curve.shape else { return };
    let (first, last) = (axis.cell(shape.min, place.w), axis.cell(shape.max, place.w));
    let mut y = place.bottom();
    let mut path = format!("M{} {y}", place.x + first);
    for cell in first..=last {
        let next = height(place, curve.share(axis, cell, place.w));
        if next != y {
            // Writing to a String cannot fail.
            let _ = write!(path, "H{}V{next}", place.x + cell);
            y = next;
        }
    }
    canvas.path(&line_class(number), &format!("{path}H{}", place.x + last));
    for (share, value) in [(0.5, shape.median), (0.9, shape.p90)] {
        let point = (place.x + axis.cell(value, place.w), height(place, share));
        canvas.circle(&format!("dot {}", colour(number)), point, 3);
    }
}

/// Only the squares are data, so the line between them is faint.
fn reference(canvas: &mut Canvas, reference: &Reference, axis: &Axis, place: Rect) {
    let point =
        |(percent, value)| (place.x + axis.cell(value, place.w), height(place, percent / 100.0));
    let (points, class) =
        (reference.points().map(point).collect::<Vec<_>>(), reference_colour(reference));
    let path: Vec<String> = points.iter().map(|(x, y)| format!("{x} {y}")).collect();
    if !path.is_empty() {
        canvas.path(&format!("given {class}"), &format!("M{}", path.join("L")));
    }
    points.into_iter().for_each(|own| square(canvas, &class, own));
}

fn square(canvas: &mut Canvas, colour: &str, (x, y): Point) {
    canvas.path(&format!("mark {colour}"), &format!("M{} {}h8v8h-8z", x - 4, y - 4));
}
