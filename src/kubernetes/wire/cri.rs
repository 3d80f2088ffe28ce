//! The Container Runtime Interface (CRI): messages between a kubelet and its container runtime.
//!
//! Calls are sent as [`super::node_machine_messages::RuntimeIn::Cri`], replies as `KubeletIn::Runtime`.
//!
//! Source: kubernetes/cri-api `RuntimeService` and `ImageService`.

mod trace;

use std::sync::Arc;

pub use crate::images::container_index::ContainerIndex;
pub use crate::images::probe_outcome::ProbeOutcome;
use crate::kernel::{Shared, SimTime, Span};
use prova_api::{Container, ObjectKey, Pod, PodSpec, Str, Uid};

use super::metrics_server_messages::PodSample;
use super::stats_summary::NodeStats;

/// A pod's sandbox on one node: the network namespace that its containers share.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SandboxId(pub u32);

/// Identifies a container on a node. Each restart gets a new ID.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ContainerId(pub u32);

/// A CRI call.
///
/// Simplified: calls pass the Pod object itself instead of separate sandbox and container configurations.
#[derive(Clone, Debug)]
pub enum CriCall {
    /// Creates a pod's sandbox. The reply is [`RuntimeReply::Sandbox`].
    RunPodSandbox(Arc<Pod>),
    /// Stops a sandbox and its containers. The reply is [`RuntimeReply::SandboxStopped`].
    StopPodSandbox(SandboxId),
    /// Removes a sandbox and its containers. There is no reply.
    RemovePodSandbox(SandboxId),
    /// Checks whether an image is present. The reply is [`RuntimeReply::Image`].
    ImageStatus { pod: Uid, index: ContainerIndex, image: Str },
    /// Pulls an image. The reply is [`RuntimeReply::Pulled`].
    PullImage { pod: Uid, index: ContainerIndex, image: Str },
    /// Creates a container. The reply is [`RuntimeReply::Created`].
    CreateContainer {
        sandbox: SandboxId,
        index: ContainerIndex,
        /// The restart count.
        attempt: u32,
        /// The container with its environment resolved, if that differs from the spec.
        given: Option<Arc<Container>>,
        /// The sources of the pod's volumes, if they need API objects.
        volumes: Option<Arc<super::process_messages::VolumeSources>>,
        /// The pod's current spec, which may have a new image or more ephemeral containers than the sandbox's.
        spec: Option<Shared<PodSpec>>,
    },
    /// Starts a container's process. The reply is [`RuntimeReply::Started`].
    StartContainer(ContainerId),
    /// Sends SIGTERM, then SIGKILL after `timeout`. [`RuntimeReply::Changed`] reports the exit.
    StopContainer {
        container: ContainerId,
        /// The grace period.
        timeout: Span,
    },
    /// Removes an exited container. There is no reply.
    RemoveContainer(ContainerId),
    /// Applies new resources to a sandbox's containers. The reply is [`RuntimeReply::Resized`].
    UpdateContainerResources {
        sandbox: SandboxId,
        /// The new pod spec.
        spec: Shared<PodSpec>,
        /// The containers to resize in place. The others change on restart.
        now: Box<[ContainerIndex]>,
    },
    /// Runs a probe. The reply is [`RuntimeReply::Probed`].
    /// Simplified: HTTP, TCP and gRPC probes go from the kubelet to the pod without the runtime.
    Probe { container: ContainerId, probe: ProbeKind, timeout: Span },
    /// Runs a container lifecycle hook. The reply is [`RuntimeReply::HookEnded`].
    /// Simplified: in Kubernetes, only `exec` hooks go through the runtime; the kubelet handles HTTP and
    /// `sleep` hooks itself.
    RunHook {
        container: ContainerId,
        hook: HookKind,
        /// How long the kubelet waits for the hook to finish.
        timeout: Span,
    },
    /// Lists all sandboxes and containers. The reply is [`RuntimeReply::List`].
    ListPodSandbox,
    /// Requests pod usage. The reply is [`RuntimeReply::Stats`].
    ListPodSandboxStats,
    /// Requests node usage. With `clean`, unused images and the data of exited containers are removed first.
    /// The reply is [`RuntimeReply::NodeUse`].
    NodeUse { clean: bool },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProbeKind {
    Startup,
    Readiness,
    Liveness,
}

/// A lifecycle hook.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum HookKind {
    /// The hook runs immediately after the container starts.
    PostStart,
    /// The hook runs before the container receives SIGTERM.
    PreStop,
}

/// A container's lifecycle state in the runtime.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunState {
    /// Created but not started.
    Created,
    Running {
        since: SimTime,
    },
    Exited {
        /// The start time.
        since: SimTime,
        /// The time at which the container exited.
        at: SimTime,
        code: i32,
        /// Whether it was killed for using too much memory.
        oom: bool,
    },
}

/// A container in the response to [`CriCall::ListPodSandbox`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ContainerInfo {
    pub id: ContainerId,
    pub index: ContainerIndex,
    /// The restart count.
    pub attempt: u32,
    pub state: RunState,
}

/// A sandbox in the response to [`CriCall::ListPodSandbox`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SandboxInfo {
    pub id: SandboxId,
    pub pod: Uid,
    pub ip: Str,
    /// False once the sandbox is stopped.
    pub ready: bool,
    /// Its containers, oldest first.
    pub containers: Vec<ContainerInfo>,
    /// The spec from which the newest run of each container was created.
    pub spec: Shared<PodSpec>,
}

/// The response to [`CriCall::ListPodSandbox`] on a machine that went down with running containers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SandboxList {
    pub sandboxes: Box<[SandboxInfo]>,
    /// The listed containers that exited with the reason `Unknown`. [`RunState`] has no field for a reason, and
    /// the exit code does not identify them, because programs exit with 255 too.
    pub unknown_exits: Box<[ContainerId]>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PulledImage {
    /// The size in bytes.
    pub size: u64,
    /// The pull duration.
    pub took: Span,
}

/// A message from the runtime to the kubelet.
#[derive(Clone, Debug)]
pub enum RuntimeReply {
    /// The sandbox is running.
    Sandbox {
        pod: Uid,
        sandbox: SandboxId,
        /// The pod's address.
        ip: Str,
    },
    /// The sandbox has stopped.
    SandboxStopped { pod: Uid, sandbox: SandboxId },
    /// The status of an image.
    Image {
        pod: Uid,
        index: ContainerIndex,
        /// The size in bytes, if the image is present.
        present: Option<u64>,
    },
    /// An image pull succeeded or failed.
    Pulled {
        pod: Uid,
        index: ContainerIndex,
        /// The image, or the runtime's error message.
        result: Result<PulledImage, Str>,
    },
    /// A container was created.
    Created { pod: Uid, index: ContainerIndex, container: ContainerId },
    /// A container's process was started.
    Started {
        pod: Uid,
        container: ContainerId,
        /// The runtime's error message, or empty on success.
        error: Str,
    },
    /// A container's state changed. The kubelet handles this at its next relist.
    Changed { pod: Uid, container: ContainerId, state: RunState },
    /// An exiting process wrote a termination message.
    LastWords {
        pod: Uid,
        container: ContainerId,
        code: i32,
        /// The termination message.
        words: Str,
    },
    /// The container of this static pod exits because its process has lost a Lease. A real runtime does not
    /// report this. The kubelet uses it only to mark the restart's Events as [additions](super::additions).
    LeaseLost { pod: Uid },
    /// All static pods whose control plane process is down. A real runtime reports the exit of each container.
    DeadProcesses(Box<[ObjectKey]>),
    /// The result of a resource update.
    Resized {
        pod: Uid,
        /// The error message, or empty on success.
        error: Str,
    },
    /// The result of a probe.
    Probed { pod: Uid, container: ContainerId, probe: ProbeKind, outcome: ProbeOutcome },
    /// An exec probe exited with an error after printing `output`.
    ProbeFailed { pod: Uid, container: ContainerId, probe: ProbeKind, output: Str },
    /// A hook finished or timed out.
    HookEnded { pod: Uid, container: ContainerId, hook: HookKind, outcome: ProbeOutcome },
    /// All sandboxes and their containers.
    List(Box<[SandboxInfo]>),
    /// Replaces [`RuntimeReply::List`] while the runtime keeps containers that a reboot has ended.
    ListAfterReboot(Box<SandboxList>),
    /// The resource usage of each pod.
    Stats(Arc<[PodSample]>),
    /// Asks the kubelet to check usage, because resources are low or a pod wrote data.
    ///
    /// Simplified: upstream checks every ten seconds; checks that would find nothing are skipped here.
    Scarce,
    /// Node capacity and pod usage.
    NodeUse(Arc<NodeStats>),
    /// containerd is down.
    Unavailable,
    /// containerd hangs. A real kubelet gets no such message, and notices only that its calls go
    /// unanswered.
    Unresponsive,
    /// containerd is reachable again.
    Available,
    /// A probe will succeed until [`RuntimeReply::ProbesMayFail`], so it need not be simulated.
    ProbeSteady {
        pod: Uid,
        container: ContainerId,
        probe: ProbeKind,
        /// The time at which the runtime sent this message.
        at: SimTime,
    },
    /// State that a pod's probes depend on has changed.
    ProbesMayFail {
        pod: Uid,
        /// Whether the change is visible to probes that arrive at exactly the same simulated time.
        before_calls: bool,
    },
}
