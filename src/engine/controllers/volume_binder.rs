//! PersistentVolume binder: binds claims and volumes one to one and permanently, and maintains each
//! volume's phase.
//!
//! A claim gets the smallest volume that fits; without one, whoever the class names is told to make
//! one. A claim that waits for its first pod is left to the scheduler.
//!
//! Soft state: none.
//!
//! Simplified: a volume whose binding was interrupted is not given back.
//! Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/pv_controller.go.

mod reclaim;

use std::sync::Arc;

use crate::api::persistent_volume::{
    AVAILABLE, BOUND, BOUND_BY_CONTROLLER, ClaimReference, PENDING, PersistentVolumeStatus,
    RELEASED,
};
use crate::api::persistent_volume_claim::{
    BIND_COMPLETED, PROVISIONER, PersistentVolumeClaimStatus, SELECTED_NODE,
};
use crate::api::storage_class::default_class;
use crate::api::{
    Kind, Object, ObjectKey, PersistentVolume, PersistentVolumeClaim, Resource as _, StorageClass,
    Str,
};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, Part, Patch, Spelling};

use super::config::Config;
use super::controller_trait::{
    Answer, Controller, Plan, Queue, View, Voice, answered_object, is_failure,
};
use super::informers::Change;

#[doc(hidden)]
pub use crate::aliases::controllers_volume_binder::*;

/// How often a claim without a volume is looked at again, by default.
/// Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/config/v1alpha1/defaults.go
/// `PVClaimBinderSyncPeriod`.
pub const SYNC_PERIOD: Span = Span::secs(15);

/// The binder.
#[derive(Clone, Debug)]
pub struct VolumeBinderController;

/// A claim or a volume.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// A claim.
    Claim(ObjectKey),
    /// A volume.
    Volume(ObjectKey),
}

/// What the call under way is for.
#[derive(Clone, Debug)]
pub enum Phase {
    /// A claim and its volume are joined, one write after the other.
    Join(Arc<PersistentVolumeClaim>, Arc<PersistentVolume>),
    /// The claim of this volume is asked for once more.
    Ask(Arc<PersistentVolume>),
    /// A last write.
    End,
}

impl Controller for VolumeBinderController {
    type Key = Key;
    type Progress = Phase;

    const NAME: &'static str = "persistentvolume-binder-controller";
    const ACCOUNT: &'static str = "persistent-volume-binder";
    const EVENT_SOURCE: &'static str = "persistentvolume-controller";
    const KINDS: &'static [Kind] = &[Kind::PersistentVolumeClaim, Kind::PersistentVolume];

    fn new(_config: &Config) -> Self {
        VolumeBinderController
    }

    fn spelled(call: &ApiCall) -> Option<Spelling> {
        super::as_update(call)
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, Key>) {
        if change.kind() == Kind::PersistentVolumeClaim {
            let all = [&change.old, &change.new].into_iter().flatten();
            for claim in all.filter_map(PersistentVolumeClaim::of) {
                if !claim.spec.volume_name.is_empty() {
                    queue.add(Key::Volume(ObjectKey::new("", claim.spec.volume_name.clone())));
                }
            }
            queue.add(Key::Claim(change.key()));
            return;
        }
        queue.add(Key::Volume(change.key()));
        let volume = change.new.as_ref().or(change.old.as_ref()).and_then(PersistentVolume::of);
        if let Some(key) = volume.and_then(|own| own.claim())
            && view.caches.get::<PersistentVolumeClaim>(&key).is_some()
        {
            queue.add(Key::Claim(key));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &Key) -> Plan<Phase> {
        match key {
            Key::Claim(key) => match view.caches.get::<PersistentVolumeClaim>(key) {
                None => Plan::done(),
                Some(claim) if claim.metadata.annotations.get(&BIND_COMPLETED).is_some() => {
                    look_at_bound(view, claim)
                }
                Some(claim) => look_at_unbound(view, claim),
            },
            Key::Volume(key) => match view.caches.get::<PersistentVolume>(key) {
                None => Plan::done(),
                Some(volume) => look_at_volume(view, volume),
            },
        }
    }

    fn resume(
        &mut self,
        _: &View<'_>,
        _: &Key,
        progress: Phase,
        answers: Vec<Answer>,
    ) -> Plan<Phase> {
        let Some(answer) = answers.first() else { return Plan::done() };
        let object = answered_object(answer);
        match progress {
            Phase::Join(mut claim, mut volume) => {
                let Some(object) = object else { return Plan::retry() };
                if let Some(own) = PersistentVolumeClaim::of(object) {
                    claim = own.clone();
                }
                if let Some(own) = PersistentVolume::of(object) {
                    volume = own.clone();
                }
                join(claim, volume)
            }
            Phase::Ask(_) | Phase::End if is_failure(answer) => Plan::retry(),
            Phase::Ask(volume) => {
                let uid = volume.spec.claim_ref.as_ref().map(|own| own.uid).unwrap_or_default();
                let lives = object.is_some_and(|own| own.meta().uid == uid);
                if lives { Plan::done() } else { set_phase(&volume, &RELEASED) }
            }
            Phase::End => Plan::done(),
        }
    }
}

/// Goes on joining a claim and a volume.
fn join(claim: Arc<PersistentVolumeClaim>, volume: Arc<PersistentVolume>) -> Plan<Phase> {
    match missing(&claim, &volume) {
        Some(call) => Plan::then(vec![call], Phase::Join(claim, volume)),
        None => Plan::done(),
    }
}

/// The first write that is missing between a claim and its volume: the volume names the claim, and
/// says so; the claim names the volume, and says so.
fn missing(claim: &PersistentVolumeClaim, volume: &PersistentVolume) -> Option<ApiCall> {
    let meta = &claim.metadata;
    let owner = ClaimReference {
        namespace: meta.namespace.clone(),
        name: meta.name.clone(),
        uid: meta.uid,
    };
    if volume.spec.claim_ref.as_ref() != Some(&owner) {
        let mut volume = volume.clone();
        volume.bind_to(claim);
        return Some(ApiCall::Update { object: volume.into(), part: Part::Main });
    }
    if volume.status.phase != BOUND {
        return Some(status_of(volume, &BOUND));
    }
    let name = &volume.metadata.name;
    if claim.spec.volume_name != *name || meta.annotations.get(&BIND_COMPLETED).is_none() {
        let mut claim = claim.clone();
        if claim.spec.volume_name != *name {
            claim.metadata.annotations = meta.annotations.with(BOUND_BY_CONTROLLER, "yes");
        }
        claim.spec.volume_name = name.clone();
        claim.metadata.annotations = claim.metadata.annotations.with(BIND_COMPLETED, "yes");
        return Some(ApiCall::Update { object: claim.into(), part: Part::Main });
    }
    let status = PersistentVolumeClaimStatus {
        phase: BOUND,
        access_modes: volume.spec.access_modes.clone(),
        capacity: volume.spec.capacity.clone(),
    };
    if claim.status == status {
        return None;
    }
    let claim = PersistentVolumeClaim { status, ..claim.clone() };
    Some(patch_of(claim.into()))
}

fn patch_of(object: Object) -> ApiCall {
    let (kind, key) = (object.kind(), object.key());
    ApiCall::Patch { kind, key, patch: Box::new(Patch::Status(object)) }
}

fn status_of(volume: &PersistentVolume, phase: &Str) -> ApiCall {
    let status = PersistentVolumeStatus { phase: phase.clone(), message: Str::new() };
    patch_of(PersistentVolume { status, ..volume.clone() }.into())
}

/// Says of a volume how it stands, unless it says so already.
fn set_phase(volume: &PersistentVolume, phase: &Str) -> Plan<Phase> {
    if volume.status.phase == *phase {
        return Plan::done();
    }
    Plan::then(vec![status_of(volume, phase)], Phase::End)
}

/// Source: `syncVolume`.
fn look_at_volume(view: &View<'_>, volume: &Arc<PersistentVolume>) -> Plan<Phase> {
    let owner = volume.spec.claim_ref.as_ref().filter(|own| !own.uid.is_unset());
    let Some((owner, key)) = owner.zip(volume.claim()) else {
        return set_phase(volume, &AVAILABLE);
    };
    match view.caches.get::<PersistentVolumeClaim>(&key) {
        Some(claim) if claim.metadata.uid == owner.uid => {
            let has_it = claim.spec.volume_name == volume.metadata.name;
            if has_it { set_phase(volume, &BOUND) } else { Plan::done() }
        }
        // The cache may be a little behind.
        _ if volume.status.phase != RELEASED && volume.status.phase != reclaim::FAILED => {
            let kind = Kind::PersistentVolumeClaim;
            Plan::then(vec![ApiCall::Get { kind, key }], Phase::Ask(volume.clone()))
        }
        _ => reclaim::reclaim(volume),
    }
}

/// Source: `syncBoundClaim`.
fn look_at_bound(view: &View<'_>, claim: &Arc<PersistentVolumeClaim>) -> Plan<Phase> {
    let (name, uid) = (&claim.spec.volume_name, claim.metadata.uid);
    let volume = view.caches.get::<PersistentVolume>(&ObjectKey::new("", name.clone()));
    let lost = |reason: &str, message: &str| {
        if claim.status.phase == "Lost" {
            return Plan::done();
        }
        let mut voice = Voice::about(Kind::PersistentVolumeClaim, &claim.metadata);
        voice.warn(reason, message);
        let status = PersistentVolumeClaimStatus {
            phase: arcstr::literal!("Lost"),
            ..PersistentVolumeClaimStatus::default()
        };
        let claim = PersistentVolumeClaim { status, ..PersistentVolumeClaim::clone(claim) };
        Plan::then(vec![patch_of(claim.into())], Phase::End).saying(voice.take())
    };
    match volume {
        None if name.is_empty() => lost(
            "ClaimLost",
            "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!",
        ),
        None => lost(
            "ClaimLost",
            "Bound claim has lost its PersistentVolume. Data on the volume is lost!",
        ),
        Some(volume) if volume.spec.claim_ref.as_ref().is_none_or(|own| own.uid == uid) => {
            join(claim.clone(), volume.clone())
        }
        Some(_) => lost(
            "ClaimMisbound",
            "Two claims are bound to the same volume, this one is bound incorrectly",
        ),
    }
}

/// Source: `syncUnboundClaim`.
fn look_at_unbound(view: &View<'_>, claim: &Arc<PersistentVolumeClaim>) -> Plan<Phase> {
    let mut voice = Voice::about(Kind::PersistentVolumeClaim, &claim.metadata);
    let name = &claim.spec.volume_name;
    if !name.is_empty() {
        let volume = view.caches.get::<PersistentVolume>(&ObjectKey::new("", name.clone()));
        let Some(volume) = volume else { return wait(view, claim, voice) };
        if volume.spec.claim_ref.is_some() && !volume.is_kept_for(claim) {
            let message = format!("volume \"{name}\" already bound to a different claim.");
            voice.warn("FailedBinding", message);
        } else if volume.spec.claim_ref.is_none()
            && let Some(why) = volume.mismatch(claim)
        {
            let message = format!("Cannot bind to requested volume \"{name}\": {why}");
            voice.warn("VolumeMismatch", message);
        } else {
            return join(claim.clone(), volume.clone());
        }
        return wait(view, claim, voice);
    }
    let class = view.caches.get::<StorageClass>(&ObjectKey::new("", claim.class()));
    let waits = class.is_some_and(|own| own.waits());
    // The scheduler joins a claim that waits for its pod with a volume near the pod.
    if let Some(volume) = view.caches.best_volume(claim, waits) {
        return join(claim.clone(), volume.clone());
    }
    if !claim.names_class()
        && let Some(class) = default_class(view.caches.all::<StorageClass>().iter())
    {
        let mut claim = PersistentVolumeClaim::clone(claim);
        claim.spec.storage_class_name = Some(class.metadata.name.clone());
        let call = ApiCall::Update { object: claim.into(), part: Part::Main };
        return Plan::then(vec![call], Phase::End);
    }
    if waits && claim.metadata.annotations.get(&SELECTED_NODE).is_none() {
        let (reason, message) = first_consumer(view, claim);
        voice.say(reason, message);
    } else if !claim.class().is_empty() {
        return provision(view, claim, class, voice);
    } else {
        let why = "no persistent volumes available for this claim and no storage class is set";
        voice.say("FailedBinding", why);
    }
    wait(view, claim, voice)
}

/// There is no volume for the claim now: it says so, and is looked at again later.
fn wait(view: &View<'_>, claim: &Arc<PersistentVolumeClaim>, mut voice: Voice) -> Plan<Phase> {
    if claim.status.phase == PENDING || claim.status.phase.is_empty() {
        return Plan::done_until(view.config.pvclaimbinder_sync_period).saying(voice.take());
    }
    let status = PersistentVolumeClaimStatus { phase: PENDING, ..Default::default() };
    let claim = PersistentVolumeClaim { status, ..PersistentVolumeClaim::clone(claim) };
    Plan::then(vec![patch_of(claim.into())], Phase::End).saying(voice.take())
}

/// Source: `emitEventForUnboundDelayBindingClaim`.
fn first_consumer(view: &View<'_>, claim: &PersistentVolumeClaim) -> (&'static str, String) {
    let meta = &claim.metadata;
    let key = meta.key();
    let waiting = view.caches.pods_with_claim(&key).filter(|pod| pod.spec.node_name.is_empty());
    let names: Vec<&str> = waiting.map(|pod| pod.metadata.name.as_str()).collect();
    match names.as_slice() {
        [] => (
            "WaitForFirstConsumer",
            "waiting for first consumer to be created before binding".to_owned(),
        ),
        [only] => ("WaitForPodScheduled", format!("waiting for pod {only} to be scheduled")),
        all => {
            ("WaitForPodScheduled", format!("waiting for pods {} to be scheduled", all.join(",")))
        }
    }
}

/// Tells whoever makes the volumes of a class that one is wanted.
///
/// Source: `provisionClaim`, `findProvisionablePlugin`, `provisionClaimOperationExternal`.
fn provision(
    view: &View<'_>,
    claim: &Arc<PersistentVolumeClaim>,
    class: Option<&Arc<StorageClass>>,
    mut voice: Voice,
) -> Plan<Phase> {
    let Some(class) = class else {
        let why = format!("storageclass.storage.k8s.io \"{}\" not found", claim.class());
        voice.warn("ProvisioningFailed", why);
        return Plan::done_until(view.config.pvclaimbinder_sync_period).saying(voice.take());
    };
    let provisioner = class.driver();
    if !class.provisions() || class.is_gone() {
        let why = format!("no volume plugin matched name: {provisioner}");
        voice.warn("ProvisioningFailed", why);
        return Plan::done_until(view.config.pvclaimbinder_sync_period).saying(voice.take());
    }
    if claim.metadata.annotations.get(&PROVISIONER) == Some(&provisioner) {
        return Plan::done_until(view.config.pvclaimbinder_sync_period);
    }
    voice.say(
        "ExternalProvisioning",
        format!(
            "Waiting for a volume to be created either by the external provisioner \
             '{provisioner}' or manually by the system administrator. If volume creation is \
             delayed, please verify that the provisioner is running and correctly registered."
        ),
    );
    let patch = Box::new(Patch::Annotations(vec![(PROVISIONER, Some(provisioner))]));
    let call = ApiCall::Patch { kind: Kind::PersistentVolumeClaim, key: claim.key(), patch };
    Plan::then(vec![call], Phase::End).saying(voice.take())
}

#[cfg(test)]
mod tests;
