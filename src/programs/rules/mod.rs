//! Applies an entry's rules for memory, ports, users, options and settings to a container.
//!
//! The rules that decide how a command ends are applied in [`crate::shell`].

pub(crate) mod memory;
pub(crate) mod options;
mod ports;
mod settings;
#[cfg(test)]
mod tests;
mod user;

pub use memory::{heap, memory, warms_up};
pub use ports::{listens, probe_port};
pub use user::user_of;
