//! The runtime stack of each node: the kubelet, CRI, the container runtime, a shim, and the containers.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{LayerKind, NodeView, Picture, ProcessView};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::figures::FigureLabel as W;

use super::architecture::wire;
use super::canvas::{Canvas, Rect, Tone};
use super::machines::{self, BELIEF, UPLINK};
use super::{Drawn, Kind, Spec, parts};

pub(super) const KIND: Kind =
    Kind { name: "runtime", view: "map", fits: machines::fits_with_one_control_plane, draw };

/// From the top of a machine to its containers.
const STACK: i32 = 206;

fn draw(canvas: &mut Canvas, scene: &ViewContext<'_>, spec: &Spec) -> Drawn {
    let Some(cluster) = figure_models::cluster_model(scene, LayerKind::Machines) else {
        return Drawn::default();
    };
    let all = figure_models::processes(scene, spec.trail());
    let (lang, page) = (canvas.lang, canvas.page);
    let band = page.row(page.y, 28 + BELIEF);
    canvas.rect("band", band);
    canvas.text("q", (band.x + 8, band.y + 18), band.w, Label::Believed.text(lang));
    let top = band.bottom() + UPLINK;
    let columns = machines::columns(canvas, &cluster, page);
    let area = |column: &Rect| column.inset(5).row(top + STACK, 0);
    let nodes = || cluster.nodes().zip(&columns);
    let ends = nodes().map(|(node, own)| parts::pod_places(&cluster, node, area(own), lang).1);
    let h = canvas.reserve((ends.max().unwrap_or(top) - top).max(STACK + 30) + 22);
    for (node, column) in nodes() {
        let place = column.row(top, h);
        machines::belief(canvas, &cluster, node, column.row(band.y + 26, BELIEF));
        machines::uplink(canvas, scene, node, column.row(band.bottom(), UPLINK));
        machines::machine(canvas, node, place, &machines::trouble(canvas, node));
        if !machines::is_down(node) {
            stack(canvas, node, &all, place.inset(5));
        }
        parts::pods(canvas, scene, (&cluster, node), area(column));
        machines::strike(canvas, node, place.row(top + 80, 64));
    }
    let end = parts::requests(canvas, &cluster, &columns, top + h);
    let height = parts::waiting(canvas, &cluster, end);
    let mut drawn = parts::described(Picture::Cluster(Box::new(cluster)), height, lang);
    drawn.text.insert(0, "kubelet → CRI → containerd → shim → runc".to_owned());
    drawn
}

fn stack(canvas: &mut Canvas, node: &NodeView, all: &[ProcessView], place: Rect) {
    let find = |is_it: fn(ActorRole) -> bool| {
        all.iter().find(|own| own.machine == node.name && is_it(own.role))
    };
    let kubelet = find(|role| matches!(role, ActorRole::Kubelet(_)));
    let Some((kubelet, runtime)) = kubelet.zip(find(|role| matches!(role, ActorRole::Runtime(_))))
    else {
        return;
    };
    let (upper, lower) = (place.row(place.y + 30, 38), place.row(place.y + 112, 38));
    let (x, shim) = (place.middle(), place.row(place.y + 168, 24));
    wire(canvas, runtime, kubelet.is_running, [(x, lower.y), (x, upper.bottom())]);
    let works = kubelet.is_running && runtime.is_running;
    canvas.open(if works { Tone::Plain } else { Tone::Lost }, None);
    canvas.text("e s c", (x - 13, upper.bottom() + 27), 32, "CRI");
    if !works {
        canvas.circle("box", (x, upper.bottom() + 22), 10);
        canvas.cross("pen", (x, upper.bottom() + 22), 4);
    }
    if !runtime.is_running && !canvas.narrow {
        let text = W::Refused.text(canvas.lang);
        canvas.text("c", (x + 15, upper.bottom() + 27), place.w / 2 - 15, text);
    }
    canvas.close();
    parts::process(canvas, upper, kubelet, "");
    parts::process(canvas, lower, runtime, "");
    // Simplified: one box stands for the shims, of which each pod has its own.
    // Source: containerd/containerd:core/runtime/v2/README.md
    if !node.pods.is_empty() {
        canvas.line(
            if runtime.is_running { "wire" } else { "gap" },
            (x, lower.bottom()),
            (x, shim.y),
        );
        canvas.rect("box", shim);
        canvas.text("m q", (x, shim.y + 16), shim.w - 6, "shim → runc");
        canvas.line("wire", (x, shim.bottom()), (x, place.y + STACK - 3));
    }
}
