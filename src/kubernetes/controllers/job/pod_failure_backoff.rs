//! The backoff before a Job replaces a failed pod: 10 s, doubled by each failure since the last
//! success, up to 10 min.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/backoff_utils.go.

use std::sync::Arc;

use crate::api::pod::{ContainerStatus, RestartPolicy};
use crate::api::well_known_constants::READY;
use crate::api::{ConditionStatus, Pod, Time};
use crate::kernel::{SimTime, Span};

/// The delay after the first failure.
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `DefaultJobPodFailureBackOff`.
pub const INITIAL_BACKOFF: Span = Span::secs(10);
/// The maximum delay. Source: as above, `MaxJobPodFailureBackOff`.
pub const MAX_BACKOFF: Span = Span::mins(10);

/// Failures since the last success.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BackoffRecord {
    pub count: u32,
    /// The time of the last failure.
    pub last: Option<Time>,
}

impl BackoffRecord {
    /// Returns the backoff record after accounting for the pods that have just finished.
    #[must_use]
    pub fn after(self, succeeded: &[Arc<Pod>], failed: &[Arc<Pod>]) -> BackoffRecord {
        let times =
            |pods: &[Arc<Pod>]| pods.iter().map(|pod| pod_finish_time(pod)).collect::<Vec<Time>>();
        self.after_times(&times(succeeded), &times(failed))
    }

    /// Returns the backoff record after accounting for the finish times of newly finished pods.
    #[must_use]
    pub fn after_times(self, succeeded: &[Time], failed: &[Time]) -> BackoffRecord {
        let last = failed.iter().max().copied();
        let Some(success) = succeeded.iter().max() else {
            let count = self.count + u32::try_from(failed.len()).unwrap_or(u32::MAX);
            return BackoffRecord { count, last: last.or(self.last) };
        };
        let since = failed.iter().filter(|time| *time > success).count();
        let last = last.filter(|_| since > 0);
        BackoffRecord { count: u32::try_from(since).unwrap_or(u32::MAX), last }
    }

    /// The remaining backoff before the next pod may be created.
    pub fn remaining(self, (first, longest): (Span, Span), now: Time) -> Span {
        let Some(last) = self.last.filter(|_| self.count > 0) else { return Span::ZERO };
        let factor = 1u64.checked_shl(self.count - 1).unwrap_or(u64::MAX);
        first.saturating_mul(factor).min(longest).saturating_sub(now.0.since(last.0))
    }
}

/// Returns the latest container finish time, or `None` while a sidecar is running. Sidecars are considered
/// even if a main container has no finish time.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/backoff_utils.go `getFinishTimeFromContainers`.
fn container_finish_time(pod: &Pod) -> Option<Time> {
    let is_sidecar = |status: &&ContainerStatus| {
        pod.spec.init_containers.iter().any(|container| {
            container.name == status.name && container.restart_policy == Some(RestartPolicy::Always)
        })
    };
    let sidecars = pod.status.init_container_statuses.iter().filter(is_sidecar);
    latest_finish_time(latest_finish_time(None, pod.status.container_statuses.iter()), sidecars)
}

/// The maximum of `initial` and all finish times, or `None` if a container has not finished.
fn latest_finish_time<'s>(
    initial: Option<Time>,
    mut statuses: impl Iterator<Item = &'s ContainerStatus>,
) -> Option<Time> {
    statuses.try_fold(initial, |latest, status| {
        let at = status.state.terminated.as_ref().map(|ended| ended.finished_at);
        let at = at.filter(|at| at.0 != SimTime::ZERO)?;
        Some(latest.max(Some(at)))
    })?
}

/// When the pod's last container finished, or the best available approximation.
pub fn pod_finish_time(pod: &Pod) -> Time {
    if let Some(last) = container_finish_time(pod) {
        return last;
    }
    let ready = pod.status.conditions.get(&READY);
    let unready = ready.filter(|ready| ready.status == ConditionStatus::False);
    let meta = &pod.metadata;
    let marked = || {
        let grace = u64::try_from(meta.deletion_grace_period_seconds.unwrap_or(0)).unwrap_or(0);
        Some(Time(meta.deletion_timestamp?.0.saturating_sub(Span::secs(grace))))
    };
    let fallback = unready.and_then(|ready| ready.last_transition_time).or_else(marked);
    fallback.or(meta.creation_timestamp).unwrap_or_default()
}
