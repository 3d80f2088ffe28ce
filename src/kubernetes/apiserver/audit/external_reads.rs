//! Audit events for the reads that the REST layer answers from etcd, without a message to an API server.
//!
//! Simplified: these events have no response body, even at the level `RequestResponse`.

use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{EventId, SimTime, Slot};
use crate::wire::api::StatusReason;
use crate::wire::audit_event::{AuditEvent, AuditLevel, AuditStage};
use crate::wire::external_writes::Credentials;

use super::super::actor::ApiServer;
use super::super::auth::authenticate::{AuthContext, UserIdentity, authenticate_login};
use super::{AuditAttributes, describe_allowing_binding, new_audit_event};

/// A `get`, `list` or `watch` that the REST layer has answered.
#[derive(Clone, Debug)]
pub struct ExternalRead {
    /// The audit ID.
    pub id: (Slot, EventId),
    pub verb: &'static str,
    pub kind: Kind,
    pub subresource: &'static str,
    pub key: ObjectKey,
    /// The HTTP status code of the response.
    pub code: u16,
    /// The reason and message of a failure.
    pub refused: Option<(StatusReason, Str)>,
}

impl ApiServer {
    /// Whether the server has an audit policy.
    pub fn is_audited(&self) -> bool {
        !self.config.audit.rules.is_empty()
    }

    /// Returns the audit events that the policy requires for a read, one for each stage.
    pub fn audit_external_read(
        &self,
        now: SimTime,
        (subject, login): Credentials<'_>,
        read: &ExternalRead,
    ) -> Vec<AuditEvent> {
        let auth = AuthContext { access: &self.config.access, caches: &self.caches, now };
        let identity = authenticate_login(&auth, subject, login)
            .unwrap_or_else(|_| UserIdentity::authenticated(Str::new(), Vec::new()));
        let acts_as = login.and_then(|login| login.acts_as.as_ref());
        let impersonated = acts_as
            .map(|target| UserIdentity::authenticated(target.user.clone(), target.groups.clone()));
        let attrs = AuditAttributes {
            identity: &identity,
            verb: read.verb,
            kind: read.kind,
            subresource: read.subresource,
            key: &read.key,
        };
        let is_open_watch = read.verb == "watch" && read.code == 200;
        let last_stage =
            if is_open_watch { AuditStage::ResponseStarted } else { AuditStage::ResponseComplete };

        let mut events = Vec::new();
        for stage in [AuditStage::RequestReceived, last_stage] {
            let level = self.config.audit.audit_level_for(&attrs, stage);
            if level == AuditLevel::None {
                continue;
            }
            let mut event = new_audit_event(read.id, level, stage, &attrs, now);
            event.acts_as = acts_as.map(|target| target.user.clone());
            if stage == last_stage {
                event.code = read.code;
                event.refused.clone_from(&read.refused);
            }
            if event.code == 200 {
                let caller = impersonated.as_ref().unwrap_or(&identity);
                event.allowed_by =
                    describe_allowing_binding(&self.rbac_policy_snapshot(), caller, &attrs);
            }
            events.push(event);
        }
        events
    }
}
