//! Converts a chapter's blocks to the paragraphs of a page: prose, lists, tables and code.

use unicode_width::UnicodeWidthStr as _;

use crate::course::chapter::ProseBlock;
use crate::course::lesson_steps::FILE_NAME_LEVEL;

use super::lesson_card::Paragraph;
use super::page_model::{Role, Text};

/// The maximum width of a table. Wider tables are shown as lists.
const MAX_TABLE_WIDTH: usize = 88;

pub(super) fn blocks_to_paragraphs(blocks: &[ProseBlock], columns: u16) -> Vec<Paragraph> {
    let is_row = |block: &ProseBlock| matches!(block, ProseBlock::Row(_));
    let mut paragraphs: Vec<Paragraph> = Vec::new();
    let mut before: Option<&ProseBlock> = None;
    for group in blocks.chunk_by(|block, next| is_row(block) && is_row(next)) {
        let with_prefix = |lead: &str, text: &str| Paragraph {
            lead: Text::new(Role::Key, lead),
            ..Paragraph::new(Text::plain(text))
        };
        match group.first() {
            Some(ProseBlock::Heading(_, text)) => {
                let heading = Paragraph::new(Text::new(Role::Title, text.as_str()));
                paragraphs.push(Paragraph { keep_with_next: true, ..heading });
            }
            Some(ProseBlock::Text(text)) => {
                paragraphs.push(Paragraph {
                    keep_with_next: text.ends_with(':'),
                    ..with_prefix("", text)
                });
            }
            Some(ProseBlock::Item(text)) => {
                let is_joined = matches!(before, Some(ProseBlock::Item(_)));
                paragraphs.push(Paragraph { is_joined, ..with_prefix("- ", text) });
            }
            Some(ProseBlock::Quote(text)) => paragraphs.push(with_prefix("  ", text)),
            Some(ProseBlock::Code(lines)) => {
                let is_named = matches!(before, Some(ProseBlock::Heading(FILE_NAME_LEVEL, _)));
                let lines = lines.iter().enumerate();
                paragraphs
                    .extend(lines.map(|(index, line)| code_paragraph(line, index > 0 || is_named)));
            }
            Some(ProseBlock::Row(_)) => {
                paragraphs.extend(table_paragraphs(group, usize::from(columns)))
            }
            Some(ProseBlock::Exercise(_) | ProseBlock::Quiz(_)) | None => {}
        }
        before = group.last();
    }
    paragraphs
}

/// Highlights the line's comment, which serves as its annotation.
fn code_paragraph(line: &str, is_joined: bool) -> Paragraph {
    let comment = if line.starts_with('#') { Some(0) } else { line.find(" #") };
    let (source, comment) = line.split_at(comment.unwrap_or(line.len()));
    let text = Text::new(Role::Strong, source).and(Role::Key, comment);
    let lead = Text::new(Role::Faint, "│ ");
    Paragraph { lead, text, is_joined, is_code: true, ..Paragraph::default() }
}

/// Uses columns if they fit. Otherwise each row becomes a title followed by `header: value` lines.
fn table_paragraphs(blocks: &[ProseBlock], columns: usize) -> Vec<Paragraph> {
    let cells = |block: &ProseBlock| {
        let ProseBlock::Row(cells) = block else { return Vec::new() };
        cells.iter().map(|cell| cell.replace('`', "")).collect()
    };
    let rows: Vec<Vec<String>> = blocks.iter().map(cells).collect();
    let Some((heads, body)) = rows.split_first() else { return Vec::new() };
    let widest = |index| {
        rows.iter().filter_map(|row| row.get(index)).map(|cell: &String| cell.width()).max()
    };
    let widths: Vec<usize> = (0..heads.len()).map(|index| widest(index).unwrap_or(0) + 2).collect();
    if widths.iter().sum::<usize>() <= columns.min(MAX_TABLE_WIDTH) {
        let row = |(index, row): (usize, &Vec<String>)| {
            let padded =
                row.iter().zip(&widths).map(|(cell, cell_width)| format!("{cell:<cell_width$}"));
            let role = if index == 0 { Role::Title } else { Role::Plain };
            let text = Text::new(role, padded.collect::<String>().trim_end());
            Paragraph { text, is_joined: index > 0, is_code: true, ..Paragraph::default() }
        };
        return rows.iter().enumerate().map(row).collect();
    }
    let cell = |(index, (cell, head)): (usize, (&String, &String))| match index {
        0 => Paragraph::new(Text::new(Role::Strong, cell.as_str())),
        _ => {
            let text = Text::new(Role::Faint, format!("{head}: ")).and(Role::Plain, cell.as_str());
            Paragraph { lead: Text::plain("  "), ..Paragraph::new(text) }.joined_to_previous()
        }
    };
    body.iter().flat_map(|row| row.iter().zip(heads.iter()).enumerate().map(cell)).collect()
}
