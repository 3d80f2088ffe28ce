//! The detail page of an object: state, labels, owner, conditions, dependents, Events and YAML.

use crate::api::well_known_constants::READY;
use crate::api::{ConditionStatus, Event, EventType, Kind, Node, Object, ObjectKey, Time};
use crate::dashboard::page_model::{Block, Page, Role, SizeTier, Table, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{SimTime, StableSort as _};
use crate::narration::explanation::diagnose_object;
use crate::narration::{fact_sentence, number_format, object_state};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::objects::ObjectViewText;

use crate::views::card::sentence;
use crate::views::object_table;
use crate::views::objects::ROWS_MAX;
use crate::views::shared_helpers::{format_age, linked_row, node_state, pod_state, text_column};

pub(crate) fn build_page(cx: &ViewContext<'_>, kind: Kind, key: &ObjectKey) -> Page {
    let title = Text::new(Role::Strong, fact_sentence::object_name(kind, key));
    let mut blocks = Vec::new();
    match cx.seen.model.get(kind, key) {
        Some(object @ Object::Node(node)) => {
            blocks.push(Block::Prose(node_summary(cx, node)));
            blocks.extend(dependent_blocks(cx, kind, object));
            blocks.extend(condition_blocks(cx, object));
            let heading = Text::new(Role::Title, ObjectViewText::Details.text(cx.lang));
            blocks.extend([Block::Heading(heading), Block::Pairs(summary_fields(cx, object))]);
            blocks.extend(event_blocks(cx, kind, key));
            blocks.extend(yaml_blocks(cx, object));
        }
        Some(object) => {
            blocks.push(Block::Pairs(summary_fields(cx, object)));
            blocks.extend(owner_block(cx, object));
            blocks.extend(dependent_blocks(cx, kind, object));
            blocks.extend(condition_blocks(cx, object));
            blocks.extend(event_blocks(cx, kind, key));
            blocks.extend(yaml_blocks(cx, object));
        }
        None => {
            let text = Text::state(Role::Unknown, ObjectViewText::Gone.text(cx.lang), cx.ascii);
            blocks.push(Block::Prose(vec![text]));
            blocks.extend(event_blocks(cx, kind, key));
        }
    }
    Page { title, blocks }
}

/// A page that shows only the object's YAML.
pub(crate) fn yaml_page(cx: &ViewContext<'_>, kind: Kind, key: &ObjectKey) -> Page {
    let Some(object) = cx.seen.model.get(kind, key) else { return build_page(cx, kind, key) };
    let title = Text::new(Role::Strong, fact_sentence::object_name(kind, key));
    let title = title.and(Role::Faint, format!("  {}", ObjectViewText::Raw.text(cx.lang)));
    let raw = yaml_blocks(cx, object).into_iter().filter(|block| matches!(block, Block::Prose(_)));
    Page { title, blocks: raw.collect() }
}

/// What Kubernetes reports about a node, and what is really wrong with it.
fn node_summary(cx: &ViewContext<'_>, node: &Node) -> Vec<Text> {
    let (key, (role, state)) = (node.metadata.key(), node_state(node));
    let changed = node.status.conditions.get(&READY).and_then(|ready| ready.last_transition_time);
    let since = changed.or(node.metadata.creation_timestamp).map(|Time(at)| at);
    let args = [
        ("node", key.name.to_string()),
        ("state", state.to_owned()),
        ("age", format_age(since, cx)),
        ("count", cx.seen.model.pods_of(Kind::Node, &key).len().to_string()),
    ];
    let summary = sentence(cx, role, &ObjectViewText::NodeSummary.fill(cx.lang, &args));
    let finding =
        diagnose_object(cx.run, (Kind::Node, &key), cx.lang).filter(|_| !cx.hides_answers);
    let reason = finding.map(|finding| {
        // For a node that is not Ready, the finding itself would repeat the summary.
        let reason = finding.main_reason().filter(|_| role != Role::Good);
        sentence(cx, Role::Plain, &reason.unwrap_or(finding.text))
    });
    std::iter::once(summary).chain(reason).collect()
}

fn summary_fields(cx: &ViewContext<'_>, object: &Object) -> Vec<(String, Text)> {
    let (lang, meta) = (cx.lang, object.meta());
    let mut pairs = Vec::new();
    if let Object::Pod(pod) = object {
        let (role, status) = pod_state(pod, &cx.seen.model);
        let label = ObjectViewText::Status.text(lang).to_owned();
        pairs.push((label, Text::state(role, status, cx.ascii)));
    }
    // A node's first row lists its conditions, which have a table above.
    let skipped = usize::from(object.kind() == Kind::Node);
    let rows = object_state::rows(object, &cx.seen.model, lang).into_iter().skip(skipped);
    pairs.extend(rows.map(|(label, value)| (label.to_owned(), Text::plain(value))));
    let mut push = |key: ObjectViewText, value: String| {
        pairs.push((key.text(lang).to_owned(), Text::plain(value)))
    };
    if !meta.labels.is_empty() {
        let labels: Vec<String> =
            meta.labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
        push(ObjectViewText::Labels, labels.join(", "));
    }
    push(ObjectViewText::OwnAge, format_age(meta.creation_timestamp.map(|Time(at)| at), cx));
    push(ObjectViewText::Uid, meta.uid.to_string());
    if let Some((at, revision)) = cx.seen.model.changed(object.kind(), &meta.key()) {
        push(ObjectViewText::Revision, revision.to_string());
        push(ObjectViewText::LastChange, number_format::format_timestamp(lang, at));
    }
    pairs
}

/// A link to the controlling owner.
fn owner_block(cx: &ViewContext<'_>, object: &Object) -> Option<Block> {
    let meta = object.meta();
    let owner = meta.controller()?;
    let key = ObjectKey::new(meta.namespace.clone(), owner.name.clone());
    let name = Text::plain(fact_sentence::object_name(owner.kind, &key));
    let columns = vec![text_column(ObjectViewText::Owner.text(cx.lang), SizeTier::Small, 20, 1)];
    let rows = vec![linked_row(Target::Object(owner.kind, key), vec![name])];
    Some(Block::Table(Table { columns, rows, empty: String::new() }))
}

/// Links to the objects that this object controls or, for a node, to its pods.
fn dependent_blocks(cx: &ViewContext<'_>, kind: Kind, object: &Object) -> Vec<Block> {
    let model = &cx.seen.model;
    let dependent_kind = if kind == Kind::Deployment {
        Kind::ReplicaSet
    } else if kind == Kind::Service {
        Kind::EndpointSlice
    } else if kind == Kind::Node || object.template().is_some() {
        Kind::Pod
    } else {
        return Vec::new();
    };
    let uid = object.meta().uid;
    let is_dependent = |other: &&Object| {
        kind == Kind::Node || other.meta().controller().is_some_and(|owner| owner.uid == uid)
    };
    let candidates: Vec<&Object> = if dependent_kind == Kind::Pod {
        let pods = model.pods_of(kind, &object.key());
        pods.iter().filter_map(|pod| model.get(dependent_kind, &pod.metadata.key())).collect()
    } else {
        model.in_namespace(dependent_kind, &object.meta().namespace).collect()
    };
    let rows = candidates.into_iter().filter(is_dependent).take(ROWS_MAX);
    let rows: Vec<_> = rows.map(|other| object_table::object_row(cx, other)).collect();
    if rows.is_empty() {
        return Vec::new();
    }
    let title = if kind == Kind::Node {
        ObjectViewText::PodsOnNode.text(cx.lang).to_owned()
    } else {
        format!("{}: {}", ObjectViewText::Owned.text(cx.lang), dependent_kind.name())
    };
    let columns = object_table::build_columns(cx, dependent_kind);
    let table = Table { columns, rows, empty: String::new() };
    vec![Block::Heading(Text::new(Role::Title, title)), Block::Table(table)]
}

fn condition_blocks(cx: &ViewContext<'_>, object: &Object) -> Vec<Block> {
    let conditions = object.conditions().map_or(&[][..], |conditions| &conditions.0);
    if conditions.is_empty() {
        return Vec::new();
    }
    let tr = |key: ObjectViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(ObjectViewText::Condition), SizeTier::Small, 16, 0),
        text_column(tr(ObjectViewText::Status), SizeTier::Small, 7, 0),
        text_column(tr(ObjectViewText::Since), SizeTier::Normal, 6, 0),
        text_column(tr(ObjectViewText::Reason), SizeTier::Small, 12, 1),
        text_column(tr(ObjectViewText::Message), SizeTier::Wide, 12, 2),
    ];
    let rows = conditions.iter().map(|condition| {
        let role = match condition.status {
            ConditionStatus::True => Role::Plain,
            ConditionStatus::False => Role::Warning,
            ConditionStatus::Unknown => Role::Unknown,
        };
        let cells = vec![
            Text::plain(condition.kind.as_str()),
            Text::new(role, format!("{:?}", condition.status)),
            Text::plain(format_age(condition.last_transition_time.map(|Time(at)| at), cx)),
            Text::plain(condition.reason.as_str()),
            Text::plain(condition.message.as_str()),
        ];
        crate::dashboard::page_model::PageRow { target: None, cells, now: false }
    });
    let table = Table { columns, rows: rows.collect(), empty: String::new() };
    vec![
        Block::Heading(Text::new(Role::Title, tr(ObjectViewText::Conditions))),
        Block::Table(table),
    ]
}

/// Returns the Events for an object, oldest first.
fn events_for_object<'s>(cx: &ViewContext<'s>, kind: Kind, key: &ObjectKey) -> Vec<&'s Event> {
    let events =
        cx.seen.model.of::<Event>().filter(|event| {
            event.involved_object.kind == kind && event.involved_object.key() == *key
        });
    let mut events: Vec<&Event> = events.collect();
    events.stable_sort_by_key(|event| event.last_timestamp);
    events
}

/// The latest Events about an object, one per line, for the side panel of a list.
pub(crate) fn latest_event_blocks(cx: &ViewContext<'_>, kind: Kind, key: &ObjectKey) -> Vec<Block> {
    const EVENTS_MAX: usize = 5;
    let events = events_for_object(cx, kind, key);
    let lines: Vec<Text> =
        events.iter().rev().take(EVENTS_MAX).map(|event| event_line(cx, event, "")).collect();
    if lines.is_empty() {
        return Vec::new();
    }
    let title = Text::new(Role::Title, ObjectViewText::Events.text(cx.lang));
    vec![Block::Heading(title), Block::Prose(lines)]
}

/// Formats an Event as one line, with `target` before the message.
fn event_line(cx: &ViewContext<'_>, event: &Event, target: &str) -> Text {
    let role = if event.kind == EventType::Warning { Role::Warning } else { Role::Strong };
    let age = format_age(event_last_seen_time(event), cx);
    let text = format!("{}{target}: {}", if target.is_empty() { "" } else { " " }, event.message);
    Text::new(Role::Faint, ObjectViewText::Ago.fill(cx.lang, &[("age", age.as_str())]))
        .and(Role::Plain, " ")
        .and(role, event.reason.as_str())
        .and(Role::Plain, text)
}

fn event_last_seen_time(event: &Event) -> Option<SimTime> {
    event.last_timestamp.or(event.metadata.creation_timestamp).map(|Time(at)| at)
}

/// The cluster's latest Events, newest first. Events with the same reason and object kind are merged.
pub(crate) fn recent_events(cx: &ViewContext<'_>, max: usize) -> Vec<Text> {
    let mut events: Vec<&Event> = cx.seen.model.of::<Event>().collect();
    events.stable_sort_by_key(|event| std::cmp::Reverse(event_last_seen_time(event)));
    let mut groups: Vec<(&Event, usize)> = Vec::new();
    for event in events {
        let is_same_group = |(first, _): &&mut (&Event, usize)| {
            first.reason == event.reason && first.involved_object.kind == event.involved_object.kind
        };
        match groups.iter_mut().find(is_same_group) {
            Some((_, count)) => *count += 1,
            None => groups.push((event, 1)),
        }
    }
    let line = |(event, count): &(&Event, usize)| {
        let involved = &event.involved_object;
        let text =
            event_line(cx, event, &fact_sentence::object_name(involved.kind, &involved.key()));
        if *count == 1 {
            return text;
        }
        let args = [("count", (count - 1).to_string())];
        text.and(Role::Faint, format!(" ({})", ObjectViewText::Others.fill(cx.lang, &args)))
    };
    groups.iter().take(max).map(line).collect()
}

fn event_blocks(cx: &ViewContext<'_>, kind: Kind, key: &ObjectKey) -> Vec<Block> {
    let events = events_for_object(cx, kind, key);
    let rows: Vec<_> = events
        .into_iter()
        .map(|event| object_table::object_row(cx, &Object::Event(event.clone().into())))
        .collect();
    if kind == Kind::Event {
        return Vec::new();
    }
    let empty = ObjectViewText::NoEvents.text(cx.lang).to_owned();
    let table = Table { columns: object_table::build_columns(cx, Kind::Event), rows, empty };
    vec![
        Block::Heading(Text::new(Role::Title, ObjectViewText::Events.text(cx.lang))),
        Block::Table(table),
    ]
}

/// Renders the object as YAML, one paragraph per line.
fn yaml_blocks(cx: &ViewContext<'_>, object: &Object) -> Vec<Block> {
    let json = crate::api::omitted_values::shown_json(object.to_json());
    let yaml = prova_apimachinery::yaml::to_string(&json);
    let lines = yaml.lines().map(|line| Text::new(Role::Plain, line)).collect();
    vec![
        Block::Heading(Text::new(Role::Title, ObjectViewText::Raw.text(cx.lang))),
        Block::Prose(lines),
    ]
}
