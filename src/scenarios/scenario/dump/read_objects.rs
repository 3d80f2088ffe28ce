//! Reads the objects of one dump file, with secrets redacted.

use super::ManifestValues;
use super::redact_secrets::{self, RedactionResult, Redactor};
use super::syntax_tree_to_json::{self, RawObject};
use crate::api::Kind;
use crate::diagnostic::Diagnostics;
use crate::source::{FileId, SourceFile, SourceFiles};
use crate::syntax_tree::{MapEntry, SyntaxNode};
use crate::yaml::{self, DocumentPart};

/// Returns the objects and a redaction summary. `progress` receives the number of bytes read.
pub(super) fn read_dump_objects(
    (files, id): (&mut SourceFiles, FileId),
    kept: &ManifestValues,
    diagnostics: &mut Diagnostics,
    progress: &dyn Fn(usize),
) -> (Vec<RawObject>, RedactionResult) {
    let kind = files.get(id).and_then(|file| syntax_tree_to_json::kind_from_path(&file.name));
    if let Some(read) = files.get(id).and_then(|file| read_streaming(file, kind, kept, progress)) {
        return (read.objects, read.redactor.redact_source(files, id));
    }
    let (documents, redaction) = Redactor::for_dump(kept).read_documents(files, id, diagnostics);
    let mut objects = Vec::new();
    for mut document in documents {
        syntax_tree_to_json::collect_document(&mut document.root, kind, &mut objects);
    }
    (objects, redaction)
}

/// Reads the file one object at a time, freeing each syntax tree after use. Returns `None` if the file cannot
/// be streamed.
fn read_streaming<'k>(
    file: &SourceFile,
    kind: Option<Kind>,
    kept: &'k ManifestValues,
    progress: &dyn Fn(usize),
) -> Option<ObjectCollector<'k>> {
    let redactor = Redactor::for_dump(kept);
    let mut collected = ObjectCollector { objects: Vec::new(), redactor, kind_was_unknown: false };
    yaml::read_streaming(file, &mut |piece| {
        let (DocumentPart::Item(_, node) | DocumentPart::Document(node)) = &piece;
        progress(node.span.end);
        match piece {
            DocumentPart::Item(head, item) => collected.add_item(head, item),
            DocumentPart::Document(root) => collected.add_document(root, kind),
        }
    })?;
    Some(collected)
}

struct ObjectCollector<'k> {
    objects: Vec<RawObject>,
    redactor: Redactor<'k>,
    /// Whether items of the current document were read before its kind.
    kind_was_unknown: bool,
}

impl ObjectCollector<'_> {
    fn add_item(&mut self, head: &[MapEntry], mut item: SyntaxNode) -> Option<()> {
        // Limit the number of list fields before `items`: scanning many of them for every item would take
        // quadratic time.
        const HEAD_MAX: usize = 16;
        (head.len() <= HEAD_MAX).then_some(())?;
        let field = |name: &str| head.iter().find(|entry| entry.key == name)?.value.text();
        let (version, kind) = (field("apiVersion"), field("kind"));
        if item.get("kind").and_then(SyntaxNode::text).is_none() {
            // The item's kind comes from the list, which may state it only after the items.
            version.and(kind)?;
        }
        self.kind_was_unknown = kind.is_none();
        let list = (version.unwrap_or_default(), kind.unwrap_or_default());
        self.redactor.redact_list_item(list.1, &mut item);
        syntax_tree_to_json::collect_list_item(list, &mut item, &mut self.objects);
        Some(())
    }

    fn add_document(&mut self, mut root: SyntaxNode, file_kind: Option<Kind>) -> Option<()> {
        let kind = root.get("kind").and_then(SyntaxNode::text);
        if std::mem::take(&mut self.kind_was_unknown) && kind == Some(redact_secrets::SECRET_LIST) {
            return None;
        }
        self.redactor.redact_tree(&mut root);
        syntax_tree_to_json::collect_document(&mut root, file_kind, &mut self.objects);
        Some(())
    }
}
