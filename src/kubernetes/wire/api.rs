//! The API server's protocol: requests, responses and watch streams.
//!
//! A client has one connection to an API server chosen by the balancer: `Connect` → `Connected`, then `Open`
//! → `Opened`. The client assigns IDs to its calls and watches, which share that connection. Watch events
//! carry sequence numbers, so the client can detect a gap (a broken connection) and resume from its last
//! resource version.
//!
//! Connections exist only in the server's memory, so a restarted server answers messages on old ones with
//! `Refused` (a TCP reset). A client answers messages on an abandoned connection with `Close`.

use std::sync::Arc;

use crate::kernel::{Digest, Span, TimerToken};
use prova_api::conditions::Condition;
use prova_api::{Kind, LabelSelector, Object, ObjectKey, ResourceList, Str, Taint, Uid};

use super::credentials::{Login, TokenRequest};

pub use super::api_reply::{
    ApiOk, ApiReply, ApiResponse, ConnectionCounters, RetryAfterDirective, WatchChange, WatchEvent,
};
pub use super::status_errors::{Status, StatusReason};

/// A client-assigned request ID, unique per client.
pub type CallId = u64;

/// A client-assigned watch ID, unique per client.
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
    pub spelled: Option<VerbAndSubresource>,
}

/// An RBAC verb and subresource: `("update", "scale")`.
pub type VerbAndSubresource = (&'static str, &'static str);

/// An API operation.
#[derive(Clone, Debug)]
pub enum ApiCall {
    /// Read one object.
    Get { kind: Kind, key: ObjectKey },
    /// List objects at a single resource version.
    List { kind: Kind, scope: ListWatchScope },
    /// Create an object. `generateName` gets a random five-character suffix.
    Create { object: Object },
    /// Replace an object. Returns 409 if a nonzero `resourceVersion` differs from the stored one.
    Update { object: Object, part: ObjectPart },
    /// Patch an object, regardless of its resource version.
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
    /// The main resource, excluding the status.
    Main,
    /// The `status` subresource.
    Status,
    /// The `scale` subresource, which changes only the replica count.
    Scale,
    /// The `finalize` subresource of a namespace.
    Finalize,
    /// A pod's `resize` subresource, which changes only container resources.
    Resize,
}

/// Selects the objects of a list or watch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListWatchScope {
    /// Restricts the scope to one namespace.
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
    /// `spec.nodeName=…`, used by a kubelet to watch its pods.
    NodeName(Str),
}

/// A partial update of an object.
///
/// Simplified: simulated components send typed patches; users send JSON merge patches.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Patch {
    /// A JSON merge patch (RFC 7386).
    Merge(serde_json::Value),
    /// Sets the status: conditions are merged by type and other fields are replaced. Returns 409 if a nonzero
    /// UID differs from the stored one.
    Status(Object),
    /// Pod or node conditions, merged by type.
    Conditions(Vec<Condition>),
    /// The scheduler's status update for an unschedulable pod.
    Unscheduled {
        /// The pod's conditions, merged by type.
        conditions: Vec<Condition>,
        /// The new nominated node, if it changes. Empty clears it.
        nominated: Option<Str>,
    },
    /// Updates a node's taints. First removes the taints in `remove`, matched by key and effect, and then
    /// adds those in `add`.
    Taints { add: Vec<Taint>, remove: Vec<Taint> },
    /// The labels to set (`Some`) or remove (`None`).
    Labels(Vec<(Str, Option<Str>)>),
    /// The annotations to set (`Some`) or remove (`None`).
    Annotations(Vec<(Str, Option<Str>)>),
    /// `spec.replicas` through the `scale` subresource.
    Scale(i32),
    /// `spec.unschedulable` of a node (cordon).
    Unschedulable(bool),
    /// Adds an owner reference to adopt the object (`true`), or removes the reference to release it
    /// (`false`).
    Owner {
        owner: prova_api::OwnerReference,
        /// True to add the owner reference, false to remove it.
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
    /// `None` uses the object's default, and 0 deletes immediately.
    pub grace_period_seconds: Option<i64>,
    /// A UID precondition; a mismatch returns 409.
    pub uid: Option<Uid>,
    pub propagation: DeletionPropagation,
}

/// The deletion propagation policy for dependents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DeletionPropagation {
    /// Dependents are garbage-collected after the owner is deleted.
    #[default]
    Background,
    /// Dependents are garbage-collected before the owner is deleted.
    Foreground,
    /// Dependents are kept, and their owner reference is removed.
    Orphan,
}

/// A request to start a watch.
#[derive(Clone, Debug)]
pub struct WatchStartRequest {
    pub watch: WatchId,
    pub user: Str,
    /// The caller's credentials, as in [`ApiRequest`].
    pub login: Option<Arc<Login>>,
    pub kind: Kind,
    pub scope: ListWatchScope,
    /// The resource version after which the watch starts.
    pub from: u64,
    /// An optional rate limit on events. Applies only to watches of all objects of a kind.
    pub pace: Option<WatchRateLimit>,
}

/// A rate limit for watch events. Changes in between are batched.
///
/// Simplified: upstream sends each change separately, and kube-proxy waits for `minSyncPeriod`. Here the
/// server batches changes once for all proxies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WatchRateLimit {
    /// The average interval between messages.
    pub period: Span,
    /// The number of messages allowed in a burst.
    pub burst: u64,
}

impl ApiCall {
    /// The lowercase verb used in audit logs and RBAC rules.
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

    /// The namespace and name of the target object; empty for a list.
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

    pub const fn is_mutating(&self) -> bool {
        !matches!(self, ApiCall::Get { .. } | ApiCall::List { .. })
    }
}

/// A timer of the API client inside a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientTimer {
    /// The rate limiter allows the next queued call.
    Send(TimerToken),
    /// Check the connection and time out pending calls.
    Health(TimerToken),
    /// Reconnect, or time out a connection attempt.
    Connect(TimerToken),
    /// Retry the failed list or watch of the informer with this ID.
    Relist(u16, TimerToken),
    /// Resync an informer.
    Resync(u16, TimerToken),
    /// Acquire or renew the leader election Lease.
    Leader(TimerToken),
    /// Write a queued Event.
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
