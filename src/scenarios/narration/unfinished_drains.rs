//! Re-exports the pending and failed drains that `lab` finds.

pub use crate::lab::{DrainStatus, UnfinishedDrain, unfinished_drains};

#[doc(hidden)]
pub use crate::aliases::narration_unfinished_drains::*;
