//! Re-exports the pending and failed drains that `runner` finds.

pub use crate::runner::{DrainStatus, UnfinishedDrain, unfinished_drains};
