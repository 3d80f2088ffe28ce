//! Restores the state of a kubelet that was already running when the simulation began from a
//! snapshot of an existing cluster.

use crate::api::{Condition, ConditionStatus, well_known_constants};
use crate::wire::Cx;
use crate::wire::cri::ContainerIndex;

use super::pod_worker_context::WorkerContext;
use super::pod_worker_state::PodWorker;

const CRASH_REASON: &str = "CrashLoopBackOff";
const IMAGE_REASONS: [&str; 2] = ["ImagePullBackOff", "ErrImagePull"];

/// The number of times to double a backoff so that it reaches its maximum from any initial value.
const MAX_BACKOFF_DOUBLINGS: usize = 32;

impl WorkerContext {
    /// Restores a container's backoff from its status.
    ///
    /// Simplified: the current backoff period restarts from the beginning.
    pub(super) fn restore_backoff(
        &self,
        cx: &Cx<'_>,
        worker: &mut PodWorker,
        index: ContainerIndex,
    ) {
        let waiting =
            worker.reported_container_status(index).and_then(|status| status.state.waiting.clone());
        let Some(waiting) = waiting else { return };
        let (now, config) = (cx.now(), &self.config);
        let is_stuck = self.is_stuck_since_dump(worker);
        let record = worker.container_record_mut(index);
        if waiting.reason == CRASH_REASON {
            let limits = (config.crash_back_off_initial, config.crash_back_off_max);
            for _ in 0..MAX_BACKOFF_DOUBLINGS {
                record.crashes.next(limits, now, now);
                let text = format!("back-off {} ", record.crashes.delay().to_go_string());
                if waiting.message.contains(&text) {
                    break;
                }
            }
        } else if IMAGE_REASONS.contains(&waiting.reason.as_str()) {
            let limits = (config.image_back_off_initial, config.image_back_off_max);
            (0..MAX_BACKOFF_DOUBLINGS).for_each(|_| record.pulls.next(limits, now, now));
            record.pull_failed = now;
        } else if !is_stuck {
            return;
        }
        record.observed.held_back = Some(waiting);
    }

    /// A node condition that was unhealthy when the run began. It never recovers on its own.
    pub(super) fn initial_unhealthy_condition(&self, kind: &str) -> Option<&Condition> {
        let node = self.facts.known.as_ref().filter(|_| self.is_preexisting)?;
        let condition = node.status.conditions.get(kind)?;
        let healthy = ConditionStatus::from(kind == well_known_constants::READY.as_str());
        let is_known = condition.status != ConditionStatus::Unknown;
        (is_known && condition.status != healthy).then_some(condition)
    }
}
