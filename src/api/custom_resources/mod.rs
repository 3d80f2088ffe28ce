//! Custom resources: pruning, defaulting and validation by the schema of a
//! CustomResourceDefinition.
//!
//! | file | what lives there |
//! |---|---|
//! | `normalization` `list_types` | pruning and defaulting; uniqueness of list items |
//! | `object_validation` | validation of types, bounds, patterns and required fields |
//! | `cel_rules` | the CEL rules of `x-kubernetes-validations` |
//! | `cel_values` | objects as CEL values |
//! | `crd_validation` `printer_column_validation` `conversion_validation` | validation of a CRD itself: names, versions, columns |
//! | `crd_update_validation` | validation of CRD updates |
//! | `crd_schema_validation` `structural_schema_check` `schema_keyword_validation` | validation of a CRD's schemas and rules |
//! | `cel_cost_budget` | the cost budget of rules |
//! | `cel_types` `field_path_in_schema` | the CEL types of an object's fields; JSON paths to them |
//!
//! Simplified: the parts of the Gateway API have their rules in `validation`, whatever a definition says.
//! Source: kubernetes/apiextensions-apiserver:pkg/registry/customresource/strategy.go.

mod cel_cost_budget;
mod cel_rules;
mod cel_types;
mod cel_values;
mod conversion_validation;
mod crd_schema_validation;
mod crd_update_validation;
mod crd_validation;
mod field_path_in_schema;
mod list_types;
mod normalization;
mod object_validation;
mod printer_column_validation;
mod schema_keyword_validation;
mod structural_schema_check;

use std::sync::Arc;

use serde_json::Value as Json;

use super::gateway::GROUP;
use super::kind::Kind;
use super::object::Object;
use super::unstructured::Stored;
use super::validation::FieldError;

pub use crd_update_validation::check as check_change;
pub(super) use crd_validation::check as check_schemas;

/// Fields that every object has: the schema does not speak of them.
const COMMON: [&str; 3] = ["apiVersion", "kind", "metadata"];

/// Whether a kind has its rules in a definition that somebody wrote.
#[must_use]
pub fn is_defined(kind: Kind) -> bool {
    matches!(kind, Kind::Custom(_)) && kind.group() != GROUP
}

/// Whether two kinds have their version in common, too.
#[must_use]
pub fn is_same_version(one: Kind, other: Kind) -> bool {
    one == other && one.api_version() == other.api_version()
}

/// What a definition says of an object's version; of the stored one, if an older object has a version that
/// is gone.
fn version<'a>(definition: &'a Stored, object: &Object) -> Option<&'a Json> {
    let version = object.kind().api_version().rsplit('/').next();
    let versions = definition.at("/spec/versions")?.as_array()?;
    let named = versions.iter().find(|own| own["name"].as_str() == version);
    named.or_else(|| versions.iter().find(|own| own["storage"] == true))
}

fn schema<'a>(definition: &'a Stored, object: &Object) -> Option<&'a Json> {
    version(definition, object)?.pointer("/schema/openAPIV3Schema")
}

/// Whether the status is a subresource: then nobody writes it together with the rest.
#[must_use]
pub fn has_status(definition: &Stored, object: &Object) -> bool {
    let own = version(definition, object).and_then(|own| own.pointer("/subresources/status"));
    own.is_some_and(|own| !own.is_null())
}

/// Takes the fields away that the schema does not know, and fills in its defaults. The paths of what it
/// does not know, in order.
pub fn settle(definition: &Stored, object: &mut Object) -> Vec<String> {
    let Some(schema) = schema(definition, object) else { return Vec::new() };
    let mut json = object.to_json();
    let before = json.clone();
    let unknown = normalization::settle(&mut json, schema);
    let Object::Stored(own) = object else { return unknown };
    let is_own = |name: &&String| !COMMON.contains(&name.as_str());
    let (Json::Object(old), Json::Object(new)) = (&before, &json) else { return unknown };
    if old != new {
        let rest = &mut Arc::make_mut(own).metadata.rest;
        old.keys().filter(is_own).for_each(|name| rest.set(name, new.get(name).cloned()));
        new.keys().filter(is_own).for_each(|name| rest.set(name, new.get(name).cloned()));
    }
    unknown
}

/// Everything that the definition refuses in a new object, or in one that was `old` before: what was wrong
/// already and has not changed may stay.
#[must_use]
pub fn check(definition: &Stored, new: &Object, old: Option<&Object>) -> Vec<FieldError> {
    let Some(schema) = schema(definition, new) else { return Vec::new() };
    let (new, old) = (new.to_json(), old.map(Object::to_json));
    let found = object_validation::check(schema, &new, old.as_ref());
    let mut errors = found.errors;
    let twice = |object: &Json| list_types::duplicates(schema, object);
    if old.as_ref().is_none_or(|own| twice(own).is_empty()) {
        errors.extend(twice(&new));
    }
    if !cel_rules::has_rules(schema) {
        return errors;
    }
    if found.is_blocking {
        let why = "some validation rules were not checked because the object was invalid; \
                   correct the existing errors to complete validation";
        errors.push(FieldError::invalid("<nil>", "null", why));
    } else {
        errors.extend(cel_rules::check(schema, &new, old.as_ref()));
    }
    errors
}

/// The place of a field in an object; the object itself has no name.
fn child(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

/// How messages name a place: upstream has no word for the object itself.
fn shown(path: &str) -> &str {
    if path.is_empty() { "<nil>" } else { path }
}

/// A value as messages show it.
fn quoted(value: &Json) -> String {
    value.as_str().map_or_else(|| value.to_string(), |text| format!("{text:?}"))
}

#[cfg(test)]
mod tests;
