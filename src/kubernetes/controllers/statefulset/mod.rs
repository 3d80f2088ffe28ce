//! StatefulSet controller: manages ordered pods with stable names and their own claims.
//!
//! A sync claims pods and revisions, finds the template's revision, plans the changes ([`plan_pod_changes`]),
//! executes them phase by phase, updates the status and prunes old revisions.
//!
//! Soft state: the controller caches in memory which pods need no action. Pod names are deterministic, so no
//! pod is created twice.
//!
//! | File | Contents |
//! |---|---|
//! | `plan_pod_changes` | plans the next actions |
//! | `pod_identity` | names, ordinals and claims of the pods |
//! | `pvc_retention` | the PVC retention policy |
//! | `settled_pods` | the pods that a sync can skip |
//! | `status` | computing the status |
//! | `sync` | the state machine of one sync |
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset.

pub mod plan_pod_changes;
pub mod pod_identity;
pub mod pvc_retention;
mod settled_pods;
pub mod status;
mod sync;

#[cfg(test)]
mod tests;

use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Pod, StatefulSet};
use crate::kernel::OrderedMap;
use crate::wire::api::{ApiCall, VerbAndSubresource};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;
use super::pod_control::{affected_owners, is_relevant_pod_change};
use settled_pods::SettledPods;

pub use sync::{StatefulSetSync, truncate_history};

#[derive(Clone, Debug, Default)]
pub struct StatefulSetController {
    settled: OrderedMap<ObjectKey, SettledPods>,
}

impl StatefulSetController {
    pub(crate) const NEW: Self = StatefulSetController { settled: OrderedMap::new() };
}

impl Controller for StatefulSetController {
    type Key = ObjectKey;
    type Progress = Box<StatefulSetSync>;

    const NAME: &'static str = "statefulset-controller";
    const KINDS: &'static [Kind] = &[Kind::StatefulSet, Kind::Pod, Kind::PersistentVolumeClaim];

    fn new(_config: &Config) -> Self {
        StatefulSetController::NEW
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_statefulset_syncs
    }

    fn spelled(call: &ApiCall) -> Option<VerbAndSubresource> {
        super::update_spelling_for_patch(call)
            .filter(|_| call.kind() == Kind::PersistentVolumeClaim)
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((old, new)) = change.of::<Pod>() {
            for meta in old.into_iter().chain(new).map(|pod| &pod.metadata) {
                let owner = meta.controller().filter(|owner| owner.kind == Kind::StatefulSet);
                let key =
                    owner.map(|owner| ObjectKey::new(meta.namespace.clone(), owner.name.clone()));
                if let Some(settled) = key.and_then(|key| self.settled.get_mut(&key)) {
                    settled.invalidate_pod(&meta.name);
                }
            }
            if is_relevant_pod_change(old, new) {
                let keys =
                    affected_owners::<StatefulSet>(view, (old, new), |set| &set.spec.selector);
                keys.into_iter().for_each(|key| queue.add(key));
            }
        } else if let Some((_, new)) = change.of::<PersistentVolumeClaim>() {
            let ObjectKey { namespace, name } = change.key();
            // A claim is named TEMPLATE-SET-ORDINAL, and either name may contain dashes.
            let (parent, ordinal) = pod_identity::parse_set_name_and_ordinal(&name);
            let mut sets: Vec<&str> =
                parent.match_indices('-').map(|(dash, _)| &parent[dash + 1..]).collect();
            sets.sort_unstable();
            for key in sets.into_iter().map(|set| ObjectKey::new(namespace.clone(), set)) {
                if let Some(settled) = self.settled.get_mut(&key) {
                    settled.invalidate_ordinal(ordinal);
                }
                // A new pod may be waiting for its predecessor's claim to be deleted.
                if new.is_none() && view.caches.get::<StatefulSet>(&key).is_some() {
                    queue.add(key);
                }
            }
        } else {
            queue.add(change.key());
        }
    }

    fn looks_through(&self, view: &ControllerView<'_>, key: &ObjectKey) -> usize {
        let set = view.caches.get::<StatefulSet>(key);
        set.map_or(0, |set| view.caches.count_controlled_by::<Pod>(set.metadata.uid))
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let mut settled = self.settled.remove(key);
        let Some(set) = view.caches.get::<StatefulSet>(key) else { return ReconcilePlan::done() };
        let plan = StatefulSetSync::start_sync(view, set, &mut settled);
        self.settled.extend(settled.map(|settled| (key.clone(), settled)));
        plan
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        _key: &ObjectKey,
        sync: Box<StatefulSetSync>,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        sync.resume_sync(view, answers)
    }
}
