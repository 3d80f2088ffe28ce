//! Evaluates an expression's syntax tree.

use std::sync::Arc;

use ::cel::common::ast::{
    CallExpr, ComprehensionExpr, EntryExpr, Expr, IdedEntryExpr, IdedExpr, ListExpr, LiteralValue,
    SelectExpr, operators,
};

use super::opaque_values::Special;
use super::runtime_cost::{self, Run, is_constant, is_path};
use super::value::{Key, RESERVED, Value};
use super::{comprehensions, functions, numbers, regexp};
use crate::kernel::OrderedMap;

/// What an expression comes to, or why it fails.
pub(super) type Outcome = Result<Value, String>;

/// A name that a macro has brought, and those around it.
pub(super) struct Scope<'a> {
    outer: Option<&'a Scope<'a>>,
    name: &'a str,
    /// A failure is kept: `x.all(…)` may be false in spite of it.
    value: Outcome,
}

impl<'a> Scope<'a> {
    /// A name for a value, inside of others.
    pub(super) fn new(outer: Option<&'a Scope<'a>>, name: &'a str, value: Value) -> Scope<'a> {
        Scope { outer, name, value: Ok(value) }
    }
}

/// No function takes values of these types.
pub(super) fn no_overload<T>() -> Result<T, String> {
    Err("no such overload".to_owned())
}

/// What an expression comes to.
///
/// Errors: in CEL's words; it costs too much.
pub(super) fn evaluate(tree: &IdedExpr, run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    run.check()?;
    match &tree.expr {
        Expr::Unspecified => Err("an empty expression".to_owned()),
        Expr::Literal(own) => Ok(literal(own)),
        Expr::Ident(name) => named(name, run, scope),
        Expr::Select(own) => select(own, run, scope),
        Expr::List(own) => {
            if !is_constant(tree) {
                run.spend(runtime_cost::LIST)?;
            }
            list(own, run, scope)
        }
        Expr::Map(own) => {
            if !is_constant(tree) {
                run.spend(runtime_cost::MAP)?;
            }
            entries(&own.entries, run, scope)
        }
        // `Object.spec{replicas: 1}` and `JSONPatch{op: 'add'}`: what they are is known from where they
        // stand.
        Expr::Struct(own) => {
            run.spend(runtime_cost::STRUCT)?;
            entries(&own.entries, run, scope)
        }
        Expr::Comprehension(own) => walk(own, run, scope),
        Expr::Call(own) => call(own, run, scope),
    }
}

fn literal(own: &LiteralValue) -> Value {
    match own {
        LiteralValue::Boolean(own) => Value::Bool(*own.inner()),
        LiteralValue::Bytes(own) => Value::Bytes(own.inner().into()),
        LiteralValue::Double(own) => Value::Double(*own.inner()),
        LiteralValue::Int(own) => Value::Int(*own.inner()),
        LiteralValue::Null => Value::Null,
        LiteralValue::String(own) => Value::text(own.inner()),
        LiteralValue::UInt(own) => Value::Uint(*own.inner()),
    }
}

fn named(name: &str, run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    run.spend(1)?;
    let mut inner = scope;
    while let Some(own) = inner {
        if own.name == name {
            return own.value.clone();
        }
        inner = own.outer;
    }
    if let Some(value) = run.variables.get(name) {
        return value;
    }
    let types = functions::TYPES.iter().find(|own| **own == name);
    types.map(|own| Value::Type(own)).ok_or_else(|| format!("no such attribute(s): {name}"))
}

fn select(own: &SelectExpr, run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    let SelectExpr { operand, field, test } = own;
    // A policy's own variables are worked out when they are needed, each by itself.
    if let Expr::Ident(name) = &operand.expr
        && let Some(value) = run.variables.get(&format!("{name}.{field}"))
    {
        run.spend(if *test { 1 } else { 2 })?;
        return if *test { Ok(Value::Bool(value?.type_name() != "null_type")) } else { value };
    }
    if let Some(name) = functions::named_type(own) {
        return Ok(Value::Type(name));
    }
    run.spend(u64::from(!test) + u64::from(!is_path(operand)))?;
    let operand = evaluate(operand, run, scope)?;
    let found = member(&operand, field);
    match (test, operand) {
        (true, Value::Optional(None)) => Ok(Value::Bool(false)),
        (true, Value::Map(_) | Value::Optional(Some(_))) => Ok(Value::Bool(found.is_some())),
        (false, Value::Optional(_)) => Ok(Value::Optional(found.map(Arc::new))),
        (false, Value::Map(_)) => found.ok_or_else(|| format!("no such key: {field}")),
        _ => no_overload(),
    }
}

/// The field of an object, or of what is optional.
fn member(value: &Value, field: &str) -> Option<Value> {
    if let Value::Optional(inner) = value {
        return member(inner.as_deref()?, field);
    }
    let Value::Map(own) = value else { return None };
    let escaped = || {
        let name = RESERVED.contains(&field).then(|| format!("__{field}__"))?;
        own.get(&Key::Text(name.as_str().into()))
    };
    own.get(&Key::Text(field.into())).or_else(escaped).cloned()
}

fn list(own: &ListExpr, run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    let mut all = Vec::with_capacity(own.elements.len());
    for (place, element) in own.elements.iter().enumerate() {
        let value = evaluate(element, run, scope)?;
        if own.optional_indices.contains(&place) {
            all.extend(given(value)?);
        } else {
            all.push(value);
        }
    }
    Ok(Value::list(all))
}

/// What an optional value holds.
fn given(value: Value) -> Result<Option<Value>, String> {
    let Value::Optional(own) = value else { return no_overload() };
    Ok(own.map(Arc::unwrap_or_clone))
}

fn entries(own: &[IdedEntryExpr], run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    let mut all = OrderedMap::new();
    for entry in own {
        let (key, value, optional) = match &entry.expr {
            EntryExpr::StructField(own) => {
                (Key::Text(own.field.as_str().into()), &own.value, own.optional)
            }
            EntryExpr::MapEntry(own) => {
                let key = evaluate(&own.key, run, scope)?;
                let Some(key) = Key::of(&key) else { return no_overload() };
                (key, &own.value, own.optional)
            }
        };
        let value = evaluate(value, run, scope)?;
        let value = if optional { given(value)? } else { Some(value) };
        if let Some(value) = value {
            all.insert(key, value);
        }
    }
    Ok(Value::Map(Arc::new(all)))
}

/// `all`, `exists`, `map`, `filter`: the parser has turned them into one loop.
fn walk(own: &ComprehensionExpr, run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    let range = evaluate(&own.iter_range, run, scope)?;
    let items: Box<dyn Iterator<Item = Value> + '_> = if let Value::List(all) = &range {
        Box::new(all.iter().cloned())
    } else if let Value::Map(all) = &range {
        Box::new(all.keys().map(Key::value))
    } else {
        return no_overload();
    };
    if let Some(gathered) = comprehensions::gathered(own) {
        return comprehensions::gather((own, gathered), items, run, scope);
    }
    let so_far = |value, outer| Scope { outer, name: &own.accu_var, value };
    let mut result = evaluate(&own.accu_init, run, scope);
    for item in items {
        run.check()?;
        let held = so_far(result, scope);
        let goes_on = evaluate(&own.loop_cond, run, Some(&held));
        if goes_on.is_ok_and(|own| own.as_bool() == Some(false)) {
            result = held.value;
            break;
        }
        let step = Scope { outer: Some(&held), name: &own.iter_var, value: Ok(item) };
        result = evaluate(&own.loop_step, run, Some(&step));
    }
    evaluate(&own.result, run, Some(&so_far(result, scope)))
}

fn call(own: &CallExpr, run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    let CallExpr { func_name, target, args } = own;
    let value = |place: usize| match args.get(place) {
        Some(tree) => evaluate(tree, run, scope),
        None => no_overload(),
    };
    match func_name.as_str() {
        operators::LOGICAL_AND => return both(value(0), || value(1), false),
        operators::LOGICAL_OR => return both(value(0), || value(1), true),
        operators::CONDITIONAL => {
            return match value(0)?.as_bool() {
                Some(holds) => {
                    let place = if holds { 1 } else { 2 };
                    let found = value(place);
                    // Its first name is a part of the choice.
                    if args.get(place).is_some_and(is_path) {
                        run.refund();
                    }
                    found
                }
                None => no_overload(),
            };
        }
        // Only a plain `false` ends a loop; a failure does not.
        operators::NOT_STRICTLY_FALSE => {
            run.spend(1)?;
            let strictly = value(0).is_ok_and(|own| own.as_bool() == Some(false));
            return Ok(Value::Bool(!strictly));
        }
        "optMap" | "optFlatMap" => return within(own, run, scope),
        _ if comprehensions::names(own).is_some() => return comprehensions::walk(own, run, scope),
        _ => {}
    }
    if let Some(name) = functions::spelled_out(own) {
        let args = args.iter().map(|tree| evaluate(tree, run, scope));
        return charged((own, &name), &args.collect::<Result<Vec<_>, _>>()?, run);
    }
    let target = target.iter().map(AsRef::as_ref).chain(args);
    let args = target.map(|tree| evaluate(tree, run, scope)).collect::<Result<Vec<_>, _>>()?;
    charged((own, func_name), &args, run)
}

/// Calls a function, and counts what that costs.
fn charged((own, name): (&CallExpr, &str), args: &[Value], run: &Run<'_>) -> Outcome {
    let is_step = [operators::INDEX, operators::OPT_INDEX, operators::OPT_SELECT].contains(&name);
    let is_free = name == operators::IN && own.args.get(1).is_some_and(is_constant)
        || runtime_cost::is_done(own);
    let price = if is_step {
        if own.args.get(1).is_some_and(is_path) {
            run.refund();
        }
        1 + u64::from(!own.args.first().is_some_and(is_path))
    } else if is_free {
        0
    } else {
        runtime_cost::price(name, args)
    };
    run.spend(price)?;
    if let ("check", [Value::Special(own), Value::Text(verb)]) = (name, args)
        && let Special::Check(check) = &**own
    {
        return Ok(Special::Decision(run.variables.decide(check, verb)).into());
    }
    let found = match regexp::call(name, args, &run.patterns) {
        Some(found) => found,
        None => functions::call(name, args),
    };
    match &found {
        Ok(result) => run.spend(runtime_cost::made(name, result).saturating_sub(price))?,
        Err(why) => run.give_up(why)?,
    }
    found
}

/// `&&` and `||`: one side may decide alone, even when the other one fails.
fn both(first: Outcome, second: impl FnOnce() -> Outcome, decisive: bool) -> Outcome {
    let decides = |own: &Outcome| own.as_ref().is_ok_and(|own| own.as_bool() == Some(decisive));
    if decides(&first) {
        return first;
    }
    let second = second();
    if decides(&second) {
        return second;
    }
    match (first?.as_bool(), second?.as_bool()) {
        (Some(_), Some(_)) => Ok(Value::Bool(!decisive)),
        _ => no_overload(),
    }
}

/// `x.optMap(v, v + 1)`: an expression over what is optional, if it is there.
fn within(own: &CallExpr, run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    let (Some(target), [name, inner]) = (&own.target, own.args.as_slice()) else {
        return no_overload();
    };
    let Expr::Ident(name) = &name.expr else { return no_overload() };
    run.spend(3)?;
    let Some(value) = given(evaluate(target, run, scope)?)? else {
        return Ok(Value::Optional(None));
    };
    let step = Scope { outer: scope, name, value: Ok(value) };
    let found = evaluate(inner, run, Some(&step))?;
    Ok(if own.func_name == "optMap" { Value::Optional(Some(Arc::new(found))) } else { found })
}

/// `a[b]` and `a[?b]`.
pub(super) fn index(of: &Value, place: &Value) -> Result<Option<Value>, String> {
    match of {
        Value::Optional(None) => Ok(None),
        Value::Optional(Some(own)) => index(own, place),
        Value::Map(own) => Ok(Key::of(place).and_then(|key| own.get(&key)).cloned()),
        Value::List(own) => {
            let Some(place) = numbers::whole(place) else {
                let kind = place.type_name();
                return Err(format!("unsupported index type '{kind}' in list"));
            };
            Ok(usize::try_from(place).ok().and_then(|place| own.get(place)).cloned())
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
        | Value::Special(_) => no_overload(),
    }
}
