//! Knowledge of single programs that cannot be data. An entry turns it on by a [`Model`](crate::Model).
//!
//! Models of a few lines stand beside the rule that they refine; search for `Model::`.

pub mod nginx_config_parser;
mod nginx_directive_contexts;
pub(crate) mod postgres_argument_checks;
mod postgres_settings_table;
pub(crate) mod redis_argument_checks;
pub mod secret_creating_commands;
pub(crate) mod traefik_known_settings;
pub mod vault_seal_status;
