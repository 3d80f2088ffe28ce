//! Describes the last simulation step in one sentence: sender, action and receiver.

use crate::cluster::ActorRole;
use crate::dashboard::notable_facts::is_notable;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::Slot;
use crate::narration::fact_sentence::{format_fact, object_name};
use crate::observe::{Delivery, Fact, FactFields, FactId, FactKind};
use crate::scenario::steps::Action;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLogText;
use crate::ui_texts::dashboard::views::last_step_sentences::{ActorNameText, StepDescriptionText};
use crate::ui_texts::{Key as _, Lang};
use crate::wire::{FaultKind, Note};

use super::message_sentences;

/// Describes the step that led to the current state. Returns an empty string if nothing happened at this
/// instant.
pub(in crate::dashboard::views) fn describe_last_step(cx: &ViewContext<'_>) -> String {
    if let Some(text) = describe_last_step_fact(cx) {
        return text;
    }
    let last = cx.seen.message_log.deliveries().next_back();
    let last = last.filter(|last| last.at == cx.run.now());
    last.map_or_else(String::new, |last| describe_delivery(cx, last))
}

/// Describes a change recorded during the last simulation step. The change is more informative than the
/// message that caused it.
fn describe_last_step_fact(cx: &ViewContext<'_>) -> Option<String> {
    let (facts, now) = (&cx.seen.facts, cx.run.now());
    // Skip dropped messages, because they are logged when they are sent and are never handled.
    let handled = cx.seen.message_log.deliveries().rev().find(|delivery| !delivery.word.is_empty());
    let handled = handled.filter(|delivery| delivery.at == now).map(|delivery| delivery.id);
    // Scenario steps run before other events at the same time. If no event has been handled yet, a scenario
    // step must have caused the recorded changes.
    let is_from_step = |fact: &Fact| match handled {
        // Exclude bookmarks, because they are recorded with the ID of an unrelated event.
        Some(event) => {
            fact.event == event && !matches!(fact.what, FactKind::Noted(Note::Bookmark(_)))
        }
        None => true,
    };
    let count = u32::try_from(facts.len()).unwrap_or(u32::MAX);
    let recent = (0..count).rev().map(FactId).map_while(|id| Some((id, facts.get(id)?)));
    let recent = recent.take_while(|(_, fact)| fact.at == now);
    let mut found = None;
    for (id, fact) in recent.filter(|(_, fact)| is_from_step(fact) && !cx.hides(fact)) {
        let entries = cx.seen.describe(fact);
        let Some(entry) = entries.iter().find(|entry| is_notable(std::slice::from_ref(*entry)))
        else {
            continue;
        };
        if entry.what == "fault" {
            // Report the machine's fault instead of each process that stopped with it.
            found = Some(describe_fault(cx, (id, fact), entry));
            break;
        }
        found = Some(
            format_fact_sentence(entry, cx.lang).unwrap_or_else(|| format_fact(entry, cx.lang).1),
        );
        if entry.what == "bookmark" {
            break;
        }
    }
    let text = capitalize_sentence(&found?, cx.lang);
    Some(if text.ends_with('.') { text } else { text + "." })
}

/// Describes a fault in one sentence. A partition's description is long, so the scenario's note replaces it
/// if the note is in the user's language.
fn describe_fault(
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

/// Formats a recorded event as a full sentence. Applies to events that the log displays as a heading followed
/// by a note.
fn format_fact_sentence(fields: &FactFields, lang: Lang) -> Option<String> {
    let object_name = fields.object.as_ref().map(|(kind, key)| object_name(*kind, key));
    let field = |name: &str| fields.field(name).unwrap_or_default().to_owned();
    let key = match fields.what {
        "lease.leader" if field("leads") == "true" => StepDescriptionText::Leads,
        "lease.leader" => StepDescriptionText::LeadsNoMore,
        "event" => StepDescriptionText::Recorded,
        "pod.ready" if field("ready") == "false" => StepDescriptionText::NotReady,
        "request.lost" => StepDescriptionText::NoAnswer,
        _ => return None,
    };
    let mut args = ["identity", "lease", "reason", "message"].map(|name| (name, field(name)));
    // A holder identity is the host name followed by a random number.
    args[0].1.truncate(field("identity").find('_').unwrap_or(usize::MAX));
    let args = [args.as_slice(), &[("object", object_name.unwrap_or_default())]].concat();
    Some(key.fill(lang, &args))
}

/// Capitalizes the first letter, unless the sentence starts with a name.
pub(crate) fn capitalize_sentence(text: &str, lang: Lang) -> String {
    let word = text.split([' ', ',', ':']).next().unwrap_or_default();
    let is_name = word.contains(|ch: char| !ch.is_alphabetic());
    let mut chars = text.chars();
    match (is_name || ["kubectl", "kubelet", "etcd"].contains(&word), chars.next()) {
        (false, Some('i')) if lang == Lang::Tr => format!("İ{}", chars.as_str()),
        (false, Some(first)) => first.to_uppercase().chain(chars).collect(),
        (true, _) | (false, None) => text.to_owned(),
    }
}

/// The display name of a process. Turkish uses a different form for the recipient of a message.
fn actor_name(cx: &ViewContext<'_>, slot: Slot, is_recipient: bool) -> String {
    let (lang, directory) = (cx.lang, &cx.seen.directory);
    let (subject, recipient) = match directory.role(slot) {
        Some(ActorRole::ApiServer(_)) => (ActorNameText::ApiServer, ActorNameText::ToApiServer),
        Some(ActorRole::Scheduler(_)) => (ActorNameText::Scheduler, ActorNameText::ToScheduler),
        Some(ActorRole::Controllers(_)) => {
            (ActorNameText::Controllers, ActorNameText::ToControllers)
        }
        Some(ActorRole::Kubelet(_)) => (ActorNameText::Kubelet, ActorNameText::ToKubelet),
        Some(ActorRole::Proxy(_)) => (ActorNameText::Proxy, ActorNameText::ToProxy),
        Some(ActorRole::Traffic(_)) => (ActorNameText::Customer, ActorNameText::ToCustomer),
        Some(ActorRole::Balancer) => (ActorNameText::Balancer, ActorNameText::ToBalancer),
        Some(ActorRole::Metrics) => (ActorNameText::Metrics, ActorNameText::ToMetrics),
        Some(ActorRole::Autoscaler) => (ActorNameText::Autoscaler, ActorNameText::ToAutoscaler),
        Some(ActorRole::Cloud) => (ActorNameText::Cloud, ActorNameText::ToCloud),
        Some(ActorRole::Authorizer) => (ActorNameText::Authorizer, ActorNameText::ToAuthorizer),
        Some(ActorRole::Kubectl) => (ActorNameText::Person, ActorNameText::ToPerson),
        Some(ActorRole::Runtime(_)) => (ActorNameText::Machine, ActorNameText::ToMachine),
        Some(ActorRole::Etcd(_)) | None if is_recipient => {
            (ActorNameText::ToMember, ActorNameText::ToMember)
        }
        Some(ActorRole::Etcd(_)) | None => return directory.name(slot).to_string(),
    };
    let host = directory.machine_of(slot).map(|host| host.name.to_string()).unwrap_or_default();
    let args = [("node", host), ("name", directory.name(slot).to_string())];
    if is_recipient { recipient.fill(lang, &args) } else { subject.fill(lang, &args) }
}

fn describe_delivery(cx: &ViewContext<'_>, delivery: &Delivery) -> String {
    let key = message_sentences::description_for_delivery(&cx.seen.directory, delivery);
    let object_name = delivery.object.as_ref().map(|(kind, key)| match key.name.is_empty() {
        true => kind.name().to_owned(),
        false => object_name(*kind, key),
    });
    let host = cx.seen.directory.machine_of(delivery.from);
    let args = [
        ("from", actor_name(cx, delivery.from, false)),
        ("to", actor_name(cx, delivery.to, false)),
        ("whom", actor_name(cx, delivery.to, true)),
        ("node", host.map(|host| host.name.to_string()).unwrap_or_default()),
        ("object", object_name.unwrap_or_default()),
    ];
    capitalize_sentence(&key.fill(cx.lang, &args), cx.lang)
}
