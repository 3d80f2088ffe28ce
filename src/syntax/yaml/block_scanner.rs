//! Scans the block style that `kubectl get -o yaml` prints, several times faster than the YAML parser.
//!
//! It knows plain, quoted and literal scalars, `{}` and `[]`. At anything else, valid or not, it
//! gives up, and the parser reads those lines.
//!
//! Invariant: the events and their spans are those of the parser (`tests/intake/dump_reader.rs`).

use std::borrow::Cow;

use saphyr_parser::{Event, ScalarStyle};

use crate::limits;
use crate::source::Span;

/// YAML allows a key without `?` to have 1,024 characters.
const KEY_BYTES_MAX: usize = 1000;

/// A position in a text, and the events that led there.
///
/// The text has no zero byte, no byte order mark, and no `\r` without `\n`.
pub(super) struct Scanner<'t> {
    pub(super) text: &'t str,
    /// The start of the current line.
    pub(super) line: usize,
    /// The next byte to read; between values, the first one after the indentation.
    pub(super) at: usize,
    pub(super) events: Vec<(Event<'t>, Span)>,
}

// The loops count bytes themselves: at the optimization level of this package, each step of an
// iterator is a call.
impl<'t> Scanner<'t> {
    /// The byte at an offset; zero after the end.
    #[inline(always)]
    pub(super) fn byte(&self, at: usize) -> u8 {
        let bytes = self.text.as_bytes();
        if at < bytes.len() { bytes[at] } else { 0 }
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.at >= self.text.len()
    }

    /// The end of the text closes every block, as the first column does.
    pub(super) fn column(&self) -> usize {
        if self.is_at_end() { 0 } else { self.at - self.line }
    }

    #[inline(always)]
    pub(super) fn is_line_end(&self, at: usize) -> bool {
        matches!(self.byte(at), b'\n' | b'\r' | 0)
    }

    #[inline(always)]
    fn is_separator(&self, at: usize) -> bool {
        self.byte(at) == b' ' || self.is_line_end(at)
    }

    /// Whether an item of a sequence begins here.
    pub(super) fn is_at_dash(&self) -> bool {
        self.byte(self.at) == b'-' && self.is_separator(self.at + 1)
    }

    /// Moves behind the indentation of the line that starts at `line`.
    pub(super) fn enter_line(&mut self, line: usize) {
        let (bytes, mut at) = (self.text.as_bytes(), line);
        while at < bytes.len() && bytes[at] == b' ' {
            at += 1;
        }
        (self.line, self.at) = (line, at);
    }

    /// Moves to the next line; `None` unless the current one ends at `end`.
    pub(super) fn end_line(&mut self, end: usize) -> Option<()> {
        let length = match self.byte(end) {
            b'\n' => 1,
            b'\r' => 2,
            0 => 0,
            _ => return None,
        };
        self.enter_line(end + length);
        Some(())
    }

    fn mark(&mut self, event: Event<'t>, at: usize) {
        self.events.push((event, Span { start: at, end: at }));
    }

    fn scalar(&mut self, text: Cow<'t, str>, style: ScalarStyle, span: Span) {
        self.events.push((Event::Scalar(text, style, 0, None), span));
    }

    /// Reads a key and its value.
    pub(super) fn entry(&mut self, depth: usize) -> Option<()> {
        let (column, start) = (self.column(), self.at);
        let colon = self.colon()?;
        let span = Span { start, end: colon };
        if matches!(self.byte(start), b'"' | b'\'') {
            let (text, style) = (self.text.get(start + 1..colon - 1)?, self.quote_style());
            self.scalar(Cow::Borrowed(text), style, span);
        } else {
            self.scalar(Cow::Borrowed(self.text.get(start..colon)?), ScalarStyle::Plain, span);
        }
        if self.byte(colon + 1) == b' ' {
            self.at = colon + 2;
            return self.leaf(column);
        }
        self.end_line(colon + 1)?;
        if self.is_at_dash() && self.column() >= column {
            // The parser begins a sequence that is not indented behind its first dash.
            let start = if self.column() == column { self.at + 2 } else { self.at };
            self.sequence(start, depth + 1)
        } else if self.column() > column {
            self.mapping(depth + 1)
        } else {
            None
        }
    }

    /// Reads a dash and its value.
    pub(super) fn item(&mut self, depth: usize) -> Option<()> {
        let column = self.column();
        if self.byte(self.at + 1) != b' ' {
            return None;
        }
        self.at += 2;
        if self.is_at_dash() {
            self.sequence(self.at, depth + 1)
        } else if self.colon().is_some() {
            self.mapping(depth + 1)
        } else {
            self.leaf(column)
        }
    }

    fn mapping(&mut self, depth: usize) -> Option<()> {
        let column = self.column();
        (depth < limits::DEPTH).then_some(())?;
        self.mark(Event::MappingStart(0, None), self.at);
        while self.column() == column && !self.is_at_end() {
            self.entry(depth)?;
        }
        self.mark(Event::MappingEnd, self.at);
        (self.column() <= column).then_some(())
    }

    fn sequence(&mut self, start: usize, depth: usize) -> Option<()> {
        let column = self.column();
        (depth < limits::DEPTH).then_some(())?;
        self.mark(Event::SequenceStart(0, None), start);
        while self.column() == column && self.is_at_dash() {
            self.item(depth)?;
        }
        self.mark(Event::SequenceEnd, self.at);
        (self.column() <= column).then_some(())
    }

    /// The colon behind the key that begins here, if one does.
    fn colon(&self) -> Option<usize> {
        let (first, mut end) = (self.byte(self.at), self.at + 1);
        if matches!(first, b'"' | b'\'') {
            while self.byte(end) != first {
                if matches!(self.byte(end), b'\\' | ..b' ') {
                    return None;
                }
                end += 1;
            }
            end += 1;
        } else if self.may_begin_plain() {
            end = self.plain_end()?;
        } else {
            return None;
        }
        let is_key = self.byte(end) == b':' && self.is_separator(end + 1);
        (is_key && end - self.at <= KEY_BYTES_MAX).then_some(end)
    }

    fn may_begin_plain(&self) -> bool {
        match self.byte(self.at) {
            b'-' => !self.is_separator(self.at + 1),
            ..=b' ' | b'?' | b':' | b',' | b'[' | b']' | b'{' | b'}' | b'#' | b'&' | b'*' => false,
            b'!' | b'|' | b'>' | b'\'' | b'"' | b'%' | b'@' | b'`' => false,
            _ => true,
        }
    }

    /// Where the plain text that begins here ends: with its line, or at the colon of a key.
    fn plain_end(&self) -> Option<usize> {
        let (bytes, mut end) = (self.text.as_bytes(), self.at);
        while end < bytes.len() {
            let byte = bytes[end];
            if byte == b':' && self.is_separator(end + 1) || byte == b'\n' || byte == b'\r' {
                break;
            }
            if byte <= b' ' && (byte != b' ' || self.byte(end + 1) == b'#') {
                return None;
            }
            end += 1;
        }
        (end > self.at && self.byte(end - 1) != b' ').then_some(end)
    }

    /// Reads a value that has no block inside; its key or dash stands in the column `parent`.
    fn leaf(&mut self, parent: usize) -> Option<()> {
        let start = self.at;
        let (first, last) = match (self.byte(start), self.byte(start + 1)) {
            (b'"' | b'\'', _) => return self.quoted(parent),
            (b'|', _) => return self.literal(parent),
            (b'{', b'}') => (Event::MappingStart(0, None), Event::MappingEnd),
            (b'[', b']') => (Event::SequenceStart(0, None), Event::SequenceEnd),
            _ => return self.plain(parent),
        };
        self.events.push((first, Span { start, end: start + 1 }));
        self.events.push((last, Span { start: start + 1, end: start + 2 }));
        self.end_line(start + 2)
    }

    fn plain(&mut self, parent: usize) -> Option<()> {
        self.may_begin_plain().then_some(())?;
        let (start, mut end) = (self.at, self.plain_end()?);
        let mut text = Cow::Borrowed(self.text.get(start..end)?);
        self.end_line(end)?;
        while self.column() > parent {
            end = self.plain_end().filter(|_| self.byte(self.at) != b'#')?;
            text.to_mut().extend([" ", self.text.get(self.at..end)?]);
            self.end_line(end)?;
        }
        self.scalar(text, ScalarStyle::Plain, Span { start, end });
        Some(())
    }

    fn quote_style(&self) -> ScalarStyle {
        if self.byte(self.at) == b'"' {
            ScalarStyle::DoubleQuoted
        } else {
            ScalarStyle::SingleQuoted
        }
    }

    fn quoted(&mut self, parent: usize) -> Option<()> {
        let (start, quote, style) = (self.at, self.byte(self.at), self.quote_style());
        let escape = if quote == b'"' { b'\\' } else { quote };
        let (mut text, mut from) = (String::new(), start + 1);
        loop {
            let mut end = from;
            while self.byte(end) >= b' ' && self.byte(end) != quote && self.byte(end) != escape {
                end += 1;
            }
            text.push_str(self.text.get(from..end)?);
            from = end + 2;
            match (self.byte(end), self.byte(end + 1)) {
                (b'\'', b'\'') => text.push('\''),
                (b'"' | b'\'', _) => {
                    self.scalar(Cow::Owned(text), style, Span { start, end: end + 1 });
                    return self.end_line(end + 1);
                }
                (b'\\', sign @ (b'"' | b'\\' | b' ')) => text.push(char::from(sign)),
                (b'\\', b'n') => text.push('\n'),
                (b'\\', b'r') => text.push('\r'),
                (b'\\', b't') => text.push('\t'),
                (b'\\', _) => from = self.continuation(end + 1, parent)?,
                _ if self.byte(end - 1) == b' ' => return None,
                _ => {
                    from = self.continuation(end, parent)?;
                    text.push(' ');
                }
            }
        }
    }

    /// Where a quoted text goes on whose line ends at `end`.
    fn continuation(&mut self, end: usize, parent: usize) -> Option<usize> {
        self.end_line(end)?;
        (self.column() > parent && self.byte(self.at) > b' ').then_some(self.at)
    }

    /// Reads a block after `|` or `|-`.
    fn literal(&mut self, parent: usize) -> Option<()> {
        let strips = self.byte(self.at + 1) == b'-';
        self.end_line(self.at + 1 + usize::from(strips))?;
        let (start, indent) = (self.at, self.column());
        (indent > parent && self.byte(start) > b' ').then_some(())?;
        let (mut text, mut kept) = (String::new(), 0);
        while !self.is_at_end() && (self.column() >= indent || self.is_line_end(self.at)) {
            let rest = self.text.get(self.at.min(self.line + indent)..)?;
            let length = rest.find('\n')?;
            let content = rest[..length].strip_suffix('\r').unwrap_or(&rest[..length]);
            text.extend([content, "\n"]);
            if !content.is_empty() {
                kept = text.len() - usize::from(strips);
            }
            self.enter_line(self.text.len() - rest.len() + length + 1);
        }
        // Spaces at the very end may be one more line of the block.
        (!self.is_at_end() || self.at == self.line).then_some(())?;
        text.truncate(kept);
        self.scalar(Cow::Owned(text), ScalarStyle::Literal, Span { start, end: self.at });
        Some(())
    }
}
