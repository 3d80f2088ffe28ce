//! The cluster map: what Kubernetes believes above, the machines and their pods below, then the clients.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    AdministratorView, ClusterPicture, Layer, NodeView, Picture, PodStartup, ProcessView,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::dashboard::views::map_layers::LayerLabel;
use crate::texts::figures::FigureLabel as W;

use super::canvas::{Canvas, Rect, Tone, int};
use super::machines::{self, BELIEF, UPLINK};
use super::text_fit::{LINE, wrapped};
use super::{Drawn, Kind, Spec, map_chains, parts};

pub(super) const KIND: Kind = Kind { name: "map", view: "map", fits: machines::fits, draw };

/// The height of the cross below the pods of a dead machine.
const CROSS: i32 = 42;

fn draw(canvas: &mut Canvas, scene: &ViewContext<'_>, spec: &Spec) -> Drawn {
    let topic = spec.topic(scene.lang).unwrap_or_default();
    let Some(cluster) = figure_models::cluster_model(scene, topic) else { return Drawn::default() };
    let processes = figure_models::processes(scene, spec.trail());
    let height = match &cluster.layer {
        Layer::Chains(chains) => map_chains::draw(canvas, scene, (&cluster, chains), &processes),
        Layer::Machines | Layer::Components(_) => nodes(canvas, scene, &cluster, &processes),
    };
    parts::described(Picture::Cluster(Box::new(cluster)), height, scene.lang)
}

fn nodes(
    canvas: &mut Canvas,
    scene: &ViewContext<'_>,
    cluster: &ClusterPicture,
    processes: &[ProcessView],
) -> i32 {
    let columns = machines::columns(canvas, cluster, canvas.page);
    let top = match &cluster.person {
        Some(person) => on_duty(canvas, person, &columns) + 14,
        None => {
            let end = control_plane(canvas, cluster, processes, &columns);
            for (node, column) in cluster.nodes().zip(&columns) {
                machines::uplink(canvas, scene, node, column.row(end, UPLINK));
            }
            end + UPLINK
        }
    };
    let components = if let Layer::Components(own) = &cluster.layer { Some(own) } else { None };
    let birth = components.and_then(|own| own.startup.as_ref());
    let head = if components.is_some() { 84 } else { 28 };
    let area = |column: &Rect| column.inset(5).row(top + head, 0);
    let all = || cluster.nodes().zip(&columns);
    let cross = |node| if machines::is_down(node) { CROSS } else { 0 };
    let ends = all().map(|(node, own)| {
        parts::pod_places(cluster, node, area(own), canvas.lang).1 + cross(node)
    });
    let h = canvas.reserve((ends.max().unwrap_or(top) - top + 22).max(128));
    for (node, column) in all() {
        let place = column.row(top, h);
        machines::machine(canvas, node, place, &machines::trouble(canvas, node));
        if components.is_some() {
            booking(canvas, node, birth, place.inset(7));
        }
        parts::pods(canvas, scene, (cluster, node), area(column));
        machines::strike(canvas, node, place.row(place.bottom() - 24 - CROSS, CROSS));
    }
    let end = parts::requests(canvas, cluster, &columns, top + h);
    parts::waiting(canvas, cluster, end)
}

/// The control plane's processes, and what it believes of each node; gives where it ends.
fn control_plane(
    canvas: &mut Canvas,
    cluster: &ClusterPicture,
    all: &[ProcessView],
    columns: &[Rect],
) -> i32 {
    let roles: [fn(ActorRole) -> bool; 4] = [
        |role| matches!(role, ActorRole::Etcd(_)),
        |role| matches!(role, ActorRole::ApiServer(_)),
        |role| matches!(role, ActorRole::Scheduler(_)),
        |role| matches!(role, ActorRole::Controllers(_)),
    ];
    let (lang, page, across) = (canvas.lang, canvas.page, if canvas.narrow { 2 } else { 4 });
    let believed = page.y + 26 + 42 * int(4 / across);
    let band = page.row(page.y, believed + 20 + BELIEF);
    canvas.rect("band", band);
    canvas.text("q", (band.x + 8, band.y + 18), band.w, W::ControlPlane.text(lang));
    for (row, roles) in (0..).zip(roles.chunks(across)) {
        let cells = band.inset(8).row(band.y + 26 + 42 * row, 37).columns(across, 6);
        for (role, cell) in roles.iter().zip(cells) {
            if let Some(process) = parts::of_control_plane(all, *role) {
                parts::process(canvas, cell, process, "");
            }
        }
    }
    canvas.text("q", (band.x + 8, believed + 13), band.w, Label::Believed.text(lang));
    for (node, column) in cluster.nodes().zip(columns) {
        machines::belief(canvas, cluster, node, column.row(believed + 20, BELIEF));
    }
    band.bottom()
}

/// The administrator of machines without Kubernetes; gives where that ends.
fn on_duty(canvas: &mut Canvas, person: &AdministratorView, columns: &[Rect]) -> i32 {
    let (lang, page) = (canvas.lang, canvas.page);
    let does = format!("{}: {}", Label::Person.text(lang), person.does);
    let known = page.y + 22 + LINE * int(wrapped(&does, page.w - 16).len());
    let band = page.row(page.y, known + 42);
    canvas.rect("band", band);
    canvas.lines("", (band.x + 8, band.y + 20), band.w - 16, &does);
    canvas.text("q", (band.x + 8, known), band.w, Label::Known.text(lang));
    for (knows, column) in person.knows.iter().zip(columns) {
        canvas.open(if knows.is_wrong { Tone::Warning } else { Tone::Plain }, None);
        let class = if knows.is_wrong { "m s c" } else { "m" };
        canvas.text(class, (column.middle(), known + 19), column.w - 8, &knows.saw);
        canvas.text("m q", (column.middle(), known + 35), column.w - 8, &knows.ago);
        canvas.close();
    }
    band.bottom()
}

/// How much of a node's processors pods have requested, and the node's score for a new pod.
fn booking(canvas: &mut Canvas, node: &NodeView, birth: Option<&PodStartup>, place: Rect) {
    let lang = canvas.lang;
    let [taken, cpu] = [node.taken, node.cpu].map(|own| u64::try_from(own).unwrap_or(0));
    let cores = |milli| crate::narration::number_format::cores(lang, milli);
    let text = format!("{} {}/{}", W::Reserved.text(lang), cores(node.taken), cores(node.cpu));
    canvas.open(Tone::Well, None);
    canvas.text("q", (place.x, place.y + 41), place.w, &text);
    canvas.bar(place.row(place.y + 47, 8), taken, cpu);
    let score = birth.and_then(|own| own.scores.iter().find(|(name, _)| *name == node.name));
    if let Some((_, score)) = score {
        let is_picked = birth.is_some_and(|own| own.node.as_ref() == Some(&node.name));
        let mut text = match score {
            Some(score) => LayerLabel::Score.fill(lang, &[("score", score.to_string())]),
            None => LayerLabel::Filtered.text(lang).to_owned(),
        };
        text.extend([" · ", LayerLabel::Picked.text(lang)].into_iter().filter(|_| is_picked));
        canvas.text(if is_picked { "s c" } else { "q" }, (place.x, place.y + 74), place.w, &text);
    }
    canvas.close();
}
