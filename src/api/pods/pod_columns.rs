//! The columns of `kubectl get pods`: ready containers, overall status and restart count.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go `printPod`.

use serde_json::Value;

use crate::api::meta::Time;
use crate::api::pod::{Container, Pod, RestartPolicy};
use crate::api::pod_status::{ContainerStateTerminated, ContainerStatus, PodStatus};
use crate::api::printer_columns::{self, Column};
use crate::api::well_known_constants;

/// The reason of a pod whose node does not answer.
/// Source: kubernetes/kubernetes:pkg/util/node/node.go `NodeUnreachablePodReason`.
const NODE_LOST: &str = "NodeLost";

/// The table of pods.
pub(crate) const COLUMNS: &[Column<Pod>] = &[
    Column::NAME,
    Column::new("Ready", |it, _| {
        let sidecars = it.spec.init_containers.iter().filter(|own| is_sidecar(own)).count();
        format!("{}/{}", Counts::of(it).ready, it.spec.containers.len() + sidecars)
    }),
    Column::new("Status", |it, _| word(it)),
    Column::new("Restarts", |it, now| Counts::of(it).restarts.shown(now)),
    Column::AGE,
    Column::wide("IP", |it, _| {
        let first = it.metadata.rest.at("/status/podIPs/0/ip").and_then(Value::as_str);
        let own = Some(it.status.pod_ip.as_str()).filter(|own| !own.is_empty());
        printer_columns::or_none(own.or(first).unwrap_or_default())
    }),
    Column::wide("Node", |it, _| printer_columns::or_none(&it.spec.node_name)),
    Column::wide("Nominated Node", |it, _| {
        printer_columns::or_none(&it.status.nominated_node_name)
    }),
    Column::wide("Readiness Gates", readiness_gates),
];

fn is_sidecar(container: &Container) -> bool {
    container.restart_policy == Some(RestartPolicy::Always)
}

/// How many of the conditions that others must set hold: `1/3`.
fn readiness_gates(pod: &Pod, _: Time) -> String {
    let gates = pod.spec.rest.get("readinessGates").and_then(Value::as_array);
    let Some(gates) = gates.filter(|gates| !gates.is_empty()) else {
        return printer_columns::or_none("");
    };
    let kind = |gate: &Value| gate.get("conditionType").and_then(Value::as_str).map(str::to_owned);
    let holds = |kind: &String| pod.status.conditions.is_true(kind);
    format!("{}/{}", gates.iter().filter_map(kind).filter(holds).count(), gates.len())
}

/// What the containers of a pod come to in numbers.
#[derive(Clone, Copy, Default)]
struct Counts {
    /// Those that take requests.
    ready: usize,
    restarts: Restarts,
    /// The place of the init container that is at work.
    at_work: Option<usize>,
}

/// How often containers were started again, and when one of them last ended.
#[derive(Clone, Copy, Default)]
struct Restarts {
    count: i32,
    last_end: Option<Time>,
}

impl Restarts {
    fn add(&mut self, own: &ContainerStatus) {
        self.count += own.restart_count;
        let end = own.last_state.terminated.as_ref().map(|end| end.finished_at);
        // Nobody wrote when: no time to show.
        self.last_end = self.last_end.max(end.filter(|end| *end != Time::default()));
    }

    /// `3 (20s ago)`
    fn shown(self, now: Time) -> String {
        let Restarts { count, last_end } = self;
        match last_end.filter(|_| count != 0) {
            Some(end) => format!("{count} ({} ago)", printer_columns::since(Some(end), now)),
            None => count.to_string(),
        }
    }
}

impl Counts {
    /// Restarts of init containers that are done do not count any more.
    fn of(pod: &Pod) -> Counts {
        let mut counts = Counts::default();
        let (mut of_all, mut of_sidecars) = (Restarts::default(), Restarts::default());
        for (place, own) in pod.status.init_container_statuses.iter().enumerate() {
            let spec = pod.spec.init_containers.iter().rfind(|spec| spec.name == own.name);
            let is_beside = spec.is_some_and(is_sidecar);
            of_all.add(own);
            if is_beside {
                of_sidecars.add(own);
            }
            if own.state.terminated.as_ref().is_some_and(|end| end.exit_code == 0) {
                continue;
            }
            if is_beside && own.started == Some(true) {
                counts.ready += usize::from(own.ready);
                continue;
            }
            counts.at_work = Some(place);
            break;
        }
        counts.restarts = of_all;
        if counts.at_work.is_none() || is_initialized(pod) {
            counts.restarts = of_sidecars;
            for own in &pod.status.container_statuses {
                counts.restarts.add(own);
                counts.ready += usize::from(is_serving(own));
            }
        }
        counts
    }
}

fn is_initialized(pod: &Pod) -> bool {
    pod.status.conditions.is_true(well_known_constants::INITIALIZED.as_str())
}

/// Whether a container runs and takes requests.
fn is_serving(own: &ContainerStatus) -> bool {
    let state = &own.state;
    let waits = state.waiting.as_ref().is_some_and(|it| !it.reason.is_empty());
    own.ready && state.running.is_some() && state.terminated.is_none() && !waits
}

/// One word for the state of all containers. Init containers have the first word, as long as one of
/// them is at work.
fn word(pod: &Pod) -> String {
    let status = &pod.status;
    if pod.metadata.is_terminating() {
        if status.reason == NODE_LOST {
            return "Unknown".to_owned();
        }
        if !pod.is_terminal() {
            return "Terminating".to_owned();
        }
    }
    let Some(place) = Counts::of(pod).at_work else {
        return word_of_containers(pod, first_word(status));
    };
    let progress = || format!("{place}/{}", pod.spec.init_containers.len());
    let said = status.init_container_statuses.get(place).and_then(init_word);
    let word = format!("Init:{}", said.unwrap_or_else(progress));
    if is_initialized(pod) { word_of_containers(pod, word) } else { word }
}

/// The first container that has something to say gives the word, else it stays.
fn word_of_containers(pod: &Pod, mut word: String) -> String {
    let (mut is_running, mut error) = (false, None);
    for own in pod.status.container_statuses.iter().rev() {
        if let Some(waiting) = own.state.waiting.as_ref().filter(|it| !it.reason.is_empty()) {
            word = waiting.reason.to_string();
        } else if let Some(end) = &own.state.terminated {
            word = end_word(end);
            error = (end.exit_code != 0).then(|| word.clone()).or(error);
        } else if is_serving(own) {
            is_running = true;
        }
    }
    // One that has done its work does not speak for one that runs or has failed.
    if word == "Completed" {
        if is_running && pod.is_ready() {
            word = "Running".to_owned();
        } else if let Some(error) = error {
            word = error;
        } else if is_running {
            word = "NotReady".to_owned();
        }
    }
    word
}

/// What is said of the pod as a whole.
fn first_word(status: &PodStatus) -> String {
    let scheduled = status.conditions.get(well_known_constants::POD_SCHEDULED.as_str());
    let gated = scheduled.filter(|condition| condition.reason == "SchedulingGated");
    match gated {
        Some(gated) => gated.reason.to_string(),
        None if status.reason.is_empty() => format!("{:?}", status.phase),
        None => status.reason.to_string(),
    }
}

/// What an init container that is not done says; none when it only needs time.
fn init_word(own: &ContainerStatus) -> Option<String> {
    if let Some(end) = &own.state.terminated {
        return Some(end_word(end));
    }
    let reason = own.state.waiting.as_ref()?.reason.as_str();
    (!["", "PodInitializing"].contains(&reason)).then(|| reason.to_owned())
}

fn end_word(end: &ContainerStateTerminated) -> String {
    if end.reason.is_empty() {
        return format!("ExitCode:{}", end.exit_code);
    }
    end.reason.to_string()
}
