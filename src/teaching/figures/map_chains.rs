//! The map layers for Services, configuration and volumes: each object with its sources and sinks, and the
//! nodes below.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    ClusterPicture, ConnectionChain, ElementState, LayerChains, LayerKind, ObjectCard,
    PodOrClientTile, ProcessView, WireState,
};
use crate::dashboard::view_context::ViewContext;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::ui_texts::figures::FigureLabel;

use super::canvas::{Point, Rect, StatusColor, SvgCanvas, to_i32};
use super::text_fit::{LINE_HEIGHT, text_width, wrap_text};
use super::{fault_controls, machines, parts, service_traffic};

const CHAINS_MAX: usize = 3;
/// The maximum number of Services in the compact layout. It is higher than usual, because compact cards omit
/// the selector and the address.
const COMPACT_CHAINS_MAX: usize = 6;
const TILES_MAX: usize = 7;

#[derive(Clone, Copy)]
enum ChainItem<'c> {
    Tile(&'c PodOrClientTile),
    Card(&'c ObjectCard),
    /// An expected object that is missing.
    Absent(&'c ObjectCard),
}

impl ChainItem<'_> {
    fn height(self, w: i32) -> i32 {
        match self {
            ChainItem::Tile(tile) if fits_one_line(tile, w) => parts::tile_height("", w),
            ChainItem::Tile(tile) => parts::tile_height(&tile.note, w),
            ChainItem::Card(card) | ChainItem::Absent(card) => {
                let lines = card.lines.iter().chain([&card.footer]);
                30 + LINE_HEIGHT
                    * to_i32(lines.map(|line| wrap_text(line, w - 16).len()).sum::<usize>())
            }
        }
    }

    /// The style of the link to the chain's central object.
    fn link_style(self) -> (WireState, StatusColor) {
        match self {
            ChainItem::Tile(tile) => (tile.link, StatusColor::from_state(tile.state)),
            ChainItem::Card(_) => (WireState::Open, StatusColor::Healthy),
            ChainItem::Absent(_) => (WireState::Missing, StatusColor::Lost),
        }
    }
}

/// Draws the map layer and returns the y coordinate of its bottom edge.
pub(super) fn draw(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    (cluster, chains): (&ClusterPicture, &LayerChains),
    processes: &[ProcessView],
) -> i32 {
    let mut y = canvas.page.y;
    let is_services = chains.subject == LayerKind::Services;
    let is_compact = is_services && chains.all.len() > CHAINS_MAX;
    let (max, gap) = if is_compact { (COMPACT_CHAINS_MAX, 8) } else { (CHAINS_MAX, 12) };
    for chain in chains.all.iter().take(max) {
        let mut chain = service_traffic::with_history(cx, chain);
        // Shorten only the card of a healthy Service. Otherwise keep the selector visible, because it may be
        // the reason why the Service has no endpoints.
        if is_compact && chain.card.state == ElementState::Well && chain.absent.is_none() {
            keep_only_name(&mut chain.card, canvas.narrow);
        }
        y = draw_chain(canvas, cx, &chain, chains.subject, y, is_compact) + gap;
    }
    let hidden = chains.all.len().saturating_sub(max) + chains.hidden;
    if hidden > 0 {
        let (page, text) = (canvas.page, format!("+{hidden}"));
        canvas.draw_text("m q", (page.center_x(), y + 10), page.w, &text);
        y += 20;
    }
    let top = canvas.reserve_height(y);
    let stale = LayerLabel::RulesStale.text(canvas.lang);
    let columns = machines::node_columns(canvas, cluster, canvas.page.with_y_and_height(top, 92));
    for (node, rect) in cluster.nodes().zip(columns) {
        let rules = chains.nodes.iter().find(|tile| tile.name == node.name.as_str());
        let note = match rules.filter(|tile| tile.state >= ElementState::Degraded) {
            // kube-proxy is already drawn, so the caption only needs to say what is stale.
            Some(rules) if !machines::is_down(node) && rules.note == stale => {
                FigureLabel::StaleRules.text(canvas.lang).to_owned()
            }
            Some(rules) if !machines::is_down(node) => rules.note.clone(),
            Some(_) | None if machines::is_down(node) => machines::problem_label(canvas, node),
            Some(_) | None => String::new(),
        };
        machines::draw_machine(canvas, node, rect, &note);
        // The process that keeps this layer up to date on the node.
        let is_agent = |process: &&ProcessView| {
            let is_proxy = matches!(process.role, ActorRole::Proxy(_));
            let is_kubelet = matches!(process.role, ActorRole::Kubelet(_));
            process.machine == node.name && if is_services { is_proxy } else { is_kubelet }
        };
        if let Some(process) = processes.iter().find(is_agent).filter(|_| !machines::is_down(node))
        {
            let height = if rect.is_slim() { 24 } else { 38 };
            parts::draw_process(
                canvas,
                rect.padded().with_y_and_height(top + 29, height),
                process,
                "",
            );
        }
        machines::draw_down_marker(canvas, node, rect.with_y_and_height(top + 26, 42));
    }
    top + 92
}

/// Reduces a card to its kind and name. The narrow layout's cards are wide enough for both on one line.
fn keep_only_name(card: &mut ObjectCard, narrow: bool) {
    card.lines.truncate(1);
    card.footer.clear();
    if narrow && let Some(name) = card.lines.pop() {
        card.kind = format!("{} {name}", card.kind);
    }
}

/// Arranges cards in rows. Returns their rectangles, and the y coordinate at which another row would begin.
fn layout_cards(cards: &[ObjectCard], area: Rect, per_row: usize) -> (Vec<Rect>, i32) {
    let (mut y, mut rects) = (area.y, Vec::new());
    for row in cards.chunks(per_row) {
        let columns: Vec<Rect> =
            area.columns(per_row.min(cards.len()), 8).take(row.len()).collect();
        let heights =
            row.iter().zip(&columns).map(|(card, rect)| ChainItem::Card(card).height(rect.w));
        let height = heights.max().unwrap_or(0);
        rects.extend(columns.iter().map(|rect| rect.with_y_and_height(y, height)));
        y += height + 8;
    }
    (rects, y)
}

/// Draws cards below `top`, and returns the y coordinate of the bottom edge.
pub(super) fn draw_cards(canvas: &mut SvgCanvas, cards: &[ObjectCard], top: i32) -> i32 {
    let area = canvas.page.with_y_and_height(top + 8, 0);
    let (rects, end) = layout_cards(cards, area, if canvas.narrow { 1 } else { 2 });
    cards.iter().zip(rects).for_each(|(card, rect)| draw_card(canvas, card, rect));
    end - 8
}

/// Draws each pod as a box with its containers, and returns the y coordinate of the bottom edge.
pub(super) fn draw_pods(canvas: &mut SvgCanvas, cx: &ViewContext<'_>, pods: &LayerChains) -> i32 {
    let (page, mut y) = (canvas.page, canvas.page.y);
    let per_row = if canvas.narrow { 1 } else { 3 };
    for pod in pods.all.iter().take(CHAINS_MAX) {
        let area = page.inset(8).with_y_and_height(y + 30, 0);
        let (rects, bottom) = layout_cards(&pod.containers, area, per_row);
        let tone = StatusColor::from_state(pod.card.state);
        fault_controls::open_pod_group(canvas, cx, pod.card.target.as_ref(), tone);
        canvas.draw_rect("box", page.with_y_and_height(y, bottom - y));
        canvas.draw_text(
            "s",
            (page.x + 10, y + 20),
            page.w / 2,
            &format!("Pod {}", pod.card.lines.concat()),
        );
        canvas.draw_text("e q", (page.right() - 10, y + 20), page.w / 2, &pod.card.footer);
        canvas.close_group();
        pod.containers.iter().zip(rects).for_each(|(card, rect)| draw_card(canvas, card, rect));
        y = bottom + 10;
    }
    let hidden = pods.all.len().saturating_sub(CHAINS_MAX) + pods.hidden;
    if pods.all.is_empty() || hidden > 0 {
        let text = if hidden > 0 {
            format!("+{hidden} pod")
        } else {
            pods.empty_label().text(canvas.lang).to_owned()
        };
        canvas.draw_text("q", (page.x + 10, y + 14), page.w, &text);
        y += 22;
    }
    canvas.reserve_height(y)
}

/// Draws an object with its sources and sinks, and returns the y coordinate of the bottom edge.
fn draw_chain(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    chain: &ConnectionChain,
    topic: LayerKind,
    top: i32,
    is_aligned: bool,
) -> i32 {
    let before: Vec<ChainItem<'_>> =
        chain.sources.iter().take(TILES_MAX).map(ChainItem::Tile).collect();
    let after = chain.sinks.iter().take(TILES_MAX).map(ChainItem::Tile);
    let after = after.chain(chain.disk.iter().map(ChainItem::Card));
    let after: Vec<ChainItem<'_>> =
        after.chain(chain.absent.iter().map(ChainItem::Absent)).collect();
    let sides = [before, vec![ChainItem::Card(&chain.card)], after];
    let rects = if canvas.narrow {
        layout_vertical(canvas, &sides, top)
    } else {
        layout_horizontal(canvas, &sides, top, is_aligned)
    };
    let Some(center) = rects[1].first().copied() else { return top };
    for side in [0, 2] {
        for (item, rect) in sides[side].iter().zip(&rects[side]) {
            let (path, mark) = connector_path(canvas.narrow, center, *rect, side == 0);
            let (link, tone) = item.link_style();
            let is_unused = matches!(item, ChainItem::Tile(tile) if service_traffic::is_unused(cx, chain, tile));
            let flows = link == WireState::Open && topic == LayerKind::Services && !is_unused;
            canvas.open_group(
                if link == WireState::Open || tone != StatusColor::Healthy {
                    tone
                } else {
                    StatusColor::Off
                },
                None,
            );
            canvas.draw_path(if link == WireState::Open { "wire" } else { "gap" }, &path);
            if flows {
                canvas.draw_path("flow", &path);
            }
            if link != WireState::Open && tone == StatusColor::Lost {
                canvas.draw_circle("box", mark, 9);
                canvas.draw_cross("pen", mark, 4);
            }
            canvas.close_group();
        }
    }
    for (item, rect) in sides.iter().flatten().zip(rects.iter().flatten()) {
        match item {
            ChainItem::Tile(tile) => {
                fault_controls::open_pod_group(
                    canvas,
                    cx,
                    tile.target.as_ref(),
                    StatusColor::from_state(tile.state),
                );
                draw_tile(canvas, tile, *rect);
                canvas.close_group();
            }
            ChainItem::Card(card) | ChainItem::Absent(card) => draw_card(canvas, card, *rect),
        }
    }
    rects.iter().flatten().map(|rect| rect.bottom()).max().unwrap_or(top)
}

fn fits_one_line(tile: &PodOrClientTile, w: i32) -> bool {
    text_width(&tile.name, false) + text_width(&tile.note, false) + 32 <= w
}

fn draw_tile(canvas: &mut SvgCanvas, tile: &PodOrClientTile, rect: Rect) {
    let note = tile.note.as_str();
    let (beside, below) = if fits_one_line(tile, rect.w) { (note, "") } else { ("", note) };
    parts::draw_tile(canvas, rect, StatusColor::from_state(tile.state), [&tile.name, below]);
    let class = if tile.state >= ElementState::Degraded { "e c" } else { "e q" };
    canvas.draw_text(class, (rect.right() - 6, rect.y + 18), rect.w, beside);
}

fn stack_items(items: &[ChainItem<'_>], area: Rect) -> Vec<Rect> {
    let mut y = area.y;
    let next_rect = |item: &ChainItem<'_>| {
        let rect = area.with_y_and_height(y, item.height(area.w));
        y = rect.bottom() + 4;
        rect
    };
    items.iter().map(next_rect).collect()
}

/// Lays out the items from top to bottom for narrow screens, connected by a vertical line on the left.
fn layout_vertical(
    canvas: &SvgCanvas,
    sides: &[Vec<ChainItem<'_>>; 3],
    top: i32,
) -> [Vec<Rect>; 3] {
    let (page, mut y) = (canvas.page, top);
    [0, 1, 2].map(|side| {
        let indent = if side == 1 { 0 } else { 44 };
        let rects = stack_items(&sides[side], Rect::new(page.x + indent, y, page.w - indent, 0));
        y = rects.last().map_or(y, |rect| rect.bottom() + 7);
        rects
    })
}

/// Lays out the items from left to right for wide screens, with the columns vertically centred. If
/// `is_aligned` is true, an empty column still takes up space, so that the cards of all chains line up.
fn layout_horizontal(
    canvas: &SvgCanvas,
    sides: &[Vec<ChainItem<'_>>; 3],
    top: i32,
    is_aligned: bool,
) -> [Vec<Rect>; 3] {
    let used = sides.iter().filter(|side| is_aligned || !side.is_empty()).count();
    let mut columns =
        canvas.page.with_y_and_height(top, 0).columns(used, if used == 3 { 64 } else { 140 });
    let mut rects = sides.each_ref().map(|side| {
        let column = if is_aligned || !side.is_empty() { columns.next() } else { None };
        column.map(|column| stack_items(side, column)).unwrap_or_default()
    });
    let end = |side: &[Rect]| side.last().map_or(top, |rect| rect.bottom());
    let lowest = rects.iter().map(|side| end(side)).max().unwrap_or(top);
    for side in &mut rects {
        let offset = (lowest - end(side)) / 2;
        side.iter_mut().for_each(|rect| rect.y += offset);
    }
    rects
}

/// Returns the connector path between an item and the central object, oriented in the direction of flow,
/// along with a point on that path.
fn connector_path(narrow: bool, center: Rect, item: Rect, is_source: bool) -> (String, Point) {
    let (y, trunk) = (item.y + item.h / 2, center.x + 12);
    if narrow {
        let path = if is_source {
            format!("M{} {y}H{trunk}V{}", item.x, center.y)
        } else {
            format!("M{trunk} {}V{y}H{}", center.bottom(), item.x)
        };
        return (path, (item.x - 18, y));
    }
    let level = center.y + center.h / 2;
    let ((x1, y1), (x2, y2)) = if is_source {
        ((item.right(), y), (center.x, level))
    } else {
        ((center.right(), level), (item.x, y))
    };
    let bend = (x1 + x2) / 2;
    (format!("M{x1} {y1}C{bend} {y1} {bend} {y2} {x2} {y2}"), (bend, (y1 + y2) / 2))
}

fn draw_card(canvas: &mut SvgCanvas, card: &ObjectCard, rect: Rect) {
    let tone = if card.state == ElementState::Well {
        StatusColor::Plain
    } else {
        StatusColor::from_state(card.state)
    };
    let (x, max) = (rect.x + 8, rect.w - 16);
    canvas.open_group(tone, None);
    canvas.draw_rect(if tone == StatusColor::Plain { "card" } else { "box" }, rect);
    canvas.draw_text("s", (x, rect.y + 19), max - 16, &card.kind);
    canvas.draw_status_icon(tone, (rect.right() - 13, rect.y + 14));
    let mut y = rect.y + 20 + LINE_HEIGHT;
    for line in &card.lines {
        y = canvas.draw_wrapped_text("", (x, y), max, line);
    }
    canvas.draw_wrapped_text(
        if card.state >= ElementState::Degraded { "s c" } else { "q" },
        (x, y),
        max,
        &card.footer,
    );
    canvas.close_group();
}
