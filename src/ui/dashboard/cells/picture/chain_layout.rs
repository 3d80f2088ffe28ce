//! Lays out the Services, configuration and volumes layers. Each object is drawn with its connections, from
//! left to right.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ClusterPicture, ConnectionChain, ElementState, LayerChains, LayerKind, MachineFault,
    PodOrClientTile, WireState,
};
use crate::kernel::StableSort as _;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::MAX_DETAILED_MACHINES;
use super::canvas::{PictureCanvas, Point};
use super::layer_shapes::{
    BorderChars, draw_card, draw_missing_card, draw_tile, draw_vertical_wire, draw_wire, state_tint,
};
use super::machine_with_pods::CellRect;
use super::reported_node_status::{draw_countdown, draw_node_status};
use super::request_routes::{client_rows, draw_clients};
use super::small_cluster_layout::{draw_write_barrier, machine_columns};
use super::view_frame::PictureBounds;

/// The possible card heights in rows, in ascending order.
const CARD_HEIGHTS: [usize; 4] = [1, 3, 5, 7];
const MAX_STACKED_TILES: usize = 7;

/// The horizontal layout of an object and its connections, given as the left edge and width of each part.
#[derive(Clone, Copy, Debug)]
struct ChainColumns {
    sources: (usize, usize),
    card: (usize, usize),
    /// The position and width of the last column, which shows either the destination pods or the disk and its
    /// missing data.
    end: (usize, usize),
}

impl ChainColumns {
    fn new(screen: usize, chains: &LayerChains) -> ChainColumns {
        let width = screen.saturating_sub(4).min(104);
        let x = screen.saturating_sub(width) / 2;
        let has_sources = chains.all.iter().any(|chain| !chain.sources.is_empty());
        // The percentages of the width given to the sources, the incoming connector, the object's card and
        // the outgoing connector.
        let shares = match (chains.subject, has_sources) {
            (LayerKind::Volumes, _) => [19, 6, 24, 5],
            (_, true) => [24, 8, 26, 8],
            (_, false) => [4, 0, 32, 10],
        };
        let [sources, first, card, second] = shares.map(|share| width * share / 100);
        let before = sources + first + card + second;
        ChainColumns {
            sources: (x, sources),
            card: (x + sources + first, card),
            end: (x + before, width - before),
        }
    }
}

pub(super) fn draw_chains(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    cluster: &ClusterPicture,
    chains: &LayerChains,
) {
    let top = draw_node_band(canvas, frame, cluster, chains);
    let mut bottom = frame.bottom;
    // A Service's direct clients are already drawn beside it.
    let has_clients = chains.subject != LayerKind::Services
        || cluster.routes.iter().any(|route| route.hops.len() > 1);
    if has_clients && bottom >= top + 5 + client_rows(cluster) {
        draw_clients(canvas, bottom, cluster);
        bottom -= client_rows(cluster);
    }
    let rows = bottom.saturating_sub(top);
    if chains.all.is_empty() {
        return canvas.draw_centered(
            canvas.width() / 2,
            top + rows / 2,
            chains.empty_label().text(canvas.lang),
            Tint::Quiet,
        );
    }
    let visible = visible_chains(chains, rows);
    let hidden = chains.all.len() - visible.len() + chains.hidden;
    let rows = rows.saturating_sub(usize::from(hidden > 0));
    let sizes = chain_sizes(&visible, rows);
    let spare = rows.saturating_sub(sizes.iter().map(|(_, rows)| rows).sum());
    let gap = (spare / visible.len().max(1)).min(2);
    let mut y = top + (spare - gap * visible.len().saturating_sub(1)) / 2;
    let columns = ChainColumns::new(canvas.width(), chains);
    for (chain, (height, rows)) in visible.into_iter().zip(sizes) {
        draw_chain(canvas, columns, y, rows, height, chain, chains.subject);
        y += rows + gap;
    }
    if hidden > 0 {
        let more = PictureLabel::MorePods.fill(canvas.lang, &[("count", hidden.to_string())]);
        canvas.draw_text(columns.card.0, bottom.saturating_sub(1), &more, Tint::Quiet);
    }
}

/// Draws each node's status in the column of its machine. Returns the first row below the status strip.
fn draw_node_band(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    cluster: &ClusterPicture,
    chains: &LayerChains,
) -> usize {
    let top = (frame.top - 1).max(2);
    let rows = frame.bottom.saturating_sub(top);
    if cluster.room() > MAX_DETAILED_MACHINES || rows < 9 {
        return top + usize::from(rows >= 9);
    }
    let top = top + usize::from(rows >= 16);
    canvas.fill_background((2, top), (canvas.width().saturating_sub(4), 2), Tint::Band);
    for (host, (x, width)) in cluster.nodes().zip(machine_columns(canvas.width(), cluster)) {
        let available_width = width - 4;
        let status = chains.nodes.iter().find(|status| status.name == host.name.as_str());
        let is_down = matches!(host.fault, Some(MachineFault::Dead | MachineFault::Frozen));
        let tint = if host.fault == Some(MachineFault::Dead) { Tint::Lost } else { Tint::Wait };
        let note = match (
            status.filter(|status| {
                !is_down && (status.state == ElementState::Degraded || host.fault.is_none())
            }),
            host.label(),
        ) {
            (Some(status), _) => {
                Some((status.note.as_str(), state_tint(status.state, Tint::Quiet)))
            }
            (None, Some(label)) => Some((label.text(canvas.lang), tint)),
            (None, None) => {
                host.cordoned.then(|| (PictureLabel::Cordoned.text(canvas.lang), Tint::Quiet))
            }
        };
        if let Some((note, tint)) = note {
            canvas.draw_text(x + 2, top + 1, &truncate(note, width - 2), tint);
        }
        if host.fault.is_some() {
            canvas.draw_text(x, top, "✖", tint);
        }
        draw_node_status(canvas, (x + 2, top), available_width, available_width, host);
        draw_countdown(canvas, (x + 2, top + 1), width - 2, cluster, host);
    }
    draw_write_barrier(canvas, top + 1, cluster.shut);
    top + 2
}

/// The rows that a chain needs for the given card height.
fn chain_height(chain: &ConnectionChain, height: usize) -> usize {
    let sinks = match (height, &chain.absent) {
        (1, _) => 1,
        (_, Some(_)) if chain.disk.is_none() => {
            let unlinked = chain.sinks.len().min(3);
            height + unlinked + usize::from(height > 3 && unlinked > 0)
        }
        (_, _) => chain.sinks.len().min(MAX_STACKED_TILES),
    };
    height.max(sinks).max(chain.sources.len().min(MAX_STACKED_TILES))
}

/// The chains that fit, in their original order. Healthy ones are dropped first.
fn visible_chains(chains: &LayerChains, rows: usize) -> Vec<&ConnectionChain> {
    let mut visible: Vec<&ConnectionChain> = chains.all.iter().collect();
    let required_rows = |visible: &[&ConnectionChain]| {
        let counts = visible.len() < chains.all.len() || chains.hidden > 0;
        visible.iter().map(|chain| chain_height(chain, 1)).sum::<usize>() + usize::from(counts)
    };
    while visible.len() > 1 && required_rows(&visible) > rows {
        let healthiest =
            visible.iter().enumerate().rev().min_by_key(|(_, chain)| chain.worst_state());
        let Some((index, _)) = healthiest else { break };
        visible.remove(index);
    }
    visible
}

/// Returns each chain's card height and row count. All chains grow equally while they fit, and then the
/// unhealthy ones grow further.
fn chain_sizes(chains: &[&ConnectionChain], rows: usize) -> Vec<(usize, usize)> {
    let total = |heights: &[usize]| {
        chains
            .iter()
            .zip(heights)
            .map(|(chain, height)| chain_height(chain, *height))
            .sum::<usize>()
    };
    let mut heights = vec![1; chains.len()];
    for height in CARD_HEIGHTS {
        let uniform = vec![height; chains.len()];
        if height <= 3 && total(&uniform) <= rows
            || height == 5 && total(&uniform) + chains.len() <= rows
        {
            heights = uniform;
            continue;
        }
        let needs_emphasis = |chain: &ConnectionChain| {
            chain.absent.is_some() || height == 3 && chain.worst_state() >= ElementState::Degraded
        };
        for index in (0..chains.len()).filter(|index| needs_emphasis(chains[*index])) {
            let before = std::mem::replace(&mut heights[index], height);
            if total(&heights) > rows {
                heights[index] = before;
            }
        }
    }
    chains
        .iter()
        .zip(heights)
        .map(|(chain, height)| (height, chain_height(chain, height).min(rows)))
        .collect()
}

/// Returns the tiles that fit, in their original order, and the number hidden. Healthy ones are dropped
/// first.
fn visible_tiles(tiles: &[PodOrClientTile], capacity: usize) -> (Vec<&PodOrClientTile>, usize) {
    let visible =
        if tiles.len() > capacity { capacity.saturating_sub(1).max(1) } else { tiles.len() };
    let mut ranked: Vec<(usize, &PodOrClientTile)> = tiles.iter().enumerate().collect();
    ranked.stable_sort_by_key(|(_, tile)| std::cmp::Reverse(tile.state));
    ranked.truncate(visible);
    ranked.stable_sort_by_key(|(index, _)| *index);
    (ranked.into_iter().map(|(_, tile)| tile).collect(), tiles.len() - visible)
}

/// Centres `count` tiles on row `middle`, with gaps if there is space.
fn distribute_rows(count: usize, (top, rows): (usize, usize), middle: usize) -> Vec<usize> {
    let step = if 2 * count <= rows + 1 { 2 } else { 1 };
    let span = count.saturating_sub(1) * step;
    let first =
        middle.saturating_sub(span / 2).clamp(top, (top + rows).saturating_sub(span + 1).max(top));
    (0..count).map(|number| first + number * step).collect()
}

fn draw_hidden_count(canvas: &mut PictureCanvas<'_>, (x, y): Point, count: usize) {
    canvas.draw_text(
        x,
        y,
        &PictureLabel::MorePods.fill(canvas.lang, &[("count", count.to_string())]),
        Tint::Quiet,
    );
}

fn draw_chain(
    canvas: &mut PictureCanvas<'_>,
    columns: ChainColumns,
    top: usize,
    rows: usize,
    height: usize,
    chain: &ConnectionChain,
    subject: LayerKind,
) {
    let has_unlinked = chain.absent.is_some() && chain.disk.is_none();
    let y = if has_unlinked { top } else { top + rows.saturating_sub(height) / 2 };
    let middle = y + height / 2;
    let (x, width) = columns.card;
    // Limit the card's height. Extra rows are needed only to draw the large cross on a missing element.
    let low = height.min(5);
    let rect = CellRect { x, y: middle - low / 2, width, height: low };
    if chain.card.state >= ElementState::Broken {
        draw_missing_card(canvas, rect, &chain.card);
    } else {
        draw_card(canvas, rect, &chain.card, BorderChars::THIN);
    }
    draw_sources(canvas, columns, top, rows, middle, &chain.sources);
    let (end, available_width) = columns.end;
    let tint = if subject == LayerKind::Services { Tint::Live } else { Tint::Quiet };
    match (&chain.disk, &chain.absent) {
        (Some(disk), lost) => {
            let half = available_width.saturating_sub(1) / 2;
            draw_wire(canvas, x + width, end, middle, WireState::Open, tint, "▶");
            draw_card(
                canvas,
                CellRect { x: end, y: middle - low / 2, width: half, height: low },
                disk,
                BorderChars::DOUBLE,
            );
            if let Some(lost) = lost {
                draw_missing_card(
                    canvas,
                    CellRect {
                        x: end + half + 1,
                        y,
                        width: available_width.saturating_sub(half + 1),
                        height,
                    },
                    lost,
                );
            }
        }
        (None, Some(lost)) => {
            if subject == LayerKind::Services {
                draw_wire(canvas, x + width, end, middle, WireState::Closed, Tint::Wait, "▶");
            }
            draw_missing_card(
                canvas,
                CellRect { x: end, y, width: available_width.min(32), height },
                lost,
            );
            let first = top + height + usize::from(height > 3);
            let below = (top + rows).saturating_sub(first);
            if below > 0 {
                draw_sinks(canvas, columns, first, below, first, &chain.sinks, tint);
            }
        }
        (None, None) if height == 1 => draw_sinks_inline(canvas, columns, middle, chain, subject),
        (None, None) => draw_sinks(canvas, columns, top, rows, middle, &chain.sinks, tint),
    }
}

/// Draws the clients or pods that use an object, with connecting lines that merge before they reach the
/// object's card.
fn draw_sources(
    canvas: &mut PictureCanvas<'_>,
    columns: ChainColumns,
    top: usize,
    rows: usize,
    middle: usize,
    sources: &[PodOrClientTile],
) {
    let ((x, tile_width), (card, _)) = (columns.sources, columns.card);
    let (tiles, hidden) = visible_tiles(sources, rows);
    let tile_rows =
        distribute_rows(tiles.len() + usize::from(hidden > 0 && rows > 1), (top, rows), middle);
    let joint = (x + tile_width + card).saturating_sub(1) / 2;
    let wire_tint = |source: &PodOrClientTile| match source.target {
        None if source.state >= ElementState::Degraded => Tint::Lost,
        None => state_tint(source.state, Tint::Live),
        Some(_) if source.link == WireState::Closed => Tint::Wait,
        Some(_) => Tint::Quiet,
    };
    for (source, y) in tiles.iter().zip(&tile_rows) {
        let has_row_below = y + 1 < top + rows && !tile_rows.contains(&(y + 1));
        let both = format!("{} {}", source.name, source.note);
        let text = if !has_row_below && display_width(&both) + 2 <= tile_width {
            &both
        } else {
            &source.name
        };
        let taken = if source.target.is_some() {
            tile_width
        } else {
            (display_width(text) + 3).min(tile_width + 1)
        };
        draw_tile(canvas, (x, *y), tile_width, source, text);
        if has_row_below {
            canvas.draw_text(
                x + 2,
                y + 1,
                &truncate(&source.note, tile_width.saturating_sub(2)),
                Tint::Quiet,
            );
        }
        draw_wire(canvas, x + taken, joint + 1, *y, source.link, wire_tint(source), "");
    }
    if let Some(y) = tile_rows.get(tiles.len()) {
        draw_hidden_count(canvas, (x + 2, *y), hidden);
    }
    let Some(best) =
        tiles.iter().min_by_key(|source| (source.link != WireState::Open, source.state))
    else {
        return;
    };
    draw_vertical_wire(canvas, joint, (&tile_rows[..tiles.len()], &[middle]), wire_tint(best));
    let is_blocked = best.link == WireState::Closed && best.target.is_some();
    draw_wire(
        canvas,
        joint + 1,
        card,
        middle,
        best.link,
        wire_tint(best),
        if is_blocked { "✖" } else { "▶" },
    );
}

/// Draws a column of pods, each with an arrow from the card.
fn draw_sinks(
    canvas: &mut PictureCanvas<'_>,
    columns: ChainColumns,
    top: usize,
    rows: usize,
    middle: usize,
    sinks: &[PodOrClientTile],
    open: Tint,
) {
    let (from, (x, available_width)) = (columns.card.0 + columns.card.1, columns.end);
    let (tiles, hidden) = visible_tiles(sinks, rows);
    let tile_rows =
        distribute_rows(tiles.len() + usize::from(hidden > 0 && rows > 1), (top, rows), middle);
    let notes = tiles.iter().map(|sink| display_width(&sink.note) + 1).max().unwrap_or(0);
    let names = tiles.iter().map(|sink| display_width(&sink.name) + 3).max().unwrap_or(0);
    let width = names.max(14).min(available_width.saturating_sub(notes).max(available_width / 3));
    let joint = (from + x).saturating_sub(2) / 2;
    let mut linked = Vec::new();
    for (sink, y) in tiles.iter().zip(&tile_rows) {
        let is_unhealthy = sink.link == WireState::Closed
            && matches!(sink.state, ElementState::Degraded | ElementState::Broken);
        let tint = match sink.link {
            WireState::Open => open,
            WireState::Closed | WireState::Missing if is_unhealthy => Tint::Wait,
            WireState::Closed | WireState::Missing => Tint::Quiet,
        };
        draw_wire(
            canvas,
            joint,
            x,
            *y,
            sink.link,
            tint,
            if sink.link == WireState::Open { "▶" } else { " " },
        );
        draw_tile(canvas, (x, *y), width, sink, &sink.name);
        let note = truncate(&sink.note, available_width.saturating_sub(width + 1));
        canvas.draw_text(
            x + width + 1,
            *y,
            &note,
            if is_unhealthy { Tint::Wait } else { Tint::Quiet },
        );
        linked.extend((sink.link != WireState::Missing).then_some(*y));
    }
    if let Some(y) = tile_rows.get(tiles.len()) {
        draw_hidden_count(canvas, (x + 2, *y), hidden);
    }
    if !linked.is_empty() {
        let is_open = tiles.iter().any(|sink| sink.link == WireState::Open);
        let (link, tint) =
            if is_open { (WireState::Open, open) } else { (WireState::Closed, Tint::Quiet) };
        draw_wire(canvas, from, joint, middle, link, tint, "");
        draw_vertical_wire(canvas, joint, (&[middle], &linked), tint);
    }
}

/// Draws pods in one row after a single arrow. Endpoints are labelled by node, other pods by name.
fn draw_sinks_inline(
    canvas: &mut PictureCanvas<'_>,
    columns: ChainColumns,
    y: usize,
    chain: &ConnectionChain,
    subject: LayerKind,
) {
    let (x, available_width) = columns.end;
    let text = |sink: &PodOrClientTile| match (subject, &sink.target) {
        (LayerKind::Services, Some(_)) => sink.note.clone(),
        (_, _) => sink.name.clone(),
    };
    let Some(longest) = chain.sinks.iter().map(|sink| display_width(&text(sink)) + 3).max() else {
        return;
    };
    let width = longest.min(available_width);
    let is_open = chain.sinks.iter().any(|sink| sink.link == WireState::Open);
    let (link, tint) =
        if is_open { (WireState::Open, Tint::Live) } else { (WireState::Closed, Tint::Quiet) };
    draw_wire(canvas, columns.card.0 + columns.card.1, x, y, link, tint, "▶");
    let (tiles, hidden) = visible_tiles(&chain.sinks, (available_width + 1) / (width + 1));
    for (number, sink) in tiles.iter().enumerate() {
        draw_tile(canvas, (x + number * (width + 1), y), width, sink, &text(sink));
    }
    if hidden > 0 {
        draw_hidden_count(canvas, (x + tiles.len() * (width + 1), y), hidden);
    }
}
