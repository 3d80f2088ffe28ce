//! Pods that were assigned a node and wait for their volumes, and the subset to check again.

use std::sync::Arc;

use crate::api::{ObjectKey, Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet, SimTime};

use super::node_info::PodInfo;
use super::volume_binder::claimed;

/// A pod that has its node, and waits for its volumes there.
#[derive(Clone, Debug)]
pub(super) struct Held {
    pub(super) pod: Arc<PodInfo>,
    pub(super) node: Str,
    pub(super) until: SimTime,
    /// The volumes that were taken for its own before the API server showed it.
    pub(super) volumes: Vec<Str>,
    /// Its claims that were told the node, with the version in which each says so.
    pub(super) told: OrderedMap<ObjectKey, u64>,
    /// What the API server answered when it refused to write something for it.
    pub(super) refused: Option<Str>,
}

impl Held {
    /// The claims that the pod names.
    pub(super) fn claims(&self) -> impl Iterator<Item = ObjectKey> {
        let namespace = &self.pod.pod.metadata.namespace;
        claimed(&self.pod.pod).map(|name| ObjectKey::new(namespace.clone(), name))
    }
}

/// The pods that wait for volumes, by identity.
///
/// There may be thousands, and messages come all the time: only those are looked at that something
/// happened to.
#[derive(Clone, Debug, Default)]
pub(super) struct HeldPods {
    pods: OrderedMap<Uid, Held>,
    /// Who waits for a claim.
    waiting: OrderedMap<ObjectKey, OrderedSet<Uid>>,
    /// Who gives up when.
    due: OrderedSet<(SimTime, Uid)>,
    /// Whom something happened to since the last look.
    touched: OrderedSet<Uid>,
}

impl HeldPods {
    /// One more pod waits; it is worth a first look.
    pub(super) fn insert(&mut self, held: Held) {
        let uid = held.pod.pod.metadata.uid;
        for claim in held.claims() {
            self.waiting.entry(claim).or_default().insert(uid);
        }
        self.due.insert((held.until, uid));
        self.touched.insert(uid);
        self.pods.insert(uid, held);
    }

    pub(super) fn get(&self, pod: Uid) -> Option<&Held> {
        self.pods.get(&pod)
    }

    /// A pod waits no more.
    pub(super) fn remove(&mut self, pod: Uid) -> Option<Held> {
        let held = self.pods.remove(&pod)?;
        for claim in held.claims() {
            if let Some(others) = self.waiting.get_mut(&claim) {
                others.remove(&pod);
                if others.is_empty() {
                    self.waiting.remove(&claim);
                }
            }
        }
        self.due.remove(&(held.until, pod));
        Some(held)
    }

    /// Something about this pod is different.
    pub(super) fn touch(&mut self, pod: Uid) -> Option<&mut Held> {
        let held = self.pods.get_mut(&pod)?;
        self.touched.insert(pod);
        Some(held)
    }

    /// Something about this claim is different.
    pub(super) fn touch_claim(&mut self, claim: &ObjectKey) {
        self.touched.extend(self.waiting.get(claim).into_iter().flatten().copied());
    }

    /// A node is gone.
    pub(super) fn touch_node(&mut self, node: &Str) {
        let there = self.pods.iter().filter(|(_, held)| held.node == *node);
        self.touched.extend(there.map(|(uid, _)| *uid));
    }

    /// Those that are worth a look: something happened to them, or their time is over.
    pub(super) fn take_touched(&mut self, now: SimTime) -> OrderedSet<Uid> {
        let mut touched = std::mem::take(&mut self.touched);
        touched.extend(self.due.iter().take_while(|(at, _)| *at <= now).map(|(_, uid)| *uid));
        touched
    }

    /// When the next one gives up.
    pub(super) fn next_due(&self) -> Option<SimTime> {
        self.due.first().map(|(at, _)| *at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Pod;
    use serde_json::json;

    fn held(uid: u64, claim: &str, until: u64) -> Held {
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": claim}}]);
        let pod = json!({"metadata": {"name": claim, "namespace": "default"},
            "spec": {"containers": [], "volumes": volumes}});
        let mut pod: Pod = serde_json::from_value(pod).expect("a pod");
        pod.metadata.uid = Uid::new(uid);
        Held {
            pod: Arc::new(PodInfo::of(Arc::new(pod))),
            node: "n1".into(),
            until: SimTime::from_secs(until),
            volumes: Vec::new(),
            told: OrderedMap::new(),
            refused: None,
        }
    }

    #[test]
    fn only_those_are_looked_at_that_something_happened_to() {
        let mut pods = HeldPods::default();
        pods.insert(held(1, "a", 100));
        pods.insert(held(2, "b", 200));
        let looked = |pods: &mut HeldPods, at| -> Vec<Uid> {
            pods.take_touched(SimTime::from_secs(at)).into_iter().collect()
        };
        assert_eq!(looked(&mut pods, 1), [Uid::new(1), Uid::new(2)], "a first look");
        assert_eq!(looked(&mut pods, 1), [], "nothing happened");
        pods.touch_claim(&ObjectKey::new("default", "b"));
        assert_eq!(looked(&mut pods, 1), [Uid::new(2)]);
        assert_eq!(pods.next_due(), Some(SimTime::from_secs(100)));
        assert_eq!(looked(&mut pods, 100), [Uid::new(1)], "its time is over");
        pods.remove(Uid::new(1));
        pods.touch_claim(&ObjectKey::new("default", "a"));
        assert_eq!(looked(&mut pods, 100), []);
        assert_eq!(pods.next_due(), Some(SimTime::from_secs(200)));
    }
}
