//! Converts a chapter's blocks to the paragraphs of a page: prose, lists, tables and code.

use unicode_width::UnicodeWidthStr as _;

use crate::course::chapter::TextBlock;
use crate::course::lesson_steps::FILE_NAME_LEVEL;

use super::lesson_card::Paragraph;
use super::page_model::{Role, Text};

/// The maximum width of a table. In a wider table, the cell text is wrapped.
const MAX_TABLE_WIDTH: usize = 88;
/// The prefixes that identify a code listing as shell commands.
const COMMANDS: [&str; 7] =
    ["prova ", "kubectl ", "helm ", "kind ", "minikube ", "cargo ", "curl "];

pub(super) fn blocks_to_paragraphs(blocks: &[TextBlock], columns: u16) -> Vec<Paragraph> {
    let is_row = |block: &TextBlock| matches!(block, TextBlock::Row(_));
    let mut paragraphs: Vec<Paragraph> = Vec::new();
    let mut before: Option<&TextBlock> = None;
    for group in blocks.chunk_by(|block, next| is_row(block) && is_row(next)) {
        let with_prefix = |lead: &str, text: &str| Paragraph {
            lead: Text::new(Role::Key, lead),
            ..Paragraph::new(Text::plain(text))
        };
        match group.first() {
            Some(TextBlock::Heading(_, text)) => {
                let heading = Paragraph::new(Text::new(Role::Title, text.as_str()));
                paragraphs.push(Paragraph { keep_with_next: true, ..heading });
            }
            Some(TextBlock::Text(text)) => {
                paragraphs.push(Paragraph {
                    keep_with_next: text.ends_with(':'),
                    ..with_prefix("", text)
                });
            }
            Some(TextBlock::Item(text)) => {
                let is_joined = matches!(before, Some(TextBlock::Item(_)));
                paragraphs.push(Paragraph { is_joined, ..with_prefix("- ", text) });
            }
            Some(TextBlock::Quote(text)) => paragraphs.push(with_prefix("  ", text)),
            Some(TextBlock::Code(lines)) => {
                let is_named = matches!(before, Some(TextBlock::Heading(FILE_NAME_LEVEL, _)));
                let is_shell = !is_named
                    && lines
                        .first()
                        .is_some_and(|line| COMMANDS.iter().any(|name| line.starts_with(name)));
                let width = if is_shell {
                    usize::from(columns).saturating_sub(4).min(MAX_TABLE_WIDTH)
                } else {
                    usize::MAX
                };
                let lines = lines.iter().flat_map(|line| continue_command(line, width)).enumerate();
                paragraphs.extend(
                    lines.map(|(index, line)| code_paragraph(&line, index > 0 || is_named)),
                );
            }
            Some(TextBlock::Row(_)) => {
                paragraphs.extend(table_paragraphs(group, usize::from(columns)))
            }
            Some(TextBlock::Exercise(_) | TextBlock::Quiz(_)) | None => {}
        }
        before = group.last();
    }
    paragraphs
}

/// Highlights the text between backticks. A line of code or an unmatched backtick is left unchanged.
pub(super) fn highlight_inline_code(text: &Text) -> Text {
    let mut styled = Text::default();
    for span in &text.0 {
        if span.role == Role::Key || span.text.matches('`').count() % 2 == 1 {
            styled.0.push(span.clone());
            continue;
        }
        for (index, part) in span.text.split('`').enumerate() {
            styled = styled.and(if index % 2 == 1 { Role::Key } else { span.role }, part);
        }
    }
    styled
}

/// Breaks a long command with backslashes, outside quotes and comments, so that it can be copied.
fn continue_command(line: &str, width: usize) -> Vec<String> {
    let is_break = |at: &usize| {
        let head = &line[..*at];
        (4..=width.saturating_sub(2)).contains(&head.width())
            && !head.trim().is_empty()
            && !head.contains(" #")
            && ['"', '\''].iter().all(|quote| head.matches(*quote).count().is_multiple_of(2))
    };
    let breaks = line.rmatch_indices(" -").chain(line.rmatch_indices(" ")).map(|(at, _)| at);
    let Some(at) = breaks.filter(|_| line.width() > width).find(is_break) else {
        return vec![line.to_owned()];
    };
    [vec![format!("{} \\", &line[..at])], continue_command(&format!(" {}", &line[at..]), width)]
        .concat()
}

/// Narrows the widest columns until the table fits. Returns `None` if that would break a word.
fn column_widths(rows: &[Vec<String>], total: usize) -> Option<Vec<usize>> {
    let measure = |index: usize| {
        let cells = || rows.iter().filter_map(move |row| row.get(index));
        let word = cells().flat_map(|cell| cell.split_whitespace()).map(|word| word.width()).max();
        (cells().map(|cell| cell.width()).max().unwrap_or(0), word.unwrap_or(0))
    };
    let mut columns: Vec<(usize, usize)> = (0..rows.first()?.len()).map(measure).collect();
    while columns.iter().map(|(width, _)| width + 2).sum::<usize>() > total {
        columns.iter_mut().filter(|(width, word)| width > word).max()?.0 -= 1;
    }
    Some(columns.into_iter().map(|(width, _)| width).collect())
}

fn column_paragraphs(rows: &[Vec<String>], widths: &[usize]) -> Vec<Paragraph> {
    let wraps = rows
        .iter()
        .flat_map(|row| row.iter().zip(widths))
        .any(|(cell, width)| cell.width() > *width);
    let mut paragraphs = Vec::new();
    for (index, row) in rows.iter().enumerate() {
        let cells: Vec<_> = row
            .iter()
            .zip(widths)
            .map(|(cell, width)| crate::ui_texts::wrap_words(cell, *width))
            .collect();
        for line in 0..cells.iter().map(Vec::len).max().unwrap_or(0) {
            let parts = cells.iter().map(|cell| cell.get(line).map_or("", String::as_str));
            let text: String =
                parts.zip(widths).map(|(part, width)| format!("{part:<width$}  ")).collect();
            paragraphs.push(Paragraph {
                text: Text::new(
                    if index == 0 { Role::Title } else { Role::Plain },
                    text.trim_end(),
                ),
                // If cells wrap, rows are separated by a blank line.
                is_joined: line > 0 || index == 1 || index > 1 && !wraps,
                keep_with_next: index + 1 < rows.len(),
                is_code: true,
                spoken: wraps.then(|| if line == 0 { row.join("; ") } else { String::new() }),
                ..Paragraph::default()
            });
        }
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
fn table_paragraphs(blocks: &[TextBlock], columns: usize) -> Vec<Paragraph> {
    let cells = |block: &TextBlock| {
        let TextBlock::Row(cells) = block else { return Vec::new() };
        cells.iter().map(|cell| cell.replace('`', "")).collect()
    };
    let rows: Vec<Vec<String>> = blocks.iter().map(cells).collect();
    let Some((heads, body)) = rows.split_first() else { return Vec::new() };
    if let Some(widths) = column_widths(&rows, columns.min(MAX_TABLE_WIDTH)) {
        return column_paragraphs(&rows, &widths);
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
