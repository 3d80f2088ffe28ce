//! Texts of the dashboard, by component.

pub mod keys;
pub mod kubectl;
pub mod screen;
pub mod screen_reader;
pub mod task;
pub mod views;

#[doc(hidden)]
pub use crate::aliases::texts_dashboard::*;

// The former places of the texts of the views.
#[doc(hidden)]
pub mod views_a {
    pub use super::views::{events::LogWords, fields::FieldWords, map::MapWords};
    pub use super::views::{
        metrics::FigureWords, net::NetWords, objects::ObjectWords, why::WhyWords,
    };
}
#[doc(hidden)]
pub mod views_b {
    pub use super::views::{messages::MessageWords, raft::RaftWords};
    pub use super::views::{request::RequestWords, scheduler::SchedulerWords};
}
