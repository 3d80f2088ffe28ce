//! Texts of the dashboard, by component.

pub mod command_labels;
pub mod exercise_panel;
pub mod general;
#[doc(hidden)]
pub mod guided_path;
pub mod kubectl;
pub mod screen_reader;
pub mod views;

#[doc(hidden)]
pub use crate::aliases::texts_dashboard::*;

// The former places of the texts of the views.
#[doc(hidden)]
pub mod views_a {
    pub use super::views::{cluster_map::MapWords, events::LogWords, fact_fields::FieldWords};
    pub use super::views::{
        metrics::FigureWords, net::NetWords, objects::ObjectWords, why::WhyWords,
    };
}
#[doc(hidden)]
pub mod views_b {
    pub use super::views::{api_requests::RequestWords, scheduler::SchedulerWords};
    pub use super::views::{messages::MessageWords, raft::RaftWords};
}
