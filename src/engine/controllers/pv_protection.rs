//! PV protection controller: keeps a deleted PersistentVolume until it is no longer bound.
//!
//! Admission has put a finalizer on it (`StorageObjectInUseProtection`); here it comes off.
//!
//! Soft state: none.
//!
//! Source: kubernetes/kubernetes:pkg/controller/volume/pvprotection/pv_protection_controller.go.

use crate::api::persistent_volume::BOUND;
use crate::api::well_known_constants::FINALIZER_PV_PROTECTION;
use crate::api::{Kind, ObjectKey, PersistentVolume};
use crate::wire::api::{ApiCall, Patch, Spelling};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;

/// The PV protection controller.
#[derive(Clone, Debug)]
pub struct PvProtectionController;

impl Controller for PvProtectionController {
    /// A volume.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "persistentvolume-protection-controller";
    const ACCOUNT: &'static str = "pv-protection-controller";
    const KINDS: &'static [Kind] = &[Kind::PersistentVolume];

    fn new(_config: &Config) -> Self {
        PvProtectionController
    }

    fn spelled(call: &ApiCall) -> Option<Spelling> {
        super::as_update(call)
    }

    fn observe(&mut self, _view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if change.new.as_ref().is_some_and(|own| own.meta().is_terminating()) {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let free = view.caches.get::<PersistentVolume>(key).is_some_and(|own| {
            let meta = &own.metadata;
            let held = meta.finalizers.contains(&FINALIZER_PV_PROTECTION);
            meta.is_terminating() && held && own.status.phase != BOUND
        });
        if !free {
            return Plan::done();
        }
        let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER_PV_PROTECTION]));
        let kind = Kind::PersistentVolume;
        Plan::then(vec![ApiCall::Patch { kind, key: key.clone(), patch }], ())
    }

    fn resume(&mut self, _: &View<'_>, _: &ObjectKey, (): (), answers: Vec<Answer>) -> Plan<()> {
        super::made_or_there(&answers)
    }
}
