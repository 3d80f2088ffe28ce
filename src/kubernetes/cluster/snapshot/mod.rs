//! Starts from a snapshot of an existing cluster, with its objects stored and its nodes running.
//!
//! etcd starts with the snapshot's data, each container has been running since the time in its status, and
//! each kubelet already manages its pods. `implied_objects` adds what a dump omits, so that no controller has
//! work to do.

mod implied_objects;
mod measured_cpu_load;

use std::sync::Arc;

use crate::api::{
    ConditionStatus, Container, Kind, Node, Object, Pod, Resource, Str, Uid, well_known_constants,
};
use crate::apiserver::{ObservedMutations, etcd_keys};
use crate::etcd::store::MvccStore;
use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};
use crate::kubelet::container_name;
use crate::runtime::KnownHealthyContainers;
use crate::wire::cri::{ContainerId, ContainerIndex};
use crate::wire::node_machine_messages::AppModelOverrides;

use super::message_dispatch::Cluster;

pub(super) use implied_objects::stable_uid;

/// The label that gives a new node the extended resources, such as GPUs, of the dumped node with this hostname.
pub const LABEL_RESOURCES_FROM: &str = "prova/resources-from";

/// The state of an existing cluster from which a run starts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InitialSnapshot {
    /// All objects, with their UIDs, owners and status.
    pub objects: Vec<Object>,
    /// The known behavior of individual containers, by pod or controller UID and container name.
    pub habits: OrderedMap<(Uid, Str), AppModelOverrides>,
    /// Images that cannot be pulled.
    pub lost_images: OrderedSet<Str>,
    /// The pods that had been failing to start for a long time when the dump was taken.
    pub stuck_pods: OrderedSet<Uid>,
    /// The admission mutations that were inferred from the dumped pods, if any.
    pub mutations: Option<Arc<ObservedMutations>>,
    /// The kinds that the dump contains, excluding kinds for which only placeholder objects exist.
    pub dumped_kinds: OrderedSet<Kind>,
    /// The admission webhooks and policies that were left out, because they depend on something outside the dump.
    pub external_checks: Vec<String>,
}

impl InitialSnapshot {
    /// The nodes whose `Ready` condition is `Unknown`. Their machines are treated as down.
    pub fn silent(&self) -> impl Iterator<Item = &Str> {
        let nodes = self.objects.iter().filter_map(Node::of);
        let silent = nodes.filter(|node| {
            node.status.conditions.status(&well_known_constants::READY)
                == Some(ConditionStatus::Unknown)
        });
        silent.map(|node| &node.metadata.name)
    }

    /// Loads the snapshot into etcd and the nodes before the run starts. `bootstrap` holds the API server's
    /// bootstrap objects.
    pub(super) fn restore_into(&self, cluster: &mut Cluster, bootstrap: Vec<Object>) {
        let indexes: OrderedMap<Str, usize> = cluster.node_names().cloned().zip(0..).collect();
        for node in self.objects.iter().filter_map(Node::of) {
            let Some(index) = indexes.get(&node.metadata.name) else { continue };
            let runtime = &mut cluster.nodes[*index].runtime;
            let images = node.status.images.iter().flat_map(|image| &image.names);
            images.for_each(|name| {
                runtime.keep_image(crate::images::reference::familiar_name(name).into())
            });
        }
        let mut objects = Vec::with_capacity(self.objects.len() + indexes.len());
        for object in &self.objects {
            let pod = Pod::of(object);
            let index = pod.and_then(|pod| indexes.get(&pod.spec.node_name));
            objects.push(match (pod, index) {
                (Some(pod), Some(index)) => {
                    let node = &mut cluster.nodes[*index];
                    let pod = if pod.is_terminal() {
                        pod.clone()
                    } else {
                        let runs = node.runtime.take_over(pod);
                        with_runtime_ids(pod, node.kubelet.node(), &runs)
                    };
                    node.kubelet.restore_manifest(&pod);
                    pod.into()
                }
                _ => object.clone(),
            });
        }
        for (image, node) in self
            .lost_images
            .iter()
            .flat_map(|image| (0..indexes.len()).map(move |node| (image.clone(), node)))
        {
            cluster.nodes[node].runtime.miss_image(image);
        }
        for node in self.objects.iter().filter_map(Node::of) {
            let has_no_pressure =
                !node.status.conditions.is_true(&well_known_constants::MEMORY_PRESSURE);
            if let Some(index) = indexes.get(&node.metadata.name).filter(|_| has_no_pressure) {
                cluster.nodes[*index].runtime.scale_memory_usage_to_fit();
            }
        }
        // Trust only pods imported from a real cluster dump, not the system pods of a new cluster. A dump is
        // recognized by its Node objects.
        if self.objects.iter().any(|object| object.kind() == Kind::Node) {
            let injected =
                self.mutations.iter().flat_map(|all| all.working_containers.iter()).cloned();
            let proven = KnownHealthyContainers::from_objects(&self.objects, injected.collect());
            cluster
                .nodes
                .iter_mut()
                .for_each(|node| node.runtime.set_known_healthy(proven.clone()));
        }
        if let Some(metrics) = &mut cluster.metrics {
            metrics.add_workload_loads(measured_cpu_load::workload_loads(&self.objects));
        }
        implied_objects::distinguish_old_replica_sets(&mut objects);
        implied_objects::add_implied_objects(&mut objects, bootstrap);
        // Store Namespaces before their contents, matching creation order.
        objects.stable_sort_by_key(|object| object.kind() != Kind::Namespace);
        let image = MvccStore::beginning(objects.iter().flat_map(etcd_keys::etcd_entries));
        cluster.etcd = cluster.etcd.clone().restored(&image);
    }
}

/// Updates a pod's status with the container IDs and image names of this run.
fn with_runtime_ids(
    pod: &Arc<Pod>,
    node: &str,
    runs: &[(ContainerIndex, ContainerId)],
) -> Arc<Pod> {
    let mut updated = Pod::clone(pod);
    let status = &mut updated.status;
    let statuses = status.init_container_statuses.iter_mut().chain(&mut status.container_statuses);
    for status in statuses {
        let has_name = |container: &&Container| container.name == status.name;
        let containers = pod.spec.init_containers.iter().chain(&*pod.spec.containers);
        if let Some(container) = containers.into_iter().find(has_name) {
            status.image = container.image.clone();
        }
        let is_match = |(index, _): &&(ContainerIndex, ContainerId)| {
            index.of(&pod.spec).is_some_and(|container| container.name == status.name)
        };
        status.container_id =
            runs.iter().find(is_match).map(|(_, id)| container_name(node, *id)).unwrap_or_default();
    }
    Arc::new(updated)
}
