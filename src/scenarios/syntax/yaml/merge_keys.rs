//! YAML merge keys: `<<: *defaults` includes the entries of another mapping.
//!
//! Explicit keys win over merged ones, and earlier merged mappings over later ones.
//! Source: yaml.org/type/merge.html

use crate::kernel::OrderedSet;
use crate::syntax_tree::{MapEntry, SyntaxNode, Value};

pub(super) const MERGE_KEY: &str = "<<";

/// Expands merge keys. A merge key whose value is not a mapping or a list of mappings is left unchanged.
pub(super) fn expand_merge_keys(entries: Vec<MapEntry>) -> Vec<MapEntry> {
    let (merges, mut merged): (Vec<MapEntry>, Vec<MapEntry>) =
        entries.into_iter().partition(|entry| entry.key == MERGE_KEY && is_mergeable(&entry.value));
    let mut keys: OrderedSet<String> = merged.iter().map(|entry| entry.key.clone()).collect();
    for merge in merges {
        let sources =
            if let Value::Seq(items) = merge.value.value { items } else { vec![merge.value] };
        for entry in sources.into_iter().flat_map(into_entries) {
            if keys.insert(entry.key.clone()) {
                merged.push(entry);
            }
        }
    }
    merged
}

fn is_mergeable(node: &SyntaxNode) -> bool {
    let is_map = |node: &SyntaxNode| matches!(node.value, Value::Map(_));
    is_map(node) || matches!(&node.value, Value::Seq(items) if items.iter().all(is_map))
}

fn into_entries(node: SyntaxNode) -> Vec<MapEntry> {
    if let Value::Map(entries) = node.value { entries } else { Vec::new() }
}
