//! Dispatches the validation of unstructured kinds, and validates CRDs.
//!
//! Source: kubernetes/kubernetes:pkg/apis/networking/validation/validation.go.

use serde_json::Value;

use crate::api::gateway::GROUP;
use crate::api::name_syntax::{is_dns1123_subdomain, is_wildcard_subdomain};
use crate::api::{Kind, Object, Unstructured};

use super::admission_policies::{
    check_admission_policy, check_mutating_binding, check_mutating_policy, check_policy_binding,
};
use super::api_service::check_api_service;
use super::certificate_signing_request::check_certificate_request;
use super::cluster_trust_bundle::check_trust_bundle;
use super::driver_objects::{
    check_attributes_class, check_capacity, check_csi_driver, check_device_class,
    check_device_slice, check_migration,
};
use super::flow_control::{check_flow_schema, check_priority_level};
use super::networking::endpoints::check_endpoints;
use super::networking::gateway_api::check_gateway;
use super::networking::ingress::{check_ingress, check_ingress_class, ratchet_ingress_errors};
use super::networking::ip_addresses::{
    check_immutable_field, check_parent_ref, check_service_cidr, check_service_cidr_update,
};
use super::networking::network_policy::{check_network_policy, ratchet_network_policy_errors};
use super::object_meta::check_dns_subdomain;
use super::pod_certificate_request::check_pod_certificate_request;
use super::pods::pod::check_spec;
use super::rbac::{RBAC_GROUP, check_role, check_role_binding, check_selectors};
use super::runtime_class::check_runtime_class;
use super::webhook_configurations::check_webhooks;
use super::{FieldError, indexed_items, str_field};

const INVALID_WILDCARD: &str = "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used for validation is '\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";

type KindValidator = fn(&Unstructured, &mut Vec<FieldError>);

const VALIDATORS: &[(Kind, KindValidator)] = &[
    (Kind::APIService, check_api_service),
    (Kind::CertificateSigningRequest, check_certificate_request),
    (Kind::ClusterRole, check_role),
    (Kind::ClusterRoleBinding, check_role_binding),
    (Kind::ClusterTrustBundle, check_trust_bundle),
    (Kind::CSIDriver, check_csi_driver),
    (Kind::CSIStorageCapacity, check_capacity),
    (Kind::CustomResourceDefinition, check_crd),
    (Kind::DeviceClass, check_device_class),
    (Kind::Endpoints, check_endpoints),
    (Kind::FlowSchema, check_flow_schema),
    (Kind::Ingress, check_ingress_and_hosts),
    (Kind::IngressClass, check_ingress_class),
    (Kind::IPAddress, check_parent_ref),
    (Kind::MutatingAdmissionPolicy, check_mutating_policy),
    (Kind::MutatingAdmissionPolicyBinding, check_mutating_binding),
    (Kind::MutatingWebhookConfiguration, check_webhooks),
    (Kind::NetworkPolicy, check_network_policy),
    (Kind::PodCertificateRequest, check_pod_certificate_request),
    (Kind::PodTemplate, check_pod_template),
    (Kind::PriorityLevelConfiguration, check_priority_level),
    (Kind::ResourceSlice, check_device_slice),
    (Kind::Role, check_role),
    (Kind::RoleBinding, check_role_binding),
    (Kind::RuntimeClass, check_runtime_class),
    (Kind::ServiceCIDR, check_service_cidr),
    (Kind::StorageVersionMigration, check_migration),
    (Kind::ValidatingAdmissionPolicy, check_admission_policy),
    (Kind::ValidatingAdmissionPolicyBinding, check_policy_binding),
    (Kind::ValidatingWebhookConfiguration, check_webhooks),
    (Kind::VolumeAttributesClass, check_attributes_class),
];

type UpdateValidator = fn(&Unstructured, &Unstructured, &mut Vec<FieldError>);

/// The kinds that have validation ratcheting or immutable fields.
const UPDATE_VALIDATORS: &[(Kind, UpdateValidator)] = &[
    (Kind::CSIStorageCapacity, |new, old, errors| {
        check_immutable_field("nodeTopology", new, old, errors);
        check_immutable_field("storageClassName", new, old, errors);
        validate_unstructured(new, errors);
    }),
    (Kind::CustomResourceDefinition, |new, old, errors| {
        validate_unstructured(new, errors);
        crate::api::custom_resources::validate_crd_update(new, old, errors);
    }),
    (Kind::Ingress, |new, old, errors| {
        let (old_errors, mut new_errors) = validate_old_and_new(old, new);
        ratchet_ingress_errors((new, old), &old_errors, &mut new_errors);
        errors.append(&mut new_errors);
    }),
    (Kind::IngressClass, |new, old, errors| {
        check_immutable_field("spec.controller", new, old, errors);
        validate_unstructured(new, errors);
    }),
    (Kind::IPAddress, |new, old, errors| check_immutable_field("spec.parentRef", new, old, errors)),
    (Kind::NetworkPolicy, |new, old, errors| {
        let (old_errors, mut new_errors) = validate_old_and_new(old, new);
        ratchet_network_policy_errors(&old_errors, &mut new_errors);
        errors.append(&mut new_errors);
    }),
    (Kind::ServiceCIDR, check_service_cidr_update),
];

fn validate_old_and_new(
    old: &Unstructured,
    new: &Unstructured,
) -> (Vec<FieldError>, Vec<FieldError>) {
    let validate = |object: &Unstructured| {
        let mut errors = Vec::new();
        validate_unstructured(object, &mut errors);
        errors
    };
    (validate(old), validate(new))
}

/// Validates an unstructured object.
pub(crate) fn validate_unstructured(object: &Unstructured, errors: &mut Vec<FieldError>) {
    if !matches!(object.kind, Kind::Custom(_) | Kind::CustomResourceDefinition) {
        for (name, value) in object.metadata.rest.fields() {
            check_selectors(value, name, errors);
        }
    }
    if object.kind.group() == GROUP {
        check_gateway(object, errors);
    }
    if let Some((_, validate)) = VALIDATORS.iter().find(|(kind, _)| *kind == object.kind) {
        let mut kind_errors = Vec::new();
        validate(object, &mut kind_errors);
        // The kind's validator may report the same selector errors again.
        kind_errors.retain(|error| !errors.contains(error));
        errors.append(&mut kind_errors);
    }
}

/// Validates the pod spec of a PodTemplate object.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodTemplate`.
fn check_pod_template(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = object.at("/template/spec").cloned().unwrap_or_else(|| serde_json::json!({}));
    let template = serde_json::json!({"spec": spec});
    let mut pod = match Object::from_json(Kind::Pod, template) {
        Ok(pod) => pod,
        Err(error) => return errors.push(FieldError::invalid("template", "", &error.to_string())),
    };
    pod.complete();
    if let Some(spec) = pod.pod_spec() {
        check_spec(spec, "template.spec", errors);
    }
}

fn check_ingress_and_hosts(ingress: &Unstructured, errors: &mut Vec<FieldError>) {
    check_ingress(ingress, errors);
    for (index, rule) in indexed_items(ingress.at("/spec/rules")) {
        check_host(str_field(rule, "host"), &format!("spec.rules[{index}].host"), errors);
    }
}

/// Validates a CRD's name, versions and schemas.
///
/// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
/// `ValidateCustomResourceDefinition`.
fn check_crd(definition: &Unstructured, errors: &mut Vec<FieldError>) {
    let text = |pointer: &str| definition.at(pointer).and_then(Value::as_str).unwrap_or("");
    let expected = format!("{}.{}", text("/spec/names/plural"), text("/spec/group"));
    let name = &definition.metadata.name;
    if *name != expected {
        let detail = "must be spec.names.plural+\".\"+spec.group";
        errors.push(FieldError::invalid_text("metadata.name", name, detail));
    }
    let mut storage_versions = 0;
    for (index, version) in indexed_items(definition.at("/spec/versions")) {
        storage_versions += usize::from(version.get("storage") == Some(&Value::Bool(true)));
        if version.pointer("/schema/openAPIV3Schema").is_none() {
            let path = format!("spec.versions[{index}].schema.openAPIV3Schema");
            errors.push(FieldError::required(path, "schemas are required"));
        }
    }
    if storage_versions != 1 {
        let detail = "must have exactly one version marked as storage version";
        errors.push(FieldError::invalid("spec.versions", "", detail));
    }
    crate::api::custom_resources::validate_crd(definition, errors);
}

/// Validates an update. A binding's `roleRef` is immutable, which prevents privilege escalation.
pub(crate) fn check_update(new: &Unstructured, old: &Unstructured, errors: &mut Vec<FieldError>) {
    if let Some((_, validate)) = UPDATE_VALIDATORS.iter().find(|(kind, _)| *kind == new.kind) {
        return validate(new, old, errors);
    }
    validate_unstructured(new, errors);
    let is_binding = matches!(new.kind, Kind::RoleBinding | Kind::ClusterRoleBinding);
    if is_binding && new.at("/roleRef") != old.at("/roleRef") {
        // The API server prints the value with Go field names.
        let role = new.at("/roleRef").unwrap_or(&Value::Null);
        let (kind, name) = (str_field(role, "kind"), str_field(role, "name"));
        let value = format!("{{\"APIGroup\":{RBAC_GROUP:?},\"Kind\":{kind:?},\"Name\":{name:?}}}");
        errors.push(FieldError::invalid("roleRef", value, "cannot change roleRef"));
    }
}

pub(super) fn check_host(host: &str, path: &str, errors: &mut Vec<FieldError>) {
    if host.parse::<core::net::IpAddr>().is_ok() {
        errors.push(FieldError::invalid_text(path, host, "must be a DNS name, not an IP address"));
    } else if host.contains('*') && !is_wildcard_subdomain(host) {
        errors.push(FieldError::invalid_text(path, host, INVALID_WILDCARD));
    } else if !host.is_empty() && !host.contains('*') && !is_dns1123_subdomain(host) {
        check_dns_subdomain(path, host, errors);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_unstructured_kind_has_a_validator() {
        for kind in Kind::ALL {
            let object = Object::from_json(kind, serde_json::json!({}));
            // Resource claims are validated entirely by a rule table.
            let has_rules = VALIDATORS.iter().any(|(other, _)| *other == kind)
                || [Kind::ResourceClaim, Kind::ResourceClaimTemplate].contains(&kind);
            assert_eq!(matches!(object, Ok(Object::Stored(_))), has_rules, "{kind}");
        }
    }
}
