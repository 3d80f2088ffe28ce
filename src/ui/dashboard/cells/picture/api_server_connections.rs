//! Draws the connections between machines and the API server, with heartbeats and network partitions.

use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ClusterPicture, MachineFault, NodeView, PendingPodView, PendingReason,
};
use crate::kernel::Span;
use crate::picture::fault_label;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::PictureCanvas;
use super::machine_with_pods::CellRect;

/// A heartbeat up to this age is still drawn in flight.
const RECENT_HEARTBEAT_AGE: Span = Span::secs(1);
/// The number of frames that a message is in flight.
const TRAVEL_FRAMES: usize = 4;

/// Draws each machine's connection to the API server in the rows between `top` and the machines.
pub(super) fn draw_connections(
    canvas: &mut PictureCanvas<'_>,
    top: usize,
    cluster: &ClusterPicture,
    rects: &[CellRect],
) {
    let Some(bottom) = rects.first().map(|rect| rect.y) else { return };
    let queue = cluster.waiting.iter().any(|pod| pod.lack != PendingReason::Look);
    let end = if cluster.waiting.is_empty() { bottom } else { bottom - 2 };
    for (node, rect) in cluster.nodes().zip(rects) {
        draw_connection(canvas, (top, end.max(top + 1)), *rect, node);
    }
    let row = if queue { top } else { (top + 1).min(bottom - 1) };
    for (from, to) in partitioned_ranges(cluster, rects) {
        let label = PictureLabel::Cut.text(canvas.lang);
        canvas.draw_barrier((from.x, row), to.x + to.width - from.x, "✂", label);
    }
    draw_pending_pods(canvas, bottom, (cluster.queue, &cluster.waiting), rects);
}

pub(super) fn draw_connection(
    canvas: &mut PictureCanvas<'_>,
    (top, end): (usize, usize),
    rect: CellRect,
    node: &NodeView,
) {
    let x = rect.center_column();
    match node.fault {
        Some(MachineFault::Dead | MachineFault::Frozen) => {
            canvas.draw_text(x, top, "╵", Tint::Wait);
        }
        Some(MachineFault::Cut) => {
            canvas.draw_text(x, top, "╵", Tint::Wait);
            if end > top + 2 {
                canvas.draw_text(x, end - 1, "╷", Tint::Wait);
            }
        }
        Some(MachineFault::KubeletFrozen | MachineFault::KubeletDead) => {
            canvas.draw_text(x, top, "╵", Tint::Wait);
        }
        // Heartbeats don't depend on containerd.
        Some(MachineFault::RuntimeDead | MachineFault::RuntimeFrozen | MachineFault::ProxyDead)
        | None => draw_healthy_connection(canvas, (top, end), x, node),
    }
    if let Some(
        fault @ (MachineFault::KubeletFrozen
        | MachineFault::KubeletDead
        | MachineFault::RuntimeDead
        | MachineFault::RuntimeFrozen
        | MachineFault::ProxyDead),
    ) = node.fault
    {
        // Draw the fault just above the machine, which is itself healthy.
        let label = fault_label(fault).text(canvas.lang);
        canvas.draw_barrier((rect.x, end - 1), rect.width, fault_icon(fault), label);
    }
}

pub(super) const fn fault_icon(fault: MachineFault) -> &'static str {
    match fault {
        MachineFault::Cut => "✂",
        MachineFault::Frozen | MachineFault::KubeletFrozen | MachineFault::RuntimeFrozen => "❚❚",
        MachineFault::Dead
        | MachineFault::KubeletDead
        | MachineFault::RuntimeDead
        | MachineFault::ProxyDead => "✖",
    }
}

fn draw_healthy_connection(
    canvas: &mut PictureCanvas<'_>,
    (top, end): (usize, usize),
    x: usize,
    node: &NodeView,
) {
    (top..end).for_each(|row| {
        canvas.draw_text(x, row, "│", Tint::Rest);
    });
    draw_heartbeat(canvas, (top, end), x, node);
    if let Some(frames) = canvas.motion.descended(&node.name) {
        let rows = end - top;
        let offset = usize::try_from(frames).unwrap_or(0) * rows / TRAVEL_FRAMES;
        canvas.draw_text(x, top + offset.min(rows - 1), "●", Tint::Loud);
    }
}

/// Draws a heartbeat moving up toward the API server. Without animation, a recent heartbeat is drawn halfway.
fn draw_heartbeat(
    canvas: &mut PictureCanvas<'_>,
    (top, end): (usize, usize),
    x: usize,
    node: &NodeView,
) {
    let rows = end - top;
    let climbed = canvas.motion.climbed(&node.name);
    let row = match climbed {
        Some(frames) => {
            let offset = usize::try_from(frames).unwrap_or(0) * rows / TRAVEL_FRAMES;
            end - 1 - offset.min(rows - 1)
        }
        None if canvas.motion.moves => return,
        None if node.beat.is_some_and(|beat| beat <= RECENT_HEARTBEAT_AGE) => top + rows / 2,
        None => return,
    };
    canvas.draw_text(x, row, "♥", Tint::Live);
}

/// Returns the first and last machine of each run of adjacent partitioned machines.
fn partitioned_ranges(cluster: &ClusterPicture, rects: &[CellRect]) -> Vec<(CellRect, CellRect)> {
    let mut ranges: Vec<(CellRect, CellRect)> = Vec::new();
    let mut rects = rects.iter();
    for zone in &cluster.zones {
        let mut open = false;
        for (node, rect) in zone.nodes.iter().zip(rects.by_ref()) {
            let severed = node.fault == Some(MachineFault::Cut);
            match ranges.last_mut().filter(|_| open && severed) {
                Some((_, last)) => *last = *rect,
                None if severed => ranges.push((*rect, *rect)),
                None => {}
            }
            open = severed;
        }
    }
    ranges
}

/// Draws the pending pods above the machines, with the reason they are not scheduled.
fn draw_pending_pods(
    canvas: &mut PictureCanvas<'_>,
    bottom: usize,
    (total, pods): (usize, &[PendingPodView]),
    rects: &[CellRect],
) {
    let (Some(first), Some(last), Some(pod)) = (rects.first(), rects.last(), pods.first()) else {
        return;
    };
    let (left, right) = (first.x, last.x + last.width);
    let tile = 12;
    let fit = (right - left + 2) / (tile + 2);
    let visible = if total > fit { fit - 1 } else { total };
    let length = visible * (tile + 2);
    let start = left + (right - left).saturating_sub(length) / 2;
    for (number, pod) in pods.iter().take(visible).enumerate() {
        let x = start + number * (tile + 2);
        let text = crate::dashboard::cells::styled_line::truncate(&format!("○ {}", pod.name), tile);
        let text = format!("{text:<tile$}");
        canvas.draw_on_background(x, bottom - 2, &text, Tint::Loud, Tint::Pod);
        canvas.add_selectable_region((x, bottom - 2), (tile, 1), &pod.target);
    }
    if visible < total {
        let more =
            PictureLabel::MorePods.fill(canvas.lang, &[("count", (total - visible).to_string())]);
        canvas.draw_text(start + length, bottom - 2, &more, Tint::Text);
    }
    let reason = pods.iter().map(|pod| pod.lack).find(|reason| *reason != PendingReason::Look);
    let key = match reason.unwrap_or(pod.lack) {
        PendingReason::Look => return,
        PendingReason::Cpu | PendingReason::Memory => PictureLabel::NoFit,
        PendingReason::Match => PictureLabel::NoMatch,
    };
    canvas.draw_barrier((left, bottom - 1), right - left, "▼", key.text(canvas.lang));
}
