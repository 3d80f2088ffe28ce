//! The faults of processes, links and pods that a reader can inject and clear in a figure, as scenario steps.

use crate::cluster::ActorRole;
use crate::dashboard::fault_toggles::{FaultToggle, crash_toggle};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{MachineFault, NodeView, ProcessView};
use crate::dashboard::view_context::ViewContext;
use crate::narration::fact_sentence;
use crate::ui_texts::Key as _;
use crate::ui_texts::figures::FigureControlLabel;

use super::canvas::{StatusColor, SvgCanvas};

/// Stops or starts a process.
pub(super) fn process_toggle(
    canvas: &SvgCanvas,
    process: &ProcessView,
    display_name: &str,
) -> Option<FaultToggle> {
    let machine = process.machine.as_str();
    let target = match process.role {
        ActorRole::ApiServer(number) => format!("apiserver({})", number + 1),
        ActorRole::Etcd(number) => format!("etcd({})", number + 1),
        ActorRole::Scheduler(number) => format!("scheduler({})", number + 1),
        ActorRole::Controllers(number) => format!("controller_manager({})", number + 1),
        ActorRole::Kubelet(_) => format!("kubelet({machine:?})"),
        ActorRole::Runtime(_) => format!("runtime({machine:?})"),
        ActorRole::Proxy(_) => format!("proxy({machine:?})"),
        ActorRole::Kubectl
        | ActorRole::Balancer
        | ActorRole::Metrics
        | ActorRole::Traffic(_)
        | ActorRole::Autoscaler
        | ActorRole::Authorizer
        | ActorRole::Cloud => return None,
    };
    let label =
        if process.is_running { FigureControlLabel::Stop } else { FigureControlLabel::Start };
    Some(crash_toggle(
        &process.name,
        label.fill(canvas.lang, &[("name", display_name)]),
        &target,
        !process.is_running,
    ))
}

/// Cuts the network between two lists of targets, or heals it.
pub(super) fn partition_toggle(
    canvas: &SvgCanvas,
    name: &str,
    [a, b]: [&str; 2],
    is_cut: bool,
) -> FaultToggle {
    let cut = format!("partition([{a}], [{b}], name: {name:?})");
    let heal = format!("heal({name:?})");
    let last = canvas
        .applied_steps
        .iter()
        .rfind(|step| **step == cut || **step == heal || *step == "heal");
    let step = match (is_cut, last == Some(&cut)) {
        (false, _) => cut,
        (true, true) => heal,
        // The partition was created elsewhere, so its name is unknown.
        (true, false) => "heal".to_owned(),
    };
    let label = if is_cut { FigureControlLabel::Heal } else { FigureControlLabel::Cut }
        .fill(canvas.lang, &[("name", name)]);
    FaultToggle::new(&format!("link:{name}"), label, step, is_cut)
}

/// Returns the toggle that cuts or restores the link between a node and the control plane.
pub(super) fn uplink_toggle(
    canvas: &SvgCanvas,
    cx: &ViewContext<'_>,
    node: &NodeView,
) -> FaultToggle {
    let planes = 1..=cx.seen.directory.counts().control_planes;
    let planes: Vec<String> = planes.map(|number| format!("control_plane({number})")).collect();
    let target = format!("node({:?})", node.name.as_str());
    partition_toggle(
        canvas,
        &node.name,
        [&target, &planes.join(", ")],
        node.fault == Some(MachineFault::Cut),
    )
}

/// Returns a toggle that deletes a pod that still exists in the API server. The first such toggle is also
/// registered under the key `pod`.
fn delete_pod_toggle(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    target: &Target,
) -> Option<FaultToggle> {
    let Target::Object(kind @ crate::api::Kind::Pod, key) = target else { return None };
    cx.seen.model.get(*kind, key).filter(|pod| !pod.meta().is_terminating())?;
    let step = format!("delete({:?})", fact_sentence::object_name(*kind, key));
    let any = FigureControlLabel::DeleteAnyPod.text(canvas.lang).to_owned();
    canvas.add_toggle(FaultToggle::new("pod", any, step.clone(), false));
    let label = FigureControlLabel::DeletePod.fill(canvas.lang, &[("name", key.name.as_str())]);
    Some(FaultToggle::new(&format!("pod:{}", key.name), label, step, false))
}

/// Opens the SVG group of a pod. A pod that cannot be deleted, such as a terminating pod, is still
/// selectable.
pub(super) fn open_pod_group(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    target: Option<&Target>,
    tone: StatusColor,
) {
    let toggle = target
        .filter(|_| tone != StatusColor::Lost)
        .and_then(|target| delete_pod_toggle(canvas, cx, target));
    match (toggle, target) {
        (None, Some(Target::Object(crate::api::Kind::Pod, key))) => {
            canvas.open_selectable_group(tone, &format!("pod:{}", key.name));
        }
        (toggle, _) => canvas.open_group(tone, toggle),
    }
}
