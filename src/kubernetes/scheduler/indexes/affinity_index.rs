//! An index of the pods on nodes for inter-pod affinity: it finds the pods that a term of an incoming
//! pod may match, and those with a term that may match the incoming pod.
//!
//! Pods with the same namespace, labels and affinity form one class, which is evaluated once.

use std::sync::Arc;

use crate::api::{LabelSelector, Labels, Pod, Str};
use crate::client::{
    LabelIndex, PER_POD_LABELS, SelectorIndex, selector_requirements, shared_labels,
};
use crate::kernel::{OrderedMap, OrderedSet, Shared, SharedMap};

use crate::node_info::NodeId;
use crate::plugins::inter_pod_affinity::all_terms;

const ALL_NAMESPACES: Str = arcstr::literal!("");

/// A group of pods that all affinity terms treat identically.
#[derive(Clone, Debug)]
pub(crate) struct AffinityClass {
    /// A representative pod, which may have been removed since.
    pub(crate) pod: Arc<Pod>,
    /// The number of pods on each node.
    pub(crate) nodes: OrderedMap<NodeId, u32>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct AffinityIndex {
    /// Whether pods are also grouped by the labels whose values differ between the pods of a workload.
    uses_per_pod_labels: bool,
    ids: SharedMap<(Str, Labels), Vec<u64>>,
    classes: SharedMap<u64, Shared<AffinityClass>>,
    last_id: u64,
    labels: LabelIndex<u64>,
    /// The selectors of all affinity terms, keyed by class ID and selector index.
    terms: SelectorIndex<(u64, usize)>,
}

/// The selector of each term of a pod, once for every namespace in which it may match.
fn affinity_term_selectors(pod: &Pod) -> Vec<(Str, &LabelSelector)> {
    let mut all = Vec::new();
    for term in all_terms(pod) {
        let Some(selector) = &term.label_selector else { continue };
        if term.namespace_selector.is_some() {
            all.push((ALL_NAMESPACES, selector));
        } else if term.namespaces.is_empty() {
            all.push((pod.metadata.namespace.clone(), selector));
        } else {
            all.extend(term.namespaces.iter().map(|namespace| (namespace.clone(), selector)));
        }
    }
    all
}

/// Returns whether any of the pod's affinity terms uses a label whose value differs between the pods of a
/// workload.
fn references_per_pod_labels(pod: &Pod) -> bool {
    all_terms(pod).any(|term| {
        let of_selector = term.label_selector.iter().flat_map(|selector| {
            let expressions = selector.match_expressions.iter().map(|requirement| &requirement.key);
            selector.match_labels.iter().map(|(key, _)| key).chain(expressions)
        });
        let mut keys = of_selector.chain(&term.match_label_keys).chain(&term.mismatch_label_keys);
        keys.any(|key| PER_POD_LABELS.contains(&key.as_str()))
    })
}

impl AffinityIndex {
    /// Creates an empty index that can evaluate the affinity terms of `pod`.
    pub(crate) fn for_pod(pod: &Pod) -> Self {
        AffinityIndex {
            uses_per_pod_labels: references_per_pod_labels(pod),
            ..AffinityIndex::default()
        }
    }

    /// Returns whether the index groups pods by all the labels that the affinity terms of `pod` refer to.
    pub(crate) fn supports_pod_terms(&self, pod: &Pod) -> bool {
        self.uses_per_pod_labels || !references_per_pod_labels(pod)
    }

    fn class_key(&self, pod: &Pod) -> (Str, Labels) {
        let labels = &pod.metadata.labels;
        let labels = if self.uses_per_pod_labels { labels.clone() } else { shared_labels(labels) };
        (pod.metadata.namespace.clone(), labels)
    }

    fn find_class_id(&self, key: &(Str, Labels), pod: &Pod) -> Option<u64> {
        let matches = |class: &Shared<AffinityClass>| class.pod.spec.affinity == pod.spec.affinity;
        self.ids.get(key)?.iter().copied().find(|id| self.classes.get(id).is_some_and(matches))
    }

    /// Adds a pod on `node`. Returns its class ID, for `remove`.
    pub(crate) fn add(&mut self, pod: &Arc<Pod>, node: NodeId) -> u64 {
        let key = self.class_key(pod);
        let id = self.find_class_id(&key, pod).unwrap_or_else(|| {
            self.last_id += 1;
            let id = self.last_id;
            self.ids.get_or_default(&key).push(id);
            self.classes
                .insert(id, AffinityClass { pod: pod.clone(), nodes: OrderedMap::new() }.into());
            self.labels.insert(&key.0, &id, &key.1);
            self.labels.insert(&ALL_NAMESPACES, &id, &key.1);
            for (index, (namespace, selector)) in
                affinity_term_selectors(pod).into_iter().enumerate()
            {
                self.terms.set_selector(&namespace, (id, index), Some(selector));
            }
            id
        });
        if let Some(class) = self.classes.get_mut(&id) {
            *class.nodes.entry(node).or_default() += 1;
        }
        id
    }

    /// Removes one pod of this class from `node`.
    pub(crate) fn remove(&mut self, id: u64, node: NodeId) {
        let Some(class) = self.classes.get_mut(&id) else { return };
        let Some(count) = class.nodes.get_mut(&node) else { return };
        *count -= 1;
        if *count == 0 {
            class.nodes.remove(&node);
        }
        if !class.nodes.is_empty() {
            return;
        }
        let pod = class.pod.clone();
        let key = self.class_key(&pod);
        self.classes.remove(&id);
        let ids = self.ids.get_or_default(&key);
        ids.retain(|other| *other != id);
        if ids.is_empty() {
            self.ids.remove(&key);
        }
        self.labels.remove(&key.0, &id, &key.1);
        self.labels.remove(&ALL_NAMESPACES, &id, &key.1);
        for (index, (namespace, _)) in affinity_term_selectors(&pod).into_iter().enumerate() {
            self.terms.set_selector(&namespace, (id, index), None);
        }
    }

    /// Returns the pod classes that may match an affinity term of `pod`, or whose own terms may match `pod`.
    pub(crate) fn related_classes(&self, pod: &Pod) -> Vec<Shared<AffinityClass>> {
        let mut ids: OrderedSet<u64> = OrderedSet::new();
        for (namespace, selector) in affinity_term_selectors(pod) {
            ids.extend(
                self.labels
                    .matching_keys(&namespace, selector_requirements(selector))
                    .into_iter()
                    .copied(),
            );
        }
        for namespace in [&pod.metadata.namespace, &ALL_NAMESPACES] {
            let terms = self.terms.matching_selectors(namespace, &pod.metadata.labels);
            ids.extend(terms.into_iter().map(|(id, _)| *id));
        }
        ids.iter().filter_map(|id| self.classes.get(id)).cloned().collect()
    }
}
