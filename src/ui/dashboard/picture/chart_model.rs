//! The model of a chart: plots over a common time axis, and an autoscaler's formula.
//!
//! The model contains no layout or colour information, and no data beyond the current time. Values are stored
//! in thousandths of their unit.

use crate::dashboard::page_model::Target;
use crate::kernel::{SimTime, Span};
use crate::narration::number_format;
use crate::ui_texts::dashboard::views::chart::ChartLabel;
use crate::ui_texts::{Key as _, Lang};

use super::{Headline, ScalingFormula, ValueUnit};

/// A set of time series plots with a shared time axis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricsChart {
    /// The headline above the chart.
    pub head: Headline,
    /// The time of the cursor.
    pub now: SimTime,
    /// The end of the time axis, which begins at zero.
    pub end: SimTime,
    /// The plots, from top to bottom.
    pub plots: Vec<Plot>,
    /// The selected autoscaler's latest calculation.
    pub formula: Option<ScalingFormula>,
    /// The selectable autoscalers.
    pub choices: Vec<AutoscalerChoice>,
    /// The selection target and name of the pod that the autoscaler added most recently. `None` if the
    /// autoscaler has scaled down since then.
    pub new_pod: Option<(Target, String)>,
}

/// An entry in the autoscaler selector.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AutoscalerChoice {
    /// The HorizontalPodAutoscaler object.
    pub target: Target,
    /// The name of the autoscaler.
    pub name: String,
    /// Whether the chart currently shows this autoscaler.
    pub shown: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlotKind {
    /// A plot of the requests that are sent or that receive a response.
    Requests,
    Losses,
    /// A metric, with a reference line at its target.
    Usage,
    /// Ready pods, with a reference line at `maxReplicas`.
    Pods,
}

/// One quantity with its own value axis, starting at zero.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plot {
    pub subject: PlotKind,
    pub title: String,
    pub unit: ValueUnit,
    pub actual: StepCurve,
    pub desired: Option<StepCurve>,
    /// The value and label of the reference line.
    pub rule: Option<(u64, String)>,
    /// The time and replica change of each rescale.
    pub scalings: Vec<(SimTime, i64)>,
    /// If not all plots fit, those with the highest rank are omitted.
    pub rank: usize,
}

/// A step function.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StepCurve {
    /// The formatted current value.
    pub label: String,
    /// The data points in time order. Each value applies until the next point, and `None` means unknown.
    pub points: Vec<(SimTime, Option<u64>)>,
}

impl StepCurve {
    pub fn value_at(&self, at: SimTime) -> Option<u64> {
        let after = self.points.partition_point(|(from, _)| *from <= at);
        self.points.get(after.checked_sub(1)?)?.1
    }

    /// The values in effect between `from` and `to`.
    pub fn values_between(&self, from: SimTime, to: SimTime) -> impl Iterator<Item = u64> {
        let first = self.points.partition_point(|(at, _)| *at <= from).saturating_sub(1);
        let points = self.points.iter().skip(first).take_while(move |(at, _)| *at <= to);
        points.filter_map(|(_, value)| *value)
    }

    pub fn peak_value(&self) -> u64 {
        self.points.iter().filter_map(|(_, value)| *value).max().unwrap_or(0)
    }
}

impl Plot {
    /// The maximum of the actual and desired curves.
    pub fn peak(&self) -> u64 {
        self.actual.peak_value().max(self.desired.as_ref().map_or(0, StepCurve::peak_value))
    }

    /// Returns the maximum of the value axis, which is a round number large enough to include the curves and
    /// the reference line.
    pub fn axis_max(&self) -> u64 {
        let max = self.peak().max(self.rule.as_ref().map_or(0, |(value, _)| *value)).max(1_000);
        if self.subject == PlotKind::Pods {
            // Without a limit, leave headroom of one pod so that the area does not fill the plot.
            return if self.rule.is_some() { max } else { max.saturating_add(1_000) };
        }
        let tenth = 10_u64.pow(max.ilog10()) / 10;
        let round =
            [10, 15, 20, 25, 30, 40, 50, 60, 80, 100].map(|factor| tenth.saturating_mul(factor));
        round.into_iter().find(|candidate| *candidate >= max).unwrap_or(max)
    }

    /// Summarizes the plot in one sentence.
    fn describe(&self, lang: Lang) -> String {
        let desired = self.desired.iter().map(|curve| curve.label.as_str());
        let rule = self.rule.iter().map(|(_, label)| label.as_str());
        let now: Vec<&str> =
            [self.actual.label.as_str()].into_iter().chain(desired).chain(rule).collect();
        let peak = self.actual.peak_value();
        let reached = self.actual.points.iter().find(|(_, value)| *value == Some(peak));
        let args = [
            ("title", self.title.clone()),
            ("now", now.join(", ")),
            ("peak", self.unit.format_value(lang, peak)),
            ("at", format_seconds(reached.map_or(SimTime::ZERO, |(at, _)| *at))),
        ];
        if peak == 0 { ChartLabel::AltFlat } else { ChartLabel::AltPlot }.fill(lang, &args)
    }
}

fn format_seconds(at: SimTime) -> String {
    format!("{} s", at.as_secs())
}

const HOUR: u64 = 3_600;

impl MetricsChart {
    /// Returns the end of the time axis, which grows in coarse steps so that the elapsed time fills most of
    /// it.
    pub fn axis_end(now: SimTime, until: SimTime) -> SimTime {
        let min = now.as_secs() + now.as_secs() / 16 + 1;
        let steps = [60, 120, 180, 300, 420, 600, 900, 1_200, 1_800, 2_700].into_iter();
        let mut steps = steps.chain((0..20).map(|doubled| HOUR << doubled));
        let end = steps.find(|end| *end >= min).map_or(until, SimTime::from_secs);
        end.min(until).max(now).max(SimTime::from_secs(1))
    }

    /// The labelled ticks of the time axis, with at most `max` intervals.
    pub fn ticks(&self, max: u64, lang: Lang) -> Vec<(SimTime, String)> {
        let end = self.end.as_secs();
        let steps = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1_800].into_iter();
        let mut steps = steps.chain((0..20).map(|doubled| HOUR << doubled));
        let step = steps.find(|step| end / step <= max).unwrap_or(end).max(1);
        let label = |at: SimTime| {
            let rough = || number_format::approximate_duration(lang, Span::secs(at.as_secs()));
            (at, if end > HOUR { rough() } else { format_seconds(at) })
        };
        (0..=end / step).map(|index| SimTime::from_secs(index * step)).map(label).collect()
    }

    /// All selectable items in reading order.
    pub(super) fn selectable_targets(&self) -> Vec<&Target> {
        let mut targets = Vec::new();
        for choice in &self.choices {
            targets.push(&choice.target);
            targets.extend(self.new_pod.iter().filter(|_| choice.shown).map(|(pod, _)| pod));
        }
        targets
    }

    /// Returns the item that the "why?" command explains when nothing is selected.
    pub(super) fn default_target(&self) -> Option<&Target> {
        self.choices.iter().find(|choice| choice.shown).map(|choice| &choice.target)
    }

    /// Describes the chart as sentences, each with its target.
    pub(super) fn describe(&self, lang: Lang) -> Vec<(Option<&Target>, String)> {
        const MAX_SCALINGS: usize = 6;
        let mut sentences: Vec<_> =
            self.plots.iter().map(|plot| (None, plot.describe(lang))).collect();
        for plot in self.plots.iter().filter(|plot| !plot.scalings.is_empty()) {
            let latest =
                plot.scalings.iter().skip(plot.scalings.len().saturating_sub(MAX_SCALINGS));
            let latest: Vec<String> =
                latest.map(|(at, pods)| format!("{}: {pods:+}", format_seconds(*at))).collect();
            sentences
                .push((None, ChartLabel::AltScalings.fill(lang, &[("list", latest.join(", "))])));
        }
        sentences.extend(self.formula.iter().map(|formula| (None, formula.to_sentence())));
        for choice in &self.choices {
            let key = if choice.shown { ChartLabel::AltSelected } else { ChartLabel::AltOther };
            sentences.push((Some(&choice.target), key.fill(lang, &[("name", &choice.name)])));
        }
        let new_pod = self.new_pod.iter();
        sentences.extend(
            new_pod
                .map(|(pod, name)| (Some(pod), ChartLabel::NewPod.fill(lang, &[("name", name)]))),
        );
        sentences
    }
}
