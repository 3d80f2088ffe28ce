//! The canvas of a picture: a grid of characters, each with a meaning and a background.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::dashboard::cells::styled_line::width;
use crate::dashboard::cells::{Hit, What};
use crate::dashboard::color_palette::{Inks, Tint};
use crate::dashboard::page_model::Target;
use crate::dashboard::screen_model::{Focus, Motion};
use crate::dashboard::selectable_lines::Stop;
use crate::texts::Lang;

/// A part of the screen that is drawn on cell by cell.
pub(in crate::dashboard::cells) struct Canvas<'a> {
    pub(in crate::dashboard::cells) buffer: &'a mut Buffer,
    pub(in crate::dashboard::cells) area: Rect,
    /// None where there are no colours: frames and weight do their work.
    pub(in crate::dashboard::cells) inks: Option<&'a Inks>,
    pub(in crate::dashboard::cells) ascii: bool,
    pub(in crate::dashboard::cells) lang: Lang,
    /// It is looked at from afar.
    pub(in crate::dashboard::cells) large: bool,
    /// What the reader stands on, once there was a move.
    pub(in crate::dashboard::cells) chosen: Option<&'a Stop>,
    pub(in crate::dashboard::cells) motion: &'a Motion,
    pub(in crate::dashboard::cells) hits: &'a mut Vec<Hit>,
}

impl Canvas<'_> {
    pub(super) fn width(&self) -> usize {
        usize::from(self.area.width)
    }

    /// Whether grounds tell too little: machines get frames.
    pub(super) fn needs_frames(&self) -> bool {
        self.inks.is_none_or(|inks| inks.frames)
    }

    pub(super) fn height(&self) -> usize {
        usize::from(self.area.height)
    }

    /// Letters on whatever ground is there; gives the column behind them.
    pub(super) fn put(&mut self, x: usize, y: usize, text: &str, tint: Tint) -> usize {
        self.write((x, y), text, tint, None)
    }

    /// Letters on a ground of their own.
    pub(super) fn on(
        &mut self,
        x: usize,
        y: usize,
        text: &str,
        (tint, ground): (Tint, Tint),
    ) -> usize {
        self.write((x, y), text, tint, Some(ground))
    }

    /// Letters that end before a column.
    pub(super) fn right(&mut self, x: usize, y: usize, text: &str, tint: Tint) {
        self.put(x.saturating_sub(width(text)), y, text, tint);
    }

    /// Letters around a column.
    pub(super) fn centre(&mut self, x: usize, y: usize, text: &str, tint: Tint) {
        self.put(x.saturating_sub(width(text) / 2), y, text, tint);
    }

    fn write(
        &mut self,
        (x, y): (usize, usize),
        text: &str,
        tint: Tint,
        ground: Option<Tint>,
    ) -> usize {
        // A block is all ink: turned round it would be a hole.
        let is_block = |letter: char| matches!(letter, ' ' | '▚' | '▞' | '\u{2580}'..='\u{2588}');
        let solid = self.inks.is_none() && ground.is_none() && text.chars().all(is_block);
        let style = self.style(if solid { Tint::Loud } else { tint }, ground);
        if x >= self.width() || y >= self.height() {
            return x + width(text);
        }
        let shown: String = match self.ascii {
            true => text.chars().map(plain).collect(),
            false => text.to_owned(),
        };
        let (column, row) = (u16::try_from(x).unwrap_or(0), u16::try_from(y).unwrap_or(0));
        let room = self.width() - x;
        let at = (self.area.x + column, self.area.y + row);
        self.buffer.set_stringn(at.0, at.1, &shown, room, style);
        x + width(text)
    }

    /// What a meaning looks like. Without colours, what is lost is reversed, what waits is bold.
    fn style(&self, tint: Tint, ground: Option<Tint>) -> Style {
        let strong = matches!(tint, Tint::Loud | Tint::Wait | Tint::Lost | Tint::OnHeld);
        let bold = if strong { Modifier::BOLD } else { Modifier::empty() };
        let Some(inks) = self.inks else {
            let turned = tint == Tint::Lost || matches!(ground, Some(Tint::Held | Tint::Lost));
            let turned = if turned { Modifier::REVERSED } else { Modifier::empty() };
            let dim = if tint == Tint::Rest { Modifier::DIM } else { Modifier::empty() };
            let none = Modifier::BOLD | Modifier::REVERSED | Modifier::DIM | Modifier::UNDERLINED;
            return Style::new().remove_modifier(none).add_modifier(bold | turned | dim);
        };
        let none = Modifier::BOLD | Modifier::REVERSED | Modifier::UNDERLINED;
        let style = Style::new().fg(inks.colour(tint)).remove_modifier(none).add_modifier(bold);
        ground.map_or(style, |ground| style.bg(inks.colour(ground)))
    }

    /// A ground without letters.
    pub(super) fn fill(
        &mut self,
        (x, y): (usize, usize),
        (wide, high): (usize, usize),
        ground: Tint,
    ) {
        let blank = " ".repeat(wide);
        (y..y + high).for_each(|row| {
            self.on(x, row, &blank, (Tint::Text, ground));
        });
    }

    /// A frame; a broken one has gaps.
    pub(super) fn frame(
        &mut self,
        (x, y): (usize, usize),
        (wide, high): (usize, usize),
        tint: Tint,
        broken: bool,
    ) {
        let (line, side) = if broken { ("╌", "╎") } else { ("─", "│") };
        let middle = line.repeat(wide.saturating_sub(2));
        for row in y + 1..(y + high).saturating_sub(1) {
            self.put(x, row, side, tint);
            self.put(x + wide - 1, row, side, tint);
        }
        self.put(x, y, &format!("╭{middle}╮"), tint);
        self.put(x, y + high - 1, &format!("╰{middle}╯"), tint);
    }

    /// A way that is closed, with its reason.
    pub(super) fn barrier(&mut self, (x, y): (usize, usize), wide: usize, sign: &str, word: &str) {
        let long = format!(" {sign} {word} ");
        let text = if width(&long) <= wide { long } else { format!(" {sign} ") };
        let left = wide.saturating_sub(width(&text)) / 2;
        let right = wide.saturating_sub(width(&text) + left);
        let line = format!("{}{text}{}", " ".repeat(left), " ".repeat(right));
        self.on(x, y, &line, (Tint::OnHeld, Tint::Held));
        if self.inks.is_none() {
            self.on(x, y, &"═".repeat(left), (Tint::OnHeld, Tint::Held));
            self.on(x + wide - right, y, &"═".repeat(right), (Tint::OnHeld, Tint::Held));
        }
    }

    /// These cells stand for something; they are turned round where the reader stands on it.
    pub(super) fn stands_for(
        &mut self,
        (x, y): (usize, usize),
        (wide, high): (usize, usize),
        target: &Target,
    ) {
        let number = |value: usize| u16::try_from(value).unwrap_or(u16::MAX);
        let area = Rect {
            x: self.area.x.saturating_add(number(x)),
            y: self.area.y.saturating_add(number(y)),
            width: number(wide),
            height: number(high),
        };
        let area = area.intersection(self.area);
        let stop = Stop::On(target.clone());
        if self.chosen == Some(&stop) {
            let first = Rect { height: area.height.min(1), ..area };
            self.buffer.set_style(first, Modifier::REVERSED);
        }
        self.hits.push(Hit { area, what: What::Stop(Focus::Main, stop) });
    }
}

/// The signs of the picture in letters of ASCII; other letters are rewritten with the rest of the
/// screen.
fn plain(letter: char) -> char {
    match letter {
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
        letter => letter,
    }
}
