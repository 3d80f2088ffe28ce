//! Builds `Status` errors with Kubernetes' own messages.
//!
//! Source: kubernetes/apimachinery:pkg/api/errors/errors.go.

use crate::api::validation::{ErrorType, FieldError};
use crate::api::{Kind, Str, Uid};
use crate::wire::api::{Status, StatusReason};
use crate::wire::etcd::{EtcdError, GrpcStatusCode};

/// The error message for a stale write.
/// Source: kubernetes/apiserver:pkg/registry/generic/registry/store.go, `OptimisticLockErrorMsg`.
const OPTIMISTIC_LOCK: &str =
    "the object has been modified; please apply your changes to the latest version and try again";

pub(super) fn error_status(reason: StatusReason, message: impl Into<Str>) -> Status {
    Status::new(reason, message)
}

/// The resource name used in messages, such as `pods` or `deployments.apps`.
pub(super) fn resource_name(kind: Kind) -> String {
    qualified_name(kind.plural(), kind)
}

fn qualified_name(name: &str, kind: Kind) -> String {
    let group = kind.group();
    if group.is_empty() { name.to_owned() } else { format!("{name}.{group}") }
}

pub(super) fn not_found(kind: Kind, name: &str) -> Status {
    error_status(StatusReason::NotFound, format!("{} \"{name}\" not found", resource_name(kind)))
}

/// 404 for a subresource that a kind does not have.
pub(super) fn no_such_resource() -> Status {
    let message = arcstr::literal!("the server could not find the requested resource");
    error_status(StatusReason::NotFound, message)
}

pub(super) fn already_exists(kind: Kind, name: &str) -> Status {
    error_status(
        StatusReason::AlreadyExists,
        format!("{} \"{name}\" already exists", resource_name(kind)),
    )
}

/// Builds a 409 Conflict error with a custom message.
pub(super) fn conflict(resource: &str, name: &str, detail: &str) -> Status {
    let message = format!("Operation cannot be fulfilled on {resource} \"{name}\": {detail}");
    error_status(StatusReason::Conflict, message)
}

/// 409: the resource version does not match.
pub(super) fn version_conflict(kind: Kind, name: &str) -> Status {
    conflict(&resource_name(kind), name, OPTIMISTIC_LOCK)
}

/// 409: the UID does not match.
pub(super) fn uid_conflict(kind: Kind, name: &str, (expected, stored): (Uid, Uid)) -> Status {
    let detail = format!(
        "Precondition failed: UID in precondition: {expected}, UID in object meta: {stored}"
    );
    conflict(&resource_name(kind), name, &detail)
}

/// A resource identifier for error messages: either a kind or a pair of plural name and API group.
pub(super) trait GroupResourceName {
    /// The qualified name, such as `pods` or `deployments.apps`.
    fn group_resource(self) -> String;
}

impl GroupResourceName for Kind {
    fn group_resource(self) -> String {
        resource_name(self)
    }
}

impl GroupResourceName for (&str, &str) {
    fn group_resource(self) -> String {
        let (plural, group) = self;
        if group.is_empty() { plural.to_owned() } else { format!("{plural}.{group}") }
    }
}

pub(super) fn forbidden(resource: impl GroupResourceName, name: &str, detail: &str) -> Status {
    let resource = resource.group_resource();
    let message = if name.is_empty() {
        format!("{resource} is forbidden: {detail}")
    } else {
        format!("{resource} \"{name}\" is forbidden: {detail}")
    };
    error_status(StatusReason::Forbidden, message)
}

/// Builds a 422 Invalid error that lists all field errors.
pub(super) fn invalid(kind: Kind, name: &str, errors: &[FieldError]) -> Status {
    let kind = qualified_name(kind.name(), kind);
    let mut texts: Vec<String> = Vec::with_capacity(errors.len());
    for error in errors {
        let text = error.to_string();
        if !texts.contains(&text) {
            texts.push(text);
        }
    }
    let joined = if texts.len() == 1 { texts.concat() } else { format!("[{}]", texts.join(", ")) };
    let message = format!("{kind} \"{name}\" is invalid: {joined}");
    Status { cause: causes_json(errors), ..error_status(StatusReason::Invalid, message) }
}

/// Serializes field errors as JSON for the `details.causes` field of a `Status`.
/// Source: kubernetes/apimachinery:pkg/util/validation/field/errors.go `ErrorType`, `ErrorBody`.
fn causes_json(errors: &[FieldError]) -> Str {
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

/// Builds a 422 error in the format of the storage layer, which uses the resource name instead of the kind.
/// Source: kubernetes/apiserver:pkg/registry/generic/registry/store.go `Update`.
pub(super) fn invalid_resource(kind: Kind, name: &str, error: &FieldError) -> Status {
    let message = format!("{} \"{name}\" is invalid: {error}", resource_name(kind));
    Status {
        cause: causes_json(std::slice::from_ref(error)),
        ..error_status(StatusReason::Invalid, message)
    }
}

/// 422: the requested token lifetime is too short.
/// Source: kubernetes/kubernetes:pkg/apis/authentication/validation/validation.go.
pub(super) fn token_lifetime_too_short(seconds: u64) -> Status {
    let message = format!(
        "TokenRequest.authentication.k8s.io \"\" is invalid: spec.expirationSeconds: Invalid value: {seconds}: may not specify a duration less than 10 minutes"
    );
    error_status(StatusReason::Invalid, message)
}

pub(super) fn bad_request(detail: impl Into<Str>) -> Status {
    error_status(StatusReason::BadRequest, detail)
}

/// 504: the cache did not reach the requested resource version.
/// Source: kubernetes/apiserver:pkg/storage/errors.go, `NewTooLargeResourceVersionError`.
pub(super) fn resource_version_too_large(requested: u64, current: u64) -> Status {
    let message = format!("Timeout: Too large resource version: {requested}, current: {current}");
    error_status(StatusReason::Timeout, message)
}

/// Builds the 429 error returned when the server is at its concurrency limit and cannot queue the request.
/// Source: kubernetes/apiserver:pkg/server/filters/priority-and-fairness.go `tooManyRequests`.
pub(super) fn too_many_requests() -> Status {
    let message = arcstr::literal!("Too many requests, please try again later.");
    error_status(StatusReason::TooManyRequests, message)
}

/// 429: the watch cache has not completed its initial list.
/// Source: kubernetes/apiserver:pkg/storage/cacher/cacher.go (`ResilientWatchCacheInitialization`).
pub(super) fn cache_initializing_status() -> Status {
    error_status(StatusReason::TooManyRequests, arcstr::literal!("storage is (re)initializing"))
}

/// 504: the request timed out.
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/finisher/finisher.go.
pub(super) fn deadline_exceeded() -> Status {
    let message = arcstr::literal!(
        "Timeout: request did not complete within requested timeout - context deadline exceeded"
    );
    error_status(StatusReason::Timeout, message)
}

/// 503: no member of etcd can be reached.
pub(super) fn etcd_unreachable() -> Status {
    let message = arcstr::literal!(
        "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing: connect: connection refused\""
    );
    error_status(StatusReason::ServiceUnavailable, message)
}

/// 500: the etcd connection broke during a write, which may have been applied.
pub(super) fn etcd_connection_lost() -> Status {
    let message =
        arcstr::literal!("rpc error: code = Unavailable desc = error reading from server: EOF");
    error_status(StatusReason::InternalError, message)
}

/// Converts an etcd error, keeping its message.
///
/// Simplified: upstream returns 500 for all etcd errors. Here a timeout returns 504 and an unavailable
/// cluster returns 503, so that clients and diagrams can distinguish them.
pub(super) fn status_from_etcd_error(error: EtcdError) -> Status {
    let timed_out = matches!(
        error,
        EtcdError::Timeout
            | EtcdError::TimeoutDueToLeaderFail
            | EtcdError::TimeoutDueToConnectionLost
            | EtcdError::DeadlineExceeded
    );
    let reason = if timed_out {
        StatusReason::Timeout
    } else if error.code() == GrpcStatusCode::Unavailable {
        StatusReason::ServiceUnavailable
    } else {
        StatusReason::InternalError
    };
    error_status(reason, error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_errors_match_upstream_messages() {
        let check = |status: Status, code: u16, text: &str| {
            assert_eq!((status.reason.code(), status.message.as_str()), (code, text));
        };
        check(not_found(Kind::Pod, "web"), 404, "pods \"web\" not found");
        check(not_found(Kind::Deployment, "web"), 404, "deployments.apps \"web\" not found");
        check(already_exists(Kind::Node, "n1"), 409, "nodes \"n1\" already exists");
        check(
            version_conflict(Kind::Pod, "x"),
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
        check(status_from_etcd_error(EtcdError::Timeout), 504, "etcdserver: request timed out");
        check(status_from_etcd_error(EtcdError::NoLeader), 503, "etcdserver: no leader");
    }
}
