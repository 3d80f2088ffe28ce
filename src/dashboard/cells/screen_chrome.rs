//! Draws the elements around and over the panels: prompt, notice, timeline and key bar.

use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Modifier;
use ratatui::widgets::{Block as Frame, BorderType, Clear, Widget as _};

use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::screen_model::{Focus, Over, tier};

use super::styled_line::{Line, width, wrap};
use super::{Brush, Hit, What, page_to_lines, timeline_strip};

impl Brush<'_> {
    pub(super) fn over(&mut self, over: &Over, area: Rect) {
        let broad = if area.width >= 120 { area.width * 3 / 4 } else { area.width };
        let lines = {
            // Two columns of the frame, one that tells of more.
            let room = self.room(usize::from(broad.saturating_sub(3)), tier(self.screen.size));
            page_to_lines::lines(&over.page, room).len()
        };
        let input = u16::from(over.input.is_some());
        let wanted = u16::try_from(lines).unwrap_or(u16::MAX).saturating_add(2 + input);
        let height = wanted.clamp(3, area.height.max(3)).min(area.height);
        let place = Rect {
            x: area.x + (area.width - broad) / 2,
            y: area.y + if over.low { area.height - height } else { (area.height - height) / 2 },
            width: broad,
            height,
        };
        Clear.render(place, self.buffer);
        self.buffer.set_style(place, self.theme.ground());
        let frame = Frame::bordered()
            .border_type(BorderType::Thick)
            .border_style(self.theme.style(Role::Title));
        let inner = frame.inner(place);
        frame.render(place, self.buffer);
        let title = Rect { x: place.x + 2, width: place.width.saturating_sub(4), ..place };
        self.text(title, &Text::new(Role::Title, format!(" {} ", over.title)));
        let [line, list] =
            Layout::vertical([Constraint::Length(input), Constraint::Min(0)]).areas(inner);
        if let Some((label, typed)) = &over.input {
            let cursor = if self.screen.ascii { "_" } else { "▏" };
            let room = usize::from(line.width).saturating_sub(width(label) + 3);
            let typed = tail(typed, room);
            let text = Text::new(Role::Faint, format!("{label}: "))
                .and(Role::Strong, typed)
                .and(Role::Key, cursor);
            self.text(line, &text);
        }
        let tier = tier(self.screen.size);
        self.page(&over.page, over.chosen.as_ref(), true, (list, tier, Focus::Main));
    }

    /// On the last row of the panels.
    pub(super) fn notice(&mut self, area: Rect) {
        let Some(notice) = self.screen.notice.clone() else { return };
        let lines = wrap(&notice, usize::from(area.width));
        let count = u16::try_from(lines.len()).unwrap_or(1).min(area.height);
        for (place, line) in (0..count).zip(&lines) {
            let row = Rect { y: area.bottom() - count + place, height: 1, ..area };
            Clear.render(row, self.buffer);
            self.buffer.set_style(row, self.theme.chosen(Role::Plain));
            self.text(row, line);
            self.buffer.set_style(row, Modifier::REVERSED);
        }
    }

    pub(super) fn strip(&mut self, area: Rect) {
        let Some(strip) = &self.screen.strip else { return };
        let room = usize::from(area.width);
        let (lines, track) =
            timeline_strip::lines(strip, self.screen.lang, self.screen.ascii, room);
        for (line, row) in lines.iter().zip(area.rows()) {
            self.line(row, line, None);
        }
        let area = Rect {
            x: area.x + u16::try_from(track.from).unwrap_or(0),
            width: u16::try_from(track.width).unwrap_or(area.width),
            ..area
        };
        self.hits.push(Hit { area, what: What::Strip });
    }

    /// The keys; what does not fit is behind the last one.
    pub(super) fn bar(&mut self, area: Rect) {
        let (hints, more) = (&self.screen.bar, &self.screen.more);
        let room = usize::from(area.width);
        let needs = |from: usize| -> usize {
            hints[from..].iter().map(|hint| width(&hint.key) + width(&hint.word) + 3).sum()
        };
        let mut line = Line::default();
        for (place, hint) in hints.iter().enumerate() {
            let long = width(&hint.key) + width(&hint.word) + 3;
            let all_fit = line.width() + needs(place) <= room + 2;
            let last = width(&more.key) + width(&more.word) + 1;
            if !all_fit && line.width() + long + last > room {
                line.put(Role::Key, more.key.as_str());
                line.put(Role::Plain, format!(" {}", more.word));
                break;
            }
            line.put(Role::Key, hint.key.as_str());
            line.put(Role::Plain, format!(" {}  ", hint.word));
        }
        self.line(area, &line, None);
    }
}

/// The end of a line that is too long: what is being typed must be seen.
pub(super) fn tail(text: &str, room: usize) -> String {
    if width(text) <= room {
        return text.to_owned();
    }
    // A pasted line may be very long, and the loop below is quadratic.
    let hidden = text.chars().count().saturating_sub(2 * room);
    let mut letters: Vec<char> = text.chars().skip(hidden).collect();
    while width(&letters.iter().collect::<String>()) + 1 > room && !letters.is_empty() {
        letters.remove(0);
    }
    let rest: String = letters.into_iter().collect();
    format!("…{rest}")
}
