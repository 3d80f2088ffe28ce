//! The API server's protocol: requests, responses and watch streams.
//!
//! A client holds one connection to one API server, which the balancer chose: `Connect` →
//! `Connected`, then `Open` → `Opened`. Calls are numbered by the client. A watch is a numbered
//! stream of changes on the same connection; every message of it carries a running number, so
//! that a client notices a gap (a broken connection) and starts again from the last version it
//! has seen.
//!
//! Connections exist only in the server's memory, so a restarted server answers messages on old ones with
//! `Refused` (a TCP reset). A client answers messages on an abandoned connection with `Close`.

use std::sync::Arc;

use crate::api::conditions::Condition;
use crate::api::{Kind, LabelSelector, Object, ObjectKey, ResourceList, Str, Taint, Uid};
use crate::kernel::{Digest, Span, TimerToken};

use super::credentials::{Login, TokenRequest};

pub use super::api_reply::{
    ApiOk, ApiReply, ApiResponse, ConnectionCounters, Retry, WatchChange, WatchEvent,
};
pub use super::status_errors::{Status, StatusReason};

#[doc(hidden)]
pub use crate::aliases::wire_api::*;

/// A call's number, chosen by the client; unique per client.
pub type CallId = u64;

/// A watch's number, chosen by the client; unique per client.
pub type WatchId = u32;

/// One call to the API server.
#[derive(Clone, Debug)]
pub struct ApiRequest {
    pub id: CallId,
    /// The caller: `system:kube-scheduler`, `system:node:n1`, `kubernetes-admin`, …
    pub user: Str,
    /// The caller's credentials. `None` means a trusted cluster certificate.
    pub login: Option<Arc<Login>>,
    pub call: ApiCall,
    /// The verb and subresource that the real client uses, if they differ from `call`. RBAC and auditing use
    /// these.
    pub spelled: Option<Spelling>,
}

/// An RBAC verb and subresource: `("update", "scale")`.
pub type Spelling = (&'static str, &'static str);

/// An API operation.
#[derive(Clone, Debug)]
pub enum ApiCall {
    /// Read one object.
    Get { kind: Kind, key: ObjectKey },
    /// Read many objects at one version.
    List { kind: Kind, scope: Scope },
    /// Create an object. `generateName` gets a random five-character suffix.
    Create { object: Object },
    /// Replace an object. A `resourceVersion` other than 0 must be the stored one, or 409.
    Update { object: Object, part: ObjectPart },
    /// Change a part of an object, whatever its version.
    Patch { kind: Kind, key: ObjectKey, patch: Box<Patch> },
    /// Delete an object, gracefully if its kind supports that.
    Delete { kind: Kind, key: ObjectKey, options: DeleteOptions },
    /// Bind a pod to a node: `pods/binding`.
    Bind {
        pod: ObjectKey,
        /// Prevents binding a different pod with the same name.
        uid: Uid,
        node: Str,
    },
    /// Delete a pod if its disruption budget allows it: `pods/eviction`.
    Evict { pod: ObjectKey, options: DeleteOptions },
    /// Request a service account token: `serviceaccounts/token`.
    Token { account: ObjectKey, request: Box<TokenRequest> },
}

/// The main resource or subresource that a write targets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ObjectPart {
    /// Everything but the status.
    Main,
    /// The `status` subresource: nothing but the status.
    Status,
    /// The `scale` subresource: nothing but the number of replicas.
    Scale,
    /// The `finalize` subresource of a namespace.
    Finalize,
    /// The `resize` subresource of a pod: nothing but the resources of its containers.
    Resize,
}

/// Selects the objects of a list or watch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    /// Only this namespace.
    pub namespace: Option<Str>,
    /// A label selector.
    pub labels: Option<LabelSelector>,
    /// A field selector.
    pub field: Option<FieldSelector>,
}

/// The field selectors that Kubernetes' own components use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FieldSelector {
    /// `metadata.name=…`
    Name(Str),
    /// `spec.nodeName=…` (pods): what a kubelet watches.
    NodeName(Str),
}

/// A change of a part of an object.
///
/// Simplified: simulated components send typed patches; users send JSON merge patches.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Patch {
    /// A JSON merge patch (RFC 7386).
    Merge(serde_json::Value),
    /// The status of this object: conditions are merged by type, the rest is replaced. A uid
    /// other than 0 must be the stored one, or 409.
    Status(Object),
    /// These pod or node conditions, merged by type.
    Conditions(Vec<Condition>),
    /// The scheduler's status update for an unschedulable pod.
    Unscheduled {
        /// Its conditions, merged by type.
        conditions: Vec<Condition>,
        /// The new nominated node, if it changes. Empty clears it.
        nominated: Option<Str>,
    },
    /// A node's taints: `remove` by key and effect, then `add`.
    Taints { add: Vec<Taint>, remove: Vec<Taint> },
    /// The labels to set (`Some`) or remove (`None`).
    Labels(Vec<(Str, Option<Str>)>),
    /// The annotations to set (`Some`) or remove (`None`).
    Annotations(Vec<(Str, Option<Str>)>),
    /// `spec.replicas` through the `scale` subresource.
    Scale(i32),
    /// `spec.unschedulable` of a node (cordon).
    Unschedulable(bool),
    /// Owner references, for adoption (`true`) and release (`false`) of one owner.
    Owner {
        owner: crate::api::OwnerReference,
        /// Whether it is added or removed.
        adopt: bool,
        /// A UID precondition; a mismatch returns 409.
        uid: Uid,
        /// A finalizer that is added and removed with the owner.
        finalizer: Option<Str>,
    },
    /// The finalizers to remove.
    RemoveFinalizers(Vec<Str>),
    /// Resizes a container through the `resize` subresource. Unlisted resources are unchanged.
    Resize { container: Str, requests: ResourceList, limits: ResourceList },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct DeleteOptions {
    /// Grace \[s\]; unset means the object's own default, 0 means at once.
    pub grace_period_seconds: Option<i64>,
    /// A UID precondition; a mismatch returns 409.
    pub uid: Option<Uid>,
    pub propagation: Propagation,
}

/// What happens to the dependents of a deleted object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Propagation {
    /// The garbage collector deletes them afterwards.
    #[default]
    Background,
    /// The garbage collector deletes them first.
    Foreground,
    /// They stay and lose their owner.
    Orphan,
}

/// A request to start a watch.
#[derive(Clone, Debug)]
pub struct WatchStart {
    pub watch: WatchId,
    pub user: Str,
    /// As in [`ApiRequest`].
    pub login: Option<Arc<Login>>,
    pub kind: Kind,
    pub scope: Scope,
    /// Only changes after this version.
    pub from: u64,
    /// An optional rate limit on events. Applies only to watches of all objects of a kind.
    pub pace: Option<WatchPace>,
}

/// A rate limit for watch events. Changes in between are batched.
///
/// Simplified: upstream sends each change separately, and kube-proxy waits for `minSyncPeriod`. Here the
/// server batches changes once for all proxies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WatchPace {
    /// The average interval between messages.
    pub period: Span,
    /// The number of messages allowed in a burst.
    pub burst: u64,
}

impl ApiCall {
    /// The verb in lower case, as audit logs and RBAC rules spell it.
    pub const fn verb(&self) -> &'static str {
        match self {
            ApiCall::Get { .. } => "get",
            ApiCall::List { .. } => "list",
            ApiCall::Create { .. }
            | ApiCall::Bind { .. }
            | ApiCall::Evict { .. }
            | ApiCall::Token { .. } => "create",
            ApiCall::Update { .. } => "update",
            ApiCall::Patch { .. } => "patch",
            ApiCall::Delete { .. } => "delete",
        }
    }

    /// The kind that the call targets.
    pub fn kind(&self) -> Kind {
        match self {
            ApiCall::Get { kind, .. }
            | ApiCall::List { kind, .. }
            | ApiCall::Patch { kind, .. }
            | ApiCall::Delete { kind, .. } => *kind,
            ApiCall::Create { object } | ApiCall::Update { object, .. } => object.kind(),
            ApiCall::Bind { .. } | ApiCall::Evict { .. } => Kind::Pod,
            ApiCall::Token { .. } => Kind::ServiceAccount,
        }
    }

    /// Namespace and name of the object it is about; empty for a list.
    pub fn key(&self) -> ObjectKey {
        match self {
            ApiCall::Get { key, .. } | ApiCall::Patch { key, .. } | ApiCall::Delete { key, .. } => {
                key.clone()
            }
            ApiCall::Create { object } | ApiCall::Update { object, .. } => object.key(),
            ApiCall::Bind { pod, .. } | ApiCall::Evict { pod, .. } => pod.clone(),
            ApiCall::Token { account, .. } => account.clone(),
            ApiCall::List { scope, .. } => {
                ObjectKey::new(scope.namespace.clone().unwrap_or_default(), "")
            }
        }
    }

    /// Adds the mutation to the run digest. Objects and statuses are added when they reach etcd.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            ApiCall::Patch { key, patch, .. } if !matches!(**patch, Patch::Status(_)) => {
                digest.fold_content(&(key, patch));
            }
            ApiCall::Delete { key, options, .. } => digest.fold_content(&(key, options)),
            ApiCall::Evict { pod, options } => {
                digest.fold_content(&(self.subresource(), pod, options));
            }
            ApiCall::Bind { pod, uid, node } => digest.fold_content(&(pod, uid, node)),
            ApiCall::Token { account, request } => digest.fold_content(&(account, request)),
            ApiCall::Get { .. }
            | ApiCall::List { .. }
            | ApiCall::Create { .. }
            | ApiCall::Update { .. }
            | ApiCall::Patch { .. } => {}
        }
    }

    /// Whether it changes anything.
    pub const fn is_mutating(&self) -> bool {
        !matches!(self, ApiCall::Get { .. } | ApiCall::List { .. })
    }
}

/// A timer of the API client inside a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientTimer {
    /// The token bucket has a token again, so a waiting call may go.
    Send(TimerToken),
    /// Check the connection and time out pending calls.
    Health(TimerToken),
    /// Connect (again), or give up an attempt.
    Connect(TimerToken),
    /// Start a list or a watch again after a failure; by the number of the informer.
    Relist(u16, TimerToken),
    /// Resync an informer.
    Resync(u16, TimerToken),
    /// Try to get or to keep the leader's Lease.
    Leader(TimerToken),
    /// Write a waiting Event.
    Events(TimerToken),
    /// Retry a throttled call.
    Again(TimerToken),
}

impl ClientTimer {
    /// Adds this timer to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        let (ticket, kind) = match self {
            ClientTimer::Send(ticket) => (ticket, 1),
            ClientTimer::Health(ticket) => (ticket, 2),
            ClientTimer::Connect(ticket) => (ticket, 3),
            ClientTimer::Relist(informer, ticket) => (ticket, u64::from(*informer) << 8 | 4),
            ClientTimer::Resync(informer, ticket) => (ticket, u64::from(*informer) << 8 | 5),
            ClientTimer::Leader(ticket) => (ticket, 6),
            ClientTimer::Events(ticket) => (ticket, 7),
            ClientTimer::Again(ticket) => (ticket, 8),
        };
        digest.fold(u64::from(ticket.0) << 16 | kind);
    }
}
