//! Extended resources (`example.com/gpu: 1`) backed by a DeviceClass: a pod without claims gets one
//! implicitly where its node does not advertise that resource itself.
//!
//! Simplified: the pod's status does not say which container has which request; a claim that is left of an
//! earlier attempt is used again, where upstream deletes it.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/dynamicresources/extendeddynamicresources.go.

use std::cmp::Reverse;

use serde_json::{Value, json};

use crate::api::resource_claims::{EXTENDED_CLAIM, is_extended_claim_of};
use crate::api::{Kind, Object, OwnerReference, Pod, Str};
use crate::scheduler::resource_amounts::{Resources, is_extended};

use super::requests::Request;
use super::{Devices, Wishes};

/// Every class serves a resource that is called after it.
const BY_CLASS_NAME: &str = "deviceclass.resource.kubernetes.io/";

/// The longest part of a name before its five random letters.
const NAME_MAX: usize = 57;

/// What one container asks of one such resource.
#[derive(Clone, Debug)]
pub(super) struct Extended {
    resource: Str,
    /// The request, as a claim has it.
    written: Value,
    request: Request,
}

/// The resources of a pod that a class might serve, each with the place of its container, its own place
/// there, and its amount.
fn asked(pod: &Pod) -> impl Iterator<Item = (&Str, (usize, usize), i64)> {
    let containers = pod.spec.init_containers.iter().chain(&*pod.spec.containers).enumerate();
    let all = containers.flat_map(|(container, own)| {
        let requests = own.resources.requests.iter().enumerate();
        requests.map(move |(place, (name, amount))| (name, (container, place), amount))
    });
    let served = all.filter(|(name, ..)| is_extended(name) || name.starts_with(BY_CLASS_NAME));
    served
        .map(|(name, place, amount)| (name, place, amount.value()))
        .filter(|(.., count)| *count > 0)
}

/// Whether a pod asks for a resource that a class might serve.
pub(in crate::scheduler) fn asks_for_extended(pod: &Pod) -> bool {
    asked(pod).next().is_some()
}

impl Devices {
    /// The class that serves a resource; of several the youngest.
    ///
    /// Source: kubernetes/api:resource/v1/types.go `DeviceClassSpec.ExtendedResourceName`.
    fn class_of(&self, resource: &str) -> Option<&Str> {
        let serves = |class: &&Object| {
            let meta = class.meta();
            resource.strip_prefix(BY_CLASS_NAME) == Some(meta.name.as_str())
                || meta.rest.at("/spec/extendedResourceName").is_some_and(|own| own == resource)
        };
        let classes = self.all(Kind::DeviceClass).filter(serves).map(Object::meta);
        classes.max_by_key(|own| (own.creation_timestamp, Reverse(&own.name))).map(|own| &own.name)
    }

    /// The resources of a pod that some class serves.
    #[must_use]
    pub fn served_by_classes(&self, pod: &Pod) -> Vec<Str> {
        if self.ignores_extended || !self.objects.has_listed(&[Kind::DeviceClass]) {
            return Vec::new();
        }
        let names = asked(pod).map(|(name, ..)| name);
        names.filter(|name| self.class_of(name).is_some()).cloned().collect()
    }

    /// Adds what a pod wants of the resources `served` to its wishes.
    pub(super) fn wish_extended(
        &self,
        pod: &Pod,
        served: &[Str],
        wishes: &mut Wishes,
    ) -> Result<(), String> {
        if let Some(made) = self.all(Kind::ResourceClaim).find(|own| is_extended_claim_of(own, pod))
        {
            return self.wish(made, pod, wishes);
        }
        for (resource, (container, place), count) in
            asked(pod).filter(|(name, ..)| served.contains(name))
        {
            let exactly = json!({"deviceClassName": self.class_of(resource), "allocationMode": "ExactCount", "count": count});
            let written = json!({"name": format!("container-{container}-request-{place}"), "exactly": exactly});
            let Some(alone) = with_requests(pod, &[&written]) else { continue };
            for request in self.requests(&alone)? {
                wishes.extended.push(Extended {
                    resource: resource.clone(),
                    written: written.clone(),
                    request,
                });
            }
        }
        Ok(())
    }
}

/// The claim that a pod needs on a machine that `has` so much by itself; none: it has all of them.
pub(super) fn claim(
    pod: &Pod,
    wanted: &[Extended],
    has: &Resources,
) -> Option<(Object, Vec<Request>)> {
    let lacking = wanted.iter().filter(|own| has.amount(&own.resource) == 0);
    let (written, requests): (Vec<&Value>, Vec<Request>) =
        lacking.map(|own| (&own.written, own.request.clone())).unzip();
    if written.is_empty() {
        return None;
    }
    Some((with_requests(pod, &written)?, requests))
}

fn with_requests(pod: &Pod, requests: &[&Value]) -> Option<Object> {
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
