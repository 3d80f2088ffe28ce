//! The event log view (Olay). It lists the events recorded up to the playback position, newest last, and has
//! a detail page for each event.

use crate::dashboard::notable_facts::{is_notable, is_unchanged};
use crate::dashboard::page_model::{
    Block, ChainLink, Page, PageRow, Role, SizeTier, Table, Target, Text,
};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{SimTime, Slot, StableSort as _};
use crate::narration::{fact_sentence, number_format};
use crate::observe::{Fact, FactId, FactKind};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::events as words;
use crate::ui_texts::dashboard::views::events::EventLogText;
use crate::ui_texts::dashboard::views::headlines::{CollapsedRowText, ViewHeadline};
use crate::wire::Note;
use crate::wire::observer_notes::RequestNote;

use super::format_fact_fields::format_fields;
use super::shared_helpers::{
    fact_fields, fact_summary, fact_text, format_age, process_name, text_column,
};
use super::system_objects::{collapsed_row, is_in_system_namespace};
use super::{View, why};

/// The maximum number of rows in the event log. To see older rows, the user rewinds the simulation.
const MAX_ROWS: usize = 500;
/// The maximum number of hidden lines about system objects to scan when building the event log.
const MAX_COLLAPSED_LINES: usize = 2_000;
const MAX_LOSS_GROUPS: usize = 12;

pub(super) const VIEW: View =
    View::new("events", Some('3'), (words::NAME, words::HINT), build_page)
        .with_headline(build_headline);

/// Builds a headline from the latest entry in the cluster map's event log.
fn build_headline(cx: &ViewContext<'_>) -> Headline {
    let Some(last) = super::map::recent_events::past_lines(cx).next() else {
        return super::headline::new(ViewHeadline::Quiet.text(cx.lang), "");
    };
    let ago = ViewHeadline::LatestAgo.fill(cx.lang, &[("age", format_age(Some(last.since), cx))]);
    let summary = ViewHeadline::Latest.fill(cx.lang, &[("what", last.main_clause(cx.run.now()))]);
    super::headline::new(summary, ago)
}

fn build_page(cx: &ViewContext<'_>) -> Page {
    let facts = &cx.seen.facts;
    let label = |key: EventLogText| key.text(cx.lang);
    let mut rows: Vec<PageRow> = Vec::new();
    let (collapses, mut system) = (cx.filter.is_empty() && cx.inside.is_none(), 0);
    let mut streak: Vec<LossGroup<'_>> = Vec::new();
    let mut next = u32::try_from(facts.len()).unwrap_or(u32::MAX);
    while let Some(number) = next.checked_sub(1) {
        next = number;
        let id = FactId(number);
        if let Some(fact) = facts.get(id).filter(|fact| !cx.hides(fact)) {
            if cx.filter.is_empty() && try_record_lost_request(&mut streak, (id, fact)) {
                continue;
            }
            let new_rows = fact_rows(cx, id, fact);
            if collapses && is_routine_system_fact(cx, fact) {
                system += new_rows.len();
                continue;
            }
            if !new_rows.is_empty() {
                rows.extend(drain_loss_rows(cx, &mut streak));
            }
            rows.extend(new_rows.into_iter().rev());
        }
        if rows.len() >= MAX_ROWS || system >= MAX_COLLAPSED_LINES {
            break;
        }
    }
    rows.extend(drain_loss_rows(cx, &mut streak));
    rows.reverse();
    if let Some(newest) = rows.last_mut() {
        newest.now = true;
    }
    let empty = if cx.filter.is_empty() {
        label(EventLogText::Empty).to_owned()
    } else {
        EventLogText::NothingFits.fill(cx.lang, &[("filter", cx.filter.text.as_str())])
    };
    let columns = vec![
        text_column(label(EventLogText::Time), SizeTier::Small, 10, 0),
        text_column(label(EventLogText::What), SizeTier::Small, 30, 1),
    ];
    let mut blocks = vec![Block::Table(Table { columns, rows, empty })];
    let count = number_format::format_count(cx.lang, system as u64);
    let text = CollapsedRowText::Lines.fill(cx.lang, &[("count", count)]);
    blocks.extend((system > 0).then(|| collapsed_row("log", text)));
    Page { title: Text::default(), blocks }
}

/// Whether a recorded event is routine activity of a system object.
fn is_routine_system_fact(cx: &ViewContext<'_>, fact: &Fact) -> bool {
    let entries = fact_fields(fact, cx);
    let object = entries.first().and_then(|entry| entry.object.as_ref());
    object.is_some_and(|(_, key)| is_in_system_namespace(key)) && !is_notable(&entries)
}

/// Consecutive requests of one client that were lost for the same reason.
struct LossGroup<'f> {
    first: (FactId, &'f Fact),
    request: &'f RequestNote,
    count: u64,
    last: SimTime,
}

/// Adds a recorded event to `streak` if it reports a lost request. The caller passes the newest event first.
fn try_record_lost_request<'f>(streak: &mut Vec<LossGroup<'f>>, first: (FactId, &'f Fact)) -> bool {
    let FactKind::Noted(Note::Request(request)) = &first.1.what else { return false };
    let group_key = |note: &'f RequestNote| (note.lost, &note.client, &note.beyond, &note.pod);
    let is_new = !streak.iter().any(|group| group_key(group.request) == group_key(request));
    if request.lost.is_none() || is_new && streak.len() == MAX_LOSS_GROUPS {
        return false;
    }
    match streak.iter_mut().find(|group| group_key(group.request) == group_key(request)) {
        Some(group) => (group.first, group.count) = (first, group.count + 1),
        None => streak.push(LossGroup { first, request, count: 1, last: first.1.at }),
    }
    true
}

/// Returns one row for each group of lost requests, newest first. Each row links to the first request in its
/// group.
fn drain_loss_rows(cx: &ViewContext<'_>, streak: &mut Vec<LossGroup<'_>>) -> Vec<PageRow> {
    streak.stable_sort_by_key(|group| std::cmp::Reverse(group.first.0));
    let line = |LossGroup { first: (id, fact), count, last, .. }| {
        let mut row = fact_rows(cx, id, fact).into_iter().next()?;
        if let Some(text) = row.cells.pop_if(|_| count > 1) {
            let args = [
                ("count", number_format::format_count(cx.lang, count)),
                ("last", number_format::format_timestamp(cx.lang, last)),
            ];
            row.cells.push(
                text.and(Role::Strong, format!("  {}", EventLogText::Times.fill(cx.lang, &args))),
            );
        }
        Some(row)
    };
    streak.drain(..).filter_map(line).collect()
}

/// Builds the log rows for a recorded event, keeping only those that match the filter.
fn fact_rows(cx: &ViewContext<'_>, id: FactId, fact: &Fact) -> Vec<PageRow> {
    let entries = fact_fields(fact, cx);
    let lines = entries.iter().filter(|entry| !is_unchanged(entry)).filter_map(|entry| {
        let text = fact_text(entry, cx);
        let object = entry
            .object
            .as_ref()
            .map(|(kind, key)| fact_sentence::object_name(*kind, key))
            .unwrap_or_default();
        let line = format!("{} {object} {}", text.letters(), entry.what);
        cx.filter.lets_through(&line).then(|| PageRow {
            target: Some(Target::Fact(id)),
            cells: vec![
                Text::new(Role::Faint, number_format::format_timestamp(cx.lang, fact.at)),
                text,
            ],
            now: false,
        })
    });
    lines.collect()
}

/// Shows a fact's fields, causes and consequences.
pub(super) fn fact_detail_page(cx: &ViewContext<'_>, id: FactId) -> Page {
    let facts = &cx.seen.facts;
    let label = |key: EventLogText| key.text(cx.lang);
    let Some(fact) = facts.get(id) else {
        let text = Text::state(Role::Unknown, label(EventLogText::Unknown), cx.ascii);
        return Page { title: Text::default(), blocks: vec![Block::Prose(vec![text])] };
    };
    let entries = fact_fields(fact, cx);
    let name = process_name(cx, fact.actor);
    let actor =
        if fact.actor == Slot::OUTSIDE { label(EventLogText::Outside) } else { name.as_str() };
    let mut pairs = vec![
        (
            label(EventLogText::At).to_owned(),
            Text::plain(number_format::format_timestamp(cx.lang, fact.at)),
        ),
        (label(EventLogText::Actor).to_owned(), Text::plain(actor)),
        (label(EventLogText::Event).to_owned(), Text::plain(fact.event.0.to_string())),
    ];
    for (kind, key) in entries.iter().filter_map(|entry| entry.object.as_ref()).take(1) {
        let name = fact_sentence::object_name(*kind, key);
        pairs.push((label(EventLogText::About).to_owned(), Text::plain(name)));
    }
    for entry in &entries {
        let fields = format_fields(entry, cx.lang).into_iter();
        pairs.extend(fields.map(|(name, value)| (name, Text::plain(value))));
    }
    let sentences = entries.iter().map(|entry| fact_text(entry, cx)).collect();
    let heading = |key: EventLogText| Block::Heading(Text::new(Role::Title, label(key)));
    let mut blocks = vec![Block::Prose(sentences), Block::Pairs(pairs)];
    blocks.push(heading(EventLogText::Causes));
    blocks.push(why::fact_cause_chain(cx, id));
    blocks.push(heading(EventLogText::Consequences));
    let links: Vec<ChainLink> = facts
        .consequences(id)
        .filter_map(|next| facts.get(next).map(|fact| (next, fact)))
        .map(|(next, fact)| ChainLink {
            target: Some(Target::Fact(next)),
            depth: 0,
            at: number_format::format_timestamp(cx.lang, fact.at),
            text: fact_summary(fact, cx),
        })
        .collect();
    blocks.push(if links.is_empty() {
        Block::Prose(vec![Text::new(Role::Faint, label(EventLogText::NoConsequences))])
    } else {
        Block::Chain(links)
    });
    Page { title: Text::plain(number_format::format_timestamp(cx.lang, fact.at)), blocks }
}
