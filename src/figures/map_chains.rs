//! The map's layers for Services, configuration and volumes: each object between what leads to it and
//! what it leads to, and the nodes below.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    Card, Chain, Chains, ClusterPicture, ElementState, LayerKind, ProcessView, Tile, WireState,
};
use crate::dashboard::view_context::ViewContext;
use crate::texts::Key as _;
use crate::texts::dashboard::views::map_layers::LayerLabel;
use crate::texts::figures::FigureLabel as W;

use super::canvas::{Canvas, Point, Rect, Tone, int};
use super::text_fit::{LINE, wrapped};
use super::{fault_controls, machines, parts};

/// The most chains, and the most tiles on each side of one.
const CHAINS_MAX: usize = 3;
const TILES_MAX: usize = 7;

#[derive(Clone, Copy)]
enum Item<'c> {
    Tile(&'c Tile),
    Card(&'c Card),
    /// What should be there and is not.
    Absent(&'c Card),
}

impl Item<'_> {
    fn height(self, w: i32) -> i32 {
        match self {
            Item::Tile(tile) => parts::tile_height(&tile.note, w),
            Item::Card(card) | Item::Absent(card) => {
                let lines = card.lines.iter().chain([&card.footer]);
                30 + LINE * int(lines.map(|line| wrapped(line, w - 16).len()).sum::<usize>())
            }
        }
    }

    /// How it is joined to the chain's object.
    fn link(self) -> (WireState, Tone) {
        match self {
            Item::Tile(tile) => (tile.link, Tone::of(tile.state)),
            Item::Card(_) => (WireState::Open, Tone::Well),
            Item::Absent(_) => (WireState::Missing, Tone::Lost),
        }
    }
}

/// Gives where the picture ends.
pub(super) fn draw(
    canvas: &mut Canvas,
    scene: &ViewContext<'_>,
    (cluster, chains): (&ClusterPicture, &Chains),
    processes: &[ProcessView],
) -> i32 {
    let mut y = canvas.page.y;
    for own in chains.all.iter().take(CHAINS_MAX) {
        y = chain(canvas, scene, (own, chains.subject), y) + 18;
    }
    let top = canvas.reserve(y);
    let stale = LayerLabel::RulesStale.text(canvas.lang);
    let is_services = chains.subject == LayerKind::Services;
    let columns = machines::columns(canvas, cluster, canvas.page.row(top, 92));
    for (node, place) in cluster.nodes().zip(columns) {
        let rules = chains.nodes.iter().find(|own| own.name == node.name.as_str());
        let note = match rules.filter(|own| own.state >= ElementState::Degraded) {
            // The box of kube-proxy is in the picture, so the note names what is stale.
            Some(rules) if !machines::is_down(node) && rules.note == stale => {
                W::StaleRules.text(canvas.lang).to_owned()
            }
            Some(rules) if !machines::is_down(node) => rules.note.clone(),
            Some(_) | None if machines::is_down(node) => machines::trouble(canvas, node),
            Some(_) | None => String::new(),
        };
        machines::machine(canvas, node, place, &note);
        // The process that keeps this layer up to date on the node.
        let is_it = |own: &&ProcessView| {
            let is_proxy = matches!(own.role, ActorRole::Proxy(_));
            let is_kubelet = matches!(own.role, ActorRole::Kubelet(_));
            own.machine == node.name && if is_services { is_proxy } else { is_kubelet }
        };
        if let Some(process) = processes.iter().find(is_it).filter(|_| !machines::is_down(node)) {
            parts::process(canvas, place.inset(5).row(top + 29, 38), process, "");
        }
        machines::strike(canvas, node, place.row(top + 26, 42));
    }
    top + 92
}

/// Gives where the chain ends.
fn chain(
    canvas: &mut Canvas,
    scene: &ViewContext<'_>,
    (chain, topic): (&Chain, LayerKind),
    top: i32,
) -> i32 {
    let before: Vec<Item<'_>> = chain.sources.iter().take(TILES_MAX).map(Item::Tile).collect();
    let after = chain.sinks.iter().take(TILES_MAX).map(Item::Tile);
    let after = after.chain(chain.disk.iter().map(Item::Card));
    let after: Vec<Item<'_>> = after.chain(chain.absent.iter().map(Item::Absent)).collect();
    let sides = [before, vec![Item::Card(&chain.card)], after];
    let places =
        if canvas.narrow { stacked(canvas, &sides, top) } else { abreast(canvas, &sides, top) };
    let Some(hub) = places[1].first().copied() else { return top };
    for side in [0, 2] {
        for (item, place) in sides[side].iter().zip(&places[side]) {
            let (way, mark) = way(canvas.narrow, hub, *place, side == 0);
            let (link, tone) = item.link();
            let flows = link == WireState::Open && topic == LayerKind::Services;
            canvas.open(
                if link == WireState::Open || tone != Tone::Well { tone } else { Tone::Off },
                None,
            );
            canvas.path(if link == WireState::Open { "wire" } else { "gap" }, &way);
            if flows {
                canvas.path("flow", &way);
            }
            if link != WireState::Open && tone == Tone::Lost {
                canvas.circle("box", mark, 9);
                canvas.cross("pen", mark, 4);
            }
            canvas.close();
        }
    }
    for (item, place) in sides.iter().flatten().zip(places.iter().flatten()) {
        match item {
            Item::Tile(tile) => {
                let offered =
                    tile.target.as_ref().and_then(|own| fault_controls::pod(canvas, scene, own));
                canvas.open(Tone::of(tile.state), offered);
                parts::tile(canvas, *place, Tone::of(tile.state), [&tile.name, &tile.note]);
                canvas.close();
            }
            Item::Card(own) | Item::Absent(own) => card(canvas, own, *place),
        }
    }
    places.iter().flatten().map(|own| own.bottom()).max().unwrap_or(top)
}

/// The places of items one below the other.
fn stack(items: &[Item<'_>], area: Rect) -> Vec<Rect> {
    let mut y = area.y;
    let place = |item: &Item<'_>| {
        let own = area.row(y, item.height(area.w));
        y = own.bottom() + 6;
        own
    };
    items.iter().map(place).collect()
}

/// The narrow layout: from top to bottom, joined by a trunk on the left.
fn stacked(canvas: &Canvas, sides: &[Vec<Item<'_>>; 3], top: i32) -> [Vec<Rect>; 3] {
    let (page, mut y) = (canvas.page, top);
    [0, 1, 2].map(|side| {
        let indent = if side == 1 { 0 } else { 56 };
        let places = stack(&sides[side], Rect::new(page.x + indent, y, page.w - indent, 0));
        y = places.last().map_or(y, |own| own.bottom() + 12);
        places
    })
}

/// The wide layout: from left to right, each side centred on the others.
fn abreast(canvas: &Canvas, sides: &[Vec<Item<'_>>; 3], top: i32) -> [Vec<Rect>; 3] {
    let used = sides.iter().filter(|own| !own.is_empty()).count();
    let mut columns = canvas.page.row(top, 0).columns(used, if used == 3 { 64 } else { 140 });
    let mut places = sides.each_ref().map(|side| {
        let column = side.first().and_then(|_| columns.next());
        column.map(|column| stack(side, column)).unwrap_or_default()
    });
    let end = |side: &[Rect]| side.last().map_or(top, |own| own.bottom());
    let lowest = places.iter().map(|side| end(side)).max().unwrap_or(top);
    for side in &mut places {
        let by = (lowest - end(side)) / 2;
        side.iter_mut().for_each(|own| own.y += by);
    }
    places
}

/// The path between an item and the chain's object, in the direction of the flow, and a point on it.
fn way(narrow: bool, hub: Rect, item: Rect, is_source: bool) -> (String, Point) {
    let (y, trunk) = (item.y + item.h / 2, hub.x + 18);
    if narrow {
        let way = if is_source {
            format!("M{} {y}H{trunk}V{}", item.x, hub.y)
        } else {
            format!("M{trunk} {}V{y}H{}", hub.bottom(), item.x)
        };
        return (way, (item.x - 18, y));
    }
    let level = hub.y + hub.h / 2;
    let ((x1, y1), (x2, y2)) = if is_source {
        ((item.right(), y), (hub.x, level))
    } else {
        ((hub.right(), level), (item.x, y))
    };
    let bend = (x1 + x2) / 2;
    (format!("M{x1} {y1}C{bend} {y1} {bend} {y2} {x2} {y2}"), (bend, (y1 + y2) / 2))
}

fn card(canvas: &mut Canvas, card: &Card, place: Rect) {
    let tone = if card.state == ElementState::Well { Tone::Plain } else { Tone::of(card.state) };
    let (x, most) = (place.x + 8, place.w - 16);
    canvas.open(tone, None);
    canvas.rect(if tone == Tone::Plain { "card" } else { "box" }, place);
    canvas.text("s", (x, place.y + 19), most - 16, &card.kind);
    canvas.sign(tone, (place.right() - 13, place.y + 14));
    let mut y = place.y + 20 + LINE;
    for line in &card.lines {
        y = canvas.lines("", (x, y), most, line);
    }
    canvas.lines(
        if card.state >= ElementState::Degraded { "s c" } else { "q" },
        (x, y),
        most,
        &card.footer,
    );
    canvas.close();
}
