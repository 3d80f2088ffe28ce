//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod scenario {
    pub use crate::scenario::caveats as doubt;
    pub use crate::scenario::context as hands;
    pub use crate::scenario::default_scenario_and_overrides as bare;
    pub use crate::scenario::did_you_mean as suggest;
    pub use crate::scenario::insert_source_entry as splice;
    pub use crate::scenario::remove_source_entry as cut;
    pub use crate::scenario::render_diagnostics as render;
    pub use crate::scenario::scalar_types as values;
    pub use crate::scenario::schema as file;
    pub use crate::scenario::source_from_arguments as written;
    pub use crate::scenario::syntax_tree as tree;
}

pub(crate) mod scenario_expect {
    pub use crate::scenario::expect::event_filter as event;
    pub use crate::scenario::expect::field_path as path;
}

pub(crate) mod scenario_faults {
    pub use crate::scenario::faults::random_fault_helpers as draw;
}

pub(crate) mod texts {
    pub use crate::texts::learner_program as program;
    pub use crate::texts::request_path_and_dns as way;
}

pub(crate) mod texts_diagnostics {
    pub use crate::texts::diagnostics::api_validation as kubernetes;
    pub use crate::texts::diagnostics::cluster_dump as dump;
    pub use crate::texts::diagnostics::component_flags as settings;
    pub use crate::texts::diagnostics::encoding_and_limits as input;
    pub use crate::texts::diagnostics::key_bindings as keys;
    pub use crate::texts::diagnostics::ron_syntax as ron;
    pub use crate::texts::diagnostics::schema_mismatch as schema;
    pub use crate::texts::diagnostics::schema_mismatch as shape;
    pub use crate::texts::diagnostics::times_and_contradictions as timeline;
    pub use crate::texts::diagnostics::times_and_contradictions as physics;
    pub use crate::texts::diagnostics::unknown_names as names;
    pub use crate::texts::diagnostics::unreadable_files as files;
    pub use crate::texts::diagnostics::yaml_syntax as yaml;
}

pub(crate) mod scenario_caveats {
    pub use crate::scenario::caveats::Caveat as Doubt;
}

pub(crate) mod scenario_context {
    pub use crate::scenario::context::StepContext as Hands;
}

pub(crate) mod scenario_syntax_tree {
    pub use crate::scenario::syntax_tree::deserializer as de;
    pub use crate::scenario::syntax_tree::value_path as path;
}
