//! The logs of etcd's members, aligned by index, and the entries that a member has just erased.

use crate::dashboard::picture::{ElectionMember, ElectionPicture, EtcdMemberState};
use crate::kernel::StableSort as _;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::election::ElectionText;
use crate::ui_texts::figures::FigureLabel;

use super::canvas::{Rect, StatusColor, SvgCanvas, to_i32};
use super::text_fit::text_width;

const CELL_WIDTH: i32 = 30;
const NAME_WIDTH: i32 = 54;

/// Draws the last entries of each member's log and returns the y coordinate of the bottom edge. A compact
/// drawing has no title and no legend.
pub(super) fn draw_logs(
    canvas: &mut SvgCanvas,
    election: &ElectionPicture,
    area: Rect,
    is_compact: bool,
) -> i32 {
    let lang = canvas.lang;
    let (top, height, gap) = match (is_compact, canvas.narrow) {
        (true, _) => (area.y + 10, 15, 2),
        (false, true) => (area.y + 31, 20, 3),
        (false, false) => (area.y + 31, 26, 3),
    };
    if !is_compact {
        canvas.draw_text("", (area.x, area.y + 14), area.w, FigureLabel::Logs.text(lang));
    }
    let cell = |column: usize, row: usize| {
        let x = area.x + NAME_WIDTH + to_i32(column) * CELL_WIDTH;
        Rect::new(x, top + 5 + to_i32(row) * (height + gap), CELL_WIDTH - 3, height)
    };
    let bottom = cell(0, election.seats.len() + usize::from(election.erasure().is_some())).y;
    canvas.draw_text("q", (area.x, top), 46, FigureLabel::Index.text(lang));
    draw_indexes(canvas, election, Rect::new(cell(0, 0).x, top - 13, 0, bottom - top + 13));
    let mut entries = Vec::new();
    for (row, member) in election.seats.iter().enumerate() {
        canvas.draw_text("", (area.x, cell(0, row).y + height / 2 + 5), 50, &member.name);
        entries.extend((0..election.columns.len()).filter_map(|column| {
            let (tone, term) = entry_in_column(election, member, column)?;
            Some((tone, cell(column, row), term.to_string()))
        }));
    }
    let has_unsaved = entries.iter().any(|(tone, ..)| *tone == StatusColor::Warning);
    let legend = [
        (StatusColor::Healthy, FigureLabel::Committed.text(lang)),
        (StatusColor::Off, FigureLabel::Uncommitted.text(lang)),
        match has_unsaved {
            true => (StatusColor::Warning, ElectionText::Unsaved.text(lang)),
            false => (StatusColor::Lost, FigureLabel::Conflicts.text(lang)),
        },
    ];
    let mut x = area.x;
    for (tone, label) in legend.into_iter().filter(|_| !is_compact) {
        entries.push((tone, Rect::new(x, bottom + 5, 14, 14), String::new()));
        canvas.draw_text("q", (x + 18, bottom + 17), 100, label);
        x += 25 + text_width(label, false);
    }
    // Use one SVG group per colour rather than per entry, to reduce the size of the page.
    entries.stable_sort_by_key(|(tone, ..)| *tone as u8);
    for group in entries.chunk_by(|a, b| a.0 == b.0) {
        canvas.open_group(group[0].0, None);
        group.iter().for_each(|(tone, rect, term)| draw_entry(canvas, *tone, *rect, term));
        canvas.close_group();
    }
    draw_erased_entries(canvas, election, area.x, |column| cell(column, election.seats.len()));
    if is_compact { bottom } else { bottom + 20 }
}

/// Draws the index above each column, and marks the columns of the latest event.
fn draw_indexes(canvas: &mut SvgCanvas, election: &ElectionPicture, area: Rect) {
    // Longer indexes would overlap, so only every second one is shown.
    let step = if election.columns.iter().flatten().any(|index| *index > 999) { 2 } else { 1 };
    for (count, (column, index)) in election.columns.iter().enumerate().rev().enumerate() {
        let x = area.x + to_i32(column) * CELL_WIDTH;
        let is_marked = index.is_some_and(|index| election.is_marked(index));
        if is_marked {
            canvas.draw_rect("mark", Rect::new(x - 2, area.y, CELL_WIDTH + 1, area.h));
        }
        if count % step == 0 {
            let text = index.map_or("…".to_owned(), |index| index.to_string());
            canvas.draw_text(
                if is_marked { "m s" } else { "m q" },
                (x + 14, area.y + 13),
                44,
                &text,
            );
        }
    }
}

/// The colour and the term of a member's entry.
fn entry_in_column(
    election: &ElectionPicture,
    member: &ElectionMember,
    column: usize,
) -> Option<(StatusColor, u64)> {
    let (index, term) = (election.columns[column]?, (*member.column_terms.get(column)?)?);
    let leader = election.seats.iter().find(|member| member.standing == EtcdMemberState::Leader);
    let tone = match leader.and_then(|leader| *leader.column_terms.get(column)?) {
        Some(leader_term) if leader_term != term => StatusColor::Lost,
        Some(_) | None if election.is_unsaved(member, index) => StatusColor::Warning,
        Some(_) | None if index <= member.commit => StatusColor::Healthy,
        Some(_) | None => StatusColor::Off,
    };
    Some((tone, term))
}

/// Draws the erased entries, struck out, below those that replaced them.
fn draw_erased_entries(
    canvas: &mut SvgCanvas,
    election: &ElectionPicture,
    left: i32,
    cell: impl Fn(usize) -> Rect,
) {
    let Some(row) = election.erasure() else { return };
    let (lang, mut last) = (canvas.lang, cell(0));
    let baseline = last.y + last.h / 2 + 5;
    canvas.open_group(StatusColor::Lost, None);
    canvas.draw_text("c", (left, baseline), 50, ElectionText::ErasedRow.text(lang));
    for (column, index) in election.columns.iter().enumerate() {
        let Some(term) = index.and_then(|index| row.term_at(index)) else { continue };
        last = cell(column);
        draw_entry(canvas, StatusColor::Plain, last, &term.to_string());
        canvas.draw_line("pen", (last.x + 2, last.bottom() - 2), (last.right() - 2, last.y + 2));
    }
    let room = cell(election.columns.len()).x - last.right() - 8;
    if let Some(member) = election.seats.get(row.lane).filter(|_| room > 2 * CELL_WIDTH) {
        let text = ElectionText::ErasedBy.fill(lang, &[("name", member.name.as_str())]);
        canvas.draw_text("c", (last.right() + 8, baseline), room, &text);
    }
    canvas.close_group();
}

fn draw_entry(canvas: &mut SvgCanvas, tone: StatusColor, rect: Rect, term: &str) {
    canvas.draw_rect("box", rect);
    if tone == StatusColor::Lost {
        canvas.draw_path("ink", &format!("M{} {}h-10l10 10z", rect.right(), rect.y));
    }
    canvas.draw_text("m", (rect.center_x(), rect.y + rect.h / 2 + 5), rect.w, term);
}
