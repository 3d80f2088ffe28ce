//! Draws distributions: cumulative curves as SVG, and curves with histograms as lines of text.
//!
//! Both drawings are pure functions of a [`DistributionChart`], and give the same bytes on every platform.

mod axis;
mod labelled;
mod svg;
mod terminal;

pub use labelled::{render_labelled_svg, render_quantile_table};
pub use svg::{SVG_SIGNATURE, render_svg};
pub use terminal::render_terminal;
pub use terminal::render_terminal_curves;

use crate::runner::{DistributionSummary, summarize_distribution};
use crate::ui_texts::sweep_plots::SweepPlotText;
use crate::ui_texts::verdict::SweepText;
use crate::ui_texts::{Key as _, Lang, localize_decimal};

use axis::Axis;

/// A chart that plots several distributions of the same quantity on a shared axis.
#[derive(Clone, Debug, Default)]
pub struct DistributionChart {
    pub title: String,
    /// Whether the values are milliseconds, and not counts.
    pub is_time: bool,
    /// The measured distributions.
    pub curves: Vec<SampleCurve>,
    /// Published distributions, for comparison.
    pub references: Vec<ReferenceCurve>,
}

/// A distribution given by all its samples.
#[derive(Clone, Debug, Default)]
pub struct SampleCurve {
    /// The legend label; may be empty for a single curve.
    pub label: String,
    /// The sample values, in any order.
    pub values: Vec<u64>,
}

/// A distribution of which only some quantiles are known.
#[derive(Clone, Debug, Default)]
pub struct ReferenceCurve {
    pub label: String,
    /// The (percentile, value) pairs in ascending order. For example, `(50.0, 287.3)` is the median.
    pub quantiles: Vec<(f64, f64)>,
    /// The index of the curve whose colour to use.
    pub colour_index: Option<usize>,
}

struct SortedCurve<'a> {
    label: &'a str,
    values: Vec<u64>,
    stats: Option<DistributionSummary>,
}

impl SortedCurve<'_> {
    /// The fraction of values at or before `cell`, on an axis of cells `0..=last`.
    fn cumulative_fraction(&self, axis: &Axis, cell: i32, last: i32) -> f64 {
        let edge = (f64::from(cell) + 0.5) / f64::from(last);
        let below = self.values.partition_point(|value| axis.position(*value as f64) <= edge);
        below as f64 / self.values.len().max(1) as f64
    }
}

impl ReferenceCurve {
    fn points(&self) -> impl Iterator<Item = (f64, f64)> {
        let is_valid = |(percent, value): &(f64, f64)| {
            (0.0..=100.0).contains(percent) && (0.0..=u64::MAX as f64).contains(value)
        };
        self.quantiles.iter().copied().filter(is_valid)
    }

    fn quantile(&self, percent: f64) -> Option<f64> {
        self.points().find(|point| point.0 == percent).map(|point| point.1)
    }
}

impl DistributionChart {
    fn sorted_curves(&self) -> Vec<SortedCurve<'_>> {
        let sorted = self.curves.iter().map(|curve| {
            let mut values = curve.values.clone();
            values.sort_unstable();
            SortedCurve { label: &curve.label, stats: summarize_distribution(&values), values }
        });
        sorted.collect()
    }

    /// Builds the value axis, or returns `None` if there are no values to draw.
    fn build_axis(&self, curves: &[SortedCurve<'_>]) -> Option<Axis> {
        let shapes = || curves.iter().filter_map(|curve| curve.stats.as_ref());
        let published =
            || self.references.iter().flat_map(ReferenceCurve::points).map(|point| point.1);
        let min = shapes().map(|stats| stats.min).chain(published()).reduce(f64::min)?;
        let max = shapes().map(|stats| stats.max).chain(published()).reduce(f64::max)?;
        let medians = self.references.iter().filter_map(|curve| curve.quantile(50.0));
        let median = shapes().map(|stats| stats.median).chain(medians).fold(max, f64::min);
        Some(Axis::new(min, median, max))
    }

    /// The title, with a note if the axis is logarithmic.
    fn heading(&self, axis: Option<&Axis>, lang: Lang) -> String {
        match axis.filter(|axis| axis.is_logarithmic) {
            Some(_) => SweepPlotText::Logarithmic.fill(lang, &[("title", &self.title)]),
            None => self.title.clone(),
        }
    }

    /// A value with its unit: `287.3 ms`, `1.25 s`, `4`.
    fn format_value(&self, value: f64, lang: Lang) -> String {
        let (number, unit) = match self.is_time {
            true if value >= 1_000.0 => (format!("{:.3}", value / 1_000.0), " s"),
            true => (format!("{value:.1}"), " ms"),
            false => (format!("{value:.1}"), ""),
        };
        localize_decimal(lang, number.trim_end_matches('0').trim_end_matches('.')) + unit
    }

    /// The parts of a legend's entry: the label, the number of values and the marked quantiles.
    fn legend(&self, curve: &SortedCurve<'_>, lang: Lang) -> Vec<String> {
        let Some(stats) = &curve.stats else {
            return self.legend_entry(curve.label, SweepText::NoValues.text(lang), [None; 3], lang);
        };
        let count = format!("{} {}", SweepText::Count.text(lang), stats.n);
        self.legend_entry(curve.label, &count, [stats.median, stats.p90, stats.p99].map(Some), lang)
    }

    fn reference_legend(&self, reference: &ReferenceCurve, lang: Lang) -> Vec<String> {
        self.legend_entry(
            &reference.label,
            "",
            [50.0, 90.0, 99.0].map(|percent| reference.quantile(percent)),
            lang,
        )
    }

    fn legend_entry(
        &self,
        label: &str,
        count: &str,
        values: [Option<f64>; 3],
        lang: Lang,
    ) -> Vec<String> {
        let named = [SweepText::Median.text(lang), "p90", "p99"].into_iter().zip(values);
        let named = named.filter_map(|(name, value)| {
            Some(format!("{name} {}", self.format_value(value?, lang)))
        });
        let first = [label, count].into_iter().filter(|part| !part.is_empty());
        first.map(str::to_owned).chain(named).collect()
    }
}

/// Rounds without a truncating cast.
fn round_to_i32(value: f64) -> i32 {
    format!("{:.0}", value.round()).parse().unwrap_or(0)
}
