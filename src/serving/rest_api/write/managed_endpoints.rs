//! Writes to the Endpoints of a Service with a selector, which are derived on read until a client changes them.
//!
//! Simplified: the first change stores the object, with a new UID. A real controller immediately recreates
//! deleted Endpoints, whereas here they never disappear.
//! Source: kubernetes/kubernetes:pkg/controller/endpoint/endpoints_controller.go `onEndpointsDelete`.
//!
//! The annotations that a client writes are kept, and its labels are kept until the Service or its slices change. A
//! change of `subsets` gets a warning and has no effect. If Endpoints that no client has changed are deleted, they
//! keep their UID and age, and no watch event is sent. Deleting a Service deletes the Endpoints of the same name,
//! including those that a client wrote, unless they have a finalizer.

use std::sync::Arc;

use prova_api::{Kind, Object};
use prova_kernel::SimTime;
use prova_wire::api::{ApiCall, Status, StatusReason};
use prova_wire::external_writes::UpdatedObject;

use super::response::{RestWriteOutcome, already_exists_status};
use super::{WriteCall, WriteRequest};
use crate::{RestContext, derived};

const SUBSETS_WARNING: &str = "the change of subsets has no effect: Prova derives them from the Service's \
    selector; remove the selector to manage them yourself";
const RESTORED_WARNING: &str = "the Endpoints of a Service with a selector are restored at once";

/// Applies an update to the derived Endpoints that clients see. The stored copy is not used, because its
/// addresses are stale.
#[derive(Debug)]
struct UpdateOfServed {
    served: Object,
    change: Arc<dyn UpdatedObject>,
}

impl UpdatedObject for UpdateOfServed {
    fn updated(&self, current: &Object, now: SimTime) -> Result<Object, Status> {
        let is_latest = self.served.meta().resource_version == current.meta().resource_version;
        self.change.updated(if is_latest { &self.served } else { current }, now)
    }
}

fn served_object(env: RestContext<'_>, write: &WriteRequest) -> Option<Object> {
    let [WriteCall { call, .. }] = write.calls.as_slice() else { return None };
    (call.kind() == Kind::Endpoints).then(|| derived::managed_endpoints(env, &call.key()))?
}

/// Errors: `AlreadyExists` if a `POST` would create Endpoints that already exist as a derived object.
pub(super) fn check_create(env: RestContext<'_>, write: &WriteRequest) -> Result<(), Status> {
    served_object(env, write)
        .map_or(Ok(()), |served| Err(already_exists_status(Kind::Endpoints, &served)))
}

/// Adapts the API call of an update, patch or deletion to derived Endpoints. Returns the derived object if
/// there is no stored copy.
///
/// Errors: the change does not apply to the object, or a precondition fails.
pub(super) fn adapt(
    env: RestContext<'_>,
    verb: &'static str,
    write: &mut WriteRequest,
) -> Result<Option<Object>, Status> {
    let served =
        served_object(env, write).filter(|_| matches!(verb, "update" | "patch" | "delete"));
    let (Some(served), Some(call)) = (served, write.calls.first_mut()) else { return Ok(None) };
    let desired = match (&call.updated, &call.call) {
        (Some(change), _) => change.updated(&served, env.sim.now()),
        (None, ApiCall::Create { object }) => Ok(object.clone()),
        (None, _) => Ok(served.clone()),
    };
    let subsets = |object: &Object| object.meta().rest.get("subsets").cloned();
    if verb == "delete" {
        write.warnings.push(RESTORED_WARNING.to_owned());
    } else if desired.as_ref().is_ok_and(|desired| subsets(desired) != subsets(&served)) {
        write.warnings.push(SUBSETS_WARNING.to_owned());
    }
    if env.sim.world().find(Kind::Endpoints, &served.key()).is_some() {
        if let Some(change) = call.updated.take() {
            call.updated = Some(Arc::new(UpdateOfServed { served, change }));
        }
        return Ok(None);
    }
    let desired = desired?;
    if verb != "delete" {
        let object = to_new_object(desired, &served)?;
        *call = WriteCall {
            verb_override: Some((verb, "")),
            ..WriteCall::new(ApiCall::Create { object })
        };
    }
    Ok(Some(served))
}

fn to_new_object(mut object: Object, served: &Object) -> Result<Object, Status> {
    let meta = object.meta_mut();
    if ![0, served.meta().resource_version].contains(&std::mem::take(&mut meta.resource_version)) {
        let message = format!(
            "Operation cannot be fulfilled on endpoints \"{}\": the object has been modified; please apply \
             your changes to the latest version and try again",
            meta.name
        );
        return Err(Status::new(StatusReason::Conflict, message));
    }
    Ok(object)
}

/// Adjusts the outcome of a write to derived Endpoints. The client saw the object as existing, so `Created`
/// becomes `Updated` and `NotFound` becomes `Deleted`.
pub(super) fn client_outcome(served: &Object, outcome: RestWriteOutcome) -> RestWriteOutcome {
    if let RestWriteOutcome::Created(object) = outcome {
        return RestWriteOutcome::Updated(object);
    }
    if !matches!(&outcome, RestWriteOutcome::Failure(status) if status.reason == StatusReason::NotFound)
    {
        return outcome;
    }
    // Return a different UID, because `kubectl delete` waits until no object with this name has the returned
    // UID.
    let mut deleted = served.clone();
    deleted.meta_mut().uid = derived::stable_uid(&served.meta().uid.to_string());
    RestWriteOutcome::Deleted(deleted)
}
