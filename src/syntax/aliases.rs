//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod scenario_syntax_tree {
    pub use crate::syntax_tree::deserializer as de;
    pub use crate::syntax_tree::value_path as path;
}
