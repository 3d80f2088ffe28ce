//! Texts of the dashboard, by component.

#[doc(hidden)]
pub mod chapter_end;
pub mod command_labels;
pub mod exercise_panel;
#[doc(hidden)]
pub mod figure_step;
pub mod general;
#[doc(hidden)]
pub mod guided_path;
pub mod kubectl;
#[doc(hidden)]
pub mod own_notes;
pub mod screen_reader;
pub mod views;
