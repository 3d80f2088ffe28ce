//! The layout for more than 60 machines. Machines are grouped by zone and shrink to half cells or dots as
//! needed.

use crate::dashboard::cells::styled_line::display_width;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{ClusterPicture, MachineFault, NodeView, ReportedStatus, ZoneView};
use crate::narration::number_format;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::{PictureCanvas, Point, Size};
use super::medium_cluster_layout::draw_pending_count;
use super::reported_node_status::draw_etcd_icons;
use super::request_routes::{client_rows, draw_clients};
use super::small_cluster_layout::draw_write_barrier;
use super::view_frame::PictureBounds;

pub(super) fn draw_large_cluster(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    cluster: &ClusterPicture,
) {
    let zones = &cluster.zones;
    let count = zones.len().max(1);
    let available_width = (canvas.width().saturating_sub(4) / count).saturating_sub(3).max(4);
    canvas.fill_background((2, frame.top), (canvas.width().saturating_sub(4), 2), Tint::Band);
    let client_height = client_rows(cluster);
    let (top, bottom) = (frame.top + 4, frame.bottom - client_height);
    let mut x = canvas.width().saturating_sub((available_width + 3) * count - 3) / 2;
    for zone in zones {
        draw_zone_header(canvas, (x, frame.top), available_width, zone);
        draw_zone_connection(canvas, (x, frame.top + 2), available_width, zone);
        draw_machines(
            canvas,
            (x, top),
            (available_width, bottom.saturating_sub(top + 1)),
            &zone.places(),
        );
        if let Some(target) = &zone.target {
            canvas.add_selectable_region(
                (x, frame.top),
                (display_width(&zone.name).max(1), 1),
                target,
            );
        }
        x += available_width + 3;
    }
    draw_pending_count(canvas, (3, frame.top - 1), cluster);
    let signs = 9 + 2 * cluster.etcd.len();
    draw_etcd_icons(
        canvas,
        (canvas.width().saturating_sub(signs), frame.top - 1),
        &cluster.etcd,
        true,
    );
    draw_write_barrier(canvas, frame.top - 1, cluster.shut);
    draw_clients(canvas, frame.bottom, cluster);
}

/// Shows how many of a zone's nodes are Ready and how many are Unknown.
fn draw_zone_header(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    available_width: usize,
    zone: &ZoneView,
) {
    let lang = canvas.lang;
    let count = |status: ReportedStatus| {
        let nodes = zone.nodes.iter().filter(|node| node.belief == status).count();
        u64::try_from(nodes).unwrap_or(0)
    };
    let (ready, unknown) = (count(ReportedStatus::Ready), count(ReportedStatus::Unknown));
    let name = canvas.draw_text(x, y, &zone.name, Tint::Text);
    let start = if zone.name.is_empty() { x } else { name + 1 };
    let number = number_format::format_count(lang, ready);
    let label = format!("{number} Ready");
    let fits = start + display_width(&label) <= x + available_width;
    canvas.draw_text(start, y, if fits { &label } else { &number }, Tint::Quiet);
    if unknown > 0 {
        let args = [("count", number_format::format_count(lang, unknown))];
        let full = format!("{} Unknown", args[0].1);
        let short = PictureLabel::GivenUp.fill(lang, &args);
        let text = if display_width(&full) <= available_width { full } else { short };
        canvas.draw_text(x, y + 1, &text, Tint::Wait);
    }
}

/// Draws a zone's connection, which is shown as blocked if most of its machines are partitioned.
fn draw_zone_connection(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    available_width: usize,
    zone: &ZoneView,
) {
    let cut = zone.nodes.iter().filter(|node| node.fault == Some(MachineFault::Cut)).count();
    if cut * 2 > zone.nodes.len() {
        canvas.draw_barrier((x, y), available_width, "✂", PictureLabel::Cut.text(canvas.lang));
    } else {
        canvas.draw_text(x + available_width / 2, y, "│", Tint::Rest);
        canvas.draw_text(x + available_width / 2, y + 1, "│", Tint::Rest);
    }
}

/// A running machine is blue while its node is reported Ready, even if that status is stale. An unregistered
/// machine is dimmed.
const fn node_tint(node: &Option<&NodeView>) -> Tint {
    let Some(node) = node else { return Tint::Rest };
    match (node.fault, node.belief) {
        (Some(MachineFault::Dead | MachineFault::Frozen), _) => Tint::Lost,
        (_, ReportedStatus::Unknown | ReportedStatus::Deleted) => Tint::Wait,
        (_, ReportedStatus::NotReady | ReportedStatus::Nothing) => Tint::Rest,
        (_, ReportedStatus::Ready) if node.pressure.is_some() => Tint::Wait,
        // Healthy but unschedulable.
        (_, ReportedStatus::Ready) if node.cordoned => Tint::Quiet,
        (_, ReportedStatus::Ready) => Tint::Lit,
    }
}

/// Candidate sizes in columns and rows, including the gap, largest first.
const MACHINE_SIZES: [(usize, usize); 7] = [(8, 4), (7, 3), (6, 3), (5, 3), (4, 2), (3, 2), (2, 1)];

fn draw_machines(
    canvas: &mut PictureCanvas<'_>,
    at: Point,
    (width, height): Size,
    nodes: &[Option<&NodeView>],
) {
    // Use the largest size that fits.
    let fits = |(across, down): &(usize, usize)| {
        nodes.len().div_ceil((width / across).max(1)) * down <= height
    };
    if let Some(unit) = MACHINE_SIZES.iter().find(|unit| fits(unit)) {
        draw_squares(canvas, at, width, *unit, nodes);
    } else if canvas.palette.is_some() && nodes.len() <= 2 * width * height {
        draw_half_cells(canvas, at, width, nodes);
    } else {
        draw_dots(canvas, at, (width, height), nodes);
    }
}

/// Draws one square per machine, labelling unhealthy ones if the name fits.
fn draw_squares(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    area_width: usize,
    (across, down): Size,
    nodes: &[Option<&NodeView>],
) {
    let row = (area_width / across).max(1);
    for (index, node) in nodes.iter().enumerate() {
        let (column, line) = (x + index % row * across, y + index / row * down);
        let is_monochrome = canvas.palette.is_none();
        let sign = match tint_severity_rank(node_tint(node)) {
            3 if is_monochrome => "✖",
            2 if is_monochrome => "?",
            // Full blocks in adjacent rows would merge into a bar.
            _ if down == 1 => "■",
            _ => "█",
        };
        let length = across - 1;
        for row in line..line + (down - 1).max(1) {
            canvas.draw_text(column, row, &sign.repeat(length), node_tint(node));
        }
        let shows_name = |machine: &&NodeView| {
            down > 1
                && tint_severity_rank(node_tint(node)) > 1
                && display_width(&machine.name) <= length
        };
        if let Some(machine) = node.filter(shows_name) {
            canvas.draw_text(column, line + down - 1, &machine.name, node_tint(node));
        }
    }
}

/// Draws two machines per cell, each half in its own colour.
fn draw_half_cells(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    width: usize,
    nodes: &[Option<&NodeView>],
) {
    for (cell, pair) in nodes.chunks(2).enumerate() {
        let (column, row) = (x + cell % width, y + cell / width);
        match pair {
            [upper, lower] => {
                canvas.draw_on_background(column, row, "▀", node_tint(upper), node_tint(lower))
            }
            [upper] => canvas.draw_text(column, row, "▀", node_tint(upper)),
            _ => 0,
        };
    }
}

/// The braille dots for each machine, with four or eight machines per cell.
const FOUR_DOT_MASKS: &[u32] = &[9, 18, 36, 192];
const EIGHT_DOT_MASKS: &[u32] = &[1, 2, 4, 64, 8, 16, 32, 128];

/// Draws four or eight machines per cell. An unavailable machine leaves a gap.
fn draw_dots(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    (width, height): Size,
    nodes: &[Option<&NodeView>],
) {
    // If even dots don't fit, each dot shows the worst state of several machines.
    let per_dot = nodes.len().div_ceil(8 * (width * height).max(1)).max(1);
    let groups: Vec<Tint> = nodes
        .chunks(per_dot)
        .map(|group| {
            group
                .iter()
                .map(node_tint)
                .max_by_key(|tint| tint_severity_rank(*tint))
                .unwrap_or(Tint::Lit)
        })
        .collect();
    // With fewer machines, use two dots each to fill the area and stay visible from a distance.
    let parts = if groups.len() <= 4 * width * height { FOUR_DOT_MASKS } else { EIGHT_DOT_MASKS };
    for (cell, tints) in groups.chunks(parts.len()).enumerate() {
        let (column, row) = (x + cell % width, y + cell / width);
        let masks = tints.iter().zip(parts);
        let dots: u32 = masks
            .filter(|(tint, _)| matches!(tint, Tint::Lit | Tint::Quiet))
            .map(|(_, bit)| bit)
            .sum();
        let worst =
            tints.iter().copied().max_by_key(|tint| tint_severity_rank(*tint)).unwrap_or(Tint::Lit);
        let sign = char::from_u32(0x2800 + dots).unwrap_or(' ').to_string();
        canvas.draw_text(column, row, &sign, if worst == Tint::Lit { Tint::Live } else { worst });
    }
}

/// Ranks a colour by the severity of the state that it represents. Higher values are more severe.
const fn tint_severity_rank(tint: Tint) -> u8 {
    if matches!(tint, Tint::Lost) {
        3
    } else if matches!(tint, Tint::Wait) {
        2
    } else {
        matches!(tint, Tint::Rest) as u8
    }
}
