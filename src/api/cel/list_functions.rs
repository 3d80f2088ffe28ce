//! CEL's list and set functions.
//!
//! Source: google/cel-go:ext/{lists,sets}.go; kubernetes/apiserver:pkg/cel/library/lists.go.

use std::cmp::Ordering;
use std::sync::Arc;

use super::comprehensions;
use super::evaluate::{Outcome, no_overload};
use super::functions::{ITEMS_MAX, add, too_dear};
use super::value::Value;

/// The longest list that an expression counts up: each number costs 1.
const RANGE_MAX: i64 = 1_000_000;

/// Calls a function about lists; none when there is none for these values.
pub(super) fn call(name: &str, args: &[Value]) -> Option<Outcome> {
    let place = |found: Option<usize>| {
        Value::Int(found.and_then(|place| i64::try_from(place).ok()).unwrap_or(-1))
    };
    let has_all = |all: &[Value], some: &[Value]| some.iter().all(|own| all.contains(own));
    let optional = |own: Option<&Value>| Value::Optional(own.cloned().map(Arc::new));
    Some(Ok(match (name, args) {
        ("indexOf", [Value::List(all), own]) => place(all.iter().position(|it| it == own)),
        ("lastIndexOf", [Value::List(all), own]) => place(all.iter().rposition(|it| it == own)),
        ("includes", [Value::List(all), own]) => Value::Bool(all.contains(own)),
        ("includes", [a, b]) => Value::Bool(a == b),
        ("first", [Value::List(all)]) => optional(all.first()),
        ("last", [Value::List(all)]) => optional(all.last()),
        ("sets.contains", [Value::List(a), Value::List(b)]) => Value::Bool(has_all(a, b)),
        ("sets.intersects", [Value::List(a), Value::List(b)]) => {
            Value::Bool(a.iter().any(|own| b.contains(own)))
        }
        ("sets.equivalent", [Value::List(a), Value::List(b)]) => {
            Value::Bool(has_all(a, b) && has_all(b, a))
        }
        ("isSorted", [Value::List(all)]) => return Some(is_sorted(all)),
        ("min", [Value::List(all)]) => return Some(utmost(all, "min", Ordering::Less)),
        ("max", [Value::List(all)]) => return Some(utmost(all, "max", Ordering::Greater)),
        ("sum", [Value::List(all)]) => return Some(sum(all)),
        _ => return remade(name, args),
    }))
}

/// Functions that make a list of another one.
fn remade(name: &str, args: &[Value]) -> Option<Outcome> {
    let list = |all: Vec<Value>| Ok(Value::list(all));
    Some(match (name, args) {
        ("sort", [Value::List(all)]) => {
            comprehensions::sorted(all.iter().map(|own| (own.clone(), own.clone())).collect())
        }
        ("distinct", [Value::List(all)]) => {
            let is_first = |(place, own): &(usize, &Value)| !all[..*place].contains(own);
            list(all.iter().enumerate().filter(is_first).map(|(_, own)| own.clone()).collect())
        }
        ("reverse", [Value::List(all)]) => list(all.iter().rev().cloned().collect()),
        ("flatten", [Value::List(all)]) => flattened(all, 1),
        ("flatten", [Value::List(_), Value::Int(depth)]) if *depth < 0 => {
            Err("level must be non-negative".to_owned())
        }
        ("flatten", [Value::List(all), Value::Int(depth)]) => flattened(all, *depth),
        ("slice", [Value::List(all), Value::Int(from), Value::Int(to)]) => slice(all, *from, *to),
        ("lists.range", [Value::Int(count)]) if *count > RANGE_MAX => too_dear(),
        ("lists.range", [Value::Int(count)]) => list((0..*count).map(Value::Int).collect()),
        _ => return None,
    })
}

/// Whether two values that stand in one list have an order.
fn compared(a: &Value, b: &Value) -> Result<Ordering, String> {
    a.compare(b).map_or_else(no_overload, Ok)
}

fn is_sorted(all: &[Value]) -> Outcome {
    for pair in all.windows(2) {
        if compared(&pair[0], &pair[1])?.is_gt() {
            return Ok(Value::Bool(false));
        }
    }
    Ok(Value::Bool(true))
}

fn utmost(all: &[Value], name: &str, wanted: Ordering) -> Outcome {
    let Some((mut best, rest)) = all.split_first() else {
        return Err(format!("{name} called on empty list"));
    };
    for own in rest {
        if compared(own, best)? == wanted {
            best = own;
        }
    }
    Ok(best.clone())
}

/// Numbers and durations add up; an empty list comes to 0.
fn sum(all: &[Value]) -> Outcome {
    let Some((first, rest)) = all.split_first() else { return Ok(Value::Int(0)) };
    if !["double", "google.protobuf.Duration", "int", "uint"].contains(&first.type_name()) {
        return no_overload();
    }
    rest.iter().try_fold(first.clone(), |sum, own| add(&sum, own))
}

fn slice(all: &[Value], from: i64, to: i64) -> Outcome {
    let refused = |why: &str| Err(format!("cannot slice({from}, {to}), {why}"));
    let (Ok(start), Ok(end)) = (usize::try_from(from), usize::try_from(to)) else {
        return refused("negative indexes not supported");
    };
    if start > end {
        return refused("start index must be less than or equal to end index");
    }
    match all.get(start..end) {
        Some(part) => Ok(Value::list(part.to_vec())),
        None => refused(&format!("list is length {}", all.len())),
    }
}

/// The items of inner lists in place of these.
fn flattened(all: &[Value], depth: i64) -> Outcome {
    let (mut flat, mut seen) = (Vec::new(), 0);
    flatten(all, depth, &mut seen, &mut flat)?;
    Ok(Value::list(flat))
}

/// `seen` counts all items, since lists without any cost time, too.
fn flatten(
    all: &[Value],
    depth: i64,
    seen: &mut usize,
    flat: &mut Vec<Value>,
) -> Result<(), String> {
    for own in all {
        *seen += 1;
        if *seen > ITEMS_MAX {
            return too_dear();
        }
        if let Value::List(inner) = own
            && depth > 0
        {
            flatten(inner, depth - 1, seen, flat)?;
        } else {
            flat.push(own.clone());
        }
    }
    Ok(())
}
