//! Exports a screen as plain text, text with ANSI colours, or SVG with a text equivalent.

use std::fmt::Write as _;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

use super::cells::draw;
use super::plain_text_renderer;
use super::screen_model::Screen;
use super::theme::{Theme, rgb};
use crate::texts::escaping::escape_xml;

/// A screen drawn into cells of its own.
#[must_use]
pub fn cells(screen: &Screen, theme: &Theme) -> Buffer {
    let (width, height) = screen.size;
    let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
    draw(screen, theme, &mut buffer);
    buffer
}

fn rows(buffer: &Buffer) -> impl Iterator<Item = &[Cell]> {
    buffer.content.chunks(usize::from(buffer.area.width.max(1)))
}

/// The letters, without blanks at the ends of lines.
#[must_use]
pub fn text(buffer: &Buffer) -> String {
    let mut out = String::new();
    for row in rows(buffer) {
        let line: String = row.iter().map(Cell::symbol).collect();
        out.push_str(line.trim_end());
        out.push('\n');
    }
    out
}

/// The letters with escape sequences for colours and weight.
#[must_use]
pub fn ansi(buffer: &Buffer) -> String {
    let mut out = String::new();
    for row in rows(buffer) {
        let mut last = String::new();
        for cell in row {
            let style = sequence(cell);
            if style != last {
                let _ = write!(out, "\u{1b}[0m{style}");
                last = style;
            }
            out.push_str(cell.symbol());
        }
        out.push_str("\u{1b}[0m\n");
    }
    out
}

fn sequence(cell: &Cell) -> String {
    let mut codes: Vec<String> = Vec::new();
    for (modifier, code) in
        [(Modifier::BOLD, "1"), (Modifier::UNDERLINED, "4"), (Modifier::REVERSED, "7")]
    {
        if cell.modifier.contains(modifier) {
            codes.push(code.to_owned());
        }
    }
    for (code, colour) in [("38", cell.fg), ("48", cell.bg)] {
        if let Color::Indexed(index) = colour {
            codes.push(format!("{code};5;{index}"));
        } else if let Color::Rgb(red, green, blue) = colour {
            codes.push(format!("{code};2;{red};{green};{blue}"));
        }
    }
    if codes.is_empty() { String::new() } else { format!("\u{1b}[{}m", codes.join(";")) }
}

/// Width and height of a cell in the picture.
const CELL: (usize, usize) = (9, 19);

/// A picture; its description says the same in sentences.
#[must_use]
pub fn svg(screen: &Screen, theme: &Theme) -> String {
    let said = plain_text_renderer::sentences(screen);
    let title = escape_xml(said.first().map(String::as_str).unwrap_or_default());
    let about = escape_xml(&said.join(" "));
    let head = format!("<title>{title}</title>\n<desc>{about}</desc>");
    let buffer = cells(screen, theme);
    // A page that shows the file as an image knows its size from here.
    let (width, height) = size(&buffer);
    let opening =
        format!("xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\"");
    picture(&buffer, &opening, &head)
}

/// The former form of [`svg`] for use inside a page, titled by the element `id`.
#[doc(hidden)]
#[must_use]
pub fn svg_inline(screen: &Screen, theme: &Theme, id: &str, title: &str) -> String {
    let (id, title) = (escape_xml(id), escape_xml(title));
    let head = format!("<title id=\"{id}\">{title}</title>");
    picture(&cells(screen, theme), &format!("aria-labelledby=\"{id}\""), &head)
}

/// How wide and high the picture of some cells is.
fn size(buffer: &Buffer) -> (usize, usize) {
    (usize::from(buffer.area.width) * CELL.0, usize::from(buffer.area.height) * CELL.1)
}

/// The cells with what stands in the opening tag and behind it.
fn picture(buffer: &Buffer, attributes: &str, head: &str) -> String {
    let (width, height) = size(buffer);
    let mut out = String::new();
    let ground = hex(ground_of(buffer));
    let _ = writeln!(
        out,
        "<svg {attributes} viewBox=\"0 0 {width} {height}\" role=\"img\" \
         font-family=\"ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace\" \
         font-size=\"15\">\n{head}\n\
         <rect width=\"{width}\" height=\"{height}\" fill=\"{ground}\"/>"
    );
    for (line, row) in rows(buffer).enumerate() {
        let mut column = 0;
        while column < row.len() {
            let same = |other: &Cell| {
                other.fg == row[column].fg
                    && other.bg == row[column].bg
                    && other.modifier == row[column].modifier
            };
            let end = (column..row.len()).find(|place| !same(&row[*place])).unwrap_or(row.len());
            run(&mut out, &row[column..end], (column, line), buffer);
            column = end;
        }
    }
    out.push_str("</svg>\n");
    out
}

/// What the picture shows where a cell names no colour: dark letters on light paper.
const PAPER: (u8, u8, u8) = (255, 255, 255);
const LETTERS: (u8, u8, u8) = (0, 0, 0);

/// Red, green and blue of a colour; none where the terminal would choose.
fn told(colour: Color) -> Option<(u8, u8, u8)> {
    if let Color::Rgb(red, green, blue) = colour {
        return Some((red, green, blue));
    }
    if let Color::Indexed(index) = colour { Some(rgb(index)) } else { None }
}

/// The ground of the picture is that of its last cell: the key bar has no ground of its own.
fn ground_of(buffer: &Buffer) -> (u8, u8, u8) {
    buffer.content.last().and_then(|cell| told(cell.bg)).unwrap_or(PAPER)
}

/// Some cells of one look.
fn run(out: &mut String, cells: &[Cell], (column, line): (usize, usize), buffer: &Buffer) {
    let Some(first) = cells.first() else { return };
    let ground = ground_of(buffer);
    let (mut fg, mut bg) = (told(first.fg).unwrap_or(LETTERS), told(first.bg).unwrap_or(ground));
    if first.modifier.contains(Modifier::REVERSED) {
        std::mem::swap(&mut fg, &mut bg);
    }
    let (x, y) = (column * CELL.0, line * CELL.1);
    let width = cells.len() * CELL.0;
    if bg != ground {
        let _ = writeln!(
            out,
            "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{}\" fill=\"{}\"/>",
            CELL.1,
            hex(bg)
        );
    }
    blocks(out, cells, (x, y), fg);
    // Blocks are drawn to the edge of their cells, as terminals draw them; fonts leave gaps.
    let letter = |cell: &Cell| if is_block(cell.symbol()) { " " } else { cell.symbol() }.to_owned();
    let letters: String = cells.iter().map(letter).collect();
    if letters.trim().is_empty() {
        return;
    }
    let weight = if first.modifier.contains(Modifier::BOLD) { " font-weight=\"bold\"" } else { "" };
    let _ = writeln!(
        out,
        "<text x=\"{x}\" y=\"{}\" textLength=\"{width}\" lengthAdjust=\"spacingAndGlyphs\" \
         xml:space=\"preserve\" fill=\"{}\"{weight}>{}</text>",
        y + 14,
        hex(fg),
        escape_xml(&letters)
    );
}

/// Whether a sign fills a part of its cell: half blocks, eighths, braille.
fn is_block(sign: &str) -> bool {
    let fills =
        |sign| matches!(sign, '▚' | '▞' | '\u{2580}'..='\u{2588}' | '\u{2801}'..='\u{28ff}');
    sign.chars().all(fills)
}

/// The dots of braille: bit, column, row.
const DOTS: [(u32, usize, usize); 8] =
    [(1, 0, 0), (2, 0, 1), (4, 0, 2), (64, 0, 3), (8, 1, 0), (16, 1, 1), (32, 1, 2), (128, 1, 3)];

/// Blocks and dots as areas.
fn blocks(out: &mut String, cells: &[Cell], (x, y): (usize, usize), colour: (u8, u8, u8)) {
    let mut path = String::new();
    let (wide, high) = CELL;
    for (place, cell) in cells.iter().enumerate().filter(|(_, cell)| is_block(cell.symbol())) {
        let Some(sign) = cell.symbol().chars().next() else { continue };
        let (left, code) = (x + place * wide, u32::from(sign));
        if matches!(sign, '▚' | '▞') {
            let (near, far) = (left, left + wide / 2);
            let (top, low) = if sign == '▚' { (near, far) } else { (far, near) };
            let (half, tall) = (wide.div_ceil(2), high.div_ceil(2));
            let _ = write!(path, "M{top} {y}h{half}v{tall}h-{half}z");
            let _ = write!(path, "M{low} {}h{half}v{tall}h-{half}z", y + high / 2);
        } else if code == 0x2580 {
            let _ = write!(path, "M{left} {y}h{wide}v{}h-{wide}z", high / 2);
        } else if (0x2581..=0x2588).contains(&code) {
            let part = usize::try_from(code - 0x2580).unwrap_or(8);
            let full = (high * part).div_ceil(8);
            let _ = write!(path, "M{left} {}h{wide}v{full}h-{wide}z", y + high - full);
        } else {
            for (_, column, row) in DOTS.iter().filter(|(bit, ..)| (code - 0x2800) & bit > 0) {
                let (dot_x, dot_y) = (left + 1 + column * 4, y + 1 + row * 5);
                let _ = write!(path, "M{dot_x} {dot_y}h3v3h-3z");
            }
        }
    }
    if !path.is_empty() {
        let _ = writeln!(out, "<path d=\"{path}\" fill=\"{}\"/>", hex(colour));
    }
}

fn hex((red, green, blue): (u8, u8, u8)) -> String {
    format!("#{red:02x}{green:02x}{blue:02x}")
}
