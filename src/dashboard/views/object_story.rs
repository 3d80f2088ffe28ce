//! The story of one object: what the components told each other about it, in a few arrows.
//!
//! It is made from the facts, which are all kept; single messages are forgotten within seconds.
//!
//! Simplified: a fact does not name its writer, so the writer is the component that owns the changed
//! field. A watch event is drawn, without a time, once its receiver has acted on it.

use crate::api::{Kind, Object, ObjectKey, Str};
use crate::dashboard::page_model::{Arrow, Block, Lanes, Link, Page, Role, Target, Text};
use crate::dashboard::view_context::Scene;
use crate::narration::fact_sentence::{field, object};
use crate::narration::number_format;
use crate::observe::{Change, Fact, FactFields, FactId, What};
use crate::texts::Key as _;
use crate::texts::dashboard::views::object_story::Story as W;
use crate::wire::Note;

use super::headline::words;
use super::shared_helpers::{first_said, said, told};
use super::system_objects::is_system;

/// The name of the page with every message.
pub(super) const EVERYTHING: &str = "all";
/// The birth of a pod takes so many arrows.
const ARROWS_MAX: usize = 6;
/// So many of the last facts are read.
const FACTS_MAX: usize = 50_000;
/// Kinds that only keep the books of others.
const BOOKKEEPING: [Kind; 5] =
    [Kind::Event, Kind::Lease, Kind::EndpointSlice, Kind::ReplicaSet, Kind::ControllerRevision];

/// Who takes part, in the order of the lanes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Party {
    User,
    Controller,
    Scheduler,
    Api,
    Kubelet(Str),
    Runtime,
}

struct Step {
    /// None for a watch event.
    fact: Option<FactId>,
    from: Party,
    to: Party,
    label: String,
}

/// The last facts, the newest first.
fn latest<'s>(scene: &Scene<'s>) -> impl Iterator<Item = (FactId, &'s Fact)> {
    let facts = &scene.seen.facts;
    let count = u32::try_from(facts.len()).unwrap_or(u32::MAX);
    (0..count).rev().take(FACTS_MAX).filter_map(|id| Some((FactId(id), facts.get(FactId(id))?)))
}

/// The selected object; else the user's object that was last changed, struck or refused.
pub(super) fn subject(scene: &Scene<'_>) -> Option<(Kind, ObjectKey)> {
    if let Some(Target::Object(kind, key)) = scene.chosen {
        return Some((*kind, key.clone()));
    }
    latest(scene).find_map(|(id, fact)| match &fact.what {
        What::Changed(change) => {
            let is_own = !BOOKKEEPING.contains(&change.kind) && !is_system(&change.key);
            // A workload's counts follow every change of a pod, which has more to tell.
            let is_news = |one: &FactFields| {
                !["deployment.progress", "object.changed", "object.columns"].contains(&one.what)
            };
            (is_own && told(fact, scene).iter().any(is_news))
                .then(|| (change.kind, change.key.clone()))
        }
        What::Noted(Note::Denied(denial)) => Some(denial.object.clone()),
        What::Noted(Note::Fault { .. }) => {
            let mut nodes = scene.seen.model.keys(Kind::Node);
            let struck = nodes.find(|node| scene.seen.facts.fault_on(&node.name) == Some(id));
            struck.map(|node| (Kind::Node, node.clone()))
        }
        What::Noted(_) => None,
    })
}

/// The last arrows of the subject's story, and the way to every message.
pub(super) fn page(scene: &Scene<'_>) -> Page {
    let lang = scene.lang;
    let mut steps = subject(scene).map(|(kind, key)| steps(scene, kind, &key)).unwrap_or_default();
    let earlier = steps.drain(..steps.len().saturating_sub(ARROWS_MAX)).count();
    let mut parties: Vec<&Party> = steps.iter().flat_map(|step| [&step.from, &step.to]).collect();
    parties.sort();
    parties.dedup();
    let lane = |party: &Party| parties.iter().position(|one| *one == party).unwrap_or(0);
    let arrow = |step: &Step| {
        let at = step.fact.and_then(|id| scene.seen.facts.get(id)).map(|fact| fact.at);
        Arrow {
            target: step.fact.map(Target::Fact),
            at: at.map(|at| number_format::moment(lang, at)).unwrap_or_default(),
            from: lane(&step.from),
            to: lane(&step.to),
            label: step.label.clone(),
            took: String::new(),
            lost: false,
            lit: false,
        }
    };
    let story = if steps.is_empty() {
        Block::Prose(vec![Text::plain(W::Nothing.text(lang))])
    } else {
        let lanes = parties.iter().map(|party| name(scene, party)).collect();
        Block::Lanes(Lanes { lanes, arrows: steps.iter().map(arrow).collect() })
    };
    let everything = Link {
        target: Some(Target::Named(EVERYTHING.to_owned())),
        depth: 0,
        at: String::new(),
        text: Text::new(Role::Faint, W::Everything.text(lang)),
    };
    let title = match earlier {
        0 => Text::default(),
        _ => Text::new(Role::Faint, W::LastSteps.text(lang)),
    };
    Page { title, blocks: vec![story, Block::Chain(vec![everything])] }
}

fn name(scene: &Scene<'_>, party: &Party) -> String {
    let key = match party {
        Party::User => W::User,
        Party::Controller => W::Controller,
        Party::Scheduler => W::Scheduler,
        Party::Api => W::Api,
        Party::Kubelet(node) => return format!("kubelet@{node}"),
        Party::Runtime => return "containerd".to_owned(),
    };
    key.text(scene.lang).to_owned()
}

/// Everything that was told about an object, the oldest first.
fn steps(scene: &Scene<'_>, kind: Kind, key: &ObjectKey) -> Vec<Step> {
    let is_event = |change: &Change| {
        matches!(&change.new, Some(Object::Event(event))
            if event.involved_object.kind == kind && event.involved_object.name == key.name
                && event.involved_object.key() == *key)
    };
    let is_dependent = |change: &Change| {
        let owner = change.either().and_then(|it| it.meta().controller());
        change.key.namespace == key.namespace
            && owner.is_some_and(|owner| owner.name == key.name && owner.kind == kind)
    };
    let belongs = |(_, fact): &(FactId, &Fact)| {
        fact.is_about(kind, key)
            || matches!(&fact.what, What::Changed(it) if is_event(it) || is_dependent(it))
    };
    let mut facts: Vec<(FactId, &Fact)> = latest(scene).filter(belongs).collect();
    let node = node_of(kind, key, &facts);
    let fault = scene.seen.facts.fault_on(&node).filter(|id| {
        // A fault before the pod's birth is no part of its story.
        kind == Kind::Node || facts.last().is_some_and(|(first, _)| first < id)
    });
    facts.extend(fault.and_then(|id| Some((id, scene.seen.facts.get(id)?))));
    facts.sort_by_key(|(id, _)| *id);
    let mut steps: Vec<Step> = Vec::new();
    let mut was_count = false;
    for (id, fact) in facts {
        let Some((from, to, label)) = step(scene, (id, fact), (kind, key), &node) else { continue };
        if steps.last().is_some_and(|last| last.label == label) {
            continue;
        }
        // Of a count that rises pod by pod, the last value is enough.
        let is_count =
            matches!(told(fact, scene).as_slice(), [one] if one.what == "deployment.progress");
        if std::mem::replace(&mut was_count, is_count) && is_count {
            steps.pop();
        }
        let watch = steps.last().and_then(|last| notification(&last.from, &from));
        steps.extend(watch.map(|key| Step {
            fact: None,
            from: Party::Api,
            to: from.clone(),
            label: key.text(scene.lang).to_owned(),
        }));
        steps.push(Step { fact: Some(id), from, to, label });
    }
    steps
}

/// The node that an object is, or runs on; empty for any other.
fn node_of(kind: Kind, key: &ObjectKey, newest_first: &[(FactId, &Fact)]) -> Str {
    if kind == Kind::Node {
        return key.name.clone();
    }
    let of_pod = |(_, fact): &(FactId, &Fact)| {
        let What::Changed(change) = &fact.what else { return None };
        let Object::Pod(pod) = change.either()? else { return None };
        (kind == Kind::Pod).then(|| pod.spec.node_name.clone())
    };
    newest_first.iter().find_map(of_pod).unwrap_or_default()
}

/// What the API server has told a component that now acts on another's write.
fn notification(wrote: &Party, acts: &Party) -> Option<W> {
    match (wrote, acts) {
        (Party::User | Party::Controller, Party::Scheduler) => Some(W::SeesUnbound),
        (Party::Scheduler, Party::Kubelet(_)) => Some(W::SeesBound),
        (Party::User, Party::Controller) => Some(W::SeesChange),
        _ => None,
    }
}

/// Who asked for a write that either a person or a component could have asked for.
fn writer(scene: &Scene<'_>, id: FactId) -> Party {
    let facts = &scene.seen.facts;
    match facts.causes(id).next().and_then(|cause| facts.get(cause)).map(|cause| &cause.what) {
        None | Some(What::Noted(Note::Kubectl { .. })) => Party::User,
        Some(What::Noted(Note::Decision(_))) => Party::Scheduler,
        Some(What::Noted(_) | What::Changed(_)) => Party::Controller,
    }
}

/// The arrow of a fact: from whom, to whom, and its words.
fn step(
    scene: &Scene<'_>,
    (id, fact): (FactId, &Fact),
    (kind, key): (Kind, &ObjectKey),
    node: &Str,
) -> Option<(Party, Party, String)> {
    let kubelet = || Party::Kubelet(node.clone());
    let change = match &fact.what {
        What::Changed(change) => change,
        What::Noted(Note::Fault { .. }) => {
            return Some((kubelet(), kubelet(), words(&first_said(fact, scene))));
        }
        What::Noted(Note::Denied(denial)) => {
            let args =
                [("user", denial.user.to_string()), ("code", denial.reason.code().to_string())];
            return Some((Party::Api, Party::User, W::Denied.fill(scene.lang, &args)));
        }
        What::Noted(Note::EvictionRefused { .. }) => {
            return Some((Party::Api, Party::User, W::Held.text(scene.lang).to_owned()));
        }
        What::Noted(_) => return None,
    };
    let is_dependent = change.kind != Kind::Event && !fact.is_about(kind, key);
    told(fact, scene).iter().find_map(|one| {
        let has_owner = one.field("owner").is_some();
        let by = || if has_owner || is_dependent { Party::Controller } else { writer(scene, id) };
        let (from, to, key) = match one.what {
            "object.created" if kind == Kind::Node && !is_dependent => {
                (kubelet(), Party::Api, W::Register)
            }
            "object.created" => (by(), Party::Api, W::Create),
            "object.scaled" => (by(), Party::Api, W::Scale),
            "object.terminating" => (by(), Party::Api, W::Delete),
            _ if is_dependent => return None,
            "object.deleted" => (Party::Api, Party::Api, W::Deleted),
            "deployment.template" => (by(), Party::Api, W::Template),
            "deployment.progress" => (Party::Controller, Party::Api, W::Progress),
            "node.cordoned" if field(one, "cordoned") == "true" => (by(), Party::Api, W::Cordon),
            "node.cordoned" => (by(), Party::Api, W::Uncordon),
            "node.tainted" => (by(), Party::Api, W::Taint),
            "node.untainted" => (by(), Party::Api, W::Untaint),
            "object.changed" if by() == Party::User && !matches!(kind, Kind::Pod | Kind::Node) => {
                (Party::User, Party::Api, W::Update)
            }
            "object.columns" | "budget.counted" | "quota.used" | "endpoints.ready" => {
                return Some((Party::Controller, Party::Api, words(&said(one, scene))));
            }
            _ => of_pod_or_node(one, change, kubelet())?,
        };
        let mut args: Vec<(&str, String)> = one.fields.clone();
        args.push(("object", object(change.kind, &change.key)));
        Some((from, to, key.fill(scene.lang, &args)))
    })
}

/// What the scheduler, the kubelet or the node controller reported.
fn of_pod_or_node(one: &FactFields, change: &Change, kubelet: Party) -> Option<(Party, Party, W)> {
    // The node controller withdraws a pod's readiness and leaves its containers' status alone.
    let is_marked = matches!(&change.new, Some(Object::Pod(pod))
        if pod.status.container_statuses.iter().all(|status| status.ready));
    let is_of_kubelet = change.kind == Kind::Event
        && field(one, "source") == "kubelet"
        && one.object.as_ref().is_some_and(|(kind, _)| *kind == Kind::Pod);
    let (from, key) = match one.what {
        "pod.bound" => (Party::Scheduler, W::Bind),
        "pod.unschedulable" => (Party::Scheduler, W::Unschedulable),
        "pod.ready" if field(one, "ready") == "true" => (kubelet, W::Ready),
        "pod.ready" if is_marked => (Party::Controller, W::MarkedUnready),
        "pod.ready" => (kubelet, W::Unready),
        "pod.restarted" => (kubelet, W::Restarted),
        "pod.phase" if ["Succeeded", "Failed"].contains(&field(one, "to")) => (kubelet, W::Ended),
        "node.ready" if field(one, "status") == "Unknown" => (Party::Controller, W::Silent),
        "node.ready" => (kubelet, W::NodeStatus),
        "event" if is_of_kubelet && field(one, "reason") == "Started" => {
            return Some((kubelet, Party::Runtime, W::Start));
        }
        "event" if is_of_kubelet && field(one, "type") == "Warning" => (kubelet, W::Trouble),
        _ => return None,
    };
    Some((from, Party::Api, key))
}
