//! Validates updates of a CustomResourceDefinition: etcd stores its objects by its names and
//! versions, which restricts changes to them.
//!
//! Simplified: where `status.storedVersions` is empty, the storage version of the old definition counts.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `validateCustomResourceDefinitionUpdate`, pkg/registry/customresourcedefinition/strategy.go
//! `PrepareForUpdate`.

use serde_json::Value as Json;

use crate::api::Stored;
use crate::api::validation::FieldError;

/// Checks what an update changes. Whether the new definition is right by itself, `definition` checks.
pub fn check(new: &Stored, old: &Stored, errors: &mut Vec<FieldError>) {
    for field in ["scope", "names.kind", "group", "names.plural"] {
        let at = format!("/spec/{}", field.replace('.', "/"));
        let own = new.at(&at).and_then(Json::as_str).unwrap_or_default();
        if own != old.at(&at).and_then(Json::as_str).unwrap_or_default() {
            let path = format!("spec.{field}");
            errors.push(FieldError::invalid_text(path, own, "field is immutable"));
        }
    }
    let all =
        |of: &Stored| of.at("/spec/versions").and_then(Json::as_array).cloned().unwrap_or_default();
    let stored = old.at("/status/storedVersions").and_then(Json::as_array).cloned();
    let stored = stored.filter(|own| !own.is_empty()).unwrap_or_else(|| {
        let last = all(old).into_iter().filter(|own| own["storage"] == true);
        last.map(|own| own["name"].clone()).collect()
    });
    let now = all(new);
    for (place, own) in stored.iter().enumerate() {
        if now.iter().any(|version| version["name"] == *own) {
            continue;
        }
        let name = own.as_str().unwrap_or_default();
        let why = format!(
            "missing from spec.versions; {name} was previously a storage version, and must remain in \
             spec.versions until a storage migration ensures no data remains persisted in {name} and \
             removes {name} from status.storedVersions"
        );
        errors.push(FieldError::invalid_text(
            format!("status.storedVersions[{place}]"),
            name,
            &why,
        ));
    }
}
