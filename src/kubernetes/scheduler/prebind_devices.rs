//! Reserve and PreBind for devices: writes a pod's allocations into its claims before it is bound.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go
//! `Reserve`, `PreBind`, `Unreserve`.

use std::sync::Arc;

use crate::api::resource_claims::{pod_claims, referenced_claim_key, with_status};
use crate::api::{Kind, Object, ObjectKey, Pod, Str, Uid};
use crate::client::{InformerId, InformerUpdate};
use crate::kernel::{OrderedMap, OrderedSet, SimTime};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, ObjectPart, Status, WatchChange};

use super::actor::{Scheduler, SchedulerRequestTag};
use super::cluster_events::ClusterEvent;
use super::devices::KINDS;
use super::lazy_watch_cache::{is_allocated, owner_uid};
use super::node_info::PodInfo;
use super::volume_binder::CAPACITY_KINDS;

/// The first ID for the device informers. Only the storage capacity informers have higher IDs.
pub(super) const FIRST_DEVICE_INFORMER_ID: u16 = 110;
/// The first informer ID for storage capacities.
const FIRST_CAPACITY_INFORMER_ID: u16 = 120;

/// A pod whose claims are being written.
#[derive(Clone, Debug)]
struct DeviceReservation {
    pod: Arc<PodInfo>,
    node: Str,
    /// The number of pending responses.
    outstanding: usize,
    /// The original claims, for rollback.
    before: Vec<Object>,
    error: Option<Str>,
}

/// The state of a watch that starts on demand.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LazyWatchState {
    pub(super) is_requested: bool,
    is_started: bool,
}

/// The pods whose claims are being written, and the state of the device and capacity watches.
#[derive(Clone, Debug, Default)]
pub(super) struct DeviceReservationState {
    pods: OrderedMap<Uid, DeviceReservation>,
    /// Pods whose extended resource claim is being created, with their nodes.
    awaiting: OrderedMap<Uid, (Arc<PodInfo>, Str)>,
    /// Each claim that a pending pod names, with that pod.
    claim_users: OrderedSet<(ObjectKey, Uid)>,
    pub(super) devices: LazyWatchState,
    pub(super) capacities: LazyWatchState,
}

/// Returns a temporary cache key for an extended resource claim. It is used until the API server has
/// generated the claim's name.
fn placeholder_key(pod: Uid) -> ObjectKey {
    ObjectKey::new("", format!("<extended-resources>{pod}"))
}

impl Scheduler {
    /// Starts the device watches once a pod requests a device, and the capacity watches once a StorageClass
    /// needs them.
    pub(super) fn watch_devices(&mut self, cx: &mut Cx<'_>) {
        let DeviceReservationState { devices, capacities, .. } = &mut self.reserving;
        for (watch, kinds, first) in [
            (devices, &KINDS[..], FIRST_DEVICE_INFORMER_ID),
            (capacities, &CAPACITY_KINDS[..], FIRST_CAPACITY_INFORMER_ID),
        ] {
            if watch.is_requested && !std::mem::replace(&mut watch.is_started, true) {
                for (kind, number) in kinds.iter().zip(first..) {
                    self.client.follow(cx, InformerId(number), *kind);
                }
            }
        }
    }

    /// Whether all requested watches have their initial lists.
    pub(super) fn has_synced_lazy_watches(&self) -> bool {
        (!self.reserving.devices.is_requested || self.snapshot.devices.objects.has_listed(&KINDS))
            && (!self.reserving.capacities.is_requested
                || self.snapshot.claims.capacities.has_listed(&CAPACITY_KINDS))
    }

    /// Applies watch events for devices or storage capacities.
    pub(super) fn on_device_or_capacity_update(
        &mut self,
        cx: &mut Cx<'_>,
        number: u16,
        feed: InformerUpdate,
    ) {
        let (kinds, first, cache, event) = if number >= FIRST_CAPACITY_INFORMER_ID {
            (
                &CAPACITY_KINDS[..],
                FIRST_CAPACITY_INFORMER_ID,
                &mut self.snapshot.claims.capacities,
                ClusterEvent::Storage(None),
            )
        } else {
            (
                &KINDS[..],
                FIRST_DEVICE_INFORMER_ID,
                &mut self.snapshot.devices.objects,
                ClusterEvent::Devices,
            )
        };
        match (kinds.get(usize::from(number - first)), feed) {
            (None, _) | (_, InformerUpdate::Resync) => {}
            (Some(&Kind::ResourceClaim), InformerUpdate::Change(change)) => {
                self.on_claim_change(&change, cx.now())
            }
            (Some(kind), feed) => {
                cache.apply(*kind, feed);
                self.queue.on_event(&event, &self.profile, cx.now());
            }
        }
    }

    /// A claim that gives up its devices may help any pod. Every other change helps only the claim's users.
    ///
    /// Source: dynamicresources.go `isSchedulableAfterClaimChange`.
    fn on_claim_change(&mut self, change: &WatchChange, now: SimTime) {
        let (claim, exists) = match change {
            WatchChange::Added(claim) | WatchChange::Modified(claim) => (claim, true),
            WatchChange::Deleted(claim) => (claim, false),
            WatchChange::Several(changes) => {
                return changes.iter().for_each(|change| self.on_claim_change(change, now));
            }
            WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed => return,
        };
        let (key, devices) = (claim.key(), &mut self.snapshot.devices);
        let is_freed =
            devices.claim(&key).is_some_and(is_allocated) && !(exists && is_allocated(claim));
        devices.objects.set(Kind::ResourceClaim, key.clone(), exists.then(|| claim.clone()));
        if is_freed {
            return self.queue.on_event(&ClusterEvent::Devices, &self.profile, now);
        }
        let users = self.reserving.claim_users.range((key.clone(), Uid::default())..);
        let users = users.take_while(|(named, _)| *named == key).map(|(_, uid)| *uid);
        for uid in users.chain(owner_uid(claim)) {
            self.queue.on_event_for(uid, &ClusterEvent::Devices, &self.profile, now);
        }
    }

    /// Records or forgets the claims that a pod names, when it starts or ceases to be pending.
    pub(super) fn index_claim_users(&mut self, pod: &Pod, is_pending: bool) {
        for key in pod_claims(pod).iter().filter_map(|entry| referenced_claim_key(pod, entry)) {
            let (users, entry) = (&mut self.reserving.claim_users, (key, pod.metadata.uid));
            if is_pending {
                users.insert(entry)
            } else {
                users.remove(&entry)
            };
        }
    }

    /// Creates the claim, caching its allocation so that no other pod takes the devices.
    fn create_extended_claim(
        &mut self,
        cx: &mut Cx<'_>,
        (pod, node): (Arc<PodInfo>, Str),
        claim: &Object,
    ) {
        let uid = pod.pod.metadata.uid;
        self.snapshot.devices.objects.set(
            Kind::ResourceClaim,
            placeholder_key(uid),
            Some(claim.clone()),
        );
        self.reserving.awaiting.insert(uid, (pod, node));
        let call = ApiCall::Create { object: with_status(claim, None) };
        self.client.call(cx, SchedulerRequestTag::Devices(uid), call);
    }

    /// Replaces the cached placeholder with the newly created claim and continues reserving devices. If the
    /// claim could not be created, PreBind fails.
    fn on_extended_claim_created(
        &mut self,
        cx: &mut Cx<'_>,
        (pod, node): (Arc<PodInfo>, Str),
        result: Result<ApiOk, Status>,
    ) {
        let cache = &mut self.snapshot.devices.objects;
        cache.set(Kind::ResourceClaim, placeholder_key(pod.pod.metadata.uid), None);
        match result {
            Ok(ApiOk::Object(claim)) => {
                cache.set(Kind::ResourceClaim, claim.key(), Some(claim));
                self.start_binding_cycle(cx, pod, node);
            }
            Ok(ApiOk::List { .. } | ApiOk::Token(_) | ApiOk::Done) => {}
            Err(status) => self.on_pre_bind_failed(cx, &pod, "DynamicResources", &status.message),
        }
    }

    /// Starts the binding cycle: devices, then volumes, then the binding.
    pub(super) fn start_binding_cycle(&mut self, cx: &mut Cx<'_>, pod: Arc<PodInfo>, node: Str) {
        if !self.reserving.devices.is_requested {
            return self.bind_volumes(cx, pod, node);
        }
        // A claim may have been deleted, or its device taken, since the decision.
        let needs = self.snapshot.devices.wishes(&pod.pod).map(Option::unwrap_or_default);
        let allocatable =
            self.snapshot.find(&node).map(|info| info.allocatable.clone()).unwrap_or_default();
        let claims = needs.and_then(|needs| {
            let needs = needs.on(&pod.pod, &allocatable);
            let chosen = needs.choose(&node)?.ok_or("cannot allocate all claims")?;
            Ok(needs.reserved(&pod.pod, &node, &chosen))
        });
        let claims = match claims {
            Ok(claims) => claims,
            Err(message) => return self.on_pre_bind_failed(cx, &pod, "DynamicResources", &message),
        };
        if claims.is_empty() {
            return self.bind_volumes(cx, pod, node);
        }
        if let Some(claim) = claims.iter().find(|claim| claim.meta().name.is_empty()) {
            return self.create_extended_claim(cx, (pod, node), claim);
        }
        let uid = pod.pod.metadata.uid;
        let mut before = Vec::with_capacity(claims.len());
        for claim in &claims {
            let key = claim.key();
            before.extend(self.snapshot.devices.claim(&key).cloned());
            self.snapshot.devices.objects.set(Kind::ResourceClaim, key, Some(claim.clone()));
        }
        let reserving =
            DeviceReservation { pod, node, outstanding: claims.len(), before, error: None };
        self.reserving.pods.insert(uid, reserving);
        for object in claims {
            let call = ApiCall::Update { object, part: ObjectPart::Status };
            self.client.call(cx, SchedulerRequestTag::Devices(uid), call);
        }
    }

    pub(super) fn on_claim_written(
        &mut self,
        cx: &mut Cx<'_>,
        uid: Uid,
        result: Result<ApiOk, Status>,
    ) {
        if let Some(awaiting) = self.reserving.awaiting.remove(&uid) {
            return self.on_extended_claim_created(cx, awaiting, result);
        }
        let Some(entry) = self.reserving.pods.get_mut(&uid) else { return };
        entry.outstanding -= 1;
        if let Err(status) = result {
            entry.error = Some(status.message);
        }
        if entry.outstanding > 0 {
            return;
        }
        let Some(DeviceReservation { pod, node, before, error, .. }) =
            self.reserving.pods.remove(&uid)
        else {
            return;
        };
        let Some(message) = error else { return self.bind_volumes(cx, pod, node) };
        // Roll back only the claims that have not been updated since.
        for claim in before {
            let key: ObjectKey = claim.key();
            let is_ours = self.snapshot.devices.claim(&key).is_some_and(|cached| {
                cached.meta().resource_version == claim.meta().resource_version
            });
            if is_ours {
                self.snapshot.devices.objects.set(Kind::ResourceClaim, key, Some(claim));
            }
        }
        self.queue.on_event(&ClusterEvent::Devices, &self.profile, cx.now());
        self.on_pre_bind_failed(cx, &pod, "DynamicResources", &message);
    }
}
