//! The model of a chart: plots over a common time axis, and an autoscaler's formula.
//!
//! It knows no cells or colours, and nothing after the present moment. Values are in thousandths of
//! their unit.

use crate::dashboard::page_model::Target;
use crate::kernel::{SimTime, Span};
use crate::narration::number_format;
use crate::texts::dashboard::views::chart::ChartWords as W;
use crate::texts::{Key as _, Lang};

use super::Headline;

/// Quantities over time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chart {
    /// The sentences above it.
    pub head: Headline,
    /// The present moment.
    pub now: SimTime,
    /// The end of the time axis, which begins at zero.
    pub end: SimTime,
    /// From top to bottom.
    pub plots: Vec<Plot>,
    /// The latest calculation of the autoscaler that is shown.
    pub formula: Option<Formula>,
    /// The autoscalers that can be shown.
    pub choices: Vec<Choice>,
    /// The pod that the shown autoscaler added last, while no scale-down has followed, and its name.
    pub new_pod: Option<(Target, String)>,
}

/// An autoscaler that can be shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The object.
    pub target: Target,
    /// Its name.
    pub name: String,
    /// The chart shows it.
    pub shown: bool,
}

/// What a plot shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Requests that are sent or answered.
    Requests,
    /// Requests that are lost.
    Losses,
    /// A metric; its rule is the target.
    Usage,
    /// Ready pods; its rule is `maxReplicas`.
    Pods,
}

/// One quantity with a value axis of its own, which begins at zero.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plot {
    /// What it shows.
    pub subject: Subject,
    /// Its name.
    pub title: String,
    /// The unit of its values.
    pub unit: Unit,
    /// What is.
    pub actual: Curve,
    /// What is wanted.
    pub wanted: Option<Curve>,
    /// A horizontal line: its value and its label.
    pub rule: Option<(u64, String)>,
    /// When an autoscaler scaled, and by how many pods.
    pub scalings: Vec<(SimTime, i64)>,
    /// Where there is no room for all plots, those with the highest rank are left out.
    pub rank: usize,
}

/// A step function.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Curve {
    /// The present value in words.
    pub label: String,
    /// In the order of time; a value holds until the next point. None: not known.
    pub points: Vec<(SimTime, Option<u64>)>,
}

/// The unit of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Pods, or a custom metric.
    Count,
    /// Requests per second.
    Rate,
    /// Percent of the resource request.
    Percent,
    /// CPU cores.
    Cores,
    /// Bytes.
    Bytes,
}

/// `ceil(replicas × usage / target) = result`, and what became of the result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Formula {
    /// From left to right; empty where nothing could be computed.
    pub terms: Vec<(Term, String)>,
    /// The decision, with what limited it.
    pub outcome: String,
}

/// What a part of a formula stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Term {
    /// An operator or a bracket.
    Sign,
    /// The current replicas.
    Replicas,
    /// A measured value up to the target.
    Usage,
    /// A measured value above the target.
    Excess,
    /// The target.
    Target,
    /// The result.
    Result,
}

impl Formula {
    /// All of it on one line.
    #[must_use]
    pub fn sentence(&self) -> String {
        let terms: String = self.terms.iter().map(|(_, text)| text.as_str()).collect();
        if terms.is_empty() { self.outcome.clone() } else { format!("{terms}. {}", self.outcome) }
    }
}

impl Unit {
    /// A value with its unit: `%60`, `150m`, `256Mi`, `0,5`.
    #[must_use]
    pub fn words(self, lang: Lang, thousandths: u64) -> String {
        let number = |thousandths: u64| match thousandths {
            1..100 => number_format::cores(lang, i64::try_from(thousandths).unwrap_or(0)),
            ..100_000 => number_format::tenths(lang, (thousandths + 50) / 100),
            _ => number_format::count(lang, thousandths.saturating_add(500) / 1_000),
        };
        match self {
            Unit::Rate if thousandths >= 10_000 => {
                number(thousandths.saturating_add(500) / 1_000 * 1_000)
            }
            Unit::Count | Unit::Rate => number(thousandths),
            Unit::Percent => W::Percent.fill(lang, &[("number", number(thousandths))]),
            Unit::Cores => format!("{thousandths}m"),
            Unit::Bytes => format!("{}Mi", number(thousandths >> 20)),
        }
    }
}

impl Curve {
    /// The value at a moment.
    #[must_use]
    pub fn at(&self, at: SimTime) -> Option<u64> {
        let after = self.points.partition_point(|(from, _)| *from <= at);
        self.points.get(after.checked_sub(1)?)?.1
    }

    /// The values that held between two moments.
    pub fn during(&self, from: SimTime, to: SimTime) -> impl Iterator<Item = u64> {
        let first = self.points.partition_point(|(at, _)| *at <= from).saturating_sub(1);
        let points = self.points.iter().skip(first).take_while(move |(at, _)| *at <= to);
        points.filter_map(|(_, value)| *value)
    }

    /// The highest value so far.
    #[must_use]
    pub fn peak(&self) -> u64 {
        self.points.iter().filter_map(|(_, value)| *value).max().unwrap_or(0)
    }
}

impl Plot {
    /// The highest value of its curves.
    #[must_use]
    pub fn peak(&self) -> u64 {
        self.actual.peak().max(self.wanted.as_ref().map_or(0, Curve::peak))
    }

    /// The end of its value axis: a round number that holds the curves and the rule.
    #[must_use]
    pub fn top(&self) -> u64 {
        let most = self.peak().max(self.rule.as_ref().map_or(0, |(value, _)| *value)).max(1_000);
        if self.subject == Subject::Pods {
            // Without a bound, room for one more pod keeps the area from filling the plot.
            return if self.rule.is_some() { most } else { most.saturating_add(1_000) };
        }
        let tenth = 10_u64.pow(most.ilog10()) / 10;
        let round = [10, 15, 20, 25, 30, 40, 50, 60, 80, 100].map(|own| tenth.saturating_mul(own));
        round.into_iter().find(|own| *own >= most).unwrap_or(most)
    }

    /// Its values in a sentence.
    fn spoken(&self, lang: Lang) -> String {
        let wanted = self.wanted.iter().map(|curve| curve.label.as_str());
        let rule = self.rule.iter().map(|(_, label)| label.as_str());
        let now: Vec<&str> =
            [self.actual.label.as_str()].into_iter().chain(wanted).chain(rule).collect();
        let peak = self.actual.peak();
        let reached = self.actual.points.iter().find(|(_, value)| *value == Some(peak));
        let args = [
            ("title", self.title.clone()),
            ("now", now.join(", ")),
            ("peak", self.unit.words(lang, peak)),
            ("at", whole_seconds(reached.map_or(SimTime::ZERO, |(at, _)| *at))),
        ];
        if peak == 0 { W::SpokenFlat } else { W::SpokenPlot }.fill(lang, &args)
    }
}

fn whole_seconds(at: SimTime) -> String {
    format!("{} s", at.as_secs())
}

const HOUR: u64 = 3_600;

impl Chart {
    /// The end of a time axis: it grows in a few steps, so that the past fills most of it.
    #[must_use]
    pub fn axis_end(now: SimTime, until: SimTime) -> SimTime {
        let least = now.as_secs() + now.as_secs() / 16 + 1;
        let steps = [60, 120, 180, 300, 420, 600, 900, 1_200, 1_800, 2_700].into_iter();
        let mut steps = steps.chain((0..20).map(|doubled| HOUR << doubled));
        let end = steps.find(|end| *end >= least).map_or(until, SimTime::from_secs);
        end.min(until).max(now).max(SimTime::from_secs(1))
    }

    /// The labelled moments of the time axis, with at most `most` intervals between them.
    #[must_use]
    pub fn ticks(&self, most: u64, lang: Lang) -> Vec<(SimTime, String)> {
        let end = self.end.as_secs();
        let steps = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1_800].into_iter();
        let mut steps = steps.chain((0..20).map(|doubled| HOUR << doubled));
        let step = steps.find(|step| end / step <= most).unwrap_or(end).max(1);
        let label = |at: SimTime| {
            let rough = || number_format::rough(lang, Span::secs(at.as_secs()));
            (at, if end > HOUR { rough() } else { whole_seconds(at) })
        };
        (0..=end / step).map(|place| SimTime::from_secs(place * step)).map(label).collect()
    }

    /// Everything that can be chosen, in the order of reading.
    pub(super) fn targets(&self) -> Vec<&Target> {
        let mut all = Vec::new();
        for choice in &self.choices {
            all.push(&choice.target);
            all.extend(self.new_pod.iter().filter(|_| choice.shown).map(|(pod, _)| pod));
        }
        all
    }

    /// What "why?" asks about before anything is chosen.
    pub(super) fn focus(&self) -> Option<&Target> {
        let shown = || self.choices.iter().find(|own| own.shown).map(|own| &own.target);
        self.new_pod.as_ref().map(|(pod, _)| pod).or_else(shown)
    }

    /// The chart in sentences, each with what it speaks of.
    pub(super) fn spoken(&self, lang: Lang) -> Vec<(Option<&Target>, String)> {
        const SCALINGS: usize = 6;
        let mut said: Vec<_> = self.plots.iter().map(|plot| (None, plot.spoken(lang))).collect();
        for plot in self.plots.iter().filter(|plot| !plot.scalings.is_empty()) {
            let latest = plot.scalings.iter().skip(plot.scalings.len().saturating_sub(SCALINGS));
            let latest: Vec<String> =
                latest.map(|(at, pods)| format!("{}: {pods:+}", whole_seconds(*at))).collect();
            said.push((None, W::SpokenScalings.fill(lang, &[("list", latest.join(", "))])));
        }
        said.extend(self.formula.iter().map(|formula| (None, formula.sentence())));
        for choice in &self.choices {
            let key = if choice.shown { W::SpokenShown } else { W::SpokenOther };
            said.push((Some(&choice.target), key.fill(lang, &[("name", &choice.name)])));
        }
        let new_pod = self.new_pod.iter();
        said.extend(
            new_pod.map(|(pod, name)| (Some(pod), W::NewPod.fill(lang, &[("name", name)]))),
        );
        said
    }
}
