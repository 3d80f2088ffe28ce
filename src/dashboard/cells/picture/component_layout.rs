//! The layout of the components: the API server between the programs that watch it, and the steps of
//! a pod's birth below. No wire joins two components; each leads to the API server.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    Birth, BirthStep, Card, Cluster, Components, Fault, Lack, Node, Office, Shut, State,
};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::dashboard::views::map_layers::LayerLabel as W;

use super::NAMED_MAX;
use super::api_server_connections::{mark, way};
use super::canvas::Canvas;
use super::layer_shapes::{Edge, card, outline, tint_of};
use super::machine_with_pods::{Place, machine};
use super::medium_cluster_layout::summary;
use super::reported_node_status::{countdown, etcd, node};
use super::request_routes::{client_rows, clients};
use super::small_cluster_layout::{columns, lid};
use super::view_frame::Frame;

/// The fewest rows that the layout needs.
pub(super) const ROWS_MIN: usize = 9;

/// The heights of the parts, from top to bottom.
#[derive(Clone, Copy, Debug)]
struct Rows {
    programs: usize,
    /// Between the programs and the API server.
    upper_way: usize,
    server: usize,
    /// Between the API server and the machines.
    lower_way: usize,
    machines: usize,
    track: usize,
    clients: usize,
}

impl Rows {
    fn of(rows: usize, cluster: &Cluster, has_birth: bool) -> Rows {
        let clients = if rows >= 14 { client_rows(cluster) } else { 0 };
        let (programs, upper_way, server, lower_way, track) = match rows - clients {
            21.. => (4, 1, 4, 2, 3),
            15.. => (3, 0, 4, 1, 2),
            13.. => (3, 0, 3, 1, 2),
            11.. => (1, 0, 3, 1, 2),
            _ => (1, 0, 3, 0, 1),
        };
        let track = if has_birth { track } else { 0 };
        let machines = (rows - clients - programs - upper_way - server - lower_way - track).min(12);
        Rows { programs, upper_way, server, lower_way, machines, track, clients }
    }
}

pub(super) fn draw(canvas: &mut Canvas<'_>, frame: Frame, cluster: &Cluster, own: &Components) {
    let top = frame.top - usize::from(frame.bottom < frame.top + 21);
    let rows =
        Rows::of(frame.bottom.saturating_sub(top).max(ROWS_MIN), cluster, own.birth.is_some());
    let y = top + rows.programs + rows.upper_way;
    let server = Place { x: 2, y, wide: canvas.width().saturating_sub(4), high: rows.server };
    api_server(canvas, server, cluster);
    programs(canvas, (top, rows), cluster, own);
    if cluster.shut.is_some() {
        lid(canvas, server.y, cluster.shut);
    }
    let y = server.y + server.high + rows.lower_way;
    if cluster.room() > NAMED_MAX {
        summary(canvas, server.y + 1, cluster);
    } else {
        for (one, (x, wide)) in cluster.nodes().zip(columns(canvas.width(), cluster)) {
            let at = Place { x, y, wide, high: rows.machines };
            link(canvas, server, at, one, own.birth.as_ref());
            node(canvas, (x + 2, server.y + 1), (wide - 4, wide - 4), one);
            countdown(canvas, (x + 2, server.y + 2), wide - 4, cluster, one);
            worker(canvas, at, (cluster, one), own);
        }
    }
    if let Some(birth) = &own.birth {
        track(canvas, (y + rows.machines + rows.track / 3, rows.track), birth);
    }
    if rows.clients > 0 {
        clients(canvas, frame.bottom, cluster);
    }
}

/// The band of what Kubernetes believes is the API server: it gets an edge and its name.
fn api_server(canvas: &mut Canvas<'_>, at: Place, cluster: &Cluster) {
    let is_down = cluster.shut == Some(Shut::NoApi);
    canvas.fill((at.x, at.y), (at.wide, at.high), Tint::Band);
    let (edge, tint) = if is_down { (Edge::DASHED, Tint::Wait) } else { (Edge::THIN, Tint::Quiet) };
    outline(canvas, at, edge, tint);
    canvas.put(at.x + 1, at.y, &format!(" {} ", W::ApiServer.text(canvas.lang)), Tint::Loud);
}

/// The controller manager, etcd and the scheduler, each with its wire to the API server.
fn programs(
    canvas: &mut Canvas<'_>,
    (top, rows): (usize, Rows),
    cluster: &Cluster,
    own: &Components,
) {
    let (screen, high) = (canvas.width(), rows.programs);
    let store =
        (2 * cluster.etcd.len() + 3).max(if high < 3 { 7 + 2 * cluster.etcd.len() } else { 10 });
    let wide = (screen.saturating_sub(store + 12) / 2).clamp(8, 36);
    let gap = (screen.saturating_sub(2 * wide + store) / 4).min(6);
    let left = screen.saturating_sub(2 * wide + store + 2 * gap) / 2;
    let server = top + high + rows.upper_way;
    let joint = |canvas: &mut Canvas<'_>, x: usize, state: State| {
        let (from, line, to) = match state {
            State::Starting | State::Degraded => ("┳", "┃", "▼"),
            State::Well | State::Idle => ("┬", "│", "┴"),
            State::Broken | State::Lost => return,
        };
        let tint = tint_of(state, Tint::Quiet);
        for y in (top + high - 1..server).filter(|_| high > 1) {
            canvas.put(x, y, if y < top + high { from } else { line }, tint);
        }
        canvas.put(x, server, to, tint);
    };
    let both = [
        (left, &own.controllers, Office::Controllers),
        (left + wide + store + 2 * gap, &own.scheduler, Office::Scheduler),
    ];
    for (x, program, office) in both {
        // Its first leader is no news; a missing one later is.
        let is_missed = cluster.idle.contains(&office);
        let state = if is_missed { State::Broken } else { program.state };
        let edge = if matches!(state, State::Starting | State::Degraded) {
            Edge::HEAVY
        } else {
            Edge::THIN
        };
        let is_left = x == left;
        let footer = if wide >= 26 { program.footer.clone() } else { String::new() };
        let content = Card { state, footer: String::new(), ..program.clone() };
        card(canvas, Place { x, y: top, wide, high }, &content, edge);
        let wire = if is_left { x + wide - 4 } else { x + 3 };
        if high > 1 && !footer.is_empty() {
            let text = format!(" {footer} ");
            let start = if is_left { x + 1 } else { x + wide - 1 - width(&text) };
            canvas.put(start, top + high - 1, &text, Tint::Quiet);
        }
        joint(canvas, wire, state);
    }
    let at = Place { x: left + wide + gap, y: top, wide: store, high };
    if high > 1 {
        outline(canvas, at, Edge::DOUBLE, Tint::Quiet);
        canvas.put(at.x + 1, top, " etcd ", Tint::Text);
    }
    etcd(
        canvas,
        (
            at.middle().saturating_sub(cluster.etcd.len() + 2 * usize::from(high < 3)),
            top + high / 2,
        ),
        &cluster.etcd,
        high < 3,
    );
    joint(canvas, at.middle(), State::Well);
    if let Some(strain) = cluster.strains.first() {
        let word = format!(" ▲ {} ", strain.word);
        canvas.on(
            screen.saturating_sub(width(&word) + 3),
            server,
            &word,
            (Tint::OnHeld, Tint::Held),
        );
    }
}

/// The wire between the API server and a kubelet, and what the scheduler made of the node.
fn link(canvas: &mut Canvas<'_>, server: Place, at: Place, one: &Node, birth: Option<&Birth>) {
    let (x, edge) = (at.middle(), server.y + server.high - 1);
    if at.y > edge + 1 {
        way(canvas, (edge + 1, at.y), at, one);
        if one.fault == Some(Fault::Cut) {
            canvas.barrier(
                (at.x, at.y - 1),
                at.wide,
                mark(Fault::Cut),
                Label::Cut.text(canvas.lang),
            );
        }
    }
    canvas.put(x, edge, "┬", Tint::Quiet);
    let Some(birth) = birth.filter(|own| {
        matches!(own.step(), Some(BirthStep::Bound | BirthStep::Kubelet | BirthStep::Pulled))
    }) else {
        return;
    };
    let is_chosen = birth.node.as_ref() == Some(&one.name);
    let score = birth.scores.iter().find(|(name, _)| *name == one.name).map(|(_, score)| *score);
    let score = score.map(|score| match score {
        Some(score) => W::Score.fill(canvas.lang, &[("score", score.to_string())]),
        None => format!("✖ {}", W::Filtered.text(canvas.lang)),
    });
    if is_chosen {
        let word = W::Picked.text(canvas.lang);
        let long = score
            .map(|score| format!("✔ {word}: {score}"))
            .filter(|text| width(text) + 2 <= at.wide);
        let text = long.unwrap_or_else(|| format!("✔ {word}"));
        canvas.put(at.x + 1, server.y + 2, &format!(" {text} "), Tint::Live);
    } else if let Some(score) = score {
        canvas.put(at.x + 1, server.y + 2, &format!(" {} ", cut(&score, at.wide - 2)), Tint::Quiet);
    }
    if is_chosen && one.fault.is_none() {
        for y in edge + usize::from(server.high < 4)..at.y {
            let sign = if y + 1 == at.y {
                "▼"
            } else if y == edge {
                "┳"
            } else {
                "┃"
            };
            canvas.put(x, y, sign, Tint::Live);
        }
    }
}

/// A machine with its kubelet, runtime and kube-proxy; the one at work on the followed pod is lit.
fn worker(canvas: &mut Canvas<'_>, at: Place, (cluster, one): (&Cluster, &Node), own: &Components) {
    let shows_room = cluster.waiting.iter().any(|pod| pod.lack == Lack::Cpu);
    let is_down = matches!(one.fault, Some(Fault::Dead | Fault::Frozen));
    if shows_room || is_down {
        return machine(canvas, at, (cluster, one), (shows_room, 0));
    }
    let runtime =
        own.runtimes.iter().find(|(name, _)| *name == one.name).map_or("runtime", |(_, name)| name);
    let in_one_row = |runtime: &str| width(runtime) + 12 <= at.wide - 2;
    let runtime = if in_one_row(runtime) || !in_one_row("runtime") { runtime } else { "runtime" };
    let is_stacked = !in_one_row(runtime) && at.high > 4;
    machine(canvas, at, (cluster, one), (false, 1 + usize::from(is_stacked)));
    let birth = own.birth.as_ref().filter(|birth| birth.node.as_ref() == Some(&one.name));
    let step = birth.and_then(Birth::step);
    let program = |canvas: &mut Canvas<'_>,
                   (x, y): (usize, usize),
                   name: &str,
                   (is_busy, has_failed): (bool, bool)| {
        let name = cut(name, (at.x + at.wide).saturating_sub(x + 2));
        match (has_failed, is_busy) {
            (true, _) => canvas.on(x - 1, y, &format!("✖{name}"), (Tint::OnHeld, Tint::Held)),
            (false, true) => canvas.on(x - 1, y, &format!("[{name}]"), (Tint::Loud, Tint::New)),
            (false, false) => canvas.put(x, y, &name, Tint::Quiet),
        };
    };
    let has_failed = matches!(one.fault, Some(Fault::KubeletDead | Fault::KubeletFrozen));
    let is_busy = matches!(step, Some(BirthStep::Kubelet | BirthStep::Ready));
    program(canvas, (at.x + 2, at.y + 1), "kubelet", (is_busy, has_failed));
    let state = (
        matches!(step, Some(BirthStep::Pulled | BirthStep::Started)),
        one.fault == Some(Fault::RuntimeDead),
    );
    if is_stacked {
        program(canvas, (at.x + 2, at.y + 2), runtime, state);
    } else if in_one_row(runtime) {
        canvas.put(at.x + 10, at.y + 1, "→", Tint::Quiet);
        program(canvas, (at.x + 12, at.y + 1), runtime, state);
    }
    if at.wide >= 14 {
        let (x, y) = (at.x + at.wide - 12, at.y + at.high - 1);
        canvas.put(x - 1, y, &" ".repeat(12), Tint::Quiet);
        program(canvas, (x, y), "kube-proxy", (false, one.fault == Some(Fault::ProxyDead)));
    }
}

/// The steps of a birth as stations on a line: filled behind the pod, hollow ahead of it.
fn track(canvas: &mut Canvas<'_>, (y, rows): (usize, usize), birth: &Birth) {
    let is_over = birth.step().is_none();
    let now = if birth.is_stuck { Tint::Wait } else { Tint::Live };
    let done = if is_over { Tint::Quiet } else { Tint::Live };
    let room = canvas.width().saturating_sub(4);
    let letters: usize = birth.steps.iter().map(|(_, name)| width(name)).sum();
    let count = birth.steps.len().max(1);
    let name =
        cut(&birth.name, room.saturating_sub(letters + count * (3 - rows.min(2))).clamp(4, 24));
    let gap = if rows < 2 {
        2
    } else {
        (room.saturating_sub(letters + width(&name)) / count).clamp(1, 7)
    };
    let mut x = 2 + room.saturating_sub(width(&name) + letters + gap * count) / 2;
    x = canvas.put(x, y, &name, if is_over { Tint::Quiet } else { Tint::Loud });
    let mut last = None;
    for (place, (_, word)) in birth.steps.iter().enumerate() {
        let (sign, line, tint) = match place.cmp(&birth.done) {
            std::cmp::Ordering::Less => ("●", if is_over { "─" } else { "━" }, done),
            std::cmp::Ordering::Equal => (if birth.is_stuck { "✖" } else { "◉" }, "━", now),
            std::cmp::Ordering::Greater => ("○", "╌", Tint::Quiet),
        };
        x += gap;
        let station = if rows < 2 { x - 1 } else { x + width(word) / 2 };
        if let Some(from) = last.filter(|_| rows > 1) {
            canvas.put(from, y, &line.repeat(station.saturating_sub(from)), tint);
        }
        last = Some(canvas.put(station, y, sign, tint));
        let tint = if place == birth.done { Tint::Loud } else { Tint::Quiet };
        x = canvas.put(x, y + usize::from(rows > 1), word, tint);
    }
}
