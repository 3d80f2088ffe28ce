//! Texts of the front ends in Turkish and English: the command line, the dashboard and the book.
//!
//! They are in this package so that rewording a label compiles no other. The mechanism of the table
//! and the texts of diagnostics, narration and verdicts are re-exported from `prova-intake`.
//!
//! Layer: 0
//! Imports: nothing

#[cfg(feature = "terminal")]
pub(crate) mod ask;
pub mod book_command;
pub(crate) mod book_listings;
pub(crate) mod book_pages;
pub mod cli_help_and_errors;
pub mod dashboard;
pub(crate) mod figures;
pub(crate) mod grade_command;
#[doc(hidden)]
pub mod incidents;
pub mod learn_line_mode;
pub mod minor_commands;
pub mod output_files;
pub mod serve_clock_kubectl;
pub mod settings_command;
pub(crate) mod shards;
#[cfg(feature = "terminal")]
pub(crate) mod storm;
pub mod sweep_panics;
pub(crate) mod sweep_plots;

#[doc(hidden)]
pub use crate::aliases::texts::*;

pub use prova_run::texts::*;
