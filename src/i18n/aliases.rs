//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod texts {
    pub use crate::texts::learner_program as program;
    pub use crate::texts::network as way;
}

pub(crate) mod texts_diagnostics {
    pub use crate::texts::diagnostics::api_validation as kubernetes;
    pub use crate::texts::diagnostics::cluster_dump as dump;
    pub use crate::texts::diagnostics::component_flags as settings;
    pub use crate::texts::diagnostics::contradictions as timeline;
    pub use crate::texts::diagnostics::contradictions as physics;
    pub use crate::texts::diagnostics::key_bindings as keys;
    pub use crate::texts::diagnostics::ron_syntax as ron;
    pub use crate::texts::diagnostics::schema_mismatch as schema;
    pub use crate::texts::diagnostics::schema_mismatch as shape;
    pub use crate::texts::diagnostics::unknown_names as names;
    pub use crate::texts::diagnostics::unreadable_files as files;
    pub use crate::texts::diagnostics::yaml_syntax as yaml;
}
