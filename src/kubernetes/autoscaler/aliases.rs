//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod autoscaler {
    pub use crate::{NodeGroupLimits as Group, SimulatedCloud as Cloud};
}
