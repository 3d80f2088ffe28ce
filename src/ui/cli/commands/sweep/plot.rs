//! `prova sweep --plot`: one chart per measure, with one curve per series.

use crate::figures::distribution::{DistributionChart, SampleCurve, render_svg, render_terminal};
use crate::runner::SweepMeasure;
use crate::ui_texts::Lang;

use super::series::SweepSeries;
use super::{describe_measure, text_report};
use crate::cli::output::console::CliScreen;

/// The chart width when the output is a pipe or a file.
const DEFAULT_WIDTH: usize = 80;

fn build_charts(
    all_series: &[SweepSeries],
    measures: &[&SweepMeasure],
    lang: Lang,
) -> Vec<DistributionChart> {
    let chart = |(index, measure): (usize, &&SweepMeasure)| {
        let curve = |series: &SweepSeries| SampleCurve {
            label: series.setting.clone().unwrap_or_default(),
            values: series.measure_values(index),
        };
        DistributionChart {
            title: format!("{}: {}", measure.name, describe_measure(measure, lang)),
            is_time: measure.unit == "ms",
            curves: all_series.iter().map(curve).collect(),
            references: Vec::new(),
        }
    };
    measures.iter().enumerate().map(chart).collect()
}

/// Draws a chart for each metric that has values. Each chart is followed by a blank line.
pub(super) fn print_terminal_plots(
    all_series: &[SweepSeries],
    measures: &[&SweepMeasure],
    screen: &mut CliScreen,
) {
    let (width, lang) = (screen.width().unwrap_or(DEFAULT_WIDTH), screen.lang);
    let has_values =
        |chart: &&DistributionChart| chart.curves.iter().any(|curve| !curve.values.is_empty());
    for chart in build_charts(all_series, measures, lang).iter().filter(has_values) {
        render_terminal(chart, width, screen.options.plain, lang)
            .iter()
            .for_each(|line| screen.write_line(line));
        screen.write_line("");
    }
}

pub(super) fn render_svg_plots(
    all_series: &[SweepSeries],
    measures: &[&SweepMeasure],
    lang: Lang,
) -> String {
    let title = all_series
        .first()
        .map(|series| text_report::format_title(series, lang))
        .unwrap_or_default();
    render_svg(&title, &build_charts(all_series, measures, lang), false, lang)
}
