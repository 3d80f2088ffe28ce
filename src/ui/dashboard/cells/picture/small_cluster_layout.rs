//! The layout for one to six machines, with every pod labelled.

use crate::dashboard::cells::screen_chrome::truncate_start;
use crate::dashboard::cells::styled_line::display_width;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ClusterPicture, EtcdMemberState, EtcdMemberView, MachineFault, PendingReason, WriteOutage,
};
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::{Key as _, Lang};

use super::administrator_knowledge;
use super::api_server_connections::draw_connections;
use super::canvas::PictureCanvas;
use super::machine_with_pods::{CellRect, draw_machine};
use super::moving_requests::draw_request_streaks;
use super::reported_node_status::{
    draw_countdown, draw_node_status, draw_status_band, member_icon,
};
use super::request_routes::{client_rows, draw_clients};
use super::view_frame::PictureBounds;

/// The row at which each layer starts.
#[derive(Clone, Copy, Debug)]
struct LayerRows {
    /// `None` if the etcd members' boxes don't fit.
    etcd: Option<usize>,
    /// The connection between the API server and etcd.
    write_path: usize,
    band: usize,
    wire: usize,
    node: usize,
    node_height: usize,
    requests: usize,
    client_row: usize,
}

/// Divides the rows between the headline and the time axis.
fn layout_rows(frame: PictureBounds, clients: usize) -> LayerRows {
    let (served, client_row) = (clients > 0, frame.bottom - clients.max(1));
    let height = frame.bottom - frame.top;
    if height >= 22 {
        // Extra rows go to the machines first.
        let more = height - 22;
        // If there are no clients, give the rows reserved for them to the machines as well.
        let node_height = if served { 7 + more.min(4) } else { 7 + (more + 3).min(9) };
        let etcd = frame.top;
        let node = etcd + 10;
        let requests = node + node_height;
        LayerRows {
            etcd: Some(etcd),
            write_path: etcd + 3,
            band: etcd + 4,
            wire: etcd + 7,
            node,
            node_height,
            requests,
            client_row,
        }
    } else {
        let write_path = frame.top - 1;
        // When a lesson is also displayed, reduce the height of the connections before that of the machines.
        let node = write_path + if client_row >= write_path + 10 { 6 } else { 5 };
        let left = client_row.saturating_sub(node);
        // If there are no clients, use their rows to make the machines taller.
        let requests =
            if served { (4 - clients).min(left.saturating_sub(5)) } else { left.saturating_sub(9) };
        let node_height = left - requests;
        LayerRows {
            etcd: None,
            write_path,
            band: write_path + 1,
            wire: write_path + 4,
            node,
            node_height,
            requests: node + node_height,
            client_row,
        }
    }
}

/// Returns each machine's left edge and width, with a wider gap between zones. Space is reserved for nodes
/// that have not registered yet.
pub(super) fn machine_columns(
    screen_width: usize,
    cluster: &ClusterPicture,
) -> Vec<(usize, usize)> {
    let count = cluster.room().max(1);
    let gap = if screen_width >= 100 { 4 } else { 2 };
    let zones = cluster.zones.len().max(1);
    let gaps = gap * (count - 1) + 4 * (zones - 1);
    let width = (screen_width.saturating_sub(8 + gaps) / count).clamp(8, 34);
    let mut x = screen_width.saturating_sub(width * count + gaps) / 2;
    let mut columns = Vec::new();
    for zone in &cluster.zones {
        let offsets = zone.nodes.iter().map(|node| x + node.place * (width + gap));
        columns.extend(offsets.map(|x| (x, width)));
        x += zone.room * (width + gap) + 4;
    }
    columns
}

/// Whether the status band, one row of connections, minimal machines and the clients fit.
pub(super) fn layout_fits(frame: PictureBounds, cluster: &ClusterPicture) -> bool {
    frame.bottom >= frame.top + 8 + client_rows(cluster).max(1)
}

pub(super) fn draw_small_cluster(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    cluster: &ClusterPicture,
) {
    let mut rows = layout_rows(frame, client_rows(cluster));
    let zone_row = reserve_zone_row(&mut rows, cluster, canvas.lang);
    let to_rect = |(x, width)| CellRect { x, y: rows.node, width, height: rows.node_height };
    let rects: Vec<CellRect> =
        machine_columns(canvas.width(), cluster).into_iter().map(to_rect).collect();
    if let Some(person) = &cluster.person {
        if let Some(y) = rows.etcd {
            administrator_knowledge::draw_administrator(canvas, y, person);
        }
        administrator_knowledge::draw_last_known_band(
            canvas,
            rows.band,
            person,
            rows.etcd.is_some(),
        );
        administrator_knowledge::draw_last_known_states(
            canvas,
            rows.band + 1,
            (cluster, person),
            &rects,
        );
    } else {
        draw_reported_state(canvas, rows, cluster, &rects);
    }
    // Draw the label last, so that no wire crosses it.
    if rows.etcd.is_some() && cluster.waiting.is_empty() && !rects.is_empty() {
        // The marker of a stopped component uses the same row.
        let first = cluster.nodes().next().and_then(|node| node.fault);
        let is_taken = first.is_some_and(|fault| {
            !matches!(fault, MachineFault::Dead | MachineFault::Frozen | MachineFault::Cut)
        });
        canvas.draw_text(
            4,
            rows.node - 1 - usize::from(is_taken),
            PictureLabel::True.text(canvas.lang),
            Tint::Quiet,
        );
    }
    // Show CPU requests if a pod is pending for lack of CPU.
    let shows_requests = cluster.waiting.iter().any(|pod| pod.lack == PendingReason::Cpu);
    for (node, rect) in cluster.nodes().zip(&rects) {
        draw_machine(canvas, *rect, cluster, node, shows_requests, 0);
        if cluster.customers.is_some() {
            let width = rect.width;
            draw_request_streaks(
                canvas,
                rect.center_column(),
                rows.requests,
                rows.client_row,
                width,
                node.answers,
            );
            // If clients are also partitioned, draw the barrier on their side too.
            if node.fault == Some(MachineFault::Cut) && node.answers.lost > 0 {
                let label = PictureLabel::Cut.text(canvas.lang);
                canvas.draw_barrier((rect.x, rows.requests), width, "✂", label);
            }
        }
    }
    zone_row.into_iter().for_each(|y| draw_zone_labels(canvas, y, cluster, &rects));
    draw_clients(canvas, frame.bottom, cluster);
}

/// Reserves a row for zone names below the machines, by shrinking the request area or else the machines.
fn reserve_zone_row(rows: &mut LayerRows, cluster: &ClusterPicture, lang: Lang) -> Option<usize> {
    cluster.zones.iter().find_map(|zone| cluster.zone_label(zone, lang))?;
    if rows.client_row > rows.requests + 1 {
        rows.requests += 1;
    } else if rows.node_height > 3 {
        rows.node_height -= 1;
    } else {
        return None;
    }
    Some(rows.requests - 1)
}

/// Draws a bracket with the zone's name under the machines of each zone.
fn draw_zone_labels(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    cluster: &ClusterPicture,
    mut rects: &[CellRect],
) {
    for zone in &cluster.zones {
        let (in_zone, rest) = rects.split_at(zone.nodes.len());
        rects = rest;
        let (Some(first), Some(last), Some(label)) =
            (in_zone.first(), in_zone.last(), cluster.zone_label(zone, canvas.lang))
        else {
            continue;
        };
        let width = last.x + last.width - first.x - 2;
        let label = if display_width(&label) + 2 <= width { label } else { zone.name.to_string() };
        // Zone names usually differ only at the end, so a long name is truncated at the start.
        let label = format!(" {} ", truncate_start(&label, width - 2));
        let tint = if zone.is_dead() { Tint::Lost } else { Tint::Quiet };
        canvas.draw_text(first.x, y, &format!("└{label:─^width$}┘"), tint);
    }
}

/// Draws etcd, the reported node statuses and the connections to the machines.
fn draw_reported_state(
    canvas: &mut PictureCanvas<'_>,
    rows: LayerRows,
    cluster: &ClusterPicture,
    rects: &[CellRect],
) {
    if let Some(y) = rows.etcd {
        draw_etcd_members(canvas, (y, rows.write_path), &cluster.etcd);
    }
    draw_status_band(canvas, rows.band, cluster, rows.etcd.is_none());
    draw_write_barrier(canvas, rows.write_path, cluster.shut);
    for (node, rect) in cluster.nodes().zip(rects) {
        let available_width = rect.width - 4;
        draw_node_status(
            canvas,
            (rect.x + 2, rows.band + 1),
            available_width,
            available_width,
            node,
        );
        draw_countdown(canvas, (rect.x + 2, rows.band + 2), available_width, cluster, node);
    }
    draw_connections(canvas, rows.wire, cluster, rects);
}

/// Draws a barrier between etcd and the status band while writes fail.
pub(super) fn draw_write_barrier(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    outage: Option<WriteOutage>,
) {
    let key = match outage {
        None => return,
        Some(WriteOutage::NoLeader) => PictureLabel::NoLeader,
        Some(WriteOutage::NoMajority) => PictureLabel::NoMajority,
        Some(WriteOutage::NoApi) => PictureLabel::NoApi,
        Some(WriteOutage::NoSpace) => PictureLabel::NoSpace,
    };
    let width = canvas.width().saturating_sub(4);
    canvas.draw_barrier((2, y), width, "✖", key.text(canvas.lang));
}

/// Draws a box for each member, and a connection down from the leader.
fn draw_etcd_members(
    canvas: &mut PictureCanvas<'_>,
    (y, link_row): (usize, usize),
    members: &[EtcdMemberView],
) {
    let count = members.len().max(1);
    let screen_width = canvas.width();
    let width = (screen_width.saturating_sub(4) / count).saturating_sub(4).clamp(10, 26);
    let mut x = screen_width.saturating_sub((width + 4) * count - 4) / 2;
    for member in members {
        let (mark, tint) = member_icon(member.standing);
        let edge = match member.standing {
            EtcdMemberState::Leader | EtcdMemberState::Follower | EtcdMemberState::Learner => {
                Tint::Rest
            }
            EtcdMemberState::Unstarted | EtcdMemberState::Dead => Tint::Lost,
            EtcdMemberState::Removed => Tint::Quiet,
            EtcdMemberState::Candidate | EtcdMemberState::Frozen => Tint::Wait,
        };
        let tint = if member.is_deposed { Tint::Wait } else { tint };
        let edge = if member.is_cut { Tint::Wait } else { edge };
        let broken = member.standing.is_down() || member.is_cut;
        canvas.draw_border((x, y), (width, 3), edge, broken);
        canvas.draw_text(x + 2, y, &format!(" {} ", member.name), Tint::Text);
        canvas.draw_text(x + 2, y + 1, &format!("{mark} {}", member.role), tint);
        canvas.add_selectable_region((x + 3, y), (member.name.chars().count(), 1), &member.target);
        if member.is_cut {
            canvas.draw_barrier((x, y + 2), width, "✂", PictureLabel::Cut.text(canvas.lang));
        } else if member.is_slow && !broken {
            canvas.draw_barrier((x, y + 2), width, "▲", PictureLabel::SlowDisk.text(canvas.lang));
        }
        if member.standing == EtcdMemberState::Leader && !member.is_cut && !member.is_deposed {
            canvas.draw_text(x + width / 2, link_row, "┃", Tint::Live);
        }
        x += width + 4;
    }
}
