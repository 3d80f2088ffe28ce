//! Applies an entry's rules for memory, ports, users, options and settings to a container.
//!
//! The rules that determine how a command exits are applied in [`crate::commands`].

mod default_image_user;
mod listening_ports;
mod rejected_settings;
pub(crate) mod resource_estimates;
#[cfg(test)]
mod tests;
pub(crate) mod unknown_options;

pub use default_image_user::default_user;
pub use listening_ports::{has_catalogued_ports, is_port_assumed};
pub use listening_ports::{is_listening_on, is_portless, probe_host, probe_port};
pub use resource_estimates::{estimate_memory_bytes, extra_startup_time, pretouched_heap_bytes};
