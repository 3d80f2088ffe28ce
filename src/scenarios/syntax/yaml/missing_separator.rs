//! Explains a forgotten `---`, which merges two objects into one mapping.
//!
//! This is only a warning, because `kubectl` applies the merged mapping if it is a valid object. The verdict of a run
//! reports the object that is lost.

use crate::diagnostic::{Diagnostic, Severity};
use crate::simulation_texts::LocalizedText;
use crate::simulation_texts::diagnostics::{CodeText, SecondaryLabel, yaml_syntax};
use crate::source::{FileId, SourceLocation, Span};
use crate::syntax_tree::{MapEntry, SyntaxNode};

static MISSING_SEPARATOR: CodeText = CodeText {
    message: LocalizedText {
        tr: "burada yeni bir nesne başlıyor, ama öncesinde `---` satırı yok",
        en: "another object begins here, but the `---` line before it is missing",
    },
    help: Some(LocalizedText {
        tr: "bu satırın üstüne yalnızca `---` içeren bir satır ekleyin; yoksa iki nesne tek nesne olarak okunur",
        en: "add a line with only `---` above this one; otherwise the two objects are read as one",
    }),
    ..yaml_syntax::YAML_DUPLICATE_KEY
};

/// Where the second object begins. `entries` are the ones before its `kind`.
fn second_object_start(entries: &[MapEntry], kind: Span) -> Span {
    let mut heads = entries.iter().filter(|entry| entry.key == "apiVersion" || entry.key == "kind");
    // If the first object begins with `apiVersion`, another `apiVersion` after its `kind` starts the second object.
    // Otherwise the second object starts at its own `kind`.
    match (heads.next(), heads.next_back()) {
        (Some(first), Some(last)) if first.key != "kind" && last.key != "kind" => last.key_span,
        _ => kind,
    }
}

/// Where a `---` is missing in a document's top-level entries, if that loses an object. A `kind` that is merely written
/// twice loses none, and neither does a second copy of the same object.
pub(super) fn find_with_loss(entries: &[MapEntry]) -> Option<Span> {
    let values = |key: &'static str| {
        entries.iter().filter(move |entry| entry.key == key).map(|entry| &entry.value)
    };
    let (index, second_kind) =
        entries.iter().enumerate().filter(|(_, entry)| entry.key == "kind").nth(1)?;
    let has_several_kinds = values("kind").any(|kind| kind.text() != second_kind.value.text());

    let names: Vec<_> = values("metadata")
        .map(|metadata| {
            ["name", "namespace"].map(|field| metadata.get(field).and_then(SyntaxNode::text))
        })
        .collect();
    let has_several_objects = names.len() > 1
        && (has_several_kinds || names.iter().any(|name| name[0].is_none() || *name != names[0]));
    let lists = values("items").count();
    let has_list_and_more = lists > 1 || lists == 1 && has_several_kinds;
    (has_several_objects || has_list_and_more)
        .then(|| second_object_start(&entries[..index], second_kind.key_span))
}

/// The warning for a second `kind` at the top level. `entries` are the ones before it.
pub(super) fn warning(file: FileId, entries: &[MapEntry], kind: Span) -> Option<Diagnostic> {
    let start = second_object_start(entries, kind);
    let first = SourceLocation { file, span: entries.first()?.key_span };
    let warning = Diagnostic::warning(&MISSING_SEPARATOR, SourceLocation { file, span: start });
    Some(warning.also(first, SecondaryLabel::FirstHere))
}

/// Removes the diagnostics that a missing separator causes: the duplicate keys, and those about the first object, whose
/// fields were checked against the second one's kind. If any of them is an error, the warning about the separator
/// becomes an error.
pub(crate) fn remove_consequences(diagnostics: &mut Vec<Diagnostic>) {
    let is_separator = |found: &mut Diagnostic| std::ptr::eq(found.code, &MISSING_SEPARATOR);
    let mut separators: Vec<Diagnostic> = diagnostics.extract_if(.., is_separator).collect();
    for separator in &mut separators {
        let Some(first) = separator.related.first() else { continue };
        let (file, object) = (first.place.file, first.place.span.start..separator.place.span.start);
        let is_consequence = |found: &mut Diagnostic| {
            let location = match found.related.first() {
                Some(original) if found.code.code == MISSING_SEPARATOR.code => original.place,
                Some(_) | None => found.place,
            };
            location.file == file && object.contains(&location.span.start)
        };
        for consequence in diagnostics.extract_if(.., is_consequence) {
            if consequence.severity == Severity::Error {
                separator.severity = Severity::Error;
            }
        }
    }
    diagnostics.append(&mut separators);
}
