//! Parses bracketed RON values: lists, maps, tuples and structs.

use super::super::lexer::RonTokenKind;
use super::RonParser;
use crate::diagnostic::Diagnostic;
use crate::kernel::OrderedMap;
use crate::simulation_texts::diagnostics::SecondaryLabel;
use crate::simulation_texts::diagnostics::ron_syntax::{self, RonTokenName as Word};
use crate::source::{SourceLocation, Span};
use crate::syntax_tree::{Identifier, MapEntry, SyntaxNode, Value};

impl RonParser<'_> {
    pub(super) fn parse_list(&mut self) -> Option<SyntaxNode> {
        let open = self.enter_bracket()?;
        let (items, _) = self.parse_items(open, ']', false);
        self.new_node(Span::new(open.start, self.previous_token_end()), Value::Seq(items))
    }

    /// Parses positional values. With `then_fields`, stops at the first named one and returns `true`.
    fn parse_items(
        &mut self,
        open: Span,
        close: char,
        then_fields: bool,
    ) -> (Vec<SyntaxNode>, bool) {
        let mut items = Vec::new();
        while !self.is_at_close_or_end() {
            if then_fields && !items.is_empty() && self.is_at_field() {
                return (items, true);
            }
            let before = self.position;
            match self.parse_value() {
                Some(item) => items.push(item),
                None if self.position == before => self.skip_to_delimiter(),
                None => {}
            }
            if matches!(self.peek(), RonTokenKind::Colon) && close == ')' {
                items.pop();
                self.report_mixed_arguments();
            }
            if !self.advance_to_next_item(open, close) {
                return (items, false);
            }
        }
        self.close_bracket(open, close);
        (items, false)
    }

    /// Reports a tuple such as `(1, at: "60s")`. Positional and named values can be mixed only if a name
    /// precedes the parentheses.
    fn report_mixed_arguments(&mut self) {
        let before = self.position.checked_sub(1).and_then(|at| self.tokens.get(at));
        let span = before.map_or(self.span(), |token| token.span);
        self.report(&ron_syntax::RON_MIXED, span);
        self.skip_to_delimiter();
    }

    pub(super) fn parse_map(&mut self) -> Option<SyntaxNode> {
        let open = self.enter_bracket()?;
        let mut entries = Vec::new();
        let mut keys = OrderedMap::new();
        while !self.is_at_close_or_end() {
            let key = match self.peek().clone() {
                RonTokenKind::Str(text) | RonTokenKind::Word(text) => Some(text),
                RonTokenKind::Int(number) => Some(number.to_string()),
                RonTokenKind::Float(_)
                | RonTokenKind::Bad
                | RonTokenKind::Comma
                | RonTokenKind::Colon => None,
                RonTokenKind::Open(_) | RonTokenKind::Close(_) | RonTokenKind::End => None,
            };
            match key {
                Some(key) => self.parse_entry(key, &mut entries, &mut keys),
                None => {
                    self.report_unexpected(Word::Key);
                    self.skip_to_delimiter();
                }
            }
            if !self.advance_to_next_item(open, '}') {
                return self.new_node(
                    Span::new(open.start, self.previous_token_end()),
                    Value::Map(entries),
                );
            }
        }
        self.close_bracket(open, '}');
        self.new_node(Span::new(open.start, self.previous_token_end()), Value::Map(entries))
    }

    /// Parses `( … )` with an optional name, and with named or positional values.
    pub(super) fn parse_tuple_or_struct(&mut self, name: Option<Identifier>) -> Option<SyntaxNode> {
        let start = name.as_ref().map(|name| name.span.start);
        let open = self.enter_bracket()?;
        let start = start.unwrap_or(open.start);
        let named = self.is_at_field();
        // These keywords cannot have named fields.
        let is_keyword =
            |name: &Identifier| matches!(name.text.as_str(), "Some" | "None" | "true" | "false");
        if named && name.as_ref().is_some_and(is_keyword) {
            self.report_unexpected(Word::Value);
        }
        if named {
            let fields = self.parse_fields(open, Vec::new());
            return self.new_node(
                Span::new(start, self.previous_token_end()),
                Value::Fields(name, fields),
            );
        }
        let is_call = name.as_ref().is_some_and(|name| !is_keyword(name));
        let (items, then_fields) = self.parse_items(open, ')', is_call);
        let value = if then_fields {
            // `crash(node("n1"), for: "30s")` is not standard RON, but it is commonly written.
            Value::Fields(
                name,
                self.parse_fields(open, items.into_iter().map(MapEntry::positional).collect()),
            )
        } else {
            Value::Tuple(name, items)
        };
        self.new_node(Span::new(start, self.previous_token_end()), value)
    }

    /// Whether the next tokens are `name:` or a mistyped equivalent.
    fn is_at_field(&self) -> bool {
        let colon = matches!(self.peek_next(), RonTokenKind::Colon);
        matches!(self.peek(), RonTokenKind::Word(_)) && (colon || self.is_at_assignment())
    }

    /// Detects `title = "…"`, a mistyped field.
    fn is_at_assignment(&self) -> bool {
        matches!(self.peek_next(), RonTokenKind::Bad)
    }

    /// Parses the named values that follow the positional ones.
    fn parse_fields(&mut self, open: Span, mut entries: Vec<MapEntry>) -> Vec<MapEntry> {
        let mut keys = OrderedMap::new();
        while !self.is_at_close_or_end() {
            let kind = self.peek().clone();
            if let RonTokenKind::Word(field) = kind {
                self.parse_entry(field, &mut entries, &mut keys);
            } else if matches!(
                kind,
                RonTokenKind::Str(_)
                    | RonTokenKind::Int(_)
                    | RonTokenKind::Float(_)
                    | RonTokenKind::Open(_)
            ) {
                let span = self.span();
                self.report(&ron_syntax::RON_MIXED, span);
                self.skip_to_delimiter();
            } else {
                self.report_unexpected(Word::Field);
                self.skip_to_delimiter();
            }
            if !self.advance_to_next_item(open, ')') {
                return entries;
            }
        }
        self.close_bracket(open, ')');
        entries
    }

    /// Parses `key: value`, starting at the key.
    fn parse_entry(
        &mut self,
        key: String,
        entries: &mut Vec<MapEntry>,
        keys: &mut OrderedMap<String, Span>,
    ) {
        let (_, key_span) = self.consume_token();
        match self.peek() {
            RonTokenKind::Colon => {
                self.consume_token();
            }
            RonTokenKind::Bad => {
                // The invalid token is probably `=`, and has already been reported.
                self.consume_token();
            }
            RonTokenKind::Comma | RonTokenKind::Close(_) | RonTokenKind::End => {
                self.report(&ron_syntax::RON_COLON, key_span);
                return;
            }
            RonTokenKind::Open(_)
            | RonTokenKind::Str(_)
            | RonTokenKind::Int(_)
            | RonTokenKind::Float(_)
            | RonTokenKind::Word(_) => {
                self.report(&ron_syntax::RON_COLON, key_span);
            }
        }
        let before = self.position;
        let Some(value) = self.parse_value() else {
            if self.position == before {
                self.skip_to_delimiter();
            }
            // Keep the field with a placeholder value, so that it is not also reported as missing.
            let span = Span::new(key_span.end, key_span.end);
            entries.push(MapEntry {
                key,
                key_span,
                value: SyntaxNode { id: SyntaxNode::BROKEN, span, value: Value::Null },
            });
            return;
        };
        if let Some(first) = keys.get(&key) {
            let location = SourceLocation { file: self.id, span: key_span };
            let duplicate = Diagnostic::error(&ron_syntax::RON_DUPLICATE, location)
                .arg("key", key)
                .also(SourceLocation { file: self.id, span: *first }, SecondaryLabel::FirstHere);
            self.diagnostics.push(duplicate);
            return;
        }
        keys.insert(key.clone(), key_span);
        entries.push(MapEntry { key, key_span, value });
    }
}
