//! Draws the status that Kubernetes reports for each node, directly above its machine.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ClusterPicture, ElectedComponent, EtcdMemberState, EtcdMemberView, MachineFault, NodeView,
    ReportedStatus,
};
use crate::kernel::Span;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::{PictureCanvas, Point};

/// Draws the three-row band for the cluster status, node statuses and countdowns.
pub(super) fn draw_status_band(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    cluster: &ClusterPicture,
    members: bool,
) {
    let total_width = canvas.width();
    canvas.fill_background((2, y), (total_width.saturating_sub(4), 3), Tint::Band);
    let left = canvas.draw_text(4, y, PictureLabel::Believed.text(canvas.lang), Tint::Quiet);
    let mut right = total_width.saturating_sub(4);
    let idle = cluster.idle.iter().map(|lease| match lease {
        ElectedComponent::Scheduler => PictureLabel::NoScheduler,
        ElectedComponent::Controllers => PictureLabel::NoControllers,
    });
    let idle = idle.map(|key| format!(" ✖ {} ", key.text(canvas.lang)));
    let labels: Vec<String> =
        idle.chain(cluster.strains.iter().map(|strain| format!(" ▲ {} ", strain.word))).collect();
    let signs = if members { 7 + 2 * cluster.etcd.len() } else { 2 };
    for (number, label) in labels.into_iter().enumerate() {
        if number >= cluster.idle.len() && left + signs + display_width(&label) > right {
            break;
        }
        right = right.saturating_sub(display_width(&label));
        canvas.draw_on_background(right, y, &label, Tint::OnHeld, Tint::Held);
        right = right.saturating_sub(2);
    }
    if members && left + signs <= right + 1 {
        right = right.saturating_sub(5 + 2 * cluster.etcd.len());
        draw_etcd_icons(canvas, (right, y), &cluster.etcd, true);
        right = right.saturating_sub(2);
    }
    draw_rollout_or_autoscaler(canvas, y, (left + 3, right), cluster);
}

/// Draws the etcd members as icons when there is no space for their boxes.
pub(super) fn draw_etcd_icons(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    members: &[EtcdMemberView],
    is_named: bool,
) {
    let mut x = canvas.draw_text(x, y, if is_named { "etcd " } else { "" }, Tint::Quiet);
    for member in members {
        let (sign, tint) =
            if member.is_cut { ("✂", Tint::Wait) } else { member_icon(member.standing) };
        let end = canvas.draw_text(x, y, sign, tint);
        canvas.add_selectable_region((x, y), (1, 1), &member.target);
        x = end + 1;
    }
}

pub(super) const fn member_icon(state: EtcdMemberState) -> (&'static str, Tint) {
    match state {
        EtcdMemberState::Leader => ("★", Tint::Live),
        EtcdMemberState::Follower => ("●", Tint::Quiet),
        EtcdMemberState::Learner => ("○", Tint::Quiet),
        EtcdMemberState::Removed => ("·", Tint::Quiet),
        EtcdMemberState::Unstarted => ("○", Tint::Lost),
        EtcdMemberState::Candidate => ("◆", Tint::Wait),
        EtcdMemberState::Dead => ("✖", Tint::Lost),
        EtcdMemberState::Frozen => ("❚", Tint::Wait),
    }
}

/// Draws the status of the rollout or the autoscaler, if there is space for it.
fn draw_rollout_or_autoscaler(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    (left, right): (usize, usize),
    cluster: &ClusterPicture,
) {
    let mut parts: Vec<(String, Tint)> = Vec::new();
    let lang = canvas.lang;
    if let Some(rollout) = &cluster.rollout {
        let [old, new] = &rollout.versions;
        parts.push((format!("{}  ", rollout.name), Tint::Quiet));
        parts.push((format!("{old} {}", "■ ".repeat(rollout.ready[0].min(9))), Tint::Text));
        parts.push(("→ ".to_owned(), Tint::Quiet));
        parts.push((format!("{new} {}", "■ ".repeat(rollout.ready[1].min(9))), Tint::Live));
        parts.push(("□ ".repeat(rollout.coming.min(9)), Tint::Live));
    } else if let Some(scaler) = &cluster.scaler {
        let [pods, desired] = scaler.pods;
        let key = if pods == desired { PictureLabel::Scaler } else { PictureLabel::ScalerWants };
        let args = [
            ("name", scaler.name.clone()),
            ("pods", pods.to_string()),
            ("wanted", desired.to_string()),
        ];
        parts.push((key.fill(lang, &args), Tint::Text));
        if let Some(next) = scaler.next {
            let args = [("secs", next.as_secs().to_string())];
            parts.push((format!("  {}", PictureLabel::ScalerNext.fill(lang, &args)), Tint::Quiet));
        }
    }
    let length: usize = parts.iter().map(|(text, _)| display_width(text)).sum();
    if length == 0 || left + length > right {
        return;
    }
    let mut x = left.max((canvas.width().saturating_sub(length)) / 2).min(right - length);
    for (text, tint) in parts {
        x = canvas.draw_text(x, y, &text, tint);
    }
}

/// Draws a node's reported status, dimmed while its heartbeats arrive.
///
/// The countdown row may be narrower than `available_width`.
pub(super) fn draw_node_status(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    available_width: usize,
    below: usize,
    node: &NodeView,
) {
    // Highlight a reported status that differs from the actual state.
    let is_stale = node.fault.is_some_and(|fault| fault != MachineFault::ProxyDead)
        && node.belief == ReportedStatus::Ready;
    let (label, tint) = match node.belief {
        ReportedStatus::Ready if is_stale => ("Ready", Tint::Wait),
        ReportedStatus::Ready => ("Ready", Tint::Quiet),
        ReportedStatus::NotReady => ("NotReady", Tint::Text),
        ReportedStatus::Unknown => ("Unknown", Tint::Wait),
        ReportedStatus::Deleted => (PictureLabel::Deleted.text(canvas.lang), Tint::Wait),
        ReportedStatus::Nothing => (PictureLabel::Boots.text(canvas.lang), Tint::Quiet),
    };
    let name = canvas.draw_text(x, y, &node.name, Tint::Text);
    canvas.draw_text(name + 1, y, label, tint);
    canvas.add_selectable_region((x, y), (node.name.chars().count(), 1), &node.target);
    let beat = node.beat.filter(|_| node.is_late() && node.belief != ReportedStatus::Unknown);
    // "Ago" distinguishes the heartbeat's age from the countdown in the row below.
    let age = beat.map(|beat| {
        let args = [("secs", beat.as_secs().to_string())];
        [PictureLabel::Silent.fill(canvas.lang, &args), format!("♥ {} s", args[0].1)]
    });
    let taken = node.name.chars().count() + 1 + label.len() + 1;
    let fits = |text: &&String| taken + display_width(text) <= available_width;
    if let Some(text) = age.iter().flatten().find(fits) {
        canvas.draw_right_aligned(x + available_width, y, text, Tint::Wait);
    }
    if node.is_late() && node.fault != Some(MachineFault::Dead) || beat.is_some() {
        draw_grace_period(canvas, (x, y + 1), below, node);
    } else if let Some(pressure) = &node.pressure {
        let short = pressure.trim_end_matches("Pressure");
        let label = if display_width(pressure) + 2 <= below { pressure.as_str() } else { short };
        canvas.draw_text(x, y + 1, &truncate(&format!("▲ {label}"), below), Tint::Wait);
    }
}

/// Draws the next timeout of an unreachable node as a shrinking bar.
pub(super) fn draw_countdown(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    available_width: usize,
    cluster: &ClusterPicture,
    node: &NodeView,
) {
    let waits = cluster.countdowns.iter().filter(|countdown| countdown.target == node.target);
    let Some(countdown) = waits.min_by_key(|countdown| countdown.remaining) else { return };
    let secs = format!(" {} s", countdown.remaining_secs());
    let long = format!("{secs} → {}", countdown.timeout.expiry_label().text(canvas.lang));
    let end = if display_width(&long) <= available_width + 1 { long } else { secs };
    let bar = available_width.saturating_sub(display_width(&end));
    let cells = u64::try_from(bar).unwrap_or(0).saturating_mul(countdown.remaining_secs());
    let left =
        usize::try_from(cells.div_ceil(countdown.total.as_secs().max(1))).unwrap_or(bar).min(bar);
    let next_x = canvas.draw_text(x, y, &"━".repeat(left), Tint::Wait);
    let next_x = canvas.draw_text(next_x, y, &"─".repeat(bar - left), Tint::Rest);
    canvas.draw_text(next_x, y, if bar == 0 { end.trim_start() } else { &end }, Tint::Text);
}

const MIN_COUNTDOWN_BAR_WIDTH: usize = 3;

/// Draws the time left until a node without heartbeats is marked Unknown, if that countdown runs.
pub(super) fn draw_grace_period(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    available_width: usize,
    node: &NodeView,
) {
    let Some(secs) = node.time_until_unknown().map(Span::as_secs) else { return };
    let ends = [format!(" {secs} s → Unknown"), " → Unknown".to_owned(), " → ?".to_owned()];
    let fits = |text: &&String| MIN_COUNTDOWN_BAR_WIDTH + display_width(text) <= available_width;
    let end = ends.iter().find(fits);
    let bar = available_width - end.map_or(0, |text| display_width(text));
    let left = usize::try_from(node.left()).unwrap_or(0) * bar / 1_000;
    let left = if node.left() > 0 { left.max(1) } else { 0 };
    let next_x = canvas.draw_text(x, y, &"━".repeat(left), Tint::Wait);
    let next_x = canvas.draw_text(next_x, y, &"─".repeat(bar.saturating_sub(left)), Tint::Rest);
    if let Some(text) = end {
        canvas.draw_text(next_x, y, text, Tint::Text);
    }
}
