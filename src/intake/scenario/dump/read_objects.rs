//! Reads the objects of one text of a dump, without their secrets.

use super::redact_secrets::{self, Hidden, Veiled};
use super::syntax_tree_to_json::{self, Unread};
use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::source::{FileId, Files, SourceFile};
use crate::scenario::syntax_tree::{Entry, Node};
use crate::scenario::yaml::{self, Piece};

/// The objects of a text, and what was taken out of it; `progress` hears how many bytes are read.
pub(super) fn read(
    (files, id): (&mut Files, FileId),
    found: &mut Diagnostics,
    progress: &dyn Fn(usize),
) -> (Vec<Unread>, Veiled) {
    if let Some(read) = files.get(id).and_then(|file| one_by_one(file, progress)) {
        return (read.objects, redact_secrets::blank_in(files, id, &read.secrets));
    }
    let (documents, veiled) = redact_secrets::read_documents(files, id, found);
    let mut objects = Vec::new();
    for mut document in documents {
        syntax_tree_to_json::objects(&mut document.root, &mut objects);
    }
    (objects, veiled)
}

/// Drops the tree of each object as soon as it is read; `None` if the text must be read as a whole.
fn one_by_one(file: &SourceFile, progress: &dyn Fn(usize)) -> Option<Collected> {
    let mut collected = Collected::default();
    yaml::read_pieces(file, &mut |piece| {
        let (Piece::Item(_, node) | Piece::Document(node)) = &piece;
        progress(node.span.end);
        match piece {
            Piece::Item(head, item) => collected.item(head, item),
            Piece::Document(root) => collected.document(root),
        }
    })?;
    Some(collected)
}

#[derive(Default)]
struct Collected {
    objects: Vec<Unread>,
    secrets: Vec<Hidden>,
    /// Whether items of the current document were read before its kind.
    kind_was_unknown: bool,
}

impl Collected {
    fn item(&mut self, head: &[Entry], mut item: Node) -> Option<()> {
        // Looking through a long head for every item would take quadratic time.
        const HEAD_MAX: usize = 16;
        (head.len() <= HEAD_MAX).then_some(())?;
        let field = |name: &str| head.iter().find(|entry| entry.key == name)?.value.text();
        let (version, kind) = (field("apiVersion"), field("kind"));
        if item.get("kind").and_then(Node::text).is_none() {
            // Only the list says what this is, and perhaps only below its items.
            version.and(kind)?;
        }
        self.kind_was_unknown = kind.is_none();
        let list = (version.unwrap_or_default(), kind.unwrap_or_default());
        redact_secrets::take_from_item(list.1, &mut item, &mut self.secrets);
        syntax_tree_to_json::item(list, &mut item, &mut self.objects);
        Some(())
    }

    fn document(&mut self, mut root: Node) -> Option<()> {
        let kind = root.get("kind").and_then(Node::text);
        if std::mem::take(&mut self.kind_was_unknown) && kind == Some(redact_secrets::SECRET_LIST) {
            return None;
        }
        redact_secrets::take(&mut root, &mut self.secrets);
        syntax_tree_to_json::objects(&mut root, &mut self.objects);
        Some(())
    }
}
