//! PreBind for volumes: claims that waited for their first consumer are bound before the pod is.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/binder.go
//! `BindPodVolumes`.

use std::sync::Arc;

use crate::api::persistent_volume_claim::SELECTED_NODE;
use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Str, Uid};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, ObjectPart, Patch, Status};

use super::actor::{Scheduler, SchedulerRequestTag};
use super::node_info::PodInfo;
use super::pods_awaiting_volumes::PodAwaitingVolumes;
use super::volume_binder::{VolumeChoice, claim_names};

/// How long a pod waits for its volumes.
/// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go
/// `SetDefaults_VolumeBindingArgs`.
const BIND_TIMEOUT: Span = Span::secs(600);

enum VolumeBindStatus {
    Pending,
    Ready,
    Failed(Str),
    PodDeleted,
}

impl Scheduler {
    /// Binds a pod immediately if it has no claims, otherwise once they are bound.
    pub(super) fn bind_volumes(&mut self, cx: &mut Cx<'_>, pod: Arc<PodInfo>, node: Str) {
        if claim_names(&pod.pod).next().is_none() {
            return self.send_pod_binding(cx, pod, node);
        }
        let labels = self.snapshot.find(&node).and_then(|info| info.labels()).cloned();
        let needs = self.snapshot.claims.wishes(&pod.pod).unwrap_or_default();
        let choices = needs.choose(&node, &labels.unwrap_or_default()).unwrap_or_default();
        let mut volumes = Vec::new();
        for (pending, choice) in needs.waiting.iter().zip(choices) {
            let assumed = self.snapshot.claims.assume(&pending.claim, &choice, &node);
            let call = match (choice, assumed) {
                (VolumeChoice::Volume(_), Some(volume)) => {
                    volumes.push(volume.metadata.name.clone());
                    ApiCall::Update { object: volume.into(), part: ObjectPart::Main }
                }
                _ => {
                    let chosen = vec![(SELECTED_NODE, Some(node.clone()))];
                    let patch = Box::new(Patch::Annotations(chosen));
                    let (kind, key) = (Kind::PersistentVolumeClaim, pending.claim.metadata.key());
                    ApiCall::Patch { kind, key, patch }
                }
            };
            self.client.call(cx, SchedulerRequestTag::Volume(pod.pod.metadata.uid), call);
        }
        let (deadline, annotated) = (cx.now() + BIND_TIMEOUT, OrderedMap::new());
        self.awaiting_volumes.insert(PodAwaitingVolumes {
            pod,
            node,
            deadline,
            volumes,
            annotated,
            error: None,
        });
    }

    pub(super) fn on_volume_written(&mut self, pod: Uid, result: Result<ApiOk, Status>) {
        let Some(entry) = self.awaiting_volumes.mark_for_recheck(pod) else { return };
        match result {
            Ok(ApiOk::Object(object)) => {
                if let Some(claim) = object.as_kind::<PersistentVolumeClaim>() {
                    entry.annotated.insert(claim.metadata.key(), claim.metadata.resource_version);
                }
            }
            Ok(ApiOk::List { .. } | ApiOk::Token(_) | ApiOk::Done) => {}
            Err(status) => entry.error = Some(status.message),
        }
    }

    /// Binds the pods whose volumes are ready and fails those with errors.
    pub(super) fn check_pending_volumes(&mut self, cx: &mut Cx<'_>) {
        for uid in self.awaiting_volumes.take_pods_to_recheck(cx.now()) {
            let Some(pending) = self.awaiting_volumes.get(uid) else { continue };
            let status = self.check_bindings(pending, cx.now());
            if matches!(status, VolumeBindStatus::Pending) {
                continue;
            }
            let Some(entry) = self.awaiting_volumes.remove(uid) else { continue };
            match status {
                VolumeBindStatus::Ready => self.send_pod_binding(cx, entry.pod, entry.node),
                VolumeBindStatus::Failed(reason) => {
                    self.revert_assumed_volumes(&entry);
                    self.on_pre_bind_failed(cx, &entry.pod, "VolumeBinding", &reason);
                }
                VolumeBindStatus::PodDeleted => {
                    self.revert_assumed_volumes(&entry);
                    self.queue.remove(uid);
                    if self.snapshot.is_assumed(uid) {
                        self.remove_assigned_pod(uid, cx.now());
                    }
                }
                VolumeBindStatus::Pending => {}
            }
        }
    }

    /// Resets the assumed claims and volumes to the informers' state.
    ///
    /// Source: `RevertAssumedPodVolumes`.
    fn revert_assumed_volumes(&mut self, entry: &PodAwaitingVolumes) {
        for key in entry.claims() {
            let observed = self.claims.get(&key).cloned();
            self.snapshot.claims.set_claim(key, observed);
        }
        for name in &entry.volumes {
            let observed = self.volumes.get(&ObjectKey::new("", name.clone())).cloned();
            self.snapshot.claims.set_volume(name, observed);
        }
    }

    /// Source: `checkBindings`.
    fn check_bindings(&self, entry: &PodAwaitingVolumes, now: SimTime) -> VolumeBindStatus {
        let pod = &entry.pod.pod;
        let cached = self.pods.get(&pod.metadata.key());
        if cached.is_none_or(|cached| cached.metadata.uid != pod.metadata.uid) {
            return VolumeBindStatus::PodDeleted;
        }
        let failed =
            |reason: &str| VolumeBindStatus::Failed(arcstr::format!("binding volumes: {reason}"));
        if let Some(reason) = &entry.error {
            return failed(reason);
        }
        let Some(node) = self.snapshot.find(&entry.node) else {
            let name = &entry.node;
            return failed(&format!("failed to get node \"{name}\": node \"{name}\" not found"));
        };
        let claims = &self.snapshot.claims;
        let mut bound = true;
        for name in claim_names(pod) {
            let claim = claims.get(&pod.metadata.namespace, &name);
            let Some(claim) = claim.filter(|claim| !claim.metadata.is_terminating()) else {
                return failed("a claim is gone");
            };
            // The provisioner removes the selected-node annotation when it fails.
            let annotated = entry.annotated.get(&claim.metadata.key());
            let observed =
                annotated.is_some_and(|version| *version <= claim.metadata.resource_version);
            let selected = claim.metadata.annotations.get(&SELECTED_NODE);
            if observed && selected != Some(&entry.node) {
                return failed(&format!("provisioning failed for PVC \"{name}\""));
            }
            bound &= claim.is_bound();
        }
        if !bound && now >= entry.deadline {
            return failed("context deadline exceeded");
        } else if !bound {
            return VolumeBindStatus::Pending;
        }
        let labels = node.labels();
        let reachable = labels.is_some_and(|labels| {
            claims.volumes_of(pod).all(|volume| volume.is_near(&entry.node, labels))
        });
        if reachable {
            VolumeBindStatus::Ready
        } else {
            failed("pv node affinity doesn't match node")
        }
    }
}
