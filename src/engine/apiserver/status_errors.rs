//! Builds `Status` errors with Kubernetes' own messages.
//!
//! Source: kubernetes/apimachinery:pkg/api/errors/errors.go.

use crate::api::validation::{ErrorType, FieldError};
use crate::api::{Kind, Str, Uid};
use crate::wire::api::{Status, StatusReason};
use crate::wire::etcd::{Code, EtcdError};

/// What a stale write is told.
/// Source: kubernetes/apiserver:pkg/registry/generic/registry/store.go, `OptimisticLockErrorMsg`.
const OPTIMISTIC_LOCK: &str =
    "the object has been modified; please apply your changes to the latest version and try again";

/// A refusal from its parts.
pub(super) fn refuse(reason: StatusReason, message: impl Into<Str>) -> Status {
    Status::new(reason, message)
}

/// `pods`, `deployments.apps`: how messages name a resource.
pub(super) fn resource(kind: Kind) -> String {
    qualified(kind.plural(), kind)
}

fn qualified(name: &str, kind: Kind) -> String {
    let group = kind.group();
    if group.is_empty() { name.to_owned() } else { format!("{name}.{group}") }
}

pub(super) fn not_found(kind: Kind, name: &str) -> Status {
    refuse(StatusReason::NotFound, format!("{} \"{name}\" not found", resource(kind)))
}

/// 404 for a subresource that a kind does not have.
pub(super) fn no_such_resource() -> Status {
    let message = arcstr::literal!("the server could not find the requested resource");
    refuse(StatusReason::NotFound, message)
}

pub(super) fn already_exists(kind: Kind, name: &str) -> Status {
    refuse(StatusReason::AlreadyExists, format!("{} \"{name}\" already exists", resource(kind)))
}

/// 409 with a reason of its own.
pub(super) fn conflict(resource: &str, name: &str, why: &str) -> Status {
    let message = format!("Operation cannot be fulfilled on {resource} \"{name}\": {why}");
    refuse(StatusReason::Conflict, message)
}

/// 409: the version is not the stored one.
pub(super) fn stale(kind: Kind, name: &str) -> Status {
    conflict(&resource(kind), name, OPTIMISTIC_LOCK)
}

/// 409: the identity is not the stored one.
pub(super) fn wrong_uid(kind: Kind, name: &str, (wanted, stored): (Uid, Uid)) -> Status {
    let why =
        format!("Precondition failed: UID in precondition: {wanted}, UID in object meta: {stored}");
    conflict(&resource(kind), name, &why)
}

/// What a refusal names: a kind, or a resource that is none, with its group.
pub(super) trait Named {
    /// `pods`, `deployments.apps`.
    fn named(self) -> String;
}

impl Named for Kind {
    fn named(self) -> String {
        resource(self)
    }
}

impl Named for (&str, &str) {
    fn named(self) -> String {
        let (plural, group) = self;
        if group.is_empty() { plural.to_owned() } else { format!("{plural}.{group}") }
    }
}

pub(super) fn forbidden(resource: impl Named, name: &str, why: &str) -> Status {
    let resource = resource.named();
    let message = if name.is_empty() {
        format!("{resource} is forbidden: {why}")
    } else {
        format!("{resource} \"{name}\" is forbidden: {why}")
    };
    refuse(StatusReason::Forbidden, message)
}

/// 422 with every error that was found.
pub(super) fn invalid(kind: Kind, name: &str, errors: &[FieldError]) -> Status {
    let kind = qualified(kind.name(), kind);
    let mut texts: Vec<String> = Vec::with_capacity(errors.len());
    for error in errors {
        let text = error.to_string();
        if !texts.contains(&text) {
            texts.push(text);
        }
    }
    let joined = if texts.len() == 1 { texts.concat() } else { format!("[{}]", texts.join(", ")) };
    let message = format!("{kind} \"{name}\" is invalid: {joined}");
    Status { cause: causes(errors), ..refuse(StatusReason::Invalid, message) }
}

/// `details.causes` as JSON.
/// Source: kubernetes/apimachinery:pkg/util/validation/field/errors.go `ErrorType`, `ErrorBody`.
fn causes(errors: &[FieldError]) -> Str {
    let cause = |error: &FieldError| {
        let reason = match error.kind {
            ErrorType::Required => "FieldValueRequired",
            ErrorType::Invalid => "FieldValueInvalid",
            ErrorType::NotSupported => "FieldValueNotSupported",
            ErrorType::Duplicate => "FieldValueDuplicate",
            ErrorType::NotFound => "FieldValueNotFound",
            ErrorType::Forbidden => "FieldValueForbidden",
            ErrorType::TooLong => "FieldValueTooLong",
            ErrorType::TooMany => "FieldValueTooMany",
        };
        let text = error.to_string();
        let message = text.get(error.path.len() + ": ".len()..).unwrap_or_default();
        serde_json::json!({"reason": reason, "message": message, "field": error.path})
    };
    errors.iter().map(cause).collect::<serde_json::Value>().to_string().into()
}

/// The same from the store, which knows the resource and not the kind.
/// Source: kubernetes/apiserver:pkg/registry/generic/registry/store.go `Update`.
pub(super) fn invalid_resource(kind: Kind, name: &str, error: &FieldError) -> Status {
    let message = format!("{} \"{name}\" is invalid: {error}", resource(kind));
    Status { cause: causes(std::slice::from_ref(error)), ..refuse(StatusReason::Invalid, message) }
}

/// 422: a token must live longer.
/// Source: kubernetes/kubernetes:pkg/apis/authentication/validation/validation.go.
pub(super) fn short_token(seconds: u64) -> Status {
    let message = format!(
        "TokenRequest.authentication.k8s.io \"\" is invalid: spec.expirationSeconds: Invalid value: {seconds}: may not specify a duration less than 10 minutes"
    );
    refuse(StatusReason::Invalid, message)
}

pub(super) fn bad_request(why: impl Into<Str>) -> Status {
    refuse(StatusReason::BadRequest, why)
}

/// 504: the cache does not reach the wanted version.
/// Source: kubernetes/apiserver:pkg/storage/errors.go, `NewTooLargeResourceVersionError`.
pub(super) fn too_large(asked: u64, current: u64) -> Status {
    let message = format!("Timeout: Too large resource version: {asked}, current: {current}");
    refuse(StatusReason::Timeout, message)
}

/// 429: there is no seat for a call, and no place to wait for one.
/// Source: kubernetes/apiserver:pkg/server/filters/priority-and-fairness.go `tooManyRequests`.
pub(super) fn too_many() -> Status {
    let message = arcstr::literal!("Too many requests, please try again later.");
    refuse(StatusReason::TooManyRequests, message)
}

/// 429: the watch cache has no first list yet.
/// Source: kubernetes/apiserver:pkg/storage/cacher/cacher.go (`ResilientWatchCacheInitialization`).
pub(super) fn initializing() -> Status {
    refuse(StatusReason::TooManyRequests, arcstr::literal!("storage is (re)initializing"))
}

/// 504: the call took longer than a call may.
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/finisher/finisher.go.
pub(super) fn deadline() -> Status {
    let message = arcstr::literal!(
        "Timeout: request did not complete within requested timeout - context deadline exceeded"
    );
    refuse(StatusReason::Timeout, message)
}

/// 503: no member of etcd can be reached.
pub(super) fn unreachable() -> Status {
    let message = arcstr::literal!(
        "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing: connect: connection refused\""
    );
    refuse(StatusReason::ServiceUnavailable, message)
}

/// 500: the connection to etcd broke while a write was on its way; it may have happened.
pub(super) fn broken() -> Status {
    let message =
        arcstr::literal!("rpc error: code = Unavailable desc = error reading from server: EOF");
    refuse(StatusReason::InternalError, message)
}

/// etcd's refusal, its text passed on.
///
/// Simplified: upstream answers 500 to all of them; here a time-out of etcd is a 504 and a
/// cluster that cannot serve a 503, so that clients and figures can tell them apart.
pub(super) fn from_etcd(error: EtcdError) -> Status {
    let timed_out = matches!(
        error,
        EtcdError::Timeout
            | EtcdError::TimeoutDueToLeaderFail
            | EtcdError::TimeoutDueToConnectionLost
            | EtcdError::DeadlineExceeded
    );
    let reason = if timed_out {
        StatusReason::Timeout
    } else if error.code() == Code::Unavailable {
        StatusReason::ServiceUnavailable
    } else {
        StatusReason::InternalError
    };
    refuse(reason, error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_read_as_kubernetes_words_them() {
        let check = |status: Status, code: u16, text: &str| {
            assert_eq!((status.reason.code(), status.message.as_str()), (code, text));
        };
        check(not_found(Kind::Pod, "web"), 404, "pods \"web\" not found");
        check(not_found(Kind::Deployment, "web"), 404, "deployments.apps \"web\" not found");
        check(already_exists(Kind::Node, "n1"), 409, "nodes \"n1\" already exists");
        check(
            stale(Kind::Pod, "x"),
            409,
            "Operation cannot be fulfilled on pods \"x\": the object has been modified; please apply your changes to the latest version and try again",
        );
        let required = FieldError::required("spec.containers", "");
        check(
            invalid(Kind::Pod, "x", std::slice::from_ref(&required)),
            422,
            "Pod \"x\" is invalid: spec.containers: Required value",
        );
        let twice = [required, FieldError::forbidden("spec", "no")];
        check(
            invalid(Kind::Deployment, "x", &twice),
            422,
            "Deployment.apps \"x\" is invalid: [spec.containers: Required value, spec: Forbidden: no]",
        );
        check(from_etcd(EtcdError::Timeout), 504, "etcdserver: request timed out");
        check(from_etcd(EtcdError::NoLeader), 503, "etcdserver: no leader");
    }
}
