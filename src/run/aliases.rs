//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod tell {
    pub use crate::tell::etcd_key_tree as keys;
    pub use crate::tell::expectations as demands;
    pub use crate::tell::fact_sentence as sentence;
    pub use crate::tell::failure_cause as cause;
    pub use crate::tell::number_format as form;
    pub use crate::tell::object_state as state;
    pub use crate::tell::observed_values as sights;
    pub use crate::tell::request_network_path as way;
    pub use crate::tell::unfinished_drains as drain;
}

pub(crate) mod lab {
    pub use crate::lab::HostContainers as Aboard;
    pub use crate::lab::HostFailure as Fallen;
    pub use crate::lab::OperatingCost as Kept;
}
