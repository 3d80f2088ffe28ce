//! Parses an nginx configuration file.

use std::iter::Peekable;
use std::str::Chars;
use std::sync::Arc;

/// The maximum nesting depth of blocks and included files. Simplified: nginx has no such limit.
pub const MAX_DEPTH: usize = 24;
/// The size of nginx's read buffer, which limits the length of a word in a configuration file.
const BUFFER_BYTES: usize = 4096;

#[derive(Clone, Debug)]
pub(super) struct Directive {
    pub(super) name: String,
    pub(super) args: Vec<String>,
    pub(super) block: Option<Vec<Directive>>,
    /// The file and the line number at which the directive ends.
    pub(super) location: (Arc<str>, usize),
}

impl Directive {
    /// Formats an error message as nginx does.
    pub(super) fn error(&self, message: &str) -> String {
        format!("{message} in {}:{}", self.location.0, self.location.1)
    }
}

struct Parser<'t> {
    chars: Peekable<Chars<'t>>,
    file: Arc<str>,
    line: usize,
    is_too_deep: bool,
}

/// nginx does not treat a no-break space as whitespace.
const fn is_space(ch: char) -> bool {
    matches!(ch, ' ' | '\t' | '\r' | '\n')
}

/// Parses a configuration file. Returns `None` if blocks are nested more than `MAX_DEPTH` levels deep.
pub(super) fn parse(file: &str, text: &str) -> Option<Result<Vec<Directive>, String>> {
    let mut parser =
        Parser { chars: text.chars().peekable(), file: file.into(), line: 1, is_too_deep: false };
    let directives = parser.block(0);
    (!parser.is_too_deep).then_some(directives)
}

impl Parser<'_> {
    fn next(&mut self) -> Option<char> {
        let ch = self.chars.next()?;
        self.line += usize::from(ch == '\n');
        Some(ch)
    }

    fn unexpected(&self, what: &str) -> String {
        format!("unexpected {what} in {}:{}", self.file, self.line)
    }

    fn block(&mut self, depth: usize) -> Result<Vec<Directive>, String> {
        let (mut directives, mut words) = (Vec::new(), Vec::new());
        loop {
            match self.next() {
                None if !words.is_empty() => {
                    return Err(self.unexpected("end of file, expecting \";\" or \"}\""));
                }
                None if depth > 0 => return Err(self.unexpected("end of file, expecting \"}\"")),
                None => return Ok(directives),
                Some('}') if depth > 0 && words.is_empty() => return Ok(directives),
                Some('#') => while self.next().is_some_and(|ch| ch != '\n') {},
                Some(end @ (';' | '{')) if !words.is_empty() && !self.is_too_deep => {
                    self.is_too_deep = end == '{' && depth >= MAX_DEPTH;
                    let (name, location) = (words.remove(0), (self.file.clone(), self.line));
                    let block = (end == '{').then(|| self.block(depth + 1)).transpose()?;
                    directives.push(Directive {
                        name,
                        args: std::mem::take(&mut words),
                        block,
                        location,
                    });
                }
                Some(ch @ (';' | '{' | '}')) => return Err(self.unexpected(&format!("\"{ch}\""))),
                Some(ch) if is_space(ch) => {}
                Some(first) => words.push(self.word(first)?),
            }
        }
    }

    fn word(&mut self, first: char) -> Result<String, String> {
        let quote = Some(first).filter(|ch| ['"', '\''].contains(ch));
        let mut word: String = quote.is_none().then_some(first).into_iter().collect();
        while let Some(&ch) = self.chars.peek() {
            let ends = is_space(ch) || ch == ';' || ch == '{' && !word.ends_with('$');
            if quote.is_none() && ends {
                break;
            }
            self.next();
            match ch {
                _ if Some(ch) == quote => break,
                '\\' => match self.next() {
                    Some('n') => word.push('\n'),
                    Some('t') => word.push('\t'),
                    Some('r') => word.push('\r'),
                    Some(escaped @ ('"' | '\'' | '\\')) => word.push(escaped),
                    other => word.extend(['\\'].into_iter().chain(other)),
                },
                _ => word.push(ch),
            }
        }
        match self.chars.peek().copied() {
            _ if word.len() >= BUFFER_BYTES => {
                Err(format!("too long parameter in {}:{}", self.file, self.line))
            }
            Some(ch) if !is_space(ch) && !";{)".contains(ch) => {
                Err(self.unexpected(&format!("\"{ch}\"")))
            }
            Some(_) | None => Ok(word),
        }
    }
}
