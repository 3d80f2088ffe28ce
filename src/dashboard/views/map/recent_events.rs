//! The latest events, one plain line each: actor, action and target.

use crate::api::Kind;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::Resource as _;
use crate::api::Str;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{Cluster, Entry};
use crate::dashboard::view_context::Scene;
use crate::kernel::{SimTime, Span};
use crate::narration::fact_sentence::{one_sentence, workload_of};
use crate::narration::number_format;
use crate::observe::{Fact, FactFields, FactId, What, tell};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::Log as W;
use crate::wire::Note;

/// So many are told.
const ENTRIES: usize = 3;
/// So many facts are looked through.
const FACTS: usize = 3_000;
/// What happened so long ago is no news any more.
const NEWS: Span = Span::secs(1);
/// Losses with less than this between them are one story, and its beginning is told.
const STREAK: Span = Span::secs(10);

/// The last things that changed the picture, the newest last.
pub(in crate::dashboard::views) fn entries(scene: &Scene<'_>) -> Vec<Entry> {
    last(scene, ENTRIES)
}

/// The same, at most `most` of them.
pub(in crate::dashboard::views) fn last(scene: &Scene<'_>, most: usize) -> Vec<Entry> {
    let mut found: Vec<(FactId, Entry)> = Vec::new();
    // The beginning of the losses that are being gone back over.
    let mut lost: Option<(SimTime, (FactId, Entry))> = None;
    let all = u32::try_from(scene.seen.facts.len()).unwrap_or(u32::MAX);
    for id in (0..all).rev().take(FACTS).map(FactId) {
        let Some(fact) = scene.seen.facts.get(id) else { continue };
        if lost.as_ref().is_some_and(|(at, _)| at.since(fact.at) > STREAK) {
            found.extend(lost.take().map(|(_, entry)| entry));
        }
        if found.len() >= most {
            break;
        }
        let told = tell(fact, &scene.seen.directory);
        let Some((is_loss, text)) = told.iter().find_map(|one| line(scene, (id, fact), one)) else {
            continue;
        };
        let at = number_format::moment(scene.lang, fact.at);
        let entry = Entry { target: Target::Fact(id), at, text };
        if is_loss {
            lost = Some((fact.at, (id, entry)));
        } else if let Some(last) = found.last_mut().filter(|(_, last)| last.text == entry.text) {
            *last = (id, entry);
        } else {
            found.push((id, entry));
        }
    }
    found.extend(lost.map(|(_, entry)| entry));
    found.sort_by_key(|(id, _)| *id);
    let found = found.split_off(found.len().saturating_sub(most));
    found.into_iter().map(|(_, entry)| entry).collect()
}

/// The last request that was lost.
pub(super) fn last_loss(scene: &Scene<'_>) -> Option<Target> {
    newest(scene, |own| matches!(&own.what, What::Noted(Note::Request(it)) if it.lost.is_some()))
}

/// The newest fact of a sort, unless it is long ago.
pub(super) fn newest(scene: &Scene<'_>, is_it: impl Fn(&Fact) -> bool) -> Option<Target> {
    let facts = &scene.seen.facts;
    let mut ids = (0..u32::try_from(facts.len()).unwrap_or(u32::MAX)).rev().take(FACTS).map(FactId);
    ids.find(|id| facts.get(*id).is_some_and(&is_it)).map(Target::Fact)
}

/// Entries that are news, the newest first: each with what it happened to, if that stands on the
/// map. A lost request is no news of its own: somebody fell silent before.
pub(super) fn news(scene: &Scene<'_>, cluster: &Cluster) -> Vec<(Option<Target>, Target)> {
    let shown = cluster.targets();
    let facts = cluster.log.iter().rev().filter_map(|entry| {
        let Target::Fact(id) = entry.target else { return None };
        Some((scene.seen.facts.get(id)?, entry))
    });
    let news = facts.take_while(|(fact, _)| scene.run.now().since(fact.at) <= NEWS);
    let news = news.filter(|(fact, _)| !matches!(fact.what, What::Noted(Note::Request(_))));
    let told = news.map(|(fact, entry)| {
        let mut struck = struck(scene, fact).into_iter();
        (struck.find(|target| shown.contains(&target)), entry.target.clone())
    });
    told.collect()
}

/// To whom a fact happened: objects and processes.
fn struck(scene: &Scene<'_>, fact: &Fact) -> Vec<Target> {
    match &fact.what {
        What::Noted(Note::Fault { machines, actors, pods, .. }) => {
            let node = |name: &Str| Target::Object(Kind::Node, ObjectKey::new("", name.clone()));
            let pods = pods.iter().map(|key| Target::Object(Kind::Pod, key.clone()));
            let actors = actors.iter().map(|slot| Target::Process(*slot));
            pods.chain(machines.iter().map(node)).chain(actors).collect()
        }
        What::Noted(Note::Raft(_)) => vec![Target::Process(fact.actor)],
        What::Noted(_) | What::Changed(_) => {
            let told = tell(fact, &scene.seen.directory).into_iter();
            told.filter_map(|one| one.object).map(|(kind, key)| Target::Object(kind, key)).collect()
        }
    }
}

/// What a fact says on the map, and whether it is a lost request; none where it changes no picture.
fn line(
    scene: &Scene<'_>,
    (id, fact): (FactId, &Fact),
    told: &FactFields,
) -> Option<(bool, String)> {
    let lang = scene.lang;
    let field = |name: &str| told.field(name).unwrap_or_default();
    let object = || told.object.as_ref();
    let name = || {
        let (kind, key) = object()?;
        Some(workload_of(*kind, key, None, scene.seen))
    };
    let fill = |key: W, args: &[(&str, String)]| Some((false, key.fill(lang, args)));
    match told.what {
        "fault" => Some((false, fault(scene, (id, fact), told))),
        "request.lost" => {
            let key = field("pod").split_once('/');
            let key = key.map(|(space, name)| ObjectKey::new(space, name));
            let pod = key.and_then(|key| scene.seen.model.get(Kind::Pod, &key)).and_then(Pod::of);
            let node = pod.map(|pod| pod.spec.node_name.to_string()).unwrap_or_default();
            let node = if node.is_empty() { field("node").to_owned() } else { node };
            let key = if node.is_empty() { W::Lost } else { W::LostAt };
            Some((true, key.fill(lang, &[("name", name()?), ("node", node)])))
        }
        "hand.set-up" | "hand.first-table" => None,
        hand if hand.starts_with("hand.") => Some((false, one_sentence(told, lang).1)),
        "etcd.restored" => Some((false, one_sentence(told, lang).1)),
        // The command stands on the line above, and the end of a refusal says why.
        "kubectl" if told.field("error").is_some() => {
            let why =
                field("error").split_once(" is forbidden: ").map_or(field("error"), |own| own.1);
            fill(W::Failed, &[("why", why.to_owned())])
        }
        "kubectl" if told.field("answer").is_none() => Some((false, one_sentence(told, lang).1)),
        "raft.role" if matches!(field("role"), "leader" | "candidate") => {
            let key = if field("role") == "leader" { W::Elected } else { W::Stands };
            fill(key, &[("name", field("member").to_owned()), ("term", field("term").to_owned())])
        }
        "node.ready" => {
            let key = match field("status") {
                "True" => W::NodeReady,
                "Unknown" => W::GivenUp,
                _ => W::NodeNotReady,
            };
            fill(key, &[("name", object()?.1.name.to_string())])
        }
        "deployment.progress" if !field("wanted").is_empty() => {
            let whole =
                field("available") == field("wanted") && field("updated") == field("wanted");
            let args = [("name", name()?), ("count", field("wanted").to_owned())];
            if whole { fill(W::AllReady, &args) } else { None }
        }
        "pod.unschedulable" => fill(W::NoPlace, &[("name", name()?)]),
        "event" if field("reason") == "TaintManagerEviction" => {
            fill(W::Evicted, &[("name", name()?)])
        }
        _ => None,
    }
}

/// A fault in a sentence. The two sides of a partition make a long one: there the words of its scenario stand,
/// where those are the reader's language.
pub(super) fn fault(scene: &Scene<'_>, (id, fact): (FactId, &Fact), told: &FactFields) -> String {
    let is_long = told.field("name") == Some("partition") && scene.lang == Lang::Tr;
    if let Some(note) = note(scene, (id, fact), told).filter(|_| is_long) {
        return note.to_owned();
    }
    let text = one_sentence(told, scene.lang).1;
    text.strip_prefix(&format!("{}: ", W::Fault.text(scene.lang))).unwrap_or(&text).to_owned()
}

/// The note of the step that a fault came of. Several steps may strike at one moment: a plan's steps
/// come first then, in their order.
fn note<'s>(scene: &Scene<'s>, (id, fact): (FactId, &Fact), told: &FactFields) -> Option<&'s str> {
    let name = told.field("name")?;
    let before = (0..id.0).rev().map_while(|id| scene.seen.facts.get(FactId(id)));
    let before = before.take_while(|before| before.at == fact.at);
    let alike = |before: &&Fact| match &before.what {
        What::Noted(Note::Fault { name: other, .. }) => *other == name,
        What::Noted(_) | What::Changed(_) => false,
    };
    let place = before.filter(alike).count();
    let steps = scene.run.plan().steps.iter();
    let mut steps = steps.filter(|step| step.at == fact.at && step.action.value.word() == name);
    steps.nth(place).map(|step| step.note.as_str()).filter(|note| !note.is_empty())
}
