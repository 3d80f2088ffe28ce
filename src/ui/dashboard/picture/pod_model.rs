//! The model of pods in the picture: their states, which are missing and why, and the controllers
//! that scale or replace them.

use crate::api::Str;
use crate::dashboard::page_model::Target;
use crate::kernel::Span;

/// The actual state of a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PodDisplayState {
    /// Running normally.
    Works,
    /// The pod is starting. The value is its startup progress in thousandths.
    Starts(u64),
    /// The pod is overloaded, so requests are being queued.
    Full,
    /// Failing. The pod's `word` gives the reason.
    Broken,
    /// Terminating, or completed.
    Ends,
    /// The pod was lost because its machine went down.
    Gone,
}

/// A pod as shown in the picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PodView {
    /// The Pod object.
    pub target: Target,
    /// The name of the pod's workload, used as its display name.
    pub name: String,
    /// The pod's version, set only during a rollout.
    pub version: Option<String>,
    /// Whether the pod has the newer of two versions.
    pub new: bool,
    /// The actual state of the pod.
    pub look: PodDisplayState,
    /// The status that kubectl shows.
    pub word: String,
    /// The CPU request in millicores.
    pub cpu: i64,
    /// Whether the pod responds slowly for a reason other than load.
    pub lags: bool,
    /// Whether a controller recreates the pod elsewhere if it is lost.
    pub replaced: bool,
}

impl PodView {
    /// Whether the pod has completed, so that only its API object remains.
    pub fn is_completed(&self) -> bool {
        self.look == PodDisplayState::Ends && self.word == "Completed"
    }

    /// Whether the pod's status does not show that a container has run.
    pub(crate) fn may_not_have_run(&self) -> bool {
        ["Pending", "ContainerCreating", "Terminating"].contains(&self.word.as_str())
    }
}

/// The reason that a pod is not scheduled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PendingReason {
    /// The scheduler has not processed the pod yet.
    Look,
    /// No node has enough free CPU.
    Cpu,
    /// No node has enough free memory.
    Memory,
    /// No node matches the pod's constraints.
    Match,
}

/// An unscheduled pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingPodView {
    /// The Pod object.
    pub target: Target,
    /// The name of the pod's workload.
    pub name: String,
    /// The reason that the pod is not scheduled.
    pub lack: PendingReason,
    /// The CPU request in millicores.
    pub cpu: i64,
}

/// A workload whose pod creations are rejected by the API server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicaShortage {
    /// The rejected pod creation request, or the workload object if no rejection was recorded.
    pub target: Target,
    /// The name of the workload.
    pub name: String,
    /// The current number of pods.
    pub have: u64,
    /// The desired number of pods.
    pub wanted: u64,
    /// The quota that caused the rejection, if any.
    pub quota: Option<String>,
}

/// An unhealthy pod that is not drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnhealthyPod {
    /// The Pod object.
    pub target: Target,
    /// The name of the pod's workload.
    pub name: String,
    /// The status that kubectl shows.
    pub word: String,
    /// The number of unhealthy pods if no pods are drawn. `None` for a system pod.
    pub among: Option<usize>,
}

/// A drain that cannot finish.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockedDrain {
    /// The node being drained.
    pub node: Str,
    /// The disruption budget that blocks evictions.
    pub budget: Str,
}

/// A Deployment's rollout in progress.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RolloutView {
    /// The name of the Deployment.
    pub name: String,
    /// The older and the newer version.
    pub versions: [String; 2],
    /// The number of ready pods of each version.
    pub ready: [usize; 2],
    /// The number of new pods that are not ready yet.
    pub coming: usize,
    /// The desired number of pods.
    pub wanted: usize,
}

/// The status of a HorizontalPodAutoscaler.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AutoscalerView {
    /// The name of the scale target.
    pub name: String,
    /// The current and desired replicas.
    pub pods: [i32; 2],
    /// The time until the next sync, or `None` if the controller is not running.
    pub next: Option<Span>,
}

impl super::ClusterPicture {
    /// Drops leading words from a pod name that is too long, if truncating it would make it identical to
    /// another pod's name: `…operator` and `…ana-0` instead of `prometheu…` twice. Other names are returned
    /// unchanged.
    pub fn distinct_pod_name(&self, name: &str, fits: impl Fn(&str) -> bool) -> String {
        if fits(name) {
            return name.to_owned();
        }
        let starts = name.char_indices().filter_map(|(index, _)| name.get(..index));
        let start = starts.take_while(|start| fits(&format!("{start}…"))).last().unwrap_or("");
        let mut pods = self.nodes().flat_map(|node| &node.pods);
        let mut shortened = name.to_owned();
        if pods.any(|pod| pod.name != name && pod.name.starts_with(start)) {
            let mut rest = name;
            while !fits(&shortened)
                && let Some((_, end)) = rest.split_once(['-', '/'])
            {
                rest = end;
                shortened = format!("…{end}");
            }
        }
        shortened
    }
}
