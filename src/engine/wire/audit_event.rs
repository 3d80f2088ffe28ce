//! An audit event: the user, the action, the time and the response.
//!
//! Source: kubernetes/apiserver:pkg/apis/audit/v1/types.go.

use serde::{Deserialize, Serialize};

use crate::api::{Kind, Object, ObjectKey, Str};
use crate::kernel::{EventId, SimTime, Slot};

use super::api::{ApiCall, StatusReason};

/// How much of a call is written down; each says all that the one before it says.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum AuditLevel {
    /// Nothing.
    #[default]
    None,
    /// Who did what, when, and with which answer.
    Metadata,
    /// Also what he sent.
    Request,
    /// Also what he got.
    RequestResponse,
}

/// How far a call is when an entry is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum AuditStage {
    /// It has just come.
    RequestReceived,
    /// Its answer begins; only for watches.
    ResponseStarted,
    /// It is answered.
    ResponseComplete,
    /// The server broke while it worked on it. Nothing here does.
    Panic,
}

/// One entry.
#[derive(Clone, Debug)]
pub struct AuditEvent {
    /// The server, and the event in which the call arrived: equal for all entries of one call.
    pub id: (Slot, EventId),
    /// How much is written down.
    pub level: AuditLevel,
    /// How far the call is.
    pub stage: AuditStage,
    /// Who called; empty for somebody whom the server does not know.
    pub user: Str,
    /// His groups.
    pub groups: Vec<Str>,
    /// Who he wanted to be (`--as`).
    pub acts_as: Option<Str>,
    /// `get`, `list`, `watch`, `create`, …
    pub verb: &'static str,
    /// With what kind.
    pub kind: Kind,
    /// With which part of it: `scale`, `status`; empty for the whole.
    pub part: &'static str,
    /// With which object; the name is empty for many.
    pub key: ObjectKey,
    /// When the call came.
    pub received: SimTime,
    /// The HTTP code of the answer; 0 while there is none.
    pub code: u16,
    /// Why the answer is no.
    pub refused: Option<(StatusReason, Str)>,
    /// Why he may do this: the binding that allows it; empty for the cluster's own components.
    pub allowed_by: Str,
    /// What admission plugins have noted, by key.
    pub annotations: Vec<(&'static str, Str)>,
    /// What he sent, from the level `Request` on.
    pub request: Option<ApiCall>,
    /// What he got, on the level `RequestResponse`.
    pub response: Option<Object>,
}
