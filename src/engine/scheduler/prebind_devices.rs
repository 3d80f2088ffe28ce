//! Reserve and PreBind for devices: writes a pod's allocations into its claims before it is bound.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go
//! `Reserve`, `PreBind`, `Unreserve`.

use std::sync::Arc;

use crate::api::resource_claims::with_status;
use crate::api::{Kind, Object, ObjectKey, Str, Uid};
use crate::client::{Feed, InformerId};
use crate::kernel::OrderedMap;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Part, Status};

use super::actor::{Scheduler, Tag};
use super::cluster_events::ClusterEvent;
use super::devices::KINDS;
use super::node_info::PodInfo;
use super::volume_binder::CAPACITY_KINDS;

/// The first number of the informers of devices; behind those of everything else but capacities.
pub(super) const DEVICES: u16 = 110;
/// The first number of the informers of capacities.
const CAPACITIES: u16 = 120;

/// A pod whose claims are being written.
#[derive(Clone, Debug)]
struct Reserving {
    pod: Arc<PodInfo>,
    node: Str,
    /// How many answers are missing.
    open: usize,
    /// The claims as they were, for the case that one is refused.
    before: Vec<Object>,
    refused: Option<Str>,
}

/// Whether the objects of some kinds are watched.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Watch {
    /// Somebody needs them.
    pub(super) is_wanted: bool,
    has_begun: bool,
}

/// The pods whose claims are being written, and whether devices and capacities are watched at all.
#[derive(Clone, Debug, Default)]
pub(super) struct ReservingPods {
    pods: OrderedMap<Uid, Reserving>,
    /// Pods for whose extended resources a claim is being made, with their nodes.
    awaiting: OrderedMap<Uid, (Arc<PodInfo>, Str)>,
    pub(super) devices: Watch,
    pub(super) capacities: Watch,
}

/// Where the claim for the extended resources of a pod holds its devices until the API server has named it.
fn in_flight(pod: Uid) -> ObjectKey {
    ObjectKey::new("", format!("<extended-resources>{pod}"))
}

impl Scheduler {
    /// From the first pod on that asks for a device the scheduler watches what there is, and from the first
    /// class on whose driver could run out of room, that.
    pub(super) fn watch_devices(&mut self, cx: &mut Cx<'_>) {
        let ReservingPods { devices, capacities, .. } = &mut self.reserving;
        for (watch, kinds, first) in
            [(devices, &KINDS[..], DEVICES), (capacities, &CAPACITY_KINDS[..], CAPACITIES)]
        {
            if watch.is_wanted && !std::mem::replace(&mut watch.has_begun, true) {
                for (kind, number) in kinds.iter().zip(first..) {
                    self.client.follow(cx, InformerId(number), *kind);
                }
            }
        }
    }

    /// Whether the first lists of what it has begun to watch are here.
    pub(super) fn knows_devices(&self) -> bool {
        (!self.reserving.devices.is_wanted || self.snapshot.devices.objects.has_listed(&KINDS))
            && (!self.reserving.capacities.is_wanted
                || self.snapshot.claims.capacities.has_listed(&CAPACITY_KINDS))
    }

    /// News of classes, claims or slices, or of capacities.
    pub(super) fn on_devices(&mut self, cx: &mut Cx<'_>, number: u16, feed: Feed) {
        let (kinds, first, known, event) = if number >= CAPACITIES {
            (
                &CAPACITY_KINDS[..],
                CAPACITIES,
                &mut self.snapshot.claims.capacities,
                ClusterEvent::Storage(None),
            )
        } else {
            (&KINDS[..], DEVICES, &mut self.snapshot.devices.objects, ClusterEvent::Devices)
        };
        if let (Some(kind), false) =
            (kinds.get(usize::from(number - first)), matches!(feed, Feed::Resync))
        {
            known.apply(*kind, feed);
            self.queue.on_event(&event, &self.profile, cx.now());
        }
    }

    /// Makes the claim for the extended resources of a pod; `claim` has its devices already, so that no other
    /// pod gets them meanwhile.
    fn make_claim(&mut self, cx: &mut Cx<'_>, (pod, node): (Arc<PodInfo>, Str), claim: &Object) {
        let uid = pod.pod.metadata.uid;
        self.snapshot.devices.objects.set(Kind::ResourceClaim, in_flight(uid), Some(claim.clone()));
        self.reserving.awaiting.insert(uid, (pod, node));
        let call = ApiCall::Create { object: with_status(claim, None) };
        self.client.call(cx, Tag::Devices(uid), call);
    }

    /// That claim was made, and is one like any other from now on; or it could not be.
    fn claim_made(
        &mut self,
        cx: &mut Cx<'_>,
        (pod, node): (Arc<PodInfo>, Str),
        result: Result<ApiOk, Status>,
    ) {
        let known = &mut self.snapshot.devices.objects;
        known.set(Kind::ResourceClaim, in_flight(pod.pod.metadata.uid), None);
        match result {
            Ok(ApiOk::Object(claim)) => {
                known.set(Kind::ResourceClaim, claim.key(), Some(claim));
                self.reserve(cx, pod, node);
            }
            Ok(ApiOk::List { .. } | ApiOk::Token(_) | ApiOk::Done) => {}
            Err(status) => self.pre_bind_failed(cx, &pod, "DynamicResources", &status.message),
        }
    }

    /// Carries a decision out: first the devices, then the volumes, then the binding.
    pub(super) fn reserve(&mut self, cx: &mut Cx<'_>, pod: Arc<PodInfo>, node: Str) {
        if !self.reserving.devices.is_wanted {
            return self.place(cx, pod, node);
        }
        // Since the decision a claim can have gone, or somebody else can have its device.
        let wishes = self.snapshot.devices.wishes(&pod.pod).map(Option::unwrap_or_default);
        let has = self.snapshot.find(&node).map(|own| own.allocatable.clone()).unwrap_or_default();
        let claims = wishes.and_then(|wishes| {
            let wishes = wishes.on(&pod.pod, &has);
            let chosen = wishes.choose(&node)?.ok_or("cannot allocate all claims")?;
            Ok(wishes.reserved(&pod.pod, &node, &chosen))
        });
        let claims = match claims {
            Ok(claims) => claims,
            Err(why) => return self.pre_bind_failed(cx, &pod, "DynamicResources", &why),
        };
        if claims.is_empty() {
            return self.place(cx, pod, node);
        }
        if let Some(claim) = claims.iter().find(|own| own.meta().name.is_empty()) {
            return self.make_claim(cx, (pod, node), claim);
        }
        let uid = pod.pod.metadata.uid;
        let mut before = Vec::with_capacity(claims.len());
        for claim in &claims {
            let key = claim.key();
            before.extend(self.snapshot.devices.claim(&key).cloned());
            self.snapshot.devices.objects.set(Kind::ResourceClaim, key, Some(claim.clone()));
        }
        let reserving = Reserving { pod, node, open: claims.len(), before, refused: None };
        self.reserving.pods.insert(uid, reserving);
        for object in claims {
            let call = ApiCall::Update { object, part: Part::Status };
            self.client.call(cx, Tag::Devices(uid), call);
        }
    }

    /// A claim of a pod was written, or could not be.
    pub(super) fn claim_written(
        &mut self,
        cx: &mut Cx<'_>,
        uid: Uid,
        result: Result<ApiOk, Status>,
    ) {
        if let Some(awaiting) = self.reserving.awaiting.remove(&uid) {
            return self.claim_made(cx, awaiting, result);
        }
        let Some(own) = self.reserving.pods.get_mut(&uid) else { return };
        own.open -= 1;
        if let Err(status) = result {
            own.refused = Some(status.message);
        }
        if own.open > 0 {
            return;
        }
        let Some(Reserving { pod, node, before, refused, .. }) = self.reserving.pods.remove(&uid)
        else {
            return;
        };
        let Some(why) = refused else { return self.place(cx, pod, node) };
        // What was written meanwhile is newer than what was there before.
        for claim in before {
            let key: ObjectKey = claim.key();
            let is_ours = self.snapshot.devices.claim(&key).is_some_and(|known| {
                known.meta().resource_version == claim.meta().resource_version
            });
            if is_ours {
                self.snapshot.devices.objects.set(Kind::ResourceClaim, key, Some(claim));
            }
        }
        self.pre_bind_failed(cx, &pod, "DynamicResources", &why);
    }
}
