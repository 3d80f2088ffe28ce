//! Dispatches the validation of unstructured kinds, and validates CRDs.
//!
//! Source: kubernetes/kubernetes:pkg/apis/networking/validation/validation.go.

use serde_json::Value;

use crate::api::gateway::GROUP;
use crate::api::name_syntax::{is_dns1123_subdomain, is_wildcard_subdomain};
use crate::api::{Kind, Object, Stored};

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
use super::endpoints::check_endpoints;
use super::flow_control::{check_level, check_schema};
use super::gateway_api::check_gateway;
use super::ingress::{check_ingress, check_ingress_class, forgive_ingress};
use super::ip_addresses::{check_parent, check_ranges, check_ranges_update, keeps};
use super::network_policy::{check_policy, forgive_policy};
use super::object_meta::no_subdomain;
use super::pod::check_spec;
use super::pod_certificate_request::check_pod_request;
use super::rbac::{RBAC, check_binding, check_role, check_selectors};
use super::runtime_class::check_runtime_class;
use super::webhook_configurations::check_webhooks;
use super::{FieldError, items, text};

const WILDCARD: &str = "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used for validation is '\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";

/// The rules of one kind.
type Rules = fn(&Stored, &mut Vec<FieldError>);

/// Who knows the rules of which kind.
const RULES: &[(Kind, Rules)] = &[
    (Kind::APIService, check_api_service),
    (Kind::CertificateSigningRequest, check_certificate_request),
    (Kind::ClusterRole, check_role),
    (Kind::ClusterRoleBinding, check_binding),
    (Kind::ClusterTrustBundle, check_trust_bundle),
    (Kind::CSIDriver, check_csi_driver),
    (Kind::CSIStorageCapacity, check_capacity),
    (Kind::CustomResourceDefinition, check_definition),
    (Kind::DeviceClass, check_device_class),
    (Kind::Endpoints, check_endpoints),
    (Kind::FlowSchema, check_schema),
    (Kind::Ingress, check_ingress_and_hosts),
    (Kind::IngressClass, check_ingress_class),
    (Kind::IPAddress, check_parent),
    (Kind::MutatingAdmissionPolicy, check_mutating_policy),
    (Kind::MutatingAdmissionPolicyBinding, check_mutating_binding),
    (Kind::MutatingWebhookConfiguration, check_webhooks),
    (Kind::NetworkPolicy, check_policy),
    (Kind::PodCertificateRequest, check_pod_request),
    (Kind::PodTemplate, check_pod_template),
    (Kind::PriorityLevelConfiguration, check_level),
    (Kind::ResourceSlice, check_device_slice),
    (Kind::Role, check_role),
    (Kind::RoleBinding, check_binding),
    (Kind::RuntimeClass, check_runtime_class),
    (Kind::ServiceCIDR, check_ranges),
    (Kind::StorageVersionMigration, check_migration),
    (Kind::ValidatingAdmissionPolicy, check_admission_policy),
    (Kind::ValidatingAdmissionPolicyBinding, check_policy_binding),
    (Kind::ValidatingWebhookConfiguration, check_webhooks),
    (Kind::VolumeAttributesClass, check_attributes_class),
];

/// The rules for changes of one kind.
type UpdateRules = fn(&Stored, &Stored, &mut Vec<FieldError>);

/// Kinds that forgive what was wrong before, or that keep some of their fields.
const UPDATES: &[(Kind, UpdateRules)] = &[
    (Kind::CSIStorageCapacity, |new, old, errors| {
        keeps("nodeTopology", new, old, errors);
        keeps("storageClassName", new, old, errors);
        check(new, errors);
    }),
    (Kind::CustomResourceDefinition, |new, old, errors| {
        check(new, errors);
        crate::api::custom_resources::check_change(new, old, errors);
    }),
    (Kind::Ingress, |new, old, errors| {
        let (known, mut found) = faults(old, new);
        forgive_ingress((new, old), &known, &mut found);
        errors.append(&mut found);
    }),
    (Kind::IngressClass, |new, old, errors| {
        keeps("spec.controller", new, old, errors);
        check(new, errors);
    }),
    (Kind::IPAddress, |new, old, errors| keeps("spec.parentRef", new, old, errors)),
    (Kind::NetworkPolicy, |new, old, errors| {
        let (known, mut found) = faults(old, new);
        forgive_policy(&known, &mut found);
        errors.append(&mut found);
    }),
    (Kind::ServiceCIDR, check_ranges_update),
];

/// What is wrong with the old object, and with the new one.
fn faults(old: &Stored, new: &Stored) -> (Vec<FieldError>, Vec<FieldError>) {
    let all = |object: &Stored| {
        let mut errors = Vec::new();
        check(object, &mut errors);
        errors
    };
    (all(old), all(new))
}

/// Checks an object of a kind without a type of its own.
pub(crate) fn check(object: &Stored, errors: &mut Vec<FieldError>) {
    if !matches!(object.kind, Kind::Custom(_) | Kind::CustomResourceDefinition) {
        for (name, value) in object.metadata.rest.fields() {
            check_selectors(value, name, errors);
        }
    }
    if object.kind.group() == GROUP {
        check_gateway(object, errors);
    }
    if let Some((_, rules)) = RULES.iter().find(|(kind, _)| *kind == object.kind) {
        let mut own = Vec::new();
        rules(object, &mut own);
        // The rules of a kind may look at its selectors, too.
        own.retain(|error| !errors.contains(error));
        errors.append(&mut own);
    }
}

/// Checks the spec of a template that stands alone.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodTemplate`.
fn check_pod_template(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/template/spec").cloned().unwrap_or_else(|| serde_json::json!({}));
    let template = serde_json::json!({"spec": spec});
    let mut pod = match Object::from_json(Kind::Pod, template) {
        Ok(pod) => pod,
        Err(why) => return errors.push(FieldError::invalid("template", "", &why.to_string())),
    };
    pod.complete();
    if let Some(spec) = pod.pod_spec() {
        check_spec(spec, "template.spec", errors);
    }
}

fn check_ingress_and_hosts(ingress: &Stored, errors: &mut Vec<FieldError>) {
    check_ingress(ingress, errors);
    for (place, rule) in items(ingress.at("/spec/rules")) {
        check_host(text(rule, "host"), &format!("spec.rules[{place}].host"), errors);
    }
}

/// Checks that a definition has the name of what it defines, and says how that looks.
///
/// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
/// `ValidateCustomResourceDefinition`.
fn check_definition(definition: &Stored, errors: &mut Vec<FieldError>) {
    let text = |pointer: &str| definition.at(pointer).and_then(Value::as_str).unwrap_or("");
    let wanted = format!("{}.{}", text("/spec/names/plural"), text("/spec/group"));
    let name = &definition.metadata.name;
    if *name != wanted {
        let why = "must be spec.names.plural+\".\"+spec.group";
        errors.push(FieldError::invalid_text("metadata.name", name, why));
    }
    let mut stored = 0;
    for (place, version) in items(definition.at("/spec/versions")) {
        stored += usize::from(version.get("storage") == Some(&Value::Bool(true)));
        if version.pointer("/schema/openAPIV3Schema").is_none() {
            let path = format!("spec.versions[{place}].schema.openAPIV3Schema");
            errors.push(FieldError::required(path, "schemas are required"));
        }
    }
    if stored != 1 {
        let why = "must have exactly one version marked as storage version";
        errors.push(FieldError::invalid("spec.versions", "", why));
    }
    crate::api::custom_resources::check_schemas(definition, errors);
}

/// Checks that a binding keeps its role: whoever may change it could give himself another.
pub(crate) fn check_update(new: &Stored, old: &Stored, errors: &mut Vec<FieldError>) {
    if let Some((_, rules)) = UPDATES.iter().find(|(kind, _)| *kind == new.kind) {
        return rules(new, old, errors);
    }
    check(new, errors);
    let binds = matches!(new.kind, Kind::RoleBinding | Kind::ClusterRoleBinding);
    if binds && new.at("/roleRef") != old.at("/roleRef") {
        // As the API server prints it: by the names of its own fields.
        let role = new.at("/roleRef").unwrap_or(&Value::Null);
        let (kind, name) = (text(role, "kind"), text(role, "name"));
        let shown = format!("{{\"APIGroup\":{RBAC:?},\"Kind\":{kind:?},\"Name\":{name:?}}}");
        errors.push(FieldError::invalid("roleRef", shown, "cannot change roleRef"));
    }
}

pub(super) fn check_host(host: &str, path: &str, errors: &mut Vec<FieldError>) {
    if host.parse::<core::net::IpAddr>().is_ok() {
        errors.push(FieldError::invalid_text(path, host, "must be a DNS name, not an IP address"));
    } else if host.contains('*') && !is_wildcard_subdomain(host) {
        errors.push(FieldError::invalid_text(path, host, WILDCARD));
    } else if !host.is_empty() && !host.contains('*') && !is_dns1123_subdomain(host) {
        no_subdomain(path, host, errors);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_without_a_type_has_rules() {
        for kind in Kind::ALL {
            let object = Object::from_json(kind, serde_json::json!({}));
            // All rules of claims stand in a table.
            let has_rules = RULES.iter().any(|(own, _)| *own == kind)
                || [Kind::ResourceClaim, Kind::ResourceClaimTemplate].contains(&kind);
            assert_eq!(matches!(object, Ok(Object::Stored(_))), has_rules, "{kind}");
        }
    }
}
