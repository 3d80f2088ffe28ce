//! Shared logic of the workload controllers: adoption and release as sync steps, the results of pod
//! creations and deletions, and the owners that a pod change concerns.
//!
//! Source: kubernetes/kubernetes:pkg/controller/controller_ref_manager.go, controller_utils.go
//! (`RealPodControl`).

use std::sync::Arc;

use crate::api::well_known_constants::READY;
use crate::api::{Kind, LabelSelector, Object, ObjectKey, ObjectMeta, Pod, Resource, Str};
use crate::wire::api::{ApiCall, Status, StatusReason};

use super::controller_ref_manager::Claims;
use super::controller_trait::{Answer, View, Voice, answered_object, is_failure};
use super::expectations::Expectations;
use super::informers::Cached;
use super::replicaset::is_namespace_terminating;
use super::replicaset::status::{FAILED_CREATE, FAILED_DELETE};

const SUCCESSFUL_CREATE: Str = arcstr::literal!("SuccessfulCreate");
const SUCCESSFUL_DELETE: Str = arcstr::literal!("SuccessfulDelete");

/// Where adoption stands.
#[derive(Clone, Debug)]
pub enum Claiming<R> {
    /// The owner is read afresh.
    Recheck(Claims<R>),
    /// Owner references are written.
    Write(Claims<R>),
}

/// What comes of one step.
#[derive(Clone, Debug)]
pub enum Claimed<R> {
    /// These objects are owned, and nothing is left to write.
    Owned(Vec<Arc<R>>),
    /// Calls to make first.
    Asks(Vec<ApiCall>, Claiming<R>),
    /// It must be tried again.
    Failed,
}

impl<R: Resource> Claiming<R> {
    /// Begins to adopt and release for the object `owner` of this kind.
    #[must_use]
    pub fn begin(claims: Claims<R>, (kind, owner): (Kind, &ObjectMeta)) -> Claimed<R> {
        if claims.is_settled() {
            return Claimed::Owned(claims.owned);
        }
        match claims.recheck(kind, owner) {
            Some(call) => Claimed::Asks(vec![call], Claiming::Recheck(claims)),
            None => Claimed::Asks(claims.patches(kind, owner), Claiming::Write(claims)),
        }
    }

    /// Goes on after the answers.
    #[must_use]
    pub fn answered(self, (kind, owner): (Kind, &ObjectMeta), answers: &[Answer]) -> Claimed<R> {
        match self {
            Claiming::Recheck(claims) => {
                let fresh = answers.first();
                if !fresh.is_some_and(|fresh| Claims::<R>::may_adopt(owner, fresh)) {
                    return Claimed::Failed;
                }
                Claimed::Asks(claims.patches(kind, owner), Claiming::Write(claims))
            }
            Claiming::Write(_) if answers.iter().any(is_failure) => Claimed::Failed,
            Claiming::Write(claims) => {
                let adopted = answers.iter().take(claims.adopt.len()).filter_map(answered_object);
                let mut owned = claims.owned;
                owned.extend(adopted.filter_map(Object::as_kind::<R>).cloned());
                Claimed::Owned(owned)
            }
        }
    }
}

/// Tells what came of making pods; the refusals.
///
/// A namespace that goes is no reason to try again: every pod would be refused, and those that are
/// there go with it.
pub fn creations<'a>(voice: &mut Voice, answers: &'a [Answer]) -> Vec<&'a Status> {
    let mut refused = Vec::new();
    for answer in answers {
        match answer {
            Ok(_) => {
                let name = answered_object(answer).map(|pod| pod.meta().name.clone());
                let text = format!("Created pod: {}", name.unwrap_or_default());
                voice.say(SUCCESSFUL_CREATE, text);
            }
            Err(status) if is_namespace_terminating(status) => {}
            Err(status) => {
                voice.warn(FAILED_CREATE, format!("Error creating: {}", status.message));
                refused.push(status);
            }
        }
    }
    refused
}

/// Tells what came of deleting these pods; the refusals. Nobody waits any more to see those go that
/// were not deleted now.
pub fn deletions<'a>(
    voice: &mut Voice,
    (expectations, key): (&mut Expectations, &ObjectKey),
    pods: &[Arc<Pod>],
    answers: &'a [Answer],
) -> Vec<&'a Status> {
    let mut refused = Vec::new();
    for (pod, answer) in pods.iter().zip(answers) {
        let Err(status) = answer else {
            voice.say(SUCCESSFUL_DELETE, format!("Deleted pod: {}", pod.metadata.name));
            continue;
        };
        expectations.deletion_observed(key, pod.metadata.uid);
        if status.reason != StatusReason::NotFound {
            voice.warn(FAILED_DELETE, format!("Error deleting: {}", status.message));
            refused.push(status);
        }
    }
    refused
}

/// The object of kind `O` that manages the object with this metadata, if it is known.
#[must_use]
pub fn owner_of<O: Cached>(view: &View<'_>, meta: &ObjectMeta) -> Option<ObjectKey> {
    let owner = meta.controller().filter(|owner| owner.kind == O::KIND)?;
    let key = ObjectKey { namespace: meta.namespace.clone(), name: owner.name.clone() };
    let found = view.caches.get::<O>(&key)?;
    (found.meta().uid == owner.uid).then_some(key)
}

/// The objects of kind `O` that a change of a pod concerns: who manages it, who did, and, when
/// nobody does, all that could adopt it.
#[must_use]
pub fn concerned<O: Cached>(
    view: &View<'_>,
    (old, new): (Option<&Arc<Pod>>, Option<&Arc<Pod>>),
    selector: fn(&O) -> &LabelSelector,
) -> Vec<ObjectKey> {
    let of = |pod: Option<&Arc<Pod>>| pod.and_then(|pod| owner_of::<O>(view, &pod.metadata));
    let (before, after) = (of(old), of(new));
    let mut keys: Vec<ObjectKey> = before.into_iter().chain(after).collect();
    keys.dedup();
    let Some(pod) = new.filter(|pod| pod.metadata.controller().is_none()) else { return keys };
    let same = |old: &Arc<Pod>| {
        old.metadata.labels == pod.metadata.labels
            && old.metadata.owner_references == pod.metadata.owner_references
    };
    if !pod.metadata.is_terminating() && !old.is_some_and(same) {
        let all = view.caches.selecting::<O>(&pod.metadata);
        keys.extend(all.filter(|owner| !selector(owner).is_empty()).map(|owner| owner.key()));
    }
    keys
}

/// Whether a change of a pod can mean anything to whoever manages it.
///
/// Upstream looks after every change; a look after any other finds nothing to do.
#[must_use]
pub fn matters(old: Option<&Arc<Pod>>, new: Option<&Arc<Pod>>) -> bool {
    let (Some(old), Some(new)) = (old, new) else { return true };
    let ready = |pod: &Pod| {
        let ready = pod.status.conditions.get(&READY);
        ready.map(|ready| (ready.status, ready.last_transition_time))
    };
    let (before, after) = (&old.metadata, &new.metadata);
    before.uid != after.uid
        || before.owner_references != after.owner_references
        || before.labels != after.labels
        || before.finalizers != after.finalizers
        || before.deletion_timestamp.is_some() != after.deletion_timestamp.is_some()
        || old.spec.node_name != new.spec.node_name
        || old.status.phase != new.status.phase
        || ready(old) != ready(new)
}
