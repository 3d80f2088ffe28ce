//! Splits a script into words and operators: quotes, escapes, comments, redirections, expansions.
//!
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.2 to 2.7.

/// A piece of a word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// As it stands there.
    Text(String),
    /// `$NAME`, `${NAME}`, `${NAME:-default}`.
    Variable { name: String, default: Option<Box<Fallback>> },
    /// `${NAME#pattern}`, `${NAME%pattern}`, and the same with the sign twice.
    Trimmed { name: String, pattern: Word, at_end: bool, longest: bool },
    /// What a command prints: `$(…)`, `` `…` ``.
    Printed(String),
    /// `$((…))`.
    Sum(String),
    /// Something that is not read.
    Unread,
}

/// What stands for a variable that has no value: `${NAME:-word}`, `${NAME-word}`, `${NAME:=word}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Fallback {
    pub(super) word: Word,
    /// An empty value counts as none.
    pub(super) for_empty: bool,
    /// The variable has this value from now on.
    pub(super) assigns: bool,
    /// The word is an error, and the script ends with it.
    pub(super) ends: bool,
}

/// A word before its expansion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Word {
    pub(super) parts: Vec<Part>,
    /// A part of it was quoted, so it is no keyword.
    pub(super) quoted: bool,
}

/// A word or a sign of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Token {
    Word(Word),
    /// `;` (also for the end of a line), `;;`, `&`, `&&`, `|`, `||`, `(`, `)`.
    Sign(&'static str),
    /// A stream goes to this file; whether that is the standard output; whether it appends.
    Into(Word, bool, bool),
    /// `>&2`: the standard output goes where errors go.
    ToErrors,
    /// `2>&1`: errors go where the standard output goes.
    JoinsErrors,
    /// `((…))`.
    Sum(String),
}

impl Word {
    /// The word, if it is plain text without quotes: a keyword, a sign, a simple name.
    pub(super) fn plain(&self) -> Option<&str> {
        match self.parts.as_slice() {
            [Part::Text(text)] if !self.quoted => Some(text),
            _ => None,
        }
    }

    fn push(&mut self, letter: char) {
        if let Some(Part::Text(text)) = self.parts.last_mut() {
            text.push(letter);
        } else {
            self.parts.push(Part::Text(letter.to_string()));
        }
    }
}

/// Cuts a script; none when a quote or a bracket is not closed.
pub(super) fn cut(script: &str) -> Option<Vec<Token>> {
    let mut cutter = Cutter::over(script, 0);
    let mut tokens = Vec::new();
    while let Some(token) = cutter.token()? {
        tokens.push(token);
    }
    Some(tokens)
}

struct Cutter {
    letters: Vec<char>,
    place: usize,
    /// Ends of here-documents that begin with the next line.
    here: Vec<String>,
    /// The number before the next redirection is not that of the standard output.
    is_other_stream: bool,
    /// How many defaults stand around this text.
    depth: u32,
}

/// Letters that end a word outside of quotes.
const ENDS: &str = " \t\n;&|()<>";
/// More defaults within defaults are in no honest script.
const DEPTH_MAX: u32 = 10;
/// A longer sum is none.
const SUM_MAX: usize = 256;

impl Cutter {
    fn over(text: &str, depth: u32) -> Self {
        let letters = text.chars().collect();
        Cutter { letters, place: 0, here: Vec::new(), is_other_stream: false, depth }
    }

    fn peek(&self, ahead: usize) -> Option<char> {
        self.letters.get(self.place + ahead).copied()
    }

    fn take(&mut self) -> Option<char> {
        let letter = self.peek(0)?;
        self.place += 1;
        Some(letter)
    }

    fn eat(&mut self, wanted: char) -> bool {
        let there = self.peek(0) == Some(wanted);
        self.place += usize::from(there);
        there
    }

    /// The next token, or none at the end. The outer none: the script is broken.
    fn token(&mut self) -> Option<Option<Token>> {
        loop {
            let Some(letter) = self.peek(0) else { return Some(None) };
            match letter {
                ' ' | '\t' | '\r' => self.place += 1,
                '\\' if self.peek(1) == Some('\n') => self.place += 2,
                '#' => {
                    while self.peek(0).is_some_and(|letter| letter != '\n') {
                        self.place += 1;
                    }
                }
                '\n' => {
                    self.place += 1;
                    self.skip_here_documents();
                    return Some(Some(Token::Sign(";")));
                }
                '&' if self.peek(1) == Some('>') => self.place += 1,
                '(' if self.peek(1) == Some('(') => {
                    let sum = self.sum().map(Token::Sum);
                    return Some(Some(sum.unwrap_or_else(|| Token::Sign(self.sign(letter)))));
                }
                ';' | '&' | '|' | '(' | ')' => return Some(Some(Token::Sign(self.sign(letter)))),
                '<' | '>' => {
                    if let Some(token) = self.redirection()? {
                        return Some(Some(token));
                    }
                }
                _ => {
                    let word = self.word(ENDS)?;
                    let number = word
                        .plain()
                        .is_some_and(|text| text.bytes().all(|letter| letter.is_ascii_digit()));
                    // `2>file`: the number of a stream is no argument.
                    if !(number && matches!(self.peek(0), Some('<' | '>'))) {
                        return Some(Some(Token::Word(word)));
                    }
                    self.is_other_stream = word.plain() != Some("1");
                }
            }
        }
    }

    /// `((…))`, if both brackets close together.
    fn sum(&mut self) -> Option<String> {
        let rest = self.letters.get(self.place + 2..)?;
        let mut depth = 0u32;
        let end = rest.iter().take(SUM_MAX).position(|letter| {
            let closes = *letter == ')' && depth == 0;
            match letter {
                '(' => depth += 1,
                ')' => depth = depth.saturating_sub(1),
                _ => {}
            }
            closes
        })?;
        (rest.get(end + 1) == Some(&')')).then_some(())?;
        let text = rest[..end].iter().collect();
        self.place += end + 4;
        Some(text)
    }

    fn sign(&mut self, letter: char) -> &'static str {
        self.place += 1;
        match letter {
            ';' if self.eat(';') => ";;",
            ';' => ";",
            '&' if self.eat('&') => "&&",
            '&' => "&",
            '|' if self.eat('|') => "||",
            '|' => {
                self.eat('&');
                "|"
            }
            '(' => "(",
            _ => ")",
        }
    }

    /// `>`, `>>`, `<`, `2>&1`, `<<END`: only files that are written are told of.
    fn redirection(&mut self) -> Option<Option<Token>> {
        let first = self.take();
        let is_output = !std::mem::take(&mut self.is_other_stream);
        let writes = first == Some('>');
        let appends = writes && self.peek(0) == Some('>');
        let here = !writes && self.eat('<');
        let line = here && self.eat('<');
        if !here && self.eat('(') {
            self.enclosed('(', ')')?;
            return Some(None);
        }
        while matches!(self.peek(0), Some('>' | '|' | '-')) {
            self.place += 1;
        }
        let stream = self.eat('&');
        while matches!(self.peek(0), Some(' ' | '\t')) {
            self.place += 1;
        }
        let target = self.word(ENDS)?;
        if here && !line {
            let text = |part: &Part| {
                if let Part::Text(text) = part { text.clone() } else { String::new() }
            };
            self.here.push(target.parts.iter().map(text).collect());
        }
        let to_stream = stream && target.plain().is_some_and(|text| text.len() == 1);
        if to_stream {
            if writes && !is_output && target.plain() == Some("1") {
                return Some(Some(Token::JoinsErrors));
            }
            let is_aside = writes && is_output && target.plain() != Some("1");
            return Some(is_aside.then_some(Token::ToErrors));
        }
        Some(writes.then_some(Token::Into(target, is_output, appends)))
    }

    fn skip_here_documents(&mut self) {
        for end in std::mem::take(&mut self.here) {
            while self.place < self.letters.len() {
                let rest = &self.letters[self.place..];
                let length = rest.iter().position(|letter| *letter == '\n').unwrap_or(rest.len());
                let line: String = rest[..length].iter().collect();
                self.place += (length + 1).min(rest.len());
                if line.trim_start_matches('\t') == end {
                    break;
                }
            }
        }
    }

    /// A word up to one of the letters in `ends`.
    fn word(&mut self, ends: &str) -> Option<Word> {
        let mut word = Word::default();
        while let Some(letter) = self.peek(0) {
            // An array: `names=(a b c)`.
            let array = letter == '('
                && matches!(word.parts.last(), Some(Part::Text(text)) if text.ends_with('='));
            if ends.contains(letter) && !array {
                break;
            }
            self.place += 1;
            match letter {
                '(' if array => {
                    self.enclosed('(', ')')?;
                    word.parts.push(Part::Unread);
                }
                '\\' => match self.take() {
                    Some('\n') | None => {}
                    Some(escaped) => {
                        word.quoted = true;
                        word.push(escaped);
                    }
                },
                '\'' => {
                    word.quoted = true;
                    word.parts.push(Part::Text(self.until('\'')?));
                }
                '"' => self.quoted(&mut word)?,
                '$' | '`' => {
                    let part = self.expansion(letter)?;
                    word.parts.push(part);
                }
                _ => word.push(letter),
            }
        }
        Some(word)
    }

    fn quoted(&mut self, word: &mut Word) -> Option<()> {
        word.quoted = true;
        word.parts.push(Part::Text(String::new()));
        loop {
            match self.take()? {
                '"' => return Some(()),
                '\\' => match self.take()? {
                    '\n' => {}
                    escaped if "$`\"\\".contains(escaped) => word.push(escaped),
                    other => {
                        word.push('\\');
                        word.push(other);
                    }
                },
                letter @ ('$' | '`') => {
                    let part = self.expansion(letter)?;
                    word.parts.push(part);
                }
                letter => word.push(letter),
            }
        }
    }

    fn until(&mut self, end: char) -> Option<String> {
        let rest = &self.letters[self.place..];
        let length = rest.iter().position(|letter| *letter == end)?;
        let text = rest[..length].iter().collect();
        self.place += length + 1;
        Some(text)
    }

    /// What stands before the closing bracket that belongs to the opening one before this place.
    fn enclosed(&mut self, open: char, close: char) -> Option<String> {
        let start = self.place;
        let mut depth = 1;
        while depth > 0 {
            match self.take()? {
                '\'' => drop(self.until('\'')?),
                '"' => drop(self.until('"')?),
                '\\' => drop(self.take()),
                letter if letter == open => depth += 1,
                letter if letter == close => depth -= 1,
                _ => {}
            }
        }
        Some(self.letters[start..self.place - 1].iter().collect())
    }

    fn expansion(&mut self, first: char) -> Option<Part> {
        if first == '`' {
            return Some(Part::Printed(self.until('`')?));
        }
        let simple = |name: String| Part::Variable { name, default: None };
        Some(match self.peek(0) {
            Some('(') => {
                self.place += 1;
                let inside = self.enclosed('(', ')')?;
                // Every level is cut again when it runs, so the cost grows with the depth.
                if is_too_deep(&inside) {
                    return Some(Part::Unread);
                }
                let sum = inside.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
                sum.map(|sum| Part::Sum(sum.to_owned())).unwrap_or(Part::Printed(inside))
            }
            Some('{') => {
                self.place += 1;
                let inside = self.enclosed('{', '}')?;
                braced(&inside, self.depth)
            }
            Some(letter) if "?#@*$!-0123456789".contains(letter) => {
                self.place += 1;
                simple(letter.to_string())
            }
            Some(letter) if is_name(letter) => {
                let mut name = String::new();
                while let Some(letter) = self.peek(0).filter(|letter| is_name(*letter)) {
                    name.push(letter);
                    self.place += 1;
                }
                simple(name)
            }
            _ => Part::Text("$".to_owned()),
        })
    }
}

/// Whether the brackets in `$(…)` nest beyond the limit.
fn is_too_deep(inside: &str) -> bool {
    let mut depth = 1_u32;
    inside.bytes().any(|letter| {
        depth = (depth + u32::from(letter == b'(')).saturating_sub(u32::from(letter == b')'));
        depth > super::parser::DEPTH_MAX
    })
}

/// Whether a letter may stand in the name of a variable.
pub(super) const fn is_name(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || letter == '_'
}

/// `${NAME}`, `${NAME:-default}`, `${NAME:?why}` and `${NAME##pattern}`; what else can stand there is not read.
fn braced(inside: &str, depth: u32) -> Part {
    let end = inside.find(|letter| !is_name(letter)).unwrap_or(inside.len());
    let (name, rest) = inside.split_at(end);
    let sign = ["##", "%%", "#", "%"].into_iter().find(|own| rest.starts_with(own));
    if let Some(sign) = sign.filter(|_| !name.is_empty() && depth < DEPTH_MAX) {
        let pattern = Cutter::over(&rest[sign.len()..], depth + 1).word("");
        let (name, at_end, longest) = (name.to_owned(), sign.starts_with('%'), sign.len() == 2);
        let trimmed = |pattern| Part::Trimmed { name, pattern, at_end, longest };
        return pattern.filter(|own| !own.quoted).map_or(Part::Unread, trimmed);
    }
    let (rest, for_empty) = rest.strip_prefix(':').map_or((rest, false), |rest| (rest, true));
    let simple = rest.is_empty() && !for_empty;
    let default = rest.strip_prefix(['-', '=', '?']).filter(|_| depth < DEPTH_MAX);
    let word = default.and_then(|text| Cutter::over(text, depth + 1).word(""));
    let (assigns, ends) = (rest.starts_with('='), rest.starts_with('?'));
    let default = word.map(|word| Fallback { word, for_empty, assigns, ends });
    if name.is_empty() || !simple && default.is_none() {
        return Part::Unread;
    }
    Part::Variable { name: name.to_owned(), default: default.map(Box::new) }
}
