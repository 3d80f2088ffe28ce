//! PersistentVolume binder: permanently binds each claim to one volume, and maintains each volume's phase.
//!
//! A claim is bound to the smallest matching volume. If there is none, the provisioner of its StorageClass is
//! asked to create one. `WaitForFirstConsumer` claims are left to the scheduler.
//!
//! Upstream resyncs all claims and volumes periodically (`resync` in pv_controller_base.go). Here only those
//! are requeued that a resync could change.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: a volume whose binding was interrupted is not unbound.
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
use crate::wire::api::{ApiCall, ObjectPart, Patch, VerbAndSubresource};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, EventBuilder, QueueHandle, ReconcilePlan, is_failure,
    response_object,
};
use super::informers::InformerEvent;

/// The default resync period for unbound claims.
/// Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/config/v1alpha1/defaults.go
/// `PVClaimBinderSyncPeriod`.
pub const SYNC_PERIOD: Span = Span::secs(15);

#[derive(Clone, Debug)]
pub struct VolumeBinderController;

/// A work queue key that identifies a claim or a volume.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum VolumeBinderKey {
    Claim(ObjectKey),
    Volume(ObjectKey),
}

/// The step of the sync that is waiting for an API response.
#[derive(Clone, Debug)]
pub enum VolumeBinderPhase {
    /// Binding a claim and a volume, one write at a time.
    Join(Arc<PersistentVolumeClaim>, Arc<PersistentVolume>),
    /// The controller is re-reading the claim that the volume references.
    Ask(Arc<PersistentVolume>),
    /// Waiting for the last API write of the sync.
    End,
}

impl Controller for VolumeBinderController {
    type Key = VolumeBinderKey;
    type Progress = VolumeBinderPhase;

    const NAME: &'static str = "persistentvolume-binder-controller";
    const ACCOUNT: &'static str = "persistent-volume-binder";
    const EVENT_SOURCE: &'static str = "persistentvolume-controller";
    const KINDS: &'static [Kind] = &[Kind::PersistentVolumeClaim, Kind::PersistentVolume];

    fn new(_config: &Config) -> Self {
        VolumeBinderController
    }

    fn spelled(call: &ApiCall) -> Option<VerbAndSubresource> {
        super::update_spelling_for_patch(call)
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, VolumeBinderKey>,
    ) {
        let period = view.config.pvclaimbinder_sync_period;
        if change.kind() == Kind::PersistentVolumeClaim {
            let versions = [&change.old, &change.new].into_iter().flatten();
            for claim in versions.filter_map(PersistentVolumeClaim::of) {
                if !claim.spec.volume_name.is_empty() {
                    queue.add(VolumeBinderKey::Volume(ObjectKey::new(
                        "",
                        claim.spec.volume_name.clone(),
                    )));
                }
            }
            queue.add(VolumeBinderKey::Claim(change.key()));
            // A volume may already reference a claim that is deleted before it references the volume.
            if let Some((Some(claim), None)) = change.of::<PersistentVolumeClaim>()
                && claim.spec.volume_name.is_empty()
            {
                let volumes = view.caches.all::<PersistentVolume>().iter();
                for volume in volumes.filter(|volume| volume.is_kept_for(claim)) {
                    queue.add_after(VolumeBinderKey::Volume(volume.key()), period);
                }
            }
            return;
        }
        queue.add(VolumeBinderKey::Volume(change.key()));
        let volume = change.new.as_ref().or(change.old.as_ref()).and_then(PersistentVolume::of);
        if let Some(key) = volume.and_then(|volume| volume.claim())
            && view.caches.get::<PersistentVolumeClaim>(&key).is_some()
        {
            queue.add(VolumeBinderKey::Claim(key));
        }
        if let Some((Some(old), Some(new))) = change.of::<PersistentVolume>()
            && let Some(previous_claim) = old.claim().filter(|_| old.claim() != new.claim())
            && view.caches.get::<PersistentVolumeClaim>(&previous_claim).is_some()
        {
            queue.add_after(VolumeBinderKey::Claim(previous_claim), period);
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &VolumeBinderKey,
    ) -> ReconcilePlan<VolumeBinderPhase> {
        match key {
            VolumeBinderKey::Claim(key) => match view.caches.get::<PersistentVolumeClaim>(key) {
                None => ReconcilePlan::done(),
                Some(claim) if claim.metadata.annotations.get(&BIND_COMPLETED).is_some() => {
                    sync_bound_claim(view, claim)
                }
                Some(claim) => sync_unbound_claim(view, claim),
            },
            VolumeBinderKey::Volume(key) => match view.caches.get::<PersistentVolume>(key) {
                None => ReconcilePlan::done(),
                Some(volume) => sync_volume(view, volume),
            },
        }
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        _: &VolumeBinderKey,
        progress: VolumeBinderPhase,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<VolumeBinderPhase> {
        let Some(answer) = answers.first() else { return ReconcilePlan::done() };
        let object = response_object(answer);
        let retry = ReconcilePlan::finish(true, Some(view.config.pvclaimbinder_sync_period));
        match progress {
            VolumeBinderPhase::Join(mut claim, mut volume) => {
                let Some(object) = object else { return retry };
                if let Some(updated) = PersistentVolumeClaim::of(object) {
                    claim = updated.clone();
                }
                if let Some(updated) = PersistentVolume::of(object) {
                    volume = updated.clone();
                }
                bind_claim_to_volume(claim, volume)
            }
            VolumeBinderPhase::Ask(_) | VolumeBinderPhase::End if is_failure(answer) => retry,
            VolumeBinderPhase::Ask(volume) => {
                let uid = volume
                    .spec
                    .claim_ref
                    .as_ref()
                    .map(|claim_ref| claim_ref.uid)
                    .unwrap_or_default();
                let exists = object.is_some_and(|claim| claim.meta().uid == uid);
                if exists {
                    ReconcilePlan::done()
                } else {
                    plan_volume_phase_update(&volume, &RELEASED)
                }
            }
            VolumeBinderPhase::End => ReconcilePlan::done(),
        }
    }
}

/// Performs the next step of binding a claim and a volume.
fn bind_claim_to_volume(
    claim: Arc<PersistentVolumeClaim>,
    volume: Arc<PersistentVolume>,
) -> ReconcilePlan<VolumeBinderPhase> {
    match next_binding_write(&claim, &volume) {
        Some(call) => ReconcilePlan::then(vec![call], VolumeBinderPhase::Join(claim, volume)),
        None => ReconcilePlan::done(),
    }
}

/// Returns the next write needed to complete a binding. The order is: the volume's `claimRef`, its status,
/// the claim's `volumeName`, its status.
fn next_binding_write(claim: &PersistentVolumeClaim, volume: &PersistentVolume) -> Option<ApiCall> {
    let meta = &claim.metadata;
    let owner = ClaimReference {
        namespace: meta.namespace.clone(),
        name: meta.name.clone(),
        uid: meta.uid,
    };
    if volume.spec.claim_ref.as_ref() != Some(&owner) {
        let mut volume = volume.clone();
        volume.bind_to(claim);
        return Some(ApiCall::Update { object: volume.into(), part: ObjectPart::Main });
    }
    if volume.status.phase != BOUND {
        return Some(volume_phase_patch(volume, &BOUND));
    }
    let name = &volume.metadata.name;
    if claim.spec.volume_name != *name || meta.annotations.get(&BIND_COMPLETED).is_none() {
        let mut claim = claim.clone();
        if claim.spec.volume_name != *name {
            claim.metadata.annotations = meta.annotations.with(BOUND_BY_CONTROLLER, "yes");
        }
        claim.spec.volume_name = name.clone();
        claim.metadata.annotations = claim.metadata.annotations.with(BIND_COMPLETED, "yes");
        return Some(ApiCall::Update { object: claim.into(), part: ObjectPart::Main });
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
    Some(status_patch(claim.into()))
}

fn status_patch(object: Object) -> ApiCall {
    let (kind, key) = (object.kind(), object.key());
    ApiCall::Patch { kind, key, patch: Box::new(Patch::Status(object)) }
}

fn volume_phase_patch(volume: &PersistentVolume, phase: &Str) -> ApiCall {
    let status = PersistentVolumeStatus { phase: phase.clone(), message: Str::new() };
    status_patch(PersistentVolume { status, ..volume.clone() }.into())
}

/// Sets the volume's phase if it differs.
fn plan_volume_phase_update(
    volume: &PersistentVolume,
    phase: &Str,
) -> ReconcilePlan<VolumeBinderPhase> {
    if volume.status.phase == *phase {
        return ReconcilePlan::done();
    }
    ReconcilePlan::then(vec![volume_phase_patch(volume, phase)], VolumeBinderPhase::End)
}

/// Source: `syncVolume`.
fn sync_volume(
    view: &ControllerView<'_>,
    volume: &Arc<PersistentVolume>,
) -> ReconcilePlan<VolumeBinderPhase> {
    let owner = volume.spec.claim_ref.as_ref().filter(|claim_ref| !claim_ref.uid.is_unset());
    let Some((owner, key)) = owner.zip(volume.claim()) else {
        return plan_volume_phase_update(volume, &AVAILABLE);
    };
    match view.caches.get::<PersistentVolumeClaim>(&key) {
        Some(claim) if claim.metadata.uid == owner.uid => {
            let is_bound = claim.spec.volume_name == volume.metadata.name;
            if is_bound { plan_volume_phase_update(volume, &BOUND) } else { ReconcilePlan::done() }
        }
        // Fetch the claim from the API server, because the cache may be stale.
        _ if volume.status.phase != RELEASED && volume.status.phase != reclaim::FAILED => {
            let kind = Kind::PersistentVolumeClaim;
            ReconcilePlan::then(
                vec![ApiCall::Get { kind, key }],
                VolumeBinderPhase::Ask(volume.clone()),
            )
        }
        _ => reclaim::reclaim_volume(volume),
    }
}

/// Source: `syncBoundClaim`.
fn sync_bound_claim(
    view: &ControllerView<'_>,
    claim: &Arc<PersistentVolumeClaim>,
) -> ReconcilePlan<VolumeBinderPhase> {
    let (name, uid) = (&claim.spec.volume_name, claim.metadata.uid);
    let volume = view.caches.get::<PersistentVolume>(&ObjectKey::new("", name.clone()));
    let lost = |reason: &str, message: &str| {
        if claim.status.phase == "Lost" {
            return ReconcilePlan::done_until(view.config.pvclaimbinder_sync_period);
        }
        let mut events = EventBuilder::about(Kind::PersistentVolumeClaim, &claim.metadata);
        events.warn(reason, message);
        let status = PersistentVolumeClaimStatus {
            phase: arcstr::literal!("Lost"),
            ..PersistentVolumeClaimStatus::default()
        };
        let claim = PersistentVolumeClaim { status, ..PersistentVolumeClaim::clone(claim) };
        ReconcilePlan::then(vec![status_patch(claim.into())], VolumeBinderPhase::End)
            .with_events(events.take())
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
        Some(volume)
            if volume.spec.claim_ref.as_ref().is_none_or(|claim_ref| claim_ref.uid == uid) =>
        {
            bind_claim_to_volume(claim.clone(), volume.clone())
        }
        Some(_) => lost(
            "ClaimMisbound",
            "Two claims are bound to the same volume, this one is bound incorrectly",
        ),
    }
}

/// Source: `syncUnboundClaim`.
fn sync_unbound_claim(
    view: &ControllerView<'_>,
    claim: &Arc<PersistentVolumeClaim>,
) -> ReconcilePlan<VolumeBinderPhase> {
    let mut events = EventBuilder::about(Kind::PersistentVolumeClaim, &claim.metadata);
    let name = &claim.spec.volume_name;
    if !name.is_empty() {
        let volume = view.caches.get::<PersistentVolume>(&ObjectKey::new("", name.clone()));
        let Some(volume) = volume else { return mark_claim_pending(view, claim, events) };
        if volume.spec.claim_ref.is_some() && !volume.is_kept_for(claim) {
            let message = format!("volume \"{name}\" already bound to a different claim.");
            events.warn("FailedBinding", message);
        } else if volume.spec.claim_ref.is_none()
            && let Some(mismatch) = volume.mismatch(claim)
        {
            let message = format!("Cannot bind to requested volume \"{name}\": {mismatch}");
            events.warn("VolumeMismatch", message);
        } else {
            return bind_claim_to_volume(claim.clone(), volume.clone());
        }
        return mark_claim_pending(view, claim, events);
    }
    let class = view.caches.get::<StorageClass>(&ObjectKey::new("", claim.class()));
    let delay_binding = class.is_some_and(|class| class.waits());
    // With delayed binding, the scheduler picks a volume that suits the pod's node.
    if let Some(volume) = view.caches.find_best_volume_for_claim(claim, delay_binding) {
        return bind_claim_to_volume(claim.clone(), volume.clone());
    }
    if !claim.names_class()
        && let Some(class) = default_class(view.caches.all::<StorageClass>().iter())
    {
        let mut claim = PersistentVolumeClaim::clone(claim);
        claim.spec.storage_class_name = Some(class.metadata.name.clone());
        let call = ApiCall::Update { object: claim.into(), part: ObjectPart::Main };
        return ReconcilePlan::then(vec![call], VolumeBinderPhase::End);
    }
    if delay_binding && claim.metadata.annotations.get(&SELECTED_NODE).is_none() {
        let (reason, message) = delayed_binding_event(view, claim);
        events.say(reason, message);
    } else if !claim.class().is_empty() {
        return request_provisioning(view, claim, class, events);
    } else {
        let message = "no persistent volumes available for this claim and no storage class is set";
        events.say("FailedBinding", message);
    }
    mark_claim_pending(view, claim, events)
}

/// Marks an unbound claim as Pending and requeues it.
fn mark_claim_pending(
    view: &ControllerView<'_>,
    claim: &Arc<PersistentVolumeClaim>,
    mut events: EventBuilder,
) -> ReconcilePlan<VolumeBinderPhase> {
    if claim.status.phase == PENDING || claim.status.phase.is_empty() {
        return ReconcilePlan::done_until(view.config.pvclaimbinder_sync_period)
            .with_events(events.take());
    }
    let status = PersistentVolumeClaimStatus { phase: PENDING, ..Default::default() };
    let claim = PersistentVolumeClaim { status, ..PersistentVolumeClaim::clone(claim) };
    ReconcilePlan::then(vec![status_patch(claim.into())], VolumeBinderPhase::End)
        .with_events(events.take())
}

/// Source: `emitEventForUnboundDelayBindingClaim`.
fn delayed_binding_event(
    view: &ControllerView<'_>,
    claim: &PersistentVolumeClaim,
) -> (&'static str, String) {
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
        names => {
            ("WaitForPodScheduled", format!("waiting for pods {} to be scheduled", names.join(",")))
        }
    }
}

/// Annotates the claim so that its external provisioner creates a volume.
///
/// Source: `provisionClaim`, `findProvisionablePlugin`, `provisionClaimOperationExternal`.
fn request_provisioning(
    view: &ControllerView<'_>,
    claim: &Arc<PersistentVolumeClaim>,
    class: Option<&Arc<StorageClass>>,
    mut events: EventBuilder,
) -> ReconcilePlan<VolumeBinderPhase> {
    let Some(class) = class else {
        let message = format!("storageclass.storage.k8s.io \"{}\" not found", claim.class());
        events.warn("ProvisioningFailed", message);
        return ReconcilePlan::done_until(view.config.pvclaimbinder_sync_period)
            .with_events(events.take());
    };
    let provisioner = class.driver();
    if !class.provisions() || class.is_gone() {
        let message = format!("no volume plugin matched name: {provisioner}");
        events.warn("ProvisioningFailed", message);
        return ReconcilePlan::done_until(view.config.pvclaimbinder_sync_period)
            .with_events(events.take());
    }
    if claim.metadata.annotations.get(&PROVISIONER) == Some(&provisioner) {
        return ReconcilePlan::done_until(view.config.pvclaimbinder_sync_period);
    }
    events.say(
        "ExternalProvisioning",
        format!(
            "Waiting for a volume to be created either by the external provisioner \
             '{provisioner}' or manually by the system administrator. If volume creation is \
             delayed, please verify that the provisioner is running and correctly registered."
        ),
    );
    let patch = Box::new(Patch::Annotations(vec![(PROVISIONER, Some(provisioner))]));
    let call = ApiCall::Patch { kind: Kind::PersistentVolumeClaim, key: claim.key(), patch };
    ReconcilePlan::then(vec![call], VolumeBinderPhase::End).with_events(events.take())
}

#[cfg(test)]
mod tests;
