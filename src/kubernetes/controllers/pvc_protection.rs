//! PVC protection controller: keeps a deleted PersistentVolumeClaim until no pod uses it.
//!
//! It removes the finalizer that the `StorageObjectInUseProtection` admission plugin adds.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: the finalizer is not added to existing claims, and the cache is not double-checked against the
//! API server.
//! Source: kubernetes/kubernetes:pkg/controller/volume/pvcprotection/pvc_protection_controller.go.

use crate::api::well_known_constants::FINALIZER_PVC_PROTECTION;
use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Pod};
use crate::wire::api::{ApiCall, Patch, VerbAndSubresource};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;
use super::pods_by_pvc::claim_keys;

#[derive(Clone, Debug)]
pub struct PvcProtectionController;

impl Controller for PvcProtectionController {
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "persistentvolumeclaim-protection-controller";
    const ACCOUNT: &'static str = "pvc-protection-controller";
    const KINDS: &'static [Kind] = &[Kind::PersistentVolumeClaim, Kind::Pod];

    fn new(_config: &Config) -> Self {
        PvcProtectionController
    }

    fn spelled(call: &ApiCall) -> Option<VerbAndSubresource> {
        super::update_spelling_for_patch(call)
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        let is_deleted = |key: &ObjectKey| {
            let claim = view.caches.get::<PersistentVolumeClaim>(key);
            claim.is_some_and(|claim| claim.metadata.is_terminating())
        };
        if change.kind() == Kind::PersistentVolumeClaim {
            if change.new.as_ref().is_some_and(|claim| claim.meta().is_terminating()) {
                queue.add(change.key());
            }
        } else if let Some((Some(pod), new)) = change.of::<Pod>()
            && new.is_none_or(|new| new.metadata.uid != pod.metadata.uid)
        {
            // A relist reports a replaced pod as an update. Source: `podAddedDeletedUpdated`.
            claim_keys(pod).filter(is_deleted).for_each(|key| queue.add(key));
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let claim = view.caches.get::<PersistentVolumeClaim>(key);
        let is_protected = claim.is_some_and(|claim| {
            let meta = &claim.metadata;
            meta.is_terminating() && meta.finalizers.contains(&FINALIZER_PVC_PROTECTION)
        });
        // Unscheduled pods do not use the claim yet.
        let mut pods = view.caches.pods_with_claim(key);
        if !is_protected || pods.any(|pod| !pod.spec.node_name.is_empty()) {
            return ReconcilePlan::done();
        }
        let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER_PVC_PROTECTION]));
        let kind = Kind::PersistentVolumeClaim;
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

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Harness, default_namespace_key};
    use super::*;
    use crate::api::Object;

    #[test]
    fn terminating_claim_is_removed_once_no_pod_uses_it() {
        let mut harness = Harness::with_controller::<PvcProtectionController>();
        let object =
            |kind: Kind, json: serde_json::Value| Object::from_json(kind, json).expect("an object");
        let claim = serde_json::json!({
            "metadata": {
                "name": "data", "namespace": "default",
                "finalizers": [FINALIZER_PVC_PROTECTION.as_str()],
            },
        });
        let pod = serde_json::json!({
            "metadata": {"name": "db", "namespace": "default"},
            "spec": {"nodeName": "n1", "containers": [], "volumes": [
                {"name": "v", "persistentVolumeClaim": {"claimName": "data"}},
            ]},
        });
        harness.create(object(Kind::Pod, pod));
        harness.create(object(Kind::PersistentVolumeClaim, claim));
        harness.modify::<PersistentVolumeClaim>(&default_namespace_key("data"), |claim| {
            claim.metadata.deletion_timestamp = Some(crate::api::Time::default());
        });
        harness.run_until_idle();
        assert_eq!(harness.take_writes(), [""; 0]);
        harness.remove(Kind::Pod, &default_namespace_key("db"));
        harness.run_until_idle();
        assert_eq!(harness.take_writes(), ["patch PersistentVolumeClaim"]);
        assert!(harness.list_objects::<PersistentVolumeClaim>().is_empty());
    }
}
