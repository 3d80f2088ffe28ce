//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod scenario {
    pub use crate::caveats as doubt;
    pub use crate::context as hands;
    pub use crate::default_scenario as bare;
    pub use crate::default_scenario as default_scenario_and_overrides;
    pub use crate::did_you_mean as suggest;
    pub use crate::insert_source_entry as splice;
    pub use crate::remove_source_entry as cut;
    pub use crate::render_diagnostics as render;
    pub use crate::scalar_types as values;
    pub use crate::schema as file;
    pub use crate::source_from_arguments as written;
    pub use crate::syntax_tree as tree;
    pub use crate::{LoadOutcome as Loaded, parse_action_with_objects as action_with_objects};
    pub use crate::{
        ScenarioExtras as Besides, check_with_extras as findings, parse_live_action as action_now,
    };
    pub use crate::{load_manifests as manifests, parse_action as action};
}

pub(crate) mod scenario_expect {
    pub use crate::expect::ExpectationSpec as Demand;
    pub use crate::expect::event_filter as event;
    pub use crate::expect::field_path as path;
}

pub(crate) mod scenario_faults {
    pub use crate::faults::FaultTargets as Targets;
    pub use crate::faults::random_fault_helpers as draw;
}

pub(crate) mod scenario_caveats {
    pub use crate::caveats::Caveat as Doubt;
    pub use crate::caveats::CaveatKind as Turn;
}

pub(crate) mod scenario_context {
    pub use crate::context::MemberFaultEnding as MemberEnding;
    pub use crate::context::StepContext as Hands;
    pub use crate::context::{DeferredAction as Later, FaultEnding as Ending};
}

pub(crate) mod scenario_check {
    pub use crate::check::{
        DeclaredNames as Names, LiveClusterState as Now, ScenarioChecker as Check,
        StepAction as Act, StepEffect as Effect,
    };
}

pub(crate) mod scenario_default_scenario {
    pub use crate::default_scenario::{is_healthy as is_well, should_have_pods as wants_pods};
}

pub(crate) mod scenario_dump {
    pub use crate::dump::ClusterDump as Standing;
}

pub(crate) mod scenario_expect_field_path {
    pub use crate::expect::field_path::FieldPathSegment as Step;
}

pub(crate) mod scenario_expect_predicate {
    pub use crate::expect::predicate::{
        AccessCheck as Access, CommandOutputPredicate as Answer, EndpointsPredicate as Endpoints,
        FieldPredicate as Field, FileContentPredicate as Data, ObjectArg as Whose,
        PodsPredicate as Pods,
    };
}

pub(crate) mod scenario_faults_random_fault_helpers {
    pub use crate::faults::random_fault_helpers::{
        FaultTargets as Targets, format_call as call, halve_duration as shorter,
        random_duration as lasting,
    };
    pub use crate::faults::random_fault_helpers::{
        format_arg as arg, format_quoted_arg as quoted, halve_amount as half,
    };
}

pub(crate) mod scenario_insert_source_entry {
    pub use crate::insert_source_entry::{
        append_list_entries as with_entries, append_list_entry as with_entry,
    };
    pub use crate::insert_source_entry::{is_valid_ron as reads, rebase_paths as moved};
}

pub(crate) mod scenario_load {
    pub use crate::load::{
        LoadOutcome as Loaded, classify_manifest_name as is_manifest,
        parse_action_with_objects as action_with_objects,
    };
    pub use crate::load::{
        ScenarioExtras as Besides, check_with_extras as findings, parse_live_action as action_now,
    };
    pub use crate::load::{
        load_manifests as manifests, parse_action as action, parse_predicate as predicate,
    };
}

pub(crate) mod scenario_plan {
    pub use crate::plan::ExternalEntryPoint as Entry;
}

pub(crate) mod scenario_remove_source_entry {
    pub use crate::remove_source_entry::without_entries_after_end as without_the_late;
}

pub(crate) mod scenario_schema {
    pub use crate::schema::{
        ManifestSource as Apply, ManualContainers as HandRun, RestartScriptSpec as HandScript,
    };
}

pub(crate) mod scenario_settings {
    pub use crate::settings::{
        SettingInfo as Setting, SettingLookupError as SettingError,
        describe_expected as expected_words,
    };
}

pub(crate) mod scenario_source_from_arguments {
    pub use crate::source_from_arguments::{ScenarioSource as Written, scenario_source as written};
}

pub(crate) mod scenario_steps_drain {
    pub use crate::steps::drain::DrainNode as Drain;
}

pub(crate) mod scenario_steps_etcdctl {
    pub use crate::steps::etcdctl::RunEtcdctl as Etcdctl;
}

pub(crate) mod scenario_steps_flood {
    pub use crate::steps::flood::FloodApiServer as Flood;
}

pub(crate) mod scenario_steps {
    pub use crate::steps::{
        FaultDescription as Telling, OfferedAction as Offer, SelectedTarget as Chosen,
        StepAction as Act, StepEffect as Effect, action_label as name_of,
        fault_description as telling,
    };
}

pub(crate) mod scenario_steps_resize {
    pub use crate::steps::resize::ResizePod as Resize;
}

pub(crate) mod scenario_steps_scale {
    pub use crate::steps::scale::ScaleWorkload as Scale;
}

pub(crate) mod scenario_steps_use_context {
    pub use crate::steps::use_context::{
        ClientCertificateSpec as CertificateProof, CredentialSpec as Proof,
        OidcTokenSpec as OidcProof, StaticTokenSpec as TokenProof,
    };
}

pub(crate) mod scenario_steps_write {
    pub use crate::steps::write::WriteFile as Write;
}

pub(crate) mod scenario_target {
    pub use crate::target::FaultTarget as Target;
}

pub(crate) mod scenario_manifest {
    pub use crate::manifest::{
        is_selected_by_service as selects, parse_and_diagnose_manifest as read,
    };
}
