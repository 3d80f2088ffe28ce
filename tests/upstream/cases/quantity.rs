//! `k8s/quantity`: parsing, canonical form, arithmetic.

use prova_api::Quantity;
use prova_api::quantity::{QuantityFormat, QuantityParts};
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "parse" => check_parse(text_or(input, "text", ""), expect),
        "split" => {
            let parts =
                QuantityParts::split(text_or(input, "text", "")).map_err(|e| e.to_string())?;
            let got = serde_json::json!({
                "positive": parts.positive, "integer": parts.integer,
                "fraction": parts.fraction, "suffix": parts.suffix,
            });
            check_eq("parts", &got, expect)
        }
        "emit" => {
            let quantity = parse_quantity(text_or(input, "text", ""))?;
            check_eq("text", &quantity.to_string().as_str(), &text_or(expect, "canonical", ""))
        }
        "format" => {
            let quantity = parse_with_format(input)?;
            check_eq("text", &quantity.to_string().as_str(), &text_or(expect, "canonical", ""))?;
            match expect.get("alternate_equal").and_then(Value::as_str) {
                Some(alternate) => check_eq("alternate", &parse_quantity(alternate)?, &quantity),
                None => Ok(()),
            }
        }
        "round_up" => {
            let mut quantity = parse_quantity(text_or(input, "text", ""))?;
            let exact = quantity.round_up(i32_field_or_zero(input, "scale"));
            check_eq("exact", &Some(exact), &expect["exact"].as_bool())?;
            check_eq(
                "value",
                &format_exact_decimal(quantity),
                &text_or(expect, "value", "").to_owned(),
            )
        }
        "cmp" => {
            let (a, b) = (
                parse_quantity(text_or(input, "a", ""))?,
                parse_quantity(text_or(input, "b", ""))?,
            );
            check_eq("order", &(a.cmp(&b) as i32), &i32_field_or_zero(expect, "cmp"))
        }
        "scaled_value" => {
            let unit = parse_quantity(&format!("1e{}", i32_field_or_zero(input, "one_at_power")))?;
            let got = unit.scaled_value(i32_field_or_zero(input, "read_at_power"));
            check_eq("value", &Some(got), &expect["value"].as_i64())
        }
        "add" | "sub" => {
            let (a, b) = (parse_with_format(&input["a"])?, parse_with_format(&input["b"])?);
            let got = if case.kind() == "add" { a.plus(b) } else { a.minus(b) };
            let want = parse_with_format(&expect["result"])?;
            check_eq("value", &got, &want)?;
            check_eq("format", &got.format, &want.format)
        }
        _ => case.unknown_kind(),
    }
}

/// Checks the parsing of `text` as written, and with a leading `+` or `-`.
fn check_parse(text: &str, expect: &Value) -> Result<(), String> {
    if expect["error"].as_bool() == Some(true) {
        return match text.parse::<Quantity>() {
            Ok(quantity) => Err(format!("{text:?} was read as {quantity}")),
            Err(_) => Ok(()),
        };
    }
    let (value, format) = (text_or(expect, "value", ""), text_or(expect, "format", ""));
    let check = |text: &str, value: &str| {
        let quantity = parse_quantity(text)?;
        check_eq("value", &format_exact_decimal(quantity).as_str(), &value)?;
        check_eq("format", &format!("{:?}", quantity.format).as_str(), &format)
    };
    check(text, value)?;
    if !text.starts_with(['-', '+']) {
        check(&format!("+{text}"), value)?;
        let negative = if value == "0" { value.to_owned() } else { format!("-{value}") };
        check(&format!("-{text}"), &negative)?;
    }
    Ok(())
}

fn parse_quantity(text: &str) -> Result<Quantity, String> {
    text.parse::<Quantity>().map_err(|error| format!("{text:?}: {error}"))
}

fn parse_with_format(value: &Value) -> Result<Quantity, String> {
    let mut quantity = parse_quantity(text_or(value, "value", ""))?;
    quantity.format = match text_or(value, "format", "") {
        "DecimalSI" => QuantityFormat::DecimalSI,
        "BinarySI" => QuantityFormat::BinarySI,
        "DecimalExponent" => QuantityFormat::DecimalExponent,
        other => return Err(format!("unknown format {other:?}")),
    };
    Ok(quantity)
}

/// The exact decimal value.
fn format_exact_decimal(quantity: Quantity) -> String {
    let magnitude = quantity.nano.unsigned_abs();
    let sign = if quantity.nano < 0 { "-" } else { "" };
    let fraction = format!("{:09}", magnitude % 1_000_000_000);
    let fraction = fraction.trim_end_matches('0');
    let point = if fraction.is_empty() { "" } else { "." };
    format!("{sign}{}{point}{fraction}", magnitude / 1_000_000_000)
}

fn i32_field_or_zero(value: &Value, field: &str) -> i32 {
    value[field].as_i64().and_then(|n| i32::try_from(n).ok()).unwrap_or(0)
}
