//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod course {
    pub use crate::course::assets as shelf;
    pub use crate::course::deserialize as read;
    pub use crate::course::grading as judge;
    pub use crate::course::learner_program as program;
    pub use crate::course::predictions as questions;
    pub use crate::course::progress_recovery as salvage;
    pub use crate::course::scenario_translations as scenario_texts;
    pub use crate::course::solution_variants as variants;
    pub use crate::course::topics as row;
}

pub(crate) mod tell {
    pub use crate::tell::etcd_keys as keys;
    pub use crate::tell::expectations as demands;
    pub use crate::tell::number_format as form;
    pub use crate::tell::object_state as state;
    pub use crate::tell::observed_values as sights;
    pub use crate::tell::request_path as way;
}

pub(crate) mod lab {
    pub use crate::lab::HostContainers as Aboard;
    pub use crate::lab::HostFailure as Fallen;
    pub use crate::lab::OperatingCost as Kept;
}
