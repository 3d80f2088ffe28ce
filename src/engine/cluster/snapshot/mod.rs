//! Starts from a snapshot of an existing cluster, with its objects stored and its nodes running.
//!
//! etcd begins restored from a snapshot, every container runs since when its status says so, and
//! every kubelet has its pods in hand. What no list of objects holds but every cluster has is added
//! (`missing`), so that no controller finds anything to do.

mod implied_objects;
mod measured_cpu_load;

use std::sync::Arc;

use crate::api::{
    ConditionStatus, Container, Kind, Node, Object, Pod, Resource, Str, Uid, well_known_constants,
};
use crate::apiserver::etcd_keys;
use crate::etcd::store::Store;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::kubelet::container_name;
use crate::runtime::Proven;
use crate::wire::cri::{ContainerId, ContainerIndex};
use crate::wire::node_machine_messages::AppSaid;

use super::message_dispatch::Cluster;

pub(super) use implied_objects::identity;

/// What was there before the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// Every object, with its identity, its owners and its status.
    pub objects: Vec<Object>,
    /// What is known of the programs in single containers, by the identity of the pod or of its
    /// controller.
    pub habits: OrderedMap<(Uid, Str), AppSaid>,
    /// Images that cannot be fetched.
    pub lost_images: OrderedSet<Str>,
}

impl Snapshot {
    /// The nodes whose kubelets had fallen silent: their machines are dead.
    pub fn silent(&self) -> impl Iterator<Item = &Str> {
        let nodes = self.objects.iter().filter_map(Node::of);
        let silent = nodes.filter(|node| {
            node.status.conditions.status(&well_known_constants::READY)
                == Some(ConditionStatus::Unknown)
        });
        silent.map(|node| &node.metadata.name)
    }

    /// Puts everything into its place, before anybody starts; `first` is what an API server makes
    /// where it is missing.
    pub(super) fn lay_out(&self, cluster: &mut Cluster, first: Vec<Object>) {
        let places: OrderedMap<Str, usize> = cluster.node_names().cloned().zip(0..).collect();
        for node in self.objects.iter().filter_map(Node::of) {
            let Some(place) = places.get(&node.metadata.name) else { continue };
            let runtime = &mut cluster.nodes[*place].runtime;
            let images = node.status.images.iter().flat_map(|image| &image.names);
            images.for_each(|name| runtime.keep_image(usual_name(name)));
        }
        let mut objects = Vec::with_capacity(self.objects.len() + places.len());
        for object in &self.objects {
            let pod = Pod::of(object);
            let place = pod.and_then(|pod| places.get(&pod.spec.node_name));
            objects.push(match (pod, place) {
                (Some(pod), Some(place)) => {
                    let node = &mut cluster.nodes[*place];
                    let pod = if pod.is_terminal() {
                        pod.clone()
                    } else {
                        let runs = node.runtime.take_over(pod);
                        named(pod, node.kubelet.node(), &runs)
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
            .flat_map(|image| (0..places.len()).map(move |node| (image.clone(), node)))
        {
            cluster.nodes[node].runtime.miss_image(image);
        }
        for node in self.objects.iter().filter_map(Node::of) {
            let is_calm = !node.status.conditions.is_true(&well_known_constants::MEMORY_PRESSURE);
            if let Some(place) = places.get(&node.metadata.name).filter(|_| is_calm) {
                cluster.nodes[*place].runtime.fit_memory();
            }
        }
        // The system pods of a new cluster are no evidence: only a dump has Nodes.
        if self.objects.iter().any(|object| object.kind() == Kind::Node) {
            let proven = Proven::of(self.objects.iter().filter_map(Pod::of));
            cluster.nodes.iter_mut().for_each(|node| node.runtime.trust(proven.clone()));
        }
        if let Some(metrics) = &mut cluster.metrics {
            metrics.share(measured_cpu_load::of_workloads(&self.objects));
        }
        implied_objects::tell_apart(&mut objects);
        implied_objects::add(&mut objects, first);
        // A Namespace comes before what lies in it, as it was made.
        objects.sort_by_key(|object| object.kind() != Kind::Namespace);
        let image = Store::beginning(objects.iter().flat_map(etcd_keys::pairs));
        cluster.etcd = cluster.etcd.clone().restored(&image);
    }
}

/// The name by which manifests call an image: nodes list the full one.
fn usual_name(name: &Str) -> Str {
    let short = ["docker.io/library/", "docker.io/"].iter().find_map(|it| name.strip_prefix(it));
    short.map_or_else(|| name.clone(), Str::from)
}

/// The pod with the names that its containers and images have in this run.
fn named(pod: &Arc<Pod>, node: &str, runs: &[(ContainerIndex, ContainerId)]) -> Arc<Pod> {
    let mut named = Pod::clone(pod);
    let status = &mut named.status;
    let all = status.init_container_statuses.iter_mut().chain(&mut status.container_statuses);
    for own in all {
        let named = |container: &&Container| container.name == own.name;
        let all = pod.spec.init_containers.iter().chain(&*pod.spec.containers);
        if let Some(container) = all.into_iter().find(named) {
            own.image = container.image.clone();
        }
        let is_own = |(index, _): &&(ContainerIndex, ContainerId)| {
            index.of(&pod.spec).is_some_and(|container| container.name == own.name)
        };
        own.container_id =
            runs.iter().find(is_own).map(|(_, id)| container_name(node, *id)).unwrap_or_default();
    }
    Arc::new(named)
}
