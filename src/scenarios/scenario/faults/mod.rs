//! The faults that a scenario can inject. Each fault is defined in its own file.
//!
//! To add one, write its file, declare the module below, and add it to the list in
//! [`crate::steps`]. The file holds the rest: checks, execution, messages, random generation and
//! shrinking.
//!
//! Faults that take the same arguments share their implementation of [`Fault`] in `families`.

pub mod clock_drift;
pub mod clock_jump;
pub mod container_crash;
pub mod corrupt_disk;
pub mod crash;
pub mod duplicate_messages;
mod families;
pub mod fill_disk;
pub mod fill_inodes;
pub mod full_etcd_disk;
pub mod hang;
pub mod heal;
pub mod image_pull_failure;
pub mod lose_disk;
pub mod memory_leak;
#[doc(hidden)]
pub mod message_fault;
pub mod not_ready;
pub mod old_disk;
pub mod partition;
pub mod pause;
pub mod process_leak;
pub mod random_fault_helpers;
pub mod recover;
pub mod reorder_messages;
pub mod resume;
pub mod shut_down;
pub mod slow_app;
pub mod slow_disk;
pub mod slow_link;
pub mod stop_member;
pub mod torn_write;

#[doc(hidden)]
pub use crate::aliases::scenario_faults::*;

use crate::kernel::Stream;

use super::steps::StepAction;

pub use random_fault_helpers::FaultTargets;
use random_fault_helpers::{
    format_arg, format_call, format_quoted_arg, halve_amount, halve_duration, random_duration,
};

/// A step that injects a failure. Storms are sequences of random faults.
pub trait Fault: StepAction + Sized {
    /// Generates a random fault, or `None` if there is no suitable target.
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self>;

    /// Returns less severe variants of this fault, starting with the least severe. Repeated shrinking always
    /// terminates, so a failing fault sequence can be minimized.
    fn simpler(&self) -> Vec<Self>;

    /// Formats the fault in scenario syntax.
    fn written(&self) -> String;
}

/// The legacy list of fault keywords, including the three steps that end faults: `recover`, `resume` and
/// `heal`.
#[doc(hidden)]
pub const FAULTS: &[&str] =
    super::steps::Action::WORDS.split_at(super::steps::Action::FAULTS.len() + 3).0;
