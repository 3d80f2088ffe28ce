//! The component layout: the API server between the components that watch it, and a pod's startup steps
//! below. Components connect only to the API server, never to each other.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ClusterPicture, ComponentsLayer, ElectedComponent, ElementState, MachineFault, NodeView,
    ObjectCard, PendingReason, PodStartup, StartupStep, WriteOutage,
};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;

use super::MAX_DETAILED_MACHINES;
use super::api_server_connections::{draw_connection, fault_icon};
use super::canvas::{PictureCanvas, Point};
use super::layer_shapes::{BorderChars, draw_card, draw_outline, state_tint};
use super::machine_with_pods::{CellRect, draw_machine};
use super::medium_cluster_layout::draw_status_summary;
use super::reported_node_status::{draw_countdown, draw_etcd_icons, draw_node_status};
use super::request_routes::{client_rows, draw_clients};
use super::small_cluster_layout::{draw_write_barrier, machine_columns};
use super::view_frame::PictureBounds;

pub(super) const MIN_ROWS: usize = 9;

/// The height of each section of the diagram, from top to bottom.
#[derive(Clone, Copy, Debug)]
struct SectionHeights {
    programs: usize,
    /// The gap above the API server.
    upper_gap: usize,
    server: usize,
    /// The gap below the API server.
    lower_gap: usize,
    machines: usize,
    track: usize,
    clients: usize,
}

impl SectionHeights {
    fn new(rows: usize, cluster: &ClusterPicture, has_startup: bool) -> SectionHeights {
        let clients = if rows >= 14 { client_rows(cluster) } else { 0 };
        let (programs, upper_gap, server, lower_gap, track) = match rows - clients {
            21.. => (4, 1, 4, 2, 3),
            15.. => (3, 0, 4, 1, 2),
            13.. => (3, 0, 3, 1, 2),
            11.. => (1, 0, 3, 1, 2),
            _ => (1, 0, 3, 0, 1),
        };
        let track = if has_startup { track } else { 0 };
        let machines = (rows - clients - programs - upper_gap - server - lower_gap - track).min(12);
        SectionHeights { programs, upper_gap, server, lower_gap, machines, track, clients }
    }
}

pub(super) fn draw_components(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    cluster: &ClusterPicture,
    components: &ComponentsLayer,
) {
    // A short screen also uses the blank row above the diagram, but never the two rows of the headline.
    let top = (frame.top - usize::from(frame.bottom < frame.top + 21)).max(2);
    let rows = SectionHeights::new(
        frame.bottom.saturating_sub(top).max(MIN_ROWS),
        cluster,
        components.startup.is_some(),
    );
    let y = top + rows.programs + rows.upper_gap;
    let server = CellRect { x: 2, y, width: canvas.width().saturating_sub(4), height: rows.server };
    draw_api_server(canvas, server, cluster);
    draw_control_plane(canvas, (top, rows), cluster, components);
    if cluster.shut.is_some() {
        draw_write_barrier(canvas, server.y, cluster.shut);
    }
    let y = server.y + server.height + rows.lower_gap;
    if cluster.room() > MAX_DETAILED_MACHINES {
        draw_status_summary(canvas, server.y + 1, cluster);
    } else {
        for (host, (x, width)) in cluster.nodes().zip(machine_columns(canvas.width(), cluster)) {
            let rect = CellRect { x, y, width, height: rows.machines };
            draw_kubelet_connection(canvas, server, rect, host, components.startup.as_ref());
            draw_node_status(canvas, (x + 2, server.y + 1), width - 4, width - 4, host);
            draw_countdown(canvas, (x + 2, server.y + 2), width - 4, cluster, host);
            draw_worker_node(canvas, rect, (cluster, host), components);
        }
    }
    if let Some(startup) = &components.startup {
        draw_startup_progress(canvas, (y + rows.machines + rows.track / 3, rows.track), startup);
    }
    if rows.clients > 0 {
        draw_clients(canvas, frame.bottom, cluster);
    }
}

/// Draws a box labelled as the API server around the reported node statuses.
fn draw_api_server(canvas: &mut PictureCanvas<'_>, rect: CellRect, cluster: &ClusterPicture) {
    let is_down = cluster.shut == Some(WriteOutage::NoApi);
    canvas.fill_background((rect.x, rect.y), (rect.width, rect.height), Tint::Band);
    let (edge, tint) =
        if is_down { (BorderChars::DASHED, Tint::Wait) } else { (BorderChars::THIN, Tint::Quiet) };
    draw_outline(canvas, rect, edge, tint);
    canvas.draw_text(
        rect.x + 1,
        rect.y,
        &format!(" {} ", LayerLabel::ApiServer.text(canvas.lang)),
        Tint::Loud,
    );
}

/// Draws the controller manager, etcd and the scheduler, each connected to the API server.
fn draw_control_plane(
    canvas: &mut PictureCanvas<'_>,
    (top, rows): (usize, SectionHeights),
    cluster: &ClusterPicture,
    components: &ComponentsLayer,
) {
    let (screen, height) = (canvas.width(), rows.programs);
    let store =
        (2 * cluster.etcd.len() + 3).max(if height < 3 { 7 + 2 * cluster.etcd.len() } else { 10 });
    let card_width = (screen.saturating_sub(store + 12) / 2).clamp(8, 36);
    let gap = (screen.saturating_sub(2 * card_width + store) / 4).min(6);
    let left = screen.saturating_sub(2 * card_width + store + 2 * gap) / 2;
    let server = top + height + rows.upper_gap;
    let joint = |canvas: &mut PictureCanvas<'_>, x: usize, state: ElementState| {
        let (from, line, to) = match state {
            ElementState::Starting | ElementState::Degraded => ("┳", "┃", "▼"),
            ElementState::Well | ElementState::Idle => ("┬", "│", "┴"),
            ElementState::Broken | ElementState::Lost => return,
        };
        let tint = state_tint(state, Tint::Quiet);
        for y in (top + height - 1..server).filter(|_| height > 1) {
            canvas.draw_text(x, y, if y < top + height { from } else { line }, tint);
        }
        canvas.draw_text(x, server, to, tint);
    };
    let both = [
        (left, &components.controllers, ElectedComponent::Controllers),
        (left + card_width + store + 2 * gap, &components.scheduler, ElectedComponent::Scheduler),
    ];
    for (x, program, lease) in both {
        // A missing leader is a fault only after the first election.
        let is_leaderless = cluster.idle.contains(&lease);
        let state = if is_leaderless { ElementState::Broken } else { program.state };
        let edge = if matches!(state, ElementState::Starting | ElementState::Degraded) {
            BorderChars::HEAVY
        } else {
            BorderChars::THIN
        };
        let is_left = x == left;
        let footer = if card_width >= 26 { program.footer.clone() } else { String::new() };
        let content = ObjectCard { state, footer: String::new(), ..program.clone() };
        draw_card(canvas, CellRect { x, y: top, width: card_width, height }, &content, edge);
        let wire = if is_left { x + card_width - 4 } else { x + 3 };
        if height > 1 && !footer.is_empty() {
            let text = format!(" {footer} ");
            let start = if is_left { x + 1 } else { x + card_width - 1 - display_width(&text) };
            canvas.draw_text(start, top + height - 1, &text, Tint::Quiet);
        }
        joint(canvas, wire, state);
    }
    let rect = CellRect { x: left + card_width + gap, y: top, width: store, height };
    if height > 1 {
        draw_outline(canvas, rect, BorderChars::DOUBLE, Tint::Quiet);
        canvas.draw_text(rect.x + 1, top, " etcd ", Tint::Text);
    }
    draw_etcd_icons(
        canvas,
        (
            rect.center_column().saturating_sub(cluster.etcd.len() + 2 * usize::from(height < 3)),
            top + height / 2,
        ),
        &cluster.etcd,
        height < 3,
    );
    joint(canvas, rect.center_column(), ElementState::Well);
    if let Some(strain) = cluster.strains.first() {
        let label = format!(" ▲ {} ", strain.word);
        canvas.draw_on_background(
            screen.saturating_sub(display_width(&label) + 3),
            server,
            &label,
            Tint::OnHeld,
            Tint::Held,
        );
    }
}

/// Draws the connection from the API server to a kubelet, and the scheduler's result for the node.
fn draw_kubelet_connection(
    canvas: &mut PictureCanvas<'_>,
    server: CellRect,
    rect: CellRect,
    node: &NodeView,
    startup: Option<&PodStartup>,
) {
    let (x, edge) = (rect.center_column(), server.y + server.height - 1);
    if rect.y > edge + 1 {
        draw_connection(canvas, (edge + 1, rect.y), rect, node);
        if node.fault == Some(MachineFault::Cut) {
            canvas.draw_barrier(
                (rect.x, rect.y - 1),
                rect.width,
                fault_icon(MachineFault::Cut),
                PictureLabel::Cut.text(canvas.lang),
            );
        }
    }
    canvas.draw_text(x, edge, "┬", Tint::Quiet);
    let Some(startup) = startup.filter(|startup| {
        matches!(
            startup.current_step(),
            Some(StartupStep::Bound | StartupStep::Kubelet | StartupStep::Pulled)
        )
    }) else {
        return;
    };
    let is_chosen = startup.node.as_ref() == Some(&node.name);
    let score = startup.scores.iter().find(|(name, _)| *name == node.name).map(|(_, score)| *score);
    let score = score.map(|score| match score {
        Some(score) => LayerLabel::Score.fill(canvas.lang, &[("score", score.to_string())]),
        None => format!("✖ {}", LayerLabel::Filtered.text(canvas.lang)),
    });
    if is_chosen {
        let label = LayerLabel::Picked.text(canvas.lang);
        let long = score
            .map(|score| format!("✔ {label}: {score}"))
            .filter(|text| display_width(text) + 2 <= rect.width);
        let text = long.unwrap_or_else(|| format!("✔ {label}"));
        canvas.draw_text(rect.x + 1, server.y + 2, &format!(" {text} "), Tint::Live);
    } else if let Some(score) = score {
        canvas.draw_text(
            rect.x + 1,
            server.y + 2,
            &format!(" {} ", truncate(&score, rect.width - 2)),
            Tint::Quiet,
        );
    }
    if is_chosen && node.fault.is_none() {
        for y in edge + usize::from(server.height < 4)..rect.y {
            let sign = if y + 1 == rect.y {
                "▼"
            } else if y == edge {
                "┳"
            } else {
                "┃"
            };
            canvas.draw_text(x, y, sign, Tint::Live);
        }
    }
}

/// Draws a machine's kubelet, runtime and kube-proxy, highlighting the one that is handling the tracked pod.
fn draw_worker_node(
    canvas: &mut PictureCanvas<'_>,
    rect: CellRect,
    (cluster, node): (&ClusterPicture, &NodeView),
    components: &ComponentsLayer,
) {
    let shows_requests = cluster.waiting.iter().any(|pod| pod.lack == PendingReason::Cpu);
    let is_down = matches!(node.fault, Some(MachineFault::Dead | MachineFault::Frozen));
    if shows_requests || is_down {
        return draw_machine(canvas, rect, cluster, node, shows_requests, 0);
    }
    let runtime = components
        .runtimes
        .iter()
        .find(|(name, _)| *name == node.name)
        .map_or("runtime", |(_, name)| name);
    let in_one_row = |runtime: &str| display_width(runtime) + 12 <= rect.width - 2;
    let runtime = if in_one_row(runtime) || !in_one_row("runtime") { runtime } else { "runtime" };
    let is_stacked = !in_one_row(runtime) && rect.height > 4;
    draw_machine(canvas, rect, cluster, node, false, 1 + usize::from(is_stacked));
    let startup =
        components.startup.as_ref().filter(|startup| startup.node.as_ref() == Some(&node.name));
    let step = startup.and_then(PodStartup::current_step);
    let program = |canvas: &mut PictureCanvas<'_>,
                   (x, y): Point,
                   name: &str,
                   (is_busy, has_failed): (bool, bool)| {
        let name = truncate(name, (rect.x + rect.width).saturating_sub(x + 2));
        match (has_failed, is_busy) {
            (true, _) => {
                canvas.draw_on_background(x - 1, y, &format!("✖{name}"), Tint::OnHeld, Tint::Held)
            }
            (false, true) => {
                canvas.draw_on_background(x - 1, y, &format!("[{name}]"), Tint::Loud, Tint::New)
            }
            (false, false) => canvas.draw_text(x, y, &name, Tint::Quiet),
        };
    };
    let has_failed =
        matches!(node.fault, Some(MachineFault::KubeletDead | MachineFault::KubeletFrozen));
    let is_busy = matches!(step, Some(StartupStep::Kubelet | StartupStep::Ready));
    program(canvas, (rect.x + 2, rect.y + 1), "kubelet", (is_busy, has_failed));
    let state = (
        matches!(step, Some(StartupStep::Pulled | StartupStep::Started)),
        matches!(node.fault, Some(MachineFault::RuntimeDead | MachineFault::RuntimeFrozen)),
    );
    if is_stacked {
        program(canvas, (rect.x + 2, rect.y + 2), runtime, state);
    } else if in_one_row(runtime) {
        canvas.draw_text(rect.x + 10, rect.y + 1, "→", Tint::Quiet);
        program(canvas, (rect.x + 12, rect.y + 1), runtime, state);
    }
    if rect.width >= 14 {
        let (x, y) = (rect.x + rect.width - 12, rect.y + rect.height - 1);
        canvas.draw_text(x - 1, y, &" ".repeat(12), Tint::Quiet);
        program(canvas, (x, y), "kube-proxy", (false, node.fault == Some(MachineFault::ProxyDead)));
    }
}

/// Draws a pod's startup steps on a line, filled if done and hollow if pending.
fn draw_startup_progress(
    canvas: &mut PictureCanvas<'_>,
    (y, rows): (usize, usize),
    startup: &PodStartup,
) {
    let is_over = startup.current_step().is_none();
    let now = if startup.is_stuck { Tint::Wait } else { Tint::Live };
    let done = if is_over { Tint::Quiet } else { Tint::Live };
    let available_width = canvas.width().saturating_sub(4);
    let labels_width: usize = startup.steps.iter().map(|(_, name)| display_width(name)).sum();
    let count = startup.steps.len().max(1);
    let name = truncate(
        &startup.name,
        available_width.saturating_sub(labels_width + count * (3 - rows.min(2))).clamp(4, 24),
    );
    let gap = if rows < 2 {
        2
    } else {
        (available_width.saturating_sub(labels_width + display_width(&name)) / count).clamp(1, 7)
    };
    let mut x =
        2 + available_width.saturating_sub(display_width(&name) + labels_width + gap * count) / 2;
    x = canvas.draw_text(x, y, &name, if is_over { Tint::Quiet } else { Tint::Loud });
    let mut last = None;
    for (index, (_, label)) in startup.steps.iter().enumerate() {
        let (sign, line, tint) = match index.cmp(&startup.done) {
            std::cmp::Ordering::Less => ("●", if is_over { "─" } else { "━" }, done),
            std::cmp::Ordering::Equal => (if startup.is_stuck { "✖" } else { "◉" }, "━", now),
            std::cmp::Ordering::Greater => ("○", "╌", Tint::Quiet),
        };
        x += gap;
        let station = if rows < 2 { x - 1 } else { x + display_width(label) / 2 };
        if let Some(from) = last.filter(|_| rows > 1) {
            canvas.draw_text(from, y, &line.repeat(station.saturating_sub(from)), tint);
        }
        last = Some(canvas.draw_text(station, y, sign, tint));
        let tint = if index == startup.done { Tint::Loud } else { Tint::Quiet };
        x = canvas.draw_text(x, y + usize::from(rows > 1), label, tint);
    }
}
