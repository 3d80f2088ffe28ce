//! Applies an entry's rules for memory, ports, users, options and settings to a container.
//!
//! The rules that decide how a command ends are applied in [`crate::shell`].

mod default_image_user;
mod listening_ports;
pub(crate) mod memory_and_startup_time;
mod rejected_settings;
#[cfg(test)]
mod tests;
pub(crate) mod unknown_options;

pub use default_image_user::user_of;
pub use listening_ports::{listens, probe_port};
pub use memory_and_startup_time::{heap, memory, warms_up};
