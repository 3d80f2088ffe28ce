//! Formats lists the way Go does, so that messages match those of Kubernetes.

/// Formats as `[a b]`.
pub(crate) fn format_go_list(names: &[&str]) -> String {
    format!("[{}]", names.join(" "))
}
