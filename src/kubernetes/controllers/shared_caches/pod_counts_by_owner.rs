//! Total and ready pod counts for each owner, by label set. They are updated incrementally, so that
//! a pod change does not recount thousands of pods.

use std::sync::Arc;

use crate::api::{LabelRequirement, LabelSelector, Labels, Pod, Uid};
use crate::client::PER_POD_LABELS;
use crate::kernel::SharedMap;

/// Returns a pod's labels, excluding those whose values differ between the pods of a workload.
pub fn shared_labels(labels: &Labels) -> Labels {
    crate::client::shared_labels(labels)
}

/// The labels whose values differ between the pods of one workload.
pub(crate) fn per_pod_labels(labels: &Labels) -> Labels {
    let pairs = labels.iter().filter(|(key, _)| PER_POD_LABELS.contains(&key.as_str()));
    pairs.map(|(key, value)| (key.clone(), value.clone())).collect()
}

/// A label selector for pods.
pub trait PodSelector {
    /// Whether the selector matches these labels.
    fn selects(&self, labels: &Labels) -> bool;
    /// Whether the selector refers to the label `key`.
    fn names(&self, key: &str) -> bool;
    /// Returns the labels and expressions that every matching pod must satisfy. They are used to look up pods
    /// in an index.
    fn requirements(&self) -> Option<(&Labels, &[LabelRequirement])> {
        None
    }
}

/// All labels must match, as in a Service selector.
impl PodSelector for Labels {
    fn selects(&self, labels: &Labels) -> bool {
        labels.contains_all(self)
    }

    fn names(&self, key: &str) -> bool {
        self.get(key).is_some()
    }

    fn requirements(&self) -> Option<(&Labels, &[LabelRequirement])> {
        Some((self, &[]))
    }
}

impl PodSelector for LabelSelector {
    fn selects(&self, labels: &Labels) -> bool {
        self.matches(labels)
    }

    fn names(&self, key: &str) -> bool {
        let expressions = &self.match_expressions;
        self.match_labels.names(key) || expressions.iter().any(|expression| expression.key == *key)
    }

    fn requirements(&self) -> Option<(&Labels, &[LabelRequirement])> {
        Some(crate::client::selector_requirements(self))
    }
}

/// Whether the selector refers to a per-pod label.
pub fn uses_per_pod_labels(selector: &impl PodSelector) -> bool {
    PER_POD_LABELS.iter().any(|key| selector.names(key))
}

/// Active pods with the same labels and the same controller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PodGroupCounts {
    /// The labels that all pods in the group have in common.
    pub labels: Labels,
    /// The number of active pods.
    pub active: i32,
    /// The number of ready pods.
    pub ready: i32,
}

/// Pod counts by controller UID and label set.
#[derive(Clone, Debug, Default)]
pub struct PodCounts {
    groups: SharedMap<Uid, Vec<PodGroupCounts>>,
}

/// A pod's controller UID, labels and readiness.
type CountedPodFields<'p> = (Uid, &'p Labels, bool);

/// Returns `None` for terminated, terminating and unowned pods.
fn counted_fields(pod: &Arc<Pod>) -> Option<CountedPodFields<'_>> {
    let active = !pod.is_terminal() && !pod.metadata.is_terminating();
    let owner = pod.metadata.controller().filter(|_| active)?;
    Some((owner.uid, &pod.metadata.labels, pod.is_ready()))
}

impl PodCounts {
    /// The active pod counts for a controller UID.
    pub fn of(&self, controller: Uid) -> &[PodGroupCounts] {
        self.groups.get(&controller).map_or(&[], Vec::as_slice)
    }

    /// Updates the counts for an added, changed or deleted pod.
    pub fn change(&mut self, old: Option<&Arc<Pod>>, new: Option<&Arc<Pod>>) {
        let (old, new) = (old.and_then(counted_fields), new.and_then(counted_fields));
        if old != new {
            old.into_iter().for_each(|pod| self.adjust_pod_counts(pod, -1));
            new.into_iter().for_each(|pod| self.adjust_pod_counts(pod, 1));
        }
    }

    fn adjust_pod_counts(&mut self, (controller, labels, ready): CountedPodFields<'_>, delta: i32) {
        let labels = shared_labels(labels);
        let groups = self.groups.get_or_default(&controller);
        let index = groups.iter().position(|group| group.labels == labels).unwrap_or_else(|| {
            groups.push(PodGroupCounts { labels, active: 0, ready: 0 });
            groups.len() - 1
        });
        let group = &mut groups[index];
        group.active += delta;
        group.ready += if ready { delta } else { 0 };
        if group.active == 0 {
            groups.remove(index);
        }
        if groups.is_empty() {
            self.groups.remove(&controller);
        }
    }
}
