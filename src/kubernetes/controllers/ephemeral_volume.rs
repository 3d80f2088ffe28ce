//! Ephemeral volume controller: creates a PersistentVolumeClaim from a pod's claim template. It is
//! named `POD-VOLUME` and is deleted with the pod.
//!
//! If a claim of that name exists and the pod does not own it, it is not modified and the pod stays pending.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Source: kubernetes/kubernetes:pkg/controller/volume/ephemeral/controller.go.

use serde_json::json;

use crate::api::pod_volumes::Volume;
use crate::api::{Kind, Object, ObjectKey, PersistentVolumeClaim, Pod};
use crate::wire::api::ApiCall;

use super::config::Config;
use super::controller_ref_manager::owner_reference;
use super::controller_trait::{
    CallResult, Controller, ControllerView, EventBuilder, QueueHandle, ReconcilePlan,
};
use super::informers::InformerEvent;

#[derive(Clone, Debug)]
pub struct EphemeralVolumeController;

fn ephemeral_volumes(pod: &Pod) -> impl Iterator<Item = &Volume> {
    pod.spec.volumes.iter().filter(|volume| !volume.ephemeral.is_none())
}

/// Builds the volume's claim, or returns `None` if the template is invalid.
fn claim_from_template(pod: &Pod, volume: &Volume) -> Option<Object> {
    let template = &volume.ephemeral.get()?.volume_claim_template;
    let part = |field: &str| template.get(field).cloned().unwrap_or_else(|| json!({}));
    let manifest = json!({"metadata": part("metadata"), "spec": part("spec")});
    let mut claim = Object::from_json(Kind::PersistentVolumeClaim, manifest).ok()?;
    let meta = claim.meta_mut();
    meta.name = volume.claim_of(&pod.metadata.name)?;
    meta.namespace = pod.metadata.namespace.clone();
    meta.owner_references = vec![owner_reference(Kind::Pod, &pod.metadata)].into();
    Some(claim)
}

impl Controller for EphemeralVolumeController {
    /// The key of a pod.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "ephemeral-volume-controller";
    const EVENT_SOURCE: &'static str = "ephemeral_volume";
    const KINDS: &'static [Kind] = &[Kind::Pod, Kind::PersistentVolumeClaim];

    fn new(_config: &Config) -> Self {
        EphemeralVolumeController
    }

    fn workers(_config: &Config) -> u32 {
        5
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((None, Some(pod))) = change.of::<Pod>() {
            if ephemeral_volumes(pod).next().is_some() {
                queue.add(change.key());
            }
        } else if change.kind() == Kind::PersistentVolumeClaim && change.new.is_none() {
            let users = view.caches.pods_with_claim(&change.key());
            let affected = users.filter(|pod| ephemeral_volumes(pod).next().is_some());
            affected.for_each(|pod| queue.add(pod.metadata.key()));
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let pod = view.caches.get::<Pod>(key).filter(|pod| !pod.metadata.is_terminating());
        let Some(pod) = pod else { return ReconcilePlan::done() };
        let mut calls = Vec::new();
        for volume in ephemeral_volumes(pod) {
            let Some(object) = claim_from_template(pod, volume) else { continue };
            match view.caches.get::<PersistentVolumeClaim>(&object.key()) {
                None => calls.push(ApiCall::Create { object }),
                Some(existing) if pod.owns_claim(existing) => {}
                Some(existing) => {
                    let mut events = EventBuilder::about(Kind::Pod, &pod.metadata);
                    let error = pod.foreign_claim(&existing.metadata.name);
                    let message = format!("ephemeral volume {}: {error}", volume.name);
                    events.warn("FailedBinding", message);
                    return ReconcilePlan::retry().with_events(events.take());
                }
            }
        }
        if calls.is_empty() { ReconcilePlan::done() } else { ReconcilePlan::then(calls, ()) }
    }

    fn resume(
        &mut self,
        _: &ControllerView<'_>,
        _: &ObjectKey,
        (): (),
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<()> {
        // A concurrently created claim may have another owner, so retry.
        if answers.iter().any(Result::is_err) {
            ReconcilePlan::retry()
        } else {
            ReconcilePlan::done()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Harness, default_namespace_key};
    use super::*;

    fn pod_with_ephemeral_volume() -> Object {
        let template = json!({"metadata": {"labels": {"of": "cache"}}, "spec": {
            "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}});
        let volume = json!({"name": "data", "ephemeral": {"volumeClaimTemplate": template}});
        let pod = json!({"metadata": {"name": "web", "namespace": "default"},
            "spec": {"containers": [], "volumes": [volume, {"name": "tmp", "emptyDir": {}}]}});
        Object::from_json(Kind::Pod, pod).expect("a pod")
    }

    #[test]
    fn claim_is_created_and_recreated_after_deletion() {
        let mut harness = Harness::with_controller::<EphemeralVolumeController>();
        harness.create(pod_with_ephemeral_volume());
        harness.run_until_idle();
        assert_eq!(harness.take_writes(), ["create PersistentVolumeClaim"]);
        let claim = harness.list_objects::<PersistentVolumeClaim>().remove(0);
        let meta = &claim.metadata;
        assert_eq!(
            (meta.name.as_str(), meta.labels.get("of").map(|value| value.as_str())),
            ("web-data", Some("cache"))
        );
        assert!(
            meta.controller().is_some_and(|owner| owner.kind == Kind::Pod && owner.name == "web")
        );
        harness.remove(Kind::PersistentVolumeClaim, &default_namespace_key("web-data"));
        harness.run_until_idle();
        assert_eq!(harness.take_writes(), ["create PersistentVolumeClaim"]);
    }

    #[test]
    fn claim_not_owned_by_the_pod_is_not_modified() {
        let mut harness = Harness::with_controller::<EphemeralVolumeController>();
        let foreign = json!({"metadata": {"name": "web-data", "namespace": "default"}});
        harness.create(Object::from_json(Kind::PersistentVolumeClaim, foreign).expect("a claim"));
        harness.create(pod_with_ephemeral_volume());
        harness.run_until_idle();
        assert_eq!(harness.take_writes(), [""; 0]);
    }
}
