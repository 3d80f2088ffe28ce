//! Implements CEL's functions and operators. A method receives its receiver as the first argument.
//!
//! Source: google/cel-spec:doc/langdef.md; kubernetes/apiserver:pkg/cel/library/quantity.go.

use std::cmp::Ordering;
use std::sync::Arc;

use ::cel::common::ast::{CallExpr, Expr, SelectExpr, operators};

use crate::api::Quantity;
use crate::api::quantity::{QuantityError, QuantityParts};

use super::evaluate::{EvalResult, get_element, no_overload_error};
use super::runtime_cost::EXCEEDED;
use super::value::{MapKey, Value};
use super::{
    authorizer_library, list_functions, named_formats, network_functions, numbers,
    semantic_versions, string_functions, timestamps, type_conversions, undeclared_names,
};

/// The type names available in expressions.
pub(super) const TYPES: [&str; 10] =
    ["bool", "bytes", "double", "int", "list", "map", "null_type", "string", "type", "uint"];

const QUALIFIED_TYPES: [&str; 4] =
    ["google.protobuf.Duration", "google.protobuf.Timestamp", "net.CIDR", "net.IP"];

/// Returns the type that a path such as `net.IP` refers to, if any.
pub(super) fn qualified_type_name(path: &SelectExpr) -> Option<&'static str> {
    fn matches_dotted_name(tree: &Expr, name: &str) -> bool {
        match (tree, name.rsplit_once('.')) {
            (Expr::Ident(ident), None) => ident == name,
            (Expr::Select(select), Some((before, last))) => {
                select.field == last && matches_dotted_name(&select.operand.expr, before)
            }
            _ => false,
        }
    }
    let fits = |name: &&&str| {
        let parts = name.rsplit_once('.');
        parts.is_some_and(|(before, last)| {
            path.field == last && matches_dotted_name(&path.operand.expr, before)
        })
    };
    QUALIFIED_TYPES.iter().find(fits).copied().filter(|_| !path.test)
}

/// The namespaces of qualified functions such as `sets.contains(a, b)`.
const LIBRARIES: [&str; 7] = ["format", "ip", "jsonpatch", "lists", "optional", "sets", "strings"];

/// Returns the full name of a library function, such as `sets.contains`.
///
/// A variable can have the same name as a library. For example, `format` is a string variable in
/// `format.startsWith('a')`.
pub(super) fn qualified_function_name(call: &CallExpr) -> Option<String> {
    let Expr::Ident(library) = &call.target.as_ref()?.expr else { return None };
    if !LIBRARIES.contains(&library.as_str()) {
        return None;
    }
    Some(format!("{library}.{}", call.func_name))
        .filter(|name| undeclared_names::is_known_function(name))
}

/// Calls a function.
///
/// Errors: a CEL runtime error.
pub(super) fn call_function(name: &str, args: &[Value]) -> EvalResult {
    match (name, args) {
        (operators::EQUALS, [a, b]) => Ok(Value::Bool(a == b)),
        (operators::NOT_EQUALS, [a, b]) => Ok(Value::Bool(a != b)),
        (operators::LESS, [a, b]) => compare_with(a, b, Ordering::is_lt),
        (operators::LESS_EQUALS, [a, b]) => compare_with(a, b, Ordering::is_le),
        (operators::GREATER, [a, b]) => compare_with(a, b, Ordering::is_gt),
        (operators::GREATER_EQUALS, [a, b]) => compare_with(a, b, Ordering::is_ge),
        (operators::LOGICAL_NOT, [Value::Bool(value)]) => Ok(Value::Bool(!value)),
        (operators::NEGATE, [Value::Double(value)]) => Ok(Value::Double(-value)),
        (operators::NEGATE, [value @ Value::Int(_)]) => {
            numbers::apply_arithmetic('-', &Value::Int(0), value).unwrap_or_else(no_overload_error)
        }
        (operators::ADD, [a, b]) => add_values(a, b),
        (operators::SUBSTRACT, [a, b]) => match timestamps::apply_arithmetic('-', a, b) {
            Some(result) => result,
            None => numbers::apply_arithmetic('-', a, b).unwrap_or_else(no_overload_error),
        },
        (operators::MULTIPLY, [a, b]) => {
            numbers::apply_arithmetic('*', a, b).unwrap_or_else(no_overload_error)
        }
        (operators::DIVIDE, [a, b]) => {
            numbers::apply_arithmetic('/', a, b).unwrap_or_else(no_overload_error)
        }
        (operators::MODULO, [a, b]) => {
            numbers::apply_arithmetic('%', a, b).unwrap_or_else(no_overload_error)
        }
        (operators::IN, [a, Value::List(list)]) => Ok(Value::Bool(list.contains(a))),
        (operators::IN, [a, Value::Map(map)]) => {
            Ok(Value::Bool(MapKey::from_value(a).is_some_and(|key| map.contains_key(&key))))
        }
        (operators::INDEX, [container @ Value::Optional(_), key]) => {
            Ok(Value::Optional(get_element(container, key)?.map(Arc::new)))
        }
        (operators::INDEX, [container, key]) => get_element(container, key)?.ok_or_else(|| {
            let is_list = matches!(container, Value::List(_));
            format!("{}: {key}", if is_list { "index out of bounds" } else { "no such key" })
        }),
        (operators::OPT_INDEX | operators::OPT_SELECT, [container, key]) => {
            Ok(Value::Optional(get_element(container, key)?.map(Arc::new)))
        }
        ("size", [value]) => eval_size(value),
        ("type", [value]) => Ok(Value::Type(value.type_name())),
        ("dyn", [value]) => Ok(value.clone()),
        ("int" | "uint" | "double" | "string" | "bool" | "bytes", [value]) => {
            type_conversions::convert(name, value)
        }
        _ => call_optional_function(name, args)
            .or_else(|| list_functions::call_function(name, args))
            .or_else(|| call_quantity_function(name, args))
            .or_else(|| string_functions::call_function(name, args))
            .or_else(|| timestamps::call_function(name, args))
            .or_else(|| network_functions::call_function(name, args))
            .or_else(|| semantic_versions::call_function(name, args))
            .or_else(|| authorizer_library::call_function(name, args))
            .or_else(|| named_formats::call_function(name, args))
            .unwrap_or_else(no_overload_error),
    }
}

fn compare_with(a: &Value, b: &Value, accept: fn(Ordering) -> bool) -> EvalResult {
    a.compare(b).map_or_else(no_overload_error, |order| Ok(Value::Bool(accept(order))))
}

/// The maximum length of a string. Each character costs 0.1, so a longer string would always exceed the cost
/// limit.
pub(super) const MAX_STRING_LEN: usize = 10_000_000;

/// The maximum length of a concatenated list.
///
/// Simplified: upstream concatenates lists without copying, so it has no such limit.
pub(super) const MAX_LIST_LEN: usize = 1_000_000;

pub(super) fn cost_exceeded_error<T>() -> Result<T, String> {
    Err(EXCEEDED.to_owned())
}

pub(super) fn add_values(a: &Value, b: &Value) -> EvalResult {
    match (a, b) {
        (Value::Text(a), Value::Text(b)) if a.len() + b.len() > MAX_STRING_LEN => {
            cost_exceeded_error()
        }
        (Value::List(a), Value::List(b)) if a.len() + b.len() > MAX_LIST_LEN => {
            cost_exceeded_error()
        }
        (Value::Text(a), Value::Text(b)) => Ok(Value::text(&format!("{a}{b}"))),
        (Value::List(a), Value::List(b)) => Ok(Value::List(Arc::new(a.concat(b)))),
        _ => match timestamps::apply_arithmetic('+', a, b) {
            Some(result) => result,
            None => numbers::apply_arithmetic('+', a, b).unwrap_or_else(no_overload_error),
        },
    }
}

fn eval_size(value: &Value) -> EvalResult {
    let size = if let Value::Text(text) = value {
        text.chars().count()
    } else if let Value::Bytes(bytes) = value {
        bytes.len()
    } else if let Value::List(list) = value {
        list.len()
    } else if let Value::Map(map) = value {
        map.len()
    } else {
        return no_overload_error();
    };
    Ok(Value::Int(i64::try_from(size).unwrap_or(i64::MAX)))
}

fn call_optional_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    let some = |value: &Value| Value::Optional(Some(Arc::new(value.clone())));
    Some(Ok(match (name, args) {
        ("optional.none", []) => Value::Optional(None),
        ("optional.of", [value]) => some(value),
        ("optional.ofNonZeroValue", [value]) if value.is_zero() => Value::Optional(None),
        ("optional.ofNonZeroValue", [value]) => some(value),
        ("optional.unwrap" | "unwrapOpt", [Value::List(list)]) => {
            let mut values = Vec::new();
            for value in list.iter() {
                let Value::Optional(value) = value else { return None };
                values.extend(value.as_deref().cloned());
            }
            Value::list(values)
        }
        ("hasValue", [Value::Optional(value)]) => Value::Bool(value.is_some()),
        ("value", [Value::Optional(Some(value))]) => value.as_ref().clone(),
        ("value", [Value::Optional(None)]) => {
            return Some(Err("optional.none() dereference".into()));
        }
        ("orValue", [Value::Optional(value), other]) => value.as_deref().unwrap_or(other).clone(),
        ("or", [value @ Value::Optional(Some(_)), Value::Optional(_)]) => value.clone(),
        ("or", [Value::Optional(None), other @ Value::Optional(_)]) => other.clone(),
        _ => return None,
    }))
}

fn call_quantity_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    let as_integer = |quantity: &Quantity| {
        let is_integer = quantity.nano % 1_000_000_000 == 0;
        i64::try_from(quantity.nano / 1_000_000_000).ok().filter(|_| is_integer)
    };
    let sign = |order: Ordering| Value::Int(order as i64);
    Some(Ok(match (name, args) {
        ("quantity", [Value::Text(text)]) => match text.parse() {
            Ok(quantity) => Value::Quantity(quantity),
            Err(error) => return Some(Err(quantity_error_message(text, &error))),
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
        ("asApproximateFloat", [Value::Quantity(a)]) => Value::Double(approximate_float(*a)),
        ("isInteger", [Value::Quantity(a)]) => Value::Bool(as_integer(a).is_some()),
        ("asInteger", [Value::Quantity(a)]) => match as_integer(a) {
            Some(value) => Value::Int(value),
            None => return Some(Err("cannot convert value to integer".into())),
        },
        _ => return None,
    }))
}

/// Returns upstream's message for an invalid quantity, which is different for an unknown suffix.
///
/// Source: kubernetes/apimachinery:pkg/api/resource/quantity.go `ErrSuffix`.
fn quantity_error_message(text: &str, error: &QuantityError) -> String {
    if text.is_empty() || QuantityParts::split(text).is_err() {
        return error.to_string();
    }
    "unable to parse quantity's suffix".to_owned()
}

#[expect(clippy::cast_precision_loss, reason = "the conversion may round")]
fn approximate_float(quantity: Quantity) -> f64 {
    quantity.nano as f64 / 1e9
}
