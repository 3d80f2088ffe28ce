//! Texts of the dashboard's views, one file each, parallel to `prova_dashboard::views`.

pub mod api_requests;
#[doc(hidden)]
pub mod chart;
pub mod cluster_map;
pub mod cluster_picture;
pub mod compare;
pub mod controllers;
#[doc(hidden)]
pub mod election;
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
    use crate::assert_all_keys_translated;

    #[test]
    fn all_messages_have_english_and_turkish_text() {
        assert_all_keys_translated::<chart::ChartLabel>();
        assert_all_keys_translated::<chart::ChartHeadline>();
        assert_all_keys_translated::<compare::CompareViewText>();
        assert_all_keys_translated::<compare::BranchOutcomeText>();
        assert_all_keys_translated::<compare::BranchChangeText>();
        assert_all_keys_translated::<controllers::ControllerViewText>();
        assert_all_keys_translated::<flow_diagrams::AccessControlFlowText>();
        assert_all_keys_translated::<flow_diagrams::ControllerFlowText>();
        assert_all_keys_translated::<flow_diagrams::RequestFlowText>();
        assert_all_keys_translated::<flow_diagrams::AddressTableText>();
        assert_all_keys_translated::<flow_diagrams::StorageFlowText>();
        assert_all_keys_translated::<headlines::TrafficHeadline>();
        assert_all_keys_translated::<headlines::CollapsedRowText>();
        assert_all_keys_translated::<headlines::ViewHeadline>();
        assert_all_keys_translated::<headlines::SchedulerHeadline>();
        assert_all_keys_translated::<election::ElectionStep>();
        assert_all_keys_translated::<election::ElectionSentence>();
        assert_all_keys_translated::<election::ElectionText>();
        assert_all_keys_translated::<etcd::EtcdViewText>();
        assert_all_keys_translated::<events::EventLogText>();
        assert_all_keys_translated::<fact_fields::FactFieldLabel>();
        assert_all_keys_translated::<cluster_map::ManualHostsText>();
        assert_all_keys_translated::<cluster_map::ClusterMapText>();
        assert_all_keys_translated::<map_layers::LayerHeadline>();
        assert_all_keys_translated::<map_layers::LayerLabel>();
        assert_all_keys_translated::<messages::MessageViewText>();
        assert_all_keys_translated::<metrics::MetricsViewText>();
        assert_all_keys_translated::<net::NetworkViewText>();
        assert_all_keys_translated::<object_story::ObjectHistoryText>();
        assert_all_keys_translated::<objects::ObjectViewText>();
        assert_all_keys_translated::<cluster_picture::ManualOperationText>();
        assert_all_keys_translated::<cluster_picture::PictureLabel>();
        assert_all_keys_translated::<cluster_picture::PictureHeadline>();
        assert_all_keys_translated::<cluster_picture::LargeStatusLabel>();
        assert_all_keys_translated::<cluster_picture::PictureLogText>();
        assert_all_keys_translated::<cluster_picture::PictureAltText>();
        assert_all_keys_translated::<raft::RaftViewText>();
        assert_all_keys_translated::<api_requests::RequestViewText>();
        assert_all_keys_translated::<scheduler::SchedulerViewText>();
        assert_all_keys_translated::<last_step_sentences::StepDescriptionText>();
        assert_all_keys_translated::<last_step_sentences::ActorNameText>();
        assert_all_keys_translated::<verdict::VerdictViewText>();
        assert_all_keys_translated::<why::CauseViewText>();
    }
}
