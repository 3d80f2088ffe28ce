//! Finds the problems of probes that a pod's status does not show.

use crate::Run;
use crate::api::{Container, Kind, Object, Pod, PodPhase, PodSpec, Str};
use crate::images::rules::probe_port;
use crate::wire::decision_reasons::DecisionReason;

use super::dump_baseline::dumped;
use super::root_owner;

/// The container whose liveness probe names a port that it does not declare. The kubelet cannot run that probe, so
/// it never restarts the container. A workload that already has the mistake in the cluster dump is not reported.
pub fn container_with_unknown_probe_port<'p>(run: &Run, pod: &'p Pod) -> Option<&'p Container> {
    let container = find_unknown_probe_port(&pod.spec)?;
    let owner = root_owner(pod, &run.seen()?.model);
    let in_dump = dumped(run, &owner).and_then(Object::pod_spec).and_then(find_unknown_probe_port);
    in_dump.is_none().then_some(container)
}

fn find_unknown_probe_port(spec: &PodSpec) -> Option<&Container> {
    spec.init_containers.iter().chain(&*spec.containers).find(|container| {
        let probe = container.liveness_probe.as_ref();
        probe.is_some_and(|probe| probe_port(container, probe) == Some(0))
    })
}

/// The container of a succeeded pod whose last run did not end by itself. The kubelet killed it after a failed
/// probe, and its program exited with 0 at SIGTERM.
pub(crate) fn container_completed_by_kill<'p>(run: &Run, pod: &'p Pod) -> Option<&'p Str> {
    if pod.status.phase != PodPhase::Succeeded {
        return None;
    }
    run.seen()?.reasons.about(Kind::Pod, &pod.metadata.key()).find_map(|(_, reason)| {
        let DecisionReason::ProbeKill { container, started, .. } = reason else { return None };
        let status =
            pod.status.container_statuses.iter().find(|status| status.name == *container)?;
        // The times in a status are whole seconds.
        let is_last_run =
            status.state.terminated.as_ref()?.started_at.0.as_secs() == started.as_secs();
        is_last_run.then_some(&status.name)
    })
}
