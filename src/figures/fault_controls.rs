//! What a reader can break and repair, each as steps in a scenario's words.

use crate::cluster::ActorRole;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{MachineFault, NodeView, ProcessView};
use crate::dashboard::view_context::ViewContext;
use crate::narration::fact_sentence;
use crate::texts::Key as _;
use crate::texts::figures::FigureControl as W;

use super::canvas::Canvas;
use super::spec::Switch;

/// Something that can be done to the run now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Break {
    /// What it is done to: `node:n2`, `link:n2`, `scheduler-1`. A break and its repair share it.
    pub key: String,
    /// The label of its button.
    pub label: String,
    /// Its steps.
    pub steps: Vec<String>,
    /// It ends a fault.
    pub repairs: bool,
}

impl Break {
    pub(super) fn new(key: &str, label: String, step: String, repairs: bool) -> Break {
        Break { key: key.to_owned(), label, steps: vec![step], repairs }
    }
}

/// Crashes a target, or recovers it.
pub(super) fn power(key: &str, label: String, target: &str, is_down: bool) -> Break {
    let verb = if is_down { "recover" } else { "crash" };
    Break::new(key, label, format!("{verb}({target})"), is_down)
}

pub(super) fn node(canvas: &Canvas, node: &NodeView) -> Break {
    let (name, is_down) = (node.name.as_str(), node.fault == Some(MachineFault::Dead));
    let label = if is_down { W::Revive } else { W::Kill }.fill(canvas.lang, &[("name", name)]);
    power(&format!("node:{name}"), label, &format!("node({name:?})"), is_down)
}

/// Stops or starts a process, which the reader knows as `called`.
pub(super) fn process(canvas: &Canvas, process: &ProcessView, called: &str) -> Option<Break> {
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
    let label = if process.is_running { W::Stop } else { W::Start };
    Some(power(
        &process.name,
        label.fill(canvas.lang, &[("name", called)]),
        &target,
        !process.is_running,
    ))
}

/// Cuts the network between two lists of targets, or heals it.
pub(super) fn link(canvas: &Canvas, name: &str, [a, b]: [&str; 2], is_cut: bool) -> Break {
    let cut = format!("partition([{a}], [{b}], name: {name:?})");
    let heal = format!("heal({name:?})");
    let last = canvas.done.iter().rfind(|own| **own == cut || **own == heal || *own == "heal");
    let step = match (is_cut, last == Some(&cut)) {
        (false, _) => cut,
        (true, true) => heal,
        // Something else has cut it, under a name that is not known here.
        (true, false) => "heal".to_owned(),
    };
    let label = if is_cut { W::Heal } else { W::Cut }.fill(canvas.lang, &[("name", name)]);
    Break::new(&format!("link:{name}"), label, step, is_cut)
}

/// The link between a node and the control plane.
pub(super) fn uplink(canvas: &Canvas, scene: &ViewContext<'_>, node: &NodeView) -> Break {
    let planes = 1..=scene.seen.directory.counts().control_planes;
    let planes: Vec<String> = planes.map(|number| format!("control_plane({number})")).collect();
    let own = format!("node({:?})", node.name.as_str());
    link(canvas, &node.name, [&own, &planes.join(", ")], node.fault == Some(MachineFault::Cut))
}

/// Deletes a pod that the API server still has. The first one is also offered under the key `pod`.
pub(super) fn pod(canvas: &mut Canvas, scene: &ViewContext<'_>, target: &Target) -> Option<Break> {
    let Target::Object(kind @ crate::api::Kind::Pod, key) = target else { return None };
    scene.seen.model.get(*kind, key).filter(|own| !own.meta().is_terminating())?;
    let step = format!("delete({:?})", fact_sentence::object(*kind, key));
    let any = W::DeleteAnyPod.text(canvas.lang).to_owned();
    canvas.offer(Break::new("pod", any, step.clone(), false));
    let label = W::DeletePod.fill(canvas.lang, &[("name", key.name.as_str())]);
    Some(Break::new(&format!("pod:{}", key.name), label, step, false))
}

/// An author's break, or its repair if the break was the last of the two to be done.
pub(super) fn switch(canvas: &Canvas, switch: &Switch) -> Break {
    let last = |steps: &[String]| canvas.done.iter().rposition(|own| Some(own) == steps.first());
    let repairs = !switch.undo.is_empty() && last(&switch.steps) > last(&switch.undo_steps);
    let (label, steps) =
        if repairs { (&switch.undo, &switch.undo_steps) } else { (&switch.say, &switch.steps) };
    Break { key: switch.id.clone(), label: label.clone(), steps: steps.clone(), repairs }
}
