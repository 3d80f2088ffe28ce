//! Containers that a cluster dump shows as ready. That outweighs what is guessed from an image or a command, for
//! their restarts and for identical replicas too: the guess cannot know their configuration.

use std::sync::Arc;

use crate::api::{Container, Kind, Pod, Str, Uid};
use crate::kernel::OrderedMap;
use crate::wire::cri::ContainerIndex;

use crate::programs::{Catalog, shell};

/// The ready containers of a dump, by the UID of their controller, or of their pod, and by name.
#[derive(Clone, Debug, Default)]
pub(crate) struct Proven(Arc<OrderedMap<(Uid, Str), Example>>);

/// A ready pod, and the place of the container in it.
type Example = (Arc<Pod>, usize);

fn owner(pod: &Pod) -> Uid {
    let controller = pod.metadata.controller().filter(|own| own.kind != Kind::Node);
    controller.map_or(pod.metadata.uid, |own| own.uid)
}

fn containers(pod: &Pod) -> impl Iterator<Item = &Container> {
    pod.spec.init_containers.iter().chain(&*pod.spec.containers)
}

/// Whether the image or the command suggests that a container fails, even with every Service there.
pub(super) fn is_guessed_to_fail(catalog: &Catalog, pod: &Pod, index: ContainerIndex) -> bool {
    let course = shell::course(catalog, (&pod.spec, index), &pod.metadata, &|_| Some(true));
    course.is_some_and(|course| matches!(course.end, shell::End::Exits(_, code) if code != 0))
}

/// Whether `new` has every variable of `old`. The kubelet has resolved those of `new` that refer to objects.
fn has_variables_of(new: &Container, old: &Container) -> bool {
    old.env.iter().all(|was| {
        let found = new.env.iter().find(|own| own.name == was.name);
        found.is_some_and(|own| was.value_from.is_some() || own.value == was.value)
    })
}

impl Proven {
    /// The containers of these pods that run and are ready.
    pub(crate) fn of<'p>(pods: impl Iterator<Item = &'p Arc<Pod>>) -> Proven {
        let mut all = OrderedMap::new();
        for pod in pods.filter(|pod| pod.is_ready()) {
            for (place, container) in containers(pod).enumerate() {
                let is_init = place < pod.spec.init_containers.len();
                if !is_init || container.restart_policy.is_some() {
                    all.insert((owner(pod), container.name.clone()), (pod.clone(), place));
                }
            }
        }
        Proven(Arc::new(all))
    }

    /// Whether a container is the same as one that was ready, in all that its start, probes and memory depend on.
    pub(super) fn has(&self, pod: &Pod, index: ContainerIndex) -> bool {
        let Some(new) = index.of(&pod.spec).filter(|_| !self.0.is_empty()) else { return false };
        let known = self.0.get(&(owner(pod), new.name.clone()));
        known.and_then(|(pod, place)| containers(pod).nth(*place)).is_some_and(|old| {
            (&old.image, &old.command, &old.args) == (&new.image, &new.command, &new.args)
                && (&old.ports, &old.resources.limits) == (&new.ports, &new.resources.limits)
                && has_variables_of(new, old)
                && old.startup_probe == new.startup_probe
                && old.readiness_probe == new.readiness_probe
                && old.liveness_probe == new.liveness_probe
        })
    }
}
