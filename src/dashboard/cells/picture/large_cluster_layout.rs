//! The layout for more than sixty machines: a zone is an area, and a machine is half a cell, or a
//! dot when space is short.

use crate::dashboard::cells::styled_line::width;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Belief, Cluster, Fault, Node, Zone};
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;
use super::medium_cluster_layout::queue;
use super::reported_node_status::etcd;
use super::request_routes::{client_rows, clients};
use super::small_cluster_layout::lid;
use super::view_frame::Frame;

pub(super) fn many(canvas: &mut Canvas<'_>, frame: Frame, cluster: &Cluster) {
    let zones = &cluster.zones;
    let count = zones.len().max(1);
    let room = (canvas.width().saturating_sub(4) / count).saturating_sub(3).max(4);
    canvas.fill((2, frame.top), (canvas.width().saturating_sub(4), 2), Tint::Band);
    let people = client_rows(cluster);
    let (top, bottom) = (frame.top + 4, frame.bottom - people);
    let mut x = canvas.width().saturating_sub((room + 3) * count - 3) / 2;
    for zone in zones {
        head(canvas, (x, frame.top), room, zone);
        way(canvas, (x, frame.top + 2), room, zone);
        area(canvas, (x, top), (room, bottom.saturating_sub(top + 1)), &zone.places());
        if let Some(target) = &zone.target {
            canvas.stands_for((x, frame.top), (width(&zone.name).max(1), 1), target);
        }
        x += room + 3;
    }
    queue(canvas, (3, frame.top - 1), cluster);
    let signs = 9 + 2 * cluster.etcd.len();
    etcd(canvas, (canvas.width().saturating_sub(signs), frame.top - 1), &cluster.etcd, true);
    lid(canvas, frame.top - 1, cluster.shut);
    clients(canvas, frame.bottom, cluster);
}

/// How many nodes of a zone are believed to be ready, and how many are given up.
fn head(canvas: &mut Canvas<'_>, (x, y): (usize, usize), room: usize, zone: &Zone) {
    let lang = canvas.lang;
    let count = |belief: Belief| {
        let nodes = zone.nodes.iter().filter(|node| node.belief == belief).count();
        u64::try_from(nodes).unwrap_or(0)
    };
    let (ready, unknown) = (count(Belief::Ready), count(Belief::Unknown));
    let name = canvas.put(x, y, &zone.name, Tint::Text);
    let start = if zone.name.is_empty() { x } else { name + 1 };
    let number = number_format::count(lang, ready);
    let words = format!("{number} Ready");
    let fits = start + width(&words) <= x + room;
    canvas.put(start, y, if fits { &words } else { &number }, Tint::Quiet);
    if unknown > 0 {
        let args = [("count", number_format::count(lang, unknown))];
        let long = format!("{} Unknown", args[0].1);
        let short = Label::GivenUp.fill(lang, &args);
        let text = if width(&long) <= room { long } else { short };
        canvas.put(x, y + 1, &text, Tint::Wait);
    }
}

/// The way of a zone: open, or closed where most of its machines are cut off.
fn way(canvas: &mut Canvas<'_>, (x, y): (usize, usize), room: usize, zone: &Zone) {
    let cut = zone.nodes.iter().filter(|node| node.fault == Some(Fault::Cut)).count();
    if cut * 2 > zone.nodes.len() {
        canvas.barrier((x, y), room, "✂", Label::Cut.text(canvas.lang));
    } else {
        canvas.put(x + room / 2, y, "│", Tint::Rest);
        canvas.put(x + room / 2, y + 1, "│", Tint::Rest);
    }
}

/// What a machine is among many: blue while it is believed to be ready, whatever is true of it.
/// One that has not registered is there, and says nothing.
const fn tint(node: &Option<&Node>) -> Tint {
    let Some(node) = node else { return Tint::Rest };
    match (node.fault, node.belief) {
        (Some(Fault::Dead | Fault::Frozen), _) => Tint::Lost,
        (_, Belief::Unknown | Belief::Deleted) => Tint::Wait,
        (_, Belief::NotReady | Belief::Nothing) => Tint::Rest,
        (_, Belief::Ready) if node.pressure.is_some() => Tint::Wait,
        // It works, and takes no new pods.
        (_, Belief::Ready) if node.cordoned => Tint::Quiet,
        (_, Belief::Ready) => Tint::Lit,
    }
}

/// The columns and rows that a machine may take with its gap, the largest first.
const UNITS: [(usize, usize); 7] = [(8, 4), (7, 3), (6, 3), (5, 3), (4, 2), (3, 2), (2, 1)];

fn area(
    canvas: &mut Canvas<'_>,
    at: (usize, usize),
    (wide, high): (usize, usize),
    nodes: &[Option<&Node>],
) {
    // The fewer machines, the larger each of them.
    let fits = |(across, down): &(usize, usize)| {
        nodes.len().div_ceil((wide / across).max(1)) * down <= high
    };
    if let Some(unit) = UNITS.iter().find(|unit| fits(unit)) {
        squares(canvas, at, (wide, *unit), nodes);
    } else if canvas.inks.is_some() && nodes.len() <= 2 * wide * high {
        halves(canvas, at, wide, nodes);
    } else {
        dots(canvas, at, (wide, high), nodes);
    }
}

/// A square a machine, with a gap around it; one in trouble says its name where that fits.
fn squares(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    (wide, (across, down)): (usize, (usize, usize)),
    nodes: &[Option<&Node>],
) {
    let row = (wide / across).max(1);
    for (place, node) in nodes.iter().enumerate() {
        let (column, line) = (x + place % row * across, y + place / row * down);
        let poor = canvas.inks.is_none();
        let sign = match rank(tint(node)) {
            3 if poor => "✖",
            2 if poor => "?",
            // Whole cells without a row between them would be one bar.
            _ if down == 1 => "■",
            _ => "█",
        };
        let long = across - 1;
        for row in line..line + (down - 1).max(1) {
            canvas.put(column, row, &sign.repeat(long), tint(node));
        }
        let troubled = |it: &&Node| down > 1 && rank(tint(node)) > 1 && width(&it.name) <= long;
        if let Some(it) = node.filter(troubled) {
            canvas.put(column, line + down - 1, &it.name, tint(node));
        }
    }
}

/// Two machines a cell, one above the other, each with its own colour.
fn halves(canvas: &mut Canvas<'_>, (x, y): (usize, usize), wide: usize, nodes: &[Option<&Node>]) {
    for (cell, pair) in nodes.chunks(2).enumerate() {
        let (column, row) = (x + cell % wide, y + cell / wide);
        match pair {
            [one, two] => canvas.on(column, row, "▀", (tint(one), tint(two))),
            [one] => canvas.put(column, row, "▀", tint(one)),
            _ => 0,
        };
    }
}

/// The dots of a cell that stand for each of four machines, or of eight.
const FOUR: &[u32] = &[9, 18, 36, 192];
const EIGHT: &[u32] = &[1, 2, 4, 64, 8, 16, 32, 128];

/// Four or eight machines a cell; one that is given up leaves a gap.
fn dots(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    (wide, high): (usize, usize),
    nodes: &[Option<&Node>],
) {
    // Where even dots are too many, each stands for several machines, and the worst counts.
    let of = nodes.len().div_ceil(8 * (wide * high).max(1)).max(1);
    let groups: Vec<Tint> = nodes
        .chunks(of)
        .map(|group| group.iter().map(tint).max_by_key(|tint| rank(*tint)).unwrap_or(Tint::Lit))
        .collect();
    // The fewer machines, the more dots for each: an area that fills its room is seen from afar.
    let parts = if groups.len() <= 4 * wide * high { FOUR } else { EIGHT };
    for (cell, all) in groups.chunks(parts.len()).enumerate() {
        let (column, row) = (x + cell % wide, y + cell / wide);
        let there = all.iter().zip(parts);
        let dots: u32 = there
            .filter(|(tint, _)| matches!(tint, Tint::Lit | Tint::Quiet))
            .map(|(_, bit)| bit)
            .sum();
        let worst = all.iter().copied().max_by_key(|tint| rank(*tint)).unwrap_or(Tint::Lit);
        let sign = char::from_u32(0x2800 + dots).unwrap_or(' ').to_string();
        canvas.put(column, row, &sign, if worst == Tint::Lit { Tint::Live } else { worst });
    }
}

/// The worst of many counts.
const fn rank(tint: Tint) -> u8 {
    if matches!(tint, Tint::Lost) {
        3
    } else if matches!(tint, Tint::Wait) {
        2
    } else {
        matches!(tint, Tint::Rest) as u8
    }
}
