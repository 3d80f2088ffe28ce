//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases so that code that uses the old paths still compiles. The aliases
//! are hidden from the documentation.

pub(crate) mod scenario_syntax_tree {
    pub use crate::syntax_tree::deserializer as de;
    pub use crate::syntax_tree::value_path as path;
    pub use crate::syntax_tree::{Identifier as Name, MapEntry as Entry, SyntaxNode as Node};
}

pub(crate) mod source {
    pub use crate::source::resolve_relative_path as join;
    pub use crate::source::{
        InMemorySources as Texts, SourceFiles as Files, SourceLocation as Place,
    };
}

pub(crate) mod syntax_tree_deserializer {
    pub use crate::syntax_tree::deserializer::deserialize_node as read;
    pub use crate::syntax_tree::deserializer::{
        DeserializeContext as Cx, StructValidator as Rules,
    };
}

pub(crate) mod syntax_tree_value_path {
    pub use crate::syntax_tree::value_path::ValuePath as Path;
}

pub(crate) mod yaml {
    pub use crate::yaml::YamlDocument as Document;
    pub use crate::yaml::parse_yaml_documents as read;
}

pub(crate) mod diagnostic {
    pub use crate::diagnostic::{PlaceholderValue as Arg, RelatedLocation as Related};
}

pub(crate) mod did_you_mean {
    pub use crate::did_you_mean::find_similar_words as nearest;
}

pub(crate) mod render_diagnostics {
    pub use crate::render_diagnostics::{
        render_all_with_summary as all_to_text, render_diagnostic as to_text,
        render_single_line as in_one_line,
    };
}

pub(crate) mod ron {
    pub use crate::ron::parse_ron_file as read;
}
