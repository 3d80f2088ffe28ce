//! Detects RON files (scenarios, sessions, progress, keys) with a newer format version.
//!
//! The version is read first, because the rest of a newer file may have an unknown structure.

#![expect(missing_docs, reason = "`prova` does not export these items")]

use crate::simulation_texts::diagnostics::CodeText;

use super::diagnostic::{Diagnostic, Diagnostics};
use super::ron;
use super::source::{FileId, SourceFiles, SourceLocation, Span};
use super::syntax_tree::SyntaxNode;

/// A format version that is newer than the supported one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NewerFormatVersion {
    pub declared: i128,
    pub supported: i128,
    span: Span,
}

impl NewerFormatVersion {
    /// Returns the `version` field of a parsed file if it is greater than `supported`.
    pub fn from_tree(root: &SyntaxNode, supported: impl Into<i128>) -> Option<NewerFormatVersion> {
        let (version, supported) = (root.get("version")?, supported.into());
        let declared = version.int().filter(|declared| *declared > supported)?;
        Some(NewerFormatVersion { declared, supported, span: version.span })
    }

    /// Like `from_tree`, for source text. Syntax errors are ignored.
    pub fn from_text(text: &str, supported: impl Into<i128>) -> Option<NewerFormatVersion> {
        let mut files = SourceFiles::new();
        let id = files.add("", text);
        let root = ron::parse_ron_file(files.get(id)?, id, &mut Diagnostics::new())?;
        NewerFormatVersion::from_tree(&root, supported)
    }

    /// The message of `code` must have the placeholders `{found}` and `{known}`.
    pub fn to_diagnostic(self, code: &'static CodeText, file: FileId) -> Diagnostic {
        let error = Diagnostic::error(code, SourceLocation { file, span: self.span });
        error.arg("found", self.declared.to_string()).arg("known", self.supported.to_string())
    }
}
