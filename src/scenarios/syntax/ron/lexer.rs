//! The RON lexer.

use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::limits;
use crate::lookalike_characters::{self, LookalikeKind};
use crate::simulation_texts::diagnostics::{CodeText, input, ron_syntax, yaml_syntax};
use crate::source::{FileId, SourceFile, SourceLocation, Span};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum RonTokenKind {
    /// `(`, `[` or `{`.
    Open(char),
    /// `)`, `]` or `}`.
    Close(char),
    Comma,
    Colon,
    /// A string literal, with escapes resolved.
    Str(String),
    Int(i128),
    Float(f64),
    Word(String),
    /// An invalid token that has already been reported.
    Bad,
    End,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct RonToken {
    pub(super) kind: RonTokenKind,
    pub(super) span: Span,
}

/// Invalid tokens are reported and become [`RonTokenKind::Bad`].
///
/// Returns `None` if the text has too many tokens or errors.
pub(super) fn tokenize(
    file: &SourceFile,
    id: FileId,
    diagnostics: &mut Diagnostics,
) -> Option<Vec<RonToken>> {
    if let Some(at) = file.text.find('\0') {
        diagnostics.extend(lookalike_characters::lookalike_error('\0', (id, at)));
        return None;
    }
    let mut lexer = Lexer {
        text: &file.text,
        offset: 0,
        id,
        diagnostics,
        errors: 0,
        reported_codes: Vec::new(),
    };
    lexer.skip_attributes();
    let mut tokens = Vec::new();
    while lexer.errors < limits::DOCUMENT_ERRORS {
        lexer.skip_trivia();
        let token = lexer.next_token();
        if tokens.len() == limits::RON_TOKENS {
            let long = Diagnostic::error(
                &input::RON_TOO_LONG,
                SourceLocation { file: id, span: token.span },
            );
            lexer.diagnostics.push(long.arg("most", limits::RON_TOKENS.to_string()));
            return None;
        }
        let end = token.kind == RonTokenKind::End;
        tokens.push(token);
        if end {
            return Some(tokens);
        }
    }
    None
}

struct Lexer<'t, 'd> {
    text: &'t str,
    offset: usize,
    id: FileId,
    diagnostics: &'d mut Diagnostics,
    errors: usize,
    /// The diagnostic codes already reported, for errors that are reported once per file.
    reported_codes: Vec<&'static str>,
}

impl<'t> Lexer<'t, '_> {
    fn remaining_text(&self) -> &'t str {
        &self.text[self.offset..]
    }

    fn report(&mut self, code: &'static CodeText, span: Span) {
        let excerpt: String = self.text[span.start..span.end].chars().take(40).collect();
        let location = SourceLocation { file: self.id, span };
        self.diagnostics.push(Diagnostic::error(code, location).arg("found", excerpt));
        self.errors += 1;
    }

    fn report_once(&mut self, diagnostic: Option<Diagnostic>) {
        if let Some(diagnostic) =
            diagnostic.filter(|diagnostic| !self.reported_codes.contains(&diagnostic.code.code))
        {
            self.reported_codes.push(diagnostic.code.code);
            self.diagnostics.push(diagnostic);
        }
    }

    fn report_lookalike(&mut self, at: usize) {
        let ch = self.text[at..].chars().next();
        self.report_once(
            ch.and_then(|ch| lookalike_characters::lookalike_error(ch, (self.id, at))),
        );
    }

    /// Lexes a string that starts with a curly quote, up to the next quote of any kind.
    fn lex_curly_quoted_string(&mut self, start: usize) -> RonTokenKind {
        self.report_lookalike(start);
        let rest = self.remaining_text();
        let is_single = self.text[start..].starts_with(|first| first < '“');
        let closes = |ch: char| match ch {
            '\n' => true,
            '\'' | '‘'..='‛' => is_single,
            '"' | '“'..='‟' => !is_single,
            _ => false,
        };
        let end = rest.find(closes).unwrap_or(rest.len());
        self.offset += end + rest[end..].chars().next().map_or(0, char::len_utf8);
        RonTokenKind::Str(rest[..end].to_owned())
    }

    /// Skips leading attributes such as `#![enable(implicit_some)]`.
    fn skip_attributes(&mut self) {
        loop {
            self.skip_trivia();
            if !self.remaining_text().starts_with("#!") {
                return;
            }
            let end =
                self.remaining_text().find(']').map_or(self.remaining_text().len(), |end| end + 1);
            self.offset += end;
        }
    }

    /// Skips whitespace and comments. Block comments may be nested.
    fn skip_trivia(&mut self) {
        loop {
            let rest = self.remaining_text();
            let blank = rest.len() - rest.trim_start().len();
            self.offset += blank;
            let rest = self.remaining_text();
            if rest.starts_with("//") {
                self.offset += rest.find('\n').unwrap_or(rest.len());
            } else if rest.starts_with("/*") {
                self.skip_block_comment();
            } else if let Some(sign) = ["#", "--"]
                .into_iter()
                .find(|sign| rest.starts_with(sign) && !rest.starts_with("#!"))
            {
                let location = SourceLocation {
                    file: self.id,
                    span: Span::new(self.offset, self.offset + sign.len()),
                };
                let error = Diagnostic::error(&ron_syntax::RON_FOREIGN_COMMENT, location)
                    .arg("found", sign);
                self.report_once(Some(error.suggest(["//".to_owned()])));
                self.offset += rest.find('\n').unwrap_or(rest.len());
            } else if rest.starts_with("```") {
                let location =
                    SourceLocation { file: self.id, span: Span::new(self.offset, self.offset + 3) };
                self.report_once(Some(Diagnostic::error(&yaml_syntax::YAML_FENCE, location)));
                self.offset += rest.find('\n').unwrap_or(rest.len());
            } else if let Some(ch) = rest.chars().next().filter(|ch| is_invisible(*ch)) {
                self.report_lookalike(self.offset);
                self.offset += ch.len_utf8();
            } else if blank == 0 {
                return;
            }
        }
    }

    fn skip_block_comment(&mut self) {
        let start = self.offset;
        let mut depth = 0usize;
        while let Some(next) = self
            .remaining_text()
            .as_bytes()
            .windows(2)
            .position(|pair| matches!(pair, b"/*" | b"*/"))
        {
            let opens = self.remaining_text()[next..].starts_with("/*");
            self.offset += next + 2;
            depth = if opens { depth + 1 } else { depth.saturating_sub(1) };
            if depth == 0 {
                return;
            }
        }
        self.offset = self.text.len();
        self.report(&ron_syntax::RON_COMMENT, Span::new(start, start + 2));
    }

    fn next_token(&mut self) -> RonToken {
        let start = self.offset;
        let Some(first) = self.remaining_text().chars().next() else {
            return RonToken { kind: RonTokenKind::End, span: Span::new(start, start) };
        };
        self.offset += first.len_utf8();
        let kind = match first {
            '(' | '[' | '{' => RonTokenKind::Open(first),
            ')' | ']' | '}' => RonTokenKind::Close(first),
            ',' => RonTokenKind::Comma,
            ':' => RonTokenKind::Colon,
            '"' => self.lex_string(start),
            '\'' => self.lex_single_quoted(start),
            'r' if self.raw_string_hash_count().is_some() => self.lex_raw_string(start),
            '0'..='9' | '+' | '-' | '.' => self.lex_number(start),
            _ if is_word_start(first) => self.lex_identifier(start),
            _ if LookalikeKind::from_char(first) == Some(LookalikeKind::Quote) => {
                self.lex_curly_quoted_string(start)
            }
            _ => {
                self.report(&ron_syntax::RON_CHARACTER, Span::new(start, self.offset));
                RonTokenKind::Bad
            }
        };
        RonToken { kind, span: Span::new(start, self.offset) }
    }

    fn lex_identifier(&mut self, start: usize) -> RonTokenKind {
        let rest = self.remaining_text();
        let ends = |ch| !is_word_char(ch) && !is_invisible(ch);
        self.offset += rest.find(ends).unwrap_or(rest.len());
        let word = &self.text[start..self.offset];
        if let Some(at) = word.find(is_invisible) {
            self.report_lookalike(start + at);
        }
        RonTokenKind::Word(word.trim_start_matches("r#").replace(is_invisible, ""))
    }

    /// Lexes a double-quoted string, which may span lines.
    fn lex_string(&mut self, start: usize) -> RonTokenKind {
        let mut out = String::new();
        loop {
            let Some(ch) = self.remaining_text().chars().next() else {
                self.report_unclosed_string(start);
                return RonTokenKind::Bad;
            };
            self.offset += ch.len_utf8();
            match ch {
                '"' if out.contains('\n') && self.remaining_text().starts_with(is_word_char) => {
                    // A word follows directly, so this quote opens a new string and the previous one was
                    // never closed.
                    self.report_unclosed_string(start);
                    return RonTokenKind::Bad;
                }
                '"' => return RonTokenKind::Str(out),
                '\\' => self.lex_escape(&mut out),
                _ => out.push(ch),
            }
        }
    }

    /// Skips the rest of the line, so that lexing resumes on the next one.
    fn report_unclosed_string(&mut self, start: usize) {
        let line = self.text[start..].find('\n').map_or(self.text.len(), |end| start + end);
        self.offset = line;
        match self.text[start..line].rfind(['“', '”']) {
            Some(curly) => {
                self.report_lookalike(start + curly);
                self.offset = start + curly + '”'.len_utf8();
                self.errors += 1;
            }
            None => self.report(&ron_syntax::RON_STRING, Span::new(start, start + 1)),
        }
    }

    fn lex_escape(&mut self, out: &mut String) {
        let start = self.offset - 1;
        let Some(ch) = self.remaining_text().chars().next() else { return };
        self.offset += ch.len_utf8();
        let plain = match ch {
            'n' => Some('\n'),
            'r' => Some('\r'),
            't' => Some('\t'),
            '0' => Some('\0'),
            '\\' | '"' | '\'' => Some(ch),
            'x' => self.parse_hex_code_point(2),
            'u' => self.parse_unicode_escape(),
            _ => None,
        };
        match plain {
            Some(plain) => out.push(plain),
            None => {
                let braces = self.remaining_text().bytes().take(9).position(|byte| byte == b'}');
                let braces = braces.filter(|_| ch == 'u');
                let end = self.offset + braces.map_or(0, |end| end + 1);
                self.report(&ron_syntax::RON_ESCAPE, Span::new(start, end));
            }
        }
    }

    /// Parses exactly `digits` hexadecimal digits.
    fn parse_hex_code_point(&mut self, digits: usize) -> Option<char> {
        let hex = self.remaining_text().get(..digits)?;
        let ch = u32::from_str_radix(hex, 16).ok().and_then(char::from_u32)?;
        self.offset += digits;
        Some(ch)
    }

    /// Parses an escape such as `\u{11f}`.
    fn parse_unicode_escape(&mut self) -> Option<char> {
        let inner = self.remaining_text().strip_prefix('{')?;
        let end = inner.bytes().take(7).position(|byte| byte == b'}')?;
        let ch = u32::from_str_radix(&inner[..end], 16).ok().and_then(char::from_u32)?;
        self.offset += end + 2;
        Some(ch)
    }

    /// The number of `#` characters, if a raw string starts here.
    fn raw_string_hash_count(&self) -> Option<usize> {
        let hashes = self.remaining_text().bytes().take_while(|byte| *byte == b'#').count();
        self.remaining_text()[hashes..].starts_with('"').then_some(hashes)
    }

    fn lex_raw_string(&mut self, start: usize) -> RonTokenKind {
        let hashes = self.raw_string_hash_count().unwrap_or(0);
        self.offset += hashes + 1;
        let closing = format!("\"{}", "#".repeat(hashes));
        let Some(end) = self.remaining_text().find(&closing) else {
            self.report_unclosed_string(start);
            return RonTokenKind::Bad;
        };
        let text = self.remaining_text()[..end].to_owned();
        self.offset += end + closing.len();
        RonTokenKind::Str(text)
    }

    /// `'x'` is a char in RON. `'text'` is reported and treated as a string.
    fn lex_single_quoted(&mut self, start: usize) -> RonTokenKind {
        let end = self.remaining_text().find(['\'', '\n']);
        let Some(end) = end.filter(|end| self.remaining_text()[*end..].starts_with('\'')) else {
            self.report_unclosed_string(start);
            return RonTokenKind::Bad;
        };
        let text = self.remaining_text()[..end].to_owned();
        self.offset += end + 1;
        if text.chars().count() != 1 {
            self.report(&ron_syntax::RON_SINGLE_QUOTES, Span::new(start, self.offset));
        }
        RonTokenKind::Str(text)
    }

    fn lex_number(&mut self, start: usize) -> RonTokenKind {
        let rest = self.remaining_text();
        let mut end = 0;
        let mut before = self.text[start..self.offset].chars().next().unwrap_or('0');
        for ch in rest.chars() {
            let sign = matches!(ch, '+' | '-') && matches!(before, 'e' | 'E');
            if !is_word_char(ch) && ch != '.' && !sign {
                break;
            }
            end += ch.len_utf8();
            before = ch;
        }
        self.offset += end;
        let text = &self.text[start..self.offset];
        if let Some(kind) = parse_number(&text.replace('_', "")) {
            return kind;
        }
        let unit = text.bytes().next().is_some_and(|byte| byte.is_ascii_digit())
            && text.bytes().last().is_some_and(|byte| byte.is_ascii_alphabetic());
        let code = if unit { &ron_syntax::RON_UNIT } else { &ron_syntax::RON_NUMBER };
        self.report(code, Span::new(start, self.offset));
        RonTokenKind::Bad
    }
}

fn parse_number(text: &str) -> Option<RonTokenKind> {
    let (sign, digits) = match text.strip_prefix('-') {
        Some(rest) => (-1, rest),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    };
    for (prefix, radix) in [("0x", 16), ("0b", 2), ("0o", 8)] {
        if let Some(digits) = digits.strip_prefix(prefix) {
            let digits =
                Some(digits).filter(|digits| digits.bytes().all(|byte| byte.is_ascii_hexdigit()));
            return i64::from_str_radix(digits?, radix)
                .ok()
                .map(|value| RonTokenKind::Int(sign * i128::from(value)));
        }
    }
    if !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit()) {
        let fits = |value: &i128| *value <= i128::from(u64::MAX);
        return digits
            .parse::<i128>()
            .ok()
            .filter(fits)
            .map(|value| RonTokenKind::Int(sign * value));
    }
    let mut chars = digits.bytes();
    let is_numeric =
        chars.all(|byte| byte.is_ascii_digit() || matches!(byte, b'.' | b'e' | b'E' | b'+' | b'-'));
    let float: Option<f64> = is_numeric.then_some(text).and_then(|text| text.parse().ok());
    float.filter(|float| float.is_finite()).map(RonTokenKind::Float)
}

fn is_invisible(ch: char) -> bool {
    !ch.is_whitespace() && LookalikeKind::from_char(ch) == Some(LookalikeKind::Invisible)
}

fn is_word_start(ch: char) -> bool {
    ch == '_' || ch.is_alphabetic()
}

fn is_word_char(ch: char) -> bool {
    ch == '_' || ch.is_alphanumeric()
}
