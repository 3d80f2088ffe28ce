//! Notes for the observers: facts that components report about themselves, with no effect on the
//! simulation.

use std::sync::Arc;

use crate::kernel::{EventId, KernelNote, Slot, Span};
use prova_api::{Kind, Object, ObjectKey, Str};

use super::api::StatusReason;
use super::audit_event::AuditEvent;
use super::cloud_provider_messages::MachineNote;
use super::decision_reasons::{NodeRejection, ReasonNote, RejectionCause};
use super::etcd::{Key, Revision, Value};
use super::etcd_restore_losses::EtcdRestoreReport;
use super::ingress_routing_table::MatchedRoute;
use super::manual_deployment_messages::ManualActionNote;
use super::network_policy_table::PolicyDenial;
use super::recorded_command::RecordedCommand;
use super::request_failure::RequestFailure;
use super::request_hop::ConnectionHop;

pub use crate::raft::{ElectionVictory, VoteDecision, VoteKind, VoteRefusal};

/// An event that a component reports to the simulation's observers.
#[derive(Clone, Debug)]
pub enum Note {
    /// An event from the simulation kernel, such as a lost message, a crash or a pause.
    Kernel(KernelNote),
    /// A Raft event reported by an etcd member.
    Raft(RaftNote),
    /// An etcd member applied a revision. Every member reports it; only the first report counts.
    Applied(Arc<AppliedRevision>),
    /// An etcd load client sent a request or received a response.
    EtcdClient(Box<super::etcd_load_messages::ClientHistoryEvent>),
    /// An API server responded to a request.
    Call(Box<CallNote>),
    /// The scheduler made a scheduling decision for a pod.
    Decision(Box<SchedulingDecisionNote>),
    /// A component gave the reason for a decision.
    Reason(Arc<ReasonNote>),
    /// A component won or lost its leader-election Lease.
    Leading {
        /// The Lease: `kube-scheduler`, `kube-controller-manager`.
        lease: Str,
        identity: Str,
        leads: bool,
    },
    /// A program in a pod reported a step of its warm-up or of its leader election.
    Program(Arc<super::program_notes::ProgramNote>),
    /// A node's rules for a Service were written.
    Rules {
        node: Str,
        service: ObjectKey,
        /// The number of ready endpoints in the updated rules.
        endpoints: usize,
    },
    /// A running pod's volume was refreshed because its source changed.
    Files {
        pod: ObjectKey,
        volume: Str,
        /// The ConfigMap or Secret.
        source: (Kind, ObjectKey),
    },
    /// A program wrote a file.
    Wrote {
        pod: ObjectKey,
        container: Str,
        /// The path inside the container.
        path: Str,
        text: Str,
    },
    /// A container cannot reach a Service that it needs.
    Waits {
        pod: ObjectKey,
        container: Str,
        service: ObjectKey,
        /// The NetworkPolicy that blocks the connection, if any.
        barred: Option<Box<PolicyDenial>>,
    },
    /// A machine routed a client's connection.
    Hop(Arc<ConnectionHop>),
    /// A client's request to a Service ended.
    Request(Box<RequestNote>),
    /// A user's command or request started or finished.
    Kubectl {
        command: Arc<RecordedCommand>,
        /// `None` until the command finishes.
        outcome: Option<Result<Str, Str>>,
    },
    /// An API server rejected a request with 401 or 403. Reported only once for a component that retries.
    Denied(Arc<AuthFailureDetails>),
    /// An API server returned a warning for a user's write, which kubectl prints.
    Warned(Str),
    /// An API server recorded an audit event.
    Audited(Arc<AuditEvent>),
    /// A manual action in a deployment without Kubernetes.
    Hand(Box<ManualActionNote>),
    /// The cloud provider provisioned or removed a machine.
    Machine(Box<MachineNote>),
    /// A PodDisruptionBudget blocked an eviction during a drain. Reported once per reason.
    EvictionRefused {
        pod: ObjectKey,
        /// The API server's message about the budget.
        why: Str,
    },
    /// The scenario injected or cleared a fault.
    Fault {
        kind: super::FaultKind,
        effect: FaultEffect,
        target: Arc<super::FaultSubject>,
        actors: Arc<[Slot]>,
        machines: Arc<[Str]>,
        pods: Arc<[ObjectKey]>,
    },
    /// A component reported what a fault or a command did.
    Step(super::step_reports::StepReport),
    /// etcd was restored to an earlier state.
    Restored(Arc<EtcdRestoreReport>),
    /// A named point in time.
    Bookmark(Str),
    /// Attributes the current event to an earlier one, so that queued or delayed work is traced to its real
    /// cause instead of the timer.
    Because(EventId),
}

/// The effect of an injected fault on its targets, used to explain its consequences.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultEffect {
    /// The targets stop responding properly: crashed, paused, hanging or not ready.
    Silences,
    /// The targets are partitioned from the network.
    Cuts,
    /// The targets are degraded in some other way.
    Harms,
    /// The targets recover.
    Mends,
    /// The network recovers.
    Heals,
    /// A change that is not a fault.
    Changes,
    /// A command failed.
    Fails,
}

impl From<KernelNote> for Note {
    fn from(note: KernelNote) -> Note {
        Note::Kernel(note)
    }
}

/// A Raft event. These are enough to check Raft's safety properties externally.
#[derive(Clone, Debug)]
pub enum RaftNote {
    /// A member's role or term changed.
    Role {
        /// The member's Raft id.
        member: u64,
        term: u64,
        role: RaftRole,
        /// The leader known to the member; 0 if there is none.
        leader: u64,
    },
    Voted {
        member: u64,
        term: u64,
        candidate: u64,
    },
    /// A member granted or refused a vote or pre-vote.
    VoteDecided(Box<VoteDecision>),
    /// A member won an election with these votes.
    Elected(Box<ElectionVictory>),
    /// Entries were written into a member's log.
    Appended {
        member: u64,
        /// `(index, term)` of the entries.
        entries: Arc<[(u64, u64)]>,
        /// The index from which existing entries were truncated first, if any.
        truncated_from: Option<u64>,
    },
    /// A member persisted its log up to `index`.
    Persisted {
        member: u64,
        index: u64,
        term: u64,
    },
    /// A member's commit index advanced.
    Committed {
        member: u64,
        index: u64,
        term: u64,
    },
    AppliedEntry {
        member: u64,
        index: u64,
        term: u64,
    },
    /// A member installed a snapshot.
    Restored {
        member: u64,
        /// The last index included in the snapshot.
        index: u64,
        term: u64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RaftRole {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// The changes of one revision, as applied by an etcd member.
#[derive(Clone, Debug)]
pub struct AppliedRevision {
    /// The member's Raft id.
    pub member: u64,
    pub revision: Revision,
    /// The keys that changed; no value means deleted.
    pub changes: Vec<(Key, Option<Value>)>,
}

/// The API server's record of one request.
#[derive(Clone, Debug)]
pub struct CallNote {
    pub user: Str,
    /// `get`, `list`, `create`, …
    pub verb: &'static str,
    pub kind: Kind,
    /// The subresource, such as `eviction` or `status`; empty for the object itself.
    pub part: &'static str,
    pub key: ObjectKey,
    /// The ID of the simulation event that delivered the request.
    pub request: EventId,
    /// The resulting resource version; 0 if nothing was written.
    pub version: u64,
    /// The processing time in the server.
    pub took: Span,
    /// The stages that the request passed, with their timings: `authenticate`, `authorize`, …
    pub stages: Vec<(&'static str, Span)>,
    /// The actions of the admission plugins, in order. Plugins that did nothing are omitted.
    pub admitted: Vec<AdmissionPluginResult>,
    /// The submitted or previously stored object, and the newly stored one. `None` if nothing was written.
    pub change: Option<Arc<(Object, Object)>>,
    /// The reason and message, if the request was rejected.
    pub refused: Option<(StatusReason, Str)>,
    /// Details of a 401 or 403 that are not returned to the caller.
    pub denial: Option<Arc<AuthFailureDetails>>,
}

/// The details of an authentication or authorization failure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthFailureDetails {
    /// The user, if known.
    pub user: Str,
    /// 401 or 403.
    pub reason: StatusReason,
    pub object: (Kind, ObjectKey),
    /// The server's log message.
    pub log: Str,
    /// Whether the caller used basic auth, which the API server ignores since Kubernetes 1.19. Source:
    /// kubernetes/kubernetes:CHANGELOG/CHANGELOG-1.19.md (89069).
    pub by_password: bool,
    /// For a 403: each authorizer consulted, with its decision.
    pub asked: Vec<(&'static str, &'static str)>,
    /// The RBAC rules that apply to the user, as (binding, rule) pairs. Set for 403 responses.
    pub rules: Vec<(Str, Str)>,
    /// The command that creates a role with the minimum permissions needed for the request. Set for 403
    /// responses.
    pub enough: Str,
    /// The options that specify the missing permission in the suggested command, `enough`.
    pub needed: Str,
}

/// The effect of one admission plugin on a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AdmissionPluginResult {
    pub plugin: &'static str,
    /// The fields that the plugin set, with their new values, and its messages.
    pub did: Vec<Str>,
    /// The warnings and audit annotations.
    pub notices: Vec<AdmissionNotice>,
    pub refused: bool,
}

/// A warning or audit annotation for an admitted write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AdmissionNotice {
    Warning(Str),
    /// An audit annotation's key and value.
    Audit(&'static str, Str),
}

/// One decision of the scheduler.
#[derive(Clone, Debug)]
pub struct SchedulingDecisionNote {
    pub pod: ObjectKey,
    /// The selected node, if any.
    pub node: Option<Str>,
    /// Nodes that were ruled out, with the plugin and its reason. If a node was selected, this and `scored` are
    /// empty unless causes are recorded.
    pub filtered: Vec<(Str, &'static str, Str)>,
    /// The scored nodes, with weighted plugin scores and totals.
    pub scored: Vec<NodeScore>,
    /// The message of FailedScheduling, when there is one.
    pub message: Str,
    /// If no node fits, the rule behind each entry of `filtered`.
    pub rejections: Vec<NodeRejection>,
    /// The rule and the message of a plugin that rejected the pod before any node was filtered.
    pub pre_filter: Option<(RejectionCause, Str)>,
    /// The pods to preempt. `None` if the scheduler did not search for any.
    pub victims: Option<Vec<ObjectKey>>,
}

#[derive(Clone, Debug)]
pub struct NodeScore {
    pub node: Str,
    /// The weighted score from each plugin.
    pub plugins: Vec<(&'static str, i64)>,
    pub total: i64,
}

/// One request of a client to a Service.
#[derive(Clone, Debug)]
pub struct RequestNote {
    pub client: Str,
    /// The client's request ID.
    pub number: u64,
    pub service: ObjectKey,
    /// The downstream Service that failed; `None` if `service` itself failed.
    pub beyond: Option<ObjectKey>,
    /// The pod that the rules selected, if any.
    pub pod: Option<ObjectKey>,
    /// The machine that routed the request, if any.
    pub asked: Option<Slot>,
    /// The machine whose DNS pod did not answer the lookup.
    pub name_server: Option<Slot>,
    /// How long the client waited.
    pub took: Span,
    /// The failure reason; `None` on success.
    pub lost: Option<RequestLossReason>,
    /// Why the pod refused the connection or answered with an error status.
    pub failure: Option<Arc<RequestFailure>>,
    /// The route that an ingress controller matched.
    pub led: Option<Box<MatchedRoute>>,
    /// The NetworkPolicy that dropped the request's packets, if any.
    pub barred: Option<Box<PolicyDenial>>,
    /// Whether `pod` stores the request's data, as the last pod in an order's call chain does.
    pub keeps: bool,
}

impl RequestNote {
    /// The Service that failed, or else the one that was called.
    pub fn told_of(&self) -> &ObjectKey {
        self.beyond.as_ref().unwrap_or(&self.service)
    }
}

/// Why a request was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RequestLossReason {
    /// The node's proxy rules do not include the Service, or have no endpoints for it.
    NoEndpoint,
    /// Connection refused: the pod is gone but its node is up.
    Refused,
    /// The request timed out because the node is down or partitioned, or the pod is too slow.
    TimedOut,
    /// The client is external and the Service is not exposed.
    Closed,
    /// The Service has no external address yet.
    Pending,
    /// There is no such name in the cluster's DNS (NXDOMAIN).
    NoName,
    /// The name resolves to a host outside the cluster, which is not simulated.
    Leaves,
    /// An ingress controller has no rule for the host and the path (404).
    NoRule,
    /// An ingress rule matched, but its backend has no ready endpoints (503).
    Unavailable,
    /// A Gateway API rule references a backend that is missing or not permitted (500).
    BadBackend,
    /// DNS resolution failed: no DNS pod is ready, or the queried one did not respond.
    NoDns,
    /// The pod's server answered with this status, which is 400 or more.
    ErrorStatus(u16),
}
