//! The marker for a value that a cluster dump omits, and the ConfigMaps and Secrets whose content it omits.
//!
//! Inside a run, an omitted value is [`OMITTED_VALUE`]. Files and outputs have [`REDACTED_VALUE`] in its place, and
//! so do template hashes, because saved sessions refer to pod names.

use std::sync::Arc;

use serde_json::Value;

use crate::api::pod_env::{EnvFromSource, REDACTED_VALUE};
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::{Container, Kind, Labels, Object, ObjectMeta, Str};

/// Stands for a value that a cluster dump omits. The invisible separator tells it from a `.` that a user wrote.
pub const OMITTED_VALUE: &str = ".\u{2063}";
/// [`OMITTED_VALUE`], encoded as in a Secret.
pub const OMITTED_BASE64: &str = "LuKBow==";
/// [`REDACTED_VALUE`], encoded as in a Secret.
const REDACTED_BASE64: &str = "Lg==";

/// Marks a ConfigMap or Secret that stands for one which a cluster dump omits.
pub const PLACEHOLDER_ANNOTATION: &str = "prova/placeholder";

/// The text as outputs show it.
pub fn shown_text(text: &str) -> String {
    if text == OMITTED_BASE64 {
        REDACTED_BASE64.to_owned()
    } else {
        text.replace(OMITTED_VALUE, REDACTED_VALUE)
    }
}

/// The JSON as outputs show it.
pub fn shown_json(mut json: Value) -> Value {
    replace_markers(&mut json);
    json
}

fn replace_markers(json: &mut Value) {
    match json {
        Value::String(text) if text == OMITTED_BASE64 || text.contains(OMITTED_VALUE) => {
            *text = shown_text(text);
        }
        Value::Array(items) => items.iter_mut().for_each(replace_markers),
        Value::Object(fields) => fields.values_mut().for_each(replace_markers),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
    }
}

/// Calls `visit` with the name and the value of each variable, probe header and `data` key.
fn visit_values(json: &mut Value, visit: &mut dyn FnMut(&str, &mut String)) {
    if let Value::Array(items) = json {
        items.iter_mut().for_each(|item| visit_values(item, visit));
    }
    for (field, content) in json.as_object_mut().into_iter().flatten() {
        if matches!(field.as_str(), "env" | "httpHeaders") && content.is_array() {
            for item in content.as_array_mut().into_iter().flatten() {
                let name = item["name"].as_str().unwrap_or_default().to_owned();
                if let Some(Value::String(value)) = item.get_mut("value") {
                    visit(&name, value);
                }
            }
            continue;
        }
        if matches!(field.as_str(), "env" | "data") {
            for (name, value) in content.as_object_mut().into_iter().flatten() {
                if let Value::String(value) = value {
                    visit(name, value);
                }
            }
        }
        visit_values(content, visit);
    }
}

/// Replaces each value for whose name and text `is_omitted` holds by the marker. Returns whether there was one.
pub fn mark_values(json: &mut Value, is_omitted: &dyn Fn(&str, &str) -> bool) -> bool {
    let mut has_marked = false;
    visit_values(json, &mut |name, value| {
        if is_omitted(name, value) {
            let marker = if value == REDACTED_BASE64 { OMITTED_BASE64 } else { OMITTED_VALUE };
            (*value, has_marked) = (marker.to_owned(), true);
        }
    });
    has_marked
}

/// Whether a text is what outputs show for an omitted value.
pub fn looks_omitted(text: &str) -> bool {
    text == REDACTED_VALUE || text == REDACTED_BASE64
}

/// The names of the object's variables, probe headers and keys whose values are omitted.
pub fn omitted_names(object: &Object) -> Vec<String> {
    let mut names = Vec::new();
    visit_values(&mut object.to_json(), &mut |name, value| {
        if value == OMITTED_VALUE || value == OMITTED_BASE64 {
            names.push(name.to_owned());
        }
    });
    names
}

/// Restores the markers in an object that a client read from `originals` and now writes back, as `kubectl rollout
/// undo` does. `originals` is called only if a value looks omitted.
pub fn restore_markers(json: &mut Value, originals: &dyn Fn() -> Vec<Object>) {
    let names =
        std::cell::LazyCell::new(|| originals().iter().flat_map(omitted_names).collect::<Vec<_>>());
    mark_values(json, &|name, value| {
        looks_omitted(value) && names.iter().any(|other| other == name)
    });
}

/// Whether an object may have further keys in the real cluster. That is still so after a patch, but not once a
/// manifest has been applied or has replaced the object.
pub fn is_placeholder(meta: &ObjectMeta) -> bool {
    let managers = || meta.rest.at("/metadata/managedFields").and_then(Value::as_array);
    meta.annotations.get(PLACEHOLDER_ANNOTATION).is_some()
        && meta.annotations.get(&ANNOTATION_LAST_APPLIED).is_none()
        && !managers().into_iter().flatten().any(|entry| entry["operation"] == "Apply")
}

/// If `new` is the first manifest of the placeholder `stored`, removes the keys that were only assumed.
pub fn replace_placeholder(new: &mut Object, stored: &Object) {
    if !is_placeholder(stored.meta()) || is_placeholder(new.meta()) {
        return;
    }
    let without = |data: &Labels, marker: &str| -> Labels {
        let known = data.iter().filter(|(_, value)| value.as_str() != marker);
        known.map(|(key, value)| (key.clone(), value.clone())).collect()
    };
    new.meta_mut().annotations = new.meta().annotations.without(PLACEHOLDER_ANNOTATION);
    if let Object::ConfigMap(map) = new {
        let data = without(&map.data, OMITTED_VALUE);
        Arc::make_mut(map).data = data;
    } else if let Object::Secret(secret) = new {
        let data = without(&secret.data, OMITTED_BASE64);
        Arc::make_mut(secret).data = data;
    }
}

/// Whether the dump omits keys or values of a ConfigMap or Secret.
pub fn is_content_omitted(object: &Object) -> bool {
    is_placeholder(object.meta()) || object.texts().iter().any(|text| text == OMITTED_VALUE)
}

/// Whether two versions of a ConfigMap or Secret have the same keys and values.
pub fn has_same_content(old: &Object, new: &Object) -> bool {
    match (old, new) {
        (Object::ConfigMap(old), Object::ConfigMap(new)) if old.data != new.data => false,
        (Object::Secret(old), Object::Secret(new)) if old.data != new.data => false,
        (_, _) => old.texts() == new.texts(),
    }
}

/// The `envFrom` sources of a container whose values are unknown. `find` looks up ConfigMaps and Secrets.
pub fn omitted_sources<'o>(
    container: &Container,
    find: &dyn Fn(Kind, &Str) -> Option<&'o Object>,
) -> Vec<EnvFromSource> {
    let omitted = container.env_from.iter().filter(|from| {
        let map = from.config_map_ref.iter().map(|source| (Kind::ConfigMap, source));
        let sources = map.chain(from.secret_ref.iter().map(|source| (Kind::Secret, source)));
        sources.filter_map(|(kind, source)| find(kind, &source.name)).any(is_content_omitted)
    });
    omitted.cloned().collect()
}
