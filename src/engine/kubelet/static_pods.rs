//! Static pods: manifests in a directory on the node, which the kubelet runs with or without an API
//! server.
//!
//! So that others see such a pod, the kubelet makes a mirror of it in the API server and writes its
//! status there. Who deletes the mirror does not end the pod: there is a new mirror at once. Only the
//! file counts.
//!
//! Simplified: before 1.34 a static pod that needs the API server was not turned away at once; it waited
//! for ever instead, since its node may not read for it.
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
use super::pod_worker_context::{Hub, Tag};
use super::pod_worker_state::{Patch, Stage, Worker};

/// The annotation of a mirror: which version of the file it shows.
const MIRROR: Str = arcstr::literal!("kubernetes.io/config.mirror");
/// The annotation of a static pod: the version of its file.
const HASH: Str = arcstr::literal!("kubernetes.io/config.hash");
/// The annotation of a static pod: where it comes from.
const SOURCE: Str = arcstr::literal!("kubernetes.io/config.source");

/// What others see of a static pod.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Mirror {
    /// Its identity in the API server; none while it is not there.
    uid: Option<Uid>,
    /// It is being made.
    asked: bool,
}

/// Whether a pod of the API server only shows a static one.
pub(super) fn is_mirror(pod: &Pod) -> bool {
    pod.metadata.annotations.get(&MIRROR).is_some()
}

impl Worker {
    fn of_file(pod: Arc<Pod>, now: crate::kernel::SimTime) -> Worker {
        let mut worker = Worker::new(pod, now);
        worker.extra_mut().mirror = Some(Mirror::default());
        worker
    }

    /// Whether its pod comes from a file of this machine.
    pub(super) fn is_static(&self) -> bool {
        self.extra.as_ref().is_some_and(|extra| extra.mirror.is_some())
    }

    fn mirror_mut(&mut self) -> Option<&mut Mirror> {
        self.extra.as_mut()?.mirror.as_mut()
    }

    /// The API server shows the mirror so.
    pub(super) fn reflect(&mut self, mirror: &Pod) {
        let pod = Arc::make_mut(&mut self.pod);
        pod.metadata.resource_version = mirror.metadata.resource_version;
        pod.status = mirror.status.clone();
        if let Some(own) = self.mirror_mut() {
            *own = Mirror { uid: Some(mirror.metadata.uid), asked: false };
        }
    }
}

impl Kubelet {
    /// Somebody writes a manifest into the folder, over an older one of the same pod. The kubelet reads
    /// it when it is told to, or when it starts.
    ///
    /// A pod that needs anything of the API server is not run, and nothing shows it there: it is only
    /// in the kubelet's log.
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
        let all = Toleration { operator: "Exists".into(), effect, ..Toleration::default() };
        let tolerations = pod.spec.tolerations.iter().cloned().chain([all]).collect();
        (pod.spec.node_name, pod.spec.tolerations) = (node, tolerations);
        pod.status = PodStatus { qos_class: Some(pod.spec.qos_class()), ..PodStatus::default() };
        if is_refused {
            self.manifests.remove(&pod.metadata.key());
        } else {
            self.manifests.insert(pod.metadata.key(), Arc::new(pod));
        }
    }

    /// Restores the manifest behind a mirror pod that existed before the run; any other pod is ignored.
    ///
    /// The static pod takes the mirror's UID and status, so it adopts the containers that already run.
    pub(crate) fn restore_manifest(&mut self, mirror: &Pod) {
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

    /// Somebody takes the manifest of this pod out of the folder.
    pub fn remove_manifest(&mut self, pod: &ObjectKey) {
        let name = arcstr::format!("{}-{}", pod.name, self.node());
        self.manifests.remove(&ObjectKey { namespace: pod.namespace.clone(), name });
    }

    /// The runtime has told what runs: static pods need nothing else to begin.
    pub(super) fn begin_static_pods(&mut self, cx: &mut Cx<'_>) {
        let Some(found) = self.found.as_ref().filter(|_| !self.reads_manifests) else { return };
        self.reads_manifests = true;
        // The status in a restored manifest is true for the kubelet's first life only.
        let is_stale =
            |pod: &&mut Arc<Pod>| !self.hub.stands && pod.status.phase != PodPhase::Pending;
        for pod in self.manifests.values_mut().filter(is_stale) {
            let qos_class = pod.status.qos_class;
            Arc::make_mut(pod).status = PodStatus { qos_class, ..PodStatus::default() };
        }
        let own = |uid: Uid| self.manifests.values().any(|pod| pod.metadata.uid == uid);
        let standing: Vec<_> =
            found.iter().filter(|info| info.ready && own(info.pod)).cloned().collect();
        for pod in self.manifests.values().cloned() {
            let worker = Worker::of_file(pod, cx.now());
            self.pods.insert(worker.uid(), Shared::new(worker));
            self.asked_at_most = None;
        }
        for info in &standing {
            if let Some(worker) = self.pods.get_mut(&info.pod) {
                self.hub.adopt(cx, worker, info);
            }
        }
        let all: Vec<Uid> = self.manifests.values().map(|pod| pod.metadata.uid).collect();
        for uid in all {
            self.admit(cx, uid);
            self.with(cx, uid, Hub::sync);
        }
    }

    /// Compares the folder with what runs.
    pub(super) fn read_manifests(&mut self, cx: &mut Cx<'_>) {
        if !self.reads_manifests {
            return;
        }
        let files = self.manifests.clone();
        let stands = |worker: &Worker| {
            let file = files.get(&worker.pod.metadata.key());
            file.is_some_and(|own| own.metadata.uid == worker.uid())
        };
        let over = self.pods.values().filter(|own| own.is_static() && !own.gone && !stands(own));
        let over: Vec<Uid> = over.map(|own| own.uid()).collect();
        for uid in over {
            self.with(cx, uid, |hub, cx, worker| {
                worker.gone = true;
                hub.sync(cx, worker);
            });
        }
        for (key, pod) in files {
            // Of two versions of a pod the second waits for the end of the first.
            if self.static_pod(&key).is_none() {
                let worker = Worker::of_file(pod, cx.now());
                let uid = worker.uid();
                self.pods.insert(uid, Shared::new(worker));
                self.asked_at_most = None;
                self.admit(cx, uid);
                self.with(cx, uid, Hub::sync);
            }
        }
    }

    fn static_pod(&self, key: &ObjectKey) -> Option<Uid> {
        let mut all = self.pods.values().filter(|own| own.is_static());
        all.find(|own| own.pod.metadata.key() == *key).map(|own| own.uid())
    }

    /// A mirror came, changed or went.
    pub(super) fn mirror_changed(&mut self, cx: &mut Cx<'_>, delta: Delta<Pod>) {
        let Some(key) = delta.new.as_ref().or(delta.old.as_ref()).map(|pod| pod.metadata.key())
        else {
            return;
        };
        match (self.static_pod(&key), delta.new) {
            (None, None) => {}
            (None, Some(mirror)) => self.hub.delete_mirror(cx, &mirror.metadata),
            (Some(uid), Some(mirror)) => self.with(cx, uid, |hub, cx, worker| {
                if mirror.metadata.is_terminating() {
                    return hub.delete_mirror(cx, &mirror.metadata);
                }
                let newer = mirror.metadata.resource_version > worker.pod.metadata.resource_version;
                if newer && !matches!(worker.patch, Patch::Sent { .. }) {
                    worker.reflect(&mirror);
                    hub.show_mirror(cx, worker);
                }
            }),
            (Some(uid), None) => self.with(cx, uid, |hub, cx, worker| {
                Arc::make_mut(&mut worker.pod).status = PodStatus::default();
                worker.patch = Patch::None;
                if let Some(own) = worker.mirror_mut() {
                    *own = Mirror::default();
                }
                hub.report(cx, worker, worker.stage == Stage::Stopped);
            }),
        }
    }
}

impl Hub {
    /// Whose status is written for a pod; none while a static pod has no mirror, which is then made.
    pub(super) fn shown_as(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) -> Option<Uid> {
        let uid = worker.uid();
        let Some(own) = worker.mirror_mut() else { return Some(uid) };
        if own.uid.is_some() || std::mem::replace(&mut own.asked, true) {
            return own.uid;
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
        self.client.call(cx, Tag::Mirror(uid), ApiCall::Create { object: mirror.into() });
        None
    }

    /// The mirror is made, or could not be.
    pub(super) fn mirror_made(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        result: Result<ApiOk, Status>,
    ) {
        if let Ok(ApiOk::Object(Object::Pod(mirror))) = result {
            worker.reflect(&mirror);
            return self.show_mirror(cx, worker);
        }
        if let Some(own) = worker.mirror_mut() {
            own.asked = false;
        }
        self.try_later(cx);
    }

    /// There is a mirror: it gets what it could not be told before.
    fn show_mirror(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        match std::mem::take(&mut worker.patch) {
            // A pod that was turned away is not looked at again.
            Patch::Failed(status) if worker.stage == Stage::Stopped => {
                self.write_status(cx, worker, *status);
            }
            Patch::None | Patch::Sent { .. } | Patch::Failed(_) => {
                self.report(cx, worker, worker.stage == Stage::Stopped);
            }
        }
    }

    /// A pod has ended here for good; if it was a static one, its mirror goes.
    pub(super) fn forget_mirror(&mut self, cx: &mut Cx<'_>, worker: &Worker) {
        let mirror = worker.extra.as_ref().and_then(|extra| extra.mirror);
        if let Some(own) = mirror {
            self.reads_again = true;
            if let Some(uid) = own.uid {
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
        self.client.call(cx, Tag::MirrorGone, call);
    }
}
