//! PV protection controller: keeps a deleted PersistentVolume until it is no longer bound.
//!
//! It removes the finalizer that the `StorageObjectInUseProtection` admission plugin adds.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Source: kubernetes/kubernetes:pkg/controller/volume/pvprotection/pv_protection_controller.go.

use crate::api::persistent_volume::BOUND;
use crate::api::well_known_constants::FINALIZER_PV_PROTECTION;
use crate::api::{Kind, ObjectKey, PersistentVolume};
use crate::wire::api::{ApiCall, Patch, VerbAndSubresource};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

#[derive(Clone, Debug)]
pub struct PvProtectionController;

impl Controller for PvProtectionController {
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "persistentvolume-protection-controller";
    const ACCOUNT: &'static str = "pv-protection-controller";
    const KINDS: &'static [Kind] = &[Kind::PersistentVolume];

    fn new(_config: &Config) -> Self {
        PvProtectionController
    }

    fn spelled(call: &ApiCall) -> Option<VerbAndSubresource> {
        super::update_spelling_for_patch(call)
    }

    fn observe(
        &mut self,
        _view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if change.new.as_ref().is_some_and(|volume| volume.meta().is_terminating()) {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let releasable = view.caches.get::<PersistentVolume>(key).is_some_and(|volume| {
            let meta = &volume.metadata;
            let protected = meta.finalizers.contains(&FINALIZER_PV_PROTECTION);
            meta.is_terminating() && protected && volume.status.phase != BOUND
        });
        if !releasable {
            return ReconcilePlan::done();
        }
        let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER_PV_PROTECTION]));
        let kind = Kind::PersistentVolume;
        ReconcilePlan::then(vec![ApiCall::Patch { kind, key: key.clone(), patch }], ())
    }

    fn resume(
        &mut self,
        _: &ControllerView<'_>,
        _: &ObjectKey,
        (): (),
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<()> {
        super::finish_after_create(&answers)
    }
}
