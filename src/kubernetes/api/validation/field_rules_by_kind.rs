//! Maps each kind to its table of field rules (see `field_rule_engine`), and holds the short tables.
//!
//! Source: kubernetes/kubernetes:pkg/apis/{core,node,policy,storage}/validation/validation.go.

use serde_json::Value;

use crate::api::{
    Kind, Labels, Object, ResourceList, Toleration, json_deserializer, resource_quota,
};

use super::field_rule_engine::FieldRule::{
    AtMost, Between, Custom, DnsLabel, DriverName, Fields, LabelKey, OneOf, Optional, Subdomain,
    Unique,
};
use super::field_rule_engine::{FieldPathRules, REQUIRED, check_against_rule_table, is_zero};
use super::object_meta::{check_annotations, check_label_key, check_labels};
use super::pods::container_resources::{NOT_STANDARD_ERROR, check_overhead, check_resource_name};
use super::pods::pod::{PROTOCOLS, check_toleration};
use super::selector::check_json_selector;
use super::{
    FieldError, dra_objects, flow_control, indexed_items, str_field, webhook_configurations,
};

const TABLES: &[(Kind, &[FieldPathRules])] = &[
    (Kind::CSIDriver, CSI_DRIVER),
    (Kind::CSINode, CSI_NODE),
    (Kind::DeviceClass, dra_objects::CLASS_RULES),
    (Kind::Endpoints, ENDPOINTS),
    (Kind::FlowSchema, flow_control::FLOW_SCHEMA_RULES),
    (Kind::LimitRange, &[("spec.limits[]", &[Custom(check_limit_resource_names)])]),
    (Kind::MutatingAdmissionPolicy, webhook_configurations::POLICY_RULES),
    (Kind::MutatingAdmissionPolicyBinding, webhook_configurations::BINDING_RULES),
    (Kind::MutatingWebhookConfiguration, webhook_configurations::WEBHOOK_RULES),
    (Kind::PersistentVolume, VOLUME),
    (Kind::PodDisruptionBudget, &[("spec.selector", &[Custom(check_json_selector)])]),
    (Kind::PodTemplate, &[("template.metadata", &[Custom(check_labels_and_annotations)])]),
    (Kind::PriorityLevelConfiguration, flow_control::PRIORITY_LEVEL_RULES),
    (Kind::ResourceClaim, dra_objects::CLAIM_RULES),
    (Kind::ResourceClaimTemplate, dra_objects::TEMPLATE_RULES),
    (Kind::ResourceSlice, dra_objects::SLICE_RULES),
    (Kind::RuntimeClass, RUNTIME_CLASS),
    (Kind::StorageClass, STORAGE_CLASS),
    (Kind::ValidatingAdmissionPolicy, webhook_configurations::POLICY_RULES),
    (Kind::ValidatingAdmissionPolicyBinding, webhook_configurations::BINDING_RULES),
    (Kind::ValidatingWebhookConfiguration, webhook_configurations::WEBHOOK_RULES),
    (Kind::VolumeAttachment, VOLUME_ATTACHMENT),
    (Kind::VolumeAttributesClass, &[("parameters", &[Custom(check_parameters)])]),
];

/// Validates an object against the rule table of its kind, if there is one.
pub(super) fn check_field_rules(object: &Object, errors: &mut Vec<FieldError>) {
    if let Some((_, rows)) = TABLES.iter().find(|(kind, _)| *kind == object.kind()) {
        check_against_rule_table(&object.to_json(), "", rows, errors);
    }
}

const CSI_DRIVER: &[FieldPathRules] = &[
    ("spec.fsGroupPolicy", &[OneOf(&["File", "None", "ReadWriteOnceWithFSType"])]),
    (
        "spec.nodeAllocatableUpdatePeriodSeconds",
        &[Between(10, i64::MAX, "must be greater than or equal to 10 seconds")],
    ),
    ("spec.tokenRequests", &[Unique("audience")]),
    (
        "spec.tokenRequests[].expirationSeconds",
        &[
            Between(600, i64::MAX, "may not specify a duration less than 10 minutes"),
            Between(i64::MIN, 1 << 32, "may not specify a duration larger than 2^32 seconds"),
        ],
    ),
];

const CSI_NODE: &[FieldPathRules] = &[
    ("spec.drivers[].name", &[Optional, DriverName]),
    ("spec.drivers[].nodeID", &[REQUIRED, AtMost(256)]),
    ("spec.drivers[].topologyKeys", &[Unique("")]),
    ("spec.drivers[].topologyKeys[]", &[REQUIRED, LabelKey]),
];

const VOLUME_ATTACHMENT: &[FieldPathRules] = &[
    ("spec.attacher", &[Optional, DriverName]),
    ("spec.nodeName", &[Optional, Subdomain]),
    ("spec.source.persistentVolumeName", &[Optional, Subdomain]),
];

const VOLUME: &[FieldPathRules] = &[
    ("spec.capacity", &[Custom(check_capacity)]),
    ("spec.volumeAttributesClassName", &[Subdomain]),
];

const STORAGE_CLASS: &[FieldPathRules] = &[
    ("provisioner", &[Optional, Custom(check_provisioner)]),
    ("parameters", &[Custom(check_parameters)]),
    ("allowedTopologies", &[Unique("")]),
    ("allowedTopologies[].matchLabelExpressions", &[REQUIRED, Unique("key")]),
    ("allowedTopologies[].matchLabelExpressions[].key", &[REQUIRED, LabelKey]),
    ("allowedTopologies[].matchLabelExpressions[].values", &[REQUIRED, Unique("")]),
];

const ADDRESS: &[FieldPathRules] =
    &[("hostname", &[Optional, DnsLabel]), ("nodeName", &[Subdomain])];

const ENDPOINTS: &[FieldPathRules] = &[
    ("subsets[].addresses[]", &[Fields(ADDRESS)]),
    ("subsets[].notReadyAddresses[]", &[Fields(ADDRESS)]),
    ("subsets[].ports[].name", &[Optional, DnsLabel]),
    ("subsets[].ports[].protocol", &[Optional, OneOf(&PROTOCOLS)]),
    ("subsets[].ports[].appProtocol", &[LabelKey]),
];

const RUNTIME_CLASS: &[FieldPathRules] = &[
    ("overhead.podFixed", &[Custom(check_pod_overhead)]),
    ("scheduling.nodeSelector", &[Custom(check_raw_labels)]),
    ("scheduling.tolerations", &[Unique("")]),
    ("scheduling", &[Custom(check_tolerations)]),
];

/// Deserializes a value, recording a validation error on failure.
fn parse_or_report<'j, T: serde::Deserialize<'j>>(
    value: &'j Value,
    path: &str,
    errors: &mut Vec<FieldError>,
) -> Option<T> {
    let invalid = |error: serde_json::Error| FieldError::invalid(path, "", &error.to_string());
    json_deserializer::read(value).map_err(|error| errors.push(invalid(error))).ok()
}

fn check_pod_overhead(amounts: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(amounts) = parse_or_report::<ResourceList>(amounts, path, errors) {
        check_overhead(&amounts, path, errors);
    }
}

fn check_tolerations(scheduling: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (index, json) in indexed_items(scheduling.get("tolerations")) {
        if let Some(toleration) =
            parse_or_report::<Toleration>(json, &format!("{path}.tolerations[{index}]"), errors)
        {
            check_toleration(&toleration, (path, index), errors);
        }
    }
}

fn check_raw_labels(labels: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(labels) = parse_or_report::<Labels>(labels, path, errors) {
        check_labels(&labels, path, errors);
    }
}

fn check_labels_and_annotations(metadata: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(labels) = metadata.get("labels") {
        check_raw_labels(labels, &format!("{path}.labels"), errors);
    }
    if let Some(Ok(annotations)) =
        metadata.get("annotations").map(json_deserializer::read::<Labels>)
    {
        check_annotations(&annotations, &format!("{path}.annotations"), errors);
    }
}

/// Allows only labels and annotations, since the controller sets the other metadata.
///
/// Source: `ValidateTemplateObjectMeta`.
pub(super) fn check_template_object_meta(
    metadata: &Value,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    check_labels_and_annotations(metadata, path, errors);
    for (name, value) in metadata.as_object().into_iter().flatten() {
        let is_set = value.is_array() || !is_zero(value);
        if is_set && !["annotations", "labels", "creationTimestamp"].contains(&name.as_str()) {
            errors.push(FieldError::forbidden(format!("{path}.{name}"), "cannot be set"));
        }
    }
}

fn json_object_keys(map: &Value) -> impl Iterator<Item = &String> {
    map.as_object().into_iter().flatten().map(|(key, _)| key)
}

/// Pod and container limits must use container resource names.
fn check_limit_resource_names(item: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for field in ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] {
        for name in json_object_keys(&item[field]) {
            let at = || format!("{path}.{field}[{name}]");
            if ["Container", "Pod"].contains(&str_field(item, "type")) {
                check_resource_name(name, &at, errors);
            } else if name.contains('/') {
                check_label_key(name, &at(), errors);
            } else if name != "storage" && !resource_quota::is_standard_quota_resource(name) {
                errors.push(FieldError::invalid_text(at(), name, NOT_STANDARD_ERROR));
            }
        }
    }
}

fn check_capacity(amounts: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let others = json_object_keys(amounts).filter(|name| *name != "storage");
    errors.extend(others.map(|name| FieldError::not_supported(path, name, &["storage"])));
}

fn check_provisioner(name: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_label_key(&name.as_str().unwrap_or_default().to_ascii_lowercase(), path, errors);
}

fn check_parameters(parameters: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if json_object_keys(parameters).any(String::is_empty) {
        errors.push(FieldError::invalid_text(path, "", "field can not be empty."));
    }
}
