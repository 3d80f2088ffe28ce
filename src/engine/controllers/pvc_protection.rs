//! PVC protection controller: keeps a deleted PersistentVolumeClaim until no pod uses it.
//!
//! Admission has put a finalizer on it (`StorageObjectInUseProtection`); here it comes off.
//!
//! Soft state: none.
//!
//! Simplified: a claim that was made before there was this finalizer does not get it later, and the
//! cache alone decides, without a look at the API server.
//! Source: kubernetes/kubernetes:pkg/controller/volume/pvcprotection/pvc_protection_controller.go.

use crate::api::well_known_constants::FINALIZER_PVC_PROTECTION;
use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Pod};
use crate::wire::api::{ApiCall, Patch, Spelling};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;
use super::pods_by_pvc::claims;

/// The PVC protection controller.
#[derive(Clone, Debug)]
pub struct PvcProtectionController;

impl Controller for PvcProtectionController {
    /// A claim.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "persistentvolumeclaim-protection-controller";
    const ACCOUNT: &'static str = "pvc-protection-controller";
    const KINDS: &'static [Kind] = &[Kind::PersistentVolumeClaim, Kind::Pod];

    fn new(_config: &Config) -> Self {
        PvcProtectionController
    }

    fn spelled(call: &ApiCall) -> Option<Spelling> {
        super::as_update(call)
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        let is_deleted = |key: &ObjectKey| {
            let claim = view.caches.get::<PersistentVolumeClaim>(key);
            claim.is_some_and(|own| own.metadata.is_terminating())
        };
        if change.kind() == Kind::PersistentVolumeClaim {
            if change.new.as_ref().is_some_and(|own| own.meta().is_terminating()) {
                queue.add(change.key());
            }
        } else if let Some((Some(pod), None)) = change.of::<Pod>() {
            claims(pod).filter(is_deleted).for_each(|key| queue.add(key));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let claim = view.caches.get::<PersistentVolumeClaim>(key);
        let is_held = claim.is_some_and(|own| {
            let meta = &own.metadata;
            meta.is_terminating() && meta.finalizers.contains(&FINALIZER_PVC_PROTECTION)
        });
        // A pod without a node has not got its volumes yet.
        let mut pods = view.caches.pods_with_claim(key);
        if !is_held || pods.any(|pod| !pod.spec.node_name.is_empty()) {
            return Plan::done();
        }
        let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER_PVC_PROTECTION]));
        let kind = Kind::PersistentVolumeClaim;
        Plan::then(vec![ApiCall::Patch { kind, key: key.clone(), patch }], ())
    }

    fn resume(&mut self, _: &View<'_>, _: &ObjectKey, (): (), answers: Vec<Answer>) -> Plan<()> {
        super::made_or_there(&answers)
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Rig, key};
    use super::*;
    use crate::api::Object;

    #[test]
    fn a_deleted_claim_goes_with_its_last_pod() {
        let mut rig = Rig::of::<PvcProtectionController>();
        let made =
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
        rig.create(made(Kind::Pod, pod));
        rig.create(made(Kind::PersistentVolumeClaim, claim));
        rig.change::<PersistentVolumeClaim>(&key("data"), |own| {
            own.metadata.deletion_timestamp = Some(crate::api::Time::default());
        });
        rig.settle();
        assert_eq!(rig.take_writes(), [""; 0]);
        rig.remove(Kind::Pod, &key("db"));
        rig.settle();
        assert_eq!(rig.take_writes(), ["patch PersistentVolumeClaim"]);
        assert!(rig.all::<PersistentVolumeClaim>().is_empty());
    }
}
