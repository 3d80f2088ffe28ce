//! Recognizes the ConfigMaps and Secrets whose content a cluster dump omits.

use crate::api::pod_env::{EnvFromSource, REDACTED_VALUE};
use crate::api::{Container, Kind, Object, Str};

/// Marks a ConfigMap or Secret that stands for one which a cluster dump omits.
pub const PLACEHOLDER_ANNOTATION: &str = "prova/placeholder";

/// Whether an object may have further keys in the real cluster. That is still so after a patch, but not once a
/// manifest has been applied or has replaced the object.
pub(crate) fn is_placeholder(object: &Object) -> bool {
    let annotations = &object.meta().annotations;
    let managers =
        object.meta().rest.at("/metadata/managedFields").and_then(|entries| entries.as_array());
    annotations.get(PLACEHOLDER_ANNOTATION).is_some()
        && annotations.get("kubectl.kubernetes.io/last-applied-configuration").is_none()
        && !managers.into_iter().flatten().any(|entry| entry["operation"] == "Apply")
}

/// The `envFrom` sources of a container whose values are unknown. `find` looks up ConfigMaps and Secrets.
pub fn omitted_sources<'o>(
    container: &Container,
    find: &dyn Fn(Kind, &Str) -> Option<&'o Object>,
) -> Vec<EnvFromSource> {
    let is_omitted = |object: &Object| {
        let texts = object.texts();
        is_placeholder(object)
            || !texts.is_empty() && texts.iter().all(|text| text == REDACTED_VALUE)
    };
    let omitted = container.env_from.iter().filter(|from| {
        let map = from.config_map_ref.iter().map(|source| (Kind::ConfigMap, source));
        let sources = map.chain(from.secret_ref.iter().map(|source| (Kind::Secret, source)));
        sources.filter_map(|(kind, source)| find(kind, &source.name)).any(is_omitted)
    });
    omitted.cloned().collect()
}
