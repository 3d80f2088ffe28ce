//! Parses a shell script: lists, pipelines, conditionals, loops, functions.
//!
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.9 and 2.10.

use std::sync::Arc;

use super::lexer::{Part, Token, Word, cut, is_name};

/// A part of a script that can be run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Node {
    /// A program, a function, or only assignments.
    Command(Command),
    /// `[[ … ]]`.
    Test(Vec<Word>),
    /// One after the other.
    List(Vec<Node>),
    /// `((…))`.
    Sum(String),
    /// `one && other || third`: the first, then the others, each with whether it follows a success.
    Chain(Box<Node>, Vec<(bool, Node)>),
    /// `! one`.
    Not(Box<Node>),
    /// `one | other`.
    Pipe(Vec<Node>),
    /// `one &`.
    Background(Box<Node>),
    /// `( one )`.
    Subshell(Box<Node>),
    /// `{ …; } >file`, and the same behind a branch or a loop.
    Redirected(Box<Node>),
    /// `if … then … else … fi`: test, then, else.
    If(Box<(Node, Node, Node)>),
    /// `while … do … done`, or `until …`; `step` is worked out after each round.
    While { until: bool, both: Box<(Node, Node)>, step: Option<String> },
    /// `for name in … do … done`.
    For { name: String, of: Vec<Word>, body: Box<Node> },
    /// `case word in … esac`.
    Case { word: Word, arms: Vec<(Vec<Word>, Node)> },
    /// `name() …`.
    Function { name: String, body: Arc<Node> },
}

/// A simple command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Command {
    /// `NAME=value` before it.
    pub(super) sets: Vec<(String, Word)>,
    pub(super) words: Vec<Word>,
    /// Files that its output goes to.
    pub(super) writes: Vec<Word>,
    /// Its standard output goes to one of them.
    pub(super) to_file: bool,
    /// One of them is appended to.
    pub(super) appends: bool,
    /// Its standard output goes where errors go.
    pub(super) to_errors: bool,
    /// Its errors go where its standard output goes.
    pub(super) joins_errors: bool,
}

/// Reads a script; none when it is broken or uses what is not read here.
pub(super) fn read(script: &str) -> Option<Node> {
    let mut reader = Reader { tokens: cut(script)?, place: 0, depth: 0 };
    let node = reader.list(&[])?;
    (reader.place == reader.tokens.len()).then_some(node)
}

struct Reader {
    tokens: Vec<Token>,
    place: usize,
    /// How many brackets, branches and loops stand around this place.
    depth: u32,
}

/// More levels of brackets, branches, loops or `$(…)` are not interpreted.
#[doc(hidden)]
pub const DEPTH_MAX: u32 = 60;

impl Reader {
    fn sign(&mut self, wanted: &str) -> bool {
        let there =
            matches!(self.tokens.get(self.place), Some(Token::Sign(sign)) if *sign == wanted);
        self.place += usize::from(there);
        there
    }

    fn keyword(&self) -> Option<&str> {
        match self.tokens.get(self.place) {
            Some(Token::Word(word)) => word.plain(),
            _ => None,
        }
    }

    fn eat(&mut self, keyword: &str) -> bool {
        let there = self.keyword() == Some(keyword);
        self.place += usize::from(there);
        there
    }

    fn word(&mut self) -> Option<Word> {
        let Some(Token::Word(word)) = self.tokens.get(self.place) else { return None };
        self.place += 1;
        Some(word.clone())
    }

    fn skip_ends(&mut self) {
        while self.sign(";") {}
    }

    /// Commands up to one of the keywords in `ends`, to `)`, to `;;` or to the end.
    fn list(&mut self, ends: &[&str]) -> Option<Node> {
        let mut nodes = Vec::new();
        loop {
            self.skip_ends();
            let over = match self.tokens.get(self.place) {
                None | Some(Token::Sign(")" | ";;")) => true,
                Some(_) => self.keyword().is_some_and(|word| ends.contains(&word)),
            };
            if over {
                return Some(Node::List(nodes));
            }
            let node = self.and_or()?;
            nodes.push(if self.sign("&") { Node::Background(Box::new(node)) } else { node });
        }
    }

    fn and_or(&mut self) -> Option<Node> {
        let first = self.pipe()?;
        let mut rest = Vec::new();
        loop {
            let and = self.sign("&&");
            if !and && !self.sign("||") {
                break;
            }
            self.skip_ends();
            rest.push((and, self.pipe()?));
        }
        Some(if rest.is_empty() { first } else { Node::Chain(Box::new(first), rest) })
    }

    fn pipe(&mut self) -> Option<Node> {
        let not = self.eat("!");
        let mut nodes = vec![self.command()?];
        while self.sign("|") {
            self.skip_ends();
            nodes.push(self.command()?);
        }
        let node = if nodes.len() == 1 { nodes.pop()? } else { Node::Pipe(nodes) };
        Some(if not { Node::Not(Box::new(node)) } else { node })
    }

    fn command(&mut self) -> Option<Node> {
        self.depth += 1;
        let node = if self.depth > DEPTH_MAX { None } else { self.one() };
        self.depth -= 1;
        node
    }

    fn one(&mut self) -> Option<Node> {
        let node = if let Some(sum) = self.sum() {
            Node::Sum(sum)
        } else if self.eat("function") {
            let name = self.word()?.plain()?.to_owned();
            let _ = self.sign("(") && self.sign(")");
            return self.function(name);
        } else if self.sign("(") {
            let inside = self.list(&[])?;
            self.sign(")").then(|| Node::Subshell(Box::new(inside)))?
        } else if self.eat("{") {
            self.block("}")?
        } else if self.eat("if") {
            self.branches()?
        } else if self.eat("while") {
            self.repeat(false)?
        } else if self.eat("until") {
            self.repeat(true)?
        } else if self.eat("for") {
            self.each()?
        } else if self.eat("case") {
            self.case()?
        } else if self.eat("[[") {
            let mut words = Vec::new();
            while !self.eat("]]") {
                match self.tokens.get(self.place)? {
                    Token::Word(word) => words.push(word.clone()),
                    // A sign makes the test one that nobody answers here.
                    Token::Sign(_)
                    | Token::Into(..)
                    | Token::ToErrors
                    | Token::JoinsErrors
                    | Token::Sum(_) => {
                        words.push(Word { parts: vec![Part::Unread], quoted: false });
                    }
                }
                self.place += 1;
            }
            Node::Test(words)
        } else {
            return self.simple();
        };
        Some(self.redirected(node))
    }

    /// A compound command with the redirections behind it.
    fn redirected(&mut self, node: Node) -> Node {
        let mut goes_elsewhere = false;
        while let Some(token @ (Token::Into(..) | Token::ToErrors | Token::JoinsErrors)) =
            self.tokens.get(self.place)
        {
            goes_elsewhere |= !matches!(token, Token::Into(_, false, _));
            self.place += 1;
        }
        if goes_elsewhere { Node::Redirected(Box::new(node)) } else { node }
    }

    fn sum(&mut self) -> Option<String> {
        let Some(Token::Sum(sum)) = self.tokens.get(self.place) else { return None };
        self.place += 1;
        Some(sum.clone())
    }

    fn block(&mut self, end: &str) -> Option<Node> {
        let inside = self.list(&[end])?;
        self.eat(end).then_some(inside)
    }

    fn branches(&mut self) -> Option<Node> {
        let test = self.block("then")?;
        let then = self.list(&["elif", "else", "fi"])?;
        let other = if self.eat("elif") {
            self.depth += 1;
            let other = if self.depth > DEPTH_MAX { None } else { self.branches() };
            self.depth -= 1;
            other?
        } else if self.eat("else") {
            self.block("fi")?
        } else {
            self.eat("fi").then(|| Node::List(Vec::new()))?
        };
        Some(Node::If(Box::new((test, then, other))))
    }

    fn repeat(&mut self, until: bool) -> Option<Node> {
        let test = self.block("do")?;
        Some(Node::While { until, both: Box::new((test, self.block("done")?)), step: None })
    }

    fn each(&mut self) -> Option<Node> {
        if let Some(sums) = self.sum() {
            return self.counted(&sums);
        }
        let name = self.word()?.plain()?.to_owned();
        self.skip_ends();
        let mut of = Vec::new();
        if self.eat("in") {
            while let Some(word) = self.word() {
                of.push(word);
            }
        }
        self.skip_ends();
        self.eat("do").then_some(())?;
        Some(Node::For { name, of, body: Box::new(self.block("done")?) })
    }

    /// `for ((first; test; step)) do … done`.
    fn counted(&mut self, sums: &str) -> Option<Node> {
        let mut sums = sums.split(';').map(str::trim);
        let (first, test, step) = (sums.next()?, sums.next()?, sums.next()?);
        self.skip_ends();
        self.eat("do").then_some(())?;
        // Without a test it goes on for ever.
        let test = Node::Sum(if test.is_empty() { "1" } else { test }.to_owned());
        let both = Box::new((test, self.block("done")?));
        let step = Some(step.to_owned()).filter(|step| !step.is_empty());
        let first = (!first.is_empty()).then(|| Node::Sum(first.to_owned()));
        let rounds = Node::While { until: false, both, step };
        // What the first sum comes to is nobody's failure.
        let first = first.map(|first| Node::Not(Box::new(first)));
        Some(Node::List(first.into_iter().chain([rounds]).collect()))
    }

    fn case(&mut self) -> Option<Node> {
        let word = self.word()?;
        self.skip_ends();
        self.eat("in").then_some(())?;
        let mut arms = Vec::new();
        loop {
            self.skip_ends();
            if self.eat("esac") {
                return Some(Node::Case { word, arms });
            }
            self.sign("(");
            let mut patterns = vec![self.word()?];
            while self.sign("|") {
                patterns.push(self.word()?);
            }
            self.sign(")").then_some(())?;
            arms.push((patterns, self.list(&["esac"])?));
            self.sign(";;");
        }
    }

    fn simple(&mut self) -> Option<Node> {
        let mut command = Command::default();
        loop {
            match self.tokens.get(self.place) {
                Some(Token::Word(word)) => {
                    match assignment(word).filter(|_| command.words.is_empty()) {
                        Some(set) => command.sets.push(set),
                        None => command.words.push(word.clone()),
                    }
                }
                Some(Token::Into(file, is_output, appends)) => {
                    command.appends |= *appends;
                    let is_stream = |name: &str| *is_output && file.plain() == Some(name);
                    command.to_errors |= is_stream("/dev/stderr");
                    command.to_file |=
                        *is_output && !is_stream("/dev/stderr") && !is_stream("/dev/stdout");
                    command.writes.push(file.clone());
                }
                Some(Token::ToErrors) => command.to_errors = true,
                Some(Token::JoinsErrors) => command.joins_errors = true,
                Some(Token::Sign("(")) if command.words.len() == 1 => {
                    let name = command.words.first()?.plain()?.to_owned();
                    (self.sign("(") && self.sign(")")).then_some(())?;
                    return self.function(name);
                }
                Some(Token::Sign(_) | Token::Sum(_)) | None => break,
            }
            self.place += 1;
        }
        let empty = command == Command::default();
        (!empty).then_some(Node::Command(command))
    }

    fn function(&mut self, name: String) -> Option<Node> {
        self.skip_ends();
        Some(Node::Function { name, body: Arc::new(self.command()?) })
    }
}

/// `NAME=value`.
fn assignment(word: &Word) -> Option<(String, Word)> {
    let Some(Part::Text(first)) = word.parts.first() else { return None };
    let (name, value) = first.split_once('=')?;
    let (name, adds) = name.strip_suffix('+').map_or((name, false), |name| (name, true));
    if name.is_empty() || !name.chars().all(is_name) {
        return None;
    }
    let before = adds.then(|| Part::Variable { name: name.to_owned(), default: None });
    let mut parts: Vec<Part> = before.into_iter().collect();
    parts.push(Part::Text(value.to_owned()));
    parts.extend_from_slice(&word.parts[1..]);
    Some((name.to_owned(), Word { parts, quoted: word.quoted }))
}

/// Whether a test always has the same result: `true`, `:`, `[ 1 ]`.
pub(super) fn is_constant(test: &[Node]) -> bool {
    let [Node::Command(command)] = test else { return false };
    command.words.iter().all(|word| word.plain().is_some())
        && matches!(
            command.words.first().and_then(Word::plain),
            Some("true" | "false" | ":" | "[" | "test")
        )
}

/// Whether something in a loop can end it.
pub(super) fn leaves(node: &Node) -> bool {
    match node {
        Node::Command(command) => match command.words.first().map(Word::plain) {
            Some(Some(name)) => ["exit", "break", "return", "exec", "eval"].contains(&name),
            Some(None) => true,
            None => false,
        },
        Node::Test(_) | Node::Sum(_) => false,
        Node::List(nodes) | Node::Pipe(nodes) => nodes.iter().any(leaves),
        Node::Chain(first, rest) => leaves(first) || rest.iter().any(|(_, node)| leaves(node)),
        Node::Not(node)
        | Node::Background(node)
        | Node::Subshell(node)
        | Node::Redirected(node) => leaves(node),
        Node::If(parts) => leaves(&parts.0) || leaves(&parts.1) || leaves(&parts.2),
        Node::While { both, .. } => leaves(&both.0) || leaves(&both.1),
        Node::For { body, .. } => leaves(body),
        Node::Case { arms, .. } => arms.iter().any(|(_, body)| leaves(body)),
        Node::Function { .. } => true,
    }
}
