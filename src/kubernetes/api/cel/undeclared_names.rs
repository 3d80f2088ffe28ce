//! Finds undeclared references in an expression, and regular expressions that are valid but not
//! simulated.

use ::cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, LiteralValue};

use super::functions::{TYPES, qualified_function_name, qualified_type_name};
use super::regexp::{compile_regex, is_unsimulated_regex_error};
use super::{comprehensions, named_formats};

/// The functions that can be called by expressions in newly created objects, not including operators and
/// macros.
///
/// To allow rollback, a function must also exist in the previous minor version. For example, `includes` was
/// added in 1.37, and a 1.37 cluster still rejects it.
/// Source: kubernetes/apiserver:pkg/cel/environment/base.go, `DefaultCompatibilityVersion`.
const FUNCTION_NAMES: &[&str] = &[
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

pub(super) fn is_known_function(name: &str) -> bool {
    FUNCTION_NAMES.contains(&name) || named_formats::format_for_function(name).is_some()
}

/// Calls `visit` for each name that the expression does not bind. The flag is `true` for functions.
fn visit_free_names<'a>(
    tree: &'a IdedExpr,
    bound: &mut Vec<&'a str>,
    visit: &mut impl FnMut(&str, bool),
) {
    match &tree.expr {
        Expr::Unspecified | Expr::Literal(_) => {}
        Expr::Ident(name) => {
            if !bound.contains(&name.as_str()) {
                visit(name, false);
            }
        }
        Expr::Select(select) if qualified_type_name(select).is_some() => {}
        Expr::Select(select) => visit_free_names(&select.operand, bound, visit),
        Expr::List(list) => {
            list.elements.iter().for_each(|element| visit_free_names(element, bound, visit))
        }
        Expr::Map(map) => map.entries.iter().for_each(|pair| visit_entry(&pair.expr, bound, visit)),
        Expr::Struct(object) => {
            object.entries.iter().for_each(|field| visit_entry(&field.expr, bound, visit))
        }
        Expr::Call(call) => visit_call(call, bound, visit),
        Expr::Comprehension(fold) => {
            visit_free_names(&fold.iter_range, bound, visit);
            visit_free_names(&fold.accu_init, bound, visit);
            let depth = bound.len();
            bound.extend([fold.iter_var.as_str(), fold.accu_var.as_str()]);
            for inner in [&fold.loop_cond, &fold.loop_step, &fold.result] {
                visit_free_names(inner, bound, visit);
            }
            bound.truncate(depth);
        }
    }
}

fn visit_entry<'a>(
    entry: &'a EntryExpr,
    bound: &mut Vec<&'a str>,
    visit: &mut impl FnMut(&str, bool),
) {
    match entry {
        EntryExpr::StructField(field) => visit_free_names(&field.value, bound, visit),
        EntryExpr::MapEntry(pair) => {
            visit_free_names(&pair.key, bound, visit);
            visit_free_names(&pair.value, bound, visit);
        }
    }
}

fn visit_call<'a>(
    call: &'a CallExpr,
    bound: &mut Vec<&'a str>,
    visit: &mut impl FnMut(&str, bool),
) {
    let depth = bound.len();
    let qualified = qualified_function_name(call);
    if let Some(target) = call.target.as_deref().filter(|_| qualified.is_none()) {
        visit_free_names(target, bound, visit);
    }
    if call.func_name.starts_with(|ch: char| ch.is_ascii_alphabetic()) {
        let name = qualified.as_deref().unwrap_or(&call.func_name);
        visit(name, true);
        let is_pattern = ["matches", "find", "findAll"].contains(&name);
        if let (true, Some(Expr::Literal(LiteralValue::String(text)))) =
            (is_pattern, call.args.last().map(|arg| &arg.expr))
            && compile_regex(text.inner()).is_err_and(|error| is_unsimulated_regex_error(&error))
        {
            visit("\\", true);
        }
    }
    // Macros that the parser does not expand bind their own variables.
    let count = match call.func_name.as_str() {
        "optMap" | "optFlatMap" => 1,
        _ => comprehensions::variable_count(call).unwrap_or(0),
    };
    for variable in call.args.iter().take(count) {
        if let Expr::Ident(name) = &variable.expr {
            bound.push(name);
        }
    }
    call.args.iter().for_each(|arg| visit_free_names(arg, bound, visit));
    bound.truncate(depth);
}

/// Returns the functions that cannot be simulated: `matches`, if its pattern uses Unicode classes.
pub(super) fn unsimulated_functions(tree: &IdedExpr) -> Vec<String> {
    let mut found = false;
    visit_free_names(tree, &mut Vec::new(), &mut |name, _| found |= name == "\\");
    found.then(|| "matches".to_owned()).into_iter().collect()
}

/// Returns the first name that is neither built in nor in `variables`.
pub(super) fn find_undeclared(tree: &IdedExpr, variables: &[&str]) -> Option<String> {
    let mut found = None;
    visit_free_names(tree, &mut Vec::new(), &mut |name, is_function| {
        let is_known = name == "\\"
            || if is_function {
                is_known_function(name)
            } else {
                variables.contains(&name) || TYPES.contains(&name)
            };
        if !is_known && found.is_none() {
            found = Some(name.to_owned());
        }
    });
    found
}
