//! Mounts ConfigMap, Secret and claim volumes; a pod's sandbox waits until all are mounted.
//!
//! Simplified: every other kind of volume is mounted at once or never.
//!
//! Source: kubernetes/kubernetes:pkg/volume/{configmap,secret,projected},
//! pkg/kubelet/volumemanager.

use crate::api::pod_volumes::{KeyToPath, ProjectedVolumeSource, Volume};
use crate::api::{Kind, Pod, PodSpec, Str};
use crate::client::Told;
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;

use super::config::NodeFacts;
use super::config_data_cache::{Obstacle, View, has_key};
use super::pod_worker_context::Hub;
use super::pod_worker_state::{Step, Worker};
use super::pvc_mount_checks;
use super::unsupported_features::unmountable;

/// First and longest wait between two attempts to mount a volume.
/// Source: kubernetes/kubernetes:pkg/util/goroutinemap/exponentialbackoff/exponential_backoff.go.
const RETRY: (Span, Span) = (Span::millis(500), Span::secs(122));

/// A volume that is not mounted yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Mount {
    /// Its place among the pod's volumes.
    volume: usize,
    /// The wait after the last failure.
    delay: Span,
    /// Not before this moment.
    pub(super) retry_at: SimTime,
    /// Since when it is waited for in silence.
    silent_since: Option<SimTime>,
}

impl Mount {
    /// The same after a failure: each wait is twice as long as the last.
    fn later(self, now: SimTime) -> Mount {
        let delay = if self.delay.is_zero() { RETRY.0 } else { self.delay * 2 }.min(RETRY.1);
        Mount { delay, retry_at: now + delay, ..self }
    }
}

/// How the volume begins that admission gives to every pod: a token, and `kube-root-ca.crt`.
/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go.
const API_ACCESS: &str = "kube-api-access-";

/// Whether a volume is made of objects that may be missing.
///
/// Simplified: what every pod has for calling the API server is always there, so that it costs
/// nothing.
pub(super) fn reads_sources(volume: &Volume) -> bool {
    let files = volume.config_map.is_some() || volume.secret.is_some();
    let any = files || volume.projected.is_some() || is_claimed(volume);
    any && !volume.name.starts_with(API_ACCESS)
}

/// Whether a claim stands behind a volume.
fn is_claimed(volume: &Volume) -> bool {
    volume.persistent_volume_claim.is_some() || !volume.ephemeral.is_none()
}

/// The volumes of a pod that have to be mounted with care.
fn to_mount(spec: &PodSpec) -> Vec<Mount> {
    let first =
        |volume| Mount { volume, delay: Span::ZERO, retry_at: SimTime::ZERO, silent_since: None };
    let mounted: Vec<&Str> = spec.mounted_volumes().map(|own| &own.name).collect();
    let needs =
        |(place, own): &(usize, &Volume)| reads_sources(own) || unmountable(spec, *place).is_some();
    let all = spec.volumes.iter().enumerate().filter(needs);
    let wanted = all.filter(|(_, own)| mounted.contains(&&own.name));
    wanted.map(|(place, _)| first(place)).collect()
}

/// Looks whether everything is there that a volume is made of; false while its disk is on the way.
///
/// Errors: what is in the way.
fn check(
    view: View<'_>,
    (pod, volume): (&Pod, &Volume),
    node: &NodeFacts,
) -> Result<bool, Obstacle> {
    if let Some(map) = &volume.config_map {
        check_items(view, (Kind::ConfigMap, &map.name), &map.items, map.optional)?;
    }
    if let Some(claim) = volume.claim_of(&pod.metadata.name) {
        let owner = Some(pod).filter(|_| !volume.ephemeral.is_none());
        return pvc_mount_checks::check(view, (&claim, owner), node);
    }
    if let Some(secret) = &volume.secret {
        check_items(view, (Kind::Secret, &secret.secret_name), &secret.items, secret.optional)?;
    }
    volume.projected.as_deref().map_or(Ok(()), |own| check_projected(view, own)).map(|()| true)
}

fn check_items(
    view: View<'_>,
    (kind, name): (Kind, &Str),
    items: &[KeyToPath],
    optional: Option<bool>,
) -> Result<(), Obstacle> {
    let object = view.object((kind, name), optional)?;
    let has = |item: &&KeyToPath| object.is_some_and(|object| has_key(object, &item.key));
    let missing = items.iter().find(|item| !has(item)).filter(|_| optional != Some(true));
    let Some(KeyToPath { key, .. }) = missing else { return Ok(()) };
    Err(Obstacle::Wrong(if kind == Kind::ConfigMap {
        format!("configmap references non-existent config key: {key}")
    } else {
        format!("references non-existent secret key: {key}")
    }))
}

/// All that is wrong with a projected volume is told at once.
fn check_projected(view: View<'_>, projected: &ProjectedVolumeSource) -> Result<(), Obstacle> {
    let mut wrong: Vec<String> = Vec::new();
    for source in &projected.sources {
        let maps = source.config_map.iter().map(|own| (Kind::ConfigMap, own));
        for (kind, own) in maps.chain(source.secret.iter().map(|own| (Kind::Secret, own))) {
            match check_items(view, (kind, &own.name), &own.items, own.optional) {
                Err(Obstacle::Wrong(why)) if !wrong.contains(&why) => wrong.push(why),
                Ok(()) | Err(Obstacle::Wrong(_)) => {}
                unread @ Err(Obstacle::Unread(_)) => return unread,
            }
        }
    }
    match wrong.as_slice() {
        [] => Ok(()),
        [only] => Err(Obstacle::Wrong(only.clone())),
        several => Err(Obstacle::Wrong(format!("[{}]", several.join(", ")))),
    }
}

/// What the kubelet says of a volume that it cannot mount.
fn failure(volume: &Volume, why: &str) -> String {
    if is_claimed(volume) {
        return pvc_mount_checks::failure(&volume.name, why);
    }
    format!("MountVolume.SetUp failed for volume \"{}\" : {why}", volume.name)
}

impl Hub {
    /// Makes the sandbox of a pod as soon as its volumes are mounted.
    pub(super) fn mount_volumes(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        let foreign = worker.pod.spec.rest.get("volumes").is_some();
        if foreign || worker.pod.spec.volumes.iter().any(reads_sources) {
            let spec = &worker.pod.clone().spec;
            let extra = worker.extra_mut();
            if extra.mounts.is_empty() {
                extra.mounts = to_mount(spec);
            }
            extra.asked_at = cx.now();
            self.go_on_mounting(cx, worker);
        } else {
            self.run_sandbox(cx, worker);
        }
    }

    /// Tries every volume whose turn it is.
    pub(super) fn go_on_mounting(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        let (now, pod) = (cx.now(), worker.pod.clone());
        let mut place = 0;
        while let Some(mount) = worker.extra_mut().mounts.get(place).copied() {
            let volume = pod.spec.volumes.get(mount.volume).filter(|_| mount.retry_at <= now);
            let Some(volume) = volume else {
                place += 1;
                continue;
            };
            let since = worker.extra_mut().asked_at;
            let view = View { sources: &self.sources, namespace: &pod.metadata.namespace, since };
            let never = unmountable(&pod.spec, mount.volume).map(Obstacle::Wrong);
            match never.map_or_else(|| check(view, (&pod, volume), &self.facts), Err) {
                Ok(true) => drop(worker.extra_mut().mounts.remove(place)),
                Err(Obstacle::Unread(source)) => {
                    if self.read_source(cx, worker.uid(), source) {
                        worker.step = Step::Mount;
                        return;
                    }
                }
                Err(Obstacle::Wrong(why)) => {
                    worker.extra_mut().mounts[place] = mount.later(now);
                    let message = failure(volume, &why);
                    self.tell(cx, &pod, Told::warning("FailedMount", message));
                }
                Ok(false) => {
                    let since = mount.silent_since.unwrap_or(now);
                    let speaks = now.since(since) >= pvc_mount_checks::ATTACH_TIMEOUT;
                    let silent_since = Some(if speaks { now } else { since });
                    worker.extra_mut().mounts[place] = Mount { silent_since, ..mount.later(now) };
                    if speaks {
                        let message = pvc_mount_checks::late(&volume.name);
                        self.tell(cx, &pod, Told::warning("FailedMount", message));
                    }
                }
            }
        }
        worker.step = Step::Idle;
        if worker.extra_mut().mounts.is_empty() {
            self.keep_files(cx, worker);
            self.run_sandbox(cx, worker);
        } else if worker.again {
            self.sync(cx, worker);
        } else {
            self.arm_wake(cx, worker);
        }
    }
}
