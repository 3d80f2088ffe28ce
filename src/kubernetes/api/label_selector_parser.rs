//! Parses and matches label selector strings: `app=web,tier in (a,b),!old`.
//!
//! Source: kubernetes/apimachinery:pkg/labels/selector.go.

use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

use super::labels::Labels;
use super::meta::Str;
use super::name_syntax::{is_label_value, is_qualified_name};
use crate::kernel::{OrderedSet, StableSort as _};

/// The operator of a selector requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SelectorOp {
    /// The label has one of the values: `x in (a,b)`.
    In,
    /// The label has none of the values: `x notin (a,b)`.
    NotIn,
    /// The label equals the value: `x=a`.
    Equals,
    /// The same as `Equals`, written `x==a`.
    DoubleEquals,
    /// The label does not equal the value: `x!=a`.
    NotEquals,
    /// The label is present: `x`.
    Exists,
    /// The label is absent: `!x`.
    DoesNotExist,
    /// The label is greater than the value: `x>1`.
    GreaterThan,
    /// The label is less than the value: `x<1`.
    LessThan,
}

/// An invalid requirement, with the name of the offending field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequirementError {
    /// A value that is not allowed.
    Invalid(String),
    /// An operator that does not exist.
    NotSupported(String),
}

/// One requirement of a parsed selector.
///
/// Two requirements are equal only if their values are in the same order. The parser sorts and deduplicates
/// values, but values taken from an API object keep their original order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SelectorRequirement {
    key: Str,
    op: SelectorOp,
    values: Vec<Str>,
}

/// A conjunction of requirements, sorted by key. An empty selector matches everything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selector {
    requirements: Vec<SelectorRequirement>,
}

/// An error from parsing a selector.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SelectorError(String);

impl fmt::Display for SelectorError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl SelectorOp {
    /// All operators and their API names.
    const ALL: [(SelectorOp, &'static str); 9] = [
        (SelectorOp::In, "in"),
        (SelectorOp::NotIn, "notin"),
        (SelectorOp::Equals, "="),
        (SelectorOp::DoubleEquals, "=="),
        (SelectorOp::NotEquals, "!="),
        (SelectorOp::Exists, "exists"),
        (SelectorOp::DoesNotExist, "!"),
        (SelectorOp::GreaterThan, "gt"),
        (SelectorOp::LessThan, "lt"),
    ];

    /// Parses an operator's API name: `in`, `notin`, `=`, `==`, `!=`, `exists`, `!`, `gt` or `lt`.
    pub fn named(name: &str) -> Option<SelectorOp> {
        Self::ALL.iter().find(|(_, spelling)| *spelling == name).map(|(op, _)| *op)
    }

    /// Returns the operator's API name.
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(op, _)| *op == self).map_or("", |(_, spelling)| spelling)
    }
}

impl SelectorRequirement {
    /// Validates and creates a requirement. `op` is the operator's API name.
    ///
    /// Errors: a field is invalid. The error uses the same field name as Kubernetes.
    pub fn new(key: &str, op: &str, values: &[Str]) -> Result<Self, RequirementError> {
        let invalid = |field: String| Err(RequirementError::Invalid(field));
        if !is_qualified_name(key) {
            return invalid("key".into());
        }
        let Some(op) = SelectorOp::named(op) else {
            return Err(RequirementError::NotSupported("operator".into()));
        };
        let count_is_wrong = match op {
            SelectorOp::In | SelectorOp::NotIn => values.is_empty(),
            SelectorOp::Exists | SelectorOp::DoesNotExist => !values.is_empty(),
            SelectorOp::Equals
            | SelectorOp::DoubleEquals
            | SelectorOp::NotEquals
            | SelectorOp::GreaterThan
            | SelectorOp::LessThan => values.len() != 1,
        };
        if count_is_wrong {
            return invalid("values".into());
        }
        let numeric = matches!(op, SelectorOp::GreaterThan | SelectorOp::LessThan);
        for (index, value) in values.iter().enumerate() {
            if numeric && value.parse::<i64>().is_err() {
                return invalid(format!("values[{index}]"));
            }
            if !is_label_value(value) {
                return invalid(format!("values[{index}][{key}]"));
            }
        }
        Ok(SelectorRequirement { key: key.into(), op, values: values.to_vec() })
    }

    /// The label key.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// The operator.
    pub fn op(&self) -> SelectorOp {
        self.op
    }

    /// Returns the values in their original order.
    pub fn values(&self) -> impl Iterator<Item = &Str> {
        self.values.iter()
    }

    /// Whether `labels` meet the requirement.
    pub fn matches(&self, labels: &Labels) -> bool {
        let value = labels.get(&self.key);
        let listed = value.is_some_and(|value| self.values.contains(value));
        let compared = || {
            let bound = self.values.first()?.parse::<i64>().ok()?;
            Some(value?.parse::<i64>().ok()?.cmp(&bound))
        };
        match self.op {
            SelectorOp::In | SelectorOp::Equals | SelectorOp::DoubleEquals => listed,
            SelectorOp::NotIn | SelectorOp::NotEquals => !listed,
            SelectorOp::Exists => value.is_some(),
            SelectorOp::DoesNotExist => value.is_none(),
            SelectorOp::GreaterThan => compared().is_some_and(std::cmp::Ordering::is_gt),
            SelectorOp::LessThan => compared().is_some_and(std::cmp::Ordering::is_lt),
        }
    }
}

impl fmt::Display for SelectorRequirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut values = Cow::Borrowed(&self.values);
        if !values.is_sorted() {
            values.to_mut().stable_sort();
        }
        let values = values.join(",");
        match self.op {
            SelectorOp::Exists => write!(f, "{}", self.key),
            SelectorOp::DoesNotExist => write!(f, "!{}", self.key),
            SelectorOp::In => write!(f, "{} in ({values})", self.key),
            SelectorOp::NotIn => write!(f, "{} notin ({values})", self.key),
            SelectorOp::GreaterThan => write!(f, "{}>{values}", self.key),
            SelectorOp::LessThan => write!(f, "{}<{values}", self.key),
            SelectorOp::Equals | SelectorOp::DoubleEquals | SelectorOp::NotEquals => {
                write!(f, "{}{}{values}", self.key, self.op.name())
            }
        }
    }
}

impl Selector {
    /// Creates a selector from requirements, preserving their order.
    pub fn of(requirements: Vec<SelectorRequirement>) -> Self {
        Selector { requirements }
    }

    /// Returns the requirements, which are sorted by key if the selector was parsed.
    pub fn requirements(&self) -> &[SelectorRequirement] {
        &self.requirements
    }

    /// Whether the selector matches `labels`.
    pub fn matches(&self, labels: &Labels) -> bool {
        self.requirements.iter().all(|requirement| requirement.matches(labels))
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let texts: Vec<String> = self.requirements.iter().map(ToString::to_string).collect();
        f.write_str(&texts.join(","))
    }
}

impl FromStr for Selector {
    type Err = SelectorError;

    fn from_str(text: &str) -> Result<Selector, SelectorError> {
        let mut parser = SelectorParser { tokens: tokenize(text), position: 0 };
        let mut requirements = parser.parse_selector()?;
        requirements.stable_sort_by(|a, b| a.key.cmp(&b.key));
        Ok(Selector { requirements })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SelectorToken<'a> {
    /// A key, a value, or the words `in` and `notin`.
    Word(&'a str),
    /// An operator or punctuation token: `=`, `==`, `!=`, `!`, `>`, `<`, `(`, `)` or `,`.
    Symbol(&'a str),
    /// An unrecognized symbol.
    Invalid(&'a str),
    End,
}

fn tokenize(text: &str) -> Vec<SelectorToken<'_>> {
    const SYMBOLS: [&str; 9] = ["==", "!=", "=", "!", ">", "<", "(", ")", ","];
    let is_symbol = |c: char| "=!(),><".contains(c);
    let is_space = |c: char| " \t\r\n".contains(c);
    let mut rest = text;
    let mut tokens = Vec::new();
    loop {
        rest = rest.trim_start_matches(is_space);
        let Some(first) = rest.chars().next() else {
            tokens.push(SelectorToken::End);
            return tokens;
        };
        if is_symbol(first) {
            let symbol = SYMBOLS.into_iter().find(|symbol| rest.starts_with(symbol));
            let length = symbol.map_or(first.len_utf8(), str::len);
            let (piece, tail) = rest.split_at(length);
            tokens.push(if symbol.is_some() {
                SelectorToken::Symbol(piece)
            } else {
                SelectorToken::Invalid(piece)
            });
            rest = tail;
        } else {
            let end = rest.find(|c| is_symbol(c) || is_space(c)).unwrap_or(rest.len());
            let (piece, tail) = rest.split_at(end);
            tokens.push(SelectorToken::Word(piece));
            rest = tail;
        }
    }
}

struct SelectorParser<'a> {
    tokens: Vec<SelectorToken<'a>>,
    position: usize,
}

impl<'a> SelectorParser<'a> {
    fn peek(&self) -> SelectorToken<'a> {
        self.tokens.get(self.position).copied().unwrap_or(SelectorToken::End)
    }

    fn next_token(&mut self) -> SelectorToken<'a> {
        let token = self.peek();
        self.position += 1;
        token
    }

    fn parse_selector(&mut self) -> Result<Vec<SelectorRequirement>, SelectorError> {
        let mut requirements = Vec::new();
        if self.peek() == SelectorToken::End {
            return Ok(requirements);
        }
        loop {
            if !matches!(self.peek(), SelectorToken::Word(_) | SelectorToken::Symbol("!")) {
                return Err(unexpected_token_error(self.peek(), "an identifier or '!'"));
            }
            requirements.push(self.parse_requirement()?);
            match self.next_token() {
                SelectorToken::End => return Ok(requirements),
                SelectorToken::Symbol(",") => {}
                other @ (SelectorToken::Word(_)
                | SelectorToken::Symbol(_)
                | SelectorToken::Invalid(_)) => {
                    return Err(unexpected_token_error(other, "',' or the end"));
                }
            }
        }
    }

    fn parse_requirement(&mut self) -> Result<SelectorRequirement, SelectorError> {
        let negated = self.peek() == SelectorToken::Symbol("!");
        if negated {
            self.next_token();
        }
        let SelectorToken::Word(key) = self.next_token() else {
            return Err(SelectorError("an identifier was expected after '!'".into()));
        };
        let (op, values) = if negated {
            (SelectorOp::DoesNotExist, Vec::new())
        } else if matches!(self.peek(), SelectorToken::End | SelectorToken::Symbol(",")) {
            (SelectorOp::Exists, Vec::new())
        } else {
            let op = self.parse_operator()?;
            let listed = matches!(op, SelectorOp::In | SelectorOp::NotIn);
            (op, if listed { self.parse_value_list()? } else { vec![self.parse_value()?] })
        };
        let values: OrderedSet<Str> = values.into_iter().map(Str::from).collect();
        let values: Vec<Str> = values.into_iter().collect();
        SelectorRequirement::new(key, op.name(), &values)
            .map_err(|error| SelectorError(format!("{key}: {error:?}")))
    }

    fn parse_operator(&mut self) -> Result<SelectorOp, SelectorError> {
        Ok(match self.next_token() {
            SelectorToken::Word("in") => SelectorOp::In,
            SelectorToken::Word("notin") => SelectorOp::NotIn,
            SelectorToken::Symbol("=") => SelectorOp::Equals,
            SelectorToken::Symbol("==") => SelectorOp::DoubleEquals,
            SelectorToken::Symbol("!=") => SelectorOp::NotEquals,
            SelectorToken::Symbol(">") => SelectorOp::GreaterThan,
            SelectorToken::Symbol("<") => SelectorOp::LessThan,
            other @ (SelectorToken::Word(_)
            | SelectorToken::Symbol(_)
            | SelectorToken::Invalid(_)
            | SelectorToken::End) => {
                return Err(unexpected_token_error(other, "in, notin, =, ==, !=, > or <"));
            }
        })
    }

    /// Parses the value after an operator such as `=`. A missing value is the empty string.
    fn parse_value(&mut self) -> Result<&'a str, SelectorError> {
        match self.peek() {
            SelectorToken::End | SelectorToken::Symbol(",") => Ok(""),
            SelectorToken::Word(value) => {
                self.next_token();
                Ok(value)
            }
            other @ (SelectorToken::Symbol(_) | SelectorToken::Invalid(_)) => {
                Err(unexpected_token_error(other, "a value"))
            }
        }
    }

    /// Parses a parenthesized list. A missing item is the empty string.
    fn parse_value_list(&mut self) -> Result<Vec<&'a str>, SelectorError> {
        match self.next_token() {
            SelectorToken::Symbol("(") => {}
            other @ (SelectorToken::Word(_)
            | SelectorToken::Symbol(_)
            | SelectorToken::Invalid(_)
            | SelectorToken::End) => {
                return Err(unexpected_token_error(other, "'('"));
            }
        }
        let mut values = Vec::new();
        let mut after_comma = true;
        loop {
            match self.next_token() {
                SelectorToken::Word(value) if after_comma => {
                    values.push(value);
                    after_comma = false;
                }
                SelectorToken::Symbol(",") => {
                    if after_comma {
                        values.push("");
                    }
                    after_comma = true;
                }
                SelectorToken::Symbol(")") => {
                    if after_comma {
                        values.push("");
                    }
                    return Ok(values);
                }
                other @ (SelectorToken::Word(_)
                | SelectorToken::Symbol(_)
                | SelectorToken::Invalid(_)
                | SelectorToken::End) => {
                    return Err(unexpected_token_error(other, "',' or ')'"));
                }
            }
        }
    }
}

fn unexpected_token_error(found: SelectorToken<'_>, expected: &str) -> SelectorError {
    let found = match found {
        SelectorToken::Word(text) | SelectorToken::Symbol(text) | SelectorToken::Invalid(text) => {
            text
        }
        SelectorToken::End => "",
    };
    SelectorError(format!("found '{found}', expected: {expected}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selector_round_trips_through_display() {
        for text in ["x!=a,y=b", "x=", "x in (a,b),!y", "x>1,z<5", ""] {
            assert_eq!(text.parse::<Selector>().map(|s| s.to_string()), Ok(text.to_owned()));
        }
    }

    #[test]
    fn display_keeps_same_key_order_and_duplicate_values() {
        // Source: kubernetes/apimachinery:pkg/labels/selector_test.go `TestToString`.
        let term = |key, op, values: &[&str]| {
            let values: Vec<Str> = values.iter().map(|value| Str::from(*value)).collect();
            SelectorRequirement::new(key, op, &values).expect("well formed")
        };
        let twice = Selector::of(vec![term("z", "!=", &["a"]), term("z", "exists", &[])]);
        assert_eq!(twice.to_string(), "z!=a,z");
        assert_eq!("z!=a,y,z".parse::<Selector>().unwrap().to_string(), "y,z!=a,z");
        // Source: the same, `TestSafeSort`.
        let unsorted = term("x", "in", &["foo", "bar", "foo"]);
        assert_eq!(unsorted.to_string(), "x in (bar,foo,foo)");
        assert_ne!(unsorted, term("x", "in", &["bar", "foo", "foo"]));
    }

    #[test]
    fn rejects_invalid_selectors() {
        for text in ["x=a||y=b", "x==a==b", "x,,y", "x nott in (y)", "a in (xyz abc)", "("] {
            assert!(text.parse::<Selector>().is_err(), "{text}");
        }
    }
}
