//! `PodStatus` and the statuses of containers.

use serde::{Deserialize, Serialize};

use crate::kernel::SharedList;

use crate::api::conditions::Conditions;
use crate::api::meta::{Str, Time};
use crate::api::pod::{Pod, ResourceRequirements, RestartPolicy};
use crate::api::pod_resize::OptionalBox;
use crate::api::quantity::ResourceList;
use crate::api::well_known_constants;

/// The lifecycle phase of a pod.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum PodPhase {
    /// The pod has been accepted, but not all of its containers have started yet.
    #[default]
    Pending,
    /// Bound to a node, with at least one container running or restarting.
    Running,
    /// All containers have exited successfully and will not restart.
    Succeeded,
    /// All containers have terminated, and at least one has failed.
    Failed,
    /// The state of the pod could not be determined.
    Unknown,
}

/// The observed state of a pod, reported mainly by the kubelet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodStatus {
    /// The lifecycle phase.
    pub phase: PodPhase,
    /// Conditions such as `PodScheduled`, `Initialized`, `ContainersReady` and `Ready`.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
    /// A machine-readable reason, such as `Evicted`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub reason: Str,
    /// A human-readable message.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub message: Str,
    /// The node on which other pods are being preempted for this pod.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub nominated_node_name: Str,
    /// The node's address.
    #[serde(rename = "hostIP", skip_serializing_if = "Str::is_empty")]
    pub host_ip: Str,
    /// The pod's address.
    #[serde(rename = "podIP", skip_serializing_if = "Str::is_empty")]
    pub pod_ip: Str,
    /// The time when the kubelet first observed the pod.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_time: Option<Time>,
    /// The quality-of-service class.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub qos_class: Option<QosClass>,
    /// The statuses of the init containers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub init_container_statuses: SharedList<ContainerStatus>,
    /// The statuses of the application containers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub container_statuses: SharedList<ContainerStatus>,
}

/// The quality-of-service class of a pod, which determines which pods are killed first when memory runs out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum QosClass {
    /// Every container has CPU and memory requests that are equal to its limits.
    Guaranteed,
    /// At least one CPU or memory request or limit is set.
    Burstable,
    /// No CPU or memory requests or limits are set.
    BestEffort,
}

/// The observed state of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerStatus {
    /// The container's name.
    pub name: Str,
    /// The current state.
    pub state: ContainerState,
    /// The termination state of the previous run.
    pub last_state: ContainerState,
    /// Whether the container is ready.
    pub ready: bool,
    /// Whether the startup probe, if any, has succeeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub started: Option<bool>,
    /// The number of restarts.
    pub restart_count: i32,
    /// The container image.
    pub image: Str,
    /// The runtime's ID of the current container.
    #[serde(rename = "containerID", skip_serializing_if = "Str::is_empty")]
    pub container_id: Str,
    /// The resources that the node has allocated to the container.
    #[serde(skip_serializing_if = "OptionalBox::is_none")]
    pub allocated_resources: OptionalBox<ResourceList>,
    /// The requests and limits currently in effect.
    #[serde(skip_serializing_if = "OptionalBox::is_none")]
    pub resources: OptionalBox<ResourceRequirements>,
}

/// The state of a container. If no field is set, it is waiting.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerState {
    /// Set if the container is not running yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waiting: Option<ContainerStateWaiting>,
    /// Set if the container is running.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub running: Option<ContainerStateRunning>,
    /// Set if the container has terminated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub terminated: Option<Box<ContainerStateTerminated>>,
}

impl ContainerState {
    /// Whether no state is set.
    pub const fn is_unset(&self) -> bool {
        self.waiting.is_none() && self.running.is_none() && self.terminated.is_none()
    }
}

/// Why a container is not running yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerStateWaiting {
    /// The reason that the container is waiting, such as `ContainerCreating`, `CrashLoopBackOff` or
    /// `ImagePullBackOff`.
    pub reason: Str,
    /// A human-readable message.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub message: Str,
}

/// A running container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerStateRunning {
    /// The time when the container started.
    pub started_at: Time,
}

/// A terminated container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerStateTerminated {
    /// The exit code: 0 for success, 137 for SIGKILL, 143 for SIGTERM.
    pub exit_code: i32,
    /// The reason for the termination, such as `Completed`, `Error`, `OOMKilled` or `ContainerStatusUnknown`.
    pub reason: Str,
    /// The termination message.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub message: Str,
    /// The time when the container started.
    pub started_at: Time,
    /// The time when the container terminated.
    pub finished_at: Time,
}

impl ContainerStateTerminated {
    /// The reason that containerd gives a container whose process it no longer finds, as after a reboot.
    pub const UNKNOWN: Str = arcstr::literal!("Unknown");

    /// Whether a reboot ended the container. Such an exit says nothing about its program.
    pub fn is_unknown_exit(&self) -> bool {
        self.reason == Self::UNKNOWN
    }
}

impl Pod {
    /// Whether the pod has succeeded or failed.
    pub const fn is_terminal(&self) -> bool {
        matches!(self.status.phase, PodPhase::Succeeded | PodPhase::Failed)
    }

    /// Whether the `Ready` condition is true.
    #[inline]
    pub fn is_ready(&self) -> bool {
        self.status.conditions.is_true(well_known_constants::READY.as_str())
    }

    /// Whether the pod is ready or has succeeded. Unless the restart policy is `Always`, containers that
    /// exited successfully count as healthy.
    pub fn is_well(&self) -> bool {
        let PodStatus { phase, container_statuses, .. } = &self.status;
        let healthy = |status: &ContainerStatus| {
            status.ready || status.state.terminated.as_ref().is_some_and(|end| end.exit_code == 0)
        };
        let can_finish = self.spec.restart_policy != RestartPolicy::Always;
        let progressing =
            *phase == PodPhase::Running && can_finish && container_statuses.iter().all(healthy);
        self.is_ready() || *phase == PodPhase::Succeeded || progressing
    }
}
