//! Resource quantities: `100m`, `64Mi`, `1e3`.
//!
//! A quantity remembers its value and the style it was written in. Values are kept in
//! billionths, the finest that Kubernetes keeps.

use std::fmt;
use std::str::FromStr;

use serde::de::Visitor;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::meta::Str;
use crate::kernel::OrderedMap;

/// The style of writing a quantity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Format {
    /// `100m`, `2k`: powers of ten.
    #[default]
    DecimalSI,
    /// `64Mi`: powers of 1024.
    BinarySI,
    /// `1e3`.
    DecimalExponent,
}

/// An amount of a resource.
#[derive(Clone, Copy, Debug, Default)]
pub struct Quantity {
    /// The value in billionths.
    pub nano: i128,
    /// How it was written.
    pub format: Format,
}

/// Amounts by resource name (`cpu`, `memory`, `pods`, …).
pub type ResourceList = OrderedMap<Str, Quantity>;

/// Billionths in a unit.
const NANO: i128 = 1_000_000_000;

/// Binary quantities saturate here.
const MAX_UNITS: i128 = i64::MAX as i128;

impl Quantity {
    /// `milli` thousandths, as CPUs are counted.
    #[must_use]
    pub fn from_milli(milli: i64) -> Self {
        Quantity { nano: i128::from(milli) * 1_000_000, format: Format::DecimalSI }
    }

    /// A whole number of units.
    #[must_use]
    pub fn from_units(units: i64, format: Format) -> Self {
        Quantity { nano: i128::from(units) * NANO, format }
    }

    /// The value in units, rounded up.
    #[inline]
    #[must_use]
    pub fn value(&self) -> i64 {
        self.in_units::<1_000_000_000>().unwrap_or_else(|| self.scaled_value(0))
    }

    /// The value in thousandths, rounded up.
    #[inline]
    #[must_use]
    pub fn milli_value(&self) -> i64 {
        self.in_units::<1_000_000>().unwrap_or_else(|| self.scaled_value(-3))
    }

    /// In units of `NANOS`, rounded up, if the amount is not negative and has 64 bits: most have, and
    /// dividing them is ten times quicker.
    #[inline]
    fn in_units<const NANOS: u64>(&self) -> Option<i64> {
        Some(u64::try_from(self.nano).ok()?.div_ceil(NANOS).cast_signed())
    }

    /// The value in units of `10^scale`, rounded away from zero.
    #[must_use]
    pub fn scaled_value(&self, scale: i32) -> i64 {
        let value = match u32::try_from(scale + 9) {
            Ok(power) => match 10i128.checked_pow(power) {
                Some(unit) => div_away(self.nano, unit),
                None => self.nano.signum(),
            },
            // Finer than is kept: exact, with zeros behind.
            Err(_) => 10i128
                .checked_pow((scale + 9).unsigned_abs())
                .and_then(|factor| self.nano.checked_mul(factor))
                .unwrap_or(if self.nano < 0 { i128::MIN } else { i128::MAX }),
        };
        i64::try_from(value).unwrap_or(if value < 0 { i64::MIN } else { i64::MAX })
    }

    /// Rounds away from zero to a multiple of `10^scale`; whether nothing had to be rounded.
    pub fn round_up(&mut self, scale: i32) -> bool {
        let Some(unit) = u32::try_from(scale + 9).ok().and_then(|power| 10i128.checked_pow(power))
        else {
            return true;
        };
        let rounded = div_away(self.nano, unit) * unit;
        let exact = rounded == self.nano;
        self.nano = rounded;
        exact
    }

    /// The sum; a zero takes over the style of what is added to it.
    #[must_use]
    pub fn plus(self, other: Quantity) -> Quantity {
        let format = if self.nano == 0 { other.format } else { self.format };
        Quantity { nano: self.nano.saturating_add(other.nano), format }
    }

    /// The difference; a zero takes over the style of what is taken from it.
    #[must_use]
    pub fn minus(self, other: Quantity) -> Quantity {
        let format = if self.nano == 0 { other.format } else { self.format };
        Quantity { nano: self.nano.saturating_sub(other.nano), format }
    }
}

/// Division that rounds away from zero.
fn div_away(a: i128, b: i128) -> i128 {
    let quotient = a / b;
    if a % b == 0 { quotient } else { quotient + a.signum() }
}

/// A quantity's text in its parts: sign, digits before and after the point, suffix.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Parts<'a> {
    /// Whether there is no minus.
    pub positive: bool,
    /// Digits before the point without leading zeros; `0` when there are none.
    pub integer: &'a str,
    /// Digits after the point.
    pub fraction: &'a str,
    /// The rest: a unit or an exponent.
    pub suffix: &'a str,
}

impl<'a> Parts<'a> {
    /// Splits a text.
    ///
    /// Errors: something stands behind the suffix.
    /// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go, `parseQuantityString`.
    pub fn split(text: &'a str) -> Result<Parts<'a>, QuantityError> {
        let (positive, rest) = match text.as_bytes().first() {
            Some(b'-') => (false, &text[1..]),
            Some(b'+') => (true, &text[1..]),
            _ => (true, text),
        };
        let (integer, rest) = split_while(rest.trim_start_matches('0'), |c| c.is_ascii_digit());
        let (fraction, rest) = match rest.strip_prefix('.') {
            Some(behind) => split_while(behind, |c| c.is_ascii_digit()),
            None => ("", rest),
        };
        let (_, tail) = split_while(rest, |c| "eEinumkKMGTP".contains(c));
        let tail = tail.strip_prefix(['-', '+']).unwrap_or(tail);
        if tail.chars().all(|c| c.is_ascii_digit()) {
            let integer = if integer.is_empty() { "0" } else { integer };
            Ok(Parts { positive, integer, fraction, suffix: rest })
        } else {
            Err(QuantityError)
        }
    }
}

fn split_while(text: &str, keep: impl Fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(|c| !keep(c)).unwrap_or(text.len()))
}

/// What a suffix multiplies by: a base, its power, and the style it belongs to.
fn interpret(suffix: &str) -> Option<(u32, i32, Format)> {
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
        return Some((10, power, Format::DecimalSI));
    }
    if let Some(power) = find(&BINARY) {
        return Some((2, power, Format::BinarySI));
    }
    let exponent = suffix.strip_prefix(['e', 'E'])?;
    let power = exponent.parse::<i32>().ok().filter(|power| *power != i32::MIN)?;
    Some((10, power, Format::DecimalExponent))
}

impl std::hash::Hash for Quantity {
    /// As equality: by value, however it was written.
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

/// Why a text is not a quantity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuantityError;

impl fmt::Display for QuantityError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'")
    }
}

impl FromStr for Quantity {
    type Err = QuantityError;

    /// Reads a quantity. What is finer than a billionth is rounded away from zero, so that
    /// whoever asks for something gets something.
    ///
    /// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go, `ParseQuantity`.
    fn from_str(text: &str) -> Result<Self, QuantityError> {
        if text.is_empty() {
            return Err(QuantityError);
        }
        let parts = Parts::split(text)?;
        let (base, power, mut format) = interpret(parts.suffix).ok_or(QuantityError)?;
        let magnitude = nano_of(&parts, base, power);
        let capped =
            if format == Format::BinarySI { magnitude.min(MAX_UNITS * NANO) } else { magnitude };
        if format == Format::BinarySI && capped > 0 && capped < NANO {
            format = Format::DecimalSI;
        }
        Ok(Quantity { nano: if parts.positive { capped } else { -capped }, format })
    }
}

/// The magnitude in billionths, rounded up, saturating.
fn nano_of(parts: &Parts<'_>, base: u32, power: i32) -> i128 {
    // Digits beyond these cannot change a value that is rounded to billionths and saturates.
    const KEPT: usize = 36;
    let digits: Vec<u8> = parts.integer.bytes().chain(parts.fraction.bytes()).collect();
    let leading = digits.iter().take_while(|digit| **digit == b'0').count();
    let significant = &digits[leading..];
    let kept = significant.len().min(KEPT);
    let dropped = significant.len() - kept;
    let lost = significant[kept..].iter().any(|digit| *digit != b'0');
    let mantissa =
        significant[..kept].iter().fold(0i128, |sum, digit| sum * 10 + i128::from(digit - b'0'));
    if mantissa == 0 {
        return 0;
    }
    let places = i64::try_from(parts.fraction.len()).unwrap_or(i64::MAX / 2);
    let dropped = i64::try_from(dropped).unwrap_or(i64::MAX / 2);
    let decimal = if base == 10 { i64::from(power) } else { 0 };
    let binary = if base == 2 { power.unsigned_abs() } else { 0 };
    let exponent = 9 + decimal - places + dropped;
    // Binary factors up to 2^60 first: with a negative exponent they keep it exact as long as
    // the product fits; where it does not, the value is far above the cap.
    let mantissa = mantissa.saturating_mul(1i128 << binary);
    let ten = |power: i64| u32::try_from(power).ok().and_then(|power| 10i128.checked_pow(power));
    if exponent >= 0 {
        return ten(exponent).map_or(i128::MAX, |factor| mantissa.saturating_mul(factor));
    }
    let rounded = ten(-exponent).map_or(1, |unit| div_away(mantissa, unit));
    rounded + i128::from(lost && mantissa % ten(-exponent).unwrap_or(1) == 0)
}

impl fmt::Display for Quantity {
    /// The canonical form: the largest unit that leaves a whole number. What would need a larger unit
    /// than there is has an exponent instead.
    ///
    /// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go, `CanonicalizeBytes`, and
    /// pkg/api/resource/quantity_test.go, `TestQuantityString`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const BINARY: [&str; 7] = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];
        const DECIMAL: [&str; 10] = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"];
        if self.nano == 0 {
            return f.write_str("0");
        }
        let mut by_exponent = self.format == Format::DecimalExponent;
        let whole = self.nano % NANO == 0;
        if self.format == Format::BinarySI && whole && self.nano.abs() >= 1024 * NANO {
            let (units, times) = without(self.nano / NANO, 1024);
            if let Some(suffix) = BINARY.get(times) {
                return write!(f, "{units}{suffix}");
            }
            by_exponent = true;
        }
        let (mantissa, thousands) = without(self.nano, 1000);
        match DECIMAL.get(thousands) {
            Some(&"") => write!(f, "{mantissa}"),
            Some(suffix) if !by_exponent => write!(f, "{mantissa}{suffix}"),
            _ => write!(f, "{mantissa}e{}", i64::try_from(thousands).unwrap_or(0) * 3 - 9),
        }
    }
}

/// Divides a number, which must not be 0, by a factor until something would be left over. Returns the result,
/// and how often it was divided.
const fn without(mut number: i128, factor: i128) -> (i128, usize) {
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

/// A quantity is a text; people also write plain numbers.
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
    fn small_amounts_are_rounded_as_large_ones() {
        let edge = i128::from(u64::MAX);
        for nano in [0, 1, 999_999, 1_000_000, 1_000_001, NANO, NANO + 1, edge, edge + 1, -1] {
            let amount = Quantity { nano, format: Format::DecimalSI };
            assert_eq!(amount.value(), amount.scaled_value(0), "{nano}");
            assert_eq!(amount.milli_value(), amount.scaled_value(-3), "{nano}");
        }
    }

    #[test]
    fn the_text_of_a_quantity_is_canonical() {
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
    fn sums_beyond_the_largest_unit_keep_their_size() {
        let sum =
            |units: i128| Quantity { nano: units * NANO, format: Format::BinarySI }.to_string();
        assert_eq!(sum(3 << 69), "1536Ei");
        assert_eq!(sum(1 << 70), "1180591620717411303424");
        assert_eq!(sum(-(1 << 70)), "-1180591620717411303424");
        assert_eq!(sum(1000 << 70), "1180591620717411303424e3");
    }

    #[test]
    fn nonsense_is_no_quantity() {
        let far = "1e-2147483648";
        for text in ["", "1i", "1e", " 1", "1 ", "1+1.0M", "ten", "1Kb", "1e2147483648", far] {
            assert_eq!(text.parse::<Quantity>(), Err(QuantityError), "{text}");
        }
    }

    #[test]
    fn absurd_exponents_saturate() {
        let huge: Quantity = "1e9999".parse().expect("a quantity");
        assert_eq!(huge.value(), i64::MAX);
        let tiny: Quantity = "1e-9999".parse().expect("a quantity");
        assert_eq!(tiny.nano, 1);
    }
}
