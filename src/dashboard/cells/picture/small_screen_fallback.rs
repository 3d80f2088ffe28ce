//! The fallback for a screen too small for the picture: headline, reported status and time.

use crate::dashboard::cells::styled_line::width;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Cluster, Fault};
use crate::texts::Key as _;

use super::administrator_knowledge;
use super::canvas::Canvas;
use super::reported_node_status::{countdown, node};
use super::request_routes::{client_rows, clients};
use super::view_frame::Frame;

/// The least width of a node.
const LEAST: usize = 24;

/// Nodes side by side with their state; what is true stands in a word below.
pub(super) fn small(canvas: &mut Canvas<'_>, frame: Frame, cluster: &Cluster) {
    let across = (canvas.width().saturating_sub(2) / (LEAST + 2)).max(1);
    let wide = canvas.width().saturating_sub(2) / across - 2;
    let people = client_rows(cluster);
    let before = cluster.zones.iter().scan(0, |sum, zone| {
        *sum += zone.room;
        Some(*sum - zone.room)
    });
    let zones = cluster.zones.iter().zip(before);
    let places = zones.flat_map(|(zone, before)| zone.nodes.iter().map(move |one| (before, one)));
    for (before, one) in places {
        let number = before + one.place;
        let (x, y) = (2 + number % across * (wide + 2), frame.top - 1 + number / across * 2);
        if y + 1 + people >= frame.bottom {
            break;
        }
        let word = one.label().map(|own| format!(" {} ", own.text(canvas.lang)));
        let word = word.unwrap_or_default();
        match &cluster.person {
            Some(person) => {
                let knows = person.knows.get(number).cloned().unwrap_or_default();
                administrator_knowledge::node(canvas, (x, y), wide, (one, &knows));
            }
            None => {
                let below = wide.saturating_sub(width(&word));
                node(canvas, (x, y), (wide, below), one);
                countdown(canvas, (x, y + 1), below, cluster, one);
            }
        }
        if let Some(fault) = one.fault {
            let tint = if fault == Fault::Dead { Tint::Lost } else { Tint::Wait };
            canvas.put(x + wide.saturating_sub(width(&word)), y + 1, &word, tint);
        }
    }
    clients(canvas, frame.bottom, cluster);
}
