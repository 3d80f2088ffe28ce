//! Draws the kubectl prompt below the panels, or instead of them on a short screen.

use ratatui::layout::{Constraint, Layout, Rect};

use crate::dashboard::page_model::{Page, Role, Text};
use crate::dashboard::screen_model::{Console, Panel, console_height_and_panel_fit};

use super::ScreenRenderer;
use super::paging::task_pane_rows;
use super::picture::FooterLayout;
use super::screen_chrome::truncate_start;
use super::styled_line::{StyledLine, display_width, wrap_styled_text};

impl ScreenRenderer<'_> {
    /// Draws everything above the key bar while the prompt is open.
    pub(super) fn draw_body_with_console(&mut self, console: &Console, area: Rect) {
        if let ([panel], None) = (&self.screen.panels[..], &self.screen.strip)
            && let Some(rows) = task_pane_rows(&panel.page, (area.width, area.height + 1))
        {
            let [above, prompt_area] =
                Layout::vertical([Constraint::Length(rows), Constraint::Min(0)]).areas(area);
            // The verdict is printed at the prompt, so the pane needs only the task.
            let page = Page {
                blocks: panel.page.blocks.iter().take(1).cloned().collect(),
                ..Page::default()
            };
            self.draw_panel(
                &Panel { page: page.into(), chosen: None, active: false, ..panel.clone() },
                above,
            );
            return self.draw_console_with_overlay(console, prompt_area);
        }
        let (rows, is_beside_panels) = console_height_and_panel_fit(area.height + 1);
        let height = Constraint::Length(rows);
        if is_beside_panels && self.screen.strip.is_some() {
            let [above, prompt_area] = Layout::vertical([Constraint::Min(0), height]).areas(area);
            self.draw_body(above);
            self.draw_console(console, prompt_area);
            return;
        }
        let prompt_area = self.draw_frame(area, FooterLayout::Axis);
        self.draw_console_with_overlay(console, prompt_area);
    }

    fn draw_console_with_overlay(&mut self, console: &Console, prompt_area: Rect) {
        let output = self.draw_console(console, prompt_area);
        if let Some(overlay) = &self.screen.overlay {
            self.draw_overlay(overlay, prompt_area);
        }
        self.draw_notice(output);
    }

    /// Returns the area of the output. It has no side borders, so that it can be copied.
    fn draw_console(&mut self, console: &Console, area: Rect) -> Rect {
        let one_row = Constraint::Length(1);
        // Wrap a suggested command instead of truncating it, because Enter runs it.
        let suggestion = Text::new(Role::Key, console.label.as_str())
            .and(Role::Key, "▏")
            .and(Role::Faint, console.placeholder.as_str());
        let mut suggestion = wrap_styled_text(&suggestion, area.width.into());
        suggestion.retain(|_| console.status.is_none() && !console.placeholder.is_empty());
        let input_rows = u16::try_from(suggestion.len()).unwrap_or(1).min(area.height / 2).max(1);
        let [title, output, input] =
            Layout::vertical([one_row, Constraint::Min(0), Constraint::Length(input_rows)])
                .areas(area);
        let available_width = usize::from(area.width);
        let mut rule = StyledLine::default();
        rule.push(Role::Title, format!("── {} ", console.title));
        rule.push(Role::Faint, "─".repeat(available_width));
        self.draw_line(title, &rule, None);
        let covered = console.rows.len().saturating_sub(output.height.into());
        let rows = console.rows.iter().skip(covered).zip(output.rows());
        for (text, row) in rows.chain(suggestion.iter().zip(input.rows())) {
            self.draw_line(row, &StyledLine::from_text(text), None);
        }
        let ((before, after), label) = (&console.input, console.label.as_str());
        // Keep some of the text after the cursor visible.
        let available_width = available_width.saturating_sub(
            display_width(label) + 1 + display_width(after).min(available_width / 4),
        );
        let line = match &console.status {
            Some(status) => Text::state(Role::Waiting, status, self.screen.ascii),
            None if !suggestion.is_empty() => return output,
            None => Text::new(Role::Key, label)
                .and(Role::Strong, truncate_start(before, available_width))
                .and(Role::Key, "▏")
                .and(Role::Strong, after.as_str()),
        };
        self.draw_text(input, &line);
        output
    }
}
