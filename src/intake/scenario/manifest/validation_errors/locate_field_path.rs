//! Resolves a Kubernetes field path to a node of the syntax tree.

use crate::scenario::source::Span;
use crate::scenario::syntax_tree::{Entry, Node, Value};

/// Where a way leads in a text.
pub(super) struct Spot<'n> {
    /// The way as people write it: `spec.template.metadata.labels`.
    pub(super) path: String,
    /// The nodes on the way, as far as they are written.
    trail: Vec<&'n Node>,
    /// The last key on the way.
    key: Option<&'n Entry>,
    /// How many steps of the way are not written.
    missing: usize,
    /// How much of `path` leads to the first of these.
    first_missing: usize,
}

/// One step: a field, or what stands in a bracket.
enum Step<'a> {
    Field(&'a str),
    Bracket(&'a str),
}

/// Paths that upstream spells differently from the manifest.
const ODD: [(&str, &str); 5] = [
    ("metadata.taints", "spec.taints"),
    ("spec.LoadBalancerSourceRanges", "spec.loadBalancerSourceRanges"),
    ("spec.HostPID", "spec.hostPID"),
    ("spec.HostIPC", "spec.hostIPC"),
    (".persistentDisk", ".gcePersistentDisk"),
];

/// `spec.containers[0].resources.limits[cpu]` step by step; keys in brackets may hold points.
fn steps(path: &str) -> impl Iterator<Item = Step<'_>> {
    let mut rest = path;
    std::iter::from_fn(move || {
        rest = rest.strip_prefix('.').unwrap_or(rest);
        if let Some(inner) = rest.strip_prefix('[') {
            let (inside, behind) = inner.split_once(']').unwrap_or((inner, ""));
            rest = behind;
            return Some(Step::Bracket(inside));
        }
        let end = rest.find(['.', '[']).unwrap_or(rest.len());
        let (field, behind) = rest.split_at(end);
        rest = behind;
        (!field.is_empty()).then_some(Step::Field(field))
    })
}

impl<'n> Spot<'n> {
    /// Follows a way from the root of an object.
    pub(super) fn find(root: &'n Node, path: &str) -> Spot<'n> {
        let mut spot = Spot {
            path: String::new(),
            trail: vec![root],
            key: None,
            missing: 0,
            first_missing: 0,
        };
        let odd = ODD.iter().find(|(told, _)| path.contains(told));
        let path = odd.map_or(path.into(), |(told, written)| path.replacen(told, written, 1));
        for step in steps(&path) {
            match step {
                // Upstream leaves `metadata` out where it speaks of a template.
                Step::Field(field @ ("labels" | "annotations"))
                    if spot.path.ends_with("template") =>
                {
                    spot.enter("metadata");
                    spot.enter(field);
                }
                Step::Field(field) => spot.enter(field),
                Step::Bracket(inside) => match inside.parse::<usize>() {
                    Ok(place) if !matches!(spot.last().value, Value::Map(_)) => spot.item(place),
                    _ => spot.enter(inside),
                },
            }
        }
        spot
    }

    fn last(&self) -> &'n Node {
        self.trail[self.trail.len() - 1]
    }

    fn enter(&mut self, field: &str) {
        if !self.path.is_empty() {
            self.path.push('.');
        }
        self.path.push_str(field);
        let entry = self.last().entry(field).filter(|_| self.missing == 0);
        match entry {
            Some(entry) => {
                self.key = Some(entry);
                self.trail.push(&entry.value);
            }
            None => self.miss(),
        }
    }

    fn item(&mut self, place: usize) {
        self.path.push_str(&format!("[{place}]"));
        match self.last().items().get(place).filter(|_| self.missing == 0) {
            Some(item) => {
                self.key = None;
                self.trail.push(item);
            }
            None => self.miss(),
        }
    }

    fn miss(&mut self) {
        if self.missing == 0 {
            self.first_missing = self.path.len();
        }
        self.missing += 1;
    }

    /// The way as far as its first step that is not written; all of it if all are.
    pub(super) fn first_missing(&self) -> &str {
        self.path.get(..self.first_missing).filter(|_| self.missing > 0).unwrap_or(&self.path)
    }

    /// The value, if it is written.
    pub(super) fn node(&self) -> Option<&'n Node> {
        (self.missing == 0).then(|| self.last())
    }

    /// The key of the value, if it is written.
    pub(super) fn key(&self) -> Option<&'n Entry> {
        self.key.filter(|_| self.missing == 0)
    }

    /// The node `up` steps above the end of the way, as far as it is written.
    pub(super) fn above(&self, up: usize) -> &'n Node {
        let last = self.trail.len() - 1;
        self.trail[last.saturating_sub(up.saturating_sub(self.missing))]
    }

    /// Whether what should hold the value is not written either.
    pub(super) fn is_far(&self) -> bool {
        self.missing > 1
    }

    /// The value, or the head of what should hold it.
    pub(super) fn span(&self) -> Span {
        self.node().map_or_else(|| self.head(), |node| node.span)
    }

    /// Where one looks for something that is not there: at its key, else at the first key beside it.
    pub(super) fn head(&self) -> Span {
        match self.key() {
            Some(entry) => entry.key_span,
            None => head(self.last()),
        }
    }
}

/// The first key of a node.
pub(super) fn head(node: &Node) -> Span {
    node.entries().first().map_or(node.span, |entry| entry.key_span)
}
