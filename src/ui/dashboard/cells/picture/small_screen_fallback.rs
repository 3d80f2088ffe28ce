//! The fallback for a screen too small for the picture: headline, reported status and time, and the pods
//! if the screen is only too narrow.

use crate::dashboard::cells::styled_line::display_width;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{ClusterPicture, MachineFault};
use crate::ui_texts::Key as _;

use super::administrator_knowledge;
use super::canvas::PictureCanvas;
use super::machine_with_pods::{CellRect, draw_pods};
use super::reported_node_status::{draw_countdown, draw_node_status};
use super::request_routes::{client_rows, draw_clients};
use super::view_frame::PictureBounds;

const MIN_NODE_WIDTH: usize = 24;
/// The rows of a node's status.
const STATUS_ROWS: usize = 2;
/// With more rows, the pods would be spread out as in a machine's box.
const MAX_POD_ROWS: usize = 4;

/// The rows that each node has for its pods, apart from the row that separates it from the next node.
fn pod_rows(frame: PictureBounds, cluster: &ClusterPicture, per_row: usize) -> usize {
    let height = frame.bottom.saturating_sub(frame.top + client_rows(cluster));
    let spare = (height / cluster.room().div_ceil(per_row).max(1)).saturating_sub(STATUS_ROWS + 1);
    let nodes = cluster.zones.iter().flat_map(|zone| &zone.nodes);
    spare.min(nodes.map(|node| node.pods.len()).max().unwrap_or(0)).min(MAX_POD_ROWS)
}

/// Draws each node's reported status, with its actual state in one word below.
pub(super) fn draw_compact_cluster(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    cluster: &ClusterPicture,
) {
    let per_row = (canvas.width().saturating_sub(2) / (MIN_NODE_WIDTH + 2)).max(1);
    let node_width = canvas.width().saturating_sub(2) / per_row - 2;
    let client_height = client_rows(cluster);
    let pod_rows = pod_rows(frame, cluster, per_row);
    let node_height = if pod_rows == 0 { STATUS_ROWS } else { STATUS_ROWS + pod_rows + 1 };
    let before = cluster.zones.iter().scan(0, |sum, zone| {
        *sum += zone.room;
        Some(*sum - zone.room)
    });
    let zones = cluster.zones.iter().zip(before);
    let nodes = zones.flat_map(|(zone, before)| zone.nodes.iter().map(move |node| (before, node)));
    for (before, node) in nodes {
        let number = before + node.place;
        let (x, y) = (
            2 + number % per_row * (node_width + 2),
            frame.top - 1 + number / per_row * node_height,
        );
        if y + 1 + client_height >= frame.bottom {
            break;
        }
        let label = node.label().map(|label| format!(" {} ", label.text(canvas.lang)));
        let label = label.unwrap_or_default();
        match &cluster.person {
            Some(person) => {
                let knowledge = person.knows.get(number).cloned().unwrap_or_default();
                administrator_knowledge::draw_last_known_state(
                    canvas,
                    (x, y),
                    node_width,
                    node,
                    &knowledge,
                );
            }
            None => {
                let below = node_width.saturating_sub(display_width(&label));
                draw_node_status(canvas, (x, y), node_width, below, node);
                draw_countdown(canvas, (x, y + 1), below, cluster, node);
            }
        }
        if pod_rows > 0 {
            // The rectangle includes the border of a box, which is not drawn here.
            let rect = CellRect { x: x - 2, y: y + 1, width: node_width + 4, height: pod_rows + 2 };
            draw_pods(canvas, rect, &node.pods, cluster);
        }
        if let Some(fault) = node.fault {
            let tint = if fault == MachineFault::Dead { Tint::Lost } else { Tint::Wait };
            canvas.draw_text(
                x + node_width.saturating_sub(display_width(&label)),
                y + 1,
                &label,
                tint,
            );
        }
    }
    draw_clients(canvas, frame.bottom, cluster);
}
