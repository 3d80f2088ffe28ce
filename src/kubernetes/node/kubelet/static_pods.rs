//! Static pods: manifests in a directory on the node, which the kubelet runs with or without an API
//! server.
//!
//! The kubelet creates a mirror pod in the API server and writes the status there. Deleting the mirror does
//! not stop the pod; the mirror is recreated immediately, unless the Node was deleted. The file is the source
//! of truth.
//!
//! Simplified: before 1.34, a static pod that references API objects was not rejected. It waited forever,
//! because the node may not read those objects.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/config/{common,file}.go,
//! pkg/kubelet/pod/mirror_client.go, pkg/kubelet/kubelet.go `tryReconcileMirrorPods`.

use std::sync::Arc;

use crate::api::pod::PodStatus;
use crate::api::well_known_constants::NS_DEFAULT;
use crate::api::{
    Kind, Object, ObjectKey, ObjectMeta, OwnerReference, Pod, PodPhase, Str, TaintEffect,
    Toleration, Uid,
};
use crate::client::Delta;
use crate::kernel::{Digest, Shared};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, DeleteOptions, Status};

use super::Kubelet;
use super::pod_worker_context::{KubeletRequestTag, WorkerContext};
use super::pod_worker_state::{PodStage, PodWorker, StatusWriteState};

/// The mirror pod annotation with the hash of the manifest.
const MIRROR: Str = arcstr::literal!("kubernetes.io/config.mirror");
/// The static pod annotation with the hash of the manifest.
const HASH: Str = arcstr::literal!("kubernetes.io/config.hash");
const SOURCE: Str = arcstr::literal!("kubernetes.io/config.source");

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct MirrorPodState {
    /// The UID of the mirror pod, or `None` if the mirror pod does not exist.
    uid: Option<Uid>,
    /// Whether a create request is in flight.
    creating: bool,
}

pub(super) fn is_mirror(pod: &Pod) -> bool {
    pod.metadata.annotations.get(&MIRROR).is_some()
}

impl PodWorker {
    fn for_static_pod(pod: Arc<Pod>, now: crate::kernel::SimTime) -> PodWorker {
        let mut worker = PodWorker::new(pod, now);
        worker.extra_mut().mirror = Some(MirrorPodState::default());
        worker
    }

    pub(super) fn is_static(&self) -> bool {
        self.extra.as_ref().is_some_and(|extra| extra.mirror.is_some())
    }

    fn mirror_mut(&mut self) -> Option<&mut MirrorPodState> {
        self.extra.as_mut()?.mirror.as_mut()
    }

    /// Copies the UID, version and status of the mirror pod.
    pub(super) fn update_from_mirror(&mut self, mirror: &Pod) {
        let pod = Arc::make_mut(&mut self.pod);
        pod.metadata.resource_version = mirror.metadata.resource_version;
        pod.status = mirror.status.clone();
        if let Some(state) = self.mirror_mut() {
            *state = MirrorPodState { uid: Some(mirror.metadata.uid), creating: false };
        }
    }
}

impl Kubelet {
    /// Writes a manifest to the static pod directory, replacing any for the same pod. The kubelet reads it
    /// when notified or on startup.
    ///
    /// A pod that references API objects is not run and gets no mirror; it appears only in the kubelet's log.
    /// Source: kubernetes/kubernetes:pkg/kubelet/config/common.go `tryDecodeSinglePod`.
    pub fn put_manifest(&mut self, pod: &Pod) {
        let mut object = Object::from(pod.clone());
        object.complete();
        let Object::Pod(pod) = object else { return };
        let (node, mut pod) = (self.node().clone(), Pod::clone(&pod));
        let is_refused = pod.api_reference().is_some();
        let mut digest = Digest::default();
        digest.fold_content(&(&node, &pod));
        let uid = Uid::new(digest.value() | 1);
        let meta = &mut pod.metadata;
        if meta.namespace.is_empty() {
            meta.namespace = NS_DEFAULT;
        }
        meta.name = arcstr::format!("{}-{node}", meta.name);
        meta.uid = uid;
        meta.annotations = meta.annotations.with(HASH, uid.to_string()).with(SOURCE, "file");
        let effect = Some(TaintEffect::NoExecute);
        let toleration = Toleration { operator: "Exists".into(), effect, ..Toleration::default() };
        let tolerations = pod.spec.tolerations.iter().cloned().chain([toleration]).collect();
        (pod.spec.node_name, pod.spec.tolerations) = (node, tolerations);
        pod.status = PodStatus { qos_class: Some(pod.spec.qos_class()), ..PodStatus::default() };
        if is_refused {
            self.manifests.remove(&pod.metadata.key());
        } else {
            self.manifests.insert(pod.metadata.key(), Arc::new(pod));
        }
    }

    /// Restores the manifest of a preexisting mirror pod. Other pods are ignored.
    ///
    /// The static pod inherits the mirror's UID and status, so it adopts the running containers.
    pub fn restore_manifest(&mut self, mirror: &Pod) {
        if !is_mirror(mirror) {
            return;
        }
        let meta = &mirror.metadata;
        let metadata = ObjectMeta {
            uid: meta.uid,
            labels: meta.labels.clone(),
            annotations: meta.annotations.without(&MIRROR),
            ..ObjectMeta::named(meta.namespace.clone(), meta.name.clone())
        };
        self.manifests.insert(meta.key(), Arc::new(Pod { metadata, ..mirror.clone() }));
    }

    /// Removes a pod's manifest from the static pod directory.
    pub fn remove_manifest(&mut self, pod: &ObjectKey) {
        let name = arcstr::format!("{}-{}", pod.name, self.node());
        self.manifests.remove(&ObjectKey { namespace: pod.namespace.clone(), name });
    }

    /// Starts the static pods once the runtime has listed its sandboxes.
    pub(super) fn start_static_pods(&mut self, cx: &mut Cx<'_>) {
        let Some(sandboxes) = self.listed_sandboxes.as_ref().filter(|_| !self.reads_manifests)
        else {
            return;
        };
        self.reads_manifests = true;
        // The status in a restored manifest is valid only until the kubelet restarts.
        let is_stale = |pod: &&mut Arc<Pod>| {
            !self.worker_cx.is_preexisting && pod.status.phase != PodPhase::Pending
        };
        for pod in self.manifests.values_mut().filter(is_stale) {
            let qos_class = pod.status.qos_class;
            Arc::make_mut(pod).status = PodStatus { qos_class, ..PodStatus::default() };
        }
        let is_static = |uid: Uid| self.manifests.values().any(|pod| pod.metadata.uid == uid);
        let running: Vec<_> =
            sandboxes.iter().filter(|info| info.ready && is_static(info.pod)).cloned().collect();
        for pod in self.manifests.values().cloned() {
            let worker = PodWorker::for_static_pod(pod, cx.now());
            self.pods.insert(worker.uid(), Shared::new(worker));
            self.requests_upper_bound = None;
        }
        for info in &running {
            if let Some(worker) = self.pods.get_mut(&info.pod) {
                self.worker_cx.adopt_sandbox(cx, worker, info);
            }
        }
        let uids: Vec<Uid> = self.manifests.values().map(|pod| pod.metadata.uid).collect();
        for uid in uids {
            self.admit_pod(cx, uid);
            self.with_worker(cx, uid, WorkerContext::sync);
        }
    }

    /// Reconciles the running static pods with the manifests.
    pub(super) fn sync_static_pod_manifests(&mut self, cx: &mut Cx<'_>) {
        if !self.reads_manifests {
            return;
        }
        let files = self.manifests.clone();
        let is_current = |worker: &PodWorker| {
            let file = files.get(&worker.pod.metadata.key());
            file.is_some_and(|pod| pod.metadata.uid == worker.uid())
        };
        let removed = self
            .pods
            .values()
            .filter(|worker| worker.is_static() && !worker.deleted && !is_current(worker));
        let removed: Vec<Uid> = removed.map(|worker| worker.uid()).collect();
        for uid in removed {
            self.with_worker(cx, uid, |worker_cx, cx, worker| {
                worker.deleted = true;
                worker_cx.sync(cx, worker);
            });
        }
        for (key, pod) in files {
            // A new version of a pod waits for the old one to terminate.
            if self.find_static_pod_uid(&key).is_none() {
                let worker = PodWorker::for_static_pod(pod, cx.now());
                let uid = worker.uid();
                self.pods.insert(uid, Shared::new(worker));
                self.requests_upper_bound = None;
                self.admit_pod(cx, uid);
                self.with_worker(cx, uid, WorkerContext::sync);
            }
        }
    }

    /// Reports the readiness of the pods whose control plane process has died or returned.
    pub(super) fn on_dead_processes(&mut self, cx: &mut Cx<'_>, pods: Box<[ObjectKey]>) {
        let before = std::mem::replace(&mut self.worker_cx.dead_processes, pods);
        for worker in self.pods.values_mut() {
            let was_dead = before.contains(&worker.pod.metadata.key());
            if worker.stage == PodStage::Active
                && was_dead != self.worker_cx.has_dead_process(&worker.pod)
            {
                self.worker_cx.report_status(cx, worker, false);
            }
        }
    }

    /// Whether the static pod directory has the manifest of this mirror pod.
    pub fn has_manifest(&self, pod: &ObjectKey) -> bool {
        self.manifests.contains_key(pod)
    }

    fn find_static_pod_uid(&self, key: &ObjectKey) -> Option<Uid> {
        let mut workers = self.pods.values().filter(|worker| worker.is_static());
        workers.find(|worker| worker.pod.metadata.key() == *key).map(|worker| worker.uid())
    }

    pub(super) fn on_mirror_event(&mut self, cx: &mut Cx<'_>, delta: Delta<Pod>) {
        let Some(key) = delta.new.as_ref().or(delta.old.as_ref()).map(|pod| pod.metadata.key())
        else {
            return;
        };
        match (self.find_static_pod_uid(&key), delta.new) {
            (None, None) => {}
            (None, Some(mirror)) => self.worker_cx.delete_mirror(cx, &mirror.metadata),
            (Some(uid), Some(mirror)) => self.with_worker(cx, uid, |worker_cx, cx, worker| {
                if mirror.metadata.is_terminating() {
                    return worker_cx.delete_mirror(cx, &mirror.metadata);
                }
                let newer = mirror.metadata.resource_version > worker.pod.metadata.resource_version;
                if newer && !matches!(worker.patch, StatusWriteState::Sent { .. }) {
                    worker.update_from_mirror(&mirror);
                    worker_cx.sync_mirror_status(cx, worker);
                }
            }),
            (Some(uid), None) => self.with_worker(cx, uid, |worker_cx, cx, worker| {
                Arc::make_mut(&mut worker.pod).status = PodStatus::default();
                worker.patch = StatusWriteState::None;
                if let Some(state) = worker.mirror_mut() {
                    *state = MirrorPodState::default();
                }
                worker_cx.report_status(cx, worker, worker.stage == PodStage::Stopped);
            }),
        }
    }
}

impl WorkerContext {
    /// The UID to write the status to. For a static pod without a mirror, creates the mirror and returns
    /// `None`.
    pub(super) fn ensure_status_target_uid(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
    ) -> Option<Uid> {
        let uid = worker.uid();
        let Some(state) = worker.mirror_mut() else { return Some(uid) };
        // Without its Node, the garbage collector would delete a new mirror at once.
        if state.uid.is_none() && self.node.is_deleted {
            self.schedule_status_retry(cx);
            return None;
        }
        if state.uid.is_some() || std::mem::replace(&mut state.creating, true) {
            return state.uid;
        }
        let mut mirror = Pod::clone(&worker.pod);
        let meta = &mut mirror.metadata;
        let node = self.node.node.as_ref().map(|node| OwnerReference {
            kind: Kind::Node,
            name: node.metadata.name.clone(),
            uid: node.metadata.uid,
            controller: true,
            block_owner_deletion: false,
        });
        *meta = ObjectMeta {
            labels: meta.labels.clone(),
            annotations: meta.annotations.with(MIRROR, uid.to_string()),
            owner_references: node.into_iter().collect::<Vec<_>>().into(),
            ..ObjectMeta::named(meta.namespace.clone(), meta.name.clone())
        };
        self.client.call(
            cx,
            KubeletRequestTag::Mirror(uid),
            ApiCall::Create { object: mirror.into() },
        );
        None
    }

    /// Handles the response to creating a mirror pod.
    pub(super) fn on_mirror_created(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        result: Result<ApiOk, Status>,
    ) {
        if let Ok(ApiOk::Object(Object::Pod(mirror))) = result {
            worker.update_from_mirror(&mirror);
            return self.sync_mirror_status(cx, worker);
        }
        if let Some(state) = worker.mirror_mut() {
            state.creating = false;
        }
        self.schedule_status_retry(cx);
    }

    /// Writes the pending status once the mirror pod exists.
    fn sync_mirror_status(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        match std::mem::take(&mut worker.patch) {
            // A rejected pod is never synced again.
            StatusWriteState::Failed(status) if worker.stage == PodStage::Stopped => {
                self.write_status(cx, worker, *status);
            }
            StatusWriteState::None
            | StatusWriteState::Sent { .. }
            | StatusWriteState::Failed(_) => {
                self.report_status(cx, worker, worker.stage == PodStage::Stopped);
            }
        }
    }

    /// Deletes the mirror of a terminated static pod.
    pub(super) fn clean_up_mirror(&mut self, cx: &mut Cx<'_>, worker: &PodWorker) {
        let mirror = worker.extra.as_ref().and_then(|extra| extra.mirror);
        if let Some(state) = mirror {
            self.reread_manifests = true;
            if let Some(uid) = state.uid {
                let meta = ObjectMeta { uid, ..worker.pod.metadata.clone() };
                self.delete_mirror(cx, &meta);
            }
        }
    }

    fn delete_mirror(&mut self, cx: &mut Cx<'_>, meta: &ObjectMeta) {
        let grace_period_seconds = Some(0);
        let uid = Some(meta.uid);
        let options = DeleteOptions { grace_period_seconds, uid, ..DeleteOptions::default() };
        let call = ApiCall::Delete { kind: Kind::Pod, key: meta.key(), options };
        self.client.call(cx, KubeletRequestTag::DeleteMirror, call);
    }
}
