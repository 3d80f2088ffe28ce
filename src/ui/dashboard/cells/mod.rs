//! Renders a screen into terminal cells.
//!
//! This module only does layout: the content comes from the [`Screen`] and the styling from the [`Theme`]. A
//! page is laid out as lines that each carry their selection target. The selected line is drawn in reverse
//! video and kept visible.
//!
//! | File | Contents |
//! |---|---|
//! | `styled_line` | lines of styled spans; wrapping and truncation |
//! | `page_to_lines` `table_layout` `cluster_map` `space_time_diagram` `flow_diagram` | layout of each block type |
//! | `page_drawing` | scrolling and the selection |
//! | `picture` | cluster and election diagrams |
//! | `timeline_strip` `screen_chrome` | the timeline, overlays and key bar |
//! | `console` | the kubectl prompt |
//! | `lesson_pages` | the guided path: pages of text, the step indicator |
//! | `side_panel_layout` | layout of unused panel space |
//! | `paging` | PageUp and PageDown in the task panel |
//! | `ascii_fallback` | conversion to ASCII |

mod ascii_fallback;
mod cluster_map;
mod console;
mod flow_diagram;
pub(super) mod lesson_pages;
mod page_drawing;
mod page_to_lines;
pub(super) mod paging;
mod picture;
mod screen_chrome;
mod side_panel_layout;
mod space_time_diagram;
mod styled_line;
mod table_layout;
mod timeline_strip;

pub(super) use picture::guiding_sentences;

use std::borrow::Cow;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Position, Rect};
use ratatui::widgets::{Block as Frame, BorderType, Clear, Widget as _};

use crate::ui_texts::escaping::is_unprintable;

use super::page_model::{Block, Page, Role, SizeTier, Text};
use super::picture::Picture;
use super::screen_model::{Focus, Panel, Screen, tier_for_screen_size, tier_for_width};
use super::selectable_lines::LineSelection;
use super::theme::Theme;

use page_to_lines::LayoutOptions;
use picture::FooterLayout;
use styled_line::{StyledLine, drop_clipped_spans, truncate_text, wrap_styled_text};

/// A clickable region of the screen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClickableRegion {
    /// The cells that the region covers.
    pub area: Rect,
    /// The element drawn in the region.
    pub what: HitTarget,
}

/// A clickable element.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HitTarget {
    /// A line of a panel.
    Stop(Focus, LineSelection),
    /// The timeline.
    Strip,
    /// The tab of the view with this index.
    Tab(usize),
}

impl ClickableRegion {
    /// Whether the region contains the given cell.
    pub fn holds(&self, column: u16, row: u16) -> bool {
        self.area.contains(Position { x: column, y: row })
    }
}

/// Draws a screen and returns its clickable regions, ordered from back to front.
pub fn draw(screen: &Screen, theme: &Theme, buffer: &mut Buffer) -> Vec<ClickableRegion> {
    let area = buffer.area;
    buffer.set_style(area, theme.ground());
    let mut renderer = ScreenRenderer { screen, theme, buffer, hits: Vec::new() };
    if area.width < 40 || area.height < 8 {
        renderer.draw_minimal_screen(area);
    } else {
        renderer.draw_screen(area);
    }
    let hits = renderer.hits;
    // Ratatui removes only C0 and C1 control characters, and an escaped form would not fit in one cell.
    for cell in buffer.content.iter_mut().filter(|cell| cell.symbol().contains(is_unprintable)) {
        cell.set_char(char::REPLACEMENT_CHARACTER);
    }
    if screen.ascii {
        ascii_fallback::convert_to_ascii(buffer);
    }
    hits
}

/// The width of a text panel beside a diagram.
const SIDE_PANEL_WIDTH: u16 = 40;
/// The extra width of a task panel, for its padding and its longer lines.
const TASK_EXTRA_WIDTH: u16 = 6;
/// The minimum height at which the footer includes the row of successful requests.
const TALL_SCREEN_ROWS: u16 = 29;

struct ScreenRenderer<'a> {
    screen: &'a Screen,
    theme: &'a Theme,
    buffer: &'a mut Buffer,
    hits: Vec<ClickableRegion>,
}

impl ScreenRenderer<'_> {
    fn draw_screen(&mut self, area: Rect) {
        let [body, bar] = Layout::vertical([Constraint::Min(1), Constraint::Length(1)]).areas(area);
        match (&self.screen.lesson, &self.screen.console) {
            (Some(card), _) => self.draw_guided_path(card, body),
            (None, Some(console)) => self.draw_body_with_console(console, body),
            (None, None) => self.draw_body(body),
        }
        self.draw_key_bar(bar);
    }

    /// Draws the panels and their frame, but not the key bar.
    fn draw_body(&mut self, area: Rect) {
        let screen = self.screen;
        let picture = screen.panels.iter().find_map(|panel| panel.page.picture());
        let footer = match picture {
            Some(Picture::Futures(_) | Picture::Chart(_)) => FooterLayout::Tabs,
            Some(_) if screen.caption.is_some() => FooterLayout::Axis,
            Some(_) if guiding_sentences(screen).is_some() => FooterLayout::Compact,
            None if area.height < TALL_SCREEN_ROWS => FooterLayout::Compact,
            Some(Picture::Cluster(_) | Picture::Ballot(_)) | None => FooterLayout::Full,
        };
        let middle = self.draw_frame(area, footer);
        // The learner needs the picture and the notes to answer a prediction, so its box covers the footer.
        let docked = screen.overlay.as_ref().filter(|overlay| overlay.low);
        let overlay_bounds = match docked {
            Some(_) => Rect { height: area.bottom() - middle.y, ..middle },
            None => middle,
        };
        let end =
            docked.map_or(middle.bottom(), |overlay| self.overlay_area(overlay, overlay_bounds).y);
        let uncovered = Rect { height: end.min(middle.bottom()) - middle.y, ..middle };
        match picture {
            Some(_) => self.draw_panels_with_picture(area, uncovered),
            None => self.draw_panels(uncovered),
        }
        if screen.caption.is_none() {
            // The notes cover the timeline's labels, or the tabs where there is no timeline.
            let kept_rows = usize::from(footer != FooterLayout::Tabs);
            picture::draw_notes(&mut self.create_picture_canvas(area, None), screen, kept_rows);
        }
        if let Some(overlay) = &screen.overlay {
            self.draw_overlay(overlay, overlay_bounds);
        }
        // The notice is drawn over the tabs and the timeline, so that it does not cover the cluster diagram.
        self.draw_notice(area);
    }

    /// Draws the shared frame, or only the top bar if no run is open. Returns the remaining area.
    fn draw_frame(&mut self, area: Rect, footer: FooterLayout) -> Rect {
        let screen = self.screen;
        let (above, below) = if screen.strip.is_some() { (2, footer.row_count()) } else { (1, 0) };
        let rows = [Constraint::Length(above), Constraint::Min(0), Constraint::Length(below)];
        let [top, middle, _] = Layout::vertical(rows).areas(area);
        match screen.strip {
            Some(_) => {
                picture::draw_frame(&mut self.create_picture_canvas(area, None), screen, footer)
            }
            None => self.draw_text(top, &drop_clipped_spans(&screen.top, usize::from(top.width))),
        }
        middle
    }

    fn create_picture_canvas<'c>(
        &'c mut self,
        area: Rect,
        selected: Option<&'c LineSelection>,
    ) -> picture::PictureCanvas<'c> {
        let screen = self.screen;
        picture::PictureCanvas {
            buffer: self.buffer,
            area,
            palette: self.theme.inks.as_ref(),
            ascii: screen.ascii,
            lang: screen.lang,
            large: screen.projector,
            has_arrows: screen
                .panels
                .iter()
                .all(|panel| !panel.active || panel.focus == Focus::Main),
            selected,
            motion: &screen.motion,
            hits: &mut self.hits,
        }
    }

    /// Text panels get a separate column. A diagram's rows are relative to the top of the frame.
    fn draw_panels_with_picture(&mut self, outer: Rect, middle: Rect) {
        let screen = self.screen;
        let side_width = if middle.width >= 160 { SIDE_PANEL_WIDTH + 8 } else { SIDE_PANEL_WIDTH };
        // Stack adjacent text panels in one column.
        let mut columns: Vec<Vec<&Panel>> = Vec::new();
        for panel in &screen.panels {
            let is_text = |panel: &Panel| panel.focus != Focus::Main;
            match columns
                .last_mut()
                .filter(|last| is_text(panel) && last.iter().all(|panel| is_text(panel)))
            {
                Some(last) => last.push(panel),
                None => columns.push(vec![panel]),
            }
        }
        let is_map_bare = screen.panels.iter().any(|panel| {
            matches!(panel.page.picture(), Some(crate::dashboard::picture::Picture::Cluster(cluster)) if cluster.nodes().all(|node| node.pods.is_empty()))
        });
        let widths = columns.iter().map(|column| match column[0].page.picture() {
            Some(_) => Constraint::Fill(1),
            // Widen the focused task panel if the map has no pods to show.
            None if is_map_bare
                && columns.len() == 2
                && column[0].focus == Focus::Task
                && column[0].active =>
            {
                Constraint::Length((middle.width / 2).clamp(side_width, 2 * SIDE_PANEL_WIDTH))
            }
            None if column[0].focus == Focus::Task => {
                Constraint::Length(side_width + TASK_EXTRA_WIDTH)
            }
            None => Constraint::Length(side_width),
        });
        let areas = Layout::horizontal(widths).split(middle);
        for (column, area) in columns.iter().zip(areas.iter()) {
            let rows = Layout::vertical(self.panel_heights(column, *area)).split(*area);
            for (panel, area) in column.iter().zip(rows.iter()) {
                let Some(picture) = panel.page.picture() else {
                    self.draw_panel(panel, *area);
                    continue;
                };
                let area = Rect { y: outer.y, height: outer.height, ..*area };
                let selected = panel.chosen.as_ref().filter(|_| panel.moved && panel.active);
                picture::draw_picture(
                    &mut self.create_picture_canvas(area, selected),
                    screen,
                    picture,
                );
            }
        }
    }

    /// Lower panels take only the rows they need, and the top panel gets the rest.
    fn panel_heights(&self, column: &[&Panel], area: Rect) -> Vec<Constraint> {
        let width = usize::from(area.width.saturating_sub(3));
        // Give the task more space, since the user refers to it often.
        let task = column.first().is_some_and(|panel| panel.focus == Focus::Task);
        let max = area.height / if task { 3 } else { 2 };
        let full = |panel: &Panel| {
            let lines = page_to_lines::layout_page(
                &panel.page,
                self.layout_options(width, tier_for_width(area.width)),
            );
            u16::try_from(lines.len() + 2).unwrap_or(u16::MAX).min(max)
        };
        let above = column.first().map(|_| Constraint::Fill(1));
        let below = column.iter().skip(1).map(|panel| Constraint::Length(full(panel)));
        above.into_iter().chain(below).collect()
    }

    /// Shows only the run's status and the timeline, for a screen too small for a page.
    fn draw_minimal_screen(&mut self, area: Rect) {
        let rows = u16::try_from(self.screen.strip.iter().count() * 2).unwrap_or(0);
        let [top, middle, strip] = Layout::vertical([
            Constraint::Length(1),
            Constraint::Min(0),
            Constraint::Length(rows.min(area.height.saturating_sub(1))),
        ])
        .areas(area);
        self.draw_text(top, &self.screen.top.clone());
        if let Some(panel) = self.screen.panels.iter().find(|panel| panel.active) {
            let available_width = usize::from(middle.width);
            let lines = wrap_styled_text(&panel.page.title, available_width);
            for (line, row) in lines.iter().zip(middle.rows()) {
                self.draw_text(row, line);
            }
        }
        self.draw_timeline(strip);
    }

    fn draw_text(&mut self, area: Rect, text: &Text) {
        let available_width = usize::from(area.width);
        self.draw_line(area, &StyledLine::from_text(&truncate_text(text, available_width)), None);
    }

    /// Draws one line on the first row of an area.
    fn draw_line(&mut self, area: Rect, line: &StyledLine, selected: Option<&LineSelection>) {
        if area.height == 0 {
            return;
        }
        let mut column = area.x;
        let end = area.right();
        for span in &line.spans {
            if column >= end {
                return;
            }
            let is_selected = selected.is_some() && span.selection.as_ref() == selected;
            let style = if is_selected {
                self.theme.chosen(span.role)
            } else {
                self.theme.style(span.role)
            };
            let available_width = usize::from(end - column);
            let (next, _) =
                self.buffer.set_stringn(column, area.y, &span.text, available_width, style);
            column = next;
        }
    }

    fn draw_panels(&mut self, area: Rect) {
        let panels = &self.screen.panels;
        // The main view is always the widest panel.
        let part = |panel: &Panel| match (panels.len(), panel.focus) {
            (2, Focus::Main) => 3,
            (2, Focus::Lesson | Focus::Why | Focus::Task) => 2,
            (_, Focus::Main) => 2,
            (_, Focus::Lesson | Focus::Why | Focus::Task) => 1,
        };
        let parts = panels.iter().map(|panel| Constraint::Fill(part(panel)));
        let areas = Layout::horizontal(parts).split(area);
        for (panel, area) in panels.iter().zip(areas.iter()) {
            self.draw_panel(panel, *area);
        }
    }

    fn draw_panel(&mut self, panel: &Panel, area: Rect) {
        let tier = tier_for_screen_size(self.screen.size);
        let is_task = panel.focus == Focus::Task;
        let inner = if self.screen.panels.len() > 1 || is_task && self.screen.strip.is_none() {
            let role = if panel.active { Role::Title } else { Role::Faint };
            let border = if panel.active { BorderType::Thick } else { BorderType::Plain };
            let frame = Frame::bordered().border_type(border).border_style(self.theme.style(role));
            let inner = frame.inner(area);
            frame.render(area, self.buffer);
            let title = Rect { x: area.x + 2, width: area.width.saturating_sub(4), ..area };
            let mut text = Text::new(role, " ");
            text.0.extend(panel.title.0.iter().cloned());
            let available_width = usize::from(title.width).saturating_sub(1);
            self.draw_text(title, &truncate_text(&text, available_width).and(role, " "));
            inner
        } else {
            let [head, inner] =
                Layout::vertical([Constraint::Length(1), Constraint::Min(0)]).areas(area);
            match self.screen.strip {
                Some(_) => self.draw_title_rule(head, panel),
                None => self.draw_text(head, &panel.title),
            }
            inner
        };
        // Reserve a one-column margin in a task panel for the marker of the selected paragraph.
        let margin = u16::from(is_task).min(inner.width);
        let inner = Rect { x: inner.x + margin, width: inner.width - margin, ..inner };
        let tier = if self.screen.panels.len() == 1 {
            tier
        } else {
            tier.min(tier_for_width(inner.width))
        };
        let layout = self.layout_options(usize::from(inner.width.saturating_sub(1)), tier);
        let page = self.without_duplicate_headline(&panel.page);
        let (page_area, spare) = match panel.spare.is_empty() {
            true => (inner, None),
            false => match side_panel_layout::split_off_spare_area(&page, layout, inner) {
                (page_area, None) => (
                    page_area,
                    side_panel_layout::spare_area_below_diagram(&page, layout, page_area),
                ),
                shared => shared,
            },
        };
        // Don't highlight prose until the user moves the selection.
        let is_prose = matches!(
            panel.chosen,
            Some(LineSelection::Line(block, _)) if matches!(page.blocks.get(block), Some(Block::Prose(_)))
        );
        let highlight = panel.active && (panel.moved || !is_prose);
        self.draw_page(&page, panel.chosen.as_ref(), highlight, page_area, tier, panel.focus);
        if let Some(spare) = spare {
            // Clear the part of the selection highlight that extends into this area.
            Clear.render(spare, self.buffer);
            self.buffer.set_style(spare, self.theme.ground());
            self.draw_spare_pages(&panel.spare, spare);
        }
    }

    /// Draws a single panel's title within a horizontal line, omitting any text that repeats the headline.
    fn draw_title_rule(&mut self, area: Rect, panel: &Panel) {
        let mut title = panel.title.clone();
        title.0.retain(|span| span.text != self.screen.headline.says);
        title.0.pop_if(|span| span.text.trim().is_empty());
        self.draw_line(area, &side_panel_layout::title_rule(&title, usize::from(area.width)), None);
    }

    /// Removes the diagram's caption if it is already shown as the headline.
    fn without_duplicate_headline<'p>(&self, page: &'p Page) -> Cow<'p, Page> {
        let headline = &self.screen.headline.says;
        let mut page = Cow::Borrowed(page);
        let is_duplicate = matches!(
            page.blocks.first(),
            Some(Block::Diagram(diagram)) if !headline.is_empty() && diagram.says.letters().ends_with(headline)
        );
        if is_duplicate && let Some(Block::Diagram(diagram)) = page.to_mut().blocks.first_mut() {
            diagram.says = Text::default();
        }
        page
    }

    fn layout_options(&self, width: usize, tier: SizeTier) -> LayoutOptions {
        let boxed = self.screen.panels.len() > 1;
        LayoutOptions { width, tier, boxed, ascii: self.screen.ascii, is_spaced: false }
    }
}
