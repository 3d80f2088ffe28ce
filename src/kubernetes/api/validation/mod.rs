//! API validation: reports all errors of an object at once, with Kubernetes' messages.
//!
//! The API server uses these rules to reject requests, and manifests are checked with them before they are
//! sent.
//!
//! Messages are built only on failure, so validating a valid pod does not allocate.
//!
//! | File | Contents |
//! |---|---|
//! | `field_error` | the validation error type |
//! | `field_rule_engine` `field_rules_by_kind` | table-driven rules for single fields; the tables of each kind |
//! | `object_meta` | names, labels, annotations, finalizers |
//! | `selector` | label selectors and node selectors |
//! | `pods/` | pods and pod templates |
//! | `workloads` `autoscaler` | Deployment, ReplicaSet and common workload fields; HorizontalPodAutoscaler |
//! | `job` `job_policy` `job_update` | Jobs and Job templates; Job policies; Job updates |
//! | `networking/` | Services, Ingresses, Gateways and network policies |
//! | `persistent_storage` | PersistentVolume, PersistentVolumeClaim |
//! | `config_data` | ConfigMap, Secret |
//! | `unstructured` `rbac` | unstructured kinds; roles and bindings |
//! | `webhook_configurations` `admission_policies` | admission webhooks; admission policies |
//! | `api_service` `runtime_class` `certificate_signing_request` | APIService, RuntimeClass, CertificateSigningRequest |
//! | `dra_objects` | DeviceClass, ResourceClaim, ResourceSlice |
//! | `cluster_trust_bundle` `pod_certificate_request` `driver_objects` | trust bundles; the objects of storage and device drivers |
//! | `event` | Event |
//! | `flow_control` | API Priority and Fairness |
//! | `ratcheting` | validation ratcheting |
//! | `older_version_rules` | rules and dropped fields of older versions |
//!
//! **To add a rule** (`pods/pod_dns.rs` is an example):
//!
//! 1. Use the file that already names the field, or choose one from the tables here, in `pods/mod.rs` and in
//!    `networking/mod.rs`. The rules of a pod are called from `check_spec` in `pods/pod.rs`, which also checks the
//!    templates of workloads, or from `check_pod` if they do not apply to templates. Rules for updates are in
//!    `pods/pod_update.rs`.
//! 2. Push a `FieldError` with Kubernetes' own constructor (`too_many` for `field.TooMany`) and English message,
//!    and name the upstream function in a `Source:` comment. Build the path and the message only on failure,
//!    because every write of a pod is validated. If the kind is listed in `TABLES` of `field_rules_by_kind.rs`, a
//!    rule about one field is just a row of its table, such as `("spec.fsGroupPolicy", &[OneOf(&[…])])`.
//! 3. Test the whole message with `validation_errors_on_create(Kind::Pod, json!({"spec": …}))`, as the tests in
//!    `flow_control.rs` do. Do not build the object with `serde_json::from_value`, which drops the fields that
//!    are kept in `rest`.
//! 4. Run all tests, because a built-in manifest may break the new rule.
//!
//! A rule of older Kubernetes versions goes into `older_version_rules.rs`, and one that only an outside client can
//! break into `src/serving/rest_api/write/object_checks.rs`. A rule about a manifest's text, such as invalid
//! base64, goes into `src/scenarios/scenario/manifest/rules`.
//!
//! Simplified: not every upstream rule is implemented. The rules also cover many fields that are not
//! simulated.
//! Source: kubernetes/kubernetes:pkg/apis/*/validation/validation.go.

mod admission_policies;
mod api_service;
pub(super) mod autoscaler;
mod certificate_signing_request;
mod cluster_trust_bundle;
pub(super) mod config_data;
mod dra_objects;
mod driver_objects;
pub(super) mod event;
mod field_error;
mod field_rule_engine;
mod field_rules_by_kind;
mod flow_control;
pub(super) mod job;
mod job_policy;
pub(super) mod job_update;
pub(crate) mod networking;
pub(super) mod object_meta;
mod older_version_rules;
mod persistent_storage;
mod pod_certificate_request;
pub(crate) mod pods;
mod ratcheting;
pub(super) mod rbac;
mod runtime_class;
mod selector;
pub(super) mod unstructured;
pub(super) mod webhook_configurations;
pub(super) mod workloads;

use serde_json::Value;

use super::Object;

pub use field_error::{ErrorType, FieldError};
pub use older_version_rules::{ValidationGates, validate_for_older_version};
pub use pods::ephemeral_containers::validate_ephemeral_containers;
pub use pods::pod_resize::validate_resize;
pub use pods::security_annotations::APP_ARMOR;

/// Returns all validation errors of a new object.
pub fn validate_create(object: &Object) -> Vec<FieldError> {
    let mut errors = Vec::new();
    object_meta::check_metadata(object, &mut errors);
    object.check(&mut errors);
    persistent_storage::check_volume_or_claim(object, &mut errors);
    field_rules_by_kind::check_field_rules(object, &mut errors);
    webhook_configurations::check_reserved_name(object, &mut errors);
    errors
}

/// Like `validate_create`, but also applies the rules specific to `api_version`.
pub fn validate_create_as(object: &Object, api_version: &str) -> Vec<FieldError> {
    let mut errors = validate_create(object);
    if let (Object::Event(event), event::STRICT_API_VERSION) = (object, api_version) {
        event::check_strict_event_fields(event, &mut errors);
    }
    errors
}

/// Returns all validation errors of an update.
pub fn validate_update(object: &Object, stored: &Object) -> Vec<FieldError> {
    let mut errors = Vec::new();
    object_meta::check_update(object.meta(), stored.meta(), &mut errors);
    object.check_update(stored, &mut errors);
    persistent_storage::check_update(object, stored, &mut errors);
    // Simplified: updates of typed kinds skip the field rule tables.
    if matches!(object, Object::Stored(_)) {
        field_rules_by_kind::check_field_rules(object, &mut errors);
    }
    ratcheting::drop_ratcheted_errors(stored, &mut errors);
    errors
}

/// Returns a string field of a JSON object, or an empty string if it is missing.
fn str_field<'a>(value: &'a Value, field: &str) -> &'a str {
    value.get(field).and_then(Value::as_str).unwrap_or("")
}

/// Enumerates a JSON array. Yields nothing if it is missing.
fn indexed_items(value: Option<&Value>) -> impl Iterator<Item = (usize, &Value)> {
    value.and_then(Value::as_array).into_iter().flatten().enumerate()
}

pub(crate) fn check_non_negative(
    value: impl Into<i64>,
    path: impl Into<String>,
    errors: &mut Vec<FieldError>,
) {
    let value = value.into();
    if value < 0 {
        let detail = "must be greater than or equal to 0";
        errors.push(FieldError::invalid(path, value.to_string(), detail));
    }
}

/// Test helper that validates a new object named `a`.
#[cfg(test)]
fn validation_errors_on_create(kind: crate::api::Kind, mut object: Value) -> Vec<String> {
    let namespace = if kind.is_namespaced() { "default" } else { "" };
    object["metadata"] = serde_json::json!({"name": "a", "namespace": namespace});
    let object = crate::api::Object::from_json(kind, object).expect("an object");
    validate_create(&object).iter().map(ToString::to_string).collect()
}
