//! `ImageLocality`: prefers nodes that already have the pod's images.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/imagelocality.

use crate::api::Str;
use crate::cluster_snapshot::Snapshot;
use crate::framework::{MAX_NODE_SCORE, ScorePlugin};
use crate::image_index::ImageState;
use crate::node_info::{NodeId, NodeInfo, PodInfo};

use super::{to_f64, truncate_to_i64};

/// The minimum total image size, in bytes. A node with less than this gets a score of 0.
const MIN_THRESHOLD: i64 = 23 * 1024 * 1024;
/// The image size per container that gets the maximum score \[bytes\].
const MAX_CONTAINER_THRESHOLD: i64 = 1000 * 1024 * 1024;

#[derive(Clone, Copy, Debug, Default)]
pub struct ImageLocality;

/// The pod's images that are already present on at least one node.
#[derive(Clone, Debug)]
pub struct ImageLocalityState {
    /// Each image's size is scaled by the fraction of nodes that have it, so that pods do not crowd onto a
    /// few nodes.
    images: Vec<(ImageState, i64)>,
    containers: i64,
}

/// Appends `:latest` to an untagged image.
fn normalized_image_name(image: &Str) -> Str {
    let tagged = image.rfind(':') > image.rfind('/') && image.contains(':');
    if tagged { image.clone() } else { format!("{image}:latest").into() }
}

impl ScorePlugin for ImageLocality {
    type State = ImageLocalityState;

    fn pre_score(
        &self,
        pod: &PodInfo,
        _: &[NodeId],
        snapshot: &mut Snapshot,
    ) -> Option<Self::State> {
        let spec = &pod.pod.spec;
        let containers = spec.init_containers.iter().chain(spec.containers.iter());
        let nodes = i64::try_from(snapshot.listed().len()).unwrap_or(i64::MAX);
        let present = containers.filter_map(|container| {
            let state = snapshot.images().get(&normalized_image_name(&container.image))?;
            let part = to_f64(i64::from(state.nodes)) / to_f64(nodes);
            Some((state.clone(), truncate_to_i64(to_f64(state.size) * part)))
        });
        let images: Vec<_> = present.collect();
        let count = spec.init_containers.len() + spec.containers.len();
        let containers = i64::try_from(count).unwrap_or(i64::MAX);
        (!images.is_empty()).then_some(ImageLocalityState { images, containers })
    }

    fn score(&self, state: &Self::State, node: &NodeInfo, _: &Snapshot) -> i64 {
        state.score(node.id)
    }

    fn same_for_all(&self, state: &Self::State, _: &Snapshot) -> Option<i64> {
        let all: i64 = state.images.iter().map(|(_, scaled)| scaled).sum();
        (all <= MIN_THRESHOLD).then_some(0)
    }

    fn score_all(
        &self,
        state: &Self::State,
        nodes: &[NodeId],
        _: &Snapshot,
        scores: &mut Vec<i64>,
    ) {
        scores.extend(nodes.iter().map(|node| state.score(*node)));
    }
}

impl ImageLocalityState {
    fn score(&self, node: NodeId) -> i64 {
        let local = self.images.iter().filter(|(image, _)| image.is_on(node));
        let sum: i64 = local.map(|(_, scaled)| scaled).sum();
        let max = MAX_CONTAINER_THRESHOLD * self.containers;
        let sum = sum.clamp(MIN_THRESHOLD, max);
        MAX_NODE_SCORE * (sum - MIN_THRESHOLD) / (max - MIN_THRESHOLD)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn untagged_image_defaults_to_latest() {
        for (name, expected) in [
            ("nginx", "nginx:latest"),
            ("nginx:1.27", "nginx:1.27"),
            ("registry:5000/nginx", "registry:5000/nginx:latest"),
        ] {
            assert_eq!(normalized_image_name(&name.into()), expected);
        }
    }
}
