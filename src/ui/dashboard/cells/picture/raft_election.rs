//! Draws an election: the members with their timers and votes, the aligned logs, and what waits for a leader.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{
    ElectionMember, ElectionPicture, ElectionTimer, EtcdMemberState, VoteMark,
};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::election::{ElectionStep, ElectionText};

use super::canvas::{PictureCanvas, Point};
use super::election_diagram::{draw_diagram, draw_slow_links, mark_row};
use super::raft_logs::draw_logs;
use super::reported_node_status::member_icon;
use super::view_frame::PictureBounds;

const MEMBER_HEIGHT: usize = 4;
/// The maximum width of a member's box. It allows one cell per tick of the longest default election timeout.
const MAX_MEMBER_WIDTH: usize = 23;
/// If fewer rows than this remain for the sequence diagram, members with equal logs share a row.
const MIN_DIAGRAM_ROWS: usize = 7;
/// The legend of the logs is left out if it would leave the sequence diagram fewer rows than this.
const MIN_ROWS_WITH_LEGEND: usize = 3;
/// A screen with this many rows for the sequence diagram has blank lines between the parts.
const TALL_DIAGRAM_ROWS: usize = 14;
/// With fewer rows than this below the members, as at 80×24, an election leaves out what does not explain it.
const SHORT_SCREEN_ROWS: usize = 15;
/// The steps that cannot be understood without the logs.
const LOG_STEPS: [ElectionStep; 6] = [
    ElectionStep::RefusesShortLog,
    ElectionStep::RefusesOldLog,
    ElectionStep::Replicates,
    ElectionStep::Unreplicated,
    ElectionStep::SavingEntry,
    ElectionStep::Erased,
];
/// The column where the text of the summary lines begins.
const SUMMARY_COLUMN: usize = 14;

pub(super) fn draw_election(
    canvas: &mut PictureCanvas<'_>,
    frame: PictureBounds,
    election: &ElectionPicture,
) {
    let count = election.seats.len().max(1);
    let pitch = (canvas.width().saturating_sub(2) / count).clamp(4, 36);
    let width = (pitch - usize::from(pitch > 13)).min(MAX_MEMBER_WIDTH);
    let first = canvas.width().saturating_sub(pitch * (count - 1) + width).div_ceil(2);
    let lefts = (0..election.seats.len()).map(|index| first + index * pitch);
    for (member, left) in election.seats.iter().zip(lefts.clone()) {
        if election.marks_timers() && member.timer.is_some() {
            canvas.fill_background((left + 1, frame.top + 1), (width - 2, 2), Tint::Band);
            canvas.draw_text(left.saturating_sub(1), frame.top + 2, "▶", Tint::Loud);
        }
        draw_member(canvas, (left, frame.top), width, member, election);
    }
    let lanes: Vec<usize> = lefts.map(|left| left + width / 2).collect();
    let top = frame.top + MEMBER_HEIGHT;
    let top = top + draw_slow_links(canvas, PictureBounds { top, ..frame }, &lanes, election);
    let summary = Summary::new(election, frame.bottom.saturating_sub(top));
    let bottom = frame.bottom.saturating_sub(summary.height());
    let omitted = draw_diagram(canvas, PictureBounds { top, bottom }, &lanes, election);
    summary.draw(canvas, bottom, election, omitted);
}

/// The parts that are shown below the sequence diagram.
#[derive(Default)]
struct Summary<'e> {
    lease: Option<&'e str>,
    logs: Vec<(String, &'e ElectionMember)>,
    has_erased_row: bool,
    has_legend: bool,
    waiting: Option<&'e (bool, String)>,
    /// The blank rows above the summary, before its last line, and below it.
    gaps: [usize; 3],
}

impl<'e> Summary<'e> {
    /// Chooses what fits into `room` rows together with the diagram.
    fn new(election: &'e ElectionPicture, room: usize) -> Summary<'e> {
        let mut summary = Summary {
            lease: election.lease.as_deref(),
            logs: log_rows(election, false),
            has_erased_row: election.erasure().is_some(),
            waiting: election.waiting.as_ref(),
            ..Summary::default()
        };
        if room < summary.height() + MIN_DIAGRAM_ROWS.min(election.rows.len()) {
            summary.logs = log_rows(election, true);
        }
        let has_legend = !summary.logs.is_empty() && room > summary.height() + MIN_ROWS_WITH_LEGEND;
        if room >= summary.height() + TALL_DIAGRAM_ROWS {
            (summary.has_legend, summary.gaps) = (has_legend, [1, 1, 0]);
        } else if room < SHORT_SCREEN_ROWS && election.is_recent && election.is_takeover {
            summary.focus_on_election(election, room);
        } else {
            summary.has_legend = has_legend;
            // On a short screen, a blank row above the logs helps more than being told that nothing waits.
            if room < SHORT_SCREEN_ROWS && matches!(summary.waiting, Some((false, _))) {
                (summary.waiting, summary.gaps) = (None, [1, 0, 0]);
            }
        }
        let diagram_rows = if election.is_recent { MIN_ROWS_WITH_LEGEND } else { 0 };
        if room < summary.height() + diagram_rows && has_current_write(election) {
            // A value that is being written or erased matters more than the earlier steps.
            let (logs, has_erased_row) = (log_rows(election, true), summary.has_erased_row);
            let logs_only = Summary { logs, has_erased_row, ..Summary::default() };
            if room >= logs_only.height() {
                return logs_only;
            }
        }
        if room < summary.height() + diagram_rows { Summary::default() } else { summary }
    }

    /// On a short screen the messages of an election are the focal point. This leaves out what has no bearing on
    /// them, and sets the rest apart.
    fn focus_on_election(&mut self, election: &ElectionPicture, room: usize) {
        // A lesson that introduces the logs shows no waiting requests, and needs the legend.
        self.has_legend = !self.logs.is_empty() && self.waiting.is_none();
        if !self.has_legend && !is_about_logs(election) {
            self.logs.clear();
        }
        // Otherwise the legend and the blank row above the logs must not take a row from the diagram.
        self.has_legend |= !self.logs.is_empty() && room >= self.height() + election.rows.len() + 2;
        self.waiting = self.waiting.filter(|(is_waiting, _)| *is_waiting);
        let has_text = self.height() > 0;
        let is_spacious = room >= self.height() + MIN_DIAGRAM_ROWS;
        self.gaps = [
            usize::from(has_text && room > self.height() + MIN_ROWS_WITH_LEGEND),
            0,
            usize::from(is_spacious && self.logs.is_empty()),
        ];
    }

    /// The rows of the Lease, or of the logs with their indexes.
    fn table_rows(&self) -> usize {
        if self.logs.is_empty() {
            return usize::from(self.lease.is_some());
        }
        1 + self.logs.len() + usize::from(self.has_erased_row)
    }

    fn height(&self) -> usize {
        let lines = usize::from(self.has_legend) + usize::from(self.waiting.is_some());
        self.table_rows() + lines + self.gaps.iter().sum::<usize>()
    }

    /// Draws the summary from the row `top` on. `omitted` is the number of steps that the diagram left out.
    fn draw(
        &self,
        canvas: &mut PictureCanvas<'_>,
        top: usize,
        election: &ElectionPicture,
        omitted: usize,
    ) {
        let (first, mut end) = (top + self.gaps[0], 0);
        if let Some(lease) = self.lease {
            end = draw_summary(
                canvas,
                first,
                ElectionText::Lease.text(canvas.lang),
                (lease, Tint::Text),
            );
        } else if !self.logs.is_empty() {
            end = draw_logs(canvas, first, election, &self.logs);
        }

        let mut y = first + self.table_rows();
        if self.has_legend {
            draw_summary(canvas, y, "", (ElectionText::Legend.text(canvas.lang), Tint::Quiet));
        }
        y += usize::from(self.has_legend) + self.gaps[1];
        if let Some((is_waiting, text)) = self.waiting {
            let tint = if *is_waiting { Tint::Wait } else { Tint::Quiet };
            if election.marks_waiting() {
                mark_row(canvas, y);
            }
            let waiting_end = draw_summary(canvas, y, "Kubernetes", (text, tint));
            end = if y == first { waiting_end } else { end };
        }

        let more = ElectionText::MoreSteps.fill(canvas.lang, &[("count", omitted.to_string())]);
        let has_room = self.height() > 0 && end + display_width(&more) + 4 < canvas.width();
        if omitted > 0 && election.is_recent && election.is_takeover && has_room {
            canvas.draw_right_aligned(canvas.width() - 2, first, &more, Tint::Quiet);
        }
    }
}

fn has_current_write(election: &ElectionPicture) -> bool {
    election.writes.iter().any(|write| write.is_current)
}

/// Whether the logs explain what happens in an election, have a new value, or differ because a member is cut off.
fn is_about_logs(election: &ElectionPicture) -> bool {
    has_current_write(election)
        || election.seats.iter().any(|member| member.is_cut)
        || election.rows.iter().any(|row| LOG_STEPS.contains(&row.step))
}

/// Draws a summary line with its title. Returns the column after the text.
fn draw_summary(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    title: &str,
    (text, tint): (&str, Tint),
) -> usize {
    canvas.draw_text(2, y, title, Tint::Quiet);
    let room = canvas.width().saturating_sub(SUMMARY_COLUMN);
    let clause = text.split_once("; ").filter(|_| display_width(text) > room);
    let text = truncate(clause.map_or(text, |(first, _)| first), room);
    canvas.draw_text(SUMMARY_COLUMN, y, &text, tint)
}

fn draw_member(
    canvas: &mut PictureCanvas<'_>,
    (x, y): Point,
    width: usize,
    member: &ElectionMember,
    election: &ElectionPicture,
) {
    let has_term = election.shows_terms();
    let (lang, is_down) = (canvas.lang, member.standing.is_down());
    let (sign, tint) =
        if member.led && !is_down { ("★", Tint::Wait) } else { member_icon(member.standing) };
    canvas.draw_border((x, y), (width, MEMBER_HEIGHT), tint, is_down);
    let margin = if width >= 18 { 2 } else { 1 };
    let (left, inner) = (x + margin, width.saturating_sub(2 * margin));
    // Keep the number at the end of a truncated name, because it tells the members apart.
    let name = match member.name.rsplit_once('-') {
        Some((stem, number)) if display_width(&member.name) + 2 > width => {
            format!("{}{number}", truncate(stem, width.saturating_sub(2 + number.len())))
        }
        Some(_) | None => member.name.to_string(),
    };
    let padding = if display_width(&name) + 4 <= width { " " } else { "" };
    let start = if display_width(&name) + 5 <= width { left } else { x + 1 };
    let end = canvas.draw_text(
        start,
        y,
        &format!("{padding}{name}{padding}"),
        if is_down { tint } else { Tint::Text },
    );
    canvas.add_selectable_region(
        (start + padding.len(), y),
        (display_width(&name), 1),
        &member.target,
    );
    let term = format!(" {} ", PictureLabel::Term.fill(lang, &[("term", member.term.to_string())]));
    if has_term && end + display_width(&term) < x + width {
        canvas.draw_right_aligned(x + width - 1, y, &term, Tint::Quiet);
    } else if has_term && display_width(&term) + 2 <= width {
        canvas.draw_centered(x + width / 2, y + MEMBER_HEIGHT - 1, &term, Tint::Quiet);
    }
    let end =
        canvas.draw_text(left, y + 1, &truncate(&format!("{sign} {}", member.role), inner), tint);
    let votes = format!("{}/{}", member.votes(), member.ballots.len());
    // Show the tick count only if the timer's bar is drawn. On its own, it would look like a vote count.
    let timer = member.timer.filter(|_| member.note.is_empty() && !member.is_cut);
    let ticks = timer.and_then(ElectionTimer::ticks);
    let ticks =
        ticks.map(|ticks| if election.lease.is_none() { ticks } else { format!("{ticks} s") });
    let count = if member.ballots.is_empty() { ticks.unwrap_or_default() } else { votes };
    if end + display_width(&count) < left + inner {
        canvas.draw_right_aligned(left + inner, y + 1, &count, Tint::Text);
    }
    if member.is_cut {
        let text = format!("✂ {}", PictureLabel::Cut.text(lang));
        canvas.draw_text(left, y + 2, &truncate(&text, inner), Tint::Wait);
    } else if !member.ballots.is_empty() {
        draw_ballots(canvas, (left, y + 2), inner, &member.ballots);
    } else if let Some(timer) = timer {
        let cells = |ticks: u32| {
            ticks.min(timer.timeout) as usize * inner / inner.max(timer.longest as usize)
        };
        // A nearly expired timer is not a fault, so it gets no warning colour.
        let end = canvas.draw_text(left, y + 2, &"━".repeat(cells(timer.elapsed)), Tint::Text);
        canvas.draw_text(
            end,
            y + 2,
            &"─".repeat(cells(timer.timeout) - cells(timer.elapsed)),
            Tint::Quiet,
        );
    } else {
        let short = member.note.replace(": etcd-", ": ");
        let note = if display_width(&member.note) <= inner { &member.note } else { &short };
        canvas.draw_text(
            left,
            y + 2,
            &truncate(note, inner),
            if is_down { Tint::Quiet } else { Tint::Text },
        );
    }
}

/// Draws one mark for each voter, in the order of the members.
fn draw_ballots(
    canvas: &mut PictureCanvas<'_>,
    (mut x, y): Point,
    width: usize,
    ballots: &[VoteMark],
) {
    let (title, end) = (PictureLabel::Votes.text(canvas.lang), x + width);
    if display_width(title) + 2 * ballots.len() < width {
        x = canvas.draw_text(x, y, title, Tint::Quiet) + 2;
    }
    for (column, mark) in
        (x..end).step_by(if 2 * ballots.len() <= width + 1 { 2 } else { 1 }).zip(ballots)
    {
        let (sign, tint) = match mark {
            VoteMark::Granted => ("■", Tint::Live),
            VoteMark::Saving => ("◐", Tint::Live),
            VoteMark::Refused => ("✖", Tint::Lost),
            VoteMark::Missing => ("□", Tint::Quiet),
        };
        canvas.draw_text(column, y, sign, tint);
    }
}

/// The label and the member of each row of logs. With `merges`, equal logs share a row: `etcd-1,2,4`.
fn log_rows(election: &ElectionPicture, merges: bool) -> Vec<(String, &ElectionMember)> {
    let mut rows: Vec<(String, &ElectionMember)> = Vec::new();
    let has_log = |member: &&ElectionMember| {
        election.shows_logs()
            && !matches!(member.standing, EtcdMemberState::Removed | EtcdMemberState::Unstarted)
    };
    for member in election.seats.iter().filter(has_log) {
        let is_equal = |other: &ElectionMember| {
            let unsaved = |member| election.is_unsaved(member, member.last);
            (&other.column_terms, &other.log_note, unsaved(other))
                == (&member.column_terms, &member.log_note, unsaved(member))
        };
        match rows.iter_mut().find(|(_, other)| merges && is_equal(other)) {
            Some((label, _)) => {
                *label += &format!(",{}", member.name.rsplit('-').next().unwrap_or_default())
            }
            None => rows.push((member.name.to_string(), member)),
        }
    }
    rows
}
