//! Reports invalid enum values, such as `restartPolicy: always`.
//!
//! Such an object fails to deserialize, so it cannot be validated. The error names the value but not its
//! location, which is found by testing each occurrence.

use serde_json::Value as Json;

use super::super::accepted_kinds::AcceptedKind;
use super::super::json_to_api_types;
use crate::diagnostic::Diagnostic;
use crate::did_you_mean::find_similar_words;
use crate::simulation_texts::diagnostics::schema_mismatch;
use crate::syntax_tree::SyntaxNode;
use crate::syntax_tree::deserializer::DeserializeContext;

/// A sentinel that temporarily replaces the value being tested. It is not a valid variant of any enum.
const SENTINEL: &str = "\u{1}";

/// A node with the invalid value, its field path and its JSON pointer.
type ValueOccurrence<'n> = (&'n SyntaxNode, String, String);

/// Reports the value named in `error` and excludes it from parsing. Returns whether it was found.
pub(super) fn report_unknown_variant(
    error: &str,
    (row, root, json): (&AcceptedKind, &SyntaxNode, &Json),
    cx: &mut DeserializeContext<'_>,
) -> bool {
    // unknown variant `always`, expected one of `Always`, `OnFailure`, `Never`
    let Some(rest) = error.strip_prefix("unknown variant `") else { return false };
    let Some((word, variants)) = rest.rsplit_once("`, expected ") else { return false };
    let variants: Vec<&str> =
        variants.split('`').skip(1).step_by(2).filter(|name| !name.is_empty()).collect();
    let mut candidates = Vec::new();
    find_occurrences(word, (root, String::new(), String::new()), &mut candidates);
    let is_cause = |(node, _, pointer): &ValueOccurrence<'_>| {
        let mut trial = json.clone();
        let Some(value) = trial.pointer_mut(pointer).filter(|_| !cx.is_spoiled(node)) else {
            return false;
        };
        *value = SENTINEL.into();
        json_to_api_types::object_for_validation(row, trial)
            .is_err_and(|error| error.contains(SENTINEL))
    };
    let Some((node, path, _)) = candidates.into_iter().find(is_cause) else { return false };
    cx.spoil(node);
    let unknown = Diagnostic::error(&schema_mismatch::UNKNOWN_VARIANT, cx.place(node.span))
        .arg("path", path.trim_start_matches('.'))
        .arg("found", word)
        .arg("choices", variants.join(", "))
        .suggest(find_similar_words(word, variants.iter().copied()));
    cx.found.push(unknown);
    true
}

fn find_occurrences<'n>(
    word: &str,
    (node, path, pointer): ValueOccurrence<'n>,
    found: &mut Vec<ValueOccurrence<'n>>,
) {
    for entry in node.entries() {
        let key = &entry.key;
        find_occurrences(
            word,
            (&entry.value, format!("{path}.{key}"), format!("{pointer}/{key}")),
            found,
        );
    }
    for (index, item) in node.items().iter().enumerate() {
        find_occurrences(
            word,
            (item, format!("{path}[{index}]"), format!("{pointer}/{index}")),
            found,
        );
    }
    if node.text() == Some(word) {
        found.push((node, path, pointer));
    }
}
