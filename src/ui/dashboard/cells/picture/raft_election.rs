//! Draws a Raft election: members with their election timeouts, votes in flight, and log entries.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ElectionMember, ElectionMessage, ElectionMessageKind, ElectionPicture, EtcdMemberState,
};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::canvas::PictureCanvas;
use super::view_frame::PictureBounds;

const MEMBER_HEIGHT: usize = 14;

/// The preferred width of a member, and the minimum that fits its labels.
const MEMBER_WIDTHS: [usize; 2] = [18, 13];

/// The first member's column, the width of each, and the gap between them.
#[derive(Clone, Copy, Debug)]
struct MemberLayout {
    left: usize,
    width: usize,
    gap: usize,
}

impl MemberLayout {
    /// Picks the widest gap that still fits the members' labels.
    fn new(screen_width: usize, count: usize) -> MemberLayout {
        let width_for = |gap: usize| screen_width.saturating_sub(4 + gap * (count - 1)) / count;
        let gaps: &[usize] = if screen_width >= 100 { &[9, 5, 3, 2] } else { &[5, 3, 2] };
        let fits = |min| gaps.iter().copied().find(|gap| width_for(*gap) >= min);
        let gap = MEMBER_WIDTHS.into_iter().find_map(fits).unwrap_or(1);
        let width = width_for(gap).clamp(4, 32);
        let total = width * count + gap * (count - 1);
        MemberLayout { left: screen_width.saturating_sub(total) / 2, width, gap }
    }

    fn left_edge(self, index: usize) -> usize {
        self.left + index * (self.width + self.gap)
    }
}

pub(super) fn draw_election(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    election: &ElectionPicture,
) {
    let row = MemberLayout::new(canvas.width(), election.seats.len().max(1));
    let height = MEMBER_HEIGHT.min(frame.bottom.saturating_sub(frame.top));
    for (number, member) in election.seats.iter().enumerate() {
        draw_member(
            canvas,
            (row.left_edge(number), frame.top),
            (row.width, height),
            member,
            election,
        );
    }
    // Messages between neighbours are drawn in the gap, and all others below the members.
    let is_adjacent =
        |message: &&ElectionMessage| message.from.abs_diff(message.to) == 1 && row.gap >= 5;
    for message in election.messages.iter().filter(is_adjacent) {
        let x = row.left_edge(message.from.min(message.to)) + row.width;
        draw_adjacent_message(canvas, (x, frame.top + 4), row.gap, message);
    }
    let far = election.messages.iter().filter(|message| !is_adjacent(message));
    let used = draw_distant_messages(canvas, (frame.top + height, frame.bottom), row, far);
    for (row, key) in (used.max(frame.top + height + 1) + 1..frame.bottom)
        .zip([PictureLabel::Rule1, PictureLabel::Rule2])
    {
        let text = key.text(canvas.lang);
        if display_width(text) + 4 <= canvas.width() {
            canvas.draw_text(3, row, text, Tint::Quiet);
        }
    }
}

fn draw_member(
    canvas: &mut PictureCanvas<'_>,
    (x, y): (usize, usize),
    (box_width, height): (usize, usize),
    member: &ElectionMember,
    election: &ElectionPicture,
) {
    let lang = canvas.lang;
    let (sign, tint) = super::reported_node_status::member_icon(member.standing);
    let down = member.standing.is_down();
    let is_stable = matches!(
        member.standing,
        EtcdMemberState::Follower | EtcdMemberState::Leader | EtcdMemberState::Learner
    );
    if is_stable {
        canvas.fill_background((x, y), (box_width, height), Tint::Node);
    }
    if !is_stable || canvas.needs_frames() {
        canvas.draw_border((x, y), (box_width, height), tint, down);
    }
    // Scale the margin with the box width.
    let edge = (box_width.saturating_sub(7) / 3).clamp(1, 3);
    let (left, available_width) = (x + edge, box_width - 2 * edge);
    let start = (left - 1).max(x + 1);
    let name = truncate(&format!(" {} ", member.name), x + box_width - 1 - start);
    canvas.draw_text(start, y, &name, if down { tint } else { Tint::Text });
    canvas.add_selectable_region((start + 1, y), (display_width(name.trim()), 1), &member.target);
    if member.is_cut {
        canvas.draw_barrier((x, y + 1), box_width, "✂", PictureLabel::Cut.text(lang));
    }
    let key = match member.standing {
        EtcdMemberState::Leader => PictureLabel::Leader,
        _ if member.led
            && available_width > display_width(PictureLabel::OldLeader.text(lang)) + 1 =>
        {
            PictureLabel::OldLeader
        }
        EtcdMemberState::Follower => PictureLabel::Follower,
        EtcdMemberState::Learner => PictureLabel::Learner,
        EtcdMemberState::Removed => PictureLabel::Removed,
        EtcdMemberState::Candidate => PictureLabel::Candidate,
        EtcdMemberState::Dead => PictureLabel::Dead,
        EtcdMemberState::Frozen => PictureLabel::Frozen,
    };
    let state = format!("{sign} {}", key.text(lang));
    let state = if display_width(&state) <= available_width {
        state
    } else {
        truncate(key.text(lang), available_width)
    };
    let end = canvas.draw_text(left, y + 2, &state, tint);
    let term = PictureLabel::Term.fill(lang, &[("term", member.term.to_string())]);
    let term = if display_width(&term) <= available_width { term } else { member.term.to_string() };
    // Move the term to the next row if the role is too long.
    if end + display_width(&term) < left + available_width {
        canvas.draw_right_aligned(left + available_width, y + 2, &term, Tint::Quiet);
    } else {
        canvas.draw_text(left, y + 3, &term, Tint::Quiet);
    }
    if !down {
        draw_votes_or_timer(canvas, (left, y + 4), available_width, member, election);
    } else if height >= 10 {
        for (row, line) in (y + 5..).zip(["▀▄ ▄▀", "  █  ", "▄▀ ▀▄"]) {
            canvas.draw_text((x + box_width / 2).saturating_sub(2), row, line, tint);
        }
    }
    if height >= MEMBER_HEIGHT {
        draw_log(canvas, (left, y + 9), available_width + 1, member, election);
    }
}

/// Draws a candidate's votes or a follower's election timer.
fn draw_votes_or_timer(
    canvas: &mut PictureCanvas<'_>,
    (x, y): (usize, usize),
    available_width: usize,
    member: &ElectionMember,
    election: &ElectionPicture,
) {
    let lang = canvas.lang;
    // A value that does not fit after its label goes below it.
    let after = |end: usize, min: usize| match end + 2 + min <= x + available_width {
        true => (end + 2, y, x + available_width - end - 2),
        false => (x, y + 1, available_width),
    };
    if member.standing == EtcdMemberState::Candidate {
        let members = election.seats.len().max(1);
        let end = canvas.draw_text(
            x,
            y,
            &truncate(PictureLabel::Votes.text(lang), available_width),
            Tint::Quiet,
        );
        let (start, row, available_width) = after(end, 2 * members - 1);
        let gap = usize::from(available_width >= 2 * members - 1);
        let vote_width = (available_width / members).saturating_sub(gap).clamp(1, 5);
        let height = if row == y { 2 } else { 1 };
        for index in 0..members.min(available_width) {
            let background = if index < member.votes { Tint::New } else { Tint::Band };
            let column = start + index * (vote_width + gap);
            canvas.fill_background((column, row), (vote_width, height), background);
            if canvas.palette.is_none() {
                let sign = if index < member.votes { "■" } else { "□" };
                canvas.draw_text(column, row, sign, Tint::Text);
            }
        }
    } else if let Some(time_left) = member.patience {
        let end = canvas.draw_text(
            x,
            y,
            &truncate(PictureLabel::Timer.text(lang), available_width),
            Tint::Quiet,
        );
        let (start, row, available_width) = after(end, 4);
        let left = usize::try_from(time_left).unwrap_or(0) * available_width / 1_000;
        // A nearly expired timer is not a fault, so it gets no warning colour.
        let end = canvas.draw_text(start, row, &"━".repeat(left), Tint::Text);
        canvas.draw_text(end, row, &"─".repeat(available_width - left), Tint::Rest);
    }
    if let Some(name) = &member.voted {
        let text = PictureLabel::VotedFor.fill(lang, &[("name", name.as_str())]);
        let words: Vec<&str> = if display_width(&text) <= available_width {
            vec![&text]
        } else {
            text.split(' ').collect()
        };
        for (row, word) in (y + 2..y + 4).zip(words) {
            canvas.draw_text(x, row, &truncate(word, available_width), Tint::Text);
        }
    }
}

/// Draws the terms of the last log entries. Uncommitted entries are hollow.
fn draw_log(
    canvas: &mut PictureCanvas<'_>,
    (x, y): (usize, usize),
    available_width: usize,
    member: &ElectionMember,
    election: &ElectionPicture,
) {
    canvas.draw_text(
        x,
        y,
        &truncate(PictureLabel::Log.text(canvas.lang), available_width),
        Tint::Quiet,
    );
    let fit = (available_width / 3).min(member.log.len());
    let skip = member.log.len() - fit;
    let down = member.standing.is_down();
    let mut last = election.first;
    for (offset, term) in member.log.iter().skip(skip).enumerate() {
        let index = election.first + u64::try_from(skip + offset).unwrap_or(0);
        let Some(term) = term else { continue };
        last = index;
        let text = format!("{term:>2}");
        let column = x + offset * 3;
        match index <= member.commit {
            _ if down => canvas.draw_text(column, y + 2, &text, Tint::Quiet),
            true => canvas.draw_on_background(column, y + 2, &text, (Tint::Text, Tint::Pod)),
            false => canvas.draw_on_background(column, y + 2, &text, (Tint::Text, Tint::Band)),
        };
    }
    let first = election.first + u64::try_from(skip).unwrap_or(0);
    canvas.draw_text(x, y + 3, &first.to_string(), Tint::Quiet);
    let end = x + usize::try_from(last.saturating_sub(first)).unwrap_or(0) * 3 + 2;
    // A lagging member's log may be too short to fit both indices.
    if fit > 3 && end > x + format!("{first}{last}").len() {
        canvas.draw_right_aligned(end, y + 3, &last.to_string(), Tint::Quiet);
    }
}

fn message_label(canvas: &PictureCanvas<'_>, message: &ElectionMessage) -> Option<&'static str> {
    let key = match message.word {
        ElectionMessageKind::WouldYou => PictureLabel::AskWould,
        ElectionMessageKind::Vote => PictureLabel::AskVote,
        ElectionMessageKind::Yes => PictureLabel::SayYes,
        ElectionMessageKind::No => PictureLabel::SayNo,
        ElectionMessageKind::Lead => PictureLabel::SayLead,
        ElectionMessageKind::Write => PictureLabel::SayWrite,
        ElectionMessageKind::Have => PictureLabel::SayHave,
        ElectionMessageKind::Other => return None,
    };
    Some(key.text(canvas.lang))
}

/// Draws a marker at the message's current position, or at the point where it was dropped, and returns the
/// marker's column.
fn draw_message_arrow(
    canvas: &mut PictureCanvas<'_>,
    (x, y): (usize, usize),
    length: usize,
    message: &ElectionMessage,
) -> usize {
    let back = message.to < message.from;
    let line = if message.lost { "╌" } else { "─" };
    canvas.draw_text(x, y, &line.repeat(length), Tint::Rest);
    if !message.lost {
        let (end, sign) = if back { (x, "◀") } else { (x + length - 1, "▶") };
        canvas.draw_text(end, y, sign, Tint::Text);
    }
    let offset = usize::try_from(message.way.min(1_000)).unwrap_or(0) * (length - 1) / 1_000;
    let column = if back { x + length - 1 - offset } else { x + offset };
    let (sign, tint) = if message.lost { ("✖", Tint::Lost) } else { ("●", Tint::Loud) };
    canvas.draw_text(column, y, sign, tint);
    column
}

const fn message_tint(message: &ElectionMessage) -> Tint {
    if message.lost { Tint::Quiet } else { Tint::Text }
}

fn draw_adjacent_message(
    canvas: &mut PictureCanvas<'_>,
    (x, y): (usize, usize),
    length: usize,
    message: &ElectionMessage,
) {
    let Some(label) = message_label(canvas, message) else { return };
    // Draw each direction on its own row, so that both are readable.
    let row = y + usize::from(message.to < message.from) * 2;
    if display_width(label) <= length {
        canvas.draw_centered(x + length / 2, row, label, message_tint(message));
    }
    draw_message_arrow(canvas, (x, row + 1), length, message);
}

/// Draws arrows below the members, as many as fit. Returns the row after them.
fn draw_distant_messages<'m>(
    canvas: &mut PictureCanvas<'_>,
    (top, bottom): (usize, usize),
    row: MemberLayout,
    messages: impl Iterator<Item = &'m ElectionMessage>,
) -> usize {
    // The occupied column ranges of each row.
    let mut taken: Vec<Vec<(usize, usize)>> = vec![Vec::new(); bottom.saturating_sub(top)];
    for message in messages {
        let Some(label) = message_label(canvas, message) else { continue };
        let ends = [message.from, message.to].map(|index| row.left_edge(index) + row.width / 2);
        let (from, to) = (ends[0].min(ends[1]) + 1, ends[0].max(ends[1]));
        let free =
            |ranges: &Vec<(usize, usize)>| ranges.iter().all(|(a, b)| to <= *a || *b <= from);
        let Some(line) = taken.iter().position(free) else { continue };
        taken[line].push((from, to));
        let column = draw_message_arrow(canvas, (from, top + line), to - from, message);
        // Put the label next to the message, on the side with space.
        let text = format!(" {label} ");
        if column + 1 + display_width(&text) < to {
            canvas.draw_text(column + 1, top + line, &text, message_tint(message));
        } else if from + display_width(&text) < column {
            canvas.draw_right_aligned(column, top + line, &text, message_tint(message));
        }
    }
    top + taken.iter().take_while(|line| !line.is_empty()).count()
}
