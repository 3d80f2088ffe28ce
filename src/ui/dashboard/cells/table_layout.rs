//! Lays out tables: computes column widths, and may wrap the last column.

use crate::dashboard::page_model::{Column, PageRow, Role, Table, Target, Text};
use crate::dashboard::selectable_lines::LineSelection;

use super::page_to_lines::LayoutOptions;
use super::styled_line::{StyledLine, display_width, truncate_text, wrap_styled_text};

/// Spaces between two columns.
const GAP: usize = 2;
/// The minimum column width for wrapping. Text in narrower columns is truncated, which is more readable than
/// split words.
const MIN_WRAP_WIDTH: usize = 20;

pub(super) fn table_lines(number: usize, table: &Table, layout: LayoutOptions) -> Vec<StyledLine> {
    let visible: Vec<(usize, &Column)> =
        table.columns.iter().enumerate().filter(|(_, column)| column.from <= layout.tier).collect();
    if table.rows.is_empty() {
        return vec![StyledLine::from_text(&Text::new(Role::Faint, table.empty.as_str()))];
    }
    let widths = column_widths(&visible, &table.rows, layout.width);
    let mut out = Vec::new();
    if visible.iter().any(|(_, column)| !column.head.is_empty()) {
        let heads = visible.iter().map(|(_, column)| Text::new(Role::Title, column.head.as_str()));
        let heads: Vec<Text> = heads.collect();
        let heads = render_table_row(&heads, &visible, &widths, None);
        out.extend(heads.into_iter().take(1).map(|line| StyledLine { is_header: true, ..line }));
    }
    for (line, row) in table.rows.iter().enumerate() {
        let stop = LineSelection::of(row.target.as_ref(), number, line);
        let problem = problem_role(row);
        let cell = |index: usize| row.cells.get(index).cloned().unwrap_or_default();
        let cells: Vec<Text> =
            visible.iter().map(|(index, _)| apply_problem_role(cell(*index), problem)).collect();
        out.extend(render_table_row(&cells, &visible, &widths, Some(stop)));
    }
    out
}

/// Returns the warning or error style for a row if its object has a problem.
fn problem_role(row: &PageRow) -> Option<Role> {
    let is_object = matches!(row.target, Some(Target::Object(..)));
    let mut roles = row.cells.iter().flat_map(|cell| &cell.0).map(|span| span.role);
    let is_problem = |role: &Role| matches!(role, Role::Bad | Role::Unknown | Role::Warning);
    roles.find(is_problem).filter(|_| is_object)
}

/// Colours plain text too, so that the whole row of an unhealthy object stands out.
fn apply_problem_role(mut cell: Text, problem: Option<Role>) -> Text {
    if let Some(role) = problem {
        let plain = |role: Role| matches!(role, Role::Plain | Role::Strong | Role::Faint);
        cell.0.iter_mut().filter(|span| plain(span.role)).for_each(|span| span.role = role);
    }
    cell
}

/// Fixed columns get their content width. Flexible columns share the rest and shrink first.
fn column_widths(
    visible: &[(usize, &Column)],
    rows: &[PageRow],
    available_width: usize,
) -> Vec<usize> {
    let gaps = GAP * visible.len().saturating_sub(1);
    let available_width = available_width.saturating_sub(gaps);
    let cell = |row: &PageRow, index: usize| {
        row.cells.get(index).map_or(0, |text| display_width(&text.letters()))
    };
    let needed: Vec<usize> = visible
        .iter()
        .map(|(index, column)| {
            let widest = rows.iter().map(|row| cell(row, *index)).max().unwrap_or(0);
            widest.max(display_width(&column.head)).max(1)
        })
        .collect();
    let min: Vec<usize> = visible
        .iter()
        .zip(&needed)
        .map(|((_, column), needed)| match column.share {
            0 => *needed,
            _ => usize::from(column.least).min(*needed),
        })
        .collect();
    let mut widths = min.clone();
    let mut left = available_width.saturating_sub(widths.iter().sum());
    // Distribute the remaining width round-robin.
    while left > 0 {
        let too_narrow: Vec<usize> =
            (0..widths.len()).filter(|index| widths[*index] < needed[*index]).collect();
        if too_narrow.is_empty() {
            break;
        }
        for index in too_narrow {
            if left > 0 {
                widths[index] += 1;
                left -= 1;
            }
        }
    }
    // If the table is still too wide, shrink the widest column.
    while widths.iter().sum::<usize>() > available_width {
        let Some(widest) = (0..widths.len()).max_by_key(|index| widths[*index]) else { break };
        if widths[widest] <= 3 {
            break;
        }
        widths[widest] -= 1;
    }
    widths
}

fn render_table_row(
    cells: &[Text],
    visible: &[(usize, &Column)],
    widths: &[usize],
    stop: Option<LineSelection>,
) -> Vec<StyledLine> {
    let last = cells.len().saturating_sub(1);
    // Flexible cells wrap, and the others are truncated.
    let wrapped: Vec<Vec<Text>> = cells
        .iter()
        .zip(visible)
        .zip(widths)
        .map(|((cell, (_, column)), available_width)| match column.share {
            share if share > 0 && *available_width >= MIN_WRAP_WIDTH => {
                wrap_styled_text(cell, *available_width)
                    .iter()
                    .map(|part| truncate_text(part, *available_width))
                    .collect()
            }
            _ => vec![truncate_text(cell, *available_width)],
        })
        .collect();
    let height = wrapped.iter().map(Vec::len).max().unwrap_or(1);
    let mut out = Vec::new();
    for part in 0..height {
        let mut line = StyledLine::default();
        let mut column = 0;
        for (index, cell) in wrapped.iter().enumerate() {
            let text = cell.get(part).cloned().unwrap_or_default();
            let free = widths[index].saturating_sub(display_width(&text.letters()));
            let right = visible[index].1.right;
            if right {
                line.push(Role::Plain, " ".repeat(free));
            }
            line.push_text(&text);
            column += widths[index] + GAP;
            if index < last {
                line.pad_to(column);
            }
        }
        out.push(line.with_selection(stop.clone()));
    }
    out
}
