//! Converts a YAML parser error into a diagnostic located at its cause.

use saphyr_parser::ScanError;

use super::{CollectionFrame, ParseOutcome, TreeBuilder};
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::LocalizedText;
use crate::simulation_texts::diagnostics::{CodeText, SecondaryLabel, yaml_syntax};
use crate::source::Span;
use crate::yaml::missing_space::{MISSING_SPACE, find_missing_space};
use crate::yaml::rewrite_lenient_syntax::SyntaxFixups;
use crate::yaml::{syntax_error_codes, text_prescan};

/// A value such as `*/2 * * * *` or `*.example.com`, which YAML reads as an alias.
static UNQUOTED_STAR: CodeText = CodeText {
    message: LocalizedText {
        tr: "`*` ile başlayan bir değer tırnak içine alınmalı",
        en: "a value that begins with `*` needs quotes",
    },
    help: Some(LocalizedText {
        tr: "değeri tırnak içinde yazın; örneğin `schedule: \"*/2 * * * *\"`",
        en: "put the value in quotes, as in `schedule: \"*/2 * * * *\"`",
    }),
    ..yaml_syntax::YAML_UNKNOWN_ANCHOR
};

/// Whether a text begins with a `*` that no anchor's name follows.
fn is_unquoted_star(text: &str) -> bool {
    text.strip_prefix('*')
        .is_some_and(|rest| !rest.starts_with(|ch: char| ch.is_alphabetic() || ch == '_'))
}

impl TreeBuilder<'_> {
    /// Applies a fixup for the parser error if possible, and otherwise reports it.
    pub(super) fn handle_scan_error(
        &mut self,
        error: &ScanError,
        fixups: &mut SyntaxFixups,
    ) -> ParseOutcome {
        let offset = self.byte_offset(error.marker().index());
        let diagnostic = self.syntax_diagnostic(offset, error.info());
        let before = self.file.text[self.part.start..offset].trim_end();
        let in_flow = self.innermost_flow_collection().is_some() || before.ends_with(['[', '{']);
        if fixups.try_add_fixup(
            &self.file.text[..self.part.end],
            error.info(),
            offset,
            in_flow,
            &diagnostic,
        ) {
            return ParseOutcome::Retry;
        }
        // An unclosed bracket is first detected at the next key.
        let first = fixups
            .deferred_errors
            .iter()
            .find(|(span, _)| (span.start..span.end).contains(&offset));
        let (offset, diagnostic) = first
            .map_or((offset, diagnostic), |(span, diagnostic)| (span.start, diagnostic.clone()));
        let diagnostic = self.missing_space_diagnostic(offset, &diagnostic).unwrap_or(diagnostic);
        self.diagnostics.push(diagnostic);
        ParseOutcome::ErrorAt(offset)
    }

    /// Replaces a diagnostic about the structure if its cause is a `key:value` without a space.
    fn missing_space_diagnostic(&self, offset: usize, found: &Diagnostic) -> Option<Diagnostic> {
        let vague =
            [&yaml_syntax::YAML_SYNTAX, &yaml_syntax::YAML_INDENT, &yaml_syntax::YAML_VALUE_HERE];
        if !vague.iter().any(|code| std::ptr::eq(found.code, *code)) {
            return None;
        }
        let (start, text) = (self.part.start, &self.file.text[self.part.start..self.part.end]);
        let (colon, key) = find_missing_space(text, offset.checked_sub(start)?)?;
        let location = self.location(self.char_span(start + colon));
        Some(Diagnostic::error(&MISSING_SPACE, location).arg("key", key))
    }

    fn innermost_flow_collection(&self) -> Option<&CollectionFrame> {
        let frames = self.stack.iter().rev();
        let mut flows =
            frames.filter(|frame| self.file.text[frame.start..].starts_with(['[', '{']));
        flows.next()
    }

    fn syntax_diagnostic(&self, offset: usize, info: &str) -> Diagnostic {
        let before = &self.file.text[self.part.start..offset];
        let mut code = syntax_error_codes::code_for_parser_error(info);
        let mut span = self.char_span(offset);
        if std::ptr::eq(code, &yaml_syntax::YAML_TOO_BIG) {
            return text_prescan::object_too_large_error(self.location(span));
        }
        if (info.contains("anchor") || info.contains("alias"))
            && is_unquoted_star(&self.file.text[offset..self.part.end])
        {
            return Diagnostic::error(&UNQUOTED_STAR, self.location(span));
        }
        // Include the previous line, because the parser may detect the problem one line late.
        let nbsp =
            before.rfind('\u{a0}').filter(|index| before[*index..].matches('\n').count() < 2);
        // A no-break space between two words of a value is harmless.
        let nbsp = nbsp.filter(|index| !before[..*index].ends_with(char::is_alphanumeric));
        if let Some(nbsp) = nbsp {
            code = &yaml_syntax::YAML_NO_BREAK_SPACE;
            span = self.char_span(self.part.start + nbsp);
        } else if self.file.text[offset..].starts_with("```") {
            code = &yaml_syntax::YAML_FENCE;
        } else if before.ends_with('\t') && info.contains("must be followed") {
            code = &yaml_syntax::YAML_TAB_VALUE;
            span = Span::new(offset - 1, offset);
        } else if std::ptr::eq(code, &yaml_syntax::YAML_TAB)
            && info.contains("scalar")
            && let Some(tab) = find_indenting_tab(&self.file.text[offset..self.part.end])
        {
            // The parser reports the start of the value that it was reading, which is on an earlier line.
            span = self.char_span(offset + tab);
        } else if self.file.text[offset..self.part.end].trim_start().is_empty()
            && offset > self.part.start
        {
            // The error is at the end of the text, so point at the last non-whitespace character.
            let last = before.trim_end().char_indices().last();
            span = self.char_span(self.part.start + last.map_or(0, |(byte, _)| byte));
        }
        let bracket = self.innermost_flow_collection().map(|frame| frame.start);
        // `a: b` on a line after the bracket is the next key, not a typo in the list.
        let later = bracket.is_some_and(|start| self.file.text[start..offset].contains('\n'));
        let is_generic = [&yaml_syntax::YAML_INDENT, &yaml_syntax::YAML_SYNTAX]
            .iter()
            .any(|generic| std::ptr::eq(code, *generic));
        if bracket.is_some() && is_generic
            || later && std::ptr::eq(code, &yaml_syntax::YAML_VALUE_HERE)
        {
            code = &yaml_syntax::YAML_BRACKET;
        }
        let bracket = bracket.map(|start| self.location(self.char_span(start)));
        let mut diagnostic = Diagnostic::error(code, self.location(span));
        if let Some(bracket) = bracket.filter(|_| std::ptr::eq(code, &yaml_syntax::YAML_BRACKET)) {
            diagnostic = diagnostic.also(bracket, SecondaryLabel::OpenedHere);
        }
        if std::ptr::eq(code, &yaml_syntax::YAML_SYNTAX) {
            diagnostic = diagnostic.arg("detail", info);
        }
        diagnostic
    }

    pub(super) fn char_span(&self, offset: usize) -> Span {
        let length = self.file.text[offset..].chars().next().map_or(0, char::len_utf8);
        Span::new(offset, offset + length)
    }
}

/// The offset of the first tab in the indentation of a line that has content.
fn find_indenting_tab(text: &str) -> Option<usize> {
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        let (rest, content) = (line.trim_start_matches(' '), line.trim_start());
        if rest.starts_with('\t') && !content.is_empty() && !content.starts_with('#') {
            return Some(start + line.len() - rest.len());
        }
        start += line.len();
    }
    None
}
