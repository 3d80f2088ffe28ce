//! Turns a complaint of the YAML parser into a finding at the place of its cause.

use saphyr_parser::ScanError;

use super::{Builder, Frame, Stop};
use crate::diagnostic::Diagnostic;
use crate::source::Span;
use crate::texts::diagnostics::{SecondaryLabel, yaml_syntax};
use crate::yaml::rewrite_lenient_syntax::Mends;
use crate::yaml::{syntax_error_codes, text_prescan};

impl Builder<'_> {
    /// What follows from a complaint of the YAML reader.
    pub(super) fn stopped(&mut self, error: &ScanError, mends: &mut Mends) -> Stop {
        let at = self.byte(error.marker().index());
        let told = self.breach(at, error.info());
        let before = self.file.text[self.part.start..at].trim_end();
        let in_flow = self.flow().is_some() || before.ends_with(['[', '{']);
        if mends.take(&self.file.text[..self.part.end], (error.info(), at, in_flow), &told) {
            return Stop::Mended;
        }
        // A bracket that nothing closes is noticed first where the next key stands.
        let first = mends.told.iter().find(|(span, _)| (span.start..span.end).contains(&at));
        let (at, told) = first.map_or((at, told), |(span, told)| (span.start, told.clone()));
        self.found.push(told);
        Stop::At(at)
    }

    /// The innermost list or mapping in brackets that is open.
    fn flow(&self) -> Option<&Frame> {
        let frames = self.stack.iter().rev();
        let mut flows = frames.filter(|it| self.file.text[it.start..].starts_with(['[', '{']));
        flows.next()
    }

    fn breach(&self, at: usize, info: &str) -> Diagnostic {
        let before = &self.file.text[self.part.start..at];
        let mut code = syntax_error_codes::code(info);
        let mut span = self.letter(at);
        if std::ptr::eq(code, &yaml_syntax::YAML_TOO_BIG) {
            return text_prescan::too_big(self.place(span));
        }
        // Up to the line above, where the reader has not yet noticed it.
        let stuck = before.rfind('\u{a0}').filter(|it| before[*it..].matches('\n').count() < 2);
        // Between two words of a value it does no harm.
        let stuck = stuck.filter(|it| !before[..*it].ends_with(char::is_alphanumeric));
        if let Some(stuck) = stuck {
            code = &yaml_syntax::YAML_NO_BREAK_SPACE;
            span = self.letter(self.part.start + stuck);
        } else if self.file.text[at..].starts_with("```") {
            code = &yaml_syntax::YAML_FENCE;
        } else if before.ends_with('\t') && info.contains("must be followed") {
            code = &yaml_syntax::YAML_TAB_VALUE;
            span = Span::new(at - 1, at);
        } else if self.file.text[at..self.part.end].trim_start().is_empty() && at > self.part.start
        {
            // The reader noticed at the end of the text: point at the last thing written.
            let last = before.trim_end().char_indices().last();
            span = self.letter(self.part.start + last.map_or(0, |(byte, _)| byte));
        }
        let opened = self.flow().map(|frame| frame.start);
        // `a: b` in a later line than the bracket is the next key, not a slip in the list.
        let later = opened.is_some_and(|start| self.file.text[start..at].contains('\n'));
        let vague = [&yaml_syntax::YAML_INDENT, &yaml_syntax::YAML_SYNTAX]
            .iter()
            .any(|it| std::ptr::eq(code, *it));
        if opened.is_some() && vague || later && std::ptr::eq(code, &yaml_syntax::YAML_VALUE_HERE) {
            code = &yaml_syntax::YAML_BRACKET;
        }
        let opened = opened.map(|start| self.place(self.letter(start)));
        let mut found = Diagnostic::error(code, self.place(span));
        if let Some(opened) = opened.filter(|_| std::ptr::eq(code, &yaml_syntax::YAML_BRACKET)) {
            found = found.also(opened, SecondaryLabel::OpenedHere);
        }
        if std::ptr::eq(code, &yaml_syntax::YAML_SYNTAX) {
            found = found.arg("detail", info);
        }
        found
    }

    /// The letter at a byte.
    pub(super) fn letter(&self, at: usize) -> Span {
        let length = self.file.text[at..].chars().next().map_or(0, char::len_utf8);
        Span::new(at, at + length)
    }
}
