//! Builds the components layer, which shows the current activity of the controller manager and the scheduler.

use crate::api::{Kind, Object, ObjectKey};
use crate::cluster::{ActorRole, ElectionGroup};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ComponentsLayer, ElementState, NodeView, ObjectCard, PodStartup, StartupStep,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::is_process_running;
use crate::kernel::StableSort as _;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;

use super::super::missing_pods::workloads_with_replica_counts;
use super::{MACHINES_MAX, pod_startup};

/// The maximum number of workloads listed on the controller manager's card.
const WORKLOADS_MAX: usize = 3;

pub(super) fn build_components(cx: &ViewContext<'_>, cluster: &ClusterPicture) -> ComponentsLayer {
    let mut startup = pod_startup::select_pod_startup_to_track(cx, cluster);
    let mut controllers = component_card(
        cx,
        (ElectionGroup::Controllers, ActorRole::Controllers),
        (LayerLabel::Controllers, "controller-manager"),
    );
    let mut scheduler = component_card(
        cx,
        (ElectionGroup::Scheduler, ActorRole::Scheduler),
        (LayerLabel::Scheduler, "kube-scheduler"),
    );
    if let Some(startup) = &mut startup {
        let actor = match startup.current_step() {
            Some(StartupStep::Owner | StartupStep::Stored | StartupStep::Endpoint) => {
                Some(&mut controllers)
            }
            Some(StartupStep::Bound) => Some(&mut scheduler),
            Some(
                StartupStep::Kubelet
                | StartupStep::Pulled
                | StartupStep::Started
                | StartupStep::Ready,
            )
            | None => None,
        };
        match actor {
            Some(actor) if actor.state == ElementState::Well => {
                actor.state =
                    if startup.is_stuck { ElementState::Degraded } else { ElementState::Starting };
            }
            Some(_) => startup.is_stuck = true,
            None => {}
        }
    }
    controllers.lines.extend(replica_lines(cx));
    scheduler.lines.extend(startup.as_ref().and_then(placement_line));
    if cluster.queue > 1 {
        scheduler
            .lines
            .push(LayerLabel::Queue.fill(cx.lang, &[("count", cluster.queue.to_string())]));
    }
    for card in [&mut controllers, &mut scheduler].into_iter().filter(|card| card.lines.is_empty())
    {
        card.lines.push(LayerLabel::Idle.text(cx.lang).to_owned());
        card.state = card.state.max(ElementState::Idle);
    }
    let runtimes =
        cluster.nodes().take(MACHINES_MAX).map(|node| (node.name.clone(), runtime_name(cx, node)));
    ComponentsLayer { controllers, scheduler, runtimes: runtimes.collect(), startup }
}

/// Builds the card of a leader-elected component.
fn component_card(
    cx: &ViewContext<'_>,
    (group, role): (ElectionGroup, fn(u32) -> ActorRole),
    (name, process): (LayerLabel, &str),
) -> ObjectCard {
    let directory = &cx.seen.directory;
    let slots =
        || (0..directory.counts().control_planes).map(|number| directory.slot(role(number)));
    let leader = cx.run.sim().world().leader(group, |slot| is_process_running(cx, slot));
    let (state, status) = match leader {
        Some(_) => (ElementState::Well, None),
        None if slots().any(|slot| is_process_running(cx, slot)) => {
            (ElementState::Idle, Some(LayerLabel::NoLeader.text(cx.lang).to_owned()))
        }
        None => (ElementState::Broken, Some(format!("✖ {}", LayerLabel::Stopped.text(cx.lang)))),
    };
    ObjectCard {
        target: leader.or_else(|| slots().next()).map(Target::Process),
        kind: name.text(cx.lang).to_owned(),
        lines: status.into_iter().collect(),
        footer: process.to_owned(),
        state,
    }
}

/// Formats actual and desired replica counts, mismatched workloads first.
fn replica_lines(cx: &ViewContext<'_>) -> Vec<String> {
    let mut counts: Vec<_> = workloads_with_replica_counts(cx).take(super::OBJECTS_MAX).collect();
    counts.stable_sort_by_key(|(_, [actual, desired])| actual == desired);
    let line = |(object, [actual, desired]): (&Object, [u64; 2])| {
        let name = object.meta().name.to_string();
        LayerLabel::Replicas.fill(
            cx.lang,
            &[("name", name), ("have", actual.to_string()), ("wanted", desired.to_string())],
        )
    };
    counts.into_iter().take(WORKLOADS_MAX).map(line).collect()
}

/// Formats the scheduler's node choice for the tracked pod.
fn placement_line(startup: &PodStartup) -> Option<String> {
    let step = startup.current_step().filter(|step| *step >= StartupStep::Bound)?;
    let sign = if step == StartupStep::Bound { '○' } else { '✔' };
    Some(format!("{sign} {} → {}", startup.name, startup.node.as_deref().unwrap_or("?")))
}

/// The name of the container runtime, from a version such as `containerd://2.1.4`.
fn runtime_name(cx: &ViewContext<'_>, node: &NodeView) -> String {
    let object = cx.seen.model.get(Kind::Node, &ObjectKey::new("", node.name.clone()));
    let Some(Object::Node(object)) = object else { return "runtime".to_owned() };
    let version = &object.status.node_info.container_runtime_version;
    version.split_once(':').map_or("runtime", |(name, _)| name).to_owned()
}
