//! Builds the containers layer, which shows each pod's containers with the status that the kubelet reports.

use crate::api::pod::{ContainerStatus, Probe, RestartPolicy};
use crate::api::{Container, Pod};
use crate::dashboard::picture::{ClusterPicture, ConnectionChain, ElementState, ObjectCard};
use crate::dashboard::view_context::ViewContext;
use crate::observe::{PodState, is_system_pod};
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::ui_texts::{Key as _, Lang};

use super::super::opened_pod;
use super::{OBJECTS_MAX, pod_tile, target_pod};

/// Builds the diagram of the pod that the user has opened, or of all application pods if no pod is open.
pub(super) fn build_pod_diagrams(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Vec<ConnectionChain> {
    let pods: Vec<&Pod> = match cx.inside.and_then(opened_pod) {
        Some(target) => target_pod(cx, &target).into_iter().collect(),
        None => {
            cx.seen.model.of::<Pod>().filter(|pod| !is_system_pod(pod)).take(OBJECTS_MAX).collect()
        }
    };
    pods.into_iter().map(|pod| pod_diagram(cluster, pod, cx.lang)).collect()
}

fn pod_diagram(cluster: &ClusterPicture, pod: &Pod, lang: Lang) -> ConnectionChain {
    let tile = pod_tile(cluster, pod);
    let statuses =
        || pod.status.init_container_statuses.iter().chain(pod.status.container_statuses.iter());
    let init = pod.spec.init_containers.iter().map(|container| {
        let is_sidecar = container.restart_policy == Some(RestartPolicy::Always);
        (if is_sidecar { LayerLabel::Sidecar } else { LayerLabel::InitContainer }, container)
    });
    let all =
        init.chain(pod.spec.containers.iter().map(|container| (LayerLabel::Container, container)));
    let containers = all.map(|(role, container)| {
        let status = statuses().find(|status| status.name == container.name);
        let mut card = container_card((role, container), status, lang);
        if tile.state == ElementState::Lost {
            // The node is lost, so hide the container state and probe results that its kubelet last reported.
            (card.state, card.lines[1]) =
                (ElementState::Lost, LayerLabel::ContainerLost.text(lang).to_owned());
            card.lines.iter_mut().for_each(|line| *line = line.replace(" ✔", "").replace(" ✖", ""));
        }
        card
    });
    let containers = containers.collect();
    let footer = format!("{} · {}", PodState::of(pod).word, pod.spec.node_name);
    let card = ObjectCard {
        target: tile.target,
        kind: "Pod".to_owned(),
        lines: vec![tile.name],
        footer: footer.trim_end_matches([' ', '·']).to_owned(),
        state: tile.state,
    };
    ConnectionChain { card, containers, ..ConnectionChain::default() }
}

/// Builds a container's card, with lines for its name, state, restart count, last exit and probes.
fn container_card(
    (role, container): (LayerLabel, &Container),
    status: Option<&ContainerStatus>,
    lang: Lang,
) -> ObjectCard {
    let waiting = (ElementState::Idle, LayerLabel::ContainerWaits.text(lang).to_owned());
    let (state, word) =
        status.and_then(|status| describe_state(role, status, lang)).unwrap_or(waiting);
    let restarts = status.map_or(0, |status| status.restart_count).to_string();
    let mut lines = vec![
        container.name.to_string(),
        word,
        LayerLabel::Restarts.fill(lang, &[("count", restarts)]),
    ];
    lines.extend(status.and_then(|status| status.last_state.terminated.as_ref()).map(|exit| {
        LayerLabel::LastExit.fill(
            lang,
            &[("reason", exit.reason.to_string()), ("code", exit.exit_code.to_string())],
        )
    }));
    let running = status.filter(|status| status.state.running.is_some());
    let has_started = running.map(|status| status.started == Some(true));
    let is_ready = running.filter(|_| has_started == Some(true)).map(|status| status.ready);
    // The liveness probe has no result, because the container status does not report it. A liveness failure
    // is visible only as a restart.
    let probes = [
        (LayerLabel::StartupProbe, container.startup_probe.as_ref(), has_started),
        (LayerLabel::ReadinessProbe, container.readiness_probe.as_ref(), is_ready),
        (LayerLabel::LivenessProbe, container.liveness_probe.as_ref(), None),
    ];
    if role != LayerLabel::InitContainer && probes.iter().all(|(_, probe, _)| probe.is_none()) {
        lines.push(LayerLabel::NoProbes.text(lang).to_owned());
    }
    lines.extend(probes.into_iter().filter_map(|(name, probe, has_passed)| {
        let sign = has_passed.map_or("", |has_passed| if has_passed { " ✔" } else { " ✖" });
        Some(format!("{}{sign} {}", name.text(lang), describe_probe(probe?)))
    }));
    ObjectCard { kind: role.text(lang).to_owned(), lines, state, ..ObjectCard::default() }
}

/// Returns a container's display state and label, or `None` while it is waiting for earlier init containers.
fn describe_state(
    role: LayerLabel,
    status: &ContainerStatus,
    lang: Lang,
) -> Option<(ElementState, String)> {
    let text = |key: LayerLabel| key.text(lang).to_owned();
    if let Some(exit) = &status.state.terminated {
        return Some(match exit.exit_code {
            0 => (ElementState::Idle, text(LayerLabel::ContainerDone)),
            code => (ElementState::Broken, format!("{} ({code})", exit.reason)),
        });
    }
    match status.state.waiting.as_ref().map(|waiting| waiting.reason.as_str()) {
        Some("PodInitializing") => None,
        Some(reason @ "ContainerCreating") => Some((ElementState::Starting, reason.to_owned())),
        Some(reason) => Some((ElementState::Broken, reason.to_owned())),
        None if status.ready || role == LayerLabel::InitContainer => {
            Some((ElementState::Well, text(LayerLabel::ContainerRuns)))
        }
        None => Some((ElementState::Starting, text(LayerLabel::ContainerNotReady))),
    }
}

fn describe_probe(probe: &Probe) -> String {
    let http = probe.http_get.as_ref().map(|get| format!(":{}{}", get.port, get.path));
    let tcp = || probe.tcp_socket.as_ref().map(|socket| format!("TCP :{}", socket.port));
    let exec = || probe.exec.as_ref().map(|exec| exec.command.join(" "));
    http.or_else(tcp).or_else(exec).unwrap_or_else(|| "gRPC".to_owned())
}
