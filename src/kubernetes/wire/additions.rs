//! Additions: the objects and Events that a component creates now, but did not create in release 0.3.0.
//!
//! An API server generates the name suffixes and UIDs of new objects from one random stream, so creating one
//! more object would change the name of every later pod. Stored sessions, journals and exams refer to pods by
//! name. Additions therefore use a second random stream.
//!
//! | Addition | What marks it |
//! |---|---|
//! | An Event with a new reason | The Event recorder, because [`REASONS`] lacks it |
//! | An object of a kind that no component created | The API client, because [`KINDS`] lacks it |
//! | Another Event with one of [`REASONS`] | You, with `added` on `EventDetails` or `PendingEvent` |
//! | Another object of one of [`KINDS`] | You, with [`mark`] |
//!
//! Names also depend on the order of nearly simultaneous creations, and therefore on the random latency of
//! every earlier message. For this reason, an added Event bypasses the client's connection, is queued in the
//! API server until etcd is idle, and is then written without latency. Other additions, and the reactions to
//! them, have normal latency. `tests/scenarios/determinism.rs` detects renamed pods in the built-in
//! scenarios.
//!
//! Invariant: the two lists describe release 0.3.0 and never change.

use crate::kernel::EventId;
use prova_api::{Kind, Object, ObjectMeta, Uid};

use super::api::{ApiRequest, CallId};

/// The ID of every request that writes an added Event.
pub const EVENT_CALL_ID: CallId = u64::MAX - 1;

/// The maximum number of added Events queued in a client or an API server. Further Events are dropped.
pub const WAITING_EVENTS_MAX: usize = 1_000;

/// An added Event that has not been written to etcd yet. The component that recorded it gets no response.
#[derive(Clone, Debug)]
pub struct AddedEvent {
    /// Creates the Event, or patches it if it is repeated.
    pub request: ApiRequest,
    /// The Event to create if the patch finds no existing one. It is marked as an addition.
    pub object: Object,
    /// The simulator event that caused it to be recorded.
    pub cause: EventId,
}

/// The special UID that marks an addition in a create request. The API server replaces it, like any requested
/// UID.
const MARK: Uid = Uid::new(u64::MAX);

/// The kinds of objects that components created in release 0.3.0.
#[rustfmt::skip]
pub const KINDS: &[Kind] = &[
    Kind::Event, Kind::Pod, Kind::CertificateSigningRequest, Kind::ConfigMap, Kind::ControllerRevision,
    Kind::EndpointSlice, Kind::Job, Kind::Lease, Kind::Node, Kind::PersistentVolume,
    Kind::PersistentVolumeClaim, Kind::ReplicaSet, Kind::ResourceClaim, Kind::ResourceSlice,
    Kind::ServiceAccount, Kind::StatefulSet, Kind::VolumeAttachment,
];

/// The sorted reasons of the Events that components recorded in release 0.3.0. The kubelet also recorded
/// `OutOfRESOURCE`.
#[rustfmt::skip]
pub const REASONS: &[&str] = &[
    "AmbiguousSelector", "BackOff", "BackoffLimitExceeded", "CalculateExpectedPodCountFailed", "ClaimLost",
    "ClaimMisbound", "ClusterUnhealthy", "Completed", "Created", "DeadlineExceeded", "DeleteUnregistered",
    "DeletedLoadBalancer", "DeletingLoadBalancer", "DeletingNode", "DeviceTaintManagerEviction",
    "EnsuredLoadBalancer", "EnsuringLoadBalancer", "ErrImageNeverPull", "Evicted", "EvictionThresholdMet",
    "ExternalProvisioning", "Failed", "FailedAttachVolume", "FailedBinding", "FailedComputeMetricsReplicas",
    "FailedCreate", "FailedDaemonPod", "FailedDelete", "FailedGetContainerResourceMetric",
    "FailedGetExternalMetric", "FailedGetObjectMetric", "FailedGetPodsMetric", "FailedGetResourceMetric",
    "FailedGetScale", "FailedIndexes", "FailedMount", "FailedPostStartHook", "FailedPreStopHook",
    "FailedRescale", "FailedResourceClaimCreation", "FailedScheduling", "FailedToUpdateEndpointSlices",
    "FailedUpdate", "InspectFailed", "InvalidMetricSourceType", "InvalidSchedule", "JobAlreadyActive",
    "Killing", "MaxFailedIndexesExceeded", "MissSchedule", "MissingJob", "MultiplePodDisruptionBudgets",
    "NetworkNotReady", "NoPods", "NodeAffinity", "NodeHasDiskPressure", "NodeHasInsufficientMemory",
    "NodeHasInsufficientPID", "NodeHasNoDiskPressure", "NodeHasSufficientMemory", "NodeHasSufficientPID",
    "NodeNotReady", "NodePorts", "NodeReady", "NodeShutdown", "NotTriggerScaleUp",
    "OwnerRefInvalidNamespace", "PodFailurePolicy", "PodOSNotSupported", "Preempted", "Provisioning",
    "ProvisioningFailed", "ProvisioningSucceeded", "Pulled", "Pulling", "RegisteredNode", "RemovingNode",
    "ReplicaSetCreateError", "ResizeCompleted", "ResizeDeferred", "ResizeError", "ResizeInfeasible",
    "ResizeStarted", "Resizing", "Resumed", "SandboxChanged", "SawCompletedJob", "ScaleDown",
    "ScaleDownEmpty", "ScaleDownFailed", "ScaleUpFailed", "ScaleUpTimedOut", "ScaledUpGroup",
    "ScalingReplicaSet", "Scheduled", "SelectingAll", "SelectorRequired", "Started", "Starting",
    "SucceededDaemonPod", "SuccessfulAttachVolume", "SuccessfulCreate", "SuccessfulDelete",
    "SuccessfulRescale", "SuccessfulUpdate", "Suspended", "Sync", "SysctlForbidden", "TaintManagerEviction",
    "TaintToleration", "TooManyMissedTimes", "TooManySucceededPods", "TopologyAwareHintsDisabled",
    "TopologyAwareHintsEnabled", "TriggeredScaleUp", "UnexpectedJob", "Unhealthy", "UnmanagedPods",
    "UnparseableSchedule", "VolumeFailedDelete", "VolumeFailedRecycle", "VolumeMismatch",
    "VolumeResizeSuccessful", "WaitForFirstConsumer", "WaitForPodScheduled",
];

/// Whether every Event with this reason is an addition.
pub fn is_new_reason(reason: &str) -> bool {
    REASONS.binary_search(&reason).is_err() && !reason.starts_with("OutOf")
}

/// Marks an object that is about to be created as an addition.
pub const fn mark(meta: &mut ObjectMeta) {
    meta.uid = MARK;
}

/// Whether a create request is for an addition.
pub fn is_marked(meta: &ObjectMeta) -> bool {
    meta.uid == MARK
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_of_release_0_3_0_do_not_grow() {
        assert!(REASONS.is_sorted());
        assert_eq!((KINDS.len(), REASONS.len()), (17, 125), "see the header of this file");
        assert!(is_new_reason("LeaderElection") && !is_new_reason("OutOfexample.com/gpu"));
    }
}
