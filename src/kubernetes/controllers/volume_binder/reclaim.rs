//! Applies the reclaim policy to released PersistentVolumes that no external provisioner deletes.
//!
//! Simplified: `Recycle` of a `hostPath` or `nfs` volume starts no recycler pod; the volume stays
//! Released.
//! Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/pv_controller.go
//! `reclaimVolume`, `findDeletablePlugin`; the messages are those of kube-controller-manager 1.34.3.

use crate::api::persistent_volume::{PROVISIONED_BY, PersistentVolumeStatus};
use crate::api::{Kind, PersistentVolume, Resource as _, Str};
use crate::wire::api::{ApiCall, DeleteOptions};

use super::super::controller_trait::{EventBuilder, ReconcilePlan};
use super::{VolumeBinderPhase, status_patch};

/// The phase of a volume that could not be reclaimed.
pub(super) const FAILED: Str = arcstr::literal!("Failed");

const FAILED_DELETE: &str = "VolumeFailedDelete";

/// Applies the reclaim policy of a volume whose claim was deleted.
pub(super) fn reclaim_volume(volume: &PersistentVolume) -> ReconcilePlan<VolumeBinderPhase> {
    let spec = &volume.spec;
    let policy = spec.persistent_volume_reclaim_policy.as_str();
    let is_provisioned = volume.metadata.annotations.get(&PROVISIONED_BY).is_some();
    if volume.metadata.is_terminating() {
        ReconcilePlan::done()
    } else if policy == "Delete" && !is_provisioned {
        delete_volume(volume)
    } else if policy == "Recycle" && spec.host_path.is_none() && spec.nfs.is_none() {
        mark_volume_failed(
            volume,
            "VolumeFailedRecycle",
            "No recycler plugin found for the volume!".to_owned(),
        )
    } else {
        ReconcilePlan::done()
    }
}

/// The controller manager can only delete `hostPath` volumes under `/tmp`.
fn delete_volume(volume: &PersistentVolume) -> ReconcilePlan<VolumeBinderPhase> {
    let (meta, spec) = (&volume.metadata, &volume.spec);
    if let Some(source) = &spec.host_path {
        let path = &source.path;
        if path.split_once("/tmp/").is_none_or(|(_, below)| below.is_empty()) {
            let message =
                format!("host_path deleter only supports /tmp/.+ but received provided {path}");
            return mark_volume_failed(volume, FAILED_DELETE, message);
        }
        let options = DeleteOptions { uid: Some(meta.uid), ..DeleteOptions::default() };
        let call = ApiCall::Delete { kind: Kind::PersistentVolume, key: volume.key(), options };
        return ReconcilePlan::last(vec![call]);
    }
    let has_source =
        |source: &str| meta.rest.get("spec").is_some_and(|spec| spec.get(source).is_some());
    let cause = if spec.nfs.is_some() {
        "no deletable volume plugin matched"
    } else if spec.local.is_some() || has_source("iscsi") || has_source("fc") {
        "no volume plugin matched"
    } else {
        // The CSI driver is responsible for deleting this volume.
        return ReconcilePlan::done();
    };
    let message =
        format!("error getting deleter volume plugin for volume \"{}\": {cause}", meta.name);
    mark_volume_failed(volume, FAILED_DELETE, message)
}

/// Marks the volume as Failed and records an Event.
fn mark_volume_failed(
    volume: &PersistentVolume,
    reason: &str,
    message: String,
) -> ReconcilePlan<VolumeBinderPhase> {
    if volume.status.phase == FAILED {
        return ReconcilePlan::done();
    }
    let message = Str::from(message);
    let mut events = EventBuilder::about(Kind::PersistentVolume, &volume.metadata);
    events.warn(reason, message.clone());
    let status = PersistentVolumeStatus { phase: FAILED, message };
    let failed = PersistentVolume { status, ..volume.clone() };
    ReconcilePlan::last(vec![status_patch(failed.into())]).with_events(events.take())
}
