//! The runtime stack of each node: the kubelet, CRI, the container runtime, a shim, and the containers.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{LayerKind, NodeView, Picture, ProcessView};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::figures::FigureLabel;

use super::architecture::draw_connection;
use super::canvas::{Rect, StatusColor, SvgCanvas};
use super::machines::{self, STATUS_HEIGHT, UPLINK_HEIGHT};
use super::{DrawResult, FigureKind, FigureSpec, parts};

pub(super) const KIND: FigureKind =
    FigureKind { name: "runtime", view: "map", fits: machines::fits_with_one_control_plane, draw };

/// The vertical distance from the top of a machine's box to its containers.
const STACK_HEIGHT: i32 = 154;

fn draw(canvas: &mut SvgCanvas, cx: &ViewContext<'_>, spec: &FigureSpec) -> DrawResult {
    let Some(cluster) = figure_models::cluster_model(cx, LayerKind::Machines) else {
        return DrawResult::default();
    };
    let processes = figure_models::collect_processes(cx, spec.message_lifetime());
    let (lang, page) = (canvas.lang, canvas.page);
    let band = page.with_y_and_height(page.y, 22 + STATUS_HEIGHT);
    canvas.draw_rect("band", band);
    canvas.draw_text("q", (band.x + 8, band.y + 18), band.w, PictureLabel::Believed.text(lang));
    let top = band.bottom() + UPLINK_HEIGHT;
    let columns = machines::node_columns(canvas, &cluster, page);
    let area = |column: &Rect| column.inset(5).with_y_and_height(top + STACK_HEIGHT, 0);
    let nodes = || cluster.nodes().zip(&columns);
    let ends =
        nodes().map(|(node, column)| parts::layout_pods(&cluster, node, area(column), lang).1);
    let h = canvas.reserve_height((ends.max().unwrap_or(top) - top).max(STACK_HEIGHT + 30) + 22);
    for (node, column) in nodes() {
        let rect = column.with_y_and_height(top, h);
        machines::draw_reported_status(
            canvas,
            &cluster,
            node,
            column.with_y_and_height(band.y + 22, STATUS_HEIGHT),
        );
        machines::draw_uplink(
            canvas,
            cx,
            node,
            column.with_y_and_height(band.bottom(), UPLINK_HEIGHT),
        );
        machines::draw_machine(canvas, node, rect, &machines::problem_label(canvas, node));
        if !machines::is_down(node) {
            draw_runtime_stack(canvas, node, &processes, rect.inset(5));
        }
        parts::draw_pods(canvas, cx, (&cluster, node), area(column));
        machines::draw_down_marker(canvas, node, rect.with_y_and_height(top + 56, 64));
    }
    let end = parts::draw_requests(canvas, &cluster, &columns, top + h);
    let height = parts::draw_pending_pods(canvas, cx, &cluster, end);
    let mut drawn = parts::describe_picture(Picture::Cluster(Box::new(cluster)), height, lang);
    drawn.text.insert(0, "kubelet → CRI → containerd → shim → runc".to_owned());
    drawn
}

fn draw_runtime_stack(
    canvas: &mut SvgCanvas,
    node: &NodeView,
    processes: &[ProcessView],
    rect: Rect,
) {
    let find = |has_role: fn(ActorRole) -> bool| {
        processes.iter().find(|process| process.machine == node.name && has_role(process.role))
    };
    let kubelet = find(|role| matches!(role, ActorRole::Kubelet(_)));
    let Some((kubelet, runtime)) = kubelet.zip(find(|role| matches!(role, ActorRole::Runtime(_))))
    else {
        return;
    };
    let (upper, lower) = (
        rect.with_y_and_height(rect.y + 28, parts::PROCESS_HEIGHT),
        rect.with_y_and_height(rect.y + 84, parts::PROCESS_HEIGHT),
    );
    let (x, shim) = (rect.center_x(), rect.with_y_and_height(rect.y + 121, 24));
    draw_connection(canvas, runtime, kubelet.is_running, [(x, lower.y), (x, upper.bottom())]);
    let works = kubelet.is_running && runtime.is_running;
    canvas.open_group(if works { StatusColor::Plain } else { StatusColor::Lost }, None);
    canvas.draw_text("e s c", (x - 13, upper.bottom() + 19), 32, "CRI");
    if !works {
        canvas.draw_circle("box", (x, upper.bottom() + 14), 10);
        canvas.draw_cross("pen", (x, upper.bottom() + 14), 4);
    }
    if !runtime.is_running && !canvas.narrow {
        let text = FigureLabel::Refused.text(canvas.lang);
        canvas.draw_text("c", (x + 15, upper.bottom() + 19), rect.w / 2 - 15, text);
    }
    canvas.close_group();
    parts::draw_process(canvas, upper, kubelet, "");
    parts::draw_process(canvas, lower, runtime, "");
    // Simplified: one box represents all shims, although on a real node each pod has its own shim.
    // Source: containerd/containerd:core/runtime/v2/README.md
    if node.pods.iter().any(|pod| !pod.is_completed()) {
        canvas.draw_line(
            if runtime.is_running { "wire" } else { "gap" },
            (x, lower.bottom()),
            (x, shim.y),
        );
        canvas.draw_rect("box", shim);
        canvas.draw_text("m q", (x, shim.y + 16), shim.w - 6, "shim → runc");
        canvas.draw_line("wire", (x, shim.bottom()), (x, rect.y + STACK_HEIGHT - 3));
    }
}
