//! Infers from the running pods of a cluster dump that an image's registry exists, and that the image
//! supports the operating system of the pod's node.

use crate::api::{Labels, Node, Object, Pod, PodPhase, Resource as _, Str};
use crate::images::reference::{
    PullError, PullErrorKind, WRONG_PLATFORM, nonexistent_image_error, permanent_pull_error,
};
use crate::kernel::{OrderedMap, OrderedSet};

#[derive(Debug, Default)]
pub struct DumpedImages {
    registries: OrderedSet<String>,
    /// Each image in the dump, paired with whether it ran on Windows.
    platforms: OrderedSet<(Str, bool)>,
    /// For each image whose pull was failing in the dump, the status message of a container waiting for it.
    pull_messages: OrderedMap<Str, Str>,
    /// Whether the scenario declares a private mirror, from which nodes can pull images that no public
    /// registry has.
    has_private_mirror: bool,
}

pub(super) fn is_windows(node_labels: &Labels) -> bool {
    node_labels.get("kubernetes.io/os").is_some_and(|name| name == "windows")
}

fn registry(image: &str) -> &str {
    image.split('/').next().unwrap_or(image)
}

impl DumpedImages {
    pub fn from_objects(objects: &[Object], has_private_mirror: bool) -> DumpedImages {
        let nodes = objects.iter().filter_map(Node::of).map(|node| &node.metadata);
        let windows: OrderedSet<&Str> =
            nodes.filter(|meta| is_windows(&meta.labels)).map(|meta| &meta.name).collect();
        let mut images = DumpedImages { has_private_mirror, ..DumpedImages::default() };
        let pods = objects.iter().filter_map(Pod::of);
        for pod in
            pods.filter(|pod| matches!(pod.status.phase, PodPhase::Running | PodPhase::Succeeded))
        {
            let is_on_windows = windows.contains(&&pod.spec.node_name);
            for container in pod.spec.init_containers.iter().chain(&*pod.spec.containers) {
                if images.platforms.insert((container.image.clone(), is_on_windows)) {
                    images.registries.insert(registry(&container.image).to_owned());
                }
            }
        }
        for pod in objects.iter().filter_map(Pod::of) {
            for status in
                pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses)
            {
                let mut containers = pod.spec.init_containers.iter().chain(&*pod.spec.containers);
                let waiting = status.state.waiting.as_ref().filter(|waiting| {
                    ["ErrImagePull", "ImagePullBackOff"].contains(&waiting.reason.as_str())
                });
                if let Some(waiting) = waiting
                    && let Some(container) =
                        containers.find(|container| container.name == status.name)
                {
                    // The longest message is the most likely to include the registry's response.
                    let message = images.pull_messages.entry(container.image.clone()).or_default();
                    if message.len() < waiting.message.len() {
                        message.clone_from(&waiting.message);
                    }
                }
            }
        }
        images
    }

    /// Returns the error if the pull of this image was failing in the dump.
    pub(super) fn observed_error(&self, image: &str) -> Option<PullError> {
        Some(PullErrorKind::FailedInDump.with_message(self.pull_messages.get(image)?.as_str()))
    }

    /// Returns the error if pulling this image always fails on the node.
    ///
    /// Simplified: an image that ran on only one operating system is assumed to be unavailable for the other.
    pub(super) fn pull_error(&self, image: &str, is_on_windows: bool) -> Option<PullError> {
        if self.platforms.contains(&(Str::from(image), is_on_windows)) {
            return None;
        }
        if self.platforms.contains(&(Str::from(image), !is_on_windows)) {
            return Some(PullErrorKind::WrongPlatform.with_message(WRONG_PLATFORM));
        }
        if let Some(error) = nonexistent_image_error(image).filter(|_| !self.has_private_mirror) {
            // The help page for this code explains, in the user's language, what to do if the image does
            // exist.
            let message = format!("{} [prova] prova explain P0223", error.message);
            return Some(error.kind.with_message(message));
        }
        permanent_pull_error(image).filter(|error| {
            if error.kind == PullErrorKind::WrongPlatform {
                !is_on_windows
            } else {
                !self.registries.contains(registry(image))
            }
        })
    }
}
