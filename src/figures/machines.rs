//! A node in a figure: what Kubernetes believes of it, its link to the control plane, and its machine.

use crate::dashboard::picture::{ClusterPicture, MachineFault, NodeView, ReportedStatus};
use crate::dashboard::view_context::ViewContext;
use crate::scenario::plan::Plan;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::figures::FigureLabel as W;

use super::canvas::{Canvas, Rect, Tone};
use super::fault_controls;
use super::text_fit::width;

/// The height of what Kubernetes believes of a node.
pub(super) const BELIEF: i32 = 58;
/// The height of the link between a node and the control plane.
pub(super) const UPLINK: i32 = 46;

/// Whether the nodes fit side by side on a phone.
pub(super) fn fits(plan: &Plan) -> bool {
    (1..=3).contains(&plan.cluster.nodes.len()) && plan.cluster.groups.is_empty()
}

/// The same, with Kubernetes and one control plane node.
pub(super) fn fits_with_one_control_plane(plan: &Plan) -> bool {
    fits(plan) && plan.by_hand.is_none() && plan.cluster.control_planes == 1
}

/// One column for each node.
pub(super) fn columns(canvas: &Canvas, cluster: &ClusterPicture, area: Rect) -> Vec<Rect> {
    area.columns(cluster.nodes().count(), if canvas.narrow { 6 } else { 16 }).collect()
}

pub(super) fn is_down(node: &NodeView) -> bool {
    matches!(node.fault, Some(MachineFault::Dead | MachineFault::Frozen))
}

/// The `STATUS` of `kubectl get nodes`, or `Unknown`.
pub(super) fn status(canvas: &Canvas, node: &NodeView) -> &'static str {
    match node.belief {
        ReportedStatus::Ready => "Ready",
        ReportedStatus::NotReady => "NotReady",
        ReportedStatus::Unknown => "Unknown",
        ReportedStatus::Nothing => Label::Boots.text(canvas.lang),
        ReportedStatus::Deleted => Label::Deleted.text(canvas.lang),
    }
}

/// A node's condition, and the wait that runs for it: the grace period, then the toleration.
pub(super) fn belief(canvas: &mut Canvas, cluster: &ClusterPicture, node: &NodeView, place: Rect) {
    let is_well = node.belief == ReportedStatus::Ready && !node.is_late() && !is_down(node);
    let (lang, place) = (canvas.lang, place.inset(8));
    canvas.open(if is_well { Tone::Plain } else { Tone::Warning }, None);
    let title = format!("{} {}", node.name, status(canvas, node));
    canvas.text(
        if is_well { "m" } else { "m s c" },
        (place.middle(), place.y + 13),
        place.w,
        &title,
    );
    let (line, bar) = ((place.middle(), place.y + 30), place.row(place.y + 50, 4));
    // What the bar counts down to stands directly above it.
    let (caption, most) = ((place.middle(), place.y + 45), place.w + 12);
    if let Some(wait) = cluster.countdowns.iter().find(|own| own.target == node.target) {
        let text = format!("{} {} s", wait.timeout.label().text(lang), wait.secs());
        canvas.text("m c", caption, most, &text);
        canvas.bar(bar, wait.remaining.as_millis(), wait.total.as_millis());
    } else if let Some(beat) = node.beat {
        let text = format!("{} s", beat.as_secs());
        let text = if !node.is_late() || canvas.narrow {
            text
        } else {
            format!("{}: {text}", W::NoHeartbeat.text(lang))
        };
        canvas.heart((line.0 - width(&text, false) / 2 - 3, line.1 - 5));
        canvas.text(if is_well { "m q" } else { "m c" }, (line.0 + 7, line.1), place.w - 14, &text);
        if (node.is_late() || is_down(node)) && node.belief != ReportedStatus::Unknown {
            let secs = node.grace.as_secs().saturating_sub(beat.as_secs()).to_string();
            canvas.text("m c", caption, most, &W::UnknownIn.fill(lang, &[("secs", secs)]));
            canvas.bar(bar, node.left(), 1_000);
        }
    }
    canvas.close();
}

/// The link on which heartbeats climb from the machine at `place.bottom()`; a click cuts it.
pub(super) fn uplink(canvas: &mut Canvas, scene: &ViewContext<'_>, node: &NodeView, place: Rect) {
    let (x, y) = (place.middle(), place.y + place.h / 2);
    let (top, bottom) = ((x, place.y), (x, place.bottom()));
    let is_silent = is_down(node)
        || matches!(node.fault, Some(MachineFault::KubeletDead | MachineFault::KubeletFrozen));
    let is_cut = node.fault == Some(MachineFault::Cut);
    let tone = if is_cut || is_silent { Tone::Warning } else { Tone::Plain };
    canvas.open(tone, (!is_down(node)).then(|| fault_controls::uplink(canvas, scene, node)));
    canvas.rect("hit", Rect::new(x - 22, place.y, 44, place.h));
    canvas.line(if tone == Tone::Plain { "wire" } else { "gap" }, top, bottom);
    if is_cut {
        canvas.scissors((x, y));
    }
    canvas.close();
    if let Some(beat) = node.beat.filter(|beat| tone == Tone::Plain && beat.as_secs() < 4) {
        let key = format!("{}@{}", node.name, scene.run.now().saturating_sub(beat).as_nanos());
        canvas.open_moving(Tone::Well, &key, bottom, (x, place.y + 10));
        canvas.heart((0, 0));
        canvas.close();
    }
}

/// What is wrong with a machine, or special about it, in a word.
pub(super) fn trouble(canvas: &Canvas, node: &NodeView) -> String {
    let label = node.label().or(node.cordoned.then_some(Label::Cordoned));
    let word = label.map(|own| own.text(canvas.lang)).or(node.pressure.as_deref());
    word.unwrap_or_default().to_owned()
}

/// A machine with its name; a click kills it or powers it on. `note` stands beside the name, or
/// at its foot where that is too narrow.
pub(super) fn machine(canvas: &mut Canvas, node: &NodeView, place: Rect, note: &str) {
    let tone = match node.fault {
        _ if is_down(node) => Tone::Lost,
        _ if note.is_empty() => Tone::Plain,
        Some(_) | None => Tone::Warning,
    };
    canvas.open(tone, Some(fault_controls::node(canvas, node)));
    canvas.rect(if tone == Tone::Lost { "box" } else { "card" }, place);
    canvas.text("s", (place.x + 8, place.y + 19), place.w - 38, &node.name);
    // The power symbol says that the machine can be switched.
    let (x, y) = (place.right() - 19, place.y + 15);
    canvas.path("pen", &format!("M{} {}a6 6 0 1 0 8 0m-4-3v7", x - 4, y - 4));
    let beside = place.x + 16 + width(&node.name, true);
    if beside + width(note, true) <= x - 10 {
        canvas.text("s c", (beside, place.y + 19), place.w, note);
    } else if !note.is_empty() {
        // The line keeps the note from reading as the label of the pod above it.
        let top = place.bottom() - 21;
        canvas.line("wire", (place.x, top), (place.right(), top));
        canvas.text("m s c", (place.middle(), place.bottom() - 6), place.w - 8, note);
    }
    canvas.close();
}

/// The cross on a machine that is down; it fills the height of `place`, which is free of text.
pub(super) fn strike(canvas: &mut Canvas, node: &NodeView, place: Rect) {
    if is_down(node) {
        canvas.open(Tone::Lost, None);
        canvas.cross("strike", (place.middle(), place.y + place.h / 2), place.h / 2 - 3);
        canvas.close();
    }
}
