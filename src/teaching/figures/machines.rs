//! Draws a node: its reported status, its link to the control plane, and its machine.

use crate::dashboard::fault_toggles::node_toggle;
use crate::dashboard::picture::{ClusterPicture, MachineFault, NodeView, ReportedStatus};
use crate::dashboard::view_context::ViewContext;
use crate::scenario::plan::Plan;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::figures::FigureLabel;

use super::canvas::{Rect, StatusColor, SvgCanvas, to_i32};
use super::fault_controls;
use super::text_fit::{LINE_HEIGHT, text_width, wrap_text};

pub(super) const STATUS_HEIGHT: i32 = 42;
pub(super) const UPLINK_HEIGHT: i32 = 30;
pub(super) const ZONE_HEIGHT: i32 = 21;

/// Whether the nodes fit side by side on a phone with their full labels.
pub(super) fn fits_narrow_layout(plan: &Plan) -> bool {
    (1..=3).contains(&plan.cluster.nodes.len()) && plan.cluster.groups.is_empty()
}

/// Whether the nodes fit and the cluster runs Kubernetes with one control plane node.
pub(super) fn fits_with_one_control_plane(plan: &Plan) -> bool {
    fits_narrow_layout(plan) && plan.manual_deployment.is_none() && plan.cluster.control_planes == 1
}

/// One column for each node.
pub(super) fn node_columns(canvas: &SvgCanvas, cluster: &ClusterPicture, area: Rect) -> Vec<Rect> {
    let count = cluster.nodes().count();
    let gap = if canvas.narrow { 6 } else { 16 };
    area.columns(count, if count > 3 { gap / 2 } else { gap }).collect()
}

pub(super) fn is_down(node: &NodeView) -> bool {
    matches!(node.fault, Some(MachineFault::Dead | MachineFault::Frozen))
}

/// The `STATUS` of `kubectl get nodes`, or `Unknown`.
pub(super) fn status_text(canvas: &SvgCanvas, node: &NodeView) -> &'static str {
    match node.belief {
        ReportedStatus::Ready => "Ready",
        ReportedStatus::NotReady => "NotReady",
        ReportedStatus::Unknown => "Unknown",
        ReportedStatus::Nothing => PictureLabel::Boots.text(canvas.lang),
        ReportedStatus::Deleted => PictureLabel::Deleted.text(canvas.lang),
    }
}

/// Draws a node's condition and its countdown: first the grace period, then the toleration.
pub(super) fn draw_reported_status(
    canvas: &mut SvgCanvas,
    cluster: &ClusterPicture,
    node: &NodeView,
    rect: Rect,
) {
    let is_healthy = node.is_retired()
        || node.belief == ReportedStatus::Ready && !node.is_late() && !is_down(node);
    let (lang, is_slim, rect) = (canvas.lang, rect.is_slim(), rect.inset(8));
    canvas.open_group(if is_healthy { StatusColor::Plain } else { StatusColor::Warning }, None);
    let (status, at) = (status_text(canvas, node), (rect.center_x(), rect.y + 13));
    if is_slim {
        canvas.draw_text(if is_healthy { "m" } else { "m c" }, at, rect.w + 18, status);
    } else {
        let title = format!("{} {status}", node.name);
        canvas.draw_text(if is_healthy { "m" } else { "m s c" }, at, rect.w, &title);
    }
    let (line, bar) = ((rect.center_x(), rect.y + 29), rect.with_y_and_height(rect.y + 34, 4));
    let rest = node.time_until_unknown().filter(|_| node.is_late() || is_down(node));
    let is_overdue = rest.is_some();
    if let Some(wait) = cluster.countdowns.iter().find(|wait| wait.target == node.target) {
        let label = if is_slim { "" } else { wait.timeout.expiry_label().text(lang) };
        let text = format!("{label} {} s", wait.remaining_secs());
        canvas.draw_text("m c", line, rect.w + 12, text.trim_start());
        canvas.draw_progress_bar(bar, wait.remaining.as_millis(), wait.total.as_millis());
    } else if let Some(beat) = node.beat {
        let age = format!("{} s", beat.as_secs());
        let secs = rest.unwrap_or_default().as_millis().div_ceil(1_000).to_string();
        let countdown = FigureLabel::UnknownIn.fill(lang, &[("secs", secs)]);
        let has_room = rect.w >= 170;
        if is_overdue && !has_room && !is_slim {
            canvas.draw_text("m c", line, rect.w + 12, &countdown);
        } else {
            let text = match (is_overdue && has_room, node.is_late() && has_room) {
                (true, _) => format!("{age} · {countdown}"),
                (false, true) => format!("{}: {age}", FigureLabel::NoHeartbeat.text(lang)),
                (false, false) => age,
            };
            canvas.draw_heart_icon((line.0 - text_width(&text, false) / 2 - 3, line.1 - 5));
            let class = if is_healthy { "m q" } else { "m c" };
            canvas.draw_text(class, (line.0 + 7, line.1), (rect.w - 14).max(36), &text);
        }
        if is_overdue {
            canvas.draw_progress_bar(bar, node.left(), 1_000);
        }
    }
    canvas.close_group();
}

/// Draws the link that carries a node's heartbeats. Clicking it cuts the link.
pub(super) fn draw_uplink(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    node: &NodeView,
    rect: Rect,
) {
    let (x, y) = (rect.center_x(), rect.y + rect.h / 2);
    let (top, bottom) = ((x, rect.y), (x, rect.bottom()));
    let is_silent = is_down(node)
        || matches!(node.fault, Some(MachineFault::KubeletDead | MachineFault::KubeletFrozen));
    let is_cut = node.fault == Some(MachineFault::Cut);
    let tone = match is_cut || is_silent {
        _ if node.is_retired() => StatusColor::Off,
        true => StatusColor::Warning,
        false => StatusColor::Plain,
    };
    canvas.open_group(
        tone,
        (!is_down(node)).then(|| fault_controls::uplink_toggle(canvas, cx, node)),
    );
    canvas.draw_rect("hit", Rect::new(x - 22, rect.y, 44, rect.h));
    canvas.draw_line(if tone == StatusColor::Plain { "wire" } else { "gap" }, top, bottom);
    if is_cut {
        canvas.draw_scissors_icon((x, y));
    }
    canvas.close_group();
    if let Some(beat) = node.beat.filter(|beat| tone == StatusColor::Plain && beat.as_secs() < 4) {
        let key = format!("{}@{}", node.name, cx.run.now().saturating_sub(beat).as_nanos());
        canvas.open_animated_group(StatusColor::Healthy, &key, bottom, (x, rect.y + 10));
        canvas.draw_heart_icon((0, 0));
        canvas.close_group();
    }
}

/// A one-word label for a node's fault, cordon or pressure condition.
pub(super) fn problem_label(canvas: &SvgCanvas, node: &NodeView) -> String {
    let label = node.label().or(node.cordoned.then_some(PictureLabel::Cordoned));
    let word = label.map(|label| label.text(canvas.lang)).or(node.pressure.as_deref());
    word.unwrap_or_default().to_owned()
}

/// The height to reserve for `note` at the bottom of a machine's box.
pub(super) fn footer_height(note: &str, machine: Rect) -> i32 {
    let lines = if machine.is_slim() { to_i32(wrap_text(note, machine.w - 4).len()) } else { 1 };
    if note.is_empty() { 2 } else { 6 + LINE_HEIGHT * lines }
}

/// Draws a machine; clicking it toggles its power. `note` goes next to the name, or at the bottom if it does
/// not fit.
pub(super) fn draw_machine(canvas: &mut SvgCanvas, node: &NodeView, rect: Rect, note: &str) {
    let tone = match node.fault {
        _ if node.is_retired() => StatusColor::Off,
        _ if is_down(node) => StatusColor::Lost,
        _ if note.is_empty() => StatusColor::Plain,
        Some(_) | None => StatusColor::Warning,
    };
    canvas.open_group(tone, Some(node_toggle(node, canvas.lang)));
    canvas.draw_rect(if is_down(node) { "box" } else { "card" }, rect);
    let (x, y) = (rect.right() - 19, rect.y + 15);
    if rect.is_slim() {
        canvas.draw_text("m s", (rect.center_x(), rect.y + 19), rect.w - 4, &node.name);
    } else {
        canvas.draw_text("s", (rect.x + 8, rect.y + 19), rect.w - 38, &node.name);
        // The power icon shows that the machine is clickable.
        canvas.draw_path("pen", &format!("M{} {}a6 6 0 1 0 8 0m-4-3v7", x - 4, y - 4));
    }
    let beside = rect.x + 16 + text_width(&node.name, true);
    if beside + text_width(note, true) <= x - 10 {
        canvas.draw_text("s c", (beside, rect.y + 19), rect.w, note);
    } else if !note.is_empty() {
        // Draw a separator so that the note is not mistaken for the label of the pod above it.
        let top = rect.bottom() + 1 - footer_height(note, rect);
        canvas.draw_line("wire", (rect.x, top), (rect.right(), top));
        if rect.is_slim() {
            canvas.draw_wrapped_text("m c", (rect.center_x(), top + 15), rect.w - 4, note);
        } else {
            canvas.draw_text("m s c", (rect.center_x(), top + 15), rect.w - 8, note);
        }
    }
    canvas.close_group();
}

/// Crosses out a machine that is down, if there is room. `rect` must contain no text.
pub(super) fn draw_down_marker(canvas: &mut SvgCanvas, node: &NodeView, rect: Rect) {
    if is_down(node) && !node.is_retired() && rect.h >= 20 {
        canvas.open_group(StatusColor::Lost, None);
        canvas.draw_cross("strike", (rect.center_x(), rect.y + rect.h / 2), rect.h / 2 - 3);
        canvas.close_group();
    }
}

/// Draws a strip with the zone's name above the machines of each zone.
pub(super) fn draw_zone_labels(
    canvas: &mut SvgCanvas,
    cluster: &ClusterPicture,
    mut columns: &[Rect],
    y: i32,
) {
    for zone in &cluster.zones {
        let (in_zone, rest) = columns.split_at(zone.nodes.len());
        columns = rest;
        let (Some(first), Some(last), Some(label)) =
            (in_zone.first(), in_zone.last(), cluster.zone_label(zone, canvas.lang))
        else {
            continue;
        };
        let rect = Rect::new(first.x, y, last.right() - first.x, ZONE_HEIGHT - 3);
        canvas
            .open_group(if zone.is_dead() { StatusColor::Lost } else { StatusColor::Plain }, None);
        canvas.draw_rect("band", rect);
        canvas.draw_text("m c", (rect.center_x(), y + 13), rect.w - 4, &label);
        canvas.close_group();
    }
}
