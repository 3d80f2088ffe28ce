//! What Prova knows of the programs in containers: a catalogue of images, and a model of the shell.
//!
//! Programs are not run. The engine and the caveats ask this package how one would behave, and name no
//! third-party image themselves. `book/manual/catalog.md` describes the entries.
//!
//! | file | what lives there |
//! |---|---|
//! | `catalog/*.ron` `built_in_catalog_files` | one entry per program; the list that embeds them |
//! | `catalog_entry` `catalog_rule_types` `version_range` `word_list` | the fields of an entry · its rules · version ranges and word lists |
//! | `catalog_lookup` `parse_catalog_entry` | [`Catalog`] and its matcher · reading and checking an entry |
//! | `reference` | image references, and which of them a registry can have |
//! | `rules` | memory, ports, users, options and rejected settings, by the entry |
//! | `models` | what cannot be data, such as nginx's configuration; entries name it by [`Model`] |
//! | `shell` | how a container's command ends |
//! | `container_index` `probe_outcome` | a container's place in its pod; probe outcomes |
//!
//! Layer: 1
//! Imports: kernel, api

#[doc(hidden)]
pub mod aliases;
mod built_in_catalog_files;
mod catalog_entry;
mod catalog_lookup;
mod catalog_rule_types;
pub mod container_index;
pub mod models;
mod parse_catalog_entry;
pub mod probe_outcome;
pub mod reference;
pub mod rules;
pub mod shell;
mod version_range;
mod word_list;

use prova_api as api;
use prova_kernel as kernel;

pub use catalog_entry::{Model, Program};
pub use catalog_lookup::Catalog;
pub use catalog_rule_types::{Configuration, User};
pub use parse_catalog_entry::{Entry, EntryError, Problem};
