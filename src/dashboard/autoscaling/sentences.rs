//! An autoscaler's decision in words: its formula, what limited it, and a headline.

use crate::dashboard::picture::{Formula, Term, Unit};
use crate::kernel::Span;
use crate::narration::number_format;
use crate::texts::dashboard::views::chart::{ChartWords as W, Limits, Situation};
use crate::texts::{Key as _, Lang};

use super::decision::{Decision, Limit};

impl Decision {
    /// The calculation with its numbers.
    pub(crate) fn formula(&self, lang: Lang) -> Formula {
        let pods = |count: u64| W::Pods.fill(lang, &[("count", count.to_string())]);
        let mut terms = Vec::new();
        if let Some((reading, (_, result))) = self.deciding().zip(self.formula) {
            let value = reading.unit.words(lang, reading.value.unwrap_or(0));
            let target = reading.unit.words(lang, reading.target);
            let used =
                if reading.value > Some(reading.target) { Term::Excess } else { Term::Usage };
            terms = vec![
                (Term::Sign, "ceil(".to_owned()),
                (Term::Replicas, pods(self.pods())),
                (Term::Sign, " × ".to_owned()),
                (used, format!("{} {value}", reading.label(lang))),
                (Term::Sign, " / ".to_owned()),
                (Term::Target, W::Target.fill(lang, &[("value", target)])),
                (Term::Sign, ") = ".to_owned()),
                (Term::Result, pods(result)),
            ];
        }
        Formula { terms, outcome: self.outcome(lang) }
    }

    /// What became of the formula's result.
    fn outcome(&self, lang: Lang) -> String {
        let window = |span: Span| match span.as_secs() % 60 {
            0 => number_format::rough(lang, span),
            _ => number_format::short(lang, span),
        };
        let (key, detail) = match &self.limit {
            None if self.rescaled => (Limits::Applied, String::new()),
            None => (Limits::Same, String::new()),
            Some(Limit::Tolerance(share)) => (Limits::Tolerance, Unit::Percent.words(lang, *share)),
            Some(Limit::DownWindow(span)) => (Limits::DownWindow, window(*span)),
            Some(Limit::UpWindow(span)) => (Limits::UpWindow, window(*span)),
            Some(Limit::MaxReplicas) => (Limits::Max, String::new()),
            Some(Limit::MinReplicas) => (Limits::Min, String::new()),
            Some(Limit::UpPolicy) => (Limits::UpPolicy, String::new()),
            Some(Limit::DownPolicy) => (Limits::DownPolicy, String::new()),
            Some(Limit::UnmeasuredPods) => (Limits::Unmeasured, String::new()),
            Some(Limit::Rounding) => (Limits::Rounding, String::new()),
            Some(Limit::Disabled) => (Limits::Disabled, String::new()),
            Some(Limit::NoRequest) => (Limits::NoRequest, String::new()),
            Some(Limit::NoMetrics) => (Limits::NoMetrics, String::new()),
            Some(Limit::Failed(message)) => (Limits::Failed, message.to_string()),
        };
        let (from, to) = (self.current.to_string(), self.desired.to_string());
        key.fill(lang, &[("detail", detail), ("from", from), ("to", to)])
    }

    /// The situation in one plain sentence.
    pub(crate) fn headline(&self, lang: Lang) -> String {
        let reading = self.deciding();
        let is_above = reading.is_some_and(|own| own.value > Some(own.target));
        let grows = self.desired > self.current;
        let key = match (&self.limit, self.rescaled) {
            (_, true) if reading.is_none() || grows != is_above => Situation::Rescaled,
            (_, true) if grows => Situation::Grows,
            (_, true) => Situation::Shrinks,
            (None | Some(Limit::Tolerance(_) | Limit::Rounding), _) => Situation::Enough,
            (Some(Limit::DownWindow(_) | Limit::DownPolicy), _) => Situation::WaitsToShrink,
            (Some(Limit::UpWindow(_) | Limit::UpPolicy), _) => Situation::WaitsToGrow,
            (Some(Limit::MaxReplicas), _) => Situation::AtMax,
            (Some(Limit::MinReplicas), _) => Situation::AtMin,
            (Some(Limit::UnmeasuredPods), _) => Situation::WaitsForPods,
            (Some(Limit::NoMetrics), _) => Situation::NoMetrics,
            (Some(Limit::Disabled | Limit::NoRequest | Limit::Failed(_)), _) => Situation::Stuck,
        };
        let metric = reading.map(|own| own.label(lang)).unwrap_or_default();
        let (from, to) = (self.current.to_string(), self.desired.to_string());
        key.fill(lang, &[("metric", metric), ("from", from), ("to", to)])
    }
}
