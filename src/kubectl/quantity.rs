//! The operations on resource quantities that only kubectl needs.

use prova_api::quantity::Format;
pub(crate) use prova_api::quantity::{Quantity, QuantityError};

pub(crate) trait QuantityExt {
    /// Parses a quantity that has at least one digit and does not overflow.
    ///
    /// Simplified: an amount written with an exponent prints with a decimal suffix.
    fn parse(text: &str) -> Option<Quantity> {
        let mut quantity: Quantity = text.parse().ok()?;
        if quantity.format == Format::DecimalExponent {
            quantity.format = Format::DecimalSI;
        }
        let digits = text.trim_start_matches(['+', '-', '.']);
        let has_digit = digits.starts_with(|ch: char| ch.is_ascii_digit());
        (has_digit && quantity.nano.abs() < i128::MAX).then_some(quantity)
    }

    /// Zero when the text is no quantity.
    fn of(text: &str) -> Quantity {
        Quantity::parse(text).unwrap_or_default()
    }

    /// Like `milli_value`, but does not saturate at 64 bits.
    fn millis(self) -> i128;

    /// The share of `whole` in percent, rounded down; 0 of nothing.
    fn percent_of(self, whole: Quantity) -> i128;
}

impl QuantityExt for Quantity {
    fn millis(self) -> i128 {
        self.nano / 1_000_000 + (self.nano % 1_000_000).signum()
    }

    fn percent_of(self, whole: Quantity) -> i128 {
        self.millis().saturating_mul(100).checked_div(whole.millis()).unwrap_or_default()
    }
}
