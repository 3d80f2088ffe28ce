//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod narration {
    pub use crate::LineSeverity as Tone;
    pub use crate::etcd_key_tree as keys;
    pub use crate::expectations as demands;
    pub use crate::fact_sentence as sentence;
    pub use crate::failure_cause as cause;
    pub use crate::number_format as form;
    pub use crate::object_state as state;
    pub use crate::observed_values as sights;
    pub use crate::request_network_path as way;
    pub use crate::unfinished_drains as drain;
}

pub(crate) mod narration_etcd_key_tree {
    pub use crate::etcd_key_tree::{
        KeyTreeLine as Line, KeyTreeNode as Leaf, build_tree as tree, filter_by_folder as inside,
    };
}

pub(crate) mod narration_expectations {
    pub use crate::expectations::describe_expectation as sentence;
}

pub(crate) mod narration_fact_sentence {
    pub use crate::fact_sentence::{
        describe_blocking_policy as barred_words, describe_lost_request as why_lost,
        describe_target as target_words, format_fact as one_sentence,
        loss_reason_text as lost_words, object_name as object,
    };
}

pub(crate) mod narration_failure_cause {
    pub use crate::failure_cause::describe_cause as sentence;
}

pub(crate) mod narration_number_format {
    pub use crate::number_format::{
        approximate_duration as rough, compact_duration as short, format_timestamp as moment,
        log_prefix as stamp,
    };
    pub use crate::number_format::{
        format_cores as cores, format_count as count, format_number as number,
        format_percent as percent, format_rate as rate, format_span as span,
        format_tenths as tenths,
    };
}

pub(crate) mod narration_observed_values {
    pub use crate::observed_values::describe_observed as sentence;
}

pub(crate) mod narration_request_network_path {
    pub use crate::request_network_path::PathSection as Section;
    pub use crate::request_network_path::build_path_sections as sections;
    pub use crate::request_network_path::format_dns_record as record;
}

pub(crate) mod narration_unfinished_drains {
    pub use crate::unfinished_drains::{
        DrainStatus as Why, UnfinishedDrain as Drain, unfinished_drains as drains,
    };
}

pub(crate) mod narration_object_state {
    pub use crate::object_state::explain_pod_not_ready as why_not_ready;
}
