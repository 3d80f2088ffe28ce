//! The logs of etcd's members, aligned by index, with the keys and values that `etcdctl` wrote, and the entries that
//! a member has just erased.

use crate::dashboard::picture::{DrawnColumn, ElectionMember, ElectionPicture, EtcdMemberState};
use crate::kernel::StableSort as _;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::election::ElectionText;
use crate::ui_texts::figures::FigureLabel;

use super::canvas::{Rect, StatusColor, SvgCanvas, to_i32};
use super::text_fit::text_width;

const CELL_WIDTH: i32 = 30;
const NAME_WIDTH: i32 = 54;
/// The width of omitted entries, if writes need the room.
const NARROW_GAP: i32 = 14;
/// The height of an entry that has a write below its term.
const TWO_LINE_HEIGHT: i32 = 32;
/// The widths to which the writes are shortened, until the main ones fit.
const WRITE_WIDTHS: [usize; 4] = [200, 150, 118, 95];

/// A column, and the rectangle of its entry in the first row.
type PlacedColumn = (DrawnColumn, Rect);

/// An entry of a log, or a sample in the legend.
struct Cell<'a> {
    tone: StatusColor,
    rect: Rect,
    term: String,
    write: Option<&'a str>,
}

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
    let height = if election.writes.is_empty() { height } else { TWO_LINE_HEIGHT };
    if !is_compact {
        canvas.draw_text("", (area.x, area.y + 14), area.w, FigureLabel::Logs.text(lang));
    }
    let row_y = |row: usize| top + 5 + to_i32(row) * (height + gap);
    let bottom = row_y(election.seats.len() + usize::from(election.erasure().is_some()));
    let first_row = Rect::new(area.x + NAME_WIDTH, row_y(0), area.w - NAME_WIDTH, height);
    let columns = place_columns(election, first_row);
    canvas.draw_text("q", (area.x, top), 46, FigureLabel::Index.text(lang));
    draw_indexes(canvas, election, &columns, top, bottom);

    let mut cells = Vec::new();
    for (row, member) in election.seats.iter().enumerate() {
        canvas.draw_text("", (area.x, row_y(row) + height / 2 + 5), 50, &member.name);
        for (column, rect) in &columns {
            let Some((tone, term)) = entry_in_column(election, member, column) else { continue };
            let rect = Rect { y: row_y(row), ..*rect };
            cells.push(Cell { tone, rect, term: term.to_string(), write: column.write_of(term) });
        }
    }
    let has_unsaved = cells.iter().any(|cell| cell.tone == StatusColor::Warning);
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
        let rect = Rect::new(x, bottom + 5, 14, 14);
        cells.push(Cell { tone, rect, term: String::new(), write: None });
        canvas.draw_text("q", (x + 18, bottom + 17), 100, label);
        x += 25 + text_width(label, false);
    }
    // Use one SVG group per colour rather than per entry, to reduce the size of the page.
    cells.stable_sort_by_key(|cell| cell.tone as u8);
    for group in cells.chunk_by(|a, b| a.tone == b.tone) {
        canvas.open_group(group[0].tone, None);
        group.iter().for_each(|cell| draw_cell(canvas, cell));
        canvas.close_group();
    }
    let erased_row = area.with_y_and_height(row_y(election.seats.len()), height);
    draw_erased_entries(canvas, election, &columns, erased_row);
    if is_compact { bottom } else { bottom + 20 }
}

fn place_columns(election: &ElectionPicture, row: Rect) -> Vec<PlacedColumn> {
    let to_usize = |pixels: i32| usize::try_from(pixels).unwrap_or(0);
    let width = |column: &DrawnColumn| {
        if column.index.is_none() && !election.writes.is_empty() {
            return NARROW_GAP;
        }
        let writes = column.writes.iter().map(|(_, text)| text_width(text, false) + 9);
        writes.fold(CELL_WIDTH, i32::max)
    };
    let columns = election.fit_columns(
        to_usize(row.w),
        &WRITE_WIDTHS,
        |text| to_usize(text_width(text, false)),
        |column| to_usize(width(column)),
    );

    let (mut x, mut placed) = (row.x, Vec::new());
    for column in columns {
        let rect = Rect { x, w: width(&column) - 3, ..row };
        x = rect.right() + 3;
        placed.push((column, rect));
    }
    placed
}

/// Draws the index above each column, and marks the columns of the latest event.
fn draw_indexes(
    canvas: &mut SvgCanvas,
    election: &ElectionPicture,
    columns: &[PlacedColumn],
    baseline: i32,
    bottom: i32,
) {
    // Long indexes would overlap, so one is left out if its right neighbour needs the room.
    let mut free = i32::MAX;
    for (column, rect) in columns.iter().rev() {
        let is_marked = column.index.is_some_and(|index| election.is_marked(index));
        if is_marked {
            let top = baseline - 13;
            canvas.draw_rect("mark", Rect::new(rect.x - 2, top, rect.w + 4, bottom - top));
        }
        let text = column.index.map_or("…".to_owned(), |index| index.to_string());
        let half = text_width(&text, false) / 2;
        if rect.center_x() + half <= free || column.index.is_none() {
            let class = if is_marked { "m s" } else { "m q" };
            canvas.draw_text(class, (rect.center_x() + 1, baseline), 44, &text);
            free = if column.index.is_some() { rect.center_x() - half - 2 } else { free };
        }
    }
}

/// The colour and the term of a member's entry.
fn entry_in_column(
    election: &ElectionPicture,
    member: &ElectionMember,
    column: &DrawnColumn,
) -> Option<(StatusColor, u64)> {
    let index = column.index?;
    let term = election.term_in(member, index)?;
    let leader = election.seats.iter().find(|member| member.standing == EtcdMemberState::Leader);
    let tone = match leader.and_then(|leader| election.term_in(leader, index)) {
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
    columns: &[PlacedColumn],
    area: Rect,
) {
    let Some(row) = election.erasure() else { return };
    let (lang, baseline) = (canvas.lang, area.y + area.h / 2 + 5);
    let mut right = area.x + NAME_WIDTH;
    canvas.open_group(StatusColor::Lost, None);
    canvas.draw_text("c", (area.x, baseline), 50, ElectionText::ErasedRow.text(lang));
    for (column, rect) in columns {
        let Some(term) = column.index.and_then(|index| row.term_at(index)) else { continue };
        let (rect, write) = (Rect { y: area.y, ..*rect }, column.write_of(term));
        draw_cell(canvas, &Cell { tone: StatusColor::Plain, rect, term: term.to_string(), write });
        if write.is_some() {
            // The line is thin, so that the value can still be read.
            let y = rect.bottom() - 9;
            canvas.draw_line("frame solid", (rect.x + 2, y), (rect.right() - 2, y));
        } else {
            canvas.draw_line(
                "pen",
                (rect.x + 2, rect.bottom() - 2),
                (rect.right() - 2, rect.y + 2),
            );
        }
        right = rect.right();
    }
    let room = area.right() - right - 8;
    if let Some(member) = election.seats.get(row.lane).filter(|_| room > 2 * CELL_WIDTH) {
        let text = ElectionText::ErasedBy.fill(lang, &[("name", member.name.as_str())]);
        canvas.draw_text("c", (right + 8, baseline), room, &text);
    }
    canvas.close_group();
}

fn draw_cell(canvas: &mut SvgCanvas, cell: &Cell<'_>) {
    let rect = cell.rect;
    canvas.draw_rect("box", rect);
    if cell.tone == StatusColor::Lost {
        canvas.draw_path("ink", &format!("M{} {}h-10l10 10z", rect.right(), rect.y));
    }
    let Some(write) = cell.write else {
        return canvas.draw_text(
            "m",
            (rect.center_x(), rect.y + rect.h / 2 + 5),
            rect.w,
            &cell.term,
        );
    };
    canvas.draw_text("m q", (rect.center_x(), rect.y + 13), rect.w, &cell.term);
    canvas.draw_text("m", (rect.center_x(), rect.bottom() - 5), rect.w, write);
}
