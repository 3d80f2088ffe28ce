//! Describes an autoscaler's decision: its formula, its limits, its assumptions and a headline.

use crate::kernel::Span;
use crate::number_format;
use crate::simulation_texts::autoscaling::{FormulaText, ScalingDecisionText, ScalingHeadline};
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::hpa_report::{
    ExcludedPods, ExclusionReason, MetricSource, ProposalHold, ReplicaLimit, TargetType,
};

use super::decision::{ScalingDecision, ScalingLimit};
use super::formula::{FormulaTerm, ScalingFormula, ValueUnit};
use super::metric::{MetricReading, non_negative};

crate::simulation_texts::texts! {
    /// The steps of a calculation that its formula does not show.
    enum CalculationText {
        Reversed { tr: "Karar: {to} pod. Varsayım, ölçeklemenin yönünü tersine çeviremez.", en: "Decision: {to} pod(s). An assumption may not reverse the direction." },
        WrongDirection { tr: "Karar: {to} pod. Sonuç, ölçümün tersi yönde olduğu için uygulanmadı.", en: "Decision: {to} pod(s). The result would scale against the measurement." },
        MetricMissing { tr: "Karar: {to} pod. {metric} ölçümü alınamadıkça pod sayısı azaltılmaz.", en: "Decision: {to} pod(s). There is no scale-down while {metric} is missing." },
        WindowThenLimit { tr: "Karar: {to} pod. Son {window} içindeki sonuçlara göre (stabilization) {held} pod gerekiyordu; {limit} buna izin vermedi.", en: "Decision: {to} pod(s). The results of the last {window} (stabilization) gave {held}, which {limit} did not allow." },
        UpPolicy { tr: "büyüme kuralı (scaleUp policy)", en: "the scale-up policy" },
        DownPolicy { tr: "küçülme kuralı (scaleDown policy)", en: "the scale-down policy" },
        Measured { tr: "{count} podda {value} ölçüldü", en: "Measured {value} on {count} pod(s)" },
        Assumed { tr: "{pods} {value} sayıldı", en: "{pods} counted as {value}" },
        LeftOut { tr: "{pods} hesaba katılmadı", en: "{pods} left out" },
        Unready { tr: "hazır olmayan {count} pod", en: "{count} unready pod(s)" },
        NewlyReady { tr: "yeni hazır olan {count} pod", en: "{count} newly ready pod(s)" },
        Missing { tr: "ölçümü olmayan {count} pod", en: "{count} pod(s) without a sample" },
        FloatingPoint { tr: "Kayan noktalı hesapta sonuç, {exact} değerini çok az aşıyor.", en: "In floating-point arithmetic, the quotient is slightly above {exact}." },
        OtherMetric { tr: "en çok podu öneren ölçüm geçerlidir: {winner}. {metric} ölçümünün önerisi {proposal} pod: {formula}", en: "{winner} decides, as the metric with the highest proposal; {metric} proposed {proposal} pod(s): {formula}" },
        FailedMetric { tr: "{metric} ölçümü alınamadı: {error}", en: "{metric} could not be read: {error}" },
    }
}

impl MetricReading {
    /// The formula with the controller's values. Empty if the controller did not get the metric.
    fn formula_terms(&self, lang: Lang) -> Vec<(FormulaTerm, String)> {
        let Some(calculation) = self.calculation() else { return Vec::new() };
        let formula = calculation.formula;
        let pods = |count: i32| FormulaText::Pods.fill(lang, &[("count", count.to_string())]);
        let value = non_negative(formula.value);
        let usage = if value > self.target { FormulaTerm::Excess } else { FormulaTerm::Usage };
        let target = self.unit.format_exact(lang, self.target);

        let mut terms = vec![(FormulaTerm::Sign, "ceil(".to_owned())];
        if let Some(count) = formula.pods {
            terms.push((FormulaTerm::Replicas, pods(count)));
            terms.push((FormulaTerm::Sign, " × ".to_owned()));
        }
        terms.extend([
            (usage, format!("{} {}", self.label(lang), self.unit.format_exact(lang, value))),
            (FormulaTerm::Sign, " / ".to_owned()),
            (FormulaTerm::Target, FormulaText::Target.fill(lang, &[("value", target)])),
            (FormulaTerm::Sign, ") = ".to_owned()),
            (FormulaTerm::Result, pods(formula.result)),
        ]);
        terms
    }

    /// Says what was measured, and what the formula assumes for the other pods.
    fn describe_assumptions(&self, lang: Lang) -> Option<String> {
        let calculation = self.calculation()?;
        if calculation.excluded.is_empty() {
            return None;
        }
        let format = |value: i64| self.unit.format_value(lang, non_negative(value));
        let measured = [
            ("count", calculation.measured_pods.to_string()),
            ("value", format(calculation.value)),
        ];
        let mut clauses = vec![CalculationText::Measured.fill(lang, &measured)];
        for excluded in &calculation.excluded {
            let pods = ("pods", count_excluded(excluded, lang));
            clauses.push(match excluded.assumed {
                Some(value) => {
                    CalculationText::Assumed.fill(lang, &[pods, ("value", format(value))])
                }
                None => CalculationText::LeftOut.fill(lang, &[pods]),
            });
        }
        Some(format!("{}.", clauses.join("; ")))
    }

    /// Explains a result that is one more than the whole number that the formula's terms give. Like the real
    /// one, the controller divides before it multiplies, and the quotient may be rounded up.
    fn describe_rounding(&self, lang: Lang) -> Option<String> {
        let (definition, formula) = (self.definition(), self.calculation()?.formula);
        let is_total = matches!(definition.source, MetricSource::Object | MetricSource::External);
        if is_total && definition.target_type == TargetType::AverageValue {
            // The controller divides the total, so the displayed average is not one of its operands.
            return None;
        }
        let product = i128::from(formula.pods.unwrap_or(1)) * i128::from(formula.value);
        let exact = i128::from(formula.result) - 1;
        (product == exact * i128::from(definition.target))
            .then(|| CalculationText::FloatingPoint.fill(lang, &[("exact", exact.to_string())]))
    }
}

fn count_excluded(pods: &ExcludedPods, lang: Lang) -> String {
    let text = match pods.reason {
        ExclusionReason::Unready => CalculationText::Unready,
        ExclusionReason::NewlyReady => CalculationText::NewlyReady,
        ExclusionReason::Missing => CalculationText::Missing,
    };
    text.fill(lang, &[("count", pods.count.to_string())])
}

fn format_window(window: Span, lang: Lang) -> String {
    match window.as_secs() % 60 {
        0 => number_format::approximate_duration(lang, window),
        _ => number_format::compact_duration(lang, window),
    }
}

impl ScalingDecision {
    /// The formula with the actual values filled in.
    pub fn build_formula(&self, lang: Lang) -> ScalingFormula {
        let terms = self.deciding_metric().map(|reading| reading.formula_terms(lang));
        let outcome = self.describe_interplay(lang).unwrap_or_else(|| self.describe_limit(lang));
        let sentences: Vec<String> =
            [outcome].into_iter().chain(self.formula_notes(lang)).collect();
        ScalingFormula { terms: terms.unwrap_or_default(), outcome: sentences.join(" ") }
    }

    /// The sentences that a reader needs to get from the measured value to the formula's result.
    pub(crate) fn formula_notes(&self, lang: Lang) -> Vec<String> {
        let Some(reading) = self.deciding_metric() else { return Vec::new() };
        let notes = [reading.describe_assumptions(lang), reading.describe_rounding(lang)];
        notes.into_iter().flatten().collect()
    }

    /// Clauses that name the pods that were not measured, and give the results of the other metrics.
    pub(crate) fn describe_inputs(&self, lang: Lang) -> Vec<String> {
        let Some((deciding, _)) = self.formula else { return Vec::new() };
        let mut clauses = Vec::new();
        let calculation = self.deciding_metric().and_then(MetricReading::calculation);
        for pods in calculation.into_iter().flat_map(|calculation| &calculation.excluded) {
            let more = if pods.count > pods.names.len() { ", …" } else { "" };
            clauses.push(format!(
                "{}: {}{more}",
                count_excluded(pods, lang),
                pods.names.join(", ")
            ));
        }
        for (_, reading) in self.readings.iter().enumerate().filter(|(index, _)| *index != deciding)
        {
            if let Some(calculation) = reading.calculation() {
                let formula =
                    reading.formula_terms(lang).into_iter().map(|(_, text)| text).collect();
                let args = [
                    ("winner", self.readings[deciding].label(lang)),
                    ("metric", reading.label(lang)),
                    ("proposal", calculation.proposal.to_string()),
                    ("formula", formula),
                ];
                clauses.push(CalculationText::OtherMetric.fill(lang, &args));
            } else if let Some(error) = reading.error() {
                let args = [("metric", reading.label(lang)), ("error", error.to_owned())];
                clauses.push(CalculationText::FailedMetric.fill(lang, &args));
            }
        }
        clauses
    }

    /// Describes a count that the stabilization window changed, and then a policy or `maxReplicas` too.
    pub(crate) fn describe_interplay(&self, lang: Lang) -> Option<String> {
        let recommendation = self.recommendation()?;
        let stabilization = recommendation.stabilization?;
        if self.limit.is_none() || self.proposal == self.desired {
            return None;
        }
        let limit = match recommendation.limit? {
            ReplicaLimit::MaxReplicas => "maxReplicas",
            ReplicaLimit::ScaleUpPolicy => CalculationText::UpPolicy.text(lang),
            ReplicaLimit::ScaleDownPolicy => CalculationText::DownPolicy.text(lang),
            // The minimum gives the same count with any window.
            ReplicaLimit::MinReplicas => return None,
        };
        let args = [
            ("to", self.desired.to_string()),
            ("window", format_window(stabilization.window, lang)),
            ("held", stabilization.replicas.to_string()),
            ("limit", limit.to_owned()),
        ];
        Some(CalculationText::WindowThenLimit.fill(lang, &args))
    }

    /// Describes whether the formula's result was applied or limited.
    fn describe_limit(&self, lang: Lang) -> String {
        let (from, to) = (self.current.to_string(), self.desired.to_string());
        let (key, detail) = match &self.limit {
            None if self.rescaled => (ScalingDecisionText::Applied, String::new()),
            None => (ScalingDecisionText::Same, String::new()),
            Some(ScalingLimit::Tolerance(share)) => {
                (ScalingDecisionText::Tolerance, ValueUnit::Percent.format_value(lang, *share))
            }
            Some(ScalingLimit::DownWindow(span)) => {
                (ScalingDecisionText::DownWindow, format_window(*span, lang))
            }
            Some(ScalingLimit::UpWindow(span)) => {
                (ScalingDecisionText::UpWindow, format_window(*span, lang))
            }
            Some(ScalingLimit::MaxReplicas) => (ScalingDecisionText::Max, String::new()),
            Some(ScalingLimit::MinReplicas) => (ScalingDecisionText::Min, String::new()),
            Some(ScalingLimit::UpPolicy) => (ScalingDecisionText::UpPolicy, String::new()),
            Some(ScalingLimit::DownPolicy) => (ScalingDecisionText::DownPolicy, String::new()),
            Some(ScalingLimit::Unreported) if self.hold() == Some(ProposalHold::Reversed) => {
                return CalculationText::Reversed.fill(lang, &[("to", to)]);
            }
            Some(ScalingLimit::Unreported) => {
                return CalculationText::WrongDirection.fill(lang, &[("to", to)]);
            }
            Some(ScalingLimit::NoRequest | ScalingLimit::NoMetrics) if self.formula.is_some() => {
                let failed = self.readings.iter().find(|reading| reading.error().is_some());
                let metric = failed.map(|reading| reading.label(lang)).unwrap_or_default();
                return CalculationText::MetricMissing
                    .fill(lang, &[("to", to), ("metric", metric)]);
            }
            Some(ScalingLimit::Disabled) => (ScalingDecisionText::Disabled, String::new()),
            Some(ScalingLimit::NoRequest) => (ScalingDecisionText::NoRequest, String::new()),
            Some(ScalingLimit::NoMetrics) => (ScalingDecisionText::NoMetrics, String::new()),
            Some(ScalingLimit::Failed(message)) => {
                (ScalingDecisionText::Failed, message.to_string())
            }
        };
        key.fill(lang, &[("detail", detail), ("from", from), ("to", to)])
    }

    /// Says in one sentence what the autoscaler chose, and when.
    pub fn headline(&self, lang: Lang) -> String {
        use ScalingLimit as Limit;
        let reading = self.deciding_metric();
        let is_above = reading.is_some_and(MetricReading::is_above_target);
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
