//! Notes for the observers: facts that components report about themselves, with no effect on the
//! simulation.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey, Str};
use crate::kernel::{EventId, KernelNote, Slot, Span};

use super::api::StatusReason;
use super::audit_event::AuditEvent;
use super::cloud_provider_messages::MachineNote;
use super::etcd::{Key, Revision, Value};
use super::etcd_restore_losses::Restored;
use super::ingress_routing_table::Led;
use super::manual_deployment_messages::HandNote;
use super::network_policy_table::Barred;
use super::request_hop::Hop;

/// One fact.
#[derive(Clone, Debug)]
pub enum Note {
    /// From the engine: lost messages, deaths, pauses.
    Kernel(KernelNote),
    /// From etcd's Raft.
    Raft(RaftNote),
    /// An etcd member applied a revision. Every member says so for itself; the first one counts.
    Applied(Arc<AppliedRevision>),
    /// A client of a load on etcd sent or received something.
    #[doc(hidden)]
    EtcdClient(Box<super::etcd_load_messages::ClientNote>),
    /// An API server answered a call.
    Call(Box<CallNote>),
    /// The scheduler decided on a pod.
    Decision(Box<DecisionNote>),
    /// A component won or lost its leader-election Lease.
    Leading {
        /// The Lease: `kube-scheduler`, `kube-controller-manager`.
        lease: Str,
        /// Who.
        identity: Str,
        /// Won or lost.
        leads: bool,
    },
    /// A node's rules for a Service were written.
    Rules {
        /// The node.
        node: Str,
        /// The Service.
        service: ObjectKey,
        /// Ready endpoints in the rules now.
        endpoints: usize,
    },
    /// The files of a running pod's volume were written anew, since their source has changed.
    Files {
        /// The pod.
        pod: ObjectKey,
        /// The volume.
        volume: Str,
        /// The ConfigMap or Secret.
        source: (Kind, ObjectKey),
    },
    /// A program wrote a file.
    Wrote {
        /// The pod.
        pod: ObjectKey,
        /// The container.
        container: Str,
        /// The file, as the program sees it.
        path: Str,
        /// What is in it now.
        text: Str,
    },
    /// A container asks for a Service in vain.
    Waits {
        /// The pod.
        pod: ObjectKey,
        /// The container.
        container: Str,
        /// The Service.
        service: ObjectKey,
        /// The network policy that keeps it from there, if one does.
        barred: Option<Box<Barred>>,
    },
    /// A machine decided where a client's connection goes.
    Hop(Arc<Hop>),
    /// A client's request to a Service ended.
    Request(Box<RequestNote>),
    /// A person's command was given or answered (`kubectl …`).
    Kubectl {
        /// The command, as one would type it.
        command: Str,
        /// The outcome, when it has one already.
        outcome: Option<Result<Str, Str>>,
    },
    /// An API server turned somebody away: 401 or 403. Told once of a component, which asks again and
    /// again.
    Denied(Arc<Denial>),
    /// An API server answered a person's write with a warning, which kubectl shows.
    Warned(Str),
    /// An API server wrote a call into its audit trail.
    Audited(Arc<AuditEvent>),
    /// On machines without Kubernetes something was done or found by hand.
    Hand(Box<HandNote>),
    /// A cloud let a machine, or took it back.
    Machine(Box<MachineNote>),
    /// A disruption budget holds a pod on a node that is drained; told once for each reason.
    EvictionRefused {
        /// The pod.
        pod: ObjectKey,
        /// What the API server says of the budget.
        why: Str,
    },
    /// The plan did something to the stage: a fault, a healing.
    Fault {
        /// Its name in the scenario language: `crash`, `partition`, …
        name: &'static str,
        /// What it does to whom it touches.
        effect: FaultEffect,
        /// On whom or what.
        target: Str,
        /// The actors it touches.
        actors: Arc<[Slot]>,
        /// The machines it touches, by name.
        machines: Arc<[Str]>,
        /// The pods whose programs it touches.
        pods: Arc<[ObjectKey]>,
    },
    /// Everything that is stored is as it was at an earlier moment.
    Restored(Arc<Restored>),
    /// A moment with a name.
    Bookmark(Str),
    /// What its actor does in this event it does because of an earlier one: work that waited, in
    /// a queue or for a delay, is no consequence of whatever rang the timer.
    Because(EventId),
}

/// What something from outside does to whom it touches: who explains what follows needs no more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultEffect {
    /// They answer nobody any more, or not as they should: dead, frozen, hanging, not ready.
    Silences,
    /// The network between them and others is cut.
    Cuts,
    /// They suffer in another way.
    Harms,
    /// They are as before.
    Mends,
    /// The network is as before.
    Heals,
    /// Something changes that is no fault.
    Changes,
    /// A command has not done what it was given for.
    Fails,
}

impl From<KernelNote> for Note {
    fn from(note: KernelNote) -> Note {
        Note::Kernel(note)
    }
}

/// What happens inside Raft; enough to check its safety from outside.
#[derive(Clone, Debug)]
pub enum RaftNote {
    /// A member has another role or term.
    Role {
        /// The member's Raft id.
        member: u64,
        /// Its term.
        term: u64,
        /// Its role.
        role: RaftRole,
        /// Whom it takes for the leader; 0 for nobody.
        leader: u64,
    },
    /// A member voted.
    Voted {
        /// The member.
        member: u64,
        /// In this term.
        term: u64,
        /// For this one.
        candidate: u64,
    },
    /// Entries were written into a member's log.
    Appended {
        /// The member.
        member: u64,
        /// `(index, term)` of the entries.
        entries: Arc<[(u64, u64)]>,
        /// Everything from this index on was cut off before, when it was there.
        truncated_from: Option<u64>,
    },
    /// A member's disk has everything up to here.
    Persisted {
        /// The member.
        member: u64,
        /// The index.
        index: u64,
        /// The term of the entry.
        term: u64,
    },
    /// A member knows that everything up to here is decided.
    Committed {
        /// The member.
        member: u64,
        /// The index.
        index: u64,
        /// The term of the entry.
        term: u64,
    },
    /// A member applied an entry.
    AppliedEntry {
        /// The member.
        member: u64,
        /// The index.
        index: u64,
        /// The term of the entry.
        term: u64,
    },
    /// A member took over a snapshot.
    Restored {
        /// The member.
        member: u64,
        /// The last index in it.
        index: u64,
        /// Its term.
        term: u64,
    },
}

/// The roles of Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RaftRole {
    /// Listens.
    Follower,
    /// Asks whether a vote would be worth while.
    PreCandidate,
    /// Asks for votes.
    Candidate,
    /// Decides the order.
    Leader,
}

/// A revision, as one member applied it.
#[derive(Clone, Debug)]
pub struct AppliedRevision {
    /// The member's Raft id.
    pub member: u64,
    /// The revision.
    pub revision: Revision,
    /// The keys that changed; no value means deleted.
    pub changes: Vec<(Key, Option<Value>)>,
}

/// One call, seen from the API server.
#[derive(Clone, Debug)]
pub struct CallNote {
    /// Who called.
    pub user: Str,
    /// `get`, `list`, `create`, …
    pub verb: &'static str,
    /// What kind.
    pub kind: Kind,
    /// Which part of the object: `eviction`, `status`; empty for the object itself.
    pub part: &'static str,
    /// Which object.
    pub key: ObjectKey,
    /// The event in which the call arrived.
    pub request: EventId,
    /// The version that it made; 0 when it made none.
    pub version: u64,
    /// How long it took inside the server.
    pub took: Span,
    /// The stages it went through, with the verdict of each: `authenticate`, `authorize`, …
    pub stages: Vec<(&'static str, Span)>,
    /// What admission plugins did with it, in their order; those that only looked are left out.
    pub admitted: Vec<PluginNote>,
    /// The object before and after: as it was sent, or as it was stored before a change, and as it is
    /// stored now. None where nothing was written.
    pub change: Option<Arc<(Object, Object)>>,
    /// Why it was refused, and what was said.
    pub refused: Option<(StatusReason, Str)>,
    /// What the server knows of a 401 or a 403 besides, and does not tell the caller.
    pub denial: Option<Arc<Denial>>,
}

/// Why somebody was not let in, or may not do something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Denial {
    /// Who called, as far as that is known.
    pub user: Str,
    /// 401 or 403.
    pub reason: StatusReason,
    /// Which object he wanted.
    pub object: (Kind, ObjectKey),
    /// What the server writes into its log.
    pub log: Str,
    /// Whether he showed a user name with a password. No API server looks at that since Kubernetes 1.19, so
    /// that he is nobody. Source: kubernetes/kubernetes:CHANGELOG/CHANGELOG-1.19.md (89069).
    pub by_password: bool,
    /// For a 403: who was asked, in turn, and what he said.
    pub asked: Vec<(&'static str, &'static str)>,
    /// For a 403: the rules that he has there, each behind the binding that gives it.
    pub rules: Vec<(Str, Str)>,
    /// For a 403: the smallest role that would be enough, as one would make it.
    pub enough: Str,
}

/// What one admission plugin did with a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PluginNote {
    /// Its name: `LimitRanger`.
    pub plugin: &'static str,
    /// The fields that it has set, with what they hold now, and what it has to say.
    pub did: Vec<Str>,
    /// What of that goes to the caller, or into the audit trail.
    pub notices: Vec<Notice>,
    /// Whether it refused the write.
    pub refused: bool,
}

/// What an admission plugin has against a write that it lets pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Notice {
    /// The caller is warned.
    Warning(Str),
    /// The audit trail gets an annotation with this key.
    Audit(&'static str, Str),
}

/// One decision of the scheduler.
#[derive(Clone, Debug)]
pub struct DecisionNote {
    /// The pod.
    pub pod: ObjectKey,
    /// The node, when one was found.
    pub node: Option<Str>,
    /// Nodes that were ruled out, with the plugin and its reason.
    pub filtered: Vec<(Str, &'static str, Str)>,
    /// Nodes that were weighed: plugin scores (already weighted) and their sum.
    pub scored: Vec<NodeScore>,
    /// The message of FailedScheduling, when there is one.
    pub message: Str,
}

/// What one node was worth.
#[derive(Clone, Debug)]
pub struct NodeScore {
    /// The node.
    pub node: Str,
    /// What each plugin gave, already weighted.
    pub plugins: Vec<(&'static str, i64)>,
    /// The sum.
    pub total: i64,
}

/// One request of a client to a Service.
#[derive(Clone, Debug)]
pub struct RequestNote {
    /// The client.
    pub client: Str,
    /// His number for it.
    pub number: u64,
    /// The Service.
    pub service: ObjectKey,
    /// The further Service on its way that let it down; none when that was `service`.
    pub beyond: Option<ObjectKey>,
    /// The pod that should have served it, when the rules named one.
    pub pod: Option<ObjectKey>,
    /// The machine whose rules were asked; none when there was no machine to ask.
    pub asked: Option<Slot>,
    /// The machine whose pod of DNS was asked for the name and did not answer.
    pub name_server: Option<Slot>,
    /// How long the client waited.
    pub took: Span,
    /// Why it was lost; none when it was served.
    pub lost: Option<RequestLost>,
    /// The way that an ingress controller showed to it.
    pub led: Option<Box<Led>>,
    /// The network policy that dropped its packets.
    pub barred: Option<Box<Barred>>,
    /// Whether `pod` keeps what the request brought: the last one of an order's way does.
    pub keeps: bool,
}

impl RequestNote {
    /// The Service that did not answer, or the one that was called.
    #[must_use]
    pub fn told_of(&self) -> &ObjectKey {
        self.beyond.as_ref().unwrap_or(&self.service)
    }
}

/// Why a request was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RequestLost {
    /// The node's rules have no endpoint for the Service (or do not know it).
    NoEndpoint,
    /// Nobody listens at the address: the pod is gone, its node is up.
    Refused,
    /// No answer in time: the node is down, cut off, or the pod too slow.
    TimedOut,
    /// The client stands outside, and the Service has no door there.
    Closed,
    /// No cloud has given the Service an address outside yet.
    Pending,
    /// There is no such name in the cluster's DNS (NXDOMAIN).
    NoName,
    /// The name leads out of the cluster, where nobody is simulated.
    Leaves,
    /// An ingress controller has no rule for the host and the path (404).
    NoRule,
    /// An ingress controller has a rule, and nobody is ready behind it (503).
    Unavailable,
    /// A rule of the Gateway API leads to something that is not there, or that it may not lead to (500).
    BadBackend,
    /// The name was not resolved: no pod of the cluster's DNS is ready, or the one that was asked is silent.
    NoDns,
}
