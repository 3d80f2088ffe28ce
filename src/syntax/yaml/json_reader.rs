//! Reads JSON into the events of the YAML parser.
//!
//! `kubectl` reads a text that begins with `{` as JSON. That differs from YAML: objects may follow
//! one another without `---`, and `\u` escapes are UTF-16.
//!
//! Source: kubernetes/apimachinery:pkg/util/yaml/decoder.go `YAMLOrJSONDecoder`.

use std::borrow::Cow;

use saphyr_parser::{Event, ScalarStyle};

use crate::source::Span;

/// Why the reading ended before the text did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Halt {
    /// The text is not JSON at this byte, where one of these signs is expected.
    Syntax(usize, &'static str),
    /// The receiver of the events refused one; it bounds the depth, too.
    Refused,
}

/// Hands the events of all values in `text` from `start` on to `take`, which may refuse one.
pub(super) fn read(
    text: &str,
    start: usize,
    take: &mut dyn FnMut(Event<'_>, Span) -> bool,
) -> Result<(), Halt> {
    let mut reader = Reader { text, at: start, take };
    while let Some(first) = reader.peek() {
        if first != b'{' {
            return Err(Halt::Syntax(reader.at, "`{`"));
        }
        reader.emit(Event::DocumentStart(false), reader.at)?;
        reader.value()?;
    }
    Ok(())
}

struct Reader<'t, 'r> {
    text: &'t str,
    at: usize,
    take: &'r mut dyn FnMut(Event<'_>, Span) -> bool,
}

impl<'t> Reader<'t, '_> {
    /// The next byte that is not white space.
    fn peek(&mut self) -> Option<u8> {
        let bytes = self.text.as_bytes();
        let mut at = self.at;
        while at < bytes.len() && matches!(bytes[at], b' ' | b'\t' | b'\n' | b'\r') {
            at += 1;
        }
        self.at = at;
        if at < bytes.len() { Some(bytes[at]) } else { None }
    }

    fn eat(&mut self, sign: u8) -> bool {
        let is_there = matches!(self.peek(), Some(next) if next == sign);
        self.at += usize::from(is_there);
        is_there
    }

    fn emit(&mut self, event: Event<'_>, start: usize) -> Result<(), Halt> {
        if (self.take)(event, Span::new(start, self.at)) { Ok(()) } else { Err(Halt::Refused) }
    }

    fn value(&mut self) -> Result<(), Halt> {
        match self.peek() {
            Some(b'{') => self.collection(true),
            Some(b'[') => self.collection(false),
            Some(b'"') => self.string(),
            Some(_) | None => self.word(),
        }
    }

    fn collection(&mut self, is_object: bool) -> Result<(), Halt> {
        let (first, last, close, expected) = if is_object {
            (Event::MappingStart(0, None), Event::MappingEnd, b'}', "`,` `}`")
        } else {
            (Event::SequenceStart(0, None), Event::SequenceEnd, b']', "`,` `]`")
        };
        self.at += 1;
        self.emit(first, self.at - 1)?;
        let mut is_first = true;
        while !self.eat(close) {
            if !std::mem::take(&mut is_first) && !self.eat(b',') {
                return Err(Halt::Syntax(self.at, expected));
            }
            if is_object {
                self.string()?;
                if !self.eat(b':') {
                    return Err(Halt::Syntax(self.at, "`:`"));
                }
            }
            self.value()?;
        }
        self.emit(last, self.at - 1)
    }

    /// A number, `true`, `false` or `null`.
    fn word(&mut self) -> Result<(), Halt> {
        let (start, rest) = (self.at, &self.text[self.at..]);
        let ends = |letter: char| !letter.is_ascii_alphanumeric() && !"+-.".contains(letter);
        let word = &rest[..rest.find(ends).unwrap_or(rest.len())];
        if serde_json::from_str::<serde::de::IgnoredAny>(word).is_err() {
            return Err(Halt::Syntax(start, "`\"` `{` `[` `0`…`9` `true` `false` `null`"));
        }
        self.at += word.len();
        self.emit(Event::Scalar(word.into(), ScalarStyle::Plain, 0, None), start)
    }

    fn string(&mut self) -> Result<(), Halt> {
        if !self.eat(b'"') {
            return Err(Halt::Syntax(self.at, "`\"`"));
        }
        let (start, bytes) = (self.at, self.text.as_bytes());
        let mut has_escapes = false;
        let mut end = start;
        loop {
            match if end < bytes.len() { bytes[end] } else { 0 } {
                b'"' => break,
                0..=0x1f => return Err(Halt::Syntax(end.min(bytes.len()), "`\"`")),
                b'\\' => (has_escapes, end) = (true, end + 2),
                _ => end += 1,
            }
        }
        let raw: &'t str = &self.text[start..end];
        self.at = end + 1;
        let text = if has_escapes {
            let escapes = r#"`\"` `\\` `\/` `\b` `\f` `\n` `\r` `\t` `\u0041`"#;
            Cow::Owned(unescaped(raw).map_err(|at| Halt::Syntax(start + at, escapes))?)
        } else {
            Cow::Borrowed(raw)
        };
        self.emit(Event::Scalar(text, ScalarStyle::DoubleQuoted, 0, None), start - 1)
    }
}

/// Replaces the escapes; half of a surrogate pair becomes U+FFFD, as in Go.
///
/// Errors: the byte of an escape that JSON does not have.
fn unescaped(raw: &str) -> Result<String, usize> {
    let unit = |rest: &str| {
        let hex = rest.strip_prefix("\\u")?.get(..4).filter(|hex| !hex.starts_with('+'))?;
        u16::from_str_radix(hex, 16).ok()
    };
    let (mut out, mut rest) = (String::with_capacity(raw.len()), raw);
    while let Some(at) = rest.find('\\') {
        out.push_str(&rest[..at]);
        rest = &rest[at..];
        let mut units = Vec::new();
        while let Some(next) = unit(rest) {
            units.push(next);
            rest = &rest[6..];
        }
        if !units.is_empty() {
            out.push_str(&String::from_utf16_lossy(&units));
            continue;
        }
        out.push(match rest[1..].chars().next() {
            Some(sign @ ('"' | '\\' | '/')) => sign,
            Some('b') => '\u{8}',
            Some('f') => '\u{c}',
            Some('n') => '\n',
            Some('r') => '\r',
            Some('t') => '\t',
            Some(_) | None => return Err(raw.len() - rest.len()),
        });
        rest = &rest[2..];
    }
    out.push_str(rest);
    Ok(out)
}
