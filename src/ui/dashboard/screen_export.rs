//! Exports a screen as plain text, text with ANSI colours, or SVG with a text equivalent.

use std::fmt::Write as _;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

use super::cells::draw;
use super::plain_text_renderer;
use super::screen_model::Screen;
use super::theme::{Theme, palette_index_to_rgb};
use crate::kernel::OrderedMap;
use crate::ui_texts::escaping::escape_xml;

/// Renders a screen into a new buffer.
pub fn cells(screen: &Screen, theme: &Theme) -> Buffer {
    let (width, height) = screen.size;
    let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
    draw(screen, theme, &mut buffer);
    buffer
}

fn buffer_rows(buffer: &Buffer) -> impl Iterator<Item = &[Cell]> {
    buffer.content.chunks(usize::from(buffer.area.width.max(1)))
}

/// Exports plain text without trailing whitespace.
pub fn text(buffer: &Buffer) -> String {
    let mut out = String::new();
    for row in buffer_rows(buffer) {
        let line: String = row.iter().map(Cell::symbol).collect();
        out.push_str(line.trim_end());
        out.push('\n');
    }
    out
}

/// Exports text with ANSI escape sequences for colours and attributes.
pub fn export_ansi_text(buffer: &Buffer) -> String {
    let mut out = String::new();
    for row in buffer_rows(buffer) {
        let mut last = String::new();
        for cell in row {
            let style = ansi_style_sequence(cell);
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

fn ansi_style_sequence(cell: &Cell) -> String {
    let mut codes: Vec<String> = Vec::new();
    for (modifier, code) in [
        (Modifier::BOLD, "1"),
        (Modifier::UNDERLINED, "4"),
        (Modifier::REVERSED, "7"),
        (Modifier::CROSSED_OUT, "9"),
    ] {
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

/// The width and height of a cell in pixels.
const CELL_SIZE: (usize, usize) = (9, 19);

/// Exports an SVG image with a text description.
pub fn export_svg(screen: &Screen, theme: &Theme) -> String {
    let sentences = plain_text_renderer::sentences(screen);
    let title = escape_xml(sentences.first().map(String::as_str).unwrap_or_default());
    let description = escape_xml(&sentences.join(" "));
    let head = format!("<title>{title}</title>\n<desc>{description}</desc>");
    let buffer = cells(screen, theme);
    // A page that embeds the file as an image reads its size from these attributes.
    let (width, height) = pixel_size(&buffer);
    let opening =
        format!("xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\"");
    render_svg(&buffer, &opening, &head)
}

/// Exports screens as a looping SVG animation. Each screen is paired with its duration in milliseconds. If
/// the viewer has disabled animations, only the last screen is shown.
pub fn export_animation(screens: &[(Screen, usize)], theme: &Theme) -> String {
    let Some((last, _)) = screens.last() else { return String::new() };
    let is_shape =
        |line: &&str| ["<rect x=", "<path ", "<text "].iter().any(|tag| line.starts_with(tag));
    // Most shapes appear in several screens, so write each shape once and record which screens show it.
    let mut screens_by_shape = OrderedMap::<String, Vec<usize>>::new();
    for (index, (screen, _)) in screens.iter().enumerate() {
        for shape in export_svg(screen, theme).lines().filter(is_shape) {
            screens_by_shape.entry(shape.to_owned()).or_default().push(index);
        }
    }
    let mut layers = OrderedMap::<(bool, &[usize]), String>::new();
    for (shape, shown) in &screens_by_shape {
        // Sort background rectangles first, so that they are drawn behind the other shapes.
        layers.entry((!shape.starts_with("<rect"), shown)).or_default().extend([shape, "\n"]);
    }
    let start = |index: usize| screens[..index].iter().map(|(_, millis)| millis).sum::<usize>();
    let total = start(screens.len()).max(1);
    let (mut style, mut body) = (String::new(), String::new());
    for (number, ((_, shown), shapes)) in layers.iter().enumerate() {
        let opacity = |index: usize| u8::from(shown.contains(&index));
        let _ = write!(
            style,
            "#k{number}{{animation:k{number} {total}ms step-end infinite}}@keyframes k{number}{{"
        );
        for index in
            (0..screens.len()).filter(|index| *index == 0 || opacity(*index) != opacity(index - 1))
        {
            let _ = write!(style, "{}%{{opacity:{}}}", start(index) * 100 / total, opacity(index));
        }
        style.push_str("}\n");
        let _ = write!(
            body,
            "<g id=\"k{number}\" opacity=\"{}\">\n{shapes}</g>\n",
            opacity(screens.len() - 1)
        );
    }
    let still = export_svg(last, theme);
    let head: Vec<&str> =
        still.lines().take_while(|line| !is_shape(line) && *line != "</svg>").collect();
    format!(
        "{}\n<style>@media (prefers-reduced-motion:no-preference){{\n{style}}}</style>\n{body}</svg>\n",
        head.join("\n")
    )
}

fn pixel_size(buffer: &Buffer) -> (usize, usize) {
    (usize::from(buffer.area.width) * CELL_SIZE.0, usize::from(buffer.area.height) * CELL_SIZE.1)
}

/// `attributes` go into the opening tag, and `head` follows it.
fn render_svg(buffer: &Buffer, attributes: &str, head: &str) -> String {
    let (width, height) = pixel_size(buffer);
    let mut out = String::new();
    let background = format_hex_color(background_color(buffer));
    let _ = writeln!(
        out,
        "<svg {attributes} viewBox=\"0 0 {width} {height}\" role=\"img\" \
         font-family=\"ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace\" \
         font-size=\"15\">\n{head}\n\
         <rect width=\"{width}\" height=\"{height}\" fill=\"{background}\"/>"
    );
    for (line, row) in buffer_rows(buffer).enumerate() {
        let mut column = 0;
        while column < row.len() {
            let same = |other: &Cell| {
                other.fg == row[column].fg
                    && other.bg == row[column].bg
                    && other.modifier == row[column].modifier
            };
            let end = (column..row.len()).find(|index| !same(&row[*index])).unwrap_or(row.len());
            write_styled_run(&mut out, &row[column..end], (column, line), buffer);
            column = end;
        }
    }
    out.push_str("</svg>\n");
    out
}

/// Cells without a colour are black on white.
const DEFAULT_BACKGROUND: (u8, u8, u8) = (255, 255, 255);
const DEFAULT_FOREGROUND: (u8, u8, u8) = (0, 0, 0);

/// Returns `None` for a colour that the terminal defines.
fn to_rgb(colour: Color) -> Option<(u8, u8, u8)> {
    if let Color::Rgb(red, green, blue) = colour {
        return Some((red, green, blue));
    }
    if let Color::Indexed(index) = colour { Some(palette_index_to_rgb(index)) } else { None }
}

/// Returns the background colour of the last cell, which is in the key bar and so has the default background.
fn background_color(buffer: &Buffer) -> (u8, u8, u8) {
    buffer.content.last().and_then(|cell| to_rgb(cell.bg)).unwrap_or(DEFAULT_BACKGROUND)
}

/// Writes consecutive cells that have the same style.
fn write_styled_run(
    out: &mut String,
    cells: &[Cell],
    (column, line): (usize, usize),
    buffer: &Buffer,
) {
    let Some(first) = cells.first() else { return };
    let background = background_color(buffer);
    let (mut fg, mut bg) =
        (to_rgb(first.fg).unwrap_or(DEFAULT_FOREGROUND), to_rgb(first.bg).unwrap_or(background));
    if first.modifier.contains(Modifier::REVERSED) {
        std::mem::swap(&mut fg, &mut bg);
    }
    let (x, y) = (column * CELL_SIZE.0, line * CELL_SIZE.1);
    let width = cells.len() * CELL_SIZE.0;
    if bg != background {
        let _ = writeln!(
            out,
            "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{}\" fill=\"{}\"/>",
            CELL_SIZE.1,
            format_hex_color(bg)
        );
    }
    write_block_shapes(out, cells, (x, y), fg);
    // Block characters are drawn as shapes that fill their cells, because fonts leave gaps.
    let symbol = |cell: &Cell| {
        if is_block_or_braille(cell.symbol()) { " " } else { cell.symbol() }.to_owned()
    };
    let text: String = cells.iter().map(symbol).collect();
    if text.trim().is_empty() {
        return;
    }
    let weight = if first.modifier.contains(Modifier::BOLD) { " font-weight=\"bold\"" } else { "" };
    let is_struck = first.modifier.contains(Modifier::CROSSED_OUT);
    let strike = if is_struck { " text-decoration=\"line-through\"" } else { "" };
    let _ = writeln!(
        out,
        "<text x=\"{x}\" y=\"{}\" textLength=\"{width}\" lengthAdjust=\"spacingAndGlyphs\" \
         xml:space=\"preserve\" fill=\"{}\"{weight}{strike}>{}</text>",
        y + 14,
        format_hex_color(fg),
        escape_xml(&text)
    );
}

/// Whether the symbol is a block element or a braille pattern.
fn is_block_or_braille(sign: &str) -> bool {
    let fills =
        |sign| matches!(sign, '▚' | '▞' | '\u{2580}'..='\u{2588}' | '\u{2801}'..='\u{28ff}');
    sign.chars().all(fills)
}

/// The bit, column and row of each dot.
const BRAILLE_DOTS: [(u32, usize, usize); 8] =
    [(1, 0, 0), (2, 0, 1), (4, 0, 2), (64, 0, 3), (8, 1, 0), (16, 1, 1), (32, 1, 2), (128, 1, 3)];

/// Writes block and braille characters as an SVG path.
fn write_block_shapes(
    out: &mut String,
    cells: &[Cell],
    (x, y): (usize, usize),
    colour: (u8, u8, u8),
) {
    let mut path = String::new();
    let (width, height) = CELL_SIZE;
    for (index, cell) in
        cells.iter().enumerate().filter(|(_, cell)| is_block_or_braille(cell.symbol()))
    {
        let Some(sign) = cell.symbol().chars().next() else { continue };
        let (left, code) = (x + index * width, u32::from(sign));
        if matches!(sign, '▚' | '▞') {
            let (near, far) = (left, left + width / 2);
            let (top, low) = if sign == '▚' { (near, far) } else { (far, near) };
            let (half, tall) = (width.div_ceil(2), height.div_ceil(2));
            let _ = write!(path, "M{top} {y}h{half}v{tall}h-{half}z");
            let _ = write!(path, "M{low} {}h{half}v{tall}h-{half}z", y + height / 2);
        } else if code == 0x2580 {
            let _ = write!(path, "M{left} {y}h{width}v{}h-{width}z", height / 2);
        } else if (0x2581..=0x2588).contains(&code) {
            let part = usize::try_from(code - 0x2580).unwrap_or(8);
            let full = (height * part).div_ceil(8);
            let _ = write!(path, "M{left} {}h{width}v{full}h-{width}z", y + height - full);
        } else {
            for (_, column, row) in
                BRAILLE_DOTS.iter().filter(|(bit, ..)| (code - 0x2800) & bit > 0)
            {
                let (dot_x, dot_y) = (left + 1 + column * 4, y + 1 + row * 5);
                let _ = write!(path, "M{dot_x} {dot_y}h3v3h-3z");
            }
        }
    }
    if !path.is_empty() {
        let _ = writeln!(out, "<path d=\"{path}\" fill=\"{}\"/>", format_hex_color(colour));
    }
}

fn format_hex_color((red, green, blue): (u8, u8, u8)) -> String {
    format!("#{red:02x}{green:02x}{blue:02x}")
}
