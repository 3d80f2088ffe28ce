//! Custom resources: pruning, defaulting and validation by the schema of a
//! CustomResourceDefinition.
//!
//! | File | Contents |
//! |---|---|
//! | `normalization` `list_types` | pruning and defaulting; uniqueness of list items |
//! | `object_validation` | validation of types, bounds, patterns and required fields |
//! | `embedded_resources` | the type fields of embedded objects |
//! | `scale_subresource` | the fields behind `/scale` |
//! | `cel_rules` | the CEL rules of `x-kubernetes-validations` |
//! | `cel_values` | objects as CEL values |
//! | `crd_validation` `printer_column_validation` `conversion_validation` | validation of a CRD itself: names, versions, columns |
//! | `crd_update_validation` | validation of CRD updates |
//! | `crd_schema_validation` `structural_schema_check` `schema_keyword_validation` | validation of a CRD's schemas and rules |
//! | `cel_cost_budget` | the cost budget of rules |
//! | `cel_types` `field_path_in_schema` | the CEL types of an object's fields; JSON paths to them |
//!
//! Simplified: Gateway API kinds are validated by `validation`, regardless of their CRD.
//! Source: kubernetes/apiextensions-apiserver:pkg/registry/customresource/strategy.go.

mod cel_cost_budget;
mod cel_rules;
mod cel_types;
mod cel_values;
mod conversion_validation;
mod crd_schema_validation;
mod crd_update_validation;
mod crd_validation;
mod embedded_resources;
mod field_path_in_schema;
mod list_types;
mod normalization;
mod object_validation;
mod printer_column_validation;
mod scale_subresource;
mod schema_keyword_validation;
mod structural_schema_check;

use std::sync::Arc;

use serde_json::Value as Json;

use super::gateway::GROUP;
use super::kind::Kind;
use super::object::Object;
use super::unstructured::Unstructured;
use super::validation::FieldError;

pub use crd_update_validation::validate_crd_update;
pub(super) use crd_validation::validate_crd;
pub use normalization::prune_and_default_json;
pub use scale_subresource::ScalePaths;

/// The fields that every object has, regardless of its schema.
const META_FIELDS: [&str; 3] = ["apiVersion", "kind", "metadata"];

/// The finalizer that keeps a deleted CRD until its objects are gone.
///
/// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/v1/types.go.
pub const CLEANUP_FINALIZER: super::Str =
    arcstr::literal!("customresourcecleanup.apiextensions.k8s.io");

/// Whether a kind is validated by a user-supplied CRD.
pub fn is_defined_by_crd(kind: Kind) -> bool {
    matches!(kind, Kind::Custom(_)) && kind.group() != GROUP
}

/// Whether two kinds are equal and have the same API version.
pub fn is_same_version(kind: Kind, other: Kind) -> bool {
    kind == other && kind.api_version() == other.api_version()
}

/// Returns the CRD's entry for an object's version, or the storage version if that was removed.
fn find_version<'a>(definition: &'a Unstructured, object: &Object) -> Option<&'a Json> {
    let version = object.kind().api_version().rsplit('/').next();
    let versions = definition.at("/spec/versions")?.as_array()?;
    let named = versions.iter().find(|entry| entry["name"].as_str() == version);
    named.or_else(|| versions.iter().find(|entry| entry["storage"] == true))
}

fn find_schema<'a>(definition: &'a Unstructured, object: &Object) -> Option<&'a Json> {
    find_version(definition, object)?.pointer("/schema/openAPIV3Schema")
}

/// Whether status is a subresource, and so is not written together with the rest of the object.
pub fn has_status_subresource(definition: &Unstructured, object: &Object) -> bool {
    let status =
        find_version(definition, object).and_then(|entry| entry.pointer("/subresources/status"));
    status.is_some_and(|status| !status.is_null())
}

/// Prunes unknown fields and applies the schema's defaults. Returns the sorted paths of the pruned fields.
pub fn prune_and_default(definition: &Unstructured, object: &mut Object) -> Vec<String> {
    let Some(schema) = find_schema(definition, object) else { return Vec::new() };
    let mut json = object.to_json();
    let before = json.clone();
    let unknown = normalization::prune_and_default_json(&mut json, schema);
    let Object::Stored(stored) = object else { return unknown };
    let is_custom = |name: &&String| !META_FIELDS.contains(&name.as_str());
    let (Json::Object(old), Json::Object(new)) = (&before, &json) else { return unknown };
    if old != new {
        let rest = &mut Arc::make_mut(stored).metadata.rest;
        old.keys().filter(is_custom).for_each(|name| rest.set(name, new.get(name).cloned()));
        new.keys().filter(is_custom).for_each(|name| rest.set(name, new.get(name).cloned()));
    }
    unknown
}

/// Validates an object against its CRD. On update, errors in unchanged values are ignored (ratcheting).
pub fn check(definition: &Unstructured, new: &Object, old: Option<&Object>) -> Vec<FieldError> {
    let Some(schema) = find_schema(definition, new) else { return Vec::new() };
    let (new, old) = (new.to_json(), old.map(Object::to_json));
    let result = object_validation::validate_object(schema, &new, old.as_ref());
    let mut errors = result.errors;
    embedded_resources::check_type_fields(schema, &new, "", &mut errors);
    let duplicates = |object: &Json| list_types::find_duplicates(schema, object);
    if old.as_ref().is_none_or(|old| duplicates(old).is_empty()) {
        errors.extend(duplicates(&new));
    }
    if !cel_rules::has_rules(schema) {
        return errors;
    }
    if result.is_blocking {
        let detail = "some validation rules were not checked because the object was invalid; \
                   correct the existing errors to complete validation";
        errors.push(FieldError::invalid("<nil>", "null", detail));
    } else {
        errors.extend(cel_rules::validate_rules(schema, &new, old.as_ref()));
    }
    errors
}

/// Appends a field name to a path. The root path is empty.
fn child_path(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

/// Upstream prints the root path as `<nil>`.
fn display_path(path: &str) -> &str {
    if path.is_empty() { "<nil>" } else { path }
}

/// Formats a value for an error message.
fn display_value(value: &Json) -> String {
    value.as_str().map_or_else(|| value.to_string(), |text| format!("{text:?}"))
}

#[cfg(test)]
mod tests;
