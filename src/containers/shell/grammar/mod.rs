//! The syntax tree of a script.
//!
//! | File | Contents |
//! |---|---|
//! | `parser` `redirections` | lists, pipelines and compound commands; redirections |
//! | `words` | quotes, expansions, here-documents |
//!
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.2 to 2.10.

mod parser;
mod redirections;
mod words;

use std::fmt;
use std::sync::{Arc, OnceLock};

pub use parser::parse_script;
pub(crate) use parser::{Repetition, check_line, parse_line};

/// The shell whose grammar the parser follows.
///
/// Source: the shell output recorded by `.ci/record-shells`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Syntax {
    /// The shell is unknown, so the syntax of BusyBox and the common syntax of bash are accepted.
    #[default]
    Any,
    Bash,
    Ash,
    Dash,
}

impl Syntax {
    /// Whether the shell rejects the syntax that only bash has.
    pub(crate) const fn is_strict(self) -> bool {
        matches!(self, Self::Ash | Self::Dash)
    }
}

/// A command. Cloning it is cheap.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Node {
    Simple(Arc<SimpleCommand>),
    /// `[[ … ]]`. Operators are literal words.
    Test(Arc<[Word]>),
    List(Arc<[Node]>),
    /// `((…))`.
    Arithmetic(Arc<Expression>),
    /// `a && b || c`. The flag is true for a command that follows `&&`.
    Chain(Arc<Node>, Arc<[(bool, Node)]>),
    Not(Arc<Node>),
    Pipe(Arc<[Node]>),
    /// `command &`, with its text for `jobs`.
    Background(Arc<Node>, Arc<str>),
    Subshell(Arc<Node>),
    /// A compound command with redirections.
    Redirected(Arc<Node>, Arc<[Redirect]>),
    /// The condition and the two branches.
    If(Arc<(Node, Node, Node)>),
    While(Arc<WhileLoop>),
    For {
        name: Arc<str>,
        words: Arc<[Word]>,
        body: Arc<Node>,
    },
    Case {
        word: Arc<Word>,
        arms: Arc<[(Vec<Word>, Node)]>,
    },
    Function {
        name: Arc<str>,
        body: Arc<Node>,
    },
}

/// `while`, `until` or `for ((…))`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WhileLoop {
    pub until: bool,
    pub test: Node,
    pub body: Node,
    /// Evaluated after each iteration.
    pub step: Option<Arc<Expression>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SimpleCommand {
    pub assignments: Vec<(String, Word)>,
    pub words: Vec<Word>,
    pub redirects: Vec<Redirect>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Redirect {
    pub fd: u8,
    pub kind: RedirectKind,
    /// The target word. It is set later for a here-document, whose text begins only on the next line.
    target: Arc<OnceLock<Word>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RedirectKind {
    Read,
    Write,
    /// `>|`
    Overwrite,
    Append,
    /// `<>`
    ReadWrite,
    /// `>&` or `<&`
    Duplicate,
    /// A here-document or here-string.
    Text,
}

impl Redirect {
    fn new(fd: u8, kind: RedirectKind, target: Word) -> Self {
        Self { fd, kind, target: Arc::new(target.into()) }
    }

    pub fn target(&self) -> &Word {
        self.target.get_or_init(Word::default)
    }
}

/// A word before its expansion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Word {
    pub parts: Vec<Part>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    Text(String),
    /// Text in quotes or after a backslash.
    Quoted(Word),
    Variable {
        name: String,
        modifier: Option<Modifier>,
    },
    /// `$(…)` or backticks.
    Substitution {
        source: String,
        body: Node,
    },
    Arithmetic(Expression),
    /// The source text of a bash feature that is not simulated, such as an array.
    Unsupported(String),
}

/// An arithmetic expression, which is expanded as a word before it is evaluated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expression {
    pub source: String,
    pub word: Word,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Modifier {
    /// `${#NAME}`
    Length,
    /// `${NAME:-word}`. The operator is one of `-=?+`. `for_empty` is true if a colon precedes the operator.
    Fallback { operator: char, for_empty: bool, word: Word },
    /// `${NAME#pattern}`, and `##`, `%`, `%%`.
    Trim { pattern: Word, at_end: bool, longest: bool },
    /// `${NAME/pattern/replacement}`, and `//`.
    Replace { pattern: Word, replacement: Word, all: bool },
    /// `${NAME:offset:length}`
    Slice { offset: Word, length: Option<Word> },
}

impl Word {
    fn literal(text: &str) -> Self {
        Self { parts: vec![Part::Text(text.to_owned())] }
    }

    fn into_quoted(self) -> Self {
        Self { parts: vec![Part::Quoted(self)] }
    }

    fn push(&mut self, ch: char) {
        if let Some(Part::Text(text)) = self.parts.last_mut() {
            text.push(ch);
        } else {
            self.parts.push(Part::Text(ch.into()));
        }
    }

    /// The text of the word if it has no quotes or expansions.
    pub fn as_literal(&self) -> Option<&str> {
        if let [Part::Text(text)] = self.parts.as_slice() { Some(text) } else { None }
    }

    /// Whether any part is quoted.
    pub fn is_quoted(&self) -> bool {
        self.parts.iter().any(|part| matches!(part, Part::Quoted(_)))
    }

    /// Splits `NAME=value`. If the shell supports `+=`, `NAME+=value` becomes `NAME=${NAME}value`.
    pub(crate) fn as_assignment(&self, syntax: Syntax) -> Option<(String, Word)> {
        let (Part::Text(first), rest) = self.parts.split_first()? else { return None };
        let (target, value) = first.split_once('=')?;
        let appended = target.strip_suffix('+').filter(|_| !syntax.is_strict());
        let name = Some(appended.unwrap_or(target)).filter(|name| is_name(name))?;
        let before = (name != target).then(|| Part::Variable { name: name.into(), modifier: None });
        let parts = before.into_iter().chain([Part::Text(value.into())]).chain(rest.to_vec());
        Some((name.into(), Word { parts: parts.collect() }))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SyntaxError {
    /// The text ends in the middle of a command, which further lines may complete.
    Incomplete(String),
    /// The text ends inside a here-document that has this delimiter.
    OpenHereDocument(String),
    Unexpected(String),
    /// A name or a number that the shell does not accept in this place.
    Invalid(&'static str),
    TooDeep,
}

impl fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("syntax error: ")?;
        match self {
            Self::Incomplete(message) => f.write_str(message),
            Self::OpenHereDocument(end) => write!(f, "missing \"{end}\""),
            Self::Unexpected(token) => write!(f, "unexpected {token}"),
            Self::Invalid(what) => write!(f, "bad {what}"),
            Self::TooDeep => f.write_str("nested too deeply"),
        }
    }
}

/// Whether a character is valid in a variable name.
pub const fn is_name_char(ch: char) -> bool {
    ch.is_ascii_alphanumeric() || ch == '_'
}

pub fn is_name(text: &str) -> bool {
    text.starts_with(|ch: char| !ch.is_ascii_digit()) && text.chars().all(is_name_char)
}

/// Quotes text so that the parser reads it as one word.
///
/// A quote becomes `'"'"'`, which scripts see in the output of `set` and `alias`. Prova's own messages quote
/// differently.
pub fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\"'\"'"))
}
