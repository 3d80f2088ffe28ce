//! Texts of the front ends in Turkish and English: the command line, the dashboard and the book.
//!
//! They have their own package so that editing a label recompiles only the front ends. The localization
//! mechanism and the diagnostic, narration and verdict texts are re-exported from `prova-simulation-texts`.

pub mod ask;
pub mod book_command;
pub mod book_listings;
pub mod book_pages;
pub mod cli;
pub mod dashboard;
pub mod exam_command;
pub mod figures;
pub mod grade_command;
pub mod incidents;
pub mod learn_line_mode;
pub mod minor_commands;
pub mod output_files;
pub mod own_course;
pub mod serve;
pub mod setting_terms;
pub mod settings_command;
pub mod shards;
pub mod shell;
pub mod storm;
pub mod sweep_panics;
pub mod sweep_plots;

pub use prova_simulation_texts::*;
