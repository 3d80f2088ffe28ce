//! The backoff before a Job replaces a failed pod: 10 s, doubled by each failure since the last
//! success, up to 10 min.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/backoff_utils.go.

use std::sync::Arc;

use crate::api::pod::{ContainerStatus, RestartPolicy};
use crate::api::well_known_constants::READY;
use crate::api::{ConditionStatus, Pod, Time};
use crate::kernel::{SimTime, Span};

/// The first delay.
/// Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go `DefaultJobPodFailureBackOff`.
pub const FIRST: Span = Span::secs(10);
/// The longest delay. Source: as above, `MaxJobPodFailureBackOff`.
pub const LONGEST: Span = Span::mins(10);

/// Failures since the last success.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Failures {
    /// How many.
    pub count: u32,
    /// When the last one was.
    pub last: Option<Time>,
}

impl Failures {
    /// The record after these pods ended, which were not counted before.
    #[must_use]
    pub fn after(self, succeeded: &[Arc<Pod>], failed: &[Arc<Pod>]) -> Failures {
        let times = |pods: &[Arc<Pod>]| pods.iter().map(|pod| finished(pod)).collect::<Vec<Time>>();
        self.after_times(&times(succeeded), &times(failed))
    }

    /// The same by the times at which they ended.
    #[must_use]
    pub fn after_times(self, succeeded: &[Time], failed: &[Time]) -> Failures {
        let last = failed.iter().max().copied();
        let Some(success) = succeeded.iter().max() else {
            let count = self.count + u32::try_from(failed.len()).unwrap_or(u32::MAX);
            return Failures { count, last: last.or(self.last) };
        };
        let since = failed.iter().filter(|time| *time > success).count();
        let last = last.filter(|_| since > 0);
        Failures { count: u32::try_from(since).unwrap_or(u32::MAX), last }
    }

    /// How long it is until the next pod may be made.
    #[must_use]
    pub fn remaining(self, (first, longest): (Span, Span), now: Time) -> Span {
        let Some(last) = self.last.filter(|_| self.count > 0) else { return Span::ZERO };
        let factor = 1u64.checked_shl(self.count - 1).unwrap_or(u64::MAX);
        first.saturating_mul(factor).min(longest).saturating_sub(now.0.since(last.0))
    }
}

/// When the last container ended; sidecars, which end after the others, count, too, also when a main
/// container has no end. None while a sidecar runs.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/backoff_utils.go `getFinishTimeFromContainers`.
fn last_container_ended(pod: &Pod) -> Option<Time> {
    let is_sidecar = |status: &&ContainerStatus| {
        pod.spec.init_containers.iter().any(|container| {
            container.name == status.name && container.restart_policy == Some(RestartPolicy::Always)
        })
    };
    let sidecars = pod.status.init_container_statuses.iter().filter(is_sidecar);
    latest(latest(None, pod.status.container_statuses.iter()), sidecars)
}

/// The latest end of all containers, `known` included; none if one of them has none.
fn latest<'s>(
    known: Option<Time>,
    mut statuses: impl Iterator<Item = &'s ContainerStatus>,
) -> Option<Time> {
    statuses.try_fold(known, |latest, status| {
        let at = status.state.terminated.as_ref().map(|ended| ended.finished_at);
        let at = at.filter(|at| at.0 != SimTime::ZERO)?;
        Some(latest.max(Some(at)))
    })?
}

/// When a pod ended: when its last container did, or else the nearest that is known.
#[must_use]
pub fn finished(pod: &Pod) -> Time {
    if let Some(last) = last_container_ended(pod) {
        return last;
    }
    let ready = pod.status.conditions.get(&READY);
    let unready = ready.filter(|ready| ready.status == ConditionStatus::False);
    let meta = &pod.metadata;
    let marked = || {
        let grace = u64::try_from(meta.deletion_grace_period_seconds.unwrap_or(0)).unwrap_or(0);
        Some(Time(meta.deletion_timestamp?.0.saturating_sub(Span::secs(grace))))
    };
    let known = unready.and_then(|ready| ready.last_transition_time).or_else(marked);
    known.or(meta.creation_timestamp).unwrap_or_default()
}
