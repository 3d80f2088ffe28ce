//! The three-way merge of `kubectl apply` for arbitrary JSON. This is public API from release 0.1.0.
//!
//! The caller specifies the merge keys, whereas the rest of Prova looks them up in the API schema.

use prova_apimachinery::kubectl_rules::apply;
use prova_apimachinery::schema::Schema;
use serde_json::{Value, json};

#[doc(hidden)]
pub use crate::aliases::user_commands_three_way_merge::*;

/// The names of the fields that are merged instead of replaced.
#[derive(Clone, Copy, Debug, Default)]
pub struct MergeStrategy<'a> {
    /// Lists that are merged by item, each with its merge key.
    pub keys: &'a [(&'a str, &'a str)],
    /// Lists of primitive values that are merged as sets.
    pub sets: &'a [&'a str],
    /// Union fields (`retainKeys`), in which keys that are not applied are cleared.
    pub retained: &'a [&'a str],
}

/// Source: the `patchMergeKey` tags in kubernetes/api:*/v1/types.go and
/// kubernetes/apimachinery:pkg/apis/meta/v1/types.go.
///
/// Simplified: a field is matched by name only, regardless of its parent.
const MERGE_KEYS: [(&str, &str); 17] = [
    ("ports", "containerPort"),
    ("ports", "port"),
    ("containers", "name"),
    ("initContainers", "name"),
    ("ephemeralContainers", "name"),
    ("volumes", "name"),
    ("env", "name"),
    ("volumeMounts", "mountPath"),
    ("volumeDevices", "devicePath"),
    ("imagePullSecrets", "name"),
    ("hostAliases", "ip"),
    ("topologySpreadConstraints", "topologyKey"),
    ("ownerReferences", "uid"),
    ("secrets", "name"),
    ("resourceClaims", "name"),
    ("schedulingGates", "name"),
    ("webhooks", "name"),
];

impl MergeStrategy<'static> {
    /// The strategy for built-in kinds.
    pub const TYPED: Self = MergeStrategy {
        keys: &MERGE_KEYS,
        sets: &["finalizers"],
        retained: &["strategy", "volumes", "resourceClaims"],
    };

    /// The strategy for custom resources, whose lists have no known merge keys and are replaced.
    pub const CUSTOM: Self = MergeStrategy { keys: &[], sets: &[], retained: &[] };
}

impl MergeStrategy<'_> {
    /// Merges `desired` into `live` and removes the fields that are in `last` but not in `desired`. A null
    /// value deletes its field. Values that cannot be merged are replaced by `desired`.
    pub fn merged(&self, live: &Value, last: &Value, desired: &Value) -> Value {
        // Nest the values under `root`, so that a top-level `metadata` field gets no special treatment.
        let [live, last, manifest] = [live, last, desired].map(|value| json!({"root": value}));
        let mut schema = json!({});
        for value in [&live, &last, &manifest] {
            self.extend_schema(&mut schema, "", value);
        }
        let is_strategic =
            !(self.keys.is_empty() && self.sets.is_empty() && self.retained.is_empty());
        let schema = is_strategic.then(|| Schema::custom(Some(&schema)));
        apply::merge(schema.as_ref(), &last, &manifest, &live)
            .or_else(|_| apply::merge(None, &last, &manifest, &live))
            .map_or_else(|_| desired.clone(), |mut merged| merged["root"].take())
    }

    /// Adds the field `name` and all of its nested fields to the schema, with their patch strategies.
    fn extend_schema(&self, schema: &mut Value, name: &str, value: &Value) {
        for (name, value) in value.as_object().into_iter().flatten() {
            self.extend_schema(&mut schema["properties"][name], name, value);
        }
        for item in value.as_array().into_iter().flatten() {
            self.extend_schema(&mut schema["items"], "", item);
        }
        let mut keys = self.keys.iter().filter(|(list, _)| *list == name).map(|(_, key)| *key);
        if let Some(key) = keys.find(|key| value[0].get(key).is_some()) {
            schema["x-kubernetes-patch-merge-key"] = key.into();
        }
        let is_keyed = schema.get("x-kubernetes-patch-merge-key").is_some();
        let merge = if is_keyed || self.sets.contains(&name) { "merge" } else { "" };
        let retain = if self.retained.contains(&name) { "retainKeys" } else { "" };
        schema["x-kubernetes-patch-strategy"] = format!("{merge},{retain}").into();
    }
}
