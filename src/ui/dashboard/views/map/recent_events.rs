//! Formats each recent event as one line: actor, action and target.

use crate::api::{Kind, ObjectKey, Pod, Resource as _, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{ClusterPicture, RecentEvent};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{SimTime, Span, StableSort as _};
use crate::narration::client_names::client_name;
use crate::narration::explanation::{machine_fault, waits_before};
use crate::narration::fact_sentence::{format_fact, workload_of};
use crate::narration::number_format;
use crate::observe::{Fact, FactFields, FactId, FactKind, describe_fact};
use crate::ui_texts::dashboard::views::cluster_picture::PictureLogText;
use crate::ui_texts::dashboard::views::map_layers::LayerHeadline;
use crate::ui_texts::{Key as _, Lang};
use crate::wire::Note;

const ENTRIES_MAX: usize = 3;
const SCANNED_FACTS_MAX: usize = 3_000;
const HIGHLIGHT_DURATION: Span = Span::secs(1);
/// Lost requests separated by less than this interval are grouped. Only the first request in each group is
/// reported.
const LOSS_STREAK_GAP: Span = Span::secs(10);

/// The latest events that changed the map, oldest first.
pub(in crate::dashboard::views) fn recent_entries(cx: &ViewContext<'_>) -> Vec<RecentEvent> {
    latest_event_entries(cx, ENTRIES_MAX)
}

/// Like `entries`, but returns at most `max` entries.
pub(in crate::dashboard::views) fn latest_event_entries(
    cx: &ViewContext<'_>,
    max: usize,
) -> Vec<RecentEvent> {
    let mut found: Vec<(FactId, RecentEvent)> = Vec::new();
    // The earliest lost request found so far in the current group of consecutive losses.
    let mut lost: Option<(SimTime, (FactId, RecentEvent))> = None;
    let total = u32::try_from(cx.seen.facts.len()).unwrap_or(u32::MAX);
    for id in (0..total).rev().take(SCANNED_FACTS_MAX).map(FactId) {
        let Some(fact) = cx.seen.facts.get(id) else { continue };
        if lost.as_ref().is_some_and(|(at, _)| at.since(fact.at) > LOSS_STREAK_GAP) {
            found.extend(lost.take().map(|(_, entry)| entry));
        }
        if found.len() >= max {
            break;
        }
        let described = describe_fact(fact, &cx.seen.directory);
        let Some((is_loss, text)) =
            described.iter().find_map(|fields| format_event_line(cx, (id, fact), fields))
        else {
            continue;
        };
        let at = number_format::format_timestamp(cx.lang, fact.at);
        let entry = RecentEvent { target: Target::Fact(id), at, text };
        if is_loss {
            lost = Some((fact.at, (id, entry)));
        } else if let Some(last) = found.last_mut().filter(|(_, last)| last.text == entry.text) {
            *last = (id, entry);
        } else {
            found.push((id, entry));
        }
    }
    found.extend(lost.map(|(_, entry)| entry));
    found.stable_sort_by_key(|(id, _)| *id);
    let found = found.split_off(found.len().saturating_sub(max));
    found.into_iter().map(|(id, entry)| with_wait(cx, id, entry)).collect()
}

/// Appends the timeout that triggered an event to its text: a node's grace period, a toleration or an
/// election timeout.
fn with_wait(cx: &ViewContext<'_>, id: FactId, mut entry: RecentEvent) -> RecentEvent {
    let fact = cx.seen.facts.get(id).filter(|_| !cx.hides_answers);
    let fields = fact.map(|fact| describe_fact(fact, &cx.seen.directory)).unwrap_or_default();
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
    find_newest_fact(
        cx,
        |fact| matches!(&fact.what, FactKind::Noted(Note::Request(request)) if request.lost.is_some()),
    )
}

/// Finds the newest matching fact among the last `SCANNED_FACTS_MAX`.
pub(super) fn find_newest_fact(
    cx: &ViewContext<'_>,
    predicate: impl Fn(&Fact) -> bool,
) -> Option<Target> {
    let facts = &cx.seen.facts;
    let mut ids = (0..u32::try_from(facts.len()).unwrap_or(u32::MAX))
        .rev()
        .take(SCANNED_FACTS_MAX)
        .map(FactId);
    ids.find(|id| facts.get(*id).is_some_and(&predicate)).map(Target::Fact)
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
            let described = describe_fact(fact, &cx.seen.directory).into_iter();
            described
                .filter_map(|fields| fields.object)
                .map(|(kind, key)| Target::Object(kind, key))
                .collect()
        }
    }
}

/// Returns whether a fact is a lost request, and its log line. Returns `None` if the fact does not change the
/// map.
fn format_event_line(
    cx: &ViewContext<'_>,
    (id, fact): (FactId, &Fact),
    fields: &FactFields,
) -> Option<(bool, String)> {
    let lang = cx.lang;
    let field = |name: &str| fields.field(name).unwrap_or_default();
    let object = || fields.object.as_ref();
    let name = || {
        let (kind, key) = object()?;
        Some(workload_of(*kind, key, None, cx.seen))
    };
    let fill = |key: PictureLogText, args: &[(&str, String)]| Some((false, key.fill(lang, args)));
    match fields.what {
        "fault" => Some((false, describe_fault(cx, (id, fact), fields))),
        "request.lost" => {
            let key = field("pod").split_once('/');
            let key = key.map(|(namespace, name)| ObjectKey::new(namespace, name));
            let pod = key.and_then(|key| cx.seen.model.get(Kind::Pod, &key)).and_then(Pod::of);
            let node = pod.map(|pod| pod.spec.node_name.to_string()).unwrap_or_default();
            // The node through which a request entered the cluster is named only if that node has a fault.
            let entry = Some(field("node")).filter(|entry| machine_fault(cx.run, entry).is_some());
            let node = if node.is_empty() { entry.unwrap_or_default().to_owned() } else { node };
            let key = if node.is_empty() { PictureLogText::Lost } else { PictureLogText::LostAt };
            let client = client_name(lang, field("client")).to_owned();
            Some((true, key.fill(lang, &[("client", client), ("name", name()?), ("node", node)])))
        }
        "hand.set-up" | "hand.first-table" => None,
        manual if manual.starts_with("hand.") => Some((false, format_fact(fields, lang).1)),
        "etcd.restored" => Some((false, format_fact(fields, lang).1)),
        // The previous line shows the command, so keep only the reason at the end of the error.
        "kubectl" if fields.field("error").is_some() => {
            let reason = field("error")
                .split_once(" is forbidden: ")
                .map_or(field("error"), |parts| parts.1);
            fill(PictureLogText::Failed, &[("why", reason.to_owned())])
        }
        "kubectl" if fields.field("answer").is_none() => Some((false, format_fact(fields, lang).1)),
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
            let pod = cx.seen.model.get(Kind::Pod, &object()?.1).and_then(Pod::of);
            let fault = pod.and_then(|pod| machine_fault(cx.run, &pod.spec.node_name));
            let key = fault
                .map_or(LayerHeadline::EvictedByTaint.pair(), |_| PictureLogText::Evicted.pair());
            let text = key.fill(lang, &[("name", name()?)]);
            field("message").starts_with("Marking").then_some((false, text))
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
    let is_long = fields.field("name") == Some("partition") && cx.lang == Lang::Tr;
    if let Some(note) = step_note(cx, (id, fact), fields).filter(|_| is_long) {
        return note.to_owned();
    }
    let text = format_fact(fields, cx.lang).1;
    text.strip_prefix(&format!("{}: ", PictureLogText::Fault.text(cx.lang)))
        .unwrap_or(&text)
        .to_owned()
}

/// Returns the note of the scenario step that injected a fault. When several faults occur at once, those
/// injected by steps are recorded first, in step order.
fn step_note<'s>(
    cx: &ViewContext<'s>,
    (id, fact): (FactId, &Fact),
    fields: &FactFields,
) -> Option<&'s str> {
    let name = fields.field("name")?;
    let before = (0..id.0).rev().map_while(|id| cx.seen.facts.get(FactId(id)));
    let before = before.take_while(|before| before.at == fact.at);
    let is_same_fault = |before: &&Fact| match &before.what {
        FactKind::Noted(Note::Fault { name: other, .. }) => *other == name,
        FactKind::Noted(_) | FactKind::Changed(_) => false,
    };
    let index = before.filter(is_same_fault).count();
    let steps = cx.run.plan().steps.iter();
    let mut steps = steps.filter(|step| step.at == fact.at && step.action.value.word() == name);
    steps.nth(index).map(|step| step.note.as_str()).filter(|note| !note.is_empty())
}
