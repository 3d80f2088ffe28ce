//! StatefulSet controller: manages ordered pods with stable names and their own claims.
//!
//! One look: claim pods and revisions, find the revision of the template, decide ([`plan_pod_changes`]), do
//! it phase by phase, report, delete old revisions.
//!
//! Soft state: which pods need nothing. What was made has a name, so nothing is made twice.
//!
//! | file | what lives there |
//! |---|---|
//! | `plan_pod_changes` | plans the next actions |
//! | `pod_identity` | names, ordinals and claims of the pods |
//! | `pvc_retention` | the PVC retention policy |
//! | `settled_pods` | the pods that a sync can skip |
//! | `status` | the counts |
//! | `sync` | the state machine of one sync |
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset.

pub mod plan_pod_changes;
pub mod pod_identity;
pub mod pvc_retention;
mod settled_pods;
pub mod status;
mod sync;

#[doc(hidden)]
pub use crate::aliases::controllers_statefulset::*;
#[cfg(test)]
mod tests;

use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Pod, StatefulSet};
use crate::kernel::OrderedMap;
use crate::wire::api::{ApiCall, Spelling};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;
use super::pod_control::{concerned, matters};
use settled_pods::SettledPods;

pub use sync::{SyncState, superfluous};

/// The StatefulSet controller.
#[derive(Clone, Debug, Default)]
pub struct StatefulSetController {
    settled: OrderedMap<ObjectKey, SettledPods>,
}

impl StatefulSetController {
    /// The controller before its first sync.
    pub(crate) const NEW: Self = StatefulSetController { settled: OrderedMap::new() };
}

impl Controller for StatefulSetController {
    type Key = ObjectKey;
    type Progress = Box<SyncState>;

    const NAME: &'static str = "statefulset-controller";
    const KINDS: &'static [Kind] = &[Kind::StatefulSet, Kind::Pod, Kind::PersistentVolumeClaim];

    fn new(_config: &Config) -> Self {
        StatefulSetController::NEW
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_statefulset_syncs
    }

    fn spelled(call: &ApiCall) -> Option<Spelling> {
        super::as_update(call).filter(|_| call.kind() == Kind::PersistentVolumeClaim)
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((old, new)) = change.of::<Pod>() {
            for meta in old.into_iter().chain(new).map(|pod| &pod.metadata) {
                let owner = meta.controller().filter(|owner| owner.kind == Kind::StatefulSet);
                let key = owner.map(|it| ObjectKey::new(meta.namespace.clone(), it.name.clone()));
                if let Some(known) = key.and_then(|key| self.settled.get_mut(&key)) {
                    known.touch(&meta.name);
                }
            }
            if matters(old, new) {
                let keys = concerned::<StatefulSet>(view, (old, new), |set| &set.spec.selector);
                keys.into_iter().for_each(|key| queue.add(key));
            }
        } else if let Some((_, new)) = change.of::<PersistentVolumeClaim>() {
            let ObjectKey { namespace, name } = change.key();
            // A claim is named TEMPLATE-SET-ORDINAL, and either name may contain dashes.
            let (parent, ordinal) = pod_identity::parent_and_ordinal(&name);
            let mut sets: Vec<&str> =
                parent.match_indices('-').map(|(dash, _)| &parent[dash + 1..]).collect();
            sets.sort_unstable();
            for key in sets.into_iter().map(|set| ObjectKey::new(namespace.clone(), set)) {
                if let Some(known) = self.settled.get_mut(&key) {
                    known.unsettle(ordinal);
                }
                // A pod may wait until the claim of the one before it is gone.
                if new.is_none() && view.caches.get::<StatefulSet>(&key).is_some() {
                    queue.add(key);
                }
            }
        } else {
            queue.add(change.key());
        }
    }

    fn looks_through(&self, view: &View<'_>, key: &ObjectKey) -> usize {
        let set = view.caches.get::<StatefulSet>(key);
        set.map_or(0, |set| view.caches.count_controlled_by::<Pod>(set.metadata.uid))
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Box<SyncState>> {
        let mut known = self.settled.remove(key);
        let Some(set) = view.caches.get::<StatefulSet>(key) else { return Plan::done() };
        let plan = SyncState::begin(view, set, &mut known);
        self.settled.extend(known.map(|known| (key.clone(), known)));
        plan
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        _key: &ObjectKey,
        look: Box<SyncState>,
        answers: Vec<Answer>,
    ) -> Plan<Box<SyncState>> {
        look.answered(view, answers)
    }
}
