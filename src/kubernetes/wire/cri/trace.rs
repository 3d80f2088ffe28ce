//! The trace labels of CRI calls and replies, and their contribution to the run's digest.

use crate::kernel::Digest;

use super::{CriCall, RunState, RuntimeReply};

impl CriCall {
    /// Returns the CRI method name of this call.
    pub const fn label(&self) -> &'static str {
        match self {
            CriCall::RunPodSandbox(_) => "RunPodSandbox",
            CriCall::StopPodSandbox(_) => "StopPodSandbox",
            CriCall::RemovePodSandbox(_) => "RemovePodSandbox",
            CriCall::ImageStatus { .. } => "ImageStatus",
            CriCall::PullImage { .. } => "PullImage",
            CriCall::CreateContainer { .. } => "CreateContainer",
            CriCall::StartContainer(_) => "StartContainer",
            CriCall::StopContainer { .. } => "StopContainer",
            CriCall::RemoveContainer(_) => "RemoveContainer",
            CriCall::UpdateContainerResources { .. } => "UpdateContainerResources",
            CriCall::Probe { .. } => "Probe",
            CriCall::RunHook { .. } => "RunHook",
            CriCall::ListPodSandbox => "ListPodSandbox",
            CriCall::ListPodSandboxStats => "ListPodSandboxStats",
            CriCall::NodeUse { .. } => "NodeUse",
        }
    }

    /// Adds this call to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        digest.fold(match self {
            CriCall::RunPodSandbox(pod) => pod.metadata.uid.bits() << 8 | 1,
            CriCall::StopPodSandbox(sandbox) => u64::from(sandbox.0) << 8 | 2,
            CriCall::RemovePodSandbox(sandbox) => u64::from(sandbox.0) << 8 | 3,
            CriCall::ImageStatus { pod, index, .. } => {
                pod.bits() << 24 | u64::from(index.0) << 8 | 4
            }
            CriCall::PullImage { pod, index, .. } => pod.bits() << 24 | u64::from(index.0) << 8 | 5,
            CriCall::CreateContainer { sandbox, index, .. } => {
                u64::from(sandbox.0) << 24 | u64::from(index.0) << 8 | 6
            }
            CriCall::StartContainer(container) => u64::from(container.0) << 8 | 7,
            CriCall::StopContainer { container, timeout } => {
                timeout.as_nanos() << 24 | u64::from(container.0) << 8 | 8
            }
            CriCall::RemoveContainer(container) => u64::from(container.0) << 8 | 9,
            CriCall::UpdateContainerResources { sandbox, now, .. } => {
                u64::from(sandbox.0) << 24 | (now.len() as u64) << 8 | 15
            }
            CriCall::Probe { container, probe, .. } => {
                u64::from(container.0) << 16 | (*probe as u64) << 8 | 10
            }
            CriCall::RunHook { container, hook, .. } => {
                u64::from(container.0) << 16 | (*hook as u64) << 8 | 13
            }
            CriCall::ListPodSandbox => 11,
            CriCall::ListPodSandboxStats => 12,
            CriCall::NodeUse { clean } => u64::from(*clean) << 8 | 14,
        });
    }
}

impl RuntimeReply {
    /// The message name shown in traces and diagrams.
    pub const fn label(&self) -> &'static str {
        match self {
            RuntimeReply::Sandbox { .. } => "SandboxRunning",
            RuntimeReply::SandboxStopped { .. } => "SandboxStopped",
            RuntimeReply::Image { .. } => "ImageStatus",
            RuntimeReply::Pulled { .. } => "ImagePulled",
            RuntimeReply::Created { .. } => "ContainerCreated",
            RuntimeReply::Started { .. } => "ContainerStarted",
            RuntimeReply::Changed { .. } => "ContainerChanged",
            RuntimeReply::LastWords { .. } => "LastWords",
            RuntimeReply::LeaseLost { .. } => "LeaseLost",
            RuntimeReply::DeadProcesses(_) => "DeadProcesses",
            RuntimeReply::Resized { .. } => "ContainerResized",
            RuntimeReply::Probed { .. } | RuntimeReply::ProbeFailed { .. } => "ProbeResult",
            RuntimeReply::HookEnded { .. } => "HookEnded",
            RuntimeReply::List(_) | RuntimeReply::ListAfterReboot(_) => "SandboxList",
            RuntimeReply::Stats(_) => "Stats",
            RuntimeReply::Scarce => "Scarce",
            RuntimeReply::NodeUse(_) => "NodeUse",
            RuntimeReply::Unavailable => "RuntimeUnavailable",
            RuntimeReply::Unresponsive => "RuntimeUnresponsive",
            RuntimeReply::Available => "RuntimeAvailable",
            RuntimeReply::ProbeSteady { .. } => "ProbeSteady",
            RuntimeReply::ProbesMayFail { .. } => "ProbesMayFail",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        digest.fold(match self {
            RuntimeReply::Sandbox { sandbox, .. } => u64::from(sandbox.0) << 8 | 1,
            RuntimeReply::SandboxStopped { sandbox, .. } => u64::from(sandbox.0) << 8 | 2,
            RuntimeReply::Image { pod, present, .. } => {
                pod.bits() << 9 | u64::from(present.is_some()) << 8 | 3
            }
            RuntimeReply::Pulled { pod, result, .. } => {
                pod.bits() << 9 | u64::from(result.is_ok()) << 8 | 4
            }
            RuntimeReply::Created { container, .. } => u64::from(container.0) << 8 | 5,
            RuntimeReply::Started { container, .. } => u64::from(container.0) << 8 | 6,
            RuntimeReply::Changed { container, state, .. } => {
                let since = match state {
                    RunState::Created => 1,
                    RunState::Running { since } => since.as_nanos() << 2 | 2,
                    RunState::Exited { at, .. } => at.as_nanos() << 2 | 3,
                };
                since.rotate_left(32) ^ u64::from(container.0) << 8 ^ 7
            }
            RuntimeReply::LastWords { container, .. } => u64::from(container.0) << 8 | 0xb0,
            RuntimeReply::LeaseLost { pod } => pod.bits() << 8 | 0xb1,
            RuntimeReply::DeadProcesses(pods) => (pods.len() as u64) << 8 | 0xb2,
            RuntimeReply::Resized { pod, error } => {
                pod.bits() << 9 | u64::from(error.is_empty()) << 8 | 16
            }
            RuntimeReply::Probed { container, outcome, .. } => {
                u64::from(container.0) << 16 | (*outcome as u64) << 8 | 8
            }
            RuntimeReply::ProbeFailed { container, .. } => u64::from(container.0) << 8 | 19,
            RuntimeReply::HookEnded { container, hook, outcome, .. } => {
                let bits = (*hook as u64) << 4 | *outcome as u64;
                u64::from(container.0) << 16 | bits << 8 | 13
            }
            RuntimeReply::List(list) => (list.len() as u64) << 8 | 9,
            RuntimeReply::ListAfterReboot(list) => (list.sandboxes.len() as u64) << 8 | 9,
            RuntimeReply::Stats(samples) => (samples.len() as u64) << 8 | 10,
            RuntimeReply::Scarce => 14,
            RuntimeReply::NodeUse(usage) => (usage.memory.used ^ usage.disk.used) << 8 | 15,
            RuntimeReply::Unavailable => 11,
            RuntimeReply::Unresponsive => 20,
            RuntimeReply::Available => 12,
            RuntimeReply::ProbeSteady { container, probe, .. } => {
                u64::from(container.0) << 16 | (*probe as u64) << 8 | 17
            }
            RuntimeReply::ProbesMayFail { pod, before_calls } => {
                pod.bits() << 9 | u64::from(*before_calls) << 8 | 18
            }
        });
    }
}
