//! Finds type errors in an expression before evaluation.
//!
//! Source: google/cel-go:checker/checker.go, cel/validator.go;
//! kubernetes/apiserver:pkg/cel/environment/base.go (which validators there are).

use ::cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, LiteralValue, operators};

use super::expression_result_type::{
    ARITHMETIC, COMPARISONS, Own, Scope, Type, are_alike, field, is_plain, item, named, within,
};
use super::functions::spelled_out;
use super::regexp::{is_beyond, pattern};
use super::{comprehensions, timestamps};

/// Functions that take one text, or a text and something else.
const OF_TEXT: [&str; 10] = [
    "cidr",
    "ip",
    "isCIDR",
    "isIP",
    "isQuantity",
    "isSemver",
    "isURL",
    "quantity",
    "semver",
    "url",
];

/// What does not fit together: a text and a number that are added up, a field that a request has not.
pub(super) fn mismatch(tree: &IdedExpr, own: &Own) -> Option<String> {
    find(tree, Scope { own, bound: &[] }, false)
}

/// `is_free`: within `format`, whose list may hold anything.
fn find(tree: &IdedExpr, own: Scope<'_>, is_free: bool) -> Option<String> {
    let inner = |trees: &[&IdedExpr]| trees.iter().find_map(|tree| find(tree, own, is_free));
    match &tree.expr {
        Expr::Select(select) => {
            let name = &select.field;
            let known = own.variable(select);
            if known.unwrap_or_else(|| field(within(&select.operand, own), name)).is_err() {
                return Some(format!("undefined field '{name}'"));
            }
            inner(&[&select.operand])
        }
        Expr::List(list) => {
            let found = list.elements.iter().find_map(|tree| find(tree, own, is_free));
            let must_fit = !is_free && list.optional_indices.is_empty();
            found.or_else(|| odd_one(&list.elements, own).filter(|_| must_fit))
        }
        Expr::Map(map) => {
            let (mut keys, mut values) = (Vec::new(), Vec::new());
            for entry in &map.entries {
                match &entry.expr {
                    EntryExpr::MapEntry(entry) => {
                        keys.push(&entry.key);
                        values.extend((!entry.optional).then_some(&entry.value));
                        if let Some(why) = inner(&[&entry.key, &entry.value]) {
                            return Some(why);
                        }
                    }
                    EntryExpr::StructField(field) => {
                        if let Some(why) = inner(&[&field.value]) {
                            return Some(why);
                        }
                    }
                }
            }
            let odd = odd_one(keys, own);
            odd.or_else(|| odd_one(values, own)).filter(|_| !is_free)
        }
        Expr::Comprehension(walk) => {
            let names = [walk.iter_var.as_str(), walk.accu_var.as_str()];
            let bound = [own.bound, &names[..]].concat();
            let step = || find(&walk.loop_step, Scope { bound: &bound, ..own }, is_free);
            inner(&[&walk.iter_range]).or_else(step)
        }
        Expr::Call(call) => {
            let is_free = is_free || call.func_name == "format";
            let bound = [own.bound, &brought(call)[..]].concat();
            let args = Scope { bound: &bound, ..own };
            let target = call.target.as_deref().and_then(|tree| find(tree, own, is_free));
            let found =
                target.or_else(|| call.args.iter().find_map(|tree| find(tree, args, is_free)));
            found
                .or_else(|| unlike(call, own))
                .or_else(|| ill_suited(call, own))
                .or_else(|| meaningless(call))
        }
        Expr::Unspecified | Expr::Ident(_) | Expr::Literal(_) | Expr::Struct(_) => None,
    }
}

/// What a macro that the parser leaves as it is calls the items of its loop.
fn brought(call: &CallExpr) -> Vec<&str> {
    let count = match call.func_name.as_str() {
        "optMap" | "optFlatMap" => 1,
        _ => comprehensions::names(call).unwrap_or(0),
    };
    call.args.iter().take(count).filter_map(named).collect()
}

/// The first item whose type is not that of the first one.
///
/// Simplified: beside one whose type is known only later, anything may stand.
fn odd_one<'a>(trees: impl IntoIterator<Item = &'a IdedExpr>, own: Scope<'_>) -> Option<String> {
    let mut kinds =
        trees.into_iter().filter_map(|tree| within(tree, own)).filter(|own| is_plain(own));
    let first = kinds.next()?;
    let other = kinds.find(|kind| !are_alike(first, kind))?;
    Some(format!("expected type '{first}' but found '{other}'"))
}

/// Two operands of different types, where the operator wants one.
fn unlike(call: &CallExpr, own: Scope<'_>) -> Option<String> {
    let name = call.func_name.as_str();
    let [a, b] = call.args.as_slice() else { return None };
    let (a, b) = (within(a, own)?, within(b, own)?);
    let refused =
        || Some(format!("found no matching overload for '{name}' applied to '({a}, {b})'"));
    if name == operators::INDEX {
        let is_place = ["double", "dyn", "int", "uint"].contains(&b);
        return if a.starts_with("list") && !is_place { refused() } else { None };
    }
    // Numbers of different types compare with each other.
    let is_number = |own: &str| ["double", "int", "uint"].contains(&own);
    let is_ordered = COMPARISONS[2..].contains(&name);
    let is_wanted = COMPARISONS.contains(&name) || ARITHMETIC.contains(&name);
    let fits = are_alike(a, b) || is_ordered && is_number(a) && is_number(b);
    if is_wanted && is_plain(a) && is_plain(b) && !fits { refused() } else { None }
}

/// A function that is not for values of such a type.
fn ill_suited(call: &CallExpr, own: Scope<'_>) -> Option<String> {
    if spelled_out(call).is_some() {
        return None;
    }
    let name = call.func_name.as_str();
    let refused =
        |what: String| Some(format!("found no matching overload for '{name}' applied to '{what}'"));
    let Some(target) = &call.target else {
        let first = within(call.args.first()?, own)?;
        let fits = !OF_TEXT.contains(&name) || ["dyn", "string"].contains(&first);
        let all: Vec<&str> =
            call.args.iter().map(|tree| within(tree, own).unwrap_or("dyn")).collect();
        return if fits { None } else { refused(format!("({})", all.join(", "))) };
    };
    let list: Type = within(target, own).filter(|own| own.starts_with("list("));
    let inner = list.and_then(item)?;
    let adds_up = ["double", "dyn", "google.protobuf.Duration", "int", "uint"].contains(&inner);
    let has_order = !inner.contains('(');
    let fits = match name {
        "sum" => adds_up,
        "isSorted" | "max" | "min" => has_order,
        _ => true,
    };
    if fits { None } else { refused(format!("{}.()", list.unwrap_or("list"))) }
}

/// A text that the function could never read.
pub(super) fn meaningless(call: &CallExpr) -> Option<String> {
    let name = call.func_name.as_str();
    let Expr::Literal(literal) = &call.args.first()?.expr else { return None };
    if let LiteralValue::Int(seconds) = literal {
        let is_moment = name != "timestamp" || timestamps::is_second(*seconds.inner());
        return (!is_moment).then(|| format!("invalid {name} argument"));
    }
    let LiteralValue::String(text) = literal else { return None };
    let text = text.inner();
    let is_good = match name {
        "duration" => timestamps::is_duration(text),
        "timestamp" => timestamps::is_moment(text),
        "matches" | "find" | "findAll" => match pattern(text) {
            Err(why) if !is_beyond(&why) => {
                if name != "matches" {
                    return Some(format!("program instantiation failed: {why}"));
                }
                false
            }
            _ => true,
        },
        _ => true,
    };
    (!is_good).then(|| format!("invalid {name} argument"))
}

#[cfg(test)]
mod tests {
    use super::super::Expression;
    use super::*;

    #[test]
    fn a_loop_may_call_its_items_as_it_likes() {
        for (text, is_wrong) in [
            ("object.a.all(request, request.cpu > 0)", false),
            ("object.a.all(variables, variables.b == 1 && variables.c)", false),
            ("object.a.map(namespaceObject, namespaceObject.b + 1).size() > 0", false),
            ("object.a.all(i, request, request.cpu > i)", false),
            ("object.?a.optMap(request, request.cpu).orValue(1) == 1", false),
            ("object.a.all(request, request.cpu > 0) && request.cpu > 0", true),
            ("request.cpu.all(request, request > 0)", true),
            ("object.a.all(x, variables.b == x)", true),
        ] {
            let expression = Expression::read(text).expect(text);
            let found = expression.mismatch(&Own::new());
            assert_eq!(found.is_some(), is_wrong, "{text}: {found:?}");
        }
    }
}
