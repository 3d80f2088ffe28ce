//! Draws the sequence diagram of an election, with one lane below each member.

use std::ops::Range;

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{ArrowState, ElectionMessage, ElectionPicture, ElectionRow};
use crate::narration::number_format::format_timestamp;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::election::{ElectionStep, SlowLinkText};

use super::canvas::{PictureCanvas, Point};
use super::view_frame::PictureBounds;

/// The first column after the timestamps.
const TIME_END: usize = 8;
/// The number of rows reserved for replication messages between elections.
const MESSAGE_ROWS: usize = 2;
/// The slow links get at most one of this many rows below the members.
const ROWS_PER_LINK_ROW: usize = 5;

/// Draws each kind of slow or lossy link as a line between its members' lanes. Returns the number of rows.
pub(super) fn draw_slow_links(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    lanes: &[usize],
    election: &ElectionPicture,
) -> usize {
    let max = frame.bottom.saturating_sub(frame.top).div_ceil(ROWS_PER_LINK_ROW);
    let (shown, omitted) = election.slow_links.split_at(max.min(election.slow_links.len()));
    for (y, link) in (frame.top..).zip(shown) {
        let ends = link.pairs.iter().flatten().filter_map(|member| lanes.get(*member).copied());
        let Some((left, right)) = ends.clone().min().zip(ends.clone().max()) else { continue };
        for x in lanes {
            canvas.draw_text(*x, y, "│", Tint::Rest);
        }
        let pattern = if link.is_lossy { "~~×" } else { "~" };
        let line: String = pattern.chars().cycle().take(right - left).collect();
        canvas.draw_text(left, y, &line, Tint::Wait);
        for x in ends {
            canvas.draw_text(x, y, "●", Tint::Wait);
        }

        // The two ends of one link are evident, if its label lies between them.
        let is_evident = link.pairs.len() == 1 && display_width(&link.label) + 4 < right - left;
        let mut text = if is_evident { link.label.clone() } else { link.caption() };
        if y + 1 == frame.top + shown.len() && !omitted.is_empty() {
            let count: usize = omitted.iter().map(|link| link.pairs.len()).sum();
            let more = SlowLinkText::More.fill(canvas.lang, &[("count", count.to_string())]);
            text = format!("{}; {more}", link.caption());
        }
        let text = format!(" {} ", truncate(&text, canvas.width().saturating_sub(2)));
        let width = display_width(&text);
        let centred = (left + right + 1).saturating_sub(width) / 2;
        let x = match width + 2 < right - left {
            true => centred,
            false if right + 1 + width <= canvas.width() => right + 1,
            false => left.checked_sub(width).unwrap_or(centred),
        };
        canvas.draw_text(x.min(canvas.width().saturating_sub(width)), y, &text, Tint::Wait);
    }
    shown.len()
}

/// Returns the number of rows that did not fit.
pub(super) fn draw_diagram(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    lanes: &[usize],
    election: &ElectionPicture,
) -> usize {
    let room = frame.bottom.saturating_sub(frame.top);
    let has_mark = election.rows.iter().any(|row| row.is_current);
    let reserved =
        if election.is_recent || has_mark || election.lease.is_some() { 0 } else { MESSAGE_ROWS };
    let rows = election.main_rows(room.saturating_sub(reserved));
    for (y, offset) in (frame.top..frame.bottom).zip(0..) {
        let row = rows.get(offset);
        if row.is_some_and(|row| row.is_current) {
            mark_row(canvas, y);
        }
        for (index, (x, member)) in lanes.iter().zip(&election.seats).enumerate() {
            // A member's lane is drawn as a broken line from the member's last fault until its recovery.
            let mut earlier =
                election.rows.iter().rev().filter(|other| {
                    other.lane == index && row.is_some_and(|row| other.at <= row.at)
                });
            let is_down = match earlier
                .find(|other| (ElectionStep::Crashed..=ElectionStep::Running).contains(&other.step))
            {
                Some(fault) => fault.step != ElectionStep::Running,
                None => member.standing.is_down() && (row.is_none() || !member.led),
            };
            canvas.draw_text(*x, y, if is_down { "╎" } else { "│" }, Tint::Rest);
        }
        let Some(row) = row else { continue };
        let time = format_timestamp(canvas.lang, row.at);
        if lanes.first().is_some_and(|first| *first >= TIME_END) {
            let time = time.trim_end_matches(" s");
            let tint = if row.is_current { Tint::Loud } else { Tint::Quiet };
            canvas.draw_right_aligned(TIME_END.max(time.len()), y, time, tint);
        }
        match lanes.get(row.lane) {
            Some(x) if row.peers.is_empty() => draw_local_step(canvas, (*x, y), lanes, row),
            Some(x) => draw_messages(canvas, (*x, y), lanes, row),
            None => {}
        }
    }
    for (y, message) in (frame.top + rows.len()..frame.bottom).zip(&election.messages) {
        draw_replication_message(canvas, y, lanes, message);
    }
    election.rows.len() - rows.len()
}

/// Marks a row as the latest event. The pointer shows where there are no colours.
pub(super) fn mark_row(canvas: &mut PictureCanvas<'_>, y: usize) {
    canvas.fill_background((0, y), (canvas.width(), 1), Tint::Band);
    canvas.draw_text(0, y, "▶", Tint::Loud);
}

fn draw_local_step(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    lanes: &[usize],
    row: &ElectionRow,
) {
    let width = display_width(&row.label) + 2;
    let start = if x + width < canvas.width() || x < TIME_END + width { x + 1 } else { x - width };
    canvas.draw_text(start, y, &format!(" {} ", row.label), row.tint);
    canvas.draw_text(x, y, row.sign, row.tint);
    for (lane, ticks) in &row.timers {
        let is_free = |x: &&usize| **x >= start + width || **x + 2 + ticks.len() < start;
        if let Some(x) = lanes.get(*lane).filter(is_free) {
            canvas.draw_text(x + 2, y, ticks, Tint::Quiet);
        }
    }
}

/// Draws the messages between the member at `x` and its peers as one line.
fn draw_messages(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    lanes: &[usize],
    row: &ElectionRow,
) {
    let peers = row.peers.iter().filter_map(|(peer, state)| Some((*lanes.get(*peer)?, *state)));
    let mut peers: Vec<(usize, ArrowState)> = peers.collect();
    // Draw the farthest peers first, so that the lines to nearer peers are drawn on top.
    peers.sort_unstable_by_key(|(peer, _)| (std::cmp::Reverse(peer.abs_diff(x)), *peer));
    let is_delivered = |state| matches!(state, ArrowState::Arrived | ArrowState::InFlight);
    let is_passed = |lane: &usize| {
        let mut delivered = peers.iter().filter(|(_, state)| is_delivered(*state));
        delivered.any(|(other, _)| (x.min(*other)..=x.max(*other)).contains(lane))
    };
    for (peer, _) in &peers {
        let (line, tint) = if is_passed(peer) { ("─", row.tint) } else { ("╌", Tint::Quiet) };
        canvas.draw_text(x.min(*peer), y, &line.repeat(x.abs_diff(*peer)), tint);
    }
    canvas.draw_text(
        x,
        y,
        if row.is_answer { "│" } else { "●" },
        if row.is_answer { Tint::Rest } else { row.tint },
    );
    for (peer, state) in &peers {
        let (from, to) = if row.is_answer { (*peer, x) } else { (x, *peer) };
        canvas.draw_text(from, y, "●", row.tint);
        let (head, before) = if from < to { ("▶", to - 1) } else { ("◀", to + 1) };
        match state {
            ArrowState::Arrived => canvas.draw_text(to, y, head, row.tint),
            ArrowState::InFlight => {
                if !row.is_answer {
                    canvas.draw_text(to, y, "│", Tint::Rest);
                }
                canvas.draw_text(before, y, head, Tint::Loud)
            }
            // A cross on the way to another member would make that message look blocked.
            ArrowState::Lost if !is_passed(peer) => canvas.draw_text(to, y, "✖", Tint::Quiet),
            ArrowState::Lost | ArrowState::Unsent => 0,
        };
    }
    let mut ends: Vec<usize> = peers.iter().map(|(peer, _)| *peer).chain([x]).collect();
    ends.sort_unstable();
    let mut gaps: Vec<Range<usize>> =
        ends.windows(2).map(|pair| pair[0] + 2..pair[1].saturating_sub(1)).collect();
    let is_lost = |gap: &Range<usize>| {
        let far_end = if gap.start > x { gap.end + 1 } else { gap.start - 2 };
        peers.contains(&(far_end, ArrowState::Lost))
    };
    gaps.sort_unstable_by_key(|gap| (is_lost(gap), gap.start.abs_diff(x), gap.start));
    draw_label(canvas, y, (&gaps, ends[0]..ends[ends.len() - 1]), row);
}

/// Draws the label on the message's line, or else beside it. If neither fits, draws only the first clause.
fn draw_label(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    (gaps, line): (&[Range<usize>], Range<usize>),
    row: &ElectionRow,
) {
    let clause = row.label.split_inclusive([':', '?']).next().filter(|_| !row.is_refusal());
    let clause = clause.map_or(row.label.as_str(), |clause| clause.trim_end_matches(':'));
    let count = row.label.rfind(" ×").filter(|_| clause != row.label);
    let clause = format!("{clause}{}", count.map_or("", |start| &row.label[start..]));
    for label in [&row.label, &clause] {
        let width = display_width(label) + 2;
        let inside = gaps
            .iter()
            .find(|gap| gap.len() >= width)
            .map(|gap| gap.start + (gap.len() - width) / 2);
        let right = Some(line.end + 1).filter(|start| start + width <= canvas.width() + 1);
        let left = line.start.checked_sub(width).filter(|start| *start >= TIME_END);
        if let Some(x) = inside.or(right).or(left) {
            canvas.draw_text(x, y, &format!(" {label} "), row.tint);
            canvas.strike_out((x + 1, y), if row.is_struck_out { width - 2 } else { 0 });
            return;
        }
    }
    if let Some(gap) = gaps.iter().max_by_key(|gap| gap.len()) {
        canvas.draw_text(gap.start, y, &truncate(&clause, gap.len()), row.tint);
    }
}

/// Draws a message with a dot at its current position, or a cross where it was dropped.
fn draw_replication_message(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    lanes: &[usize],
    message: &ElectionMessage,
) {
    let Some((&from, &to)) = lanes.get(message.from).zip(lanes.get(message.to)) else { return };
    let (left, length) = (from.min(to), from.abs_diff(to));
    canvas.draw_text(
        left + 1,
        y,
        &(if message.lost { "╌" } else { "─" }).repeat(length - 1),
        Tint::Quiet,
    );
    let label = message
        .word
        .label()
        .map(|label| format!(" {} ", label.text(canvas.lang)))
        .unwrap_or_default();
    canvas.draw_centered(left + length / 2, y, &label, Tint::Text);
    canvas.draw_text(to, y, if from < to { "▶" } else { "◀" }, Tint::Quiet);
    let offset = usize::try_from(message.way.min(1_000)).unwrap_or(0) * (length - 1) / 1_000;
    let x = if from < to { from + offset } else { from - offset };
    if x.abs_diff(left + length / 2) > display_width(&label) / 2 || message.lost {
        let (sign, tint) = if message.lost { ("✖", Tint::Lost) } else { ("●", Tint::Loud) };
        canvas.draw_text(x, y, sign, tint);
    }
}
