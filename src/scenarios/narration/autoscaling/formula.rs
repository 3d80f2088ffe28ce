//! Represents an autoscaler's replica formula as a list of terms for display, and formats their values.

use crate::number_format;
use crate::simulation_texts::autoscaling::FormulaText;
use crate::simulation_texts::{Key as _, Lang, localize_decimal};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueUnit {
    /// A plain count, used for pods and custom metrics.
    Count,
    /// Requests per second.
    Rate,
    /// Percent of the resource request.
    Percent,
    Cores,
    Bytes,
}

/// `ceil(replicas × usage / target) = result`, and how the result was applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScalingFormula {
    /// The terms from left to right. Empty if the formula was not evaluated.
    pub terms: Vec<(FormulaTerm, String)>,
    /// The decision, any limit that applied, and what was assumed for pods that were not measured.
    pub outcome: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FormulaTerm {
    /// An operator or a bracket.
    Sign,
    /// The pods that the value is an average of.
    Replicas,
    /// A measured value at or below the target.
    Usage,
    /// A measured value above the target.
    Excess,
    Target,
    Result,
}

impl ScalingFormula {
    pub fn to_sentence(&self) -> String {
        let terms: String = self.terms.iter().map(|(_, text)| text.as_str()).collect();
        if terms.is_empty() { self.outcome.clone() } else { format!("{terms}. {}", self.outcome) }
    }
}

impl ValueUnit {
    /// Formats a value without rounding it, so that a reader can check a formula's result.
    pub(super) fn format_exact(self, lang: Lang, thousandths: u64) -> String {
        let number = |thousandths: u64| {
            let fraction = format!(".{:03}", thousandths % 1_000);
            let fraction = fraction.trim_end_matches('0').trim_end_matches('.');
            number_format::format_count(lang, thousandths / 1_000)
                + &localize_decimal(lang, fraction)
        };
        match self {
            ValueUnit::Count | ValueUnit::Rate => number(thousandths),
            ValueUnit::Bytes => format!("{}Mi", number(thousandths >> 20)),
            ValueUnit::Percent | ValueUnit::Cores => self.format_value(lang, thousandths),
        }
    }

    /// Formats a value with its unit: `%60`, `150m`, `256Mi`, `0,5`.
    pub fn format_value(self, lang: Lang, thousandths: u64) -> String {
        let number = |thousandths: u64| match thousandths {
            1..100 => number_format::format_cores(lang, i64::try_from(thousandths).unwrap_or(0)),
            ..100_000 => number_format::format_tenths(lang, (thousandths + 50) / 100),
            _ => number_format::format_count(lang, thousandths.saturating_add(500) / 1_000),
        };
        match self {
            ValueUnit::Rate if thousandths >= 10_000 => {
                number(thousandths.saturating_add(500) / 1_000 * 1_000)
            }
            ValueUnit::Count | ValueUnit::Rate => number(thousandths),
            ValueUnit::Percent => {
                FormulaText::Percent.fill(lang, &[("number", number(thousandths))])
            }
            ValueUnit::Cores => format!("{thousandths}m"),
            ValueUnit::Bytes => format!("{}Mi", number(thousandths >> 20)),
        }
    }
}
