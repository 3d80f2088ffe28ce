//! Ephemeral volume controller: creates a PersistentVolumeClaim from a pod's claim template. It is
//! named `POD-VOLUME` and is deleted with the pod.
//!
//! A claim of that name that is somebody else's is left alone, and the pod waits.
//!
//! Soft state: none.
//!
//! Source: kubernetes/kubernetes:pkg/controller/volume/ephemeral/controller.go.

use serde_json::json;

use crate::api::pod_volumes::Volume;
use crate::api::{Kind, Object, ObjectKey, PersistentVolumeClaim, Pod};
use crate::wire::api::ApiCall;

use super::config::Config;
use super::controller_ref_manager::owner_reference;
use super::controller_trait::{Answer, Controller, Plan, Queue, View, Voice};
use super::informers::Change;

/// The ephemeral volume controller.
#[derive(Clone, Debug)]
pub struct EphemeralVolumeController;

/// The volumes of a pod that get a claim of their own.
fn own_volumes(pod: &Pod) -> impl Iterator<Item = &Volume> {
    pod.spec.volumes.iter().filter(|own| !own.ephemeral.is_none())
}

/// The claim of one volume; none when the template is no template of a claim.
fn claim(pod: &Pod, volume: &Volume) -> Option<Object> {
    let template = &volume.ephemeral.get()?.volume_claim_template;
    let part = |field: &str| template.get(field).cloned().unwrap_or_else(|| json!({}));
    let wanted = json!({"metadata": part("metadata"), "spec": part("spec")});
    let mut claim = Object::from_json(Kind::PersistentVolumeClaim, wanted).ok()?;
    let meta = claim.meta_mut();
    meta.name = volume.claim_of(&pod.metadata.name)?;
    meta.namespace = pod.metadata.namespace.clone();
    meta.owner_references = vec![owner_reference(Kind::Pod, &pod.metadata)].into();
    Some(claim)
}

impl Controller for EphemeralVolumeController {
    /// A pod.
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

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((None, Some(pod))) = change.of::<Pod>() {
            if own_volumes(pod).next().is_some() {
                queue.add(change.key());
            }
        } else if change.kind() == Kind::PersistentVolumeClaim && change.new.is_none() {
            let users = view.caches.pods_with_claim(&change.key());
            let concerned = users.filter(|pod| own_volumes(pod).next().is_some());
            concerned.for_each(|pod| queue.add(pod.metadata.key()));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let pod = view.caches.get::<Pod>(key).filter(|own| !own.metadata.is_terminating());
        let Some(pod) = pod else { return Plan::done() };
        let mut calls = Vec::new();
        for volume in own_volumes(pod) {
            let Some(object) = claim(pod, volume) else { continue };
            match view.caches.get::<PersistentVolumeClaim>(&object.key()) {
                None => calls.push(ApiCall::Create { object }),
                Some(known) if pod.owns_claim(known) => {}
                Some(known) => {
                    let mut voice = Voice::about(Kind::Pod, &pod.metadata);
                    let why = pod.foreign_claim(&known.metadata.name);
                    let told = format!("ephemeral volume {}: {why}", volume.name);
                    voice.warn("FailedBinding", told);
                    return Plan::retry().saying(voice.take());
                }
            }
        }
        if calls.is_empty() { Plan::done() } else { Plan::then(calls, ()) }
    }

    fn resume(&mut self, _: &View<'_>, _: &ObjectKey, (): (), answers: Vec<Answer>) -> Plan<()> {
        // A claim that came in between may be somebody else's: look again.
        if answers.iter().any(Result::is_err) { Plan::retry() } else { Plan::done() }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Rig, key};
    use super::*;

    fn pod() -> Object {
        let template = json!({"metadata": {"labels": {"of": "cache"}}, "spec": {
            "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}});
        let volume = json!({"name": "data", "ephemeral": {"volumeClaimTemplate": template}});
        let pod = json!({"metadata": {"name": "web", "namespace": "default"},
            "spec": {"containers": [], "volumes": [volume, {"name": "tmp", "emptyDir": {}}]}});
        Object::from_json(Kind::Pod, pod).expect("a pod")
    }

    #[test]
    fn a_pod_gets_its_claims_and_gets_them_again() {
        let mut rig = Rig::of::<EphemeralVolumeController>();
        rig.create(pod());
        rig.settle();
        assert_eq!(rig.take_writes(), ["create PersistentVolumeClaim"]);
        let claim = rig.all::<PersistentVolumeClaim>().remove(0);
        let meta = &claim.metadata;
        assert_eq!(
            (meta.name.as_str(), meta.labels.get("of").map(|own| own.as_str())),
            ("web-data", Some("cache"))
        );
        assert!(
            meta.controller().is_some_and(|owner| owner.kind == Kind::Pod && owner.name == "web")
        );
        rig.remove(Kind::PersistentVolumeClaim, &key("web-data"));
        rig.settle();
        assert_eq!(rig.take_writes(), ["create PersistentVolumeClaim"]);
    }

    #[test]
    fn a_claim_of_somebody_else_is_left_alone() {
        let mut rig = Rig::of::<EphemeralVolumeController>();
        let foreign = json!({"metadata": {"name": "web-data", "namespace": "default"}});
        rig.create(Object::from_json(Kind::PersistentVolumeClaim, foreign).expect("a claim"));
        rig.create(pod());
        rig.settle();
        assert_eq!(rig.take_writes(), [""; 0]);
    }
}
