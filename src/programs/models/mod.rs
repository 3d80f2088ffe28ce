//! Knowledge of single programs that cannot be data. An entry turns it on by a [`Model`](crate::Model).
//!
//! Models of a few lines stand beside the rule that they refine; search for `Model::`.

pub mod nginx;
mod nginx_contexts;
pub(crate) mod postgres;
mod postgres_settings;
pub(crate) mod redis;
pub mod secret_makers;
pub(crate) mod traefik;
pub mod vault;
