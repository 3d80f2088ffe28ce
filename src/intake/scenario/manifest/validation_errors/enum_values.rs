//! Reports invalid enum values, such as `restartPolicy: always`.
//!
//! Such an object cannot be made, so no rule can look at it. The type says which word it is and which there
//! are; where it stands is found by trying each place that has the word.

use serde_json::Value as Json;

use super::super::accepted_kinds::KindRow;
use super::super::json_to_api_types;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::syntax_tree::Node;
use crate::scenario::syntax_tree::deserializer::Cx;
use crate::texts::diagnostics::schema_mismatch;

/// Stands in the place that is tried; no type has such a variant.
const TRIAL: &str = "\u{1}";

/// A place that has the word: its node, its path as people write it, and its JSON pointer.
type Candidate<'n> = (&'n Node, String, String);

/// Tells the word that `error` is about and leaves it out of the reading; whether it was found.
pub(super) fn tell(
    error: &str,
    (row, root, json): (&KindRow, &Node, &Json),
    cx: &mut Cx<'_>,
) -> bool {
    // unknown variant `always`, expected one of `Always`, `OnFailure`, `Never`
    let Some(said) = error.strip_prefix("unknown variant `") else { return false };
    let Some((word, known)) = said.rsplit_once("`, expected ") else { return false };
    let known: Vec<&str> =
        known.split('`').skip(1).step_by(2).filter(|own| !own.is_empty()).collect();
    let mut candidates = Vec::new();
    places(word, (root, String::new(), String::new()), &mut candidates);
    let is_it = |(node, _, pointer): &Candidate<'_>| {
        let mut trial = json.clone();
        let Some(value) = trial.pointer_mut(pointer).filter(|_| !cx.is_spoiled(node)) else {
            return false;
        };
        *value = TRIAL.into();
        json_to_api_types::view(row, trial).is_err_and(|error| error.contains(TRIAL))
    };
    let Some((node, path, _)) = candidates.into_iter().find(is_it) else { return false };
    cx.spoil(node);
    let unknown = Diagnostic::error(&schema_mismatch::UNKNOWN_VARIANT, cx.place(node.span))
        .arg("path", path.trim_start_matches('.'))
        .arg("found", word)
        .arg("choices", known.join(", "))
        .suggest(nearest(word, known.iter().copied()));
    cx.found.push(unknown);
    true
}

fn places<'n>(word: &str, (node, path, pointer): Candidate<'n>, found: &mut Vec<Candidate<'n>>) {
    for entry in node.entries() {
        let key = &entry.key;
        places(word, (&entry.value, format!("{path}.{key}"), format!("{pointer}/{key}")), found);
    }
    for (place, item) in node.items().iter().enumerate() {
        places(word, (item, format!("{path}[{place}]"), format!("{pointer}/{place}")), found);
    }
    if node.text() == Some(word) {
        found.push((node, path, pointer));
    }
}
