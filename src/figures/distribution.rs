//! Draws distributions: cumulative curves as SVG, and curves with histograms as lines of text.
//!
//! Both drawings are pure functions of a [`Chart`], and give the same bytes on every platform.

mod axis;
mod svg;
mod terminal;

pub use svg::{SVG_SIGNATURE, svg};
pub use terminal::terminal;

use crate::lab::{Distribution, quantiles};
use crate::texts::sweep_plots::Plots;
use crate::texts::verdict::Sweeps;
use crate::texts::{Key as _, Lang, decimal};

use axis::Axis;

/// Distributions of one quantity, on one axis.
#[derive(Clone, Debug, Default)]
pub struct Chart {
    /// What was measured.
    pub title: String,
    /// Whether the values are milliseconds, and not counts.
    pub is_time: bool,
    /// What was measured here.
    pub curves: Vec<Curve>,
    /// What was published elsewhere.
    pub references: Vec<Reference>,
}

/// A distribution of which every value is known.
#[derive(Clone, Debug, Default)]
pub struct Curve {
    /// Its name in the legend; a single curve needs none.
    pub label: String,
    /// In any order.
    pub values: Vec<u64>,
}

/// A distribution of which only some quantiles are known.
#[derive(Clone, Debug, Default)]
pub struct Reference {
    /// Its name in the legend.
    pub label: String,
    /// Percent and value, ascending: `(50.0, 287.3)` is a median.
    pub quantiles: Vec<(f64, f64)>,
    /// The number of the curve whose colour it shares.
    pub beside: Option<usize>,
}

/// A curve, ready to be drawn.
struct Sorted<'a> {
    label: &'a str,
    values: Vec<u64>,
    shape: Option<Distribution>,
}

impl Sorted<'_> {
    /// The share of the values that lie in or before `cell`, on an axis of the cells 0 to `last`.
    fn share(&self, axis: &Axis, cell: i32, last: i32) -> f64 {
        let edge = (f64::from(cell) + 0.5) / f64::from(last);
        let below = self.values.partition_point(|value| axis.place(*value as f64) <= edge);
        below as f64 / self.values.len().max(1) as f64
    }
}

impl Reference {
    fn points(&self) -> impl Iterator<Item = (f64, f64)> {
        let is_valid = |(percent, value): &(f64, f64)| {
            (0.0..=100.0).contains(percent) && (0.0..=u64::MAX as f64).contains(value)
        };
        self.quantiles.iter().copied().filter(is_valid)
    }

    fn at(&self, percent: f64) -> Option<f64> {
        self.points().find(|own| own.0 == percent).map(|own| own.1)
    }
}

impl Chart {
    fn sorted(&self) -> Vec<Sorted<'_>> {
        let sorted = self.curves.iter().map(|curve| {
            let mut values = curve.values.clone();
            values.sort_unstable();
            Sorted { label: &curve.label, shape: quantiles(&values), values }
        });
        sorted.collect()
    }

    /// None if there is no value to draw.
    fn axis(&self, curves: &[Sorted<'_>]) -> Option<Axis> {
        let shapes = || curves.iter().filter_map(|curve| curve.shape.as_ref());
        let given = || self.references.iter().flat_map(Reference::points).map(|own| own.1);
        let min = shapes().map(|own| own.min).chain(given()).reduce(f64::min)?;
        let max = shapes().map(|own| own.max).chain(given()).reduce(f64::max)?;
        let medians = self.references.iter().filter_map(|own| own.at(50.0));
        let median = shapes().map(|own| own.median).chain(medians).fold(max, f64::min);
        Some(Axis::new(min, median, max))
    }

    /// The title, which says so if the axis is logarithmic.
    fn heading(&self, axis: Option<&Axis>, lang: Lang) -> String {
        match axis.filter(|axis| axis.is_logarithmic) {
            Some(_) => Plots::Logarithmic.fill(lang, &[("title", &self.title)]),
            None => self.title.clone(),
        }
    }

    /// A value with its unit: `287.3 ms`, `1.25 s`, `4`.
    fn words(&self, value: f64, lang: Lang) -> String {
        let (number, unit) = match self.is_time {
            true if value >= 1_000.0 => (format!("{:.3}", value / 1_000.0), " s"),
            true => (format!("{value:.1}"), " ms"),
            false => (format!("{value:.1}"), ""),
        };
        decimal(lang, number.trim_end_matches('0').trim_end_matches('.')) + unit
    }

    /// The parts of a legend's entry: the label, the number of values and the marked quantiles.
    fn legend(&self, curve: &Sorted<'_>, lang: Lang) -> Vec<String> {
        let Some(shape) = &curve.shape else {
            return self.entry(curve.label, Sweeps::NoValues.text(lang), [None; 3], lang);
        };
        let count = format!("{} {}", Sweeps::Count.text(lang), shape.n);
        self.entry(curve.label, &count, [shape.median, shape.p90, shape.p99].map(Some), lang)
    }

    fn reference_legend(&self, reference: &Reference, lang: Lang) -> Vec<String> {
        self.entry(&reference.label, "", [50.0, 90.0, 99.0].map(|own| reference.at(own)), lang)
    }

    fn entry(&self, label: &str, count: &str, values: [Option<f64>; 3], lang: Lang) -> Vec<String> {
        let named = [Sweeps::Median.text(lang), "p90", "p99"].into_iter().zip(values);
        let named =
            named.filter_map(|(name, value)| Some(format!("{name} {}", self.words(value?, lang))));
        let first = [label, count].into_iter().filter(|own| !own.is_empty());
        first.map(str::to_owned).chain(named).collect()
    }
}

/// The nearest whole number, without a cast that truncates.
fn rounded(value: f64) -> i32 {
    format!("{:.0}", value.round()).parse().unwrap_or(0)
}

/// Joins the parts into as few lines as `fits` allows; a part is never split.
fn packed(parts: &[String], between: &str, fits: impl Fn(&str) -> bool) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for part in parts {
        match lines.last_mut() {
            Some(line) if fits(&format!("{line}{between}{part}")) => line.extend([between, part]),
            Some(_) | None => lines.push(part.clone()),
        }
    }
    lines
}
