//! Comprehensions over lists and maps: the two-variable and sorting macros that the parser leaves
//! unexpanded, and those that build a list.
//!
//! Source: google/cel-go:ext/{comprehensions,lists}.go.

use std::sync::Arc;

use ::cel::common::ast::{CallExpr, ComprehensionExpr, Expr, IdedExpr, operators};

use super::evaluate::{Outcome, Scope, evaluate, no_overload};
use super::runtime_cost::{self, Run};
use super::value::{Key, Value};
use crate::kernel::OrderedMap;

/// How many names a walk brings; none for what is no walk.
pub(super) fn names(call: &CallExpr) -> Option<usize> {
    match (call.func_name.as_str(), call.args.len()) {
        ("all" | "exists" | "existsOne" | "exists_one", 3)
        | ("transformList" | "transformMap" | "transformMapEntry", 3 | 4) => Some(2),
        ("sortBy", 2) => Some(1),
        _ => None,
    }
}

/// What `map` and `filter` put into their list, and the condition for it.
type Gathered<'a> = (Option<&'a IdedExpr>, &'a IdedExpr);

/// What a loop adds to a list, one thing after another, if it does that.
pub(super) fn gathered(own: &ComprehensionExpr) -> Option<Gathered<'_>> {
    if let Some(item) = added(own, &own.loop_step) {
        return Some((None, item));
    }
    let Expr::Call(choice) = &own.loop_step.expr else { return None };
    let [condition, step, _] = choice.args.as_slice() else { return None };
    let item = added(own, step).filter(|_| choice.func_name == operators::CONDITIONAL)?;
    Some((Some(condition), item))
}

/// `x` in `@result + [x]`.
fn added<'a>(own: &ComprehensionExpr, step: &'a IdedExpr) -> Option<&'a IdedExpr> {
    let Expr::Call(sum) = &step.expr else { return None };
    let [result, list] = sum.args.as_slice() else { return None };
    let Expr::List(list) = &list.expr else { return None };
    let is_result = matches!(&result.expr, Expr::Ident(name) if *name == own.accu_var);
    let [item] = list.elements.as_slice() else { return None };
    (is_result && sum.func_name == operators::ADD).then_some(item)
}

/// Fills one list, since a new one for each item would take longer and longer.
pub(super) fn gather(
    (own, (condition, item)): (&ComprehensionExpr, Gathered<'_>),
    values: impl Iterator<Item = Value>,
    run: &Run<'_>,
    scope: Option<&Scope<'_>>,
) -> Outcome {
    let price = 2 + if runtime_cost::is_constant(item) { 0 } else { runtime_cost::LIST };
    let mut found = Vec::new();
    for value in values {
        run.check()?;
        let step = Scope::new(scope, &own.iter_var, value);
        let holds = condition.map(|tree| evaluate(tree, run, Some(&step))).transpose()?;
        match holds.map(|own| own.as_bool()) {
            None | Some(Some(true)) => {
                run.spend(price)?;
                found.push(evaluate(item, run, Some(&step))?);
            }
            Some(Some(false)) => {}
            Some(None) => return no_overload(),
        }
    }
    run.spend(1)?;
    Ok(Value::list(found))
}

/// Two values for each step of a walk.
type Pairs<'a> = Box<dyn Iterator<Item = (Value, Value)> + 'a>;

/// The items with their places, or the entries with their keys.
fn pairs(of: &Value) -> Option<Pairs<'_>> {
    if let Value::List(all) = of {
        let places = (0..).map(Value::Int);
        return Some(Box::new(places.zip(all.iter().cloned())));
    }
    let Value::Map(all) = of else { return None };
    Some(Box::new(all.iter().map(|(key, value)| (key.value(), value.clone()))))
}

/// What a step costs beside what is worked out in it, as the macros of cel-go are written.
fn price(name: &str) -> u64 {
    match name {
        "all" => 3,
        "exists" => 4,
        "existsOne" | "exists_one" | "transformMapEntry" => 2,
        "transformMap" => 3,
        _ => 2 + runtime_cost::LIST,
    }
}

fn name(tree: &IdedExpr) -> Result<&str, String> {
    if let Expr::Ident(name) = &tree.expr { Ok(name) } else { no_overload() }
}

/// Walks.
pub(super) fn walk(own: &CallExpr, run: &Run<'_>, scope: Option<&Scope<'_>>) -> Outcome {
    let (Some(target), [first, rest @ .., last]) = (&own.target, own.args.as_slice()) else {
        return no_overload();
    };
    let range = evaluate(target, run, scope)?;
    let Some(pairs) = pairs(&range) else { return no_overload() };
    let first = name(first)?;
    let (second, filter) = match rest {
        [] => (None, None),
        [second, filter @ ..] => (Some(name(second)?), filter.first()),
    };
    let what = own.func_name.as_str();
    // One item decides, whatever fails.
    let decisive = ["all", "exists"].contains(&what).then_some(what == "exists");
    let mut found = Vec::new();
    let mut failed = None;
    for (key, value) in pairs {
        run.check()?;
        // Whoever sorts names the item; whoever names two things names the place first.
        let is_alone = second.is_none();
        let outer = Scope::new(scope, first, if is_alone { value.clone() } else { key.clone() });
        let inner = Scope::new(Some(&outer), second.unwrap_or(first), value.clone());
        let holds = filter.map(|tree| evaluate(tree, run, Some(&inner))).transpose()?;
        if holds.is_some_and(|own| own.as_bool() != Some(true)) {
            continue;
        }
        run.spend(price(what))?;
        match evaluate(last, run, Some(&inner)) {
            Ok(own) if decisive.is_some() && own.as_bool() == decisive => return Ok(own),
            Ok(own) => found.push((key, value, own)),
            Err(why) => failed = Some(why),
        }
    }
    run.spend(1)?;
    failed.map_or(Ok(()), Err)?;
    result(what, found, run)
}

/// What comes of a walk to its end.
fn result(what: &str, found: Vec<(Value, Value, Value)>, run: &Run<'_>) -> Outcome {
    match what {
        "all" => Ok(Value::Bool(true)),
        "exists" => Ok(Value::Bool(false)),
        "existsOne" | "exists_one" => {
            let count = found.iter().filter(|own| own.2.as_bool() == Some(true)).count();
            Ok(Value::Bool(count == 1))
        }
        "transformList" => Ok(Value::list(found.into_iter().map(|(.., result)| result).collect())),
        "transformMap" => map(found.into_iter().map(|(key, _, result)| (key, result))),
        "transformMapEntry" => {
            let entries = found.iter().filter_map(|(.., result)| self::pairs(result));
            map(entries.flatten())
        }
        _ => {
            let keys: Vec<Value> = found.iter().map(|own| own.2.clone()).collect();
            run.spend(runtime_cost::price("sort", &[Value::list(keys)]))?;
            sorted(found.into_iter().map(|(_, value, result)| (result, value)).collect())
        }
    }
}

/// All entries; no key may come twice.
fn map(entries: impl Iterator<Item = (Value, Value)>) -> Outcome {
    let mut all = OrderedMap::new();
    for (name, value) in entries {
        let Some(key) = Key::of(&name) else { return no_overload() };
        if all.insert(key, value).is_some() {
            return Err(format!("insert failed: key {name} already exists"));
        }
    }
    Ok(Value::Map(Arc::new(all)))
}

/// Values in the order of what stands before them.
pub(super) fn sorted(mut all: Vec<(Value, Value)>) -> Outcome {
    if let Some((first, _)) = all.first()
        && first.compare(first).is_none()
    {
        return Err("list elements must be comparable".to_owned());
    }
    if all.windows(2).any(|pair| pair[0].0.type_name() != pair[1].0.type_name()) {
        return Err("list elements must have the same type".to_owned());
    }
    all.sort_by(|a, b| a.0.compare(&b.0).unwrap_or(std::cmp::Ordering::Equal));
    Ok(Value::list(all.into_iter().map(|(_, value)| value).collect()))
}
