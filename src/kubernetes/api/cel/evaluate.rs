//! Evaluates an expression's syntax tree.

use std::sync::Arc;

use ::cel::common::ast::{
    CallExpr, ComprehensionExpr, EntryExpr, Expr, IdedEntryExpr, IdedExpr, ListExpr, LiteralValue,
    SelectExpr, operators,
};

use super::opaque_values::OpaqueValue;
use super::runtime_cost::{self, EvalContext, is_constant, is_path};
use super::value::{MapKey, RESERVED, Value};
use super::{comprehensions, functions, numbers, regexp};
use crate::kernel::OrderedMap;

/// The value of an expression, or an error message.
pub(super) type EvalResult = Result<Value, String>;

/// A variable bound by a macro, linked to the enclosing scope.
pub(super) struct LocalScope<'a> {
    outer: Option<&'a LocalScope<'a>>,
    name: &'a str,
    /// The variable's value. Errors are stored instead of being returned immediately, because `x.all(…)` may
    /// still evaluate to false.
    value: EvalResult,
}

impl<'a> LocalScope<'a> {
    pub(super) fn new(
        outer: Option<&'a LocalScope<'a>>,
        name: &'a str,
        value: Value,
    ) -> LocalScope<'a> {
        LocalScope { outer, name, value: Ok(value) }
    }
}

/// The error for argument types that match no overload.
pub(super) fn no_overload_error<T>() -> Result<T, String> {
    Err("no such overload".to_owned())
}

/// Evaluates an expression.
///
/// Errors: a CEL runtime error, or the cost limit is exceeded.
pub(super) fn evaluate(
    tree: &IdedExpr,
    run: &EvalContext<'_>,
    scope: Option<&LocalScope<'_>>,
) -> EvalResult {
    run.check_limit()?;
    match &tree.expr {
        Expr::Unspecified => Err("an empty expression".to_owned()),
        Expr::Literal(literal) => Ok(literal_value(literal)),
        Expr::Ident(name) => resolve_identifier(name, run, scope),
        Expr::Select(select) => eval_select(select, run, scope),
        Expr::List(list) => {
            if !is_constant(tree) {
                run.add_cost(runtime_cost::LIST_COST)?;
            }
            eval_list(list, run, scope)
        }
        Expr::Map(map) => {
            if !is_constant(tree) {
                run.add_cost(runtime_cost::MAP_COST)?;
            }
            eval_map_entries(&map.entries, run, scope)
        }
        // The type name in `Object.spec{replicas: 1}` or `JSONPatch{op: 'add'}` is implied by the context.
        Expr::Struct(object) => {
            run.add_cost(runtime_cost::STRUCT_COST)?;
            eval_map_entries(&object.entries, run, scope)
        }
        Expr::Comprehension(fold) => eval_comprehension(fold, run, scope),
        Expr::Call(call) => eval_call(call, run, scope),
    }
}

fn literal_value(literal: &LiteralValue) -> Value {
    match literal {
        LiteralValue::Boolean(value) => Value::Bool(*value.inner()),
        LiteralValue::Bytes(value) => Value::Bytes(value.inner().into()),
        LiteralValue::Double(value) => Value::Double(*value.inner()),
        LiteralValue::Int(value) => Value::Int(*value.inner()),
        LiteralValue::Null => Value::Null,
        LiteralValue::String(value) => Value::text(value.inner()),
        LiteralValue::UInt(value) => Value::Uint(*value.inner()),
    }
}

fn resolve_identifier(
    name: &str,
    run: &EvalContext<'_>,
    scope: Option<&LocalScope<'_>>,
) -> EvalResult {
    run.add_cost(1)?;
    let mut inner = scope;
    while let Some(current) = inner {
        if current.name == name {
            return current.value.clone();
        }
        inner = current.outer;
    }
    if let Some(value) = run.variables.get(name) {
        return value;
    }
    let types = functions::TYPES.iter().find(|type_name| **type_name == name);
    types
        .map(|type_name| Value::Type(type_name))
        .ok_or_else(|| format!("no such attribute(s): {name}"))
}

fn eval_select(
    select: &SelectExpr,
    run: &EvalContext<'_>,
    scope: Option<&LocalScope<'_>>,
) -> EvalResult {
    let SelectExpr { operand, field, test } = select;
    // Each policy variable is evaluated lazily.
    if let Expr::Ident(name) = &operand.expr
        && let Some(value) = run.variables.get(&format!("{name}.{field}"))
    {
        run.add_cost(if *test { 1 } else { 2 })?;
        return if *test { Ok(Value::Bool(value?.type_name() != "null_type")) } else { value };
    }
    if let Some(name) = functions::qualified_type_name(select) {
        return Ok(Value::Type(name));
    }
    run.add_cost(u64::from(!test) + u64::from(!is_path(operand)))?;
    let operand = evaluate(operand, run, scope)?;
    let result = get_field(&operand, field);
    match (test, operand) {
        (true, Value::Optional(None)) => Ok(Value::Bool(false)),
        (true, Value::Map(_) | Value::Optional(Some(_))) => Ok(Value::Bool(result.is_some())),
        (false, Value::Optional(_)) => Ok(Value::Optional(result.map(Arc::new))),
        (false, Value::Map(_)) => result.ok_or_else(|| format!("no such key: {field}")),
        _ => no_overload_error(),
    }
}

/// Returns a field of an object or of an optional object.
fn get_field(value: &Value, field: &str) -> Option<Value> {
    if let Value::Optional(inner) = value {
        return get_field(inner.as_deref()?, field);
    }
    let Value::Map(map) = value else { return None };
    let escaped = || {
        let name = RESERVED.contains(&field).then(|| format!("__{field}__"))?;
        map.get(&MapKey::Text(name.as_str().into()))
    };
    map.get(&MapKey::Text(field.into())).or_else(escaped).cloned()
}

fn eval_list(list: &ListExpr, run: &EvalContext<'_>, scope: Option<&LocalScope<'_>>) -> EvalResult {
    let mut values = Vec::with_capacity(list.elements.len());
    for (index, element) in list.elements.iter().enumerate() {
        let value = evaluate(element, run, scope)?;
        if list.optional_indices.contains(&index) {
            values.extend(unwrap_optional(value)?);
        } else {
            values.push(value);
        }
    }
    Ok(Value::list(values))
}

fn unwrap_optional(value: Value) -> Result<Option<Value>, String> {
    let Value::Optional(inner) = value else { return no_overload_error() };
    Ok(inner.map(Arc::unwrap_or_clone))
}

fn eval_map_entries(
    entries: &[IdedEntryExpr],
    run: &EvalContext<'_>,
    scope: Option<&LocalScope<'_>>,
) -> EvalResult {
    let mut map = OrderedMap::new();
    for entry in entries {
        let (key, value, optional) = match &entry.expr {
            EntryExpr::StructField(field) => {
                (MapKey::Text(field.field.as_str().into()), &field.value, field.optional)
            }
            EntryExpr::MapEntry(pair) => {
                let key = evaluate(&pair.key, run, scope)?;
                let Some(key) = MapKey::from_value(&key) else { return no_overload_error() };
                (key, &pair.value, pair.optional)
            }
        };
        let value = evaluate(value, run, scope)?;
        let value = if optional { unwrap_optional(value)? } else { Some(value) };
        if let Some(value) = value {
            map.insert(key, value);
        }
    }
    Ok(Value::Map(Arc::new(map)))
}

/// Evaluates the loop that the parser generates for `all`, `exists`, `map` and `filter`.
fn eval_comprehension(
    fold: &ComprehensionExpr,
    run: &EvalContext<'_>,
    scope: Option<&LocalScope<'_>>,
) -> EvalResult {
    let range = evaluate(&fold.iter_range, run, scope)?;
    let items: Box<dyn Iterator<Item = Value> + '_> = if let Value::List(values) = &range {
        Box::new(values.iter().cloned())
    } else if let Value::Map(map) = &range {
        Box::new(map.keys().map(MapKey::to_value))
    } else {
        return no_overload_error();
    };
    if let Some(builder) = comprehensions::match_list_macro(fold) {
        return comprehensions::build_list((fold, builder), items, run, scope);
    }
    let accu_scope = |value, outer| LocalScope { outer, name: &fold.accu_var, value };
    let mut result = evaluate(&fold.accu_init, run, scope);
    for item in items {
        run.check_limit()?;
        let accu = accu_scope(result, scope);
        let condition = evaluate(&fold.loop_cond, run, Some(&accu));
        if condition.is_ok_and(|value| value.as_bool() == Some(false)) {
            result = accu.value;
            break;
        }
        let step = LocalScope { outer: Some(&accu), name: &fold.iter_var, value: Ok(item) };
        result = evaluate(&fold.loop_step, run, Some(&step));
    }
    evaluate(&fold.result, run, Some(&accu_scope(result, scope)))
}

fn eval_call(call: &CallExpr, run: &EvalContext<'_>, scope: Option<&LocalScope<'_>>) -> EvalResult {
    let CallExpr { func_name, target, args } = call;
    let value = |index: usize| match args.get(index) {
        Some(tree) => evaluate(tree, run, scope),
        None => no_overload_error(),
    };
    match func_name.as_str() {
        operators::LOGICAL_AND => return eval_logical(value(0), || value(1), false),
        operators::LOGICAL_OR => return eval_logical(value(0), || value(1), true),
        operators::CONDITIONAL => {
            return match value(0)?.as_bool() {
                Some(condition) => {
                    let index = if condition { 1 } else { 2 };
                    let result = value(index);
                    // Do not charge for the branch's root identifier, because the cost of the conditional
                    // already includes it.
                    if args.get(index).is_some_and(is_path) {
                        run.subtract_identifier_cost();
                    }
                    result
                }
                None => no_overload_error(),
            };
        }
        // Only `false` ends a loop; an error does not.
        operators::NOT_STRICTLY_FALSE => {
            run.add_cost(1)?;
            let is_false = value(0).is_ok_and(|value| value.as_bool() == Some(false));
            return Ok(Value::Bool(!is_false));
        }
        "optMap" | "optFlatMap" => return eval_opt_map(call, run, scope),
        _ if comprehensions::variable_count(call).is_some() => {
            return comprehensions::evaluate_macro(call, run, scope);
        }
        _ => {}
    }
    if let Some(name) = functions::qualified_function_name(call) {
        let args = args.iter().map(|tree| evaluate(tree, run, scope));
        return call_with_cost((call, &name), &args.collect::<Result<Vec<_>, _>>()?, run);
    }
    let target = target.iter().map(AsRef::as_ref).chain(args);
    let args = target.map(|tree| evaluate(tree, run, scope)).collect::<Result<Vec<_>, _>>()?;
    call_with_cost((call, func_name), &args, run)
}

/// Calls a function and charges its cost.
fn call_with_cost(
    (call, name): (&CallExpr, &str),
    args: &[Value],
    run: &EvalContext<'_>,
) -> EvalResult {
    let is_access = [operators::INDEX, operators::OPT_INDEX, operators::OPT_SELECT].contains(&name);
    let is_free = name == operators::IN && call.args.get(1).is_some_and(is_constant)
        || runtime_cost::is_constant_conversion(call);
    let cost = if is_access {
        if call.args.get(1).is_some_and(is_path) {
            run.subtract_identifier_cost();
        }
        1 + u64::from(!call.args.first().is_some_and(is_path))
    } else if is_free {
        0
    } else {
        runtime_cost::call_cost(name, args)
    };
    run.add_cost(cost)?;
    if let ("check", [Value::Special(special), Value::Text(verb)]) = (name, args)
        && let OpaqueValue::Check(check) = &**special
    {
        return Ok(OpaqueValue::Decision(run.variables.decide(check, verb)).into());
    }
    let result = match regexp::call_function(name, args, &run.patterns) {
        Some(result) => result,
        None => functions::call_function(name, args),
    };
    match &result {
        Ok(result) => run.add_cost(runtime_cost::result_cost(name, result).saturating_sub(cost))?,
        Err(error) => run.abort_if_cost_exceeded(error)?,
    }
    result
}

/// Evaluates `&&` or `||`. Either operand can decide the result, even if the other fails.
fn eval_logical(
    first: EvalResult,
    second: impl FnOnce() -> EvalResult,
    decisive: bool,
) -> EvalResult {
    let decides =
        |result: &EvalResult| result.as_ref().is_ok_and(|value| value.as_bool() == Some(decisive));
    if decides(&first) {
        return first;
    }
    let second = second();
    if decides(&second) {
        return second;
    }
    match (first?.as_bool(), second?.as_bool()) {
        (Some(_), Some(_)) => Ok(Value::Bool(!decisive)),
        _ => no_overload_error(),
    }
}

/// Evaluates `x.optMap(v, v + 1)` or `optFlatMap`.
fn eval_opt_map(
    call: &CallExpr,
    run: &EvalContext<'_>,
    scope: Option<&LocalScope<'_>>,
) -> EvalResult {
    let (Some(target), [name, inner]) = (&call.target, call.args.as_slice()) else {
        return no_overload_error();
    };
    let Expr::Ident(name) = &name.expr else { return no_overload_error() };
    run.add_cost(3)?;
    let Some(value) = unwrap_optional(evaluate(target, run, scope)?)? else {
        return Ok(Value::Optional(None));
    };
    let step = LocalScope { outer: scope, name, value: Ok(value) };
    let result = evaluate(inner, run, Some(&step))?;
    Ok(if call.func_name == "optMap" { Value::Optional(Some(Arc::new(result))) } else { result })
}

/// Implements `a[b]` and `a[?b]`.
pub(super) fn get_element(container: &Value, subscript: &Value) -> Result<Option<Value>, String> {
    match container {
        Value::Optional(None) => Ok(None),
        Value::Optional(Some(inner)) => get_element(inner, subscript),
        Value::Map(map) => Ok(MapKey::from_value(subscript).and_then(|key| map.get(&key)).cloned()),
        Value::List(list) => {
            let Some(index) = numbers::to_exact_i64(subscript) else {
                let kind = subscript.type_name();
                return Err(format!("unsupported index type '{kind}' in list"));
            };
            Ok(usize::try_from(index).ok().and_then(|index| list.get(index)).cloned())
        }
        Value::Null
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Uint(_)
        | Value::Double(_)
        | Value::Text(_)
        | Value::Bytes(_)
        | Value::Quantity(_)
        | Value::Type(_)
        | Value::Special(_) => no_overload_error(),
    }
}
