//! Parses lists, pipelines and compound commands.

use super::redirections::stderr_to_stdout;
use super::words::{HereDocument, METACHARACTERS, Quoting};
use super::{Node, Part, SimpleCommand, Syntax, SyntaxError, WhileLoop, Word, is_name};
use crate::limits::MAX_SYNTAX_DEPTH;

pub(super) type Parsed<T> = Result<T, SyntaxError>;

/// The tokens that end a list.
const CLOSERS: [&str; 11] =
    ["", ")", ";;", "}", "then", "elif", "else", "fi", "do", "done", "esac"];

/// The syntax beyond POSIX that BusyBox's shell shares with bash. Dash has none of it.
const ASH_EXTENSIONS: [&str; 4] = ["&>", "$'", "<(", "function"];

/// Parses a whole script into a [`Node::List`].
pub fn parse_script(script: &str) -> Result<Node, SyntaxError> {
    Parser::new(script, Syntax::Any).block("")
}

/// The commands of a script's first line, with its continuation lines.
pub(crate) struct Line<'a> {
    pub(crate) node: Node,
    pub(crate) rest: &'a str,
    /// The first non-POSIX construct in the line.
    pub(crate) extension: Option<&'static str>,
}

pub(crate) fn parse_line(text: &str, syntax: Syntax, may_continue: bool) -> Parsed<Line<'_>> {
    let mut parser = Parser { may_continue, ..Parser::new(text, syntax) };
    parser.line().map(|node| Line { node, rest: parser.rest, extension: parser.extension })
}

/// A repeated construct of the grammar, such as a command list or a quoted string, identified by its offset
/// in the script and its kind.
///
/// Invariant: if a text and an extension of it both end between two items of the same construct, any further
/// lines that complete one also complete the other.
pub(crate) type Repetition = (usize, &'static str);

/// Parses a possibly incomplete line. Returns the syntax error, if any, and the repeated construct inside
/// which the text ends.
pub(crate) fn check_line(text: &str, syntax: Syntax) -> (Option<SyntaxError>, Option<Repetition>) {
    let mut parser = Parser { may_continue: true, ..Parser::new(text, syntax) };
    let error = parser.line().err();
    (error, parser.repetition.map(|(length, kind)| (text.len() - length, kind)))
}

pub(super) struct Parser<'a> {
    pub(super) rest: &'a str,
    pub(super) depth: u32,
    /// Whether more lines may follow the text.
    pub(super) may_continue: bool,
    /// The here-documents that start on the next line.
    pub(super) pending: Vec<HereDocument>,
    pub(super) syntax: Syntax,
    extension: Option<&'static str>,
    /// The [`Repetition`] inside which the text ends, with its offset counted from the end of the text.
    repetition: Option<(usize, &'static str)>,
}

impl<'a> Parser<'a> {
    pub(super) fn new(rest: &'a str, syntax: Syntax) -> Self {
        Self {
            rest,
            depth: 0,
            may_continue: false,
            pending: Vec::new(),
            syntax,
            extension: None,
            repetition: None,
        }
    }

    /// Whether the shell supports this non-POSIX extension. Records that the script uses it.
    pub(super) fn allows(&mut self, extension: &'static str) -> bool {
        self.extension.get_or_insert(extension);
        !self.syntax.is_strict()
            || self.syntax == Syntax::Ash && ASH_EXTENSIONS.contains(&extension)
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
    pub(super) fn peek(&mut self) -> &'a str {
        while self.strip(" ") || self.strip("\t") || self.strip("\\\n") {}
        if self.rest.starts_with('#') {
            self.take_while(|ch| ch != '\n');
        }
        let length = match self.rest.as_bytes() {
            [b';', b';', ..] | [b'&', b'&', ..] | [b'|', b'|', ..] => 2,
            [b'&', b'>', ..] if self.syntax != Syntax::Dash => 2,
            [b'|', b'&', ..] if self.allows("|&") => 2,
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
        let is_substitution = self.rest.starts_with("<(") || self.rest.starts_with(">(");
        if is_substitution && self.allows("<(") {
            self.rest = &self.rest[2..];
            self.block(")")?;
            return Ok(Some(Word { parts: vec![Part::Unsupported("<(…)".into())] }));
        }
        is_word.then(|| self.word(METACHARACTERS, Quoting::None)).transpose()
    }

    pub(super) fn required_word(&mut self) -> Parsed<Word> {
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
        if is_negated && self.syntax != Syntax::Any && self.peek() == "!" {
            return Err(self.unexpected());
        }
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
        let node = if let Some(text) = self.arithmetic_command() {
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
                "[[" if self.allows("[[") => self.test()?,
                "function" if self.allows("function") => {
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

    /// Reads an arithmetic command `((…))`. Shells without this syntax parse it as two nested subshells.
    fn arithmetic_command(&mut self) -> Option<&'a str> {
        (self.rest.starts_with("((") && self.allows("((")).then(|| self.double_parentheses())?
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
        if let Some(header) = self.arithmetic_command() {
            return self.arithmetic_for(header);
        }
        if !is_name(name) && self.syntax.is_strict() {
            return Err(SyntaxError::Invalid("for loop variable"));
        } else if !is_name(name) {
            return Err(self.unexpected());
        }
        self.strip(name);
        self.newlines()?;
        let words = if self.eat("in") {
            self.words()?
        } else {
            Parser::new("\"$@\"", self.syntax).words()?
        };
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
        let body = self.nested(Self::command)?;
        if self.syntax == Syntax::Bash && matches!(body, Node::Simple(_)) {
            return Err(SyntaxError::Invalid("function body"));
        }
        Ok(Node::Function { name, body: body.into() })
    }

    /// In BusyBox's shell, `[[` is an ordinary command, except that `&&` and `||` are among its arguments.
    fn is_in_ash_test(&self, words: &[Word]) -> bool {
        self.syntax == Syntax::Ash
            && words.first().and_then(Word::as_literal) == Some("[[")
            && words.iter().all(|word| word.as_literal() != Some("]]"))
    }

    fn simple_command(&mut self) -> Parsed<Node> {
        let (start, mut command) = (self.rest, SimpleCommand::default());
        loop {
            // Without a space before the backslash, the next line would continue the last word.
            if !command.words.is_empty() && !self.rest.is_empty() && self.peek().is_empty() {
                self.mark_repetition(start, "arguments");
            }
            while self.redirect(&mut command.redirects)? {}
            if let operator @ ("&&" | "||") = self.peek()
                && self.is_in_ash_test(&command.words)
            {
                self.strip(operator);
                command.words.push(Word::literal(operator));
                continue;
            }
            let Some(mut word) = self.next_word()? else { break };
            if word.as_literal().is_some_and(|text| text.ends_with('='))
                && self.rest.starts_with('(')
                && self.allows("NAME=(…)")
                && self.strip("(")
            {
                while self.eat("\n") || self.next_word()?.is_some() {}
                self.expect(")")?;
                word.parts.push(Part::Unsupported("NAME=(…)".into()));
            }
            if !command.words.is_empty() {
                command.words.push(word);
            } else if let Some(assignment) = word.as_assignment(self.syntax) {
                if word.as_assignment(Syntax::Dash).is_none() {
                    self.allows("+=");
                }
                command.assignments.push(assignment);
            } else if self.peek() == "(" {
                if self.syntax.is_strict() && !word.as_literal().is_some_and(is_name) {
                    let is_array = word.as_assignment(Syntax::Any).is_some();
                    return Err(if is_array {
                        self.unexpected()
                    } else {
                        SyntaxError::Invalid("function name")
                    });
                }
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
}
