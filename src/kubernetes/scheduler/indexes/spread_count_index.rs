//! An incrementally updated count of the pods that match a selector, per node and topology value.
//!
//! Topology spreading needs the distribution of matching pods, and recounting would scan the whole cluster.
//! Instead, pods with the same namespace and labels form a *class*, and each selector is a *group* that
//! tracks the classes it selects. Adding or removing a pod updates one counter per group and topology key.
//!
//! Terminating pods are excluded, since they do not count for spreading.

use crate::api::{LabelSelector, Labels, Str};
use crate::client::{LabelIndex, SelectorIndex, selector_requirements};
use crate::kernel::{FixedMap, OrderedMap};

use super::topology_interning::TopologyKeyId;
use crate::node_info::{NodeId, NodeInfo};

/// Identifies a set of pods that have the same namespace and labels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PodClassId(u32);

/// A namespaced selector used by a spread constraint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SelectorGroupId(u32);

/// The maximum number of groups, each of which has a counter per node. The least recently used is evicted and
/// recounted on demand.
const MAX_GROUPS: usize = 2048;

#[derive(Clone, Debug)]
struct PodClass {
    namespace: Str,
    labels: Labels,
    pods: u32,
    nodes: OrderedMap<NodeId, u32>,
    groups: Vec<SelectorGroupId>,
}

#[derive(Clone, Debug)]
struct SelectorGroup {
    namespace: Str,
    selector: LabelSelector,
    by_node: Vec<u32>,
    by_value: Vec<(TopologyKeyId, Vec<u32>)>,
    used: u64,
}

#[derive(Clone, Debug, Default)]
pub struct SpreadIndex {
    classes: Vec<PodClass>,
    free_classes: Vec<PodClassId>,
    class_ids: FixedMap<(Str, Labels), PodClassId>,
    groups: Vec<SelectorGroup>,
    group_ids: FixedMap<(Str, LabelSelector), SelectorGroupId>,
    class_labels: LabelIndex<PodClassId>,
    group_selectors: SelectorIndex<SelectorGroupId>,
    /// All groups, keyed by a lower bound on their last use.
    by_age: OrderedMap<u64, SelectorGroupId>,
    clock: u64,
}

impl SpreadIndex {
    /// Adds a pod to the counts for `node`. Returns the pod's class ID, which the caller later passes to
    /// `remove`.
    pub(crate) fn add(&mut self, namespace: &Str, labels: &Labels, node: &NodeInfo) -> PodClassId {
        let id = self.get_or_insert_class(namespace, labels);
        let class = &mut self.classes[id.0 as usize];
        class.pods += 1;
        *class.nodes.entry(node.id).or_insert(0) += 1;
        for group in &class.groups {
            self.groups[group.0 as usize].update_count(node, true);
        }
        id
    }

    /// Removes one pod of this class from `node`.
    pub(crate) fn remove(&mut self, id: PodClassId, node: &NodeInfo) {
        let class = &mut self.classes[id.0 as usize];
        class.pods -= 1;
        let count = class.nodes.get_mut(&node.id).expect("a pod leaves the node it was counted on");
        *count -= 1;
        if *count == 0 {
            class.nodes.remove(&node.id);
        }
        for group in &class.groups {
            self.groups[group.0 as usize].update_count(node, false);
        }
        if class.pods == 0 {
            self.forget_class(id);
        }
    }

    /// Adds a node's pods to the counts of its topology domains, or subtracts them.
    pub(crate) fn update_counts_for_node(&mut self, node: &NodeInfo, added: bool) {
        for group in &mut self.groups {
            let pods = group.by_node.get(node.id.index()).copied().unwrap_or(0);
            if pods > 0 {
                group.update_value_counts(node, pods, added);
            }
        }
    }

    /// Returns the group ID for a selector. If the group does not exist, creates it and counts its matching
    /// pods.
    pub(crate) fn get_or_insert_group(
        &mut self,
        namespace: &Str,
        selector: &LabelSelector,
        nodes: &[NodeInfo],
    ) -> SelectorGroupId {
        self.clock += 1;
        let key = (namespace.clone(), selector.clone());
        if let Some(existing) = self.group_ids.get(&key) {
            self.groups[existing.0 as usize].used = self.clock;
            return *existing;
        }
        let id = self.allocate_group_id();
        let group = self.build_selector_group(id, key.clone(), nodes.len());
        if id.0 as usize == self.groups.len() {
            self.groups.push(group);
        } else {
            self.groups[id.0 as usize] = group;
        }
        self.group_selectors.set_selector(namespace, id, Some(selector));
        self.by_age.insert(self.clock, id);
        self.group_ids.insert(key, id);
        id
    }

    /// The number of the group's pods on a node.
    #[inline]
    pub fn on_node(&self, group: SelectorGroupId, node: NodeId) -> u32 {
        self.by_node(group).get(node.index()).copied().unwrap_or(0)
    }

    /// The counts by node index. Missing entries are 0.
    #[inline]
    pub fn by_node(&self, group: SelectorGroupId) -> &[u32] {
        &self.groups[group.0 as usize].by_node
    }

    /// The group's pod count for each value of a topology key, across existing nodes.
    pub(crate) fn counts_by_topology_value(
        &mut self,
        group: SelectorGroupId,
        key: TopologyKeyId,
        nodes: &[NodeInfo],
    ) -> &[u32] {
        let group = &mut self.groups[group.0 as usize];
        let index = match group.by_value.iter().position(|(existing, _)| *existing == key) {
            Some(index) => index,
            None => {
                let mut counts = Vec::new();
                for node in nodes.iter().filter(|node| node.node.is_some()) {
                    let pods = group.by_node.get(node.id.index()).copied().unwrap_or(0);
                    if pods > 0 {
                        *counter_mut(&mut counts, node.value(key).index()) += pods;
                    }
                }
                group.by_value.push((key, counts));
                group.by_value.len() - 1
            }
        };
        &group.by_value[index].1
    }

    fn get_or_insert_class(&mut self, namespace: &Str, labels: &Labels) -> PodClassId {
        let key = (namespace.clone(), labels.clone());
        if let Some(existing) = self.class_ids.get(&key) {
            return *existing;
        }
        let selecting =
            self.group_selectors.matching_selectors(namespace, labels).into_iter().copied();
        let class = PodClass {
            namespace: namespace.clone(),
            labels: labels.clone(),
            pods: 0,
            nodes: OrderedMap::new(),
            groups: selecting.collect(),
        };
        let id = match self.free_classes.pop() {
            Some(id) => {
                self.classes[id.0 as usize] = class;
                id
            }
            None => {
                self.classes.push(class);
                PodClassId(
                    u32::try_from(self.classes.len() - 1).expect("classes are fewer than 2^32"),
                )
            }
        };
        self.class_labels.insert(namespace, &id, labels);
        self.class_ids.insert(key, id);
        id
    }

    fn forget_class(&mut self, id: PodClassId) {
        let class = &mut self.classes[id.0 as usize];
        let existing = (class.namespace.clone(), std::mem::take(&mut class.labels));
        class.groups.clear();
        self.class_ids.remove(&existing);
        self.class_labels.remove(&existing.0, &id, &existing.1);
        self.free_classes.push(id);
    }

    /// Returns a new ID, or evicts the least recently used group.
    fn allocate_group_id(&mut self) -> SelectorGroupId {
        if self.groups.len() < MAX_GROUPS {
            return SelectorGroupId(u32::try_from(self.groups.len()).expect("groups are few"));
        }
        let id = loop {
            let (recorded, id) = self.by_age.pop_first().expect("every group has an age");
            let used = self.groups[id.0 as usize].used;
            if used == recorded {
                break id;
            }
            self.by_age.insert(used, id);
        };
        let old = &self.groups[id.0 as usize];
        self.group_ids.remove(&(old.namespace.clone(), old.selector.clone()));
        self.group_selectors.set_selector(&old.namespace, id, None);
        for class in
            self.class_labels.matching_keys(&old.namespace, selector_requirements(&old.selector))
        {
            self.classes[class.0 as usize].groups.retain(|other| *other != id);
        }
        id
    }

    fn build_selector_group(
        &mut self,
        id: SelectorGroupId,
        (namespace, selector): (Str, LabelSelector),
        nodes: usize,
    ) -> SelectorGroup {
        let mut by_node = vec![0; nodes];
        for class in self.class_labels.matching_keys(&namespace, selector_requirements(&selector)) {
            let class = &mut self.classes[class.0 as usize];
            class.groups.push(id);
            for (node, pods) in &class.nodes {
                *counter_mut(&mut by_node, node.index()) += pods;
            }
        }
        SelectorGroup { namespace, selector, by_node, by_value: Vec::new(), used: self.clock }
    }
}

impl SelectorGroup {
    fn update_count(&mut self, node: &NodeInfo, added: bool) {
        let count = counter_mut(&mut self.by_node, node.id.index());
        *count = if added { *count + 1 } else { *count - 1 };
        if node.node.is_some() {
            self.update_value_counts(node, 1, added);
        }
    }

    fn update_value_counts(&mut self, node: &NodeInfo, pods: u32, added: bool) {
        for (key, counts) in &mut self.by_value {
            let count = counter_mut(counts, node.value(*key).index());
            *count = if added { *count + pods } else { *count - pods };
        }
    }
}

/// The counter at `index`, growing the vector if needed.
fn counter_mut(counts: &mut Vec<u32>, index: usize) -> &mut u32 {
    if index >= counts.len() {
        counts.resize(index + 1, 0);
    }
    &mut counts[index]
}
