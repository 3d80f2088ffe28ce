//! Redacts manifest values from API server messages, which may quote a whole pod template.

use std::cmp::Reverse;

use serde_json::Value;

use crate::api::Object;
use crate::kernel::StableSort as _;

/// The fields in which any string may be a password.
const SENSITIVE_FIELDS: [&str; 6] =
    ["value", "data", "stringData", "binaryData", "args", "command"];
/// The minimum length of a value to redact. Shorter values would match parts of ordinary words.
const MIN_LENGTH: usize = 4;

/// Replaces the sensitive strings of `objects` in `message` with `…`.
pub(super) fn redact_values(message: &str, objects: &[Object]) -> String {
    let trees: Vec<Value> = objects.iter().map(Object::to_json).collect();
    let mut stack: Vec<(&Value, bool)> = trees.iter().map(|tree| (tree, false)).collect();
    let mut values = Vec::new();
    while let Some((value, is_sensitive)) = stack.pop() {
        let fields = value.as_object().into_iter().flatten();
        stack.extend(
            fields
                .map(|(name, child)| (child, is_sensitive || SENSITIVE_FIELDS.contains(&&**name))),
        );
        stack.extend(value.as_array().into_iter().flatten().map(|child| (child, is_sensitive)));
        if let Some(text) = value.as_str().filter(|text| is_sensitive && text.len() >= MIN_LENGTH) {
            values.push(text.to_owned());
            values.push(value.to_string());
        }
    }
    values.stable_sort_by_key(|value| Reverse(value.len()));
    // Redact only after `Invalid value:` and similar markers: an environment variable may equal an object
    // name earlier in the line.
    let redact = |line: &str| {
        let (head, rest) = line.split_at(line.find(" value: ").unwrap_or(line.len()));
        head.to_owned()
            + &values.iter().fold(rest.to_owned(), |text, value| text.replace(value, "…"))
    };
    message.lines().map(redact).collect::<Vec<_>>().join("\n")
}
