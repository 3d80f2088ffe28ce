//! Checks a pod's PersistentVolumeClaims: each must be bound, its volume reachable from this node,
//! and a disk attached to it.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/volumemanager/{volume_manager,reconciler/reconciler}.go,
//! pkg/kubelet/volumemanager/populator/desired_state_of_world_populator.go `getPVCExtractPV`.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::persistent_volume::PROVISIONED_BY;
use crate::api::volume_attachment::attachment_name;
use crate::api::{
    Kind, Object, PersistentVolume, PersistentVolumeClaim, Pod, PodSpec, Resource as _, Str,
    VolumeAttachment,
};
use crate::kernel::{SimTime, Span};

use super::config::NodeFacts;
use super::config_data_cache::{Obstacle, View};
use super::pod_worker_context::Hub;
use super::unsupported_features::{NO_PLUGIN, is_unknown};

/// After this long without a disk the kubelet says so, and again each time.
/// Source: kubernetes/kubernetes:pkg/kubelet/volumemanager/volume_manager.go
/// `podAttachAndMountTimeout`.
pub(super) const ATTACH_TIMEOUT: Span = Span::secs(123);

/// Whether a claim's volume can be mounted here; false while its disk is not attached.
///
/// Errors: what is in the way.
///
/// `owner` is the pod that the claim must have been made for, if it is such a claim.
pub(super) fn check(
    view: View<'_>,
    (claim, owner): (&Str, Option<&Pod>),
    node: &NodeFacts,
) -> Result<bool, Obstacle> {
    let namespace = view.namespace;
    let failed =
        |why: &str| Obstacle::Wrong(format!("error processing PVC {namespace}/{claim}: {why}"));
    let found = view.object((Kind::PersistentVolumeClaim, claim), None);
    let found = found.map_err(|obstacle| match obstacle {
        Obstacle::Wrong(_) => failed(&format!(
            "failed to fetch PVC from API server: persistentvolumeclaims \"{claim}\" not found"
        )),
        other => other,
    })?;
    let found = found.and_then(PersistentVolumeClaim::of);
    if let (Some(found), Some(pod)) = (found, owner)
        && !pod.owns_claim(found)
    {
        return Err(Obstacle::Wrong(pod.foreign_claim(claim)));
    }
    let Some(found) = found.filter(|own| own.is_bound()) else {
        return Err(failed("PVC is not bound"));
    };
    let name = &found.spec.volume_name;
    let cluster = View { namespace: &Str::new(), ..view };
    let object = |kind: Kind, name: &Str| -> Result<Option<Object>, Obstacle> {
        match cluster.object((kind, name), Some(true)) {
            Ok(object) => Ok(object.cloned()),
            Err(obstacle) => Err(obstacle),
        }
    };
    let volume = object(Kind::PersistentVolume, name)?;
    let Some(volume) = volume.as_ref().and_then(PersistentVolume::of) else {
        let why =
            format!("failed to fetch PV from API server: persistentvolumes \"{name}\" not found");
        return Err(failed(&why));
    };
    let labels = node.known.as_ref().map_or(&node.labels, |known| &known.metadata.labels);
    if !volume.is_near(&node.name, labels) {
        let why = format!(
            "MountVolume.NodeAffinity check failed for volume \"{name}\" : no matching NodeSelectorTerms"
        );
        return Err(Obstacle::Wrong(why));
    }
    if volume.metadata.rest.at("/spec").and_then(Value::as_object).is_some_and(is_unknown) {
        let why =
            format!("failed to get Plugin from volumeSpec for volume {name:?} err={NO_PLUGIN}");
        return Err(Obstacle::Wrong(why));
    }
    if volume.attacher().is_none() {
        return Ok(true);
    }
    let attachment = object(Kind::VolumeAttachment, &attachment_name(name, &node.name))?;
    let attachment = attachment.as_ref().and_then(VolumeAttachment::of);
    Ok(attachment.is_some_and(|own| own.status.attached && !own.metadata.is_terminating()))
}

/// What the kubelet says of a volume whose claim keeps it from being mounted.
pub(super) fn failure(volume: &Str, why: &str) -> String {
    if why.starts_with("MountVolume") {
        return why.to_owned();
    }
    format!(
        "Unable to attach or mount volumes: unmounted volumes=[{volume}], unattached volumes=[], \
         failed to process volumes=[{volume}]: {why}"
    )
}

/// What it says of a disk that does not come.
pub(super) fn late(volume: &Str) -> String {
    format!(
        "Unable to attach or mount volumes: unmounted volumes=[{volume}], unattached volumes=[], \
         failed to process volumes=[]: context deadline exceeded"
    )
}

/// The storage behind a claim, written like the source of a volume, where it is known who may write there;
/// none for all other storage:
///
/// - `hostPath` of the type `DirectoryOrCreate`: the kubelet makes the folder, and only root may write there;
/// - `local`: a new folder that a provisioner made; it belongs to root, and everybody may write there;
/// - `csi.fsType`: a new disk that a provisioner made; only root may write into its top folder.
///
/// Simplified: what was made before the run began has been in use, so nobody knows who may write there.
/// Source: rancher/local-path-provisioner:deploy/local-path-storage.yaml (`mkdir -m 0777`).
fn behind(volume: &PersistentVolume) -> Option<Value> {
    let meta = &volume.metadata;
    let is_made = meta.annotations.get(&PROVISIONED_BY).is_some();
    let is_new = is_made && meta.creation_timestamp.is_some_and(|own| !own.is_past());
    if let Some(path) = &volume.spec.host_path {
        let is_closed = !is_made && path.kind == "DirectoryOrCreate";
        let closed = is_closed.then(|| json!({"hostPath": {"type": path.kind}}));
        return closed.or_else(|| is_new.then(|| json!({"local": {"path": path.path}})));
    }
    let system = meta.rest.at("/spec/csi/fsType").filter(|_| is_new)?;
    Some(json!({"csi": {"fsType": system}}))
}

impl Hub {
    /// The pod as the runtime gets it: `volumes` in the untyped rest of its `spec` has, in place of each
    /// claim, the storage that [`behind`] found.
    pub(super) fn with_storage(&self, pod: Arc<Pod>) -> Arc<Pod> {
        let mut found = Vec::new();
        for (place, volume) in pod.spec.volumes.iter().enumerate() {
            let since = SimTime::ZERO;
            let view = View { sources: &self.sources, namespace: &pod.metadata.namespace, since };
            let object = |view: View<'_>, kind: Kind, name: &Str| {
                view.object((kind, name), Some(true)).ok().flatten().cloned()
            };
            let claim = volume.claim_of(&pod.metadata.name);
            let claim = claim.and_then(|name| object(view, Kind::PersistentVolumeClaim, &name));
            let Some(claim) = claim.as_ref().and_then(PersistentVolumeClaim::of) else { continue };
            let cluster = View { namespace: &Str::new(), ..view };
            let own = object(cluster, Kind::PersistentVolume, &claim.spec.volume_name);
            let source = own.as_ref().and_then(PersistentVolume::of).and_then(|own| behind(own));
            found.extend(source.map(|source| (place, source)));
        }
        if found.is_empty() {
            return pod;
        }
        let mut volumes = pod.spec.rest.get("volumes").and_then(Value::as_array).cloned();
        let volumes = volumes.get_or_insert_default();
        volumes.resize(pod.spec.volumes.len(), Value::Null);
        for (place, source) in found {
            volumes[place] = source;
        }
        let mut spec = PodSpec::clone(&pod.spec);
        spec.rest.set("volumes", Some(Value::Array(std::mem::take(volumes))));
        Arc::new(Pod { spec: spec.into(), ..Pod::clone(&pod) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_new_storage_that_is_roots_is_told() {
        let behind = |at: &str, provisioner: Option<&str>, spec: Value| {
            let annotations = provisioner.map(|own| json!({PROVISIONED_BY.as_str(): own}));
            let meta = json!({
                "name": "v", "creationTimestamp": at, "annotations": annotations.unwrap_or(json!({})),
            });
            let json = json!({"metadata": meta, "spec": spec});
            let object = Object::from_json(Kind::PersistentVolume, json).expect("a volume");
            behind(PersistentVolume::of(&object).expect("a volume"))
        };
        let (before, now) = ("2025-01-01T00:00:00Z", "2026-01-01T00:01:00Z");
        let folder = json!({"hostPath": {"path": "/data", "type": "DirectoryOrCreate"}});
        let ebs = Some("ebs.csi.aws.com");
        let disk = json!({"csi": {"driver": ebs, "volumeHandle": "v", "fsType": "ext4"}});
        let told = Some(json!({"hostPath": {"type": "DirectoryOrCreate"}}));
        assert_eq!(behind(now, None, folder.clone()), told);
        let local = Some("rancher.io/local-path");
        let made = Some(json!({"local": {"path": "/data"}}));
        assert_eq!(behind(now, local, folder.clone()), made);
        assert_eq!(behind(before, local, folder), None);
        assert_eq!(behind(now, ebs, disk.clone()), Some(json!({"csi": {"fsType": "ext4"}})));
        assert_eq!(behind(before, ebs, disk.clone()), None);
        assert_eq!(behind(now, None, disk), None);
        assert_eq!(behind(now, ebs, json!({"nfs": {"server": "s", "path": "/"}})), None);
    }
}
