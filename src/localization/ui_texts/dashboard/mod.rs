//! Texts of the dashboard, by component.

pub mod chapter_end;
pub mod command_labels;
pub mod exercise_panel;
pub mod figure_step;
pub mod general;
pub mod guided_path;
pub mod kubectl;
pub mod own_notes;
pub mod screen_reader;
pub mod views;
