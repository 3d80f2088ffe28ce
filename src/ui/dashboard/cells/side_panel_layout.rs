//! Lays out read-only pages in the space beside or below the main page.

use std::sync::Arc;

use ratatui::layout::Rect;

use crate::dashboard::page_model::{Block, Page, Role, Text};
use crate::dashboard::screen_model::tier_for_width;

use super::page_to_lines::LayoutOptions;
use super::styled_line::{StyledLine, display_width, truncate_text};
use super::{ScreenRenderer, page_to_lines};

/// The minimum height that unused space must have to show an extra page.
const MIN_ROWS: u16 = 5;
const MIN_COLUMNS: u16 = 48;
/// The minimum width of the unused space below a diagram. It is lower than `MIN_COLUMNS`, because such a page
/// has no other unused space.
const MIN_COLUMNS_BELOW_DIAGRAM: u16 = 40;

fn is_truncated(line: &StyledLine) -> bool {
    line.spans.iter().any(|span| span.text.contains('…'))
}

/// Returns the width of a line, excluding trailing whitespace.
fn content_width(line: &StyledLine) -> u16 {
    let text: String = line.spans.iter().map(|span| span.text.as_str()).collect();
    u16::try_from(display_width(text.trim_end())).unwrap_or(u16::MAX)
}

/// Returns the page's area and the spare area. A full-height page is narrowed if that only rewraps its prose.
pub(super) fn split_off_spare_area(
    page: &Page,
    layout: LayoutOptions,
    area: Rect,
) -> (Rect, Option<Rect>) {
    let lines = page_to_lines::layout_page(page, layout);
    let divided = split_around_content(&lines, area);
    if divided.1.is_some() || area.width < 3 * MIN_COLUMNS {
        return divided;
    }
    let used_width = area.width - MIN_COLUMNS;
    let narrow = page_to_lines::layout_page(
        page,
        LayoutOptions { width: usize::from(used_width - 1), ..layout },
    );
    let measure = |lines: &[StyledLine]| {
        let is_fixed =
            |line: &&StyledLine| !matches!(page.blocks.get(line.block), Some(Block::Prose(_)));
        (
            lines.iter().filter(is_fixed).count(),
            lines.iter().filter(|line| is_truncated(line)).count(),
        )
    };
    let beside = Rect { x: area.x + used_width, width: MIN_COLUMNS, ..area };
    if measure(&narrow) == measure(&lines) {
        (Rect { width: used_width, ..area }, Some(beside))
    } else {
        divided
    }
}

/// Returns the unused area to the side of the narrow, scrollable lines below a wide diagram. The scroll
/// indicator column is excluded.
pub(super) fn spare_area_below_diagram(
    page: &Page,
    layout: LayoutOptions,
    area: Rect,
) -> Option<Rect> {
    let lines = page_to_lines::layout_page(page, layout);
    let (fixed, scrolling) = lines.split_at(pinned_diagram_height(page, &lines, area));
    let height = u16::try_from(fixed.len()).ok().filter(|height| *height > 0)?;
    let used_width = scrolling.iter().map(content_width).max()?.min(area.width) / 4 * 4 + 5;
    let width = area
        .width
        .checked_sub(used_width + 1)
        .filter(|width| *width >= MIN_COLUMNS_BELOW_DIAGRAM)?;
    Some(Rect { x: area.x + used_width, y: area.y + height, width, height: area.height - height })
}

/// The height of the pinned diagram. A diagram is pinned only if it takes at most half of `area`.
pub(super) fn pinned_diagram_height(page: &Page, lines: &[StyledLine], area: Rect) -> usize {
    let drawn = matches!(page.blocks.first(), Some(Block::Diagram(_)));
    let fixed = lines.iter().take_while(|line| drawn && line.block == 0).count();
    if fixed * 2 <= usize::from(area.height) { fixed } else { 0 }
}

/// Returns the area for `lines`, and the spare area beside or below them.
fn split_around_content(lines: &[StyledLine], area: Rect) -> (Rect, Option<Rect>) {
    let height = u16::try_from(lines.len() + 1).unwrap_or(u16::MAX).min(area.height);
    // Round up, so that the divider does not move whenever a number gets longer.
    let used_width = lines
        .iter()
        .map(content_width)
        .max()
        .unwrap_or(0)
        .saturating_add(3)
        .next_multiple_of(8)
        .min(area.width);
    let below = Rect { y: area.y + height, height: area.height - height, ..area };
    let beside = Rect { x: area.x + used_width, width: area.width - used_width, ..area };
    if beside.width >= MIN_COLUMNS && below.height < area.height / 2 {
        (Rect { width: used_width, ..area }, Some(beside))
    } else {
        (area, (below.height >= MIN_ROWS).then_some(below))
    }
}

impl ScreenRenderer<'_> {
    /// Draws as many extra pages as fit. Each page has a title line and is placed in the space left by the
    /// previous page.
    pub(super) fn draw_spare_pages(&mut self, pages: &[Arc<Page>], area: Rect) {
        let Some((first, others)) = pages.split_first() else { return };
        let lines_in = |area: Rect| {
            let layout = self.layout_options(
                usize::from(area.width.saturating_sub(1)),
                tier_for_width(area.width),
            );
            [vec![StyledLine::default()], page_to_lines::layout_page(first, layout)].concat()
        };
        // Skip a page that would be truncated.
        if !others.is_empty() && lines_in(area).iter().any(is_truncated) {
            return self.draw_spare_pages(others, area);
        }
        let (page_area, spare) = if others.is_empty() {
            (area, None)
        } else {
            split_around_content(&lines_in(area), area)
        };
        let mut lines = lines_in(page_area);
        lines[0] = title_rule(&first.title, usize::from(page_area.width.saturating_sub(1)));
        for (line, row) in lines.iter().zip(page_area.rows()) {
            self.draw_line(row, line, None);
        }
        if let Some(spare) = spare {
            let layout = self.layout_options(
                usize::from(spare.width.saturating_sub(1)),
                tier_for_width(spare.width),
            );
            let fitting = others
                .iter()
                .filter(|page| !page_to_lines::layout_page(page, layout).iter().any(is_truncated));
            self.draw_spare_pages(&fitting.cloned().collect::<Vec<_>>(), spare);
        }
    }
}

/// A horizontal rule that contains a title.
pub(super) fn title_rule(name: &Text, total_width: usize) -> StyledLine {
    let mut line = StyledLine::default();
    line.push(Role::Faint, "── ");
    line.push_text(&truncate_text(name, total_width.saturating_sub(6)));
    let rest = "─".repeat(total_width.saturating_sub(line.width() + 1));
    line.push(Role::Faint, format!(" {rest}"));
    line
}
