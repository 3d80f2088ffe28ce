//! The syntax of Go's durations, such as `1m30s`. Each caller adds its limits and error messages.
//!
//! Source: golang/go:src/time/format.go, `ParseDuration`.

/// A number with its unit, such as `1.5h`. No part has been validated.
#[derive(Clone, Copy, Debug)]
pub struct DurationTerm<'a> {
    /// The digits before the decimal point.
    pub whole: &'a str,
    /// The digits after the decimal point.
    pub fraction: &'a str,
    /// The text up to the next number.
    pub unit: &'a str,
}

/// Splits an unsigned duration into its terms. A bare `0` needs no unit and has no terms.
pub fn split_terms(text: &str) -> impl Iterator<Item = DurationTerm<'_>> {
    let is_numeric = |ch: char| ch.is_ascii_digit() || ch == '.';
    let mut rest = if text == "0" { "" } else { text };
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        let (number, tail) = rest.split_at(rest.find(|ch| !is_numeric(ch)).unwrap_or(rest.len()));
        let (unit, tail) = tail.split_at(tail.find(is_numeric).unwrap_or(tail.len()));
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        rest = tail;
        Some(DurationTerm { whole, fraction, unit })
    })
}

impl DurationTerm<'_> {
    /// The length of the unit in nanoseconds, or `None` for an unknown unit.
    pub fn unit_nanos(&self) -> Option<i128> {
        match self.unit {
            "ns" => Some(1),
            "us" | "µs" => Some(1_000),
            "ms" => Some(1_000_000),
            "s" => Some(1_000_000_000),
            "m" => Some(60_000_000_000),
            "h" => Some(3_600_000_000_000),
            _ => None,
        }
    }

    /// The number times `factor`, rounded down, or `None` if it is malformed or overflows.
    pub fn scaled(&self, factor: i128) -> Option<i128> {
        let digits: i128 = format!("{}{}", self.whole, self.fraction).parse().ok()?;
        let scale = 10_i128.checked_pow(u32::try_from(self.fraction.len()).ok()?)?;
        let fraction = (digits % scale).checked_mul(factor)? / scale;
        (digits / scale).checked_mul(factor)?.checked_add(fraction)
    }
}
