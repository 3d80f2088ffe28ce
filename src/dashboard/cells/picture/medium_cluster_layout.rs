//! The layout for seven to sixty machines: each is a card and a pod is a square. Without space for
//! cards, a machine is a square and only unhealthy ones are named.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    Belief, Cluster, Countdown, Fault, Lack, Node, Pod, PodLook, Timeout, Zone,
};
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::administrator_knowledge;
use super::api_server_connections::mark;
use super::canvas::Canvas;
use super::reported_node_status::{band, fuse};
use super::request_routes::{client_rows, clients};
use super::small_cluster_layout::lid;
use super::view_frame::Frame;

/// The least left edge of the cards: zones have their names before it.
const LEFT: usize = 6;

/// How cards are laid out.
#[derive(Clone, Copy, Debug)]
struct Cards {
    /// Where the first card of a row begins.
    left: usize,
    across: usize,
    wide: usize,
    high: usize,
    /// Rows between zones, besides the one between cards.
    gap: usize,
}

pub(super) fn some(canvas: &mut Canvas<'_>, frame: Frame, cluster: &Cluster) {
    let top = frame.top;
    if let Some(person) = &cluster.person {
        administrator_knowledge::band(canvas, top, person, false);
        administrator_knowledge::sum(canvas, top + 1, person);
    } else {
        band(canvas, top, cluster, true);
        summary(canvas, top + 1, cluster);
    }
    lid(canvas, top + 2, cluster.shut);
    let people = client_rows(cluster);
    let (from, to) = (top + 3, frame.bottom - people);
    let rows = to.saturating_sub(from);
    // Names of zones stand whole where the cards lose nothing by it.
    let left = edge(canvas.width(), &cluster.zones);
    let fits = |left: usize| cards((left, canvas.width()), rows, &cluster.zones);
    match (fits(left), fits(LEFT)) {
        (Some(cards), Some(other)) if cards.high == other.high => {
            in_cards(canvas, from, cards, cluster);
        }
        (_, Some(cards)) => in_cards(canvas, from, cards, cluster),
        (_, None) => in_squares(canvas, (from, to), left, cluster),
    }
    clients(canvas, frame.bottom, cluster);
}

/// The left edge that leaves room for the names of all zones, up to a quarter of the screen.
fn edge(width: usize, zones: &[Zone]) -> usize {
    let longest = zones.iter().map(|zone| self::width(&zone.name)).max().unwrap_or(0);
    (longest + 4).clamp(LEFT, (width / 4).max(LEFT))
}

/// A zone's name before its machines. Names of zones differ at their ends: those stay.
fn called(canvas: &mut Canvas<'_>, y: usize, left: usize, zone: &Zone) {
    let room = left.saturating_sub(3);
    let mut name = zone.name.to_string();
    if width(&name) > room {
        let skipped = name.chars().count().saturating_sub(room.saturating_sub(1));
        name = format!("…{}", name.chars().skip(skipped).collect::<String>());
    }
    canvas.put(2, y, &name, Tint::Quiet);
}

/// The sign of a machine that takes no new pods.
const CLOSED: &str = "⊘";

/// How many nodes are believed to be how.
pub(super) fn summary(canvas: &mut Canvas<'_>, y: usize, cluster: &Cluster) {
    let count = |belief| cluster.nodes().filter(|node| node.belief == belief).count();
    let mut x = 4;
    let states = [
        (Belief::Ready, "Ready", Tint::Text),
        (Belief::NotReady, "NotReady", Tint::Text),
        (Belief::Unknown, "Unknown", Tint::Wait),
        (Belief::Deleted, Label::Deleted.text(canvas.lang), Tint::Wait),
    ];
    for (belief, word, tint) in states {
        let count = count(belief);
        if count > 0 {
            x = canvas.put(x, y, &format!("{count} {word}"), tint) + 3;
        }
    }
    let closed = cluster.nodes().filter(|node| node.cordoned).count();
    if closed > 0 {
        let word = Label::Cordoned.text(canvas.lang);
        x = canvas.put(x, y, &format!("{CLOSED} {closed} {word}"), Tint::Text) + 3;
    }
    let x = queue(canvas, (x, y), cluster);
    let of_node = |own: &&Countdown| matches!(own.timeout, Timeout::Toleration | Timeout::Detach);
    if let Some(own) = cluster.countdowns.iter().filter(of_node).min_by_key(|own| own.left) {
        let text =
            format!("{}: {} s → {}", own.name, own.secs(), own.timeout.label().text(canvas.lang));
        canvas.put(x + 1, y, &text, Tint::Wait);
    }
}

/// How many pods have no node, and why; gives the column behind it.
pub(super) fn queue(canvas: &mut Canvas<'_>, (x, y): (usize, usize), cluster: &Cluster) -> usize {
    let Some(first) = cluster.waiting.first() else { return x };
    let lack = cluster.waiting.iter().map(|pod| pod.lack).find(|lack| *lack != Lack::Look);
    let key = match lack.unwrap_or(first.lack) {
        Lack::Look => Label::NotPlaced,
        Lack::Cpu | Lack::Memory => Label::NoFit,
        Lack::Match => Label::NoMatch,
    };
    let count = number_format::count(canvas.lang, u64::try_from(cluster.queue).unwrap_or(u64::MAX));
    let text = format!(" ○ {count} pod: {} ", key.text(canvas.lang));
    match lack {
        None => canvas.put(x, y, &text, Tint::Text),
        Some(_) => canvas.on(x, y, &text, (Tint::OnHeld, Tint::Held)),
    }
}

/// Rows of equal length, the highest cards that fit.
fn cards((left, width): (usize, usize), rows: usize, zones: &[Zone]) -> Option<Cards> {
    let room = width.saturating_sub(left + 2);
    let most = zones.iter().map(|zone| zone.room).max()?.max(1);
    for (high, least, gap) in
        [(3, 13, 1), (3, 10, 1), (2, 13, 1), (2, 10, 1), (2, 13, 0), (2, 10, 0)]
    {
        let fits = (room / (least + 2)).max(1);
        let across = most.div_ceil(most.div_ceil(fits));
        let lines: usize = zones.iter().map(|zone| zone.room.div_ceil(across)).sum();
        if lines * (high + 1) + gap * zones.len().saturating_sub(1) <= rows + 1 {
            return Some(Cards { left, across, wide: (room / across - 2).min(24), high, gap });
        }
    }
    None
}

fn in_cards(canvas: &mut Canvas<'_>, top: usize, cards: Cards, cluster: &Cluster) {
    let mut y = top;
    for zone in &cluster.zones {
        called(canvas, y, cards.left, zone);
        for node in &zone.nodes {
            let x = cards.left + node.place % cards.across * (cards.wide + 2);
            card(canvas, (x, y + node.place / cards.across * (cards.high + 1)), cards, node);
        }
        y += zone.room.div_ceil(cards.across) * (cards.high + 1) + cards.gap;
    }
}

fn card(canvas: &mut Canvas<'_>, (x, y): (usize, usize), cards: Cards, node: &Node) {
    let Cards { wide, high, .. } = cards;
    let dead = matches!(node.fault, Some(Fault::Dead | Fault::Frozen));
    if !dead {
        canvas.fill((x, y), (wide, high), Tint::Node);
    }
    let (sign, tint) = match (node.cordoned, &node.pressure) {
        (_, Some(_)) => ("▲ ".to_owned(), Tint::Wait),
        (true, None) => (format!("{CLOSED} "), Tint::Text),
        (false, None) => (String::new(), Tint::Text),
    };
    let tint = if dead { Tint::Lost } else { tint };
    canvas.put(x + 1, y, &cut(&format!("{sign}{}", node.name), wide - 2), tint);
    canvas.stands_for((x, y), (wide, high), &node.target);
    // On a narrow card the cross leaves the name, the pods and the age in sight.
    let tight = dead && wide < 17;
    let cross = if high > 2 { 5 } else { 2 };
    let end = if tight { x + wide - cross } else { x + wide };
    let mut spot = x + 1;
    let mut pods: Vec<&Pod> = node.pods.iter().collect();
    // Where the squares run out, those that work are the ones left out.
    if x + 2 * pods.len() >= end {
        pods.sort_by_key(|pod| pod.look == PodLook::Works);
    }
    for pod in pods {
        if spot + 1 >= end {
            break;
        }
        let (sign, tint) = square(pod, dead);
        spot = canvas.put(spot, y + 1, sign, tint) + 1;
    }
    if node.is_late() {
        let age = match node.belief {
            Belief::Unknown => "?".to_owned(),
            Belief::Ready | Belief::NotReady | Belief::Nothing | Belief::Deleted => {
                format!("♥ {} s", node.beat.unwrap_or_default().as_secs())
            }
        };
        match (tight, high) {
            (false, _) => canvas.right(x + wide - 1, y, &age, Tint::Wait),
            (true, 3) => {
                canvas.put(x + 1, y + 2, age.trim_start_matches("♥ "), Tint::Wait);
            }
            (true, _) => {
                canvas.right(end, y, age.trim_start_matches("♥ "), Tint::Wait);
            }
        }
    }
    match node.fault {
        Some(Fault::Dead | Fault::Frozen) => {
            let large: &[&str] = &["▀▄ ▄▀", "  █  ", "▄▀ ▀▄"];
            let rows = if high > 2 { large } else { &["▚▞", "▞▚"] };
            for (row, line) in rows.iter().enumerate() {
                let column = if tight { end } else { x + wide / 2 - 1 };
                canvas.put(column, y + row, line, Tint::Lost);
            }
        }
        Some(fault) => {
            let word = fault.label().text(canvas.lang);
            canvas.barrier((x, y + high - 1), wide, mark(fault), word);
        }
        None if node.is_late() && high > 2 => fuse(canvas, (x + 1, y + 2), wide - 2, node),
        None => {}
    }
}

/// A pod as a square.
fn square(pod: &Pod, dead: bool) -> (&'static str, Tint) {
    match pod.look {
        _ if dead => ("□", Tint::Lost),
        PodLook::Works => ("■", Tint::Live),
        PodLook::Starts(_) | PodLook::Ends => ("□", Tint::Live),
        PodLook::Full | PodLook::Broken => ("▲", Tint::Wait),
        PodLook::Gone => ("□", Tint::Quiet),
    }
}

/// A machine is a square; those in trouble are named beside their zone.
fn in_squares(
    canvas: &mut Canvas<'_>,
    (top, bottom): (usize, usize),
    left: usize,
    cluster: &Cluster,
) {
    let across = (canvas.width().saturating_sub(left + 2) / 2).max(1);
    let mut y = top;
    for zone in &cluster.zones {
        if y >= bottom {
            return;
        }
        let is_cut = |node: &Node| node.fault == Some(Fault::Cut);
        let severed = !zone.nodes.is_empty() && zone.nodes.iter().all(is_cut);
        if severed {
            let wide = (zone.nodes.len().min(across) * 2).max(16);
            canvas.barrier((left - 1, y), wide, "✂", Label::Cut.text(canvas.lang));
            y += 1;
        }
        called(canvas, y, left, zone);
        for node in &zone.nodes {
            let (x, row) = (left + node.place % across * 2, y + node.place / across);
            let (sign, tint) = match node.fault {
                Some(Fault::Dead | Fault::Frozen) => ("✖", Tint::Lost),
                Some(Fault::Cut) if severed => ("■", Tint::Live),
                Some(Fault::Cut) => ("✂", Tint::Wait),
                Some(
                    Fault::KubeletFrozen
                    | Fault::KubeletDead
                    | Fault::RuntimeDead
                    | Fault::ProxyDead,
                ) => ("▲", Tint::Wait),
                None if node.pressure.is_some() => ("▲", Tint::Wait),
                None if node.cordoned => (CLOSED, Tint::Text),
                None if node.belief == Belief::Ready => ("■", Tint::Live),
                None => ("□", Tint::Live),
            };
            canvas.put(x, row, sign, tint);
            canvas.stands_for((x, row), (1, 1), &node.target);
        }
        y += zone.room.div_ceil(across);
        let troubled = zone.nodes.iter().filter(|node| node.fault.is_some());
        let names: Vec<&str> = troubled.map(|node| node.name.as_str()).collect();
        if !severed && !names.is_empty() && y < bottom {
            let text = cut(&names.join(" "), canvas.width().saturating_sub(left + 2));
            canvas.put(left, y, &text, Tint::Text);
            y += 1;
        }
        y += 1;
    }
}
