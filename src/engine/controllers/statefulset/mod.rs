//! StatefulSet controller: manages ordered pods with stable names and their own claims.
//!
//! One look: claim pods and revisions, find the revision of the template, decide ([`plan_pod_changes`]), do
//! it phase by phase, report, delete old revisions.
//!
//! Soft state: none. What was made has a name, so nothing is made twice.
//!
//! | file | what lives there |
//! |---|---|
//! | `plan_pod_changes` | plans the next actions |
//! | `pod_identity` | names, ordinals and claims of the pods |
//! | `pvc_retention` | the PVC retention policy |
//! | `status` | the counts |
//! | `sync` | the state machine of one sync |
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset.

pub mod plan_pod_changes;
pub mod pod_identity;
pub mod pvc_retention;
pub mod status;
mod sync;

#[doc(hidden)]
pub use crate::aliases::controllers_statefulset::*;
#[cfg(test)]
mod tests;

use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Pod, Resource, StatefulSet};
use crate::wire::api::{ApiCall, Spelling};

use super::adoption_and_pod_results::{concerned, matters};
use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;

pub use sync::{SyncState, superfluous};

/// The StatefulSet controller.
#[derive(Clone, Debug)]
pub struct StatefulSetController;

impl Controller for StatefulSetController {
    type Key = ObjectKey;
    type Progress = Box<SyncState>;

    const NAME: &'static str = "statefulset-controller";
    const KINDS: &'static [Kind] = &[Kind::StatefulSet, Kind::Pod, Kind::PersistentVolumeClaim];

    fn new(_config: &Config) -> Self {
        StatefulSetController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_statefulset_syncs
    }

    fn spelled(call: &ApiCall) -> Option<Spelling> {
        super::as_update(call).filter(|_| call.kind() == Kind::PersistentVolumeClaim)
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((old, new)) = change.of::<Pod>() {
            if matters(old, new) {
                let keys = concerned::<StatefulSet>(view, (old, new), |set| &set.spec.selector);
                keys.into_iter().for_each(|key| queue.add(key));
            }
        } else if let Some((old, new)) = change.of::<PersistentVolumeClaim>() {
            // A pod may wait until the claim of the one before it is gone.
            if let (Some(claim), None) = (old, new) {
                let all = view.caches.in_namespace::<StatefulSet>(&claim.metadata.namespace);
                let has = |set: &&std::sync::Arc<StatefulSet>| {
                    let (parent, _) = pod_identity::parent_and_ordinal(&claim.metadata.name);
                    parent
                        .strip_suffix(set.metadata.name.as_str())
                        .is_some_and(|it| it.ends_with('-'))
                };
                all.filter(has).for_each(|set| queue.add(set.key()));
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
        match view.caches.get::<StatefulSet>(key) {
            Some(set) => SyncState::begin(view, set),
            None => Plan::done(),
        }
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
