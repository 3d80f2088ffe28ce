//! Keeps the values of manifests out of the API server's messages, which may quote a whole pod template.

use std::cmp::Reverse;

use serde_json::Value;

use crate::api::Object;

/// Fields under which every text may be a password.
const PRIVATE: [&str; 6] = ["value", "data", "stringData", "binaryData", "args", "command"];
/// A shorter value would match parts of ordinary words.
const LENGTH_MIN: usize = 4;

/// The message, with `…` for each such text of the objects.
pub(super) fn without_values(message: &str, objects: &[Object]) -> String {
    let trees: Vec<Value> = objects.iter().map(Object::to_json).collect();
    let mut open: Vec<(&Value, bool)> = trees.iter().map(|own| (own, false)).collect();
    let mut values = Vec::new();
    while let Some((value, is_private)) = open.pop() {
        let fields = value.as_object().into_iter().flatten();
        open.extend(fields.map(|(name, own)| (own, is_private || PRIVATE.contains(&&**name))));
        open.extend(value.as_array().into_iter().flatten().map(|own| (own, is_private)));
        if let Some(text) = value.as_str().filter(|own| is_private && own.len() >= LENGTH_MIN) {
            values.push(text.to_owned());
            values.push(value.to_string());
        }
    }
    values.sort_by_key(|own| Reverse(own.len()));
    // Values follow `Invalid value:` and its like. A variable may well hold the name that stands before.
    let hide = |line: &str| {
        let (head, rest) = line.split_at(line.find(" value: ").unwrap_or(line.len()));
        head.to_owned() + &values.iter().fold(rest.to_owned(), |text, own| text.replace(own, "…"))
    };
    message.lines().map(hide).collect::<Vec<_>>().join("\n")
}
