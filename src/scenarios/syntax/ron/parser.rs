//! The RON parser, which recovers from an error at the next comma or bracket.

mod bracketed_values;

use super::lexer::{RonToken, RonTokenKind, tokenize};
use crate::diagnostic::{Diagnostic, Diagnostics, PlaceholderValue};
use crate::limits;
use crate::simulation_texts::Key as _;
use crate::simulation_texts::diagnostics::ron_syntax::{self, RonTokenName as Word};
use crate::simulation_texts::diagnostics::{
    CodeText, SecondaryLabel, unreadable_files as file_texts,
};
use crate::source::{FileId, SourceFile, SourceLocation, Span};
use crate::syntax_tree::{Identifier, SyntaxNode, Value};

fn closing_bracket(open: char) -> char {
    match open {
        '(' => ')',
        '[' => ']',
        _ => '}',
    }
}

/// Parses RON text and reports its syntax errors.
///
/// Returns `None` when the text holds no value at all.
pub fn parse_ron_file(
    file: &SourceFile,
    id: FileId,
    diagnostics: &mut Diagnostics,
) -> Option<SyntaxNode> {
    let tokens = tokenize(file, id, diagnostics)?;
    let mut parser = RonParser {
        tokens,
        position: 0,
        id,
        ids: 0,
        open: Vec::new(),
        too_deep: false,
        diagnostics,
    };
    if parser.peek() == &RonTokenKind::End {
        let location = SourceLocation { file: id, ..SourceLocation::default() };
        let empty = Diagnostic::error(&file_texts::FILE_EMPTY, location);
        parser.diagnostics.push(empty.arg("file", file.name.as_str()));
        return None;
    }
    let root = parser.parse_value();
    if parser.peek() != &RonTokenKind::End && root.is_some() {
        let span = parser.span();
        let location = SourceLocation { file: id, span };
        let output: String = file.slice(span).chars().take(40).collect();
        parser
            .diagnostics
            .push(Diagnostic::error(&ron_syntax::RON_TRAILING, location).arg("found", output));
    }
    root.filter(|_| !parser.too_deep)
}

struct RonParser<'d> {
    tokens: Vec<RonToken>,
    position: usize,
    id: FileId,
    ids: u32,
    /// The brackets that are open, outermost first.
    open: Vec<char>,
    /// Whether parsing was aborted at the depth limit.
    too_deep: bool,
    diagnostics: &'d mut Diagnostics,
}

impl RonParser<'_> {
    fn peek(&self) -> &RonTokenKind {
        self.tokens.get(self.position).map_or(&RonTokenKind::End, |token| &token.kind)
    }

    fn peek_next(&self) -> &RonTokenKind {
        self.tokens.get(self.position + 1).map_or(&RonTokenKind::End, |token| &token.kind)
    }

    fn span(&self) -> Span {
        let last = || self.tokens.last().map(|token| token.span);
        self.tokens.get(self.position).map(|token| token.span).or_else(last).unwrap_or_default()
    }

    /// Returns the end offset of the previous token.
    fn previous_token_end(&self) -> usize {
        let before = self.position.checked_sub(1).and_then(|at| self.tokens.get(at));
        before.map_or(0, |token| token.span.end)
    }

    /// Returns whether the previous token was invalid, in which case it may have consumed a comma.
    fn follows_invalid_token(&self) -> bool {
        let before = self.position.checked_sub(1).and_then(|at| self.tokens.get(at));
        before.is_some_and(|token| token.kind == RonTokenKind::Bad)
    }

    fn consume_token(&mut self) -> (RonTokenKind, Span) {
        let token = (self.peek().clone(), self.span());
        self.position = (self.position + 1).min(self.tokens.len());
        token
    }

    fn report(&mut self, code: &'static CodeText, span: Span) {
        self.diagnostics.push(Diagnostic::error(code, SourceLocation { file: self.id, span }));
    }

    fn new_node(&mut self, span: Span, value: Value) -> Option<SyntaxNode> {
        self.ids += 1;
        Some(SyntaxNode { id: self.ids, span, value })
    }

    /// Whether the next token is any closing bracket or the end of input.
    fn is_at_close_or_end(&self) -> bool {
        matches!(self.peek(), RonTokenKind::Close(_) | RonTokenKind::End)
    }

    /// Parses a value. Returns `None` after reporting an error.
    fn parse_value(&mut self) -> Option<SyntaxNode> {
        let (kind, span) = (self.peek().clone(), self.span());
        match kind {
            RonTokenKind::Open('(') => self.parse_tuple_or_struct(None),
            RonTokenKind::Open('[') => self.parse_list(),
            RonTokenKind::Open(_) => self.parse_map(),
            RonTokenKind::Word(word) => self.parse_identifier(word, span),
            RonTokenKind::Str(text) => {
                self.consume_token();
                self.new_node(span, Value::Str(text))
            }
            RonTokenKind::Int(number) => {
                self.consume_token();
                self.new_node(span, Value::Int(number))
            }
            RonTokenKind::Float(number) => {
                self.consume_token();
                self.new_node(span, Value::Float(number))
            }
            RonTokenKind::Bad => {
                self.consume_token();
                None
            }
            RonTokenKind::Comma
            | RonTokenKind::Colon
            | RonTokenKind::Close(_)
            | RonTokenKind::End => {
                self.report_unexpected(Word::Value);
                None
            }
        }
    }

    fn report_unexpected(&mut self, expected: Word) {
        let found = match self.peek() {
            RonTokenKind::End => PlaceholderValue::Words(Word::End.pair()),
            RonTokenKind::Comma => PlaceholderValue::from("`,`"),
            RonTokenKind::Colon => PlaceholderValue::from("`:`"),
            RonTokenKind::Open(ch) | RonTokenKind::Close(ch) => {
                PlaceholderValue::from(format!("`{ch}`"))
            }
            RonTokenKind::Str(_) => PlaceholderValue::Words(Word::Text.pair()),
            RonTokenKind::Int(_) | RonTokenKind::Float(_) => {
                PlaceholderValue::Words(Word::Number.pair())
            }
            RonTokenKind::Word(word) => PlaceholderValue::from(format!("`{word}`")),
            RonTokenKind::Bad => return,
        };
        let location = SourceLocation { file: self.id, span: self.span() };
        let error = Diagnostic::error(&ron_syntax::RON_UNEXPECTED, location);
        self.diagnostics.push(
            error.arg("expected", PlaceholderValue::Words(expected.pair())).arg("found", found),
        );
    }

    fn parse_identifier(&mut self, word: String, span: Span) -> Option<SyntaxNode> {
        self.consume_token();
        if *self.peek() == RonTokenKind::Open('(') {
            return self.parse_tuple_or_struct(Some(Identifier { text: word, span }));
        }
        let value = match word.as_str() {
            "true" => Value::Bool(true),
            "false" => Value::Bool(false),
            _ => Value::Word(word),
        };
        self.new_node(span, value)
    }

    /// Consumes an opening bracket. Returns `None` if the nesting limit is exceeded.
    fn enter_bracket(&mut self) -> Option<Span> {
        let (kind, open) = self.consume_token();
        if let RonTokenKind::Open(ch) = kind {
            self.open.push(closing_bracket(ch));
        }
        if self.open.len() > limits::DEPTH {
            self.report(&ron_syntax::RON_TOO_DEEP, open);
            self.too_deep = true;
            self.position = self.tokens.len();
            return None;
        }
        Some(open)
    }

    /// Advances past the next comma or the closing bracket.
    ///
    /// Returns `false` if the bracket is closed or unterminated.
    fn advance_to_next_item(&mut self, open: Span, close: char) -> bool {
        match self.peek().clone() {
            RonTokenKind::Comma => {
                self.consume_token();
                true
            }
            RonTokenKind::Close(ch) if ch == close => true,
            RonTokenKind::Close(_) | RonTokenKind::End => {
                self.close_bracket(open, close);
                false
            }
            RonTokenKind::Bad => {
                // Treat an already reported character, such as `;`, as a separator.
                self.consume_token();
                true
            }
            RonTokenKind::Colon => {
                self.report_unexpected(Word::CommaOrBracket);
                self.skip_to_delimiter();
                true
            }
            RonTokenKind::Open(_)
            | RonTokenKind::Str(_)
            | RonTokenKind::Int(_)
            | RonTokenKind::Float(_)
            | RonTokenKind::Word(_) => {
                let end = self.previous_token_end();
                if !self.follows_invalid_token() {
                    self.report(&ron_syntax::RON_COMMA, Span::new(end, end));
                }
                true
            }
        }
    }

    /// Consumes the closing bracket, or reports that it is wrong or missing.
    fn close_bracket(&mut self, open: Span, close: char) {
        self.open.pop();
        let kind = self.peek().clone();
        if kind == RonTokenKind::Close(close) {
            self.consume_token();
            return;
        }
        let opened = SourceLocation { file: self.id, span: open };
        // If the token closes an outer bracket, do not consume it, and report the current bracket as
        // unclosed.
        let stray = |ch: &char| !self.open.contains(ch);
        if let RonTokenKind::Close(ch) = kind
            && stray(&ch)
        {
            let location = SourceLocation { file: self.id, span: self.span() };
            let error = Diagnostic::error(&ron_syntax::RON_MISMATCH, location)
                .arg("expected", close.to_string())
                .arg("found", ch.to_string())
                .also(opened, SecondaryLabel::OpenedHere);
            self.diagnostics.push(error);
            self.consume_token();
            return;
        }
        if self.tokens.len() > self.position {
            let unclosed = Diagnostic::error(&ron_syntax::RON_UNCLOSED, opened)
                .arg("expected", close.to_string());
            self.diagnostics.push(unclosed);
        }
    }

    /// Skips to the next comma or closing bracket of this level.
    fn skip_to_delimiter(&mut self) {
        let mut depth = 0usize;
        loop {
            match self.peek() {
                RonTokenKind::End => return,
                RonTokenKind::Comma if depth == 0 => return,
                RonTokenKind::Close(_) if depth == 0 => return,
                RonTokenKind::Open(_) => depth += 1,
                RonTokenKind::Close(_) => depth -= 1,
                RonTokenKind::Comma
                | RonTokenKind::Colon
                | RonTokenKind::Str(_)
                | RonTokenKind::Int(_) => {}
                RonTokenKind::Float(_) | RonTokenKind::Word(_) | RonTokenKind::Bad => {}
            }
            self.consume_token();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::render_diagnostics::render_all_with_summary;
    use crate::simulation_texts::Lang;
    use crate::source::SourceFiles;

    fn parse(text: &str) -> (Option<SyntaxNode>, String) {
        let mut files = SourceFiles::new();
        let id = files.add("a.ron", text);
        let mut diagnostics = Diagnostics::new();
        let file = files.get(id).cloned();
        let root = file.and_then(|file| parse_ron_file(&file, id, &mut diagnostics));
        (root, render_all_with_summary(&diagnostics.into_sorted(), &files, Lang::En))
    }

    #[test]
    fn parses_all_ron_value_types() {
        let text = r##"#![enable(implicit_some)]
            // a comment /* not nested */
            Scenario(
                title: "ağ \"x\" \u{11f}\n", /* block /* nested */ */
                raw: r#"a "quoted" b"#,
                numbers: [1, -2, 0x1F, 1_000, 1.5, -2.5e3, .5],
                on: true, off: false, word: outside,
                call: ready("deployment/web", 3), named: crash(node: "n1"),
                unit: (), tuple: (1, "x"), map: {"k": 1, k2: 2},
            )"##;
        let (root, output) = parse(text);
        assert_eq!(output, "");
        let root = root.unwrap();
        assert_eq!(root.get("title").and_then(SyntaxNode::text), Some("ağ \"x\" ğ\n"));
        assert_eq!(root.get("raw").and_then(SyntaxNode::text), Some("a \"quoted\" b"));
        let numbers = root.get("numbers").unwrap().items();
        assert_eq!(numbers[2].int(), Some(31));
        assert_eq!(numbers[5].value, Value::Float(-2500.0));
        assert!(matches!(&root.get("call").unwrap().value, Value::Tuple(Some(name), items)
            if name.text == "ready" && items.len() == 2));
        assert_eq!(root.get("map").unwrap().entries().len(), 2);
        assert_eq!(root.entries().len(), 11);
    }

    #[test]
    fn syntax_errors_are_reported_and_parsing_continues() {
        let rows = [
            ("(a: 1 b: 2)", "P0152"),
            ("(a: [1, 2)", "P0151"),
            ("[1, 2)", "P0161"),
            ("(a: 1", "P0151"),
            ("(a: \"x)", "P0153"),
            ("(a: \"\\q\")", "P0154"),
            ("(a: 1.2.3)", "P0155"),
            ("(a: 50s)", "P0165"),
            ("(a; 1)", "P0156"),
            ("(a: 1) /* x", "P0157"),
            ("(a: 1) x", "P0158"),
            ("f(b: 2, 1)", "P0159"),
            ("(1, b: 2)", "P0159"),
            ("(a: 1, a: 2)", "P0160"),
            ("(a: 1, b)", "P0162"),
            ("(a: 'metin')", "P0164"),
            ("(a: ,)", "P0150"),
        ];
        for (text, code) in rows {
            let (_, output) = parse(text);
            assert!(output.contains(code), "{text}: {output}");
        }
        let (root, output) = parse("(a: , b: 'xx', c = 1, d: [1 2], e: 7)");
        let codes: Vec<&str> = output.matches("error[P").collect();
        assert_eq!(codes.len(), 4, "{output}");
        assert_eq!(root.unwrap().get("e").and_then(SyntaxNode::int), Some(7));
    }

    #[test]
    fn deep_nesting_and_empty_input_are_rejected() {
        assert!(parse(&"(".repeat(9000)).1.contains("P0163"));
        assert!(parse(&"[".repeat(9000)).1.contains("P0163"));
        assert!(parse("").1.contains("P0004"));
    }
}
