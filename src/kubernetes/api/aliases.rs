//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases so that code using the old paths still compiles. The aliases are
//! hidden from the documentation.

pub(crate) mod root {
    pub use crate::CrdSummary as Definition;
    pub use crate::KindMetadata as Facts;
    pub use crate::KindSupport as Effect;
    pub use crate::LabelRequirement as Requirement;
    pub use crate::RawFields as Rest;
    pub use crate::Unstructured as Stored;
    pub use crate::WorkloadProgress as Progress;
    pub use crate::certificate_signing_request as certificates;
    pub use crate::cron_schedule as schedule;
    pub use crate::custom_resources as custom;
    pub use crate::deployment as workload;
    pub use crate::horizontal_pod_autoscaler as autoscaling;
    pub use crate::json_deserializer as json;
    pub use crate::kind_metadata as facts;
    pub use crate::label_selector_parser as selector;
    pub use crate::name_syntax as names;
    pub use crate::pod_probes as pod_handlers;
    pub use crate::pod_scheduling as pod_placement;
    pub use crate::printer_columns as columns;
    pub use crate::prometheus_operator as monitoring;
    pub use crate::quota_usage as quota;
    pub use crate::resource_claims as devices;
    pub use crate::service_traffic as service_reach;
    pub use crate::small_core_kinds as misc;
    pub use crate::well_known_constants as reasons;

    // These are the module names that were used in release 0.2.0.
    pub use crate::certificate_signing_request as csr_approval_and_signing;
    pub use crate::prometheus_operator as prometheus_and_alertmanager_kinds;
    pub use pod_sources as pod_env_and_volumes;

    /// The old module that has since been split into `pod_env` and `pod_volumes`.
    #[doc(hidden)]
    pub mod pod_sources {
        #[doc(hidden)]
        pub use self::{ObjectFieldSelector as FieldSelector, REDACTED_VALUE as UNTOLD};
        pub use crate::pod_env::*;
        pub use crate::pod_volumes::*;
    }
}

pub(crate) mod batch_cron_schedule {
    pub use crate::batch::cron_schedule::{
        CronFields as Clock, wrap_like_go_duration as as_go_holds,
    };
}

pub(crate) mod batch_time_zone {
    pub use crate::batch::time_zone::{TimeZone as Zone, UnixSeconds as Unix};
}

pub(crate) mod cel {
    pub use crate::cel::VariableResolver as Variables;
    pub use crate::cel::{
        AuthorizerCheck as Check, AuthorizerDecision as Decision, FieldTypes as Fields,
        InferredType as Type, ListSemantics as Order, ListValue as Items, MapKey as Key,
        OpaqueValue as Special, SchemaSizes as Sizes, VariableTypes as Own,
        compile_regex as pattern, is_unsimulated_regex_error as is_beyond,
        parse_formatted_string as with_format,
    };
}

pub(crate) mod certificate_signing_request {
    pub use crate::certificate_signing_request::{
        certificate_expiry as end, is_self_node_client_csr as is_of_kubelet,
        issue_certificate as signed, kubelet_client_csr as request, node_user_name as user_of,
        set_requester as sign_request,
    };
}

pub(crate) mod custom_resources {
    pub use crate::custom_resources::{
        has_status_subresource as has_status, is_defined_by_crd as is_defined,
        prune_and_default as settle,
    };
}

pub(crate) mod horizontal_pod_autoscaler {
    pub use crate::horizontal_pod_autoscaler::ScalingBehavior as Behavior;
}

pub(crate) mod kind_metadata {
    pub use crate::kind_metadata::{KindMetadata as Facts, KindSupport as Effect};
}

pub(crate) mod labels {
    pub use crate::labels::LabelRequirement as Requirement;
}

pub(crate) mod name_syntax {
    pub use crate::name_syntax::{
        config_key_errors as config_key_faults, dns1123_label_errors as dns1123_label_faults,
        dns1123_subdomain_errors as dns1123_subdomain_faults, label_key_errors as label_key_faults,
        mask_trailing_dash as without_last_dash, port_name_errors as port_name_faults,
    };
}

pub(crate) mod networking_gateway {
    pub use crate::networking::gateway::{
        AttachmentError as Refusal, BackendRefError as Fault, HttpBackendRef as Backend,
        HttpRouteMatch as Match, HttpRouteRule as Rule, MatchScore as Fit,
        ReferenceGrantSpec as Grant, RouteRequest as Request, accepted_hostnames as accepts,
        backend_ref_error as fault, spec_parse_error as misread,
    };
}

pub(crate) mod networking_ingress {
    pub use crate::networking::ingress::find_best_rule as rule_for;
    pub use crate::networking::ingress::{IngressBackend as Backend, PathType as PathKind};
}

pub(crate) mod networking_network_policy {
    pub use crate::networking::network_policy::{
        ConnectionEnd as End, DestinationPort as Port, PolicyDirection as Direction,
    };
}

pub(crate) mod networking_service_traffic_settings {
    pub use crate::networking::service_traffic_settings::HintTarget as Place;
    pub use crate::networking::service_traffic_settings::OptionalEndpointHints as Hints;
}

pub(crate) mod nodes_declared_features {
    pub use crate::nodes::declared_features::required_features as required;
}

pub(crate) mod nodes_dra_resource_claims {
    pub use crate::nodes::dra_resource_claims::{
        AllocationResult as Allocated, DriverDevices as Offer, claim_allocation as allocated,
        is_generated_for as is_made_for, referenced_claim_key as named,
    };
    pub use crate::nodes::dra_resource_claims::{
        build_reservation_entry as reservation, reserved_pod_uids as reserved_for,
    };
}

pub(crate) mod nodes_node_affinity_matching {
    pub use crate::nodes::node_affinity_matching::NodeSelectorError as FieldError;
    pub use crate::nodes::node_affinity_matching::{
        sum_matching_term_weights as preferred_weight,
        try_convert_requirement as checked_requirement,
        unsupported_operator_error as unsupported_operator,
        validate_preferred_terms as preferred_errors,
    };
}

pub(crate) mod pod_security {
    pub use crate::pod_security::{
        NamespacePolicy as Policy, PodSecurityViolation as Violation, SecurityLevel as Level,
        apply_volume_source_defaults as fill_volumes, existing_pod_warnings as warnings,
        label_errors as wrong_labels,
    };
    pub use crate::pod_security::{
        PodSecurityStandard as Standard, has_image_changes as changes_images,
    };
}

pub(crate) mod pods_pod_resize {
    pub use crate::pods::pod_resize::{OptionalBox as Rare, is_resize_condition as is_of_resize};
}

pub(crate) mod pods_toleration_matching {
    pub use crate::pods::toleration_matching::find_untolerated_taint as find_untolerated;
    pub use crate::pods::toleration_matching::{
        is_tolerated as tolerated, merge_tolerations as merged,
    };
}

pub(crate) mod printer_columns {
    pub use crate::printer_columns::{ColumnHeading as Heading, human_duration as human};
}

pub(crate) mod quantity {
    pub use crate::quantity::QuantityFormat as Format;
    pub use crate::quantity::QuantityParts as Parts;
}

pub(crate) mod rbac {
    pub use crate::rbac::is_controller_account as is_controller;
    pub use crate::rbac::{
        RbacPolicy as Policy, RbacUser as Caller, RequestTarget as Target, RoleBinding as Binding,
        bootstrap_objects as usual, is_default_object as is_usual, kubeadm_objects as of_kubeadm,
        uncovered_rules as uncovered,
    };
}

pub(crate) mod storage_csi_storage_capacity {
    pub use crate::storage::csi_storage_capacity::CsiStorageCapacity as Capacity;
    pub use crate::storage::csi_storage_capacity::{
        is_capacity_tracking_enabled as is_tracked, requested_bytes as wanted,
    };
}

pub(crate) mod storage_persistent_volume_claim {
    pub use crate::storage::persistent_volume_claim::BETA_CLASS_ANNOTATION as OLD_CLASS;
    pub use crate::storage::persistent_volume_claim::template_storage_class as class_of_template;
}

pub(crate) mod storage_persistent_volume_source {
    pub use crate::storage::persistent_volume_source::{
        StorageMedium as Medium, csi_source as csi, is_file_server_driver as is_server,
    };
}

pub(crate) mod storage_volume_attachment {
    pub use crate::storage::volume_attachment::attachment_name as name_of;
}

pub(crate) mod validation {
    pub use crate::validation::validate_resize as resize;
    pub use crate::validation::{
        ValidationGates as Gates, validate_create as create, validate_create_as as create_as,
        validate_for_older_version as older, validate_update as update,
    };
}

pub(crate) mod limits_quota_usage {
    pub use crate::limits::quota_usage::{
        is_resource_consumed_by as is_used_by, object_quota_usage as usage,
    };
}

pub(crate) mod networking_service {
    pub use crate::networking::service::dns_service_key as dns_service;
}

pub(crate) mod nodes_device_taints {
    pub use crate::nodes::device_taints::collect_device_taints as taints_of;
}

pub(crate) mod pods_pod_resources {
    pub use crate::pods::pod_resources::add_resources as add;
}

pub(crate) mod service_account {
    pub use crate::service_account::pod_user_name as user_of_pods;
}

pub(crate) mod storage_persistent_volume {
    pub use crate::storage::persistent_volume::{
        find_best_volume as best_match, match_claims_to_volumes as match_volumes,
    };
}
