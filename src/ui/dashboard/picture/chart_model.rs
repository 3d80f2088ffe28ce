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
    /// The mean latency of the served requests, in thousandths of a millisecond.
    Latency,
    /// Ready worker nodes.
    Nodes,
}

impl PlotKind {
    /// Whether the plot gets less room than those of the autoscaler's own inputs and output.
    pub const fn is_secondary(self) -> bool {
        matches!(self, PlotKind::Latency | PlotKind::Nodes)
    }
}

/// One quantity with its own value axis, starting at zero.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plot {
    pub subject: PlotKind,
    pub title: String,
    pub unit: ValueUnit,
    pub actual: StepCurve,
    pub desired: Option<StepCurve>,
    /// In a plot of the load, the requests that are lost, once any has been.
    pub lost: Option<StepCurve>,
    /// The value and label of the reference line.
    pub rule: Option<(u64, String)>,
    /// The time and replica change of each rescale.
    pub scalings: Vec<(SimTime, i64)>,
    /// If not all plots fit, those with the highest rank are omitted.
    pub rank: usize,
}

/// A period in which a metric has no value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MetricGap {
    pub from: SimTime,
    pub until: SimTime,
    /// Whether the metric had no value before either. Every autoscaler begins with such a period.
    pub is_initial: bool,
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
    /// The maximum of the actual and desired curves. Requests that time out together can make the losses exceed the
    /// load, and are then cut off, so that they do not flatten it.
    pub fn peak(&self) -> u64 {
        self.actual.peak_value().max(self.desired.as_ref().map_or(0, StepCurve::peak_value))
    }

    /// Formats a value of this plot with its unit.
    pub fn format_value(&self, lang: Lang, value: u64) -> String {
        match self.subject {
            PlotKind::Latency if value >= 1_000_000 => {
                format!("{} s", number_format::format_tenths(lang, (value + 50_000) / 100_000))
            }
            PlotKind::Latency => number_format::format_span(lang, Span::micros(value)),
            PlotKind::Requests
            | PlotKind::Losses
            | PlotKind::Usage
            | PlotKind::Pods
            | PlotKind::Nodes => self.unit.format_value(lang, value),
        }
    }

    /// The latest value with its unit, if it is known.
    pub fn current_value(&self, lang: Lang) -> Option<String> {
        Some(self.format_value(lang, self.actual.points.last()?.1?))
    }

    /// The periods up to `now` in which the autoscaler had no value of this metric.
    pub fn metric_gaps(&self, now: SimTime) -> Vec<MetricGap> {
        let mut gaps = Vec::new();
        if self.subject != PlotKind::Usage {
            return gaps;
        }
        let mut runs =
            self.actual.points.chunk_by(|a, b| a.1.is_some() == b.1.is_some()).peekable();
        let mut is_initial = true;
        while let Some(run) = runs.next() {
            if let Some(&(from, None)) = run.first() {
                let until = runs.peek().and_then(|next| next.first()).map_or(now, |(at, _)| *at);
                gaps.push(MetricGap { from, until, is_initial });
            }
            is_initial = false;
        }
        gaps
    }

    /// Returns the maximum of the value axis, which is a round number large enough to include the curves and
    /// the reference line.
    pub fn axis_max(&self) -> u64 {
        let max = self.peak().max(self.rule.as_ref().map_or(0, |(value, _)| *value)).max(1_000);
        if matches!(self.subject, PlotKind::Pods | PlotKind::Nodes) {
            // Without a limit, leave headroom of one pod so that the area does not fill the plot.
            return if self.rule.is_some() { max } else { max.saturating_add(1_000) };
        }
        let tenth = 10_u64.pow(max.ilog10()) / 10;
        let round =
            [10, 15, 20, 25, 30, 40, 50, 60, 80, 100].map(|factor| tenth.saturating_mul(factor));
        round.into_iter().find(|candidate| *candidate >= max).unwrap_or(max)
    }

    /// Summarizes the plot, its losses, its latest gaps and the latest changes of the nodes.
    fn describe(&self, lang: Lang, now: SimTime) -> Vec<String> {
        const MAX_GAPS: usize = 3;
        const MAX_NODE_COUNTS: usize = 6;
        let desired = self.desired.iter().map(|curve| curve.label.as_str());
        let rule = self.rule.iter().map(|(_, label)| label.as_str());
        let labels: Vec<&str> =
            [self.actual.label.as_str()].into_iter().chain(desired).chain(rule).collect();
        let mut sentences =
            vec![self.describe_curve(lang, &self.title, &self.actual, &labels.join(", "))];
        if let Some(lost) = &self.lost {
            sentences.push(self.describe_curve(
                lang,
                ChartLabel::Lost.text(lang),
                lost,
                &lost.label,
            ));
        }

        let gaps = self.metric_gaps(now);
        for gap in &gaps[gaps.len().saturating_sub(MAX_GAPS)..] {
            let (from, to) = (format_seconds(gap.from), format_seconds(gap.until));
            let args = [("title", &self.title), ("from", &from), ("to", &to)];
            sentences.push(ChartLabel::AltGap.fill(lang, &args));
        }
        if self.subject == PlotKind::Nodes {
            let points = &self.actual.points;
            let latest = points[points.len().saturating_sub(MAX_NODE_COUNTS)..].iter();
            let counts = latest.filter_map(|(at, count)| {
                Some(format!("{}: {}", format_seconds(*at), self.format_value(lang, (*count)?)))
            });
            let list = counts.collect::<Vec<_>>().join(", ");
            sentences.push(ChartLabel::AltNodes.fill(lang, &[("list", list)]));
        }
        sentences
    }

    fn describe_curve(&self, lang: Lang, title: &str, curve: &StepCurve, label: &str) -> String {
        let peak = curve.peak_value();
        let reached = curve.points.iter().find(|(_, value)| *value == Some(peak));
        let args = [
            ("title", title.to_owned()),
            ("now", label.to_owned()),
            ("peak", self.format_value(lang, peak)),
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
        let plots = self.plots.iter().flat_map(|plot| plot.describe(lang, self.now));
        let mut sentences: Vec<_> = plots.map(|sentence| (None, sentence)).collect();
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
