//! The reclaim policy of a released PersistentVolume that no external provisioner deletes.
//!
//! Simplified: `Recycle` of a `hostPath` or `nfs` volume starts no recycler pod; the volume stays
//! Released.
//! Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/pv_controller.go
//! `reclaimVolume`, `findDeletablePlugin`; the messages are those of kube-controller-manager 1.34.3.

use crate::api::persistent_volume::{PROVISIONED_BY, PersistentVolumeStatus};
use crate::api::{Kind, PersistentVolume, Resource as _, Str};
use crate::wire::api::{ApiCall, DeleteOptions};

use super::super::controller_trait::{Plan, Voice};
use super::{Phase, patch_of};

/// The phase of a volume that could not be reclaimed.
pub(super) const FAILED: Str = arcstr::literal!("Failed");

const FAILED_DELETE: &str = "VolumeFailedDelete";

/// Carries out the reclaim policy of a volume whose claim is gone.
pub(super) fn reclaim(volume: &PersistentVolume) -> Plan<Phase> {
    let spec = &volume.spec;
    let policy = spec.persistent_volume_reclaim_policy.as_str();
    let is_provisioned = volume.metadata.annotations.get(&PROVISIONED_BY).is_some();
    if volume.metadata.is_terminating() {
        Plan::done()
    } else if policy == "Delete" && !is_provisioned {
        delete(volume)
    } else if policy == "Recycle" && spec.host_path.is_none() && spec.nfs.is_none() {
        fail(volume, "VolumeFailedRecycle", "No recycler plugin found for the volume!".to_owned())
    } else {
        Plan::done()
    }
}

/// The controller manager can delete nothing but a `hostPath` below `/tmp`.
fn delete(volume: &PersistentVolume) -> Plan<Phase> {
    let (meta, spec) = (&volume.metadata, &volume.spec);
    if let Some(source) = &spec.host_path {
        let path = &source.path;
        if path.split_once("/tmp/").is_none_or(|(_, below)| below.is_empty()) {
            let why =
                format!("host_path deleter only supports /tmp/.+ but received provided {path}");
            return fail(volume, FAILED_DELETE, why);
        }
        let options = DeleteOptions { uid: Some(meta.uid), ..DeleteOptions::default() };
        let call = ApiCall::Delete { kind: Kind::PersistentVolume, key: volume.key(), options };
        return Plan::last(vec![call]);
    }
    let has = |source: &str| meta.rest.get("spec").is_some_and(|spec| spec.get(source).is_some());
    let why = if spec.nfs.is_some() {
        "no deletable volume plugin matched"
    } else if spec.local.is_some() || has("iscsi") || has("fc") {
        "no volume plugin matched"
    } else {
        // A CSI driver is expected to delete it.
        return Plan::done();
    };
    let why = format!("error getting deleter volume plugin for volume \"{}\": {why}", meta.name);
    fail(volume, FAILED_DELETE, why)
}

/// Marks the volume as Failed, with one Event.
fn fail(volume: &PersistentVolume, reason: &str, message: String) -> Plan<Phase> {
    if volume.status.phase == FAILED {
        return Plan::done();
    }
    let message = Str::from(message);
    let mut voice = Voice::about(Kind::PersistentVolume, &volume.metadata);
    voice.warn(reason, message.clone());
    let status = PersistentVolumeStatus { phase: FAILED, message };
    let failed = PersistentVolume { status, ..volume.clone() };
    Plan::last(vec![patch_of(failed.into())]).saying(voice.take())
}
