//! Sets of field paths, and their JSON form FieldsV1.
//!
//! Source: kubernetes-sigs/structured-merge-diff:fieldpath/set.go and serialize.go.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use crate::go_formatting;
use crate::schema::SchemaCursor;

/// A tree of path elements in FieldsV1 notation: `f:name`, `k:{"name":"a"}`, `v:"a"`, `i:0`.
///
/// Invariant: no child is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct FieldPathSet {
    /// Whether the path to this node is itself in the set.
    pub(super) is_member: bool,
    children: BTreeMap<String, FieldPathSet>,
}

impl FieldPathSet {
    pub(super) const fn new(is_member: bool) -> FieldPathSet {
        FieldPathSet { is_member, children: BTreeMap::new() }
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.is_member && self.children.is_empty()
    }

    pub(super) fn has_children(&self) -> bool {
        !self.children.is_empty()
    }

    pub(super) fn child(&self, element: &str) -> Option<&FieldPathSet> {
        self.children.get(element)
    }

    /// Replaces the subtree at `element`.
    pub(super) fn set_child(&mut self, element: &str, child: FieldPathSet) {
        if child.is_empty() {
            self.children.remove(element);
        } else {
            self.children.insert(element.to_owned(), child);
        }
    }

    /// Removes and returns the subtree at `element`.
    pub(super) fn take_child(&mut self, element: &str) -> FieldPathSet {
        self.children.remove(element).unwrap_or_default()
    }

    pub(super) fn union_with(&mut self, other: &FieldPathSet) {
        self.is_member |= other.is_member;
        for (element, child) in &other.children {
            self.children.entry(element.clone()).or_default().union_with(child);
        }
    }

    pub(super) fn subtract(&mut self, other: &FieldPathSet) {
        self.is_member &= !other.is_member;
        self.children.retain(|element, child| {
            other.child(element).into_iter().for_each(|other| child.subtract(other));
            !child.is_empty()
        });
    }

    pub(super) fn intersection(&self, other: &FieldPathSet) -> FieldPathSet {
        let mut both = FieldPathSet::new(self.is_member && other.is_member);
        for (element, child) in &self.children {
            both.set_child(
                element,
                other.child(element).map(|other| child.intersection(other)).unwrap_or_default(),
            );
        }
        both
    }

    /// Adds each member's declared parent fields, so that a struct is pruned with its last field.
    pub(super) fn with_named_parents(mut self, shape: SchemaCursor<'_>) -> FieldPathSet {
        for (element, child) in &mut self.children {
            let name = element.strip_prefix("f:");
            *child = std::mem::take(child)
                .with_named_parents(name.map_or(shape.item(), |name| shape.child_or_unknown(name)));
            child.is_member |= name.is_some_and(|name| shape.field(name).is_some());
        }
        self
    }

    /// Formats the members as paths such as `.spec.containers[name="a"].image`, until the byte budget runs
    /// out.
    pub(super) fn collect_paths(&self, prefix: &str, paths: &mut Vec<String>, budget: &mut usize) {
        let members =
            self.children.iter().filter(|(_, child)| child.is_member).map(|entry| (entry, true));
        let parents = self
            .children
            .iter()
            .filter(|(_, child)| child.has_children())
            .map(|child| (child, false));
        for ((element, child), is_member) in members.chain(parents) {
            if *budget == 0 {
                return;
            }
            let path = format!("{prefix}{}", format_path_element(element));
            if is_member {
                *budget = budget.saturating_sub(path.len());
                paths.push(path);
            } else {
                child.collect_paths(&path, paths, budget);
            }
        }
    }

    pub(super) fn to_json(&self) -> Value {
        let mut map: Map<_, _> =
            self.children.iter().map(|(key, child)| (key.clone(), child.to_json())).collect();
        if self.is_member && self.has_children() {
            map.insert(".".to_owned(), Map::new().into());
        }
        map.into()
    }

    pub(super) fn from_json(json: &Value) -> Option<FieldPathSet> {
        let map = json.as_object()?;
        let mut set = FieldPathSet::new(map.is_empty() || map.contains_key("."));
        for (element, child) in map.iter().filter(|(element, _)| *element != ".") {
            let element = match element.split_once(':')? {
                ("f", _) => element.clone(),
                (kind @ ("k" | "v" | "i"), text) => {
                    format!("{kind}:{}", go_formatting::to_json(&serde_json::from_str(text).ok()?))
                }
                _ => continue,
            };
            set.set_child(&element, FieldPathSet::from_json(child)?);
        }
        Some(set)
    }
}

pub(super) fn format_path_element(element: &str) -> String {
    let (kind, text) = element.split_once(':').unwrap_or_default();
    match (kind, serde_json::from_str(text)) {
        ("f", _) => format!(".{text}"),
        ("k", Ok(Value::Object(keys))) => {
            let keys: Vec<_> = keys.iter().map(|(key, value)| format!("{key}={value}")).collect();
            format!("[{}]", keys.join(","))
        }
        ("v", Ok(value)) => format!("[={value}]"),
        _ => format!("[{text}]"),
    }
}
