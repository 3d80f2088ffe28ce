//! Well-known reasons, condition types, taints and labels that several components share.
//!
//! A constant that only one component uses is defined in that component.

use super::meta::Str;

macro_rules! words {
    ($($(#[$doc:meta])* $name:ident = $text:literal;)*) => {
        $($(#[$doc])* pub const $name: Str = arcstr::literal!($text);)*
    };
}

words! {
    /// Pod and node condition: the pod can serve requests, or the node can accept pods.
    READY = "Ready";
    /// Pod condition: all containers are ready.
    CONTAINERS_READY = "ContainersReady";
    /// Pod condition: all init containers have completed successfully.
    INITIALIZED = "Initialized";
    /// Pod condition: the pod is bound to a node.
    POD_SCHEDULED = "PodScheduled";
    /// Pod condition: the sandbox is created and networking is configured.
    POD_READY_TO_START_CONTAINERS = "PodReadyToStartContainers";
    /// Pod condition: the pod is being terminated because of a disruption.
    DISRUPTION_TARGET = "DisruptionTarget";
    /// Pod condition: a requested resize cannot be granted now.
    POD_RESIZE_PENDING = "PodResizePending";
    /// Pod condition: a resize is being applied.
    POD_RESIZE_IN_PROGRESS = "PodResizeInProgress";
    /// Node condition: memory is low.
    MEMORY_PRESSURE = "MemoryPressure";
    /// Node condition: disk space is low.
    DISK_PRESSURE = "DiskPressure";
    /// Node condition: the node is running out of process IDs.
    PID_PRESSURE = "PIDPressure";
    /// Deployment condition: enough pods are available.
    AVAILABLE = "Available";
    /// Deployment condition: a rollout is progressing or complete.
    PROGRESSING = "Progressing";
    /// ReplicaSet and Deployment condition: pods cannot be created.
    REPLICA_FAILURE = "ReplicaFailure";

    /// Taint: the node's Ready condition is False.
    TAINT_NOT_READY = "node.kubernetes.io/not-ready";
    /// Taint: the node's Ready condition is Unknown.
    TAINT_UNREACHABLE = "node.kubernetes.io/unreachable";
    /// Taint: the node is cordoned.
    TAINT_UNSCHEDULABLE = "node.kubernetes.io/unschedulable";
    /// Taint: the node has memory pressure.
    TAINT_MEMORY_PRESSURE = "node.kubernetes.io/memory-pressure";
    /// Taint: the node has disk pressure.
    TAINT_DISK_PRESSURE = "node.kubernetes.io/disk-pressure";
    /// Taint: the node has PID pressure.
    TAINT_PID_PRESSURE = "node.kubernetes.io/pid-pressure";
    /// Taint: the node is shut down and not expected to return.
    TAINT_OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";
    /// Taint: the node is reserved for the control plane.
    TAINT_CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

    /// Label: the node's name.
    LABEL_HOSTNAME = "kubernetes.io/hostname";
    /// Label: the node's zone.
    LABEL_ZONE = "topology.kubernetes.io/zone";
    /// Label: the node's region.
    LABEL_REGION = "topology.kubernetes.io/region";
    /// Label: the template hash that links pods to their ReplicaSet.
    LABEL_POD_TEMPLATE_HASH = "pod-template-hash";
    /// Annotation: the revision of a rollout.
    ANNOTATION_REVISION = "deployment.kubernetes.io/revision";
    /// The finalizer that blocks the deletion of a PVC while a pod uses it.
    /// Source: kubernetes/kubernetes:pkg/volume/util/finalizer.go `PVCProtectionFinalizer`.
    FINALIZER_PVC_PROTECTION = "kubernetes.io/pvc-protection";
    /// The finalizer that blocks the deletion of a PV while it is bound to a claim.
    /// Source: the same file, `PVProtectionFinalizer`.
    FINALIZER_PV_PROTECTION = "kubernetes.io/pv-protection";

    /// Annotation: the configuration of the last `kubectl apply`, as JSON.
    /// Source: kubernetes/api:core/v1/annotation_key_constants.go, `LastAppliedConfigAnnotation`.
    ANNOTATION_LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    /// Namespace for objects that do not specify one.
    NS_DEFAULT = "default";
    /// Namespace for objects that Kubernetes creates.
    NS_KUBE_SYSTEM = "kube-system";
    /// Namespace that all clients may read.
    NS_KUBE_PUBLIC = "kube-public";
    /// Namespace of the nodes' leases.
    NS_KUBE_NODE_LEASE = "kube-node-lease";

    /// Resource: CPU.
    CPU = "cpu";
    /// Resource: memory.
    MEMORY = "memory";
    /// Resource: disk for logs, layers and emptyDir.
    EPHEMERAL_STORAGE = "ephemeral-storage";
    /// Resource: number of pods.
    PODS = "pods";
}
