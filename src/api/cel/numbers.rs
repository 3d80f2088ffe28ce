//! CEL's three numeric types, which can be compared with each other but not mixed in arithmetic.

use std::cmp::Ordering;

use super::Value;

/// How two numbers compare; none when one of them is none.
pub(super) fn compare(a: &Value, b: &Value) -> Option<Ordering> {
    match (a, b) {
        (Value::Double(a), Value::Double(b)) => a.partial_cmp(b),
        (Value::Double(a), _) => compare_double(*a, exact(b)?),
        (_, Value::Double(b)) => compare_double(*b, exact(a)?).map(Ordering::reverse),
        _ => Some(exact(a)?.cmp(&exact(b)?)),
    }
}

/// A whole number of either type.
pub(super) fn exact(value: &Value) -> Option<i128> {
    match value {
        Value::Int(own) => Some(i128::from(*own)),
        Value::Uint(own) => Some(i128::from(*own)),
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

/// A number without a fraction, whatever its type.
#[expect(clippy::cast_possible_truncation, reason = "only what fits is cut")]
pub(super) fn whole(value: &Value) -> Option<i64> {
    if let Value::Double(own) = value {
        let fits = own.fract() == 0.0 && own.abs() < 9.0e15;
        return fits.then_some(*own as i64);
    }
    exact(value).and_then(|own| i64::try_from(own).ok())
}

/// A number cut to a whole one, as `int(x)` does.
#[expect(clippy::cast_possible_truncation, reason = "only what fits is cut")]
pub(super) fn truncated(value: &Value) -> Option<i128> {
    if let Value::Double(own) = value {
        return (own.abs() < 1.0e30).then_some(own.trunc() as i128);
    }
    exact(value)
}

/// Any number as a double.
#[expect(clippy::cast_precision_loss, reason = "`double(x)` gives the nearest one")]
pub(super) fn double(value: &Value) -> Option<f64> {
    if let Value::Double(own) = value { Some(*own) } else { exact(value).map(|own| own as f64) }
}

/// `+ - * / %` on two numbers of one type.
///
/// Errors: an overflow, a division by zero; none when they are not of one type.
pub(super) fn calculate(operator: char, a: &Value, b: &Value) -> Option<Result<Value, String>> {
    match (a, b) {
        (Value::Int(a), Value::Int(b)) => {
            // `MIN % -1` is 0, and an overflow all the same: the machine divides first.
            let overflows = (*a, *b, operator) == (i64::MIN, -1, '%');
            let found = exactly(operator, (*a).into(), (*b).into());
            Some(found.and_then(|own| {
                let own = i64::try_from(own).ok().filter(|_| !overflows);
                own.map(Value::Int).ok_or_else(overflow)
            }))
        }
        (Value::Uint(a), Value::Uint(b)) => {
            let found = exactly(operator, (*a).into(), (*b).into());
            Some(found.and_then(|own| {
                u64::try_from(own).map(Value::Uint).map_err(|_| format!("unsigned {}", overflow()))
            }))
        }
        (Value::Double(a), Value::Double(b)) => {
            let found = match operator {
                '+' => a + b,
                '-' => a - b,
                '*' => a * b,
                '/' => a / b,
                _ => return None,
            };
            Some(Ok(Value::Double(found)))
        }
        _ => None,
    }
}

/// A double as `string(x)` gives it: the shortest text that means it, `1e+06` from a million on.
///
/// Source: google/cel-go:common/types/double.go (`%g`).
pub(super) fn shortest(own: f64) -> String {
    if !own.is_finite() {
        let sign = if own < 0.0 { "-" } else { "+" };
        return if own.is_nan() { "NaN".to_owned() } else { format!("{sign}Inf") };
    }
    let text = format!("{own:e}");
    let Some((digits, power)) = text.split_once('e') else { return text };
    match power.parse::<i32>() {
        Ok(power) if !(-4..6).contains(&power) => {
            let sign = if power < 0 { '-' } else { '+' };
            format!("{digits}e{sign}{:02}", power.abs())
        }
        _ => own.to_string(),
    }
}

fn overflow() -> String {
    "integer overflow".to_owned()
}

/// The result in full; a product of two numbers of 64 bits has room in 128.
fn exactly(operator: char, a: i128, b: i128) -> Result<i128, String> {
    let found = match operator {
        '+' => a.checked_add(b),
        '-' => a.checked_sub(b),
        '*' => a.checked_mul(b),
        '/' if b == 0 => return Err("division by zero".to_owned()),
        '/' => a.checked_div(b),
        _ if b == 0 => return Err("modulus by zero".to_owned()),
        _ => a.checked_rem(b),
    };
    found.ok_or_else(overflow)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_numbers_stay_within_their_type() {
        let said = |found: Option<Result<Value, String>>| match found {
            Some(Ok(Value::Int(own))) => format!("int {own}"),
            Some(Ok(Value::Uint(own))) => format!("uint {own}"),
            Some(Err(error)) => error,
            other => format!("{other:?}"),
        };
        let int = |operator, a, b| said(calculate(operator, &Value::Int(a), &Value::Int(b)));
        let uint = |operator, a, b| said(calculate(operator, &Value::Uint(a), &Value::Uint(b)));
        assert_eq!(int('%', i64::MIN, -1), overflow());
        assert_eq!(int('/', i64::MIN, -1), overflow());
        assert_eq!(int('%', -7, 2), "int -1");
        assert_eq!(int('/', 1, 0), "division by zero");
        assert_eq!(uint('-', 1, 2), "unsigned integer overflow");
        assert_eq!(uint('*', u64::MAX, 2), "unsigned integer overflow");
        assert_eq!(uint('+', 1, 2), "uint 3");
        assert!(calculate('+', &Value::Int(1), &Value::Uint(2)).is_none());
    }
}
