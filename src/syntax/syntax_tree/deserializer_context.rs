//! The context of one deserialization: its inputs besides the tree, and the collected diagnostics.

use super::Node;
use super::deserializer_errors::Stop;
use super::value_path::Path;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::did_you_mean::nearest;
use crate::kernel::OrderedSet;
use crate::source::{FileId, Place, SourceFile, Span};
use crate::texts::diagnostics::schema_mismatch;

/// What a reading of one text needs besides its tree.
pub struct Cx<'t> {
    /// The text, for quoting words from it.
    pub file: &'t SourceFile,
    /// Its number.
    pub id: FileId,
    /// What has been found so far.
    pub found: Diagnostics,
    /// Is it YAML? Then mappings are objects, and scalars may lack quotes.
    pub yaml: bool,
    /// Further rules for the fields of a struct, by its name.
    pub rules: Option<Rules>,
    pub(super) spoiled: OrderedSet<u32>,
    unknown: OrderedSet<(Span, u32)>,
}

/// Looks at a struct that has the right shape: (its name, its node, the way to it, the reading).
pub type Rules = fn(&str, &Node, &Path<'_>, &mut Cx<'_>);

impl<'t> Cx<'t> {
    /// A reading that has found nothing yet.
    pub fn new(file: &'t SourceFile, id: FileId) -> Cx<'t> {
        let found = Diagnostics::new();
        Cx {
            file,
            id,
            found,
            yaml: false,
            rules: None,
            spoiled: OrderedSet::new(),
            unknown: OrderedSet::new(),
        }
    }

    /// The place of a span of this text.
    pub fn place(&self, span: Span) -> Place {
        Place { file: self.id, span }
    }

    /// Was something wrong with this node itself?
    pub fn is_spoiled(&self, node: &Node) -> bool {
        node.id == Node::BROKEN || self.spoiled.contains(&node.id)
    }

    /// Leaves a node out of the reading; whoever calls this has told why.
    pub fn spoil(&mut self, node: &Node) {
        self.spoiled.insert(node.id);
    }

    /// Writes a finding down and spoils the node that caused it.
    pub(super) fn refuse(&mut self, node: &Node, found: Diagnostic) -> Stop {
        self.spoiled.insert(node.id);
        self.found.push(found);
        Stop::Told
    }

    /// A field that its owner does not have; the reading goes on without it.
    pub(super) fn unknown_field(
        &mut self,
        owner: &Path<'_>,
        entry: &super::Entry,
        known: &'static [&'static str],
    ) {
        if !self.unknown.insert((entry.key_span, entry.value.id)) {
            return;
        }
        let place = self.place(entry.key_span);
        let mut near = nearest(&entry.key, known.iter().copied());
        if near.is_empty() && known.len() <= 8 {
            near = known.iter().map(|field| (*field).to_owned()).collect();
        }
        let found = Diagnostic::error(&schema_mismatch::UNKNOWN_FIELD, place)
            .arg("field", entry.key.as_str())
            .arg("owner", owner.to_string())
            .suggest(near);
        self.found.push(found);
    }
}
