//! The operations on resource quantities that only kubectl needs.

use prova_api::quantity::QuantityFormat;
pub(crate) use prova_api::quantity::{Quantity, QuantityError};

pub(crate) trait QuantityExt {
    /// Parses a quantity that has at least one digit and does not overflow.
    ///
    /// Simplified: an amount written with an exponent prints with a decimal suffix.
    fn parse(text: &str) -> Option<Quantity> {
        let mut quantity: Quantity = text.parse().ok()?;
        if quantity.format == QuantityFormat::DecimalExponent {
            quantity.format = QuantityFormat::DecimalSI;
        }
        let digits = text.trim_start_matches(['+', '-', '.']);
        let has_digit = digits.starts_with(|ch: char| ch.is_ascii_digit());
        (has_digit && quantity.nano.abs() < i128::MAX).then_some(quantity)
    }

    fn parse_or_zero(text: &str) -> Quantity {
        Quantity::parse(text).unwrap_or_default()
    }

    /// Like `milli_value`, but does not saturate at 64 bits.
    fn millis(self) -> i128;

    /// This amount as a percentage of `total`, rounded down; 0 if `total` is zero.
    fn percent_of(self, total: Quantity) -> i128;
}

impl QuantityExt for Quantity {
    fn millis(self) -> i128 {
        self.nano / 1_000_000 + (self.nano % 1_000_000).signum()
    }

    fn percent_of(self, total: Quantity) -> i128 {
        self.millis().saturating_mul(100).checked_div(total.millis()).unwrap_or_default()
    }
}
