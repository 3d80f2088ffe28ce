//! An audit event: the user, the action, the time and the response.
//!
//! Source: kubernetes/apiserver:pkg/apis/audit/v1/types.go.

use serde::{Deserialize, Serialize};

use crate::kernel::{EventId, SimTime, Slot};
use prova_api::{Kind, Object, ObjectKey, Str};

use super::api::{ApiCall, StatusReason};

/// How much of a request is logged. Each level includes the previous ones.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum AuditLevel {
    /// The request is not logged.
    #[default]
    None,
    /// The user, action, time and response code.
    Metadata,
    /// Adds the request body.
    Request,
    /// Adds the response body.
    RequestResponse,
}

/// The request stage at which an event is logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum AuditStage {
    RequestReceived,
    /// Only logged for watches.
    ResponseStarted,
    ResponseComplete,
    /// The server panicked. Never occurs in the simulation.
    Panic,
}

#[derive(Clone, Debug)]
pub struct AuditEvent {
    /// The audit ID, shared by all stages of a request: the server and the request's arrival event.
    pub id: (Slot, EventId),
    pub level: AuditLevel,
    pub stage: AuditStage,
    /// Empty if the caller is not authenticated.
    pub user: Str,
    pub groups: Vec<Str>,
    /// The impersonated user (`--as`).
    pub acts_as: Option<Str>,
    /// `get`, `list`, `watch`, `create`, …
    pub verb: &'static str,
    pub kind: Kind,
    /// The subresource, such as `scale` or `status`, or empty.
    pub part: &'static str,
    /// The namespace and name of the object. The name is empty for a collection.
    pub key: ObjectKey,
    pub received: SimTime,
    /// The HTTP status code, or 0 if the response has not been sent yet.
    pub code: u16,
    /// The reason and message of a failure.
    pub refused: Option<(StatusReason, Str)>,
    /// The binding that authorized the request; empty for cluster components.
    pub allowed_by: Str,
    /// Audit annotations from admission plugins.
    pub annotations: Vec<(&'static str, Str)>,
    /// The request, which is logged at audit level `Request` and above.
    pub request: Option<ApiCall>,
    /// The response object, which is logged at audit level `RequestResponse`.
    pub response: Option<Object>,
}
