//! Draws a Raft election: members with their election timeouts, votes in flight, and log entries.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Ballot, Seat, Standing, Ticket, Word};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;
use super::view_frame::Frame;

/// The rows of a member.
const HIGH: usize = 14;

/// A member is comfortable with so many columns, and keeps its words with so many.
const WIDTHS: [usize; 2] = [18, 13];

/// Where the members stand: the first column, the width of each, and the gap between two.
#[derive(Clone, Copy, Debug)]
struct Row {
    left: usize,
    wide: usize,
    gap: usize,
}

impl Row {
    /// The widest gap that leaves the members their words; many members leave less of both.
    fn of(width: usize, count: usize) -> Row {
        let wide = |gap: usize| width.saturating_sub(4 + gap * (count - 1)) / count;
        let gaps: &[usize] = if width >= 100 { &[9, 5, 3, 2] } else { &[5, 3, 2] };
        let fits = |least| gaps.iter().copied().find(|gap| wide(*gap) >= least);
        let gap = WIDTHS.into_iter().find_map(fits).unwrap_or(1);
        let wide = wide(gap).clamp(4, 32);
        let all = wide * count + gap * (count - 1);
        Row { left: width.saturating_sub(all) / 2, wide, gap }
    }

    fn corner(self, place: usize) -> usize {
        self.left + place * (self.wide + self.gap)
    }
}

pub(super) fn ballot(canvas: &mut Canvas<'_>, frame: Frame, ballot: &Ballot) {
    let row = Row::of(canvas.width(), ballot.seats.len().max(1));
    let high = HIGH.min(frame.bottom.saturating_sub(frame.top));
    for (number, seat) in ballot.seats.iter().enumerate() {
        member(canvas, (row.corner(number), frame.top), (row.wide, high), seat, ballot);
    }
    // Neighbours speak across the gap between them, the others below all members.
    let near = |message: &&Ticket| message.from.abs_diff(message.to) == 1 && row.gap >= 5;
    for message in ballot.messages.iter().filter(near) {
        let x = row.corner(message.from.min(message.to)) + row.wide;
        beside(canvas, (x, frame.top + 4), row.gap, message);
    }
    let far = ballot.messages.iter().filter(|message| !near(message));
    let used = below(canvas, (frame.top + high, frame.bottom), row, far);
    for (row, key) in
        (used.max(frame.top + high + 1) + 1..frame.bottom).zip([Label::Rule1, Label::Rule2])
    {
        let text = key.text(canvas.lang);
        if width(text) + 4 <= canvas.width() {
            canvas.put(3, row, text, Tint::Quiet);
        }
    }
}

fn member(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    (wide, high): (usize, usize),
    seat: &Seat,
    ballot: &Ballot,
) {
    let lang = canvas.lang;
    let (sign, tint) = super::reported_node_status::sign(seat.standing);
    let down = seat.standing.is_down();
    let calm = matches!(seat.standing, Standing::Follower | Standing::Leader | Standing::Learner);
    if calm {
        canvas.fill((x, y), (wide, high), Tint::Node);
    }
    if !calm || canvas.needs_frames() {
        canvas.frame((x, y), (wide, high), tint, down);
    }
    // Narrow members have narrow margins.
    let edge = (wide.saturating_sub(7) / 3).clamp(1, 3);
    let (left, room) = (x + edge, wide - 2 * edge);
    let start = (left - 1).max(x + 1);
    let name = cut(&format!(" {} ", seat.name), x + wide - 1 - start);
    canvas.put(start, y, &name, if down { tint } else { Tint::Text });
    canvas.stands_for((start + 1, y), (width(name.trim()), 1), &seat.target);
    if seat.is_cut {
        canvas.barrier((x, y + 1), wide, "✂", Label::Cut.text(lang));
    }
    let key = match seat.standing {
        Standing::Leader => Label::Leader,
        _ if seat.led && room > width(Label::OldLeader.text(lang)) + 1 => Label::OldLeader,
        Standing::Follower => Label::Follower,
        Standing::Learner => Label::Learner,
        Standing::Removed => Label::Removed,
        Standing::Candidate => Label::Candidate,
        Standing::Dead => Label::Dead,
        Standing::Frozen => Label::Frozen,
    };
    let state = format!("{sign} {}", key.text(lang));
    let state = if width(&state) <= room { state } else { cut(key.text(lang), room) };
    let end = canvas.put(left, y + 2, &state, tint);
    let term = Label::Term.fill(lang, &[("term", seat.term.to_string())]);
    let term = if width(&term) <= room { term } else { seat.term.to_string() };
    // A long word sends the term to the next row.
    if end + width(&term) < left + room {
        canvas.right(left + room, y + 2, &term, Tint::Quiet);
    } else {
        canvas.put(left, y + 3, &term, Tint::Quiet);
    }
    if !down {
        mind(canvas, (left, y + 4), room, seat, ballot);
    } else if high >= 10 {
        for (row, line) in (y + 5..).zip(["▀▄ ▄▀", "  █  ", "▄▀ ▀▄"]) {
            canvas.put((x + wide / 2).saturating_sub(2), row, line, tint);
        }
    }
    if high >= HIGH {
        log(canvas, (left, y + 9), room + 1, seat, ballot);
    }
}

/// The votes of a candidate, or the election timer of a follower.
fn mind(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    room: usize,
    seat: &Seat,
    ballot: &Ballot,
) {
    let lang = canvas.lang;
    // What has no room behind its label stands below it.
    let after = |end: usize, least: usize| match end + 2 + least <= x + room {
        true => (end + 2, y, x + room - end - 2),
        false => (x, y + 1, room),
    };
    if seat.standing == Standing::Candidate {
        let seats = ballot.seats.len().max(1);
        let end = canvas.put(x, y, &cut(Label::Votes.text(lang), room), Tint::Quiet);
        let (start, row, room) = after(end, 2 * seats - 1);
        let gap = usize::from(room >= 2 * seats - 1);
        let wide = (room / seats).saturating_sub(gap).clamp(1, 5);
        let high = if row == y { 2 } else { 1 };
        for place in 0..seats.min(room) {
            let ground = if place < seat.votes { Tint::New } else { Tint::Band };
            let spot = start + place * (wide + gap);
            canvas.fill((spot, row), (wide, high), ground);
            if canvas.inks.is_none() {
                let sign = if place < seat.votes { "■" } else { "□" };
                canvas.put(spot, row, sign, Tint::Text);
            }
        }
    } else if let Some(time_left) = seat.patience {
        let end = canvas.put(x, y, &cut(Label::Timer.text(lang), room), Tint::Quiet);
        let (start, row, room) = after(end, 4);
        let left = usize::try_from(time_left).unwrap_or(0) * room / 1_000;
        // A timer that is nearly over is no fault yet; it is the bar that says so.
        let end = canvas.put(start, row, &"━".repeat(left), Tint::Text);
        canvas.put(end, row, &"─".repeat(room - left), Tint::Rest);
    }
    if let Some(name) = &seat.voted {
        let text = Label::VotedFor.fill(lang, &[("name", name.as_str())]);
        let words: Vec<&str> =
            if width(&text) <= room { vec![&text] } else { text.split(' ').collect() };
        for (row, word) in (y + 2..y + 4).zip(words) {
            canvas.put(x, row, &cut(word, room), Tint::Text);
        }
    }
}

/// The last entries: a cell each, with its term; those that are not decided yet are hollow.
fn log(canvas: &mut Canvas<'_>, (x, y): (usize, usize), room: usize, seat: &Seat, ballot: &Ballot) {
    canvas.put(x, y, &cut(Label::Log.text(canvas.lang), room), Tint::Quiet);
    let fit = (room / 3).min(seat.log.len());
    let skip = seat.log.len() - fit;
    let down = seat.standing.is_down();
    let mut last = ballot.first;
    for (place, term) in seat.log.iter().skip(skip).enumerate() {
        let index = ballot.first + u64::try_from(skip + place).unwrap_or(0);
        let Some(term) = term else { continue };
        last = index;
        let text = format!("{term:>2}");
        let spot = x + place * 3;
        match index <= seat.commit {
            _ if down => canvas.put(spot, y + 2, &text, Tint::Quiet),
            true => canvas.on(spot, y + 2, &text, (Tint::Text, Tint::Pod)),
            false => canvas.on(spot, y + 2, &text, (Tint::Text, Tint::Band)),
        };
    }
    let first = ballot.first + u64::try_from(skip).unwrap_or(0);
    canvas.put(x, y + 3, &first.to_string(), Tint::Quiet);
    let end = x + usize::try_from(last.saturating_sub(first)).unwrap_or(0) * 3 + 2;
    // The log of one that has fallen behind may end too early for both numbers.
    if fit > 3 && end > x + format!("{first}{last}").len() {
        canvas.right(end, y + 3, &last.to_string(), Tint::Quiet);
    }
}

/// What a message says, in a word.
fn word(canvas: &Canvas<'_>, message: &Ticket) -> Option<&'static str> {
    let key = match message.word {
        Word::WouldYou => Label::AskWould,
        Word::Vote => Label::AskVote,
        Word::Yes => Label::SayYes,
        Word::No => Label::SayNo,
        Word::Lead => Label::SayLead,
        Word::Write => Label::SayWrite,
        Word::Have => Label::SayHave,
        Word::Other => return None,
    };
    Some(key.text(canvas.lang))
}

/// A way with its message: where it is now, or where it was lost. Gives the message's column.
fn way(canvas: &mut Canvas<'_>, (x, y): (usize, usize), long: usize, message: &Ticket) -> usize {
    let back = message.to < message.from;
    let line = if message.lost { "╌" } else { "─" };
    canvas.put(x, y, &line.repeat(long), Tint::Rest);
    if !message.lost {
        let (end, sign) = if back { (x, "◀") } else { (x + long - 1, "▶") };
        canvas.put(end, y, sign, Tint::Text);
    }
    let way = usize::try_from(message.way.min(1_000)).unwrap_or(0) * (long - 1) / 1_000;
    let spot = if back { x + long - 1 - way } else { x + way };
    let (sign, tint) = if message.lost { ("✖", Tint::Lost) } else { ("●", Tint::Loud) };
    canvas.put(spot, y, sign, tint);
    spot
}

const fn tint(message: &Ticket) -> Tint {
    if message.lost { Tint::Quiet } else { Tint::Text }
}

/// A message between neighbours.
fn beside(canvas: &mut Canvas<'_>, (x, y): (usize, usize), long: usize, message: &Ticket) {
    let Some(word) = word(canvas, message) else { return };
    // Answers go below questions, so that both can be read.
    let row = y + usize::from(message.to < message.from) * 2;
    if width(word) <= long {
        canvas.centre(x + long / 2, row, word, tint(message));
    }
    way(canvas, (x, row + 1), long, message);
}

/// Messages from under their senders to under their receivers, in as many rows as they need and
/// there are. Gives the row behind them.
fn below<'m>(
    canvas: &mut Canvas<'_>,
    (top, bottom): (usize, usize),
    row: Row,
    messages: impl Iterator<Item = &'m Ticket>,
) -> usize {
    // Up to which column each row is taken, and from which.
    let mut taken: Vec<Vec<(usize, usize)>> = vec![Vec::new(); bottom.saturating_sub(top)];
    for message in messages {
        let Some(word) = word(canvas, message) else { continue };
        let ends = [message.from, message.to].map(|place| row.corner(place) + row.wide / 2);
        let (from, to) = (ends[0].min(ends[1]) + 1, ends[0].max(ends[1]));
        let free = |all: &Vec<(usize, usize)>| all.iter().all(|(a, b)| to <= *a || *b <= from);
        let Some(line) = taken.iter().position(free) else { continue };
        taken[line].push((from, to));
        let spot = way(canvas, (from, top + line), to - from, message);
        // The word goes with its message, on the side that has room.
        let text = format!(" {word} ");
        if spot + 1 + width(&text) < to {
            canvas.put(spot + 1, top + line, &text, tint(message));
        } else if from + width(&text) < spot {
            canvas.right(spot, top + line, &text, tint(message));
        }
    }
    top + taken.iter().take_while(|line| !line.is_empty()).count()
}
