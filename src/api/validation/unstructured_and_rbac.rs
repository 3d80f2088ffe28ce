//! Dispatches the validation of unstructured kinds, and validates roles, role bindings and CRDs.
//! Source: kubernetes/kubernetes:pkg/apis/rbac/validation/validation.go,
//! pkg/apis/networking/validation/validation.go.

use serde_json::Value;

use crate::api::gateway::GROUP;
use crate::api::name_syntax::{is_dns1123_subdomain, is_wildcard_subdomain};
use crate::api::{Kind, Object, Stored};

use super::admission_policies::{
    check_admission_policy, check_mutating_binding, check_mutating_policy, check_policy_binding,
};
use super::apiservice_runtimeclass_csr::{
    check_api_service, check_certificate_request, check_runtime_class,
};
use super::csi_and_device_drivers::{
    check_attributes_class, check_capacity, check_csi_driver, check_device_class,
    check_device_slice, check_migration,
};
use super::endpoints::check_endpoints;
use super::flow_control::{check_level, check_schema};
use super::gateway_api::check_gateway;
use super::ingress_and_network_policy::{
    check_ingress, check_ingress_class, check_policy, forgive_ingress, forgive_policy,
};
use super::ip_addresses::{check_parent, check_ranges, check_ranges_update, keeps};
use super::object_meta::{no_path_segment, no_subdomain};
use super::pod::check_spec;
use super::selector::check_written_selector;
use super::trust_bundles_pod_certificates::{check_pod_request, check_trust_bundle};
use super::webhook_configurations::check_webhooks;
use super::{FieldError, items, text};

const RBAC: &str = "rbac.authorization.k8s.io";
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

fn check_role(role: &Stored, errors: &mut Vec<FieldError>) {
    for (place, rule) in items(role.at("/rules")) {
        check_rule(rule, role.kind == Kind::Role, &format!("rules[{place}]"), errors);
    }
    let Some(gathers) = role.at("/aggregationRule") else { return };
    let selectors = gathers.get("clusterRoleSelectors");
    if items(selectors).next().is_none() {
        let why = "at least one clusterRoleSelector required if aggregationRule is non-nil";
        errors.push(FieldError::required("aggregationRule.clusterRoleSelectors", why));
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

fn check_rule(rule: &Value, namespaced: bool, path: &str, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("{path}.{field}");
    let has = |field: &str| items(rule.get(field)).next().is_some();
    if !has("verbs") {
        let why = "verbs must contain at least one value";
        errors.push(FieldError::required(path("verbs"), why));
    }
    if has("nonResourceURLs") {
        let shown = rule["nonResourceURLs"].to_string();
        if namespaced {
            let why = "namespaced rules cannot apply to non-resource URLs";
            errors.push(FieldError::invalid(path("nonResourceURLs"), shown.clone(), why));
        }
        if ["apiGroups", "resources", "resourceNames"].into_iter().any(has) {
            let why = "rules cannot apply to both regular resources and non-resource URLs";
            errors.push(FieldError::invalid(path("nonResourceURLs"), shown, why));
        }
        return;
    }
    if !has("apiGroups") {
        let why = "resource rules must supply at least one api group";
        errors.push(FieldError::required(path("apiGroups"), why));
    }
    if !has("resources") {
        let why = "resource rules must supply at least one resource";
        errors.push(FieldError::required(path("resources"), why));
    }
}

fn check_binding(binding: &Stored, errors: &mut Vec<FieldError>) {
    let namespaced = binding.kind == Kind::RoleBinding;
    let role = binding.at("/roleRef").unwrap_or(&Value::Null);
    // A group that nobody wrote is this one, by default.
    if !["", RBAC].contains(&text(role, "apiGroup")) {
        errors.push(FieldError::not_supported("roleRef.apiGroup", text(role, "apiGroup"), &[RBAC]));
    }
    let kinds: &[&str] = if namespaced { &["ClusterRole", "Role"] } else { &["ClusterRole"] };
    if !kinds.contains(&text(role, "kind")) {
        errors.push(FieldError::not_supported("roleRef.kind", text(role, "kind"), kinds));
    }
    let name = text(role, "name");
    if name.is_empty() {
        errors.push(FieldError::required("roleRef.name", ""));
    } else {
        no_path_segment("roleRef.name", name, errors);
    }
    for (place, subject) in items(binding.at("/subjects")) {
        check_subject(subject, namespaced, &format!("subjects[{place}]"), errors);
    }
}

fn check_subject(subject: &Value, namespaced: bool, path: &str, errors: &mut Vec<FieldError>) {
    let path = |field: &str| format!("{path}.{field}");
    let (name, group) = (text(subject, "name"), text(subject, "apiGroup"));
    if name.is_empty() {
        errors.push(FieldError::required(path("name"), ""));
    }
    match text(subject, "kind") {
        "ServiceAccount" => {
            if !name.is_empty() && !is_dns1123_subdomain(name) {
                no_subdomain(path("name"), name, errors);
            }
            if !group.is_empty() {
                errors.push(FieldError::not_supported(path("apiGroup"), group, &[""]));
            }
            if !namespaced && text(subject, "namespace").is_empty() {
                errors.push(FieldError::required(path("namespace"), ""));
            }
        }
        "User" | "Group" => {
            if !["", RBAC].contains(&group) {
                errors.push(FieldError::not_supported(path("apiGroup"), group, &[RBAC]));
            }
        }
        other => {
            let known = ["Group", "ServiceAccount", "User"];
            errors.push(FieldError::not_supported(path("kind"), other, &known));
        }
    }
}

/// Labels that select something, wherever they stand.
fn check_selectors(value: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (place, item) in items(Some(value)) {
        check_selectors(item, &format!("{path}[{place}]"), errors);
    }
    // Nodes are selected by other rules, and a driver's parameters by none.
    if [".nodeAffinity", ".nodeSelector", ".parameters"].iter().any(|end| path.ends_with(end)) {
        return;
    }
    if value.get("matchLabels").or_else(|| value.get("matchExpressions")).is_some() {
        return check_written_selector(value, path, errors);
    }
    for (name, inner) in value.as_object().into_iter().flatten() {
        check_selectors(inner, &format!("{path}.{name}"), errors);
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
