//! Joins the first lines of a passage's prose into the text of a caption.

use std::ops::Range;

use super::inline_markup::{LinkStyle, render_markup, to_single_line};
use super::obsidian_markup::{COMMENT_MARK, strip_obsidian_markup};
use super::{LineKind, PlainNotes};

/// A caption has two rows, so a passage's opening needs no more text than this.
const OPENING_CHARS_MAX: usize = 600;

/// What separates a line of prose from the one before. A later variant overrides an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Gap {
    LineBreak,
    /// The line begins a paragraph or a list item.
    Paragraph,
    /// Code, a table or a heading lies between them.
    Omission,
}

impl PlainNotes {
    /// Joins the prose of `lines`. `start` is that of the first line, without a title.
    pub(super) fn opening(&self, start: &str, lines: Range<usize>) -> String {
        let mut opening = String::new();
        let mut gap = Gap::LineBreak;
        let mut is_in_comment = false;
        for index in lines.clone() {
            let line = &self.lines[index];
            let mut prose = if index == lines.start { start } else { self.prose(index) };
            if is_in_comment {
                let Some((_, after)) = self.source(line).split_once(COMMENT_MARK) else { continue };
                prose = after;
            } else {
                gap = gap.max(self.gap_at(index));
            }
            let stripped = strip_obsidian_markup(prose);
            is_in_comment = stripped.opens_comment;

            let text = plain_text(prose);
            if !text.is_empty() {
                let separator = separator(&opening, gap);
                opening.extend([separator, &text]);
                gap = Gap::LineBreak;
            }
            if stripped.is_callout {
                gap = gap.max(Gap::Paragraph);
            }
            if opening.chars().count() > OPENING_CHARS_MAX {
                break;
            }
        }
        opening
    }

    fn gap_at(&self, index: usize) -> Gap {
        let line = &self.lines[index];
        let is_empty_quote = self.source(line).trim_matches(['>', ' ']).is_empty();
        match line.kind {
            LineKind::Text if is_empty_quote => Gap::Paragraph,
            LineKind::Text | LineKind::Item if self.prose(index).is_empty() => Gap::Omission,
            // A list inside a quotation consists of lines of text.
            LineKind::Text
                if self.source(line).trim_start_matches(['>', ' ']) == self.prose(index) =>
            {
                Gap::LineBreak
            }
            LineKind::Text
            | LineKind::Item
            | LineKind::Blank
            | LineKind::Rule
            | LineKind::Literal => Gap::Paragraph,
            LineKind::FileName | LineKind::Heading(_) | LineKind::Row | LineKind::Code { .. } => {
                Gap::Omission
            }
        }
    }
}

fn separator(before: &str, gap: Gap) -> &'static str {
    let has_punctuation = before.ends_with(['.', '!', '?', ':', ';', ',']);
    match gap {
        _ if before.is_empty() => "",
        Gap::Omission => " … ",
        Gap::Paragraph if !has_punctuation => "; ",
        Gap::Paragraph | Gap::LineBreak => " ",
    }
}

/// The start of a line, without its markup.
pub(super) fn plain_text(text: &str) -> String {
    let start: String = strip_obsidian_markup(text).text.chars().take(OPENING_CHARS_MAX).collect();
    let plain = to_single_line(&render_markup(&start, LinkStyle::LabelOnly));
    plain.split_whitespace().collect::<Vec<_>>().join(" ")
}
