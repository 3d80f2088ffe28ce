//! What Prova knows of the programs in containers: a catalogue of images, and a model of the shell.
//!
//! Programs are not run. The engine and the caveats ask this package how one would behave, and name no
//! third-party image themselves. `book/manual/catalog.md` describes the entries.
//!
//! | file | what lives there |
//! |---|---|
//! | `catalog/*.ron` `built_in` | one entry per program; the list that embeds them |
//! | `entry` `entry_rules` `values` | the fields of an entry · its rules · version ranges and word lists |
//! | `index` `parse` | [`Catalog`] and its matcher · reading and checking an entry |
//! | `reference` | image references, and which of them a registry can have |
//! | `rules` | memory, ports, users, options and rejected settings, by the entry |
//! | `models` | what cannot be data, such as nginx's configuration; entries name it by [`Model`] |
//! | `shell` | how a container's command ends |
//! | `container` | a container's place in its pod; probe outcomes |
//!
//! Layer: 1
//! Imports: kernel, api

#[doc(hidden)]
pub mod aliases;
mod built_in;
pub mod container;
mod entry;
mod entry_rules;
mod index;
pub mod models;
mod parse;
pub mod reference;
pub mod rules;
pub mod shell;
mod values;

use prova_api as api;
use prova_kernel as kernel;

pub use entry::{Model, Program};
pub use entry_rules::{Configuration, User};
pub use index::Catalog;
pub use parse::{Entry, EntryError, Problem};
