//! The faults that a scenario can inject: one file each.
//!
//! To add one, write its file, name the file below, and add a line to the list in
//! [`crate::scenario::steps`]. Everything else is in the file: its checks, how it strikes, its words,
//! how it is drawn at random and made smaller.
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

use super::steps::Act;

pub use random_fault_helpers::Targets;
use random_fault_helpers::{arg, call, half, lasting, quoted, shorter};

/// A step that breaks something; a storm is made of them.
pub trait Fault: Act + Sized {
    /// One at random that strikes something of what there is; none when there is nothing to strike.
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self>;

    /// Faults like this one that do less, the least harmful first. Whoever goes on making a fault
    /// simpler comes to one that cannot be: so a failing storm is reduced to what matters.
    fn simpler(&self) -> Vec<Self>;

    /// Itself in a scenario's words.
    fn written(&self) -> String;
}

/// The former list of the faults and of the three steps that end them: `recover`, `resume`, `heal`.
#[doc(hidden)]
pub const FAULTS: &[&str] =
    super::steps::Action::WORDS.split_at(super::steps::Action::FAULTS.len() + 3).0;
