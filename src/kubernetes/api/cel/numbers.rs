//! CEL's three numeric types, which can be compared with each other but not mixed in arithmetic.

use std::cmp::Ordering;

use super::Value;

/// Compares two numbers. Returns `None` if either is not a number.
pub(super) fn compare(a: &Value, b: &Value) -> Option<Ordering> {
    match (a, b) {
        (Value::Double(a), Value::Double(b)) => a.partial_cmp(b),
        (Value::Double(a), _) => compare_double(*a, as_integer(b)?),
        (_, Value::Double(b)) => compare_double(*b, as_integer(a)?).map(Ordering::reverse),
        _ => Some(as_integer(a)?.cmp(&as_integer(b)?)),
    }
}

/// Returns the value of an `int` or `uint`.
pub(super) fn as_integer(value: &Value) -> Option<i128> {
    match value {
        Value::Int(number) => Some(i128::from(*number)),
        Value::Uint(number) => Some(i128::from(*number)),
        Value::Null
        | Value::Bool(_)
        | Value::Double(_)
        | Value::Text(_)
        | Value::Bytes(_)
        | Value::List(_)
        | Value::Map(_)
        | Value::Optional(_)
        | Value::Quantity(_)
        | Value::Type(_)
        | Value::Special(_) => None,
    }
}

#[expect(clippy::cast_precision_loss, reason = "CEL compares with the nearest double, too")]
fn compare_double(a: f64, b: i128) -> Option<Ordering> {
    a.partial_cmp(&(b as f64))
}

/// Converts a number of any numeric type to `i64`, provided that it has no fractional part.
#[expect(clippy::cast_possible_truncation, reason = "the range is checked")]
pub(super) fn to_exact_i64(value: &Value) -> Option<i64> {
    if let Value::Double(number) = value {
        let fits = number.fract() == 0.0 && number.abs() < 9.0e15;
        return fits.then_some(*number as i64);
    }
    as_integer(value).and_then(|number| i64::try_from(number).ok())
}

/// Truncates a number to an integer, like `int(x)`.
#[expect(clippy::cast_possible_truncation, reason = "the range is checked")]
pub(super) fn truncate_to_integer(value: &Value) -> Option<i128> {
    if let Value::Double(number) = value {
        return (number.abs() < 1.0e30).then_some(number.trunc() as i128);
    }
    as_integer(value)
}

#[expect(clippy::cast_precision_loss, reason = "`double(x)` rounds to nearest")]
pub(super) fn to_double(value: &Value) -> Option<f64> {
    if let Value::Double(number) = value {
        Some(*number)
    } else {
        as_integer(value).map(|number| number as f64)
    }
}

/// Applies `+ - * / %` to two numbers. Returns `None` if their types differ.
///
/// Errors: overflow or division by zero.
pub(super) fn apply_arithmetic(
    operator: char,
    a: &Value,
    b: &Value,
) -> Option<Result<Value, String>> {
    match (a, b) {
        (Value::Int(a), Value::Int(b)) => {
            // `MIN % -1` is 0, but counts as an overflow because the division overflows.
            let overflows = (*a, *b, operator) == (i64::MIN, -1, '%');
            let result = apply_integer_operator(operator, (*a).into(), (*b).into());
            Some(result.and_then(|number| {
                let number = i64::try_from(number).ok().filter(|_| !overflows);
                number.map(Value::Int).ok_or_else(overflow_error)
            }))
        }
        (Value::Uint(a), Value::Uint(b)) => {
            let result = apply_integer_operator(operator, (*a).into(), (*b).into());
            Some(result.and_then(|number| {
                u64::try_from(number)
                    .map(Value::Uint)
                    .map_err(|_| format!("unsigned {}", overflow_error()))
            }))
        }
        (Value::Double(a), Value::Double(b)) => {
            let result = match operator {
                '+' => a + b,
                '-' => a - b,
                '*' => a * b,
                '/' => a / b,
                _ => return None,
            };
            Some(Ok(Value::Double(result)))
        }
        _ => None,
    }
}

/// Formats a double like `string(x)`: the shortest exact form, with an exponent from `1e+06` up.
///
/// Source: google/cel-go:common/types/double.go (`%g`).
pub(super) fn format_double(number: f64) -> String {
    if !number.is_finite() {
        let sign = if number < 0.0 { "-" } else { "+" };
        return if number.is_nan() { "NaN".to_owned() } else { format!("{sign}Inf") };
    }
    let text = format!("{number:e}");
    let Some((digits, exponent)) = text.split_once('e') else { return text };
    match exponent.parse::<i32>() {
        Ok(exponent) if !(-4..6).contains(&exponent) => {
            let sign = if exponent < 0 { '-' } else { '+' };
            format!("{digits}e{sign}{:02}", exponent.abs())
        }
        _ => number.to_string(),
    }
}

fn overflow_error() -> String {
    "integer overflow".to_owned()
}

/// Calculates in 128 bits, so that the caller can check the range of the result.
fn apply_integer_operator(operator: char, a: i128, b: i128) -> Result<i128, String> {
    let result = match operator {
        '+' => a.checked_add(b),
        '-' => a.checked_sub(b),
        '*' => a.checked_mul(b),
        '/' if b == 0 => return Err("division by zero".to_owned()),
        '/' => a.checked_div(b),
        _ if b == 0 => return Err("modulus by zero".to_owned()),
        _ => a.checked_rem(b),
    };
    result.ok_or_else(overflow_error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integer_arithmetic_reports_overflow() {
        let describe = |result: Option<Result<Value, String>>| match result {
            Some(Ok(Value::Int(number))) => format!("int {number}"),
            Some(Ok(Value::Uint(number))) => format!("uint {number}"),
            Some(Err(error)) => error,
            other => format!("{other:?}"),
        };
        let int =
            |operator, a, b| describe(apply_arithmetic(operator, &Value::Int(a), &Value::Int(b)));
        let uint =
            |operator, a, b| describe(apply_arithmetic(operator, &Value::Uint(a), &Value::Uint(b)));
        assert_eq!(int('%', i64::MIN, -1), overflow_error());
        assert_eq!(int('/', i64::MIN, -1), overflow_error());
        assert_eq!(int('%', -7, 2), "int -1");
        assert_eq!(int('/', 1, 0), "division by zero");
        assert_eq!(uint('-', 1, 2), "unsigned integer overflow");
        assert_eq!(uint('*', u64::MAX, 2), "unsigned integer overflow");
        assert_eq!(uint('+', 1, 2), "uint 3");
        assert!(apply_arithmetic('+', &Value::Int(1), &Value::Uint(2)).is_none());
    }
}
