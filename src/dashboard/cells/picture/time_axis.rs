//! Draws the time axis below every view: answered requests above it, lost ones below it, and the
//! unplayed future to the right.

use crate::dashboard::cells::timeline_strip::{self, Track, place};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::screen_model::Strip;
use crate::kernel::{SimTime, Span};
use crate::observe::Answers;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;
use super::view_frame::Footer;

/// The axis in rows of its own: answered, time, lost, names of what happened.
pub(super) const ROWS: usize = 4;

/// Draws the axis in row `y`, and around it what the footer has rows for; gives where time stands.
pub(super) fn history(
    canvas: &mut Canvas<'_>,
    (y, footer): (usize, Footer),
    strip: &Strip,
    seconds: &[Answers],
) -> Track {
    let end = strip.end_words(canvas.lang);
    let from = if seconds.iter().any(|one| one.all() > 0) { 11 } else { 4 };
    let tail = crate::dashboard::cells::styled_line::width(&end) + 4;
    let track = Track { from, width: canvas.width().saturating_sub(from + tail).max(8) };
    if footer != Footer::Axis {
        let above = y.checked_sub(1).filter(|_| footer == Footer::Whole);
        requests(canvas, (above, y + 1), track, (strip, seconds));
    }
    axis(canvas, y, track, strip);
    canvas.put(track.from + track.width + 2, y, &end, Tint::Quiet);
    let names = timeline_strip::names(&Strip { known: strip.now, ..strip.clone() }, track);
    let letters: String = names.bits.iter().map(|bit| bit.text.as_str()).collect();
    let indent = letters.len() - letters.trim_start().len();
    canvas.put(indent, y + if footer == Footer::Axis { 1 } else { 2 }, letters.trim(), Tint::Quiet);
    track
}

/// Eight heights.
const HEIGHTS: [&str; 8] = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];

fn requests(
    canvas: &mut Canvas<'_>,
    (above, below): (Option<usize>, usize),
    track: Track,
    (strip, seconds): (&Strip, &[Answers]),
) {
    let label = |key: Label| key.text(canvas.lang);
    let (served, lost) = (label(Label::AnsweredRate), label(Label::LostRate));
    let most = seconds.iter().map(|one| one.all()).max().unwrap_or(0).max(1);
    if let Some(y) = above.filter(|_| seconds.iter().any(|one| one.served > 0)) {
        canvas.put(2, y, served, Tint::Quiet);
    }
    if seconds.iter().any(|one| one.lost > 0) {
        canvas.put(2, below, lost, Tint::Lost);
    }
    let columns = columns(track, (strip, seconds));
    // Where a second is wider than a column, it fills all of them.
    let fills = per_column(strip, track) < 1_000;
    let mut before = Answers::default();
    for (column, found) in columns.into_iter().enumerate().take(place(strip.now, strip, track) + 1)
    {
        let answers = found.unwrap_or(if fills { before } else { Answers::default() });
        before = answers;
        if let Some(y) = above.filter(|_| answers.served > 0) {
            let height = usize::try_from(answers.served * 7 / most).unwrap_or(7).min(7);
            canvas.put(track.from + column, y, HEIGHTS[height], Tint::Lit);
        }
        if answers.lost > 0 {
            let sign = if answers.lost * 2 > most { "█" } else { "▀" };
            canvas.put(track.from + column, below, sign, Tint::Lost);
        }
    }
}

/// The busiest second of each column: a short loss must not vanish among others.
pub(super) fn columns(
    track: Track,
    (strip, seconds): (&Strip, &[Answers]),
) -> Vec<Option<Answers>> {
    let mut columns = vec![None; track.width];
    for (second, answers) in (0..).zip(seconds) {
        // The present second is not over: what it answered so far is no dip.
        let served = if second == strip.now.as_secs() { 0 } else { answers.served };
        if second == strip.now.as_secs() && answers.lost == 0 {
            continue;
        }
        let at = place(SimTime::ZERO + Span::secs(second), strip, track);
        if let Some(column) = columns.get_mut(at) {
            let most: &mut Answers = column.get_or_insert_default();
            most.served = most.served.max(served);
            most.lost = most.lost.max(answers.lost);
        }
    }
    columns
}

/// Thousandths of a second that a column stands for.
fn per_column(strip: &Strip, track: Track) -> u64 {
    let columns = u64::try_from(track.width).unwrap_or(1).max(1);
    strip.end.as_nanos() / 1_000_000 / columns
}

/// What lies ahead has neither signs nor names: they would answer before anybody asked.
fn axis(canvas: &mut Canvas<'_>, y: usize, track: Track, strip: &Strip) {
    let now = place(strip.now, strip, track);
    canvas.put(track.from, y, &"━".repeat(now), Tint::Quiet);
    for column in (now + 2..track.width).step_by(2) {
        canvas.put(track.from + column, y, "·", Tint::Rest);
    }
    for mark in strip.marks.iter().filter(|mark| mark.at <= strip.now) {
        canvas.put(track.from + place(mark.at, strip, track), y, "◆", Tint::Text);
    }
    canvas.put(track.from + now, y, "◉", Tint::Loud);
}
