//! `prova sweep --plot`: one chart per measure, with one curve per series.

use crate::figures::distribution::{Chart, Curve, svg, terminal};
use crate::lab::Measure;
use crate::texts::Lang;

use super::series::Series;
use super::{about, text_report};
use crate::cli::output::console::Screen;

/// The width of a drawing that goes to a pipe or a file.
const USUAL_WIDTH: usize = 80;

fn charts(all: &[Series], measures: &[&Measure], lang: Lang) -> Vec<Chart> {
    let chart = |(place, measure): (usize, &&Measure)| {
        let curve = |series: &Series| Curve {
            label: series.setting.clone().unwrap_or_default(),
            values: series.values(place),
        };
        Chart {
            title: format!("{}: {}", measure.name, about(measure, lang)),
            is_time: measure.unit == "ms",
            curves: all.iter().map(curve).collect(),
            references: Vec::new(),
        }
    };
    measures.iter().enumerate().map(chart).collect()
}

/// Draws each measure that has values, with an empty line after it.
pub(super) fn to_terminal(all: &[Series], measures: &[&Measure], screen: &mut Screen) {
    let (width, lang) = (screen.width().unwrap_or(USUAL_WIDTH), screen.lang);
    let has_values = |chart: &&Chart| chart.curves.iter().any(|own| !own.values.is_empty());
    for chart in charts(all, measures, lang).iter().filter(has_values) {
        terminal(chart, width, screen.look.plain, lang).iter().for_each(|line| screen.line(line));
        screen.line("");
    }
}

pub(super) fn to_svg(all: &[Series], measures: &[&Measure], lang: Lang) -> String {
    let title = all.first().map(|series| text_report::title(series, lang)).unwrap_or_default();
    svg(&title, &charts(all, measures, lang), false, lang)
}
