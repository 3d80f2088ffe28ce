//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod scenario {
    pub use crate::scenario::caveats as doubt;
    pub use crate::scenario::context as hands;
    pub use crate::scenario::default_scenario as bare;
    pub use crate::scenario::default_scenario as default_scenario_and_overrides;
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

pub(crate) mod scenario_caveats {
    pub use crate::scenario::caveats::Caveat as Doubt;
}

pub(crate) mod scenario_context {
    pub use crate::scenario::context::StepContext as Hands;
}
