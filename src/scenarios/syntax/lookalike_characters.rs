//! Detects invisible characters and those that resemble YAML or RON punctuation.
//!
//! These characters often appear in text that is copied from web pages, chat applications and word
//! processors.

#![expect(missing_docs, reason = "`prova` does not export these items")]

use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::input::{self, CharacterName};
use crate::simulation_texts::diagnostics::yaml_syntax;
use crate::source::{FileId, SourceLocation, Span};

/// The category of a lookalike character.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LookalikeKind {
    Space,
    Invisible,
    Quote,
    Dash,
}

impl LookalikeKind {
    pub fn from_char(ch: char) -> Option<LookalikeKind> {
        classify_lookalike(ch).map(|(kind, _)| kind)
    }
}

/// A lookalike's category and display name.
pub fn classify_lookalike(ch: char) -> Option<(LookalikeKind, CharacterName)> {
    Some(match ch {
        '\t' | '\n' | '\r' | ' '..='~' => return None,
        '\u{a0}' | '\u{2007}' | '\u{202f}' => (LookalikeKind::Space, CharacterName::NoBreakSpace),
        '\u{1680}' | '\u{2000}'..='\u{200a}' | '\u{205f}' | '\u{3000}' => {
            (LookalikeKind::Space, CharacterName::SpecialSpace)
        }
        '\u{200b}' | '\u{2060}' => (LookalikeKind::Invisible, CharacterName::ZeroWidthSpace),
        '\u{feff}' => (LookalikeKind::Invisible, CharacterName::ByteOrderMark),
        '\u{ad}' => (LookalikeKind::Invisible, CharacterName::SoftHyphen),
        '\u{200c}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2061}'..='\u{2069}' => {
            (LookalikeKind::Invisible, CharacterName::Formatting)
        }
        '‘'..='‟' => (LookalikeKind::Quote, CharacterName::CurlyQuotes),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => (LookalikeKind::Dash, CharacterName::Dash),
        _ if ch.is_control() => (LookalikeKind::Invisible, CharacterName::Control),
        _ => return None,
    })
}

/// Formats a character as `U+200B`.
pub(crate) fn format_code_point(ch: char) -> String {
    format!("U+{:04X}", u32::from(ch))
}

/// Returns an error for the character at byte offset `at` if it is invisible or resembles punctuation.
pub fn lookalike_error(ch: char, (file, at): (FileId, usize)) -> Option<Diagnostic> {
    let location = SourceLocation { file, span: Span::new(at, at + ch.len_utf8()) };
    Some(match classify_lookalike(ch)? {
        _ if ch == '\0' => Diagnostic::error(&input::ZERO_BYTE, location),
        (_, CharacterName::NoBreakSpace) => {
            Diagnostic::error(&yaml_syntax::YAML_NO_BREAK_SPACE, location)
        }
        (LookalikeKind::Quote, _) => Diagnostic::error(&input::CURLY_QUOTES, location),
        (LookalikeKind::Dash, _) => Diagnostic::error(&input::DASH, location),
        (LookalikeKind::Space | LookalikeKind::Invisible, name) => {
            let diagnostic = Diagnostic::error(&input::INVISIBLE, location);
            diagnostic.arg("name", name).arg("code", format_code_point(ch))
        }
    })
}

/// Returns the YAML with lookalikes replaced, and each replaced character with its byte offset.
///
/// Line numbers are preserved.
pub fn replace_lookalikes(text: &str) -> (String, Vec<(usize, char)>) {
    let (mut out, mut replaced) = (String::with_capacity(text.len()), Vec::new());
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        let mut state = LookalikeLineRewriter::default();
        for (at, ch) in line.char_indices() {
            let replacement = state.replacement(ch, &line[at + ch.len_utf8()..]);
            replaced.extend(replacement.map(|_| (start + at, ch)));
            let mut buffer = [0; 4];
            let was_open = state.quote.is_some();
            replacement
                .unwrap_or(ch.encode_utf8(&mut buffer))
                .chars()
                .for_each(|ch| state.push(ch));
            if let (false, Some((_, is_curly))) = (was_open, &mut state.quote) {
                *is_curly = replacement.is_some();
            }
        }
        out.push_str(&state.text);
        start += line.len();
    }
    (out, replaced)
}

#[derive(Default)]
struct LookalikeLineRewriter {
    text: String,
    /// The last character that is not a space.
    last: Option<char>,
    /// The open quote character, and whether it was curly.
    quote: Option<(char, bool)>,
    in_comment: bool,
}

impl LookalikeLineRewriter {
    fn can_start_value(&self) -> bool {
        self.last.is_none_or(|last| ":-[{,".contains(last))
    }

    fn push(&mut self, ch: char) {
        match (ch, self.quote) {
            (_, Some((open, _))) if ch == open => self.quote = None,
            ('"' | '\'', None) if self.can_start_value() => self.quote = Some((ch, false)),
            ('#', None) if self.last.is_none() || self.text.ends_with(' ') => {
                self.in_comment = true;
            }
            _ => {}
        }
        self.text.push(ch);
        self.last = Some(ch).filter(|ch| !ch.is_whitespace()).or(self.last);
    }

    /// The replacement for `ch`. Quotes and dashes in prose are left unchanged.
    fn replacement(&self, ch: char, rest: &str) -> Option<&'static str> {
        match LookalikeKind::from_char(ch).filter(|_| !self.in_comment)? {
            LookalikeKind::Space => Some(" "),
            LookalikeKind::Invisible => Some(""),
            LookalikeKind::Quote => {
                let straight = if ch < '“' { "'" } else { "\"" };
                let rest = rest.trim_start();
                let ends = rest.is_empty() || rest.starts_with([',', ']', '}', ':', '#']);
                let is_delimiter = match self.quote {
                    None => self.can_start_value(),
                    Some((open, is_curly)) => {
                        straight.starts_with(open) && ends && (is_curly || rest.len() <= 3)
                    }
                };
                is_delimiter.then_some(straight)
            }
            LookalikeKind::Dash if self.last.is_none() && rest.trim_start().is_empty() => {
                Some("---")
            }
            LookalikeKind::Dash => {
                (self.last.is_none() || rest.starts_with(char::is_alphanumeric)).then_some("-")
            }
        }
    }
}
