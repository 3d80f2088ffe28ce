//! The Container Runtime Interface (CRI): messages between a kubelet and its container runtime.
//!
//! Calls go with [`super::node_machine_messages::RuntimeIn::Cri`], answers with `KubeletIn::Runtime`.
//!
//! Source: kubernetes/cri-api `RuntimeService` and `ImageService`.

mod trace;

use std::sync::Arc;

use crate::api::{Container, Pod, PodSpec, Str, Uid};
use crate::kernel::{Shared, SimTime, Span};
pub use crate::programs::container_index::ContainerIndex;
pub use crate::programs::probe_outcome::ProbeOutcome;

use super::metrics_server_messages::PodSample;
use super::stats_summary::NodeUse;

/// A pod's sandbox on one node: the network namespace that its containers share.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SandboxId(pub u32);

/// One run of one container on one node; starting it again gives a new one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ContainerId(pub u32);

/// A CRI call.
///
/// Simplified: the configuration of sandbox and containers is the pod itself.
#[derive(Clone, Debug)]
pub enum CriCall {
    /// Make the sandbox of a pod; the answer is [`RuntimeReply::Sandbox`].
    RunPodSandbox(Arc<Pod>),
    /// End a sandbox and whatever still runs in it; the answer is [`RuntimeReply::SandboxStopped`].
    StopPodSandbox(SandboxId),
    /// Forget a sandbox and its containers; there is no answer.
    RemovePodSandbox(SandboxId),
    /// Is the image of this container there? The answer is [`RuntimeReply::Image`].
    ImageStatus {
        /// The pod.
        pod: Uid,
        /// Its container.
        index: ContainerIndex,
        /// The image.
        image: Str,
    },
    /// Fetch an image; the answer is [`RuntimeReply::Pulled`].
    PullImage {
        /// The pod.
        pod: Uid,
        /// Its container.
        index: ContainerIndex,
        /// The image.
        image: Str,
    },
    /// Make a container; the answer is [`RuntimeReply::Created`].
    CreateContainer {
        /// Where.
        sandbox: SandboxId,
        /// Which container of the pod.
        index: ContainerIndex,
        /// How often it was started before.
        attempt: u32,
        /// The container with the values of its environment; none where its own spec has them.
        given: Option<Arc<Container>>,
    },
    /// Start its process; the answer is [`RuntimeReply::Started`].
    StartContainer(ContainerId),
    /// SIGTERM, and SIGKILL after `timeout`. The end is told by [`RuntimeReply::Changed`].
    StopContainer {
        /// Which.
        container: ContainerId,
        /// The grace \[virtual\].
        timeout: Span,
    },
    /// Forget an ended container; there is no answer.
    RemoveContainer(ContainerId),
    /// Let containers of a sandbox go on with the resources of this spec; the answer is
    /// [`RuntimeReply::Resized`].
    UpdateContainerResources {
        /// Where.
        sandbox: SandboxId,
        /// The pod's spec as it is from now on.
        spec: Shared<PodSpec>,
        /// Whose limits change while they run; the others have theirs from their next start on.
        now: Box<[ContainerIndex]>,
    },
    /// Ask the process how it is; the answer is [`RuntimeReply::Probed`].
    /// Simplified: HTTP, TCP and gRPC probes go from the kubelet to the pod without the runtime.
    Probe {
        /// Which.
        container: ContainerId,
        /// What is asked.
        probe: ProbeKind,
        /// Longest answer.
        timeout: Span,
    },
    /// Run a lifecycle hook of a container; the answer is [`RuntimeReply::HookEnded`].
    /// Simplified: only `exec` needs the runtime; requests and `sleep` are the kubelet's own.
    RunHook {
        /// Which.
        container: ContainerId,
        /// Which of its hooks.
        hook: HookKind,
        /// How long the kubelet waits for it.
        timeout: Span,
    },
    /// Everything there is, for a kubelet that just started; the answer is [`RuntimeReply::List`].
    ListPodSandbox,
    /// What the pods use; the answer is [`RuntimeReply::Stats`].
    ListPodSandboxStats,
    /// What is left of memory and disk? With `clean`, images that nobody uses and what dead containers
    /// wrote are removed before. The answer is [`RuntimeReply::NodeUse`].
    NodeUse {
        /// Whether to remove what nobody uses.
        clean: bool,
    },
}

/// What a probe asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProbeKind {
    /// Have you finished starting?
    Startup,
    /// Can you take requests?
    Readiness,
    /// Are you alive at all?
    Liveness,
}

/// A lifecycle hook.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum HookKind {
    /// Right after the start.
    PostStart,
    /// Before SIGTERM.
    PreStop,
}

/// Where a container is in its life, as the runtime knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunState {
    /// Made, not started.
    Created,
    /// Its process runs.
    Running {
        /// Since when.
        since: SimTime,
    },
    /// Its process has ended.
    Exited {
        /// Since when it ran.
        since: SimTime,
        /// When it ended.
        at: SimTime,
        /// The exit code.
        code: i32,
        /// Whether it was killed for using too much memory.
        oom: bool,
    },
}

/// A container, in the answer to [`CriCall::ListPodSandbox`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ContainerInfo {
    /// Which run.
    pub id: ContainerId,
    /// Of which container of the pod.
    pub index: ContainerIndex,
    /// How often it was started before.
    pub attempt: u32,
    /// How it is.
    pub state: RunState,
}

/// A sandbox, in the answer to [`CriCall::ListPodSandbox`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SandboxInfo {
    /// Which.
    pub id: SandboxId,
    /// Of which pod.
    pub pod: Uid,
    /// Its address.
    pub ip: Str,
    /// Whether it stands (it has not been stopped).
    pub ready: bool,
    /// Its containers, oldest first.
    pub containers: Vec<ContainerInfo>,
}

/// An image that was fetched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PulledImage {
    /// Bytes.
    pub size: u64,
    /// How long the fetching itself took.
    pub took: Span,
}

/// What the runtime tells its kubelet.
#[derive(Clone, Debug)]
pub enum RuntimeReply {
    /// The sandbox stands.
    Sandbox {
        /// The pod.
        pod: Uid,
        /// The sandbox.
        sandbox: SandboxId,
        /// The pod's address.
        ip: Str,
    },
    /// The sandbox is gone.
    SandboxStopped {
        /// The pod.
        pod: Uid,
        /// The sandbox.
        sandbox: SandboxId,
    },
    /// Whether an image is there: its size, or none.
    Image {
        /// The pod.
        pod: Uid,
        /// Its container.
        index: ContainerIndex,
        /// Bytes, when it is there.
        present: Option<u64>,
    },
    /// An image was fetched, or could not be.
    Pulled {
        /// The pod.
        pod: Uid,
        /// Its container.
        index: ContainerIndex,
        /// What came of it; the error is the runtime's sentence.
        result: Result<PulledImage, Str>,
    },
    /// A container was made.
    Created {
        /// The pod.
        pod: Uid,
        /// Its container.
        index: ContainerIndex,
        /// The new run.
        container: ContainerId,
    },
    /// A container's process was started.
    Started {
        /// The pod.
        pod: Uid,
        /// The run.
        container: ContainerId,
        /// Why it did not start, in the runtime's words; empty when it did.
        error: Str,
    },
    /// A container is in another state. The kubelet looks at it at its next relist.
    Changed {
        /// The pod.
        pod: Uid,
        /// The run.
        container: ContainerId,
        /// How it is now.
        state: RunState,
    },
    /// A process that is ending has left something in the file that the kubelet reads for it.
    LastWords {
        /// The pod.
        pod: Uid,
        /// The run.
        container: ContainerId,
        /// Its exit code.
        code: i32,
        /// What stands in the file.
        words: Str,
    },
    /// Containers have other limits, or could not get them.
    Resized {
        /// The pod.
        pod: Uid,
        /// Why not; empty when they have them.
        error: Str,
    },
    /// What a probe found.
    Probed {
        /// The pod.
        pod: Uid,
        /// The run.
        container: ContainerId,
        /// What was asked.
        probe: ProbeKind,
        /// What was found.
        outcome: ProbeOutcome,
    },
    /// A hook has ended, or the wait for it.
    HookEnded {
        /// The pod.
        pod: Uid,
        /// The run.
        container: ContainerId,
        /// Which hook.
        hook: HookKind,
        /// What came of it.
        outcome: ProbeOutcome,
    },
    /// Everything there is.
    List(Box<[SandboxInfo]>),
    /// What the pods use.
    Stats(Arc<[PodSample]>),
    /// Memory or disk runs short, or a pod has written something: time to look.
    ///
    /// Simplified: upstream looks every ten seconds; here the looks that would find nothing are
    /// left out.
    Scarce,
    /// What there is, and what the pods use.
    NodeUse(Arc<NodeUse>),
    /// The runtime's socket is closed: containerd is dead.
    Unavailable,
    /// The runtime answers again.
    Available,
    /// A probe will succeed until [`RuntimeReply::ProbesMayFail`], so it need not be played.
    #[doc(hidden)]
    ProbeSteady {
        /// The pod.
        pod: Uid,
        /// The run.
        container: ContainerId,
        /// Which probe.
        probe: ProbeKind,
        /// When this was sent.
        at: SimTime,
    },
    /// Something has changed that the probes of a pod read.
    #[doc(hidden)]
    ProbesMayFail {
        /// The pod.
        pod: Uid,
        /// Whether probes that arrive at this very instant see the change.
        before_calls: bool,
    },
}
