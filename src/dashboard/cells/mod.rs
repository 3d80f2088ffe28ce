//! Renders a screen into terminal cells.
//!
//! Nothing is decided here but places: what is said stands in the [`Screen`], what it looks like in
//! the [`Theme`]. A page becomes lines, each knowing what it stands for; the chosen line is drawn the
//! other way round and always in sight.
//!
//! | file | what lives there |
//! |---|---|
//! | `styled_line` | lines of styled spans; wrapping and truncation |
//! | `page_to_lines` `table_layout` `cluster_map` `space_time_diagram` `flow_diagram` | blocks as lines |
//! | `picture` | the cluster, or an election, as a picture |
//! | `timeline_strip` `screen_chrome` | the timeline; all elements around and over the panels |
//! | `console` | the kubectl prompt |
//! | `lesson_pages` | the guided path: pages of text, the step indicator |
//! | `side_panel_layout` | layout of the space that a page leaves |
//! | `paging` | how much of a task fits on the screen |
//! | `ascii_fallback` | conversion to ASCII |

mod ascii_fallback;
mod cluster_map;
mod console;
mod flow_diagram;
pub(super) mod lesson_pages;
mod page_to_lines;
pub(super) mod paging;
mod picture;
mod screen_chrome;
mod side_panel_layout;
mod space_time_diagram;
mod styled_line;
mod table_layout;
mod timeline_strip;

use std::borrow::Cow;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Position, Rect};
use ratatui::style::Modifier;
use ratatui::widgets::{Block as Frame, BorderType, Clear, Widget as _};

use crate::texts::escaping::is_unprintable;

use super::page_model::{Block, Page, Role, Text, Tier};
use super::picture::Picture;
use super::screen_model::{Focus, Panel, Screen, of_width, tier};
use super::selectable_lines::Stop;
use super::theme::Theme;

use page_to_lines::Room;
use picture::Footer;
use styled_line::{Line, cut_text, width, without_stumps, wrap};

/// Where something that can be pointed at was drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hit {
    /// Its cells.
    pub area: Rect,
    /// What it is.
    pub what: What,
}

/// What can be pointed at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum What {
    /// A line of a panel.
    Stop(Focus, Stop),
    /// The timeline.
    Strip,
    /// A view, by its place in the list.
    Tab(usize),
}

impl Hit {
    /// Whether a cell belongs to it.
    #[must_use]
    pub fn holds(&self, column: u16, row: u16) -> bool {
        self.area.contains(Position { x: column, y: row })
    }
}

/// Draws a screen; gives what can be pointed at, what lies on top last.
pub fn draw(screen: &Screen, theme: &Theme, buffer: &mut Buffer) -> Vec<Hit> {
    let area = buffer.area;
    buffer.set_style(area, theme.ground());
    let mut brush = Brush { screen, theme, buffer, hits: Vec::new() };
    if area.width < 40 || area.height < 8 {
        brush.tiny(area);
    } else {
        brush.whole(area);
    }
    let hits = brush.hits;
    // Ratatui drops C0 and C1 only; a cell has no room for an escape.
    for cell in buffer.content.iter_mut().filter(|cell| cell.symbol().contains(is_unprintable)) {
        cell.set_char(char::REPLACEMENT_CHARACTER);
    }
    if screen.ascii {
        ascii_fallback::rewrite(buffer);
    }
    hits
}

/// The width of what is read beside a picture.
const BESIDE: u16 = 40;
/// From so many rows on, a page can spare one for the answered requests.
const TALL: u16 = 29;

/// What is drawn with.
struct Brush<'a> {
    screen: &'a Screen,
    theme: &'a Theme,
    buffer: &'a mut Buffer,
    hits: Vec<Hit>,
}

impl Brush<'_> {
    fn whole(&mut self, area: Rect) {
        let [body, bar] = Layout::vertical([Constraint::Min(1), Constraint::Length(1)]).areas(area);
        match (&self.screen.lesson, &self.screen.console) {
            (Some(card), _) => self.guided(card, body),
            (None, Some(console)) => self.with_console(console, body),
            (None, None) => self.body(body),
        }
        self.bar(bar);
    }

    /// The panels with everything around them, except for the key bar.
    fn body(&mut self, area: Rect) {
        let screen = self.screen;
        let picture = screen.panels.iter().find_map(|panel| panel.page.picture());
        let footer = match picture {
            Some(Picture::Futures(_) | Picture::Chart(_)) => Footer::Tabs,
            None if area.height < TALL => Footer::Low,
            Some(Picture::Cluster(_) | Picture::Ballot(_)) | None => Footer::Whole,
        };
        let middle = self.frame(area, footer);
        match picture {
            Some(_) => self.pictured(area, middle),
            None => self.panels(middle),
        }
        if let Some(over) = &screen.overlay {
            self.over(over, middle);
        }
        self.notice(middle);
    }

    /// Draws the frame of all views, or the top line where no run is open. Returns what is left.
    fn frame(&mut self, area: Rect, footer: Footer) -> Rect {
        let screen = self.screen;
        let (above, below) = if screen.strip.is_some() { (2, footer.rows()) } else { (1, 0) };
        let rows = [Constraint::Length(above), Constraint::Min(0), Constraint::Length(below)];
        let [top, middle, _] = Layout::vertical(rows).areas(area);
        match screen.strip {
            Some(_) => picture::frame(&mut self.canvas(area, None), screen, footer),
            None => self.text(top, &without_stumps(&screen.top, usize::from(top.width))),
        }
        middle
    }

    fn canvas<'c>(&'c mut self, area: Rect, chosen: Option<&'c Stop>) -> picture::Canvas<'c> {
        let screen = self.screen;
        picture::Canvas {
            buffer: self.buffer,
            area,
            inks: self.theme.inks.as_ref(),
            ascii: screen.ascii,
            lang: screen.lang,
            large: screen.projector,
            chosen,
            motion: &screen.motion,
            hits: &mut self.hits,
        }
    }

    /// What is read beside a picture has a column of its own. A picture counts its rows from the
    /// top of the frame.
    fn pictured(&mut self, whole: Rect, middle: Rect) {
        let screen = self.screen;
        let beside = if middle.width >= 160 { BESIDE + 8 } else { BESIDE };
        // What is read stands in one column, one below the other.
        let mut columns: Vec<Vec<&Panel>> = Vec::new();
        for panel in &screen.panels {
            let read = |panel: &Panel| panel.focus != Focus::Main;
            match columns.last_mut().filter(|last| read(panel) && last.iter().all(|it| read(it))) {
                Some(last) => last.push(panel),
                None => columns.push(vec![panel]),
            }
        }
        let widths = columns.iter().map(|column| match column[0].page.picture() {
            Some(_) => Constraint::Fill(1),
            None => Constraint::Length(beside),
        });
        let areas = Layout::horizontal(widths).split(middle);
        for (column, area) in columns.iter().zip(areas.iter()) {
            let rows = Layout::vertical(self.heights(column, *area)).split(*area);
            for (panel, area) in column.iter().zip(rows.iter()) {
                let Some(picture) = panel.page.picture() else {
                    self.panel(panel, *area);
                    continue;
                };
                let area = Rect { y: whole.y, height: whole.height, ..*area };
                let chosen = panel.chosen.as_ref().filter(|_| panel.moved && panel.active);
                picture::draw(&mut self.canvas(area, chosen), screen, picture);
            }
        }
    }

    /// What stands below takes no more rows than it fills: the text above it has the rest.
    fn heights(&self, column: &[&Panel], area: Rect) -> Vec<Constraint> {
        let width = usize::from(area.width.saturating_sub(3));
        // A task is read again and again: it keeps the larger part.
        let task = column.first().is_some_and(|panel| panel.focus == Focus::Task);
        let most = area.height / if task { 3 } else { 2 };
        let full = |panel: &Panel| {
            let lines = page_to_lines::lines(&panel.page, self.room(width, of_width(area.width)));
            u16::try_from(lines.len() + 2).unwrap_or(u16::MAX).min(most)
        };
        let above = column.first().map(|_| Constraint::Fill(1));
        let below = column.iter().skip(1).map(|panel| Constraint::Length(full(panel)));
        above.into_iter().chain(below).collect()
    }

    /// Too small for a page: where the run stands, and the timeline.
    fn tiny(&mut self, area: Rect) {
        let rows = u16::try_from(self.screen.strip.iter().count() * 2).unwrap_or(0);
        let [top, middle, strip] = Layout::vertical([
            Constraint::Length(1),
            Constraint::Min(0),
            Constraint::Length(rows.min(area.height.saturating_sub(1))),
        ])
        .areas(area);
        self.text(top, &self.screen.top.clone());
        if let Some(panel) = self.screen.panels.iter().find(|panel| panel.active) {
            let room = usize::from(middle.width);
            let lines = wrap(&panel.page.title, room);
            for (line, row) in lines.iter().zip(middle.rows()) {
                self.text(row, line);
            }
        }
        self.strip(strip);
    }

    fn text(&mut self, area: Rect, text: &Text) {
        let room = usize::from(area.width);
        self.line(area, &Line::of(&cut_text(text, room)), None);
    }

    /// Draws one line on the first row of an area.
    fn line(&mut self, area: Rect, line: &Line, chosen: Option<&Stop>) {
        if area.height == 0 {
            return;
        }
        let mut column = area.x;
        let end = area.right();
        for bit in &line.bits {
            if column >= end {
                return;
            }
            let here = chosen.is_some() && bit.stop.as_ref() == chosen;
            let style = if here { self.theme.chosen(bit.role) } else { self.theme.style(bit.role) };
            let room = usize::from(end - column);
            let (next, _) = self.buffer.set_stringn(column, area.y, &bit.text, room, style);
            column = next;
        }
    }

    fn panels(&mut self, area: Rect) {
        let panels = &self.screen.panels;
        // The view is the broadest, wherever it stands.
        let part = |panel: &Panel| match (panels.len(), panel.focus) {
            (2, Focus::Main) => 3,
            (2, Focus::Lesson | Focus::Why | Focus::Task) => 2,
            (_, Focus::Main) => 2,
            (_, Focus::Lesson | Focus::Why | Focus::Task) => 1,
        };
        let parts = panels.iter().map(|panel| Constraint::Fill(part(panel)));
        let areas = Layout::horizontal(parts).split(area);
        for (panel, area) in panels.iter().zip(areas.iter()) {
            self.panel(panel, *area);
        }
    }

    fn panel(&mut self, panel: &Panel, area: Rect) {
        let tier = tier(self.screen.size);
        let inner = if self.screen.panels.len() > 1 {
            let role = if panel.active { Role::Title } else { Role::Faint };
            let border = if panel.active { BorderType::Thick } else { BorderType::Plain };
            let frame = Frame::bordered().border_type(border).border_style(self.theme.style(role));
            let inner = frame.inner(area);
            frame.render(area, self.buffer);
            let title = Rect { x: area.x + 2, width: area.width.saturating_sub(4), ..area };
            let mut words = Text::new(role, " ");
            words.0.extend(panel.title.0.iter().cloned());
            let room = usize::from(title.width).saturating_sub(1);
            self.text(title, &cut_text(&words, room).and(role, " "));
            inner
        } else {
            let [head, inner] =
                Layout::vertical([Constraint::Length(1), Constraint::Min(0)]).areas(area);
            match self.screen.strip {
                Some(_) => self.title_rule(head, panel),
                None => self.text(head, &panel.title),
            }
            inner
        };
        let tier =
            if self.screen.panels.len() == 1 { tier } else { tier.min(of_width(inner.width)) };
        let room = self.room(usize::from(inner.width.saturating_sub(1)), tier);
        let page = self.below_headline(&panel.page);
        let (own, left) = match panel.spare.is_empty() {
            true => (inner, None),
            false => match side_panel_layout::share(&page, room, inner) {
                (own, None) => (own, side_panel_layout::below_diagram(&page, room, own)),
                shared => shared,
            },
        };
        // Running text carries no mark before the reader moves in it.
        let is_prose = matches!(
            panel.chosen,
            Some(Stop::Line(block, _)) if matches!(page.blocks.get(block), Some(Block::Prose(_)))
        );
        let marks = panel.active && (panel.moved || !is_prose);
        self.page(&page, panel.chosen.as_ref(), marks, (own, tier, panel.focus));
        if let Some(left) = left {
            // The mark of the chosen row ends here.
            Clear.render(left, self.buffer);
            self.buffer.set_style(left, self.theme.ground());
            self.spare(&panel.spare, left);
        }
    }

    /// The name of a lone panel in a rule, without what the headline has said already.
    fn title_rule(&mut self, area: Rect, panel: &Panel) {
        let mut title = panel.title.clone();
        title.0.retain(|piece| piece.text != self.screen.headline.says);
        title.0.pop_if(|piece| piece.text.trim().is_empty());
        self.line(area, &side_panel_layout::rule(&title, usize::from(area.width)), None);
    }

    /// A page without the sentence of its diagram, where that has become the headline.
    fn below_headline<'p>(&self, page: &'p Page) -> Cow<'p, Page> {
        let says = &self.screen.headline.says;
        let mut page = Cow::Borrowed(page);
        let is_said = matches!(
            page.blocks.first(),
            Some(Block::Diagram(it)) if !says.is_empty() && it.says.letters().ends_with(says)
        );
        if is_said && let Some(Block::Diagram(diagram)) = page.to_mut().blocks.first_mut() {
            diagram.says = Text::default();
        }
        page
    }

    fn room(&self, width: usize, tier: Tier) -> Room {
        let boxed = self.screen.panels.len() > 1;
        Room { width, tier, boxed, ascii: self.screen.ascii }
    }

    /// A page, scrolled so that the chosen line is in sight.
    fn page(
        &mut self,
        page: &Page,
        chosen: Option<&Stop>,
        active: bool,
        (area, tier, focus): (Rect, Tier, Focus),
    ) {
        // The last column tells whether there is more above or below.
        let room = self.room(usize::from(area.width.saturating_sub(1)), tier);
        let all = page_to_lines::lines(page, room);
        let fixed = side_panel_layout::fixed_rows(page, &all, area);
        let (top, lines) = all.split_at(fixed);
        let rows = Constraint::Length(u16::try_from(fixed).unwrap_or(0));
        let [above, area] = Layout::vertical([rows, Constraint::Min(0)]).areas(area);
        let marked = chosen.filter(|_| active);
        self.rows(top, above, marked, focus);
        let height = usize::from(area.height);
        let here = chosen.and_then(|stop| lines.iter().position(|line| line.holds(stop)));
        let most = lines.len().saturating_sub(height);
        // A page is not scrolled before it must be; then some lines below stay in sight: of text
        // that is read, more, so that no paragraph hides behind the edge.
        let reads = here.is_some_and(|here| {
            lines[here].read || lines.get(here + 1).is_some_and(|next| next.read)
        });
        let above = if reads { height / 3 } else { height * 2 / 3 };
        let offset = here.unwrap_or(0).saturating_sub(above).min(most);
        self.rows(&lines[offset..], area, marked, focus);
        self.stay(lines, offset, area);
        self.more(area, offset > 0, offset < most);
    }

    /// Lines from the top of an area on; the marked one is turned round.
    fn rows(&mut self, lines: &[Line], area: Rect, marked: Option<&Stop>, focus: Focus) {
        for (line, row) in lines.iter().zip(area.rows()) {
            let row = Rect { width: row.width.saturating_sub(1), ..row };
            self.line(row, line, marked);
            self.pointed(line, row, focus);
            if line.stop.is_some() && line.stop.as_ref() == marked {
                let edge = Rect { width: row.width.min(1), ..row };
                self.buffer.set_style(if line.read { edge } else { row }, Modifier::REVERSED);
            }
        }
    }

    /// The heads of a table or of lanes stay in sight while their rows scroll.
    fn stay(&mut self, lines: &[Line], offset: usize, area: Rect) {
        let Some(first) = lines.get(offset) else { return };
        let is_head = |line: &&Line| line.head && line.block == first.block;
        if !lines[..offset].iter().any(|line| is_head(&line)) {
            return;
        }
        for (head, row) in lines.iter().filter(is_head).zip(area.rows()) {
            Clear.render(row, self.buffer);
            self.buffer.set_style(row, self.theme.ground());
            self.line(row, head, None);
        }
    }

    /// What can be pointed at on a line.
    fn pointed(&mut self, line: &Line, row: Rect, focus: Focus) {
        if let Some(stop) = &line.stop {
            self.hits.push(Hit { area: row, what: What::Stop(focus, stop.clone()) });
        }
        let mut column = row.x;
        for bit in &line.bits {
            let long = u16::try_from(width(&bit.text)).unwrap_or(0);
            if let Some(stop) = &bit.stop {
                let area = Rect { x: column, width: long, ..row };
                self.hits.push(Hit { area, what: What::Stop(focus, stop.clone()) });
            }
            column = column.saturating_add(long);
        }
    }

    fn more(&mut self, area: Rect, above: bool, below: bool) {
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
