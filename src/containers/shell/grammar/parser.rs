//! Parses lists, pipelines, compound commands and redirections.

use std::sync::Arc;

use super::words::{HereDocument, METACHARACTERS, Quoting};
use super::{
    Node, Part, Redirect, RedirectKind, SimpleCommand, SyntaxError, WhileLoop, Word, is_name,
};
use crate::limits::MAX_SYNTAX_DEPTH;

pub(super) type Parsed<T> = Result<T, SyntaxError>;

/// The tokens that end a list.
const CLOSERS: [&str; 11] =
    ["", ")", ";;", "}", "then", "elif", "else", "fi", "do", "done", "esac"];

/// Parses a whole script into a [`Node::List`].
pub fn parse_script(script: &str) -> Result<Node, SyntaxError> {
    Parser::new(script, 0).block("")
}

/// Parses the commands of the first line, with its continuation lines. Returns the rest of the text too.
pub(crate) fn parse_line(text: &str, may_continue: bool) -> Parsed<(Node, &str)> {
    let mut parser = Parser { may_continue, ..Parser::new(text, 0) };
    parser.line().map(|node| (node, parser.rest))
}

/// A repeated construct of the grammar, such as a command list or a quoted string, identified by its offset
/// in the script and its kind.
///
/// Invariant: if a text and an extension of it both end between two items of the same construct, any further
/// lines that complete one also complete the other.
pub(crate) type Repetition = (usize, &'static str);

/// Parses a possibly incomplete line. Returns the syntax error, if any, and the repeated construct inside
/// which the text ends.
pub(crate) fn check_line(text: &str) -> (Option<SyntaxError>, Option<Repetition>) {
    let mut parser = Parser { may_continue: true, ..Parser::new(text, 0) };
    let error = parser.line().err();
    (error, parser.repetition.map(|(length, kind)| (text.len() - length, kind)))
}

/// Whether the first command line of the text avoids the non-POSIX `function` keyword and here-strings.
pub(crate) fn is_posix_line(text: &str) -> bool {
    let mut parser = Parser::new(text, 0);
    while parser.eat("\n") {}
    parser.list(true).is_err() || !parser.has_extension
}

pub(super) struct Parser<'a> {
    pub(super) rest: &'a str,
    pub(super) depth: u32,
    /// Whether more lines may follow the text.
    pub(super) may_continue: bool,
    /// The here-documents that start on the next line.
    pub(super) pending: Vec<HereDocument>,
    /// Whether the parser has read syntax that dash does not support.
    has_extension: bool,
    /// The [`Repetition`] inside which the text ends, with its offset counted from the end of the text.
    repetition: Option<(usize, &'static str)>,
}

impl<'a> Parser<'a> {
    pub(super) fn new(rest: &'a str, depth: u32) -> Self {
        Self {
            rest,
            depth,
            may_continue: false,
            pending: Vec::new(),
            has_extension: false,
            repetition: None,
        }
    }

    /// Records that the parser is between two items of a repeated construct. `start` is the value that `rest`
    /// had when the construct began.
    pub(super) fn mark_repetition(&mut self, start: &str, kind: &'static str) {
        if self.rest.is_empty() && !start.is_empty() && self.pending.is_empty() {
            self.repetition = Some((start.len(), kind));
        }
    }

    fn line(&mut self) -> Parsed<Node> {
        let node = self.list(true)?;
        if self.eat("\n") {
            self.here_documents()?;
        } else if self.may_continue || !self.rest.is_empty() {
            return Err(self.unexpected());
        }
        Ok(node)
    }

    pub(super) fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        if self.depth >= MAX_SYNTAX_DEPTH {
            return Err(SyntaxError::TooDeep);
        }
        self.depth += 1;
        let result = parse(self);
        self.depth -= 1;
        result
    }

    /// Returns the next operator, or the text up to the next metacharacter, without consuming it. Returns an
    /// empty string at the end of the input.
    fn peek(&mut self) -> &'a str {
        while self.strip(" ") || self.strip("\t") || self.strip("\\\n") {}
        if self.rest.starts_with('#') {
            self.take_while(|ch| ch != '\n');
        }
        let length = match self.rest.as_bytes() {
            [b';', b';', ..] | [b'&', b'&' | b'>', ..] | [b'|', b'|' | b'&', ..] => 2,
            _ => self
                .rest
                .find(|ch| METACHARACTERS.contains(ch))
                .map_or(self.rest.len(), |end| end.max(1)),
        };
        let (token, after) = self.rest.split_at(length);
        token.strip_suffix('\\').filter(|_| after.starts_with("\n ")).unwrap_or(token)
    }

    fn eat(&mut self, token: &str) -> bool {
        self.peek() == token && self.strip(token)
    }

    fn unexpected(&mut self) -> SyntaxError {
        match self.peek() {
            "" => SyntaxError::Incomplete("unexpected end of file".into()),
            "\n" => SyntaxError::Unexpected("newline".into()),
            token => SyntaxError::Unexpected(format!("\"{token}\"")),
        }
    }

    fn expect(&mut self, token: &str) -> Parsed<()> {
        if self.eat(token) {
            Ok(())
        } else if self.rest.is_empty() {
            Err(SyntaxError::Incomplete(format!("unexpected end of file (expecting \"{token}\")")))
        } else {
            Err(self.unexpected())
        }
    }

    fn newlines(&mut self) -> Parsed<()> {
        let start = self.rest;
        while self.eat("\n") {
            self.here_documents()?;
        }
        self.mark_repetition(start, "newlines");
        Ok(())
    }

    fn next_word(&mut self) -> Parsed<Option<Word>> {
        let is_word = self.peek().starts_with(|ch| !METACHARACTERS.contains(ch));
        if self.strip("<(") || self.strip(">(") {
            self.block(")")?;
            return Ok(Some(Word { parts: vec![Part::Unsupported("<(…)".into())] }));
        }
        is_word.then(|| self.word(METACHARACTERS, Quoting::None)).transpose()
    }

    fn required_word(&mut self) -> Parsed<Word> {
        self.next_word()?.ok_or_else(|| self.unexpected())
    }

    fn words(&mut self) -> Parsed<Vec<Word>> {
        std::iter::from_fn(|| self.next_word().transpose()).collect()
    }

    fn list(&mut self, is_one_line: bool) -> Parsed<Node> {
        let (list_start, mut nodes) = (self.rest, Vec::new());
        loop {
            if !is_one_line {
                self.newlines()?;
                self.mark_repetition(list_start, "list");
            }
            if CLOSERS.contains(&self.peek()) || self.peek() == "\n" {
                break;
            }
            let start = self.rest;
            let node = self.chain()?;
            let text = self.since(start).trim();
            if self.eat("&") {
                nodes.push(Node::Background(node.into(), text.into()));
                continue;
            }
            nodes.push(node);
            if !self.eat(";") && self.peek() != "\n" {
                break;
            }
        }
        Ok(Node::List(nodes.into()))
    }

    /// Parses a command list, which may be empty, followed by the token `end`.
    pub(super) fn block(&mut self, end: &str) -> Parsed<Node> {
        let list = self.list(false)?;
        self.expect(end).map(|()| list)
    }

    fn require_command(&mut self) -> Parsed<()> {
        self.newlines()?;
        if CLOSERS.contains(&self.peek()) { Err(self.unexpected()) } else { Ok(()) }
    }

    fn body(&mut self, end: &str) -> Parsed<Node> {
        self.require_command()?;
        self.block(end)
    }

    fn chain(&mut self) -> Parsed<Node> {
        let start = self.rest;
        let first = self.pipeline()?;
        let mut rest = Vec::new();
        while let operator @ ("&&" | "||") = self.peek() {
            self.strip(operator);
            self.newlines()?;
            self.mark_repetition(start, "chain");
            rest.push((operator == "&&", self.pipeline()?));
        }
        Ok(if rest.is_empty() { first } else { Node::Chain(first.into(), rest.into()) })
    }

    fn pipeline(&mut self) -> Parsed<Node> {
        let is_negated = self.eat("!");
        let (start, mut nodes) = (self.rest, Vec::new());
        let mut node = self.nested(Self::command)?;
        while let operator @ ("|" | "|&") = self.peek() {
            self.strip(operator);
            self.newlines()?;
            self.mark_repetition(start, "pipeline");
            if operator == "|&" {
                node = Node::Redirected(node.into(), [stderr_to_stdout()].into());
            }
            nodes.push(node);
            node = self.nested(Self::command)?;
        }
        if !nodes.is_empty() {
            nodes.push(node);
            node = Node::Pipe(nodes.into());
        }
        Ok(if is_negated { Node::Not(node.into()) } else { node })
    }

    fn command(&mut self) -> Parsed<Node> {
        self.require_command()?;
        let node = if let Some(text) = self.double_parentheses() {
            Node::Arithmetic(self.expression(text)?.into())
        } else {
            let (token, start) = (self.peek(), self.rest);
            self.strip(token);
            match token {
                "(" => Node::Subshell(self.body(")")?.into()),
                "{" => self.body("}")?,
                "if" => self.conditional()?,
                "while" | "until" => {
                    let (test, body) = (self.body("do")?, self.body("done")?);
                    Node::While(
                        WhileLoop { until: token == "until", test, body, step: None }.into(),
                    )
                }
                "for" => self.for_loop()?,
                "case" => self.case()?,
                "[[" => self.test()?,
                "function" => {
                    self.has_extension = true;
                    return self.required_word().and_then(|name| self.function(&name));
                }
                _ => {
                    self.rest = start;
                    return self.simple_command();
                }
            }
        };
        let mut redirects = Vec::new();
        while self.redirect(&mut redirects)? {}
        Ok(if redirects.is_empty() {
            node
        } else {
            Node::Redirected(node.into(), redirects.into())
        })
    }

    fn conditional(&mut self) -> Parsed<Node> {
        let test = self.body("then")?;
        self.require_command()?;
        let then = self.list(false)?;
        let otherwise = if self.eat("elif") {
            self.nested(Self::conditional)?
        } else if self.eat("else") {
            self.body("fi")?
        } else {
            self.expect("fi")?;
            Node::List([].into())
        };
        Ok(Node::If((test, then, otherwise).into()))
    }

    fn loop_body(&mut self) -> Parsed<Node> {
        self.eat(";");
        self.newlines()?;
        self.expect("do")?;
        self.body("done")
    }

    fn for_loop(&mut self) -> Parsed<Node> {
        let name = self.peek();
        if let Some(header) = self.double_parentheses() {
            return self.arithmetic_for(header);
        }
        if !is_name(name) {
            return Err(self.unexpected());
        }
        self.strip(name);
        self.newlines()?;
        let words =
            if self.eat("in") { self.words()? } else { Parser::new("\"$@\"", 0).words()? };
        Ok(Node::For { name: name.into(), words: words.into(), body: self.loop_body()?.into() })
    }

    fn arithmetic_for(&mut self, header: &str) -> Parsed<Node> {
        let or_true = |text| if str::is_empty(text) { "1" } else { text };
        let parts: Vec<&str> = header.split(';').map(str::trim).map(or_true).collect();
        let [first, test, step] = parts[..] else { return Err(self.unexpected()) };
        // The initializer's status must not trigger `set -e`.
        let first = Node::Not(Node::Arithmetic(self.expression(first)?.into()).into());
        let test = Node::Arithmetic(self.expression(test)?.into());
        let step = Some(self.expression(step)?.into());
        let rest = WhileLoop { until: false, test, body: self.loop_body()?, step };
        Ok(Node::List([first, Node::While(rest.into())].into()))
    }

    fn case(&mut self) -> Parsed<Node> {
        let word = self.required_word()?.into();
        self.newlines()?;
        self.expect("in")?;
        let (start, mut arms) = (self.rest, Vec::new());
        loop {
            self.newlines()?;
            self.mark_repetition(start, "case");
            if self.eat("esac") {
                return Ok(Node::Case { word, arms: arms.into() });
            }
            self.eat("(");
            let mut patterns = vec![self.required_word()?];
            while self.eat("|") {
                patterns.push(self.required_word()?);
            }
            self.expect(")")?;
            arms.push((patterns, self.list(false)?));
            if self.peek() != "esac" {
                self.expect(";;")?;
            }
        }
    }

    fn test(&mut self) -> Parsed<Node> {
        let mut words: Vec<Word> = Vec::new();
        loop {
            self.newlines()?;
            let token = self.peek();
            let word = if self.eat("]]") {
                return Ok(Node::Test(words.into()));
            } else if words.last().and_then(Word::as_literal) == Some("=~") {
                self.word(" \t\n", Quoting::None)?
            } else if ["&&", "||", "(", ")", "<", ">"].contains(&token) {
                self.strip(token);
                Word::literal(token)
            } else {
                self.required_word()?
            };
            words.push(word);
        }
    }

    fn function(&mut self, name: &Word) -> Parsed<Node> {
        let name = name.as_literal().ok_or_else(|| self.unexpected())?.into();
        if self.eat("(") {
            self.expect(")")?;
        }
        Ok(Node::Function { name, body: self.nested(Self::command)?.into() })
    }

    fn simple_command(&mut self) -> Parsed<Node> {
        let (start, mut command) = (self.rest, SimpleCommand::default());
        loop {
            // Without a space before the backslash, the next line would continue the last word.
            if !command.words.is_empty() && !self.rest.is_empty() && self.peek().is_empty() {
                self.mark_repetition(start, "arguments");
            }
            while self.redirect(&mut command.redirects)? {}
            let Some(mut word) = self.next_word()? else { break };
            if word.as_literal().is_some_and(|text| text.ends_with('=')) && self.strip("(") {
                while self.eat("\n") || self.next_word()?.is_some() {}
                self.expect(")")?;
                word.parts.push(Part::Unsupported("NAME=(…)".into()));
            }
            if !command.words.is_empty() {
                command.words.push(word);
            } else if let Some(assignment) = word.as_assignment() {
                command.assignments.push(assignment);
            } else if self.peek() == "(" {
                return self.function(&word);
            } else {
                command.words.push(word);
            }
        }
        if command == SimpleCommand::default() {
            return Err(self.unexpected());
        }
        Ok(Node::Simple(command.into()))
    }

    /// Parses a redirection if one follows.
    fn redirect(&mut self, into: &mut Vec<Redirect>) -> Parsed<bool> {
        use RedirectKind::{Append, Duplicate, Overwrite, Read, ReadWrite, Text, Write};
        const OPERATORS: [&str; 12] =
            ["<<<", "<<-", "<<", "<&", "<>", "<", ">>", ">&", ">|", ">", "&>>", "&>"];
        self.peek();
        let start = self.rest;
        let digits = self.take_while(|ch| ch.is_ascii_digit());
        let number = digits.parse::<u8>().ok().filter(|_| !self.rest.starts_with('&'));
        let operator = OPERATORS.into_iter().find(|operator| self.strip(operator));
        let is_valid = digits.is_empty() == number.is_none() && !self.rest.starts_with('(');
        let Some(operator) = operator.filter(|_| is_valid) else {
            self.rest = start;
            return Ok(false);
        };
        let fd = number.unwrap_or(operator.starts_with(['>', '&']).into());
        self.peek();
        let start = self.rest;
        let mut target = self.required_word()?;
        let is_file =
            target.as_literal().is_some_and(|text| text != "-" && text.parse::<u8>().is_err());
        let is_both = operator.starts_with('&') || operator == ">&" && fd == 1 && is_file;
        let kind = match operator {
            "<<" | "<<-" => {
                let document = HereDocument {
                    delimiter: self.since(start).replace(['\'', '"', '\\'], ""),
                    is_quoted: target.is_quoted(),
                    strips_tabs: operator == "<<-",
                    body: Arc::default(),
                };
                into.push(Redirect { fd, kind: Text, target: document.body.clone() });
                self.pending.push(document);
                return Ok(true);
            }
            "<<<" => {
                self.has_extension = true;
                target.push('\n');
                Text
            }
            "<" => Read,
            "<>" => ReadWrite,
            ">|" => Overwrite,
            ">>" | "&>>" => Append,
            "<&" | ">&" if !is_both => Duplicate,
            _ => Write,
        };
        into.push(Redirect::new(fd, kind, target));
        into.extend(is_both.then(stderr_to_stdout));
        Ok(true)
    }
}

fn stderr_to_stdout() -> Redirect {
    Redirect::new(2, RedirectKind::Duplicate, Word::literal("1"))
}
