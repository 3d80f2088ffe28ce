//! The architecture diagram: the components of the control plane and of each node, and who talks to whom.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    ClusterPicture, Layer, LayerKind, MachineFault, NodeView, Picture, ProcessView,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::texts::Key as _;
use crate::texts::figures::FigureLabel as W;

use super::canvas::{Canvas, Point, Rect, Tone};
use super::{Drawn, Kind, Spec, fault_controls, machines, parts};

pub(super) const KIND: Kind =
    Kind { name: "architecture", view: "map", fits: machines::fits_with_one_control_plane, draw };

/// The height of a process.
const BOX: i32 = 38;

fn draw(canvas: &mut Canvas, scene: &ViewContext<'_>, spec: &Spec) -> Drawn {
    let topic = spec.topic(scene.lang).ok().filter(|own| *own == LayerKind::Components);
    let Some(cluster) = figure_models::cluster_model(scene, topic.unwrap_or_default()) else {
        return Drawn::default();
    };
    let all = figure_models::processes(scene, spec.trail());
    let (lang, page) = (canvas.lang, canvas.page);
    let inside = page.inset(if canvas.narrow { 4 } else { 10 });
    let columns = machines::columns(canvas, &cluster, inside.row(260, 0));
    let area = |column: &Rect| column.inset(5).row(column.y + 188, 0);
    let workers = || cluster.nodes().zip(&columns);
    let ends = workers().map(|(node, own)| parts::pod_places(&cluster, node, area(own), lang).1);
    let end = canvas.reserve(ends.max().unwrap_or(0).max(444) + 22);
    canvas.rect("frame", page.row(44, end - 36));
    canvas.text("e q", (page.right() - 6, 38), 100, W::Cluster.text(lang));
    let hub = control_plane(canvas, &all, inside.row(52, 176));
    for (node, column) in workers() {
        worker(canvas, scene, (node, &all), (column.row(column.y, end - column.y), hub));
        parts::pods(canvas, scene, (&cluster, node), area(column));
        machines::strike(canvas, node, column.row(column.y + 72, 64));
    }
    let height = story(canvas, &cluster, end + 8);
    let mut drawn = parts::described(Picture::Cluster(Box::new(cluster)), height, lang);
    drawn.text.splice(..0, all.iter().filter_map(|own| sentence(canvas, own)));
    drawn
}

fn story(canvas: &mut Canvas, cluster: &ClusterPicture, top: i32) -> i32 {
    let birth =
        if let Layer::Components(own) = &cluster.layer { own.startup.as_ref() } else { None };
    let end = birth.map_or(top, |birth| parts::birth(canvas, birth, top));
    parts::waiting(canvas, cluster, end)
}

/// A process of the control plane and its state.
fn sentence(canvas: &Canvas, own: &ProcessView) -> Option<String> {
    let is_central = matches!(
        own.role,
        ActorRole::ApiServer(_) | ActorRole::Scheduler(_) | ActorRole::Controllers(_)
    );
    let state = if own.is_running { W::Runs } else { W::Stopped }.text(canvas.lang);
    is_central.then(|| format!("{} ({}): {state}", parts::name_of(own, canvas.lang), own.machine))
}

/// The connection from a process to its partner, with the last message in each direction.
pub(super) fn wire(canvas: &mut Canvas, own: &ProcessView, is_open: bool, [from, to]: [Point; 2]) {
    let works = own.is_running && is_open;
    canvas.open(if works { Tone::Plain } else { Tone::Lost }, None);
    canvas.line(if works { "wire" } else { "gap" }, from, to);
    canvas.close();
    let near = |one: Point, other: Point| (other.0, other.1 - 7 * (other.1 - one.1).signum());
    for (at, from, to) in [(own.sent, from, to), (own.received, to, from)] {
        if let Some(at) = at.filter(|_| works) {
            let key = format!("{}{}@{}", own.name, to.1, at.as_nanos());
            canvas.open_moving(Tone::Well, &key, from, near(from, to));
            canvas.circle("ink", (0, 0), 4);
            canvas.close();
        }
    }
}

/// kubectl and the control plane node; gives the API server's place, and whether it runs.
fn control_plane(canvas: &mut Canvas, all: &[ProcessView], place: Rect) -> (Rect, bool) {
    let lang = canvas.lang;
    let hub = place.inset(6).row(place.bottom() - 50, 42);
    let Some(api) = parts::of_control_plane(all, |role| matches!(role, ActorRole::ApiServer(_)))
    else {
        return (hub, false);
    };
    canvas.rect("card", place);
    let (x, most) = (place.x + 26, place.w - 32);
    let title = W::ControlNode.fill(lang, &[("name", api.machine.as_str())]);
    canvas.text("s", (x, place.y + 19), most, &title);
    let also = all.iter().filter(|own| own.machine == api.machine && own.name.contains('@'));
    let also = also.map(|own| parts::name_of(own, lang)).collect::<Vec<_>>().join(", ");
    if !also.is_empty() {
        let text = if canvas.narrow {
            format!("+ {also}")
        } else {
            W::Also.fill(lang, &[("names", also)])
        };
        canvas.text("q", (x, place.y + 36), most, &text);
    }
    type HasRole = fn(ActorRole) -> bool;
    let roles: [(HasRole, W); 3] = [
        (|role| matches!(role, ActorRole::Scheduler(_)), W::Places),
        (|role| matches!(role, ActorRole::Controllers(_)), W::Repairs),
        (|role| matches!(role, ActorRole::Etcd(_)), W::Stores),
    ];
    let cells = Rect::new(x, place.y + 46, most, 42).columns(3, if canvas.narrow { 4 } else { 16 });
    for ((role, note), cell) in roles.into_iter().zip(cells) {
        let Some(own) = parts::of_control_plane(all, role) else { continue };
        wire(canvas, own, api.is_running, [(cell.middle(), cell.bottom()), (cell.middle(), hub.y)]);
        parts::process(canvas, cell, own, note.text(lang));
    }
    if let Some(kubectl) = all.iter().find(|own| own.role == ActorRole::Kubectl) {
        let own = Rect::new(canvas.page.x, canvas.page.y, 84, 28);
        wire(
            canvas,
            kubectl,
            api.is_running,
            [(place.x + 15, own.bottom()), (place.x + 15, hub.y)],
        );
        canvas.rect("box", own);
        canvas.text("m", (own.middle(), own.y + 18), own.w, "kubectl");
    }
    parts::process(canvas, hub, api, W::Hub.text(lang));
    (hub, api.is_running)
}

/// A worker node: the kubelet and kube-proxy talk to the API server, and the kubelet to the runtime.
fn worker(
    canvas: &mut Canvas,
    scene: &ViewContext<'_>,
    (node, all): (&NodeView, &[ProcessView]),
    (place, (hub, api_runs)): (Rect, (Rect, bool)),
) {
    let is_special = machines::is_down(node) || node.fault == Some(MachineFault::Cut);
    let status = machines::status(canvas, node);
    let note = match status {
        _ if is_special => machines::trouble(canvas, node),
        "Ready" => String::new(),
        _ => status.to_owned(),
    };
    machines::machine(canvas, node, place, &note);
    if machines::is_down(node) {
        return;
    }
    let inner = place.inset(5);
    let find = |is_it: fn(ActorRole) -> bool| {
        all.iter().find(|own| own.machine == node.name && is_it(own.role))
    };
    let is_open = api_runs && node.fault != Some(MachineFault::Cut);
    let (left, right) = (place.x + 36, place.right() - 8);
    if !canvas.narrow {
        canvas.text("q", (place.x + 46, place.y + 19), 100, W::Worker.text(canvas.lang));
    }
    let kubelet = Rect { w: inner.w - 9, ..inner.row(place.y + 32, BOX) };
    let runtime = Rect { w: inner.w - 9, ..inner.row(kubelet.bottom() + 22, BOX) };
    let proxy = inner.row(runtime.bottom() + 12, BOX);
    if let Some(own) = find(|role| matches!(role, ActorRole::Proxy(_))) {
        wire(canvas, own, is_open, [(right + 1, proxy.y), (right + 1, hub.bottom())]);
        parts::process(canvas, proxy, own, "");
    }
    let manager = find(|role| matches!(role, ActorRole::Kubelet(_)));
    if let Some(own) = find(|role| matches!(role, ActorRole::Runtime(_))) {
        let is_managed = manager.is_some_and(|own| own.is_running);
        wire(canvas, own, is_managed, [(left, runtime.y), (left, kubelet.bottom())]);
        parts::process(canvas, runtime, own, "");
    }
    if let Some(own) = manager {
        wire(canvas, own, is_open, [(left, kubelet.y), (left, hub.bottom())]);
        parts::process(canvas, kubelet, own, "");
    }
    canvas.open(Tone::Warning, Some(fault_controls::uplink(canvas, scene, node)));
    canvas.rect("hit", Rect::new(left - 22, place.y - 32, 44, 32));
    if node.fault == Some(MachineFault::Cut) {
        canvas.scissors((left, place.y - 16));
    }
    canvas.close();
}
