//! Prunes unknown fields and applies a schema's defaults before validation.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/{pruning,defaulting}.

use serde_json::Value as Json;

use super::{COMMON, child};

/// Takes away what the schema does not know, and fills in what it says. The paths of the unknown fields.
pub(super) fn settle(object: &mut Json, schema: &Json) -> Vec<String> {
    let mut unknown = Vec::new();
    prune(object, (Some(schema), false), "", &mut unknown);
    drop_nulls(object, Some(schema));
    complete(object, schema);
    unknown.sort();
    unknown
}

/// Whether a value has fields that its schema does not know. It is no whole object.
pub(super) fn has_unknown(value: &Json, schema: &Json) -> bool {
    let mut unknown = Vec::new();
    prune(&mut value.clone(), (Some(schema), false), "default", &mut unknown);
    !unknown.is_empty()
}

/// The schema of the values under names that are not listed; none where it is only said that there may be
/// some.
pub(super) fn others(schema: &Json) -> Option<&Json> {
    schema.get("additionalProperties").filter(|own| own.is_object())
}

/// The schema of a field.
pub(super) fn field<'a>(schema: &'a Json, name: &str) -> Option<&'a Json> {
    schema.get("properties")?.get(name)
}

/// Whether a schema has a word with `true`.
pub(super) fn says(schema: &Json, word: &str) -> bool {
    schema.get(word) == Some(&Json::Bool(true))
}

/// `is_free`: an item of a list that keeps what nobody knows.
fn prune(
    value: &mut Json,
    (schema, is_free): (Option<&Json>, bool),
    path: &str,
    unknown: &mut Vec<String>,
) {
    let keeps =
        is_free || schema.is_some_and(|own| says(own, "x-kubernetes-preserve-unknown-fields"));
    if let Json::Object(fields) = value {
        let is_whole = path.is_empty()
            || schema.is_some_and(|own| says(own, "x-kubernetes-embedded-resource"));
        fields.retain(|name, inner| {
            if is_whole && COMMON.contains(&name.as_str()) {
                return true;
            }
            let at = child(path, name);
            let known = schema.and_then(|own| field(own, name));
            let has_others = schema.is_some_and(|own| own.get("additionalProperties").is_some());
            if known.is_some() || has_others {
                prune(inner, (known.or_else(|| others(schema?)), false), &at, unknown);
            } else if !keeps {
                unknown.push(at);
                return false;
            }
            true
        });
    } else if let Json::Array(items) = value {
        let inner = schema.and_then(|own| own.get("items"));
        for (place, item) in items.iter_mut().enumerate() {
            prune(item, (inner, keeps), &format!("{path}[{place}]"), unknown);
        }
    }
}

/// A field that says nothing is no field, unless it may say nothing.
fn drop_nulls(value: &mut Json, schema: Option<&Json>) {
    if let Json::Object(fields) = value {
        fields.retain(|name, inner| {
            let own = schema.and_then(|own| field(own, name).or_else(|| others(own)));
            let goes =
                own.is_some_and(|own| !says(own, "nullable") && own.get("default").is_none());
            if inner.is_null() && goes {
                return false;
            }
            drop_nulls(inner, own);
            true
        });
    } else if let Json::Array(items) = value {
        let inner = schema.and_then(|own| own.get("items"));
        items.iter_mut().for_each(|item| drop_nulls(item, inner));
    }
}

fn complete(value: &mut Json, schema: &Json) {
    let is_missing = |value: Option<&Json>, own: &Json| {
        value.is_none_or(|it| it.is_null() && !says(own, "nullable"))
    };
    if let Json::Object(fields) = value {
        let known = schema.get("properties").and_then(Json::as_object);
        for (name, own) in known.into_iter().flatten() {
            if let Some(default) = own.get("default").filter(|_| is_missing(fields.get(name), own))
            {
                fields.insert(name.clone(), default.clone());
            }
        }
        for (name, inner) in fields.iter_mut() {
            let Some(own) = field(schema, name).or_else(|| others(schema)) else { continue };
            replace_null(inner, own);
            complete(inner, own);
        }
    } else if let (Json::Array(items), Some(own)) = (value, schema.get("items")) {
        for item in items {
            replace_null(item, own);
            complete(item, own);
        }
    }
}

fn replace_null(value: &mut Json, schema: &Json) {
    if let Some(default) =
        schema.get("default").filter(|_| value.is_null() && !says(schema, "nullable"))
    {
        *value = default.clone();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_items_of_a_free_list_keep_their_fields() {
        let items = json!({"type": "object", "properties": {"b": {"type": "object"}}});
        let mut schema = json!({"type": "object", "properties": {"a": {"type": "array",
            "x-kubernetes-preserve-unknown-fields": true, "items": items}}});
        let written = json!({"a": [{"c": 1, "b": {"d": 2}}]});
        // A field that the schema names has to be as it says.
        assert_eq!(settle(&mut written.clone(), &schema), ["a[0].b.d"]);
        schema["properties"]["a"]["x-kubernetes-preserve-unknown-fields"] = json!(false);
        assert_eq!(settle(&mut written.clone(), &schema), ["a[0].b.d", "a[0].c"]);
    }
}
