//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod traffic {
    pub use crate::ClientRequestStats as Stats;
    pub use crate::{ClientOrigin as Origin, TrafficClient as Client, TrafficGenerator as Traffic};
}
