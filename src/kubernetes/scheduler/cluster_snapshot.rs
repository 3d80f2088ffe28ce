//! The scheduler's snapshot of the cluster: nodes with their bound and assumed pods.
//!
//! Upstream copies changes from its cache into a snapshot before every cycle, since events arrive while
//! plugins run. Here events and cycles never overlap, so the cache is the snapshot. The cost of an event is
//! independent of cluster size.
//!
//! An *assumed* pod counts on its node as soon as it is scheduled, before the binding is confirmed. Otherwise
//! later cycles would reuse its resources.

use std::sync::Arc;

use crate::api::{Labels, Node, Pod, Str, Uid};
use crate::kernel::{FixedMap, OrderedMap, OrderedSet, Shared};

use super::default_spread_selectors::SpreadSelectors;
use super::devices::DeviceCache;
use super::image_index::ImageIndex;
use super::indexes::affinity_index::{AffinityClass, AffinityIndex};
use super::node_info::{NodeId, NodeInfo, PodInfo};
use super::plugins::inter_pod_affinity::{
    all_terms, has_required_anti_affinity, has_scored_affinity,
};
use super::spread_count_index::{PodClassId, SelectorGroupId, SpreadIndex};
use super::topology_interning::{TopologyIndex, TopologyKeyId, TopologyValueId};
use super::volume_binder::StorageCache;
use super::zone_round_robin::NodeOrder;
use crate::api::LabelSelector;

#[derive(Clone, Debug)]
struct AssignedPod {
    info: Arc<PodInfo>,
    node: NodeId,
    class: Option<PodClassId>,
    /// The pod's class in the affinity index, if the index is built.
    affinity_class: u64,
    assumed: bool,
}

/// The nodes and the pods assigned to them.
#[derive(Clone, Debug, Default)]
pub struct Snapshot {
    /// Whether declared node features are ignored, as before 1.36.
    pub(super) ignores_declared_features: bool,
    /// Whether FailedScheduling messages omit the untolerated taints.
    pub(super) hides_taints: bool,
    nodes: Vec<NodeInfo>,
    /// The change counter of each node, starting at 1.
    generations: Vec<u32>,
    by_name: FixedMap<Str, NodeId>,
    free: Vec<NodeId>,
    order: NodeOrder,
    pods: FixedMap<Uid, AssignedPod>,
    pod_count: usize,
    has_seen_soft_taints: bool,
    topology: TopologyIndex,
    spread: SpreadIndex,
    /// The inter-pod affinity index. It is built when the scheduler first sees a pod that uses inter-pod
    /// affinity.
    affinity: Option<AffinityIndex>,
    images: ImageIndex,
    /// The pod count for each priority.
    priorities: OrderedMap<i32, usize>,
    /// Assigned pods with required anti-affinity.
    with_anti_affinity: OrderedSet<Uid>,
    /// Assigned pods with affinity terms that affect scoring.
    with_scored_affinity: OrderedSet<Uid>,
    /// The labels of the namespaces.
    namespaces: OrderedMap<Str, Labels>,
    /// The selectors of Services and ReplicaSets, which are used for the default topology spread constraints.
    pub selectors: SpreadSelectors,
    /// PersistentVolumeClaims and PersistentVolumes.
    pub claims: StorageCache,
    /// Devices and ResourceClaims.
    pub devices: DeviceCache,
}

impl Snapshot {
    /// Adds or updates a node.
    pub fn set_node(&mut self, node: Arc<Node>) {
        let id = self.get_or_insert_node(&node.metadata.name);
        let values = self.topology.intern_values(&node.metadata.labels);
        self.bump_generation(id);
        let info = &mut self.nodes[id.index()];
        let old = info.node.clone();
        self.images.update(id, old.as_deref(), Some(&node));
        match &old {
            Some(old) => self.order.update(id, old, &node),
            None => self.order.add(id, &node),
        }
        if old.is_none() || info.values() != values {
            if old.is_some() {
                self.topology.update_node_counts(info.values(), false);
                self.spread.update_counts_for_node(info, false);
            }
            self.topology.set_node_values(id, &values);
            info.set_values(values);
            self.topology.update_node_counts(info.values(), true);
            self.spread.update_counts_for_node(info, true);
        }
        info.set_node(node);
        self.has_seen_soft_taints |= info.has_mild_taints;
    }

    /// Whether any node has ever had a `PreferNoSchedule` taint, which is rare.
    pub const fn has_seen_mild_taints(&self) -> bool {
        self.has_seen_soft_taints
    }

    /// Removes a node. The snapshot keeps tracking the node's pods until they are removed too.
    pub fn remove_node(&mut self, name: &str) {
        let Some(id) = self.by_name.get(name).copied() else { return };
        self.bump_generation(id);
        let info = &mut self.nodes[id.index()];
        let Some(old) = info.node.take() else { return };
        self.topology.update_node_counts(info.values(), false);
        self.spread.update_counts_for_node(info, false);
        self.images.update(id, Some(&old), None);
        self.order.remove(id, &old);
        info.allocatable = Default::default();
        info.allowed_pods = 0;
        self.free_if_empty(id);
    }

    /// Adds or updates a pod on the node in its spec, replacing any assumed entry.
    pub fn set_pod(&mut self, pod: Arc<Pod>) {
        if let Some(placed) = self.pods.get_mut(&pod.metadata.uid)
            && !placed.assumed
            && placed.info.differs_only_in_status(&pod)
        {
            Arc::make_mut(&mut placed.info).pod = pod;
            return;
        }
        let node = pod.spec.node_name.clone();
        let existing = self.pods.get(&pod.metadata.uid).map(|placed| &placed.info);
        let info = match existing {
            Some(existing) => existing.renewed(pod),
            None => PodInfo::of(pod),
        };
        self.insert_pod(Arc::new(info), &node, false);
    }

    /// Adds the pod to `node` in the snapshot before the API server has confirmed the binding.
    pub fn assume(&mut self, info: Arc<PodInfo>, node: NodeId) {
        let name = self.nodes[node.index()].name.clone();
        self.insert_pod(info, &name, true);
    }

    /// Restores a pod that was removed for a preemption dry run.
    pub(super) fn restore_pod(&mut self, info: Arc<PodInfo>) {
        let name = info.pod.spec.node_name.clone();
        self.insert_pod(info, &name, false);
    }

    /// Adds a pod's resource requests to a node's totals, without adding the pod itself.
    pub(super) fn reserve_pod_requests(&mut self, info: &PodInfo, node: NodeId) {
        self.bump_generation(node);
        self.nodes[node.index()].add_pod(info);
    }

    /// Undoes [`Snapshot::reserve_pod_requests`].
    pub(super) fn release_pod_requests(&mut self, info: &PodInfo, node: NodeId) {
        self.bump_generation(node);
        self.nodes[node.index()].remove_pod(info);
    }

    /// Whether any assigned pod has required anti-affinity.
    pub(super) fn has_required_anti_affinity(&self) -> bool {
        !self.with_anti_affinity.is_empty()
    }

    /// Whether the pod is assumed but not yet bound.
    pub fn is_assumed(&self, uid: Uid) -> bool {
        self.pods.get(&uid).is_some_and(|placed| placed.assumed)
    }

    /// Removes a pod. Returns whether it was present.
    pub fn remove_pod(&mut self, uid: Uid) -> bool {
        let Some(placed) = self.pods.remove(&uid) else { return false };
        self.with_anti_affinity.remove(&uid);
        self.with_scored_affinity.remove(&uid);
        if let Some(index) = &mut self.affinity {
            index.remove(placed.affinity_class, placed.node);
        }
        self.pod_count -= 1;
        let priority = placed.info.pod.spec.priority;
        if let Some(count) = self.priorities.get_mut(&priority) {
            *count -= 1;
            if *count == 0 {
                self.priorities.remove(&priority);
            }
        }
        self.bump_generation(placed.node);
        let info = &mut self.nodes[placed.node.index()];
        if let Some(class) = placed.class {
            self.spread.remove(class, info);
        }
        info.remove_pod(&placed.info);
        self.free_if_empty(placed.node);
        true
    }

    fn insert_pod(&mut self, info: Arc<PodInfo>, node: &Str, assumed: bool) {
        let uid = info.pod.metadata.uid;
        if let Some(existing) = self.pods.get_mut(&uid)
            && self.nodes[existing.node.index()].name == *node
            && existing.info.requests == info.requests
            && existing.info.ports == info.ports
            && existing.info.pod.metadata.labels == info.pod.metadata.labels
            && existing.info.pod.metadata.is_terminating() == info.pod.metadata.is_terminating()
        {
            existing.info = info;
            existing.assumed = assumed;
            return;
        }
        self.remove_pod(uid);
        self.index_affinity_for(&info.pod);
        let id = self.get_or_insert_node(node);
        self.bump_generation(id);
        let meta = &info.pod.metadata;
        let node_info = &mut self.nodes[id.index()];
        let counts = !meta.is_terminating();
        let class = counts.then(|| self.spread.add(&meta.namespace, &meta.labels, node_info));
        node_info.add_pod(&info);
        if has_required_anti_affinity(&info.pod) {
            self.with_anti_affinity.insert(uid);
        }
        if has_scored_affinity(&info.pod) {
            self.with_scored_affinity.insert(uid);
        }
        *self.priorities.entry(info.pod.spec.priority).or_default() += 1;
        let affinity_class = self.affinity.as_mut().map_or(0, |index| index.add(&info.pod, id));
        self.pods.insert(uid, AssignedPod { info, node: id, class, affinity_class, assumed });
        self.pod_count += 1;
    }

    /// Builds or refines the affinity index if the terms of `pod` require it. This happens at most twice.
    fn index_affinity_for(&mut self, pod: &Pod) {
        if all_terms(pod).next().is_none()
            || self.affinity.as_ref().is_some_and(|index| index.supports_pod_terms(pod))
        {
            return;
        }
        let mut index = AffinityIndex::for_pod(pod);
        let uids: OrderedSet<&Uid> = self.nodes.iter().flat_map(|node| node.pods.iter()).collect();
        for uid in uids {
            if let Some(placed) = self.pods.get_mut(uid) {
                placed.affinity_class = index.add(&placed.info.pod, placed.node);
            }
        }
        self.affinity = Some(index);
    }

    /// Returns the assigned pods that may match an affinity term of `pod`, or whose own terms may match
    /// `pod`.
    pub(super) fn find_related_affinity_classes(
        &mut self,
        pod: &Pod,
    ) -> Vec<Shared<AffinityClass>> {
        self.index_affinity_for(pod);
        self.affinity.as_ref().map(|index| index.related_classes(pod)).unwrap_or_default()
    }

    /// For each existing node with pods of an affinity class, returns its topology value (if any) and the
    /// number of those pods.
    pub(super) fn topology_counts<'s>(
        &'s self,
        class: &'s AffinityClass,
        key: TopologyKeyId,
    ) -> impl Iterator<Item = (TopologyValueId, u32)> {
        let nodes = class.nodes.iter().map(|(id, pods)| (self.node(*id), *pods));
        let present = nodes.filter(|(info, _)| info.node.is_some());
        let values = present.map(move |(info, pods)| (info.value(key), pods));
        values.filter(|(value, _)| *value != TopologyValueId::MISSING)
    }

    fn get_or_insert_node(&mut self, name: &Str) -> NodeId {
        if let Some(existing) = self.by_name.get(name) {
            return *existing;
        }
        let id = match self.free.pop() {
            Some(id) => {
                self.nodes[id.index()] = NodeInfo::named(id, name.clone());
                id
            }
            None => {
                let id =
                    NodeId(u32::try_from(self.nodes.len()).expect("nodes are fewer than 2^32"));
                self.nodes.push(NodeInfo::named(id, name.clone()));
                self.generations.push(1);
                id
            }
        };
        self.by_name.insert(name.clone(), id);
        id
    }

    /// Invalidates the cached results for a node.
    fn bump_generation(&mut self, id: NodeId) {
        self.generations[id.index()] += 1;
    }

    fn free_if_empty(&mut self, id: NodeId) {
        let info = &self.nodes[id.index()];
        if info.node.is_none() && info.pods.is_empty() {
            self.by_name.remove(&info.name);
            self.free.push(id);
        }
    }

    /// The nodes in evaluation order.
    pub fn order(&mut self) -> &[NodeId] {
        self.order.rebuild_if_stale();
        self.order.list()
    }

    /// The node order as of the last [`Snapshot::order`] call.
    pub fn listed(&self) -> &[NodeId] {
        self.order.list()
    }

    #[inline]
    pub fn node(&self, id: NodeId) -> &NodeInfo {
        &self.nodes[id.index()]
    }

    /// The node's generation, which changes with its capacity or its pods. Never 0.
    #[inline]
    pub fn changes_of(&self, id: NodeId) -> u32 {
        self.generations[id.index()]
    }

    /// The highest node index plus one.
    pub fn places(&self) -> usize {
        self.nodes.len()
    }

    /// Looks up an existing node by name.
    pub fn find(&self, name: &str) -> Option<&NodeInfo> {
        let id = self.by_name.get(name)?;
        Some(self.node(*id)).filter(|info| info.node.is_some())
    }

    /// All existing nodes, in ID order.
    pub fn present(&self) -> impl Iterator<Item = &NodeInfo> {
        self.nodes.iter().filter(|info| info.node.is_some())
    }

    /// Looks up an assigned pod.
    pub fn pod(&self, uid: Uid) -> Option<&Arc<PodInfo>> {
        self.pods.get(&uid).map(|placed| &placed.info)
    }

    /// The pod's node, if that node exists.
    pub fn present_node_of(&self, uid: Uid) -> Option<NodeId> {
        let node = self.pods.get(&uid)?.node;
        self.node(node).node.is_some().then_some(node)
    }

    /// The value of a topology key on the node that the pod is on.
    pub fn value_of(&self, uid: Uid, key: TopologyKeyId) -> Option<TopologyValueId> {
        let value = self.node(self.present_node_of(uid)?).value(key);
        (value != TopologyValueId::MISSING).then_some(value)
    }

    /// Sets a namespace's labels, or removes the namespace if `labels` is `None`.
    pub fn set_namespace(&mut self, name: &Str, labels: Option<&Labels>) {
        match labels {
            Some(labels) => drop(self.namespaces.insert(name.clone(), labels.clone())),
            None => drop(self.namespaces.remove(name)),
        }
    }

    /// The labels of a namespace.
    pub fn namespace_labels(&self, name: &str) -> Option<&Labels> {
        self.namespaces.get(name)
    }

    /// The name of the node that the pod is on.
    pub fn node_of(&self, uid: Uid) -> Option<&Str> {
        self.pods.get(&uid).map(|placed| &self.node(placed.node).name)
    }

    /// Whether any assigned pod has a lower priority.
    pub fn has_pods_below(&self, priority: i32) -> bool {
        self.priorities.first_key_value().is_some_and(|(lowest, _)| *lowest < priority)
    }

    pub const fn pod_count(&self) -> usize {
        self.pod_count
    }

    /// The index of the images on each node.
    pub const fn images(&self) -> &ImageIndex {
        &self.images
    }

    /// Topology keys and values.
    pub const fn topology(&self) -> &TopologyIndex {
        &self.topology
    }

    /// Counts of pods by selector.
    pub const fn spread(&self) -> &SpreadIndex {
        &self.spread
    }

    /// The ID of a topology key. The first use indexes its value on every node.
    pub fn topology_key(&mut self, name: &Str) -> TopologyKeyId {
        if let Some(existing) = self.topology.key(name) {
            return existing;
        }
        let id = self.topology.register(name);
        for info in &mut self.nodes {
            if let Some(node) = &info.node {
                let values = self.topology.intern_values(&node.metadata.labels);
                self.topology.count_node_for_key(id, values[id.index()]);
                self.topology.set_node_values(info.id, &values);
                info.set_values(values);
            }
        }
        id
    }

    /// The group of pods of `namespace` that `selector` selects.
    pub fn spread_group(&mut self, namespace: &Str, selector: &LabelSelector) -> SelectorGroupId {
        self.spread.get_or_insert_group(namespace, selector, &self.nodes)
    }

    /// The group's pod count for each value of the topology key, across existing nodes.
    pub fn spread_by_value(&mut self, group: SelectorGroupId, key: TopologyKeyId) -> &[u32] {
        self.spread.counts_by_topology_value(group, key, &self.nodes)
    }
}
