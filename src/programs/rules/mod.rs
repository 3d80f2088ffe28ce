//! Applies an entry's rules for memory, ports, users, options and settings to a container.
//!
//! The rules that decide how a command ends are applied in [`crate::shell`].

mod default_image_user;
mod listening_ports;
mod rejected_settings;
pub(crate) mod resource_estimates;
#[cfg(test)]
mod tests;
pub(crate) mod unknown_options;

pub use default_image_user::user_of;
pub use listening_ports::{listens, probe_port};
pub use resource_estimates::{heap, memory, warms_up};
