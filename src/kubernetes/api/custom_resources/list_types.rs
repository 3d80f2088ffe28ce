//! Finds duplicates in lists of type set or map.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/listtype.

use serde_json::{Map, Value as Json};

use crate::api::validation::{ErrorType, FieldError};
use crate::kernel::OrderedMap;

use super::normalization::{additional_properties, property_schema};
use super::{child_path, display_value};

/// Reports duplicate items in lists of type `set` or `map`.
pub(super) fn find_duplicates(schema: &Json, object: &Json) -> Vec<FieldError> {
    let mut errors = Vec::new();
    collect_duplicates(schema, object, "", &mut errors);
    errors
}

fn collect_duplicates(schema: &Json, value: &Json, path: &str, errors: &mut Vec<FieldError>) {
    for (name, inner) in value.as_object().into_iter().flatten() {
        if let Some(node) = property_schema(schema, name) {
            collect_duplicates(node, inner, &child_path(path, name), errors);
        } else if let Some(node) = additional_properties(schema) {
            collect_duplicates(node, inner, &format!("{path}[{name}]"), errors);
        }
    }
    let Some(items) = value.as_array() else { return };
    let kind = schema.get("x-kubernetes-list-type").and_then(Json::as_str);
    if kind == Some("set") {
        report_duplicates(items, path, errors);
    } else if kind == Some("map") {
        let invalid = items.iter().position(|item| !item.is_object() && !item.is_null());
        if let Some(index) = invalid {
            let detail = "must be an object for an array of list-type map";
            errors.push(FieldError::invalid(
                format!("{path}[{index}]"),
                display_value(&items[index]),
                detail,
            ));
        } else {
            let keys: Vec<Json> = items.iter().map(|item| list_map_keys(schema, item)).collect();
            report_duplicates(&keys, path, errors);
        }
    }
    let Some(node) = schema.get("items") else { return };
    for (index, item) in items.iter().enumerate() {
        collect_duplicates(node, item, &format!("{path}[{index}]"), errors);
    }
}

/// Returns the key fields of a list item.
pub(super) fn list_map_keys(schema: &Json, item: &Json) -> Json {
    let names = schema.get("x-kubernetes-list-map-keys").and_then(Json::as_array);
    let names = names.into_iter().flatten().filter_map(Json::as_str);
    let pairs = names.filter_map(|name| Some((name.to_owned(), item.get(name)?.clone())));
    Json::Object(pairs.collect::<Map<String, Json>>())
}

/// Reports only the second occurrence of each value.
fn report_duplicates(items: &[Json], path: &str, errors: &mut Vec<FieldError>) {
    let mut counts = OrderedMap::new();
    for (index, item) in items.iter().enumerate() {
        let count = counts.entry(item.to_string()).or_insert(0_usize);
        *count += 1;
        if *count == 2 {
            errors.push(FieldError {
                path: format!("{path}[{index}]"),
                kind: ErrorType::Duplicate,
                value: display_value(item),
                detail: String::new(),
            });
        }
    }
}
