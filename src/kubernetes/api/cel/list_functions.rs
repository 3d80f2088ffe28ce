//! CEL's list and set functions.
//!
//! Source: google/cel-go:ext/{lists,sets}.go; kubernetes/apiserver:pkg/cel/library/lists.go.

use std::cmp::Ordering;
use std::sync::Arc;

use super::comprehensions;
use super::evaluate::{EvalResult, no_overload_error};
use super::functions::{MAX_LIST_LEN, add_values, cost_exceeded_error};
use super::value::Value;

/// The maximum length of `lists.range`. Each element costs 1.
const MAX_RANGE_LEN: i64 = 1_000_000;

/// Calls a list function. Returns `None` if no overload matches.
pub(super) fn call_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    let to_index = |found: Option<usize>| {
        Value::Int(found.and_then(|index| i64::try_from(index).ok()).unwrap_or(-1))
    };
    let has_all =
        |items: &[Value], subset: &[Value]| subset.iter().all(|value| items.contains(value));
    let optional = |value: Option<&Value>| Value::Optional(value.cloned().map(Arc::new));
    Some(Ok(match (name, args) {
        ("indexOf", [Value::List(items), value]) => {
            to_index(items.iter().position(|other| other == value))
        }
        ("lastIndexOf", [Value::List(items), value]) => {
            to_index(items.iter().rposition(|other| other == value))
        }
        ("includes", [Value::List(items), value]) => Value::Bool(items.contains(value)),
        ("includes", [a, b]) => Value::Bool(a == b),
        ("first", [Value::List(items)]) => optional(items.first()),
        ("last", [Value::List(items)]) => optional(items.last()),
        ("sets.contains", [Value::List(a), Value::List(b)]) => Value::Bool(has_all(a, b)),
        ("sets.intersects", [Value::List(a), Value::List(b)]) => {
            Value::Bool(a.iter().any(|value| b.contains(value)))
        }
        ("sets.equivalent", [Value::List(a), Value::List(b)]) => {
            Value::Bool(has_all(a, b) && has_all(b, a))
        }
        ("isSorted", [Value::List(items)]) => return Some(eval_is_sorted(items)),
        ("min", [Value::List(items)]) => {
            return Some(find_extreme_item(items, "min", Ordering::Less));
        }
        ("max", [Value::List(items)]) => {
            return Some(find_extreme_item(items, "max", Ordering::Greater));
        }
        ("sum", [Value::List(items)]) => return Some(sum_list(items)),
        _ => return call_list_transform(name, args),
    }))
}

/// Calls a function that returns a new list.
fn call_list_transform(name: &str, args: &[Value]) -> Option<EvalResult> {
    let list = |items: Vec<Value>| Ok(Value::list(items));
    Some(match (name, args) {
        ("sort", [Value::List(items)]) => comprehensions::sort_by_keys(
            items.iter().map(|value| (value.clone(), value.clone())).collect(),
        ),
        ("distinct", [Value::List(items)]) => {
            let is_first = |(index, value): &(usize, &Value)| !items[..*index].contains(value);
            list(
                items.iter().enumerate().filter(is_first).map(|(_, value)| value.clone()).collect(),
            )
        }
        ("reverse", [Value::List(items)]) => list(items.iter().rev().cloned().collect()),
        ("flatten", [Value::List(items)]) => flatten_list(items, 1),
        ("flatten", [Value::List(_), Value::Int(depth)]) if *depth < 0 => {
            Err("level must be non-negative".to_owned())
        }
        ("flatten", [Value::List(items), Value::Int(depth)]) => flatten_list(items, *depth),
        ("slice", [Value::List(items), Value::Int(from), Value::Int(to)]) => {
            slice_list(items, *from, *to)
        }
        ("lists.range", [Value::Int(count)]) if *count > MAX_RANGE_LEN => cost_exceeded_error(),
        ("lists.range", [Value::Int(count)]) => list((0..*count).map(Value::Int).collect()),
        _ => return None,
    })
}

fn try_compare(a: &Value, b: &Value) -> Result<Ordering, String> {
    a.compare(b).map_or_else(no_overload_error, Ok)
}

fn eval_is_sorted(items: &[Value]) -> EvalResult {
    for pair in items.windows(2) {
        if try_compare(&pair[0], &pair[1])?.is_gt() {
            return Ok(Value::Bool(false));
        }
    }
    Ok(Value::Bool(true))
}

fn find_extreme_item(items: &[Value], name: &str, order: Ordering) -> EvalResult {
    let Some((mut best, rest)) = items.split_first() else {
        return Err(format!("{name} called on empty list"));
    };
    for value in rest {
        if try_compare(value, best)? == order {
            best = value;
        }
    }
    Ok(best.clone())
}

/// Sums numbers or durations. The sum of an empty list is 0.
fn sum_list(items: &[Value]) -> EvalResult {
    let Some((first, rest)) = items.split_first() else { return Ok(Value::Int(0)) };
    if !["double", "google.protobuf.Duration", "int", "uint"].contains(&first.type_name()) {
        return no_overload_error();
    }
    rest.iter().try_fold(first.clone(), |sum, value| add_values(&sum, value))
}

fn slice_list(items: &[Value], from: i64, to: i64) -> EvalResult {
    let fail = |reason: &str| Err(format!("cannot slice({from}, {to}), {reason}"));
    let (Ok(start), Ok(end)) = (usize::try_from(from), usize::try_from(to)) else {
        return fail("negative indexes not supported");
    };
    if start > end {
        return fail("start index must be less than or equal to end index");
    }
    match items.get(start..end) {
        Some(part) => Ok(Value::list(part.to_vec())),
        None => fail(&format!("list is length {}", items.len())),
    }
}

fn flatten_list(items: &[Value], depth: i64) -> EvalResult {
    let (mut flat, mut visited) = (Vec::new(), 0);
    flatten_into(items, depth, &mut visited, &mut flat)?;
    Ok(Value::list(flat))
}

/// Flattens nested lists recursively. `visited` counts lists as well as elements, because even empty lists
/// take time to visit.
fn flatten_into(
    items: &[Value],
    depth: i64,
    visited: &mut usize,
    flat: &mut Vec<Value>,
) -> Result<(), String> {
    for value in items {
        *visited += 1;
        if *visited > MAX_LIST_LEN {
            return cost_exceeded_error();
        }
        if let Value::List(inner) = value
            && depth > 0
        {
            flatten_into(inner, depth - 1, visited, flat)?;
        } else {
            flat.push(value.clone());
        }
    }
    Ok(())
}
