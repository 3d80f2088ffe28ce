//! Resolves a container's environment variables once, when the container is created.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `makeEnvironmentVariables`.

use std::sync::Arc;

use crate::api::omitted_values::omitted_sources;
use crate::api::pod_env::KeySelector;
use crate::api::{Container, Kind, Str};
use crate::client::EventDetails;
use crate::wire::Cx;
use crate::wire::cri::ContainerIndex;

use super::run_as_non_root;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::{PodWorker, SyncStep};
use crate::kubelet::volumes::config_data_cache::{
    ConfigCacheView, ConfigLookupError, has_text_key,
};

/// Checks that all sources of a container's environment exist, in the kubelet's resolution order.
///
/// Errors: a referenced ConfigMap or Secret is missing or has not been fetched yet.
fn check_env_sources(
    view: ConfigCacheView<'_>,
    container: &Container,
) -> Result<(), ConfigLookupError> {
    for from in &container.env_from {
        if let Some(map) = &from.config_map_ref {
            view.get_object((Kind::ConfigMap, &map.name), map.optional)?;
        }
        if let Some(secret) = &from.secret_ref {
            view.get_object((Kind::Secret, &secret.name), secret.optional)?;
        }
    }
    for from in container.env.iter().filter_map(|var| var.value_from.as_ref()) {
        if let Some(key) = &from.config_map_key_ref {
            check_env_key_exists(view, Kind::ConfigMap, key)?;
        }
        if let Some(key) = &from.secret_key_ref {
            check_env_key_exists(view, Kind::Secret, key)?;
        }
    }
    Ok(())
}

fn check_env_key_exists(
    view: ConfigCacheView<'_>,
    kind: Kind,
    from: &KeySelector,
) -> Result<(), ConfigLookupError> {
    let KeySelector { name, key, optional } = from;
    let Some(object) = view.get_object((kind, name), *optional)? else { return Ok(()) };
    if has_text_key(object, key) || *optional == Some(true) {
        return Ok(());
    }
    let (kind, namespace) = (kind.name(), view.namespace);
    Err(ConfigLookupError::Failed(format!("couldn't find key {key} in {kind} {namespace}/{name}")))
}

impl WorkerContext {
    /// Resolves the container's environment once its image is present.
    pub(crate) fn configure_container(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        index: ContainerIndex,
    ) {
        let reads = index.of(&worker.pod.spec).is_some_and(Container::reads_sources);
        if !reads
            && run_as_non_root::verify_run_as_non_root(&self.config.catalog, &worker.pod, index)
                .is_ok()
        {
            return self.create_container(cx, worker, (index, None));
        }
        worker.extra_mut().read_since = cx.now();
        self.continue_configuring(cx, worker, index);
    }

    /// Reads the remaining environment sources, then creates the container.
    pub(crate) fn continue_configuring(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        index: ContainerIndex,
    ) {
        let since = worker.extra_mut().read_since;
        let pod = worker.pod.clone();
        let Some(container) = index.of(&pod.spec) else { return };
        loop {
            let view = ConfigCacheView {
                sources: &self.sources,
                namespace: &pod.metadata.namespace,
                since,
            };
            let user = || {
                run_as_non_root::verify_run_as_non_root(&self.config.catalog, &pod, index)
                    .map_err(ConfigLookupError::Failed)
            };
            match check_env_sources(view, container).and_then(|()| user()) {
                Ok(()) => {
                    let find = |kind, name: &Str| view.get_object((kind, name), Some(true)).ok()?;
                    let env_from = omitted_sources(container, &find);
                    let resolved =
                        Some(Arc::new(Container { env_from, ..container.with_values(&find) }));
                    return self.create_container(cx, worker, (index, resolved));
                }
                Err(ConfigLookupError::Unread(source)) => {
                    if self.fetch_config_object(cx, worker.uid(), source) {
                        worker.step = SyncStep::Configure(index);
                        return;
                    }
                }
                Err(ConfigLookupError::Failed(message)) => {
                    self.record_event(
                        cx,
                        &pod,
                        EventDetails::warning("Failed", format!("Error: {message}")),
                    );
                    let retry = cx.now() + self.back_off_period(cx);
                    let reason = "CreateContainerConfigError";
                    return self.delay_container_start(cx, worker, index, retry, reason, message);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{ConfigMap, Labels, ObjectKey, Uid};
    use crate::kernel::SimTime;
    use crate::kubelet::volumes::config_data_cache::{CachedObject, ConfigCache, ConfigRef};

    fn container_from_json(json: serde_json::Value) -> Container {
        serde_json::from_value(json).expect("a container")
    }

    /// Returns the error from resolving the environment of `container`, when the only existing object is a
    /// ConfigMap `c` with the key `a`.
    fn env_error(container: &Container) -> Option<String> {
        let namespace = Str::from("default");
        let mut sources = ConfigCache::default();
        let (since, pod) = (SimTime::from_secs(1), Uid::default());
        loop {
            let view = ConfigCacheView { sources: &sources, namespace: &namespace, since };
            match check_env_sources(view, container) {
                Ok(()) => return None,
                Err(ConfigLookupError::Failed(message)) => return Some(message),
                Err(ConfigLookupError::Unread(source)) => {
                    let exists = source
                        == ConfigRef { kind: Kind::ConfigMap, key: ObjectKey::new("default", "c") };
                    let data = Labels::default().with("a", "1");
                    let map = ConfigMap { data, ..ConfigMap::default() };
                    let cached = if exists {
                        CachedObject::Object(map.into())
                    } else {
                        CachedObject::Absent
                    };
                    sources.record_read(source, Some(cached), (pod, since));
                }
            }
        }
    }

    #[test]
    fn missing_object_or_key_gives_the_upstream_message() {
        let from = |kind: &str, name: &str, key: &str| {
            let source = serde_json::json!({ kind: {"name": name, "key": key} });
            container_from_json(serde_json::json!({"env": [{"name": "X", "valueFrom": source}]}))
        };
        let rows = [
            (from("configMapKeyRef", "c", "a"), None),
            (from("configMapKeyRef", "c", "b"), Some("couldn't find key b in ConfigMap default/c")),
            (from("configMapKeyRef", "d", "a"), Some("configmap \"d\" not found")),
            (from("secretKeyRef", "c", "a"), Some("secret \"c\" not found")),
        ];
        for (container, message) in rows {
            assert_eq!(env_error(&container).as_deref(), message);
        }
    }

    #[test]
    fn optional_references_may_be_missing() {
        let all = container_from_json(serde_json::json!({
            "envFrom": [{"secretRef": {"name": "s", "optional": true}}],
            "env": [
                {"name": "X", "valueFrom": {"configMapKeyRef": {"name": "c", "key": "b", "optional": true}}},
                {"name": "Y", "valueFrom": {"configMapKeyRef": {"name": "d", "key": "b", "optional": true}}},
            ],
        }));
        assert_eq!(env_error(&all), None);
        let needed =
            container_from_json(serde_json::json!({"envFrom": [{"secretRef": {"name": "s"}}]}));
        assert_eq!(env_error(&needed).as_deref(), Some("secret \"s\" not found"));
    }
}
