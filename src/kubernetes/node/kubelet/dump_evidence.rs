//! Evidence from the pods of a cluster dump that overrides the kubelet's simulated behavior: which pods
//! cannot start, and which errors do not occur on the real nodes.

use crate::api::{Object, Pod, Resource as _, Uid};
use crate::kernel::{OrderedSet, SimTime, Span};

use super::pod_worker_context::WorkerContext;
use super::pod_worker_state::PodWorker;
use super::unsupported_features::{check_sysctls, mount_error};

/// A pod that is scheduled within this time of the run's start is assumed to be scheduled independently of
/// the scenario's steps.
const FIRST_SCHEDULING: Span = Span::secs(5);

#[derive(Debug, Default)]
pub struct DumpEvidence {
    /// The pods that had been failing to start for a long time, for a reason that the dump may not contain.
    stuck_pods: OrderedSet<Uid>,
    /// The errors to suppress, because a default node would report them for pods that are ready in the dump.
    /// The dumped nodes must have these volume drivers and allow these sysctls.
    disproved_errors: OrderedSet<String>,
}

impl DumpEvidence {
    pub fn new(objects: &[Object], stuck_pods: OrderedSet<Uid>) -> DumpEvidence {
        let mut disproved_errors = OrderedSet::new();
        for spec in
            objects.iter().filter_map(Pod::of).filter(|pod| pod.is_ready()).map(|pod| &*pod.spec)
        {
            disproved_errors
                .extend(check_sysctls(spec).map(|rejection| rejection.message.to_string()));
            disproved_errors
                .extend((0..spec.volumes.len()).filter_map(|index| mount_error(spec, index)));
        }
        DumpEvidence { stuck_pods, disproved_errors }
    }

    pub(super) fn disproves(&self, error: &str) -> bool {
        self.disproved_errors.contains(error)
    }
}

impl WorkerContext {
    /// Whether the pod had long been failing to start in the cluster dump, in which case its containers never
    /// start. A pod that was unschedulable in the dump does start if it is scheduled to a new node or after
    /// the cluster has changed.
    pub(super) fn is_stuck_since_dump(&self, worker: &PodWorker) -> bool {
        let started = worker.pod.status.start_time.map_or(worker.seen_at, |at| at.0);
        self.facts.dump.stuck_pods.contains(&worker.uid())
            && self.facts.known.is_some()
            && started < SimTime::ZERO + FIRST_SCHEDULING
    }
}
