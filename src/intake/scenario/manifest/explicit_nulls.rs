//! The fields that a manifest sets to `null`.
//!
//! A new object simply lacks them. When the object exists, `kubectl apply` clears them, whoever set
//! them; so they stay in the configuration that kubectl keeps and merges.
//!
//! Source: kubernetes/kubectl:pkg/cmd/apply/apply.go `pruneNullsFromMap`;
//! kubernetes/apimachinery:pkg/util/strategicpatch/patch.go `mergeMap`.

use serde_json::Value as Json;

use crate::scenario::syntax_tree::{Node, Value};

/// The fields of `metadata` that `null` clears as a whole. kubectl writes the annotations itself, and
/// reads a `null` among them as an empty text; the other fields name the object or are the server's.
const CLEARABLE_METADATA: [&str; 3] = ["finalizers", "labels", "ownerReferences"];

/// Each such field: the JSON pointer of the map that holds it, and its name.
#[derive(Debug, Default)]
pub(super) struct Nulls(Vec<(String, String)>);

impl Nulls {
    /// Finds them in a document, as it was written.
    pub(super) fn of(root: &Node) -> Nulls {
        let mut nulls = Nulls::default();
        nulls.collect(root, &mut String::new());
        nulls
    }

    fn collect(&mut self, node: &Node, pointer: &mut String) {
        let length = pointer.len();
        for (place, item) in node.items().iter().enumerate() {
            if has_parts(item) {
                pointer.push('/');
                pointer.push_str(&place.to_string());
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
            } else if has_parts(&entry.value) {
                pointer.push('/');
                pointer.push_str(&key.replace('~', "~0").replace('/', "~1"));
                self.collect(&entry.value, pointer);
                pointer.truncate(length);
            }
        }
    }

    /// Writes them into the JSON of the document, from which they were removed.
    pub(super) fn restore(&self, json: &mut Json) {
        for (pointer, name) in &self.0 {
            if let Some(Json::Object(fields)) = json.pointer_mut(pointer) {
                fields.entry(name.as_str()).or_insert(Json::Null);
            }
        }
    }
}

const fn has_parts(node: &Node) -> bool {
    matches!(node.value, Value::Map(_) | Value::Seq(_))
}
