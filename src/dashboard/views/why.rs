//! The causal chain view (Neden?): the causes of an object's state, a fact, a process or a message.

use crate::api::{ConditionStatus, Kind, Node, ObjectKey, Resource as _, well_known_constants};
use crate::dashboard::autoscaling::{Cause, behind_scaling};
use crate::dashboard::page_model::{Block, Link, Page, Role, Target, Text};
use crate::dashboard::picture::Entry;
use crate::dashboard::view_context::Scene;
use crate::kernel::KernelNote;
use crate::kernel::Slot;
use crate::narration::fact_sentence;
use crate::narration::number_format;
use crate::narration::object_state;
use crate::observe::{Fact, FactId, Reason, What, chain, explain_held};
use crate::texts::Key as _;
use crate::texts::dashboard::views::why::WhyWords;
use crate::wire::Note;

use super::shared_helpers::{first_said, last_heartbeat, process_name};

/// The page of reasons for `target`, the latest first.
#[must_use]
pub fn why(scene: &Scene<'_>, target: &Target) -> Page {
    if let Some(page) = of_view(scene, target) {
        return page;
    }
    let facts = &scene.seen.facts;
    let (title, reasons) = match target {
        Target::Object(kind, key) => {
            (fact_sentence::object(*kind, key), of_object(scene, *kind, key))
        }
        Target::Fact(id) => (String::new(), known(scene, Some(*id))),
        Target::Process(slot) => {
            (process_name(scene, *slot), known(scene, of_process(scene, *slot)))
        }
        Target::Message(event) | Target::Call(event) => {
            (String::new(), known(scene, facts.behind(*event)))
        }
        Target::Moment(_) | Target::Named(_) => (String::new(), Vec::new()),
    };
    let prose = |key: WhyWords| Block::Prose(vec![Text::new(Role::Faint, key.text(scene.lang))]);
    let blocks = match reasons.as_slice() {
        [] => vec![prose(WhyWords::Nothing)],
        _ => {
            let links = links(scene, &reasons);
            let note = if links.len() > 1 { WhyWords::HowToRead } else { WhyWords::Alone };
            vec![Block::Chain(links), prose(note)]
        }
    };
    // What the cluster itself wrote about it stands beside what Prova knows.
    let events = if let Target::Object(kind, key) = target {
        super::object_detail::last_events(scene, *kind, key)
    } else {
        Vec::new()
    };
    Page { title: Text::new(Role::Strong, title), blocks: [blocks, events].concat() }
}

/// The reasons for what only its own view knows.
fn of_view(scene: &Scene<'_>, target: &Target) -> Option<Page> {
    match target {
        Target::Call(id) => super::api_requests::why(scene, *id),
        Target::Named(name) => {
            let asked = [super::etcd::why, super::controllers::why, super::request_details::why];
            asked.iter().find_map(|why| why(scene, name))
        }
        Target::Object(kind, key) => super::map::why_by_hand(scene, *kind, key),
        Target::Fact(_) | Target::Process(_) | Target::Message(_) | Target::Moment(_) => None,
    }
}

/// The chain behind an object, as a part of another page; none where nothing was seen of it.
pub(super) fn behind_object(scene: &Scene<'_>, kind: Kind, key: &ObjectKey) -> Option<Block> {
    let reasons = of_object(scene, kind, key);
    (!reasons.is_empty()).then(|| Block::Chain(links(scene, &reasons)))
}

/// What else is known, for a column that has room: the object itself, and what the cluster wrote
/// last.
#[must_use]
pub fn known_beside(scene: &Scene<'_>, target: Option<&Target>) -> Vec<Block> {
    const EVENTS: usize = 12;
    const LONG: usize = 100;
    let mut blocks = Vec::new();
    if let Some(Target::Object(kind, key)) = target
        && let Some(object) = scene.seen.model.get(*kind, key)
    {
        // What fills half the column says less than what it pushes out.
        let rows = object_state::rows(object, &scene.seen.model, scene.lang).into_iter();
        let rows = rows.filter(|(_, value)| value.chars().count() <= LONG);
        let rows = rows.map(|(label, value)| (label.to_owned(), Text::plain(value)));
        blocks.push(Block::Heading(Text::new(Role::Title, fact_sentence::object(*kind, key))));
        blocks.push(Block::Pairs(rows.collect()));
    }
    let events = super::object_detail::recent_events(scene, EVENTS);
    if !events.is_empty() {
        // Alone they have their name on the panel.
        let title = Text::new(Role::Title, WhyWords::Recent.text(scene.lang));
        blocks.extend(target.map(|_| Block::Heading(title)));
        blocks.push(Block::Prose(events));
    }
    blocks
}

/// So many lines fill the room of any page.
const LINES: usize = 40;

/// The last Events of the cluster as a page of their own; none where there are none.
#[must_use]
pub fn last_events(scene: &Scene<'_>) -> Option<Page> {
    let events = super::object_detail::recent_events(scene, LINES);
    let title = Text::new(Role::Faint, WhyWords::Recent.text(scene.lang));
    (!events.is_empty()).then(|| Page { title, blocks: vec![Block::Prose(events)] })
}

/// The lines below the map, and those before them, the newest first; none before anything has happened.
#[must_use]
pub fn last_happened(scene: &Scene<'_>) -> Option<Page> {
    let entries = super::map::recent_events::last(scene, LINES).into_iter().rev();
    let link =
        |one: Entry| Link { target: None, depth: 0, at: one.at, text: Text::plain(one.text) };
    let links: Vec<Link> = entries.map(link).collect();
    let title = Text::new(Role::Faint, WhyWords::Happened.text(scene.lang));
    (!links.is_empty()).then(|| Page { title, blocks: vec![Block::Chain(links)] })
}

/// What explains an object. A node whose machine has just died tells nothing of it yet: the fault
/// that is newer than all that the cluster knows is the reason then.
fn of_object(scene: &Scene<'_>, kind: Kind, key: &ObjectKey) -> Vec<Reason> {
    let (facts, now) = (&scene.seen.facts, scene.run.now());
    let told = explain_held(scene.seen, (kind, key), now);
    let at = |id: FactId| facts.get(id).map(|fact| fact.at);
    let struck = (kind == Kind::Node).then(|| facts.fault_on(&key.name)).flatten();
    let unsaid = struck.filter(|id| {
        let since = at(*id);
        since <= Some(now) && since > told.first().and_then(|newest| at(newest.fact))
    });
    unsaid.map_or(told, |id| chain(facts, id))
}

/// The chain behind one fact, as a part of another page.
pub(super) fn of_fact(scene: &Scene<'_>, id: FactId) -> Block {
    Block::Chain(links(scene, &known(scene, Some(id))))
}

/// The chain behind a fact that was seen already.
fn known(scene: &Scene<'_>, id: Option<FactId>) -> Vec<Reason> {
    let facts = &scene.seen.facts;
    let id = id.filter(|id| facts.get(*id).is_some());
    id.map_or_else(Vec::new, |id| chain(facts, id))
}

/// The newest fact about the life of a process, about the fault on its machine or about its part in
/// an election; else what it did last.
fn of_process(scene: &Scene<'_>, slot: Slot) -> Option<FactId> {
    let facts = &scene.seen.facts;
    let about = |what: &What| match what {
        What::Noted(Note::Kernel(
            KernelNote::Crashed(it)
            | KernelNote::Restarted(it)
            | KernelNote::Paused(it)
            | KernelNote::Resumed(it),
        )) => *it == slot,
        What::Noted(_) | What::Changed(_) => false,
    };
    let life = facts.iter().filter(|(_, fact)| about(&fact.what)).last().map(|(id, _)| id);
    let machine = scene.seen.directory.machine_of(slot);
    let fault = machine.and_then(|machine| facts.fault_on(&machine.name));
    let did = || facts.iter().filter(|(_, fact)| fact.actor == slot).last().map(|(id, _)| id);
    let votes = |fact: &Fact| fact.actor == slot && matches!(fact.what, What::Noted(Note::Raft(_)));
    let role = facts.iter().filter(|(_, fact)| votes(fact)).last().map(|(id, _)| id);
    life.or(fault).max(role).or_else(did)
}

fn links(scene: &Scene<'_>, reasons: &[Reason]) -> Vec<Link> {
    let facts = &scene.seen.facts;
    let one = |reason: &Reason| {
        let fact = facts.get(reason.fact)?;
        Some(Link {
            target: Some(Target::Fact(reason.fact)),
            depth: reason.depth,
            at: number_format::moment(scene.lang, fact.at),
            text: first_said(fact, scene),
        })
    };
    let both = |Cause { reason, told }: Cause| match told {
        None => [one(&reason), silence(scene, &reason)],
        Some((at, text)) => {
            let at = number_format::moment(scene.lang, at);
            [Some(Link { target: None, depth: reason.depth, at, text: Text::plain(text) }), None]
        }
    };
    behind_scaling(scene.run, reasons, scene.lang).into_iter().flat_map(both).flatten().collect()
}

/// What lies between a fault and a node that is given up: heartbeats that did not come.
fn silence(scene: &Scene<'_>, reason: &Reason) -> Option<Link> {
    let fact = scene.seen.facts.get(reason.fact)?;
    let What::Changed(change) = &fact.what else { return None };
    let given_up = |node: &Node| {
        node.status.conditions.status(&well_known_constants::READY)
            == Some(ConditionStatus::Unknown)
    };
    let node = change.new.as_ref().and_then(Node::of).filter(|node| given_up(node))?;
    // What else changes of a silent node has this behind it, and not in it.
    if change.old.as_ref().and_then(Node::of).is_some_and(|node| given_up(node)) {
        return None;
    }
    let last = last_heartbeat(scene, &node.metadata.name).filter(|last| *last < fact.at)?;
    let grace = scene.run.sim().world().silence_allowed()?;
    let args = [
        ("span", number_format::span(scene.lang, fact.at.since(last))),
        ("grace", number_format::short(scene.lang, grace)),
    ];
    Some(Link {
        target: None,
        depth: reason.depth + 1,
        at: number_format::moment(scene.lang, last),
        text: Text::new(Role::Warning, WhyWords::Silence.fill(scene.lang, &args)),
    })
}
