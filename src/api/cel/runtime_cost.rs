//! The runtime cost of an expression as Kubernetes counts it, which bounds every evaluation.
//!
//! A name or a field costs 1, a list 10, a map 30, and a function what it has to walk through.
//!
//! Simplified: lengths are counted in bytes. What Kubernetes gives away, though it takes time and memory,
//! has a price here, too: a long text that `format` makes, long lists that are joined, deep values that
//! are compared.
//! Source: google/cel-go:interpreter/runtimecost.go, common/cost.go, ext/{lists,sets}.go;
//! kubernetes/apiserver:pkg/cel/library/cost.go, pkg/cel/environment/base.go, pkg/apis/cel/config.go.

use std::cell::Cell;

use ::cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, operators};

use super::Variables;
use super::regexp::Patterns;
use super::value::Value;

/// What one expression may cost. Source: kubernetes/apiserver:pkg/apis/cel/config.go `PerCallLimit`.
pub(super) const CALL_MAX: u64 = 1_000_000;

/// What the expressions of a policy or of a custom resource may cost together.
/// Source: as above, `RuntimeCELCostBudget`.
pub const BUDGET: u64 = 10_000_000;

/// What the conditions may cost together that tell whether a policy or a webhook is asked.
/// Source: as above, `RuntimeCELCostBudgetMatchConditions`.
pub const CONDITIONS_BUDGET: u64 = 2_500_000;

/// What is said of an expression that is too dear.
pub const EXCEEDED: &str = "operation cancelled: actual cost limit exceeded";

pub(super) const LIST: u64 = 10;
pub(super) const MAP: u64 = 30;
pub(super) const STRUCT: u64 = 40;

/// Deeper values than this are too dear for everything.
pub(super) const WEIGHT_MAX: usize = 10_000_000;

/// One expression at work: what it can name, and what it has cost so far.
pub(super) struct Run<'a> {
    pub(super) variables: &'a dyn Variables,
    pub(super) patterns: Patterns,
    spent: Cell<u64>,
}

impl<'a> Run<'a> {
    pub(super) fn new(variables: &'a dyn Variables) -> Run<'a> {
        Run { variables, patterns: Patterns::default(), spent: Cell::new(0) }
    }

    /// What it has cost.
    pub(super) fn spent(&self) -> u64 {
        self.spent.get()
    }

    /// Counts a cost.
    ///
    /// Errors: that is too much. Nothing makes up for it: whoever forgives failures asks
    /// [`Run::check`], too.
    pub(super) fn spend(&self, cost: u64) -> Result<(), String> {
        self.spent.set(self.spent.get().saturating_add(cost));
        self.check()
    }

    /// Takes back the cost of a name that is no step of its own.
    pub(super) fn refund(&self) {
        if self.check().is_ok() {
            self.spent.set(self.spent.get().saturating_sub(1));
        }
    }

    /// Errors: it has cost too much.
    pub(super) fn check(&self) -> Result<(), String> {
        if self.spent.get() > CALL_MAX { Err(EXCEEDED.to_owned()) } else { Ok(()) }
    }

    /// Hears of a failure. One that says that something is too dear ends everything.
    ///
    /// Errors: it does.
    pub(super) fn give_up(&self, why: &str) -> Result<(), String> {
        if why == EXCEEDED { self.spend(CALL_MAX + 1) } else { Ok(()) }
    }
}

/// Whether an expression is a name, or a way from a name to something in it.
pub(super) fn is_path(tree: &IdedExpr) -> bool {
    if let Expr::Call(own) = &tree.expr {
        let steps = [operators::INDEX, operators::OPT_INDEX, operators::OPT_SELECT];
        return steps.contains(&own.func_name.as_str());
    }
    let is_test = matches!(&tree.expr, Expr::Select(own) if own.test);
    matches!(tree.expr, Expr::Ident(_) | Expr::Select(_)) && !is_test
}

/// Whether an expression is worked out once and for all, before it costs anything.
///
/// Source: google/cel-go:interpreter/decorators.go `decOptimize`.
pub(super) fn is_constant(tree: &IdedExpr) -> bool {
    let is_pair = |entry: &EntryExpr| match entry {
        EntryExpr::MapEntry(own) => is_constant(&own.key) && is_constant(&own.value),
        EntryExpr::StructField(_) => false,
    };
    match &tree.expr {
        Expr::Literal(_) => true,
        Expr::List(own) => own.elements.iter().all(is_constant),
        Expr::Map(own) => own.entries.iter().all(|entry| is_pair(&entry.expr)),
        Expr::Call(own) => is_done(own),
        Expr::Unspecified
        | Expr::Ident(_)
        | Expr::Select(_)
        | Expr::Struct(_)
        | Expr::Comprehension(_) => false,
    }
}

/// Whether a call makes another type of a constant: `timestamp('2026-01-01T00:00:00Z')`.
///
/// Source: google/cel-go:common/overloads/overloads.go `IsTypeConversionFunction`.
pub(super) fn is_done(own: &CallExpr) -> bool {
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
    let [only] = own.args.as_slice() else { return false };
    own.target.is_none() && names.contains(&own.func_name.as_str()) && is_constant(only)
}

fn tenth(size: usize) -> u64 {
    size.div_ceil(10) as u64
}

/// How much there is of a value: letters, items; 1 of everything else.
fn size(own: &Value) -> usize {
    match own {
        Value::Text(own) => own.len(),
        Value::Bytes(own) => own.len(),
        Value::List(own) => own.len(),
        Value::Map(own) => own.len(),
        Value::Optional(Some(own)) => size(own),
        Value::Special(own) => own.bytes(),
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

/// How many values there are in a value, itself among them; beyond `most` nobody counts on.
pub(super) fn weight(own: &Value, most: usize) -> usize {
    let mut count = 1;
    let mut add = |own: &Value| {
        count += weight(own, most.saturating_sub(count));
        count < most
    };
    if let Value::List(all) = own {
        all.iter().all(&mut add);
    } else if let Value::Map(all) = own {
        all.values().all(&mut add);
    } else if let Value::Optional(Some(own)) = own {
        add(own);
    }
    count
}

/// What it costs to find one value in others: deep ones cost more.
fn compared(own: &Value) -> u64 {
    (weight(own, WEIGHT_MAX) / 10) as u64
}

/// What it costs to compare two deep values: the smaller one decides.
fn alike(a: &Value, b: &Value) -> u64 {
    const FEW: usize = 100;
    let few = weight(a, FEW).min(weight(b, FEW));
    if few < FEW { (few / 10) as u64 } else { compared(a).min(compared(b)) }
}

/// A walk through everything in a value.
///
/// Source: kubernetes/apiserver:pkg/cel/library/cost.go `traversalCost`.
fn traversal(own: &Value) -> u64 {
    if let Value::Text(_) | Value::Bytes(_) = own {
        (size(own) / 10) as u64
    } else if let Value::List(all) = own {
        let sum = all.iter().map(traversal).fold(0, u64::saturating_add);
        sum.max((all.len() / 10) as u64)
    } else if let Value::Map(all) = own {
        let pairs = all.iter().map(|(key, own)| traversal(&key.value()) + traversal(own));
        pairs.fold(0, u64::saturating_add)
    } else {
        1
    }
}

/// What a search by a pattern costs.
fn searched(text: usize, pattern: usize) -> u64 {
    tenth(text + 1).saturating_mul(pattern.div_ceil(4) as u64)
}

/// The cost of a function or an operator, as far as it can be told before it is called.
pub(super) fn price(name: &str, args: &[Value]) -> u64 {
    let of = |place: usize| args.get(place).map_or(0, size);
    let text = || matches!(args.first(), Some(Value::Text(_)));
    match (name, args) {
        (
            operators::EQUALS | operators::NOT_EQUALS,
            [Value::Special(_) | Value::Quantity(_), _],
        ) => 1,
        (operators::EQUALS | operators::NOT_EQUALS, [a, b]) => {
            tenth(size(a).min(size(b))).max(alike(a, b))
        }
        (
            operators::LESS
            | operators::LESS_EQUALS
            | operators::GREATER
            | operators::GREATER_EQUALS,
            [a @ (Value::Text(_) | Value::Bytes(_)), b],
        ) => tenth(size(a).min(size(b))),
        (operators::ADD, [a @ (Value::Text(_) | Value::Bytes(_)), b]) => tenth(size(a) + size(b)),
        (operators::IN, [own, Value::List(all)]) => {
            (all.len() as u64).saturating_mul(compared(own).max(1))
        }
        ("startsWith" | "endsWith" | "bytes" | "strings.quote" | "format", [..]) if text() => {
            tenth(of(0))
        }
        ("string", [Value::Bytes(own)]) => tenth(own.len()),
        ("contains", [Value::Text(a), Value::Text(b)]) => {
            tenth(a.len()).saturating_mul(tenth(b.len()))
        }
        ("matches" | "find" | "findAll", [_, _, ..]) => searched(of(0), of(1)),
        // The longest pattern of a format has about so many letters.
        ("validate", [_, _]) => searched(of(1), 60),
        _ => of_library(name, args),
    }
}

/// The same for functions of Kubernetes and of extensions.
fn of_library(name: &str, args: &[Value]) -> u64 {
    let of = |place: usize| args.get(place).map_or(0, size);
    let square = || {
        let inner = args.first().map_or(0, compared).max(of(0) as u64);
        (of(0) as u64).saturating_mul(inner).saturating_mul(2)
    };
    match name {
        // So an expression can ask twice.
        "check" => 350_000,
        "fieldSelector" | "labelSelector" => {
            LIST + tenth(of(1)) + (of(1) as u64).div_ceil(2) * (LIST + STRUCT)
        }
        "isSorted" | "sum" | "max" | "min" | "indexOf" | "lastIndexOf" | "includes" => {
            args.first().map_or(1, traversal)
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
        | "isSemver" => tenth(of(0)),
        "replace" | "split" | "ip.isCanonical" => tenth(of(0) * 2),
        "containsIP" | "containsCIDR" => tenth(of(0) * 2) + tenth(of(1)),
        "sort" | "distinct" => square().saturating_add(1 + LIST),
        "flatten" => {
            let depth = if let Some(Value::Int(own)) = args.get(1) { *own } else { 1 };
            u64::try_from(depth).unwrap_or(0).saturating_mul(of(0) as u64).saturating_add(1 + LIST)
        }
        "sets.contains" | "sets.intersects" => (of(0) as u64).saturating_mul(of(1) as u64) + 1,
        "sets.equivalent" => (of(0) as u64).saturating_mul(of(1) as u64).saturating_mul(2) + 1,
        // What these make is paid for when it is there.
        "join" | "lists.range" | "slice" => 0,
        // Letters are counted one by one.
        _ if matches!(args.first(), Some(Value::Text(_))) => 1_u64.max(of(0) as u64 / 100),
        _ => 1,
    }
}

/// The cost of what a function has made, if that is more than its price.
pub(super) fn made(name: &str, result: &Value) -> u64 {
    match (name, result) {
        ("join", Value::Text(own)) => tenth(own.len() * 2),
        ("lists.range" | "slice" | "reverse", Value::List(own)) => own.len() as u64 + 1 + LIST,
        ("findAll" | "split", Value::List(own)) => (own.len() / 2) as u64,
        ("format" | "replace", Value::Text(own)) => (own.len() / 10) as u64,
        (operators::ADD, Value::List(own)) => (own.len() / 4) as u64,
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::Expression;
    use super::*;

    struct Object(Value);

    impl Variables for Object {
        fn get(&self, name: &str) -> Option<Result<Value, String>> {
            (name == "object").then(|| Ok(self.0.clone()))
        }
    }

    fn count(text: &str) -> (Result<Value, String>, u64) {
        let object = json!({"a": {"b": "0"}, "of": {"x": 4}, "name": "web"});
        let expression = Expression::read(text).expect("an expression");
        expression.count(&Object(Value::from(&object)))
    }

    /// The numbers of google/cel-go:interpreter/runtimecost_test.go, without the lists that Kubernetes
    /// works out beforehand.
    #[test]
    fn costs_are_those_that_upstream_counts() {
        for (text, wanted) in [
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
            let (found, cost) = count(text);
            assert!(found.is_ok(), "{text}: {found:?}");
            assert_eq!(cost, wanted, "{text}");
        }
    }

    #[test]
    fn nothing_works_for_ever() {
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
            let found = count(text).0.map(|own| own.to_string());
            let is_decided = text.starts_with("true ||");
            let wanted = if is_decided { Ok("true".to_owned()) } else { Err(EXCEEDED.to_owned()) };
            assert_eq!(found, wanted, "{text}");
        }
    }
}
