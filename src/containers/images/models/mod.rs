//! Program-specific behavior that cannot be expressed as data. An entry enables it with a `ProgramModel`.
//!
//! Short models are defined next to the rule that they refine; search for `ProgramModel::`.

pub mod nginx;
pub(crate) mod postgres_argument_checks;
mod postgres_settings_table;
pub(crate) mod redis_argument_checks;
pub mod secret_creating_commands;
pub(crate) mod traefik_known_settings;
pub mod vault_seal_status;
