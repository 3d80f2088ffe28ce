//! The faults that a scenario can inject. Each fault is defined in its own file.
//!
//! Faults that take the same arguments share their implementation of [`Fault`] in `families`.
//!
//! # To add a fault
//!
//! A new fault is a new variant of `Action`. It takes one new file and edits in several packages:
//!
//! 1. Copy `hang.rs`. The fields of its struct are the fault's arguments, in order.
//! 2. Add a `FaultKind` to `wire`. Implement `StepAction`: `NAME` and `DESCRIPTIONS` (its texts in
//!    both languages), `check` (validates names), `effect` (what it begins or ends), `execute`
//!    (acts through `StepContext`) and, for the dashboard's `m` menu, `offers`.
//! 3. Implement `Fault`: `draw` (a random instance, for storms), `simpler` (milder instances, for shrinking) and
//!    `written` (its text in a scenario). If it takes the same arguments as a fault in `families.rs`, list it there
//!    instead.
//! 4. Add `pub mod` to this file, and a line to the `actions!` list in `steps/mod.rs`. Check its target in
//!    `runner/missed_steps/preconditions.rs`. Where it acts, report a `FaultOutcome`; a fault without a report
//!    counts as missed.
//! 5. If a component must behave in a new way, add a message to its inbox in `wire`, and handle it there. The
//!    explanations and the dashboard select faults by kind, so add yours where `git grep FaultKind::Hang src`
//!    finds a similar one.
//! 6. Add a scenario whose expectation shows its effect. Add a row in which it strikes, and one in which it cannot,
//!    to `tests/scenarios/language_faults/faults.txt`.
//! 7. Add its signature to `book/manual/scenario-faults.md`.
//!
//! A step that is not a fault goes into [`crate::steps`] and needs only `StepAction`.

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
