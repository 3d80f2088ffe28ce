//! Label sets and label selectors as text.

use prova_kernel::StableSort as _;
use serde_json::{Value, json};

use crate::go_formatting::{join, non_empty_or};
use crate::json_field_access::JsonFieldAccess;

/// Formats labels as `a=b,c=d`. Returns an empty string if there are none.
pub(crate) fn format_labels(labels: &Value) -> String {
    join(labels.string_entries_at("").iter().map(|(key, value)| format!("{key}={value}")), ",")
}

/// Like [`format_labels`], with `<none>` for no labels.
pub(crate) fn format_labels_or_none(labels: &Value) -> String {
    non_empty_or(&format_labels(labels), "<none>").to_owned()
}

/// Formats a `LabelSelector` in the syntax accepted by the `-l` flag.
pub(crate) fn format_selector(selector: &Value) -> String {
    let equal = selector.string_entries_at("matchLabels").into_iter();
    let mut terms: Vec<_> = equal.map(|(key, value)| (key, format!("{key}={value}"))).collect();
    for expression in selector.array_at("matchExpressions") {
        let (key, mut values) = (expression.str_at("key"), expression.strings_at("values"));
        values.sort_unstable();
        let term = match expression.str_at("operator") {
            "Exists" => key.to_owned(),
            "DoesNotExist" => format!("!{key}"),
            operator => format!("{key} {} ({})", operator.to_lowercase(), values.join(",")),
        };
        terms.push((key, term));
    }
    terms.stable_sort_by_key(|(key, _)| *key);
    join(terms.iter().map(|(_, term)| term), ",")
}

/// The selector with which a workload or a Service finds its pods.
pub(crate) fn pod_selector(object: &Value) -> String {
    match object.str_at("kind") {
        "Service" | "ReplicationController" => format_labels(object.value_at("spec.selector")),
        _ => format_selector(object.value_at("spec.selector")),
    }
}

/// Parses the syntax of `-l` into a `LabelSelector`.
///
/// The API's `Selector` reads the same syntax, but it sorts the requirements and accepts `<` and `>`. Here the
/// result is also written into objects, which keep the user's order and cannot express those operators.
pub(crate) fn parse_selector(text: &str) -> Result<Value, String> {
    let (mut selector, mut expressions, mut depth) = (json!({}), Vec::new(), 0_i32);
    let terms = text.split(|c| {
        depth += i32::from(c == '(') - i32::from(c == ')');
        c == ',' && depth == 0
    });
    for term in terms.map(str::trim).filter(|term| !term.is_empty()) {
        let set = |word| {
            let (key, values) = term.split_once(word)?;
            let values = values.trim().strip_prefix('(')?.strip_suffix(')')?;
            Some((key.trim(), values.split(',').map(str::trim).collect::<Vec<_>>()))
        };
        if let Some((key, value)) = term.split_once("!=") {
            let values = [value.trim()];
            expressions.push(json!({"key": key.trim(), "operator": "NotIn", "values": values}));
        } else if let Some((key, value)) = term.split_once("==").or(term.split_once('=')) {
            selector.insert("matchLabels", key.trim(), value.trim());
        } else if let Some((key, values)) = set(" notin") {
            expressions.push(json!({"key": key, "operator": "NotIn", "values": values}));
        } else if let Some((key, values)) = set(" in") {
            expressions.push(json!({"key": key, "operator": "In", "values": values}));
        } else if term.contains([' ', '(', ')', '<', '>']) {
            return Err(format!("unable to parse requirement: {term}"));
        } else if let Some(key) = term.strip_prefix('!') {
            expressions.push(json!({"key": key, "operator": "DoesNotExist"}));
        } else {
            expressions.push(json!({"key": term, "operator": "Exists"}));
        }
    }
    selector.set_unless_empty("matchExpressions", expressions);
    Ok(selector)
}

pub(crate) fn selector_matches_labels(selector: &Value, labels: &Value) -> bool {
    let is_satisfied = |expression: &Value| {
        let label = &labels[expression.str_at("key")];
        match expression.str_at("operator") {
            "In" => expression.array_at("values").contains(label),
            "NotIn" => !expression.array_at("values").contains(label),
            operator => label.is_null() == (operator == "DoesNotExist"),
        }
    };
    selector.string_entries_at("matchLabels").iter().all(|(key, value)| labels[key] == *value)
        && selector.array_at("matchExpressions").iter().all(is_satisfied)
}

/// Parses `a=b,c=d`, as the flags of `run` and `expose` take it.
pub(crate) fn parse_labels(text: &str) -> Result<Value, String> {
    let mut labels = json!({});
    for pair in text.split(',') {
        match pair.split('=').collect::<Vec<_>>()[..] {
            ["", _] => return Err("unexpected empty label key".to_owned()),
            [key, value] => labels.insert("", key, value),
            _ => return Err(format!("unexpected label spec: {pair}")),
        }
    }
    Ok(labels)
}
