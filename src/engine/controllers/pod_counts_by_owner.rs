//! Total and ready pod counts for each owner, by label set. They are updated incrementally, so that
//! a pod change does not recount thousands of pods.

use std::sync::Arc;

use crate::api::{LabelRequirement, LabelSelector, Labels, Pod, Uid};
use crate::client::OWN_LABELS;
use crate::kernel::SharedMap;

/// The labels that a pod shares with others of its kind.
#[must_use]
pub fn shared_labels(labels: &Labels) -> Labels {
    crate::client::shared_labels(labels)
}

/// The labels that a pod of a set has for itself.
pub(super) fn own_labels(labels: &Labels) -> Labels {
    let own = labels.iter().filter(|(key, _)| OWN_LABELS.contains(&key.as_str()));
    own.map(|(key, value)| (key.clone(), value.clone())).collect()
}

/// What selects pods by their labels.
pub trait Selects {
    /// Whether it selects a pod with these labels.
    fn selects(&self, labels: &Labels) -> bool;
    /// Whether it depends on the label `key`.
    fn names(&self, key: &str) -> bool;
    /// Pairs and expressions that every selected pod meets; an index narrows the search by them.
    #[doc(hidden)]
    fn requirements(&self) -> Option<(&Labels, &[LabelRequirement])> {
        None
    }
}

/// Every pair must be there, as in a Service's selector.
impl Selects for Labels {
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

impl Selects for LabelSelector {
    fn selects(&self, labels: &Labels) -> bool {
        self.matches(labels)
    }

    fn names(&self, key: &str) -> bool {
        let expressions = &self.match_expressions;
        self.match_labels.names(key) || expressions.iter().any(|it| it.key == *key)
    }

    fn requirements(&self) -> Option<(&Labels, &[LabelRequirement])> {
        Some(crate::client::requirements(self))
    }
}

/// Whether a selector tells pods of one class apart.
#[must_use]
pub fn tells_apart(selector: &impl Selects) -> bool {
    OWN_LABELS.iter().any(|key| selector.names(key))
}

/// Active pods with the same labels and the same controller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Class {
    /// What they share.
    pub labels: Labels,
    /// How many they are.
    pub active: i32,
    /// How many of them are ready.
    pub ready: i32,
}

/// The classes of pods by the controller object that manages them.
#[derive(Clone, Debug, Default)]
pub struct PodCounts {
    classes: SharedMap<Uid, Vec<Class>>,
}

/// What of a pod is counted: its controller, its labels, and whether it is ready.
type Counted<'p> = (Uid, &'p Labels, bool);

/// None for a pod that has ended, is being deleted, or belongs to nobody.
fn counted(pod: &Arc<Pod>) -> Option<Counted<'_>> {
    let active = !pod.is_terminal() && !pod.metadata.is_terminating();
    let owner = pod.metadata.controller().filter(|_| active)?;
    Some((owner.uid, &pod.metadata.labels, pod.is_ready()))
}

impl PodCounts {
    /// The active pods of a controller object.
    #[must_use]
    pub fn of(&self, controller: Uid) -> &[Class] {
        self.classes.get(&controller).map_or(&[], Vec::as_slice)
    }

    /// A pod came, changed or went.
    pub fn change(&mut self, old: Option<&Arc<Pod>>, new: Option<&Arc<Pod>>) {
        let (old, new) = (old.and_then(counted), new.and_then(counted));
        if old != new {
            old.into_iter().for_each(|pod| self.count(pod, -1));
            new.into_iter().for_each(|pod| self.count(pod, 1));
        }
    }

    fn count(&mut self, (controller, labels, ready): Counted<'_>, by: i32) {
        let labels = shared_labels(labels);
        let classes = self.classes.get_or_default(&controller);
        let place = classes.iter().position(|class| class.labels == labels).unwrap_or_else(|| {
            classes.push(Class { labels, active: 0, ready: 0 });
            classes.len() - 1
        });
        let class = &mut classes[place];
        class.active += by;
        class.ready += if ready { by } else { 0 };
        if class.active == 0 {
            classes.remove(place);
        }
        if classes.is_empty() {
            self.classes.remove(&controller);
        }
    }
}
