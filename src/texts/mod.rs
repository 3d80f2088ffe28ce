//! Texts of the front ends in Turkish and English: the command line, the dashboard and the book.
//!
//! They are in this package so that rewording a label compiles no other. The mechanism of the table
//! and the texts of diagnostics, narration and verdicts are re-exported from `prova-intake`.
//!
//! Layer: 0
//! Imports: nothing

pub mod book;
pub mod cli;
pub mod commands;
pub mod dashboard;
pub mod learn;
pub mod output;
pub mod panics;
pub mod serve;
pub mod settings;

pub use prova_run::texts::*;
