//! Maps each kind to its table of field rules (see `fields`), and holds the short tables.
//!
//! Source: kubernetes/kubernetes:pkg/apis/{core,node,policy,storage}/validation/validation.go.

use serde_json::Value;

use crate::api::{
    Kind, Labels, Object, ResourceList, Toleration, json_deserializer, resource_quota,
};

use super::container_resources::{STANDARD, check_overhead, check_resource_name};
use super::field_rule_engine::Rule::{
    AtMost, Between, Driver, Fields, Key, Label, Optional, Subdomain, Unique, With, Word,
};
use super::field_rule_engine::{NEEDED, Row, hold, is_zero};
use super::object_meta::{check_annotations, check_key, check_labels};
use super::pod::{PROTOCOLS, check_toleration};
use super::selector::check_written_selector;
use super::{FieldError, dra_objects, flow_control, items, text, webhook_configurations};

const TABLES: &[(Kind, &[Row])] = &[
    (Kind::CSIDriver, CSI_DRIVER),
    (Kind::CSINode, CSI_NODE),
    (Kind::DeviceClass, dra_objects::CLASS),
    (Kind::Endpoints, ENDPOINTS),
    (Kind::FlowSchema, flow_control::SCHEMA),
    (Kind::LimitRange, &[("spec.limits[]", &[With(check_limited)])]),
    (Kind::MutatingAdmissionPolicy, webhook_configurations::POLICY),
    (Kind::MutatingAdmissionPolicyBinding, webhook_configurations::BINDING),
    (Kind::MutatingWebhookConfiguration, webhook_configurations::WEBHOOKS),
    (Kind::PersistentVolume, VOLUME),
    (Kind::PodDisruptionBudget, &[("spec.selector", &[With(check_written_selector)])]),
    (Kind::PodTemplate, &[("template.metadata", &[With(check_marks)])]),
    (Kind::PriorityLevelConfiguration, flow_control::LEVEL),
    (Kind::ResourceClaim, dra_objects::CLAIM),
    (Kind::ResourceClaimTemplate, dra_objects::TEMPLATE),
    (Kind::ResourceSlice, dra_objects::SLICE),
    (Kind::RuntimeClass, RUNTIME_CLASS),
    (Kind::StorageClass, STORAGE_CLASS),
    (Kind::ValidatingAdmissionPolicy, webhook_configurations::POLICY),
    (Kind::ValidatingAdmissionPolicyBinding, webhook_configurations::BINDING),
    (Kind::ValidatingWebhookConfiguration, webhook_configurations::WEBHOOKS),
    (Kind::VolumeAttachment, VOLUME_ATTACHMENT),
    (Kind::VolumeAttributesClass, &[("parameters", &[With(check_parameters)])]),
];

/// Holds an object to the table of its kind, if that has one.
pub(super) fn check(object: &Object, errors: &mut Vec<FieldError>) {
    if let Some((_, rows)) = TABLES.iter().find(|(kind, _)| *kind == object.kind()) {
        hold(&object.to_json(), "", rows, errors);
    }
}

const CSI_DRIVER: &[Row] = &[
    ("spec.fsGroupPolicy", &[Word(&["File", "None", "ReadWriteOnceWithFSType"])]),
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

const CSI_NODE: &[Row] = &[
    ("spec.drivers[].name", &[Optional, Driver]),
    ("spec.drivers[].nodeID", &[NEEDED, AtMost(256)]),
    ("spec.drivers[].topologyKeys", &[Unique("")]),
    ("spec.drivers[].topologyKeys[]", &[NEEDED, Key]),
];

const VOLUME_ATTACHMENT: &[Row] = &[
    ("spec.attacher", &[Optional, Driver]),
    ("spec.nodeName", &[Optional, Subdomain]),
    ("spec.source.persistentVolumeName", &[Optional, Subdomain]),
];

const VOLUME: &[Row] =
    &[("spec.capacity", &[With(check_capacity)]), ("spec.volumeAttributesClassName", &[Subdomain])];

const STORAGE_CLASS: &[Row] = &[
    ("provisioner", &[Optional, With(check_provisioner)]),
    ("parameters", &[With(check_parameters)]),
    ("allowedTopologies", &[Unique("")]),
    ("allowedTopologies[].matchLabelExpressions", &[NEEDED, Unique("key")]),
    ("allowedTopologies[].matchLabelExpressions[].key", &[NEEDED, Key]),
    ("allowedTopologies[].matchLabelExpressions[].values", &[NEEDED, Unique("")]),
];

const ADDRESS: &[Row] = &[("hostname", &[Optional, Label]), ("nodeName", &[Subdomain])];

const ENDPOINTS: &[Row] = &[
    ("subsets[].addresses[]", &[Fields(ADDRESS)]),
    ("subsets[].notReadyAddresses[]", &[Fields(ADDRESS)]),
    ("subsets[].ports[].name", &[Optional, Label]),
    ("subsets[].ports[].protocol", &[Optional, Word(&PROTOCOLS)]),
    ("subsets[].ports[].appProtocol", &[Key]),
];

const RUNTIME_CLASS: &[Row] = &[
    ("overhead.podFixed", &[With(check_fixed)]),
    ("scheduling.nodeSelector", &[With(check_written_labels)]),
    ("scheduling.tolerations", &[Unique("")]),
    ("scheduling", &[With(check_tolerations)]),
];

/// A value as its type; what cannot be read is refused.
fn read<'j, T: serde::Deserialize<'j>>(
    value: &'j Value,
    path: &str,
    errors: &mut Vec<FieldError>,
) -> Option<T> {
    let wrong = |why: serde_json::Error| FieldError::invalid(path, "", &why.to_string());
    json_deserializer::read(value).map_err(|why| errors.push(wrong(why))).ok()
}

fn check_fixed(amounts: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(amounts) = read::<ResourceList>(amounts, path, errors) {
        check_overhead(&amounts, path, errors);
    }
}

fn check_tolerations(scheduling: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (place, own) in items(scheduling.get("tolerations")) {
        if let Some(own) = read::<Toleration>(own, &format!("{path}.tolerations[{place}]"), errors)
        {
            check_toleration(&own, (path, place), errors);
        }
    }
}

fn check_written_labels(labels: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(labels) = read::<Labels>(labels, path, errors) {
        check_labels(&labels, path, errors);
    }
}

/// Checks the labels and annotations in the metadata of a template.
fn check_marks(metadata: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(labels) = metadata.get("labels") {
        check_written_labels(labels, &format!("{path}.labels"), errors);
    }
    if let Some(Ok(annotations)) =
        metadata.get("annotations").map(json_deserializer::read::<Labels>)
    {
        check_annotations(&annotations, &format!("{path}.annotations"), errors);
    }
}

/// The same where the rest of the metadata is for the controller that makes the object.
///
/// Source: `ValidateTemplateObjectMeta`.
pub(super) fn check_only_marks(metadata: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_marks(metadata, path, errors);
    for (name, own) in metadata.as_object().into_iter().flatten() {
        let is_set = own.is_array() || !is_zero(own);
        if is_set && !["annotations", "labels", "creationTimestamp"].contains(&name.as_str()) {
            errors.push(FieldError::forbidden(format!("{path}.{name}"), "cannot be set"));
        }
    }
}

fn keys(map: &Value) -> impl Iterator<Item = &String> {
    map.as_object().into_iter().flatten().map(|(key, _)| key)
}

/// Pods and containers are limited in what containers can ask for.
fn check_limited(item: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for field in ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] {
        for name in keys(&item[field]) {
            let at = || format!("{path}.{field}[{name}]");
            if ["Container", "Pod"].contains(&text(item, "type")) {
                check_resource_name(name, &at, errors);
            } else if name.contains('/') {
                check_key(name, &at(), errors);
            } else if name != "storage" && !resource_quota::is_known(name) {
                errors.push(FieldError::invalid_text(at(), name, STANDARD));
            }
        }
    }
}

fn check_capacity(amounts: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let others = keys(amounts).filter(|name| *name != "storage");
    errors.extend(others.map(|name| FieldError::not_supported(path, name, &["storage"])));
}

fn check_provisioner(name: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_key(&name.as_str().unwrap_or_default().to_ascii_lowercase(), path, errors);
}

fn check_parameters(parameters: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if keys(parameters).any(String::is_empty) {
        errors.push(FieldError::invalid_text(path, "", "field can not be empty."));
    }
}
