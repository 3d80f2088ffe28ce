//! The architecture diagram: the control plane and node components, and their connections.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    ClusterPicture, Layer, LayerKind, MachineFault, NodeView, Picture, ProcessView,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::ui_texts::Key as _;
use crate::ui_texts::figures::FigureLabel;

use super::canvas::{Point, Rect, StatusColor, SvgCanvas};
use super::parts::PROCESS_HEIGHT;
use super::{DrawResult, FigureKind, FigureSpec, fault_controls, machines, parts};

pub(super) const KIND: FigureKind = FigureKind {
    name: "architecture",
    view: "map",
    fits: machines::fits_with_one_control_plane,
    draw,
};

/// The top of the worker nodes.
const WORKERS_Y: i32 = 194;

/// Whether a worker node has room for kube-proxy beside the runtime.
const fn has_two_columns(node: Rect) -> bool {
    node.w >= 150
}

fn draw(canvas: &mut SvgCanvas, cx: &ViewContext<'_>, spec: &FigureSpec) -> DrawResult {
    let topic = spec.parse_layer(cx.lang).ok().filter(|topic| *topic == LayerKind::Components);
    let Some(cluster) = figure_models::cluster_model(cx, topic.unwrap_or_default()) else {
        return DrawResult::default();
    };
    let processes = figure_models::collect_processes(cx, spec.message_lifetime());
    let (lang, page) = (canvas.lang, canvas.page);
    let inner = page.inset(if canvas.narrow { 4 } else { 10 });
    let columns = machines::node_columns(canvas, &cluster, inner.with_y_and_height(WORKERS_Y, 0));
    let area = |column: &Rect| {
        column
            .inset(5)
            .with_y_and_height(column.y + if has_two_columns(*column) { 104 } else { 138 }, 0)
    };
    let workers = || cluster.nodes().zip(&columns);
    let ends = workers().map(|(node, column)| {
        let footer = if node.fault.is_none() && has_two_columns(*column) { 2 } else { 20 };
        parts::layout_pods(&cluster, node, area(column), lang).1 + footer
    });
    let end = canvas.reserve_height(ends.max().unwrap_or(0).max(WORKERS_Y + 136));
    canvas.draw_rect("frame", page.with_y_and_height(30, end - 25));
    canvas.draw_text("e q", (page.right() - 6, 24), 100, FigureLabel::Cluster.text(lang));
    let (api_rect, api_runs) =
        draw_control_plane(canvas, &processes, inner.with_y_and_height(35, 137));
    for (node, column) in workers() {
        draw_worker_node(
            canvas,
            cx,
            node,
            &processes,
            column.with_y_and_height(column.y, end - column.y),
            api_rect,
            api_runs,
        );
        parts::draw_pods(canvas, cx, (&cluster, node), area(column));
        machines::draw_down_marker(canvas, node, column.with_y_and_height(column.y + 34, 64));
    }
    let height = draw_pod_startup(canvas, cx, &cluster, end + 5);
    let mut drawn = parts::describe_picture(Picture::Cluster(Box::new(cluster)), height, lang);
    drawn
        .text
        .splice(..0, processes.iter().filter_map(|process| describe_process(canvas, process)));
    drawn
}

fn draw_pod_startup(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    top: i32,
) -> i32 {
    let startup =
        if let Layer::Components(layer) = &cluster.layer { layer.startup.as_ref() } else { None };
    // The pending pods are drawn in the same row as kubectl, so that the figure fits on one screen.
    if let Some(first) = cluster.waiting.first() {
        let rect = Rect::new(canvas.page.center_x() - 68, 1, 160, 26);
        let text = format!("Pending: {}", cluster.queue);
        fault_controls::open_pod_group(canvas, cx, Some(&first.target), StatusColor::Warning);
        parts::draw_tile(canvas, rect, StatusColor::Warning, [&text, ""]);
        canvas.close_group();
    }
    startup.map_or(top, |startup| parts::draw_startup_steps(canvas, startup, top))
}

fn describe_process(canvas: &SvgCanvas, process: &ProcessView) -> Option<String> {
    let is_central = matches!(
        process.role,
        ActorRole::ApiServer(_) | ActorRole::Scheduler(_) | ActorRole::Controllers(_)
    );
    let state =
        if process.is_running { FigureLabel::Runs } else { FigureLabel::Stopped }.text(canvas.lang);
    is_central.then(|| {
        format!("{} ({}): {state}", parts::display_name(process, canvas.lang), process.machine)
    })
}

/// Draws a connection with the last message in each direction.
pub(super) fn draw_connection(
    canvas: &mut SvgCanvas,
    process: &ProcessView,
    is_open: bool,
    [from, to]: [Point; 2],
) {
    let is_up = process.is_running && is_open;
    canvas.open_group(if is_up { StatusColor::Plain } else { StatusColor::Lost }, None);
    canvas.draw_line(if is_up { "wire" } else { "gap" }, from, to);
    canvas.close_group();
    let near = |start: Point, end: Point| (end.0, end.1 - 7 * (end.1 - start.1).signum());
    for (at, from, to) in [(process.sent, from, to), (process.received, to, from)] {
        if let Some(at) = at.filter(|_| is_up) {
            let key = format!("{}{}@{}", process.name, to.1, at.as_nanos());
            canvas.open_animated_group(StatusColor::Healthy, &key, from, near(from, to));
            canvas.draw_circle("ink", (0, 0), 4);
            canvas.close_group();
        }
    }
}

/// Draws kubectl and the control plane node. Returns the API server's rectangle and whether it is running.
fn draw_control_plane(
    canvas: &mut SvgCanvas,
    processes: &[ProcessView],
    rect: Rect,
) -> (Rect, bool) {
    let lang = canvas.lang;
    let api_rect = rect.inset(6).with_y_and_height(rect.bottom() - 42, 37);
    let Some(api) = parts::find_control_plane_process(processes, |role| {
        matches!(role, ActorRole::ApiServer(_))
    }) else {
        return (api_rect, false);
    };
    canvas.draw_rect("card", rect);
    let (x, max_width) = (rect.x + 26, rect.w - 32);
    let title = FigureLabel::ControlNode.fill(lang, &[("name", api.machine.as_str())]);
    canvas.draw_text("s", (x, rect.y + 17), max_width, &title);
    let others = processes
        .iter()
        .filter(|process| process.machine == api.machine && process.name.contains('@'));
    let others =
        others.map(|process| parts::display_name(process, lang)).collect::<Vec<_>>().join(", ");
    if !others.is_empty() {
        let text = if canvas.narrow {
            format!("+ {others}")
        } else {
            FigureLabel::Also.fill(lang, &[("names", others)])
        };
        canvas.draw_text("q", (x, rect.y + 33), max_width, &text);
    }
    type RolePredicate = fn(ActorRole) -> bool;
    let roles: [(RolePredicate, FigureLabel); 3] = [
        (|role| matches!(role, ActorRole::Scheduler(_)), FigureLabel::SchedulerRole),
        (|role| matches!(role, ActorRole::Controllers(_)), FigureLabel::ControllerRole),
        (|role| matches!(role, ActorRole::Etcd(_)), FigureLabel::EtcdRole),
    ];
    let cells =
        Rect::new(x, rect.y + 40, max_width, 37).columns(3, if canvas.narrow { 4 } else { 16 });
    for ((role, note), cell) in roles.into_iter().zip(cells) {
        let Some(process) = parts::find_control_plane_process(processes, role) else { continue };
        draw_connection(
            canvas,
            process,
            api.is_running,
            [(cell.center_x(), cell.bottom()), (cell.center_x(), api_rect.y)],
        );
        parts::draw_process(canvas, cell, process, note.text(lang));
    }
    if let Some(kubectl) = processes.iter().find(|process| process.role == ActorRole::Kubectl) {
        let button = Rect::new(canvas.page.x, canvas.page.y, 84, 23);
        draw_connection(
            canvas,
            kubectl,
            api.is_running,
            [(rect.x + 15, button.bottom()), (rect.x + 15, api_rect.y)],
        );
        canvas.draw_rect("box", button);
        canvas.draw_text("m", (button.center_x(), button.y + 16), button.w, "kubectl");
    }
    parts::draw_process(canvas, api_rect, api, FigureLabel::ApiServerRole.text(lang));
    (api_rect, api.is_running)
}

/// A worker node: the kubelet and kube-proxy talk to the API server, and the kubelet to the runtime.
fn draw_worker_node(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    node: &NodeView,
    processes: &[ProcessView],
    rect: Rect,
    api_rect: Rect,
    api_runs: bool,
) {
    let is_special = machines::is_down(node) || node.fault == Some(MachineFault::Cut);
    let status = machines::status_text(canvas, node);
    let note = match status {
        _ if is_special => machines::problem_label(canvas, node),
        "Ready" => String::new(),
        _ => status.to_owned(),
    };
    machines::draw_machine(canvas, node, rect, &note);
    if machines::is_down(node) {
        return;
    }
    let inner = rect.inset(5);
    let find = |has_role: fn(ActorRole) -> bool| {
        processes.iter().find(|process| process.machine == node.name && has_role(process.role))
    };
    let is_open = api_runs && node.fault != Some(MachineFault::Cut);
    let (left, right) = (rect.x + 36, rect.right() - 8);
    if !canvas.narrow {
        canvas.draw_text(
            "q",
            (rect.x + 46, rect.y + 19),
            100,
            FigureLabel::Worker.text(canvas.lang),
        );
    }
    let kubelet = Rect { w: inner.w - 9, ..inner.with_y_and_height(rect.y + 28, PROCESS_HEIGHT) };
    let runtime =
        Rect { w: inner.w - 9, ..inner.with_y_and_height(kubelet.bottom() + 14, PROCESS_HEIGHT) };
    let (runtime, proxy) = if has_two_columns(rect) {
        let w = inner.w / 2 - 1;
        (Rect { w, ..runtime }, Rect { x: inner.right() - w, w, ..runtime })
    } else {
        (runtime, inner.with_y_and_height(runtime.bottom() + 5, PROCESS_HEIGHT))
    };
    if let Some(process) = find(|role| matches!(role, ActorRole::Proxy(_))) {
        draw_connection(
            canvas,
            process,
            is_open,
            [(right + 1, proxy.y), (right + 1, api_rect.bottom())],
        );
        parts::draw_process(canvas, proxy, process, "");
    }
    let manager = find(|role| matches!(role, ActorRole::Kubelet(_)));
    if let Some(process) = find(|role| matches!(role, ActorRole::Runtime(_))) {
        let is_managed = manager.is_some_and(|process| process.is_running);
        draw_connection(canvas, process, is_managed, [(left, runtime.y), (left, kubelet.bottom())]);
        parts::draw_process(canvas, runtime, process, "");
    }
    if let Some(process) = manager {
        draw_connection(canvas, process, is_open, [(left, kubelet.y), (left, api_rect.bottom())]);
        parts::draw_process(canvas, kubelet, process, "");
    }
    canvas.open_group(StatusColor::Warning, Some(fault_controls::uplink_toggle(canvas, cx, node)));
    canvas.draw_rect("hit", Rect::new(left - 22, rect.y - 27, 44, 27));
    if node.fault == Some(MachineFault::Cut) {
        canvas.draw_scissors_icon((left, rect.y - 13));
    }
    canvas.close_group();
}
