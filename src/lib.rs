//! Prova simulates a Kubernetes cluster on a single virtual clock.
//!
//! Nodes, pods, the scheduler, the controllers, the API servers and an etcd on Raft are actors of one
//! deterministic discrete-event engine. A run is a value: it can be replayed bit for bit, cloned,
//! stepped, judged and explained.
//!
//! [`scenario::load`] reads scenarios and manifests into a plan, [`lab::Run`] runs it, and [`lab::Verdict`] says
//! whether it passed:
//!
//! ```
//! use std::sync::Arc;
//!
//! use prova::lab::{Run, RunOptions};
//! use prova::scenario::source::InMemorySources;
//! use prova::scenario::{Overrides, load};
//!
//! let text = r#"(title: "etcd", until: "10s", expect: [eventually(that: leader(etcd))])"#;
//! let loaded = load(&["s.ron"], &Overrides::default(), &InMemorySources::new().with("s.ron", text));
//! let plan = Arc::new(loaded.value.expect("a valid scenario"));
//! assert!(Run::new(plan, RunOptions::default()).expect("a checked plan").finish().passed());
//! ```
//!
//! `book/manual/library.md` has an example for each entry point. The names that the manual shows are stable, and
//! other names, fields and variants may change in any release. Without the feature `terminal` the library needs no
//! terminal, files or threads.

#![warn(missing_docs)]

pub mod scenario {
    //! Reads and checks scenarios and manifests.
    //!
    //! [`load`] returns a [`Plan`], or every error as a [`Diagnostic`], which [`render_diagnostic`] formats. It opens
    //! no file, and reads through [`source::Sources`].

    pub use prova_scenario::diagnostic::{Diagnostic, Severity};
    pub use prova_scenario::load::{LoadOutcome, Overrides, load};
    pub use prova_scenario::parse_action;
    pub use prova_scenario::plan::Plan;
    pub use prova_scenario::render_diagnostics::render_diagnostic;
    pub use prova_simulation_texts::Lang;
    pub use prova_simulation_texts::diagnostics::CodeText;

    pub mod source {
        //! The texts that [`load`](super::load) reads.

        pub use prova_scenario::source::{
            InMemorySources, ReadError, SourceFiles, SourceLocation, Sources,
        };
    }
}

pub mod lab {
    //! Runs a plan, and judges the run.
    //!
    //! | To | Use |
    //! |---|---|
    //! | run or step one simulation | [`Run`] |
    //! | read the result | [`RunReport`] and its [`Verdict`] |
    //! | go back in time, or fork with one change | [`Timeline`] |
    //! | run many seeds | [`sweep`] |

    pub use prova_cluster::BuildError;
    pub use prova_runner::{
        Assumption, ExpectationFailure, ExpectationOutcome, ForkChange, LeaderStability,
        ObservedRequests, ObservedValue, ReplicaCount, Run, RunOptions, RunReport, Sample,
        SweepMeasure, SweepResult, Timeline, Untested, UserAction, Verdict, VerdictCause,
        VerdictReason, VerdictStatus, find_measure_by_name, sweep,
    };
}

pub mod observe {
    //! The objects and metrics of a run.
    //!
    //! [`Run::seen`](crate::lab::Run::seen) returns the [`Observation`]. Its `model` has the objects that etcd has
    //! committed.

    pub use prova_observe::{
        CommittedState, InvariantViolation, Metrics, Observation, PropertyViolation, RequestCounts,
        Situation,
    };
}

pub mod api {
    //! The Kubernetes types, limited to the fields that Prova simulates.
    //!
    //! Each kind is a struct that implements [`Resource`]. An [`Object`] holds any of them, and a kind without a
    //! struct of its own as [`Unstructured`].

    pub use prova_api::cron_job::{CronJobSpec, CronJobStatus};
    pub use prova_api::daemon_set::{DaemonSetSpec, DaemonSetStatus};
    pub use prova_api::deployment::{
        DeploymentSpec, DeploymentStatus, ReplicaSetSpec, ReplicaSetStatus,
    };
    pub use prova_api::horizontal_pod_autoscaler::{
        HorizontalPodAutoscalerSpec, HorizontalPodAutoscalerStatus,
    };
    pub use prova_api::job::{JobSpec, JobStatus};
    pub use prova_api::limit_range::LimitRangeSpec;
    pub use prova_api::node::{NodeSpec, NodeStatus};
    pub use prova_api::persistent_volume::{PersistentVolumeSpec, PersistentVolumeStatus};
    pub use prova_api::persistent_volume_claim::{
        PersistentVolumeClaimSpec, PersistentVolumeClaimStatus,
    };
    pub use prova_api::pod_disruption_budget::{
        PodDisruptionBudgetSpec, PodDisruptionBudgetStatus,
    };
    pub use prova_api::pod_status::{ContainerState, ContainerStatus};
    pub use prova_api::replication_controller::ReplicationControllerSpec;
    pub use prova_api::resource_quota::{ResourceQuotaSpec, ResourceQuotaStatus};
    pub use prova_api::service::{ServiceSpec, ServiceType};
    pub use prova_api::small_core_kinds::{LeaseSpec, NamespaceSpec, NamespaceStatus};
    pub use prova_api::stateful_set::{StatefulSetSpec, StatefulSetStatus};
    pub use prova_api::volume_attachment::{
        CSINodeSpec, VolumeAttachmentSpec, VolumeAttachmentStatus,
    };
    pub use prova_api::{
        CSINode, Condition, ConditionStatus, Conditions, ConfigMap, Container, ControllerRevision,
        CronJob, DaemonSet, Deployment, DeviceTaintRule, EndpointSlice, Event, EventType,
        HorizontalPodAutoscaler, IntOrString, Job, Kind, LabelSelector, Labels, Lease, LimitRange,
        Namespace, Node, Object, ObjectKey, ObjectMeta, ObjectReference, OwnerReference,
        PersistentVolume, PersistentVolumeClaim, Pod, PodDisruptionBudget, PodPhase, PodSpec,
        PodStatus, PodTemplateSpec, PriorityClass, Quantity, ReplicaSet, ReplicationController,
        Resource, ResourceList, ResourceQuota, Secret, Service, ServiceAccount, StatefulSet,
        StorageClass, Str, Taint, TaintEffect, Time, Toleration, Uid, Unstructured,
        VolumeAttachment,
    };
}

pub mod kernel {
    //! The discrete-event engine on its own. It knows nothing of Kubernetes.
    //!
    //! Implement [`World`] for your actors and [`Message`] for what they send, and run them with [`Sim`]. An actor
    //! sends messages and sets timers through [`Cx`]. A clone of a [`Sim`] is a checkpoint, and the same seed gives the
    //! same run.

    pub use prova_kernel::{
        ActorId, ActorState, Cx, Digest, DropReason, DurationDistribution, Event, EventId,
        KernelNote, LinkFaultId, LinkSpec, Links, Livelock, Message, NoopObserver, NoteDetailLevel,
        NoteRecord, Observer, OrderedMap, OrderedSet, ParseSpanError, Purpose, Sim, SimTime,
        SiteId, Slot, Span, StartReason, Stream, Timer, TimerToken, World,
    };
}

pub mod raft {
    //! The Raft consensus algorithm on its own, as a state machine without a clock, disk or network.
    //!
    //! Ticks, messages and proposals go into a [`Node`], and its [`Ready`] says what to write, send and apply. The rules
    //! are those of etcd-io/raft. `book/manual/raft.md` lists the differences.

    pub use prova_raft::{
        Bug, ConfChange, ConfChangeTransition, Config, Data, ElectionTimerResetPolicy, Entries,
        Entry, HardState, Index, MembershipChange, Message, MessageBody, Node, NodeId,
        NodeStateChange, Options, Payload, Position, Progress, ProgressState, ProposalDropped,
        ProposalOutcome, ReadConfirmationMode, ReadContext, ReadState, Ready, Role, Snapshot,
        Storage, Term, VoteKind, VoterSet, Write, WriteNumber,
    };
}
