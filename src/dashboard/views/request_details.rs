//! Detail pages of the network (Ağ) and API requests (İstek) views: a request's path, a Service's
//! DNS records, and an object before and after a call.

use crate::api::{Kind, ObjectKey};
use crate::dashboard::flow_diagram_model::Diagram;
use crate::dashboard::page_model::{Block, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::view_context::Scene;
use crate::lab::differing_fields;
use crate::narration::client_names::client_name;
use crate::narration::request_network_path::{self, Section};
use crate::observe::{FactId, Way, What};
use crate::texts::Key as _;
use crate::texts::dashboard::views::api_requests::RequestWords;
use crate::texts::dashboard::views::flow_diagrams::Path;
use crate::texts::network::WayWords as W;
use crate::wire::Note;
use crate::wire::observer_notes::CallNote;

use super::client_request_diagram;
use super::shared_helpers::{column, headline, shown};
use super::traffic_state::ACTIVE;

/// What the diagram of a client is called, where the client has a line of its own; the name follows.
const TARGET: &str = "way:";
/// So many of the last facts are looked through for a lost request.
const FACTS: usize = 100_000;

/// The way of the request that matters most now: of a client who still asks, a lost one before a served one.
pub(super) fn of_moment(scene: &Scene<'_>) -> Option<Diagram> {
    let clients = scene.seen.metrics.clients.keys().filter_map(|name| scene.seen.ways.of(name));
    let ways = clients.filter_map(|own| client_request_diagram::of_moment(scene, own));
    let is_active = |way: &Way| scene.run.now().since(way.at) <= ACTIVE;
    let way = ways.min_by_key(|way| (!is_active(way), way.end.lost.is_none()))?;
    let target = Some(Target::Named(format!("{TARGET}{}", way.end.client)));
    Some(Diagram { target, ..client_request_diagram::diagram(scene, way) })
}

/// The last requests of a client, and which pods answered him; none before the first has ended.
pub(super) fn client(scene: &Scene<'_>, target: &str) -> Option<Page> {
    let name = target.strip_prefix(TARGET).unwrap_or(target);
    let own = scene.seen.ways.of(name)?;
    let target = Some(Target::Named(target.to_owned()));
    let way = Diagram {
        target,
        ..client_request_diagram::diagram(scene, client_request_diagram::of_moment(scene, own)?)
    };
    let sections = request_network_path::sections(own, scene.seen, (scene.lang, scene.ascii));
    let blocks = std::iter::once(Block::Diagram(way)).chain(sections.into_iter().flat_map(blocks));
    Some(Page {
        title: Text::new(Role::Strong, client_name(scene.lang, name)),
        blocks: blocks.collect(),
    })
}

/// Why a client's last lost request was lost; of one who lost none, how his pod came to be.
pub(super) fn why(scene: &Scene<'_>, target: &str) -> Option<Page> {
    let name = target.strip_prefix(TARGET).unwrap_or(target);
    let counts = scene.seen.metrics.clients.get(name)?;
    let own = scene.seen.ways.of(name);
    let mut blocks = Vec::new();
    if counts.lost() == 0 {
        blocks.push(Block::Prose(vec![headline(
            scene,
            Role::Good,
            Path::NoneLost.text(scene.lang),
        )]));
        let pod = own.and_then(|own| own.served.as_ref()?.end.pod.as_ref());
        if let Some(chain) = pod.and_then(|pod| super::why::behind_object(scene, Kind::Pod, pod)) {
            let heading = Text::new(Role::Title, Path::Answerer.text(scene.lang));
            blocks.extend([Block::Heading(heading), chain]);
        }
    } else {
        let lost = own.and_then(|own| own.lost.as_deref());
        blocks.extend(lost.map(|way| Block::Prose(vec![client_request_diagram::says(scene, way)])));
        let facts = &scene.seen.facts;
        let is_loss = |id: &FactId| {
            let what = facts.get(*id).map(|fact| &fact.what);
            matches!(what, Some(What::Noted(Note::Request(it))) if it.client == name)
        };
        let all = u32::try_from(facts.len()).unwrap_or(u32::MAX);
        let loss = (0..all).rev().take(FACTS).map(FactId).find(is_loss);
        blocks.extend(loss.map(|id| super::why::of_fact(scene, id)));
    }
    (!blocks.is_empty())
        .then(|| Page { title: Text::new(Role::Strong, client_name(scene.lang, name)), blocks })
}

/// What DNS says of a Service.
pub(super) fn records(scene: &Scene<'_>, service: &ObjectKey) -> Vec<Block> {
    let ttl = scene.run.sim().world().dns_ttl();
    let records = scene.seen.model.records(service);
    let lines =
        records.iter().map(|own| (own.name.clone(), request_network_path::record(own, ttl)));
    let title = W::Records.fill(scene.lang, &[("service", shown(service))]);
    if records.is_empty() { Vec::new() } else { blocks((title, lines.collect())).into() }
}

/// The fields that a call has changed.
pub(super) fn change(scene: &Scene<'_>, note: &CallNote) -> Vec<Block> {
    let Some((before, after)) = note.change.as_deref() else { return Vec::new() };
    let word = |key: RequestWords| key.text(scene.lang);
    let heads = match note.verb {
        "create" if note.part.is_empty() => [RequestWords::Sent, RequestWords::Stored],
        _ => [RequestWords::Before, RequestWords::After],
    };
    let heads = [RequestWords::Field].into_iter().chain(heads);
    let columns = heads.map(|head| column(word(head), Tier::Small, 14, 1)).collect();
    let rows = differing_fields(before, after).into_iter().map(|(path, old, new)| Row {
        cells: vec![Text::plain(path), Text::new(Role::Faint, old), Text::plain(new)],
        ..Row::default()
    });
    let table =
        Table { columns, rows: rows.collect(), empty: word(RequestWords::Ticks).to_owned() };
    vec![Block::Heading(Text::new(Role::Title, word(RequestWords::Change))), Block::Table(table)]
}

fn blocks((title, lines): Section) -> [Block; 2] {
    let pairs = lines.into_iter().map(|(label, text)| (label, Text::plain(text))).collect();
    [Block::Heading(Text::new(Role::Title, title)), Block::Pairs(pairs)]
}
