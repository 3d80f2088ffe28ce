//! The deserialization context, which holds the collected diagnostics and all inputs other than the syntax
//! tree.

use super::SyntaxNode;
use super::deserializer_errors::DeserializeError;
use super::value_path::ValuePath;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::did_you_mean::find_similar_words;
use crate::kernel::OrderedSet;
use crate::simulation_texts::diagnostics::schema_mismatch;
use crate::source::{FileId, SourceFile, SourceLocation, Span};

/// Names that users guess, each with the field that they mean. Their spelling is too different for a suggestion.
const GUESSED_FIELDS: [(&str, &str); 4] =
    [("manifests", "apply"), ("manifest", "apply"), ("files", "apply"), ("resources", "apply")];

/// The state for deserializing one source file.
pub struct DeserializeContext<'t> {
    /// The source file, for quoting in diagnostics.
    pub file: &'t SourceFile,
    /// The ID of the source file.
    pub id: FileId,
    /// The diagnostics collected so far.
    pub found: Diagnostics,
    /// Whether the source is YAML, where mappings are objects and strings may be unquoted.
    pub yaml: bool,
    /// Additional validation for structs, selected by struct name.
    pub rules: Option<StructValidator>,
    /// Additional validation for scalars such as `Duration`, selected by type name.
    pub scalar_rules: Option<StructValidator>,
    pub(super) invalid: OrderedSet<u32>,
    unknown_fields: OrderedSet<(Span, u32)>,
}

/// Validates a well-formed struct, given its name, node, path and the context.
pub type StructValidator = fn(&str, &SyntaxNode, &ValuePath<'_>, &mut DeserializeContext<'_>);

impl<'t> DeserializeContext<'t> {
    /// Creates a context with no diagnostics.
    pub fn new(file: &'t SourceFile, id: FileId) -> DeserializeContext<'t> {
        let found = Diagnostics::new();
        DeserializeContext {
            file,
            id,
            found,
            yaml: false,
            rules: None,
            scalar_rules: None,
            invalid: OrderedSet::new(),
            unknown_fields: OrderedSet::new(),
        }
    }

    /// The source location of a span in this file.
    pub fn place(&self, span: Span) -> SourceLocation {
        SourceLocation { file: self.id, span }
    }

    /// Whether this node is marked invalid.
    pub fn is_spoiled(&self, node: &SyntaxNode) -> bool {
        node.id == SyntaxNode::BROKEN || self.invalid.contains(&node.id)
    }

    /// Marks a node as invalid so that it is skipped. The caller must have reported the reason.
    pub fn spoil(&mut self, node: &SyntaxNode) {
        self.invalid.insert(node.id);
    }

    /// Records a diagnostic and marks its node as invalid.
    pub(super) fn reject(&mut self, node: &SyntaxNode, diagnostic: Diagnostic) -> DeserializeError {
        self.invalid.insert(node.id);
        self.found.push(diagnostic);
        DeserializeError::Reported
    }

    /// Reports an unknown field once. Deserialization continues without it.
    pub(super) fn report_unknown_field(
        &mut self,
        owner: &ValuePath<'_>,
        entry: &super::MapEntry,
        fields: &'static [&'static str],
    ) {
        if !self.unknown_fields.insert((entry.key_span, entry.value.id)) {
            return;
        }
        let location = self.place(entry.key_span);
        let mut suggestions = find_similar_words(&entry.key, fields.iter().copied());
        let guess = GUESSED_FIELDS.iter().find(|(guess, _)| *guess == entry.key.as_str());
        if let Some((_, field)) = guess
            && fields.contains(field)
        {
            suggestions = vec![(*field).to_owned()];
        }
        if suggestions.is_empty() && fields.len() <= 8 {
            suggestions = fields.iter().map(|field| (*field).to_owned()).collect();
        }
        let diagnostic = Diagnostic::error(&schema_mismatch::UNKNOWN_FIELD, location)
            .arg("field", entry.key.as_str())
            .arg("owner", owner.to_string())
            .suggest(suggestions);
        self.found.push(diagnostic);
    }
}
