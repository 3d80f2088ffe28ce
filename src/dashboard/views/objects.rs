//! The objects view (Nesne): kinds with counts, a kind's objects as kubectl lists them, and object
//! details.

use std::str::FromStr as _;

use crate::api::Kind;
use crate::api::Node;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::Resource as _;
use crate::api::rbac;
use crate::api::well_known_constants;
use crate::dashboard::page_model::{Block, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::view_context::Scene;
use crate::kernel::OrderedSet;
use crate::narration::number_format;
use crate::observe::{Alike, is_of_system};
use crate::texts::Key as _;
use crate::texts::dashboard::views::headlines::Folded;
use crate::texts::dashboard::views::objects as words;
use crate::texts::dashboard::views::objects::ObjectWords;
use crate::texts::fold;

use super::View;
use super::object_table;
use super::shared_helpers::{States, all_states, column, node_state, numbers, row};
use super::system_objects::{self, Fold, UNFOLDED};

/// The most rows of a list; who looks for one object among thousands filters.
pub(super) const ROWS_MAX: usize = 500;

/// So many rows are made for a filter to read; of more objects it gets the likely ones.
const READ_MAX: usize = 6_000;
/// So many are likely.
const LIKELY_MAX: usize = 200;

pub(super) const VIEW: View = View::new("objects", Some('2'), (words::NAME, words::HINT), page)
    .opening(inside)
    .headed(super::headline::of_objects);

/// The objects of one kind.
fn inside(scene: &Scene<'_>, target: &Target) -> Option<Page> {
    let Target::Named(name) = target else { return None };
    let name = name.strip_prefix("kind/")?;
    let unfolded = name.strip_suffix(UNFOLDED);
    let kind = Kind::from_str(unfolded.unwrap_or(name)).ok()?;
    // A filter searches everything, and a long list ends before the system's objects.
    let folds = scene.filter.is_empty() && scene.seen.model.count(kind) <= ROWS_MAX;
    let mut page = list(scene, kind);
    if folds {
        fold_system(scene, (kind, unfolded.is_some()), &mut page);
    }
    Some(page)
}

/// Replaces the rows of the system's objects with one; unfolded, the first of them is selected.
fn fold_system(scene: &Scene<'_>, (kind, is_unfolded): (Kind, bool), page: &mut Page) {
    let Some(Block::Table(table)) = page.blocks.first_mut() else { return };
    let fold = Fold::new(scene);
    let hides = |row: &Row| fold.hides_target(row.target.as_ref());
    let count = table.rows.iter().filter(|row| hides(row)).count();
    if is_unfolded {
        table.rows.iter_mut().filter(|row| hides(row)).take(1).for_each(|row| row.now = true);
    } else if count > 1 && (count < table.rows.len() || kind == Kind::Pod) {
        table.rows.retain(|row| !hides(row));
        Folded::OnlySystem.text(scene.lang).clone_into(&mut table.empty);
        let key = if kind == Kind::Pod { Folded::Pods } else { Folded::Objects };
        let text = key.fill(scene.lang, &[("count", count.to_string())]);
        page.blocks.push(system_objects::folded_row(&format!("kind/{kind}"), text));
    }
}

/// All kinds that have objects.
fn page(scene: &Scene<'_>) -> Page {
    let word = |key: ObjectWords| key.text(scene.lang);
    let columns = vec![
        column(word(ObjectWords::Kind), Tier::Small, 14, 0),
        numbers(word(ObjectWords::Count), Tier::Small, 5),
        column(word(ObjectWords::Summary), Tier::Small, 20, 1),
    ];
    let model = &scene.seen.model;
    let there = Kind::ALL.into_iter().map(|kind| (kind, model.count(kind)));
    let rows = there
        .filter(|(kind, count)| *count > 0 && scene.filter.lets_through(kind.name()))
        .map(|(kind, count)| {
            let target = Target::Named(format!("kind/{kind}"));
            let count = number_format::count(scene.lang, count as u64);
            let name = Text::new(Role::Strong, kind.name());
            row(target, vec![name, Text::plain(count), states(scene, kind)])
        });
    let rows = rows.collect();
    let empty = word(ObjectWords::NoObjects).to_owned();
    let table = Block::Table(Table { columns, rows, empty });
    Page { title: Text::default(), blocks: vec![table] }
}

/// How the objects of a kind stand, by states.
fn states(scene: &Scene<'_>, kind: Kind) -> Text {
    let model = &scene.seen.model;
    let mut states = States::new();
    if kind == Kind::Pod {
        states = all_states(model);
    }
    if kind == Kind::Node {
        for node in model.of::<Node>() {
            *states.entry(node_state(node)).or_default() += 1;
        }
    }
    states.into_iter().fold(Text::default(), |text, ((role, word), count)| {
        let gap = if text.0.is_empty() { "" } else { "  " };
        let state = Text::state(role, format!("{count} {word}"), scene.ascii).letters();
        text.and(Role::Plain, gap).and(role, state)
    })
}

/// The objects of one kind.
fn list(scene: &Scene<'_>, kind: Kind) -> Page {
    let model = &scene.seen.model;
    // The cluster's own pods and roles stand last: people look for theirs.
    let has_roles = kind.group() == Kind::Role.group();
    let is_usual = |object: &&Object| has_roles && rbac::is_default_object(kind, &object.key());
    let of_system =
        |object: &&Object| Pod::of(object).is_some_and(|pod| is_of_system(pod)) || is_usual(object);
    let own = model.all(kind).filter(|object| !of_system(object));
    let system = well_known_constants::NS_KUBE_SYSTEM;
    let pods = (kind == Kind::Pod).then(|| model.in_namespace(kind, &system));
    let roles = has_roles.then(|| model.all(kind).filter(is_usual));
    let rows = own.chain(pods.into_iter().flatten()).chain(roles.into_iter().flatten());
    let rows = rows.map(|object| object_table::row_of(scene, object));
    let sifts = !scene.filter.is_empty() && model.count(kind) > READ_MAX;
    let (rows, all) = if scene.filter.is_empty() {
        (rows.take(ROWS_MAX).collect(), model.count(kind))
    } else if sifts {
        let likely = likely(scene, kind).into_iter().filter_map(|key| model.get(kind, key));
        filtered(scene, likely.map(|object| object_table::row_of(scene, object)))
    } else {
        filtered(scene, rows)
    };
    let empty = ObjectWords::Empty.text(scene.lang).to_owned();
    let count = if sifts { format!(" ({all}+)") } else { format!(" ({all})") };
    let title = Text::new(Role::Strong, kind.name()).and(Role::Faint, count);
    let table = Table { columns: object_table::columns(scene, kind), rows, empty };
    let mut blocks = vec![Block::Table(table)];
    if sifts {
        let args = [("count", number_format::count(scene.lang, LIKELY_MAX as u64))];
        let how = Text::new(Role::Faint, ObjectWords::Sifted.fill(scene.lang, &args));
        blocks.insert(0, Block::Prose(vec![how]));
    } else if all > ROWS_MAX {
        let args = [("count", number_format::count(scene.lang, (all - ROWS_MAX) as u64))];
        let more = Text::new(Role::Faint, ObjectWords::More.fill(scene.lang, &args));
        blocks.push(Block::Prose(vec![more]));
    }
    Page { title, blocks }
}

/// Of very many objects, the first that have the filter's first word in their name; pods also in
/// their node or state. No object is touched for that.
fn likely<'s>(scene: &Scene<'s>, kind: Kind) -> OrderedSet<&'s ObjectKey> {
    let model = &scene.seen.model;
    let mut words = scene.filter.text.split_whitespace();
    let word = fold(words.find(|word| !word.starts_with('!')).unwrap_or_default());
    let parts = word.split_once('/');
    // Keys stand by namespace, which is read once.
    let mut last: (&str, bool) = ("", word.is_empty());
    let is_named = |key: &&'s ObjectKey| {
        if let Some((space, name)) = parts {
            return key.namespace.ends_with(space) && key.name.starts_with(name);
        }
        if !std::ptr::eq(last.0, key.namespace.as_str()) {
            last = (key.namespace.as_str(), key.namespace.contains(&word));
        }
        last.1 || has(&key.name, &word)
    };
    let stands_so = |alike: &Alike| alike.state.word.to_ascii_lowercase().contains(&word);
    let nodes = model.tally().nodes().filter(|_| kind == Kind::Pod);
    let nodes = nodes.filter(|(node, all)| node.contains(&word) || all.iter().any(stands_so));
    let placed = nodes.flat_map(|(node, _)| model.tally().keys_on(node));
    model.keys(kind).filter(is_named).chain(placed).take(LIKELY_MAX).collect()
}

/// Whether a word stands in a name; for so few letters sooner than `str::contains` is set up.
fn has(name: &str, word: &str) -> bool {
    let Some((first, rest)) = word.as_bytes().split_first() else { return true };
    let mut places = name.as_bytes().windows(word.len());
    places.any(|place| place[0] == *first && place[1..].iter().eq(rest))
}

/// The first rows that the filter lets through, and how many there are.
fn filtered(scene: &Scene<'_>, rows: impl Iterator<Item = Row>) -> (Vec<Row>, usize) {
    let (mut kept, mut all) = (Vec::new(), 0);
    for row in rows {
        let letters: Vec<String> = row.cells.iter().map(Text::letters).collect();
        if scene.filter.lets_through(&letters.join(" ")) {
            all += 1;
            kept.extend((all <= ROWS_MAX).then_some(row));
        }
    }
    (kept, all)
}
