//! Space-separated lists of names that are valid in Kubernetes even if they never occur in a run.

use crate::api::Kind;

/// Source: kubernetes/kubectl:pkg/cmd/auth/cani.go.
pub(super) const RESOURCE_VERBS: &str = "get list watch create update patch delete deletecollection use bind \
    impersonate approve sign escalate attest *";
pub(super) const URL_VERBS: &str = "get put post head options delete patch *";
pub(super) const AUDITED_VERBS: &str = "get list watch create update patch delete deletecollection";

pub(super) const TAINTS: &str = "node.kubernetes.io/not-ready node.kubernetes.io/unreachable \
    node.kubernetes.io/unschedulable node.kubernetes.io/memory-pressure node.kubernetes.io/disk-pressure \
    node.kubernetes.io/pid-pressure node.kubernetes.io/network-unavailable node.kubernetes.io/out-of-service \
    node-role.kubernetes.io/control-plane ToBeDeletedByClusterAutoscaler DeletionCandidateOfClusterAutoscaler";

/// The reasons of Events that are emitted for pods and never for their workloads.
pub(super) const POD_EVENT_REASONS: &str = "BackOff Created Evicted Failed FailedAttachVolume FailedMount \
    FailedScheduling Killing Preempted Pulled Pulling Scheduled Started TaintManagerEviction Unhealthy";

/// Pairs of object kinds and the Event reasons that are emitted for them. If a reason appears in this table,
/// every kind that it can be emitted for is listed.
const EVENT_SUBJECTS: [(&str, &str); 16] = [
    ("Pod", POD_EVENT_REASONS),
    (
        "Pod",
        "DeadlineExceeded DeviceTaintManagerEviction ErrImageNeverPull FailedBinding \
         FailedPostStartHook FailedPreStopHook FailedResourceClaimCreation InspectFailed \
         MultiplePodDisruptionBudgets NetworkNotReady NodeAffinity NodeNotReady NodePorts NotTriggerScaleUp \
         OutOfcpu OutOfmemory OutOfpods PodOSNotSupported ResizeCompleted ResizeDeferred ResizeError \
         ResizeInfeasible ResizeStarted SandboxChanged SuccessfulAttachVolume SysctlForbidden \
         TaintToleration TriggeredScaleUp",
    ),
    (
        "Node",
        "DeletingNode EvictionThresholdMet NodeAllocatableEnforced NodeHasDiskPressure \
         NodeHasInsufficientMemory NodeHasInsufficientPID NodeHasNoDiskPressure NodeHasSufficientMemory \
         NodeHasSufficientPID NodeNotReady NodeNotSchedulable NodeReady NodeSchedulable Rebooted \
         RegisteredNode RemovingNode Starting",
    ),
    ("Node Pod ConfigMap", "ScaleDown ScaleDownEmpty ScaleDownFailed"),
    ("Deployment", "ReplicaSetCreateError ScalingReplicaSet SelectingAll"),
    (
        "ReplicaSet ReplicationController StatefulSet DaemonSet Job CronJob",
        "FailedCreate FailedDelete SuccessfulCreate SuccessfulDelete",
    ),
    ("StatefulSet", "FailedUpdate SuccessfulUpdate"),
    ("DaemonSet", "FailedDaemonPod SelectingAll SucceededDaemonPod"),
    (
        "Job",
        "BackoffLimitExceeded Completed DeadlineExceeded FailedIndexes MaxFailedIndexesExceeded \
         PodFailurePolicy Resumed Suspended TooManySucceededPods",
    ),
    (
        "CronJob",
        "InvalidSchedule JobAlreadyActive MissSchedule MissingJob SawCompletedJob TooManyMissedTimes \
         UnexpectedJob UnparseableSchedule",
    ),
    (
        "HorizontalPodAutoscaler",
        "AmbiguousSelector FailedComputeMetricsReplicas FailedGetContainerResourceMetric \
         FailedGetExternalMetric FailedGetObjectMetric FailedGetPodsMetric FailedGetResourceMetric \
         FailedGetScale FailedRescale InvalidMetricSourceType SuccessfulRescale",
    ),
    ("PodDisruptionBudget", "CalculateExpectedPodCountFailed NoPods UnmanagedPods"),
    (
        "Service",
        "DeletedLoadBalancer DeletingLoadBalancer EnsuredLoadBalancer EnsuringLoadBalancer \
         FailedToUpdateEndpointSlices TopologyAwareHintsDisabled TopologyAwareHintsEnabled",
    ),
    (
        "PersistentVolumeClaim",
        "ClaimLost ClaimMisbound ExternalProvisioning FailedBinding Provisioning ProvisioningFailed \
         ProvisioningSucceeded Resizing VolumeMismatch VolumeResizeSuccessful WaitForFirstConsumer \
         WaitForPodScheduled",
    ),
    ("PersistentVolume", "VolumeFailedDelete VolumeMismatch"),
    ("Lease", "LeaderElection"),
];

/// The Event reasons that a real cluster also emits at startup. The simulator emits them only after startup.
pub(super) const STARTUP_EVENT_REASONS: [&str; 2] = ["LeaderElection", "NodeAllocatableEnforced"];

/// The kinds of object for which Events with this reason are emitted. Empty if they are not known.
pub(super) fn event_subjects(reason: &str) -> Vec<&'static str> {
    let rows = EVENT_SUBJECTS
        .iter()
        .filter(|(_, reasons)| reasons.split(' ').any(|other| other == reason));
    rows.flat_map(|(kinds, _)| kinds.split(' ')).collect()
}

/// Statuses that `kubectl get pods` prints, and the reason of the Event that comes with each.
pub(super) const EVENTS_OF_STATUSES: [(&str, &str); 6] = [
    ("CrashLoopBackOff", "BackOff"),
    ("CreateContainerConfigError", "Failed"),
    ("ErrImagePull", "Failed"),
    ("ImagePullBackOff", "BackOff"),
    ("Pending", "FailedScheduling"),
    ("Terminating", "Killing"),
];

/// The condition types and reasons of each kind, by its name.
const CONDITIONS: [(&str, &str, &str); 13] = [
    (
        "Pod",
        "Ready ContainersReady Initialized PodScheduled PodReadyToStartContainers DisruptionTarget \
         PodResizePending PodResizeInProgress",
        "ContainersNotInitialized ContainersNotReady Deferred DeletionByDeviceTaintManager DeletionByPodGC \
         DeletionByTaintManager Error EvictionByEvictionAPI Infeasible NodeNotReady PodCompleted PodFailed \
         PreemptionByScheduler ReadinessGatesNotReady SchedulerError SchedulingGated TerminationByKubelet \
         Unschedulable",
    ),
    (
        "Node",
        "Ready MemoryPressure DiskPressure PIDPressure NetworkUnavailable",
        "KubeletHasDiskPressure KubeletHasInsufficientMemory KubeletHasInsufficientPID KubeletNotReady \
         NodeStatusNeverUpdated NodeStatusUnknown",
    ),
    (
        "Deployment",
        "Available Progressing ReplicaFailure",
        "DeploymentPaused DeploymentResumed FailedCreate FailedDelete FoundNewReplicaSet \
         MinimumReplicasAvailable MinimumReplicasUnavailable NewReplicaSetAvailable NewReplicaSetCreated \
         ProgressDeadlineExceeded ReplicaSetCreateError ReplicaSetUpdated",
    ),
    ("ReplicaSet", "ReplicaFailure", "FailedCreate FailedDelete"),
    ("ReplicationController", "ReplicaFailure", "FailedCreate FailedDelete"),
    (
        "Job",
        "Complete Failed FailureTarget SuccessCriteriaMet Suspended",
        "BackoffLimitExceeded CompletionsReached DeadlineExceeded FailedIndexes JobResumed JobSuspended \
         MaxFailedIndexesExceeded PodFailurePolicy SuccessPolicy",
    ),
    (
        "HorizontalPodAutoscaler",
        "AbleToScale ScalingActive ScalingLimited ScaledToZero",
        "AmbiguousSelector DesiredWithinRange FailedGetContainerResourceMetric FailedGetExternalMetric \
         FailedGetObjectMetric FailedGetPodsMetric FailedGetResourceMetric FailedGetScale FailedUpdateScale \
         InvalidMetricSourceType NotScaledToZero ReadyForNewScale ScaleDownLimit ScaleDownStabilized \
         ScaleUpLimit ScaleUpStabilized ScaledToZero ScalingDisabled SucceededGetScale SucceededRescale \
         TooFewReplicas TooManyReplicas ValidMetricFound",
    ),
    ("PodDisruptionBudget", "DisruptionAllowed", "InsufficientPods SufficientPods SyncFailed"),
    ("PersistentVolumeClaim", "Resizing FileSystemResizePending", ""),
    (
        "Namespace",
        "NamespaceContentRemaining NamespaceDeletionContentFailure NamespaceDeletionDiscoveryFailure \
         NamespaceDeletionGroupVersionParsingFailure NamespaceFinalizersRemaining",
        "ContentDeleted ContentHasNoFinalizers ContentRemoved DiscoveryFailed ParsedGroupVersions \
         ResourcesDiscovered SomeFinalizersRemain SomeResourcesRemain",
    ),
    ("CertificateSigningRequest", "Approved Denied Failed", "AutoApproved"),
    (
        "APIService",
        "Available",
        "EndpointsNotFound MissingEndpoints Passed ServiceNotFound ServicePortError",
    ),
    ("Gateway", "Accepted Programmed", "Accepted Invalid ListenersNotValid Pending Programmed"),
];

/// The condition types and the condition reasons of a kind.
pub(super) fn conditions_of(kind: Kind) -> (&'static str, &'static str) {
    let found = CONDITIONS.iter().find(|(name, ..)| *name == kind.name());
    found.map_or(("", ""), |(_, types, reasons)| (*types, *reasons))
}
