//! Parses words: quotes, expansions and here-documents.

use std::sync::{Arc, OnceLock};

use super::parser::{Parsed, Parser};
use super::{Expression, Modifier, Part, Syntax, SyntaxError, Word, is_name_char};
use crate::utilities::printf::unescape;

/// Characters that end an unquoted word.
pub(super) const METACHARACTERS: &str = " \t\n;&|()<>";
const SPECIAL_PARAMETERS: &str = "?#@*$!-0123456789";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Quoting {
    None,
    Double,
    /// Text is parsed as if in double quotes, except that `"` is an ordinary character.
    HereDocument,
}

pub(super) struct HereDocument {
    pub(super) delimiter: String,
    pub(super) is_quoted: bool,
    pub(super) strips_tabs: bool,
    pub(super) body: Arc<OnceLock<Word>>,
}

impl<'a> Parser<'a> {
    pub(super) fn strip(&mut self, prefix: &str) -> bool {
        self.rest.strip_prefix(prefix).map(|rest| self.rest = rest).is_some()
    }

    pub(super) fn take_while(&mut self, mut accepts: impl FnMut(char) -> bool) -> &'a str {
        let (taken, rest) =
            self.rest.split_at(self.rest.find(|ch| !accepts(ch)).unwrap_or(self.rest.len()));
        self.rest = rest;
        taken
    }

    fn next_if(&mut self, accepts: impl Fn(char) -> bool) -> Option<char> {
        let ch = self.rest.chars().next().filter(|ch| accepts(*ch))?;
        self.rest = &self.rest[ch.len_utf8()..];
        Some(ch)
    }

    /// The text consumed since `self.rest` had the value `start`.
    pub(super) fn since(&self, start: &'a str) -> &'a str {
        &start[..start.len() - self.rest.len()]
    }

    fn close(&mut self, end: &str) -> Parsed<()> {
        let message = if end == "}" { "missing '}'" } else { "unterminated quoted string" };
        self.strip(end).then_some(()).ok_or_else(|| SyntaxError::Incomplete(message.into()))
    }

    /// Parses an extracted piece of text with a separate parser. Further input lines cannot continue it.
    fn inner<T>(&self, text: &str, parse: fn(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        let mut parser = Parser::new(text, self.syntax);
        parser.depth = self.depth;
        parser.nested(parse).map_err(|error| {
            let is_cut = matches!(error, SyntaxError::Incomplete(_));
            if is_cut { SyntaxError::Unexpected("end of file".into()) } else { error }
        })
    }

    /// Reads up to one of `ends` or the end of the text.
    pub(super) fn word(&mut self, ends: &str, quoting: Quoting) -> Parsed<Word> {
        let mut word = Word::default();
        let is_bare = quoting == Quoting::None;
        while let Some(ch) = self.next_if(|ch| !ends.contains(ch)) {
            let start = self.rest;
            let part = match ch {
                '\\' if self.strip("\n") => continue,
                '\\' => {
                    let special = if quoting == Quoting::Double { "$`\\\"" } else { "$`\\" };
                    let escaped =
                        self.next_if(|ch| is_bare || special.contains(ch) || ends.contains(ch));
                    escaped.map(|ch| Part::Quoted(Word::literal(&ch.to_string())))
                }
                '\'' if is_bare => {
                    let text = self.take_while(|ch| ch != '\'');
                    self.mark_repetition(start, "quoted");
                    self.close("'")?;
                    Some(Part::Quoted(Word::literal(text)))
                }
                '"' if quoting != Quoting::HereDocument => {
                    let inner = self.word("\"", Quoting::Double)?;
                    self.mark_repetition(start, "quoted");
                    self.close("\"")?;
                    Some(Part::Quoted(inner))
                }
                '`' => Some(self.backticks(quoting)?),
                '$' => self.nested(|parser| parser.dollar(quoting))?,
                _ => None,
            };
            match part {
                Some(part) => word.parts.push(part),
                None => word.push(ch),
            }
        }
        Ok(word)
    }

    fn backticks(&mut self, quoting: Quoting) -> Parsed<Part> {
        let special = if quoting == Quoting::Double { "$`\\\"" } else { "$`\\" };
        let mut source = String::new();
        while let Some(ch) = self.next_if(|ch| ch != '`') {
            source.push(self.next_if(|next| ch == '\\' && special.contains(next)).unwrap_or(ch));
        }
        self.close("`")?;
        Ok(Part::Substitution { body: self.inner(&source, |parser| parser.block(""))?, source })
    }

    /// Parses what follows `$`. Returns `None` if the `$` is a literal character.
    fn dollar(&mut self, quoting: Quoting) -> Parsed<Option<Part>> {
        let start = self.rest;
        Ok(Some(if let Some(text) = self.double_parentheses() {
            Part::Arithmetic(self.expression(text)?)
        } else if self.strip("(") {
            self.substitution()?
        } else if self.strip("{") {
            let variable = self.braced_variable(quoting)?;
            let is_whole = self.word("}", Quoting::Double)?.parts.is_empty();
            self.close("}")?;
            variable
                .filter(|_| is_whole)
                .unwrap_or_else(|| Part::Unsupported(format!("${}", self.since(start))))
        } else if self.syntax == Syntax::Bash && self.rest.starts_with('[') {
            Part::Unsupported("$[…]".into())
        } else if self.syntax == Syntax::Bash
            && quoting == Quoting::None
            && self.rest.starts_with('"')
        {
            Part::Text(String::new())
        } else if quoting == Quoting::None
            && self.rest.starts_with('\'')
            && self.allows("$'")
            && self.strip("'")
        {
            let mut text = String::new();
            while let Some(ch) = self.next_if(|ch| ch != '\'') {
                text.push(self.next_if(|next| ch == '\\' && "'\"".contains(next)).unwrap_or(ch));
                text.extend(self.next_if(|next| text.ends_with('\\') && next == '\\'));
            }
            self.close("'")?;
            Part::Quoted(Word::literal(&String::from_utf8_lossy(&unescape(&text, false).0)))
        } else if self.next_if(|ch| SPECIAL_PARAMETERS.contains(ch)).is_some()
            || !self.take_while(is_name_char).is_empty()
        {
            Part::Variable { name: self.since(start).into(), modifier: None }
        } else {
            return Ok(None);
        }))
    }

    /// Parses what follows `$(`.
    fn substitution(&mut self) -> Parsed<Part> {
        let (start, outer) = (self.rest, std::mem::take(&mut self.pending));
        let body = self.block(")");
        self.pending.splice(..0, outer);
        if body == Err(SyntaxError::TooDeep)
            && let Some(end) = closing_parenthesis(start)
        {
            // Skip a substitution that is nested too deeply. Its output is unknown, but the rest of the
            // script can still be parsed.
            self.rest = &start[end + 1..];
            return Ok(Part::Unsupported("$($(…))".into()));
        }
        let (mut body, source) = (body?, self.since(start).strip_suffix(')').unwrap_or_default());
        // Bash expands `$(< file)` to the file's contents. Other shells expand it to nothing.
        if self.syntax == Syntax::Bash
            && source.trim_start().starts_with('<')
            && !source.contains("<(")
        {
            body = self.inner(&format!("cat {source}"), |parser| parser.block(""))?;
        }
        Ok(Part::Substitution { body, source: source.into() })
    }

    fn braced_variable(&mut self, quoting: Quoting) -> Parsed<Option<Part>> {
        let is_length = !self.rest.starts_with("#}") && self.strip("#");
        let mut name = self.take_while(is_name_char).to_owned();
        if name.is_empty() {
            let Some(ch) = self.next_if(|ch| SPECIAL_PARAMETERS.contains(ch)) else {
                return Ok(None);
            };
            name.push(ch);
        }
        let modifier = if is_length { Some(Modifier::Length) } else { self.modifier(quoting)? };
        Ok(Some(Part::Variable { name, modifier }))
    }

    fn modifier(&mut self, quoting: Quoting) -> Parsed<Option<Modifier>> {
        let has_colon = self.strip(":");
        Ok(Some(if let Some(operator) = self.next_if(|ch| "-=?+".contains(ch)) {
            let quoting = if quoting == Quoting::None { quoting } else { Quoting::Double };
            Modifier::Fallback { operator, for_empty: has_colon, word: self.word("}", quoting)? }
        } else if has_colon {
            let offset = self.word(":}", Quoting::Double)?;
            let length = self.strip(":").then(|| self.word("}", Quoting::Double)).transpose()?;
            Modifier::Slice { offset, length }
        } else if let Some(operator) = self.next_if(|ch| "#%".contains(ch)) {
            let longest = self.next_if(|ch| ch == operator).is_some();
            Modifier::Trim {
                pattern: self.word("}", Quoting::None)?,
                at_end: operator == '%',
                longest,
            }
        } else if !self.rest.starts_with("/#") && !self.rest.starts_with("/%") && self.strip("/") {
            let all = self.strip("/");
            let pattern = self.word("/}", Quoting::None)?;
            self.strip("/");
            Modifier::Replace { pattern, replacement: self.word("}", Quoting::None)?, all }
        } else {
            return Ok(None);
        }))
    }

    /// Reads `((…))`, provided that its two closing parentheses are adjacent.
    pub(super) fn double_parentheses(&mut self) -> Option<&'a str> {
        let text = self.rest.strip_prefix("((")?;
        let end = closing_parenthesis(text)?;
        self.rest = text[end..].strip_prefix("))")?;
        Some(&text[..end])
    }

    pub(super) fn expression(&self, text: &str) -> Parsed<Expression> {
        // Only bash removes quotes from an expression.
        let parse = |parser: &mut Parser| {
            parser.word(
                "",
                if parser.syntax.is_strict() { Quoting::HereDocument } else { Quoting::Double },
            )
        };
        let word = self.inner(text, parse)?.into_quoted();
        Ok(Expression { source: text.into(), word })
    }

    /// Reads the bodies of the here-documents that were opened on the line that has just ended.
    pub(super) fn here_documents(&mut self) -> Parsed<()> {
        for document in std::mem::take(&mut self.pending) {
            let mut text = String::new();
            loop {
                if self.rest.is_empty() && self.may_continue {
                    return Err(SyntaxError::OpenHereDocument(document.delimiter));
                }
                self.take_while(|ch| document.strips_tabs && ch == '\t');
                let start = self.rest;
                let line = self.take_while(|ch| ch != '\n');
                self.strip("\n");
                if line == document.delimiter || start.is_empty() {
                    break;
                }
                text.push_str(self.since(start));
            }
            let word = if document.is_quoted {
                Word::literal(&text)
            } else {
                self.inner(&text, |parser| parser.word("", Quoting::HereDocument))?
            };
            document.body.get_or_init(|| word.into_quoted());
        }
        Ok(())
    }
}

/// The position of the first unmatched `)`, without regard to quotes.
fn closing_parenthesis(text: &str) -> Option<usize> {
    let mut depth = 0;
    text.find(|ch| {
        depth += i64::from(ch == '(') - i64::from(ch == ')');
        depth < 0
    })
}
