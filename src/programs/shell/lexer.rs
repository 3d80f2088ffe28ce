//! Splits a script into words and operators: quotes, escapes, comments, redirections, expansions.
//!
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.2 to 2.7.

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum WordPart {
    /// Literal text.
    Text(String),
    /// A variable expansion, such as `$NAME`, `${NAME}` or `${NAME:-default}`.
    Variable {
        name: String,
        default: Option<Box<VariableFallback>>,
    },
    /// A variable expansion that removes a prefix or suffix: `${NAME#pattern}`, `${NAME%pattern}`, or the
    /// `##` and `%%` forms.
    Trimmed {
        name: String,
        pattern: ShellWord,
        at_end: bool,
        longest: bool,
    },
    /// A command substitution, written with `$(…)` or backticks.
    CommandSubstitution(String),
    /// An arithmetic expansion: `$((…))`.
    Arithmetic(String),
    Unsupported,
}

/// The fallback for an unset variable: `${NAME:-word}`, `${NAME-word}`, `${NAME:=word}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct VariableFallback {
    pub(super) word: ShellWord,
    /// Whether the fallback also applies to an empty value.
    pub(super) for_empty: bool,
    /// Whether the fallback is assigned to the variable.
    pub(super) assigns: bool,
    /// Whether the script exits with `word` as the error message.
    pub(super) is_error: bool,
}

/// A word before its expansion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ShellWord {
    pub(super) parts: Vec<WordPart>,
    /// Whether any part is quoted. A quoted word is never a keyword.
    pub(super) quoted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ShellToken {
    Word(ShellWord),
    /// `;` (also for the end of a line), `;;`, `&`, `&&`, `|`, `||`, `(`, `)`.
    Operator(&'static str),
    /// A redirection to a file. The fields are the target, whether stdout is redirected, and whether output
    /// is appended.
    Redirect(ShellWord, bool, bool),
    /// Redirects stdout to stderr: `>&2`.
    StdoutToStderr,
    /// Redirects stderr to stdout: `2>&1`.
    StderrToStdout,
    /// An arithmetic command: `((…))`.
    Arithmetic(String),
}

impl ShellWord {
    /// The text of the word if it has no quotes or expansions.
    pub(super) fn as_literal(&self) -> Option<&str> {
        match self.parts.as_slice() {
            [WordPart::Text(text)] if !self.quoted => Some(text),
            _ => None,
        }
    }

    fn push(&mut self, ch: char) {
        if let Some(WordPart::Text(text)) = self.parts.last_mut() {
            text.push(ch);
        } else {
            self.parts.push(WordPart::Text(ch.to_string()));
        }
    }
}

/// Returns `None` if a quote or bracket is not closed.
pub(super) fn tokenize(script: &str) -> Option<Vec<ShellToken>> {
    let mut lexer = ShellLexer::new(script, 0);
    let mut tokens = Vec::new();
    while let Some(token) = lexer.next_token()? {
        tokens.push(token);
    }
    Some(tokens)
}

struct ShellLexer {
    chars: Vec<char>,
    position: usize,
    /// Delimiters of the here-documents that start on the next line.
    heredoc_delimiters: Vec<String>,
    /// Whether the next redirection applies to a descriptor other than stdout.
    is_other_stream: bool,
    /// The nesting depth of `${…}` expansions.
    depth: u32,
}

/// Characters that end an unquoted word.
const METACHARACTERS: &str = " \t\n;&|()<>";
/// The nesting limit for `${…}` expansions.
const MAX_DEPTH: u32 = 10;
const MAX_ARITHMETIC_LEN: usize = 256;

impl ShellLexer {
    fn new(text: &str, depth: u32) -> Self {
        let chars = text.chars().collect();
        ShellLexer {
            chars,
            position: 0,
            heredoc_delimiters: Vec::new(),
            is_other_stream: false,
            depth,
        }
    }

    fn peek(&self, ahead: usize) -> Option<char> {
        self.chars.get(self.position + ahead).copied()
    }

    fn next_char(&mut self) -> Option<char> {
        let ch = self.peek(0)?;
        self.position += 1;
        Some(ch)
    }

    fn consume_char(&mut self, expected: char) -> bool {
        let found = self.peek(0) == Some(expected);
        self.position += usize::from(found);
        found
    }

    /// Returns `Some(None)` at the end of input and `None` on a syntax error.
    fn next_token(&mut self) -> Option<Option<ShellToken>> {
        loop {
            let Some(ch) = self.peek(0) else { return Some(None) };
            match ch {
                ' ' | '\t' | '\r' => self.position += 1,
                '\\' if self.peek(1) == Some('\n') => self.position += 2,
                '#' => {
                    while self.peek(0).is_some_and(|ch| ch != '\n') {
                        self.position += 1;
                    }
                }
                '\n' => {
                    self.position += 1;
                    self.skip_here_documents();
                    return Some(Some(ShellToken::Operator(";")));
                }
                '&' if self.peek(1) == Some('>') => self.position += 1,
                '(' if self.peek(1) == Some('(') => {
                    let expr = self.read_arithmetic().map(ShellToken::Arithmetic);
                    return Some(Some(
                        expr.unwrap_or_else(|| ShellToken::Operator(self.read_operator(ch))),
                    ));
                }
                ';' | '&' | '|' | '(' | ')' => {
                    return Some(Some(ShellToken::Operator(self.read_operator(ch))));
                }
                '<' | '>' => {
                    if let Some(token) = self.read_redirection()? {
                        return Some(Some(token));
                    }
                }
                _ => {
                    let word = self.read_word(METACHARACTERS)?;
                    let number = word
                        .as_literal()
                        .is_some_and(|text| text.bytes().all(|ch| ch.is_ascii_digit()));
                    // In `2>file`, the number is a file descriptor, not an argument.
                    if !(number && matches!(self.peek(0), Some('<' | '>'))) {
                        return Some(Some(ShellToken::Word(word)));
                    }
                    self.is_other_stream = word.as_literal() != Some("1");
                }
            }
        }
    }

    /// Reads an arithmetic command, `((…))`, provided that its two closing parentheses are adjacent.
    fn read_arithmetic(&mut self) -> Option<String> {
        let rest = self.chars.get(self.position + 2..)?;
        let mut depth = 0u32;
        let end = rest.iter().take(MAX_ARITHMETIC_LEN).position(|ch| {
            let closes = *ch == ')' && depth == 0;
            match ch {
                '(' => depth += 1,
                ')' => depth = depth.saturating_sub(1),
                _ => {}
            }
            closes
        })?;
        (rest.get(end + 1) == Some(&')')).then_some(())?;
        let text = rest[..end].iter().collect();
        self.position += end + 4;
        Some(text)
    }

    fn read_operator(&mut self, ch: char) -> &'static str {
        self.position += 1;
        match ch {
            ';' if self.consume_char(';') => ";;",
            ';' => ";",
            '&' if self.consume_char('&') => "&&",
            '&' => "&",
            '|' if self.consume_char('|') => "||",
            '|' => {
                self.consume_char('&');
                "|"
            }
            '(' => "(",
            _ => ")",
        }
    }

    /// Reads `>`, `>>`, `<`, `2>&1` or `<<END`. Only output redirections produce a token.
    fn read_redirection(&mut self) -> Option<Option<ShellToken>> {
        let first = self.next_char();
        let is_output = !std::mem::take(&mut self.is_other_stream);
        let writes = first == Some('>');
        let appends = writes && self.peek(0) == Some('>');
        let is_heredoc = !writes && self.consume_char('<');
        let is_here_string = is_heredoc && self.consume_char('<');
        if !is_heredoc && self.consume_char('(') {
            self.read_balanced('(', ')')?;
            return Some(None);
        }
        while matches!(self.peek(0), Some('>' | '|' | '-')) {
            self.position += 1;
        }
        let stream = self.consume_char('&');
        while matches!(self.peek(0), Some(' ' | '\t')) {
            self.position += 1;
        }
        let target = self.read_word(METACHARACTERS)?;
        if is_heredoc && !is_here_string {
            let text = |part: &WordPart| {
                if let WordPart::Text(text) = part { text.clone() } else { String::new() }
            };
            self.heredoc_delimiters.push(target.parts.iter().map(text).collect());
        }
        let to_stream = stream && target.as_literal().is_some_and(|text| text.len() == 1);
        if to_stream {
            if writes && !is_output && target.as_literal() == Some("1") {
                return Some(Some(ShellToken::StderrToStdout));
            }
            let to_stderr = writes && is_output && target.as_literal() != Some("1");
            return Some(to_stderr.then_some(ShellToken::StdoutToStderr));
        }
        Some(writes.then_some(ShellToken::Redirect(target, is_output, appends)))
    }

    fn skip_here_documents(&mut self) {
        for end in std::mem::take(&mut self.heredoc_delimiters) {
            while self.position < self.chars.len() {
                let rest = &self.chars[self.position..];
                let length = rest.iter().position(|ch| *ch == '\n').unwrap_or(rest.len());
                let line: String = rest[..length].iter().collect();
                self.position += (length + 1).min(rest.len());
                if line.trim_start_matches('\t') == end {
                    break;
                }
            }
        }
    }

    fn read_word(&mut self, delimiters: &str) -> Option<ShellWord> {
        let mut word = ShellWord::default();
        while let Some(ch) = self.peek(0) {
            // An array: `names=(a b c)`.
            let array = ch == '('
                && matches!(word.parts.last(), Some(WordPart::Text(text)) if text.ends_with('='));
            if delimiters.contains(ch) && !array {
                break;
            }
            self.position += 1;
            match ch {
                '(' if array => {
                    self.read_balanced('(', ')')?;
                    word.parts.push(WordPart::Unsupported);
                }
                '\\' => match self.next_char() {
                    Some('\n') | None => {}
                    Some(escaped) => {
                        word.quoted = true;
                        word.push(escaped);
                    }
                },
                '\'' => {
                    word.quoted = true;
                    word.parts.push(WordPart::Text(self.read_until('\'')?));
                }
                '"' => self.read_double_quoted(&mut word)?,
                '$' | '`' => {
                    let part = self.read_expansion(ch)?;
                    word.parts.push(part);
                }
                _ => word.push(ch),
            }
        }
        Some(word)
    }

    fn read_double_quoted(&mut self, word: &mut ShellWord) -> Option<()> {
        word.quoted = true;
        word.parts.push(WordPart::Text(String::new()));
        loop {
            match self.next_char()? {
                '"' => return Some(()),
                '\\' => match self.next_char()? {
                    '\n' => {}
                    escaped if "$`\"\\".contains(escaped) => word.push(escaped),
                    other => {
                        word.push('\\');
                        word.push(other);
                    }
                },
                ch @ ('$' | '`') => {
                    let part = self.read_expansion(ch)?;
                    word.parts.push(part);
                }
                ch => word.push(ch),
            }
        }
    }

    fn read_until(&mut self, end: char) -> Option<String> {
        let rest = &self.chars[self.position..];
        let length = rest.iter().position(|ch| *ch == end)?;
        let text = rest[..length].iter().collect();
        self.position += length + 1;
        Some(text)
    }

    /// Reads up to the bracket that matches the opening bracket just consumed.
    fn read_balanced(&mut self, open: char, close: char) -> Option<String> {
        let start = self.position;
        let mut depth = 1;
        while depth > 0 {
            match self.next_char()? {
                '\'' => drop(self.read_until('\'')?),
                '"' => drop(self.read_until('"')?),
                '\\' => drop(self.next_char()),
                ch if ch == open => depth += 1,
                ch if ch == close => depth -= 1,
                _ => {}
            }
        }
        Some(self.chars[start..self.position - 1].iter().collect())
    }

    fn read_expansion(&mut self, first: char) -> Option<WordPart> {
        if first == '`' {
            return Some(WordPart::CommandSubstitution(self.read_until('`')?));
        }
        let simple = |name: String| WordPart::Variable { name, default: None };
        Some(match self.peek(0) {
            Some('(') => {
                self.position += 1;
                let inner = self.read_balanced('(', ')')?;
                // Each level is tokenized again when it runs, so the cost grows with the depth.
                if is_nested_too_deeply(&inner) {
                    return Some(WordPart::Unsupported);
                }
                let expr = inner.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
                expr.map(|expr| WordPart::Arithmetic(expr.to_owned()))
                    .unwrap_or(WordPart::CommandSubstitution(inner))
            }
            Some('{') => {
                self.position += 1;
                let inner = self.read_balanced('{', '}')?;
                parse_braced_expansion(&inner, self.depth)
            }
            Some(ch) if "?#@*$!-0123456789".contains(ch) => {
                self.position += 1;
                simple(ch.to_string())
            }
            Some(ch) if is_name_char(ch) => {
                let mut name = String::new();
                while let Some(ch) = self.peek(0).filter(|ch| is_name_char(*ch)) {
                    name.push(ch);
                    self.position += 1;
                }
                simple(name)
            }
            _ => WordPart::Text("$".to_owned()),
        })
    }
}

/// Whether the brackets in `$(…)` nest beyond the limit.
fn is_nested_too_deeply(inner: &str) -> bool {
    let mut depth = 1_u32;
    inner.bytes().any(|ch| {
        depth = (depth + u32::from(ch == b'(')).saturating_sub(u32::from(ch == b')'));
        depth > super::parser::MAX_DEPTH
    })
}

/// Whether a character is valid in a variable name.
pub(super) const fn is_name_char(ch: char) -> bool {
    ch.is_ascii_alphanumeric() || ch == '_'
}

/// Parses `${NAME}`, `${NAME:-default}`, `${NAME:?message}` and `${NAME##pattern}`. Other forms are
/// unsupported.
fn parse_braced_expansion(inner: &str, depth: u32) -> WordPart {
    let end = inner.find(|ch| !is_name_char(ch)).unwrap_or(inner.len());
    let (name, rest) = inner.split_at(end);
    let op = ["##", "%%", "#", "%"].into_iter().find(|op| rest.starts_with(op));
    if let Some(op) = op.filter(|_| !name.is_empty() && depth < MAX_DEPTH) {
        let pattern = ShellLexer::new(&rest[op.len()..], depth + 1).read_word("");
        let (name, at_end, longest) = (name.to_owned(), op.starts_with('%'), op.len() == 2);
        let trimmed = |pattern| WordPart::Trimmed { name, pattern, at_end, longest };
        return pattern.filter(|word| !word.quoted).map_or(WordPart::Unsupported, trimmed);
    }
    let (rest, for_empty) = rest.strip_prefix(':').map_or((rest, false), |rest| (rest, true));
    let simple = rest.is_empty() && !for_empty;
    let default = rest.strip_prefix(['-', '=', '?']).filter(|_| depth < MAX_DEPTH);
    let word = default.and_then(|text| ShellLexer::new(text, depth + 1).read_word(""));
    let (assigns, is_error) = (rest.starts_with('='), rest.starts_with('?'));
    let default = word.map(|word| VariableFallback { word, for_empty, assigns, is_error });
    if name.is_empty() || !simple && default.is_none() {
        return WordPart::Unsupported;
    }
    WordPart::Variable { name: name.to_owned(), default: default.map(Box::new) }
}
