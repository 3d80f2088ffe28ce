//! Refreshes ConfigMap and Secret volumes at each pod resync, every 60 to 90 seconds. Environment
//! variables are not refreshed; they are set when the container is created.
//!
//! Simplified: if the object is deleted, the files stay unchanged, as upstream, but no warning is recorded.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/pod_workers.go `completeWork`,
//! pkg/kubelet/kubelet.go `syncFrequency`.

use std::sync::Arc;

use crate::api::pod_volumes::Volume;
use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Pod, Resource as _, Str};
use crate::kernel::{SimTime, Span};
use crate::wire::process_messages::{ProcessMessage, VolumeSources, referenced_objects};
use crate::wire::{Cx, Note};

use super::config_data_cache::{CachedObject, ConfigCache, ConfigRef};
use super::volume_mounts::needs_api_objects;
use crate::kubelet::pod_worker_context::{CRI_LATENCY, WorkerContext};
use crate::kubelet::pod_worker_state::PodWorker;

/// The pod resync interval and its maximum jitter.
/// Source: kubernetes/kubernetes:pkg/kubelet/apis/config/v1beta1/defaults.go `SyncFrequency`,
/// pkg/kubelet/pod_workers.go `workerResyncIntervalJitterFactor`.
const RESYNC: (Span, Span) = (Span::secs(60), Span::secs(30));

/// An object that was read for another pod within this time is not read again.
const CACHE_TTL: Span = Span::secs(10);

/// The ConfigMap and Secret versions mounted in a pod's volumes.
#[derive(Clone, Debug)]
pub(crate) struct MountedFiles {
    mounted: Vec<MountedObject>,
    pub(crate) resync_at: SimTime,
}

/// One object mounted in one volume.
#[derive(Clone, Debug)]
struct MountedObject {
    volume: Str,
    source: ConfigRef,
    /// The mounted `resourceVersion`: 0 if the object was missing, `None` if a previous kubelet process wrote
    /// the files.
    version: Option<u64>,
}

fn has_volume_source(pod: &Pod, source: &str) -> bool {
    let volumes = pod.spec.rest.get("volumes").and_then(serde_json::Value::as_array);
    volumes.into_iter().flatten().any(|volume| volume.get(source).is_some())
}

fn has_downward_api(pod: &Pod) -> bool {
    has_volume_source(pod, "downwardAPI") || has_volume_source(pod, "projected")
}

/// Whether a pod's update changes its downward API files, which the kubelet rewrites at once.
pub(crate) fn changes_downward_api(old: &Pod, new: &Pod) -> bool {
    let (before, after) = (&old.metadata, &new.metadata);
    !new.spec.volumes.is_empty()
        && (before.labels != after.labels || before.annotations != after.annotations)
        && has_downward_api(new)
}

fn cached_resource_version(sources: &ConfigCache, source: &ConfigRef) -> Option<u64> {
    match sources.get(source, SimTime::ZERO)? {
        CachedObject::Object(object) => Some(object.meta().resource_version),
        CachedObject::Absent | CachedObject::Unreachable => None,
    }
}

impl MountedFiles {
    /// Records the ConfigMaps and Secrets that a pod mounts. Returns `None` if there are none.
    fn for_pod(pod: &Pod, sources: &ConfigCache, resync_at: SimTime) -> Option<Self> {
        let namespace = &pod.metadata.namespace;
        let mount = |volume: &Volume, (kind, name): (Kind, &Str)| {
            let key = ObjectKey { namespace: namespace.clone(), name: name.clone() };
            let source = ConfigRef { kind, key };
            let read = sources.get(&source, SimTime::ZERO).is_some();
            let version =
                read.then(|| cached_resource_version(sources, &source).unwrap_or_default());
            MountedObject { volume: volume.name.clone(), source, version }
        };
        let volumes = pod.spec.mounted_volumes().filter(|volume| needs_api_objects(volume));
        let mounted: Vec<MountedObject> = volumes
            .flat_map(|volume| {
                referenced_objects(volume).map(move |reference| mount(volume, reference))
            })
            .collect();
        (!mounted.is_empty()).then_some(MountedFiles { mounted, resync_at })
    }
}

impl WorkerContext {
    /// Tells the container runtime to rewrite a pod's projected files.
    pub(crate) fn write_volumes(&self, cx: &mut Cx<'_>, worker: &PodWorker) {
        if let Some(sources) = self.volume_sources(&worker.pod) {
            cx.hand_over(self.facts.runtime, CRI_LATENCY, ProcessMessage::SetUpVolumes(sources));
        }
    }

    /// The API objects from which a pod's volumes are built, or `None` if no volume needs any and none
    /// is an NFS share, whose files the runtime must fetch.
    pub(crate) fn volume_sources(&self, pod: &Arc<Pod>) -> Option<Arc<VolumeSources>> {
        if pod.spec.volumes.is_empty()
            || !pod.spec.volumes.iter().any(needs_api_objects)
                && !has_downward_api(pod)
                && !has_volume_source(pod, "nfs")
        {
            return None;
        }
        let mut objects = Vec::new();
        let cached = |kind: Kind, namespace: &str, name: &str| {
            let source = ConfigRef { kind, key: ObjectKey::new(namespace, name) };
            let CachedObject::Object(object) = self.sources.get(&source, SimTime::ZERO)? else {
                return None;
            };
            Some(object.clone())
        };
        let namespace = &pod.metadata.namespace;
        let references = pod.spec.volumes.iter().flat_map(referenced_objects);
        objects.extend(references.filter_map(|(kind, name)| cached(kind, namespace, name)));
        for claim in pod
            .claim_names()
            .filter_map(|name| cached(Kind::PersistentVolumeClaim, namespace, &name))
        {
            let name = PersistentVolumeClaim::of(&claim).map(|claim| &claim.spec.volume_name);
            objects.extend(name.and_then(|name| cached(Kind::PersistentVolume, "", name)));
            objects.push(claim);
        }
        Some(Arc::new(VolumeSources { pod: pod.clone(), objects }))
    }

    /// Starts the periodic refresh once the pod's volumes are mounted.
    pub(crate) fn track_mounted_files(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        if !worker.pod.spec.volumes.iter().any(needs_api_objects) {
            return;
        }
        let resync_at = cx.now() + RESYNC.0 + self.random_delay(cx, RESYNC.1);
        if let Some(files) = MountedFiles::for_pod(&worker.pod, &self.sources, resync_at) {
            worker.extra_mut().files = Some(files);
        }
    }

    pub(crate) fn resync_files_if_due(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        let now = cx.now();
        let files = worker.extra.as_deref().and_then(|extra| extra.files.as_ref());
        let Some(files) = files.filter(|files| files.resync_at <= now) else { return };
        let since = SimTime::ZERO + now.since(SimTime::ZERO + CACHE_TTL);
        let mut sources: Vec<ConfigRef> =
            files.mounted.iter().map(|mounted| mounted.source.clone()).collect();
        sources.sort_unstable();
        sources.dedup();
        for source in sources {
            if self.sources.get(&source, since).is_none() {
                self.fetch_config_object(cx, worker.uid(), source);
            }
        }
        let resync_at = now + RESYNC.0 + self.random_delay(cx, RESYNC.1);
        if let Some(files) = &mut worker.extra_mut().files {
            files.resync_at = resync_at;
        }
        self.refresh_mounted_files(cx, worker);
    }

    /// Rewrites the files whose objects have changed.
    pub(crate) fn refresh_mounted_files(&self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        let (pod, mut has_changed) = (worker.pod.metadata.key(), false);
        let files = worker.extra.as_deref_mut().and_then(|extra| extra.files.as_mut());
        for mounted in files.into_iter().flat_map(|files| &mut files.mounted) {
            let Some(version) = cached_resource_version(&self.sources, &mounted.source) else {
                continue;
            };
            // Simplified: for a `kube-system` pod that was already running when the run started, the first
            // read does not count as a change to its files.
            let is_add_on = self.is_preexisting && pod.namespace == "kube-system";
            has_changed |= mounted.version.map_or(!is_add_on, |old| old != version);
            if mounted.version.replace(version).is_some_and(|old| old != version) {
                let source = (mounted.source.kind, mounted.source.key.clone());
                let (pod, volume) = (pod.clone(), mounted.volume.clone());
                cx.note(|| Note::Files { pod, volume, source });
            }
        }
        if has_changed {
            self.write_volumes(cx, worker);
        }
    }
}
