//! Handles extended resources (such as `example.com/gpu: 1`) that are backed by a DeviceClass. If the node
//! does not advertise the resource itself, a ResourceClaim is created implicitly for the pod.
//!
//! Simplified: the pod status does not map containers to requests. A claim left over from an earlier attempt
//! is reused; upstream deletes it.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/dynamicresources/extendeddynamicresources.go.

use std::cmp::Reverse;

use serde_json::{Value, json};

use crate::api::resource_claims::{EXTENDED_CLAIM, is_extended_claim_of};
use crate::api::{Kind, Object, OwnerReference, Pod, Str};
use crate::resource_amounts::{Resources, is_extended};

use super::requests::DeviceRequest;
use super::{DeviceCache, DeviceRequirements};

/// The prefix of the implicit extended resource that every DeviceClass provides.
const IMPLICIT_RESOURCE_PREFIX: &str = "deviceclass.resource.kubernetes.io/";

/// The maximum length of the name before its random suffix.
const NAME_MAX: usize = 57;

/// One container's request for one extended resource.
#[derive(Clone, Debug)]
pub(super) struct ExtendedRequest {
    resource: Str,
    /// The request as it appears in a ResourceClaim.
    json: Value,
    request: DeviceRequest,
}

/// Returns the pod's resource requests that a DeviceClass might satisfy. Each item holds the resource name,
/// the container and request indexes, and the amount.
fn extended_requests(pod: &Pod) -> impl Iterator<Item = (&Str, (usize, usize), i64)> {
    let containers = pod.spec.init_containers.iter().chain(&*pod.spec.containers).enumerate();
    let all = containers.flat_map(|(container, spec)| {
        let requests = spec.resources.requests.iter().enumerate();
        requests.map(move |(index, (name, amount))| (name, (container, index), amount))
    });
    let served =
        all.filter(|(name, ..)| is_extended(name) || name.starts_with(IMPLICIT_RESOURCE_PREFIX));
    served
        .map(|(name, index, amount)| (name, index, amount.value()))
        .filter(|(.., count)| *count > 0)
}

/// Whether a pod requests a resource that a DeviceClass might provide.
pub(crate) fn has_extended_requests(pod: &Pod) -> bool {
    extended_requests(pod).next().is_some()
}

impl DeviceCache {
    /// The newest DeviceClass that serves a resource.
    ///
    /// Source: kubernetes/api:resource/v1/types.go `DeviceClassSpec.ExtendedResourceName`.
    fn class_for_resource(&self, resource: &str) -> Option<&Str> {
        let serves = |class: &&Object| {
            let meta = class.meta();
            resource.strip_prefix(IMPLICIT_RESOURCE_PREFIX) == Some(meta.name.as_str())
                || meta.rest.at("/spec/extendedResourceName").is_some_and(|name| name == resource)
        };
        let classes = self.objects_of_kind(Kind::DeviceClass).filter(serves).map(Object::meta);
        classes
            .max_by_key(|meta| (meta.creation_timestamp, Reverse(&meta.name)))
            .map(|meta| &meta.name)
    }

    /// The pod's requested resources that a DeviceClass provides.
    pub fn served_by_classes(&self, pod: &Pod) -> Vec<Str> {
        if self.ignores_extended || !self.objects.has_listed(&[Kind::DeviceClass]) {
            return Vec::new();
        }
        let names = extended_requests(pod).map(|(name, ..)| name);
        names.filter(|name| self.class_for_resource(name).is_some()).cloned().collect()
    }

    /// Adds the pod's requests for the extended resources listed in `served`, which DeviceClasses provide.
    pub(super) fn add_extended_requests(
        &self,
        pod: &Pod,
        served: &[Str],
        needs: &mut DeviceRequirements,
    ) -> Result<(), String> {
        if let Some(existing) =
            self.objects.claims_of(pod.metadata.uid).find(|claim| is_extended_claim_of(claim, pod))
        {
            return self.add_claim(existing, pod, needs);
        }
        for (resource, (container, index), count) in
            extended_requests(pod).filter(|(name, ..)| served.contains(name))
        {
            let exactly = json!({"deviceClassName": self.class_for_resource(resource), "allocationMode": "ExactCount", "count": count});
            let json = json!({"name": format!("container-{container}-request-{index}"), "exactly": exactly});
            let Some(single) = claim_with_requests(pod, &[&json]) else { continue };
            for request in self.parse_claim_requests(&single)? {
                needs.extended.push(ExtendedRequest {
                    resource: resource.clone(),
                    json: json.clone(),
                    request,
                });
            }
        }
        Ok(())
    }
}

/// Builds a ResourceClaim for the requested extended resources that are not in the node's `allocatable`
/// resources, if there are any.
pub(super) fn implicit_claim(
    pod: &Pod,
    extended: &[ExtendedRequest],
    allocatable: &Resources,
) -> Option<(Object, Vec<DeviceRequest>)> {
    let missing = extended.iter().filter(|entry| allocatable.amount(&entry.resource) == 0);
    let (json, requests): (Vec<&Value>, Vec<DeviceRequest>) =
        missing.map(|entry| (&entry.json, entry.request.clone())).unzip();
    if json.is_empty() {
        return None;
    }
    Some((claim_with_requests(pod, &json)?, requests))
}

fn claim_with_requests(pod: &Pod, requests: &[&Value]) -> Option<Object> {
    let json = json!({"spec": {"devices": {"requests": requests}}});
    let mut claim = Object::from_json(Kind::ResourceClaim, json).ok()?;
    let (meta, owner) = (claim.meta_mut(), &pod.metadata);
    let mut name = format!("{}-extended-resources-", owner.name);
    name.truncate(NAME_MAX);
    (meta.generate_name, meta.namespace) = (name.into(), owner.namespace.clone());
    meta.annotations = meta.annotations.with(EXTENDED_CLAIM, "true");
    let (name, uid) = (owner.name.clone(), owner.uid);
    let owner = OwnerReference {
        kind: Kind::Pod,
        name,
        uid,
        controller: true,
        block_owner_deletion: false,
    };
    meta.owner_references = vec![owner].into();
    Some(claim)
}
