//! Marks the rows of the latest event, and ranks all rows for a screen on which some do not fit.

use crate::dashboard::picture::ElectionRow;
use crate::kernel::{SimTime, Span};
use crate::ui_texts::dashboard::views::election::ElectionStep as Step;

use super::Election;

/// If not all rows of the diagram fit, this many of the latest vote refusals take priority over older ones.
const MAIN_REFUSALS: usize = 3;
/// A priority increment that exceeds every default priority except those of a win, a write and an erasure.
const PROMOTION: u8 = 9;
/// Steps this close together are one event, such as a request and its answer.
const SAME_EVENT: Span = Span::millis(1);
/// How long the latest event stays marked. Standbys read a Lease about every two seconds.
const MARK_DURATION: Span = Span::millis(2_500);
/// How long a fault stays marked. After that the timers matter more.
const FAULT_MARK_DURATION: Span = Span::millis(400);

pub(super) fn emphasize(rows: &mut [ElectionRow], election: &Election<'_>, now: SimTime) {
    // Repeated split votes produce more refusals than fit on the screen.
    let refusals = rows.iter_mut().rev().filter(|row| row.is_refusal());
    refusals.skip(MAIN_REFUSALS).for_each(|row| row.priority = row.priority.min(4));
    let ended = election.phase.ended;
    // Prioritize the newest steps, unless an election has just ended. After an erasure, the campaigns of the
    // isolated member matter less than the writes.
    let has_erased = rows.iter().any(|row| row.step == Step::Erased && !row.entries.is_empty());
    let count = match ended {
        None => 5,
        Some(_) if election.is_recent(now) => 0,
        Some(_) => 4,
    };
    for row in rows.iter_mut().rev().take(count).filter(|row| Some(row.at) > ended) {
        if !has_erased || row.step == Step::Reconnected {
            row.priority += PROMOTION;
        }
    }
    let Some((last, step)) = rows.last().map(|row| (row.at, row.step)) else { return };
    if now.since(last) > if step < Step::TimedOut { FAULT_MARK_DURATION } else { MARK_DURATION } {
        return;
    }
    // A candidate asks for votes only after a sync, but the request belongs to its candidacy.
    let candidacy =
        rows.iter().rposition(|row| row.step == Step::Candidate && step == Step::AsksVote);
    let first = candidacy.unwrap_or_else(|| {
        rows.len() - rows.iter().rev().take_while(|row| last.since(row.at) <= SAME_EVENT).count()
    });
    // The first entry is sent in the instant of the win, but belongs to the commit that follows.
    for row in rows[first..].iter_mut().filter(|row| row.step != Step::FirstEntry) {
        row.is_current = true;
        row.priority += PROMOTION;
    }
}
