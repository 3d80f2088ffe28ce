//! The headline of a page: what it shows at this moment, in plain words.
//!
//! A view names its own with `View::headed`. Pictures and diagrams carry theirs, and the pages that
//! all views share (an object, a process, a fact, a message, the causes) get theirs here.

use crate::api::{Kind, Node, Object, ObjectKey, well_known_constants};
use crate::dashboard::page_model::{Block, Page, Role, Target, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::Scene;
use crate::kernel::{ActorState, EventId, Span};
use crate::lab::Outcome;
use crate::narration::verdict::broken_property;
use crate::narration::{fact_sentence, number_format, observed_values};
use crate::scenario::expect::Expectation;
use crate::texts::Key as _;
use crate::texts::dashboard::views::headlines::Frame as W;
use crate::texts::etcd_properties::EtcdWords;

use super::View;
use super::shared_helpers::{
    age, availability, first_said, in_order, node_state, pod_state, process_name, shown,
};

/// So many objects are named in a headline.
const NAMED_MAX: usize = 3;

/// A headline of two sentences; the second may be empty.
pub(super) fn new(says: impl Into<String>, more: impl Into<String>) -> Headline {
    Headline { says: says.into(), more: more.into(), ..Headline::default() }
}

impl View {
    /// The headline of the page that this view made of a scene.
    pub(in crate::dashboard) fn headline(&self, scene: &Scene<'_>, page: &Page) -> Headline {
        if let Some(says) = self.why_empty(scene) {
            return new(says, "");
        }
        if let Some(says) = just_broken(scene) {
            return new(says, "");
        }
        let has_own = matches!(page.blocks.first(), Some(Block::Diagram(_)));
        let of_view = || self.headline.map(|headline| headline(scene));
        let found = match scene.inside {
            _ if page.picture().is_some() => None,
            None | Some(Target::Moment(_)) => of_view(),
            Some(_) if has_own => None,
            // A list of what the picture shows has the picture's headline.
            Some(Target::Named(_)) => {
                of_view().or_else(|| Some((self.page)(scene).picture()?.head().clone()))
            }
            Some(target) => of_target(scene, target),
        };
        found.unwrap_or_else(|| of_page(page))
    }
}

/// The first property of etcd, or guarantee of Kubernetes, that broke in the last second: no picture
/// shows that.
fn just_broken(scene: &Scene<'_>) -> Option<String> {
    if scene.inside.is_some() || scene.asks {
        return None;
    }
    let of_etcd = super::raft_election::recent_violation(scene);
    of_etcd.map(|broken| broken_property(broken, scene.lang)).or_else(|| broken_guarantee(scene))
}

fn broken_guarantee(scene: &Scene<'_>) -> Option<String> {
    let (run, lang) = (scene.run, scene.lang);
    let mut all = run.plan().expect.iter().map(|own| &own.value);
    if !all.clone().any(|own| matches!(own, Expectation::Guarantee(_))) {
        return None;
    }
    run.outcomes().into_iter().find_map(|outcome| {
        let (Some(Expectation::Guarantee(guarantee)), Outcome::Broken(found)) =
            (all.next(), outcome)
        else {
            return None;
        };
        let args = [
            ("property", guarantee.name.value.clone()),
            ("at", number_format::moment(lang, found.at)),
            ("seen", observed_values::sentence(&found.seen, lang)),
        ];
        (run.now() < found.at + Span::secs(1)).then(|| EtcdWords::Broken.fill(lang, &args))
    })
}

/// What a page says of itself: in its picture, its diagram, its title or its first paragraph.
pub(in crate::dashboard) fn of_page(page: &Page) -> Headline {
    let title = words(&page.title);
    match page.blocks.first() {
        Some(Block::Picture(picture)) => picture.head().clone(),
        Some(Block::Diagram(diagram)) => new(words(&diagram.says), ""),
        Some(Block::Prose(texts)) if title.is_empty() => {
            new(texts.first().map(words).unwrap_or_default(), "")
        }
        Some(_) | None => new(title, ""),
    }
}

/// The two ends of a chain of causes.
pub(in crate::dashboard) fn of_causes(scene: &Scene<'_>, page: &Page) -> Headline {
    let lang = scene.lang;
    match page.blocks.first() {
        Some(Block::Chain(links)) => match links.as_slice() {
            [asked, .., first] => new(
                W::FirstCause.fill(lang, &[("what", words(&first.text))]),
                W::Effect.fill(lang, &[("what", words(&asked.text))]),
            ),
            [only] => new(words(&only.text), W::NoCause.text(lang)),
            [] => of_page(page),
        },
        Some(Block::Prose(texts)) => new(texts.first().map(words).unwrap_or_default(), ""),
        Some(_) | None => of_page(page),
    }
}

/// A text without the sign of its state.
pub(super) fn words(text: &Text) -> String {
    let letters = text.letters();
    let role = text.0.first().map(|piece| piece.role).unwrap_or_default();
    let bare = |ascii| letters.strip_prefix(role.sign(ascii)?)?.strip_prefix(' ');
    bare(false).or_else(|| bare(true)).unwrap_or(&letters).trim().to_owned()
}

fn of_target(scene: &Scene<'_>, target: &Target) -> Option<Headline> {
    let lang = scene.lang;
    match target {
        Target::Object(kind, key) => Some(of_object(scene, *kind, key)),
        Target::Fact(id) => Some(new(words(&first_said(scene.seen.facts.get(*id)?, scene)), "")),
        Target::Process(slot) => {
            let key = match scene.run.sim().state(*slot) {
                ActorState::Running => W::ProcessRuns,
                ActorState::Paused => W::ProcessPaused,
                ActorState::Crashed => W::ProcessDown,
            };
            Some(new(key.fill(lang, &[("name", scene.seen.directory.name(*slot))]), ""))
        }
        Target::Message(id) => of_message(scene, *id),
        Target::Call(_) | Target::Moment(_) | Target::Named(_) => None,
    }
}

fn of_message(scene: &Scene<'_>, id: EventId) -> Option<Headline> {
    let delivery = scene.seen.tape.delivery(id)?;
    let key = match delivery.lost {
        Some(_) => W::MessageLost,
        None if delivery.is_timer() => W::Timer,
        None => W::MessageArrived,
    };
    let name = |slot| process_name(scene, slot);
    Some(new(key.fill(scene.lang, &[("from", name(delivery.from)), ("to", name(delivery.to))]), ""))
}

fn of_object(scene: &Scene<'_>, kind: Kind, key: &ObjectKey) -> Headline {
    let (lang, model) = (scene.lang, &scene.seen.model);
    let name = fact_sentence::object(kind, key);
    let Some(object) = model.get(kind, key) else {
        return new(W::ObjectGone.fill(lang, &[("name", name)]), "");
    };
    let says = match state(scene, object) {
        Some(state) => format!("{name}: {state}."),
        None => W::ObjectShown.fill(lang, &[("name", name)]),
    };
    let since = model.changed(kind, key).map(|(at, _)| age(Some(at), scene));
    new(says, since.map(|age| W::Changed.fill(lang, &[("age", age)])).unwrap_or_default())
}

/// How a pod, a node or a workload stands, in a few words.
fn state(scene: &Scene<'_>, object: &Object) -> Option<String> {
    if let Object::Pod(pod) = object {
        let (role, word) = pod_state(pod, &scene.seen.model);
        let is_unknown = role == Role::Unknown;
        return Some(if is_unknown {
            W::LastKnown.fill(scene.lang, &[("word", word)])
        } else {
            word
        });
    }
    if let Object::Node(node) = object {
        return Some(node_state(node).1.to_owned());
    }
    let (available, wanted) = availability(object)?;
    let args = [("ready", available.to_string()), ("wanted", wanted.to_string())];
    Some(W::ReadyOf.fill(scene.lang, &args))
}

/// The nodes, workloads and pods that are not as wanted. The system's come last.
pub(super) fn of_objects(scene: &Scene<'_>) -> Headline {
    let (lang, model) = (scene.lang, &scene.seen.model);
    let mut nodes: Vec<&Node> =
        model.of::<Node>().filter(|it| node_state(it).1 != "Ready").collect();
    nodes.sort_by_key(|node| in_order(&node.metadata.name));
    let nodes = nodes.iter().filter_map(|node| model.get(Kind::Node, &node.metadata.key()));
    let kinds = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];
    let lacks = |object: &&Object| availability(object).is_some_and(|(have, wanted)| have < wanted);
    let (system, own): (Vec<&Object>, Vec<&Object>) = (kinds.into_iter())
        .flat_map(|kind| model.all(kind))
        .filter(lacks)
        .partition(|object| object.meta().namespace == well_known_constants::NS_KUBE_SYSTEM);
    let mut all: Vec<&Object> = nodes.chain(own).collect();
    if all.is_empty() {
        // A pod without a workload has nobody to be counted by.
        let backlog = model.backlog();
        let pods = backlog.failing().map(|(_, key)| key).into_iter().chain(backlog.waiting());
        all.extend(pods.take(NAMED_MAX).filter_map(|key| model.get(Kind::Pod, key)));
        all.dedup_by_key(|pod| pod.key());
        all.extend(system);
    }
    let named = |object: &&Object| {
        format!("{} {}", shown(&object.key()), state(scene, object).unwrap_or_default())
    };
    let mut names: Vec<String> = all.iter().take(NAMED_MAX).map(named).collect();
    let rest = all.len() - names.len();
    names.extend((rest > 0).then(|| W::Others.fill(lang, &[("count", rest.to_string())])));
    match (all.is_empty(), model.count(Kind::Node)) {
        (false, _) => new(W::NotAsWanted.text(lang), format!("{}.", names.join("; "))),
        (true, _) if scene.run.plan().by_hand.is_some() => new(W::NoApi.text(lang), ""),
        (true, 0) => new(W::NoNodes.text(lang), ""),
        (true, _) => new(W::AsWanted.text(lang), ""),
    }
}
