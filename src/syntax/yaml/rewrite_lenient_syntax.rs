//! Rewrites YAML that `kubectl` accepts but the parser used here rejects.
//!
//! `kubectl` reads YAML with a descendant of libyaml: inside brackets and quotes it does not look at
//! indentation, it knows `\'`, and a comment needs no space before it. Such a place is changed in a copy of the text; every letter of
//! the copy still knows its place in the file, so that findings point where the user wrote.
//!
//! Source: kubernetes-sigs/yaml:goyaml.v2/scannerc.go

use std::borrow::Cow;

use crate::diagnostic::Diagnostic;
use crate::kernel::OrderedMap;
use crate::limits;
use crate::source::Span;

/// So many spaces are more than any block is indented.
const DEEP: usize = 400;
/// Even the largest document is changed and read again so many times.
const ROUNDS_MIN: usize = 8;

/// Changes of a text, by the byte at which they happen.
#[derive(Debug, Default)]
pub(super) struct Mends {
    changes: OrderedMap<usize, Mend>,
    /// What was said about lines in brackets, where, and where the brackets close: it is right after
    /// all when nothing can be read up to there.
    pub(super) told: Vec<(Span, Diagnostic)>,
    /// How often the text may still be changed and read again.
    rounds: usize,
}

/// The byte in the file of every character of a copy; the YAML parser counts characters.
#[derive(Debug, Default)]
pub(super) struct Offsets {
    /// From this character on, the bytes begin here and go on in this step, which is 0 for
    /// inserted spaces.
    runs: Vec<(usize, usize, usize)>,
}

impl Offsets {
    pub(super) fn byte(&self, character: usize) -> usize {
        let after = self.runs.partition_point(|(first, ..)| *first <= character);
        let run = self.runs[..after].last();
        run.map_or(0, |(first, byte, step)| byte + (character - first) * step)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mend {
    /// The line that begins here is moved to the right.
    Indent,
    /// The letter here is left out.
    Drop,
    /// The letter here becomes a space.
    Blank,
    /// A space is put before the letter here.
    Space,
}

impl Mends {
    /// The changes of the document that begins at `start`: `kubectl` cuts a file at `---` lines first,
    /// so a comment may stick to the dashes, and a byte order mark may follow the line.
    pub(super) fn of(text: &str, start: usize) -> Mends {
        let own = &text[start..];
        // Reading again and again takes no longer than reading the largest object twice.
        let rounds = ROUNDS_MIN.max(2 * limits::OBJECT_BYTES / own.len().max(1));
        let mut mends = Mends { rounds, ..Mends::default() };
        if own.starts_with("---#") {
            mends.changes.insert(start + 3, Mend::Space);
        }
        let second = own.find('\n').map(|end| end + 1).filter(|_| own.starts_with("---"));
        if let Some(second) = second.filter(|at| own[*at..].starts_with('\u{feff}')) {
            mends.changes.insert(start + second, Mend::Drop);
        }
        mends
    }

    /// A part of the text with its changes, and the byte in the file of each of its letters.
    pub(super) fn copy<'t>(&self, text: &'t str, part: Span) -> (Cow<'t, str>, Offsets) {
        let own = &text[part.start..part.end];
        let mut runs = vec![(0, part.start, 1)];
        if self.changes.is_empty() && own.is_ascii() {
            return (Cow::Borrowed(own), Offsets { runs });
        }
        let (mut copy, mut count) = (String::with_capacity(own.len()), 0);
        for (at, letter) in own.char_indices() {
            let at = part.start + at;
            let change = self.changes.get(&at).copied();
            if let Some(Mend::Indent | Mend::Space) = change {
                let spaces = if change == Some(Mend::Indent) { DEEP } else { 1 };
                copy.extend(std::iter::repeat_n(' ', spaces));
                runs.extend([(count, at, 0), (count + spaces, at, 1)]);
                count += spaces;
            }
            if change != Some(Mend::Drop) {
                copy.push(if change == Some(Mend::Blank) { ' ' } else { letter });
                count += 1;
            }
            if change == Some(Mend::Drop) || !letter.is_ascii() {
                runs.push((count, at + letter.len_utf8(), 1));
            }
        }
        (Cow::Owned(copy), Offsets { runs })
    }

    /// Whether the reader's complaint about the letter at `at` is about something that `kubectl`
    /// reads; then the next copy is without it, and `told` is kept.
    pub(super) fn take(
        &mut self,
        text: &str,
        (info, at, in_flow): (&str, usize, bool),
        told: &Diagnostic,
    ) -> bool {
        let Some(rounds) = self.rounds.checked_sub(1) else { return false };
        self.rounds = rounds;
        let before = self.changes.len();
        let quoted = ["invalid indentation in quoted", "tab cannot be used", "unknown escape"];
        let brackets = info == "invalid indentation" || info.contains("in flow construct");
        if quoted.iter().any(|words| info.contains(words)) {
            self.quoted(text, at, info.contains("escape"));
        } else if brackets || info.contains("tabs disallowed within") && in_flow {
            let end = self.flow(text, at);
            self.told.push((Span::new(at, end), told.clone()));
        } else if info.contains("':' must be followed") && text[..at].ends_with('\t') {
            self.changes.insert(at - 1, Mend::Blank);
        } else if info.contains("comments must be separated") && text[at..].starts_with('#') {
            self.changes.insert(at, Mend::Space);
        }
        self.changes.len() > before
    }

    /// The lines from the one with `at` on, as far as they surely stand inside brackets; returns
    /// where those close.
    fn flow(&mut self, text: &str, at: usize) -> usize {
        let line = text[..at].rfind('\n').map_or(0, |end| end + 1);
        self.changes.insert(line, Mend::Indent);
        let mut depth = 0_usize;
        let mut letters = text[at..].char_indices().peekable();
        // What was before the present letter: words hold quotes and `#` that open nothing.
        let mut last = ' ';
        while let Some((offset, letter)) = letters.next() {
            let opens = last.is_whitespace() || "[{,:".contains(last);
            match letter {
                '[' | '{' => depth += 1,
                ']' | '}' => match depth.checked_sub(1) {
                    Some(less) => depth = less,
                    None => return at + offset,
                },
                '"' | '\'' if opens => {
                    let end = quote_end(&text[at + offset..]);
                    while letters.next_if(|(next, _)| *next < offset + end).is_some() {}
                    self.lines(text, Span::new(at + offset, at + offset + end));
                }
                '#' if last.is_whitespace() || "[]{},".contains(last) => {
                    while letters.next_if(|(_, next)| *next != '\n').is_some() {}
                }
                '\n' => self.lines(text, Span::new(at + offset, at + offset + 1)),
                _ => {}
            }
            last = letter;
        }
        text.len()
    }

    /// The later lines of the quoted text that begins at `at`, or the quotes escaped in it.
    fn quoted(&mut self, text: &str, at: usize, escapes: bool) {
        // The reader names the beginning, except for tabs, which stand in a later line.
        if !text[at..].starts_with(['"', '\'']) {
            let line = text[..at].rfind('\n').map_or(0, |end| end + 1);
            self.changes.insert(line, Mend::Indent);
            return;
        }
        let end = at + quote_end(&text[at..]);
        if !escapes {
            return self.lines(text, Span::new(at, end));
        }
        let mut escaped = false;
        for (offset, letter) in text[at..end].char_indices() {
            if escaped && letter == '\'' {
                self.changes.insert(at + offset - 1, Mend::Drop);
            }
            escaped = letter == '\\' && !escaped;
        }
    }

    /// Moves every line that begins within the span; a line that separates documents stays.
    fn lines(&mut self, text: &str, span: Span) {
        let ends = text[span.start..span.end].match_indices('\n');
        let starts = ends.map(|(end, _)| span.start + end + 1);
        let starts = starts.filter(|start| *start < text.len() && !is_separator(&text[*start..]));
        self.changes.extend(starts.map(|start| (start, Mend::Indent)));
    }
}

fn is_separator(text: &str) -> bool {
    ["---", "..."].iter().any(|line| text.starts_with(line))
}

/// The length of the quoted text at the start, with both quotes; all of it when none closes.
fn quote_end(text: &str) -> usize {
    let quote = text.chars().next().unwrap_or('"');
    let mut letters = text.char_indices().skip(1).peekable();
    while let Some((at, letter)) = letters.next() {
        let escapes = if quote == '"' {
            letter == '\\'
        } else {
            letter == quote && letters.peek().is_some_and(|(_, next)| *next == quote)
        };
        if escapes {
            letters.next();
        } else if letter == quote {
            return at + 1;
        }
    }
    text.len()
}
