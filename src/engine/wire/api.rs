//! The API server's protocol: requests, responses and watch streams.
//!
//! A client holds one connection to one API server, which the balancer chose: `Connect` →
//! `Connected`, then `Open` → `Opened`. Calls are numbered by the client. A watch is a numbered
//! stream of changes on the same connection; every message of it carries a running number, so
//! that a client notices a gap (a broken connection) and starts again from the last version it
//! has seen.
//!
//! A connection is a fact of the server's memory, as a socket is: a server that was restarted
//! knows none of its old ones and answers whatever comes on them with `Refused` (TCP's reset).
//! A client that gets something on a connection it has given up answers `Close`.

use std::sync::Arc;

use crate::api::conditions::Condition;
use crate::api::{Kind, LabelSelector, Object, ObjectKey, ResourceList, Str, Taint, Uid};
use crate::kernel::{Digest, Span, Ticket};

use super::credentials::{Login, TokenRequest};

pub use super::api_reply::{ApiOk, ApiReply, ApiResponse, Retry, Tally, WatchChange, WatchEvent};
pub use super::status_errors::{Status, StatusReason};

/// A call's number, chosen by the client; unique per client.
pub type CallId = u64;

/// A watch's number, chosen by the client; unique per client.
pub type WatchId = u32;

/// One call to the API server.
#[derive(Clone, Debug)]
pub struct ApiRequest {
    /// The client's number for it.
    pub id: CallId,
    /// Who calls: `system:kube-scheduler`, `system:node:n1`, `kubernetes-admin`, …
    pub user: Str,
    /// What shows that he is who he says; none: a certificate of the cluster itself, which is believed.
    pub login: Option<Arc<Login>>,
    /// What is called.
    pub call: ApiCall,
    /// The verb and the subresource by which the real program makes the same change, where they are not
    /// those of `call`: it reads an object and writes it whole, say. Roles and the audit trail go by them.
    pub spelled: Option<Spelling>,
}

/// A verb and a subresource, as roles spell them: `("update", "scale")`.
pub type Spelling = (&'static str, &'static str);

/// What can be called.
#[derive(Clone, Debug)]
pub enum ApiCall {
    /// Read one object.
    Get {
        /// Of which kind.
        kind: Kind,
        /// Which one.
        key: ObjectKey,
    },
    /// Read many objects at one version.
    List {
        /// Of which kind.
        kind: Kind,
        /// Which of them.
        scope: Scope,
    },
    /// Make an object. An empty name with a `generateName` gets five random characters.
    Create {
        /// The new object.
        object: Object,
    },
    /// Replace an object. A `resourceVersion` other than 0 must be the stored one, or 409.
    Update {
        /// The new object.
        object: Object,
        /// Which part of it counts.
        part: Part,
    },
    /// Change a part of an object, whatever its version.
    Patch {
        /// Of which kind.
        kind: Kind,
        /// Which one.
        key: ObjectKey,
        /// The change.
        patch: Box<Patch>,
    },
    /// Remove an object, gracefully where its kind knows grace.
    Delete {
        /// Of which kind.
        kind: Kind,
        /// Which one.
        key: ObjectKey,
        /// How.
        options: DeleteOptions,
    },
    /// Give a pod its node: the scheduler's `pods/binding`.
    Bind {
        /// The pod.
        pod: ObjectKey,
        /// Its identity, so that a pod of the same name is not bound by mistake.
        uid: Uid,
        /// The node.
        node: Str,
    },
    /// Delete a pod if its disruption budget allows it: `pods/eviction`.
    Evict {
        /// The pod.
        pod: ObjectKey,
        /// How it is deleted.
        options: DeleteOptions,
    },
    /// A token by which a program can call as this service account: `serviceaccounts/token`.
    Token {
        /// The account.
        account: ObjectKey,
        /// Which token.
        request: Box<TokenRequest>,
    },
}

/// Which part of an object a write is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Part {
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

/// Which objects a list or a watch is about.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    /// Only this namespace.
    pub namespace: Option<Str>,
    /// Only objects with such labels.
    pub labels: Option<LabelSelector>,
    /// Only objects with such a field.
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
/// Simplified: clients inside the play send typed changes; people send a JSON merge patch.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Patch {
    /// A JSON merge patch (RFC 7386).
    Merge(serde_json::Value),
    /// The status of this object: conditions are merged by type, the rest is replaced. A uid
    /// other than 0 must be the stored one, or 409.
    Status(Object),
    /// These pod or node conditions, merged by type.
    Conditions(Vec<Condition>),
    /// What the scheduler says of a pod without a node, in one write.
    Unscheduled {
        /// Its conditions, merged by type.
        conditions: Vec<Condition>,
        /// Its nominated node, when that changes; empty: none any more.
        nominated: Option<Str>,
    },
    /// A node's taints: `remove` by key and effect, then `add`.
    Taints {
        /// Taints to put on.
        add: Vec<Taint>,
        /// Taints to take off.
        remove: Vec<Taint>,
    },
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
        /// The owner.
        owner: crate::api::OwnerReference,
        /// Whether it is added or removed.
        adopt: bool,
        /// The identity the object must have, or 409.
        uid: Uid,
        /// A finalizer that comes and goes with the owner.
        finalizer: Option<Str>,
    },
    /// Finalizers that are done.
    RemoveFinalizers(Vec<Str>),
    /// Other resources for a container of a pod, through the `resize` subresource; what is not named
    /// stays as it is.
    Resize {
        /// The container.
        container: Str,
        /// What it asks for.
        requests: ResourceList,
        /// What it may use.
        limits: ResourceList,
    },
}

/// How an object is deleted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct DeleteOptions {
    /// Grace \[s\]; unset means the object's own default, 0 means at once.
    pub grace_period_seconds: Option<i64>,
    /// Only this very object, or 409.
    pub uid: Option<Uid>,
    /// What happens to its dependents.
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

/// A wish to be told of changes.
#[derive(Clone, Debug)]
pub struct WatchStart {
    /// The client's number for it.
    pub watch: WatchId,
    /// Who watches.
    pub user: Str,
    /// As in [`ApiRequest`].
    pub login: Option<Arc<Login>>,
    /// Of which kind.
    pub kind: Kind,
    /// Which objects.
    pub scope: Scope,
    /// Only changes after this version.
    pub from: u64,
    /// How often the client wants to hear of changes at most; none means of each at once. It counts
    /// for watches of all objects of a kind.
    pub pace: Option<Pace>,
}

/// How often a watcher wants to hear of changes at most; what happens meanwhile comes together.
///
/// Simplified: upstream's API server sends every change on its own, and kube-proxy waits with its
/// rules until `minSyncPeriod` is over. Thousands of proxies that wait for the same moment need not
/// hear of a thousand changes each: the server gathers for all of them at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// In the long run, one message in this time.
    pub period: Span,
    /// So many may follow each other at once after a rest.
    pub burst: u64,
}

impl ApiCall {
    /// The verb in lower case, as audit logs and RBAC rules spell it.
    #[must_use]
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

    /// The kind it is about.
    #[must_use]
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
    #[must_use]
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

    /// Folds what it would change, but for objects and statuses: those are folded when they enter
    /// etcd.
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
    #[must_use]
    pub const fn is_mutating(&self) -> bool {
        !matches!(self, ApiCall::Get { .. } | ApiCall::List { .. })
    }
}

/// A timer of the API client inside a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientTimer {
    /// The token bucket has a token again, so a waiting call may go.
    Send(Ticket),
    /// Look whether the connection lives and whether calls have waited long enough.
    Health(Ticket),
    /// Connect (again), or give up an attempt.
    Connect(Ticket),
    /// Start a list or a watch again after a failure; by the number of the informer.
    Relist(u16, Ticket),
    /// Hand every object of an informer to its owner again.
    Resync(u16, Ticket),
    /// Try to get or to keep the leader's Lease.
    Leader(Ticket),
    /// Write a waiting Event.
    Events(Ticket),
    /// Make a call again that was sent away.
    Again(Ticket),
}

impl ClientTimer {
    /// Folds what tells this timer from another.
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
