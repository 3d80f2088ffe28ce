//! Draws the administrator's knowledge of machines without Kubernetes, in place of the node status.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Cluster, Knows, Node, Person};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;
use super::machine_with_pods::Place;

/// The person with what is being done, in a frame of three rows.
pub(super) fn above(canvas: &mut Canvas<'_>, y: usize, person: &Person) {
    let name = format!(" {} ", Label::Person.text(canvas.lang));
    let wide = (width(&person.does) + 6).clamp(width(&name) + 6, canvas.width().saturating_sub(4));
    let x = canvas.width().saturating_sub(wide) / 2;
    canvas.frame((x, y), (wide, 3), Tint::Rest, person.sleeps);
    canvas.put(x + 2, y, &name, Tint::Text);
    does(canvas, (x + 3, y + 1), wide.saturating_sub(6), person);
}

/// What is being done; nobody can be reached at night.
fn does(canvas: &mut Canvas<'_>, (x, y): (usize, usize), room: usize, person: &Person) {
    let tint = if person.sleeps { Tint::Wait } else { Tint::Text };
    canvas.put(x, y, &cut(&person.does, room), tint);
}

/// The three rows of the band: whose belief it is; the machines stand below.
pub(super) fn band(canvas: &mut Canvas<'_>, y: usize, person: &Person, framed: bool) {
    let wide = canvas.width();
    canvas.fill((2, y), (wide.saturating_sub(4), 3), Tint::Band);
    let left = canvas.put(4, y, Label::Known.text(canvas.lang), Tint::Quiet) + 3;
    if !framed {
        let room = wide.saturating_sub(left + 4);
        let long = width(&person.does).min(room);
        does(canvas, (wide.saturating_sub(4 + long), y), room, person);
    }
}

/// How many containers run, where machines are too many for a word each.
pub(super) fn sum(canvas: &mut Canvas<'_>, y: usize, person: &Person) {
    canvas.put(4, y, &person.sum, Tint::Text);
}

/// What is known of a machine, above it: two rows.
pub(super) fn node(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    room: usize,
    one: (&Node, &Knows),
) {
    let (node, knows) = one;
    let tint = if knows.is_wrong { Tint::Wait } else { Tint::Quiet };
    let end = canvas.put(x, y, &cut(&node.name, room), Tint::Text);
    canvas.stands_for((x, y), (end - x, 1), &node.target);
    let fitting = |whole: &str, brief: &str, room| {
        cut(if width(whole) <= room { whole } else { brief }, room)
    };
    let [saw, ago] = &knows.brief;
    canvas.put(end + 1, y, &fitting(&knows.saw, saw, (x + room).saturating_sub(end + 1)), tint);
    canvas.put(x, y + 1, &fitting(&knows.ago, ago, room), Tint::Quiet);
}

/// Tables of addresses that lead nowhere, right above the machines that read them.
pub(super) fn sheets(canvas: &mut Canvas<'_>, person: &Person, places: &[Place]) {
    for (knows, place) in person.knows.iter().zip(places) {
        if !knows.stale.is_empty() {
            canvas.barrier((place.x, place.y - 1), place.wide, "▲", &knows.stale);
        }
    }
}

/// The person's belief above all machines.
pub(super) fn belief(
    canvas: &mut Canvas<'_>,
    y: usize,
    (cluster, person): (&Cluster, &Person),
    places: &[Place],
) {
    for ((one, knows), place) in cluster.nodes().zip(&person.knows).zip(places) {
        node(canvas, (place.x + 2, y), place.wide.saturating_sub(4), (one, knows));
    }
    sheets(canvas, person, places);
}
