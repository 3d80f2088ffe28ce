//! The layout of Services, configuration and volumes: one chain from left to right for each object.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Chain, Chains, Cluster, Fault, Link, State, Tile, Topic};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::NAMED_MAX;
use super::canvas::Canvas;
use super::layer_shapes::{Edge, absent, card, tile, tint_of, trunk, wire};
use super::machine_with_pods::Place;
use super::reported_node_status::{countdown, node};
use super::request_routes::{client_rows, clients};
use super::small_cluster_layout::{columns, lid};
use super::view_frame::Frame;

/// The heights of a card, from the least.
const HEIGHTS: [usize; 4] = [1, 3, 5, 7];
/// So many tiles stand one below the other, however many rows there are.
const TILES_MAX: usize = 7;

/// The columns of a chain: each part's left edge and width.
#[derive(Clone, Copy, Debug)]
struct Columns {
    sources: (usize, usize),
    card: (usize, usize),
    /// Sinks, or the disk and what is absent from it.
    end: (usize, usize),
}

impl Columns {
    fn of(screen: usize, chains: &Chains) -> Columns {
        let wide = screen.saturating_sub(4).min(104);
        let x = screen.saturating_sub(wide) / 2;
        let has_sources = chains.all.iter().any(|own| !own.sources.is_empty());
        // Hundredths of the width: sources, wire, card, wire.
        let shares = match (chains.subject, has_sources) {
            (Topic::Volumes, _) => [19, 6, 24, 5],
            (_, true) => [24, 8, 26, 8],
            (_, false) => [4, 0, 32, 10],
        };
        let [sources, first, card, second] = shares.map(|share| wide * share / 100);
        let before = sources + first + card + second;
        Columns {
            sources: (x, sources),
            card: (x + sources + first, card),
            end: (x + before, wide - before),
        }
    }
}

pub(super) fn draw(canvas: &mut Canvas<'_>, frame: Frame, cluster: &Cluster, chains: &Chains) {
    let top = nodes(canvas, frame, cluster, chains);
    let mut bottom = frame.bottom;
    // A Service's own clients stand beside it.
    let has_clients =
        chains.subject != Topic::Services || cluster.routes.iter().any(|own| own.hops.len() > 1);
    if has_clients && bottom >= top + 5 + client_rows(cluster) {
        clients(canvas, bottom, cluster);
        bottom -= client_rows(cluster);
    }
    let rows = bottom.saturating_sub(top);
    if chains.all.is_empty() {
        return canvas.centre(
            canvas.width() / 2,
            top + rows / 2,
            chains.nothing().text(canvas.lang),
            Tint::Quiet,
        );
    }
    let shown = chosen(chains, rows);
    let hidden = chains.all.len() - shown.len() + chains.more;
    let rows = rows.saturating_sub(usize::from(hidden > 0));
    let sizes = sizes(&shown, rows);
    let spare = rows.saturating_sub(sizes.iter().map(|(_, rows)| rows).sum());
    let gap = (spare / shown.len().max(1)).min(2);
    let mut y = top + (spare - gap * shown.len().saturating_sub(1)) / 2;
    let columns = Columns::of(canvas.width(), chains);
    for (own, (high, rows)) in shown.into_iter().zip(sizes) {
        chain(canvas, columns, (y, rows, high), own, chains.subject);
        y += rows + gap;
    }
    if hidden > 0 {
        let more = Label::MorePods.fill(canvas.lang, &[("count", hidden.to_string())]);
        canvas.put(columns.card.0, bottom.saturating_sub(1), &more, Tint::Quiet);
    }
}

/// The nodes in a band, each in the column of its machine; gives the row below it.
fn nodes(canvas: &mut Canvas<'_>, frame: Frame, cluster: &Cluster, chains: &Chains) -> usize {
    let top = frame.top - 1;
    let rows = frame.bottom.saturating_sub(top);
    if cluster.room() > NAMED_MAX || rows < 9 {
        return top + usize::from(rows >= 9);
    }
    let top = top + usize::from(rows >= 16);
    canvas.fill((2, top), (canvas.width().saturating_sub(4), 2), Tint::Band);
    for (one, (x, wide)) in cluster.nodes().zip(columns(canvas.width(), cluster)) {
        let room = wide - 4;
        let own = chains.nodes.iter().find(|own| own.name == one.name.as_str());
        let is_down = matches!(one.fault, Some(Fault::Dead | Fault::Frozen));
        let tint = if one.fault == Some(Fault::Dead) { Tint::Lost } else { Tint::Wait };
        let note = match (
            own.filter(|own| !is_down && (own.state == State::Degraded || one.fault.is_none())),
            one.label(),
        ) {
            (Some(own), _) => Some((own.note.as_str(), tint_of(own.state, Tint::Quiet))),
            (None, Some(label)) => Some((label.text(canvas.lang), tint)),
            (None, None) => one.cordoned.then(|| (Label::Cordoned.text(canvas.lang), Tint::Quiet)),
        };
        if let Some((note, tint)) = note {
            canvas.put(x + 2, top + 1, &cut(note, wide - 2), tint);
        }
        if one.fault.is_some() {
            canvas.put(x, top, "✖", tint);
        }
        node(canvas, (x + 2, top), (room, room), one);
        countdown(canvas, (x + 2, top + 1), wide - 2, cluster, one);
    }
    lid(canvas, top + 1, cluster.shut);
    top + 2
}

/// The rows of a chain whose cards are so high.
fn rows_of(chain: &Chain, high: usize) -> usize {
    let sinks = match (high, &chain.absent) {
        (1, _) => 1,
        (_, Some(_)) if chain.disk.is_none() => {
            let strays = chain.sinks.len().min(3);
            high + strays + usize::from(high > 3 && strays > 0)
        }
        (_, _) => chain.sinks.len().min(TILES_MAX),
    };
    high.max(sinks).max(chain.sources.len().min(TILES_MAX))
}

/// The chains that get a place, in their order. Those that are well give way first.
fn chosen(chains: &Chains, rows: usize) -> Vec<&Chain> {
    let mut shown: Vec<&Chain> = chains.all.iter().collect();
    let needs = |shown: &[&Chain]| {
        let counts = shown.len() < chains.all.len() || chains.more > 0;
        shown.iter().map(|own| rows_of(own, 1)).sum::<usize>() + usize::from(counts)
    };
    while shown.len() > 1 && needs(&shown) > rows {
        let calmest = shown.iter().enumerate().rev().min_by_key(|(_, own)| own.state());
        let Some((place, _)) = calmest else { break };
        shown.remove(place);
    }
    shown
}

/// For each chain, the height of its cards and its rows: all grow together while they fit, and those
/// that lack something grow further.
fn sizes(chains: &[&Chain], rows: usize) -> Vec<(usize, usize)> {
    let total = |heights: &[usize]| {
        chains.iter().zip(heights).map(|(own, high)| rows_of(own, *high)).sum::<usize>()
    };
    let mut heights = vec![1; chains.len()];
    for high in HEIGHTS {
        let roomy = vec![high; chains.len()];
        if high <= 3 && total(&roomy) <= rows || high == 5 && total(&roomy) + chains.len() <= rows {
            heights = roomy;
            continue;
        }
        let lacks =
            |own: &Chain| own.absent.is_some() || high == 3 && own.state() >= State::Degraded;
        for place in (0..chains.len()).filter(|place| lacks(chains[*place])) {
            let before = std::mem::replace(&mut heights[place], high);
            if total(&heights) > rows {
                heights[place] = before;
            }
        }
    }
    chains.iter().zip(heights).map(|(own, high)| (high, rows_of(own, high).min(rows))).collect()
}

/// The tiles that get one of so many places, in their order, and how many do not. Those that are well
/// give way first.
fn fitted(tiles: &[Tile], places: usize) -> (Vec<&Tile>, usize) {
    let kept = if tiles.len() > places { places.saturating_sub(1).max(1) } else { tiles.len() };
    let mut all: Vec<(usize, &Tile)> = tiles.iter().enumerate().collect();
    all.sort_by_key(|(_, own)| std::cmp::Reverse(own.state));
    all.truncate(kept);
    all.sort_by_key(|(place, _)| *place);
    (all.into_iter().map(|(_, own)| own).collect(), tiles.len() - kept)
}

/// The rows of so many tiles around the middle one, spread out where there is room.
fn spread(count: usize, (top, rows): (usize, usize), middle: usize) -> Vec<usize> {
    let step = if 2 * count <= rows + 1 { 2 } else { 1 };
    let span = count.saturating_sub(1) * step;
    let first =
        middle.saturating_sub(span / 2).clamp(top, (top + rows).saturating_sub(span + 1).max(top));
    (0..count).map(|number| first + number * step).collect()
}

fn more(canvas: &mut Canvas<'_>, (x, y): (usize, usize), count: usize) {
    canvas.put(
        x,
        y,
        &Label::MorePods.fill(canvas.lang, &[("count", count.to_string())]),
        Tint::Quiet,
    );
}

fn chain(
    canvas: &mut Canvas<'_>,
    columns: Columns,
    (top, rows, high): (usize, usize, usize),
    own: &Chain,
    subject: Topic,
) {
    let has_strays = own.absent.is_some() && own.disk.is_none();
    let y = if has_strays { top } else { top + rows.saturating_sub(high) / 2 };
    let middle = y + high / 2;
    let (x, wide) = columns.card;
    // Only what is absent needs the room of a large cross.
    let low = high.min(5);
    let at = Place { x, y: middle - low / 2, wide, high: low };
    if own.card.state >= State::Broken {
        absent(canvas, at, &own.card);
    } else {
        card(canvas, at, &own.card, Edge::THIN);
    }
    sources(canvas, columns, (top, rows, middle), &own.sources);
    let (end, room) = columns.end;
    let link = (Link::Open, if subject == Topic::Services { Tint::Live } else { Tint::Quiet });
    match (&own.disk, &own.absent) {
        (Some(disk), lost) => {
            let half = room.saturating_sub(1) / 2;
            wire(canvas, (x + wide, end), middle, link, "▶");
            card(
                canvas,
                Place { x: end, y: middle - low / 2, wide: half, high: low },
                disk,
                Edge::DOUBLE,
            );
            if let Some(lost) = lost {
                absent(
                    canvas,
                    Place { x: end + half + 1, y, wide: room.saturating_sub(half + 1), high },
                    lost,
                );
            }
        }
        (None, Some(lost)) => {
            if subject == Topic::Services {
                wire(canvas, (x + wide, end), middle, (Link::Closed, Tint::Wait), "▶");
            }
            absent(canvas, Place { x: end, y, wide: room.min(32), high }, lost);
            let first = top + high + usize::from(high > 3);
            let below = (top + rows).saturating_sub(first);
            if below > 0 {
                sinks(canvas, columns, (first, below, first), &own.sinks, link.1);
            }
        }
        (None, None) if high == 1 => in_a_row(canvas, columns, middle, own, subject),
        (None, None) => sinks(canvas, columns, (top, rows, middle), &own.sinks, link.1),
    }
}

/// Clients or pods, with wires that join on their way to the card.
fn sources(
    canvas: &mut Canvas<'_>,
    columns: Columns,
    (top, rows, middle): (usize, usize, usize),
    all: &[Tile],
) {
    let ((x, wide), (card, _)) = (columns.sources, columns.card);
    let (tiles, hidden) = fitted(all, rows);
    let places = spread(tiles.len() + usize::from(hidden > 0 && rows > 1), (top, rows), middle);
    let joint = (x + wide + card).saturating_sub(1) / 2;
    let look = |own: &Tile| match own.target {
        None if own.state >= State::Degraded => Tint::Lost,
        None => tint_of(own.state, Tint::Live),
        Some(_) if own.link == Link::Closed => Tint::Wait,
        Some(_) => Tint::Quiet,
    };
    for (own, y) in tiles.iter().zip(&places) {
        let has_row_below = y + 1 < top + rows && !places.contains(&(y + 1));
        let both = format!("{} {}", own.name, own.note);
        let text = if !has_row_below && width(&both) + 2 <= wide { &both } else { &own.name };
        let taken = if own.target.is_some() { wide } else { (width(text) + 3).min(wide + 1) };
        tile(canvas, (x, *y), wide, own, text);
        if has_row_below {
            canvas.put(x + 2, y + 1, &cut(&own.note, wide.saturating_sub(2)), Tint::Quiet);
        }
        wire(canvas, (x + taken, joint + 1), *y, (own.link, look(own)), "");
    }
    if let Some(y) = places.get(tiles.len()) {
        more(canvas, (x + 2, *y), hidden);
    }
    let Some(best) = tiles.iter().min_by_key(|own| (own.link != Link::Open, own.state)) else {
        return;
    };
    trunk(canvas, joint, (&places[..tiles.len()], &[middle]), look(best));
    let is_barred = best.link == Link::Closed && best.target.is_some();
    wire(
        canvas,
        (joint + 1, card),
        middle,
        (best.link, look(best)),
        if is_barred { "✖" } else { "▶" },
    );
}

/// Pods one below the other, each with its arrow from the card.
fn sinks(
    canvas: &mut Canvas<'_>,
    columns: Columns,
    (top, rows, middle): (usize, usize, usize),
    all: &[Tile],
    open: Tint,
) {
    let (from, (x, room)) = (columns.card.0 + columns.card.1, columns.end);
    let (tiles, hidden) = fitted(all, rows);
    let places = spread(tiles.len() + usize::from(hidden > 0 && rows > 1), (top, rows), middle);
    let notes = tiles.iter().map(|own| width(&own.note) + 1).max().unwrap_or(0);
    let names = tiles.iter().map(|own| width(&own.name) + 3).max().unwrap_or(0);
    let wide = names.max(14).min(room.saturating_sub(notes).max(room / 3));
    let joint = (from + x).saturating_sub(2) / 2;
    let mut linked = Vec::new();
    for (own, y) in tiles.iter().zip(&places) {
        let is_trouble =
            own.link == Link::Closed && matches!(own.state, State::Degraded | State::Broken);
        let tint = match own.link {
            Link::Open => open,
            Link::Closed | Link::Missing if is_trouble => Tint::Wait,
            Link::Closed | Link::Missing => Tint::Quiet,
        };
        wire(
            canvas,
            (joint, x),
            *y,
            (own.link, tint),
            if own.link == Link::Open { "▶" } else { " " },
        );
        tile(canvas, (x, *y), wide, own, &own.name);
        let note = cut(&own.note, room.saturating_sub(wide + 1));
        canvas.put(x + wide + 1, *y, &note, if is_trouble { Tint::Wait } else { Tint::Quiet });
        linked.extend((own.link != Link::Missing).then_some(*y));
    }
    if let Some(y) = places.get(tiles.len()) {
        more(canvas, (x + 2, *y), hidden);
    }
    if !linked.is_empty() {
        let passes = tiles.iter().any(|own| own.link == Link::Open);
        let link = if passes { (Link::Open, open) } else { (Link::Closed, Tint::Quiet) };
        wire(canvas, (from, joint), middle, link, "");
        trunk(canvas, joint, (&[middle], &linked), link.1);
    }
}

/// Pods side by side behind one arrow: an endpoint by its node, a user by its name.
fn in_a_row(canvas: &mut Canvas<'_>, columns: Columns, y: usize, chain: &Chain, subject: Topic) {
    let (x, room) = columns.end;
    let text = |own: &Tile| match (subject, &own.target) {
        (Topic::Services, Some(_)) => own.note.clone(),
        (_, _) => own.name.clone(),
    };
    let Some(longest) = chain.sinks.iter().map(|own| width(&text(own)) + 3).max() else { return };
    let wide = longest.min(room);
    let passes = chain.sinks.iter().any(|own| own.link == Link::Open);
    let link = if passes { (Link::Open, Tint::Live) } else { (Link::Closed, Tint::Quiet) };
    wire(canvas, (columns.card.0 + columns.card.1, x), y, link, "▶");
    let (tiles, hidden) = fitted(&chain.sinks, (room + 1) / (wide + 1));
    for (number, own) in tiles.iter().enumerate() {
        tile(canvas, (x + number * (wide + 1), y), wide, own, &text(own));
    }
    if hidden > 0 {
        more(canvas, (x + tiles.len() * (wide + 1), y), hidden);
    }
}
