//! Dynamic resource allocation (DRA): a pod's ResourceClaims, their requests and their allocations.
//!
//! ResourceClaims, their templates, DeviceClasses and ResourceSlices are kept as they were written; here
//! is what components read in them.
//!
//! Simplified: a pod's status does not list the claims that were made for it; the annotation in the claim
//! says so, by which upstream's controller finds them, too. Devices that are divided, shared or
//! that must be made ready first are taken as whole, free and ready ones.
//! Source: kubernetes/api:resource/v1/types.go; kubernetes/dynamic-resource-allocation:resourceclaim.

use serde::Deserialize;
use serde_json::Value;

use crate::api::device_taints::DeviceToleration;
use crate::api::json_deserializer;
use crate::api::pod::NodeSelector;
use crate::api::{Kind, Object, ObjectKey, Pod, Str, Uid};

/// Which of a pod's wishes a claim was made for.
/// Source: kubernetes/kubernetes:pkg/controller/resourceclaim/controller.go `podResourceClaimAnnotation`.
pub const POD_CLAIM_NAME: Str = arcstr::literal!("resource.kubernetes.io/pod-claim-name");

/// Marks the claim that the scheduler has made for the extended resources of a pod.
/// Source: kubernetes/api:resource/v1/types.go `ExtendedResourceClaimAnnotation`.
pub const EXTENDED_CLAIM: Str = arcstr::literal!("resource.kubernetes.io/extended-resource-claim");

/// So many pods can share a claim.
/// Source: kubernetes/api:resource/v1/types.go `ResourceClaimReservedForMaxSize`.
const RESERVED_MAX: usize = 256;

/// An entry of `spec.resourceClaims` of a pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct PodClaim {
    /// Its name in the pod.
    pub name: Str,
    /// The claim, when it stands alone.
    pub resource_claim_name: Str,
    /// The template by which the pod gets a claim of its own.
    pub resource_claim_template_name: Str,
}

/// One device of a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(default)]
pub struct DeviceId {
    /// Who looks after it: `gpu.example.com`.
    pub driver: Str,
    /// Usually the name of the machine.
    pub pool: Str,
    /// Its name there.
    pub device: Str,
}

/// What a claim has got.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Allocated {
    /// The devices.
    pub devices: AllocatedDevices,
    /// Where they can be reached; none: everywhere.
    pub node_selector: Option<NodeSelector>,
}

/// The devices of a claim.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct AllocatedDevices {
    /// Each with the request that it is for.
    pub results: Vec<AllocatedDevice>,
}

/// A device that was given to a claim.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct AllocatedDevice {
    /// For which request.
    pub request: Str,
    /// Which device.
    #[serde(flatten)]
    pub id: DeviceId,
    /// Somebody only looks after it, and others can have it besides.
    pub admin_access: bool,
    /// What its request puts up with.
    pub tolerations: Vec<DeviceToleration>,
}

/// What one driver offers on a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Offer {
    /// The driver: `gpu.example.com`.
    pub driver: Str,
    /// The entries of its slice, `spec.devices`.
    pub devices: Vec<Value>,
}

impl Offer {
    /// The slice in which a machine offers it.
    ///
    /// Simplified: a driver names it with five random letters, and makes several when there are many
    /// devices.
    #[must_use]
    pub fn slice(&self, node: &str) -> Option<Object> {
        let driver = self.driver.as_str();
        let pool = serde_json::json!({"name": node, "generation": 1, "resourceSliceCount": 1});
        let spec = serde_json::json!({
            "driver": driver, "nodeName": node, "pool": pool, "devices": self.devices,
        });
        let slice =
            serde_json::json!({"metadata": {"name": format!("{node}-{driver}")}, "spec": spec});
        Object::from_json(Kind::ResourceSlice, slice).ok()
    }
}

/// The device claims of a pod.
#[must_use]
pub fn pod_claims(pod: &Pod) -> Vec<PodClaim> {
    let claims = pod.spec.rest.get("resourceClaims");
    claims.and_then(|own| json_deserializer::read(own).ok()).unwrap_or_default()
}

/// Whether a claim was made for this wish of the pod.
#[must_use]
pub fn is_made_for(claim: &Object, pod: &Pod, wish: &PodClaim) -> bool {
    let meta = claim.meta();
    claim.kind() == Kind::ResourceClaim
        && meta.controller().is_some_and(|owner| owner.uid == pod.metadata.uid)
        && meta.annotations.get(&POD_CLAIM_NAME) == Some(&wish.name)
}

/// Whether a claim was made for the extended resources of the pod.
#[must_use]
pub fn is_extended_claim_of(claim: &Object, pod: &Pod) -> bool {
    let meta = claim.meta();
    claim.kind() == Kind::ResourceClaim
        && meta.controller().is_some_and(|owner| owner.uid == pod.metadata.uid)
        && meta.annotations.get(&EXTENDED_CLAIM).is_some()
}

/// What a claim has got; none: nothing yet.
#[must_use]
pub fn allocated(claim: &Object) -> Option<Allocated> {
    let allocation = claim.meta().rest.at("/status/allocation")?;
    json_deserializer::read(allocation).ok()
}

/// The pods that a claim is kept for, by identity.
#[must_use]
pub fn reserved_for(claim: &Object) -> Vec<Uid> {
    let all = claim.meta().rest.at("/status/reservedFor").and_then(Value::as_array);
    let uid = |own: &Value| Uid::deserialize(own.get("uid")?).ok();
    all.into_iter().flatten().filter_map(uid).collect()
}

/// Whether one pod more can have a claim.
#[must_use]
pub fn can_be_reserved(claim: &Object) -> bool {
    reserved_for(claim).len() < RESERVED_MAX
}

/// The claim with another status.
#[must_use]
pub fn with_status(claim: &Object, status: Option<Value>) -> Object {
    let mut claim = claim.clone();
    claim.meta_mut().rest.set("status", status);
    claim
}

/// The entry by which a claim is kept for a pod.
#[must_use]
pub fn reservation(pod: &Pod) -> Value {
    let uid = pod.metadata.uid.to_string();
    serde_json::json!({"resource": "pods", "name": pod.metadata.name.as_str(), "uid": uid})
}

/// The claim that a wish of a pod names by itself; none for one that is made for it.
#[must_use]
pub fn named(pod: &Pod, wish: &PodClaim) -> Option<ObjectKey> {
    let name = &wish.resource_claim_name;
    (!name.is_empty()).then(|| ObjectKey::new(pod.metadata.namespace.clone(), name.clone()))
}
