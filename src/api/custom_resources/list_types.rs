//! Finds duplicates in lists of type set or map.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/listtype.

use serde_json::{Map, Value as Json};

use crate::api::validation::{ErrorType, FieldError};
use crate::kernel::OrderedMap;

use super::normalization::{field, others};
use super::{child, quoted};

/// Items that are there twice in lists where that may not be.
pub(super) fn duplicates(schema: &Json, object: &Json) -> Vec<FieldError> {
    let mut errors = Vec::new();
    search(schema, object, "", &mut errors);
    errors
}

fn search(schema: &Json, value: &Json, path: &str, errors: &mut Vec<FieldError>) {
    for (name, inner) in value.as_object().into_iter().flatten() {
        if let Some(own) = field(schema, name) {
            search(own, inner, &child(path, name), errors);
        } else if let Some(own) = others(schema) {
            search(own, inner, &format!("{path}[{name}]"), errors);
        }
    }
    let Some(items) = value.as_array() else { return };
    let kind = schema.get("x-kubernetes-list-type").and_then(Json::as_str);
    if kind == Some("set") {
        repeated(items, path, errors);
    } else if kind == Some("map") {
        let odd = items.iter().position(|own| !own.is_object() && !own.is_null());
        if let Some(place) = odd {
            let why = "must be an object for an array of list-type map";
            errors.push(FieldError::invalid(
                format!("{path}[{place}]"),
                quoted(&items[place]),
                why,
            ));
        } else {
            let keys: Vec<Json> = items.iter().map(|own| keys(schema, own)).collect();
            repeated(&keys, path, errors);
        }
    }
    let Some(own) = schema.get("items") else { return };
    for (place, item) in items.iter().enumerate() {
        search(own, item, &format!("{path}[{place}]"), errors);
    }
}

/// By what an item of a list is known.
pub(super) fn keys(schema: &Json, item: &Json) -> Json {
    let names = schema.get("x-kubernetes-list-map-keys").and_then(Json::as_array);
    let names = names.into_iter().flatten().filter_map(Json::as_str);
    let pairs = names.filter_map(|name| Some((name.to_owned(), item.get(name)?.clone())));
    Json::Object(pairs.collect::<Map<String, Json>>())
}

/// The second appearance of each thing counts.
fn repeated(items: &[Json], path: &str, errors: &mut Vec<FieldError>) {
    let mut known = OrderedMap::new();
    for (place, item) in items.iter().enumerate() {
        let count = known.entry(item.to_string()).or_insert(0_usize);
        *count += 1;
        if *count == 2 {
            errors.push(FieldError {
                path: format!("{path}[{place}]"),
                kind: ErrorType::Duplicate,
                value: quoted(item),
                detail: String::new(),
            });
        }
    }
}
