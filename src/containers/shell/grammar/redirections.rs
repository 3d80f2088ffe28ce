//! Parses redirections.

use std::sync::Arc;

use super::parser::{Parsed, Parser};
use super::words::HereDocument;
use super::{Redirect, RedirectKind, SyntaxError, Word};

impl Parser<'_> {
    /// Parses a redirection if one follows.
    pub(super) fn redirect(&mut self, into: &mut Vec<Redirect>) -> Parsed<bool> {
        use RedirectKind::{Append, Duplicate, Overwrite, Read, ReadWrite, Text, Write};
        const OPERATORS: [&str; 12] =
            ["<<<", "<<-", "<<", "<&", "<>", "<", ">>", ">&", ">|", ">", "&>>", "&>"];
        self.peek();
        let start = self.rest;
        let digits = self.take_while(|ch| ch.is_ascii_digit());
        let number = digits.parse::<u8>().ok().filter(|_| !self.rest.starts_with('&'));
        let operator = OPERATORS.into_iter().find(|operator| {
            let is_extension = matches!(*operator, "<<<" | "&>>" | "&>");
            self.rest.starts_with(operator)
                && (!is_extension || self.allows(operator))
                && self.strip(operator)
        });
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
        if is_both && !self.allows("&>") {
            return Err(SyntaxError::Invalid("fd number"));
        }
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

pub(super) fn stderr_to_stdout() -> Redirect {
    Redirect::new(2, RedirectKind::Duplicate, Word::literal("1"))
}
