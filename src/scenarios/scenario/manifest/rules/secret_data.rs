//! Checks the data of Secrets.

use super::{DeserializeContext, push_diagnostic};
use crate::api::base64;
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::api_validation;
use crate::syntax_tree::SyntaxNode;

/// Values under `data` are base64; plain text belongs under `stringData`.
pub(super) fn check_secret_data(secret: &SyntaxNode, cx: &mut DeserializeContext<'_>) {
    for entry in secret.get("data").map(SyntaxNode::entries).unwrap_or_default() {
        let Some(text) = entry.value.text().filter(|text| !is_base64(text)) else { continue };
        cx.spoil(&entry.value);
        let bad = Diagnostic::error(&api_validation::BAD_BASE64, cx.place(entry.value.span));
        push_diagnostic(cx, bad.arg("path", format!("data.{}", entry.key)).arg("found", text));
    }
}

/// Whether the text is padded standard base64.
pub(crate) fn is_base64(text: &str) -> bool {
    base64::decode_wrapped(text).is_some()
}

#[cfg(test)]
mod tests {
    use super::is_base64;

    #[test]
    fn base64_is_recognised() {
        assert!(is_base64("") && is_base64("YQ==") && is_base64("YWJj"));
        assert!(!is_base64("YQ") && !is_base64("gizli!") && !is_base64("Y==="));
    }
}
