//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod narration {
    pub use crate::narration::etcd_key_tree as keys;
    pub use crate::narration::expectations as demands;
    pub use crate::narration::fact_sentence as sentence;
    pub use crate::narration::failure_cause as cause;
    pub use crate::narration::number_format as form;
    pub use crate::narration::object_state as state;
    pub use crate::narration::observed_values as sights;
    pub use crate::narration::request_network_path as way;
    pub use crate::narration::unfinished_drains as drain;
}

pub(crate) mod lab {
    pub use crate::lab::HostContainers as Aboard;
    pub use crate::lab::HostFailure as Fallen;
    pub use crate::lab::OperatingCost as Kept;
}
