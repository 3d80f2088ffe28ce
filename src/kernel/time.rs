//! Virtual time: whole nanoseconds in a `u64`, never a float.
//!
//! Integers compare exactly. Engines that keep time in an `f64` need an epsilon for ties, which then depend
//! on rounding.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::iter::Sum;
use std::num::NonZeroU64;
use std::ops::{Add, AddAssign, Div, Mul, Sub};
use std::str::FromStr;

use super::go_duration::{self, DurationTerm};

/// A point on the virtual clock, in nanoseconds since the start of the run.
///
/// Range: 0 ..= about 584 years.
///
/// Stored as the value plus one, so that `Option<SimTime>` needs no extra space: large clusters hold millions
/// of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SimTime(NonZeroU64);

/// A length of virtual time, in nanoseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span(u64);

impl Default for SimTime {
    fn default() -> Self {
        SimTime::ZERO
    }
}

impl Hash for SimTime {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_nanos().hash(state);
    }
}

impl SimTime {
    /// The start of every run.
    pub const ZERO: SimTime = SimTime(NonZeroU64::MIN);
    /// The latest representable time.
    pub const MAX: SimTime = SimTime(NonZeroU64::MAX);

    /// The time `nanos` nanoseconds after the start.
    #[inline]
    pub const fn from_nanos(nanos: u64) -> Self {
        SimTime(NonZeroU64::MIN.saturating_add(nanos))
    }

    /// The time `secs` seconds after the start, saturating on overflow.
    pub const fn from_secs(secs: u64) -> Self {
        SimTime::from_nanos(secs.saturating_mul(1_000_000_000))
    }

    /// Nanoseconds since the start.
    #[inline]
    pub const fn as_nanos(self) -> u64 {
        self.0.get() - 1
    }

    /// Whole seconds since the start, rounded down.
    pub const fn as_secs(self) -> u64 {
        self.as_nanos() / 1_000_000_000
    }

    /// Seconds since the start. For display only, never for simulation logic.
    pub fn as_secs_f64(self) -> f64 {
        Span(self.as_nanos()).as_secs_f64()
    }

    /// The time elapsed since `earlier`, or zero if it is in the future.
    pub const fn since(self, earlier: SimTime) -> Span {
        Span(self.0.get().saturating_sub(earlier.0.get()))
    }

    /// Subtracts `span`, saturating at the start of the run.
    #[must_use]
    pub const fn saturating_sub(self, span: Span) -> SimTime {
        SimTime::from_nanos(self.as_nanos().saturating_sub(span.0))
    }
}

/// All constructors saturate at the maximum span.
impl Span {
    /// A span of zero length.
    pub const ZERO: Span = Span(0);
    /// The longest representable span.
    pub const MAX: Span = Span(u64::MAX);

    /// `n` nanoseconds.
    pub const fn nanos(n: u64) -> Self {
        Span(n)
    }

    /// `n` microseconds.
    pub const fn micros(n: u64) -> Self {
        Span(n.saturating_mul(1_000))
    }

    /// `n` milliseconds.
    pub const fn millis(n: u64) -> Self {
        Span(n.saturating_mul(1_000_000))
    }

    /// `n` seconds.
    pub const fn secs(n: u64) -> Self {
        Span(n.saturating_mul(1_000_000_000))
    }

    /// `n` minutes.
    pub const fn mins(n: u64) -> Self {
        Span(n.saturating_mul(60_000_000_000))
    }

    /// `n` hours.
    pub const fn hours(n: u64) -> Self {
        Span(n.saturating_mul(3_600_000_000_000))
    }

    /// The length in nanoseconds.
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// Whole milliseconds, rounded down.
    pub const fn as_millis(self) -> u64 {
        self.0 / 1_000_000
    }

    /// Whole seconds, rounded down.
    pub const fn as_secs(self) -> u64 {
        self.0 / 1_000_000_000
    }

    /// The length in seconds. For display only, never for simulation logic.
    pub fn as_secs_f64(self) -> f64 {
        self.0 as f64 / 1e9
    }

    /// Whether the span is zero.
    pub const fn is_zero(self) -> bool {
        self.0 == 0
    }

    /// Subtracts `other`, saturating at zero.
    #[must_use]
    pub const fn saturating_sub(self, other: Span) -> Span {
        Span(self.0.saturating_sub(other.0))
    }

    /// Multiplies by `factor`, saturating on overflow.
    #[must_use]
    pub const fn saturating_mul(self, factor: u64) -> Span {
        Span(self.0.saturating_mul(factor))
    }

    /// `self * numerator / denominator` without intermediate overflow.
    #[must_use]
    pub fn scaled(self, numerator: u64, denominator: u64) -> Span {
        assert!(denominator > 0, "the denominator must not be zero");
        if let Some(product) = self.0.checked_mul(numerator) {
            // Use 64-bit division if the product fits, because 128-bit division is a slow library call.
            return Span(product / denominator);
        }
        let product = u128::from(self.0) * u128::from(numerator) / u128::from(denominator);
        Span(u64::try_from(product).unwrap_or(u64::MAX))
    }
}

impl Add<Span> for SimTime {
    type Output = SimTime;
    fn add(self, span: Span) -> SimTime {
        SimTime(self.0.saturating_add(span.0))
    }
}

impl AddAssign<Span> for SimTime {
    fn add_assign(&mut self, span: Span) {
        *self = *self + span;
    }
}

impl Add for Span {
    type Output = Span;
    fn add(self, other: Span) -> Span {
        Span(self.0.saturating_add(other.0))
    }
}

impl AddAssign for Span {
    fn add_assign(&mut self, other: Span) {
        *self = *self + other;
    }
}

impl Sub for Span {
    type Output = Span;
    fn sub(self, other: Span) -> Span {
        self.saturating_sub(other)
    }
}

impl Mul<u64> for Span {
    type Output = Span;
    fn mul(self, factor: u64) -> Span {
        self.saturating_mul(factor)
    }
}

impl Div<u64> for Span {
    type Output = Span;
    fn div(self, divisor: u64) -> Span {
        Span(self.0 / divisor)
    }
}

impl Sum for Span {
    fn sum<I: Iterator<Item = Span>>(spans: I) -> Span {
        spans.fold(Span::ZERO, Add::add)
    }
}

impl Span {
    /// Formats the span as Go does, truncated to milliseconds: `312ms`, `1m2.5s`, `5m0s`.
    #[doc(hidden)]
    pub fn to_go_string(self) -> String {
        let millis = self.as_millis();
        if millis == 0 {
            return String::from("0s");
        }
        if millis < 1000 {
            return format!("{millis}ms");
        }
        let (hours, minutes) = (millis / 3_600_000, millis / 60_000 % 60);
        let (seconds, rest) = (millis / 1000 % 60, millis % 1000);
        let fraction = match rest {
            0 => String::new(),
            rest => format!(".{rest:03}").trim_end_matches('0').to_owned(),
        };
        match (hours, minutes) {
            (0, 0) => format!("{seconds}{fraction}s"),
            (0, minutes) => format!("{minutes}m{seconds}{fraction}s"),
            (hours, minutes) => format!("{hours}h{minutes}m{seconds}{fraction}s"),
        }
    }
}

impl fmt::Display for SimTime {
    /// Formats the time in seconds with three decimal places, such as `12.500s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let millis = self.as_nanos() / 1_000_000;
        write!(f, "{}.{:03}s", millis / 1_000, millis % 1_000)
    }
}

impl fmt::Display for Span {
    /// The shortest exact form that Kubernetes can parse: `1m30s`, `250ms`, `0s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const UNITS: [(u64, &str); 6] = [
            (3_600_000_000_000, "h"),
            (60_000_000_000, "m"),
            (1_000_000_000, "s"),
            (1_000_000, "ms"),
            (1_000, "us"),
            (1, "ns"),
        ];
        if self.0 == 0 {
            return f.write_str("0s");
        }
        let mut rest = self.0;
        for (size, unit) in UNITS {
            if rest >= size {
                write!(f, "{}{unit}", rest / size)?;
                rest %= size;
            }
        }
        Ok(())
    }
}

/// An error from parsing a duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParseSpanError {
    /// The string is empty.
    Empty,
    /// A number was expected.
    Number,
    /// A unit (`ns`, `us`, `ms`, `s`, `m`, `h`) was expected after the number.
    Unit,
    /// The duration overflows the clock.
    TooLong,
}

impl fmt::Display for ParseSpanError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ParseSpanError::Empty => "empty duration",
            ParseSpanError::Number => "a number was expected",
            ParseSpanError::Unit => "a unit was expected: ns, us, ms, s, m or h",
            ParseSpanError::TooLong => "longer than the clock can hold",
        })
    }
}

impl FromStr for Span {
    type Err = ParseSpanError;

    /// Reads Go's duration form: `50s`, `1m30s`, `1.5h`, `500ms`; a bare `0` is allowed.
    fn from_str(text: &str) -> Result<Span, ParseSpanError> {
        if text.is_empty() {
            return Err(ParseSpanError::Empty);
        }
        let total = go_duration::split_terms(text).map(parse_part).sum::<Result<i128, _>>()?;
        u64::try_from(total).map(Span).map_err(|_| ParseSpanError::TooLong)
    }
}

/// Parses one number and unit, truncated to nanoseconds.
fn parse_part(term: DurationTerm<'_>) -> Result<i128, ParseSpanError> {
    let unit_nanos = term.unit_nanos().ok_or(ParseSpanError::Unit)?;
    let term = DurationTerm { fraction: term.fraction.get(..9).unwrap_or(term.fraction), ..term };
    term.scaled(unit_nanos).filter(|_| term.whole.len() <= 18).ok_or(ParseSpanError::Number)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn to_go_string_matches_go() {
        let cases = [(0, "0s"), (312, "312ms"), (2000, "2s"), (2001, "2.001s"), (62_500, "1m2.5s")];
        for (millis, text) in cases {
            assert_eq!(Span::millis(millis).to_go_string(), text);
        }
        assert_eq!(Span::mins(5).to_go_string(), "5m0s");
        assert_eq!(Span::hours(1).to_go_string(), "1h0m0s");
    }

    #[test]
    fn parses_go_duration_syntax() {
        let check = |text: &str, expected: Result<Span, ParseSpanError>| {
            assert_eq!(text.parse::<Span>(), expected, "{text}");
        };
        check("50s", Ok(Span::secs(50)));
        check("1m30s", Ok(Span::secs(90)));
        check("1.5h", Ok(Span::mins(90)));
        check("250ms", Ok(Span::millis(250)));
        check("0", Ok(Span::ZERO));
        check("", Err(ParseSpanError::Empty));
        check("5", Err(ParseSpanError::Unit));
        check("s", Err(ParseSpanError::Number));
        check("1.2.3s", Err(ParseSpanError::Number));
        check("-5s", Err(ParseSpanError::Unit));
        check("999999999999h", Err(ParseSpanError::TooLong));
    }

    #[test]
    fn constructors_saturate_on_overflow() {
        let max = i64::MAX.cast_unsigned();
        assert_eq!([Span::secs(max), Span::millis(u64::MAX), Span::hours(max)], [Span::MAX; 3]);
        assert_eq!(SimTime::from_secs(max), SimTime::MAX);
    }

    #[test]
    fn span_round_trips_through_display() {
        for (span, text) in [
            (Span::secs(90), "1m30s"),
            (Span::millis(1500), "1s500ms"),
            (Span::ZERO, "0s"),
            (Span::nanos(1), "1ns"),
        ] {
            assert_eq!(span.to_string(), text);
            assert_eq!(text.parse::<Span>(), Ok(span));
        }
    }
}
