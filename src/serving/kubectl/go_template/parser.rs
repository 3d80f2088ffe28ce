//! Parses a Go template into a tree.

use serde_json::Value;

use super::functions::FUNCTIONS;
use crate::error::{Error, fail, not_built_in};
use crate::go_formatting::quote;

/// The limit on nested blocks and parentheses, which bounds the recursion.
const DEPTH_MAX: usize = 40;

pub(super) enum Node<'a> {
    Text(&'a str),
    Action(Pipeline<'a>),
    /// `if`, `with` or `range`.
    Block {
        keyword: &'a str,
        head: Pipeline<'a>,
        body: Vec<Node<'a>>,
        otherwise: Vec<Node<'a>>,
    },
}

#[derive(Default)]
pub(super) struct Pipeline<'a> {
    /// The variables before `:=` or `=`.
    pub(super) variables: Vec<&'a str>,
    pub(super) is_assignment: bool,
    pub(super) commands: Vec<Vec<Operand<'a>>>,
}

pub(super) enum Operand<'a> {
    Literal(Value),
    Function(&'a str),
    /// A field access: the variable name (empty for `.`) and the dotted field path.
    Field(&'a str, &'a str),
    /// A pipeline in parentheses, and a dotted path.
    Group(Pipeline<'a>, &'a str),
}

pub(super) fn parse(template: &str) -> Result<Vec<Node<'_>>, Error> {
    match (Parser { rest: template }).nodes(0)? {
        (nodes, "") => Ok(nodes),
        (_, keyword) => fail(format!("unexpected {{{{{keyword}}}}}")),
    }
}

struct Parser<'a> {
    rest: &'a str,
}

impl<'a> Parser<'a> {
    fn eat(&mut self, token: &str) -> bool {
        self.rest = self.rest.trim_start();
        self.rest.strip_prefix(token).inspect(|rest| self.rest = rest).is_some()
    }

    fn word(&mut self) -> &'a str {
        let is_part = |ch: char| ch.is_alphanumeric() || "_.$".contains(ch);
        let word = self.rest.split(|ch| !is_part(ch)).next().unwrap_or_default();
        self.rest = &self.rest[word.len()..];
        word
    }

    fn close_action(&mut self) -> Result<(), Error> {
        if self.eat("-}}") {
            self.rest = self.rest.trim_start();
        } else if !self.eat("}}") {
            return fail("unclosed action");
        }
        Ok(())
    }

    /// Parses up to `end`, `else` or the end of the text, and returns that keyword too.
    fn nodes(&mut self, depth: usize) -> Result<(Vec<Node<'a>>, &'a str), Error> {
        let mut nodes = Vec::new();
        while let Some((text, action)) = self.rest.split_once("{{") {
            let trimmed =
                action.strip_prefix('-').filter(|rest| rest.starts_with(char::is_whitespace));
            nodes.push(Node::Text(if trimmed.is_some() { text.trim_end() } else { text }));
            let action = trimmed.unwrap_or(action).trim_start();
            self.rest = action;
            match self.word() {
                keyword @ ("end" | "else") => return Ok((nodes, keyword)),
                keyword @ ("if" | "with" | "range") => nodes.push(self.block(keyword, depth + 1)?),
                "" if action.starts_with("/*") => {
                    self.rest = action.split_once("*/").ok_or("unclosed comment")?.1
                }
                _ => {
                    self.rest = action;
                    nodes.push(Node::Action(self.pipeline(depth)?));
                }
            }
            self.close_action()?;
        }
        nodes.push(Node::Text(self.rest));
        Ok((nodes, ""))
    }

    fn block(&mut self, keyword: &'a str, depth: usize) -> Result<Node<'a>, Error> {
        let head = self.pipeline(depth)?;
        self.close_action()?;
        let (body, ending) = self.nodes(depth)?;
        let (otherwise, ending) = match ending {
            "else" if self.eat("if") => (vec![self.block("if", depth + 1)?], "end"),
            "else" => self.close_action().and_then(|()| self.nodes(depth))?,
            _ => (Vec::new(), ending),
        };
        if ending == "end" {
            Ok(Node::Block { keyword, head, body, otherwise })
        } else {
            fail("unexpected EOF")
        }
    }

    fn pipeline(&mut self, depth: usize) -> Result<Pipeline<'a>, Error> {
        if depth > DEPTH_MAX {
            return fail("max expression depth exceeded");
        }
        let (start, mut pipeline) = (self.rest, Pipeline::default());
        while self.rest.trim_start().starts_with('$') {
            self.rest = self.rest.trim_start();
            pipeline.variables.push(self.word());
            self.eat(",");
        }
        pipeline.is_assignment = self.eat("=");
        if !pipeline.is_assignment && !self.eat(":=") {
            (self.rest, pipeline.variables) = (start, Vec::new());
        }
        loop {
            let mut command = Vec::new();
            while !["|", ")", "}}", "-}}"].iter().any(|end| self.rest.trim_start().starts_with(end))
            {
                command.push(self.operand(depth)?);
            }
            if command.is_empty() {
                return fail("missing value for command");
            }
            pipeline.commands.push(command);
            if !self.eat("|") {
                return Ok(pipeline);
            }
        }
    }

    fn operand(&mut self, depth: usize) -> Result<Operand<'a>, Error> {
        if self.eat("(") {
            let pipeline = self.pipeline(depth + 1)?;
            return if self.eat(")") {
                Ok(Operand::Group(pipeline, self.word()))
            } else {
                fail("unclosed left paren")
            };
        } else if self.eat("`") {
            let (text, rest) = self.rest.split_once('`').ok_or("unterminated raw quoted string")?;
            self.rest = rest;
            return Ok(Operand::Literal(text.into()));
        } else if self.rest.starts_with('"') {
            let mut strings = serde_json::Deserializer::from_str(self.rest).into_iter::<Value>();
            let text = strings.next().and_then(Result::ok).ok_or("invalid quoted string")?;
            self.rest = &self.rest[strings.byte_offset()..];
            return Ok(Operand::Literal(text));
        }
        let sign = if self.eat("-") { "-" } else { "" };
        let word = self.word();
        if let Ok(literal) = format!("{sign}{word}").replace("nil", "null").parse::<Value>() {
            return Ok(Operand::Literal(literal));
        }
        match (word, sign.chars().chain(self.rest.chars()).next()) {
            (_, None) => fail("unclosed action"),
            ("", Some(ch)) | (_, Some(ch @ '-')) => {
                fail(format!("bad character U+{:04X} '{ch}'", u32::from(ch)))
            }
            _ if word.starts_with(['.', '$']) => {
                let (variable, path) = word.split_once('.').unwrap_or((word, ""));
                Ok(Operand::Field(variable, path))
            }
            _ if FUNCTIONS.split(' ').any(|name| name == word) => Ok(Operand::Function(word)),
            (
                "define" | "template" | "block" | "break" | "continue" | "slice" | "html" | "js"
                | "urlquery",
                _,
            ) => Err(not_built_in(&format!("{word} in a Go template"))),
            _ => fail(format!("function {} not defined", quote(word))),
        }
    }
}
