//! Formats lists as Go does, for upstream's messages.

/// Formats as `[a b]`.
pub(super) fn format_go_list(names: &[&str]) -> String {
    format!("[{}]", names.join(" "))
}
