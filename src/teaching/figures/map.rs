//! The cluster map. From top to bottom: the reported node status, the machines with their pods, the
//! clients, and custom resources.

use crate::dashboard::picture::{
    AdministratorView, ClusterPicture, Layer, LayerKind, NodeView, Picture, PodStartup, ProcessView,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::ui_texts::figures::FigureLabel;

use super::canvas::{Rect, StatusColor, SvgCanvas, to_i32};
use super::machines::{self, STATUS_HEIGHT, UPLINK_HEIGHT};
use super::text_fit::{LINE_HEIGHT, wrap_text};
use super::{DrawResult, FigureKind, FigureSpec, control_plane, map_chains, parts};

pub(super) const KIND: FigureKind =
    FigureKind { name: "map", view: "map", fits: machines::fits_narrow_layout, draw };

/// The maximum height of the cross that is drawn below the pods of a machine that is down.
const CROSS_HEIGHT: i32 = 42;

fn draw(canvas: &mut SvgCanvas, cx: &ViewContext<'_>, spec: &FigureSpec) -> DrawResult {
    let topic = spec.parse_layer(cx.lang).unwrap_or_default();
    let Some(cluster) = figure_models::cluster_model(cx, topic) else {
        return DrawResult::default();
    };
    let processes = figure_models::collect_processes(cx, spec.message_lifetime());
    let (mut cards, leaders) = (Vec::new(), control_plane::describe(&processes, &cluster, cx.lang));
    let height = match &cluster.layer {
        Layer::Chains(pods) if pods.subject == LayerKind::Containers => {
            map_chains::draw_pods(canvas, cx, pods)
        }
        Layer::Chains(chains) => map_chains::draw(canvas, cx, (&cluster, chains), &processes),
        Layer::Machines | Layer::Components(_) => {
            cards = figure_models::custom_resource_cards(cx);
            let end = draw_nodes(canvas, cx, &cluster, &processes);
            map_chains::draw_cards(canvas, &cards, end)
        }
    };
    let mut drawn = parts::describe_picture(Picture::Cluster(Box::new(cluster)), height, cx.lang);
    drawn.text.splice(..0, leaders);
    for card in cards {
        drawn.text.push(format!("{}: {}", card.kind, card.lines.join("; ")));
        drawn.text.extend(Some(card.footer).filter(|footer| !footer.is_empty()));
    }
    drawn
}

fn draw_nodes(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    processes: &[ProcessView],
) -> i32 {
    let columns = machines::node_columns(canvas, cluster, canvas.page);
    let top = match &cluster.person {
        Some(person) => draw_administrator(canvas, person, &columns) + 14,
        None => {
            let end = draw_control_plane(canvas, cluster, processes, &columns);
            for (node, column) in cluster.nodes().zip(&columns) {
                machines::draw_uplink(
                    canvas,
                    cx,
                    node,
                    column.with_y_and_height(end, UPLINK_HEIGHT),
                );
            }
            end + UPLINK_HEIGHT
        }
    };
    machines::draw_zone_labels(canvas, cluster, &columns, top);
    let has_zones =
        cluster.zones.iter().any(|zone| cluster.zone_label(zone, canvas.lang).is_some());
    let top = top + if has_zones { machines::ZONE_HEIGHT } else { 0 };
    let components = if let Layer::Components(layer) = &cluster.layer { Some(layer) } else { None };
    let startup = components.and_then(|layer| layer.startup.as_ref());
    let head = if components.is_some() { 84 } else { 28 };
    let area = |column: &Rect| column.padded().with_y_and_height(top + head, 0);
    let all = || cluster.nodes().zip(&columns);
    let lang = canvas.lang;
    let pods_end = |node, column: &Rect| parts::layout_pods(cluster, node, area(column), lang).1;
    let footer =
        |node, column| machines::footer_height(&machines::problem_label(canvas, node), column);
    let end = all().map(|(node, column)| pods_end(node, column) + footer(node, *column)).max();
    let h = canvas.reserve_height((end.unwrap_or(top) - top).max(116));
    for (node, column) in all() {
        let rect = column.with_y_and_height(top, h);
        let note = machines::problem_label(canvas, node);
        machines::draw_machine(canvas, node, rect, &note);
        if components.is_some() {
            draw_cpu_requests(canvas, node, startup, rect.padded().inset(2));
        }
        parts::draw_pods(canvas, cx, (cluster, node), area(column));
        let free = pods_end(node, column);
        let room = rect.bottom() - machines::footer_height(&note, rect) - free;
        let cross = rect.with_y_and_height(free, room.min(CROSS_HEIGHT));
        machines::draw_down_marker(canvas, node, cross);
    }
    let end = parts::draw_requests(canvas, cluster, &columns, top + h);
    parts::draw_pending_pods(canvas, cx, cluster, end)
}

/// Draws the control plane processes and each node's reported status. Returns the bottom y.
fn draw_control_plane(
    canvas: &mut SvgCanvas,
    cluster: &ClusterPicture,
    all: &[ProcessView],
    columns: &[Rect],
) -> i32 {
    let (lang, page, rows) = (canvas.lang, canvas.page, control_plane::rows(all));
    let status_y = page.y + 4 + control_plane::ROW_HEIGHT * to_i32(rows.len());
    let band = page.with_y_and_height(page.y, status_y - page.y + 16 + STATUS_HEIGHT);
    canvas.draw_rect("band", band);
    control_plane::draw(canvas, cluster, &rows, band);
    canvas.draw_text("q", (band.x + 8, status_y + 13), band.w, PictureLabel::Believed.text(lang));
    for (node, column) in cluster.nodes().zip(columns) {
        machines::draw_reported_status(
            canvas,
            cluster,
            node,
            column.with_y_and_height(status_y + 16, STATUS_HEIGHT),
        );
    }
    band.bottom()
}

/// Draws the administrator of a deployment without Kubernetes. Returns the bottom y.
fn draw_administrator(canvas: &mut SvgCanvas, person: &AdministratorView, columns: &[Rect]) -> i32 {
    let (lang, page) = (canvas.lang, canvas.page);
    let activity = format!("{}: {}", PictureLabel::Person.text(lang), person.does);
    let status_y = page.y + 22 + LINE_HEIGHT * to_i32(wrap_text(&activity, page.w - 16).len());
    let band = page.with_y_and_height(page.y, status_y + 42);
    canvas.draw_rect("band", band);
    canvas.draw_wrapped_text("", (band.x + 8, band.y + 20), band.w - 16, &activity);
    canvas.draw_text("q", (band.x + 8, status_y), band.w, PictureLabel::Known.text(lang));
    for (status, column) in person.knows.iter().zip(columns) {
        canvas.open_group(
            if status.is_wrong { StatusColor::Warning } else { StatusColor::Plain },
            None,
        );
        let class = if status.is_wrong { "m s c" } else { "m" };
        canvas.draw_text(class, (column.center_x(), status_y + 19), column.w, &status.saw);
        canvas.draw_text("m q", (column.center_x(), status_y + 35), column.w, &status.ago);
        canvas.close_group();
    }
    band.bottom()
}

/// Draws a node's requested CPU and its scheduler score for a new pod.
fn draw_cpu_requests(
    canvas: &mut SvgCanvas,
    node: &NodeView,
    startup: Option<&PodStartup>,
    rect: Rect,
) {
    let lang = canvas.lang;
    let [taken, cpu] = [node.taken, node.cpu].map(|milli| u64::try_from(milli).unwrap_or(0));
    let cores = |milli| crate::narration::number_format::format_cores(lang, milli);
    let label = if rect.is_slim() { "" } else { FigureLabel::Reserved.text(lang) };
    let text = format!("{label} {}/{}", cores(node.taken), cores(node.cpu));
    canvas.open_group(StatusColor::Healthy, None);
    canvas.draw_text("q", (rect.x, rect.y + 41), rect.w, text.trim_start());
    canvas.draw_progress_bar(rect.with_y_and_height(rect.y + 47, 8), taken, cpu);
    let score =
        startup.and_then(|startup| startup.scores.iter().find(|(name, _)| *name == node.name));
    if let Some((_, score)) = score {
        let is_picked = startup.is_some_and(|startup| startup.node.as_ref() == Some(&node.name));
        let mut text = match score {
            Some(score) => LayerLabel::Score.fill(lang, &[("score", score.to_string())]),
            None => LayerLabel::Filtered.text(lang).to_owned(),
        };
        text.extend([" · ", LayerLabel::Picked.text(lang)].into_iter().filter(|_| is_picked));
        canvas.draw_text(if is_picked { "s c" } else { "q" }, (rect.x, rect.y + 74), rect.w, &text);
    }
    canvas.close_group();
}
