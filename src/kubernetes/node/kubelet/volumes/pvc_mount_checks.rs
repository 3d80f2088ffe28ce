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

use super::config_data_cache::{ConfigCacheView, ConfigLookupError};
use crate::kubelet::config::NodeProperties;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::unsupported_features::{NO_PLUGIN, has_no_plugin};

/// The interval at which the kubelet reports a disk that is still not attached.
/// Source: kubernetes/kubernetes:pkg/kubelet/volumemanager/volume_manager.go
/// `podAttachAndMountTimeout`.
pub(crate) const ATTACH_TIMEOUT: Span = Span::secs(123);

/// Whether a claim's volume can be mounted here; false while its disk is not attached.
///
/// Errors: the reason why the volume cannot be mounted.
///
/// For an ephemeral volume, `owner` is the pod that must own the claim.
pub(crate) fn check_claim_mountable(
    view: ConfigCacheView<'_>,
    (claim, owner): (&Str, Option<&Pod>),
    node: &NodeProperties,
) -> Result<bool, ConfigLookupError> {
    let namespace = view.namespace;
    let failed = |reason: &str| {
        ConfigLookupError::Failed(format!("error processing PVC {namespace}/{claim}: {reason}"))
    };
    let pvc = view.get_object((Kind::PersistentVolumeClaim, claim), None);
    let pvc = pvc.map_err(|error| match error {
        ConfigLookupError::Failed(_) => failed(&format!(
            "failed to fetch PVC from API server: persistentvolumeclaims \"{claim}\" not found"
        )),
        other => other,
    })?;
    let pvc = pvc.and_then(PersistentVolumeClaim::of);
    if let (Some(pvc), Some(pod)) = (pvc, owner)
        && !pod.owns_claim(pvc)
    {
        return Err(ConfigLookupError::Failed(pod.foreign_claim(claim)));
    }
    let Some(pvc) = pvc.filter(|pvc| pvc.is_bound()) else {
        return Err(failed("PVC is not bound"));
    };
    let name = &pvc.spec.volume_name;
    let cluster = ConfigCacheView { namespace: &Str::new(), ..view };
    let object = |kind: Kind, name: &Str| -> Result<Option<Object>, ConfigLookupError> {
        match cluster.get_object((kind, name), Some(true)) {
            Ok(object) => Ok(object.cloned()),
            Err(error) => Err(error),
        }
    };
    let volume = object(Kind::PersistentVolume, name)?;
    let Some(volume) = volume.as_ref().and_then(PersistentVolume::of) else {
        let reason =
            format!("failed to fetch PV from API server: persistentvolumes \"{name}\" not found");
        return Err(failed(&reason));
    };
    let labels = node.known.as_ref().map_or(&node.labels, |node| &node.metadata.labels);
    if !volume.is_near(&node.name, labels) {
        let reason = format!(
            "MountVolume.NodeAffinity check failed for volume \"{name}\" : no matching NodeSelectorTerms"
        );
        return Err(ConfigLookupError::Failed(reason));
    }
    if volume.metadata.rest.at("/spec").and_then(Value::as_object).is_some_and(has_no_plugin) {
        let reason =
            format!("failed to get Plugin from volumeSpec for volume {name:?} err={NO_PLUGIN}");
        return Err(ConfigLookupError::Failed(reason));
    }
    if volume.attacher().is_none() {
        return Ok(true);
    }
    let attachment = object(Kind::VolumeAttachment, &attachment_name(name, &node.name))?;
    let attachment = attachment.as_ref().and_then(VolumeAttachment::of);
    Ok(attachment.is_some_and(|attachment| {
        attachment.status.attached && !attachment.metadata.is_terminating()
    }))
}

pub(crate) fn mount_error_message(volume: &Str, reason: &str) -> String {
    if reason.starts_with("MountVolume") {
        return reason.to_owned();
    }
    format!(
        "Unable to attach or mount volumes: unmounted volumes=[{volume}], unattached volumes=[], \
         failed to process volumes=[{volume}]: {reason}"
    )
}

pub(crate) fn attach_timeout_message(volume: &Str) -> String {
    format!(
        "Unable to attach or mount volumes: unmounted volumes=[{volume}], unattached volumes=[], \
         failed to process volumes=[]: context deadline exceeded"
    )
}

/// A claim's backing storage as a volume source, if its write permissions are known:
///
/// - `hostPath` of type `DirectoryOrCreate`: created by the kubelet, writable only by root;
/// - `local`: a newly provisioned directory, owned by root and world-writable;
/// - `csi.fsType`: a newly provisioned disk whose root directory is writable only by root.
///
/// Simplified: storage created before the run began has unknown permissions.
/// Source: rancher/local-path-provisioner:deploy/local-path-storage.yaml (`mkdir -m 0777`).
fn backing_storage(volume: &PersistentVolume) -> Option<Value> {
    let meta = &volume.metadata;
    let is_provisioned = meta.annotations.get(&PROVISIONED_BY).is_some();
    if meta.creation_timestamp.is_none_or(|time| time.is_past()) {
        return None;
    }
    if let Some(path) = &volume.spec.host_path {
        let is_root_only = !is_provisioned && path.kind == "DirectoryOrCreate";
        let root_only = is_root_only.then(|| json!({"hostPath": {"type": path.kind}}));
        return root_only.or_else(|| is_provisioned.then(|| json!({"local": {"path": path.path}})));
    }
    let options = meta.rest.at("/spec/mountOptions");
    let sets_mode = options.is_some_and(|options| options.to_string().contains("X-mount.mode="));
    let fs_type = meta.rest.at("/spec/csi/fsType").filter(|_| is_provisioned && !sets_mode)?;
    Some(json!({"csi": {"fsType": fs_type}}))
}

impl WorkerContext {
    /// The pod as passed to the runtime: in the untyped `spec.volumes`, each claim is replaced by the result
    /// of [`backing_storage`].
    pub(crate) fn resolve_claim_volumes(&self, pod: Arc<Pod>) -> Arc<Pod> {
        let mut sources = Vec::new();
        for (index, volume) in pod.spec.volumes.iter().enumerate() {
            let since = SimTime::ZERO;
            let view = ConfigCacheView {
                sources: &self.sources,
                namespace: &pod.metadata.namespace,
                since,
            };
            let object = |view: ConfigCacheView<'_>, kind: Kind, name: &Str| {
                view.get_object((kind, name), Some(true)).ok().flatten().cloned()
            };
            let claim = volume.claim_of(&pod.metadata.name);
            let claim = claim.and_then(|name| object(view, Kind::PersistentVolumeClaim, &name));
            let Some(claim) = claim.as_ref().and_then(PersistentVolumeClaim::of) else { continue };
            let cluster = ConfigCacheView { namespace: &Str::new(), ..view };
            let pv = object(cluster, Kind::PersistentVolume, &claim.spec.volume_name);
            let source =
                pv.as_ref().and_then(PersistentVolume::of).and_then(|pv| backing_storage(pv));
            sources.extend(source.map(|source| (index, source)));
        }
        if sources.is_empty() {
            return pod;
        }
        let mut volumes = pod.spec.rest.get("volumes").and_then(Value::as_array).cloned();
        let volumes = volumes.get_or_insert_default();
        volumes.resize(pod.spec.volumes.len(), Value::Null);
        for (index, source) in sources {
            volumes[index] = source;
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
    fn backing_storage_is_none_for_preexisting_static_and_nfs_volumes() {
        let backing_storage = |at: &str, provisioner: Option<&str>, spec: Value| {
            let annotations = provisioner.map(|name| json!({PROVISIONED_BY.as_str(): name}));
            let meta = json!({
                "name": "v", "creationTimestamp": at, "annotations": annotations.unwrap_or(json!({})),
            });
            let json = json!({"metadata": meta, "spec": spec});
            let object = Object::from_json(Kind::PersistentVolume, json).expect("a volume");
            backing_storage(PersistentVolume::of(&object).expect("a volume"))
        };
        let (before, now) = ("2025-01-01T00:00:00Z", "2026-01-01T00:01:00Z");
        let folder = json!({"hostPath": {"path": "/data", "type": "DirectoryOrCreate"}});
        let ebs = Some("ebs.csi.aws.com");
        let disk = json!({"csi": {"driver": ebs, "volumeHandle": "v", "fsType": "ext4"}});
        let host_path = Some(json!({"hostPath": {"type": "DirectoryOrCreate"}}));
        assert_eq!(backing_storage(now, None, folder.clone()), host_path);
        let local = Some("rancher.io/local-path");
        let provisioned = Some(json!({"local": {"path": "/data"}}));
        assert_eq!(backing_storage(now, local, folder.clone()), provisioned);
        assert_eq!(backing_storage(before, local, folder), None);
        assert_eq!(
            backing_storage(now, ebs, disk.clone()),
            Some(json!({"csi": {"fsType": "ext4"}}))
        );
        assert_eq!(backing_storage(before, ebs, disk.clone()), None);
        assert_eq!(backing_storage(now, None, disk), None);
        assert_eq!(backing_storage(now, ebs, json!({"nfs": {"server": "s", "path": "/"}})), None);
    }
}
