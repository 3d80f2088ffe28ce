//! Functions and operators on values. The target of a method is its first argument.
//!
//! Source: google/cel-spec:doc/langdef.md; kubernetes/apiserver:pkg/cel/library/quantity.go.

use std::cmp::Ordering;
use std::sync::Arc;

use ::cel::common::ast::{CallExpr, Expr, SelectExpr, operators};

use crate::api::Quantity;
use crate::api::quantity::{Parts, QuantityError};

use super::evaluate::{Outcome, index, no_overload};
use super::runtime_cost::EXCEEDED;
use super::value::{Key, Value};
use super::{
    authorizer_library, list_functions, named_formats, network_functions, numbers,
    semantic_versions, string_functions, timestamps, type_conversions, undeclared_names,
};

/// Types that an expression can name.
pub(super) const TYPES: [&str; 10] =
    ["bool", "bytes", "double", "int", "list", "map", "null_type", "string", "type", "uint"];

/// Types whose name has several parts.
const LONG_TYPES: [&str; 4] =
    ["google.protobuf.Duration", "google.protobuf.Timestamp", "net.CIDR", "net.IP"];

/// The type that a path names, if it names one: `net.IP`.
pub(super) fn named_type(path: &SelectExpr) -> Option<&'static str> {
    fn is(tree: &Expr, name: &str) -> bool {
        match (tree, name.rsplit_once('.')) {
            (Expr::Ident(own), None) => own == name,
            (Expr::Select(own), Some((before, last))) => {
                own.field == last && is(&own.operand.expr, before)
            }
            _ => false,
        }
    }
    let fits = |name: &&&str| {
        let parts = name.rsplit_once('.');
        parts.is_some_and(|(before, last)| path.field == last && is(&path.operand.expr, before))
    };
    LONG_TYPES.iter().find(fits).copied().filter(|_| !path.test)
}

/// Functions whose name has two parts: `sets.contains(a, b)`.
const LIBRARIES: [&str; 7] = ["format", "ip", "jsonpatch", "lists", "optional", "sets", "strings"];

/// The whole name of a function of a library: `sets.contains`.
///
/// A variable may have the name of a library: in `format.startsWith('a')`, `format` is a text.
pub(super) fn spelled_out(call: &CallExpr) -> Option<String> {
    let Expr::Ident(library) = &call.target.as_ref()?.expr else { return None };
    if !LIBRARIES.contains(&library.as_str()) {
        return None;
    }
    Some(format!("{library}.{}", call.func_name))
        .filter(|name| undeclared_names::has_function(name))
}

/// Calls a function.
///
/// Errors: in CEL's words.
pub(super) fn call(name: &str, args: &[Value]) -> Outcome {
    match (name, args) {
        (operators::EQUALS, [a, b]) => Ok(Value::Bool(a == b)),
        (operators::NOT_EQUALS, [a, b]) => Ok(Value::Bool(a != b)),
        (operators::LESS, [a, b]) => ordered(a, b, Ordering::is_lt),
        (operators::LESS_EQUALS, [a, b]) => ordered(a, b, Ordering::is_le),
        (operators::GREATER, [a, b]) => ordered(a, b, Ordering::is_gt),
        (operators::GREATER_EQUALS, [a, b]) => ordered(a, b, Ordering::is_ge),
        (operators::LOGICAL_NOT, [Value::Bool(own)]) => Ok(Value::Bool(!own)),
        (operators::NEGATE, [Value::Double(own)]) => Ok(Value::Double(-own)),
        (operators::NEGATE, [own @ Value::Int(_)]) => {
            numbers::calculate('-', &Value::Int(0), own).unwrap_or_else(no_overload)
        }
        (operators::ADD, [a, b]) => add(a, b),
        (operators::SUBSTRACT, [a, b]) => match timestamps::calculate('-', a, b) {
            Some(found) => found,
            None => numbers::calculate('-', a, b).unwrap_or_else(no_overload),
        },
        (operators::MULTIPLY, [a, b]) => numbers::calculate('*', a, b).unwrap_or_else(no_overload),
        (operators::DIVIDE, [a, b]) => numbers::calculate('/', a, b).unwrap_or_else(no_overload),
        (operators::MODULO, [a, b]) => numbers::calculate('%', a, b).unwrap_or_else(no_overload),
        (operators::IN, [a, Value::List(all)]) => Ok(Value::Bool(all.contains(a))),
        (operators::IN, [a, Value::Map(all)]) => {
            Ok(Value::Bool(Key::of(a).is_some_and(|key| all.contains_key(&key))))
        }
        (operators::INDEX, [of @ Value::Optional(_), place]) => {
            Ok(Value::Optional(index(of, place)?.map(Arc::new)))
        }
        (operators::INDEX, [of, place]) => index(of, place)?.ok_or_else(|| {
            let is_list = matches!(of, Value::List(_));
            format!("{}: {place}", if is_list { "index out of bounds" } else { "no such key" })
        }),
        (operators::OPT_INDEX | operators::OPT_SELECT, [of, place]) => {
            Ok(Value::Optional(index(of, place)?.map(Arc::new)))
        }
        ("size", [own]) => size(own),
        ("type", [own]) => Ok(Value::Type(own.type_name())),
        ("dyn", [own]) => Ok(own.clone()),
        ("int" | "uint" | "double" | "string" | "bool" | "bytes", [own]) => {
            type_conversions::convert(name, own)
        }
        _ => optional(name, args)
            .or_else(|| list_functions::call(name, args))
            .or_else(|| quantities(name, args))
            .or_else(|| string_functions::call(name, args))
            .or_else(|| timestamps::call(name, args))
            .or_else(|| network_functions::call(name, args))
            .or_else(|| semantic_versions::call(name, args))
            .or_else(|| authorizer_library::call(name, args))
            .or_else(|| named_formats::call(name, args))
            .unwrap_or_else(no_overload),
    }
}

fn ordered(a: &Value, b: &Value, holds: fn(Ordering) -> bool) -> Outcome {
    a.compare(b).map_or_else(no_overload, |found| Ok(Value::Bool(holds(found))))
}

/// Longer texts than this cost too much whoever makes them: each letter has a tenth as its price.
pub(super) const LENGTH_MAX: usize = 10_000_000;

/// Longer lists than this are not put together.
///
/// Simplified: upstream does not copy lists that are joined, so it has no such limit.
pub(super) const ITEMS_MAX: usize = 1_000_000;

/// An expression is given up.
pub(super) fn too_dear<T>() -> Result<T, String> {
    Err(EXCEEDED.to_owned())
}

pub(super) fn add(a: &Value, b: &Value) -> Outcome {
    match (a, b) {
        (Value::Text(a), Value::Text(b)) if a.len() + b.len() > LENGTH_MAX => too_dear(),
        (Value::List(a), Value::List(b)) if a.len() + b.len() > ITEMS_MAX => too_dear(),
        (Value::Text(a), Value::Text(b)) => Ok(Value::text(&format!("{a}{b}"))),
        (Value::List(a), Value::List(b)) => Ok(Value::List(Arc::new(a.with(b)))),
        _ => match timestamps::calculate('+', a, b) {
            Some(found) => found,
            None => numbers::calculate('+', a, b).unwrap_or_else(no_overload),
        },
    }
}

fn size(own: &Value) -> Outcome {
    let size = if let Value::Text(own) = own {
        own.chars().count()
    } else if let Value::Bytes(own) = own {
        own.len()
    } else if let Value::List(own) = own {
        own.len()
    } else if let Value::Map(own) = own {
        own.len()
    } else {
        return no_overload();
    };
    Ok(Value::Int(i64::try_from(size).unwrap_or(i64::MAX)))
}

fn optional(name: &str, args: &[Value]) -> Option<Outcome> {
    let some = |own: &Value| Value::Optional(Some(Arc::new(own.clone())));
    Some(Ok(match (name, args) {
        ("optional.none", []) => Value::Optional(None),
        ("optional.of", [own]) => some(own),
        ("optional.ofNonZeroValue", [own]) if own.is_zero() => Value::Optional(None),
        ("optional.ofNonZeroValue", [own]) => some(own),
        ("optional.unwrap" | "unwrapOpt", [Value::List(all)]) => {
            let mut found = Vec::new();
            for own in all.iter() {
                let Value::Optional(own) = own else { return None };
                found.extend(own.as_deref().cloned());
            }
            Value::list(found)
        }
        ("hasValue", [Value::Optional(own)]) => Value::Bool(own.is_some()),
        ("value", [Value::Optional(Some(own))]) => own.as_ref().clone(),
        ("value", [Value::Optional(None)]) => {
            return Some(Err("optional.none() dereference".into()));
        }
        ("orValue", [Value::Optional(own), other]) => own.as_deref().unwrap_or(other).clone(),
        ("or", [own @ Value::Optional(Some(_)), Value::Optional(_)]) => own.clone(),
        ("or", [Value::Optional(None), other @ Value::Optional(_)]) => other.clone(),
        _ => return None,
    }))
}

fn quantities(name: &str, args: &[Value]) -> Option<Outcome> {
    let whole = |own: &Quantity| {
        let is_whole = own.nano % 1_000_000_000 == 0;
        i64::try_from(own.nano / 1_000_000_000).ok().filter(|_| is_whole)
    };
    let sign = |own: Ordering| Value::Int(own as i64);
    Some(Ok(match (name, args) {
        ("quantity", [Value::Text(text)]) => match text.parse() {
            Ok(own) => Value::Quantity(own),
            Err(why) => return Some(Err(unread(text, &why))),
        },
        ("isQuantity", [Value::Text(text)]) => Value::Bool(text.parse::<Quantity>().is_ok()),
        ("isGreaterThan", [Value::Quantity(a), Value::Quantity(b)]) => Value::Bool(a.nano > b.nano),
        ("isLessThan", [Value::Quantity(a), Value::Quantity(b)]) => Value::Bool(a.nano < b.nano),
        ("compareTo", [Value::Quantity(a), Value::Quantity(b)]) => sign(a.nano.cmp(&b.nano)),
        ("sign", [Value::Quantity(a)]) => sign(a.nano.cmp(&0)),
        ("add", [Value::Quantity(a), Value::Quantity(b)]) => Value::Quantity(a.plus(*b)),
        ("sub", [Value::Quantity(a), Value::Quantity(b)]) => Value::Quantity(a.minus(*b)),
        ("add", [Value::Quantity(a), Value::Int(b)]) => {
            Value::Quantity(a.plus(Quantity::from_units(*b, a.format)))
        }
        ("sub", [Value::Quantity(a), Value::Int(b)]) => {
            Value::Quantity(a.minus(Quantity::from_units(*b, a.format)))
        }
        ("asApproximateFloat", [Value::Quantity(a)]) => Value::Double(approximate(*a)),
        ("isInteger", [Value::Quantity(a)]) => Value::Bool(whole(a).is_some()),
        ("asInteger", [Value::Quantity(a)]) => match whole(a) {
            Some(own) => Value::Int(own),
            None => return Some(Err("cannot convert value to integer".into())),
        },
        _ => return None,
    }))
}

/// Why a text is no quantity: what looks like a suffix may be none.
///
/// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go `ErrSuffix`.
fn unread(text: &str, why: &QuantityError) -> String {
    if text.is_empty() || Parts::split(text).is_err() {
        return why.to_string();
    }
    "unable to parse quantity's suffix".to_owned()
}

#[expect(clippy::cast_precision_loss, reason = "the function says so itself")]
fn approximate(own: Quantity) -> f64 {
    own.nano as f64 / 1e9
}
