//! Maps the YAML parser's English error messages to Prova's diagnostic codes.

use crate::texts::diagnostics::{CodeText, yaml_syntax};

/// The code for a complaint of the YAML reader.
///
/// The reader's wording is matched by its telling words; what is not recognised becomes the
/// general code, which quotes the wording.
pub(super) fn code(info: &str) -> &'static CodeText {
    let rules: [(&[&str], &'static CodeText); 7] = [
        (&[" tab", "tab ", "tabs "], &yaml_syntax::YAML_TAB),
        (&["unknown anchor"], &yaml_syntax::YAML_UNKNOWN_ANCHOR),
        (&["recursion limit"], &yaml_syntax::YAML_TOO_BIG),
        (
            &["quoted scalar, found unexpected end", "scalar, found unexpected document"],
            &yaml_syntax::YAML_QUOTE,
        ),
        (
            &["flow mapping", "flow sequence", "flow construct", "misplaced bracket"],
            &yaml_syntax::YAML_BRACKET,
        ),
        (
            &["mapping values are not allowed", "illegal placement of ':'"],
            &yaml_syntax::YAML_VALUE_HERE,
        ),
        (
            &[
                "indent",
                "block mapping",
                "block collection",
                "simple key expect",
                "block sequence entries",
            ],
            &yaml_syntax::YAML_INDENT,
        ),
    ];
    let hit = |words: &[&str]| words.iter().any(|word| info.contains(word));
    rules.iter().find(|(words, _)| hit(words)).map_or(&yaml_syntax::YAML_SYNTAX, |(_, code)| code)
}
