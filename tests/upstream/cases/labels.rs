//! `k8s/labels`: parsing, printing and matching of label selectors.

use std::collections::BTreeSet;

use prova_api::label_selector_parser::{RequirementError, Selector, SelectorRequirement};
use prova_api::{Labels, Str};
use serde_json::Value;

use super::case::{ConformanceCase, check_eq, text_or};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "parse" | "set_parse" => parse(text_or(input, "text", ""), expect),
        "match" => {
            let selector: Selector =
                text_or(input, "selector", "").parse().map_err(|e| format!("{e}"))?;
            check_match(&selector, &input["labels"], expect)
        }
        "requirement" => {
            let verdict = requirement(text_or(input, "key", ""), input);
            check_eq("valid", &Some(verdict.is_ok()), &expect["valid"].as_bool())?;
            let Err(error) = verdict else { return Ok(()) };
            let (kind, field) = match error {
                RequirementError::Invalid(field) => ("Invalid", field),
                RequirementError::NotSupported(field) => ("NotSupported", field),
            };
            check_eq("kind", &kind, &text_or(&expect["error"], "kind", ""))?;
            check_eq("field", &field.as_str(), &text_or(&expect["error"], "field", ""))
        }
        "to_string" => {
            let selector = Selector::of(parse_requirements(&input["requirements"])?);
            check_eq("text", &selector.to_string().as_str(), &text_or(expect, "text", ""))
        }
        "requirements_match" => {
            let selector = Selector::of(parse_requirements(&input["requirements"])?);
            check_match(&selector, &input["labels"], expect)
        }
        "requirement_equal" => {
            let read = |side: &str| build_requirement(&input[side], &string_list(&input[side][2]));
            check_eq("equal", &Some(read("a")? == read("b")?), &expect["equal"].as_bool())
        }
        _ => case.unknown_kind(),
    }
}

fn parse(text: &str, expect: &Value) -> Result<(), String> {
    let selector = text.parse::<Selector>();
    check_eq("valid", &Some(selector.is_ok()), &expect["valid"].as_bool())?;
    let Ok(selector) = selector else { return Ok(()) };
    if let Some(canonical) = expect["canonical"].as_str() {
        check_eq("text", &selector.to_string().as_str(), &canonical)?;
    }
    if let Some(expected) = expect.get("requirements") {
        let mut expected = parse_requirements(expected)?;
        expected.sort_by(|a, b| a.key().cmp(b.key()));
        check_eq("requirements", &selector.requirements(), &expected.as_slice())?;
    }
    if let Some(other) = expect.get("requirements_not")
        && selector.requirements() == parse_requirements(other)?.as_slice()
    {
        return Err("the same requirements as the ones it must not have".into());
    }
    Ok(())
}

fn check_match(selector: &Selector, labels: &Value, expect: &Value) -> Result<(), String> {
    let empty = serde_json::Map::new();
    let pairs = labels.as_object().unwrap_or(&empty);
    let labels: Labels =
        pairs.iter().map(|(key, value)| (key.as_str(), value.as_str().unwrap_or(""))).collect();
    check_eq("match", &Some(selector.matches(&labels)), &expect["match"].as_bool())
}

/// Builds a selector requirement from the `op` and `values` fields.
fn requirement(key: &str, fields: &Value) -> Result<SelectorRequirement, RequirementError> {
    SelectorRequirement::new(key, text_or(fields, "op", ""), &string_list(&fields["values"]))
}

/// Parses `[key, op, [values]]` lists. Values are sorted and deduplicated, because upstream's tests use sets.
fn parse_requirements(list: &Value) -> Result<Vec<SelectorRequirement>, String> {
    let convert = |item: &Value| {
        let values: BTreeSet<Str> = string_list(&item[2]).into_iter().collect();
        build_requirement(item, &values.into_iter().collect::<Vec<_>>())
    };
    list.as_array().into_iter().flatten().map(convert).collect()
}

/// The operator defaults to `exists`.
fn build_requirement(item: &Value, values: &[Str]) -> Result<SelectorRequirement, String> {
    let op = item[1].as_str().filter(|op| !op.is_empty()).unwrap_or("exists");
    let key = item[0].as_str().unwrap_or("");
    SelectorRequirement::new(key, op, values).map_err(|e| format!("{e:?}"))
}

/// Accepts a string or a list of strings.
fn string_list(list: &Value) -> Vec<Str> {
    let alone = list.as_str().map(Str::from);
    let listed = list.as_array().into_iter().flatten().filter_map(Value::as_str).map(Str::from);
    alone.into_iter().chain(listed).collect()
}
