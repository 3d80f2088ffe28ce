//! Cumulative curves and histograms as lines of text over one axis. Nothing depends on colour.

use unicode_width::UnicodeWidthStr as _;

use crate::ui_texts::escaping::escape_unprintable;
use crate::ui_texts::sweep_plots::SweepPlotText;
use crate::ui_texts::{Key as _, Lang, WordWrapper};

use super::axis::Axis;
use super::{DistributionChart, SortedCurve, round_to_i32};

/// The width of the margin to the left of the axis, in terminal columns.
const GUTTER: usize = 7;
const WIDTH_RANGE: (usize, usize) = (20, 120);
const CURVE_MARKERS: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
/// The marker that is drawn over the curves.
const SQUARE: char = '■';

struct Glyphs {
    curve: char,
    guide: char,
    /// The frame characters: left edge, labelled left edge, corner, axis line and tick.
    frame: [char; 5],
    pointer: char,
    /// The bar characters from empty to full, in steps of one eighth.
    bars: [char; 9],
    separator: &'static str,
}

const UNICODE: Glyphs = Glyphs {
    curve: '●',
    guide: '·',
    frame: ['│', '┤', '└', '─', '┬'],
    pointer: '▲',
    bars: [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'],
    separator: " · ",
};

const ASCII: Glyphs = Glyphs {
    curve: 'o',
    guide: '.',
    frame: ['|', '+', '+', '-', '+'],
    pointer: '^',
    bars: [' ', '.', '.', '.', ':', ':', ':', '#', '#'],
    separator: ", ",
};

/// One row of characters in a terminal plot.
#[derive(Clone)]
struct CellRow(Vec<char>);

impl CellRow {
    fn new(last: i32, fill: char) -> CellRow {
        CellRow((0..=last).map(|_| fill).collect())
    }

    fn cell_mut(&mut self, cell: i32) -> Option<&mut char> {
        self.0.get_mut(usize::try_from(cell).ok()?)
    }

    /// Writes a label if it fits with a space on each side. Returns whether it was written.
    fn try_write_label(&mut self, first: i32, text: &str) -> bool {
        let Ok(first) = usize::try_from(first) else { return false };
        let end = first + text.chars().count();
        let mut around = self.0.iter().take(end + 1).skip(first.saturating_sub(1));
        let fits = end <= self.0.len() && around.all(|ch| *ch == ' ');
        if fits {
            self.0.splice(first..end, text.chars());
        }
        fits
    }

    fn format_line(&self, label: &str, edge: char) -> String {
        let cells: String = self.0.iter().collect();
        format!("{label:>room$}{edge}{cells}", room = GUTTER - 1).trim_end().to_owned()
    }
}

struct TextPlot<'a> {
    chart: &'a DistributionChart,
    axis: &'a Axis,
    glyphs: &'a Glyphs,
    last: i32,
    lang: Lang,
}

/// The lines of a chart, at most `width` columns wide.
pub fn render_terminal(
    chart: &DistributionChart,
    width: usize,
    ascii: bool,
    lang: Lang,
) -> Vec<String> {
    let (width, glyphs) =
        (width.clamp(WIDTH_RANGE.0, WIDTH_RANGE.1), if ascii { &ASCII } else { &UNICODE });
    let curves = chart.sorted_curves();
    let axis = chart.build_axis(&curves);
    let last = i32::try_from(width - GUTTER - 1).unwrap_or(1);
    let drawing = axis.as_ref().map(|axis| TextPlot { chart, axis, glyphs, last, lang });
    let signs: Vec<char> = match curves.len() {
        1 => vec![glyphs.curve],
        count => CURVE_MARKERS.chars().cycle().take(count).collect(),
    };
    let entry = |sign: char, parts: &[String]| {
        let lines = column_wrapper(width - 2).join(parts, glyphs.separator);
        let lines = lines.into_iter().flat_map(move |line| label_lines(&line, width - 2));
        let signs = std::iter::once(sign).chain(std::iter::repeat(' '));
        lines.zip(signs).map(|(line, sign)| format!("{sign} {line}"))
    };
    let mut lines = label_lines(&chart.heading(axis.as_ref(), lang), width);
    if let Some(drawing) = &drawing {
        lines.extend(label_lines(SweepPlotText::Share.text(lang), width));
        lines.extend(drawing.cumulative_lines(&curves, &signs, 'x'));
        lines.extend(drawing.axis_lines());
    }
    for (curve, sign) in curves.iter().zip(&signs) {
        lines.extend(entry(*sign, &chart.legend(curve, lang)));
        let rows = if curves.len() == 1 { 5 } else { 3 };
        lines.extend(drawing.iter().flat_map(|plot| plot.render_histogram(curve, rows)));
    }
    for reference in &chart.references {
        lines.extend(entry('x', &chart.reference_legend(reference, lang)));
    }
    lines
}

/// Renders only the cumulative curves, so that the chart fits on one page of a lesson. Squares mark the
/// published values, and `source` is their label.
pub fn render_terminal_curves(
    chart: &DistributionChart,
    source: &str,
    width: usize,
    lang: Lang,
) -> Vec<String> {
    let curves = chart.sorted_curves();
    let Some(axis) = chart.build_axis(&curves) else { return Vec::new() };
    let last = i32::try_from(width.saturating_sub(GUTTER + 1)).unwrap_or(1);
    let plot = TextPlot { chart, axis: &axis, glyphs: &UNICODE, last, lang };
    let signs: Vec<char> = CURVE_MARKERS.chars().take(curves.len()).collect();
    let names =
        chart.curves.iter().zip(&signs).map(|(curve, sign)| format!("{sign} {}", curve.label));
    let legend: Vec<String> =
        names.chain((!source.is_empty()).then(|| format!("{SQUARE} {source}"))).collect();
    let mut lines = label_lines(SweepPlotText::Share.text(lang), width);
    lines.extend(plot.cumulative_lines(&curves, &signs, SQUARE));
    lines.extend(plot.axis_lines());
    lines.push(format!("{:>width$}", chart.heading(Some(&axis), lang)));
    lines.extend(column_wrapper(width).join(&legend, "   "));
    lines
}

fn column_wrapper(columns: usize) -> WordWrapper {
    WordWrapper::new(columns, |text| text.width())
}

/// The printable lines of a label. A word that is wider than a line is split.
fn label_lines(text: &str, columns: usize) -> Vec<String> {
    let text = escape_unprintable(text);
    let split = |word: &str| column_wrapper(columns).join(word.chars().map(String::from), "");
    column_wrapper(columns).join(text.split_whitespace().flat_map(split), " ")
}

impl TextPlot<'_> {
    /// One row per ten percent. `*` marks overlapping curves.
    fn cumulative_lines(
        &self,
        curves: &[SortedCurve<'_>],
        signs: &[char],
        reference: char,
    ) -> Vec<String> {
        let Glyphs { guide, frame: [edge, labelled, ..], .. } = *self.glyphs;
        let blank = |row: usize| if row == 5 || row == 9 { guide } else { ' ' };
        let mut rows: Vec<CellRow> =
            (0..=10).map(|row| CellRow::new(self.last, blank(row))).collect();
        let mut put = |cell: i32, row: i32, sign: char| {
            let row = usize::try_from(row).ok().and_then(|row| rows.get_mut(row));
            if let Some(ch) = row.and_then(|row| row.cell_mut(cell)) {
                *ch = if sign == SQUARE || [' ', guide, sign].contains(ch) { sign } else { '*' };
            }
        };
        for (curve, sign) in curves.iter().zip(signs) {
            let Some(shape) = &curve.stats else { continue };
            let mut before = -1;
            for cell in self.cell_index(shape.min)..=self.cell_index(shape.max) {
                let row =
                    round_to_i32(curve.cumulative_fraction(self.axis, cell, self.last) * 10.0);
                (row.min(before + 1)..=row).for_each(|row| put(cell, row, *sign));
                before = row;
            }
        }
        for (percent, value) in self.chart.references.iter().flat_map(|curve| curve.points()) {
            put(self.cell_index(value), round_to_i32(percent / 10.0), reference);
        }
        let line = |(number, row): (usize, &CellRow)| match number {
            0 | 5 | 9 | 10 => {
                let percent = [("percent", (number * 10).to_string())];
                row.format_line(&SweepPlotText::Percent.fill(self.lang, &percent), labelled)
            }
            _ => row.format_line("", edge),
        };
        rows.iter().enumerate().rev().map(line).collect()
    }

    fn cell_index(&self, value: f64) -> i32 {
        self.axis.cell_index(value, self.last)
    }

    /// The axis and its labels. A tick whose label has no room is left out.
    fn axis_lines(&self) -> [String; 2] {
        let [.., corner, line, tick] = self.glyphs.frame;
        let (mut axis, mut labels) = (CellRow::new(self.last, line), CellRow::new(self.last, ' '));
        for value in &self.axis.ticks {
            let (cell, text) =
                (self.cell_index(*value), self.chart.format_value(*value, self.lang));
            let len = i32::try_from(text.len()).unwrap_or(0);
            let is_labelled =
                labels.try_write_label((cell - len / 2).min(self.last + 1 - len).max(0), &text);
            if let Some(ch) = axis.cell_mut(cell).filter(|_| is_labelled) {
                *ch = tick;
            }
        }
        [axis.format_line("", corner), labels.format_line("", ' ')]
    }

    /// The bin of an axis position. Bins are at least two cells wide. On a linear axis each covers the same
    /// number of integers, to avoid aliasing.
    fn bin_index(&self, position: f64) -> f64 {
        let max = f64::from(self.last) / 2.0;
        if self.axis.is_logarithmic {
            return (position * max).floor();
        }
        let range = self.axis.high - self.axis.low;
        ((position * range + 0.5) / (range / max).ceil()).floor()
    }

    /// The histogram bars, labelled with the peak count, and the quantile markers below.
    fn render_histogram(&self, curve: &SortedCurve<'_>, rows: usize) -> Vec<String> {
        let Some(shape) = &curve.stats else { return Vec::new() };
        let Glyphs { bars, pointer, frame: [edge, labelled, ..], .. } = *self.glyphs;
        let bin_of = |value: &u64| self.bin_index(self.axis.position(*value as f64));
        let count = |cell: i32| {
            let bin = self.bin_index(f64::from(cell) / f64::from(self.last));
            curve.values.partition_point(|value| bin_of(value) <= bin)
                - curve.values.partition_point(|value| bin_of(value) < bin)
        };
        let counts: Vec<usize> = (0..=self.last).map(count).collect();
        let peak = counts.iter().copied().max().unwrap_or(0).max(1);
        let top = if peak < 1_000_000 { peak.to_string() } else { format!("{}k", peak / 1_000) };
        let line = |row: usize| {
            let eighths = |count: &usize| (count * rows * 8).div_ceil(peak).saturating_sub(row * 8);
            let bar = |count: &usize| bars.get(eighths(count).min(8)).copied().unwrap_or(' ');
            let cells = CellRow(counts.iter().map(bar).collect());
            if row + 1 == rows {
                cells.format_line(&top, labelled)
            } else {
                cells.format_line("", edge)
            }
        };
        let mut marks = CellRow::new(self.last, ' ');
        for (name, value) in [("p50", shape.median), ("p90", shape.p90), ("p99", shape.p99)] {
            if !marks.try_write_label(self.cell_index(value), &format!("{pointer}{name}")) {
                marks.try_write_label(self.cell_index(value) - 3, &format!("{name}{pointer}"));
            }
        }
        (0..rows).rev().map(line).chain([marks.format_line("", ' ')]).collect()
    }
}
