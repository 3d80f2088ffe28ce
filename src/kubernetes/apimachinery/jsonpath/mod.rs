//! JSONPath in client-go's dialect, as `-o jsonpath`, custom columns and printer columns use it.
//!
//! Source: kubernetes/client-go:util/jsonpath/jsonpath.go.
//! Simplified: the entries of a map are visited in the order of their keys, not at random.

mod parse;

use std::cmp::Ordering;

use serde_json::Value;

use crate::go_formatting;
use parse::JsonPathStep;

/// The work limit for one evaluation, in values visited and bytes printed. Unions and recursive descent
/// multiply the work, so a short template could otherwise run forever.
const WORK_BUDGET: usize = 16 << 20;

const MAX_RANGE_DEPTH: usize = 32;

/// Checks the syntax of a template. kubectl reports these errors before it sends a request.
///
/// # Errors
/// client-go's message.
pub fn check_syntax(template: &str) -> Result<(), String> {
    parse::parse_template(template).map(drop)
}

/// Prints a template such as `{range .items[*]}{.metadata.name}{"\n"}{end}`.
///
/// # Errors
/// client-go's message for bad syntax, an index out of bounds, or a missing key unless allowed.
pub fn render_template(
    template: &str,
    object: &Value,
    allow_missing: bool,
) -> Result<String, String> {
    let mut text = String::new();
    let mut evaluator = JsonPathEvaluator { allow_missing, budget: WORK_BUDGET };
    evaluator.render_actions(&parse::parse_template(template)?, object, &mut text, 0)?;
    Ok(text)
}

/// Returns the values that match a JSONPath expression, which may be written with or without braces. Missing
/// keys are skipped.
///
/// # Errors
/// client-go's message for bad syntax or an index out of bounds.
pub fn find_values_at_path<'a>(path: &str, object: &'a Value) -> Result<Vec<&'a Value>, String> {
    let braced = if path.starts_with('{') { path.to_owned() } else { format!("{{{path}}}") };
    let mut evaluator = JsonPathEvaluator { allow_missing: true, budget: WORK_BUDGET };
    let mut values = vec![object];
    for step in parse::parse_template(&braced)?.first().into_iter().flatten() {
        values = evaluator.apply_step(step, &values)?;
    }
    Ok(values)
}

/// Formats one result: strings without quotes, collections as JSON.
pub fn format_result_value(value: &Value) -> String {
    if value.is_string() || value.is_number() {
        go_formatting::format_value(value)
    } else {
        go_formatting::to_json(value)
    }
}

struct JsonPathEvaluator {
    allow_missing: bool,
    budget: usize,
}

fn strip_keyword<'a>(action: &'a [JsonPathStep], keyword: &str) -> Option<&'a [JsonPathStep]> {
    let (first, rest) = action.split_first()?;
    matches!(first, JsonPathStep::Identifier(name) if name == keyword).then_some(rest)
}

impl JsonPathEvaluator {
    fn consume_budget(&mut self, work: usize) -> Result<(), String> {
        self.budget = self.budget.saturating_sub(work);
        if self.budget == 0 {
            Err("the expression has too many results".to_owned())
        } else {
            Ok(())
        }
    }

    fn render_actions(
        &mut self,
        mut actions: &[Vec<JsonPathStep>],
        current: &Value,
        text: &mut String,
        depth: usize,
    ) -> Result<(), String> {
        while let Some((action, rest)) = actions.split_first() {
            actions = rest;
            if strip_keyword(action, "end").is_some() {
                return Err("not in range, nothing to end".to_owned());
            }
            let Some(path) = strip_keyword(action, "range") else {
                for (index, value) in self.evaluate(action, current)?.into_iter().enumerate() {
                    let printed = format_result_value(value);
                    self.consume_budget(printed.len() / 4 + 1)?;
                    text.push_str(if index > 0 { " " } else { "" });
                    text.push_str(&printed);
                }
                continue;
            };
            if depth >= MAX_RANGE_DEPTH {
                return Err("ranges are nested too deeply".to_owned());
            }
            let mut open = 1;
            let end = rest.iter().position(|action| {
                open += i64::from(strip_keyword(action, "range").is_some());
                open -= i64::from(strip_keyword(action, "end").is_some());
                open == 0
            });
            let (body, after) = rest.split_at(end.unwrap_or(rest.len()));
            self.consume_budget(body.len())?;
            for item in self.evaluate(path, current)? {
                self.render_actions(body, item, text, depth + 1)?;
            }
            actions = after.get(1..).unwrap_or_default();
        }
        Ok(())
    }

    fn evaluate<'a>(
        &mut self,
        steps: &'a [JsonPathStep],
        root: &'a Value,
    ) -> Result<Vec<&'a Value>, String> {
        let mut values = vec![root];
        self.consume_budget(1)?;
        for step in steps {
            self.consume_budget(values.len() + 1)?;
            values = if let JsonPathStep::Text(text) = step {
                vec![text]
            } else if let JsonPathStep::Constant(constant) = step {
                vec![constant; values.len()]
            } else {
                self.apply_step(step, &values)?
            };
        }
        Ok(values)
    }

    fn apply_step<'a>(
        &mut self,
        step: &JsonPathStep,
        input: &[&'a Value],
    ) -> Result<Vec<&'a Value>, String> {
        let mut found = Vec::new();
        self.consume_budget(input.len() + 1)?;
        if let JsonPathStep::Union(paths) = step {
            for path in paths {
                let mut values = input.to_vec();
                for step in path {
                    values = self.apply_step(step, &values)?;
                }
                found.extend(values);
            }
            return Ok(found);
        }
        for &value in input {
            let before = found.len();
            match step {
                JsonPathStep::Text(_) | JsonPathStep::Constant(_) | JsonPathStep::Union(_) => {}
                JsonPathStep::Identifier(name) => {
                    return Err(format!("unrecognized identifier {name}"));
                }
                JsonPathStep::Field(name) => found.extend(value.get(name)),
                JsonPathStep::Wildcard => found.extend(children(value)),
                JsonPathStep::Recursive => collect_descendants(value, &mut found),
                JsonPathStep::Index(index) => {
                    let end = Some(index.saturating_add(1)).filter(|end| *end != 0);
                    found.extend(slice_array(value, Some(*index), end, None)?);
                }
                JsonPathStep::Slice(start, end, stride) => {
                    found.extend(slice_array(value, *start, *end, *stride)?)
                }
                JsonPathStep::Filter(left, operator, right) => {
                    let not_list = || {
                        format!(
                            "{} is not array or slice and cannot be filtered",
                            go_formatting::format_value(value)
                        )
                    };
                    for item in value.as_array().ok_or_else(not_list)? {
                        if self.matches_filter(item, left, operator, right)? {
                            found.push(item);
                        }
                    }
                }
            }
            self.consume_budget(found.len() - before)?;
        }
        if let JsonPathStep::Field(name) = step
            && found.is_empty()
            && !input.is_empty()
            && !self.allow_missing
        {
            return Err(format!("{name} is not found"));
        }
        Ok(found)
    }

    fn matches_filter(
        &mut self,
        item: &Value,
        left: &[JsonPathStep],
        operator: &str,
        right: &[JsonPathStep],
    ) -> Result<bool, String> {
        let left = self.evaluate(left, item);
        if operator.is_empty() {
            self.consume_budget(left.as_ref().map_or_else(String::len, Vec::len))?;
            return Ok(left.is_ok_and(|found| !found.is_empty()));
        }
        let (left, right) = match (&left?[..], &self.evaluate(right, item)?[..]) {
            ([], _) | ([_], []) => return Ok(false),
            ([left], [right]) => (*left, *right),
            _ => return Err("can only compare one element at a time".to_owned()),
        };
        let test = match operator {
            "==" => Ordering::is_eq,
            "!=" => Ordering::is_ne,
            "<" => Ordering::is_lt,
            "<=" => Ordering::is_le,
            ">" => Ordering::is_gt,
            ">=" => Ordering::is_ge,
            _ => return Err(format!("unrecognized filter operator {operator}")),
        };
        Ok(test(compare_scalars(left, right, operator.ends_with("==") || operator == "!=")?))
    }
}

fn compare_scalars(
    left: &Value,
    right: &Value,
    is_equality: bool,
) -> Result<Ordering, &'static str> {
    let is_scalar = |value: &Value| value.is_string() || value.is_number() || value.is_boolean();
    match (left, right) {
        (Value::String(a), Value::String(b)) => Ok(a.cmp(b)),
        (Value::Bool(a), Value::Bool(b)) if is_equality => Ok(a.cmp(b)),
        (Value::Number(a), Value::Number(b)) if a.is_f64() == b.is_f64() => {
            let floats = a.as_f64().partial_cmp(&b.as_f64()).unwrap_or(Ordering::Equal);
            Ok(floats.then(a.as_i64().cmp(&b.as_i64())))
        }
        _ if is_scalar(left) && is_scalar(right) && !(left.is_boolean() && right.is_boolean()) => {
            Err("incompatible types for comparison")
        }
        _ => Err("invalid type for comparison"),
    }
}

fn children(value: &Value) -> impl Iterator<Item = &Value> {
    let entries = value.as_object().into_iter().flat_map(serde_json::Map::values);
    entries.chain(value.as_array().into_iter().flatten())
}

/// Collects a value and its descendants, keeping only those that contain elements. As in Go, the bytes of a
/// string count as elements.
fn collect_descendants<'a>(value: &'a Value, found: &mut Vec<&'a Value>) {
    if children(value).next().is_some() || value.as_str().is_some_and(|text| !text.is_empty()) {
        found.push(value);
        children(value).for_each(|child| collect_descendants(child, found));
    }
}

fn slice_array(
    value: &Value,
    start: Option<i64>,
    end: Option<i64>,
    stride: Option<i64>,
) -> Result<Vec<&Value>, String> {
    if value.is_null() {
        return Ok(Vec::new());
    }
    let not_list = || format!("{} is not array or slice", go_formatting::type_name(value));
    let items = value.as_array().ok_or_else(not_list)?;
    let length = i64::try_from(items.len()).unwrap_or(i64::MAX);
    let absolute = |index: i64| if index < 0 { index + length } else { index };
    let (start, end) = (start.map_or(0, absolute), end.map_or(length, absolute));
    if start == end && start < i64::MAX {
        return Ok(Vec::new());
    }
    let checked = |index: i64, reported: i64| {
        let valid = usize::try_from(index).ok().filter(|_| reported < length);
        valid.ok_or_else(|| format!("array index out of bounds: index {reported}, length {length}"))
    };
    let part = items.get(checked(start, start)?..checked(end, end.saturating_sub(1))?);
    let part =
        part.ok_or_else(|| format!("starting index {start} is greater than ending index {end}"))?;
    let stride = usize::try_from(stride.unwrap_or(1)).ok().filter(|stride| *stride > 0);
    Ok(part.iter().step_by(stride.ok_or("step must be > 0")?).collect())
}
