//! Draws a page's lines: scrolling, the selection, and the regions that can be clicked.

use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Modifier;
use ratatui::widgets::{Clear, Widget as _};

use crate::dashboard::page_model::{Page, Role, SizeTier, Text};
use crate::dashboard::screen_model::Focus;
use crate::dashboard::selectable_lines::LineSelection;

use super::page_to_lines::LayoutOptions;
use super::paging::scroll_offset;
use super::styled_line::{StyledLine, display_width};
use super::{ClickableRegion, HitTarget, ScreenRenderer, page_to_lines, side_panel_layout};

impl ScreenRenderer<'_> {
    /// Draws a page, scrolled so that the selected line is visible.
    pub(super) fn draw_page(
        &mut self,
        page: &Page,
        selected: Option<&LineSelection>,
        active: bool,
        area: Rect,
        tier: SizeTier,
        focus: Focus,
    ) {
        // Reserve the last column for the scroll indicators.
        let layout = self.layout_options(usize::from(area.width.saturating_sub(1)), tier);
        let layout = LayoutOptions { is_spaced: focus == Focus::Task, ..layout };
        let page_lines = page_to_lines::layout_page(page, layout);
        let fixed = side_panel_layout::pinned_diagram_height(page, &page_lines, area);
        let (top, lines) = page_lines.split_at(fixed);
        let rows = Constraint::Length(u16::try_from(fixed).unwrap_or(0));
        let [above, area] = Layout::vertical([rows, Constraint::Min(0)]).areas(area);
        let marked = selected.filter(|_| active);
        self.draw_rows(top, above, marked, focus);
        let height = usize::from(area.height);
        let max = lines.len().saturating_sub(height);
        let offset = selected.map_or(0, |stop| scroll_offset(lines, stop, height, focus));
        self.draw_rows(&lines[offset..], area, marked, focus);
        self.draw_sticky_headers(lines, offset, area);
        self.draw_scroll_indicators(area, offset > 0, offset < max);
    }

    /// Draws lines from the top of `area`, with the marked one in reverse video.
    fn draw_rows(
        &mut self,
        lines: &[StyledLine],
        area: Rect,
        marked: Option<&LineSelection>,
        focus: Focus,
    ) {
        for (line, row) in lines.iter().zip(area.rows()) {
            let row = Rect { width: row.width.saturating_sub(1), ..row };
            self.draw_line(row, line, marked);
            self.record_hit_areas(line, row, focus);
            if line.selection.is_some() && line.selection.as_ref() == marked {
                self.mark_selected_row(line, row, focus);
            }
        }
    }

    /// Marks selected prose only in its margin, because a whole paragraph in reverse video would be
    /// distracting.
    fn mark_selected_row(&mut self, line: &StyledLine, row: Rect, focus: Focus) {
        let has_margin = line
            .spans
            .first()
            .is_some_and(|span| span.role == Role::Key && span.text.ends_with(' '));
        if line.is_prose && focus == Focus::Task {
            let bar = if self.screen.ascii { "|" } else { "▎" };
            self.draw_text(
                Rect { x: row.x.saturating_sub(1), width: 1, ..row },
                &Text::new(Role::Key, bar),
            );
        } else {
            let width = if line.is_prose && has_margin { row.width.min(1) } else { row.width };
            self.buffer.set_style(Rect { width, ..row }, Modifier::REVERSED);
        }
    }

    /// Keeps table and lane headers visible while their rows scroll.
    fn draw_sticky_headers(&mut self, lines: &[StyledLine], offset: usize, area: Rect) {
        let Some(first) = lines.get(offset) else { return };
        let is_head = |line: &&StyledLine| line.is_header && line.block == first.block;
        if !lines[..offset].iter().any(|line| is_head(&line)) {
            return;
        }
        for (head, row) in lines.iter().filter(is_head).zip(area.rows()) {
            Clear.render(row, self.buffer);
            self.buffer.set_style(row, self.theme.ground());
            self.draw_line(row, head, None);
        }
    }

    fn record_hit_areas(&mut self, line: &StyledLine, row: Rect, focus: Focus) {
        if let Some(stop) = &line.selection {
            self.hits
                .push(ClickableRegion { area: row, what: HitTarget::Stop(focus, stop.clone()) });
        }
        let mut column = row.x;
        for span in &line.spans {
            let span_width = u16::try_from(display_width(&span.text)).unwrap_or(0);
            if let Some(stop) = &span.selection {
                let area = Rect { x: column, width: span_width, ..row };
                self.hits
                    .push(ClickableRegion { area, what: HitTarget::Stop(focus, stop.clone()) });
            }
            column = column.saturating_add(span_width);
        }
    }

    fn draw_scroll_indicators(&mut self, area: Rect, above: bool, below: bool) {
        if area.width == 0 || area.height == 0 {
            return;
        }
        let style = self.theme.style(Role::Key);
        let column = area.right() - 1;
        if above {
            self.buffer.set_string(column, area.y, "↑", style);
        }
        if below {
            self.buffer.set_string(column, area.bottom() - 1, "↓", style);
        }
    }
}
