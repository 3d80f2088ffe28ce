//! Paginates a lesson step's text and draws the guided path.

use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Modifier;
use ratatui::widgets::{Clear, Widget as _};

use crate::dashboard::lesson_card::{CardPlacement, LessonCard, LessonRow, Paragraph};
use crate::dashboard::lesson_panel::split_sentences;
use crate::dashboard::lesson_prose::highlight_inline_code;
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::picture::Picture;

use super::ScreenRenderer;
use super::styled_line::{StyledLine, display_width, wrap_styled_text};

/// The maximum width of the lesson text, because longer lines are hard to read.
const TEXT_COLUMNS: u16 = 92;
const MARGIN: u16 = 2;
/// The height of the page header: title, step indicator and separator.
const HEAD_ROWS: u16 = 3;
/// The height of the complete cluster diagram.
const PICTURE_ROWS: u16 = 22;
/// The number of rows that the lesson text covers on a short screen, below the machines in the diagram.
const COVER_ROWS: u16 = 5;
const MAX_CARD_ROWS: u16 = 10;

/// The height of the lesson card, including its heading, and whether the diagram fits above it.
fn card_height_and_diagram_fit(rows: u16) -> (u16, bool) {
    // Reserve one row each for the step indicator and the key bar.
    match rows.saturating_sub(PICTURE_ROWS + 2) {
        left @ COVER_ROWS.. => (left.min(MAX_CARD_ROWS), true),
        _ => (COVER_ROWS, false),
    }
}

fn text_width(columns: u16) -> usize {
    usize::from(columns.min(TEXT_COLUMNS).saturating_sub(MARGIN))
}

/// The number of rows that a paragraph takes on a screen with this many columns.
pub(crate) fn row_count(paragraph: &Paragraph, columns: u16) -> usize {
    paragraph_rows(paragraph, text_width(columns)).len()
}

/// Splits paragraphs into the pages of the card below a figure, each of which ends with `buttons`. The result
/// always has at least one page.
pub(crate) fn paginate_above_buttons(
    paragraphs: &[Paragraph],
    buttons: &Paragraph,
    (columns, rows): (u16, u16),
) -> Vec<Vec<LessonRow>> {
    let width = text_width(columns);
    let button_rows = paragraph_rows(buttons, width);
    let height = usize::from(card_height_and_diagram_fit(rows).0 - 1);
    let height = height.saturating_sub(button_rows.len()).max(1);
    let (mut pages, mut page) = (Vec::new(), Vec::new());
    for part in paragraphs.iter().flat_map(|paragraph| split_at_sentences(paragraph, width, height))
    {
        for rows in paragraph_rows(&part, width).chunks(height) {
            if page.len() + rows.len() > height {
                pages.push(std::mem::take(&mut page));
            }
            page.extend_from_slice(rows);
        }
    }
    pages.push(page);
    pages.iter_mut().for_each(|page| page.extend_from_slice(&button_rows));
    pages
}

/// Splits paragraphs into pages. The result always has at least one page.
pub(crate) fn paginate(
    paragraphs: &[Paragraph],
    placement: CardPlacement,
    (columns, rows): (u16, u16),
) -> Vec<Vec<LessonRow>> {
    let available_width = text_width(columns);
    let height = match placement {
        CardPlacement::Page | CardPlacement::Nowhere => rows.saturating_sub(HEAD_ROWS + 1),
        CardPlacement::Below => card_height_and_diagram_fit(rows).0 - 1,
    };
    let height = usize::from(height.max(1));
    let paragraphs: Vec<Paragraph> = paragraphs
        .iter()
        .flat_map(|paragraph| split_at_sentences(paragraph, available_width, height))
        .collect();
    let (mut pages, mut page) = (Vec::new(), Vec::<LessonRow>::new());
    for group in paragraphs.chunk_by(|before, next| next.is_joined || before.keep_with_next) {
        let mut rows = Vec::new();
        for (index, paragraph) in group.iter().enumerate() {
            rows.extend((index > 0 && !paragraph.is_joined).then(LessonRow::default));
            rows.extend(paragraph_rows(paragraph, available_width));
        }
        let needed = page.len() + 1 + rows.len();
        // If a group of paragraphs is taller than a page, start it on the current page as long as most of
        // that page is empty.
        let begins_here = needed <= height || rows.len() > height && page.len() * 3 < height;
        if !page.is_empty() && begins_here {
            page.push(LessonRow::default());
        } else if !page.is_empty() {
            pages.push(std::mem::take(&mut page));
        }
        for row in rows {
            if page.len() >= height {
                pages.push(std::mem::take(&mut page));
            }
            page.push(row);
        }
    }
    pages.push(page);
    pages
}

/// Splits a paragraph that is taller than a page.
fn split_at_sentences(
    paragraph: &Paragraph,
    available_width: usize,
    height: usize,
) -> Vec<Paragraph> {
    let fits = |candidate: &Paragraph| paragraph_rows(candidate, available_width).len() <= height;
    let ([span], false) = (&paragraph.text.0[..], fits(paragraph)) else {
        return vec![paragraph.clone()];
    };
    let with_text =
        |text: String| Paragraph { text: Text::new(span.role, text), ..paragraph.clone() };
    let mut parts: Vec<Paragraph> = Vec::new();
    for sentence in split_sentences(&span.text) {
        let longer =
            parts.last().map(|last| with_text(format!("{} {sentence}", last.text.letters())));
        let longer = longer.filter(fits);
        parts.pop_if(|_| longer.is_some());
        parts.push(longer.unwrap_or_else(|| with_text(sentence.to_owned())));
    }
    parts
}

fn paragraph_rows(paragraph: &Paragraph, available_width: usize) -> Vec<LessonRow> {
    let indent = display_width(&paragraph.lead.letters());
    let margin = if paragraph.is_code { 0 } else { usize::from(MARGIN) };
    let text = if paragraph.is_code {
        paragraph.text.clone()
    } else {
        highlight_inline_code(&paragraph.text)
    };
    let parts =
        wrap_styled_text(&text, available_width.saturating_sub(indent + margin)).into_iter();
    let row = |(index, part): (usize, Text)| {
        let lead =
            if index == 0 { paragraph.lead.clone() } else { Text::plain(" ".repeat(indent)) };
        let text = Text([lead.0, part.0].concat());
        LessonRow {
            text,
            continues: index > 0,
            is_chosen: paragraph.is_chosen,
            spoken: paragraph.spoken.clone(),
        }
    };
    parts.enumerate().map(row).collect()
}

/// The centred part of `area` used for text.
fn centered_text_area(area: Rect) -> Rect {
    let left = area.width.saturating_sub(TEXT_COLUMNS) / 2 + MARGIN.min(area.width);
    Rect { x: area.x + left, width: (area.width - left).min(TEXT_COLUMNS - MARGIN), ..area }
}

impl ScreenRenderer<'_> {
    /// Draws everything above the key bar.
    pub(super) fn draw_guided_path(&mut self, card: &LessonCard, area: Rect) {
        if card.place == CardPlacement::Page {
            return self.draw_lesson_page(card, area);
        }
        let [top, rest] = Layout::vertical([Constraint::Length(1), Constraint::Min(0)]).areas(area);
        self.draw_step_indicator(card, centered_text_area(top));
        if let Some(console) = &self.screen.console {
            return self.draw_body_with_console(console, rest);
        }
        let (rows, has_room) = card_height_and_diagram_fit(area.height + 1);
        let is_empty = card.rows.is_empty() || self.screen.overlay.is_some();
        if card.place == CardPlacement::Nowhere || is_empty && !has_room {
            return self.draw_body(rest);
        }
        let [above, card_area] =
            Layout::vertical([Constraint::Min(0), Constraint::Length(rows)]).areas(rest);
        // For a cluster or an election, cover the timeline and tabs so that the machines stay fully visible.
        // Other diagrams extend down to the tabs and are laid out in the remaining rows.
        let mut pictures = self.screen.panels.iter().filter_map(|panel| panel.page.picture());
        let covers = !has_room
            && pictures.any(|picture| matches!(picture, Picture::Cluster(_) | Picture::Ballot(_)));
        self.draw_body(if covers { rest } else { above });
        Clear.render(card_area, self.buffer);
        self.buffer.set_style(card_area, self.theme.ground());
        self.draw_lesson_card(card, card_area);
        if covers {
            self.draw_notice(if card.has_buttons { above } else { card_area });
        }
    }

    fn draw_lesson_page(&mut self, card: &LessonCard, area: Rect) {
        let one_row = Constraint::Length(1);
        let [title, steps, rest] =
            Layout::vertical([one_row, one_row, Constraint::Min(0)]).areas(area);
        let chapter = Text::new(Role::Faint, format!("{}  ", card.chapter));
        let fits = display_width(&card.chapter) + display_width(&card.title) + 2
            <= usize::from(centered_text_area(title).width);
        let lead = if fits { chapter } else { Text::default() };
        self.draw_text(centered_text_area(title), &lead.and(Role::Title, card.title.as_str()));
        self.draw_step_indicator(card, centered_text_area(steps));
        self.draw_lesson_card(card, rest);
        if let Some(overlay) = &self.screen.overlay {
            self.draw_overlay(overlay, area);
        }
        self.draw_notice(area);
    }

    /// Draws the lesson's step indicator. The current part is in brackets, so that it is visible without
    /// colours.
    fn draw_step_indicator(&mut self, card: &LessonCard, area: Rect) {
        let line = |show_all: bool| {
            let mut text = Text::default();
            for (name, is_current) in
                card.parts.iter().filter(|(_, is_current)| show_all || *is_current)
            {
                text = match is_current {
                    true => text.and(Role::Key, format!("[{name}] ")),
                    false => text.and(Role::Faint, format!("{name} ")),
                };
            }
            let text = text.and(Role::Faint, format!(" {}", card.count));
            if card.optional.is_empty() {
                return text;
            }
            text.and(Role::Accent, format!("  {}", card.optional))
        };
        let fits = display_width(&line(true).letters()) <= usize::from(area.width);
        self.draw_text(area, &line(fits));
    }

    /// Draws a horizontal line that contains the heading and page number, followed by the lesson text.
    fn draw_lesson_card(&mut self, card: &LessonCard, area: Rect) {
        let [head, rest] =
            Layout::vertical([Constraint::Length(1), Constraint::Min(0)]).areas(area);
        let available_width = usize::from(head.width);
        let mut rule = StyledLine::default();
        let left = usize::from(centered_text_area(head).x - head.x);
        if !card.heading.0.is_empty() {
            rule.push(Role::Faint, format!("{} ", "─".repeat(left.saturating_sub(1))));
            rule.push_text(&card.heading);
            rule.push(Role::Faint, " ");
        }
        let page = if card.page.is_empty() { String::new() } else { format!(" {} ─", card.page) };
        rule.push(
            Role::Faint,
            "─".repeat(available_width.saturating_sub(rule.width() + display_width(&page))),
        );
        rule.push(Role::Faint, page);
        self.draw_line(head, &rule, None);
        for (row, area) in card.rows.iter().zip(centered_text_area(rest).rows()) {
            self.draw_line(area, &StyledLine::from_text(&row.text), None);
            if row.is_chosen {
                let area = Rect { width: area.width.saturating_sub(MARGIN), ..area };
                self.buffer.set_style(area, Modifier::REVERSED);
            }
        }
    }
}
