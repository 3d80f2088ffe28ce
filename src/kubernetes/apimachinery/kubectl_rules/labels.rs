//! The `--overwrite` check of `kubectl label` and `kubectl annotate`.
//!
//! Source: kubernetes/kubectl:pkg/cmd/label/label.go `validateNoOverwrites`.

use serde_json::Value;

/// The current value of `key`, if `new` would change it.
pub fn overwritten_value<'a>(map: &'a Value, key: &str, new: Option<&str>) -> Option<&'a str> {
    map[key].as_str().filter(|old| new.is_some_and(|new| new != *old))
}

pub fn overwrite_error(key: &str, old: &str) -> String {
    format!("'{key}' already has a value ({old}), and --overwrite is false")
}
