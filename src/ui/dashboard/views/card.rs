//! The short form of an explanation: one sentence, its reasons, the replays' results, and phases or a timeline.

use crate::api::Object;
use crate::api::well_known_constants::READY;
use crate::dashboard::page_model::{Block, ChainLink, Role, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::SimTime;
use crate::narration::explanation::{
    EarlierProblem, Explanation, Finding, Link, Relation, Subject, leading_findings,
};
use crate::narration::fact_sentence::object_name;
use crate::narration::number_format::rounded_duration;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::why::CauseViewText;

use super::other_problems::other_problems;
use super::replayed::line;
use super::shared_helpers::{role_for_severity, status_line};
use super::why::{finding_links, section};
use super::{Replayed, capitalize_sentence};

/// The maximum number of entries in a timeline, and of phases.
const MAX_ENTRIES: usize = 5;

/// The target of the line that opens the whole causal chain.
pub fn whole_chain() -> Target {
    Target::Named("chain/all".to_owned())
}

fn format_time(cx: &ViewContext<'_>, at: SimTime) -> String {
    rounded_duration(cx.lang, at.since(SimTime::ZERO))
}

/// Turns a clause into a sentence that follows the symbol of `role`.
pub(super) fn sentence(cx: &ViewContext<'_>, role: Role, clause: &str) -> Text {
    let text = format!("{}.", capitalize_sentence(clause.trim_end_matches('.'), cx.lang));
    match role.sign(cx.ascii) {
        Some(_) => status_line(cx, role, &text),
        None => Text::new(Role::Strong, text),
    }
}

/// Describes an object that exists and has no problem.
fn describe_healthy(cx: &ViewContext<'_>, subject: &Subject) -> Option<String> {
    let Subject::Object(kind, key) = subject else { return None };
    if let Object::Pod(pod) = cx.seen.model.get(*kind, key)?
        && pod.is_ready()
        && let Some(since) =
            pod.status.conditions.get(&READY).and_then(|ready| ready.last_transition_time)
    {
        let args = [("node", pod.spec.node_name.to_string()), ("at", format_time(cx, since.0))];
        return Some(CauseViewText::PodReady.fill(cx.lang, &args));
    }
    Some(CauseViewText::NoProblem.fill(cx.lang, &[("name", object_name(*kind, key))]))
}

/// The sentence with which a card begins: the main finding, or else that an object is well.
fn opening(
    cx: &ViewContext<'_>,
    subject: &Subject,
    explanation: &Explanation,
    main: Option<&Finding>,
) -> Option<Text> {
    if let Some(finding) = main {
        return Some(sentence(cx, role_for_severity(finding.level.severity()), &finding.text));
    }
    let text = describe_healthy(cx, subject).filter(|_| explanation.is_well())?;
    Some(sentence(cx, Role::Good, &text))
}

pub(super) fn last_change(cx: &ViewContext<'_>, explanation: &Explanation) -> Option<Text> {
    let latest = explanation.chain.first()?;
    let args = [("at", format_time(cx, latest.at)), ("event", latest.text.clone())];
    Some(sentence(cx, Role::Plain, &CauseViewText::LastChange.fill(cx.lang, &args)))
}

/// Shortens a causal chain to its root, its effect and the facts that ended a wait, in the order of time. The
/// steps that came after the problem had begun follow.
fn timeline(cx: &ViewContext<'_>, explanation: &Explanation) -> Vec<ChainLink> {
    let root = explanation.root().map(|root| root.fact);
    let causes = explanation.chain.iter().take_while(|link| link.relation.is_causal());
    let is_kept =
        |link: &&Link| link.relation == Relation::Effect || link.is_fact && Some(link.fact) == root;
    let mut links: Vec<&Link> =
        causes.filter(|link| is_kept(link) || !link.waits.is_empty()).collect();
    if links.len() > MAX_ENTRIES {
        links.drain(1..=links.len() - MAX_ENTRIES);
    }
    let entry = |link: &Link| {
        let text = if link.relation == Relation::Later {
            format!("{} {}", link.relation.word(cx.lang), link.text)
        } else {
            link.text.clone()
        };
        ChainLink {
            target: link.is_fact.then_some(Target::Fact(link.fact)),
            at: format_time(cx, link.at),
            ..line(0, Role::Plain, text)
        }
    };
    let later = explanation.chain.iter().filter(|link| link.relation == Relation::Later);
    links.into_iter().rev().chain(later).map(entry).collect()
}

/// Whether a chain consists only of a step that a `cause:` line names.
fn is_blamed_step(cx: &ViewContext<'_>, chain: &[Link], replayed: Replayed<'_>) -> bool {
    let ([link], Some(result)) = (chain, replayed.result) else { return false };
    let problems = result.problems.iter();
    let mut steps = problems.flat_map(|problem| result.causes.steps_of(problem, cx.run, cx.lang));
    steps.any(|step| step.fact == Some(link.fact))
}

/// Lists the phases of a problem. Of many, only the first and the last ones are listed.
fn phase_links(cx: &ViewContext<'_>, problem: &EarlierProblem) -> Vec<ChainLink> {
    let phases = problem.phases.iter().map(|phase| {
        vec![line(0, Role::Strong, phase.label(cx.lang)), line(1, Role::Plain, phase.text.as_str())]
    });
    let mut phases: Vec<Vec<ChainLink>> = phases.collect();
    if phases.len() > MAX_ENTRIES {
        let omitted = MAX_ENTRIES / 2..phases.len() - MAX_ENTRIES / 2;
        let text = CauseViewText::MorePhases.fill(cx.lang, &[("count", omitted.len().to_string())]);
        phases.splice(omitted, [vec![line(0, Role::Plain, text)]]);
    }
    phases.concat()
}

/// Lists what else is wrong in the cluster, because the card's subject would draw attention from it.
fn other_problem_links(cx: &ViewContext<'_>, explanation: &Explanation) -> Vec<ChainLink> {
    let findings = leading_findings(cx.run, cx.lang);
    let others = other_problems(cx, &findings, &explanation.diagnosis);
    let others: Vec<Finding> = others.into_iter().cloned().collect();
    finding_links(cx, &others, &Explanation::default())
}

pub(super) fn card_blocks(
    cx: &ViewContext<'_>,
    subject: &Subject,
    explanation: &Explanation,
    replayed: Replayed<'_>,
) -> Vec<Block> {
    let (mut findings, mut remarks) = (&explanation.diagnosis[..], &explanation.remarks[..]);
    // A client's first remark sums up all its earlier losses. The causes and the phases belong to one outage, so
    // the card opens with that outage once it is known. The phases tell the reasons better than the other remarks.
    if findings.is_empty() && matches!(subject, Subject::Client(_)) {
        let (losses, others) = remarks.split_at(remarks.len().min(1));
        (findings, remarks) =
            if replayed.phases.is_some() { (findings, losses) } else { (losses, others) };
    }
    let mut first = finding_links(cx, findings, &Explanation::default());
    // A problem that has ended is not in the diagnosis, so it needs a sentence of its own.
    let mut earlier = replayed.phases.filter(|_| first.is_empty()).map(|problem| {
        sentence(cx, Role::Plain, &format!("{}: {}", problem.period(cx.lang), problem.summary))
    });
    let opening = opening(cx, subject, explanation, findings.first()).or_else(|| earlier.take());
    let link = |text| ChainLink { text, ..line(0, Role::Plain, "") };
    if let Some(text) = opening.or_else(|| last_change(cx, explanation)) {
        first.splice(..first.len().min(1), [link(text)]);
    }
    first.extend(earlier.map(link));
    let mut blocks = Vec::from_iter((!first.is_empty()).then_some(Block::Chain(first)));
    let phases = replayed.phases.map(|problem| phase_links(cx, problem)).unwrap_or_default();
    // A chain of nothing but its step would only repeat the `cause:` line.
    let is_repeated = is_blamed_step(cx, &explanation.chain, replayed);
    let shows_timeline = phases.is_empty() && !is_repeated;
    let mut entries = if shows_timeline { timeline(cx, explanation) } else { Vec::new() };
    blocks.extend(replayed.cause_block(cx));
    // If the subject is healthy, the user is asking about its history, so the other problems are listed last.
    let mut others = other_problem_links(cx, explanation);
    if !explanation.diagnosis.is_empty() {
        section(cx, &mut blocks, CauseViewText::OtherProblems, std::mem::take(&mut others));
    }
    section(cx, &mut blocks, CauseViewText::Phases, phases);
    blocks.extend(replayed.remedy_blocks(cx));
    let has_timeline = !entries.is_empty();
    if !explanation.chain.is_empty() && !is_repeated {
        let key = replayed.why_key.map(|key| format!("{key}: ")).unwrap_or_default();
        let label = format!("{key}{}", CauseViewText::WholeChain.text(cx.lang));
        entries.push(ChainLink { target: Some(whole_chain()), ..line(0, Role::Accent, label) });
    }
    if has_timeline {
        section(cx, &mut blocks, CauseViewText::Causes, entries);
    } else if !entries.is_empty() {
        blocks.push(Block::Chain(entries));
    }
    let remarks = finding_links(cx, remarks, &Explanation::default());
    section(cx, &mut blocks, CauseViewText::Remarks, remarks);
    section(cx, &mut blocks, CauseViewText::OtherProblems, others);
    blocks
}
