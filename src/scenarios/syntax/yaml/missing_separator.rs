//! Explains a forgotten `---`, which merges two objects into one mapping.
//!
//! This is only a warning, because `kubectl` applies the merged mapping if it is a valid object.

use crate::diagnostic::{Diagnostic, Severity};
use crate::simulation_texts::LocalizedText;
use crate::simulation_texts::diagnostics::{CodeText, SecondaryLabel, yaml_syntax};
use crate::source::{FileId, SourceLocation, Span};
use crate::syntax_tree::MapEntry;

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

/// The warning for a second `kind` at the top level. `entries` are the ones before it.
pub(super) fn warning(file: FileId, entries: &[MapEntry], kind: Span) -> Option<Diagnostic> {
    let mut heads = entries.iter().filter(|entry| entry.key == "apiVersion" || entry.key == "kind");
    // If the first object begins with `apiVersion`, another `apiVersion` after its `kind` starts the second object.
    // Otherwise the second object starts at its own `kind`.
    let start = match (heads.next(), heads.next_back()) {
        (Some(first), Some(last)) if first.key != "kind" && last.key != "kind" => last.key_span,
        _ => kind,
    };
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
