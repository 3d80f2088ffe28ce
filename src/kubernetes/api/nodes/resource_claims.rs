//! Dynamic resource allocation (DRA): a pod's ResourceClaims, their requests and their allocations.
//!
//! ResourceClaims, their templates, DeviceClasses and ResourceSlices are stored as raw JSON. This module
//! reads the fields that components use.
//!
//! Simplified: a pod's status does not list its generated claims. They are found by annotation, as upstream's
//! controller also does. Partitioned or shared devices, and those that need preparation, are treated as
//! whole, free and ready.
//! Source: kubernetes/api:resource/v1/types.go; kubernetes/dynamic-resource-allocation:resourceclaim.

use serde::Deserialize;
use serde_json::Value;

use crate::api::device_taints::DeviceToleration;
use crate::api::pod::NodeSelector;
use crate::api::{Kind, Object, ObjectKey, Pod, Str, Uid, json_deserializer};

/// The annotation on a generated ResourceClaim that holds the name of the corresponding `resourceClaims`
/// entry in the pod.
/// Source: kubernetes/kubernetes:pkg/controller/resourceclaim/controller.go `podResourceClaimAnnotation`.
pub const POD_CLAIM_NAME: Str = arcstr::literal!("resource.kubernetes.io/pod-claim-name");

/// The annotation that identifies a ResourceClaim that the scheduler created for a pod's extended resources.
/// Source: kubernetes/api:resource/v1/types.go `ExtendedResourceClaimAnnotation`.
pub const EXTENDED_CLAIM: Str = arcstr::literal!("resource.kubernetes.io/extended-resource-claim");

/// The maximum number of pods that can share a claim.
/// Source: kubernetes/api:resource/v1/types.go `ResourceClaimReservedForMaxSize`.
const MAX_RESERVATIONS: usize = 256;

/// An entry of `spec.resourceClaims` of a pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct PodClaim {
    /// The name of the entry within the pod.
    pub name: Str,
    /// The name of an existing ResourceClaim.
    pub resource_claim_name: Str,
    /// The name of the template from which the pod's claim is generated.
    pub resource_claim_template_name: Str,
}

/// Identifies a device.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(default)]
pub struct DeviceId {
    /// The driver name, such as `gpu.example.com`.
    pub driver: Str,
    /// The name of the device pool, which is usually the node name.
    pub pool: Str,
    /// The device name within the pool.
    pub device: Str,
}

/// The allocation of a ResourceClaim.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
#[serde(rename = "Allocated")]
pub struct AllocationResult {
    /// The allocated devices.
    pub devices: AllocatedDevices,
    /// The nodes that can access the devices. Unset means all nodes.
    pub node_selector: Option<NodeSelector>,
}

/// The devices that are allocated to a ResourceClaim.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct AllocatedDevices {
    /// One entry for each allocated device.
    pub results: Vec<AllocatedDevice>,
}

/// A device allocated to a claim.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct AllocatedDevice {
    /// The name of the request that the device satisfies.
    pub request: Str,
    /// The allocated device.
    #[serde(flatten)]
    pub id: DeviceId,
    /// Whether this is admin access, which leaves the device available to other claims.
    pub admin_access: bool,
    /// The tolerations of the request.
    pub tolerations: Vec<DeviceToleration>,
}

/// The devices that one driver publishes on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DriverDevices {
    /// The name of the driver, such as `gpu.example.com`.
    pub driver: Str,
    /// The `spec.devices` entries of the ResourceSlice.
    pub devices: Vec<Value>,
}

impl DriverDevices {
    /// Builds the ResourceSlice that publishes the devices on `node`.
    ///
    /// Simplified: a real driver adds five random characters to the name and splits many devices across
    /// several slices.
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
pub fn pod_claims(pod: &Pod) -> Vec<PodClaim> {
    let claims = pod.spec.rest.get("resourceClaims");
    claims.and_then(|json| json_deserializer::read(json).ok()).unwrap_or_default()
}

/// Whether a claim was generated for this `resourceClaims` entry of the pod.
pub fn is_generated_for(claim: &Object, pod: &Pod, pod_claim: &PodClaim) -> bool {
    let meta = claim.meta();
    claim.kind() == Kind::ResourceClaim
        && meta.controller().is_some_and(|owner| owner.uid == pod.metadata.uid)
        && meta.annotations.get(&POD_CLAIM_NAME) == Some(&pod_claim.name)
}

/// Whether a claim was created for the pod's extended resources.
pub fn is_extended_claim_of(claim: &Object, pod: &Pod) -> bool {
    let meta = claim.meta();
    claim.kind() == Kind::ResourceClaim
        && meta.controller().is_some_and(|owner| owner.uid == pod.metadata.uid)
        && meta.annotations.get(&EXTENDED_CLAIM).is_some()
}

/// Returns a claim's allocation, or `None` if it is not allocated.
pub fn claim_allocation(claim: &Object) -> Option<AllocationResult> {
    let allocation = claim.meta().rest.at("/status/allocation")?;
    json_deserializer::read(allocation).ok()
}

/// Returns the UIDs of the pods for which a claim is reserved.
pub fn reserved_pod_uids(claim: &Object) -> Vec<Uid> {
    let consumers = claim.meta().rest.at("/status/reservedFor").and_then(Value::as_array);
    let uid = |json: &Value| Uid::deserialize(json.get("uid")?).ok();
    consumers.into_iter().flatten().filter_map(uid).collect()
}

/// Whether a claim can be reserved for another pod.
pub fn can_be_reserved(claim: &Object) -> bool {
    reserved_pod_uids(claim).len() < MAX_RESERVATIONS
}

/// Returns a copy of the claim with the given status.
pub fn with_status(claim: &Object, status: Option<Value>) -> Object {
    let mut claim = claim.clone();
    claim.meta_mut().rest.set("status", status);
    claim
}

/// Builds the `reservedFor` entry for a pod.
pub fn build_reservation_entry(pod: &Pod) -> Value {
    let uid = pod.metadata.uid.to_string();
    serde_json::json!({"resource": "pods", "name": pod.metadata.name.as_str(), "uid": uid})
}

/// Returns the key of the claim that an entry references by name, or `None` if it uses a template.
pub fn referenced_claim_key(pod: &Pod, pod_claim: &PodClaim) -> Option<ObjectKey> {
    let name = &pod_claim.resource_claim_name;
    (!name.is_empty()).then(|| ObjectKey::new(pod.metadata.namespace.clone(), name.clone()))
}
