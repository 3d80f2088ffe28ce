//! Describes an autoscaler's decision: its formula, its limit and a headline.

use crate::kernel::Span;
use crate::number_format;
use crate::simulation_texts::autoscaling::{FormulaText, ScalingDecisionText, ScalingHeadline};
use crate::simulation_texts::{Key as _, Lang};

use super::decision::{ScalingDecision, ScalingLimit};
use super::formula::{FormulaTerm, ScalingFormula, ValueUnit};

impl ScalingDecision {
    /// The formula with the actual values filled in.
    pub fn build_formula(&self, lang: Lang) -> ScalingFormula {
        let pods = |count: u64| FormulaText::Pods.fill(lang, &[("count", count.to_string())]);
        let mut terms = Vec::new();
        if let Some((reading, (_, result))) = self.deciding_metric().zip(self.formula) {
            let value = reading.unit.format_value(lang, reading.value.unwrap_or(0));
            let target = reading.unit.format_value(lang, reading.target);
            let used = if reading.value > Some(reading.target) {
                FormulaTerm::Excess
            } else {
                FormulaTerm::Usage
            };
            terms = vec![
                (FormulaTerm::Sign, "ceil(".to_owned()),
                (FormulaTerm::Replicas, pods(self.formula_replicas())),
                (FormulaTerm::Sign, " × ".to_owned()),
                (used, format!("{} {value}", reading.label(lang))),
                (FormulaTerm::Sign, " / ".to_owned()),
                (FormulaTerm::Target, FormulaText::Target.fill(lang, &[("value", target)])),
                (FormulaTerm::Sign, ") = ".to_owned()),
                (FormulaTerm::Result, pods(result)),
            ];
        }
        ScalingFormula { terms, outcome: self.describe_outcome(lang) }
    }

    /// Describes whether the formula's result was applied or limited.
    fn describe_outcome(&self, lang: Lang) -> String {
        let window = |span: Span| match span.as_secs() % 60 {
            0 => number_format::approximate_duration(lang, span),
            _ => number_format::compact_duration(lang, span),
        };
        let (key, detail) = match &self.limit {
            None if self.rescaled => (ScalingDecisionText::Applied, String::new()),
            None => (ScalingDecisionText::Same, String::new()),
            Some(ScalingLimit::Tolerance(share)) => {
                (ScalingDecisionText::Tolerance, ValueUnit::Percent.format_value(lang, *share))
            }
            Some(ScalingLimit::DownWindow(span)) => {
                (ScalingDecisionText::DownWindow, window(*span))
            }
            Some(ScalingLimit::UpWindow(span)) => (ScalingDecisionText::UpWindow, window(*span)),
            Some(ScalingLimit::MaxReplicas) => (ScalingDecisionText::Max, String::new()),
            Some(ScalingLimit::MinReplicas) => (ScalingDecisionText::Min, String::new()),
            Some(ScalingLimit::UpPolicy) => (ScalingDecisionText::UpPolicy, String::new()),
            Some(ScalingLimit::DownPolicy) => (ScalingDecisionText::DownPolicy, String::new()),
            Some(ScalingLimit::Unreported) => (ScalingDecisionText::Unreported, String::new()),
            Some(ScalingLimit::Disabled) => (ScalingDecisionText::Disabled, String::new()),
            Some(ScalingLimit::NoRequest) => (ScalingDecisionText::NoRequest, String::new()),
            Some(ScalingLimit::NoMetrics) => (ScalingDecisionText::NoMetrics, String::new()),
            Some(ScalingLimit::Failed(message)) => {
                (ScalingDecisionText::Failed, message.to_string())
            }
        };
        let (from, to) = (self.current.to_string(), self.desired.to_string());
        key.fill(lang, &[("detail", detail), ("from", from), ("to", to)])
    }

    /// Says in one sentence what the autoscaler chose, and when.
    pub fn headline(&self, lang: Lang) -> String {
        use ScalingLimit as Limit;
        let reading = self.deciding_metric();
        let is_above = reading.is_some_and(|reading| reading.value > Some(reading.target));
        let grows = self.desired > self.current;
        let key = match &self.limit {
            _ if self.rescaled && (reading.is_none() || grows != is_above) => {
                ScalingHeadline::Rescaled
            }
            _ if self.rescaled && grows => ScalingHeadline::Grows,
            _ if self.rescaled => ScalingHeadline::Shrinks,
            None | Some(Limit::Tolerance(_) | Limit::Unreported) => ScalingHeadline::Kept,
            Some(Limit::DownWindow(_) | Limit::DownPolicy) => ScalingHeadline::HeldDown,
            Some(Limit::UpWindow(_) | Limit::UpPolicy) => ScalingHeadline::HeldUp,
            Some(Limit::MaxReplicas) => ScalingHeadline::AtMax,
            Some(Limit::MinReplicas) => ScalingHeadline::AtMin,
            Some(Limit::NoMetrics | Limit::Disabled | Limit::NoRequest | Limit::Failed(_)) => {
                ScalingHeadline::NoResult
            }
        };
        let at = number_format::compact_duration(lang, Span::secs(self.at.as_secs()));
        let metric = reading.map(|reading| reading.label(lang)).unwrap_or_default();
        let (from, to) = (self.current.to_string(), self.desired.to_string());
        key.fill(lang, &[("at", at), ("metric", metric), ("from", from), ("to", to)])
    }
}
