//! The values that the manifests of a run spell out. A dump keeps these, because a recording holds the manifests
//! anyway, and because an unchanged manifest would otherwise differ from the dump.

use super::redact_secrets::{SecretField, visit_secrets};
use crate::api::Object;
use crate::api::omitted_values::omitted_names;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::manifest::ManifestObject;

/// What a redacted source may have in place of a value, in order of preference.
const FILLERS: [&str; 4] = [crate::api::pod_env::REDACTED_VALUE, "_", "x", "^"];

#[derive(Clone, Debug, Default)]
pub(crate) struct ManifestValues {
    /// The namespaces and names under which each value appears.
    places: OrderedMap<String, OrderedSet<(String, String)>>,
}

impl ManifestValues {
    /// Adds the variables, probe headers and Secret data of an object that is applied in `namespace`.
    pub(crate) fn add(&mut self, item: &ManifestObject, namespace: &str) {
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

    /// What the redacted source has in place of a variable's value. No manifest has this value, or else a replay
    /// would take an omitted value for a kept one.
    pub(crate) fn filler(&self) -> &'static str {
        FILLERS.into_iter().find(|filler| !self.places.contains_key(*filler)).unwrap_or(FILLERS[0])
    }
}
