//! Draws the kubectl prompt: below the panels, or in their place on a low screen.

use ratatui::layout::{Constraint, Layout, Rect};

use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::screen_model::{Console, console_rows};

use super::Brush;
use super::picture::Footer;
use super::screen_chrome::tail;
use super::styled_line::{Line, width};

const LABEL: &str = "kubectl❯ ";

impl Brush<'_> {
    /// Everything above the key bar, while the prompt is open.
    pub(super) fn with_console(&mut self, console: &Console, area: Rect) {
        let (rows, is_beside_panels) = console_rows(area.height + 1);
        let own = Constraint::Length(rows);
        if is_beside_panels {
            let [above, own] = Layout::vertical([Constraint::Min(0), own]).areas(area);
            self.body(above);
            self.console(console, own);
            return;
        }
        let own = self.frame(area, Footer::Axis);
        let output = self.console(console, own);
        if let Some(over) = &self.screen.overlay {
            self.over(over, own);
        }
        self.notice(output);
    }

    /// Returns the area of the output. It has no side borders, so that it can be copied.
    fn console(&mut self, console: &Console, area: Rect) -> Rect {
        let one = Constraint::Length(1);
        let [title, output, input] = Layout::vertical([one, Constraint::Min(0), one]).areas(area);
        let room = usize::from(area.width);
        let mut rule = Line::default();
        rule.put(Role::Title, format!("── {} ", console.title));
        rule.put(Role::Faint, "─".repeat(room));
        self.line(title, &rule, None);
        for (text, row) in console.rows.iter().zip(output.rows()) {
            self.line(row, &Line::of(text), None);
        }
        let (before, after) = &console.input;
        // Some of what follows the cursor stays in sight.
        let room = room.saturating_sub(width(LABEL) + 1 + width(after).min(room / 4));
        let line = match &console.status {
            Some(status) => Text::state(Role::Waiting, status, self.screen.ascii),
            None if !console.placeholder.is_empty() => Text::new(Role::Act, LABEL)
                .and(Role::Key, "▏")
                .and(Role::Faint, console.placeholder.as_str()),
            None => Text::new(Role::Act, LABEL)
                .and(Role::Strong, tail(before, room))
                .and(Role::Key, "▏")
                .and(Role::Strong, after.as_str()),
        };
        self.text(input, &line);
        output
    }
}
