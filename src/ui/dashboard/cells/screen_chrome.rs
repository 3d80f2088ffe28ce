//! Draws the elements around and over the panels: prompt, notice, timeline and key bar.

use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::widgets::{Block as Frame, BorderType, Clear, Widget as _};

use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::screen_model::{Focus, KeyHint, OverlayView, tier_for_screen_size};
use crate::ui_texts::dashboard::command_labels::QUIT_BAR;

use super::styled_line::{StyledLine, display_width, wrap_styled_text};
use super::{ClickableRegion, HitTarget, ScreenRenderer, page_to_lines, timeline_strip};

impl ScreenRenderer<'_> {
    /// The part of `area` that an overlay covers.
    pub(super) fn overlay_area(&self, overlay: &OverlayView, area: Rect) -> Rect {
        let popup_width =
            if area.width >= 120 && !overlay.low { area.width * 3 / 4 } else { area.width };
        let padding = u16::from(overlay.low);
        let lines = {
            // Two columns for the border and one for the scroll indicator.
            let layout = self.layout_options(
                usize::from(popup_width.saturating_sub(3 + 2 * padding)),
                tier_for_screen_size(self.screen.size),
            );
            page_to_lines::layout_page(&overlay.page, layout).len()
        };
        let input = u16::from(overlay.input.is_some());
        let content_height = u16::try_from(lines).unwrap_or(u16::MAX).saturating_add(2 + input);
        // Cover both rows of the notes above the footer, rather than leave half a sentence.
        let covers_notes = overlay.low && super::guiding_sentences(self.screen).is_some();
        let content_height = content_height.max(if covers_notes { 6 } else { 3 });
        let height = content_height.clamp(3, area.height.max(3)).min(area.height);
        Rect {
            x: area.x + (area.width - popup_width) / 2,
            y: area.y + if overlay.low { area.height - height } else { (area.height - height) / 2 },
            width: popup_width,
            height,
        }
    }

    pub(super) fn draw_overlay(&mut self, overlay: &OverlayView, area: Rect) {
        let popup = self.overlay_area(overlay, area);
        let (padding, input) = (u16::from(overlay.low), u16::from(overlay.input.is_some()));
        Clear.render(popup, self.buffer);
        self.buffer.set_style(popup, self.theme.ground());
        let frame = Frame::bordered()
            .border_type(BorderType::Thick)
            .border_style(self.theme.style(Role::Title));
        let inner = frame.inner(popup).inner(Margin::new(padding, 0));
        frame.render(popup, self.buffer);
        let title = Rect { x: popup.x + 2, width: popup.width.saturating_sub(4), ..popup };
        self.draw_text(title, &Text::new(Role::Title, format!(" {} ", overlay.title)));
        let [mut line, mut list] =
            Layout::vertical([Constraint::Length(input), Constraint::Min(0)]).areas(inner);
        // A filter's input line is above its list, but a prediction's input line is below its question.
        if overlay.low {
            (list.y, line.y) = (inner.y, inner.y + list.height);
        }
        if let Some((label, typed)) = &overlay.input {
            let cursor = if self.screen.ascii { "_" } else { "▏" };
            let available_width = usize::from(line.width).saturating_sub(display_width(label) + 3);
            let typed = truncate_start(typed, available_width);
            let text = Text::new(Role::Faint, format!("{label}: "))
                .and(Role::Strong, typed)
                .and(Role::Key, cursor);
            self.draw_text(line, &text);
        }
        let tier = tier_for_screen_size(self.screen.size);
        self.draw_page(&overlay.page, overlay.chosen.as_ref(), true, list, tier, Focus::Main);
    }

    /// Draws the notice over the last rows of an area.
    pub(super) fn draw_notice(&mut self, area: Rect) {
        let Some(notice) = self.screen.notice.clone() else { return };
        // Only the icon has the notice's colour.
        let (role, text) =
            (notice.0.first().map_or(Role::Plain, |span| span.role), notice.letters());
        let (icon, text) = text.split_once(' ').unwrap_or(("", &text));
        let role =
            if [Role::Mark, Role::Accent, Role::Act].contains(&role) { Role::Key } else { role };
        let notice = Text::new(role, format!("{icon} ")).and(Role::Plain, text);
        let lines = wrap_styled_text(&notice, usize::from(area.width.saturating_sub(2)));
        let count = u16::try_from(lines.len()).unwrap_or(1).min(area.height);
        for (index, line) in (0..count).zip(&lines) {
            let row = Rect { y: area.bottom() - count + index, height: 1, ..area };
            Clear.render(row, self.buffer);
            self.buffer.set_style(row, self.theme.ground());
            self.draw_text(Rect { x: row.x + 2, width: row.width.saturating_sub(2), ..row }, line);
        }
    }

    pub(super) fn draw_timeline(&mut self, area: Rect) {
        let Some(strip) = &self.screen.strip else { return };
        let available_width = usize::from(area.width);
        let (lines, track) = timeline_strip::timeline_lines(
            strip,
            self.screen.lang,
            self.screen.ascii,
            available_width,
        );
        for (line, row) in lines.iter().zip(area.rows()) {
            self.draw_line(row, line, None);
        }
        let area = Rect {
            x: area.x + u16::try_from(track.from).unwrap_or(0),
            width: u16::try_from(track.width).unwrap_or(area.width),
            ..area
        };
        self.hits.push(ClickableRegion { area, what: HitTarget::Strip });
    }

    /// Draws the bar of key hints. Hints that do not fit are replaced by the help key, but the quit key is
    /// always shown at 80 columns or more.
    pub(super) fn draw_key_bar(&mut self, area: Rect) {
        let width = |hint: &&KeyHint| display_width(&hint.key) + display_width(&hint.word) + 3;
        // The last hint needs no gap after it.
        let fits = |hints: &[&KeyHint]| {
            hints.iter().map(width).sum::<usize>() <= usize::from(area.width) + 2
        };
        let mut hints: Vec<&KeyHint> = self.screen.bar.iter().collect();
        if !fits(&hints) {
            let quit = QUIT_BAR.template(self.screen.lang);
            hints.push(&self.screen.more);
            while !fits(&hints)
                && let Some(last) = hints[..hints.len() - 1]
                    .iter()
                    .rposition(|hint| hint.word != quit || area.width < 80)
            {
                hints.remove(last);
            }
        }
        let mut line = StyledLine::default();
        for hint in hints {
            line.push(Role::Key, hint.key.as_str());
            line.push(
                Role::Plain,
                format!(" {}{}", hint.word, if *hint == self.screen.more { "" } else { "  " }),
            );
        }
        self.draw_line(area, &line, None);
    }
}

/// Keeps the end of a long line, so that the text being typed stays visible.
pub(super) fn truncate_start(text: &str, available_width: usize) -> String {
    if display_width(text) <= available_width {
        return text.to_owned();
    }
    // A pasted line may be very long, and the loop below is quadratic.
    let hidden = text.chars().count().saturating_sub(2 * available_width);
    let mut chars: Vec<char> = text.chars().skip(hidden).collect();
    while display_width(&chars.iter().collect::<String>()) + 1 > available_width
        && !chars.is_empty()
    {
        chars.remove(0);
    }
    let rest: String = chars.into_iter().collect();
    format!("…{rest}")
}
