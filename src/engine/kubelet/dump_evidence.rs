//! What the pods of a cluster dump show about its kubelets, where the simulation alone would decide otherwise.

use crate::api::{Object, Pod, Resource as _, Uid};
use crate::kernel::{OrderedSet, SimTime, Span};

use super::pod_worker_context::WorkerContext;
use super::pod_worker_state::PodWorker;
use super::unsupported_features::{check_sysctls, mount_error};

/// A pod that is scheduled this early in a run owes its node to no step of the scenario.
const FIRST_SCHEDULING: Span = Span::secs(5);

#[derive(Debug, Default)]
pub struct DumpEvidence {
    /// The pods that had long failed to start, for a reason that the dump may not contain.
    stuck_pods: OrderedSet<Uid>,
    /// The errors that a plain node would report for pods that are ready. The dumped nodes evidently have
    /// these volume drivers and allow these sysctls.
    disproved_errors: OrderedSet<String>,
}

impl DumpEvidence {
    pub(crate) fn new(objects: &[Object], stuck_pods: OrderedSet<Uid>) -> DumpEvidence {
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
    /// Whether the pod's containers never start. A pod that the real scheduler could not place does start on a
    /// new node, or once the cluster has changed.
    pub(super) fn is_stuck_since_dump(&self, worker: &PodWorker) -> bool {
        let started = worker.pod.status.start_time.map_or(worker.seen_at, |at| at.0);
        self.facts.dump.stuck_pods.contains(&worker.uid())
            && self.facts.known.is_some()
            && started < SimTime::ZERO + FIRST_SCHEDULING
    }
}
