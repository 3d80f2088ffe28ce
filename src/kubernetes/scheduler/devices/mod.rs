//! Dynamic resource allocation (DRA): the scheduler's device cache, and the allocation of a pod's
//! claims on a node.
//!
//! The watches start when the first pod requests a device.
//!
//! | File | Contents |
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
use crate::api::device_taints::collect_device_taints;
use crate::api::resource_claims::{
    AllocationResult, DeviceId, build_reservation_entry, can_be_reserved, claim_allocation,
    is_generated_for, pod_claims, referenced_claim_key, reserved_pod_uids, with_status,
};
use crate::api::{Kind, Labels, Object, ObjectKey, Pod, Str};
use crate::kernel::{OrderedSet, StableSort as _};

use super::lazy_watch_cache::LazyWatchCache;
use super::resource_amounts::Resources;
use allocator::Pick;
use extended_resources::ExtendedRequest;
pub(super) use extended_resources::has_extended_requests;
use requests::DeviceRequest;

/// The kinds that describe devices and their allocation.
pub(super) const KINDS: [Kind; 4] =
    [Kind::DeviceClass, Kind::ResourceClaim, Kind::ResourceSlice, Kind::DeviceTaintRule];

/// The maximum number of alternatives per request. Source: kubernetes/api:resource/v1/types.go
/// `FirstAvailableDeviceRequestMaxSize`.
const MAX_ALTERNATIVES: i64 = 8;

#[derive(Clone, Debug, Default)]
pub struct DeviceCache {
    /// DeviceClasses, ResourceClaims, ResourceSlices and DeviceTaintRules.
    pub objects: LazyWatchCache,
    /// Whether DRA-backed extended resources are disabled, as before 1.36.
    pub(super) ignores_extended: bool,
}

/// A device published by a driver.
#[derive(Clone, Debug)]
pub(super) struct Device {
    id: DeviceId,
    /// The device's node, or `None` if it is reachable from all nodes.
    node: Option<Str>,
    /// The device's entry in its ResourceSlice.
    entry: Value,
    taints: Vec<DeviceTaint>,
    is_taken: bool,
}

/// A pod's device claims and extended resource requests.
#[derive(Clone, Debug, Default)]
pub struct DeviceRequirements {
    /// Claims that are already allocated.
    allocated: Vec<(Object, AllocationResult)>,
    /// Claims to allocate when the pod is scheduled.
    unallocated: Vec<(Object, Vec<DeviceRequest>)>,
    /// Extended resources that DRA provides on nodes that do not advertise them.
    extended: Vec<ExtendedRequest>,
    devices: Arc<[Device]>,
}

impl DeviceCache {
    pub fn claim(&self, key: &ObjectKey) -> Option<&Object> {
        self.objects.get(Kind::ResourceClaim, key)
    }

    fn objects_of_kind(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        self.objects.all(kind)
    }

    fn parse_claim_requests(&self, claim: &Object) -> Result<Vec<DeviceRequest>, String> {
        DeviceRequest::from_claim(claim, |class| {
            self.objects.get(Kind::DeviceClass, &ObjectKey::new("", class.clone()))
        })
    }

    fn add_claim(
        &self,
        claim: &Object,
        pod: &Pod,
        needs: &mut DeviceRequirements,
    ) -> Result<(), String> {
        if claim.meta().is_terminating() {
            return Err(format!("resourceclaim \"{}\" is being deleted", claim.meta().name));
        }
        match claim_allocation(claim) {
            Some(_)
                if !can_be_reserved(claim)
                    && !reserved_pod_uids(claim).contains(&pod.metadata.uid) =>
            {
                return Err("resourceclaim in use".to_owned());
            }
            Some(allocation) => needs.allocated.push((claim.clone(), allocation)),
            None => needs.unallocated.push((claim.clone(), self.parse_claim_requests(claim)?)),
        }
        Ok(())
    }

    /// A pod's device requirements, or `None` if it has none.
    ///
    /// Errors: returns the same message as kube-scheduler if no node could satisfy the requirements.
    pub fn wishes(&self, pod: &Pod) -> Result<Option<DeviceRequirements>, String> {
        let pod_entries = pod_claims(pod);
        let served = self.served_by_classes(pod);
        if pod_entries.is_empty() && served.is_empty() {
            return Ok(None);
        }
        let mut needs = DeviceRequirements::default();
        let meta = &pod.metadata;
        if !self.objects.has_listed(&KINDS) {
            return Err("the device claims of the cluster are not known yet".to_owned());
        }
        for entry in &pod_entries {
            let claim = match referenced_claim_key(pod, entry) {
                Some(key) => self.claim(&key).ok_or_else(|| {
                    format!("resourceclaim.resource.k8s.io \"{}\" not found", key.name)
                })?,
                None => {
                    let generated = self
                        .objects
                        .claims_of(meta.uid)
                        .find(|claim| is_generated_for(claim, pod, entry));
                    generated.ok_or_else(|| {
                        format!(
                            "pod \"{}/{}\": ResourceClaim not created yet",
                            meta.namespace, meta.name
                        )
                    })?
                }
            };
            self.add_claim(claim, pod, &mut needs)?;
        }
        if !served.is_empty() {
            self.add_extended_requests(pod, &served, &mut needs)?;
        }
        if !needs.unallocated.is_empty() || !needs.extended.is_empty() {
            let mut devices = self.published_devices();
            // Devices reachable from all nodes come first, then the rest grouped by node.
            devices.stable_sort_by(|left, other| left.node.cmp(&other.node));
            needs.devices = devices.into();
        }
        Ok(Some(needs))
    }

    fn published_devices(&self) -> Vec<Device> {
        let mut taken = OrderedSet::new();
        for allocation in self.objects.allocated_claims().filter_map(claim_allocation) {
            let results = allocation.devices.results.into_iter();
            taken.extend(results.filter(|result| !result.admin_access).map(|result| result.id));
        }
        let rules: Vec<&Object> = self.objects_of_kind(Kind::DeviceTaintRule).collect();
        let mut devices = Vec::new();
        for slice in self.objects_of_kind(Kind::ResourceSlice) {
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
                let (taints, is_taken) =
                    (collect_device_taints(&id, entry, &rules), taken.contains(&id));
                let (node, entry) = (node.clone(), entry.clone());
                devices.push(Device { id, node, entry, taints, is_taken });
            }
        }
        devices
    }
}

impl DeviceRequirements {
    /// Whether the already allocated devices are reachable from a node.
    pub fn are_near(&self, node: &str, labels: &Labels) -> bool {
        self.allocated.iter().all(|(_, allocation)| {
            allocation.node_selector.as_ref().is_none_or(|selector| selector.matches(node, labels))
        })
    }

    /// Allocates the unallocated claims on a node. Returns `None` if any cannot be satisfied.
    ///
    /// Errors: upstream's message if a CEL expression fails.
    pub fn choose(&self, node: &str) -> Result<Option<Vec<Vec<Pick>>>, String> {
        let (all, bound) =
            self.devices.split_at(self.devices.partition_point(|device| device.node.is_none()));
        let first = bound.partition_point(|device| device.node.as_deref() < Some(node));
        let local = bound[first..].iter().take_while(|device| device.node.as_deref() == Some(node));
        let mut reachable: Vec<Device> = all.iter().chain(local).cloned().collect();
        let mut all = Vec::with_capacity(self.unallocated.len());
        for (claim, requests) in &self.unallocated {
            let Some(picks) = allocator::allocate_devices(claim, requests, &reachable)? else {
                return Ok(None);
            };
            for pick in picks.iter().filter(|pick| !pick.is_admin) {
                reachable
                    .iter_mut()
                    .filter(|device| device.id == pick.id)
                    .for_each(|device| device.is_taken = true);
            }
            all.push(picks);
        }
        Ok(Some(all))
    }

    /// Returns the pod's device requirements on a specific node. Extended resources that are not in
    /// `allocatable` are added as an extra claim, which has not been created yet.
    pub fn on(&self, pod: &Pod, allocatable: &Resources) -> Cow<'_, DeviceRequirements> {
        let Some(claim) = extended_resources::implicit_claim(pod, &self.extended, allocatable)
        else {
            return Cow::Borrowed(self);
        };
        let mut needs = self.clone();
        needs.unallocated.push(claim);
        Cow::Owned(needs)
    }

    /// Whether any request has more than one alternative.
    pub fn have_alternatives(&self) -> bool {
        self.unallocated
            .iter()
            .flat_map(|(_, requests)| requests)
            .any(|request| request.alternatives.len() > 1)
    }

    /// Scores a node. The score is higher if the node can satisfy alternatives that are listed earlier in the
    /// device requests.
    ///
    /// Source: dynamicresources.go `computeScore`.
    pub fn rank(&self, node: &str) -> i64 {
        let chosen = self.choose(node).ok().flatten().unwrap_or_default();
        let mut rank = 0;
        for ((_, requests), picks) in self.unallocated.iter().zip(&chosen) {
            let listed = requests.iter().flat_map(|request| request.alternatives.iter().zip(0..));
            let met = listed.filter(|(alternative, _)| {
                alternative.name.contains('/')
                    && picks.iter().any(|pick| pick.request == alternative.name)
            });
            rank += met.map(|(_, index)| MAX_ALTERNATIVES - index).sum::<i64>();
        }
        rank
    }

    /// Returns the updated ResourceClaims, which are allocated and reserved for the pod. They must be saved
    /// before the pod is bound.
    pub fn reserved(&self, pod: &Pod, node: &str, chosen: &[Vec<Pick>]) -> Vec<Object> {
        let reserve = |claim: &Object, allocation: Option<Value>| {
            let status = claim.meta().rest.get("status");
            let mut status = status.cloned().unwrap_or_else(|| json!({}));
            if let Some(allocation) = allocation {
                status["allocation"] = allocation;
            }
            let consumers = status["reservedFor"].as_array().cloned().unwrap_or_default();
            status["reservedFor"] =
                consumers.into_iter().chain([build_reservation_entry(pod)]).collect();
            with_status(claim, Some(status))
        };
        let is_new = |claim: &Object| !reserved_pod_uids(claim).contains(&pod.metadata.uid);
        let settled = self.allocated.iter().filter(|(claim, _)| is_new(claim));
        let settled = settled.map(|(claim, _)| reserve(claim, None));
        let new = self.unallocated.iter().zip(chosen).map(|((claim, _), picks)| {
            let bound = picks.iter().any(|pick| self.is_local_to(&pick.id, node));
            reserve(claim, Some(build_allocation_status(picks, bound.then_some(node))))
        });
        settled.chain(new).collect()
    }

    fn is_local_to(&self, id: &DeviceId, node: &str) -> bool {
        self.devices
            .iter()
            .any(|device| device.id == *id && device.node.as_ref().is_some_and(|name| name == node))
    }
}

/// Builds `status.allocation`. `node` is set if the devices are node-local.
fn build_allocation_status(picks: &[Pick], node: Option<&str>) -> Value {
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
