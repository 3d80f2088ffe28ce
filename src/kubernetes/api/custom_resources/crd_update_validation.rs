//! Validates CRD updates. Changes to names and versions are restricted because objects in etcd depend on
//! them.
//!
//! Simplified: if `status.storedVersions` is empty, the old CRD's storage version is used.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `validateCustomResourceDefinitionUpdate`, pkg/registry/customresourcedefinition/strategy.go
//! `PrepareForUpdate`.

use serde_json::Value as Json;

use crate::api::Unstructured;
use crate::api::validation::FieldError;

/// Validates the changes of an update. `crd_validation` validates the new definition itself.
pub fn validate_crd_update(new: &Unstructured, old: &Unstructured, errors: &mut Vec<FieldError>) {
    for field in ["scope", "names.kind", "group", "names.plural"] {
        let at = format!("/spec/{}", field.replace('.', "/"));
        let value = new.at(&at).and_then(Json::as_str).unwrap_or_default();
        if value != old.at(&at).and_then(Json::as_str).unwrap_or_default() {
            let path = format!("spec.{field}");
            errors.push(FieldError::invalid_text(path, value, "field is immutable"));
        }
    }
    let versions = |crd: &Unstructured| {
        crd.at("/spec/versions").and_then(Json::as_array).cloned().unwrap_or_default()
    };
    let stored = old.at("/status/storedVersions").and_then(Json::as_array).cloned();
    let stored = stored.filter(|names| !names.is_empty()).unwrap_or_else(|| {
        let storage = versions(old).into_iter().filter(|version| version["storage"] == true);
        storage.map(|version| version["name"].clone()).collect()
    });
    let current = versions(new);
    for (index, entry) in stored.iter().enumerate() {
        if current.iter().any(|version| version["name"] == *entry) {
            continue;
        }
        let name = entry.as_str().unwrap_or_default();
        let detail = format!(
            "missing from spec.versions; {name} was previously a storage version, and must remain in \
             spec.versions until a storage migration ensures no data remains persisted in {name} and \
             removes {name} from status.storedVersions"
        );
        errors.push(FieldError::invalid_text(
            format!("status.storedVersions[{index}]"),
            name,
            &detail,
        ));
    }
}
