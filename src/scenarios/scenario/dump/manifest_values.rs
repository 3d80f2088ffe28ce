//! The values that the manifests of a run spell out. A dump keeps these, because a recording holds the manifests
//! anyway, and because an unchanged manifest would otherwise differ from the dump.

use prova_apimachinery::kubectl_rules::manifest::last_applied_text;
use serde_json::Value;

use super::redact_secrets::{SecretField, visit_secrets};
use crate::api::omitted_values::{mark_values, omitted_names};
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::{Kind, Object, ObjectKey, Uid};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::manifest::ManifestObject;

/// What a redacted source may have in place of a value, in order of preference.
const FILLERS: [&str; 4] = [crate::api::pod_env::REDACTED_VALUE, "_", "x", "^"];

/// The kinds that name their pods after a hash of the template.
const HASHED_KINDS: [Kind; 3] = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];

/// Owner references are followed through at most a pod, its ReplicaSet and its Deployment, because they may form
/// a cycle.
const MAX_OWNER_CHAIN: usize = 3;

#[derive(Clone, Debug, Default)]
pub(crate) struct ManifestValues {
    /// The namespaces and names under which each value appears.
    places: OrderedMap<String, OrderedSet<(String, String)>>,
    /// The objects that the manifests define.
    defined: OrderedSet<(Kind, ObjectKey)>,
}

impl ManifestValues {
    /// Adds the variables, probe headers and Secret data of an object that is applied in `namespace`.
    pub(crate) fn add(&mut self, item: &ManifestObject, namespace: &str) {
        let key = ObjectKey::new(namespace, item.object.meta().name.clone());
        self.defined.insert((item.object.kind(), key));
        // A manifest that was exported from a cluster is itself redacted.
        if !omitted_names(&item.object).is_empty() {
            return;
        }
        let mut insert = |name: &str, value: &str| {
            let places = self.places.entry(value.to_owned()).or_default();
            places.insert((namespace.to_owned(), name.to_owned()));
        };
        visit_secrets(&mut item.node.clone(), None, &mut |field: SecretField<'_>, node| {
            node.text().into_iter().for_each(|value| insert(field.name, value));
        });
        // The API server stores `stringData` as `data`.
        let mut stored = item.object.clone();
        stored.complete();
        if let Object::Secret(secret) = stored {
            secret.data.iter().for_each(|(key, value)| insert(key, value));
        }
    }

    pub(super) fn contains(&self, field: SecretField<'_>, value: &str) -> bool {
        self.places.get(value).is_some_and(|places| {
            places.contains(&(field.namespace.to_owned(), field.name.to_owned()))
        })
    }

    /// Reading the dump keeps a manifest's value wherever it appears in the namespace. This omits it from each
    /// Deployment, StatefulSet and DaemonSet that no manifest defines, and from the objects that those own.
    /// Otherwise the manifest of one workload would change the template hash of another, and with it the pod
    /// names in stored sessions.
    pub(super) fn omit_in_other_workloads(&self, objects: &mut [Object]) {
        let namespaces: OrderedSet<&str> =
            self.places.values().flatten().map(|(namespace, _)| namespace.as_str()).collect();
        let is_other = |workload: &Object| {
            namespaces.contains(workload.meta().namespace.as_str())
                && !self.defined.contains(&(workload.kind(), workload.key()))
        };
        if !namespaces.is_empty() {
            omit_in_workloads(objects, &is_other, &|value| self.places.contains_key(value));
        }
    }

    /// What the redacted source has in place of a variable's value. No manifest has this value, or else a replay
    /// would take an omitted value for a kept one.
    pub(crate) fn filler(&self) -> &'static str {
        FILLERS.into_iter().find(|filler| !self.places.contains_key(*filler)).unwrap_or(FILLERS[0])
    }
}

/// Omits values from the selected Deployments, StatefulSets and DaemonSets, and from the objects that those own.
pub fn omit_in_workloads(
    objects: &mut [Object],
    is_selected: &dyn Fn(&Object) -> bool,
    is_omitted: &dyn Fn(&str) -> bool,
) {
    let owners = objects.iter().filter(|object| object.template().is_some());
    let by_uid: OrderedMap<Uid, Object> =
        owners.map(|object| (object.meta().uid, object.clone())).collect();
    for object in objects {
        let workload = std::iter::successors(Some(&*object), |owned| {
            by_uid.get(&owned.meta().controller()?.uid)
        })
        .take(MAX_OWNER_CHAIN)
        .find(|owner| HASHED_KINDS.contains(&owner.kind()));
        if workload.is_some_and(is_selected) {
            mark_object(object, &|_, value| !value.is_empty() && is_omitted(value));
        }
    }
}

/// Replaces a value with the marker for omitted values if `is_omitted` returns true for its name and text.
pub(crate) fn mark_object(object: &mut Object, is_omitted: &dyn Fn(&str, &str) -> bool) {
    let mut json = object.to_json();
    if !mark_values(&mut json, is_omitted) {
        return;
    }
    // An apply sends the content of this annotation.
    let annotations = json.pointer_mut("/metadata/annotations");
    if let Some(text) = annotations.and_then(|all| all.get_mut(ANNOTATION_LAST_APPLIED.as_str()))
        && let Ok(mut applied) = serde_json::from_str::<Value>(text.as_str().unwrap_or_default())
    {
        mark_values(&mut applied, is_omitted);
        *text = last_applied_text(&applied).into();
    }
    if let Ok(marked) = Object::from_json(object.kind(), json) {
        *object = marked;
    }
}
