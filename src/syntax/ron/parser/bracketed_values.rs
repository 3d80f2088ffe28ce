//! Parses bracketed RON values: lists, maps, tuples and structs.

use super::super::lexer::Kind;
use super::Parser;
use crate::diagnostic::Diagnostic;
use crate::kernel::OrderedMap;
use crate::source::{Place, Span};
use crate::syntax_tree::{Entry, Name, Node, Value};
use crate::texts::diagnostics::SecondaryLabel;
use crate::texts::diagnostics::ron_syntax::{self, RonTokenName as Word};

impl Parser<'_> {
    pub(super) fn list(&mut self) -> Option<Node> {
        let open = self.enter()?;
        let (items, _) = self.items(open, ']', false);
        self.node(Span::new(open.start, self.last_end()), Value::Seq(items))
    }

    /// Values in order. With `then_fields`, they end where values by name begin: true then.
    fn items(&mut self, open: Span, close: char, then_fields: bool) -> (Vec<Node>, bool) {
        let mut items = Vec::new();
        while !self.at_end() {
            if then_fields && !items.is_empty() && self.is_at_field() {
                return (items, true);
            }
            let before = self.at;
            match self.value() {
                Some(item) => items.push(item),
                None if self.at == before => self.skip(),
                None => {}
            }
            if matches!(self.peek(), Kind::Colon) && close == ')' {
                items.pop();
                self.mixed();
            }
            if !self.more(open, close) {
                return (items, false);
            }
        }
        self.closed(open, close);
        (items, false)
    }

    /// `(1, at: "60s")`: values by name need a word in front of the bracket that says whose they are.
    fn mixed(&mut self) {
        let before = self.at.checked_sub(1).and_then(|at| self.tokens.get(at));
        let span = before.map_or(self.span(), |token| token.span);
        self.report(&ron_syntax::RON_MIXED, span);
        self.skip();
    }

    pub(super) fn map(&mut self) -> Option<Node> {
        let open = self.enter()?;
        let mut entries = Vec::new();
        let mut known = OrderedMap::new();
        while !self.at_end() {
            let key = match self.peek().clone() {
                Kind::Str(text) | Kind::Word(text) => Some(text),
                Kind::Int(number) => Some(number.to_string()),
                Kind::Float(_) | Kind::Bad | Kind::Comma | Kind::Colon => None,
                Kind::Open(_) | Kind::Close(_) | Kind::End => None,
            };
            match key {
                Some(key) => self.entry(key, &mut entries, &mut known),
                None => {
                    self.unexpected(Word::Key);
                    self.skip();
                }
            }
            if !self.more(open, '}') {
                return self.node(Span::new(open.start, self.last_end()), Value::Map(entries));
            }
        }
        self.closed(open, '}');
        self.node(Span::new(open.start, self.last_end()), Value::Map(entries))
    }

    /// `( … )`, with or without a name in front: fields by name, or values in order.
    pub(super) fn bracket(&mut self, name: Option<Name>) -> Option<Node> {
        let start = name.as_ref().map(|name| name.span.start);
        let open = self.enter()?;
        let start = start.unwrap_or(open.start);
        let named = self.is_at_field();
        // `Some(…)` holds one value, and the others are values: none of them has fields.
        let bare = |name: &Name| matches!(name.text.as_str(), "Some" | "None" | "true" | "false");
        if named && name.as_ref().is_some_and(bare) {
            self.unexpected(Word::Value);
        }
        if named {
            let fields = self.fields(open, Vec::new());
            return self.node(Span::new(start, self.last_end()), Value::Fields(name, fields));
        }
        let calls = name.as_ref().is_some_and(|name| !bare(name));
        let (items, then_fields) = self.items(open, ')', calls);
        let value = if then_fields {
            // `crash(node("n1"), for: "30s")`: not RON, but what everybody writes.
            Value::Fields(name, self.fields(open, items.into_iter().map(Entry::in_order).collect()))
        } else {
            Value::Tuple(name, items)
        };
        self.node(Span::new(start, self.last_end()), value)
    }

    /// `name: …`, or a slip that means the same.
    fn is_at_field(&self) -> bool {
        let colon = matches!(self.peek_next(), Kind::Colon);
        matches!(self.peek(), Kind::Word(_)) && (colon || self.looks_assigned())
    }

    /// `title = "…"`: a slip, but surely a field.
    fn looks_assigned(&self) -> bool {
        matches!(self.peek_next(), Kind::Bad)
    }

    /// Values by name, after those in order.
    fn fields(&mut self, open: Span, mut entries: Vec<Entry>) -> Vec<Entry> {
        let mut known = OrderedMap::new();
        while !self.at_end() {
            let kind = self.peek().clone();
            if let Kind::Word(field) = kind {
                self.entry(field, &mut entries, &mut known);
            } else if matches!(kind, Kind::Str(_) | Kind::Int(_) | Kind::Float(_) | Kind::Open(_)) {
                let span = self.span();
                self.report(&ron_syntax::RON_MIXED, span);
                self.skip();
            } else {
                self.unexpected(Word::Field);
                self.skip();
            }
            if !self.more(open, ')') {
                return entries;
            }
        }
        self.closed(open, ')');
        entries
    }

    /// `key: value`, the key being the next token.
    fn entry(
        &mut self,
        key: String,
        entries: &mut Vec<Entry>,
        known: &mut OrderedMap<String, Span>,
    ) {
        let (_, key_span) = self.next();
        match self.peek() {
            Kind::Colon => {
                self.next();
            }
            Kind::Bad => {
                // Most likely `=`; it is reported already.
                self.next();
            }
            Kind::Comma | Kind::Close(_) | Kind::End => {
                self.report(&ron_syntax::RON_COLON, key_span);
                return;
            }
            Kind::Open(_) | Kind::Str(_) | Kind::Int(_) | Kind::Float(_) | Kind::Word(_) => {
                self.report(&ron_syntax::RON_COLON, key_span);
            }
        }
        let before = self.at;
        let Some(value) = self.value() else {
            if self.at == before {
                self.skip();
            }
            // The field is there, only its value is broken: nobody shall say that it is missing.
            let span = Span::new(key_span.end, key_span.end);
            entries.push(Entry {
                key,
                key_span,
                value: Node { id: Node::BROKEN, span, value: Value::Null },
            });
            return;
        };
        if let Some(first) = known.get(&key) {
            let place = Place { file: self.id, span: key_span };
            let again = Diagnostic::error(&ron_syntax::RON_DUPLICATE, place)
                .arg("key", key)
                .also(Place { file: self.id, span: *first }, SecondaryLabel::FirstHere);
            self.found.push(again);
            return;
        }
        known.insert(key.clone(), key_span);
        entries.push(Entry { key, key_span, value });
    }
}
