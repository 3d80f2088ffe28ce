//! Finds the frame at which a scene stops: the first one that meets the conditions of its `shows` mark.
//!
//! The guided lesson, the notes beside a run, the browser and the book's transcripts all stop at this frame.

use crate::cluster::ElectionGroup;
use crate::course::scene_marks::{Condition, SceneMarks, parse_conditions};
use crate::kernel::{SimTime, Span};
use crate::observe::FactId;
use crate::runner::{Run, SeekTarget, Timeline};
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

use super::app::scene_view::resolve_view;
use super::page_model::SizeTier;
use super::scene_items::page_items;
use super::view_context::{TextFilter, ViewContext};
use super::views::VIEWS;
use super::views::elections::{GROUP_PAGES, result_times};

/// How far past the bookmark to search for a frame.
const SEARCH_SPAN: Span = Span::mins(10);
/// The longest time between two frames. There is also a frame after each recorded fact and, in the Raft view,
/// at each step of an election.
const FRAME_INTERVAL: Span = Span::millis(500);
/// How long after each fact the Raft view has one frame per millisecond. The frames are this close together
/// because a vote arrives within milliseconds.
const VOTING_SPAN: Span = Span::millis(8);
/// The maximum number of drawn items that the error message of a failed search lists.
const LISTED_ITEMS_MAX: usize = 20;

/// Returns the time of the first frame at or after `bookmark` that meets the conditions of `marks`. Returns
/// `bookmark` if `marks` has no conditions. The cursor does not move.
///
/// Errors: no frame meets the conditions. The message lists what the picture shows instead.
pub fn find_first_frame(
    timeline: &mut Timeline,
    bookmark: SimTime,
    marks: &SceneMarks,
    lang: Lang,
) -> Result<SimTime, String> {
    if marks.shows.is_empty() {
        return Ok(bookmark);
    }
    let conditions = parse_conditions(&marks.shows)?;
    let (origin, view) = (timeline.cursor(), marks.view.as_deref());
    // The search excludes the last instant of the run, because the views then show the verdict.
    let end = (bookmark + SEARCH_SPAN).min(timeline.end());
    let is_raft = VIEWS[resolve_view(timeline.run().plan(), view).0].id == "raft";
    let (mut at, mut dense_until) = (round_up(bookmark), SimTime::ZERO);
    // Track the frame with the fewest unmet conditions, for the error message.
    let mut closest = (usize::MAX, at, Vec::new());
    while at < end && closest.0 > 0 {
        timeline.seek(at);
        let items = items_at_cursor(timeline.run(), view, lang);
        let unmet = conditions.iter().filter(|condition| !condition.holds(&items)).count();
        if unmet < closest.0 {
            closest = (unmet, at, items);
        }
        let next = round_up(at) + if at < dense_until { Span::millis(1) } else { FRAME_INTERVAL };
        let fact = next_fact_time(timeline, next).map(round_up);
        // Several steps of an election fall into one millisecond, so their frames are not rounded.
        let step = next_election_step_time(timeline, at).filter(|_| is_raft);
        at = step.into_iter().fold(fact.unwrap_or(next), SimTime::min);
        dense_until = fact.filter(|_| is_raft).map_or(dense_until, |fact| fact + VOTING_SPAN);
    }
    while !timeline.go_on(SeekTarget::Back(origin), u64::MAX) {}
    match closest {
        (0, at, _) => Ok(at),
        (_, at, items) => Err(describe_failure(marks, &conditions, at, items, lang)),
    }
}

/// Whether the run, as it is now, meets the conditions of `shows` in this view.
pub(crate) fn is_shown(run: &Run, view: Option<&str>, shows: &str) -> bool {
    let items = items_at_cursor(run, view, Lang::En);
    parse_conditions(shows).is_ok_and(|all| all.iter().all(|condition| condition.holds(&items)))
}

fn items_at_cursor(run: &Run, view: Option<&str>, lang: Lang) -> Vec<String> {
    let ((index, page), Some(seen)) = (resolve_view(run.plan(), view), run.seen()) else {
        return Vec::new();
    };
    let cx = ViewContext {
        run,
        seen,
        known: seen,
        stops: &[],
        lang,
        ascii: false,
        tier: SizeTier::Normal,
        chosen: None,
        inside: page.as_ref(),
        raw: false,
        filter: &TextFilter::default(),
        asks: false,
        hides_answers: false,
    };
    page_items(&VIEWS[index].page(&cx), run.now())
}

/// Rounds up to a whole millisecond, which is the resolution of the browser's clock.
fn round_up(at: SimTime) -> SimTime {
    SimTime::from_nanos(at.as_nanos().next_multiple_of(Span::millis(1).as_nanos()))
}

/// The time of the first fact after the cursor, unless it is later than `limit`.
fn next_fact_time(timeline: &mut Timeline, limit: SimTime) -> Option<SimTime> {
    while timeline.frontier().at <= limit && timeline.explore(500) {}
    let next = FactId(u32::try_from(timeline.run().seen()?.facts.len()).ok()?);
    Some(timeline.known().seen()?.facts.get(next)?.at).filter(|at| *at <= limit)
}

/// The time of the next step of a Raft election, or of the next update that wins a Lease.
fn next_election_step_time(timeline: &Timeline, after: SimTime) -> Option<SimTime> {
    let seen = timeline.known().seen()?;
    let steps = seen.elections.events(ElectionGroup::Etcd).iter().map(|event| event.at);
    let results = GROUP_PAGES.into_iter().flat_map(|(group, _)| result_times(seen, group));
    steps.chain(results).filter(|at| *at > after).min()
}

fn describe_failure(
    marks: &SceneMarks,
    conditions: &[Condition],
    at: SimTime,
    items: Vec<String>,
    lang: Lang,
) -> String {
    let unmet = || conditions.iter().filter(|condition| !condition.holds(&items));
    let mut listed: Vec<&String> = items
        .iter()
        .filter(|item| unmet().any(|condition| item.starts_with(&condition.kind)))
        .collect();
    if listed.is_empty() {
        listed.extend(&items);
    }
    let words = |item: &&String| item.split_whitespace().collect::<Vec<_>>().join(" ");
    let listed: Vec<String> = listed.iter().take(LISTED_ITEMS_MAX).map(words).collect();
    let at = crate::narration::number_format::format_timestamp(lang, at);
    GuidedPathText::NotShown
        .fill(lang, &[("shows", &marks.shows), ("at", &at), ("items", &listed.join("; "))])
}
