//! Tracks the containers that a cluster dump shows as ready. This readiness overrides the behavior inferred
//! from the image or command, because that inference ignores the container's configuration. It also applies
//! after restarts and to identical replicas.

use std::sync::Arc;

use crate::api::{Container, Kind, Pod, Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::wire::cri::ContainerIndex;

use crate::images::{Catalog, commands};

#[derive(Clone, Debug, Default)]
pub struct KnownHealthyContainers {
    /// The ready containers of a dump, keyed by controller (or pod) UID and container name.
    ready: Arc<OrderedMap<(Uid, Str), ReadyContainer>>,
    /// The name and image of each container that admission injects. Such a container is assumed to be healthy
    /// in every pod.
    injected: Arc<OrderedSet<(Str, Str)>>,
}

/// A ready pod and the index of the container.
type ReadyContainer = (Arc<Pod>, usize);

fn owner_uid(pod: &Pod) -> Uid {
    let controller = pod.metadata.controller().filter(|reference| reference.kind != Kind::Node);
    controller.map_or(pod.metadata.uid, |reference| reference.uid)
}

fn containers(pod: &Pod) -> impl Iterator<Item = &Container> {
    pod.spec.init_containers.iter().chain(&*pod.spec.containers)
}

/// Whether the image or command suggests that the container fails even if all Services are reachable.
pub(super) fn is_predicted_to_fail(catalog: &Catalog, pod: &Pod, index: ContainerIndex) -> bool {
    let behavior =
        commands::predict_behavior(catalog, (&pod.spec, index), &pod.metadata, &|_| Some(true));
    behavior.is_some_and(
        |behavior| matches!(behavior.end, commands::ProcessEnd::Exits(_, code) if code != 0),
    )
}

/// Whether `new` has every environment variable of `old`. References in `new` are already resolved.
fn includes_env_vars(new: &Container, old: &Container) -> bool {
    old.env.iter().all(|before| {
        let found = new.env.iter().find(|var| var.name == before.name);
        found.is_some_and(|var| before.value_from.is_some() || var.value == before.value)
    })
}

impl KnownHealthyContainers {
    /// Collects the running, ready containers of these pods.
    pub fn from_pods<'p>(
        pods: impl Iterator<Item = &'p Arc<Pod>>,
        injected: OrderedSet<(Str, Str)>,
    ) -> KnownHealthyContainers {
        let mut ready = OrderedMap::new();
        for pod in pods.filter(|pod| pod.is_ready()) {
            for (position, container) in containers(pod).enumerate() {
                let is_init = position < pod.spec.init_containers.len();
                if !is_init || container.restart_policy.is_some() {
                    ready.insert((owner_uid(pod), container.name.clone()), (pod.clone(), position));
                }
            }
        }
        KnownHealthyContainers { ready: Arc::new(ready), injected: Arc::new(injected) }
    }

    pub(super) fn is_injected(&self, pod: &Pod, index: ContainerIndex) -> bool {
        let container = index.of(&pod.spec).filter(|_| !self.injected.is_empty());
        container.is_some_and(|new| self.injected.contains(&(new.name.clone(), new.image.clone())))
    }

    /// Returns whether a container matches one that was ready in the cluster dump, comparing all fields that
    /// affect startup, probes and memory usage.
    pub(super) fn contains(&self, pod: &Pod, index: ContainerIndex) -> bool {
        let Some(new) = index.of(&pod.spec).filter(|_| !self.ready.is_empty()) else {
            return false;
        };
        if self.is_injected(pod, index) {
            return !index.is_init(&pod.spec) || new.restart_policy.is_some();
        }
        let ready = self.ready.get(&(owner_uid(pod), new.name.clone()));
        ready.and_then(|(pod, position)| containers(pod).nth(*position)).is_some_and(|old| {
            (&old.image, &old.command, &old.args) == (&new.image, &new.command, &new.args)
                && (&old.ports, &old.resources.limits) == (&new.ports, &new.resources.limits)
                && includes_env_vars(new, old)
                && old.startup_probe == new.startup_probe
                && old.readiness_probe == new.readiness_probe
                && old.liveness_probe == new.liveness_probe
        })
    }
}
