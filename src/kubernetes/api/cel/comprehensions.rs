//! Evaluates list-building comprehensions, and the two-variable and sorting macros that the parser does not
//! expand.
//!
//! Source: google/cel-go:ext/{comprehensions,lists}.go.

use std::sync::Arc;

use ::cel::common::ast::{CallExpr, ComprehensionExpr, Expr, IdedExpr, operators};

use super::evaluate::{EvalResult, LocalScope, evaluate, no_overload_error};
use super::runtime_cost::{self, EvalContext};
use super::value::{MapKey, Value};
use crate::kernel::{OrderedMap, StableSort as _};

/// Returns the number of variables that a comprehension macro binds, or `None` for other calls.
pub(super) fn variable_count(call: &CallExpr) -> Option<usize> {
    match (call.func_name.as_str(), call.args.len()) {
        ("all" | "exists" | "existsOne" | "exists_one", 3)
        | ("transformList" | "transformMap" | "transformMapEntry", 3 | 4) => Some(2),
        ("sortBy", 2) => Some(1),
        _ => None,
    }
}

/// The optional condition and the element expression of a `map` or `filter` macro.
type ListMacroParts<'a> = (Option<&'a IdedExpr>, &'a IdedExpr);

/// Matches a comprehension that only appends elements to a list.
pub(super) fn match_list_macro(fold: &ComprehensionExpr) -> Option<ListMacroParts<'_>> {
    if let Some(item) = appended_element(fold, &fold.loop_step) {
        return Some((None, item));
    }
    let Expr::Call(conditional) = &fold.loop_step.expr else { return None };
    let [condition, step, _] = conditional.args.as_slice() else { return None };
    let item =
        appended_element(fold, step).filter(|_| conditional.func_name == operators::CONDITIONAL)?;
    Some((Some(condition), item))
}

/// Returns the appended element `x` from a loop step of the form `@result + [x]`.
fn appended_element<'a>(fold: &ComprehensionExpr, step: &'a IdedExpr) -> Option<&'a IdedExpr> {
    let Expr::Call(sum) = &step.expr else { return None };
    let [result, list] = sum.args.as_slice() else { return None };
    let Expr::List(list) = &list.expr else { return None };
    let is_result = matches!(&result.expr, Expr::Ident(name) if *name == fold.accu_var);
    let [item] = list.elements.as_slice() else { return None };
    (is_result && sum.func_name == operators::ADD).then_some(item)
}

/// Evaluates a `map` or `filter` macro by appending to one list. Copying the list for each element would take
/// quadratic time.
pub(super) fn build_list(
    (fold, (condition, item)): (&ComprehensionExpr, ListMacroParts<'_>),
    values: impl Iterator<Item = Value>,
    run: &EvalContext<'_>,
    scope: Option<&LocalScope<'_>>,
) -> EvalResult {
    let cost = 2 + if runtime_cost::is_constant(item) { 0 } else { runtime_cost::LIST_COST };
    let mut results = Vec::new();
    for value in values {
        run.check_limit()?;
        let step = LocalScope::new(scope, &fold.iter_var, value);
        let matched = condition.map(|tree| evaluate(tree, run, Some(&step))).transpose()?;
        match matched.map(|value| value.as_bool()) {
            None | Some(Some(true)) => {
                run.add_cost(cost)?;
                results.push(evaluate(item, run, Some(&step))?);
            }
            Some(Some(false)) => {}
            Some(None) => return no_overload_error(),
        }
    }
    run.add_cost(1)?;
    Ok(Value::list(results))
}

type KeyValueIter<'a> = Box<dyn Iterator<Item = (Value, Value)> + 'a>;

/// Iterates over the indexes and elements of a list, or the keys and values of a map.
fn key_value_pairs(range: &Value) -> Option<KeyValueIter<'_>> {
    if let Value::List(list) = range {
        let indexes = (0..).map(Value::Int);
        return Some(Box::new(indexes.zip(list.iter().cloned())));
    }
    let Value::Map(map) = range else { return None };
    Some(Box::new(map.iter().map(|(key, value)| (key.to_value(), value.clone()))))
}

/// The overhead of one iteration, based on cel-go's macro expansions.
fn iteration_cost(name: &str) -> u64 {
    match name {
        "all" => 3,
        "exists" => 4,
        "existsOne" | "exists_one" | "transformMapEntry" => 2,
        "transformMap" => 3,
        _ => 2 + runtime_cost::LIST_COST,
    }
}

fn identifier_name(tree: &IdedExpr) -> Result<&str, String> {
    if let Expr::Ident(name) = &tree.expr { Ok(name) } else { no_overload_error() }
}

pub(super) fn evaluate_macro(
    call: &CallExpr,
    run: &EvalContext<'_>,
    scope: Option<&LocalScope<'_>>,
) -> EvalResult {
    let (Some(target), [first, rest @ .., last]) = (&call.target, call.args.as_slice()) else {
        return no_overload_error();
    };
    let range = evaluate(target, run, scope)?;
    let Some(pairs) = key_value_pairs(&range) else { return no_overload_error() };
    let first = identifier_name(first)?;
    let (second, filter) = match rest {
        [] => (None, None),
        [second, filter @ ..] => (Some(identifier_name(second)?), filter.first()),
    };
    let function = call.func_name.as_str();
    // A single element can determine the result, even if evaluating other elements causes errors.
    let decisive = ["all", "exists"].contains(&function).then_some(function == "exists");
    let mut results = Vec::new();
    let mut failure = None;
    for (key, value) in pairs {
        run.check_limit()?;
        // `sortBy` binds only the element. Two-variable macros bind the index or key first.
        let single = second.is_none();
        let outer = LocalScope::new(scope, first, if single { value.clone() } else { key.clone() });
        let inner = LocalScope::new(Some(&outer), second.unwrap_or(first), value.clone());
        let matched = filter.map(|tree| evaluate(tree, run, Some(&inner))).transpose()?;
        if matched.is_some_and(|value| value.as_bool() != Some(true)) {
            continue;
        }
        run.add_cost(iteration_cost(function))?;
        match evaluate(last, run, Some(&inner)) {
            Ok(result) if decisive.is_some() && result.as_bool() == decisive => return Ok(result),
            Ok(result) => results.push((key, value, result)),
            Err(error) => failure = Some(error),
        }
    }
    run.add_cost(1)?;
    failure.map_or(Ok(()), Err)?;
    combine_results(function, results, run)
}

/// Computes the result of a comprehension that did not short-circuit.
fn combine_results(
    function: &str,
    results: Vec<(Value, Value, Value)>,
    run: &EvalContext<'_>,
) -> EvalResult {
    match function {
        "all" => Ok(Value::Bool(true)),
        "exists" => Ok(Value::Bool(false)),
        "existsOne" | "exists_one" => {
            let count = results.iter().filter(|step| step.2.as_bool() == Some(true)).count();
            Ok(Value::Bool(count == 1))
        }
        "transformList" => {
            Ok(Value::list(results.into_iter().map(|(.., result)| result).collect()))
        }
        "transformMap" => build_map(results.into_iter().map(|(key, _, result)| (key, result))),
        "transformMapEntry" => {
            let entries = results.iter().filter_map(|(.., result)| self::key_value_pairs(result));
            build_map(entries.flatten())
        }
        _ => {
            let keys: Vec<Value> = results.iter().map(|step| step.2.clone()).collect();
            run.add_cost(runtime_cost::call_cost("sort", &[Value::list(keys)]))?;
            sort_by_keys(results.into_iter().map(|(_, value, result)| (result, value)).collect())
        }
    }
}

/// Builds a map from the entries. Returns an error if a key is duplicated.
fn build_map(entries: impl Iterator<Item = (Value, Value)>) -> EvalResult {
    let mut map = OrderedMap::new();
    for (name, value) in entries {
        let Some(key) = MapKey::from_value(&name) else { return no_overload_error() };
        if map.insert(key, value).is_some() {
            return Err(format!("insert failed: key {name} already exists"));
        }
    }
    Ok(Value::Map(Arc::new(map)))
}

/// Sorts `(key, value)` pairs by key and returns the values.
pub(super) fn sort_by_keys(mut keyed: Vec<(Value, Value)>) -> EvalResult {
    if let Some((first, _)) = keyed.first()
        && first.compare(first).is_none()
    {
        return Err("list elements must be comparable".to_owned());
    }
    if keyed.windows(2).any(|pair| pair[0].0.type_name() != pair[1].0.type_name()) {
        return Err("list elements must have the same type".to_owned());
    }
    keyed.stable_sort_by(|a, b| a.0.compare(&b.0).unwrap_or(std::cmp::Ordering::Equal));
    Ok(Value::list(keyed.into_iter().map(|(_, value)| value).collect()))
}
