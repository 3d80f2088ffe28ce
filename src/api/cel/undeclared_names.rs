//! Finds undeclared references in an expression, and regular expressions that are valid but not
//! simulated.

use ::cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, LiteralValue};

use super::functions::{TYPES, named_type, spelled_out};
use super::regexp::{is_beyond, pattern};
use super::{comprehensions, named_formats};

/// Functions that expressions in new objects can call, besides operators and macros.
///
/// Only those count that the minor version before the cluster's own knows, too, so that the cluster can go
/// back to it: `includes` came with 1.37, and a cluster of 1.37 still refuses it.
/// Source: kubernetes/apiserver:pkg/cel/environment/base.go, `DefaultCompatibilityVersion`.
const KNOWN: &[&str] = &[
    "add",
    "all",
    "allowed",
    "asApproximateFloat",
    "asInteger",
    "bool",
    "bytes",
    "charAt",
    "check",
    "cidr",
    "compareTo",
    "contains",
    "containsCIDR",
    "containsIP",
    "distinct",
    "double",
    "duration",
    "dyn",
    "endsWith",
    "error",
    "errored",
    "exists",
    "existsOne",
    "exists_one",
    "family",
    "fieldSelector",
    "find",
    "findAll",
    "first",
    "flatten",
    "format",
    "format.named",
    "getDate",
    "getDayOfMonth",
    "getDayOfWeek",
    "getDayOfYear",
    "getEscapedPath",
    "getFullYear",
    "getHost",
    "getHostname",
    "getHours",
    "getMilliseconds",
    "getMinutes",
    "getMonth",
    "getPort",
    "getQuery",
    "getScheme",
    "getSeconds",
    "group",
    "hasValue",
    "indexOf",
    "int",
    "ip",
    "ip.isCanonical",
    "isCIDR",
    "isGlobalUnicast",
    "isGreaterThan",
    "isIP",
    "isInteger",
    "isLessThan",
    "isLinkLocalMulticast",
    "isLinkLocalUnicast",
    "isLoopback",
    "isQuantity",
    "isSemver",
    "isSorted",
    "isURL",
    "isUnspecified",
    "join",
    "jsonpatch.escapeKey",
    "labelSelector",
    "last",
    "lastIndexOf",
    "lists.range",
    "lowerAscii",
    "major",
    "masked",
    "matches",
    "max",
    "min",
    "minor",
    "name",
    "namespace",
    "optFlatMap",
    "optMap",
    "optional.none",
    "optional.of",
    "optional.ofNonZeroValue",
    "optional.unwrap",
    "or",
    "orValue",
    "patch",
    "path",
    "prefixLength",
    "quantity",
    "reason",
    "replace",
    "resource",
    "reverse",
    "semver",
    "serviceAccount",
    "sets.contains",
    "sets.equivalent",
    "sets.intersects",
    "sign",
    "size",
    "slice",
    "sort",
    "sortBy",
    "split",
    "startsWith",
    "string",
    "strings.quote",
    "sub",
    "subresource",
    "substring",
    "sum",
    "timestamp",
    "transformList",
    "transformMap",
    "transformMapEntry",
    "trim",
    "type",
    "uint",
    "unwrapOpt",
    "upperAscii",
    "url",
    "validate",
    "value",
];

/// Whether there is a function of this name.
pub(super) fn has_function(name: &str) -> bool {
    KNOWN.contains(&name) || named_formats::named(name).is_some()
}

/// Calls `see` with every name that is not brought by the expression itself; functions have a `true`.
fn names<'a>(tree: &'a IdedExpr, own: &mut Vec<&'a str>, see: &mut impl FnMut(&str, bool)) {
    match &tree.expr {
        Expr::Unspecified | Expr::Literal(_) => {}
        Expr::Ident(name) => {
            if !own.contains(&name.as_str()) {
                see(name, false);
            }
        }
        Expr::Select(select) if named_type(select).is_some() => {}
        Expr::Select(select) => names(&select.operand, own, see),
        Expr::List(list) => list.elements.iter().for_each(|it| names(it, own, see)),
        Expr::Map(map) => map.entries.iter().for_each(|it| entry(&it.expr, own, see)),
        Expr::Struct(it) => it.entries.iter().for_each(|it| entry(&it.expr, own, see)),
        Expr::Call(call) => called(call, own, see),
        Expr::Comprehension(walk) => {
            names(&walk.iter_range, own, see);
            names(&walk.accu_init, own, see);
            let outside = own.len();
            own.extend([walk.iter_var.as_str(), walk.accu_var.as_str()]);
            for inner in [&walk.loop_cond, &walk.loop_step, &walk.result] {
                names(inner, own, see);
            }
            own.truncate(outside);
        }
    }
}

fn entry<'a>(entry: &'a EntryExpr, own: &mut Vec<&'a str>, see: &mut impl FnMut(&str, bool)) {
    match entry {
        EntryExpr::StructField(field) => names(&field.value, own, see),
        EntryExpr::MapEntry(it) => {
            names(&it.key, own, see);
            names(&it.value, own, see);
        }
    }
}

fn called<'a>(call: &'a CallExpr, own: &mut Vec<&'a str>, see: &mut impl FnMut(&str, bool)) {
    let outside = own.len();
    let whole = spelled_out(call);
    if let Some(target) = call.target.as_deref().filter(|_| whole.is_none()) {
        names(target, own, see);
    }
    if call.func_name.starts_with(|letter: char| letter.is_ascii_alphabetic()) {
        let name = whole.as_deref().unwrap_or(&call.func_name);
        see(name, true);
        let is_pattern = ["matches", "find", "findAll"].contains(&name);
        if let (true, Some(Expr::Literal(LiteralValue::String(text)))) =
            (is_pattern, call.args.last().map(|it| &it.expr))
            && pattern(text.inner()).is_err_and(|why| is_beyond(&why))
        {
            see("\\", true);
        }
    }
    // Macros that the parser leaves as they are bring names of their own.
    let brings = match call.func_name.as_str() {
        "optMap" | "optFlatMap" => 1,
        _ => comprehensions::names(call).unwrap_or(0),
    };
    for brought in call.args.iter().take(brings) {
        if let Expr::Ident(name) = &brought.expr {
            own.push(name);
        }
    }
    call.args.iter().for_each(|it| names(it, own, see));
    own.truncate(outside);
}

/// `matches` when a pattern has classes of Unicode.
pub(super) fn lacking(tree: &IdedExpr) -> Vec<String> {
    let mut is_lacking = false;
    names(tree, &mut Vec::new(), &mut |name, _| is_lacking |= name == "\\");
    is_lacking.then(|| "matches".to_owned()).into_iter().collect()
}

/// The first name that neither Kubernetes nor the policy knows.
pub(super) fn undeclared(tree: &IdedExpr, variables: &[&str]) -> Option<String> {
    let mut found = None;
    names(tree, &mut Vec::new(), &mut |name, is_function| {
        let is_known = name == "\\"
            || if is_function {
                has_function(name)
            } else {
                variables.contains(&name) || TYPES.contains(&name)
            };
        if !is_known && found.is_none() {
            found = Some(name.to_owned());
        }
    });
    found
}
