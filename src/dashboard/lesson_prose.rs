//! Converts a chapter's blocks to the paragraphs of a page: prose, lists, tables and code.

use unicode_width::UnicodeWidthStr as _;

use crate::course::chapter::ProseBlock;
use crate::course::lesson_steps::FILE_NAME_LEVEL;

use super::lesson_card::Paragraph;
use super::page_model::{Role, Text};

/// A wider table is shown row by row, whatever the screen.
const TABLE_COLUMNS: usize = 88;

/// The paragraphs of some blocks on a screen of so many columns.
pub(super) fn prose(blocks: &[ProseBlock], columns: u16) -> Vec<Paragraph> {
    let is_row = |block: &ProseBlock| matches!(block, ProseBlock::Row(_));
    let mut all: Vec<Paragraph> = Vec::new();
    let mut before: Option<&ProseBlock> = None;
    for group in blocks.chunk_by(|one, next| is_row(one) && is_row(next)) {
        let led = |lead: &str, text: &str| Paragraph {
            lead: Text::new(Role::Key, lead),
            ..Paragraph::of(Text::plain(text))
        };
        match group.first() {
            Some(ProseBlock::Heading(_, text)) => {
                let heading = Paragraph::of(Text::new(Role::Title, text.as_str()));
                all.push(Paragraph { introduces: true, ..heading });
            }
            Some(ProseBlock::Text(text)) => {
                all.push(Paragraph { introduces: text.ends_with(':'), ..led("", text) });
            }
            Some(ProseBlock::Item(text)) => {
                let is_joined = matches!(before, Some(ProseBlock::Item(_)));
                all.push(Paragraph { is_joined, ..led("- ", text) });
            }
            Some(ProseBlock::Quote(text)) => all.push(led("  ", text)),
            Some(ProseBlock::Code(lines)) => {
                let is_named = matches!(before, Some(ProseBlock::Heading(FILE_NAME_LEVEL, _)));
                let lines = lines.iter().enumerate();
                all.extend(lines.map(|(place, line)| code(line, place > 0 || is_named)));
            }
            Some(ProseBlock::Row(_)) => all.extend(table(group, usize::from(columns))),
            Some(ProseBlock::Exercise(_) | ProseBlock::Quiz(_)) | None => {}
        }
        before = group.last();
    }
    all
}

/// A line of code; its comment is the annotation, and stands out.
fn code(line: &str, is_joined: bool) -> Paragraph {
    let comment = if line.starts_with('#') { Some(0) } else { line.find(" #") };
    let (own, comment) = line.split_at(comment.unwrap_or(line.len()));
    let text = Text::new(Role::Strong, own).and(Role::Key, comment);
    let lead = Text::new(Role::Faint, "│ ");
    Paragraph { lead, text, is_joined, is_code: true, ..Paragraph::default() }
}

/// Columns where they fit; else each row as its first cell and the others under their heads.
fn table(blocks: &[ProseBlock], columns: usize) -> Vec<Paragraph> {
    let cells = |block: &ProseBlock| {
        let ProseBlock::Row(cells) = block else { return Vec::new() };
        cells.iter().map(|cell| cell.replace('`', "")).collect()
    };
    let rows: Vec<Vec<String>> = blocks.iter().map(cells).collect();
    let Some((heads, body)) = rows.split_first() else { return Vec::new() };
    let widest =
        |place| rows.iter().filter_map(|row| row.get(place)).map(|it: &String| it.width()).max();
    let widths: Vec<usize> = (0..heads.len()).map(|place| widest(place).unwrap_or(0) + 2).collect();
    if widths.iter().sum::<usize>() <= columns.min(TABLE_COLUMNS) {
        let row = |(place, row): (usize, &Vec<String>)| {
            let padded = row.iter().zip(&widths).map(|(cell, room)| format!("{cell:<room$}"));
            let role = if place == 0 { Role::Title } else { Role::Plain };
            let text = Text::new(role, padded.collect::<String>().trim_end());
            Paragraph { text, is_joined: place > 0, is_code: true, ..Paragraph::default() }
        };
        return rows.iter().enumerate().map(row).collect();
    }
    let cell = |(place, (cell, head)): (usize, (&String, &String))| match place {
        0 => Paragraph::of(Text::new(Role::Strong, cell.as_str())),
        _ => {
            let text = Text::new(Role::Faint, format!("{head}: ")).and(Role::Plain, cell.as_str());
            Paragraph { lead: Text::plain("  "), ..Paragraph::of(text) }.joined()
        }
    };
    body.iter().flat_map(|row| row.iter().zip(heads.iter()).enumerate().map(cell)).collect()
}
