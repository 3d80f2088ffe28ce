//! ResourceClaim controller: creates a claim for each pod that references a ResourceClaimTemplate, and
//! deallocates a claim once its pods have finished.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: no finalizer protects a claim in use; it is deleted with its pod or manually.
//! Source: kubernetes/kubernetes:pkg/controller/resourceclaim/controller.go.

use serde_json::json;

use crate::api::resource_claims::{
    POD_CLAIM_NAME, PodClaim, is_extended_claim_of, is_generated_for, pod_claims,
    referenced_claim_key, with_status,
};
use crate::api::{Kind, Object, ObjectKey, Pod, Uid};
use crate::wire::api::{ApiCall, ApiOk, DeleteOptions, ObjectPart, StatusReason};

use super::config::Config;
use super::controller_ref_manager::owner_reference;
use super::controller_trait::{
    CallResult, Controller, ControllerView, EventBuilder, QueueHandle, ReconcilePlan,
};
use super::informers::InformerEvent;

/// The maximum length of a name before its five-character random suffix.
const MAX_NAME_PREFIX: usize = 57;

#[derive(Clone, Debug)]
pub struct ResourceClaimController;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ResourceClaimKey {
    /// Ensure that a pod's claims exist.
    Pod(ObjectKey),
    /// Check whether a claim is still in use.
    Claim(ObjectKey),
}

fn has_resource_claims(pod: &Pod) -> bool {
    pod.spec.rest.get("resourceClaims").is_some()
}

/// The ResourceClaim that was created for an entry of `spec.resourceClaims`.
fn generated_claim(view: &ControllerView<'_>, pod: &Pod, pod_claim: &PodClaim) -> Option<Object> {
    view.caches.dependents(pod.metadata.uid).find(|claim| is_generated_for(claim, pod, pod_claim))
}

fn claim_from_template(pod: &Pod, pod_claim: &PodClaim, template: &Object) -> Option<Object> {
    let part = |pointer: &str| template.meta().rest.at(pointer).cloned();
    let (meta, spec) = (part("/spec/metadata"), part("/spec/spec"));
    let manifest = json!({"metadata": meta.unwrap_or_else(|| json!({})), "spec": spec});
    let mut claim = Object::from_json(Kind::ResourceClaim, manifest).ok()?;
    let meta = claim.meta_mut();
    let mut name = format!("{}-{}-", pod.metadata.name, pod_claim.name);
    name.truncate(MAX_NAME_PREFIX);
    meta.generate_name = name.into();
    meta.namespace = pod.metadata.namespace.clone();
    meta.annotations = meta.annotations.with(POD_CLAIM_NAME, pod_claim.name.clone());
    meta.owner_references = vec![owner_reference(Kind::Pod, &pod.metadata)].into();
    Some(claim)
}

impl ResourceClaimController {
    fn create_pod_claims(
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<ResourceClaimKey> {
        let pod = view.caches.get::<Pod>(key);
        let Some(pod) = pod.filter(|pod| !pod.metadata.is_terminating() && !pod.is_terminal())
        else {
            return ReconcilePlan::done();
        };
        let mut calls = Vec::new();
        for pod_claim in pod_claims(pod) {
            let template = &pod_claim.resource_claim_template_name;
            if template.is_empty() || generated_claim(view, pod, &pod_claim).is_some() {
                continue;
            }
            let template_key = ObjectKey::new(key.namespace.clone(), template.clone());
            let cached = view.caches.object(Kind::ResourceClaimTemplate, &template_key);
            match cached.and_then(|template| claim_from_template(pod, &pod_claim, &template)) {
                Some(object) => calls.push(ApiCall::Create { object }),
                None => {
                    let mut events = EventBuilder::about(Kind::Pod, &pod.metadata);
                    let message = format!(
                        "PodResourceClaim {}: resource claim template \"{template}\": \
                         resourceclaimtemplate.resource.k8s.io \"{template}\" not found",
                        pod_claim.name
                    );
                    events.warn("FailedResourceClaimCreation", message);
                    return ReconcilePlan::retry().with_events(events.take());
                }
            }
        }
        ReconcilePlan::last(calls)
    }

    /// Removes finished pods from `reservedFor`. `deleted` lists the pods that the API server confirmed as
    /// deleted.
    fn release_finished_pods(
        view: &ControllerView<'_>,
        key: &ObjectKey,
        deleted: Option<&[Uid]>,
    ) -> ReconcilePlan<ResourceClaimKey> {
        let Some(claim) = view.caches.object(Kind::ResourceClaim, key) else {
            return ReconcilePlan::done();
        };
        let status = claim.meta().rest.get("status").cloned().unwrap_or_else(|| json!({}));
        let reserved = status["reservedFor"].as_array().cloned().unwrap_or_default();
        let (mut retained, mut unknown) = (Vec::new(), Vec::new());
        for entry in &reserved {
            let uid: Option<Uid> = serde_json::from_value(entry["uid"].clone()).ok();
            let name = entry["name"].as_str().unwrap_or_default();
            let pod_key = ObjectKey::new(key.namespace.clone(), name);
            match view.caches.get::<Pod>(&pod_key) {
                Some(pod) if Some(pod.metadata.uid) == uid && !pod.is_terminal() => {
                    retained.push(entry.clone());
                }
                Some(_) => {}
                // The pod may be too new to be in the cache.
                None if deleted.is_none() => {
                    unknown.push(ApiCall::Get { kind: Kind::Pod, key: pod_key })
                }
                None if deleted
                    .is_some_and(|deleted| uid.is_some_and(|uid| deleted.contains(&uid))) => {}
                None => retained.push(entry.clone()),
            }
        }
        if !unknown.is_empty() {
            return ReconcilePlan::then(unknown, ResourceClaimKey::Claim(key.clone()));
        }
        if Self::is_owner_pod_terminated(view, &claim) && retained.is_empty() {
            let options = DeleteOptions { uid: Some(claim.meta().uid), ..DeleteOptions::default() };
            let (kind, key) = (Kind::ResourceClaim, key.clone());
            return ReconcilePlan::last(vec![ApiCall::Delete { kind, key, options }]);
        }
        if retained.len() == reserved.len() {
            return ReconcilePlan::done();
        }
        let mut status = status;
        if let Some(fields) = status.as_object_mut() {
            if retained.is_empty() {
                fields.remove("reservedFor");
                fields.remove("allocation");
            } else {
                fields.insert("reservedFor".to_owned(), retained.into());
            }
        }
        let object = with_status(&claim, Some(status));
        ReconcilePlan::last(vec![ApiCall::Update { object, part: ObjectPart::Status }])
    }

    /// Whether the pod that owns the claim has terminated.
    fn is_owner_pod_terminated(view: &ControllerView<'_>, claim: &Object) -> bool {
        let meta = claim.meta();
        let owner = meta.controller().filter(|owner| owner.kind == Kind::Pod);
        owner.is_some_and(|owner| {
            let key = ObjectKey::new(meta.namespace.clone(), owner.name.clone());
            let pod = view.caches.get::<Pod>(&key);
            pod.is_some_and(|pod| pod.metadata.uid == owner.uid && pod.is_terminal())
        })
    }
}

impl Controller for ResourceClaimController {
    type Key = ResourceClaimKey;
    type Progress = ResourceClaimKey;

    const NAME: &'static str = "resourceclaim-controller";
    const ACCOUNT: &'static str = "resource-claim-controller";
    const EVENT_SOURCE: &'static str = "resource_claim";
    const KINDS: &'static [Kind] = &[Kind::Pod, Kind::ResourceClaim];

    fn new(_config: &Config) -> Self {
        ResourceClaimController
    }

    fn workers(_config: &Config) -> u32 {
        10
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ResourceClaimKey>,
    ) {
        if change.kind() == Kind::ResourceClaim {
            return queue.add(ResourceClaimKey::Claim(change.key()));
        }
        let Some((old, new)) = change.of::<Pod>() else { return };
        if let Some(pod) = new.filter(|pod| pod.is_terminal()) {
            let dependents = view.caches.dependents(pod.metadata.uid);
            dependents
                .filter(|claim| is_extended_claim_of(claim, pod))
                .for_each(|claim| queue.add(ResourceClaimKey::Claim(claim.key())));
        }
        let Some(pod) = new.or(old).filter(|pod| has_resource_claims(pod)) else { return };
        if new.is_some() && old.is_none() {
            queue.add(ResourceClaimKey::Pod(change.key()));
        }
        if new.is_none_or(|pod| pod.is_terminal()) {
            for pod_claim in pod_claims(pod) {
                let claim_key = referenced_claim_key(pod, &pod_claim);
                let claim_key = claim_key
                    .or_else(|| generated_claim(view, pod, &pod_claim).map(|claim| claim.key()));
                claim_key.into_iter().for_each(|key| queue.add(ResourceClaimKey::Claim(key)));
            }
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ResourceClaimKey,
    ) -> ReconcilePlan<ResourceClaimKey> {
        match key {
            ResourceClaimKey::Pod(key) => Self::create_pod_claims(view, key),
            ResourceClaimKey::Claim(key) => Self::release_finished_pods(view, key, None),
        }
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        _: &ResourceClaimKey,
        progress: ResourceClaimKey,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<ResourceClaimKey> {
        let ResourceClaimKey::Claim(key) = progress else { return ReconcilePlan::done() };
        let reserved = view.caches.object(Kind::ResourceClaim, &key);
        let reserved = reserved.map(|claim| crate::api::resource_claims::reserved_pod_uids(&claim));
        // A pod counts as deleted if it was not found or has a different UID.
        let mut deleted = reserved.unwrap_or_default();
        for answer in answers {
            match answer {
                Ok(ApiOk::Object(pod)) => deleted.retain(|uid| *uid != pod.meta().uid),
                Err(status) if status.reason == StatusReason::NotFound => {}
                Ok(_) | Err(_) => return ReconcilePlan::retry(),
            }
        }
        Self::release_finished_pods(view, &key, Some(&deleted))
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::Harness;
    use super::*;

    #[test]
    fn claim_is_created_from_the_template_and_deallocated_after_pod_deletion() {
        let mut harness = Harness::with_controller::<ResourceClaimController>();
        let object = |kind, json| Object::from_json(kind, json).expect("an object");
        let spec = json!({"devices": {"requests": [{"name": "gpu"}]}});
        harness.create(object(
            Kind::ResourceClaimTemplate,
            json!({"metadata": {"name": "one", "namespace": "default"}, "spec": {"spec": spec}}),
        ));
        let pod_claim = json!({"name": "gpu", "resourceClaimTemplateName": "one"});
        harness.create(object(
            Kind::Pod,
            json!({"metadata": {"name": "train", "namespace": "default"},
                "spec": {"containers": [], "resourceClaims": [pod_claim]}}),
        ));
        harness.run_until_idle();
        assert_eq!(harness.take_writes(), ["create ResourceClaim"]);

        let reserved = json!([{"resource": "pods", "name": "old", "uid": Uid::new(7).to_string()}]);
        let status = json!({"reservedFor": reserved, "allocation": {"devices": {}}});
        let shared = json!({"metadata": {"name": "shared", "namespace": "default"}});
        let claim = harness.create(object(Kind::ResourceClaim, shared));
        harness.put(with_status(&claim, Some(status)));
        harness.run_until_idle();
        assert_eq!(harness.take_writes(), ["update ResourceClaim"]);
    }
}
