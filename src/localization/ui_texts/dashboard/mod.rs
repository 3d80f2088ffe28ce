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

#[doc(hidden)]
pub use crate::aliases::texts_dashboard::*;

// The old module paths of the view texts.
#[doc(hidden)]
pub mod views_a {
    #[doc(hidden)]
    pub use self::{
        CauseViewText as WhyWords, ClusterMapText as MapWords, EventLogText as LogWords,
        FactFieldLabel as FieldWords, MetricsViewText as FigureWords, NetworkViewText as NetWords,
        ObjectViewText as ObjectWords,
    };
    pub use super::views::cluster_map::ClusterMapText;
    pub use super::views::events::EventLogText;
    pub use super::views::fact_fields::FactFieldLabel;
    pub use super::views::metrics::MetricsViewText;
    pub use super::views::net::NetworkViewText;
    pub use super::views::objects::ObjectViewText;
    pub use super::views::why::CauseViewText;
}
#[doc(hidden)]
pub mod views_b {
    #[doc(hidden)]
    pub use self::{
        MessageViewText as MessageWords, RaftViewText as RaftWords,
        RequestViewText as RequestWords, SchedulerViewText as SchedulerWords,
    };
    pub use super::views::api_requests::RequestViewText;
    pub use super::views::messages::MessageViewText;
    pub use super::views::raft::RaftViewText;
    pub use super::views::scheduler::SchedulerViewText;
}
