//! Dynamic resource allocation (DRA): the scheduler's device cache, and the allocation of a pod's
//! claims on a node.
//!
//! Nothing is watched before the first pod asks for a device.
//!
//! | file | what lives there |
//! |---|---|
//! | `mod` | claims, classes and slices; a pod's requirements |
//! | `requests` | a claim's requests; device matching |
//! | `extended_resources` | extended resources backed by a DeviceClass |
//! | `allocator` | the device allocator |
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/dynamicresources;
//! kubernetes/dynamic-resource-allocation:structured.

mod allocator;
mod extended_resources;
mod requests;

use std::borrow::Cow;
use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::device_taint_rule::DeviceTaint;
use crate::api::device_taints::taints_of;
use crate::api::resource_claims::{
    AllocationResult, DeviceId, can_be_reserved, claim_allocation, is_generated_for, pod_claims,
    referenced_claim, reservation, reserved_for, with_status,
};
use crate::api::{Kind, Labels, Object, ObjectKey, Pod, Str};
use crate::kernel::OrderedSet;

use super::lazy_watch_cache::Followed;
use super::resource_amounts::Resources;
use allocator::Pick;
use extended_resources::Extended;
pub(super) use extended_resources::asks_for_extended;
use requests::Request;

/// The kinds that say which devices there are, and whose.
pub(super) const KINDS: [Kind; 4] =
    [Kind::DeviceClass, Kind::ResourceClaim, Kind::ResourceSlice, Kind::DeviceTaintRule];

/// Most choices of one request. Source: kubernetes/api:resource/v1/types.go
/// `FirstAvailableDeviceRequestMaxSize`.
const ALTERNATIVES_MAX: i64 = 8;

/// What the scheduler knows of devices.
#[derive(Clone, Debug, Default)]
pub struct Devices {
    /// Classes, claims, slices and the rules that taint devices.
    pub objects: Followed,
    /// Whether classes serve no extended resources, as before 1.36.
    pub(super) ignores_extended: bool,
}

/// A device that a driver offers.
#[derive(Clone, Debug)]
pub(super) struct Device {
    id: DeviceId,
    /// The machine that it is in; none: every machine reaches it.
    node: Option<Str>,
    /// Its entry in the slice.
    entry: Value,
    taints: Vec<DeviceTaint>,
    is_taken: bool,
}

/// What a pod wants of devices.
#[derive(Clone, Debug, Default)]
pub struct Wishes {
    /// Claims that have their devices, with the place of those.
    settled: Vec<(Object, AllocationResult)>,
    /// Claims that get theirs with the pod.
    open: Vec<(Object, Vec<Request>)>,
    /// Extended resources that devices serve where a machine has none of its own.
    extended: Vec<Extended>,
    devices: Arc<[Device]>,
}

impl Devices {
    /// A claim.
    #[must_use]
    pub fn claim(&self, key: &ObjectKey) -> Option<&Object> {
        self.objects.get(Kind::ResourceClaim, key)
    }

    fn all(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        self.objects.all(kind)
    }

    fn requests(&self, claim: &Object) -> Result<Vec<Request>, String> {
        Request::all(claim, |class| {
            self.objects.get(Kind::DeviceClass, &ObjectKey::new("", class.clone()))
        })
    }

    /// Adds a claim of a pod to its wishes.
    fn wish(&self, claim: &Object, pod: &Pod, wishes: &mut Wishes) -> Result<(), String> {
        if claim.meta().is_terminating() {
            return Err(format!("resourceclaim \"{}\" is being deleted", claim.meta().name));
        }
        match claim_allocation(claim) {
            Some(_)
                if !can_be_reserved(claim) && !reserved_for(claim).contains(&pod.metadata.uid) =>
            {
                return Err("resourceclaim in use".to_owned());
            }
            Some(allocation) => wishes.settled.push((claim.clone(), allocation)),
            None => wishes.open.push((claim.clone(), self.requests(claim)?)),
        }
        Ok(())
    }

    /// What a pod wants of devices; none: nothing.
    ///
    /// Errors: no machine could give it, in Kubernetes' words.
    pub fn wishes(&self, pod: &Pod) -> Result<Option<Wishes>, String> {
        let wanted = pod_claims(pod);
        let served = self.served_by_classes(pod);
        if wanted.is_empty() && served.is_empty() {
            return Ok(None);
        }
        let mut wishes = Wishes::default();
        let meta = &pod.metadata;
        if !self.objects.has_listed(&KINDS) {
            return Err("the device claims of the cluster are not known yet".to_owned());
        }
        for wish in &wanted {
            let claim = match referenced_claim(pod, wish) {
                Some(key) => self.claim(&key).ok_or_else(|| {
                    format!("resourceclaim.resource.k8s.io \"{}\" not found", key.name)
                })?,
                None => {
                    let made =
                        self.all(Kind::ResourceClaim).find(|own| is_generated_for(own, pod, wish));
                    made.ok_or_else(|| {
                        format!(
                            "pod \"{}/{}\": ResourceClaim not created yet",
                            meta.namespace, meta.name
                        )
                    })?
                }
            };
            self.wish(claim, pod, &mut wishes)?;
        }
        if !served.is_empty() {
            self.wish_extended(pod, &served, &mut wishes)?;
        }
        if !wishes.open.is_empty() || !wishes.extended.is_empty() {
            let mut devices = self.offered();
            // Those that every machine reaches come first, then those of one machine after the other.
            devices.sort_by(|one, other| one.node.cmp(&other.node));
            wishes.devices = devices.into();
        }
        Ok(Some(wishes))
    }

    /// Every device that drivers offer.
    fn offered(&self) -> Vec<Device> {
        let mut taken = OrderedSet::new();
        for allocation in self.all(Kind::ResourceClaim).filter_map(claim_allocation) {
            let results = allocation.devices.results.into_iter();
            taken.extend(results.filter(|own| !own.admin_access).map(|own| own.id));
        }
        let rules: Vec<&Object> = self.all(Kind::DeviceTaintRule).collect();
        let mut devices = Vec::new();
        for slice in self.all(Kind::ResourceSlice) {
            let at = |pointer: &str| slice.meta().rest.at(pointer);
            let text = |pointer: &str| at(pointer).and_then(Value::as_str).map(Str::from);
            let (driver, pool) = (text("/spec/driver"), text("/spec/pool/name"));
            let node = text("/spec/nodeName");
            for entry in at("/spec/devices").and_then(Value::as_array).into_iter().flatten() {
                let id = DeviceId {
                    driver: driver.clone().unwrap_or_default(),
                    pool: pool.clone().unwrap_or_default(),
                    device: entry["name"].as_str().unwrap_or_default().into(),
                };
                let (taints, is_taken) = (taints_of(&id, entry, &rules), taken.contains(&id));
                let (node, entry) = (node.clone(), entry.clone());
                devices.push(Device { id, node, entry, taints, is_taken });
            }
        }
        devices
    }
}

impl Wishes {
    /// Whether the devices that the pod's claims have can be reached from a machine.
    #[must_use]
    pub fn are_near(&self, node: &str, labels: &Labels) -> bool {
        self.settled.iter().all(|(_, own)| {
            own.node_selector.as_ref().is_none_or(|selector| selector.matches(node, labels))
        })
    }

    /// What each claim without devices gets on a machine; none: one of them gets nothing.
    ///
    /// Errors: an expression cannot be worked out, in Kubernetes' words.
    pub fn choose(&self, node: &str) -> Result<Option<Vec<Vec<Pick>>>, String> {
        let (all, bound) =
            self.devices.split_at(self.devices.partition_point(|own| own.node.is_none()));
        let first = bound.partition_point(|own| own.node.as_deref() < Some(node));
        let here = bound[first..].iter().take_while(|own| own.node.as_deref() == Some(node));
        let mut near: Vec<Device> = all.iter().chain(here).cloned().collect();
        let mut all = Vec::with_capacity(self.open.len());
        for (claim, requests) in &self.open {
            let Some(picks) = allocator::search(claim, requests, &near)? else { return Ok(None) };
            for pick in picks.iter().filter(|pick| !pick.is_admin) {
                near.iter_mut().filter(|own| own.id == pick.id).for_each(|own| own.is_taken = true);
            }
            all.push(picks);
        }
        Ok(Some(all))
    }

    /// The same wishes on a machine that `has` so much by itself: the extended resources that it lacks are a
    /// claim, the last one, which is not made yet.
    #[must_use]
    pub fn on(&self, pod: &Pod, has: &Resources) -> Cow<'_, Wishes> {
        let Some(claim) = extended_resources::claim(pod, &self.extended, has) else {
            return Cow::Borrowed(self);
        };
        let mut wishes = self.clone();
        wishes.open.push(claim);
        Cow::Owned(wishes)
    }

    /// Whether some request has a second choice.
    #[must_use]
    pub fn have_alternatives(&self) -> bool {
        self.open.iter().flat_map(|(_, requests)| requests).any(|own| own.alternatives.len() > 1)
    }

    /// How good the choices are that the claims get on a machine: the earlier in its list, the more.
    ///
    /// Source: dynamicresources.go `computeScore`.
    #[must_use]
    pub fn rank(&self, node: &str) -> i64 {
        let chosen = self.choose(node).ok().flatten().unwrap_or_default();
        let mut rank = 0;
        for ((_, requests), picks) in self.open.iter().zip(&chosen) {
            let listed = requests.iter().flat_map(|own| own.alternatives.iter().zip(0..));
            let met = listed.filter(|(own, _)| {
                own.name.contains('/') && picks.iter().any(|pick| pick.request == own.name)
            });
            rank += met.map(|(_, place)| ALTERNATIVES_MAX - place).sum::<i64>();
        }
        rank
    }

    /// The claims as they must be written before the pod is bound: with their devices, and kept for it.
    #[must_use]
    pub fn reserved(&self, pod: &Pod, node: &str, chosen: &[Vec<Pick>]) -> Vec<Object> {
        let keep = |claim: &Object, allocation: Option<Value>| {
            let status = claim.meta().rest.get("status");
            let mut status = status.cloned().unwrap_or_else(|| json!({}));
            if let Some(allocation) = allocation {
                status["allocation"] = allocation;
            }
            let kept = status["reservedFor"].as_array().cloned().unwrap_or_default();
            status["reservedFor"] = kept.into_iter().chain([reservation(pod)]).collect();
            with_status(claim, Some(status))
        };
        let is_new = |claim: &Object| !reserved_for(claim).contains(&pod.metadata.uid);
        let settled = self.settled.iter().filter(|(claim, _)| is_new(claim));
        let settled = settled.map(|(claim, _)| keep(claim, None));
        let new = self.open.iter().zip(chosen).map(|((claim, _), picks)| {
            let bound = picks.iter().any(|pick| self.is_in(&pick.id, node));
            keep(claim, Some(allocation(picks, bound.then_some(node))))
        });
        settled.chain(new).collect()
    }

    fn is_in(&self, id: &DeviceId, node: &str) -> bool {
        self.devices
            .iter()
            .any(|own| own.id == *id && own.node.as_ref().is_some_and(|it| it == node))
    }
}

/// `status.allocation`; `node` is the only machine that reaches the devices.
fn allocation(picks: &[Pick], node: Option<&str>) -> Value {
    let results = picks.iter().map(|pick| {
        let DeviceId { driver, pool, device } = &pick.id;
        let mut result = json!({"request": pick.request.as_str(), "driver": driver.as_str(),
            "pool": pool.as_str(), "device": device.as_str()});
        if pick.is_admin {
            result["adminAccess"] = true.into();
        }
        if !pick.tolerations.is_empty() {
            result["tolerations"] = json!(pick.tolerations);
        }
        result
    });
    let mut allocation = json!({"devices": {"results": results.collect::<Vec<_>>()}});
    if let Some(node) = node {
        let field = json!({"key": "metadata.name", "operator": "In", "values": [node]});
        allocation["nodeSelector"] = json!({"nodeSelectorTerms": [{"matchFields": [field]}]});
    }
    allocation
}

#[cfg(test)]
mod tests;
