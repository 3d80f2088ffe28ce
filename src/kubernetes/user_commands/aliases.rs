//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod user_commands {
    pub use crate::UserCommands as Kubectl;
    pub use crate::three_way_merge as merge;
}

pub(crate) mod user_commands_three_way_merge {
    pub use crate::three_way_merge::MergeStrategy as Strategy;
}
