//! The columns of `kubectl get pods`: ready containers, overall status and restart count.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go `printPod`.

use serde_json::Value;

use crate::api::meta::Time;
use crate::api::pod::{Container, Pod, RestartPolicy};
use crate::api::pod_status::{ContainerStateTerminated, ContainerStatus, PodStatus};
use crate::api::printer_columns::{self, Column};
use crate::api::well_known_constants;

/// The status reason of a pod whose node is unreachable.
/// Source: kubernetes/kubernetes:pkg/util/node/node.go `NodeUnreachablePodReason`.
const NODE_LOST: &str = "NodeLost";

pub(crate) const COLUMNS: &[Column<Pod>] = &[
    Column::NAME,
    Column::new("Ready", |pod, _| {
        let sidecars = pod.spec.init_containers.iter().filter(|spec| is_sidecar(spec)).count();
        format!("{}/{}", ContainerCounts::from_pod(pod).ready, pod.spec.containers.len() + sidecars)
    }),
    Column::new("Status", |pod, _| format_status(pod)),
    Column::new("Restarts", |pod, now| ContainerCounts::from_pod(pod).restarts.format(now)),
    Column::AGE,
    Column::wide("IP", |pod, _| {
        let first = pod.metadata.rest.at("/status/podIPs/0/ip").and_then(Value::as_str);
        let ip = Some(pod.status.pod_ip.as_str()).filter(|ip| !ip.is_empty());
        printer_columns::or_none(ip.or(first).unwrap_or_default())
    }),
    Column::wide("Node", |pod, _| printer_columns::or_none(&pod.spec.node_name)),
    Column::wide("Nominated Node", |pod, _| {
        printer_columns::or_none(&pod.status.nominated_node_name)
    }),
    Column::wide("Readiness Gates", format_readiness_gates),
];

fn is_sidecar(container: &Container) -> bool {
    container.restart_policy == Some(RestartPolicy::Always)
}

/// Formats the number of satisfied readiness gates, such as `1/3`.
fn format_readiness_gates(pod: &Pod, _: Time) -> String {
    let gates = pod.spec.rest.get("readinessGates").and_then(Value::as_array);
    let Some(gates) = gates.filter(|gates| !gates.is_empty()) else {
        return printer_columns::or_none("");
    };
    let kind = |gate: &Value| gate.get("conditionType").and_then(Value::as_str).map(str::to_owned);
    let is_true = |kind: &String| pod.status.conditions.is_true(kind);
    format!("{}/{}", gates.iter().filter_map(kind).filter(is_true).count(), gates.len())
}

#[derive(Clone, Copy, Default)]
struct ContainerCounts {
    ready: usize,
    restarts: RestartSummary,
    /// The index of the first init container that has not finished.
    current_init: Option<usize>,
}

/// The total restart count and the time of the last termination.
#[derive(Clone, Copy, Default)]
struct RestartSummary {
    count: i32,
    last_end: Option<Time>,
}

impl RestartSummary {
    fn add_container_restarts(&mut self, status: &ContainerStatus) {
        self.count += status.restart_count;
        let end = status.last_state.terminated.as_ref().map(|end| end.finished_at);
        // Ignore an unset timestamp.
        self.last_end = self.last_end.max(end.filter(|end| *end != Time::default()));
    }

    /// Formats the column like `3 (20s ago)`.
    fn format(self, now: Time) -> String {
        let RestartSummary { count, last_end } = self;
        match last_end.filter(|_| count != 0) {
            Some(end) => format!("{count} ({} ago)", printer_columns::format_age(Some(end), now)),
            None => count.to_string(),
        }
    }
}

impl ContainerCounts {
    /// Init container restarts are no longer counted once the pod is initialized.
    fn from_pod(pod: &Pod) -> ContainerCounts {
        let mut counts = ContainerCounts::default();
        let (mut init_restarts, mut sidecar_restarts) =
            (RestartSummary::default(), RestartSummary::default());
        for (index, status) in pod.status.init_container_statuses.iter().enumerate() {
            let spec = pod.spec.init_containers.iter().rfind(|spec| spec.name == status.name);
            let sidecar = spec.is_some_and(is_sidecar);
            init_restarts.add_container_restarts(status);
            if sidecar {
                sidecar_restarts.add_container_restarts(status);
            }
            if status.state.terminated.as_ref().is_some_and(|end| end.exit_code == 0) {
                continue;
            }
            if sidecar && status.started == Some(true) {
                counts.ready += usize::from(status.ready);
                continue;
            }
            counts.current_init = Some(index);
            break;
        }
        counts.restarts = init_restarts;
        if counts.current_init.is_none() || is_initialized(pod) {
            counts.restarts = sidecar_restarts;
            for status in &pod.status.container_statuses {
                counts.restarts.add_container_restarts(status);
                counts.ready += usize::from(is_serving(status));
            }
        }
        counts
    }
}

fn is_initialized(pod: &Pod) -> bool {
    pod.status.conditions.is_true(well_known_constants::INITIALIZED.as_str())
}

fn is_serving(status: &ContainerStatus) -> bool {
    let state = &status.state;
    let is_waiting = state.waiting.as_ref().is_some_and(|waiting| !waiting.reason.is_empty());
    status.ready && state.running.is_some() && state.terminated.is_none() && !is_waiting
}

/// Formats the STATUS column. An unfinished init container takes precedence.
fn format_status(pod: &Pod) -> String {
    let status = &pod.status;
    if pod.metadata.is_terminating() {
        if status.reason == NODE_LOST {
            return "Unknown".to_owned();
        }
        if !pod.is_terminal() {
            return "Terminating".to_owned();
        }
    }
    let Some(index) = ContainerCounts::from_pod(pod).current_init else {
        return container_status_reason(pod, pod_reason(status));
    };
    let progress = || format!("{index}/{}", pod.spec.init_containers.len());
    let detail = status.init_container_statuses.get(index).and_then(init_container_reason);
    let reason = format!("Init:{}", detail.unwrap_or_else(progress));
    if is_initialized(pod) { container_status_reason(pod, reason) } else { reason }
}

/// Returns the reason of the first waiting or terminated container, or `reason` if there is none.
fn container_status_reason(pod: &Pod, mut reason: String) -> String {
    let (mut is_running, mut error) = (false, None);
    for status in pod.status.container_statuses.iter().rev() {
        if let Some(waiting) =
            status.state.waiting.as_ref().filter(|waiting| !waiting.reason.is_empty())
        {
            reason = waiting.reason.to_string();
        } else if let Some(end) = &status.state.terminated {
            reason = termination_reason(end);
            error = (end.exit_code != 0).then(|| reason.clone()).or(error);
        } else if is_serving(status) {
            is_running = true;
        }
    }
    // Do not show `Completed` while another container is running or has failed.
    if reason == "Completed" {
        if is_running && pod.is_ready() {
            reason = "Running".to_owned();
        } else if let Some(error) = error {
            reason = error;
        } else if is_running {
            reason = "NotReady".to_owned();
        }
    }
    reason
}

/// Returns the pod-level reason, or the phase if there is none.
fn pod_reason(status: &PodStatus) -> String {
    let scheduled = status.conditions.get(well_known_constants::POD_SCHEDULED.as_str());
    let gated = scheduled.filter(|condition| condition.reason == "SchedulingGated");
    match gated {
        Some(gated) => gated.reason.to_string(),
        None if status.reason.is_empty() => format!("{:?}", status.phase),
        None => status.reason.to_string(),
    }
}

/// Returns why an init container has failed or is waiting, or `None` if it is progressing normally.
fn init_container_reason(status: &ContainerStatus) -> Option<String> {
    if let Some(end) = &status.state.terminated {
        return Some(termination_reason(end));
    }
    let reason = status.state.waiting.as_ref()?.reason.as_str();
    (!["", "PodInitializing"].contains(&reason)).then(|| reason.to_owned())
}

fn termination_reason(end: &ContainerStateTerminated) -> String {
    if end.reason.is_empty() {
        return format!("ExitCode:{}", end.exit_code);
    }
    end.reason.to_string()
}
