//! The detail page of an object: state, labels, owner, conditions, dependents, Events and YAML.

use crate::api::ConditionStatus;
use crate::api::Event;
use crate::api::EventType;
use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Time;
use crate::dashboard::page_model::{Block, Page, Role, Table, Target, Text, Tier};
use crate::dashboard::view_context::Scene;
use crate::kernel::SimTime;
use crate::narration::fact_sentence;
use crate::narration::number_format;
use crate::narration::object_state;
use crate::texts::Key as _;
use crate::texts::dashboard::views::objects::ObjectWords as W;

use super::object_table;
use super::objects::ROWS_MAX;
use super::shared_helpers::{age, column, pod_state, row};

/// The page of one object.
pub(super) fn page(scene: &Scene<'_>, kind: Kind, key: &ObjectKey) -> Page {
    let title = Text::new(Role::Strong, fact_sentence::object(kind, key));
    let mut blocks = Vec::new();
    match scene.seen.model.get(kind, key) {
        Some(object) => {
            blocks.push(Block::Pairs(pairs(scene, object)));
            blocks.extend(owner(scene, object));
            blocks.extend(owned(scene, kind, object));
            blocks.extend(conditions(scene, object));
            blocks.extend(events(scene, kind, key));
            blocks.extend(raw(scene, object));
        }
        None => {
            let text = Text::state(Role::Unknown, W::Gone.text(scene.lang), scene.ascii);
            blocks.push(Block::Prose(vec![text]));
            blocks.extend(events(scene, kind, key));
        }
    }
    Page { title, blocks }
}

/// One object as YAML, and nothing else: it has the whole room.
pub(super) fn raw_page(scene: &Scene<'_>, kind: Kind, key: &ObjectKey) -> Page {
    let Some(object) = scene.seen.model.get(kind, key) else { return page(scene, kind, key) };
    let title = Text::new(Role::Strong, fact_sentence::object(kind, key));
    let title = title.and(Role::Faint, format!("  {}", W::Raw.text(scene.lang)));
    let raw = raw(scene, object).into_iter().filter(|block| matches!(block, Block::Prose(_)));
    Page { title, blocks: raw.collect() }
}

fn pairs(scene: &Scene<'_>, object: &Object) -> Vec<(String, Text)> {
    let (lang, meta) = (scene.lang, object.meta());
    let mut pairs = Vec::new();
    if let Object::Pod(pod) = object {
        let (role, word) = pod_state(pod, &scene.seen.model);
        let label = W::Status.text(lang).to_owned();
        pairs.push((label, Text::state(role, word, scene.ascii)));
    }
    let rows = object_state::rows(object, &scene.seen.model, lang);
    pairs.extend(rows.into_iter().map(|(label, value)| (label.to_owned(), Text::plain(value))));
    let mut put =
        |key: W, value: String| pairs.push((key.text(lang).to_owned(), Text::plain(value)));
    if !meta.labels.is_empty() {
        let labels: Vec<String> =
            meta.labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
        put(W::Labels, labels.join(", "));
    }
    put(W::OwnAge, age(meta.creation_timestamp.map(|Time(at)| at), scene));
    put(W::Uid, meta.uid.to_string());
    if let Some((at, revision)) = scene.seen.model.changed(object.kind(), &meta.key()) {
        put(W::Revision, revision.to_string());
        put(W::LastChange, number_format::moment(lang, at));
    }
    pairs
}

/// The controlling owner, to open.
fn owner(scene: &Scene<'_>, object: &Object) -> Option<Block> {
    let meta = object.meta();
    let owner = meta.controller()?;
    let key = ObjectKey::new(meta.namespace.clone(), owner.name.clone());
    let name = Text::plain(fact_sentence::object(owner.kind, &key));
    let columns = vec![column(W::Owner.text(scene.lang), Tier::Small, 20, 1)];
    let rows = vec![row(Target::Object(owner.kind, key), vec![name])];
    Some(Block::Table(Table { columns, rows, empty: String::new() }))
}

/// The objects that this one controls (a node: its pods), to open.
fn owned(scene: &Scene<'_>, kind: Kind, object: &Object) -> Vec<Block> {
    let model = &scene.seen.model;
    let below = if kind == Kind::Deployment {
        Kind::ReplicaSet
    } else if kind == Kind::Service {
        Kind::EndpointSlice
    } else if kind == Kind::Node || object.template().is_some() {
        Kind::Pod
    } else {
        return Vec::new();
    };
    let uid = object.meta().uid;
    let is_mine = |other: &&Object| {
        kind == Kind::Node || other.meta().controller().is_some_and(|owner| owner.uid == uid)
    };
    let near: Vec<&Object> = if below == Kind::Pod {
        let pods = model.pods_of(kind, &object.key());
        pods.iter().filter_map(|pod| model.get(below, &pod.metadata.key())).collect()
    } else {
        model.in_namespace(below, &object.meta().namespace).collect()
    };
    let rows = near.into_iter().filter(is_mine).take(ROWS_MAX);
    let rows: Vec<_> = rows.map(|other| object_table::row_of(scene, other)).collect();
    if rows.is_empty() {
        return Vec::new();
    }
    let title = format!("{}: {}", W::Owned.text(scene.lang), below.name());
    let columns = object_table::columns(scene, below);
    let table = Table { columns, rows, empty: String::new() };
    vec![Block::Heading(Text::new(Role::Title, title)), Block::Table(table)]
}

fn conditions(scene: &Scene<'_>, object: &Object) -> Vec<Block> {
    let all = object.conditions().map_or(&[][..], |known| &known.0);
    if all.is_empty() {
        return Vec::new();
    }
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Condition), Tier::Small, 16, 0),
        column(word(W::Status), Tier::Small, 7, 0),
        column(word(W::Since), Tier::Normal, 6, 0),
        column(word(W::Reason), Tier::Small, 12, 1),
        column(word(W::Message), Tier::Wide, 12, 2),
    ];
    let rows = all.iter().map(|it| {
        let role = match it.status {
            ConditionStatus::True => Role::Plain,
            ConditionStatus::False => Role::Warning,
            ConditionStatus::Unknown => Role::Unknown,
        };
        let cells = vec![
            Text::plain(it.kind.as_str()),
            Text::new(role, format!("{:?}", it.status)),
            Text::plain(age(it.last_transition_time.map(|Time(at)| at), scene)),
            Text::plain(it.reason.as_str()),
            Text::plain(it.message.as_str()),
        ];
        crate::dashboard::page_model::Row { target: None, cells, now: false }
    });
    let table = Table { columns, rows: rows.collect(), empty: String::new() };
    vec![Block::Heading(Text::new(Role::Title, word(W::Conditions))), Block::Table(table)]
}

/// The Events about an object, the newest last.
fn about<'s>(scene: &Scene<'s>, kind: Kind, key: &ObjectKey) -> Vec<&'s Event> {
    let about =
        scene.seen.model.of::<Event>().filter(|event| {
            event.involved_object.kind == kind && event.involved_object.key() == *key
        });
    let mut about: Vec<&Event> = about.collect();
    about.sort_by_key(|event| event.last_timestamp);
    about
}

/// The last Events about an object in a line each, for beside a list.
pub(super) fn last_events(scene: &Scene<'_>, kind: Kind, key: &ObjectKey) -> Vec<Block> {
    const LAST: usize = 5;
    let about = about(scene, kind, key);
    let lines: Vec<Text> =
        about.iter().rev().take(LAST).map(|event| event_line(scene, event, "")).collect();
    if lines.is_empty() {
        return Vec::new();
    }
    let title = Text::new(Role::Title, W::Events.text(scene.lang));
    vec![Block::Heading(title), Block::Prose(lines)]
}

/// An Event in a line; `whom` stands before what it says.
fn event_line(scene: &Scene<'_>, event: &Event, whom: &str) -> Text {
    let role = if event.kind == EventType::Warning { Role::Warning } else { Role::Strong };
    let age = age(seen_at(event), scene);
    let text = format!("{}{whom}: {}", if whom.is_empty() { "" } else { " " }, event.message);
    Text::new(Role::Faint, W::Ago.fill(scene.lang, &[("age", age.as_str())]))
        .and(Role::Plain, " ")
        .and(role, event.reason.as_str())
        .and(Role::Plain, text)
}

/// When an Event was last seen.
fn seen_at(event: &Event) -> Option<SimTime> {
    event.last_timestamp.or(event.metadata.creation_timestamp).map(|Time(at)| at)
}

/// The last Events of the whole cluster, the newest first; of a reason that many objects share, one
/// speaks for all.
pub(super) fn recent_events(scene: &Scene<'_>, most: usize) -> Vec<Text> {
    let mut all: Vec<&Event> = scene.seen.model.of::<Event>().collect();
    all.sort_by_key(|event| std::cmp::Reverse(seen_at(event)));
    let mut alike: Vec<(&Event, usize)> = Vec::new();
    for event in all {
        let same = |(known, _): &&mut (&Event, usize)| {
            known.reason == event.reason && known.involved_object.kind == event.involved_object.kind
        };
        match alike.iter_mut().find(same) {
            Some((_, count)) => *count += 1,
            None => alike.push((event, 1)),
        }
    }
    let line = |(event, count): &(&Event, usize)| {
        let about = &event.involved_object;
        let text = event_line(scene, event, &fact_sentence::object(about.kind, &about.key()));
        if *count == 1 {
            return text;
        }
        let args = [("count", (count - 1).to_string())];
        text.and(Role::Faint, format!(" ({})", W::Others.fill(scene.lang, &args)))
    };
    alike.iter().take(most).map(line).collect()
}

fn events(scene: &Scene<'_>, kind: Kind, key: &ObjectKey) -> Vec<Block> {
    let about = about(scene, kind, key);
    let rows: Vec<_> = about
        .into_iter()
        .map(|event| object_table::row_of(scene, &Object::Event(event.clone().into())))
        .collect();
    if kind == Kind::Event {
        return Vec::new();
    }
    let empty = W::NoEvents.text(scene.lang).to_owned();
    let table = Table { columns: object_table::columns(scene, Kind::Event), rows, empty };
    vec![Block::Heading(Text::new(Role::Title, W::Events.text(scene.lang))), Block::Table(table)]
}

/// The object as YAML, a paragraph a line.
fn raw(scene: &Scene<'_>, object: &Object) -> Vec<Block> {
    let yaml = prova_protocol::yaml::to_string(&object.to_json());
    let lines = yaml.lines().map(|line| Text::new(Role::Plain, line)).collect();
    vec![Block::Heading(Text::new(Role::Title, W::Raw.text(scene.lang))), Block::Prose(lines)]
}
