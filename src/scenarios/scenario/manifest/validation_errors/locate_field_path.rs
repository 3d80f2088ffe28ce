//! Resolves a Kubernetes field path to a node of the syntax tree.

use crate::source::Span;
use crate::syntax_tree::{MapEntry, SyntaxNode, Value};

/// The result of resolving a field path in a document.
pub(super) struct FieldLocation<'n> {
    /// The display path, such as `spec.template.metadata.labels`.
    pub(super) path: String,
    /// The nodes along the path that exist.
    nodes: Vec<&'n SyntaxNode>,
    /// The map entry for the last key in the path that exists in the document.
    key: Option<&'n MapEntry>,
    /// The number of path segments that do not exist.
    missing: usize,
    /// The length of `path` up to and including the first missing segment.
    first_missing: usize,
}

enum ErrorPathSegment<'a> {
    Field(&'a str),
    Bracket(&'a str),
}

/// Paths that upstream spells differently from the manifest.
const PATH_ALIASES: [(&str, &str); 5] = [
    ("metadata.taints", "spec.taints"),
    ("spec.LoadBalancerSourceRanges", "spec.loadBalancerSourceRanges"),
    ("spec.HostPID", "spec.hostPID"),
    ("spec.HostIPC", "spec.hostIPC"),
    (".persistentDisk", ".gcePersistentDisk"),
];

/// Splits a path such as `spec.containers[0].resources.limits[cpu]`. Bracketed keys may contain dots.
fn path_segments(path: &str) -> impl Iterator<Item = ErrorPathSegment<'_>> {
    let mut rest = path;
    std::iter::from_fn(move || {
        rest = rest.strip_prefix('.').unwrap_or(rest);
        if let Some(inner) = rest.strip_prefix('[') {
            let (content, tail) = inner.split_once(']').unwrap_or((inner, ""));
            rest = tail;
            return Some(ErrorPathSegment::Bracket(content));
        }
        let end = rest.find(['.', '[']).unwrap_or(rest.len());
        let (field, tail) = rest.split_at(end);
        rest = tail;
        (!field.is_empty()).then_some(ErrorPathSegment::Field(field))
    })
}

impl<'n> FieldLocation<'n> {
    /// Resolves a path from the root of an object.
    pub(super) fn find(root: &'n SyntaxNode, path: &str) -> FieldLocation<'n> {
        let mut location = FieldLocation {
            path: String::new(),
            nodes: vec![root],
            key: None,
            missing: 0,
            first_missing: 0,
        };
        let alias = PATH_ALIASES.iter().find(|(upstream, _)| path.contains(upstream));
        let path =
            alias.map_or(path.into(), |(upstream, actual)| path.replacen(upstream, actual, 1));
        for step in path_segments(&path) {
            match step {
                // Upstream omits `metadata` in template paths.
                ErrorPathSegment::Field(field @ ("labels" | "annotations"))
                    if location.path.ends_with("template") =>
                {
                    location.enter_field("metadata");
                    location.enter_field(field);
                }
                ErrorPathSegment::Field(field) => location.enter_field(field),
                ErrorPathSegment::Bracket(content) => match content.parse::<usize>() {
                    Ok(index) if !matches!(location.last_node().value, Value::Map(_)) => {
                        location.enter_item(index)
                    }
                    _ => location.enter_field(content),
                },
            }
        }
        location
    }

    pub(super) fn last_node(&self) -> &'n SyntaxNode {
        self.nodes[self.nodes.len() - 1]
    }

    fn enter_field(&mut self, field: &str) {
        if !self.path.is_empty() {
            self.path.push('.');
        }
        self.path.push_str(field);
        let entry = self.last_node().entry(field).filter(|_| self.missing == 0);
        match entry {
            Some(entry) => {
                self.key = Some(entry);
                self.nodes.push(&entry.value);
            }
            None => self.mark_missing(),
        }
    }

    fn enter_item(&mut self, index: usize) {
        self.path.push_str(&format!("[{index}]"));
        match self.last_node().items().get(index).filter(|_| self.missing == 0) {
            Some(item) => {
                self.key = None;
                self.nodes.push(item);
            }
            None => self.mark_missing(),
        }
    }

    fn mark_missing(&mut self) {
        if self.missing == 0 {
            self.first_missing = self.path.len();
        }
        self.missing += 1;
    }

    /// The path up to its first missing segment, or the whole path.
    pub(super) fn first_missing(&self) -> &str {
        self.path.get(..self.first_missing).filter(|_| self.missing > 0).unwrap_or(&self.path)
    }

    pub(super) fn node(&self) -> Option<&'n SyntaxNode> {
        (self.missing == 0).then(|| self.last_node())
    }

    pub(super) fn key(&self) -> Option<&'n MapEntry> {
        self.key.filter(|_| self.missing == 0)
    }

    /// The ancestor `up` levels above the field, or the nearest one that exists.
    pub(super) fn ancestor(&self, up: usize) -> &'n SyntaxNode {
        let last = self.nodes.len() - 1;
        self.nodes[last.saturating_sub(up.saturating_sub(self.missing))]
    }

    pub(super) fn is_parent_missing(&self) -> bool {
        self.missing > 1
    }

    /// Returns the span of the field's value. If the field is missing, returns the span of the first key in
    /// its parent.
    pub(super) fn span(&self) -> Span {
        self.node().map_or_else(|| self.key_span(), |node| node.span)
    }

    /// Returns the span of the field's key. If the field is missing, returns the span of its first sibling's
    /// key.
    pub(super) fn key_span(&self) -> Span {
        match self.key() {
            Some(entry) => entry.key_span,
            None => first_key_span(self.last_node()),
        }
    }
}

pub(super) fn first_key_span(node: &SyntaxNode) -> Span {
    node.entries().first().map_or(node.span, |entry| entry.key_span)
}
