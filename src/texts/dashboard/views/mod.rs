//! Texts of the dashboard's views, one file each, parallel to `dashboard::views`.

pub mod api_requests;
#[doc(hidden)]
pub mod chart;
pub mod cluster_map;
pub mod cluster_picture;
pub mod compare;
pub mod controllers;
pub mod etcd;
pub mod events;
pub mod fact_fields;
pub mod flow_diagrams;
#[doc(hidden)]
pub mod headlines;
pub mod last_step_sentences;
#[doc(hidden)]
pub mod map_layers;
pub mod messages;
pub mod metrics;
pub mod net;
#[doc(hidden)]
pub mod object_story;
pub mod objects;
pub mod raft;
pub mod scheduler;
#[doc(hidden)]
pub mod verdict;
pub mod why;

#[doc(hidden)]
pub use crate::aliases::texts_dashboard_views::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::assert_complete;

    #[test]
    fn all_messages_have_english_and_turkish_text() {
        assert_complete::<chart::ScalingCauseText>();
        assert_complete::<chart::ChartLabel>();
        assert_complete::<chart::ScalingDecisionText>();
        assert_complete::<chart::ChartHeadline>();
        assert_complete::<compare::CompareViewText>();
        assert_complete::<compare::BranchOutcomeText>();
        assert_complete::<compare::BranchChangeText>();
        assert_complete::<controllers::ControllerViewText>();
        assert_complete::<flow_diagrams::AccessControlFlowText>();
        assert_complete::<flow_diagrams::ControllerFlowText>();
        assert_complete::<flow_diagrams::RequestFlowText>();
        assert_complete::<flow_diagrams::AddressTableText>();
        assert_complete::<flow_diagrams::StorageFlowText>();
        assert_complete::<headlines::TrafficHeadline>();
        assert_complete::<headlines::CollapsedRowText>();
        assert_complete::<headlines::ViewHeadline>();
        assert_complete::<headlines::SchedulerHeadline>();
        assert_complete::<etcd::EtcdViewText>();
        assert_complete::<events::EventLogText>();
        assert_complete::<fact_fields::FactFieldLabel>();
        assert_complete::<cluster_map::ManualHostsText>();
        assert_complete::<cluster_map::ClusterMapText>();
        assert_complete::<map_layers::LayerHeadline>();
        assert_complete::<map_layers::LayerLabel>();
        assert_complete::<messages::MessageViewText>();
        assert_complete::<metrics::MetricsViewText>();
        assert_complete::<net::NetworkViewText>();
        assert_complete::<object_story::ObjectHistoryText>();
        assert_complete::<objects::ObjectViewText>();
        assert_complete::<cluster_picture::ManualOperationText>();
        assert_complete::<cluster_picture::PictureLabel>();
        assert_complete::<cluster_picture::PictureHeadline>();
        assert_complete::<cluster_picture::LargeStatusLabel>();
        assert_complete::<cluster_picture::PictureLogText>();
        assert_complete::<cluster_picture::PictureAltText>();
        assert_complete::<raft::RaftViewText>();
        assert_complete::<api_requests::RequestViewText>();
        assert_complete::<scheduler::SchedulerViewText>();
        assert_complete::<last_step_sentences::StepDescriptionText>();
        assert_complete::<last_step_sentences::ActorNameText>();
        assert_complete::<verdict::VerdictViewText>();
        assert_complete::<why::CauseViewText>();
    }
}
