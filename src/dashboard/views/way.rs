//! What the views Ağ and İstek show of one client, one name or one call: the whole way of a request, the
//! records of a Service, an object before and after.

use crate::api::ObjectKey;
use crate::dashboard::model::{Block, Page, Role, Row, Table, Text, Tier};
use crate::dashboard::scene::Scene;
use crate::lab::differing_fields;
use crate::tell::way::{self, Section};
use crate::texts::Key as _;
use crate::texts::dashboard::views::request::RequestWords;
use crate::texts::way::WayWords as W;
use crate::wire::note::CallNote;

use super::parts::{column, shown};

/// The last requests of a client, and which pods answered him; none before the first has ended.
pub(super) fn client(scene: &Scene<'_>, name: &str) -> Option<Page> {
    let own = scene.seen.ways.of(name)?;
    let sections = way::sections(own, scene.seen, (scene.lang, scene.ascii));
    let blocks = sections.into_iter().flat_map(blocks).collect();
    Some(Page { title: Text::new(Role::Strong, name), blocks })
}

/// What DNS says of a Service.
pub(super) fn records(scene: &Scene<'_>, service: &ObjectKey) -> Vec<Block> {
    let ttl = scene.run.sim().world().dns_ttl();
    let records = scene.seen.model.records(service);
    let lines = records.iter().map(|own| (own.name.clone(), way::record(own, ttl)));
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
