//! Resource quantities such as `500m` and `1Gi`.
//!
//! Source: kubernetes/apimachinery:pkg/api/resource/quantity.go.

use std::fmt;

const ONE: i128 = 1_000_000_000;
const DECIMAL: [&str; 10] = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"];
const BINARY: [&str; 7] = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];

pub(crate) const SYNTAX: &str =
    "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

/// An amount in billionths. It prints in canonical form.
///
/// Simplified: an amount written with an exponent prints with a decimal suffix.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Quantity {
    pub(crate) nanos: i128,
    is_binary: bool,
}

impl Quantity {
    pub(crate) fn parse(text: &str) -> Option<Quantity> {
        let end = text.find(|c: char| c.is_alphabetic()).unwrap_or(text.len());
        let (number, suffix) = text.split_at(end);
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let mut digits: i128 = format!("{whole}{fraction}").parse().ok()?;
        let mut exponent = 9 - i32::try_from(fraction.len()).ok()?;
        let mut is_binary = false;
        if let Some(index) = DECIMAL.iter().position(|known| *known == suffix) {
            exponent += 3 * i32::try_from(index).ok()? - 9;
        } else if let Some(index) = BINARY.iter().position(|known| *known == suffix) {
            digits = digits.checked_mul(1 << (10 * index))?;
            is_binary = true;
        } else {
            exponent = exponent.checked_add(suffix.strip_prefix(['e', 'E'])?.parse().ok()?)?;
        }
        let scale = 10_i128.checked_pow(exponent.unsigned_abs())?;
        let nanos =
            if exponent < 0 { round_up(digits, scale) } else { digits.checked_mul(scale)? };
        Some(Quantity { nanos, is_binary })
    }

    /// Zero when the text is no quantity.
    pub(crate) fn of(text: &str) -> Quantity {
        Quantity::parse(text).unwrap_or_default()
    }

    pub(crate) fn plus(self, other: Quantity) -> Quantity {
        let is_binary = if self.nanos == 0 { other.is_binary } else { self.is_binary };
        Quantity { nanos: self.nanos.saturating_add(other.nanos), is_binary }
    }

    pub(crate) fn millis(self) -> i128 {
        round_up(self.nanos, 1_000_000)
    }

    pub(crate) fn units(self) -> i128 {
        round_up(self.nanos, ONE)
    }

    /// The share of `whole` in percent, rounded down; 0 of nothing.
    pub(crate) fn percent_of(self, whole: Quantity) -> i128 {
        self.millis().saturating_mul(100).checked_div(whole.millis()).unwrap_or_default()
    }
}

fn round_up(amount: i128, unit: i128) -> i128 {
    amount / unit + (amount % unit).signum()
}

impl fmt::Display for Quantity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.nanos == 0 {
            return f.write_str("0");
        }
        let is_binary = self.is_binary && self.nanos % ONE == 0 && (self.nanos / ONE).abs() >= 1024;
        let (mut amount, base, suffixes) = match is_binary {
            true => (self.nanos / ONE, 1024, &BINARY[..]),
            false => (self.nanos, 1000, &DECIMAL[..]),
        };
        let mut index = 0;
        while amount % base == 0 && index + 1 < suffixes.len() {
            amount /= base;
            index += 1;
        }
        write!(f, "{amount}{}", suffixes[index])
    }
}
