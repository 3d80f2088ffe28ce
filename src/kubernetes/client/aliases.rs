//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod client {
    pub use crate::add_jitter as jitter;
    pub use crate::{
        DeadlineTimer as Alarm, EventDetails as Told, ExponentialBackoff as Steps,
        ExponentialBackoffConfig as StepsConfig, InformerUpdate as Feed,
        LeadershipChange as Leadership,
    };
}
