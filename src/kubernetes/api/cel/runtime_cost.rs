//! Tracks the runtime cost of an expression in the same way as Kubernetes. Every evaluation is subject to a
//! cost limit.
//!
//! An identifier or field access costs 1, a list 10 and a map 30. A function's cost depends on the data that
//! it traverses.
//!
//! Simplified: lengths are counted in bytes. Some operations that are free in Kubernetes are charged here,
//! because they take time and memory: long `format` results, list concatenation and deep comparisons.
//! Source: google/cel-go:interpreter/runtimecost.go, common/cost.go, ext/{lists,sets}.go;
//! kubernetes/apiserver:pkg/cel/library/cost.go, pkg/cel/environment/base.go, pkg/apis/cel/config.go.

use std::cell::Cell;

use ::cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, operators};

use super::VariableResolver;
use super::regexp::RegexCache;
use super::value::Value;

/// The cost limit of one expression. Source: kubernetes/apiserver:pkg/apis/cel/config.go `PerCallLimit`.
pub(super) const PER_CALL_LIMIT: u64 = 1_000_000;

/// The total cost budget for the expressions of a policy or custom resource.
/// Source: as above, `RuntimeCELCostBudget`.
pub const BUDGET: u64 = 10_000_000;

/// The total cost budget for the match conditions of a policy or webhook.
/// Source: as above, `RuntimeCELCostBudgetMatchConditions`.
pub const CONDITIONS_BUDGET: u64 = 2_500_000;

/// The error message for an expression that exceeds the cost limit.
pub const EXCEEDED: &str = "operation cancelled: actual cost limit exceeded";

pub(super) const LIST_COST: u64 = 10;
pub(super) const MAP_COST: u64 = 30;
pub(super) const STRUCT_COST: u64 = 40;

/// The maximum number of nested values to count. Any value of this size exceeds the cost limit.
pub(super) const MAX_NODE_COUNT: usize = 10_000_000;

/// The state of one evaluation: its variables and the cost so far.
pub(super) struct EvalContext<'a> {
    pub(super) variables: &'a dyn VariableResolver,
    pub(super) patterns: RegexCache,
    spent: Cell<u64>,
}

impl<'a> EvalContext<'a> {
    pub(super) fn new(variables: &'a dyn VariableResolver) -> EvalContext<'a> {
        EvalContext { variables, patterns: RegexCache::default(), spent: Cell::new(0) }
    }

    pub(super) fn total_cost(&self) -> u64 {
        self.spent.get()
    }

    /// Adds to the cost.
    ///
    /// Errors: the cost limit is exceeded. This is fatal, so callers that ignore errors must also call
    /// [`EvalContext::check_limit`].
    pub(super) fn add_cost(&self, cost: u64) -> Result<(), String> {
        self.spent.set(self.spent.get().saturating_add(cost));
        self.check_limit()
    }

    /// Subtracts the cost already charged for an identifier that is not evaluated as a separate step.
    pub(super) fn subtract_identifier_cost(&self) {
        if self.check_limit().is_ok() {
            self.spent.set(self.spent.get().saturating_sub(1));
        }
    }

    /// Fails if the cost limit is exceeded.
    pub(super) fn check_limit(&self) -> Result<(), String> {
        if self.spent.get() > PER_CALL_LIMIT { Err(EXCEEDED.to_owned()) } else { Ok(()) }
    }

    /// Exhausts the budget and fails if `error` is the cost limit error.
    pub(super) fn abort_if_cost_exceeded(&self, error: &str) -> Result<(), String> {
        if error == EXCEEDED { self.add_cost(PER_CALL_LIMIT + 1) } else { Ok(()) }
    }
}

/// Whether an expression is an identifier, a field selection or an index operation.
pub(super) fn is_path(tree: &IdedExpr) -> bool {
    if let Expr::Call(call) = &tree.expr {
        let steps = [operators::INDEX, operators::OPT_INDEX, operators::OPT_SELECT];
        return steps.contains(&call.func_name.as_str());
    }
    let is_test = matches!(&tree.expr, Expr::Select(select) if select.test);
    matches!(tree.expr, Expr::Ident(_) | Expr::Select(_)) && !is_test
}

/// Whether an expression is constant-folded and so has no runtime cost.
///
/// Source: google/cel-go:interpreter/decorators.go `decOptimize`.
pub(super) fn is_constant(tree: &IdedExpr) -> bool {
    let is_pair = |entry: &EntryExpr| match entry {
        EntryExpr::MapEntry(pair) => is_constant(&pair.key) && is_constant(&pair.value),
        EntryExpr::StructField(_) => false,
    };
    match &tree.expr {
        Expr::Literal(_) => true,
        Expr::List(list) => list.elements.iter().all(is_constant),
        Expr::Map(map) => map.entries.iter().all(|entry| is_pair(&entry.expr)),
        Expr::Call(call) => is_constant_conversion(call),
        Expr::Unspecified
        | Expr::Ident(_)
        | Expr::Select(_)
        | Expr::Struct(_)
        | Expr::Comprehension(_) => false,
    }
}

/// Whether a call is a type conversion of a constant, such as `timestamp('2026-01-01T00:00:00Z')`.
///
/// Source: google/cel-go:common/overloads/overloads.go `IsTypeConversionFunction`.
pub(super) fn is_constant_conversion(call: &CallExpr) -> bool {
    let names = [
        "bool",
        "bytes",
        "double",
        "duration",
        "dyn",
        "int",
        "string",
        "timestamp",
        "type",
        "uint",
    ];
    let [arg] = call.args.as_slice() else { return false };
    call.target.is_none() && names.contains(&call.func_name.as_str()) && is_constant(arg)
}

fn scan_cost(size: usize) -> u64 {
    size.div_ceil(10) as u64
}

/// Returns the length of a string or collection, or 1 for other values.
fn value_size(value: &Value) -> usize {
    match value {
        Value::Text(text) => text.len(),
        Value::Bytes(bytes) => bytes.len(),
        Value::List(list) => list.len(),
        Value::Map(map) => map.len(),
        Value::Optional(Some(value)) => value_size(value),
        Value::Special(value) => value.cost_size(),
        Value::Null
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Uint(_)
        | Value::Double(_)
        | Value::Optional(None)
        | Value::Quantity(_)
        | Value::Type(_) => 1,
    }
}

/// Counts a value and all values nested in it, stopping at `max`.
pub(super) fn count_nodes(value: &Value, max: usize) -> usize {
    let mut count = 1;
    let mut add = |value: &Value| {
        count += count_nodes(value, max.saturating_sub(count));
        count < max
    };
    if let Value::List(list) = value {
        list.iter().all(&mut add);
    } else if let Value::Map(map) = value {
        map.values().all(&mut add);
    } else if let Value::Optional(Some(value)) = value {
        add(value);
    }
    count
}

/// The cost of one comparison with `value`, which grows with its number of nested values.
fn comparison_cost(value: &Value) -> u64 {
    (count_nodes(value, MAX_NODE_COUNT) / 10) as u64
}

/// The cost of a deep comparison, determined by the smaller value.
fn equality_cost(a: &Value, b: &Value) -> u64 {
    const SMALL: usize = 100;
    let nodes = count_nodes(a, SMALL).min(count_nodes(b, SMALL));
    if nodes < SMALL { (nodes / 10) as u64 } else { comparison_cost(a).min(comparison_cost(b)) }
}

/// The cost of traversing a whole value.
///
/// Source: kubernetes/apiserver:pkg/cel/library/cost.go `traversalCost`.
fn traversal_cost(value: &Value) -> u64 {
    if let Value::Text(_) | Value::Bytes(_) = value {
        (value_size(value) / 10) as u64
    } else if let Value::List(list) = value {
        let sum = list.iter().map(traversal_cost).fold(0, u64::saturating_add);
        sum.max((list.len() / 10) as u64)
    } else if let Value::Map(map) = value {
        let pairs =
            map.iter().map(|(key, value)| traversal_cost(&key.to_value()) + traversal_cost(value));
        pairs.fold(0, u64::saturating_add)
    } else {
        1
    }
}

fn regex_cost(text: usize, pattern: usize) -> u64 {
    scan_cost(text + 1).saturating_mul(pattern.div_ceil(4) as u64)
}

/// The part of a call's cost that is known from its arguments.
pub(super) fn call_cost(name: &str, args: &[Value]) -> u64 {
    let len = |index: usize| args.get(index).map_or(0, value_size);
    let is_text = || matches!(args.first(), Some(Value::Text(_)));
    match (name, args) {
        (
            operators::EQUALS | operators::NOT_EQUALS,
            [Value::Special(_) | Value::Quantity(_), _],
        ) => 1,
        (operators::EQUALS | operators::NOT_EQUALS, [a, b]) => {
            scan_cost(value_size(a).min(value_size(b))).max(equality_cost(a, b))
        }
        (
            operators::LESS
            | operators::LESS_EQUALS
            | operators::GREATER
            | operators::GREATER_EQUALS,
            [a @ (Value::Text(_) | Value::Bytes(_)), b],
        ) => scan_cost(value_size(a).min(value_size(b))),
        (operators::ADD, [a @ (Value::Text(_) | Value::Bytes(_)), b]) => {
            scan_cost(value_size(a) + value_size(b))
        }
        (operators::IN, [value, Value::List(list)]) => {
            (list.len() as u64).saturating_mul(comparison_cost(value).max(1))
        }
        ("startsWith" | "endsWith" | "bytes" | "strings.quote" | "format", [..]) if is_text() => {
            scan_cost(len(0))
        }
        ("string", [Value::Bytes(bytes)]) => scan_cost(bytes.len()),
        ("contains", [Value::Text(a), Value::Text(b)]) => {
            scan_cost(a.len()).saturating_mul(scan_cost(b.len()))
        }
        ("matches" | "find" | "findAll", [_, _, ..]) => regex_cost(len(0), len(1)),
        // 60 is about the length of the longest format pattern.
        ("validate", [_, _]) => regex_cost(len(1), 60),
        _ => library_call_cost(name, args),
    }
}

fn library_call_cost(name: &str, args: &[Value]) -> u64 {
    let len = |index: usize| args.get(index).map_or(0, value_size);
    let square = || {
        let inner = args.first().map_or(0, comparison_cost).max(len(0) as u64);
        (len(0) as u64).saturating_mul(inner).saturating_mul(2)
    };
    match name {
        // At this cost, an expression can make at most two authorization checks.
        "check" => 350_000,
        "fieldSelector" | "labelSelector" => {
            LIST_COST + scan_cost(len(1)) + (len(1) as u64).div_ceil(2) * (LIST_COST + STRUCT_COST)
        }
        "isSorted" | "sum" | "max" | "min" | "indexOf" | "lastIndexOf" | "includes" => {
            args.first().map_or(1, traversal_cost)
        }
        "url"
        | "lowerAscii"
        | "upperAscii"
        | "substring"
        | "trim"
        | "jsonpatch.escapeKey"
        | "cidr"
        | "ip"
        | "isIP"
        | "isCIDR"
        | "isURL"
        | "quantity"
        | "isQuantity"
        | "semver"
        | "isSemver" => scan_cost(len(0)),
        "replace" | "split" | "ip.isCanonical" => scan_cost(len(0) * 2),
        "containsIP" | "containsCIDR" => scan_cost(len(0) * 2) + scan_cost(len(1)),
        "sort" | "distinct" => square().saturating_add(1 + LIST_COST),
        "flatten" => {
            let depth = if let Some(Value::Int(depth)) = args.get(1) { *depth } else { 1 };
            u64::try_from(depth)
                .unwrap_or(0)
                .saturating_mul(len(0) as u64)
                .saturating_add(1 + LIST_COST)
        }
        "sets.contains" | "sets.intersects" => (len(0) as u64).saturating_mul(len(1) as u64) + 1,
        "sets.equivalent" => (len(0) as u64).saturating_mul(len(1) as u64).saturating_mul(2) + 1,
        // The cost of these functions is calculated from the size of their result.
        "join" | "lists.range" | "slice" => 0,
        // Counting characters takes linear time.
        _ if matches!(args.first(), Some(Value::Text(_))) => 1_u64.max(len(0) as u64 / 100),
        _ => 1,
    }
}

/// Returns the cost of a call based on its result. This cost is used if it is higher than `call_cost`.
pub(super) fn result_cost(name: &str, result: &Value) -> u64 {
    match (name, result) {
        ("join", Value::Text(text)) => scan_cost(text.len() * 2),
        ("lists.range" | "slice" | "reverse", Value::List(list)) => {
            list.len() as u64 + 1 + LIST_COST
        }
        ("findAll" | "split", Value::List(list)) => (list.len() / 2) as u64,
        ("format" | "replace", Value::Text(text)) => (text.len() / 10) as u64,
        (operators::ADD, Value::List(list)) => (list.len() / 4) as u64,
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::Expression;
    use super::*;

    struct Object(Value);

    impl VariableResolver for Object {
        fn get(&self, name: &str) -> Option<Result<Value, String>> {
            (name == "object").then(|| Ok(self.0.clone()))
        }
    }

    fn eval_with_cost(text: &str) -> (Result<Value, String>, u64) {
        let object = json!({"a": {"b": "0"}, "of": {"x": 4}, "name": "web"});
        let expression = Expression::read(text).expect("an expression");
        expression.count(&Object(Value::from(&object)))
    }

    /// The expected costs are from google/cel-go:interpreter/runtimecost_test.go, minus the lists that
    /// Kubernetes constant-folds.
    #[test]
    fn costs_match_upstream() {
        for (text, expected) in [
            ("[1, 2, 3].all(x, true)", 10),
            ("[1, 2, 3, 4, 5].map(x, x)", 66),
            ("[1, 2, 3, 4, 5].filter(x, x % 2 == 0)", 42),
            ("has(object.a.b)", 2),
            ("object.of.all(k, object.of[k] > 3)", 10),
            ("'123'.matches('[0-9]')", 2),
            ("true ? false : 1 > 3", 0),
            ("object.name in ['web', 'db']", 2),
            ("[1, 2].all(i, v, v > 0)", 11),
            ("[1, 2].transformList(i, v, v + 1)", 29),
            ("timestamp('2026-01-01T00:00:00Z') > timestamp('2025-01-01T00:00:00Z')", 1),
        ] {
            let (result, cost) = eval_with_cost(text);
            assert!(result.is_ok(), "{text}: {result:?}");
            assert_eq!(cost, expected, "{text}");
        }
    }

    #[test]
    fn expensive_expressions_hit_the_cost_limit() {
        let doubled = format!("[[1]]{}", ".map(x, [x, x])".repeat(40));
        for text in [
            "lists.range(9999).all(x, lists.range(9999).all(y, true))",
            "true || lists.range(9999).all(x, lists.range(9999).all(y, true)) || true == false",
            "lists.range(9999).exists(x, lists.range(9999).exists(y, y < 0)) || true",
            "lists.range(9999).map(x, '%s'.format([lists.range(9999)])).size() > 0",
            "lists.range(90000).map(x, strings.quote(object.name)).size() > 0",
            "lists.range(90000).map(x, 'a'.replace('a', object.name)).size() > 0",
            &format!("lists.range(99999).map(x, 'a').join('{}') == ''", "b".repeat(60)),
            "lists.range(2000).distinct().size() > 0",
            &format!("'%s'.format([{doubled}]) == ''"),
            &format!("{doubled} == {doubled}"),
        ] {
            let result = eval_with_cost(text).0.map(|value| value.to_string());
            let short_circuits = text.starts_with("true ||");
            let expected =
                if short_circuits { Ok("true".to_owned()) } else { Err(EXCEEDED.to_owned()) };
            assert_eq!(result, expected, "{text}");
        }
    }
}
