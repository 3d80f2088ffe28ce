//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod narration {
    pub use crate::narration::LineSeverity as Tone;
    pub use crate::narration::etcd_key_tree as keys;
    pub use crate::narration::expectations as demands;
    pub use crate::narration::fact_sentence as sentence;
    pub use crate::narration::failure_cause as cause;
    pub use crate::narration::number_format as form;
    pub use crate::narration::object_state as state;
    pub use crate::narration::observed_values as sights;
    pub use crate::narration::request_network_path as way;
    pub use crate::narration::unfinished_drains as drain;
}

pub(crate) mod lab {
    pub use crate::lab::HostContainers as Aboard;
    pub use crate::lab::HostFailure as Fallen;
    pub use crate::lab::OperatingCost as Kept;
    pub use crate::lab::check_access as can;
    pub use crate::lab::{
        CommandFailure as Failure, ControlPlaneOutage as Halt, DigestDivergence as Difference,
        DigestRecording as Recording, DistributionSummary as Distribution,
        ExpectationEvaluator as Judge, ExpectationFailure as Finding,
        ExpectationOutcome as Outcome, ForkChange as Change, MissingReference as Missing,
        PredicateSearch as Search, RunOptions as Options, RunReport as Report,
        SearchStatus as Found, SeekTarget as Goal, SweepMeasure as Measure, SweepResult as Sweep,
        TimeMarker as Mark, TimelinePosition as Moment, TimelinePreview as Scout,
        UnhealthyReason as Why, VerdictCause as Cause, VerdictReason as Reason,
        VerdictStatus as Status, build_cluster_spec as stage, control_plane_outage as halt,
        event_matches as event_fits, failed_commands as failed, failing_clients as unanswered,
        host_containers as aboard, host_failures as fallen, unhealthy_objects as down,
    };
    pub use crate::lab::{
        MultiSeedEvaluation as RunsBySeed, SeedPredicateIntervals as SeedLine,
        UserActionEntry as Entry, build_rbac_policy as policy_of, evaluate_across_seeds as strip,
        find_measure_by_name as measure, parse_rbac_target as rule_target,
        summarize_distribution as quantiles,
    };
}

pub(crate) mod narration_etcd_key_tree {
    pub use crate::narration::etcd_key_tree::{
        KeyTreeLine as Line, KeyTreeNode as Leaf, build_tree as tree, filter_by_folder as inside,
    };
}

pub(crate) mod narration_expectations {
    pub use crate::narration::expectations::describe_expectation as sentence;
}

pub(crate) mod narration_fact_sentence {
    pub use crate::narration::fact_sentence::{
        describe_blocking_policy as barred_words, describe_lost_request as why_lost,
        describe_target as target_words, format_fact as one_sentence,
        loss_reason_text as lost_words, object_name as object,
    };
}

pub(crate) mod narration_failure_cause {
    pub use crate::narration::failure_cause::describe_cause as sentence;
}

pub(crate) mod narration_number_format {
    pub use crate::narration::number_format::{
        approximate_duration as rough, compact_duration as short, format_timestamp as moment,
        log_prefix as stamp,
    };
    pub use crate::narration::number_format::{
        format_cores as cores, format_count as count, format_number as number,
        format_percent as percent, format_rate as rate, format_span as span,
        format_tenths as tenths,
    };
}

pub(crate) mod narration_observed_values {
    pub use crate::narration::observed_values::describe_observed as sentence;
}

pub(crate) mod narration_request_network_path {
    pub use crate::narration::request_network_path::PathSection as Section;
    pub use crate::narration::request_network_path::build_path_sections as sections;
    pub use crate::narration::request_network_path::format_dns_record as record;
}

pub(crate) mod narration_unfinished_drains {
    pub use crate::narration::unfinished_drains::{
        DrainStatus as Why, UnfinishedDrain as Drain, unfinished_drains as drains,
    };
}

pub(crate) mod narration_object_state {
    pub use crate::narration::object_state::explain_pod_not_ready as why_not_ready;
}
