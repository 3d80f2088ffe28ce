//! The layout for 7 to 60 machines. Draws machines as cards and pods as squares. If cards don't fit, draws
//! machines as squares and labels only the unhealthy ones.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ClusterPicture, Countdown, MachineFault, NodeView, PendingReason, PodDisplayState, PodView,
    ReportedStatus, TimeoutKind, ZoneView,
};
use crate::kernel::StableSort as _;
use crate::narration::number_format;
use crate::picture::fault_label;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::administrator_knowledge;
use super::api_server_connections::fault_icon;
use super::canvas::{PictureCanvas, Point};
use super::reported_node_status::{draw_grace_period, draw_status_band};
use super::request_routes::{client_rows, draw_clients};
use super::small_cluster_layout::draw_write_barrier;
use super::view_frame::PictureBounds;

/// The minimum space for zone names to the left of the cards.
const MIN_LEFT_MARGIN: usize = 6;

#[derive(Clone, Copy, Debug)]
struct CardLayout {
    /// The column of the first card in each row.
    left: usize,
    per_row: usize,
    width: usize,
    height: usize,
    /// The number of extra rows between zones.
    gap: usize,
}

pub(super) fn draw_medium_cluster(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    cluster: &ClusterPicture,
) {
    let top = frame.top;
    if let Some(person) = &cluster.person {
        administrator_knowledge::draw_last_known_band(canvas, top, person, false);
        administrator_knowledge::draw_container_summary(canvas, top + 1, person);
    } else {
        draw_status_band(canvas, top, cluster, true);
        draw_status_summary(canvas, top + 1, cluster);
    }
    draw_write_barrier(canvas, top + 2, cluster.shut);
    let client_height = client_rows(cluster);
    let (from, to) = (top + 3, frame.bottom - client_height);
    let rows = to.saturating_sub(from);
    // Show full zone names unless that would shrink the cards.
    let left = left_margin(canvas.width(), &cluster.zones);
    let fits = |left: usize| fit_cards((left, canvas.width()), rows, &cluster.zones);
    match (fits(left), fits(MIN_LEFT_MARGIN)) {
        (Some(cards), Some(other)) if cards.height == other.height => {
            draw_as_cards(canvas, from, cards, cluster);
        }
        (_, Some(cards)) => draw_as_cards(canvas, from, cards, cluster),
        (_, None) => draw_as_squares(canvas, (from, to), left, cluster),
    }
    draw_clients(canvas, frame.bottom, cluster);
}

/// Returns a left margin that fits all zone names, limited to a quarter of the screen width.
fn left_margin(width: usize, zones: &[ZoneView]) -> usize {
    let longest = zones.iter().map(|zone| self::display_width(&zone.name)).max().unwrap_or(0);
    (longest + 4).clamp(MIN_LEFT_MARGIN, (width / 4).max(MIN_LEFT_MARGIN))
}

/// Draws a zone's name. A long name is truncated at the start, because zone names differ in their suffixes.
fn draw_zone_name(canvas: &mut PictureCanvas<'_>, y: usize, left: usize, zone: &ZoneView) {
    let available_width = left.saturating_sub(3);
    let mut name = zone.name.to_string();
    if display_width(&name) > available_width {
        let skipped = name.chars().count().saturating_sub(available_width.saturating_sub(1));
        name = format!("…{}", name.chars().skip(skipped).collect::<String>());
    }
    canvas.draw_text(2, y, &name, Tint::Quiet);
}

const CORDONED_ICON: &str = "⊘";

/// Draws the node count for each reported status.
pub(super) fn draw_status_summary(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    cluster: &ClusterPicture,
) {
    let count = |status| cluster.nodes().filter(|node| node.belief == status).count();
    let mut x = 4;
    let states = [
        (ReportedStatus::Ready, "Ready", Tint::Text),
        (ReportedStatus::NotReady, "NotReady", Tint::Text),
        (ReportedStatus::Unknown, "Unknown", Tint::Wait),
        (ReportedStatus::Deleted, PictureLabel::Deleted.text(canvas.lang), Tint::Wait),
    ];
    for (status, label, tint) in states {
        let count = count(status);
        if count > 0 {
            x = canvas.draw_text(x, y, &format!("{count} {label}"), tint) + 3;
        }
    }
    let cordoned = cluster.nodes().filter(|node| node.cordoned).count();
    if cordoned > 0 {
        let label = PictureLabel::Cordoned.text(canvas.lang);
        x = canvas.draw_text(x, y, &format!("{CORDONED_ICON} {cordoned} {label}"), Tint::Text) + 3;
    }
    let x = draw_pending_count(canvas, (x, y), cluster);
    let is_node_timeout = |countdown: &&Countdown| {
        matches!(countdown.timeout, TimeoutKind::Toleration | TimeoutKind::Detach)
    };
    if let Some(countdown) = cluster
        .countdowns
        .iter()
        .filter(is_node_timeout)
        .min_by_key(|countdown| countdown.remaining)
    {
        let text = format!(
            "{}: {} s → {}",
            countdown.name,
            countdown.remaining_secs(),
            countdown.timeout.expiry_label().text(canvas.lang)
        );
        canvas.draw_text(x + 1, y, &text, Tint::Wait);
    }
}

/// Draws the number of unscheduled pods and the reason. Returns the column after the text.
pub(super) fn draw_pending_count(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    cluster: &ClusterPicture,
) -> usize {
    let Some(first) = cluster.waiting.first() else { return x };
    let reason =
        cluster.waiting.iter().map(|pod| pod.lack).find(|reason| *reason != PendingReason::Look);
    let key = match reason.unwrap_or(first.lack) {
        PendingReason::Look => PictureLabel::NotPlaced,
        PendingReason::Cpu | PendingReason::Memory => PictureLabel::NoFit,
        PendingReason::Match => PictureLabel::NoMatch,
    };
    let count =
        number_format::format_count(canvas.lang, u64::try_from(cluster.queue).unwrap_or(u64::MAX));
    let text = format!(" ○ {count} pod: {} ", key.text(canvas.lang));
    match reason {
        None => canvas.draw_text(x, y, &text, Tint::Text),
        Some(_) => canvas.draw_on_background(x, y, &text, Tint::OnHeld, Tint::Held),
    }
}

/// Picks the tallest cards that fit, in rows of equal length.
fn fit_cards((left, width): (usize, usize), rows: usize, zones: &[ZoneView]) -> Option<CardLayout> {
    let available_width = width.saturating_sub(left + 2);
    let max = zones.iter().map(|zone| zone.room).max()?.max(1);
    for (height, min, gap) in
        [(3, 13, 1), (3, 10, 1), (2, 13, 1), (2, 10, 1), (2, 13, 0), (2, 10, 0)]
    {
        let fits = (available_width / (min + 2)).max(1);
        let per_row = max.div_ceil(max.div_ceil(fits));
        let lines: usize = zones.iter().map(|zone| zone.room.div_ceil(per_row)).sum();
        if lines * (height + 1) + gap * zones.len().saturating_sub(1) <= rows + 1 {
            return Some(CardLayout {
                left,
                per_row,
                width: (available_width / per_row - 2).min(24),
                height,
                gap,
            });
        }
    }
    None
}

fn draw_as_cards(
    canvas: &mut PictureCanvas<'_>,
    top: usize,
    cards: CardLayout,
    cluster: &ClusterPicture,
) {
    let mut y = top;
    for zone in &cluster.zones {
        draw_zone_name(canvas, y, cards.left, zone);
        for node in &zone.nodes {
            let x = cards.left + node.place % cards.per_row * (cards.width + 2);
            draw_node_card(
                canvas,
                (x, y + node.place / cards.per_row * (cards.height + 1)),
                cards,
                node,
            );
        }
        y += zone.room.div_ceil(cards.per_row) * (cards.height + 1) + cards.gap;
    }
}

fn draw_node_card(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    cards: CardLayout,
    node: &NodeView,
) {
    let CardLayout { width, height, .. } = cards;
    let dead = matches!(node.fault, Some(MachineFault::Dead | MachineFault::Frozen));
    if !dead {
        canvas.fill_background((x, y), (width, height), Tint::Node);
    }
    let (sign, tint) = match (node.cordoned, &node.pressure) {
        (_, Some(_)) => ("▲ ".to_owned(), Tint::Wait),
        (true, None) => (format!("{CORDONED_ICON} "), Tint::Text),
        (false, None) => (String::new(), Tint::Text),
    };
    let tint = if dead { Tint::Lost } else { tint };
    canvas.draw_text(x + 1, y, &truncate(&format!("{sign}{}", node.name), width - 2), tint);
    canvas.add_selectable_region((x, y), (width, height), &node.target);
    // On a narrow card, the cross must not cover the name, pods or heartbeat age.
    let tight = dead && width < 17;
    let cross = if height > 2 { 5 } else { 2 };
    let end = if tight { x + width - cross } else { x + width };
    let mut pod_x = x + 1;
    let mut pods: Vec<&PodView> = node.pods.iter().collect();
    // If not all pods fit, omit the healthy ones first.
    if x + 2 * pods.len() >= end {
        pods.stable_sort_by_key(|pod| pod.look == PodDisplayState::Works);
    }
    for pod in pods {
        if pod_x + 1 >= end {
            break;
        }
        let (sign, tint) = pod_symbol_and_tint(pod, dead);
        pod_x = canvas.draw_text(pod_x, y + 1, sign, tint) + 1;
    }
    if node.is_late() {
        let age = match node.belief {
            ReportedStatus::Unknown => "?".to_owned(),
            ReportedStatus::Ready
            | ReportedStatus::NotReady
            | ReportedStatus::Nothing
            | ReportedStatus::Deleted => {
                format!("♥ {} s", node.beat.unwrap_or_default().as_secs())
            }
        };
        match (tight, height) {
            (false, _) => canvas.draw_right_aligned(x + width - 1, y, &age, Tint::Wait),
            (true, 3) => {
                canvas.draw_text(x + 1, y + 2, age.trim_start_matches("♥ "), Tint::Wait);
            }
            (true, _) => {
                canvas.draw_right_aligned(end, y, age.trim_start_matches("♥ "), Tint::Wait);
            }
        }
    }
    match node.fault {
        Some(MachineFault::Dead | MachineFault::Frozen) => {
            let large: &[&str] = &["▀▄ ▄▀", "  █  ", "▄▀ ▀▄"];
            let rows = if height > 2 { large } else { &["▚▞", "▞▚"] };
            for (row, line) in rows.iter().enumerate() {
                let column = if tight { end } else { x + width / 2 - 1 };
                canvas.draw_text(column, y + row, line, Tint::Lost);
            }
        }
        Some(fault) => {
            let label = fault_label(fault).text(canvas.lang);
            canvas.draw_barrier((x, y + height - 1), width, fault_icon(fault), label);
        }
        None if node.is_late() && height > 2 => {
            draw_grace_period(canvas, (x + 1, y + 2), width - 2, node)
        }
        None => {}
    }
}

fn pod_symbol_and_tint(pod: &PodView, dead: bool) -> (&'static str, Tint) {
    match pod.look {
        _ if dead => ("□", Tint::Lost),
        PodDisplayState::Works => ("■", Tint::Live),
        PodDisplayState::Starts(_) | PodDisplayState::Ends => ("□", Tint::Live),
        PodDisplayState::Full | PodDisplayState::Broken => ("▲", Tint::Wait),
        PodDisplayState::Gone => ("□", Tint::Quiet),
    }
}

/// Draws each machine as a square and lists the faulty ones for each zone.
fn draw_as_squares(
    canvas: &mut PictureCanvas<'_>,
    (top, bottom): (usize, usize),
    left: usize,
    cluster: &ClusterPicture,
) {
    let per_row = (canvas.width().saturating_sub(left + 2) / 2).max(1);
    let mut y = top;
    for zone in &cluster.zones {
        if y >= bottom {
            return;
        }
        let is_cut = |node: &NodeView| node.fault == Some(MachineFault::Cut);
        let severed = !zone.nodes.is_empty() && zone.nodes.iter().all(is_cut);
        if severed {
            let width = (zone.nodes.len().min(per_row) * 2).max(16);
            canvas.draw_barrier((left - 1, y), width, "✂", PictureLabel::Cut.text(canvas.lang));
            y += 1;
        }
        draw_zone_name(canvas, y, left, zone);
        for node in &zone.nodes {
            let (x, row) = (left + node.place % per_row * 2, y + node.place / per_row);
            let (sign, tint) = match node.fault {
                Some(MachineFault::Dead | MachineFault::Frozen) => ("✖", Tint::Lost),
                Some(MachineFault::Cut) if severed => ("■", Tint::Live),
                Some(MachineFault::Cut) => ("✂", Tint::Wait),
                Some(
                    MachineFault::KubeletFrozen
                    | MachineFault::KubeletDead
                    | MachineFault::RuntimeDead
                    | MachineFault::RuntimeFrozen
                    | MachineFault::ProxyDead,
                ) => ("▲", Tint::Wait),
                None if node.pressure.is_some() => ("▲", Tint::Wait),
                None if node.cordoned => (CORDONED_ICON, Tint::Text),
                None if node.belief == ReportedStatus::Ready => ("■", Tint::Live),
                None => ("□", Tint::Live),
            };
            canvas.draw_text(x, row, sign, tint);
            canvas.add_selectable_region((x, row), (1, 1), &node.target);
        }
        y += zone.room.div_ceil(per_row);
        let faulty = zone.nodes.iter().filter(|node| node.fault.is_some());
        let names: Vec<&str> = faulty.map(|node| node.name.as_str()).collect();
        if !severed && !names.is_empty() && y < bottom {
            let text = truncate(&names.join(" "), canvas.width().saturating_sub(left + 2));
            canvas.draw_text(left, y, &text, Tint::Text);
            y += 1;
        }
        y += 1;
    }
}
