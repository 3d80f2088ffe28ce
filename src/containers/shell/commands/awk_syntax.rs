//! The parser of the `awk` subset: patterns, `print`, `printf`, assignments and expressions.

use std::sync::LazyLock;

use regex_lite::Regex;

use super::support::*;

/// The maximum number of operands in one statement or pattern. This bounds the recursion depth.
const MAX_OPERANDS: usize = 64;

/// The binary operators, from lowest to highest precedence. The empty string is the concatenation operator.
const OPERATORS: [&[&str]; 7] = [
    &["||"],
    &["&&"],
    &["~", "!~"],
    &["<", "<=", "==", "!=", ">=", ">"],
    &[""],
    &["+", "-"],
    &["*", "/", "%"],
];
const CONCATENATION: usize = 4;

/// Keywords, functions and special variables, which must not be parsed as ordinary variable names.
pub(super) const RESERVED: &str = "BEGIN END ARGC ARGV CONVFMT ENVIRON IGNORECASE OFMT RS break continue \
    delete do else exit for func function getline gsub if in index int length match next nextfile \
    print printf rand return split sprintf sub substr system tolower toupper while";

static TOKEN: LazyLock<Option<Regex>> = LazyLock::new(|| {
    Regex::new(r#"^(?s:"(\\.|[^"\\])*"|[0-9.][\w.]*|\w+|[-+*<>=!]=|\+\+|--|!~|&&|\|\||.)"#).ok()
});

pub(super) enum Expression {
    Number(f64),
    Text(String),
    Variable(String),
    Field(Box<Self>),
    Not(Box<Self>),
    Matches(Box<Self>, Regex),
    Binary(&'static str, Box<Self>, Box<Self>),
}

pub(super) enum Statement {
    Print(Vec<Expression>),
    Printf(Vec<Expression>),
    Assign(String, Expression),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    Begin,
    Line,
    End,
}

pub(super) struct Rule {
    pub(super) phase: Phase,
    pub(super) condition: Expression,
    pub(super) statements: Vec<Statement>,
}

/// Parses an awk program. Returns `None` if it uses syntax outside the supported subset.
pub(super) fn parse(cx: &Context, program: &str) -> Option<Vec<Rule>> {
    let (mut parser, mut rules) = (Parser { cx, rest: program, operands: 0 }, Vec::new());
    while !parser.next_statement().is_empty() {
        let phase = [("BEGIN", Phase::Begin), ("END", Phase::End)]
            .into_iter()
            .find(|(word, _)| parser.eat(word));
        let condition =
            if parser.peek() == "{" { Expression::Number(1.0) } else { parser.expression(0)? };
        let mut statements = Vec::new();
        if parser.eat("{") {
            while parser.next_statement() != "}" {
                statements.push(parser.statement().filter(|_| parser.is_at_end())?);
            }
            parser.take();
        } else {
            statements.push(parser.is_at_end().then(|| Statement::Print(vec![whole_line()]))?);
        }
        rules.push(Rule {
            phase: phase.map_or(Phase::Line, |(_, phase)| phase),
            condition,
            statements,
        });
    }
    Some(rules)
}

pub(super) fn unescape(text: &str) -> String {
    let mut chars = text.chars();
    std::iter::from_fn(|| {
        chars.next().map(|ch| if ch == '\\' { chars.next().map_or(ch, escaped) } else { ch })
    })
    .collect()
}

fn whole_line() -> Expression {
    Expression::Field(Expression::Number(0.0).into())
}

struct Parser<'s, 'c> {
    cx: &'s Context<'c>,
    rest: &'s str,
    operands: usize,
}

impl<'s> Parser<'s, '_> {
    fn peek(&mut self) -> &'s str {
        self.rest = self.rest.trim_start_matches([' ', '\t']);
        TOKEN.as_ref().and_then(|token| token.find(self.rest)).map_or("", |token| token.as_str())
    }

    fn take(&mut self) -> &'s str {
        let token = self.peek();
        self.rest = &self.rest[token.len()..];
        token
    }

    fn eat(&mut self, token: &str) -> bool {
        self.peek() == token && self.take() == token
    }

    fn is_at_end(&mut self) -> bool {
        matches!(self.peek(), "" | ";" | "\n" | "}")
    }

    /// Skips separators and returns the token after them.
    fn next_statement(&mut self) -> &'s str {
        (self.rest, self.operands) = (self.rest.trim_start_matches([' ', '\t', '\n', ';']), 0);
        self.peek()
    }

    fn statement(&mut self) -> Option<Statement> {
        if let word @ ("print" | "printf") = self.peek() {
            self.take();
            let is_call = word == "printf" && self.eat("(");
            // A `>` here would be a redirection, so comparisons need parentheses.
            let mut list =
                vec![if self.is_at_end() { whole_line() } else { self.expression(CONCATENATION)? }];
            while self.eat(",") {
                list.push(self.expression(CONCATENATION)?);
            }
            let statement =
                if word == "print" { Statement::Print(list) } else { Statement::Printf(list) };
            return (!is_call || self.eat(")")).then_some(statement);
        }
        let Expression::Variable(name) = self.operand()? else { return None };
        let update = |operator, value| {
            Expression::Binary(operator, Expression::Variable(name.clone()).into(), Box::new(value))
        };
        let value = match self.take() {
            "=" => self.expression(0)?,
            "+=" => update("+", self.expression(0)?),
            "-=" => update("-", self.expression(0)?),
            "++" => update("+", Expression::Number(1.0)),
            _ => return None,
        };
        (name != "NF").then_some(Statement::Assign(name, value))
    }

    fn expression(&mut self, min_level: usize) -> Option<Expression> {
        let mut left = self.operand()?;
        loop {
            let token = match self.peek() {
                "" => return Some(left),
                token
                    if token
                        .starts_with(|ch: char| ch.is_alphanumeric() || "_$\"(".contains(ch)) =>
                {
                    ""
                }
                token => token,
            };
            let found =
                OPERATORS.iter().enumerate().skip(min_level).find_map(|(level, operators)| {
                    Some((level, *operators.iter().find(|operator| **operator == token)?))
                });
            let Some((level, operator)) = found else { return Some(left) };
            self.rest = &self.rest[operator.len()..];
            left = match (operator, self.expression(level + 1)?) {
                ("~", Expression::Matches(_, regex)) => Expression::Matches(left.into(), regex),
                ("!~", Expression::Matches(_, regex)) => {
                    Expression::Not(Expression::Matches(left.into(), regex).into())
                }
                ("~" | "!~", _) => return None,
                (_, right) => Expression::Binary(operator, left.into(), right.into()),
            };
        }
    }

    fn operand(&mut self) -> Option<Expression> {
        self.operands += 1;
        Some(match self.take() {
            _ if self.operands > MAX_OPERANDS => return None,
            "$" => Expression::Field(self.operand()?.into()),
            "!" => Expression::Not(self.operand()?.into()),
            "-" => Expression::Binary("-", Expression::Number(0.0).into(), self.operand()?.into()),
            "(" => self.expression(0).filter(|_| self.eat(")"))?,
            "/" => {
                let (end, _) = self
                    .rest
                    .match_indices('/')
                    .find(|(end, _)| !self.rest[..*end].ends_with('\\'))?;
                let pattern = posix_regex::translate(self.cx, &self.rest[..end], true).ok()?;
                self.rest = &self.rest[end + 1..];
                Expression::Matches(
                    whole_line().into(),
                    posix_regex::compile(self.cx, &pattern, false).ok()?,
                )
            }
            text if text.split('\\').skip(1).any(|rest| rest.starts_with(['0', '1', 'x'])) => {
                return None;
            }
            text if text.starts_with('"') => {
                Expression::Text(unescape(text[1..].strip_suffix('"')?))
            }
            name if name.starts_with(|ch: char| ch.is_ascii_alphabetic() || ch == '_') => {
                let is_reserved =
                    self.rest.starts_with('(') || RESERVED.split(' ').any(|word| word == name);
                (!is_reserved).then(|| Expression::Variable(name.to_owned()))?
            }
            number => Expression::Number(number.parse().ok()?),
        })
    }
}
