//! Helpers shared by the workload controllers: adopting and releasing objects, recording pod creations and
//! deletions, and finding the owners affected by a pod change.
//!
//! Source: kubernetes/kubernetes:pkg/controller/controller_ref_manager.go, controller_utils.go
//! (`RealPodControl`).

use std::sync::Arc;

use crate::api::well_known_constants::READY;
use crate::api::{Kind, LabelSelector, Object, ObjectKey, ObjectMeta, Pod, Resource, Str};
use crate::wire::api::{ApiCall, Status, StatusReason};

use super::controller_ref_manager::OwnershipClaims;
use super::expectations::Expectations;
use crate::controller_trait::{
    CallResult, ControllerView, EventBuilder, is_failure, response_object,
};
use crate::informers::Cached;
use crate::replicaset::is_namespace_terminating;
use crate::replicaset::status::{FAILED_CREATE, FAILED_DELETE};

const SUCCESSFUL_CREATE: Str = arcstr::literal!("SuccessfulCreate");
const SUCCESSFUL_DELETE: Str = arcstr::literal!("SuccessfulDelete");

/// The current step of adopting and releasing objects.
#[derive(Clone, Debug)]
pub enum AdoptionState<R> {
    /// The controller is re-reading the owner from the API server before it adopts any objects.
    Recheck(OwnershipClaims<R>),
    /// Writing the owner references.
    Write(OwnershipClaims<R>),
}

/// The result of one adoption step.
#[derive(Clone, Debug)]
pub enum AdoptionProgress<R> {
    /// Adoption is complete, and these are the owned objects.
    Owned(Vec<Arc<R>>),
    /// The caller must make these API calls and then resume adoption from the given state.
    Asks(Vec<ApiCall>, AdoptionState<R>),
    /// Adoption failed and the sync must be retried.
    Failed,
}

impl<R: Resource> AdoptionState<R> {
    /// Starts adopting and releasing objects for `owner`.
    pub fn begin(
        claims: OwnershipClaims<R>,
        (kind, owner): (Kind, &ObjectMeta),
    ) -> AdoptionProgress<R> {
        if claims.is_settled() {
            return AdoptionProgress::Owned(claims.owned);
        }
        match claims.recheck(kind, owner) {
            Some(call) => AdoptionProgress::Asks(vec![call], AdoptionState::Recheck(claims)),
            None => {
                AdoptionProgress::Asks(claims.patches(kind, owner), AdoptionState::Write(claims))
            }
        }
    }

    /// Advances to the next adoption step, using the API responses from the previous step.
    pub fn answered(
        self,
        (kind, owner): (Kind, &ObjectMeta),
        answers: &[CallResult],
    ) -> AdoptionProgress<R> {
        match self {
            AdoptionState::Recheck(claims) => {
                let fresh = answers.first();
                if !fresh.is_some_and(|fresh| OwnershipClaims::<R>::may_adopt(owner, fresh)) {
                    return AdoptionProgress::Failed;
                }
                AdoptionProgress::Asks(claims.patches(kind, owner), AdoptionState::Write(claims))
            }
            AdoptionState::Write(_) if answers.iter().any(is_failure) => AdoptionProgress::Failed,
            AdoptionState::Write(claims) => {
                let adopted = answers.iter().take(claims.adopt.len()).filter_map(response_object);
                let mut owned = claims.owned;
                owned.extend(adopted.filter_map(Object::as_kind::<R>).cloned());
                AdoptionProgress::Owned(owned)
            }
        }
    }
}

/// Records an Event for each pod creation and returns the errors.
///
/// Errors from a terminating namespace are ignored: retries would fail too, and its pods are being deleted.
pub fn record_pod_creations<'a>(
    events: &mut EventBuilder,
    answers: &'a [CallResult],
) -> Vec<&'a Status> {
    let mut errors = Vec::new();
    for answer in answers {
        match answer {
            Ok(_) => {
                let name = response_object(answer).map(|pod| pod.meta().name.clone());
                let text = format!("Created pod: {}", name.unwrap_or_default());
                events.say(SUCCESSFUL_CREATE, text);
            }
            Err(status) if is_namespace_terminating(status) => {}
            Err(status) => {
                events.warn(FAILED_CREATE, format!("Error creating: {}", status.message));
                errors.push(status);
            }
        }
    }
    errors
}

/// Records an Event for each pod deletion and returns the errors. Clears the deletion expectations of failed
/// calls.
pub fn record_pod_deletions<'a>(
    events: &mut EventBuilder,
    (expectations, key): (&mut Expectations, &ObjectKey),
    pods: &[Arc<Pod>],
    answers: &'a [CallResult],
) -> Vec<&'a Status> {
    let mut errors = Vec::new();
    for (pod, answer) in pods.iter().zip(answers) {
        let Err(status) = answer else {
            events.say(SUCCESSFUL_DELETE, format!("Deleted pod: {}", pod.metadata.name));
            continue;
        };
        expectations.deletion_observed(key, pod.metadata.uid);
        if status.reason != StatusReason::NotFound {
            events.warn(FAILED_DELETE, format!("Error deleting: {}", status.message));
            errors.push(status);
        }
    }
    errors
}

/// The key of an object's controller, if it is of kind `O` and is in the cache.
pub fn cached_controller_key<O: Cached>(
    view: &ControllerView<'_>,
    meta: &ObjectMeta,
) -> Option<ObjectKey> {
    let owner = meta.controller().filter(|owner| owner.kind == O::KIND)?;
    let key = ObjectKey { namespace: meta.namespace.clone(), name: owner.name.clone() };
    let found = view.caches.get::<O>(&key)?;
    (found.meta().uid == owner.uid).then_some(key)
}

/// The objects of kind `O` to sync after a pod change: its old and new controllers and, for an orphan, all
/// that could adopt it.
pub fn affected_owners<O: Cached>(
    view: &ControllerView<'_>,
    (old, new): (Option<&Arc<Pod>>, Option<&Arc<Pod>>),
    selector: fn(&O) -> &LabelSelector,
) -> Vec<ObjectKey> {
    owners_to_sync(view, (old.map(|pod| &pod.metadata), new.map(|pod| &pod.metadata)), selector)
}

/// Like [`affected_owners`], for a dependent of any kind.
pub(crate) fn owners_to_sync<O: Cached>(
    view: &ControllerView<'_>,
    (old, new): (Option<&ObjectMeta>, Option<&ObjectMeta>),
    selector: fn(&O) -> &LabelSelector,
) -> Vec<ObjectKey> {
    let owner_key = |meta: &ObjectMeta| cached_controller_key::<O>(view, meta);
    let (before, after) = (old.and_then(owner_key), new.and_then(owner_key));
    let mut keys: Vec<ObjectKey> = before.into_iter().chain(after).collect();
    keys.dedup();
    let Some(new) = new.filter(|new| new.controller().is_none()) else { return keys };
    let is_unchanged =
        |old: &ObjectMeta| old.labels == new.labels && old.owner_references == new.owner_references;
    if !new.is_terminating() && !old.is_some_and(is_unchanged) {
        let candidates = view.caches.objects_with_matching_selector::<O>(new);
        keys.extend(
            candidates.filter(|owner| !selector(owner).is_empty()).map(|owner| owner.key()),
        );
    }
    keys
}

/// Whether a pod change can affect its controller.
///
/// Upstream syncs after every change, but the syncs skipped here would do nothing, as `tests/resync` checks.
pub fn is_relevant_pod_change(old: Option<&Arc<Pod>>, new: Option<&Arc<Pod>>) -> bool {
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
