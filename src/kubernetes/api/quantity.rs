//! Resource quantities: `100m`, `64Mi`, `1e3`.
//!
//! A quantity stores its value and its notation. Values are stored in billionths, the finest precision that
//! Kubernetes supports.

use std::fmt;
use std::str::FromStr;

use serde::de::Visitor;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::meta::Str;
use crate::kernel::OrderedMap;

/// The notation of a quantity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum QuantityFormat {
    /// A decimal suffix (powers of ten), as in `100m` or `2k`.
    #[default]
    DecimalSI,
    /// A binary suffix (powers of 1024), as in `64Mi`.
    BinarySI,
    /// Scientific notation, as in `1e3`.
    DecimalExponent,
}

/// An amount of a resource.
#[derive(Clone, Copy, Debug, Default)]
pub struct Quantity {
    /// The value in billionths.
    pub nano: i128,
    /// The notation used for formatting.
    pub format: QuantityFormat,
}

/// Amounts by resource name (`cpu`, `memory`, `pods`, …).
pub type ResourceList = OrderedMap<Str, Quantity>;

const NANOS_PER_UNIT: i128 = 1_000_000_000;

/// The maximum value of a binary quantity.
const MAX_UNITS: i128 = i64::MAX as i128;

impl Quantity {
    /// Creates a quantity from thousandths, such as millicores.
    pub fn from_milli(milli: i64) -> Self {
        Quantity { nano: i128::from(milli) * 1_000_000, format: QuantityFormat::DecimalSI }
    }

    /// Creates a quantity from whole units.
    pub fn from_units(units: i64, format: QuantityFormat) -> Self {
        Quantity { nano: i128::from(units) * NANOS_PER_UNIT, format }
    }

    /// The value in units, rounded up.
    #[inline]
    pub fn value(&self) -> i64 {
        self.checked_ceil_units::<1_000_000_000>().unwrap_or_else(|| self.scaled_value(0))
    }

    /// The value in thousandths, rounded up.
    #[inline]
    pub fn milli_value(&self) -> i64 {
        self.checked_ceil_units::<1_000_000>().unwrap_or_else(|| self.scaled_value(-3))
    }

    /// Converts the amount to the given unit, rounding up. This is a fast path for non-negative amounts that
    /// fit in 64 bits, where division is ten times faster.
    #[inline]
    fn checked_ceil_units<const NANOS: u64>(&self) -> Option<i64> {
        Some(u64::try_from(self.nano).ok()?.div_ceil(NANOS).cast_signed())
    }

    /// The value in units of `10^scale`, rounded away from zero.
    pub fn scaled_value(&self, scale: i32) -> i64 {
        let value = match u32::try_from(scale + 9) {
            Ok(power) => match 10i128.checked_pow(power) {
                Some(unit) => div_away_from_zero(self.nano, unit),
                None => self.nano.signum(),
            },
            // The scale is finer than the stored precision, so the result is exact.
            Err(_) => 10i128
                .checked_pow((scale + 9).unsigned_abs())
                .and_then(|factor| self.nano.checked_mul(factor))
                .unwrap_or(if self.nano < 0 { i128::MIN } else { i128::MAX }),
        };
        i64::try_from(value).unwrap_or(if value < 0 { i64::MIN } else { i64::MAX })
    }

    /// Rounds away from zero to a multiple of `10^scale`. Returns whether the value was already exact.
    pub fn round_up(&mut self, scale: i32) -> bool {
        let Some(unit) = u32::try_from(scale + 9).ok().and_then(|power| 10i128.checked_pow(power))
        else {
            return true;
        };
        let rounded = div_away_from_zero(self.nano, unit) * unit;
        let exact = rounded == self.nano;
        self.nano = rounded;
        exact
    }

    /// Returns the sum. If `self` is zero, it has the format of `other`.
    #[must_use]
    pub fn plus(self, other: Quantity) -> Quantity {
        let format = if self.nano == 0 { other.format } else { self.format };
        Quantity { nano: self.nano.saturating_add(other.nano), format }
    }

    /// Returns the difference. If `self` is zero, it has the format of `other`.
    #[must_use]
    pub fn minus(self, other: Quantity) -> Quantity {
        let format = if self.nano == 0 { other.format } else { self.format };
        Quantity { nano: self.nano.saturating_sub(other.nano), format }
    }
}

fn div_away_from_zero(a: i128, b: i128) -> i128 {
    let quotient = a / b;
    if a % b == 0 { quotient } else { quotient + a.signum() }
}

/// The parts of a quantity string: sign, integer digits, fraction digits and suffix.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuantityParts<'a> {
    /// Whether the quantity has no minus sign.
    pub positive: bool,
    /// The digits before the decimal point, without leading zeros, or `0` if there are none.
    pub integer: &'a str,
    /// Digits after the point.
    pub fraction: &'a str,
    /// The unit or exponent.
    pub suffix: &'a str,
}

impl<'a> QuantityParts<'a> {
    /// Splits a quantity string into its parts.
    ///
    /// Errors: unexpected characters follow the suffix.
    /// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go, `parseQuantityString`.
    pub fn split(text: &'a str) -> Result<QuantityParts<'a>, QuantityError> {
        let (positive, rest) = match text.as_bytes().first() {
            Some(b'-') => (false, &text[1..]),
            Some(b'+') => (true, &text[1..]),
            _ => (true, text),
        };
        let (integer, rest) = split_while(rest.trim_start_matches('0'), |c| c.is_ascii_digit());
        let (fraction, rest) = match rest.strip_prefix('.') {
            Some(tail) => split_while(tail, |c| c.is_ascii_digit()),
            None => ("", rest),
        };
        let (_, tail) = split_while(rest, |c| "eEinumkKMGTP".contains(c));
        let tail = tail.strip_prefix(['-', '+']).unwrap_or(tail);
        if tail.chars().all(|c| c.is_ascii_digit()) {
            let integer = if integer.is_empty() { "0" } else { integer };
            Ok(QuantityParts { positive, integer, fraction, suffix: rest })
        } else {
            Err(QuantityError)
        }
    }
}

fn split_while(text: &str, keep: impl Fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(|c| !keep(c)).unwrap_or(text.len()))
}

/// Returns the base, exponent and format of a suffix.
fn parse_suffix(suffix: &str) -> Option<(u32, i32, QuantityFormat)> {
    const DECIMAL: [(&str, i32); 10] = [
        ("n", -9),
        ("u", -6),
        ("m", -3),
        ("", 0),
        ("k", 3),
        ("M", 6),
        ("G", 9),
        ("T", 12),
        ("P", 15),
        ("E", 18),
    ];
    const BINARY: [(&str, i32); 6] =
        [("Ki", 10), ("Mi", 20), ("Gi", 30), ("Ti", 40), ("Pi", 50), ("Ei", 60)];
    let find = |table: &[(&str, i32)]| {
        table.iter().find(|(name, _)| *name == suffix).map(|(_, power)| *power)
    };
    if let Some(power) = find(&DECIMAL) {
        return Some((10, power, QuantityFormat::DecimalSI));
    }
    if let Some(power) = find(&BINARY) {
        return Some((2, power, QuantityFormat::BinarySI));
    }
    let exponent = suffix.strip_prefix(['e', 'E'])?;
    let power = exponent.parse::<i32>().ok().filter(|power| *power != i32::MIN)?;
    Some((10, power, QuantityFormat::DecimalExponent))
}

impl std::hash::Hash for Quantity {
    /// Hashes only the value, consistent with `PartialEq`.
    fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
        self.nano.hash(state);
    }
}

impl PartialEq for Quantity {
    fn eq(&self, other: &Self) -> bool {
        self.nano == other.nano
    }
}

impl Eq for Quantity {}

impl PartialOrd for Quantity {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Quantity {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.nano.cmp(&other.nano)
    }
}

/// An error from parsing a quantity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuantityError;

impl fmt::Display for QuantityError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'")
    }
}

impl FromStr for Quantity {
    type Err = QuantityError;

    /// Parses a quantity. Rounds away from zero to billionths, so a nonzero request stays nonzero.
    ///
    /// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go, `ParseQuantity`.
    fn from_str(text: &str) -> Result<Self, QuantityError> {
        if text.is_empty() {
            return Err(QuantityError);
        }
        let parts = QuantityParts::split(text)?;
        let (base, power, mut format) = parse_suffix(parts.suffix).ok_or(QuantityError)?;
        let magnitude = magnitude_in_nanos(&parts, base, power);
        let capped = if format == QuantityFormat::BinarySI {
            magnitude.min(MAX_UNITS * NANOS_PER_UNIT)
        } else {
            magnitude
        };
        if format == QuantityFormat::BinarySI && capped > 0 && capped < NANOS_PER_UNIT {
            format = QuantityFormat::DecimalSI;
        }
        Ok(Quantity { nano: if parts.positive { capped } else { -capped }, format })
    }
}

/// Returns the absolute value in billionths. The result is rounded up and saturates on overflow.
fn magnitude_in_nanos(parts: &QuantityParts<'_>, base: u32, power: i32) -> i128 {
    // Further digits cannot affect the result, which is rounded to billionths and saturates.
    const MAX_DIGITS: usize = 36;
    let digits: Vec<u8> = parts.integer.bytes().chain(parts.fraction.bytes()).collect();
    let leading = digits.iter().take_while(|digit| **digit == b'0').count();
    let significant = &digits[leading..];
    let digit_count = significant.len().min(MAX_DIGITS);
    let dropped = significant.len() - digit_count;
    let inexact = significant[digit_count..].iter().any(|digit| *digit != b'0');
    let mantissa = significant[..digit_count]
        .iter()
        .fold(0i128, |sum, digit| sum * 10 + i128::from(digit - b'0'));
    if mantissa == 0 {
        return 0;
    }
    let decimals = i64::try_from(parts.fraction.len()).unwrap_or(i64::MAX / 2);
    let dropped = i64::try_from(dropped).unwrap_or(i64::MAX / 2);
    let decimal = if base == 10 { i64::from(power) } else { 0 };
    let binary = if base == 2 { power.unsigned_abs() } else { 0 };
    let exponent = 9 + decimal - decimals + dropped;
    // Apply the binary factor (up to 2^60) first, so that a negative exponent loses no precision. If the
    // product overflows, the value is far above the cap anyway.
    let mantissa = mantissa.saturating_mul(1i128 << binary);
    let pow10 = |power: i64| u32::try_from(power).ok().and_then(|power| 10i128.checked_pow(power));
    if exponent >= 0 {
        return pow10(exponent).map_or(i128::MAX, |factor| mantissa.saturating_mul(factor));
    }
    let rounded = pow10(-exponent).map_or(1, |unit| div_away_from_zero(mantissa, unit));
    rounded + i128::from(inexact && mantissa % pow10(-exponent).unwrap_or(1) == 0)
}

impl fmt::Display for Quantity {
    /// Formats the quantity in canonical form, using the largest suffix for which the number is still an
    /// integer. If no suffix is large enough, an exponent is used.
    ///
    /// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go, `CanonicalizeBytes`, and
    /// pkg/api/resource/quantity_test.go, `TestQuantityString`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const BINARY: [&str; 7] = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];
        const DECIMAL: [&str; 10] = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"];
        if self.nano == 0 {
            return f.write_str("0");
        }
        let mut by_exponent = self.format == QuantityFormat::DecimalExponent;
        let is_integer = self.nano % NANOS_PER_UNIT == 0;
        if self.format == QuantityFormat::BinarySI
            && is_integer
            && self.nano.abs() >= 1024 * NANOS_PER_UNIT
        {
            let (units, times) = remove_factors(self.nano / NANOS_PER_UNIT, 1024);
            if let Some(suffix) = BINARY.get(times) {
                return write!(f, "{units}{suffix}");
            }
            by_exponent = true;
        }
        let (mantissa, thousands) = remove_factors(self.nano, 1000);
        match DECIMAL.get(thousands) {
            Some(&"") => write!(f, "{mantissa}"),
            Some(suffix) if !by_exponent => write!(f, "{mantissa}{suffix}"),
            _ => write!(f, "{mantissa}e{}", i64::try_from(thousands).unwrap_or(0) * 3 - 9),
        }
    }
}

/// Divides a nonzero number by `factor` as often as possible. Returns the result and the count.
const fn remove_factors(mut number: i128, factor: i128) -> (i128, usize) {
    let mut times = 0;
    while number % factor == 0 {
        number /= factor;
        times += 1;
    }
    (number, times)
}

impl Serialize for Quantity {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Quantity {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(QuantityVisitor)
    }
}

/// Accepts a quantity as a string or as a number.
struct QuantityVisitor;

impl Visitor<'_> for QuantityVisitor {
    type Value = Quantity;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a quantity")
    }

    fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<Quantity, E> {
        text.parse().map_err(E::custom)
    }

    fn visit_i64<E: serde::de::Error>(self, number: i64) -> Result<Quantity, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_u64<E: serde::de::Error>(self, number: u64) -> Result<Quantity, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_f64<E: serde::de::Error>(self, number: f64) -> Result<Quantity, E> {
        self.visit_str(&number.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fast_path_rounds_like_scaled_value() {
        let edge = i128::from(u64::MAX);
        for nano in [
            0,
            1,
            999_999,
            1_000_000,
            1_000_001,
            NANOS_PER_UNIT,
            NANOS_PER_UNIT + 1,
            edge,
            edge + 1,
            -1,
        ] {
            let amount = Quantity { nano, format: QuantityFormat::DecimalSI };
            assert_eq!(amount.value(), amount.scaled_value(0), "{nano}");
            assert_eq!(amount.milli_value(), amount.scaled_value(-3), "{nano}");
        }
    }

    #[test]
    fn quantities_display_in_canonical_form() {
        for (text, canonical) in [
            ("1024Mi", "1Gi"),
            ("1000M", "1G"),
            (".000001Ki", "1024u"),
            ("0.5", "500m"),
            ("100m", "100m"),
            ("1500Mi", "1500Mi"),
            ("1e3", "1e3"),
            ("-9.5", "-9500m"),
            ("1000E", "1e21"),
            ("-1024E", "-1024E"),
            ("2000000E", "2e24"),
        ] {
            assert_eq!(text.parse::<Quantity>().map(|q| q.to_string()), Ok(canonical.to_owned()));
        }
    }

    #[test]
    fn values_beyond_the_largest_suffix_display_exactly() {
        let sum = |units: i128| {
            Quantity { nano: units * NANOS_PER_UNIT, format: QuantityFormat::BinarySI }.to_string()
        };
        assert_eq!(sum(3 << 69), "1536Ei");
        assert_eq!(sum(1 << 70), "1180591620717411303424");
        assert_eq!(sum(-(1 << 70)), "-1180591620717411303424");
        assert_eq!(sum(1000 << 70), "1180591620717411303424e3");
    }

    #[test]
    fn rejects_invalid_quantities() {
        let min_exponent = "1e-2147483648";
        for text in
            ["", "1i", "1e", " 1", "1 ", "1+1.0M", "ten", "1Kb", "1e2147483648", min_exponent]
        {
            assert_eq!(text.parse::<Quantity>(), Err(QuantityError), "{text}");
        }
    }

    #[test]
    fn extreme_exponents_saturate() {
        let huge: Quantity = "1e9999".parse().expect("a quantity");
        assert_eq!(huge.value(), i64::MAX);
        let tiny: Quantity = "1e-9999".parse().expect("a quantity");
        assert_eq!(tiny.nano, 1);
    }
}
