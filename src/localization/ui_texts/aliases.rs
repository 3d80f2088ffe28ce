//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases so that code that uses the old paths still compiles. The aliases
//! are hidden from the documentation.

pub(crate) mod texts_dashboard {
    pub use crate::dashboard::command_labels as keys;
    pub use crate::dashboard::exercise_panel as task;
    pub use crate::dashboard::general as screen;
    pub use crate::dashboard::screen_reader as speech;
}

pub(crate) mod texts {
    pub use crate::book_command as book;
    pub use crate::learn_line_mode as learn;
    pub use crate::minor_commands as commands;
    pub use crate::output_files as output;
    pub use crate::settings_command as settings;
    pub use crate::{LocalizedText as Pair, extract_placeholder_names as holes};
    pub use crate::{
        assert_all_keys_translated as assert_complete, assert_translation_complete as assert_pair,
        fill_placeholders as fill,
    };
    pub use crate::{fold_case_and_diacritics as fold, localize_decimal as decimal};
}

pub(crate) mod texts_dashboard_views {
    pub use crate::dashboard::views::api_requests as request;
    pub use crate::dashboard::views::cluster_map as map;
    pub use crate::dashboard::views::cluster_picture as picture;
    pub use crate::dashboard::views::fact_fields as fields;
    pub use crate::dashboard::views::flow_diagrams as diagram;
    pub use crate::dashboard::views::last_step_sentences as step;
}

pub(crate) mod book_command {
    pub use crate::book_command::BookMessage as BookTalk;
}

pub(crate) mod cli {
    pub use crate::cli::{
        AuditLogText as Trail, CliMessage as Talk, EtcdKeysText as Keys, HelpText as Help,
        IoErrorText as Refusal,
    };
}

pub(crate) mod dashboard_exercise_panel {
    pub use crate::dashboard::exercise_panel::ExercisePanelText as Task;
}

pub(crate) mod dashboard_general {
    pub use crate::dashboard::general::DashboardText as Say;
}

pub(crate) mod dashboard_screen_reader {
    pub use crate::dashboard::screen_reader::ScreenReaderText as Speech;
}

pub(crate) mod dashboard_views_api_requests {
    pub use crate::dashboard::views::api_requests::RequestViewText as RequestWords;
}

pub(crate) mod dashboard_views_cluster_map {
    pub use crate::dashboard::views::cluster_map::{
        ClusterMapText as MapWords, ManualHostsText as HandWords,
    };
}

pub(crate) mod dashboard_views_cluster_picture {
    pub use crate::dashboard::views::cluster_picture::{
        LargeStatusLabel as Large, ManualOperationText as ByHand, PictureAltText as Spoken,
        PictureHeadline as Headline, PictureLabel as Label, PictureLogText as Log,
    };
}

pub(crate) mod dashboard_views_compare {
    pub use crate::dashboard::views::compare::{
        BranchChangeText as Turn, BranchOutcomeText as Fate, CompareViewText as CompareWords,
    };
}

pub(crate) mod dashboard_views_controllers {
    pub use crate::dashboard::views::controllers::ControllerViewText as ControllerWords;
}

pub(crate) mod dashboard_views_etcd {
    pub use crate::dashboard::views::etcd::EtcdViewText as EtcdWords;
}

pub(crate) mod dashboard_views_events {
    pub use crate::dashboard::views::events::EventLogText as LogWords;
}

pub(crate) mod dashboard_views_fact_fields {
    pub use crate::dashboard::views::fact_fields::FactFieldLabel as FieldWords;
}

pub(crate) mod dashboard_views_flow_diagrams {
    pub use crate::dashboard::views::flow_diagrams::{
        AccessControlFlowText as Guards, AddressTableText as Sheet, ControllerFlowText as Loop,
        RequestFlowText as Path, StorageFlowText as Store,
    };
}

pub(crate) mod dashboard_views_last_step_sentences {
    pub use crate::dashboard::views::last_step_sentences::{
        ActorNameText as Who, StepDescriptionText as Step,
    };
}

pub(crate) mod dashboard_views_messages {
    pub use crate::dashboard::views::messages::MessageViewText as MessageWords;
}

pub(crate) mod dashboard_views_metrics {
    pub use crate::dashboard::views::metrics::MetricsViewText as FigureWords;
}

pub(crate) mod dashboard_views_net {
    pub use crate::dashboard::views::net::NetworkViewText as NetWords;
}

pub(crate) mod dashboard_views_objects {
    pub use crate::dashboard::views::objects::ObjectViewText as ObjectWords;
}

pub(crate) mod dashboard_views_raft {
    pub use crate::dashboard::views::raft::RaftViewText as RaftWords;
}

pub(crate) mod dashboard_views_scheduler {
    pub use crate::dashboard::views::scheduler::SchedulerViewText as SchedulerWords;
}

pub(crate) mod dashboard_views_why {
    pub use crate::dashboard::views::why::CauseViewText as WhyWords;
}

pub(crate) mod learn_line_mode {
    pub use crate::learn_line_mode::LineModeText as Learn;
}
