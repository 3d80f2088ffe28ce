//! Formats lists as Go does, for upstream's messages.

/// Formats as `[a b]`.
pub(super) fn go_list(names: &[&str]) -> String {
    format!("[{}]", names.join(" "))
}
