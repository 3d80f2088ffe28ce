//! Maps the YAML parser's English error messages to Prova's diagnostic codes.

use crate::simulation_texts::diagnostics::{CodeText, yaml_syntax};

/// The diagnostic code for a YAML parser error.
///
/// Messages are matched by keyword. Unrecognized ones get the generic code, which quotes the message.
pub(super) fn code_for_parser_error(info: &str) -> &'static CodeText {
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
    let matches = |keywords: &[&str]| keywords.iter().any(|keyword| info.contains(keyword));
    rules
        .iter()
        .find(|(keywords, _)| matches(keywords))
        .map_or(&yaml_syntax::YAML_SYNTAX, |(_, code)| code)
}
