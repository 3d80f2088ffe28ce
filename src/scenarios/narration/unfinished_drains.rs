//! Re-exports the pending and failed drains that `runner` finds.

pub use crate::runner::{DrainStatus, UnfinishedDrain, unfinished_drains};

#[doc(hidden)]
pub use crate::aliases::narration_unfinished_drains::*;
