//! Mounts ConfigMap, Secret and claim volumes; a pod's sandbox waits until all are mounted.
//!
//! Simplified: other volume types either mount immediately or always fail.
//!
//! Source: kubernetes/kubernetes:pkg/volume/{configmap,secret,projected},
//! pkg/kubelet/volumemanager.

use crate::api::pod_volumes::{KeyToPath, ProjectedVolumeSource, Volume};
use crate::api::{Kind, Pod, PodSpec, Str};
use crate::client::EventDetails;
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;

use super::config_data_cache::{ConfigCacheView, ConfigLookupError, has_key};
use super::pvc_mount_checks;
use crate::kubelet::config::NodeProperties;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::{PodWorker, SyncStep};
use crate::kubelet::unsupported_features::mount_error;

/// The initial and maximum backoff between mount attempts.
/// Source: kubernetes/kubernetes:pkg/util/goroutinemap/exponentialbackoff/exponential_backoff.go.
const RETRY_BACKOFF: (Span, Span) = (Span::millis(500), Span::secs(122));

#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingMount {
    /// The index in `spec.volumes`.
    volume: usize,
    /// The current backoff delay.
    delay: Span,
    pub(crate) retry_at: SimTime,
    /// The time at which the kubelet started waiting for the volume to be attached, or last reported that it
    /// was still waiting.
    waiting_since: Option<SimTime>,
}

impl PendingMount {
    /// Doubles the delay after a failure.
    fn with_next_backoff(self, now: SimTime) -> PendingMount {
        let delay = if self.delay.is_zero() { RETRY_BACKOFF.0 } else { self.delay * 2 }
            .min(RETRY_BACKOFF.1);
        PendingMount { delay, retry_at: now + delay, ..self }
    }
}

/// The name prefix of the volume that admission adds to every pod, with a token and `kube-root-ca.crt`.
/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go.
const API_ACCESS_PREFIX: &str = "kube-api-access-";

/// Whether a volume depends on API objects that may be missing.
///
/// Simplified: for speed, the API access volume is assumed to be always available.
pub(crate) fn needs_api_objects(volume: &Volume) -> bool {
    let files = volume.config_map.is_some() || volume.secret.is_some();
    let any = files || volume.projected.is_some() || uses_claim(volume);
    any && !volume.name.starts_with(API_ACCESS_PREFIX)
}

fn uses_claim(volume: &Volume) -> bool {
    volume.persistent_volume_claim.is_some() || !volume.ephemeral.is_none()
}

/// The volumes of a pod whose mounts can fail.
fn pending_mounts(spec: &PodSpec) -> Vec<PendingMount> {
    let first = |volume| PendingMount {
        volume,
        delay: Span::ZERO,
        retry_at: SimTime::ZERO,
        waiting_since: None,
    };
    let mounted: Vec<&Str> = spec.mounted_volumes().map(|volume| &volume.name).collect();
    let needs = |(index, volume): &(usize, &Volume)| {
        needs_api_objects(volume) || mount_error(spec, *index).is_some()
    };
    let all = spec.volumes.iter().enumerate().filter(needs);
    let used = all.filter(|(_, volume)| mounted.contains(&&volume.name));
    used.map(|(index, _)| first(index)).collect()
}

/// Checks that all of a volume's sources exist. Returns false while its disk is being attached.
///
/// Errors: the reason why the volume cannot be mounted.
fn check_volume(
    view: ConfigCacheView<'_>,
    (pod, volume): (&Pod, &Volume),
    node: &NodeProperties,
) -> Result<bool, ConfigLookupError> {
    if let Some(map) = &volume.config_map {
        check_volume_items(view, (Kind::ConfigMap, &map.name), &map.items, map.optional)?;
    }
    if let Some(claim) = volume.claim_of(&pod.metadata.name) {
        let owner = (!volume.ephemeral.is_none()).then_some(pod);
        return pvc_mount_checks::check_claim_mountable(view, (&claim, owner), node);
    }
    if let Some(secret) = &volume.secret {
        check_volume_items(
            view,
            (Kind::Secret, &secret.secret_name),
            &secret.items,
            secret.optional,
        )?;
    }
    volume
        .projected
        .as_deref()
        .map_or(Ok(()), |projected| check_projected_volume(view, projected))
        .map(|()| true)
}

fn check_volume_items(
    view: ConfigCacheView<'_>,
    (kind, name): (Kind, &Str),
    items: &[KeyToPath],
    optional: Option<bool>,
) -> Result<(), ConfigLookupError> {
    let object = view.get_object((kind, name), optional)?;
    let key_exists = |item: &&KeyToPath| object.is_some_and(|object| has_key(object, &item.key));
    let missing = items.iter().find(|item| !key_exists(item)).filter(|_| optional != Some(true));
    let Some(KeyToPath { key, .. }) = missing else { return Ok(()) };
    Err(ConfigLookupError::Failed(if kind == Kind::ConfigMap {
        format!("configmap references non-existent config key: {key}")
    } else {
        format!("references non-existent secret key: {key}")
    }))
}

/// Reports all errors of a projected volume together.
fn check_projected_volume(
    view: ConfigCacheView<'_>,
    projected: &ProjectedVolumeSource,
) -> Result<(), ConfigLookupError> {
    let mut errors: Vec<String> = Vec::new();
    for source in &projected.sources {
        let maps = source.config_map.iter().map(|projection| (Kind::ConfigMap, projection));
        for (kind, projection) in
            maps.chain(source.secret.iter().map(|projection| (Kind::Secret, projection)))
        {
            match check_volume_items(
                view,
                (kind, &projection.name),
                &projection.items,
                projection.optional,
            ) {
                Err(ConfigLookupError::Failed(error)) if !errors.contains(&error) => {
                    errors.push(error)
                }
                Ok(()) | Err(ConfigLookupError::Failed(_)) => {}
                unread @ Err(ConfigLookupError::Unread(_)) => return unread,
            }
        }
    }
    match errors.as_slice() {
        [] => Ok(()),
        [only] => Err(ConfigLookupError::Failed(only.clone())),
        several => Err(ConfigLookupError::Failed(format!("[{}]", several.join(", ")))),
    }
}

fn mount_error_message(volume: &Volume, error: &str) -> String {
    if uses_claim(volume) {
        return pvc_mount_checks::mount_error_message(&volume.name, error);
    }
    format!("MountVolume.SetUp failed for volume \"{}\" : {error}", volume.name)
}

impl WorkerContext {
    /// Mounts a pod's volumes, then creates its sandbox.
    pub(crate) fn mount_volumes(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        let has_untyped = worker.pod.spec.rest.get("volumes").is_some();
        if has_untyped || worker.pod.spec.volumes.iter().any(needs_api_objects) {
            let spec = &worker.pod.clone().spec;
            let extra = worker.extra_mut();
            if extra.mounts.is_empty() {
                extra.mounts = pending_mounts(spec);
            }
            extra.read_since = cx.now();
            self.continue_mounting(cx, worker);
        } else {
            self.run_sandbox(cx, worker);
        }
    }

    /// Attempts every mount that is due.
    pub(crate) fn continue_mounting(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        let (now, pod) = (cx.now(), worker.pod.clone());
        let mut index = 0;
        while let Some(mount) = worker.extra_mut().mounts.get(index).copied() {
            let volume = pod.spec.volumes.get(mount.volume).filter(|_| mount.retry_at <= now);
            let Some(volume) = volume else {
                index += 1;
                continue;
            };
            let since = worker.extra_mut().read_since;
            let view = ConfigCacheView {
                sources: &self.sources,
                namespace: &pod.metadata.namespace,
                since,
            };
            let unsupported = mount_error(&pod.spec, mount.volume)
                .filter(|error| !self.facts.dump.disproves(error))
                .map(ConfigLookupError::Failed);
            match unsupported.map_or_else(|| check_volume(view, (&pod, volume), &self.facts), Err) {
                Ok(true) => drop(worker.extra_mut().mounts.remove(index)),
                Err(ConfigLookupError::Unread(source)) => {
                    if self.fetch_config_object(cx, worker.uid(), source) {
                        worker.step = SyncStep::Mount;
                        return;
                    }
                }
                Err(ConfigLookupError::Failed(error)) => {
                    worker.extra_mut().mounts[index] = mount.with_next_backoff(now);
                    let message = mount_error_message(volume, &error);
                    self.record_event(cx, &pod, EventDetails::warning("FailedMount", message));
                }
                Ok(false) => {
                    let since = mount.waiting_since.unwrap_or(now);
                    let timed_out = now.since(since) >= pvc_mount_checks::ATTACH_TIMEOUT;
                    let waiting_since = Some(if timed_out { now } else { since });
                    worker.extra_mut().mounts[index] =
                        PendingMount { waiting_since, ..mount.with_next_backoff(now) };
                    if timed_out {
                        let message = pvc_mount_checks::attach_timeout_message(&volume.name);
                        self.record_event(cx, &pod, EventDetails::warning("FailedMount", message));
                    }
                }
            }
        }
        worker.step = SyncStep::Idle;
        if worker.extra_mut().mounts.is_empty() {
            self.track_mounted_files(cx, worker);
            self.run_sandbox(cx, worker);
        } else if worker.needs_resync {
            self.sync(cx, worker);
        } else {
            self.schedule_next_sync(cx, worker);
        }
    }
}
