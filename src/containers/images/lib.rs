//! Models of the programs in containers: a catalogue of images and of commands.
//!
//! Programs are never executed. The simulated components and the caveats query this package for their
//! behavior, and hard-code no third-party images. `book/manual/catalog.md` describes the entries.
//!
//! | File | Contents |
//! |---|---|
//! | `catalog/*.ron` `built_in_catalog_files` | one entry per program; the list that embeds them |
//! | `catalog_entry` `catalog_rule_types` `version_range` `word_list` | entry fields, rule types, version ranges and word lists |
//! | `catalog_lookup` `parse_catalog_entry` | [`Catalog`] lookup; entry parsing and validation |
//! | `custom_resource_effects` | what the controller of a custom resource probably does |
//! | `reference` | image reference parsing and pull errors |
//! | `rules` | rules for memory, ports, users, options and rejected settings |
//! | `models` | behavior written in Rust, such as nginx's configuration; enabled by [`ProgramModel`] |
//! | `servers` | what known servers answer and log |
//! | `commands` | the behavior of a container's command, and of the programs that a script starts |
//! | `addresses` | the parts of an address, and the Service that its host resolves to |
//! | `crash` | modeled crashes and their reasons |
//! | `sidecar_injectors` | the conventions of common sidecar injectors |
//! | `container_index` `probe_outcome` | a container's index in its pod; probe outcomes |

pub mod addresses;
mod built_in_catalog_files;
mod catalog_entry;
mod catalog_lookup;
mod catalog_rule_types;
pub mod commands;
pub mod container_index;
pub mod crash;
mod custom_resource_effects;
pub mod models;
mod parse_catalog_entry;
pub mod probe_outcome;
pub mod reference;
pub mod rules;
pub mod servers;
pub mod sidecar_injectors;
mod version_range;
mod word_list;

use prova_api as api;
use prova_kernel as kernel;

pub use catalog_entry::{Program, ProgramModel};
pub use catalog_lookup::Catalog;
pub use catalog_rule_types::{Configuration, ImageUserSpec};
pub use custom_resource_effects::{ActiveCustomResource, CustomResourceEffect};
pub use parse_catalog_entry::{CatalogEntry, EntryError, EntryErrorKind};
