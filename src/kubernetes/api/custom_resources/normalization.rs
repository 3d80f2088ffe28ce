//! Prunes unknown fields and applies a schema's defaults before validation.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/{pruning,defaulting}.

use serde_json::Value as Json;

use crate::kernel::StableSort as _;

use super::{META_FIELDS, child_path};

/// Prunes unknown fields and applies defaults. Returns the paths of the pruned fields.
pub fn prune_and_default_json(object: &mut Json, schema: &Json) -> Vec<String> {
    let mut unknown = Vec::new();
    prune_unknown_fields(object, (Some(schema), false), "", &mut unknown);
    drop_nulls(object, Some(schema));
    apply_defaults(object, schema);
    unknown.stable_sort();
    unknown
}

/// Whether a nested value has fields that its schema does not declare.
pub(super) fn has_unknown_fields(value: &Json, schema: &Json) -> bool {
    let mut unknown = Vec::new();
    prune_unknown_fields(&mut value.clone(), (Some(schema), false), "default", &mut unknown);
    !unknown.is_empty()
}

/// Returns the schema in `additionalProperties`, or `None` if it is unset or a boolean.
pub(super) fn additional_properties(schema: &Json) -> Option<&Json> {
    schema.get("additionalProperties").filter(|node| node.is_object())
}

pub(super) fn property_schema<'a>(schema: &'a Json, name: &str) -> Option<&'a Json> {
    schema.get("properties")?.get(name)
}

/// Whether a schema keyword is set to `true`.
pub(super) fn is_keyword_true(schema: &Json, keyword: &str) -> bool {
    schema.get(keyword) == Some(&Json::Bool(true))
}

/// Removes the fields that the schema does not declare. `inherited` is true for the items of a list that
/// preserves unknown fields.
fn prune_unknown_fields(
    value: &mut Json,
    (schema, inherited): (Option<&Json>, bool),
    path: &str,
    unknown: &mut Vec<String>,
) {
    let preserve = inherited
        || schema.is_some_and(|node| is_keyword_true(node, "x-kubernetes-preserve-unknown-fields"));
    if let Json::Object(fields) = value {
        let is_resource = path.is_empty()
            || schema.is_some_and(|node| is_keyword_true(node, "x-kubernetes-embedded-resource"));
        fields.retain(|name, inner| {
            if is_resource && META_FIELDS.contains(&name.as_str()) {
                return true;
            }
            let at = child_path(path, name);
            let property = schema.and_then(|node| property_schema(node, name));
            let has_additional =
                schema.is_some_and(|node| node.get("additionalProperties").is_some());
            if property.is_some() || has_additional {
                prune_unknown_fields(
                    inner,
                    (property.or_else(|| additional_properties(schema?)), false),
                    &at,
                    unknown,
                );
            } else if !preserve {
                unknown.push(at);
                return false;
            }
            true
        });
    } else if let Json::Array(items) = value {
        let inner = schema.and_then(|node| node.get("items"));
        for (index, item) in items.iter_mut().enumerate() {
            prune_unknown_fields(item, (inner, preserve), &format!("{path}[{index}]"), unknown);
        }
    }
}

/// Removes null fields that are not nullable and have no default.
fn drop_nulls(value: &mut Json, schema: Option<&Json>) {
    if let Json::Object(fields) = value {
        fields.retain(|name, inner| {
            let node = schema.and_then(|node| {
                property_schema(node, name).or_else(|| additional_properties(node))
            });
            let drop_null = node.is_some_and(|node| {
                !is_keyword_true(node, "nullable") && node.get("default").is_none()
            });
            if inner.is_null() && drop_null {
                return false;
            }
            drop_nulls(inner, node);
            true
        });
    } else if let Json::Array(items) = value {
        let inner = schema.and_then(|node| node.get("items"));
        items.iter_mut().for_each(|item| drop_nulls(item, inner));
    }
}

fn apply_defaults(value: &mut Json, schema: &Json) {
    let is_missing = |value: Option<&Json>, node: &Json| {
        value.is_none_or(|value| value.is_null() && !is_keyword_true(node, "nullable"))
    };
    if let Json::Object(fields) = value {
        let properties = schema.get("properties").and_then(Json::as_object);
        for (name, node) in properties.into_iter().flatten() {
            if let Some(default) =
                node.get("default").filter(|_| is_missing(fields.get(name), node))
            {
                fields.insert(name.clone(), default.clone());
            }
        }
        for (name, inner) in fields.iter_mut() {
            let Some(node) =
                property_schema(schema, name).or_else(|| additional_properties(schema))
            else {
                continue;
            };
            replace_null_with_default(inner, node);
            apply_defaults(inner, node);
        }
    } else if let (Json::Array(items), Some(node)) = (value, schema.get("items")) {
        for item in items {
            replace_null_with_default(item, node);
            apply_defaults(item, node);
        }
    }
}

fn replace_null_with_default(value: &mut Json, schema: &Json) {
    if let Some(default) =
        schema.get("default").filter(|_| value.is_null() && !is_keyword_true(schema, "nullable"))
    {
        *value = default.clone();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn list_items_inherit_preserve_unknown_fields() {
        let items = json!({"type": "object", "properties": {"b": {"type": "object"}}});
        let mut schema = json!({"type": "object", "properties": {"a": {"type": "array",
            "x-kubernetes-preserve-unknown-fields": true, "items": items}}});
        let object = json!({"a": [{"c": 1, "b": {"d": 2}}]});
        // Unknown fields inside a declared field are still pruned according to that field's schema.
        assert_eq!(prune_and_default_json(&mut object.clone(), &schema), ["a[0].b.d"]);
        schema["properties"]["a"]["x-kubernetes-preserve-unknown-fields"] = json!(false);
        assert_eq!(prune_and_default_json(&mut object.clone(), &schema), ["a[0].b.d", "a[0].c"]);
    }
}
