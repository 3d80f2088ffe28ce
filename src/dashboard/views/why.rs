//! The causal chain view (Neden?): the causes of an object's state, a fact, a process or a message.

use crate::api::{ConditionStatus, Kind, Node, ObjectKey, Resource as _, well_known_constants};
use crate::dashboard::page_model::{Block, ChainLink, Page, Role, Target, Text};
use crate::dashboard::picture::RecentEvent;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{KernelNote, Slot};
use crate::narration::autoscaling::{CausalLink, extend_with_scaling_causes};
use crate::narration::{fact_sentence, number_format, object_state};
use crate::observe::{
    CausalChainEntry, Fact, FactId, FactKind, build_causal_chain, explain_with_blocker,
};
use crate::texts::Key as _;
use crate::texts::dashboard::views::why::CauseViewText;
use crate::wire::Note;

use super::shared_helpers::{fact_summary, last_heartbeat, process_name};

/// Builds the page that lists the causes of `target`, latest first.
pub fn causes_page(cx: &ViewContext<'_>, target: &Target) -> Page {
    if let Some(page) = view_specific_page(cx, target) {
        return page;
    }
    let facts = &cx.seen.facts;
    let (title, reasons) = match target {
        Target::Object(kind, key) => {
            (fact_sentence::object_name(*kind, key), object_causes(cx, *kind, key))
        }
        Target::Fact(id) => (String::new(), fact_causes(cx, Some(*id))),
        Target::Process(slot) => {
            (process_name(cx, *slot), fact_causes(cx, most_relevant_process_fact(cx, *slot)))
        }
        Target::Message(event) | Target::Call(event) => {
            (String::new(), fact_causes(cx, facts.behind(*event)))
        }
        Target::Moment(_) | Target::Named(_) => (String::new(), Vec::new()),
    };
    let prose = |key: CauseViewText| Block::Prose(vec![Text::new(Role::Faint, key.text(cx.lang))]);
    let blocks = match reasons.as_slice() {
        [] => vec![prose(CauseViewText::Nothing)],
        _ => {
            let links = cause_links(cx, &reasons);
            let note =
                if links.len() > 1 { CauseViewText::HowToRead } else { CauseViewText::Alone };
            vec![Block::Chain(links), prose(note)]
        }
    };
    // Show the cluster's Events next to the simulator's causal chain.
    let events = if let Target::Object(kind, key) = target {
        super::object_detail::latest_event_blocks(cx, *kind, key)
    } else {
        Vec::new()
    };
    Page { title: Text::new(Role::Strong, title), blocks: [blocks, events].concat() }
}

/// Builds the explanation page for a selected item that only one particular view can interpret.
fn view_specific_page(cx: &ViewContext<'_>, target: &Target) -> Option<Page> {
    match target {
        Target::Call(id) => super::api_requests::explain_call(cx, *id),
        Target::Named(name) => {
            let explainers = [
                super::etcd::etcd_key_explanation_page,
                super::controllers::explain_controller,
                super::request_details::explain_client,
            ];
            explainers.iter().find_map(|explain| explain(cx, name))
        }
        Target::Object(kind, key) => super::map::why_by_hand(cx, *kind, key),
        Target::Fact(_) | Target::Process(_) | Target::Message(_) | Target::Moment(_) => None,
    }
}

/// An object's causal chain for embedding in another page, or `None` if no facts concern it.
pub(super) fn object_cause_chain(
    cx: &ViewContext<'_>,
    kind: Kind,
    key: &ObjectKey,
) -> Option<Block> {
    let reasons = object_causes(cx, kind, key);
    (!reasons.is_empty()).then(|| Block::Chain(cause_links(cx, &reasons)))
}

/// Extra content for a side panel: the object's state and the cluster's latest Events.
pub fn side_panel_blocks(cx: &ViewContext<'_>, target: Option<&Target>) -> Vec<Block> {
    const EVENTS_MAX: usize = 12;
    const VALUE_LEN_MAX: usize = 100;
    let mut blocks = Vec::new();
    if let Some(Target::Object(kind, key)) = target
        && let Some(object) = cx.seen.model.get(*kind, key)
    {
        // Skip long values, which would push out more useful rows.
        let rows = object_state::rows(object, &cx.seen.model, cx.lang).into_iter();
        let rows = rows.filter(|(_, value)| value.chars().count() <= VALUE_LEN_MAX);
        let rows = rows.map(|(label, value)| (label.to_owned(), Text::plain(value)));
        blocks.push(Block::Heading(Text::new(Role::Title, fact_sentence::object_name(*kind, key))));
        blocks.push(Block::Pairs(rows.collect()));
    }
    let events = super::object_detail::recent_events(cx, EVENTS_MAX);
    if !events.is_empty() {
        // Without a target, the panel's title serves as the heading.
        let title = Text::new(Role::Title, CauseViewText::Recent.text(cx.lang));
        blocks.extend(target.map(|_| Block::Heading(title)));
        blocks.push(Block::Prose(events));
    }
    blocks
}

/// The maximum number of lines to list. It is large enough to fill any page.
const LINES_MAX: usize = 40;

/// A page of the cluster's latest Events, or `None` if there are none.
pub fn latest_events_page(cx: &ViewContext<'_>) -> Option<Page> {
    let events = super::object_detail::recent_events(cx, LINES_MAX);
    let title = Text::new(Role::Faint, CauseViewText::Recent.text(cx.lang));
    (!events.is_empty()).then(|| Page { title, blocks: vec![Block::Prose(events)] })
}

/// A longer version of the map's event log, newest first, or `None` if it is empty.
pub fn recent_activity_page(cx: &ViewContext<'_>) -> Option<Page> {
    let entries = super::map::recent_events::latest_event_entries(cx, LINES_MAX).into_iter().rev();
    let link = |entry: RecentEvent| ChainLink {
        target: None,
        depth: 0,
        at: entry.at,
        text: Text::plain(entry.text),
    };
    let links: Vec<ChainLink> = entries.map(link).collect();
    let title = Text::new(Role::Faint, CauseViewText::Happened.text(cx.lang));
    (!links.is_empty()).then(|| Page { title, blocks: vec![Block::Chain(links)] })
}

/// Returns the causes of an object's state. If a Node's machine had a fault after the Node last changed, the
/// causes of that fault are returned instead.
fn object_causes(cx: &ViewContext<'_>, kind: Kind, key: &ObjectKey) -> Vec<CausalChainEntry> {
    let (facts, now) = (&cx.seen.facts, cx.run.now());
    let reasons = explain_with_blocker(cx.seen, (kind, key), now);
    let at = |id: FactId| facts.get(id).map(|fact| fact.at);
    let fault = (kind == Kind::Node).then(|| facts.fault_on(&key.name)).flatten();
    let unreported = fault.filter(|id| {
        let since = at(*id);
        since <= Some(now) && since > reasons.first().and_then(|newest| at(newest.fact))
    });
    unreported.map_or(reasons, |id| build_causal_chain(facts, id))
}

/// A fact's causal chain for embedding in another page.
pub(super) fn fact_cause_chain(cx: &ViewContext<'_>, id: FactId) -> Block {
    Block::Chain(cause_links(cx, &fact_causes(cx, Some(id))))
}

/// Returns the causes of a history entry. The result is empty if the entry has not been recorded yet.
fn fact_causes(cx: &ViewContext<'_>, id: Option<FactId>) -> Vec<CausalChainEntry> {
    let facts = &cx.seen.facts;
    let id = id.filter(|id| facts.get(*id).is_some());
    id.map_or_else(Vec::new, |id| build_causal_chain(facts, id))
}

/// Returns the latest recorded event about a process's lifecycle, a fault on its host or its Raft role. Falls
/// back to the process's last action.
fn most_relevant_process_fact(cx: &ViewContext<'_>, slot: Slot) -> Option<FactId> {
    let facts = &cx.seen.facts;
    let is_lifecycle = |kind: &FactKind| match kind {
        FactKind::Noted(Note::Kernel(
            KernelNote::Crashed(actor)
            | KernelNote::Restarted(actor)
            | KernelNote::Paused(actor)
            | KernelNote::Resumed(actor),
        )) => *actor == slot,
        FactKind::Noted(_) | FactKind::Changed(_) => false,
    };
    let lifecycle =
        facts.iter().filter(|(_, fact)| is_lifecycle(&fact.what)).last().map(|(id, _)| id);
    let machine = cx.seen.directory.machine_of(slot);
    let fault = machine.and_then(|machine| facts.fault_on(&machine.name));
    let last_action =
        || facts.iter().filter(|(_, fact)| fact.actor == slot).last().map(|(id, _)| id);
    let is_raft =
        |fact: &Fact| fact.actor == slot && matches!(fact.what, FactKind::Noted(Note::Raft(_)));
    let role = facts.iter().filter(|(_, fact)| is_raft(fact)).last().map(|(id, _)| id);
    lifecycle.or(fault).max(role).or_else(last_action)
}

fn cause_links(cx: &ViewContext<'_>, reasons: &[CausalChainEntry]) -> Vec<ChainLink> {
    let facts = &cx.seen.facts;
    let to_link = |reason: &CausalChainEntry| {
        let fact = facts.get(reason.fact)?;
        Some(ChainLink {
            target: Some(Target::Fact(reason.fact)),
            depth: reason.depth,
            at: number_format::format_timestamp(cx.lang, fact.at),
            text: fact_summary(fact, cx),
        })
    };
    let to_links = |CausalLink { reason, description }: CausalLink| match description {
        None => [to_link(&reason), missed_heartbeats_link(cx, &reason)],
        Some((at, text)) => {
            let at = number_format::format_timestamp(cx.lang, at);
            [
                Some(ChainLink { target: None, depth: reason.depth, at, text: Text::plain(text) }),
                None,
            ]
        }
    };
    extend_with_scaling_causes(cx.run, reasons, cx.lang)
        .into_iter()
        .flat_map(to_links)
        .flatten()
        .collect()
}

/// Adds the missed heartbeats that link a fault to a node becoming `Unknown`.
fn missed_heartbeats_link(cx: &ViewContext<'_>, reason: &CausalChainEntry) -> Option<ChainLink> {
    let fact = cx.seen.facts.get(reason.fact)?;
    let FactKind::Changed(change) = &fact.what else { return None };
    let is_unknown = |node: &Node| {
        node.status.conditions.status(&well_known_constants::READY)
            == Some(ConditionStatus::Unknown)
    };
    let node = change.new.as_ref().and_then(Node::of).filter(|node| is_unknown(node))?;
    // Only the transition to `Unknown` gets this link, not later changes to the node.
    if change.old.as_ref().and_then(Node::of).is_some_and(|node| is_unknown(node)) {
        return None;
    }
    let last = last_heartbeat(cx, &node.metadata.name).filter(|last| *last < fact.at)?;
    let grace = cx.run.sim().world().silence_allowed()?;
    let args = [
        ("span", number_format::format_span(cx.lang, fact.at.since(last))),
        ("grace", number_format::compact_duration(cx.lang, grace)),
    ];
    Some(ChainLink {
        target: None,
        depth: reason.depth + 1,
        at: number_format::format_timestamp(cx.lang, last),
        text: Text::new(Role::Warning, CauseViewText::Silence.fill(cx.lang, &args)),
    })
}
