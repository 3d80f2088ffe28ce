//! Recognizes a RON file of a later format version: a scenario, a session, a progress, a file of keys.
//!
//! The version is read before anything else, since the rest of such a file may have any shape.

use crate::texts::diagnostics::CodeText;

use super::diagnostic::{Diagnostic, Diagnostics};
use super::ron;
use super::source::{FileId, Files, Place, Span};
use super::syntax_tree::Node;

/// A format version above the one that this program reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LaterVersion {
    /// The version that the file declares.
    pub found: i128,
    /// The version that this program reads.
    pub known: i128,
    span: Span,
}

impl LaterVersion {
    /// The `version` field of a file's tree, if it is above `known`.
    #[must_use]
    pub fn of_tree(root: &Node, known: impl Into<i128>) -> Option<LaterVersion> {
        let (version, known) = (root.get("version")?, known.into());
        let found = version.int().filter(|found| *found > known)?;
        Some(LaterVersion { found, known, span: version.span })
    }

    /// The same for a file's text, whatever syntax errors this program finds in it.
    #[must_use]
    pub fn of_text(text: &str, known: impl Into<i128>) -> Option<LaterVersion> {
        let mut files = Files::new();
        let id = files.add("", text);
        let root = ron::read(files.get(id)?, id, &mut Diagnostics::new())?;
        LaterVersion::of_tree(&root, known)
    }

    /// The error at the version; the text of `code` has the holes `found` and `known`.
    #[must_use]
    pub fn error(self, code: &'static CodeText, file: FileId) -> Diagnostic {
        let error = Diagnostic::error(code, Place { file, span: self.span });
        error.arg("found", self.found.to_string()).arg("known", self.known.to_string())
    }
}
