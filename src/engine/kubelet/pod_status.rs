//! Computes the status of a pod: conditions, phase, containers.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/{kubelet_pods.go,status/generate.go}.

use crate::api::conditions::{Condition, ConditionStatus, Conditions};
use crate::api::pod::{ContainerState, ContainerStatus, PodStatus};
use crate::api::pod_resize::is_resize_condition;
use crate::api::{Container, Pod, PodPhase, PodSpec, Str, Time, well_known_constants};

use super::compute_pod_phase::is_sidecar;
use super::go_list_format::go_list;

/// Reason of a condition: containers are not ready.
const CONTAINERS_NOT_READY: Str = arcstr::literal!("ContainersNotReady");
/// Reason of a condition: init containers have not ended well yet.
const CONTAINERS_NOT_INITIALIZED: Str = arcstr::literal!("ContainersNotInitialized");
/// Reason of a condition: everything ended well.
const POD_COMPLETED: Str = arcstr::literal!("PodCompleted");
/// Reason of a condition: the pod failed.
const POD_FAILED: Str = arcstr::literal!("PodFailed");

/// The conditions that the kubelet writes; all others belong to others.
pub(super) const OWN_CONDITIONS: [Str; 5] = [
    well_known_constants::POD_READY_TO_START_CONTAINERS,
    well_known_constants::INITIALIZED,
    well_known_constants::READY,
    well_known_constants::CONTAINERS_READY,
    well_known_constants::POD_SCHEDULED,
];

/// Sets the kubelet's conditions for the containers and the phase in `status`.
pub(super) fn set_conditions(pod: &Pod, status: &mut PodStatus, sandbox: bool, now: Time) {
    let mut conditions = std::mem::take(&mut status.conditions);
    if conditions.0.len() < OWN_CONDITIONS.len() {
        let mut roomy = Vec::with_capacity(OWN_CONDITIONS.len());
        roomy.extend_from_slice(&conditions.0);
        conditions.0 = roomy.into();
    }
    let (reason, message) = (Str::new(), Str::new());
    let plain = |kind, holds: bool| Condition::new(kind, holds, reason.clone(), message.clone());
    conditions.set(plain(well_known_constants::POD_READY_TO_START_CONTAINERS, sandbox), now);
    conditions.set(initialized(&pod.spec, status), now);
    let ready = containers_ready(&pod.spec, status);
    let gated =
        closed_gates(&pod.spec, &conditions).filter(|_| ready.status == ConditionStatus::True);
    let whole =
        gated.unwrap_or_else(|| Condition { kind: well_known_constants::READY, ..ready.clone() });
    conditions.set(whole, now);
    conditions.set(ready, now);
    if !conditions.is_true(&well_known_constants::POD_SCHEDULED) {
        conditions.set(plain(well_known_constants::POD_SCHEDULED, true), now);
    }
    status.conditions = conditions;
}

/// The Ready condition of a pod whose `readinessGates` are not all open: somebody outside the kubelet
/// opens them, by conditions of the same names.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/status/generate.go `GeneratePodReadyCondition`.
fn closed_gates(spec: &PodSpec, conditions: &Conditions) -> Option<Condition> {
    let gates = spec.rest.get("readinessGates")?.as_array()?;
    let names = gates.iter().filter_map(|gate| gate.get("conditionType")?.as_str());
    let closed =
        names.filter(|name| !conditions.is_true(name)).map(|name| match conditions.get(name) {
            None => {
                format!("corresponding condition of pod readiness gate {name:?} does not exist.")
            }
            Some(own) => format!(
                "the status of pod readiness gate {name:?} is not \"True\", but {:?}",
                own.status
            ),
        });
    let closed: Vec<String> = closed.collect();
    let message = Str::from(closed.join(", "));
    let reason = arcstr::literal!("ReadinessGatesNotReady");
    (!closed.is_empty())
        .then(|| Condition::new(well_known_constants::READY, false, reason, message))
}

/// The conditions of `status` that the kubelet writes; DisruptionTarget only when it is the one that
/// `disrupts` the pod.
pub(super) fn own_conditions(conditions: &Conditions, disrupts: bool) -> Conditions {
    let is_own = |known: &Condition| {
        OWN_CONDITIONS.contains(&known.kind)
            || is_resize_condition(&known.kind)
            || disrupts && known.kind == well_known_constants::DISRUPTION_TARGET
    };
    if conditions.0.iter().all(is_own) {
        return conditions.clone();
    }
    Conditions(conditions.0.iter().filter(|known| is_own(known)).cloned().collect())
}

fn find<'s>(statuses: &'s [ContainerStatus], container: &Container) -> Option<&'s ContainerStatus> {
    statuses.iter().find(|status| status.name == container.name)
}

fn failing(kind: Str, reason: Str, unknown: &[&str], bad: (&str, &[&str])) -> Condition {
    let mut parts = Vec::new();
    if !unknown.is_empty() {
        parts.push(format!("containers with unknown status: {}", go_list(unknown)));
    }
    if !bad.1.is_empty() {
        parts.push(format!("containers with {} status: {}", bad.0, go_list(bad.1)));
    }
    Condition::new(kind, false, reason, Str::from(parts.join(", ")))
}

fn containers_ready(spec: &PodSpec, status: &PodStatus) -> Condition {
    let kind = well_known_constants::CONTAINERS_READY;
    let (mut unknown, mut unready) = (Vec::new(), Vec::new());
    let mut look = |container: &'_ Container, found: Option<&ContainerStatus>| match found {
        None => unknown.push(container.name.clone()),
        Some(found) if !found.ready => unready.push(container.name.clone()),
        Some(_) => {}
    };
    for container in spec.init_containers.iter().filter(|own| is_sidecar(own)) {
        look(container, find(&status.init_container_statuses, container));
    }
    for container in &*spec.containers {
        look(container, find(&status.container_statuses, container));
    }
    match status.phase {
        PodPhase::Succeeded if unknown.is_empty() => {
            Condition::new(kind, false, POD_COMPLETED, Str::new())
        }
        PodPhase::Failed => Condition::new(kind, false, POD_FAILED, Str::new()),
        PodPhase::Pending | PodPhase::Running | PodPhase::Succeeded | PodPhase::Unknown => {
            if unknown.is_empty() && unready.is_empty() {
                return Condition::new(kind, true, Str::new(), Str::new());
            }
            let (unknown, unready) = (texts(&unknown), texts(&unready));
            failing(kind, CONTAINERS_NOT_READY, &unknown, ("unready", &unready))
        }
    }
}

fn texts(names: &[Str]) -> Vec<&str> {
    names.iter().map(Str::as_str).collect()
}

fn initialized(spec: &PodSpec, status: &PodStatus) -> Condition {
    let kind = well_known_constants::INITIALIZED;
    let (mut unknown, mut incomplete) = (Vec::new(), Vec::new());
    for container in &*spec.init_containers {
        match find(&status.init_container_statuses, container) {
            None => unknown.push(container.name.as_str()),
            Some(found) => {
                let done =
                    if is_sidecar(container) { found.started == Some(true) } else { found.ready };
                if !done {
                    incomplete.push(container.name.as_str());
                }
            }
        }
    }
    if status.phase == PodPhase::Succeeded && unknown.is_empty() {
        return Condition::new(kind, true, POD_COMPLETED, Str::new());
    }
    let good = unknown.is_empty() && incomplete.is_empty();
    if good || super::compute_pod_phase::has_started(status) {
        return Condition::new(kind, true, Str::new(), Str::new());
    }
    failing(kind, CONTAINERS_NOT_INITIALIZED, &unknown, ("incomplete", &incomplete))
}

/// Whether an init container has ended well.
pub(super) fn ended_well(state: &ContainerState) -> bool {
    state.terminated.as_ref().is_some_and(|end| end.exit_code == 0)
}
