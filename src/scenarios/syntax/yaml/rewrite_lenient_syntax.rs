//! Rewrites YAML that `kubectl` accepts but the parser used here rejects.
//!
//! `kubectl`'s parser derives from libyaml: it ignores indentation inside brackets and quotes, accepts `\'`,
//! and needs no space before a comment. Such syntax is rewritten in a copy of the text. Every character maps
//! back to its offset in the file, so diagnostics point at the original.
//!
//! Source: kubernetes-sigs/yaml:goyaml.v2/scannerc.go

use std::borrow::Cow;

use crate::diagnostic::Diagnostic;
use crate::kernel::OrderedMap;
use crate::limits;
use crate::source::Span;

/// The number of spaces to insert, chosen to exceed the indentation of any block.
const EXTRA_INDENT: usize = 400;
/// The minimum number of attempts to fix and reparse a document, regardless of its size.
const MIN_RETRIES: usize = 8;

/// Edits to a text, keyed by byte offset.
#[derive(Debug, Default)]
pub(super) struct SyntaxFixups {
    changes: OrderedMap<usize, Fixup>,
    /// Errors inside flow collections, each with the span up to the closing bracket. One is reported if
    /// parsing fails again within its span.
    pub(super) deferred_errors: Vec<(Span, Diagnostic)>,
    /// The remaining fix-and-reparse attempts.
    retries: usize,
}

/// Maps character indices in the copy, which the YAML parser reports, to byte offsets in the file.
#[derive(Debug, Default)]
pub(super) struct OffsetMap {
    /// Runs of (first character, byte offset, bytes per character). Inserted spaces have 0 bytes per
    /// character.
    runs: Vec<(usize, usize, usize)>,
}

impl OffsetMap {
    pub(super) fn byte_offset(&self, character: usize) -> usize {
        let after = self.runs.partition_point(|(first, ..)| *first <= character);
        let run = self.runs[..after].last();
        run.map_or(0, |(first, byte, step)| byte + (character - first) * step)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fixup {
    /// Indents the line that starts at this offset.
    Indent,
    Delete,
    ReplaceWithSpace,
    InsertSpace,
}

impl SyntaxFixups {
    /// The initial fixups for the document at `start`. `kubectl` first splits a file at `---` lines, so a
    /// comment may directly follow the dashes, and a byte order mark may follow the line.
    pub(super) fn for_document(text: &str, start: usize) -> SyntaxFixups {
        let source = &text[start..];
        // All retries together cost no more than parsing the largest object twice.
        let retries = MIN_RETRIES.max(2 * limits::OBJECT_BYTES / source.len().max(1));
        let mut fixups = SyntaxFixups { retries, ..SyntaxFixups::default() };
        if source.starts_with("---#") {
            fixups.changes.insert(start + 3, Fixup::InsertSpace);
        }
        let second_line =
            source.find('\n').map(|end| end + 1).filter(|_| source.starts_with("---"));
        if let Some(second_line) = second_line.filter(|pos| source[*pos..].starts_with('\u{feff}'))
        {
            fixups.changes.insert(start + second_line, Fixup::Delete);
        }
        fixups
    }

    /// Returns a span of the text with the fixups applied, and its offset map.
    pub(super) fn apply<'t>(&self, text: &'t str, part: Span) -> (Cow<'t, str>, OffsetMap) {
        let source = &text[part.start..part.end];
        let mut runs = vec![(0, part.start, 1)];
        if self.changes.is_empty() && source.is_ascii() {
            return (Cow::Borrowed(source), OffsetMap { runs });
        }
        let (mut copy, mut count) = (String::with_capacity(source.len()), 0);
        for (pos, ch) in source.char_indices() {
            let pos = part.start + pos;
            let change = self.changes.get(&pos).copied();
            if let Some(Fixup::Indent | Fixup::InsertSpace) = change {
                let spaces = if change == Some(Fixup::Indent) { EXTRA_INDENT } else { 1 };
                copy.extend(std::iter::repeat_n(' ', spaces));
                runs.extend([(count, pos, 0), (count + spaces, pos, 1)]);
                count += spaces;
            }
            if change != Some(Fixup::Delete) {
                copy.push(if change == Some(Fixup::ReplaceWithSpace) { ' ' } else { ch });
                count += 1;
            }
            if change == Some(Fixup::Delete) || !ch.is_ascii() {
                runs.push((count, pos + ch.len_utf8(), 1));
            }
        }
        (Cow::Owned(copy), OffsetMap { runs })
    }

    /// Adds a fixup if the parser error at `pos` is about syntax that `kubectl` accepts, and returns whether
    /// it did. May save `diagnostic` for later.
    pub(super) fn try_add_fixup(
        &mut self,
        text: &str,
        info: &str,
        pos: usize,
        in_flow: bool,
        diagnostic: &Diagnostic,
    ) -> bool {
        let Some(retries) = self.retries.checked_sub(1) else { return false };
        self.retries = retries;
        let before = self.changes.len();
        let quoted = ["invalid indentation in quoted", "tab cannot be used", "unknown escape"];
        let brackets = info == "invalid indentation" || info.contains("in flow construct");
        if quoted.iter().any(|pattern| info.contains(pattern)) {
            self.fix_quoted_scalar(text, pos, info.contains("escape"));
        } else if brackets || info.contains("tabs disallowed within") && in_flow {
            let end = self.indent_flow_lines(text, pos);
            self.deferred_errors.push((Span::new(pos, end), diagnostic.clone()));
        } else if info.contains("':' must be followed") && text[..pos].ends_with('\t') {
            self.changes.insert(pos - 1, Fixup::ReplaceWithSpace);
        } else if info.contains("comments must be separated") && text[pos..].starts_with('#') {
            self.changes.insert(pos, Fixup::InsertSpace);
        }
        self.changes.len() > before
    }

    /// Indents the lines from `pos` to the closing bracket, and returns that bracket's offset.
    fn indent_flow_lines(&mut self, text: &str, pos: usize) -> usize {
        let line = text[..pos].rfind('\n').map_or(0, |end| end + 1);
        self.changes.insert(line, Fixup::Indent);
        let mut depth = 0_usize;
        let mut chars = text[pos..].char_indices().peekable();
        // The previous character. Quotes and `#` have no special meaning inside a word.
        let mut last = ' ';
        while let Some((offset, ch)) = chars.next() {
            let opens = last.is_whitespace() || "[{,:".contains(last);
            match ch {
                '[' | '{' => depth += 1,
                ']' | '}' => match depth.checked_sub(1) {
                    Some(outer) => depth = outer,
                    None => return pos + offset,
                },
                '"' | '\'' if opens => {
                    let end = quoted_prefix_len(&text[pos + offset..]);
                    while chars.next_if(|(next, _)| *next < offset + end).is_some() {}
                    self.indent_lines(text, Span::new(pos + offset, pos + offset + end));
                }
                '#' if last.is_whitespace() || "[]{},".contains(last) => {
                    while chars.next_if(|(_, next)| *next != '\n').is_some() {}
                }
                '\n' => self.indent_lines(text, Span::new(pos + offset, pos + offset + 1)),
                _ => {}
            }
            last = ch;
        }
        text.len()
    }

    /// Indents the continuation lines of the quoted scalar at `pos`, or unescapes its `\'`.
    fn fix_quoted_scalar(&mut self, text: &str, pos: usize, escapes: bool) {
        // The parser reports the start of the scalar, except for tabs, which are on a later line.
        if !text[pos..].starts_with(['"', '\'']) {
            let line = text[..pos].rfind('\n').map_or(0, |end| end + 1);
            self.changes.insert(line, Fixup::Indent);
            return;
        }
        let end = pos + quoted_prefix_len(&text[pos..]);
        if !escapes {
            return self.indent_lines(text, Span::new(pos, end));
        }
        let mut escaped = false;
        for (offset, ch) in text[pos..end].char_indices() {
            if escaped && ch == '\'' {
                self.changes.insert(pos + offset - 1, Fixup::Delete);
            }
            escaped = ch == '\\' && !escaped;
        }
    }

    /// Indents every line that starts within the span, except document separators.
    fn indent_lines(&mut self, text: &str, span: Span) {
        let ends = text[span.start..span.end].match_indices('\n');
        let starts = ends.map(|(end, _)| span.start + end + 1);
        let starts = starts.filter(|start| *start < text.len() && !is_separator(&text[*start..]));
        self.changes.extend(starts.map(|start| (start, Fixup::Indent)));
    }
}

fn is_separator(text: &str) -> bool {
    ["---", "..."].iter().any(|line| text.starts_with(line))
}

/// The length of the leading quoted string, including quotes, or of all of `text` if it is unterminated.
fn quoted_prefix_len(text: &str) -> usize {
    let quote = text.chars().next().unwrap_or('"');
    let mut chars = text.char_indices().skip(1).peekable();
    while let Some((pos, ch)) = chars.next() {
        let escapes = if quote == '"' {
            ch == '\\'
        } else {
            ch == quote && chars.peek().is_some_and(|(_, next)| *next == quote)
        };
        if escapes {
            chars.next();
        } else if ch == quote {
            return pos + 1;
        }
    }
    text.len()
}
