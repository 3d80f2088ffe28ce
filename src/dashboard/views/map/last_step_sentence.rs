//! Describes the last simulation step in one sentence: sender, action and receiver.

use crate::cluster::Role as Seat;
use crate::dashboard::notable_facts::matters;
use crate::dashboard::view_context::Scene;
use crate::kernel::Slot;
use crate::narration::fact_sentence::{object, one_sentence};
use crate::observe::{Delivery, Fact, FactFields, FactId, What, tell};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::last_step_sentences::{Step as W, Who};
use crate::wire::Note;

use super::{message_sentences, recent_events};

/// The step that led to this moment; empty where nobody did anything just now.
pub(in crate::dashboard::views) fn sentence(scene: &Scene<'_>) -> String {
    if let Some(told) = turning_point(scene) {
        return told;
    }
    let last = scene.seen.tape.deliveries().next_back();
    let last = last.filter(|last| last.at == scene.run.now());
    last.map_or_else(String::new, |last| message(scene, last))
}

/// A fact that came of the last step says more than the message that led to it.
fn turning_point(scene: &Scene<'_>) -> Option<String> {
    let (facts, now) = (&scene.seen.facts, scene.run.now());
    // What the network lost was sent by the step; it is not what was handled.
    let handled = scene.seen.tape.deliveries().rev().find(|one| !one.word.is_empty());
    let handled = handled.filter(|one| one.at == now).map(|one| one.id);
    // A plan's steps come before the events of their moment: without one, the step is theirs.
    let of_step = |fact: &Fact| match handled {
        // A bookmark names an event that it does not belong to.
        Some(event) => fact.event == event && !matches!(fact.what, What::Noted(Note::Bookmark(_))),
        None => true,
    };
    let count = u32::try_from(facts.len()).unwrap_or(u32::MAX);
    let late = (0..count).rev().map(FactId).map_while(|id| Some((id, facts.get(id)?)));
    let late = late.take_while(|(_, fact)| fact.at == now);
    let mut found = None;
    for (id, fact) in late.filter(|(_, fact)| of_step(fact) && !scene.hides(fact)) {
        let told = tell(fact, &scene.seen.directory);
        let Some(one) = told.iter().find(|one| matters(std::slice::from_ref(*one))) else {
            continue;
        };
        if one.what == "fault" {
            // Processes that stop with their machine are told by what struck it.
            found = Some(recent_events::fault(scene, (id, fact), one));
            break;
        }
        found = Some(whole(one, scene.lang).unwrap_or_else(|| one_sentence(one, scene.lang).1));
        if one.what == "bookmark" {
            break;
        }
    }
    let text = opened(&found?, scene.lang);
    Some(if text.ends_with('.') { text } else { text + "." })
}

/// A fact as a whole sentence, where the log has a heading and a note.
fn whole(told: &FactFields, lang: Lang) -> Option<String> {
    let named = told.object.as_ref().map(|(kind, key)| object(*kind, key));
    let field = |name: &str| told.field(name).unwrap_or_default().to_owned();
    let key = match told.what {
        "lease.leader" if field("leads") == "true" => W::Leads,
        "lease.leader" => W::LeadsNoMore,
        "event" => W::Recorded,
        "pod.ready" if field("ready") == "false" => W::NotReady,
        "request.lost" => W::NoAnswer,
        _ => return None,
    };
    let mut args = ["identity", "lease", "reason", "message"].map(|name| (name, field(name)));
    // A holder is its machine's name and a random number.
    args[0].1.truncate(field("identity").find('_').unwrap_or(usize::MAX));
    let args = [args.as_slice(), &[("object", named.unwrap_or_default())]].concat();
    Some(key.fill(lang, &args))
}

/// A sentence begins with a capital letter, unless it begins with a name.
fn opened(text: &str, lang: Lang) -> String {
    let word = text.split([' ', ',', ':']).next().unwrap_or_default();
    let is_name = word.contains(|letter: char| !letter.is_alphabetic());
    let mut letters = text.chars();
    match (is_name || ["kubectl", "kubelet", "etcd"].contains(&word), letters.next()) {
        (false, Some('i')) if lang == Lang::Tr => format!("İ{}", letters.as_str()),
        (false, Some(first)) => first.to_uppercase().chain(letters).collect(),
        (true, _) | (false, None) => text.to_owned(),
    }
}

/// What people call a process, or as whom it is told something: Turkish has a word of its own there.
fn who(scene: &Scene<'_>, slot: Slot, told: bool) -> String {
    let (lang, directory) = (scene.lang, &scene.seen.directory);
    let (is, to) = match directory.role(slot) {
        Some(Seat::ApiServer(_)) => (Who::ApiServer, Who::ToApiServer),
        Some(Seat::Scheduler(_)) => (Who::Scheduler, Who::ToScheduler),
        Some(Seat::Controllers(_)) => (Who::Controllers, Who::ToControllers),
        Some(Seat::Kubelet(_)) => (Who::Kubelet, Who::ToKubelet),
        Some(Seat::Proxy(_)) => (Who::Proxy, Who::ToProxy),
        Some(Seat::Traffic(_)) => (Who::Customer, Who::ToCustomer),
        Some(Seat::Balancer) => (Who::Balancer, Who::ToBalancer),
        Some(Seat::Metrics) => (Who::Metrics, Who::ToMetrics),
        Some(Seat::Autoscaler) => (Who::Autoscaler, Who::ToAutoscaler),
        Some(Seat::Cloud) => (Who::Cloud, Who::ToCloud),
        Some(Seat::Authorizer) => (Who::Authorizer, Who::ToAuthorizer),
        Some(Seat::Kubectl) => (Who::Person, Who::ToPerson),
        Some(Seat::Runtime(_)) => (Who::Machine, Who::ToMachine),
        Some(Seat::Etcd(_)) | None if told => (Who::ToMember, Who::ToMember),
        Some(Seat::Etcd(_)) | None => return directory.name(slot).to_string(),
    };
    let host = directory.machine_of(slot).map(|host| host.name.to_string()).unwrap_or_default();
    let args = [("node", host), ("name", directory.name(slot).to_string())];
    if told { to.fill(lang, &args) } else { is.fill(lang, &args) }
}

fn message(scene: &Scene<'_>, delivery: &Delivery) -> String {
    let key = message_sentences::of(&scene.seen.directory, delivery);
    let named = delivery.object.as_ref().map(|(kind, key)| match key.name.is_empty() {
        true => kind.name().to_owned(),
        false => object(*kind, key),
    });
    let host = scene.seen.directory.machine_of(delivery.from);
    let args = [
        ("from", who(scene, delivery.from, false)),
        ("to", who(scene, delivery.to, false)),
        ("whom", who(scene, delivery.to, true)),
        ("node", host.map(|host| host.name.to_string()).unwrap_or_default()),
        ("object", named.unwrap_or_default()),
    ];
    opened(&key.fill(scene.lang, &args), scene.lang)
}
