//! The scheduler view (Zamanlayıcı): recent scheduling decisions and their node scores.

use std::cmp::Reverse;

use crate::api::{Kind, ObjectKey};
use crate::cluster::{ActorRole, ElectionGroup};
use crate::dashboard::page_model::{
    Block, ChainLink, Column, Page, PageRow, Role, SizeTier, Table, Target, Text,
};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{OrderedMap, StableSort as _};
use crate::narration::number_format;
use crate::observe::{Fact, FactId, FactKind};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::headlines::SchedulerHeadline;
use crate::ui_texts::dashboard::views::scheduler as words;
use crate::ui_texts::dashboard::views::scheduler::SchedulerViewText;
use crate::wire::Note;
use crate::wire::observer_notes::{NodeScore, SchedulingDecisionNote};

use super::View;
use super::shared_helpers::{
    display_key, fact_summary, is_process_running, linked_row, number_text, numeric_column,
    text_column,
};

/// The maximum number of nodes in a decision's table, best first.
const NODES_MAX: usize = 40;

pub(super) const VIEW: View =
    View::new("scheduler", Some('6'), (words::NAME, words::HINT), build_scheduler_page)
        .with_detail_page(detail_page)
        .with_headline(headline)
        .with_kubernetes_required();

/// Builds a headline that explains why pods are pending. If no pod is pending, it explains the latest
/// scheduling decision.
fn headline(cx: &ViewContext<'_>) -> Headline {
    let (lang, model) = (cx.lang, &cx.seen.model);
    let new = super::headline::new;
    let waiting: usize = model.tally().on("").iter().map(|group| group.pods).sum();
    let leader =
        cx.run.sim().world().leader(ElectionGroup::Scheduler, |slot| is_process_running(cx, slot));
    let first = model.backlog().waiting().next().filter(|_| waiting > 0);
    let pending = first.map(|pod| match waiting {
        1 => SchedulerHeadline::Waits.fill(lang, &[("pod", display_key(pod))]),
        count => SchedulerHeadline::WaitMany.fill(lang, &[("count", count.to_string())]),
    });
    if leader.is_none() {
        return new(
            SchedulerHeadline::NoScheduler.text(lang).to_owned(),
            pending.unwrap_or_default(),
        );
    }
    if let Some(pending) = pending {
        return new(pending, first.and_then(|pod| main_filter_reason(cx, pod)).unwrap_or_default());
    }
    let last =
        latest_decisions(cx, 1).pop().and_then(|(_, _, note)| Some((note, note.node.as_ref()?)));
    let Some((note, node)) = last else {
        return new(SchedulerHeadline::Idle.text(lang).to_owned(), String::new());
    };
    let best = note.scored.iter().map(|score| score.total).max();
    let (reason, count) = match note.scored.iter().filter(|score| Some(score.total) == best).count()
    {
        _ if note.scored.len() <= 1 => (SchedulerHeadline::Only, 1),
        1 => (SchedulerHeadline::Best, note.scored.len()),
        tied => (SchedulerHeadline::Tie, tied),
    };
    let args =
        [("pod", display_key(&note.pod)), ("node", node.to_string()), ("count", count.to_string())];
    new(SchedulerHeadline::Placed.fill(lang, &args), reason.fill(lang, &args))
}

/// The most common filter reason in the pod's last scheduling attempt.
fn main_filter_reason(cx: &ViewContext<'_>, pod: &ObjectKey) -> Option<String> {
    const SCANNED_FACTS_MAX: usize = 20_000;
    let count = u32::try_from(cx.seen.facts.len()).unwrap_or(u32::MAX);
    let mut notes =
        (0..count).rev().take(SCANNED_FACTS_MAX).filter_map(|id| decision_of_fact(cx, FactId(id)));
    let (_, note) =
        notes.find(|(_, note)| note.pod == *pod).filter(|entry| entry.1.node.is_none())?;
    let mut reasons: OrderedMap<&str, usize> = OrderedMap::new();
    for (_, _, reason) in &note.filtered {
        *reasons.entry(reason).or_default() += 1;
    }
    // The control plane taint appears in every scheduling failure, so that reason is ranked last.
    let weight = |(reason, count): &(&str, usize)| (!reason.contains("control-plane"), *count);
    let (reason, _) = reasons.into_iter().max_by_key(weight)?;
    Some(SchedulerHeadline::Unschedulable.fill(cx.lang, &[("why", reason)]))
}

fn detail_page(cx: &ViewContext<'_>, target: &Target) -> Option<Page> {
    let Target::Fact(id) = target else { return None };
    decision_of_fact(cx, *id).map(|(fact, note)| decision_page(cx, fact, note))
}

fn decision_of_fact<'a>(
    cx: &ViewContext<'a>,
    id: FactId,
) -> Option<(&'a Fact, &'a SchedulingDecisionNote)> {
    let fact = cx.seen.facts.get(id)?;
    match &fact.what {
        FactKind::Noted(Note::Decision(note)) => Some((fact, note)),
        FactKind::Noted(_) | FactKind::Changed(_) => None,
    }
}

/// The latest decisions that match the filter, newest first.
fn latest_decisions<'a>(
    cx: &ViewContext<'a>,
    max: usize,
) -> Vec<(FactId, &'a Fact, &'a SchedulingDecisionNote)> {
    let count = u32::try_from(cx.seen.facts.len()).unwrap_or(u32::MAX);
    let matching = (0..count).rev().map(FactId).filter_map(|id| {
        let (fact, note) = decision_of_fact(cx, id)?;
        let node = note.node.as_deref().unwrap_or(SchedulerViewText::NoPlace.text(cx.lang));
        let text = format!("{} {node} {}", display_key(&note.pod), note.message);
        cx.filter.lets_through(&text).then_some((id, fact, note))
    });
    matching.take(max).collect()
}

fn build_scheduler_page(cx: &ViewContext<'_>) -> Page {
    let max = match cx.tier {
        SizeTier::Small => 4,
        SizeTier::Normal => 6,
        SizeTier::Wide => 10,
        SizeTier::Huge => 14,
    };
    let decisions = latest_decisions(cx, max);
    let heading = |text: String| Block::Heading(Text::new(Role::Title, text));
    let mut blocks = vec![Block::Pairs(queue_summary(cx))];
    blocks.push(heading(SchedulerViewText::Decisions.text(cx.lang).to_owned()));
    blocks.push(decision_table(cx, &decisions));
    if let Some((_, _, note)) = decisions.first() {
        let args = [("pod", display_key(&note.pod))];
        blocks.push(heading(SchedulerViewText::DecisionOn.fill(cx.lang, &args)));
        blocks.extend(score_blocks(cx, note));
    }
    Page { title: Text::default(), blocks }
}

/// Shows the leading scheduler and its queue sizes.
fn queue_summary(cx: &ViewContext<'_>) -> Vec<(String, Text)> {
    let tr = |key: SchedulerViewText| key.text(cx.lang).to_owned();
    let world = cx.run.sim().world();
    let leader = world.leader(ElectionGroup::Scheduler, |slot| is_process_running(cx, slot));
    let Some(slot) = leader else {
        let text = Text::state(Role::Bad, tr(SchedulerViewText::NoLeader), cx.ascii);
        return vec![(tr(SchedulerViewText::Leads), text)];
    };
    let name = cx.seen.directory.name(slot);
    let mut pairs = vec![(tr(SchedulerViewText::Leads), Text::state(Role::Leader, name, cx.ascii))];
    if let Some(ActorRole::Scheduler(number)) = cx.seen.directory.role(slot)
        && let Some([active, backoff, parked, tried]) = world.scheduler_queue(number)
    {
        let args = [
            ("active", active.to_string()),
            ("tried", tried.to_string()),
            ("backoff", backoff.to_string()),
            ("parked", parked.to_string()),
        ];
        pairs.push((
            tr(SchedulerViewText::Queue),
            Text::plain(SchedulerViewText::QueueText.fill(cx.lang, &args)),
        ));
    }
    pairs
}

fn decision_table(
    cx: &ViewContext<'_>,
    decisions: &[(FactId, &Fact, &SchedulingDecisionNote)],
) -> Block {
    let tr = |key: SchedulerViewText| key.text(cx.lang);
    let score_table_columns = vec![
        text_column(tr(SchedulerViewText::Time), SizeTier::Small, 10, 0),
        text_column(tr(SchedulerViewText::Pod), SizeTier::Small, 16, 1),
        text_column(tr(SchedulerViewText::Outcome), SizeTier::Small, 12, 0),
        numeric_column(tr(SchedulerViewText::Filtered), SizeTier::Small, 6),
        numeric_column(tr(SchedulerViewText::Scored), SizeTier::Small, 9),
    ];
    let rows = decisions.iter().enumerate().map(|(index, (id, fact, note))| {
        let cells = vec![
            Text::new(Role::Faint, number_format::format_timestamp(cx.lang, fact.at)),
            Text::plain(display_key(&note.pod)),
            match &note.node {
                Some(node) => Text::state(Role::Good, node, cx.ascii),
                None => Text::state(Role::Bad, tr(SchedulerViewText::NoPlace), cx.ascii),
            },
            number_text(note.filtered.len()),
            number_text(note.scored.len()),
        ];
        PageRow { now: index == 0, ..linked_row(Target::Fact(*id), cells) }
    });
    let empty = if cx.filter.text.is_empty() {
        tr(SchedulerViewText::NoDecisions).to_owned()
    } else {
        SchedulerViewText::NothingFits.fill(cx.lang, &[("filter", cx.filter.text.as_str())])
    };
    Block::Table(Table { columns: score_table_columns, rows: rows.collect(), empty })
}

fn decision_page(cx: &ViewContext<'_>, fact: &Fact, note: &SchedulingDecisionNote) -> Page {
    let pod = ChainLink {
        target: Some(Target::Object(Kind::Pod, note.pod.clone())),
        depth: 0,
        at: number_format::format_timestamp(cx.lang, fact.at),
        text: fact_summary(fact, cx),
    };
    let mut blocks = vec![Block::Chain(vec![pod])];
    blocks.extend(score_blocks(cx, note));
    let title = SchedulerViewText::DecisionOn.fill(cx.lang, &[("pod", display_key(&note.pod))]);
    Page { title: Text::new(Role::Strong, title), blocks }
}

/// The result for one node in a scheduling decision.
enum NodeVerdict<'a> {
    /// The node was scored. The flag is true if it was selected.
    Scored(&'a NodeScore, bool),
    /// The node was the only one to pass the filters.
    OnlyFeasible(&'a str),
    /// The node, the plugin that rejected it, and the reason.
    Filtered(&'a str, &'a str, &'a str),
}

/// Orders the nodes of a decision: the selected node, the others by score, then the filtered ones.
fn node_verdicts(note: &SchedulingDecisionNote) -> Vec<NodeVerdict<'_>> {
    let wins = |node: &str| note.node.as_deref() == Some(node);
    let mut scored: Vec<&NodeScore> = note.scored.iter().collect();
    scored.stable_sort_by_key(|score| {
        (Reverse((wins(&score.node), score.total)), score.node.clone())
    });
    let mut outcomes: Vec<NodeVerdict<'_>> = Vec::new();
    if let Some(node) = note.node.as_deref()
        && !scored.iter().any(|score| score.node == node)
    {
        outcomes.push(NodeVerdict::OnlyFeasible(node));
    }
    outcomes.extend(scored.into_iter().map(|score| NodeVerdict::Scored(score, wins(&score.node))));
    let filtered = note.filtered.iter();
    outcomes
        .extend(filtered.map(|(node, plugin, reason)| NodeVerdict::Filtered(node, plugin, reason)));
    outcomes
}

/// Builds a decision's score table, the scheduler's message and a legend.
fn score_blocks(cx: &ViewContext<'_>, note: &SchedulingDecisionNote) -> Vec<Block> {
    let outcomes = node_verdicts(note);
    let plugins: Vec<&'static str> = note
        .scored
        .first()
        .map(|score| score.plugins.iter().map(|(name, _)| *name).collect())
        .unwrap_or_default();
    let score_table_columns = score_table_columns(cx, &plugins);
    let width = score_table_columns.len();
    let mut rows: Vec<PageRow> =
        outcomes.iter().take(NODES_MAX).map(|outcome| node_row(cx, outcome, &plugins)).collect();
    if outcomes.len() > NODES_MAX {
        let args =
            [("count", number_format::format_count(cx.lang, (outcomes.len() - NODES_MAX) as u64))];
        let mut cells = vec![Text::new(Role::Faint, SchedulerViewText::More.fill(cx.lang, &args))];
        cells.resize(width, Text::default());
        rows.push(PageRow { target: None, cells, now: false });
    }
    let empty = SchedulerViewText::NoNodes.text(cx.lang).to_owned();
    let mut prose = Vec::new();
    if !note.message.is_empty() {
        prose.push(Text::state(Role::Bad, &note.message, cx.ascii));
    }
    prose.push(Text::new(Role::Faint, SchedulerViewText::HowToRead.text(cx.lang)));
    vec![Block::Table(Table { columns: score_table_columns, rows, empty }), Block::Prose(prose)]
}

/// Whether the screen is wide enough for one column per plugin.
fn is_wide_screen(cx: &ViewContext<'_>) -> bool {
    cx.tier >= SizeTier::Wide
}

fn score_table_columns(cx: &ViewContext<'_>, plugins: &[&'static str]) -> Vec<Column> {
    let tr = |key: SchedulerViewText| key.text(cx.lang);
    let mut score_table_columns = vec![
        text_column(tr(SchedulerViewText::Node), SizeTier::Small, 6, 0),
        text_column(tr(SchedulerViewText::Verdict), SizeTier::Small, 9, 0),
        numeric_column(tr(SchedulerViewText::Total), SizeTier::Small, 6),
    ];
    if is_wide_screen(cx) {
        score_table_columns.extend(
            plugins
                .iter()
                .map(|plugin| numeric_column(short_plugin_name(plugin), SizeTier::Wide, 5)),
        );
        score_table_columns.push(text_column(tr(SchedulerViewText::Why), SizeTier::Small, 20, 1));
    } else {
        score_table_columns.push(text_column(
            tr(SchedulerViewText::Scores),
            SizeTier::Small,
            24,
            1,
        ));
    }
    score_table_columns
}

/// Abbreviates a plugin's name for a column header.
fn short_plugin_name(plugin: &str) -> &str {
    match plugin {
        "NodeResourcesFit" => "Fit",
        "NodeResourcesBalancedAllocation" => "Balanced",
        "PodTopologySpread" => "Spread",
        "TaintToleration" => "Taint",
        "ImageLocality" => "Image",
        "VolumeBinding" => "Volume",
        "DynamicResources" => "Devices",
        other => other,
    }
}

fn node_row(cx: &ViewContext<'_>, outcome: &NodeVerdict<'_>, plugins: &[&'static str]) -> PageRow {
    let state = |role: Role, key: SchedulerViewText| Text::state(role, key.text(cx.lang), cx.ascii);
    let (node, verdict, total, scores, reason) = match outcome {
        NodeVerdict::Scored(score, wins) => {
            let verdict = match wins {
                true => state(Role::Leader, SchedulerViewText::Chosen),
                false => state(Role::Good, SchedulerViewText::Suitable),
            };
            let reason =
                if is_wide_screen(cx) { String::new() } else { format_scores(&score.plugins) };
            (
                score.node.as_str(),
                verdict,
                score.total.to_string(),
                score.plugins.as_slice(),
                reason,
            )
        }
        NodeVerdict::OnlyFeasible(node) => {
            let reason = SchedulerViewText::OnlyOne.text(cx.lang).to_owned();
            (
                *node,
                state(Role::Leader, SchedulerViewText::Chosen),
                "-".to_owned(),
                [].as_slice(),
                reason,
            )
        }
        NodeVerdict::Filtered(node, plugin, reason) => {
            let reason = format!("{plugin}: {reason}");
            (*node, state(Role::Bad, SchedulerViewText::Out), "-".to_owned(), [].as_slice(), reason)
        }
    };
    let mut cells = vec![Text::new(Role::Strong, node), verdict, Text::plain(total)];
    if is_wide_screen(cx) {
        let score = |plugin: &&'static str| scores.iter().find(|(name, _)| name == plugin);
        cells.extend(plugins.iter().map(|plugin| {
            let score =
                score(plugin).map_or_else(|| "-".to_owned(), |(_, score)| score.to_string());
            Text::plain(score)
        }));
    }
    cells.push(Text::plain(reason));
    let target = Target::Object(Kind::Node, ObjectKey::new("", node));
    let now = matches!(outcome, NodeVerdict::Scored(_, true) | NodeVerdict::OnlyFeasible(_));
    PageRow { now, ..linked_row(target, cells) }
}

/// Formats the nonzero scores, such as `Fit 92 + Taint 300`.
fn format_scores(scores: &[(&'static str, i64)]) -> String {
    let nonzero = scores.iter().filter(|(_, score)| *score != 0);
    let parts: Vec<String> =
        nonzero.map(|(plugin, score)| format!("{} {score}", short_plugin_name(plugin))).collect();
    if parts.is_empty() { "0".to_owned() } else { parts.join(" + ") }
}
