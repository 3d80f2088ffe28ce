//! ResourceClaim controller: creates a claim for each pod that names a ResourceClaimTemplate, and
//! deallocates a claim whose pods are done.
//!
//! Soft state: none.
//!
//! Simplified: no finalizer keeps a claim that is in use; it goes with its pod, or by hand.
//! Source: kubernetes/kubernetes:pkg/controller/resourceclaim/controller.go.

use serde_json::json;

use crate::api::resource_claims::{
    POD_CLAIM_NAME, PodClaim, is_extended_claim_of, is_generated_for, pod_claims, referenced_claim,
    with_status,
};
use crate::api::{Kind, Object, ObjectKey, Pod, Uid};
use crate::wire::api::{ApiCall, ApiOk, DeleteOptions, Part, StatusReason};

use super::config::Config;
use super::controller_ref_manager::owner_reference;
use super::controller_trait::{Answer, Controller, Plan, Queue, View, Voice};
use super::informers::Change;

/// The longest part of a name before its five random letters.
const NAME_MAX: usize = 57;

/// The resource claim controller.
#[derive(Clone, Debug)]
pub struct ResourceClaimController;

/// What is looked at.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// Whether a pod has its claims.
    Pod(ObjectKey),
    /// Whether somebody still needs the devices of a claim.
    Claim(ObjectKey),
}

fn wants_devices(pod: &Pod) -> bool {
    pod.spec.rest.get("resourceClaims").is_some()
}

/// The claim that was made for a wish of a pod.
fn made(view: &View<'_>, pod: &Pod, wish: &PodClaim) -> Option<Object> {
    view.caches.dependents(pod.metadata.uid).find(|own| is_generated_for(own, pod, wish))
}

/// The claim of a wish, by its template.
fn claim(pod: &Pod, wish: &PodClaim, template: &Object) -> Option<Object> {
    let part = |pointer: &str| template.meta().rest.at(pointer).cloned();
    let (meta, spec) = (part("/spec/metadata"), part("/spec/spec"));
    let wanted = json!({"metadata": meta.unwrap_or_else(|| json!({})), "spec": spec});
    let mut claim = Object::from_json(Kind::ResourceClaim, wanted).ok()?;
    let meta = claim.meta_mut();
    let mut name = format!("{}-{}-", pod.metadata.name, wish.name);
    name.truncate(NAME_MAX);
    meta.generate_name = name.into();
    meta.namespace = pod.metadata.namespace.clone();
    meta.annotations = meta.annotations.with(POD_CLAIM_NAME, wish.name.clone());
    meta.owner_references = vec![owner_reference(Kind::Pod, &pod.metadata)].into();
    Some(claim)
}

impl ResourceClaimController {
    fn give_claims(view: &View<'_>, key: &ObjectKey) -> Plan<Key> {
        let pod = view.caches.get::<Pod>(key);
        let Some(pod) = pod.filter(|own| !own.metadata.is_terminating() && !own.is_terminal())
        else {
            return Plan::done();
        };
        let mut calls = Vec::new();
        for wish in pod_claims(pod) {
            let template = &wish.resource_claim_template_name;
            if template.is_empty() || made(view, pod, &wish).is_some() {
                continue;
            }
            let at = ObjectKey::new(key.namespace.clone(), template.clone());
            let known = view.caches.object(Kind::ResourceClaimTemplate, &at);
            match known.and_then(|own| claim(pod, &wish, &own)) {
                Some(object) => calls.push(ApiCall::Create { object }),
                None => {
                    let mut voice = Voice::about(Kind::Pod, &pod.metadata);
                    let why = format!(
                        "PodResourceClaim {}: resource claim template \"{template}\": \
                         resourceclaimtemplate.resource.k8s.io \"{template}\" not found",
                        wish.name
                    );
                    voice.warn("FailedResourceClaimCreation", why);
                    return Plan::retry().saying(voice.take());
                }
            }
        }
        Plan::last(calls)
    }

    /// Takes pods that are done out of a claim. `gone` are those of whom the API server has said so.
    fn release(view: &View<'_>, key: &ObjectKey, gone: Option<&[Uid]>) -> Plan<Key> {
        let Some(claim) = view.caches.object(Kind::ResourceClaim, key) else { return Plan::done() };
        let status = claim.meta().rest.get("status").cloned().unwrap_or_else(|| json!({}));
        let reserved = status["reservedFor"].as_array().cloned().unwrap_or_default();
        let (mut kept, mut unknown) = (Vec::new(), Vec::new());
        for entry in &reserved {
            let uid: Option<Uid> = serde_json::from_value(entry["uid"].clone()).ok();
            let name = entry["name"].as_str().unwrap_or_default();
            let at = ObjectKey::new(key.namespace.clone(), name);
            match view.caches.get::<Pod>(&at) {
                Some(pod) if Some(pod.metadata.uid) == uid && !pod.is_terminal() => {
                    kept.push(entry.clone());
                }
                Some(_) => {}
                // The pod may be so new that it is not here yet.
                None if gone.is_none() => unknown.push(ApiCall::Get { kind: Kind::Pod, key: at }),
                None if gone.is_some_and(|gone| uid.is_some_and(|uid| gone.contains(&uid))) => {}
                None => kept.push(entry.clone()),
            }
        }
        if !unknown.is_empty() {
            return Plan::then(unknown, Key::Claim(key.clone()));
        }
        if Self::owner_is_done(view, &claim) && kept.is_empty() {
            let options = DeleteOptions { uid: Some(claim.meta().uid), ..DeleteOptions::default() };
            let (kind, key) = (Kind::ResourceClaim, key.clone());
            return Plan::last(vec![ApiCall::Delete { kind, key, options }]);
        }
        if kept.len() == reserved.len() {
            return Plan::done();
        }
        let mut status = status;
        if let Some(fields) = status.as_object_mut() {
            if kept.is_empty() {
                fields.remove("reservedFor");
                fields.remove("allocation");
            } else {
                fields.insert("reservedFor".to_owned(), kept.into());
            }
        }
        let object = with_status(&claim, Some(status));
        Plan::last(vec![ApiCall::Update { object, part: Part::Status }])
    }

    /// Whether a claim was made for a pod that has ended.
    fn owner_is_done(view: &View<'_>, claim: &Object) -> bool {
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
    type Key = Key;
    type Progress = Key;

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

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, Key>) {
        if change.kind() == Kind::ResourceClaim {
            return queue.add(Key::Claim(change.key()));
        }
        let Some((old, new)) = change.of::<Pod>() else { return };
        if let Some(pod) = new.filter(|pod| pod.is_terminal()) {
            let made = view.caches.dependents(pod.metadata.uid);
            made.filter(|own| is_extended_claim_of(own, pod))
                .for_each(|own| queue.add(Key::Claim(own.key())));
        }
        let Some(pod) = new.or(old).filter(|pod| wants_devices(pod)) else { return };
        if new.is_some() && old.is_none() {
            queue.add(Key::Pod(change.key()));
        }
        if new.is_none_or(|pod| pod.is_terminal()) {
            for wish in pod_claims(pod) {
                let own = referenced_claim(pod, &wish);
                let own = own.or_else(|| made(view, pod, &wish).map(|claim| claim.key()));
                own.into_iter().for_each(|key| queue.add(Key::Claim(key)));
            }
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &Key) -> Plan<Key> {
        match key {
            Key::Pod(key) => Self::give_claims(view, key),
            Key::Claim(key) => Self::release(view, key, None),
        }
    }

    fn resume(&mut self, view: &View<'_>, _: &Key, at: Key, answers: Vec<Answer>) -> Plan<Key> {
        let Key::Claim(key) = at else { return Plan::done() };
        let reserved = view.caches.object(Kind::ResourceClaim, &key);
        let reserved = reserved.map(|own| crate::api::resource_claims::reserved_for(&own));
        // Everybody is gone whom the server does not know, or who only has the name of the one meant.
        let mut gone = reserved.unwrap_or_default();
        for answer in answers {
            match answer {
                Ok(ApiOk::Object(pod)) => gone.retain(|uid| *uid != pod.meta().uid),
                Err(status) if status.reason == StatusReason::NotFound => {}
                Ok(_) | Err(_) => return Plan::retry(),
            }
        }
        Self::release(view, &key, Some(&gone))
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::Rig;
    use super::*;

    #[test]
    fn a_pod_gets_a_claim_by_its_template_and_a_claim_is_free_after_its_pod() {
        let mut rig = Rig::of::<ResourceClaimController>();
        let object = |kind, json| Object::from_json(kind, json).expect("an object");
        let spec = json!({"devices": {"requests": [{"name": "gpu"}]}});
        rig.create(object(
            Kind::ResourceClaimTemplate,
            json!({"metadata": {"name": "one", "namespace": "default"}, "spec": {"spec": spec}}),
        ));
        let wish = json!({"name": "gpu", "resourceClaimTemplateName": "one"});
        rig.create(object(
            Kind::Pod,
            json!({"metadata": {"name": "train", "namespace": "default"},
                "spec": {"containers": [], "resourceClaims": [wish]}}),
        ));
        rig.settle();
        assert_eq!(rig.take_writes(), ["create ResourceClaim"]);

        let reserved = json!([{"resource": "pods", "name": "old", "uid": Uid::new(7).to_string()}]);
        let status = json!({"reservedFor": reserved, "allocation": {"devices": {}}});
        let shared = json!({"metadata": {"name": "shared", "namespace": "default"}});
        let claim = rig.create(object(Kind::ResourceClaim, shared));
        rig.put(with_status(&claim, Some(status)));
        rig.settle();
        assert_eq!(rig.take_writes(), ["update ResourceClaim"]);
    }
}
