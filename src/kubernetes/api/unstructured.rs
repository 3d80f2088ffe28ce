//! Unstructured objects, stored as raw JSON: custom resources and built-in kinds without a Rust type.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde_json::{Map, Value};

use super::custom_resources::is_defined_by_crd;
use super::gateway;
use super::kind::{CustomKind, Kind};
use super::meta::ObjectMeta;

/// An object whose fields other than metadata are stored as JSON in [`ObjectMeta::rest`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unstructured {
    /// The kind of the object.
    pub kind: Kind,
    /// The metadata, which also holds all other fields.
    pub metadata: ObjectMeta,
}

impl Hash for Unstructured {
    /// Includes the API version so that it affects state digests, even though equality ignores it. This is
    /// safe because objects are never used as map keys.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.kind, self.kind.api_version(), &self.metadata).hash(state);
    }
}

/// The names, scope and versions that a CustomResourceDefinition declares.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CrdSummary<'a> {
    group: &'a str,
    version: &'a str,
    name: &'a str,
    plural: &'a str,
    namespaced: bool,
    versions: &'a [Value],
}

impl CrdSummary<'_> {
    /// Whether this CRD defines `kind`.
    pub fn is_of(&self, kind: Kind) -> bool {
        (self.group, self.name) == (kind.group(), kind.name())
    }

    /// Returns the kind for the CRD's first version.
    pub fn kind(&self) -> Kind {
        self.kind_for_version(self.version)
    }

    /// Returns the kind for each served version.
    pub fn served(&self) -> Vec<Kind> {
        self.served_versions().map(|version| self.kind_for_version(version)).collect()
    }

    /// Whether the CRD serves an API version such as `example.com/v1`.
    pub fn serves(&self, api_version: &str) -> bool {
        let requested = api_version.split_once('/').filter(|(group, _)| *group == self.group);
        requested.is_some_and(|(_, requested)| {
            self.served_versions().any(|version| version == requested)
        })
    }

    fn served_versions(&self) -> impl Iterator<Item = &str> {
        let served = self.versions.iter().filter(|version| version["served"] == true);
        served.filter_map(|version| version["name"].as_str())
    }

    fn kind_for_version(&self, version: &str) -> Kind {
        let version = format!("{}/{version}", self.group);
        Kind::Custom(CustomKind::defined(&version, self.name, self.plural, self.namespaced))
    }
}

impl Unstructured {
    /// Parses the object as a CRD. Returns `None` for other kinds or if required fields are missing.
    pub fn definition(&self) -> Option<CrdSummary<'_>> {
        let text = |pointer: &str| self.at(pointer).and_then(Value::as_str);
        if self.kind != Kind::CustomResourceDefinition {
            return None;
        }
        let versions = self.at("/spec/versions").and_then(Value::as_array);
        Some(CrdSummary {
            group: text("/spec/group")?,
            version: text("/spec/versions/0/name").unwrap_or("v1"),
            name: text("/spec/names/kind")?,
            plural: text("/spec/names/plural")?,
            namespaced: text("/spec/scope") == Some("Namespaced"),
            versions: versions.map(Vec::as_slice).unwrap_or_default(),
        })
    }

    /// The field at a JSON pointer: `/spec/replicas`.
    pub fn at(&self, pointer: &str) -> Option<&Value> {
        self.metadata.rest.at(pointer)
    }

    /// Applies the defaults for a NetworkPolicy's `policyTypes` and an IngressClass's `parameters.scope`.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/networking/v1/defaults.go.
    pub(super) fn apply_defaults(this: &mut Arc<Self>) {
        if this.kind == Kind::NetworkPolicy && this.at("/spec/policyTypes/0").is_none() {
            let egress = this.at("/spec/egress/0").map(|_| "Egress");
            let mut spec = this.at("/spec").and_then(Value::as_object).cloned().unwrap_or_default();
            spec.insert(
                "policyTypes".to_owned(),
                std::iter::once("Ingress").chain(egress).collect(),
            );
            Arc::make_mut(this).metadata.rest.set("spec", Some(spec.into()));
        }
        let parameters = this.at("/spec/parameters").filter(|_| this.kind == Kind::IngressClass);
        if parameters.is_some_and(|params| params.is_object() && params.get("scope").is_none()) {
            let rest = &mut Arc::make_mut(this).metadata.rest;
            let mut spec = rest.get("spec").cloned().unwrap_or_default();
            spec["parameters"]["scope"] = Value::from("Cluster");
            rest.set("spec", Some(spec));
        }
    }

    /// Resets the status of a new object. For custom kinds this depends on the CRD; see
    /// [`super::custom_resources::has_status_subresource`].
    pub(super) fn prepare_for_create(&mut self) {
        if is_defined_by_crd(self.kind) {
            return;
        }
        let is_definition = self.kind == Kind::CustomResourceDefinition;
        let status = is_definition
            .then(|| established_status(self))
            .or_else(|| gateway::initial_status(self.kind));
        self.metadata.rest.set("status", status);
    }

    /// Copies the status of `from`.
    pub(super) fn take_status(&mut self, from: &Self) {
        self.metadata.rest.set("status", from.metadata.rest.get("status").cloned());
    }

    /// Whether all fields other than metadata and status are equal.
    pub(super) fn same_spec(&self, other: &Self) -> bool {
        let content = |object: &Self| -> Map<String, Value> {
            let fields = object.metadata.rest.fields();
            let fields = fields.filter(|(name, _)| *name != "metadata" && *name != "status");
            fields.map(|(name, value)| (name.clone(), value.clone())).collect()
        };
        self.metadata.rest == other.metadata.rest || content(self) == content(other)
    }
}

/// Returns the status of a CRD whose names are accepted and whose resources can be created.
///
/// Simplified: upstream's controllers set the conditions a few milliseconds later, and reject names that
/// conflict with another CRD.
/// Source: kubernetes/apiextensions-apiserver:pkg/controller/{status,establish}.
fn established_status(definition: &Unstructured) -> Value {
    let condition = |kind: &str, reason: &str, message: &str| serde_json::json!({"type": kind, "status": "True", "reason": reason, "message": message});
    serde_json::json!({
        "acceptedNames": definition.at("/spec/names"),
        "conditions": [
            condition("NamesAccepted", "NoConflicts", "no conflicts found"),
            condition("Established", "InitialNamesAccepted", "the initial names have been accepted"),
        ],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Object;
    use serde_json::json;

    #[test]
    fn crd_serves_only_versions_marked_as_served() {
        let json = json!({"metadata": {"name": "shops.example.com"}, "spec": {"group": "example.com",
            "names": {"kind": "Shop", "plural": "shops"}, "scope": "Namespaced", "versions": [
                {"name": "v1", "served": true}, {"name": "v1beta1", "served": true},
                {"name": "v1alpha1", "served": false}]}});
        let object = Object::from_json(Kind::CustomResourceDefinition, json);
        let Ok(Object::Stored(stored)) = object else { panic!("{object:?}") };
        let definition = stored.definition().expect("a definition");
        let served = definition.served();
        let versions: Vec<&str> = served.iter().map(|kind| kind.api_version()).collect();
        assert_eq!(versions, ["example.com/v1", "example.com/v1beta1"]);
        for (version, is_served) in [
            ("example.com/v1", true),
            ("example.com/v1beta1", true),
            ("example.com/v1alpha1", false),
            ("example.com/v2", false),
            ("example.org/v1", false),
            ("v1", false),
        ] {
            assert_eq!(definition.serves(version), is_served, "{version}");
        }
    }
}
