//! An unstructured object, stored as written: a custom resource, or a kind that no component acts
//! on yet.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde_json::{Map, Value};

use super::custom_resources::is_defined;
use super::gateway;
use super::kind::{CustomKind, Kind};
use super::meta::ObjectMeta;

/// An object whose fields, but for its metadata, rest in [`ObjectMeta::rest`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stored {
    /// Its kind.
    pub kind: Kind,
    /// Its metadata, and everything else.
    pub metadata: ObjectMeta,
}

impl Hash for Stored {
    /// Finer than equality, for which the version that an object was written in does not matter: the
    /// digest sees it, too. No map has objects as keys.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.kind, self.kind.api_version(), &self.metadata).hash(state);
    }
}

/// What a CustomResourceDefinition says of the kind that it brings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Definition<'a> {
    group: &'a str,
    version: &'a str,
    name: &'a str,
    plural: &'a str,
    namespaced: bool,
    versions: &'a [Value],
}

impl Definition<'_> {
    /// Whether `kind` is the one that it defines.
    #[must_use]
    pub fn is_of(&self, kind: Kind) -> bool {
        (self.group, self.name) == (kind.group(), kind.name())
    }

    /// The kind in the first version.
    #[must_use]
    pub fn kind(&self) -> Kind {
        self.kind_in(self.version)
    }

    /// The kind in each version that is served.
    #[must_use]
    pub fn served(&self) -> Vec<Kind> {
        self.served_versions().map(|version| self.kind_in(version)).collect()
    }

    /// Whether the server knows the kind in this version: `example.com/v1`.
    #[must_use]
    pub fn serves(&self, api_version: &str) -> bool {
        let asked = api_version.split_once('/').filter(|(group, _)| *group == self.group);
        asked.is_some_and(|(_, asked)| self.served_versions().any(|version| version == asked))
    }

    fn served_versions(&self) -> impl Iterator<Item = &str> {
        let served = self.versions.iter().filter(|own| own["served"] == true);
        served.filter_map(|own| own["name"].as_str())
    }

    fn kind_in(&self, version: &str) -> Kind {
        let version = format!("{}/{version}", self.group);
        Kind::Custom(CustomKind::defined(&version, self.name, self.plural, self.namespaced))
    }
}

impl Stored {
    /// What it defines, if it is a CustomResourceDefinition and says enough.
    #[must_use]
    pub fn definition(&self) -> Option<Definition<'_>> {
        let text = |pointer: &str| self.at(pointer).and_then(Value::as_str);
        if self.kind != Kind::CustomResourceDefinition {
            return None;
        }
        let versions = self.at("/spec/versions").and_then(Value::as_array);
        Some(Definition {
            group: text("/spec/group")?,
            version: text("/spec/versions/0/name").unwrap_or("v1"),
            name: text("/spec/names/kind")?,
            plural: text("/spec/names/plural")?,
            namespaced: text("/spec/scope") == Some("Namespaced"),
            versions: versions.map(Vec::as_slice).unwrap_or_default(),
        })
    }

    /// The field at a JSON pointer: `/spec/replicas`.
    #[must_use]
    pub fn at(&self, pointer: &str) -> Option<&Value> {
        self.metadata.rest.at(pointer)
    }

    /// Fills in what nobody stated: what an IngressClass gives to its controller lies in no namespace.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/networking/v1/defaults.go `SetDefaults_IngressClass`.
    pub(super) fn complete(this: &mut Arc<Self>) {
        let parameters = this.at("/spec/parameters").filter(|_| this.kind == Kind::IngressClass);
        if parameters.is_some_and(|own| own.is_object() && own.get("scope").is_none()) {
            let rest = &mut Arc::make_mut(this).metadata.rest;
            let mut spec = rest.get("spec").cloned().unwrap_or_default();
            spec["parameters"]["scope"] = Value::from("Cluster");
            rest.set("spec", Some(spec));
        }
    }

    /// A new object has no status but the one that the server gives it. Whether that holds for a custom one
    /// its definition says, see [`super::custom_resources::has_status`].
    pub(super) fn prepare_for_create(&mut self) {
        if is_defined(self.kind) {
            return;
        }
        let is_definition = self.kind == Kind::CustomResourceDefinition;
        let status = is_definition.then(|| established(self)).or_else(|| gateway::first(self.kind));
        self.metadata.rest.set("status", status);
    }

    /// Takes over the status of `from`, and nothing else.
    pub(super) fn take_status(&mut self, from: &Self) {
        self.metadata.rest.set("status", from.metadata.rest.get("status").cloned());
    }

    /// Whether the wanted states are the same: everything but metadata and status.
    pub(super) fn same_spec(&self, other: &Self) -> bool {
        let wanted = |it: &Self| -> Map<String, Value> {
            let fields = it.metadata.rest.fields();
            let fields = fields.filter(|(name, _)| *name != "metadata" && *name != "status");
            fields.map(|(name, value)| (name.clone(), value.clone())).collect()
        };
        self.metadata.rest == other.metadata.rest || wanted(self) == wanted(other)
    }
}

/// The status of a definition whose names are taken: its resources can be made from now on.
///
/// Simplified: upstream's controllers set the conditions some milliseconds later, and refuse names
/// that another definition has.
/// Source: kubernetes/apiextensions-apiserver:pkg/controller/{status,establish}.
fn established(definition: &Stored) -> Value {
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
    fn a_definition_serves_some_of_its_versions() {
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
