//! The canvas of a picture: a grid of characters, each with a semantic colour and a background.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::dashboard::cells::styled_line::display_width;
use crate::dashboard::cells::{ClickableRegion, HitTarget};
use crate::dashboard::color_palette::{Palette, Tint};
use crate::dashboard::page_model::Target;
use crate::dashboard::screen_model::{AnimationState, Focus};
use crate::dashboard::selectable_lines::LineSelection;
use crate::ui_texts::Lang;

/// The column and row of a cell.
pub(super) type Point = (usize, usize);
/// A width and a height, in cells.
pub(super) type Size = (usize, usize);

/// A screen region with cell-level drawing operations.
pub(in crate::dashboard::cells) struct PictureCanvas<'a> {
    pub(in crate::dashboard::cells) buffer: &'a mut Buffer,
    pub(in crate::dashboard::cells) area: Rect,
    /// `None` without colours, in which case borders and bold text are used instead.
    pub(in crate::dashboard::cells) palette: Option<&'a Palette>,
    pub(in crate::dashboard::cells) ascii: bool,
    pub(in crate::dashboard::cells) lang: Lang,
    /// Whether to draw enlarged elements for projector mode.
    pub(in crate::dashboard::cells) large: bool,
    /// Whether the arrow keys act on the diagram, and not on a panel beside it.
    pub(in crate::dashboard::cells) has_arrows: bool,
    /// `None` until the user moves the selection.
    pub(in crate::dashboard::cells) selected: Option<&'a LineSelection>,
    pub(in crate::dashboard::cells) motion: &'a AnimationState,
    pub(in crate::dashboard::cells) hits: &'a mut Vec<ClickableRegion>,
}

impl PictureCanvas<'_> {
    pub(super) fn width(&self) -> usize {
        usize::from(self.area.width)
    }

    /// Whether machines need borders because background colours are not distinct enough.
    pub(super) fn needs_frames(&self) -> bool {
        self.palette.is_none_or(|palette| palette.frames)
    }

    pub(super) fn height(&self) -> usize {
        usize::from(self.area.height)
    }

    /// Whether no character has been drawn in a rectangle.
    pub(super) fn is_blank(&self, (x, y): Point, (width, height): Size) -> bool {
        let offset = |start: u16, value: usize| {
            start.saturating_add(u16::try_from(value).unwrap_or(u16::MAX))
        };
        let is_blank = |column: usize, row: usize| {
            let at = (offset(self.area.x, column), offset(self.area.y, row));
            self.buffer.cell(at).is_none_or(|cell| cell.symbol() == " ")
        };
        (y..y + height).all(|row| (x..x + width).all(|column| is_blank(column, row)))
    }

    /// Draws text over the existing background and returns the column after the text.
    pub(super) fn draw_text(&mut self, x: usize, y: usize, text: &str, tint: Tint) -> usize {
        self.write_tinted_text((x, y), text, tint, None)
    }

    pub(super) fn draw_on_background(
        &mut self,
        x: usize,
        y: usize,
        text: &str,
        tint: Tint,
        background: Tint,
    ) -> usize {
        self.write_tinted_text((x, y), text, tint, Some(background))
    }

    /// Draws text so that it ends just before column `x`.
    pub(super) fn draw_right_aligned(&mut self, x: usize, y: usize, text: &str, tint: Tint) {
        self.draw_text(x.saturating_sub(display_width(text)), y, text, tint);
    }

    pub(super) fn draw_centered(&mut self, x: usize, y: usize, text: &str, tint: Tint) {
        self.draw_text(x.saturating_sub(display_width(text) / 2), y, text, tint);
    }

    fn write_tinted_text(
        &mut self,
        (x, y): Point,
        text: &str,
        tint: Tint,
        background: Option<Tint>,
    ) -> usize {
        // Don't reverse block characters, which would make them invisible.
        let is_block = |ch: char| matches!(ch, ' ' | '▚' | '▞' | '\u{2580}'..='\u{2588}');
        let solid = self.palette.is_none() && background.is_none() && text.chars().all(is_block);
        let style = self.style_for_tint(if solid { Tint::Loud } else { tint }, background);
        if x >= self.width() || y >= self.height() {
            return x + display_width(text);
        }
        let display: String = match self.ascii {
            true => text.chars().map(to_ascii_symbol).collect(),
            false => text.to_owned(),
        };
        let (column, row) = (u16::try_from(x).unwrap_or(0), u16::try_from(y).unwrap_or(0));
        let available_width = self.width() - x;
        let at = (self.area.x + column, self.area.y + row);
        self.buffer.set_stringn(at.0, at.1, &display, available_width, style);
        x + display_width(text)
    }

    /// Without colours, losses are shown in reverse video and warnings in bold.
    fn style_for_tint(&self, tint: Tint, background: Option<Tint>) -> Style {
        let strong = matches!(tint, Tint::Loud | Tint::Wait | Tint::Lost | Tint::OnHeld);
        let bold = if strong { Modifier::BOLD } else { Modifier::empty() };
        let Some(palette) = self.palette else {
            let reversed =
                tint == Tint::Lost || matches!(background, Some(Tint::Held | Tint::Lost));
            let reversed = if reversed { Modifier::REVERSED } else { Modifier::empty() };
            let dim = if tint == Tint::Rest { Modifier::DIM } else { Modifier::empty() };
            let reset = Modifier::BOLD | Modifier::REVERSED | Modifier::DIM | Modifier::UNDERLINED;
            return Style::new().remove_modifier(reset).add_modifier(bold | reversed | dim);
        };
        let reset = Modifier::BOLD | Modifier::REVERSED | Modifier::UNDERLINED;
        // Draw text on a red background in the theme's background colour, for contrast. The red is dark in a
        // light theme and light in a dark theme.
        let tint =
            if (tint, background) == (Tint::OnHeld, Some(Tint::Lost)) { Tint::Band } else { tint };
        let style = Style::new().fg(palette.colour(tint)).remove_modifier(reset).add_modifier(bold);
        background.map_or(style, |background| style.bg(palette.colour(background)))
    }

    /// Strikes out the text in `width` cells.
    pub(super) fn strike_out(&mut self, (x, y): Point, width: usize) {
        let number = |value: usize| u16::try_from(value).unwrap_or(0);
        let area = Rect::new(self.area.x + number(x), self.area.y + number(y), number(width), 1);
        self.buffer.set_style(area.intersection(self.area), Modifier::CROSSED_OUT);
    }

    /// Fills a rectangle with a background colour.
    pub(super) fn fill_background(
        &mut self,
        (x, y): Point,
        (width, height): Size,
        background: Tint,
    ) {
        let blank = " ".repeat(width);
        (y..y + height).for_each(|row| {
            self.draw_on_background(x, row, &blank, Tint::Text, background);
        });
    }

    pub(super) fn draw_border(
        &mut self,
        (x, y): Point,
        (width, height): Size,
        tint: Tint,
        dashed: bool,
    ) {
        let (line, side) = if dashed { ("╌", "╎") } else { ("─", "│") };
        let middle = line.repeat(width.saturating_sub(2));
        for row in y + 1..(y + height).saturating_sub(1) {
            self.draw_text(x, row, side, tint);
            self.draw_text(x + width - 1, row, side, tint);
        }
        self.draw_text(x, y, &format!("╭{middle}╮"), tint);
        self.draw_text(x, y + height - 1, &format!("╰{middle}╯"), tint);
    }

    /// Draws a bar across a blocked connection, labelled with the reason.
    pub(super) fn draw_barrier(&mut self, (x, y): Point, length: usize, sign: &str, label: &str) {
        let full = format!(" {sign} {label} ");
        let text = if display_width(&full) <= length { full } else { format!(" {sign} ") };
        let left = length.saturating_sub(display_width(&text)) / 2;
        let right = length.saturating_sub(display_width(&text) + left);
        let line = format!("{}{text}{}", " ".repeat(left), " ".repeat(right));
        self.draw_on_background(x, y, &line, Tint::OnHeld, Tint::Held);
        if self.palette.is_none() {
            self.draw_on_background(x, y, &"═".repeat(left), Tint::OnHeld, Tint::Held);
            self.draw_on_background(
                x + length - right,
                y,
                &"═".repeat(right),
                Tint::OnHeld,
                Tint::Held,
            );
        }
    }

    /// Makes a rectangle selectable, and highlights it if it is selected.
    pub(super) fn add_selectable_region(
        &mut self,
        (x, y): Point,
        (width, height): Size,
        target: &Target,
    ) {
        let number = |value: usize| u16::try_from(value).unwrap_or(u16::MAX);
        let area = Rect {
            x: self.area.x.saturating_add(number(x)),
            y: self.area.y.saturating_add(number(y)),
            width: number(width),
            height: number(height),
        };
        let area = area.intersection(self.area);
        let stop = LineSelection::On(target.clone());
        if self.selected == Some(&stop) {
            let first = Rect { height: area.height.min(1), ..area };
            self.buffer.set_style(first, Modifier::REVERSED);
        }
        self.hits.push(ClickableRegion { area, what: HitTarget::Stop(Focus::Main, stop) });
    }
}

/// Maps diagram symbols to ASCII. Other characters are converted with the rest of the screen.
fn to_ascii_symbol(ch: char) -> char {
    match ch {
        '●' | '○' => 'o',
        '◐' => '%',
        '◌' | '□' | '·' | '░' => '.',
        '★' => '*',
        '◆' | '■' | '▀' | '▄' | '█' | '▇' | '▚' | '▞' => '#',
        '♥' => 'v',
        '◉' => '@',
        '⊘' => '/',
        '╎' => ':',
        '╵' | '╷' => '\'',
        '╌' => '~',
        '━' | '═' | '▅' | '▆' => '=',
        '╭' | '╮' | '╰' | '╯' | '┬' | '┴' | '┼' | '┤' | '┳' => '+',
        '▼' => 'v',
        '✂' => 'X',
        '▁' | '▂' => '_',
        '▃' => '-',
        '❚' => '|',
        '\u{2801}'..='\u{28ff}' => ':',
        '\u{2800}' => ' ',
        ch => ch,
    }
}
