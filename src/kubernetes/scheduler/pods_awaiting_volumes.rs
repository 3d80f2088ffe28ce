//! Tracks the pods that have been assigned a node and are waiting for their volumes, and which of them need
//! to be checked again.

use std::sync::Arc;

use crate::api::{ObjectKey, Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet, SimTime};

use super::node_info::PodInfo;
use super::volume_binder::claim_names;

#[derive(Clone, Debug)]
pub(super) struct PodAwaitingVolumes {
    pub(super) pod: Arc<PodInfo>,
    pub(super) node: Str,
    pub(super) deadline: SimTime,
    /// The volumes assumed to be bound before the API server confirms it.
    pub(super) volumes: Vec<Str>,
    /// The claims that were annotated with the selected node, and the resource version that each update
    /// produced.
    pub(super) annotated: OrderedMap<ObjectKey, u64>,
    /// The error of a failed API write.
    pub(super) error: Option<Str>,
}

impl PodAwaitingVolumes {
    pub(super) fn claims(&self) -> impl Iterator<Item = ObjectKey> {
        let namespace = &self.pod.pod.metadata.namespace;
        claim_names(&self.pod.pod).map(|name| ObjectKey::new(namespace.clone(), name))
    }
}

/// The pods that wait for volumes, by UID.
///
/// Thousands of pods may be waiting, so only the pods affected by a change are checked again.
#[derive(Clone, Debug, Default)]
pub(super) struct PodsAwaitingVolumes {
    pods: OrderedMap<Uid, PodAwaitingVolumes>,
    /// The pods that wait for each claim.
    waiting: OrderedMap<ObjectKey, OrderedSet<Uid>>,
    /// The deadlines, earliest first.
    due: OrderedSet<(SimTime, Uid)>,
    /// The pods affected since the last check.
    touched: OrderedSet<Uid>,
}

impl PodsAwaitingVolumes {
    /// Adds a pod and marks it for checking.
    pub(super) fn insert(&mut self, entry: PodAwaitingVolumes) {
        let uid = entry.pod.pod.metadata.uid;
        for claim in entry.claims() {
            self.waiting.entry(claim).or_default().insert(uid);
        }
        self.due.insert((entry.deadline, uid));
        self.touched.insert(uid);
        self.pods.insert(uid, entry);
    }

    pub(super) fn get(&self, pod: Uid) -> Option<&PodAwaitingVolumes> {
        self.pods.get(&pod)
    }

    pub(super) fn remove(&mut self, pod: Uid) -> Option<PodAwaitingVolumes> {
        let entry = self.pods.remove(&pod)?;
        for claim in entry.claims() {
            if let Some(others) = self.waiting.get_mut(&claim) {
                others.remove(&pod);
                if others.is_empty() {
                    self.waiting.remove(&claim);
                }
            }
        }
        self.due.remove(&(entry.deadline, pod));
        Some(entry)
    }

    /// Marks a pod for rechecking.
    pub(super) fn mark_for_recheck(&mut self, pod: Uid) -> Option<&mut PodAwaitingVolumes> {
        let entry = self.pods.get_mut(&pod)?;
        self.touched.insert(pod);
        Some(entry)
    }

    /// Schedules a recheck of the pods that are waiting for this claim.
    pub(super) fn recheck_pods_with_claim(&mut self, claim: &ObjectKey) {
        self.touched.extend(self.waiting.get(claim).into_iter().flatten().copied());
    }

    /// Schedules a recheck of the pods that were assigned to a node that has been deleted.
    pub(super) fn recheck_pods_on_node(&mut self, node: &Str) {
        let on_node = self.pods.iter().filter(|(_, entry)| entry.node == *node);
        self.touched.extend(on_node.map(|(uid, _)| *uid));
    }

    /// Returns the pods that are marked for a recheck or whose deadline has passed.
    pub(super) fn take_pods_to_recheck(&mut self, now: SimTime) -> OrderedSet<Uid> {
        let mut touched = std::mem::take(&mut self.touched);
        touched.extend(self.due.iter().take_while(|(at, _)| *at <= now).map(|(_, uid)| *uid));
        touched
    }

    /// The earliest deadline.
    pub(super) fn next_deadline(&self) -> Option<SimTime> {
        self.due.first().map(|(at, _)| *at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Pod;
    use serde_json::json;

    fn make_waiting_pod(uid: u64, claim: &str, deadline: u64) -> PodAwaitingVolumes {
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": claim}}]);
        let pod = json!({"metadata": {"name": claim, "namespace": "default"},
            "spec": {"containers": [], "volumes": volumes}});
        let mut pod: Pod = serde_json::from_value(pod).expect("a pod");
        pod.metadata.uid = Uid::new(uid);
        PodAwaitingVolumes {
            pod: Arc::new(PodInfo::of(Arc::new(pod))),
            node: "n1".into(),
            deadline: SimTime::from_secs(deadline),
            volumes: Vec::new(),
            annotated: OrderedMap::new(),
            error: None,
        }
    }

    #[test]
    fn only_changed_or_expired_pods_are_rechecked() {
        let mut pods = PodsAwaitingVolumes::default();
        pods.insert(make_waiting_pod(1, "a", 100));
        pods.insert(make_waiting_pod(2, "b", 200));
        let recheck = |pods: &mut PodsAwaitingVolumes, at| -> Vec<Uid> {
            pods.take_pods_to_recheck(SimTime::from_secs(at)).into_iter().collect()
        };
        assert_eq!(recheck(&mut pods, 1), [Uid::new(1), Uid::new(2)], "first check");
        assert_eq!(recheck(&mut pods, 1), [], "nothing happened");
        pods.recheck_pods_with_claim(&ObjectKey::new("default", "b"));
        assert_eq!(recheck(&mut pods, 1), [Uid::new(2)]);
        assert_eq!(pods.next_deadline(), Some(SimTime::from_secs(100)));
        assert_eq!(recheck(&mut pods, 100), [Uid::new(1)], "it has expired");
        pods.remove(Uid::new(1));
        pods.recheck_pods_with_claim(&ObjectKey::new("default", "a"));
        assert_eq!(recheck(&mut pods, 100), []);
        assert_eq!(pods.next_deadline(), Some(SimTime::from_secs(200)));
    }
}
