//! Restores the state of a kubelet that was already running when the simulation began from a
//! snapshot of an existing cluster.

use crate::api::{Condition, ConditionStatus, well_known_constants};
use crate::wire::Cx;
use crate::wire::cri::ContainerIndex;

use super::pod_worker_context::Hub;
use super::pod_worker_state::Worker;

/// Reasons to wait that stem from a crash, and from an image.
const CRASH: &str = "CrashLoopBackOff";
const IMAGE: [&str; 2] = ["ImagePullBackOff", "ErrImagePull"];

/// So often a first wait is doubled until it is the longest, whatever the two are.
const DOUBLINGS: usize = 32;

impl Hub {
    /// Takes over how long a container waits already before it is tried again.
    ///
    /// Simplified: the whole of the last wait lies still ahead.
    pub(super) fn remember(&self, cx: &Cx<'_>, worker: &mut Worker, index: ContainerIndex) {
        let waits = worker.shown_container(index).and_then(|own| own.state.waiting.clone());
        let Some(waiting) = waits else { return };
        let (now, config) = (cx.now(), &self.config);
        let record = worker.record_mut(index);
        if waiting.reason == CRASH {
            let limits = (config.crash_back_off_initial, config.crash_back_off_max);
            for _ in 0..DOUBLINGS {
                record.crashes.next(limits, now, now);
                let told = format!("back-off {} ", record.crashes.delay().to_go_string());
                if waiting.message.contains(&told) {
                    break;
                }
            }
        } else if IMAGE.contains(&waiting.reason.as_str()) {
            let limits = (config.image_back_off_initial, config.image_back_off_max);
            (0..DOUBLINGS).for_each(|_| record.pulls.next(limits, now, now));
            record.pull_failed = now;
        } else {
            return;
        }
        record.known.held_back = Some(waiting);
    }

    /// A condition of the node that was not as it should be when the run began; it does not get well
    /// by itself.
    pub(super) fn ailment(&self, kind: &str) -> Option<&Condition> {
        let known = self.facts.known.as_ref().filter(|_| self.stands)?;
        let condition = known.status.conditions.get(kind)?;
        let healthy = ConditionStatus::from(kind == well_known_constants::READY.as_str());
        let said = condition.status != ConditionStatus::Unknown;
        (said && condition.status != healthy).then_some(condition)
    }
}
