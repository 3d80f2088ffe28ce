//! Removes the errors that are only consequences of another error.
//!
//! Loading continues after an invalid value, so that all errors are reported at once. The invalid value is
//! dropped, and later checks must not report its absence as a second error.

use super::common_mistake_hints::text_argument;
use crate::diagnostic::{Diagnostic, Severity};
use crate::simulation_texts::Lang;
use crate::simulation_texts::diagnostics::implausible_values::{ALWAYS_MET, NEVER_MET};
use crate::simulation_texts::diagnostics::{
    api_validation, contradictions, ron_syntax, schema_mismatch, unknown_names,
};
use crate::source::SourceFiles;

/// Only this many errors are compared with each other, because that takes quadratic time.
const MAX_CAUSES: usize = 50;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    File,
    Syntax,
    Schema,
    Validation,
    Meaning,
}

/// The loading stage that reported an error, derived from the number of its error code.
fn stage(error: &Diagnostic) -> Stage {
    match error.code.code[1..].parse::<u32>().unwrap_or(u32::MAX) {
        0..100 => Stage::File,
        100..170 => Stage::Syntax,
        170..300 => Stage::Schema,
        300..400 => Stage::Validation,
        _ => Stage::Meaning,
    }
}

pub(super) fn remove_follow_on_errors(
    all: Vec<Diagnostic>,
    files: &SourceFiles,
) -> Vec<Diagnostic> {
    let errors = all
        .iter()
        .filter(|error| error.severity == Severity::Error && stage(error) < Stage::Meaning);
    let causes: Vec<Diagnostic> = errors.take(MAX_CAUSES).cloned().collect();
    let follows = |error: &Diagnostic| {
        causes.iter().any(|cause| cause != error && follows_from(error, cause, files))
    };
    // A syntax error can cut a number short, so that `0,9` would look like the constant bound 0.
    let has_syntax_error = causes.iter().any(|cause| stage(cause) == Stage::Syntax);
    let is_follow_on = |diagnostic: &Diagnostic| {
        if diagnostic.severity == Severity::Error {
            return follows(diagnostic);
        }
        has_syntax_error && (diagnostic.code == &ALWAYS_MET || diagnostic.code == &NEVER_MET)
    };
    all.into_iter().filter(|diagnostic| !is_follow_on(diagnostic)).collect()
}

fn follows_from(error: &Diagnostic, cause: &Diagnostic, files: &SourceFiles) -> bool {
    let (span, file) = (
        error.place.span,
        files.get(error.place.file).filter(|_| error.place.file == cause.place.file),
    );
    let encloses_cause =
        file.is_some() && span.start <= cause.place.span.start && cause.place.span.end <= span.end;
    let touches_cause = file.is_some() && span.end == cause.place.span.start;
    if let Some(file) =
        file.filter(|_| cause.code == &ron_syntax::RON_STRING && error.code != cause.code)
    {
        return is_garbled_by_quote(error, file.slice(file.whole()), cause.place.span.start);
    }
    match stage(error) {
        Stage::File | Stage::Syntax => false,
        Stage::Schema if stage(cause) == Stage::Syntax => {
            touches_cause
                || file.is_some_and(|file| {
                    is_part_of_decimal_comma(error, cause, file.slice(file.whole()))
                })
        }
        Stage::Schema | Stage::Validation => {
            file.is_some()
                && (misses_misspelled_field(error, cause)
                    || misses_default_of_invalid_port(error, cause))
        }
        Stage::Meaning => {
            encloses_cause && span.start < span.end
                || names_lost_definition(error, cause, files)
                || file.is_some_and(|file| {
                    misses_invalid_repetition(error, cause, file.slice(file.whole()))
                })
        }
    }
}

/// Whether `error` is caused by an unclosed quote. Such a quote corrupts its line, or the rest of the file if
/// it encloses a bracket.
fn is_garbled_by_quote(error: &Diagnostic, text: &str, quote: usize) -> bool {
    let Some((before, after)) = text.split_at_checked(quote) else { return false };
    let rest_of_line = after.lines().next().unwrap_or_default();
    let end = if rest_of_line.contains([')', ']', '}']) {
        text.len()
    } else {
        quote + rest_of_line.len()
    };
    let start = before.rfind('\n').map_or(0, |index| index + 1);
    error.code == &ron_syntax::RON_UNCLOSED || (start..=end).contains(&error.place.span.start)
}

/// Whether `error` refers to the integer part of a number with a decimal comma, such as the `99` in `99,9`.
fn is_part_of_decimal_comma(error: &Diagnostic, cause: &Diagnostic, text: &str) -> bool {
    let between = text.get(error.place.span.end..cause.place.span.start);
    cause.code == &ron_syntax::RON_MIXED && between == Some(",")
}

/// The correct name of the field that `cause` reports as misspelled.
fn misspelled_field(cause: &Diagnostic) -> Option<&str> {
    let intended =
        cause.suggestions.first().filter(|_| cause.code == &schema_mismatch::UNKNOWN_FIELD);
    intended.map(String::as_str)
}

/// Whether `error` reports a missing `targetPort` only because its default, the Service's `port`, is invalid.
fn misses_default_of_invalid_port(error: &Diagnostic, cause: &Diagnostic) -> bool {
    let port = format!("{}.port", text_argument(error, "owner"));
    error.code == &schema_mismatch::MISSING_FIELD
        && text_argument(error, "field") == "targetPort"
        && (text_argument(cause, "path") == port || misspelled_field(cause) == Some("port"))
}

/// Whether `error` misses the `every` or `times` of a step only because it is invalid.
fn misses_invalid_repetition(error: &Diagnostic, cause: &Diagnostic, text: &str) -> bool {
    let entry = |diagnostic: &Diagnostic| enclosing_entry(text, diagnostic.place.span.start);
    error.code == &contradictions::BAD_REPETITION
        && matches!(text_argument(cause, "path").split_once("]."), Some((_, "every" | "times")))
        && entry(error) == entry(cause)
}

/// Whether `error` reports as missing the same field that `cause` reports as misspelled.
fn misses_misspelled_field(error: &Diagnostic, cause: &Diagnostic) -> bool {
    let Some(field) = misspelled_field(cause) else { return false };
    if [&api_validation::SELECTOR_MISMATCH, &api_validation::EMPTY_SELECTOR].contains(&error.code) {
        return ["selector", "matchLabels", "template", "metadata", "labels"].contains(&field);
    }
    // Many diagnostics do not have the missing field as an argument, so search their English message instead.
    let message = error.message(Lang::En);
    let is_absence = error.code == &schema_mismatch::MISSING_FIELD
        || stage(error) == Stage::Validation && message.contains(" no ");
    is_absence && message.split(|ch: char| !ch.is_alphanumeric()).any(|word| word == field)
}

/// Whether `error` reports an unknown name that may be defined in the part that failed to load because of
/// `cause`.
fn names_lost_definition(error: &Diagnostic, cause: &Diagnostic, files: &SourceFiles) -> bool {
    let section = match error.code {
        code if code == &unknown_names::UNKNOWN_TRAFFIC => "traffic",
        code if code == &unknown_names::UNKNOWN_NODE || code == &unknown_names::UNKNOWN_ZONE => {
            "cluster"
        }
        code if code == &unknown_names::UNKNOWN_OBJECT
            || code == &unknown_names::UNKNOWN_SERVICE =>
        {
            "apply"
        }
        _ => return false,
    };
    let path = [text_argument(cause, "path"), text_argument(cause, "owner")].concat();
    let is_misspelled_section =
        path == "scenario" && cause.suggestions.iter().any(|name| name == section);
    if stage(cause) == Stage::File || is_misspelled_section {
        return true;
    }
    // The name may be defined in a list entry or a manifest that was dropped because of the error.
    let name = text_argument(error, "name").rsplit('/').next().unwrap_or_default().to_lowercase();
    let Some(file) = files.get(cause.place.file) else { return false };
    if path.starts_with(section) {
        // An error in one list entry affects only the names that this entry defines. Trailing digits are
        // ignored, because the entry `"n"` defines `n2`.
        let entry = enclosing_entry(file.slice(file.whole()), cause.place.span.start);
        let stem = name.trim_end_matches(|ch: char| ch.is_ascii_digit());
        return entry.filter(|_| section != "apply").is_none_or(|entry| {
            entry
                .to_lowercase()
                .split(|ch: char| !is_name_part(ch))
                .any(|word| word == name || word == stem)
        });
    }
    let text = file.slice(file.whole()).to_lowercase();
    let is_defined = text.match_indices("name").any(|(at, key)| {
        let value = text[at + key.len()..].trim_start_matches(['"', '\'', ':', '=', ' ']);
        value.strip_prefix(&name).is_some_and(|rest| !rest.starts_with(is_name_part))
    });
    let is_in_scenario = ["traffic", "steps", "expect", "cluster", "bookmarks"]
        .iter()
        .any(|section| path.starts_with(section));
    !is_in_scenario && is_defined
        || stage(cause) == Stage::Syntax && cause.place.file == error.place.file
}

fn is_name_part(ch: char) -> bool {
    ch.is_alphanumeric() || "-._".contains(ch)
}

/// The outermost `(…)` around `offset` that is an item of a list.
fn enclosing_entry(text: &str, offset: usize) -> Option<&str> {
    let mut open: Vec<(usize, char)> = Vec::new();
    for (index, ch) in text.char_indices() {
        match ch {
            '(' | '[' => open.push((index, ch)),
            ')' | ']' => {
                let (start, _) = open.pop()?;
                let is_item =
                    open.iter().position(|(_, ch)| *ch == '[') == open.len().checked_sub(1);
                if is_item && ch == ')' && !open.is_empty() && (start..=index).contains(&offset) {
                    return text.get(start..index);
                }
            }
            _ => {}
        }
    }
    None
}
