//! JSONPath in client-go's dialect, as `-o jsonpath`, custom columns and printer columns use it.
//!
//! Source: kubernetes/client-go:util/jsonpath/jsonpath.go.
//! Simplified: the entries of a map are visited in the order of their keys, not at random.

mod parse;

use std::cmp::Ordering;

use serde_json::Value;

use crate::go_formatting;
use parse::Step;

/// The work that one evaluation may do, in values visited and bytes printed. Unions and recursive
/// descents multiply, so a short template could otherwise run for ever.
const BUDGET: usize = 16 << 20;

/// How deep `range` may nest.
const RANGES_MAX: usize = 32;

/// Checks the syntax of a template. kubectl reports these errors before it sends a request.
///
/// # Errors
/// client-go's message.
pub fn check(template: &str) -> Result<(), String> {
    parse::template(template).map(drop)
}

/// Prints a template such as `{range .items[*]}{.metadata.name}{"\n"}{end}`.
///
/// # Errors
/// client-go's message for bad syntax, an index out of bounds, or a missing key unless allowed.
pub fn render(template: &str, object: &Value, allow_missing: bool) -> Result<String, String> {
    let mut text = String::new();
    let mut walk = Walk { allow_missing, budget: BUDGET };
    walk.print(&parse::template(template)?, object, &mut text, 0)?;
    Ok(text)
}

/// The values at a path, written with or without braces. Missing keys give no value.
///
/// # Errors
/// client-go's message for bad syntax or an index out of bounds.
pub fn find<'a>(path: &str, object: &'a Value) -> Result<Vec<&'a Value>, String> {
    let braced = if path.starts_with('{') { path.to_owned() } else { format!("{{{path}}}") };
    let mut walk = Walk { allow_missing: true, budget: BUDGET };
    let mut values = vec![object];
    for step in parse::template(&braced)?.first().into_iter().flatten() {
        values = walk.select(step, &values)?;
    }
    Ok(values)
}

/// One result as a template prints it: a string without quotes, a collection as JSON.
#[must_use]
pub fn to_text(value: &Value) -> String {
    if value.is_string() || value.is_number() {
        go_formatting::print(value)
    } else {
        go_formatting::json(value)
    }
}

struct Walk {
    allow_missing: bool,
    budget: usize,
}

fn after_keyword<'a>(action: &'a [Step], keyword: &str) -> Option<&'a [Step]> {
    let (first, rest) = action.split_first()?;
    matches!(first, Step::Identifier(name) if name == keyword).then_some(rest)
}

impl Walk {
    fn spend(&mut self, work: usize) -> Result<(), String> {
        self.budget = self.budget.saturating_sub(work);
        if self.budget == 0 {
            Err("the expression has too many results".to_owned())
        } else {
            Ok(())
        }
    }

    fn print(
        &mut self,
        mut actions: &[Vec<Step>],
        current: &Value,
        text: &mut String,
        depth: usize,
    ) -> Result<(), String> {
        while let Some((action, rest)) = actions.split_first() {
            actions = rest;
            if after_keyword(action, "end").is_some() {
                return Err("not in range, nothing to end".to_owned());
            }
            let Some(path) = after_keyword(action, "range") else {
                for (index, value) in self.evaluate(action, current)?.into_iter().enumerate() {
                    let printed = to_text(value);
                    self.spend(printed.len() / 4 + 1)?;
                    text.push_str(if index > 0 { " " } else { "" });
                    text.push_str(&printed);
                }
                continue;
            };
            if depth >= RANGES_MAX {
                return Err("ranges are nested too deeply".to_owned());
            }
            let mut open = 1;
            let end = rest.iter().position(|own| {
                open += i64::from(after_keyword(own, "range").is_some());
                open -= i64::from(after_keyword(own, "end").is_some());
                open == 0
            });
            let (body, after) = rest.split_at(end.unwrap_or(rest.len()));
            self.spend(body.len())?;
            for item in self.evaluate(path, current)? {
                self.print(body, item, text, depth + 1)?;
            }
            actions = after.get(1..).unwrap_or_default();
        }
        Ok(())
    }

    fn evaluate<'a>(&mut self, steps: &'a [Step], on: &'a Value) -> Result<Vec<&'a Value>, String> {
        let mut values = vec![on];
        self.spend(1)?;
        for step in steps {
            self.spend(values.len() + 1)?;
            values = if let Step::Text(text) = step {
                vec![text]
            } else if let Step::Constant(constant) = step {
                vec![constant; values.len()]
            } else {
                self.select(step, &values)?
            };
        }
        Ok(values)
    }

    fn select<'a>(&mut self, step: &Step, input: &[&'a Value]) -> Result<Vec<&'a Value>, String> {
        let mut found = Vec::new();
        self.spend(input.len() + 1)?;
        if let Step::Union(paths) = step {
            for path in paths {
                let mut values = input.to_vec();
                for step in path {
                    values = self.select(step, &values)?;
                }
                found.extend(values);
            }
            return Ok(found);
        }
        for &value in input {
            let before = found.len();
            match step {
                Step::Text(_) | Step::Constant(_) | Step::Union(_) => {}
                Step::Identifier(name) => return Err(format!("unrecognized identifier {name}")),
                Step::Field(name) => found.extend(value.get(name)),
                Step::Wildcard => found.extend(children(value)),
                Step::Recursive => descend(value, &mut found),
                Step::Index(index) => {
                    let end = Some(index.saturating_add(1)).filter(|end| *end != 0);
                    found.extend(slice(value, Some(*index), end, None)?);
                }
                Step::Slice(start, end, stride) => {
                    found.extend(slice(value, *start, *end, *stride)?)
                }
                Step::Filter(left, operator, right) => {
                    let not_list = || {
                        format!(
                            "{} is not array or slice and cannot be filtered",
                            go_formatting::print(value)
                        )
                    };
                    for item in value.as_array().ok_or_else(not_list)? {
                        if self.passes(item, left, operator, right)? {
                            found.push(item);
                        }
                    }
                }
            }
            self.spend(found.len() - before)?;
        }
        if let Step::Field(name) = step
            && found.is_empty()
            && !input.is_empty()
            && !self.allow_missing
        {
            return Err(format!("{name} is not found"));
        }
        Ok(found)
    }

    fn passes(
        &mut self,
        item: &Value,
        left: &[Step],
        operator: &str,
        right: &[Step],
    ) -> Result<bool, String> {
        let left = self.evaluate(left, item);
        if operator.is_empty() {
            self.spend(left.as_ref().map_or_else(String::len, Vec::len))?;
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
        Ok(test(compare(left, right, operator.ends_with("==") || operator == "!=")?))
    }
}

fn compare(left: &Value, right: &Value, is_equality: bool) -> Result<Ordering, &'static str> {
    let is_scalar = |own: &Value| own.is_string() || own.is_number() || own.is_boolean();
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

/// Collects a value and all below it that have elements; in Go, a string has its bytes.
fn descend<'a>(value: &'a Value, found: &mut Vec<&'a Value>) {
    if children(value).next().is_some() || value.as_str().is_some_and(|own| !own.is_empty()) {
        found.push(value);
        children(value).for_each(|child| descend(child, found));
    }
}

fn slice(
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
    let place = |index: i64, shown: i64| {
        let inside = usize::try_from(index).ok().filter(|_| shown < length);
        inside.ok_or_else(|| format!("array index out of bounds: index {shown}, length {length}"))
    };
    let part = items.get(place(start, start)?..place(end, end.saturating_sub(1))?);
    let part =
        part.ok_or_else(|| format!("starting index {start} is greater than ending index {end}"))?;
    let stride = usize::try_from(stride.unwrap_or(1)).ok().filter(|own| *own > 0);
    Ok(part.iter().step_by(stride.ok_or("step must be > 0")?).collect())
}
