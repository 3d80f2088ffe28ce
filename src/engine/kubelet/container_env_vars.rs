//! Resolves a container's environment variables once, when the container is created.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `makeEnvironmentVariables`.

use std::sync::Arc;

use crate::api::pod_env::KeySelector;
use crate::api::{Container, Kind, Str};
use crate::client::Told;
use crate::wire::Cx;
use crate::wire::cri::ContainerIndex;

use super::config_data_cache::{Obstacle, View, has_text};
use super::pod_worker_context::Hub;
use super::pod_worker_state::{Step, Worker};
use super::run_as_non_root;

/// Looks whether everything is there that a container's environment is made of, in the order in
/// which the kubelet puts it together.
///
/// Errors: the first thing that is in the way.
fn check(view: View<'_>, container: &Container) -> Result<(), Obstacle> {
    for from in &container.env_from {
        if let Some(map) = &from.config_map_ref {
            view.object((Kind::ConfigMap, &map.name), map.optional)?;
        }
        if let Some(secret) = &from.secret_ref {
            view.object((Kind::Secret, &secret.name), secret.optional)?;
        }
    }
    for from in container.env.iter().filter_map(|own| own.value_from.as_ref()) {
        if let Some(key) = &from.config_map_key_ref {
            check_key(view, Kind::ConfigMap, key)?;
        }
        if let Some(key) = &from.secret_key_ref {
            check_key(view, Kind::Secret, key)?;
        }
    }
    Ok(())
}

fn check_key(view: View<'_>, kind: Kind, from: &KeySelector) -> Result<(), Obstacle> {
    let KeySelector { name, key, optional } = from;
    let Some(object) = view.object((kind, name), *optional)? else { return Ok(()) };
    if has_text(object, key) || *optional == Some(true) {
        return Ok(());
    }
    let (kind, namespace) = (kind.name(), view.namespace);
    Err(Obstacle::Wrong(format!("couldn't find key {key} in {kind} {namespace}/{name}")))
}

impl Hub {
    /// The image is there: what is the container's environment?
    pub(super) fn configure(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        index: ContainerIndex,
    ) {
        let reads = index.of(&worker.pod.spec).is_some_and(Container::reads_sources);
        if !reads && run_as_non_root::check(&self.config.catalog, &worker.pod, index).is_ok() {
            return self.create(cx, worker, (index, None));
        }
        worker.extra_mut().asked_at = cx.now();
        self.go_on_configuring(cx, worker, index);
    }

    /// Reads what is still unread of a container's environment, then makes the container.
    pub(super) fn go_on_configuring(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        index: ContainerIndex,
    ) {
        let since = worker.extra_mut().asked_at;
        let pod = worker.pod.clone();
        let Some(container) = index.of(&pod.spec) else { return };
        loop {
            let view = View { sources: &self.sources, namespace: &pod.metadata.namespace, since };
            let user = || {
                run_as_non_root::check(&self.config.catalog, &pod, index).map_err(Obstacle::Wrong)
            };
            match check(view, container).and_then(|()| user()) {
                Ok(()) => {
                    let find = |kind, name: &Str| view.object((kind, name), Some(true)).ok()?;
                    let given = Some(Arc::new(container.with_values(&find)));
                    return self.create(cx, worker, (index, given));
                }
                Err(Obstacle::Unread(source)) => {
                    if self.read_source(cx, worker.uid(), source) {
                        worker.step = Step::Configure(index);
                        return;
                    }
                }
                Err(Obstacle::Wrong(why)) => {
                    self.tell(cx, &pod, Told::warning("Failed", format!("Error: {why}")));
                    let retry = cx.now() + self.back_off_period(cx);
                    let why = ("CreateContainerConfigError", why);
                    return self.hold_container(cx, worker, (index, retry), why);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::config_data_cache::{Known, Source, Sources};
    use super::*;
    use crate::api::{ConfigMap, Labels, ObjectKey, Uid};
    use crate::kernel::SimTime;

    fn container(json: serde_json::Value) -> Container {
        serde_json::from_value(json).expect("a container")
    }

    /// What keeps `container` from starting when only ConfigMap `c` with key `a` is there.
    fn obstacle(container: &Container) -> Option<String> {
        let namespace = Str::from("default");
        let mut sources = Sources::default();
        let (since, pod) = (SimTime::from_secs(1), Uid::default());
        loop {
            let view = View { sources: &sources, namespace: &namespace, since };
            match check(view, container) {
                Ok(()) => return None,
                Err(Obstacle::Wrong(why)) => return Some(why),
                Err(Obstacle::Unread(source)) => {
                    let there = source
                        == Source { kind: Kind::ConfigMap, key: ObjectKey::new("default", "c") };
                    let data = Labels::default().with("a", "1");
                    let map = ConfigMap { data, ..ConfigMap::default() };
                    let known = if there { Known::Object(map.into()) } else { Known::Absent };
                    sources.learn(source, Some(known), (pod, since));
                }
            }
        }
    }

    #[test]
    fn a_missing_object_or_key_is_told_as_upstream_words_it() {
        let from = |kind: &str, name: &str, key: &str| {
            let source = serde_json::json!({ kind: {"name": name, "key": key} });
            container(serde_json::json!({"env": [{"name": "X", "valueFrom": source}]}))
        };
        let rows = [
            (from("configMapKeyRef", "c", "a"), None),
            (from("configMapKeyRef", "c", "b"), Some("couldn't find key b in ConfigMap default/c")),
            (from("configMapKeyRef", "d", "a"), Some("configmap \"d\" not found")),
            (from("secretKeyRef", "c", "a"), Some("secret \"c\" not found")),
        ];
        for (container, why) in rows {
            assert_eq!(obstacle(&container).as_deref(), why);
        }
    }

    #[test]
    fn what_is_optional_may_be_missing() {
        let all = container(serde_json::json!({
            "envFrom": [{"secretRef": {"name": "s", "optional": true}}],
            "env": [
                {"name": "X", "valueFrom": {"configMapKeyRef": {"name": "c", "key": "b", "optional": true}}},
                {"name": "Y", "valueFrom": {"configMapKeyRef": {"name": "d", "key": "b", "optional": true}}},
            ],
        }));
        assert_eq!(obstacle(&all), None);
        let needed = container(serde_json::json!({"envFrom": [{"secretRef": {"name": "s"}}]}));
        assert_eq!(obstacle(&needed).as_deref(), Some("secret \"s\" not found"));
    }
}
