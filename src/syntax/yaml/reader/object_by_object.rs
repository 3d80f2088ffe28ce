//! Reads a text object by object, so that the tree of a whole `List` is never in memory.
//!
//! This is an attempt. It ends at the first thing that deserves a finding; the caller then forgets
//! what it was given and reads the text as a whole.

use saphyr_parser::Event;

use super::{Builder, Open, Whole};
use crate::limits;
use crate::source::{FileId, SourceFile, Span};
use crate::syntax_tree::{Entry, Node};
use crate::yaml::{block_sections, json_reader, text_prescan};

/// A part of a text that is finished.
#[doc(hidden)]
#[derive(Debug)]
pub enum Piece<'a> {
    /// The entries of a document that stand before its `items`, and one of those items.
    Item(&'a [Entry], Node),
    /// A document, after its items and without them.
    Document(Node),
}

/// Hands every piece of a file to `take`, which may end the reading with `None`.
///
/// Empty documents are left out. `None`: the text must be read with [`super::read`].
#[doc(hidden)]
pub fn read_pieces(file: &SourceFile, take: &mut dyn FnMut(Piece<'_>) -> Option<()>) -> Option<()> {
    let (text, id) = (file.text.as_str(), FileId::default());
    if text_prescan::refusal(text, (id, 0)).is_some() || !block_sections::has_usual_characters(text)
    {
        return None;
    }
    let whole = Whole { file, id, ids: 0, copies: Some(0), documents: Vec::new() };
    let mut pieces = Pieces { builder: Builder::new(&whole, file.whole()), documents: 0, take };
    for part in text_prescan::documents(text, 0) {
        let text = &text[..part.end];
        if part.start == 0 && text.trim_start().starts_with('{') {
            json_reader::read(text, 0, &mut |event, span| pieces.event(event, span).is_some())
                .ok()?;
        } else {
            block_sections::read(text, part.start, &mut |event, span| pieces.event(event, span))?;
        }
    }
    Some(())
}

struct Pieces<'t, 'r> {
    builder: Builder<'t>,
    documents: usize,
    take: &'r mut dyn FnMut(Piece<'_>) -> Option<()>,
}

impl Pieces<'_, '_> {
    fn event(&mut self, event: Event<'_>, span: Span) -> Option<()> {
        let builder = &mut self.builder;
        builder.take(event, span).ok()?;
        if builder.stack.len() > 2 {
            return Some(());
        }
        if builder.found.iter().next().is_some() {
            return None;
        }
        if builder.is_between_items()
            && let [root, list] = builder.stack.as_mut_slice()
            && let (Open::Map { entries, .. }, Open::Seq(items)) = (&root.open, &mut list.open)
            && let Some(item) = items.pop()
        {
            return (self.take)(Piece::Item(entries, item));
        }
        let Some(document) = builder.documents.pop() else { return Some(()) };
        builder.part.start = document.root.span.end;
        self.documents += 1;
        (self.documents < limits::DOCUMENTS).then_some(())?;
        (self.take)(Piece::Document(document.root))
    }
}
