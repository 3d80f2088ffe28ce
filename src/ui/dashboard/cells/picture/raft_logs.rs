//! Draws the members' logs, aligned by index: each entry's term, and the key and value that `etcdctl` wrote.

use crate::dashboard::cells::styled_line::display_width;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{DrawnColumn, ElectionMember, ElectionPicture};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::election::ElectionText;

use super::canvas::PictureCanvas;

/// The widths to which the writes are shortened, until the main ones fit.
const WRITE_WIDTHS: [usize; 5] = [48, 32, 24, 18, 14];
/// The width of omitted entries, if writes need the room.
const NARROW_GAP: usize = 3;

/// A column and its place on the screen.
struct PlacedColumn {
    column: DrawnColumn,
    left: usize,
    /// The screen column after the term and its bracket.
    term_end: usize,
    /// The screen column after the widest write, where the commit mark goes.
    end: usize,
}

/// Draws the indexes, and below them each member's entries. Returns the column after the indexes.
pub(super) fn draw_logs(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    election: &ElectionPicture,
    rows: &[(String, &ElectionMember)],
) -> usize {
    let left = rows.iter().map(|(label, _)| display_width(label)).max().unwrap_or(0).max(7) + 4;
    // The plain columns are few, but writes would leave no room for the note that a log conflicts.
    let notes = rows.iter().filter_map(|(_, member)| member.log_note.rsplit_once(", "));
    let note_width = notes.map(|(_, short)| display_width(short) + 2).max().unwrap_or(0);
    let reserved = if election.writes.is_empty() { 0 } else { note_width };
    let columns = place_columns(election, left, canvas.width().saturating_sub(left + reserved));
    let right = columns.last().map_or(left, |last| last.end + 1);

    canvas.draw_text(2, y, PictureLabel::Log.text(canvas.lang), Tint::Quiet);
    for placed in &columns {
        let index = placed.column.index;
        let is_marked = index.is_some_and(|index| election.is_marked(index));
        if is_marked {
            let height = rows.len() + 1 + usize::from(election.erasure().is_some());
            canvas.fill_background(
                (placed.left, y),
                (placed.end - placed.left, height),
                Tint::Band,
            );
        }
        let text = index.map_or("… ".to_owned(), |index| index.to_string());
        let tint = if is_marked { Tint::Loud } else { Tint::Quiet };
        canvas.draw_right_aligned(placed.term_end, y, &text, tint);
    }

    for (y, (label, member)) in (y + 1..).zip(rows) {
        let tint = if member.standing.is_down() { Tint::Quiet } else { Tint::Text };
        canvas.draw_text(2, y, label, tint);
        for placed in &columns {
            draw_entry(canvas, y, placed, election, member);
        }
        let is_committed = |placed: &&PlacedColumn| {
            placed.column.index.is_some_and(|index| index <= member.commit)
        };
        let mark = columns.iter().rfind(is_committed).map_or(left - 1, |placed| placed.end);
        canvas.draw_text(mark, y, "┃", Tint::Live);

        let room = canvas.width().saturating_sub(right + 1);
        let unsaved = format!("◐ {}", ElectionText::Unsaved.text(canvas.lang));
        let note =
            if election.is_unsaved(member, member.last) { &unsaved } else { &member.log_note };
        let short = note.rsplit(", ").next().unwrap_or_default();
        if let Some(note) = [note, short].into_iter().find(|note| display_width(note) < room) {
            canvas.draw_text(right + 1, y, note, Tint::Quiet);
        }
    }
    draw_erased_entries(canvas, y + rows.len() + 1, election, &columns);
    right
}

fn place_columns(election: &ElectionPicture, mut left: usize, room: usize) -> Vec<PlacedColumn> {
    let digits = |number: Option<&u64>| number.map_or(1, |number| number.to_string().len());
    let terms = election.seats.iter().flat_map(|member| member.column_terms.iter().flatten());
    let cell = digits(election.columns.iter().flatten().max()).max(digits(terms.max()) + 2) + 1;
    let term_width = |column: &DrawnColumn| {
        if column.index.is_none() && !election.writes.is_empty() { NARROW_GAP } else { cell }
    };
    let width = |column: &DrawnColumn| {
        let writes = column.writes.iter().map(|(_, text)| display_width(text) + 1);
        term_width(column) + writes.max().unwrap_or(0)
    };

    let mut placed = Vec::new();
    for column in election.fit_columns(room, &WRITE_WIDTHS, display_width, width) {
        let (term_end, end) = (left + term_width(&column) - 1, left + width(&column) - 1);
        placed.push(PlacedColumn { column, left, term_end, end });
        left = end + 1;
    }
    placed
}

/// Draws `2 mark=4711`, in brackets until the member knows that the entry is committed.
fn draw_entry(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    placed: &PlacedColumn,
    election: &ElectionPicture,
    member: &ElectionMember,
) {
    let index = placed.column.index;
    let term = index.and_then(|index| election.term_in(member, index));
    let write = term.and_then(|term| placed.column.write_of(term));
    let is_down = member.standing.is_down();
    let (text, tint, bracket) = match (index, term) {
        (Some(index), _) if election.is_unsaved(member, index) => ("◐ ".to_owned(), Tint::Wait, ""),
        (Some(index), Some(term)) if index <= member.commit => {
            (format!("{term} "), if is_down { Tint::Quiet } else { Tint::Text }, "")
        }
        (_, Some(term)) if write.is_some() => (format!("({term} "), Tint::Wait, ")"),
        (_, Some(term)) => (format!("({term})"), Tint::Wait, ""),
        (Some(index), None) if index > member.last => ("· ".to_owned(), Tint::Quiet, ""),
        (_, None) => ("… ".to_owned(), Tint::Quiet, ""),
    };
    canvas.draw_right_aligned(placed.term_end, y, &text, tint);
    if let Some(write) = write {
        let tint = if tint == Tint::Text { Tint::Loud } else { tint };
        canvas.draw_text(placed.term_end, y, &format!("{write}{bracket}"), tint);
    }
}

/// Draws the entries that a member has just erased, struck out below those that replaced them.
fn draw_erased_entries(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    election: &ElectionPicture,
    columns: &[PlacedColumn],
) {
    let Some(row) = election.erasure() else { return };
    let mut right = canvas.draw_text(2, y, ElectionText::ErasedRow.text(canvas.lang), Tint::Lost);
    for placed in columns {
        let Some(term) = placed.column.index.and_then(|index| row.term_at(index)) else { continue };
        let write = placed.column.write_of(term).map(|write| format!(" {write}"));
        let entry = format!("{term}{}", write.unwrap_or_default());
        let left = placed.term_end.saturating_sub(term.to_string().len() + 2);
        // The dashes strike the entry out in terminals that cannot cross out text.
        right = canvas.draw_text(left, y, &format!("─{entry}─"), Tint::Lost);
        canvas.strike_out((left + 1, y), display_width(&entry));
    }

    let Some(member) = election.seats.get(row.lane) else { return };
    let text = ElectionText::ErasedBy.fill(canvas.lang, &[("name", member.name.as_str())]);
    if right + 2 + display_width(&text) <= canvas.width() {
        canvas.draw_text(right + 2, y, &text, Tint::Quiet);
    }
}
