//! Refreshes ConfigMap and Secret volumes at each pod resync, every 60 to 90 seconds. Environment
//! variables are not refreshed; they are set when the container is created.
//!
//! Simplified: when the object is gone, the files stay as they were, as in life, but nobody warns
//! of it.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/pod_workers.go `completeWork`,
//! pkg/kubelet/kubelet.go `syncFrequency`.

use crate::api::pod_volumes::Volume;
use crate::api::{Kind, ObjectKey, Pod, Str};
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::Note;

use super::Kubelet;
use super::config_data_cache::{Known, Source, Sources};
use super::pod_worker_context::Hub;
use super::pod_worker_state::Worker;
use super::volume_mounts::reads_sources;

/// How long a pod is left alone at least, and by how much longer at most.
/// Source: kubernetes/kubernetes:pkg/kubelet/apis/config/v1beta1/defaults.go `SyncFrequency`,
/// pkg/kubelet/pod_workers.go `workerResyncIntervalJitterFactor`.
const RESYNC: (Span, Span) = (Span::secs(60), Span::secs(30));

/// An object that was read for a neighbour so recently need not be read again.
const FRESH: Span = Span::secs(10);

/// What the files of a pod's volumes show.
#[derive(Clone, Debug)]
pub(super) struct Files {
    shown: Vec<Shown>,
    /// When they are compared with their objects.
    pub(super) look_at: SimTime,
}

/// What the files of one volume show of one object.
#[derive(Clone, Debug)]
struct Shown {
    volume: Str,
    source: Source,
    /// Its version; 0 for an object that was missing. None: a kubelet that is gone wrote the files.
    version: Option<u64>,
}

/// The objects behind the files of a volume.
fn behind(volume: &Volume) -> impl Iterator<Item = (Kind, &Str)> {
    let map = volume.config_map.iter().map(|own| (Kind::ConfigMap, &own.name));
    let secret = volume.secret.iter().map(|own| (Kind::Secret, &own.secret_name));
    let several = volume.projected.iter().flat_map(|own| &own.sources).flat_map(|source| {
        let map = source.config_map.iter().map(|own| (Kind::ConfigMap, &own.name));
        map.chain(source.secret.iter().map(|own| (Kind::Secret, &own.name)))
    });
    map.chain(secret).chain(several)
}

fn version(sources: &Sources, source: &Source) -> Option<u64> {
    match sources.known(source, SimTime::ZERO)? {
        Known::Object(object) => Some(object.meta().resource_version),
        Known::Absent | Known::Unreachable => None,
    }
}

impl Files {
    /// The files of a pod, as `sources` are now; none when it has no such files.
    fn of(pod: &Pod, sources: &Sources, look_at: SimTime) -> Option<Self> {
        let namespace = &pod.metadata.namespace;
        let show = |volume: &Volume, (kind, name): (Kind, &Str)| {
            let key = ObjectKey { namespace: namespace.clone(), name: name.clone() };
            let source = Source { kind, key };
            let read = sources.known(&source, SimTime::ZERO).is_some();
            let version = read.then(|| version(sources, &source).unwrap_or_default());
            Shown { volume: volume.name.clone(), source, version }
        };
        let volumes = pod.spec.mounted_volumes().filter(|volume| reads_sources(volume));
        let shown: Vec<Shown> =
            volumes.flat_map(|volume| behind(volume).map(move |own| show(volume, own))).collect();
        (!shown.is_empty()).then_some(Files { shown, look_at })
    }
}

impl Kubelet {
    /// The `resourceVersion` of an object that a pod's volume shows; 0 for an object that was missing.
    pub(crate) fn mounted_version(
        &self,
        pod: &Pod,
        volume: &str,
        (kind, name): (Kind, &str),
    ) -> Option<u64> {
        let files = self.pods.get(&pod.metadata.uid)?.extra.as_deref()?.files.as_ref()?;
        let is_it = |own: &&Shown| {
            own.volume == volume && own.source.kind == kind && own.source.key.name == name
        };
        files.shown.iter().find(is_it)?.version
    }
}

impl Hub {
    /// The pod's volumes are mounted: its files follow their objects from now on.
    pub(super) fn keep_files(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        if !worker.pod.spec.volumes.iter().any(reads_sources) {
            return;
        }
        let look_at = cx.now() + RESYNC.0 + self.random_part(cx, RESYNC.1);
        if let Some(files) = Files::of(&worker.pod, &self.sources, look_at) {
            worker.extra_mut().files = Some(files);
        }
    }

    /// Reads the objects behind a pod's files anew when it is time.
    pub(super) fn look_at_files(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        let now = cx.now();
        let files = worker.extra.as_deref().and_then(|extra| extra.files.as_ref());
        let Some(files) = files.filter(|files| files.look_at <= now) else { return };
        let since = SimTime::ZERO + now.since(SimTime::ZERO + FRESH);
        let mut sources: Vec<Source> = files.shown.iter().map(|own| own.source.clone()).collect();
        sources.sort_unstable();
        sources.dedup();
        for source in sources {
            if self.sources.known(&source, since).is_none() {
                self.read_source(cx, worker.uid(), source);
            }
        }
        let look_at = now + RESYNC.0 + self.random_part(cx, RESYNC.1);
        if let Some(files) = &mut worker.extra_mut().files {
            files.look_at = look_at;
        }
        self.renew_files(cx, worker);
    }

    /// Writes the files anew whose objects have changed.
    pub(super) fn renew_files(&self, cx: &mut Cx<'_>, worker: &mut Worker) {
        let pod = worker.pod.metadata.key();
        let files = worker.extra.as_deref_mut().and_then(|extra| extra.files.as_mut());
        for own in files.into_iter().flat_map(|files| &mut files.shown) {
            let Some(version) = version(&self.sources, &own.source) else { continue };
            if own.version.replace(version).is_some_and(|shown| shown != version) {
                let source = (own.source.kind, own.source.key.clone());
                let (pod, volume) = (pod.clone(), own.volume.clone());
                cx.note(|| Note::Files { pod, volume, source });
            }
        }
    }
}
