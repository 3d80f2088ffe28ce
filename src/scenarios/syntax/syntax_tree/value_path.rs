//! The path from a document's root to a value, for messages: `spec.containers[0].image`.

use std::fmt;

/// A field path, kept on the stack during traversal and formatted only for diagnostics.
#[derive(Clone, Copy, Debug)]
pub enum ValuePath<'a> {
    /// The root, with the document's name (`Deployment`, `scenario`).
    Root(&'a str),
    /// A field or key of `parent`.
    Key(&'a ValuePath<'a>, &'a str),
    /// An item of `parent`.
    Index(&'a ValuePath<'a>, usize),
}

impl<'a> ValuePath<'a> {
    /// Returns the path to the field `key`.
    pub fn key(&'a self, key: &'a str) -> ValuePath<'a> {
        ValuePath::Key(self, key)
    }

    /// Returns the path to the item at the 0-based `index`.
    pub fn index(&'a self, index: usize) -> ValuePath<'a> {
        ValuePath::Index(self, index)
    }
}

impl fmt::Display for ValuePath<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ValuePath::Root(name) => f.write_str(name),
            ValuePath::Key(ValuePath::Root(_), key) => f.write_str(key),
            ValuePath::Key(parent, key) => write!(f, "{parent}.{key}"),
            ValuePath::Index(ValuePath::Root(_), index) => write!(f, "[{index}]"),
            ValuePath::Index(parent, index) => write!(f, "{parent}[{index}]"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn path_is_formatted_as_a_kubernetes_field_path() {
        let root = ValuePath::Root("Pod");
        let spec = root.key("spec");
        let containers = spec.key("containers");
        let first = containers.index(0);
        assert_eq!(first.key("image").to_string(), "spec.containers[0].image");
        assert_eq!(root.to_string(), "Pod");
    }
}
