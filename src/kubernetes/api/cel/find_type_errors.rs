//! Finds type errors in an expression before evaluation.
//!
//! Source: google/cel-go:checker/checker.go, cel/validator.go;
//! kubernetes/apiserver:pkg/cel/environment/base.go (which validators there are).

use ::cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, LiteralValue, operators};

use super::expression_result_type::{
    ARITHMETIC, COMPARISONS, InferredType, TypeScope, VariableTypes, are_compatible, as_identifier,
    element_type, field_type, infer_in_scope, is_basic_type,
};
use super::functions::qualified_function_name;
use super::regexp::{compile_regex, is_unsimulated_regex_error};
use super::{comprehensions, timestamps};

/// Functions whose first argument is a string.
const STRING_ARG_FUNCTIONS: [&str; 10] = [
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

/// Returns the first type error, such as adding a string to a number or selecting an undefined field.
pub(super) fn find_type_error(tree: &IdedExpr, variables: &VariableTypes) -> Option<String> {
    find_error_in_scope(tree, TypeScope { variables, bound: &[] }, false)
}

/// Returns the first type error in `tree`. `allow_mixed` is true inside a `format` call, where the argument
/// list may contain different types.
fn find_error_in_scope(tree: &IdedExpr, scope: TypeScope<'_>, allow_mixed: bool) -> Option<String> {
    let inner = |trees: &[&IdedExpr]| {
        trees.iter().find_map(|tree| find_error_in_scope(tree, scope, allow_mixed))
    };
    match &tree.expr {
        Expr::Select(select) => {
            let name = &select.field;
            let resolved = scope.variable_type(select);
            if resolved
                .unwrap_or_else(|| field_type(infer_in_scope(&select.operand, scope), name))
                .is_err()
            {
                return Some(format!("undefined field '{name}'"));
            }
            inner(&[&select.operand])
        }
        Expr::List(list) => {
            let error =
                list.elements.iter().find_map(|tree| find_error_in_scope(tree, scope, allow_mixed));
            let strict = !allow_mixed && list.optional_indices.is_empty();
            error.or_else(|| check_homogeneous(&list.elements, scope).filter(|_| strict))
        }
        Expr::Map(map) => {
            let (mut keys, mut values) = (Vec::new(), Vec::new());
            for entry in &map.entries {
                match &entry.expr {
                    EntryExpr::MapEntry(entry) => {
                        keys.push(&entry.key);
                        values.extend((!entry.optional).then_some(&entry.value));
                        if let Some(error) = inner(&[&entry.key, &entry.value]) {
                            return Some(error);
                        }
                    }
                    EntryExpr::StructField(field) => {
                        if let Some(error) = inner(&[&field.value]) {
                            return Some(error);
                        }
                    }
                }
            }
            let error = check_homogeneous(keys, scope);
            error.or_else(|| check_homogeneous(values, scope)).filter(|_| !allow_mixed)
        }
        Expr::Comprehension(fold) => {
            let names = [fold.iter_var.as_str(), fold.accu_var.as_str()];
            let bound = [scope.bound, &names[..]].concat();
            let body = TypeScope { bound: &bound, ..scope };
            let step = || find_error_in_scope(&fold.loop_step, body, allow_mixed);
            inner(&[&fold.iter_range]).or_else(step)
        }
        Expr::Call(call) => {
            let allow_mixed = allow_mixed || call.func_name == "format";
            let bound = [scope.bound, &bound_variables(call)[..]].concat();
            let args = TypeScope { bound: &bound, ..scope };
            let target = call
                .target
                .as_deref()
                .and_then(|tree| find_error_in_scope(tree, scope, allow_mixed));
            let error = target.or_else(|| {
                call.args.iter().find_map(|tree| find_error_in_scope(tree, args, allow_mixed))
            });
            error
                .or_else(|| check_operand_types(call, scope))
                .or_else(|| check_argument_types(call, scope))
                .or_else(|| check_literal_argument(call))
        }
        Expr::Unspecified | Expr::Ident(_) | Expr::Literal(_) | Expr::Struct(_) => None,
    }
}

/// Returns the variables bound by a macro that the parser does not expand.
fn bound_variables(call: &CallExpr) -> Vec<&str> {
    let count = match call.func_name.as_str() {
        "optMap" | "optFlatMap" => 1,
        _ => comprehensions::variable_count(call).unwrap_or(0),
    };
    call.args.iter().take(count).filter_map(as_identifier).collect()
}

/// Reports the first element whose type differs from that of the first element.
///
/// Simplified: elements whose type is only known at run time are ignored.
fn check_homogeneous<'a>(
    trees: impl IntoIterator<Item = &'a IdedExpr>,
    scope: TypeScope<'_>,
) -> Option<String> {
    let mut kinds = trees
        .into_iter()
        .filter_map(|tree| infer_in_scope(tree, scope))
        .filter(|kind| is_basic_type(kind));
    let first = kinds.next()?;
    let other = kinds.find(|kind| !are_compatible(first, kind))?;
    Some(format!("expected type '{first}' but found '{other}'"))
}

/// Reports a binary operator whose operand types are incompatible.
fn check_operand_types(call: &CallExpr, scope: TypeScope<'_>) -> Option<String> {
    let name = call.func_name.as_str();
    let [a, b] = call.args.as_slice() else { return None };
    let (a, b) = (infer_in_scope(a, scope)?, infer_in_scope(b, scope)?);
    let no_overload =
        || Some(format!("found no matching overload for '{name}' applied to '({a}, {b})'"));
    if name == operators::INDEX {
        let is_index = ["double", "dyn", "int", "uint"].contains(&b);
        return if a.starts_with("list") && !is_index { no_overload() } else { None };
    }
    // Numbers of different types are comparable.
    let is_number = |kind: &str| ["double", "int", "uint"].contains(&kind);
    let is_ordered = COMPARISONS[2..].contains(&name);
    let is_checked = COMPARISONS.contains(&name) || ARITHMETIC.contains(&name);
    let valid = are_compatible(a, b) || is_ordered && is_number(a) && is_number(b);
    if is_checked && is_basic_type(a) && is_basic_type(b) && !valid { no_overload() } else { None }
}

/// Reports a call that has no overload for its argument types.
fn check_argument_types(call: &CallExpr, scope: TypeScope<'_>) -> Option<String> {
    if qualified_function_name(call).is_some() {
        return None;
    }
    let name = call.func_name.as_str();
    let no_overload = |signature: String| {
        Some(format!("found no matching overload for '{name}' applied to '{signature}'"))
    };
    let Some(target) = &call.target else {
        let first = infer_in_scope(call.args.first()?, scope)?;
        let valid = !STRING_ARG_FUNCTIONS.contains(&name) || ["dyn", "string"].contains(&first);
        let types: Vec<&str> =
            call.args.iter().map(|tree| infer_in_scope(tree, scope).unwrap_or("dyn")).collect();
        return if valid { None } else { no_overload(format!("({})", types.join(", "))) };
    };
    let list: InferredType = infer_in_scope(target, scope).filter(|kind| kind.starts_with("list("));
    let inner = list.and_then(element_type)?;
    let is_summable = ["double", "dyn", "google.protobuf.Duration", "int", "uint"].contains(&inner);
    let has_order = !inner.contains('(');
    let valid = match name {
        "sum" => is_summable,
        "isSorted" | "max" | "min" => has_order,
        _ => true,
    };
    if valid { None } else { no_overload(format!("{}.()", list.unwrap_or("list"))) }
}

/// Reports a literal that is not a valid duration, timestamp or regular expression.
pub(super) fn check_literal_argument(call: &CallExpr) -> Option<String> {
    let name = call.func_name.as_str();
    let Expr::Literal(literal) = &call.args.first()?.expr else { return None };
    if let LiteralValue::Int(seconds) = literal {
        let is_valid = name != "timestamp" || timestamps::is_in_timestamp_range(*seconds.inner());
        return (!is_valid).then(|| format!("invalid {name} argument"));
    }
    let LiteralValue::String(text) = literal else { return None };
    let text = text.inner();
    let is_valid = match name {
        "duration" => timestamps::is_duration(text),
        "timestamp" => timestamps::is_timestamp(text),
        "matches" | "find" | "findAll" => match compile_regex(text) {
            Err(error) if !is_unsimulated_regex_error(&error) => {
                if name != "matches" {
                    return Some(format!("program instantiation failed: {error}"));
                }
                false
            }
            _ => true,
        },
        _ => true,
    };
    (!is_valid).then(|| format!("invalid {name} argument"))
}

#[cfg(test)]
mod tests {
    use super::super::Expression;
    use super::*;

    #[test]
    fn loop_variables_shadow_builtin_variables() {
        for (text, has_error) in [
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
            let error = expression.mismatch(&VariableTypes::new());
            assert_eq!(error.is_some(), has_error, "{text}: {error:?}");
        }
    }
}
