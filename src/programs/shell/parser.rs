//! Parses a shell script: lists, pipelines, conditionals, loops, functions.
//!
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.9 and 2.10.

use std::sync::Arc;

use super::lexer::{ShellToken, ShellWord, WordPart, is_name_char, tokenize};

/// A node in the syntax tree of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ShellNode {
    /// A call to a program or function, or a command that consists only of variable assignments.
    SimpleCommand(SimpleCommand),
    /// A conditional expression: `[[ … ]]`.
    Test(Vec<ShellWord>),
    /// Commands that run in sequence.
    List(Vec<ShellNode>),
    /// An arithmetic command: `((…))`.
    Arithmetic(String),
    /// A conditional list such as `a && b || c`. Each command after the first has a flag that is true if the
    /// command follows `&&`.
    Chain(Box<ShellNode>, Vec<(bool, ShellNode)>),
    /// A command whose exit status is negated: `! command`.
    Not(Box<ShellNode>),
    /// A pipeline, such as `a | b`.
    Pipe(Vec<ShellNode>),
    /// A command that runs in the background: `command &`.
    Background(Box<ShellNode>),
    /// A command that runs in a subshell: `( command )`.
    Subshell(Box<ShellNode>),
    /// A compound command with redirected output, such as `{ …; } >file`.
    Redirected(Box<ShellNode>),
    /// An `if … then … else … fi` statement. Holds the condition, the `then` branch and the `else` branch.
    If(Box<(ShellNode, ShellNode, ShellNode)>),
    /// A `while` or `until` loop. `step` is evaluated after each iteration.
    While { until: bool, parts: Box<(ShellNode, ShellNode)>, step: Option<String> },
    /// A loop over a list of words: `for name in … do … done`.
    For { name: String, words: Vec<ShellWord>, body: Box<ShellNode> },
    /// A case statement: `case word in … esac`.
    Case { word: ShellWord, arms: Vec<(Vec<ShellWord>, ShellNode)> },
    /// A function definition: `name() …`.
    Function { name: String, body: Arc<ShellNode> },
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct SimpleCommand {
    /// Leading `NAME=value` assignments.
    pub(super) assignments: Vec<(String, ShellWord)>,
    pub(super) words: Vec<ShellWord>,
    /// The targets of output redirections.
    pub(super) writes: Vec<ShellWord>,
    /// Whether stdout is redirected to a file.
    pub(super) to_file: bool,
    /// Whether any redirection appends.
    pub(super) appends: bool,
    /// Whether stdout is redirected to stderr.
    pub(super) to_stderr: bool,
    /// Whether stderr is redirected to stdout.
    pub(super) merges_stderr: bool,
}

/// Returns `None` for invalid or unsupported syntax.
pub(super) fn parse_script(script: &str) -> Option<ShellNode> {
    let mut parser = ShellParser { tokens: tokenize(script)?, position: 0, depth: 0 };
    let node = parser.parse_list(&[])?;
    (parser.position == parser.tokens.len()).then_some(node)
}

struct ShellParser {
    tokens: Vec<ShellToken>,
    position: usize,
    depth: u32,
}

/// The nesting limit for groups, conditionals, loops and `$(…)`.
#[doc(hidden)]
pub const MAX_DEPTH: u32 = 60;

impl ShellParser {
    fn eat_operator(&mut self, expected: &str) -> bool {
        let found = matches!(self.tokens.get(self.position), Some(ShellToken::Operator(op)) if *op == expected);
        self.position += usize::from(found);
        found
    }

    fn peek_keyword(&self) -> Option<&str> {
        match self.tokens.get(self.position) {
            Some(ShellToken::Word(word)) => word.as_literal(),
            _ => None,
        }
    }

    fn eat_keyword(&mut self, keyword: &str) -> bool {
        let found = self.peek_keyword() == Some(keyword);
        self.position += usize::from(found);
        found
    }

    fn next_word(&mut self) -> Option<ShellWord> {
        let Some(ShellToken::Word(word)) = self.tokens.get(self.position) else { return None };
        self.position += 1;
        Some(word.clone())
    }

    fn skip_separators(&mut self) {
        while self.eat_operator(";") {}
    }

    /// Parses commands up to a keyword in `ends`, `)`, `;;` or the end of input.
    fn parse_list(&mut self, ends: &[&str]) -> Option<ShellNode> {
        let mut nodes = Vec::new();
        loop {
            self.skip_separators();
            let at_end = match self.tokens.get(self.position) {
                None | Some(ShellToken::Operator(")" | ";;")) => true,
                Some(_) => self.peek_keyword().is_some_and(|word| ends.contains(&word)),
            };
            if at_end {
                return Some(ShellNode::List(nodes));
            }
            let node = self.parse_and_or()?;
            nodes.push(if self.eat_operator("&") {
                ShellNode::Background(Box::new(node))
            } else {
                node
            });
        }
    }

    fn parse_and_or(&mut self) -> Option<ShellNode> {
        let first = self.parse_pipeline()?;
        let mut rest = Vec::new();
        loop {
            let and = self.eat_operator("&&");
            if !and && !self.eat_operator("||") {
                break;
            }
            self.skip_separators();
            rest.push((and, self.parse_pipeline()?));
        }
        Some(if rest.is_empty() { first } else { ShellNode::Chain(Box::new(first), rest) })
    }

    fn parse_pipeline(&mut self) -> Option<ShellNode> {
        let negated = self.eat_keyword("!");
        let mut nodes = vec![self.parse_command()?];
        while self.eat_operator("|") {
            self.skip_separators();
            nodes.push(self.parse_command()?);
        }
        let node = if nodes.len() == 1 { nodes.pop()? } else { ShellNode::Pipe(nodes) };
        Some(if negated { ShellNode::Not(Box::new(node)) } else { node })
    }

    fn parse_command(&mut self) -> Option<ShellNode> {
        self.depth += 1;
        let node = if self.depth > MAX_DEPTH { None } else { self.parse_compound_or_simple() };
        self.depth -= 1;
        node
    }

    fn parse_compound_or_simple(&mut self) -> Option<ShellNode> {
        let node = if let Some(expr) = self.next_arithmetic() {
            ShellNode::Arithmetic(expr)
        } else if self.eat_keyword("function") {
            let name = self.next_word()?.as_literal()?.to_owned();
            let _ = self.eat_operator("(") && self.eat_operator(")");
            return self.parse_function(name);
        } else if self.eat_operator("(") {
            let body = self.parse_list(&[])?;
            self.eat_operator(")").then(|| ShellNode::Subshell(Box::new(body)))?
        } else if self.eat_keyword("{") {
            self.parse_block("}")?
        } else if self.eat_keyword("if") {
            self.parse_if()?
        } else if self.eat_keyword("while") {
            self.parse_while(false)?
        } else if self.eat_keyword("until") {
            self.parse_while(true)?
        } else if self.eat_keyword("for") {
            self.parse_for()?
        } else if self.eat_keyword("case") {
            self.parse_case()?
        } else if self.eat_keyword("[[") {
            let mut words = Vec::new();
            while !self.eat_keyword("]]") {
                match self.tokens.get(self.position)? {
                    ShellToken::Word(word) => words.push(word.clone()),
                    // An operator makes the result of the test unknown.
                    ShellToken::Operator(_)
                    | ShellToken::Redirect(..)
                    | ShellToken::StdoutToStderr
                    | ShellToken::StderrToStdout
                    | ShellToken::Arithmetic(_) => {
                        words.push(ShellWord { parts: vec![WordPart::Unsupported], quoted: false });
                    }
                }
                self.position += 1;
            }
            ShellNode::Test(words)
        } else {
            return self.parse_simple_command();
        };
        Some(self.parse_redirections(node))
    }

    /// Applies trailing redirections to a compound command.
    fn parse_redirections(&mut self, node: ShellNode) -> ShellNode {
        let mut is_redirected = false;
        while let Some(
            token @ (ShellToken::Redirect(..)
            | ShellToken::StdoutToStderr
            | ShellToken::StderrToStdout),
        ) = self.tokens.get(self.position)
        {
            is_redirected |= !matches!(token, ShellToken::Redirect(_, false, _));
            self.position += 1;
        }
        if is_redirected { ShellNode::Redirected(Box::new(node)) } else { node }
    }

    fn next_arithmetic(&mut self) -> Option<String> {
        let Some(ShellToken::Arithmetic(expr)) = self.tokens.get(self.position) else {
            return None;
        };
        self.position += 1;
        Some(expr.clone())
    }

    fn parse_block(&mut self, end: &str) -> Option<ShellNode> {
        let body = self.parse_list(&[end])?;
        self.eat_keyword(end).then_some(body)
    }

    fn parse_if(&mut self) -> Option<ShellNode> {
        let test = self.parse_block("then")?;
        let then_branch = self.parse_list(&["elif", "else", "fi"])?;
        let other = if self.eat_keyword("elif") {
            self.depth += 1;
            let other = if self.depth > MAX_DEPTH { None } else { self.parse_if() };
            self.depth -= 1;
            other?
        } else if self.eat_keyword("else") {
            self.parse_block("fi")?
        } else {
            self.eat_keyword("fi").then(|| ShellNode::List(Vec::new()))?
        };
        Some(ShellNode::If(Box::new((test, then_branch, other))))
    }

    fn parse_while(&mut self, until: bool) -> Option<ShellNode> {
        let test = self.parse_block("do")?;
        Some(ShellNode::While {
            until,
            parts: Box::new((test, self.parse_block("done")?)),
            step: None,
        })
    }

    fn parse_for(&mut self) -> Option<ShellNode> {
        if let Some(exprs) = self.next_arithmetic() {
            return self.parse_arithmetic_for(&exprs);
        }
        let name = self.next_word()?.as_literal()?.to_owned();
        self.skip_separators();
        let mut words = Vec::new();
        if self.eat_keyword("in") {
            while let Some(word) = self.next_word() {
                words.push(word);
            }
        }
        self.skip_separators();
        self.eat_keyword("do").then_some(())?;
        Some(ShellNode::For { name, words, body: Box::new(self.parse_block("done")?) })
    }

    /// Parses a C-style loop: `for ((first; test; step)) do … done`.
    fn parse_arithmetic_for(&mut self, exprs: &str) -> Option<ShellNode> {
        let mut exprs = exprs.split(';').map(str::trim);
        let (first, test, step) = (exprs.next()?, exprs.next()?, exprs.next()?);
        self.skip_separators();
        self.eat_keyword("do").then_some(())?;
        // An empty condition is always true.
        let test = ShellNode::Arithmetic(if test.is_empty() { "1" } else { test }.to_owned());
        let parts = Box::new((test, self.parse_block("done")?));
        let step = Some(step.to_owned()).filter(|step| !step.is_empty());
        let first = (!first.is_empty()).then(|| ShellNode::Arithmetic(first.to_owned()));
        let while_loop = ShellNode::While { until: false, parts, step };
        // The initializer's status must not trigger `set -e`.
        let first = first.map(|first| ShellNode::Not(Box::new(first)));
        Some(ShellNode::List(first.into_iter().chain([while_loop]).collect()))
    }

    fn parse_case(&mut self) -> Option<ShellNode> {
        let word = self.next_word()?;
        self.skip_separators();
        self.eat_keyword("in").then_some(())?;
        let mut arms = Vec::new();
        loop {
            self.skip_separators();
            if self.eat_keyword("esac") {
                return Some(ShellNode::Case { word, arms });
            }
            self.eat_operator("(");
            let mut patterns = vec![self.next_word()?];
            while self.eat_operator("|") {
                patterns.push(self.next_word()?);
            }
            self.eat_operator(")").then_some(())?;
            arms.push((patterns, self.parse_list(&["esac"])?));
            self.eat_operator(";;");
        }
    }

    fn parse_simple_command(&mut self) -> Option<ShellNode> {
        let mut command = SimpleCommand::default();
        loop {
            match self.tokens.get(self.position) {
                Some(ShellToken::Word(word)) => {
                    match parse_assignment(word).filter(|_| command.words.is_empty()) {
                        Some(set) => command.assignments.push(set),
                        None => command.words.push(word.clone()),
                    }
                }
                Some(ShellToken::Redirect(file, is_output, appends)) => {
                    command.appends |= *appends;
                    let is_stream = |name: &str| *is_output && file.as_literal() == Some(name);
                    command.to_stderr |= is_stream("/dev/stderr");
                    command.to_file |=
                        *is_output && !is_stream("/dev/stderr") && !is_stream("/dev/stdout");
                    command.writes.push(file.clone());
                }
                Some(ShellToken::StdoutToStderr) => command.to_stderr = true,
                Some(ShellToken::StderrToStdout) => command.merges_stderr = true,
                Some(ShellToken::Operator("(")) if command.words.len() == 1 => {
                    let name = command.words.first()?.as_literal()?.to_owned();
                    (self.eat_operator("(") && self.eat_operator(")")).then_some(())?;
                    return self.parse_function(name);
                }
                Some(ShellToken::Operator(_) | ShellToken::Arithmetic(_)) | None => break,
            }
            self.position += 1;
        }
        let empty = command == SimpleCommand::default();
        (!empty).then_some(ShellNode::SimpleCommand(command))
    }

    fn parse_function(&mut self, name: String) -> Option<ShellNode> {
        self.skip_separators();
        Some(ShellNode::Function { name, body: Arc::new(self.parse_command()?) })
    }
}

/// Parses a word as a variable assignment of the form `NAME=value`.
fn parse_assignment(word: &ShellWord) -> Option<(String, ShellWord)> {
    let Some(WordPart::Text(first)) = word.parts.first() else { return None };
    let (name, value) = first.split_once('=')?;
    let (name, adds) = name.strip_suffix('+').map_or((name, false), |name| (name, true));
    if name.is_empty() || !name.chars().all(is_name_char) {
        return None;
    }
    let before = adds.then(|| WordPart::Variable { name: name.to_owned(), default: None });
    let mut parts: Vec<WordPart> = before.into_iter().collect();
    parts.push(WordPart::Text(value.to_owned()));
    parts.extend_from_slice(&word.parts[1..]);
    Some((name.to_owned(), ShellWord { parts, quoted: word.quoted }))
}

/// Whether a test always has the same result: `true`, `:`, `[ 1 ]`.
pub(super) fn is_constant_condition(test: &[ShellNode]) -> bool {
    let [ShellNode::SimpleCommand(command)] = test else { return false };
    command.words.iter().all(|word| word.as_literal().is_some())
        && matches!(
            command.words.first().and_then(ShellWord::as_literal),
            Some("true" | "false" | ":" | "[" | "test")
        )
}

pub(super) fn can_exit_loop(node: &ShellNode) -> bool {
    match node {
        ShellNode::SimpleCommand(command) => match command.words.first().map(ShellWord::as_literal)
        {
            Some(Some(name)) => ["exit", "break", "return", "exec", "eval"].contains(&name),
            Some(None) => true,
            None => false,
        },
        ShellNode::Test(_) | ShellNode::Arithmetic(_) => false,
        ShellNode::List(nodes) | ShellNode::Pipe(nodes) => nodes.iter().any(can_exit_loop),
        ShellNode::Chain(first, rest) => {
            can_exit_loop(first) || rest.iter().any(|(_, node)| can_exit_loop(node))
        }
        ShellNode::Not(node)
        | ShellNode::Background(node)
        | ShellNode::Subshell(node)
        | ShellNode::Redirected(node) => can_exit_loop(node),
        ShellNode::If(parts) => {
            can_exit_loop(&parts.0) || can_exit_loop(&parts.1) || can_exit_loop(&parts.2)
        }
        ShellNode::While { parts, .. } => can_exit_loop(&parts.0) || can_exit_loop(&parts.1),
        ShellNode::For { body, .. } => can_exit_loop(body),
        ShellNode::Case { arms, .. } => arms.iter().any(|(_, body)| can_exit_loop(body)),
        ShellNode::Function { .. } => true,
    }
}
