//! Characters that cannot be seen, or that look like the ASCII punctuation of YAML and RON.
//!
//! Web pages, chats and word processors put them into copied text.

use crate::diagnostic::Diagnostic;
use crate::source::{FileId, Place, Span};
use crate::texts::diagnostics::input::{self, CharacterName};
use crate::texts::diagnostics::yaml_syntax;

/// What a character is mistaken for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lookalike {
    /// An ordinary space.
    Space,
    /// Nothing at all.
    Invisible,
    /// A straight quote.
    Quote,
    /// A hyphen.
    Dash,
}

impl Lookalike {
    /// What this character is mistaken for, if anything.
    pub fn of(letter: char) -> Option<Lookalike> {
        classify(letter).map(|(kind, _)| kind)
    }
}

/// The kind of a character and the words that name it.
pub fn classify(letter: char) -> Option<(Lookalike, CharacterName)> {
    Some(match letter {
        '\t' | '\n' | '\r' | ' '..='~' => return None,
        '\u{a0}' | '\u{2007}' | '\u{202f}' => (Lookalike::Space, CharacterName::NoBreakSpace),
        '\u{1680}' | '\u{2000}'..='\u{200a}' | '\u{205f}' | '\u{3000}' => {
            (Lookalike::Space, CharacterName::SpecialSpace)
        }
        '\u{200b}' | '\u{2060}' => (Lookalike::Invisible, CharacterName::ZeroWidthSpace),
        '\u{feff}' => (Lookalike::Invisible, CharacterName::ByteOrderMark),
        '\u{ad}' => (Lookalike::Invisible, CharacterName::SoftHyphen),
        '\u{200c}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2061}'..='\u{2069}' => {
            (Lookalike::Invisible, CharacterName::Formatting)
        }
        '‘'..='‟' => (Lookalike::Quote, CharacterName::CurlyQuotes),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => (Lookalike::Dash, CharacterName::Dash),
        _ if letter.is_control() => (Lookalike::Invisible, CharacterName::Control),
        _ => return None,
    })
}

/// `U+200B`.
pub(crate) fn code_point(letter: char) -> String {
    format!("U+{:04X}", u32::from(letter))
}

/// The error that names the character at byte `at`, if it is a lookalike.
pub fn error(letter: char, (file, at): (FileId, usize)) -> Option<Diagnostic> {
    let place = Place { file, span: Span::new(at, at + letter.len_utf8()) };
    Some(match classify(letter)? {
        _ if letter == '\0' => Diagnostic::error(&input::ZERO_BYTE, place),
        (_, CharacterName::NoBreakSpace) => {
            Diagnostic::error(&yaml_syntax::YAML_NO_BREAK_SPACE, place)
        }
        (Lookalike::Quote, _) => Diagnostic::error(&input::CURLY_QUOTES, place),
        (Lookalike::Dash, _) => Diagnostic::error(&input::DASH, place),
        (Lookalike::Space | Lookalike::Invisible, name) => {
            let found = Diagnostic::error(&input::INVISIBLE, place);
            found.arg("name", name).arg("code", code_point(letter))
        }
    })
}

/// A YAML text as its writer probably meant it, and the replaced characters with their bytes.
///
/// Every line keeps its number.
pub fn repaired(text: &str) -> (String, Vec<(usize, char)>) {
    let (mut out, mut replaced) = (String::with_capacity(text.len()), Vec::new());
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        let mut own = Line::default();
        for (at, letter) in line.char_indices() {
            let instead = own.replacement(letter, &line[at + letter.len_utf8()..]);
            replaced.extend(instead.map(|_| (start + at, letter)));
            let mut buffer = [0; 4];
            let was_open = own.quote.is_some();
            instead.unwrap_or(letter.encode_utf8(&mut buffer)).chars().for_each(|it| own.push(it));
            if let (false, Some((_, is_curly))) = (was_open, &mut own.quote) {
                *is_curly = instead.is_some();
            }
        }
        out.push_str(&own.text);
        start += line.len();
    }
    (out, replaced)
}

/// One line while it is repaired.
#[derive(Default)]
struct Line {
    text: String,
    /// The last character that is not a space.
    last: Option<char>,
    /// The quote that is open, and whether it was a curly one.
    quote: Option<(char, bool)>,
    in_comment: bool,
}

impl Line {
    fn value_may_begin(&self) -> bool {
        self.last.is_none_or(|last| ":-[{,".contains(last))
    }

    fn push(&mut self, letter: char) {
        match (letter, self.quote) {
            (_, Some((open, _))) if letter == open => self.quote = None,
            ('"' | '\'', None) if self.value_may_begin() => self.quote = Some((letter, false)),
            ('#', None) if self.last.is_none() || self.text.ends_with(' ') => {
                self.in_comment = true;
            }
            _ => {}
        }
        self.text.push(letter);
        self.last = Some(letter).filter(|it| !it.is_whitespace()).or(self.last);
    }

    /// What to write in place of `letter`; quotes and dashes within prose are meant as they are.
    fn replacement(&self, letter: char, rest: &str) -> Option<&'static str> {
        match Lookalike::of(letter).filter(|_| !self.in_comment)? {
            Lookalike::Space => Some(" "),
            Lookalike::Invisible => Some(""),
            Lookalike::Quote => {
                let straight = if letter < '“' { "'" } else { "\"" };
                let rest = rest.trim_start();
                let ends = rest.is_empty() || rest.starts_with([',', ']', '}', ':', '#']);
                let is_meant = match self.quote {
                    None => self.value_may_begin(),
                    Some((open, is_curly)) => {
                        straight.starts_with(open) && ends && (is_curly || rest.len() <= 3)
                    }
                };
                is_meant.then_some(straight)
            }
            Lookalike::Dash if self.last.is_none() && rest.trim_start().is_empty() => Some("---"),
            Lookalike::Dash => {
                (self.last.is_none() || rest.starts_with(char::is_alphanumeric)).then_some("-")
            }
        }
    }
}
