//! The map's log: the latest lines of the run's stops.
//!
//! Invariant: the log tells only what the run had shown by the cursor's time, so it is the same however far the
//! run was simulated ahead. A new line is added at the end, even if it has an earlier time, as a stall does.

use crate::api::{Kind, ObjectKey, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{ClusterPicture, RecentEvent};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{Span, StableSort as _};
use crate::narration::explanation::WaitKind;
use crate::narration::number_format;
use crate::narration::story::stops::{StopKind, StopLine};
use crate::observe::{Fact, FactId, FactKind};
use crate::wire::Note;

use super::past_state::{end_of_facts, facts_before};

const ENTRIES_MAX: usize = 3;
const SCANNED_FACTS_MAX: usize = 3_000;
const HIGHLIGHT_DURATION: Span = Span::secs(1);

/// The latest lines, oldest first.
pub(in crate::dashboard::views) fn recent_entries(cx: &ViewContext<'_>) -> Vec<RecentEvent> {
    latest_event_entries(cx, ENTRIES_MAX)
}

/// Like `recent_entries`, but returns at most `max` entries.
pub(in crate::dashboard::views) fn latest_event_entries(
    cx: &ViewContext<'_>,
    max: usize,
) -> Vec<RecentEvent> {
    // An election's result states its wait and its votes. Its single steps would only push its cause out of the log.
    let mut is_decided = false;
    let lines = past_lines(cx).filter(|line| {
        if matches!(line.kind, StopKind::Timer | StopKind::Request | StopKind::Vote) {
            return !is_decided;
        }
        is_decided = line.kind == StopKind::Result;
        true
    });

    let mut entries: Vec<RecentEvent> = lines.take(max).map(|line| entry(cx, line)).collect();
    entries.reverse();
    entries
}

/// The lines that the run has shown so far, the last to be shown first. Bookmarks are on the timeline instead.
pub(in crate::dashboard::views) fn past_lines<'s>(
    cx: &ViewContext<'s>,
) -> impl Iterator<Item = &'s StopLine> + use<'s> {
    let (now, end) = (cx.run.now(), end_of_facts(cx));
    let mut lines: Vec<&StopLine> = cx.stops.iter().flat_map(|stop| &stop.lines).collect();
    lines.retain(|line| {
        let has_happened = line.known_at <= now && line.fact.is_none_or(|id| id < end);
        has_happened && line.kind != StopKind::Bookmark
    });
    // The cluster's start stays before the steps that interrupt it, although it is known only when it is over.
    lines.stable_sort_by_key(
        |line| if line.kind == StopKind::Start { line.since } else { line.known_at },
    );
    lines.into_iter().rev()
}

/// A line's main clause, and the timeout that triggered it: a node's grace period, a toleration or an election
/// timeout.
fn entry(cx: &ViewContext<'_>, line: &StopLine) -> RecentEvent {
    let timeouts = [WaitKind::NodeGracePeriod, WaitKind::Toleration, WaitKind::ElectionTimeout];
    let wait = line.waits.last().filter(|wait| timeouts.contains(&wait.kind));
    let summary =
        wait.and_then(|wait| wait.summary(cx.lang)).map(|summary| format!(" ({summary})"));
    // A line that was confirmed later links to its time, because no single fact shows it.
    let shows_line =
        |id: &FactId| cx.seen.facts.get(*id).is_some_and(|fact| fact.at >= line.known_at);
    RecentEvent {
        target: line.fact.filter(shows_line).map_or(Target::Moment(line.since), Target::Fact),
        at: number_format::format_timestamp(cx.lang, line.since),
        text: format!("{}{}", line.main_clause(cx.run.now()), summary.unwrap_or_default()),
    }
}

pub(super) fn last_lost_request(cx: &ViewContext<'_>) -> Option<Target> {
    find_newest_fact(cx, |fact| matches!(fact.what, FactKind::Noted(Note::Request(_))))
}

/// Finds the newest matching fact among the last `SCANNED_FACTS_MAX`.
pub(super) fn find_newest_fact(
    cx: &ViewContext<'_>,
    predicate: impl Fn(&Fact) -> bool,
) -> Option<Target> {
    let mut facts = facts_before(cx, end_of_facts(cx)).take(SCANNED_FACTS_MAX);
    facts.find(|(_, fact)| predicate(fact)).map(|(id, _)| Target::Fact(id))
}

/// Returns the log entries to highlight, newest first, each with the map element that it affects, if any.
/// Lost requests are skipped, because they result from an earlier failure.
pub(super) fn entries_to_highlight(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Vec<(Option<Target>, Target)> {
    let visible = cluster.targets();
    let facts = cluster.log.iter().rev().filter_map(|entry| {
        let Target::Fact(id) = entry.target else { return None };
        Some((cx.seen.facts.get(id)?, entry))
    });
    let recent = facts.take_while(|(fact, _)| cx.run.now().since(fact.at) <= HIGHLIGHT_DURATION);
    let recent = recent.filter(|(fact, _)| !matches!(fact.what, FactKind::Noted(Note::Request(_))));
    let highlights = recent.map(|(fact, entry)| {
        let mut affected = affected_targets(cx, fact).into_iter();
        (affected.find(|target| visible.contains(&target)), entry.target.clone())
    });
    highlights.collect()
}

/// The objects and processes that a fact affects.
fn affected_targets(cx: &ViewContext<'_>, fact: &Fact) -> Vec<Target> {
    match &fact.what {
        FactKind::Noted(Note::Fault { machines, actors, pods, .. }) => {
            let node = |name: &Str| Target::Object(Kind::Node, ObjectKey::new("", name.clone()));
            let pods = pods.iter().map(|key| Target::Object(Kind::Pod, key.clone()));
            let actors = actors.iter().map(|slot| Target::Process(*slot));
            pods.chain(machines.iter().map(node)).chain(actors).collect()
        }
        FactKind::Noted(Note::Raft(_)) => vec![Target::Process(fact.actor)],
        FactKind::Noted(_) | FactKind::Changed(_) => {
            let described = cx.seen.describe(fact).into_iter();
            described
                .filter_map(|fields| fields.object)
                .map(|(kind, key)| Target::Object(kind, key))
                .collect()
        }
    }
}
