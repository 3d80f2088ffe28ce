//! Computes the status of a pod: conditions, phase, containers.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/{kubelet_pods.go,status/generate.go}.

use crate::api::conditions::{Condition, ConditionStatus, Conditions};
use crate::api::pod::{ContainerState, ContainerStatus, PodStatus};
use crate::api::pod_resize::is_resize_condition;
use crate::api::{Container, Pod, PodPhase, PodSpec, Str, Time, well_known_constants};

use super::compute_pod_phase::is_sidecar;
use super::go_list_format::format_go_list;

const CONTAINERS_NOT_READY: Str = arcstr::literal!("ContainersNotReady");
const CONTAINERS_NOT_INITIALIZED: Str = arcstr::literal!("ContainersNotInitialized");
const POD_COMPLETED: Str = arcstr::literal!("PodCompleted");
const POD_FAILED: Str = arcstr::literal!("PodFailed");

/// The pod conditions that the kubelet owns.
pub(crate) const KUBELET_CONDITIONS: [Str; 5] = [
    well_known_constants::POD_READY_TO_START_CONTAINERS,
    well_known_constants::INITIALIZED,
    well_known_constants::READY,
    well_known_constants::CONTAINERS_READY,
    well_known_constants::POD_SCHEDULED,
];

/// Sets the kubelet's conditions for the containers and the phase in `status`.
pub(crate) fn set_conditions(pod: &Pod, status: &mut PodStatus, sandbox: bool, now: Time) {
    let mut conditions = std::mem::take(&mut status.conditions);
    if conditions.0.len() < KUBELET_CONDITIONS.len() {
        let mut reserved = Vec::with_capacity(KUBELET_CONDITIONS.len());
        reserved.extend_from_slice(&conditions.0);
        conditions.0 = reserved.into();
    }
    let (reason, message) = (Str::new(), Str::new());
    let plain =
        |kind, is_true: bool| Condition::new(kind, is_true, reason.clone(), message.clone());
    conditions.set(plain(well_known_constants::POD_READY_TO_START_CONTAINERS, sandbox), now);
    conditions.set(initialized_condition(&pod.spec, status), now);
    let ready = containers_ready_condition(&pod.spec, status);
    let gated = unmet_readiness_gates(&pod.spec, &conditions)
        .filter(|_| ready.status == ConditionStatus::True);
    let pod_ready =
        gated.unwrap_or_else(|| Condition { kind: well_known_constants::READY, ..ready.clone() });
    conditions.set(pod_ready, now);
    conditions.set(ready, now);
    if !conditions.is_true(&well_known_constants::POD_SCHEDULED) {
        conditions.set(plain(well_known_constants::POD_SCHEDULED, true), now);
    }
    status.conditions = conditions;
}

/// Returns a Ready condition with status False if the pod has unmet `readinessGates`. Another controller
/// satisfies a gate by setting the pod condition of the same name.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/status/generate.go `GeneratePodReadyCondition`.
fn unmet_readiness_gates(spec: &PodSpec, conditions: &Conditions) -> Option<Condition> {
    let gates = spec.rest.get("readinessGates")?.as_array()?;
    let names = gates.iter().filter_map(|gate| gate.get("conditionType")?.as_str());
    let unmet =
        names.filter(|name| !conditions.is_true(name)).map(|name| match conditions.get(name) {
            None => {
                format!("corresponding condition of pod readiness gate {name:?} does not exist.")
            }
            Some(condition) => format!(
                "the status of pod readiness gate {name:?} is not \"True\", but {:?}",
                condition.status
            ),
        });
    let unmet: Vec<String> = unmet.collect();
    let message = Str::from(unmet.join(", "));
    let reason = arcstr::literal!("ReadinessGatesNotReady");
    (!unmet.is_empty()).then(|| Condition::new(well_known_constants::READY, false, reason, message))
}

/// Keeps the conditions that the kubelet owns, including DisruptionTarget if `disrupts` is set.
pub(crate) fn kubelet_conditions(conditions: &Conditions, disrupts: bool) -> Conditions {
    let is_owned = |condition: &Condition| {
        KUBELET_CONDITIONS.contains(&condition.kind)
            || is_resize_condition(&condition.kind)
            || disrupts && condition.kind == well_known_constants::DISRUPTION_TARGET
    };
    if conditions.0.iter().all(is_owned) {
        return conditions.clone();
    }
    Conditions(conditions.0.iter().filter(|condition| is_owned(condition)).cloned().collect())
}

fn find_status<'s>(
    statuses: &'s [ContainerStatus],
    container: &Container,
) -> Option<&'s ContainerStatus> {
    statuses.iter().find(|status| status.name == container.name)
}

fn false_condition(kind: Str, reason: Str, unknown: &[&str], bad: (&str, &[&str])) -> Condition {
    let mut parts = Vec::new();
    if !unknown.is_empty() {
        parts.push(format!("containers with unknown status: {}", format_go_list(unknown)));
    }
    if !bad.1.is_empty() {
        parts.push(format!("containers with {} status: {}", bad.0, format_go_list(bad.1)));
    }
    Condition::new(kind, false, reason, Str::from(parts.join(", ")))
}

fn containers_ready_condition(spec: &PodSpec, status: &PodStatus) -> Condition {
    let kind = well_known_constants::CONTAINERS_READY;
    let (mut unknown, mut unready) = (Vec::new(), Vec::new());
    let mut classify = |container: &'_ Container, found: Option<&ContainerStatus>| match found {
        None => unknown.push(container.name.clone()),
        Some(found) if !found.ready => unready.push(container.name.clone()),
        Some(_) => {}
    };
    for container in spec.init_containers.iter().filter(|container| is_sidecar(container)) {
        classify(container, find_status(&status.init_container_statuses, container));
    }
    for container in spec.regular_containers() {
        classify(container, find_status(&status.container_statuses, container));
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
            let (unknown, unready) = (as_strs(&unknown), as_strs(&unready));
            false_condition(kind, CONTAINERS_NOT_READY, &unknown, ("unready", &unready))
        }
    }
}

fn as_strs(names: &[Str]) -> Vec<&str> {
    names.iter().map(Str::as_str).collect()
}

fn initialized_condition(spec: &PodSpec, status: &PodStatus) -> Condition {
    let kind = well_known_constants::INITIALIZED;
    let (mut unknown, mut incomplete) = (Vec::new(), Vec::new());
    for container in &*spec.init_containers {
        match find_status(&status.init_container_statuses, container) {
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
    if good || super::compute_pod_phase::has_any_container_started(status) {
        return Condition::new(kind, true, Str::new(), Str::new());
    }
    false_condition(kind, CONTAINERS_NOT_INITIALIZED, &unknown, ("incomplete", &incomplete))
}

pub(crate) fn has_succeeded(state: &ContainerState) -> bool {
    state.terminated.as_ref().is_some_and(|end| end.exit_code == 0)
}
