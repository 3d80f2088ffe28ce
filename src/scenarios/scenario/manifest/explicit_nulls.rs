//! The fields that a manifest sets to `null`.
//!
//! Null fields are omitted when an object is created. On an existing object, `kubectl apply` clears them
//! regardless of which client set them, so they must be kept in the last-applied configuration.
//!
//! Source: kubernetes/kubectl:pkg/cmd/apply/apply.go `pruneNullsFromMap`;
//! kubernetes/apimachinery:pkg/util/strategicpatch/patch.go `mergeMap`.

use serde_json::Value as Json;

use crate::syntax_tree::{SyntaxNode, Value};

/// The `metadata` fields that `null` can clear. kubectl treats a null annotation as an empty string; the
/// other fields identify the object or are set by the server.
const CLEARABLE_METADATA: [&str; 3] = ["finalizers", "labels", "ownerReferences"];

/// The null fields, as (JSON pointer of the parent, field name).
#[derive(Debug, Default)]
pub(super) struct ExplicitNullFields(Vec<(String, String)>);

impl ExplicitNullFields {
    pub(super) fn from_node(root: &SyntaxNode) -> ExplicitNullFields {
        let mut nulls = ExplicitNullFields::default();
        nulls.collect(root, &mut String::new());
        nulls
    }

    fn collect(&mut self, node: &SyntaxNode, pointer: &mut String) {
        let length = pointer.len();
        for (index, item) in node.items().iter().enumerate() {
            if is_collection(item) {
                pointer.push('/');
                pointer.push_str(&index.to_string());
                self.collect(item, pointer);
                pointer.truncate(length);
            }
        }
        for entry in node.entries() {
            let key = entry.key.as_str();
            let is_ignored = pointer.is_empty() && key == "status"
                || pointer == "/metadata" && !CLEARABLE_METADATA.contains(&key);
            if is_ignored {
                continue;
            }
            if entry.value.value == Value::Null {
                self.0.push((pointer.clone(), key.to_owned()));
            } else if is_collection(&entry.value) {
                pointer.push('/');
                pointer.push_str(&key.replace('~', "~0").replace('/', "~1"));
                self.collect(&entry.value, pointer);
                pointer.truncate(length);
            }
        }
    }

    /// Adds the null fields back to the document's JSON.
    pub(super) fn restore(&self, json: &mut Json) {
        for (pointer, name) in &self.0 {
            if let Some(Json::Object(fields)) = json.pointer_mut(pointer) {
                fields.entry(name.as_str()).or_insert(Json::Null);
            }
        }
    }
}

const fn is_collection(node: &SyntaxNode) -> bool {
    matches!(node.value, Value::Map(_) | Value::Seq(_))
}
