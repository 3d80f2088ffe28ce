//! The causes view (Neden?): renders the causal explanation of an object, a recorded event, a process or a
//! message.

use crate::api::{Event, Kind, ObjectKey, Resource as _};
use crate::dashboard::page_model::{Block, ChainLink, Page, Role, Target, Text};
use crate::dashboard::picture::RecentEvent;
use crate::dashboard::view_context::ViewContext;
use crate::narration::explanation::{Explanation, Finding, Relation, Subject, Wait, flatten};
use crate::narration::{LineSeverity, fact_sentence, number_format, object_state};
use crate::observe::FactId;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::why::CauseViewText;

use super::Replayed;
use super::shared_helpers::{process_name, role_for_severity};

/// The target that stands for the cluster as a whole.
pub(crate) fn whole_cluster() -> Target {
    Target::Named("cluster/all".to_owned())
}

const COMPONENT_PREFIX: &str = "component/";

/// The target that stands for all processes of a control plane component, such as `kube-scheduler`.
pub(super) fn component_target(name: &str) -> Target {
    Target::Named(format!("{COMPONENT_PREFIX}{name}"))
}

/// Converts a target that the user can select into the subject to explain.
pub fn target_subject(cx: &ViewContext<'_>, target: &Target) -> Option<Subject> {
    match target {
        // An Event has no state of its own, so the question is about the object that it concerns.
        Target::Object(Kind::Event, key) => {
            let object = &cx.seen.model.get(Kind::Event, key).and_then(Event::of)?.involved_object;
            let key = ObjectKey::new(object.namespace.clone(), object.name.clone());
            Some(Subject::Object(object.kind, key))
        }
        Target::Object(kind, key) => Some(Subject::Object(*kind, key.clone())),
        Target::Fact(id) => Some(Subject::Fact(*id)),
        Target::Process(slot) => Some(Subject::Process(*slot)),
        Target::Message(event) | Target::Call(event) => {
            cx.seen.facts.behind(*event).map(Subject::Fact)
        }
        Target::Named(_) if *target == whole_cluster() => Some(Subject::Cluster),
        Target::Named(name) if name.starts_with(COMPONENT_PREFIX) => {
            Subject::named(cx.run, name.trim_start_matches(COMPONENT_PREFIX))
        }
        Target::Named(name) => Subject::client(
            cx.run,
            name.trim_start_matches(super::details::request_details::TARGET_PREFIX),
        )
        .map(Subject::Client),
        Target::Moment(_) => None,
    }
}

/// Explains a subject, with a causal chain that agrees with the replays.
fn explain_with_replays(
    cx: &ViewContext<'_>,
    subject: &Subject,
    replayed: Replayed<'_>,
) -> Explanation {
    let mut explanation = cx.explain(subject);
    if let Some(result) = replayed.result {
        result.correct_chain(&mut explanation, cx.run);
    }
    explanation
}

/// Draws the explanation of a subject, including the replay results.
pub fn replayed_explanation_blocks(
    cx: &ViewContext<'_>,
    subject: &Subject,
    replayed: Replayed<'_>,
) -> Vec<Block> {
    subject_blocks(cx, subject, &explain_with_replays(cx, subject, replayed), replayed)
}

/// Whether a subject is explained by a card. A fact has no state to summarize, and a learner who has to find
/// the cause needs every fact.
fn has_card(cx: &ViewContext<'_>, subject: &Subject) -> bool {
    !cx.raw && !cx.hides_answers && !matches!(subject, Subject::Fact(_))
}

fn subject_blocks(
    cx: &ViewContext<'_>,
    subject: &Subject,
    explanation: &Explanation,
    replayed: Replayed<'_>,
) -> Vec<Block> {
    if has_card(cx, subject) {
        return super::card::card_blocks(cx, subject, explanation, replayed);
    }
    explanation_blocks(cx, explanation, if cx.raw { Replayed::default() } else { replayed })
}

/// Builds the page with the diagnosis of `target` and its causes, latest first.
pub fn causes_page(cx: &ViewContext<'_>, target: &Target) -> Page {
    replayed_causes_page(&ViewContext { raw: true, ..*cx }, target, Replayed::default())
}

/// Builds the card of `target` with the replay results, or its whole causal chain if `cx.raw` is set.
pub(crate) fn replayed_causes_page(
    cx: &ViewContext<'_>,
    target: &Target,
    replayed: Replayed<'_>,
) -> Page {
    if let Some(page) = view_specific_page(cx, target, replayed) {
        return page;
    }
    let subject = target_subject(cx, target);
    let explanation = subject.as_ref().map(|subject| explain_with_replays(cx, subject, replayed));
    let explanation = explanation.unwrap_or_default();
    let prose = |text: String| Block::Prose(vec![Text::new(Role::Faint, text)]);
    let blocks =
        subject.as_ref().map(|subject| subject_blocks(cx, subject, &explanation, replayed));
    let mut blocks = blocks.unwrap_or_default();
    let is_cluster = *target == whole_cluster();
    let note = match explanation.chain.len() {
        0 if is_cluster && !cx.hides_answers && explanation.is_well() => {
            blocks.splice(0..0, healthy_cluster_lines(cx).into_iter().map(prose));
            None
        }
        0 if blocks.is_empty() => Some(CauseViewText::Nothing),
        0 => None,
        _ if subject.as_ref().is_some_and(|subject| has_card(cx, subject)) => None,
        1 => {
            (explanation.diagnosis.is_empty() && !cx.hides_answers).then_some(CauseViewText::Alone)
        }
        _ => Some(CauseViewText::HowToRead),
    };
    blocks.extend(note.map(|note| prose(note.text(cx.lang).to_owned())));
    let title = match target {
        Target::Object(kind, key) => {
            let (kind, key) = if let Some(Subject::Object(kind, key)) = &subject {
                (kind, key)
            } else {
                (kind, key)
            };
            // Show the cluster's Events next to the simulator's explanation.
            blocks.extend(super::details::object_detail::latest_event_blocks(cx, *kind, key));
            fact_sentence::object_name(*kind, key)
        }
        Target::Process(slot) => process_name(cx, *slot),
        Target::Named(_) if is_cluster => CauseViewText::Cluster.text(cx.lang).to_owned(),
        Target::Named(name) => name.strip_prefix(COMPONENT_PREFIX).unwrap_or_default().to_owned(),
        Target::Fact(_) | Target::Message(_) | Target::Call(_) | Target::Moment(_) => String::new(),
    };
    Page { title: Text::new(Role::Strong, title), blocks }
}

fn severity_text(cx: &ViewContext<'_>, severity: LineSeverity, sentence: &str) -> Text {
    let role = role_for_severity(severity);
    if role.sign(cx.ascii).is_some() {
        Text::state(role, sentence, cx.ascii)
    } else {
        Text::new(role, sentence)
    }
}

/// Builds the line for a delay, such as a timeout. It is shown in faint text and without a timestamp, below
/// the event that it delayed.
fn wait_link(cx: &ViewContext<'_>, wait: &Wait, depth: u32) -> ChainLink {
    ChainLink {
        target: None,
        depth: depth + 1,
        at: String::new(),
        text: Text::new(Role::Faint, wait.sentence(cx.lang)),
    }
}

fn cause_links(cx: &ViewContext<'_>, explanation: &Explanation) -> Vec<ChainLink> {
    let mut links = Vec::new();
    for link in &explanation.chain {
        let text = match link.relation {
            Relation::After | Relation::Later => {
                Text::new(Role::Faint, format!("{} {}", link.relation.word(cx.lang), link.text))
            }
            Relation::Effect | Relation::Because | Relation::Besides => {
                severity_text(cx, link.severity, &link.text)
            }
        };
        let (target, at) = (
            link.is_fact.then_some(Target::Fact(link.fact)),
            number_format::format_timestamp(cx.lang, link.at),
        );
        links.push(ChainLink { target, depth: link.depth, at, text });
        links.extend(link.waits.iter().map(|wait| wait_link(cx, wait, link.depth)));
    }
    links
}

/// Draws findings as a tree, with the waits that the chain of `shown` lacks.
pub(super) fn finding_links(
    cx: &ViewContext<'_>,
    findings: &[Finding],
    shown: &Explanation,
) -> Vec<ChainLink> {
    let mut links = Vec::new();
    for (depth, finding) in flatten(findings) {
        let depth = u32::try_from(depth).unwrap_or(0);
        let text = if depth == 0 {
            severity_text(cx, finding.level.severity(), &finding.text)
        } else {
            Text::plain(finding.text.as_str())
        };
        links.push(ChainLink { target: None, depth, at: String::new(), text });
        links.extend(shown.wait_outside_chain(finding).map(|wait| wait_link(cx, wait, depth)));
    }
    links
}

/// Appends `links`, if there are any. They get a heading unless they begin the page.
pub(super) fn section(
    cx: &ViewContext<'_>,
    blocks: &mut Vec<Block>,
    heading: CauseViewText,
    links: Vec<ChainLink>,
) {
    if !links.is_empty() {
        let heading = Block::Heading(Text::new(Role::Title, heading.text(cx.lang)));
        blocks.extend((!blocks.is_empty()).then_some(heading));
        blocks.push(Block::Chain(links));
    }
}

/// Draws the diagnosis, the replays' results, the causal chain and then the remarks. The results precede the
/// chain, which often fills the screen.
pub(super) fn explanation_blocks(
    cx: &ViewContext<'_>,
    explanation: &Explanation,
    replayed: Replayed<'_>,
) -> Vec<Block> {
    let [diagnosis, remarks] = [&explanation.diagnosis, &explanation.remarks]
        .map(|findings| finding_links(cx, findings, explanation));
    let mut blocks = Vec::from_iter((!diagnosis.is_empty()).then_some(Block::Chain(diagnosis)));
    blocks.extend(replayed.blocks(cx));
    section(cx, &mut blocks, CauseViewText::Causes, cause_links(cx, explanation));
    section(cx, &mut blocks, CauseViewText::Remarks, remarks);
    blocks
}

/// Builds the explanation page for a selected item that only one particular view can interpret.
fn view_specific_page(
    cx: &ViewContext<'_>,
    target: &Target,
    replayed: Replayed<'_>,
) -> Option<Page> {
    match target {
        Target::Call(id) => super::api_requests::explain_call(cx, *id),
        Target::Named(name) => super::etcd::etcd_key_explanation_page(cx, name)
            .or_else(|| super::controllers::explain_controller(cx, name))
            .or_else(|| super::details::request_details::explain_client(cx, name, replayed)),
        Target::Object(kind, key) => super::map::explanation_page(cx, *kind, key),
        Target::Fact(_) | Target::Process(_) | Target::Message(_) | Target::Moment(_) => None,
    }
}

/// What to say of a cluster without a diagnosis. No object shows a slow link, so only the clients' latency does.
fn healthy_cluster_lines(cx: &ViewContext<'_>) -> Vec<String> {
    const MAX_CLIENTS: usize = 3;
    let clients = &cx.seen.metrics.clients;
    if clients.is_empty() || !cx.run.has_slowing_fault() {
        return vec![CauseViewText::NothingWrong.text(cx.lang).to_owned()];
    }

    let mut lines = vec![CauseViewText::Slowed.text(cx.lang).to_owned()];
    for client in clients.keys().take(MAX_CLIENTS) {
        let remarks = cx.explain(&Subject::Client(client.clone())).remarks;
        lines.extend(remarks.into_iter().next().map(|summary| summary.text));
    }
    lines
}

/// An object's causal chain for embedding in another page, or `None` if no facts concern it.
pub(super) fn object_cause_chain(
    cx: &ViewContext<'_>,
    kind: Kind,
    key: &ObjectKey,
) -> Option<Block> {
    let links = cause_links(cx, &cx.explain(&Subject::Object(kind, key.clone())));
    (!links.is_empty()).then_some(Block::Chain(links))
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
    let events = super::details::object_detail::recent_events(cx, EVENTS_MAX);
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
    let events = super::details::object_detail::recent_events(cx, LINES_MAX);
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

/// A fact's causal chain for embedding in another page.
pub(super) fn fact_cause_chain(cx: &ViewContext<'_>, id: FactId) -> Block {
    Block::Chain(cause_links(cx, &cx.explain(&Subject::Fact(id))))
}
