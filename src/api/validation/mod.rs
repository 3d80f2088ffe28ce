//! API validation: reports all errors of an object at once, with Kubernetes' messages.
//!
//! The API server refuses by these rules, and a manifest is checked by them before it is sent.
//!
//! The functions build texts only when something is wrong: a valid pod costs no allocation.
//!
//! | file | what lives there |
//! |---|---|
//! | `error` | one error at one field |
//! | `field_rules` `field_tables` | table-driven rules for single fields; the tables of each kind |
//! | `meta` | names, labels, annotations, finalizers |
//! | `selector` | selectors of labels and of nodes |
//! | `pod` | pod specs, containers, probes, tolerations |
//! | `affinity` `resources` `security_context` | parts of a pod |
//! | `containers` `hooks` `pod_host` `pod_references` `security_annotations` `env` `volumes` `volume_sources` | pod fields |
//! | `pod_update` | pod updates |
//! | `windows` | Windows pods |
//! | `resize` | in-place pod resize |
//! | `pod_consistency` | consistency across a pod's fields |
//! | `workload` `autoscaler` | Deployment, ReplicaSet; what all workloads share; HorizontalPodAutoscaler |
//! | `job` `job_policy` `job_update` | Jobs, also of CronJobs; their policies; updates |
//! | `service` `service_traffic` | Service, EndpointSlice; its traffic |
//! | `endpoints` `network` | Endpoints; Ingress, NetworkPolicy |
//! | `ip_addresses` | IP addresses and CIDRs |
//! | `storage` | PersistentVolume, PersistentVolumeClaim |
//! | `config_map_and_secret` | ConfigMap, Secret |
//! | `unstructured` | unstructured kinds |
//! | `webhooks` `admission_policies` | admission webhooks; admission policies |
//! | `extensions` | APIService, RuntimeClass, CertificateSigningRequest |
//! | `devices` | DeviceClass, ResourceClaim, ResourceSlice |
//! | `certificates` `drivers` | trust bundles; the objects of storage and device drivers |
//! | `event` | Event |
//! | `gateway` | the Gateway API |
//! | `flow_control` | API Priority and Fairness |
//! | `ratcheting` | validation ratcheting |
//! | `feature_gates` | rules and dropped fields of older versions |
//!
//! Simplified: fields that are not simulated are not there to be checked.
//! Source: kubernetes/kubernetes:pkg/apis/*/validation/validation.go.

mod admission_policies;
pub(crate) mod affinity;
pub(super) mod autoscaler;
mod certificates;
pub(super) mod config_map_and_secret;
mod containers;
mod devices;
mod drivers;
mod endpoints;
mod env;
mod error;
pub(super) mod event;
mod extensions;
mod feature_gates;
mod field_rules;
mod field_tables;
mod flow_control;
mod gateway;
mod hooks;
pub(super) mod ip_addresses;
pub(super) mod job;
mod job_policy;
pub(super) mod job_update;
pub(super) mod meta;
pub(super) mod network;
pub(super) mod pod;
mod pod_consistency;
mod pod_host;
mod pod_references;
pub(super) mod pod_update;
mod ratcheting;
mod resize;
mod resources;
pub(super) mod security_annotations;
mod security_context;
mod selector;
pub(super) mod service;
mod service_traffic;
mod storage;
pub(super) mod unstructured;
mod volume_sources;
pub(super) mod volumes;
pub(super) mod webhooks;
mod windows;
pub(super) mod workload;

use serde_json::Value;

use super::Object;

pub use error::{ErrorType, FieldError};
pub use feature_gates::{Gates, older};
pub use resize::resize;
pub use security_annotations::APP_ARMOR;

/// Everything that is wrong with a new object.
#[must_use]
pub fn create(object: &Object) -> Vec<FieldError> {
    let mut errors = Vec::new();
    meta::check(object, &mut errors);
    object.check(&mut errors);
    storage::check(object, &mut errors);
    field_tables::check(object, &mut errors);
    webhooks::check_reserved(object, &mut errors);
    errors
}

/// The same for one that is sent in `api_version`, which may have rules of its own.
#[must_use]
pub fn create_as(object: &Object, api_version: &str) -> Vec<FieldError> {
    let mut errors = create(object);
    if let (Object::Event(own), event::STRICT) = (object, api_version) {
        event::check_strictly(own, &mut errors);
    }
    errors
}

/// Everything that is wrong with a change.
#[must_use]
pub fn update(object: &Object, stored: &Object) -> Vec<FieldError> {
    let mut errors = Vec::new();
    meta::check_update(object.meta(), stored.meta(), &mut errors);
    object.check_update(stored, &mut errors);
    storage::check_update(object, stored, &mut errors);
    // Simplified: a change of a typed kind is held to that kind's own rules only.
    if matches!(object, Object::Stored(_)) {
        field_tables::check(object, &mut errors);
    }
    ratcheting::forgive(stored, &mut errors);
    errors
}

/// A field of an object that is kept as JSON; an empty text if it is not there.
fn text<'a>(value: &'a Value, field: &str) -> &'a str {
    value.get(field).and_then(Value::as_str).unwrap_or("")
}

/// The items of a list in JSON with their places; none if it is not there.
fn items(value: Option<&Value>) -> impl Iterator<Item = (usize, &Value)> {
    value.and_then(Value::as_array).into_iter().flatten().enumerate()
}

/// Counts below zero are refused everywhere in the same words.
pub(crate) fn not_negative(
    value: impl Into<i64>,
    path: impl Into<String>,
    errors: &mut Vec<FieldError>,
) {
    let value = value.into();
    if value < 0 {
        let why = "must be greater than or equal to 0";
        errors.push(FieldError::invalid(path, value.to_string(), why));
    }
}

/// What is wrong with a new object called `a`, for the tests of this room.
#[cfg(test)]
fn said(kind: crate::api::Kind, mut object: Value) -> Vec<String> {
    let namespace = if kind.is_namespaced() { "default" } else { "" };
    object["metadata"] = serde_json::json!({"name": "a", "namespace": namespace});
    let object = crate::api::Object::from_json(kind, object).expect("an object");
    create(&object).iter().map(ToString::to_string).collect()
}
