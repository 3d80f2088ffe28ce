//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod scenario {
    pub use crate::scenario::caveats as doubt;
    pub use crate::scenario::context as hands;
    pub use crate::scenario::generate as written;
    pub use crate::scenario::implicit as bare;
    pub use crate::scenario::insert_entry as splice;
    pub use crate::scenario::remove_entry as cut;
    pub use crate::scenario::render_diagnostics as render;
    pub use crate::scenario::syntax_tree as tree;
}

pub(crate) mod scenario_expect {
    pub use crate::scenario::expect::field_path as path;
}

pub(crate) mod scenario_faults {
    pub use crate::scenario::faults::random as draw;
}

pub(crate) mod texts {
    pub use crate::texts::learner_program as program;
    pub use crate::texts::request_path as way;
}

pub(crate) mod texts_diagnostics {
    pub use crate::texts::diagnostics::schema as shape;
    pub use crate::texts::diagnostics::timeline as physics;
}

pub(crate) mod scenario_caveats {
    pub use crate::scenario::caveats::Caveat as Doubt;
}

pub(crate) mod scenario_context {
    pub use crate::scenario::context::StepContext as Hands;
}
