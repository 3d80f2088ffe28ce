//! Guarantees about the containers that actually run, regardless of API status.

use std::sync::Arc;

use crate::api::well_known_constants::{CPU, MEMORY, PODS};
use crate::api::{Kind, Node, ObjectKey, Pod, Quantity, Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::{CommittedState, ObjectChange};
use crate::runtime::PodActivity;
use crate::wire::step_reports::SafeguardOverride;

use super::{ClusterView, GuaranteeViolation, downcast_to_pod};

/// The taint with which an administrator marks a node as out of service.
const OUT_OF_SERVICE: &str = "node.kubernetes.io/out-of-service";

#[derive(Clone, Debug, Default)]
pub(super) struct RunningPods {
    /// The number of running containers per node at the last check.
    containers: OrderedMap<Str, usize>,
    /// The StatefulSet pods whose Node was deleted or out of service.
    without_node: OrderedSet<Uid>,
}

impl RunningPods {
    /// Whether a container of the machine has started or ended since the last call.
    pub(super) fn poll_container_changes(&mut self, node: &Str, view: ClusterView<'_>) -> bool {
        let now = view.world.runtime(node).map_or(0, |runtime| runtime.running());
        self.containers.insert(node.clone(), now) != Some(now)
    }

    /// Records a StatefulSet pod whose Node is deleted or out of service. Kubernetes removes such a
    /// pod without its kubelet's confirmation.
    pub(super) fn on_change(&mut self, change: &ObjectChange, model: &CommittedState) {
        let Some(pod) = downcast_to_pod(change.old.as_ref()).filter(|pod| is_stateful_set_pod(pod))
        else {
            return;
        };
        let node = model.get(Kind::Node, &ObjectKey::new("", pod.spec.node_name.clone()));
        let is_node_gone = node
            .and_then(|node| node.as_kind::<Node>())
            .is_none_or(|node| node.spec.taints.iter().any(|taint| taint.key == OUT_OF_SERVICE));
        if is_node_gone && !pod.spec.node_name.is_empty() {
            self.without_node.insert(pod.metadata.uid);
        }
    }

    /// Finds two running StatefulSet pods with the same name. A pod does not count after a force deletion, the
    /// deletion of its Node, or the out-of-service taint.
    ///
    /// Source: kubernetes.io/docs/tasks/run-application/force-delete-stateful-set-pod.
    pub(super) fn find_duplicate_ordinal(
        &self,
        view: ClusterView<'_>,
    ) -> Option<GuaranteeViolation> {
        let mut first: OrderedMap<ObjectKey, (Uid, &Str)> = OrderedMap::new();
        for node in view.world.node_names() {
            for pod in pods_running_on_node(node, view) {
                let (key, uid) = (pod.metadata.key(), pod.metadata.uid);
                if !is_stateful_set_pod(pod)
                    || self.without_node.contains(&uid)
                    || view.steps.has_user_overridden(uid, SafeguardOverride::ForcedDeletion)
                {
                    continue;
                }
                let (other, other_node) = *first.entry(key.clone()).or_insert((uid, node));
                if other != uid {
                    return Some(GuaranteeViolation::new(
                        Kind::Pod,
                        &key,
                        format!("Running @{other_node}, @{node}"),
                    ));
                }
            }
        }
        None
    }
}

fn is_stateful_set_pod(pod: &Pod) -> bool {
    pod.metadata.controller().is_some_and(|owner| owner.kind == Kind::StatefulSet)
}

/// The pods with a running container on `node`.
pub(super) fn pods_running_on_node<'r>(
    node: &str,
    view: ClusterView<'r>,
) -> impl Iterator<Item = &'r Pod> + use<'r> {
    let all =
        view.world.runtime(node).into_iter().flat_map(move |runtime| runtime.aboard(view.now));
    all.filter(|(_, state)| !matches!(state, PodActivity::Rests | PodActivity::Fetches(_)))
        .map(|(pod, _)| Arc::as_ref(pod))
}

/// Finds a node whose running pods request more than its allocatable resources.
///
/// The kubelet ignores pods deleted from the API, even while their containers are still stopping.
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go, `GetActivePods`.
pub(super) fn find_overcommitted_node(view: ClusterView<'_>) -> Option<GuaranteeViolation> {
    view.model.of::<Node>().find_map(|node| {
        let is_known = |pod: &&Pod| {
            let stored = view.model.get(Kind::Pod, &pod.metadata.key());
            stored.is_some_and(|stored| stored.meta().uid == pod.metadata.uid)
        };
        let pods: Vec<&Pod> =
            pods_running_on_node(&node.metadata.name, view).filter(is_known).collect();
        let requested = |name: &Str, amount: fn(&Quantity) -> i64| -> i64 {
            let containers = pods.iter().flat_map(|pod| pod.spec.containers.iter());
            containers
                .filter_map(|container| container.resources.requests.get(name).map(amount))
                .sum()
        };
        let allocatable = &node.status.allocatable;
        let count = i64::try_from(pods.len()).unwrap_or(i64::MAX);
        type QuantityGetter = fn(&Quantity) -> i64;
        let rows: [(Str, i64, QuantityGetter, &str); 3] = [
            (CPU, requested(&CPU, Quantity::milli_value), Quantity::milli_value, "m"),
            (MEMORY, requested(&MEMORY, Quantity::value), Quantity::value, ""),
            (PODS, count, Quantity::value, ""),
        ];
        rows.into_iter().find_map(|(name, sum, amount, unit)| {
            let max = allocatable.get(&name).map(amount).filter(|max| sum > *max)?;
            let values = format!("{name}: requests {sum}{unit} > allocatable {max}{unit}");
            Some(GuaranteeViolation::new(Kind::Node, &node.metadata.key(), values))
        })
    })
}
