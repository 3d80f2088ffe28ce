//! Formats each recent event as one line: actor, action and target.
//!
//! Invariant: a line, and whether a fact has one, depends only on the facts up to it. So the log only grows.

use crate::api::well_known_constants::READY;
use crate::api::{ConditionStatus, Kind, Node, ObjectKey, Pod, Resource as _, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{ClusterPicture, RecentEvent};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::kernel::Span;
use crate::narration::client_names::client_name;
use crate::narration::explanation::waits_before;
use crate::narration::fact_sentence::format_fact;
use crate::narration::number_format;
use crate::observe::{Fact, FactFields, FactId, FactKind};
use crate::scenario::steps::Action;
use crate::ui_texts::dashboard::views::cluster_picture::{DisruptionText, PictureLogText};
use crate::ui_texts::dashboard::views::map_layers::LayerHeadline;
use crate::ui_texts::{Key as _, Lang};
use crate::wire::observer_notes::RequestNote;
use crate::wire::recorded_command::{CommandVerb, RecordedCommand};
use crate::wire::{FaultKind, Note};

use super::disruptions::describe_disruption;
use super::past_state::{end_of_facts, facts_before, object_at, workload_name};

const ENTRIES_MAX: usize = 3;
const SCANNED_FACTS_MAX: usize = 3_000;
const HIGHLIGHT_DURATION: Span = Span::secs(1);
/// Of lost requests or equal lines that follow each other within this interval, only the first is reported.
const REPEAT_GAP: Span = Span::secs(10);

/// The latest events that changed the map, oldest first.
pub(in crate::dashboard::views) fn recent_entries(cx: &ViewContext<'_>) -> Vec<RecentEvent> {
    latest_event_entries(cx, ENTRIES_MAX)
}

/// Like `recent_entries`, but returns at most `max` entries.
pub(in crate::dashboard::views) fn latest_event_entries(
    cx: &ViewContext<'_>,
    max: usize,
) -> Vec<RecentEvent> {
    find_entries(cx, max).into_iter().map(|(id, entry)| with_wait(cx, id, entry)).collect()
}

/// The latest event without the timeout that triggered it, which a headline has no room for.
pub(in crate::dashboard::views) fn latest_event(cx: &ViewContext<'_>) -> Option<RecentEvent> {
    find_entries(cx, 1).pop().map(|(_, entry)| entry)
}

fn find_entries(cx: &ViewContext<'_>, max: usize) -> Vec<(FactId, RecentEvent)> {
    let (mut entries, mut scanned) = (Vec::new(), 0);
    for (id, fact) in facts_before(cx, end_of_facts(cx)) {
        if entries.len() == max || scanned == SCANNED_FACTS_MAX {
            break;
        }
        // Lost requests are cheap to skip, and a long outage must not empty the log.
        scanned += usize::from(lost_request(fact).is_none());
        if let Some(text) = entry_text(cx, id, fact) {
            let at = number_format::format_timestamp(cx.lang, fact.at);
            entries.push((id, RecentEvent { target: Target::Fact(id), at, text }));
        }
    }
    entries.reverse();
    entries
}

/// The line of a fact, unless it only repeats an earlier one.
fn entry_text(cx: &ViewContext<'_>, id: FactId, fact: &Fact) -> Option<String> {
    let mut earlier = facts_within_gap(cx, id, fact);
    if let Some(request) = lost_request(fact) {
        let is_first = earlier.all(|(_, other)| lost_request(other).is_none());
        return is_first.then(|| describe_loss(cx, id, request));
    }
    let text = describe_event(cx, id, fact)?;
    if started_command(fact).is_some_and(|command| command.typed.is_some()) {
        return Some(text);
    }
    let previous = earlier.find_map(|(id, other)| describe_event(cx, id, other));
    (previous.as_ref() != Some(&text)).then_some(text)
}

/// The facts that a fact may repeat, latest first.
fn facts_within_gap<'s>(
    cx: &ViewContext<'s>,
    id: FactId,
    fact: &Fact,
) -> impl Iterator<Item = (FactId, &'s Fact)> + use<'s> {
    let at = fact.at;
    let earlier = facts_before(cx, id).take(SCANNED_FACTS_MAX);
    earlier.take_while(move |(_, other)| at.since(other.at) <= REPEAT_GAP)
}

fn lost_request(fact: &Fact) -> Option<&RequestNote> {
    let FactKind::Noted(Note::Request(request)) = &fact.what else { return None };
    Some(request)
}

/// Names the client, the Service and the node at which a request was lost.
fn describe_loss(cx: &ViewContext<'_>, id: FactId, request: &RequestNote) -> String {
    let facts = &cx.seen.facts;
    let was_faulty = |node: &Str| {
        facts.causes(id).filter_map(|cause| facts.get(cause)).any(|cause| {
            matches!(&cause.what, FactKind::Noted(Note::Fault { machines, .. }) if machines.contains(node))
        })
    };
    let pod = request.pod.as_ref().and_then(|key| object_at(cx, Kind::Pod, key, id));
    let server = pod.and_then(Pod::of).map(|pod| &pod.spec.node_name);
    // The node through which a request entered the cluster is named only if its fault lost the request.
    let entry = request.asked.and_then(|slot| cx.seen.directory.machine_of(slot));
    let entry = entry.map(|machine| &machine.name).filter(|name| was_faulty(name));
    let node = server.filter(|name| was_faulty(name)).or(entry).or(server);
    let node = node.map(Str::as_str).unwrap_or_default();
    let key = if node.is_empty() { PictureLogText::Lost } else { PictureLogText::LostAt };
    let (client, service) = (client_name(cx.lang, &request.client), display_key(request.told_of()));
    key.fill(cx.lang, &[("client", client), ("name", &service), ("node", node)])
}

/// The line for a fact other than a lost request. Returns `None` if the fact does not change the map.
fn describe_event(cx: &ViewContext<'_>, id: FactId, fact: &Fact) -> Option<String> {
    if lost_request(fact).is_some() || continues_command(cx, id, fact) {
        return None;
    }
    describe_disruption(cx, id, fact).or_else(|| {
        let described = cx.seen.describe(fact);
        described.iter().find_map(|fields| format_event_line(cx, (id, fact), fields))
    })
}

fn started_command(fact: &Fact) -> Option<&RecordedCommand> {
    let FactKind::Noted(Note::Kubectl { command, outcome: None }) = &fact.what else {
        return None;
    };
    Some(command)
}

/// Whether a fact is a further request of the typed command that sent the previous one.
fn continues_command(cx: &ViewContext<'_>, id: FactId, fact: &Fact) -> bool {
    let Some(command) = started_command(fact).filter(|command| command.typed.is_some()) else {
        return false;
    };
    let previous = facts_within_gap(cx, id, fact)
        .find_map(|(_, other)| Some((other.at, started_command(other)?)));
    previous.is_some_and(|(at, previous)| {
        previous.typed == command.typed && command.continues_after(fact.at.since(at))
    })
}

/// Appends the timeout that triggered an event to its text: a node's grace period, a toleration or an
/// election timeout.
fn with_wait(cx: &ViewContext<'_>, id: FactId, mut entry: RecentEvent) -> RecentEvent {
    let fact = cx.seen.facts.get(id).filter(|_| !cx.hides_answers);
    let fields = fact.map(|fact| cx.seen.describe(fact)).unwrap_or_default();
    let is_timeout = fields.iter().any(|fields| {
        [("status", "Unknown"), ("reason", "TaintManagerEviction"), ("role", "leader")]
            .iter()
            .any(|(name, value)| fields.field(name) == Some(value))
    });
    let wait = is_timeout.then(|| waits_before(cx.run, id, cx.lang).into_iter().next()).flatten();
    entry
        .text
        .extend(wait.and_then(|wait| wait.summary(cx.lang)).map(|summary| format!(" ({summary})")));
    entry
}

pub(super) fn last_lost_request(cx: &ViewContext<'_>) -> Option<Target> {
    find_newest_fact(cx, |fact| lost_request(fact).is_some())
}

/// Finds the newest matching fact among the last `SCANNED_FACTS_MAX`.
pub(super) fn find_newest_fact(
    cx: &ViewContext<'_>,
    predicate: impl Fn(&Fact) -> bool,
) -> Option<Target> {
    let mut facts = facts_before(cx, end_of_facts(cx)).take(SCANNED_FACTS_MAX);
    facts.find(|(_, fact)| predicate(fact)).map(|(id, _)| Target::Fact(id))
}

/// Returns the log entries to highlight, newest first, each with the map element that it affects, if any.
/// Lost requests are skipped, because they result from an earlier failure.
pub(super) fn entries_to_highlight(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Vec<(Option<Target>, Target)> {
    let visible = cluster.targets();
    let facts = cluster.log.iter().rev().filter_map(|entry| {
        let Target::Fact(id) = entry.target else { return None };
        Some((cx.seen.facts.get(id)?, entry))
    });
    let recent = facts.take_while(|(fact, _)| cx.run.now().since(fact.at) <= HIGHLIGHT_DURATION);
    let recent = recent.filter(|(fact, _)| !matches!(fact.what, FactKind::Noted(Note::Request(_))));
    let highlights = recent.map(|(fact, entry)| {
        let mut affected = affected_targets(cx, fact).into_iter();
        (affected.find(|target| visible.contains(&target)), entry.target.clone())
    });
    highlights.collect()
}

/// The objects and processes that a fact affects.
fn affected_targets(cx: &ViewContext<'_>, fact: &Fact) -> Vec<Target> {
    match &fact.what {
        FactKind::Noted(Note::Fault { machines, actors, pods, .. }) => {
            let node = |name: &Str| Target::Object(Kind::Node, ObjectKey::new("", name.clone()));
            let pods = pods.iter().map(|key| Target::Object(Kind::Pod, key.clone()));
            let actors = actors.iter().map(|slot| Target::Process(*slot));
            pods.chain(machines.iter().map(node)).chain(actors).collect()
        }
        FactKind::Noted(Note::Raft(_)) => vec![Target::Process(fact.actor)],
        FactKind::Noted(_) | FactKind::Changed(_) => {
            let described = cx.seen.describe(fact).into_iter();
            described
                .filter_map(|fields| fields.object)
                .map(|(kind, key)| Target::Object(kind, key))
                .collect()
        }
    }
}

/// The log line for one aspect of a fact.
fn format_event_line(
    cx: &ViewContext<'_>,
    (id, fact): (FactId, &Fact),
    fields: &FactFields,
) -> Option<String> {
    let lang = cx.lang;
    let field = |name: &str| fields.field(name).unwrap_or_default();
    let object = || fields.object.as_ref();
    let pod = || Pod::of(object_at(cx, Kind::Pod, &object()?.1, id)?);
    let name = || match object()? {
        (Kind::Pod, _) => Some(workload_name(&pod()?.metadata)),
        (_, key) => Some(display_key(key)),
    };
    let fill = |key: PictureLogText, args: &[(&str, String)]| Some(key.fill(lang, args));
    match fields.what {
        "fault" => Some(describe_fault(cx, (id, fact), fields)),
        "hand.set-up" | "hand.first-table" => None,
        manual if manual.starts_with("hand.") => Some(format_fact(fields, lang).1),
        "etcd.restored" => Some(format_fact(fields, lang).1),
        // The previous line shows the command, so keep only the reason at the end of the error.
        "kubectl" if fields.field("error").is_some() => {
            let reason = field("error")
                .split_once(" is forbidden: ")
                .map_or(field("error"), |parts| parts.1);
            let is_eviction = matches!(&fact.what,
                FactKind::Noted(Note::Kubectl { command, .. }) if command.verb == CommandVerb::Evict);
            let key = if is_eviction {
                DisruptionText::EvictionRefused.pair()
            } else {
                PictureLogText::Failed.pair()
            };
            Some(key.fill(lang, &[("why", reason)]))
        }
        "kubectl" if fields.field("answer").is_none() => Some(format_fact(fields, lang).1),
        "raft.role" if matches!(field("role"), "leader" | "candidate") => {
            let key = if field("role") == "leader" {
                PictureLogText::Elected
            } else {
                PictureLogText::Stands
            };
            fill(key, &[("name", field("member").to_owned()), ("term", field("term").to_owned())])
        }
        "node.ready" => {
            let key = match field("status") {
                "True" => PictureLogText::NodeReady,
                "Unknown" => PictureLogText::GivenUp,
                _ => PictureLogText::NodeNotReady,
            };
            fill(key, &[("name", object()?.1.name.to_string())])
        }
        "deployment.progress" if !field("wanted").is_empty() => {
            let is_complete =
                field("available") == field("wanted") && field("updated") == field("wanted");
            let args = [("name", name()?), ("count", field("wanted").to_owned())];
            if is_complete { fill(PictureLogText::AllReady, &args) } else { None }
        }
        "pod.unschedulable" => fill(PictureLogText::NoPlace, &[("name", name()?)]),
        "event" if field("reason") == "TaintManagerEviction" => {
            let pod = field("message").starts_with("Marking").then(pod).flatten()?;
            let node = ObjectKey::new("", pod.spec.node_name.clone());
            let node = object_at(cx, Kind::Node, &node, id).and_then(Node::of);
            let key = match node.and_then(|node| node.status.conditions.status(&READY)) {
                Some(ConditionStatus::Unknown) => PictureLogText::Evicted.pair(),
                Some(_) | None => LayerHeadline::EvictedByTaint.pair(),
            };
            Some(key.fill(lang, &[("name", workload_name(&pod.metadata))]))
        }
        _ => None,
    }
}

/// Describes a fault in one sentence. A partition's description is long, so the scenario's note replaces it
/// if the note is in the user's language.
pub(super) fn describe_fault(
    cx: &ViewContext<'_>,
    (id, fact): (FactId, &Fact),
    fields: &FactFields,
) -> String {
    let is_long = matches!(fields.fault, Some((FaultKind::Partition, _))) && cx.lang == Lang::Tr;
    if is_long && let Some(note) = partition_note(cx, id, fact) {
        return note.to_owned();
    }
    let text = format_fact(fields, cx.lang).1;
    text.strip_prefix(&format!("{}: ", PictureLogText::Fault.text(cx.lang)))
        .unwrap_or(&text)
        .to_owned()
}

/// Returns the note of the scenario step that began a partition. If several partitions begin at
/// once, the facts of the scenario's steps come first and in step order, so the fact's position
/// identifies its step.
fn partition_note<'s>(cx: &ViewContext<'s>, id: FactId, fact: &Fact) -> Option<&'s str> {
    let before = (0..id.0).rev().map_while(|id| cx.seen.facts.get(FactId(id)));
    let before = before.take_while(|before| before.at == fact.at);
    let is_same_fault = |before: &&Fact| match &before.what {
        FactKind::Noted(Note::Fault { kind, .. }) => *kind == FaultKind::Partition,
        FactKind::Noted(_) | FactKind::Changed(_) => false,
    };
    let index = before.filter(is_same_fault).count();
    let steps = cx.run.plan().steps.iter();
    let mut steps = steps
        .filter(|step| step.at == fact.at && matches!(step.action.value, Action::Partition(_)));
    steps.nth(index).map(|step| step.note.as_str()).filter(|note| !note.is_empty())
}
