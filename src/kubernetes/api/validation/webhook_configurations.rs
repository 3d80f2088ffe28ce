//! Validates admission webhook configurations, and the rules that admission policies share with
//! them.
//!
//! Source: kubernetes/kubernetes:pkg/apis/admissionregistration/validation/validation.go.

use serde_json::Value;

use crate::api::cel::dns1035_label_errors;
use crate::api::name_syntax::{dns1123_subdomain_errors, is_dns1123_subdomain, is_port_number};
use crate::api::{Kind, Object, Unstructured};
use crate::kernel::OrderedSet;

use super::admission_policies::{PolicyEnvironment, check_match_conditions};
use super::field_rule_engine::FieldPathRules;
use super::field_rule_engine::FieldRule::{Custom, Fields, Optional, Unique};
use super::object_meta::{check_dns_subdomain, check_path_segment};
use super::pods::pod::PORT_RANGE;
use super::{FieldError, indexed_items, str_field};

pub(super) const FAILURE_POLICIES: [&str; 2] = ["Fail", "Ignore"];
pub(super) const MATCH_POLICIES: [&str; 2] = ["Equivalent", "Exact"];
const OPERATIONS: [&str; 5] = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
/// The allowed values of `sideEffects`. Webhooks are also called for dry-run requests, which must not have
/// side effects.
const SIDE_EFFECTS: [&str; 2] = ["None", "NoneOnDryRun"];

/// The field rules of a webhook configuration.
pub(super) const WEBHOOK_RULES: &[FieldPathRules] = &[
    ("webhooks[].admissionReviewVersions", &[Unique("")]),
    ("webhooks[].admissionReviewVersions[]", &[Custom(check_version)]),
];

/// The field rules of an admission policy.
pub(super) const POLICY_RULES: &[FieldPathRules] = &[
    ("spec.paramKind.apiVersion", &[Optional, Custom(check_group_version)]),
    ("spec.paramKind.kind", &[Optional, Custom(check_kind)]),
    ("spec.matchConstraints", &[Custom(check_match_resources), Fields(MATCH_RESOURCE_RULES)]),
    ("spec.auditAnnotations", &[Unique("key")]),
];

/// The field rules of an admission policy binding.
pub(super) const BINDING_RULES: &[FieldPathRules] =
    &[("spec.matchResources", &[Custom(check_match_resources), Fields(MATCH_RESOURCE_RULES)])];

const RESOURCE_NAME_RULES: &[FieldPathRules] =
    &[("resourceNames", &[Unique("")]), ("resourceNames[]", &[Custom(check_resource_name)])];
const MATCH_RESOURCE_RULES: &[FieldPathRules] = &[
    ("resourceRules[]", &[Fields(RESOURCE_NAME_RULES)]),
    ("excludeResourceRules[]", &[Fields(RESOURCE_NAME_RULES)]),
];

fn check_resource_name(name: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_path_segment(path, name.as_str().unwrap_or_default(), errors);
}

fn check_match_resources(resources: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_enum(resources, "matchPolicy", &MATCH_POLICIES, path, errors);
    for field in ["resourceRules", "excludeResourceRules"] {
        check_rules(resources.get(field), &format!("{path}.{field}"), errors);
    }
}

fn check_version(version: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let problems = dns1035_label_errors(version.as_str().unwrap_or_default());
    errors.extend(problems.iter().map(|detail| FieldError::invalid_json(path, version, detail)));
}

fn check_kind(kind: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_version(&kind.as_str().unwrap_or_default().to_lowercase().into(), path, errors);
}

fn check_group_version(api_version: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let api_version = api_version.as_str().unwrap_or_default();
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    if !group.is_empty() {
        check_dns_subdomain(path, group, errors);
    }
    check_version(&version.into(), path, errors);
}

/// Validates the port and path of a webhook's Service reference.
///
/// Source: kubernetes/apiserver:pkg/util/webhook/validation.go `ValidateWebhookService`.
fn check_service(service: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(port) = service["port"].as_i64().filter(|port| !is_port_number(*port)) {
        let detail = format!("port is not valid: {PORT_RANGE}");
        errors.push(FieldError::invalid(format!("{path}.port"), port.to_string(), &detail));
    }
    let url_path = str_field(service, "path");
    let mut invalid = |detail: &str| {
        errors.push(FieldError::invalid_text(format!("{path}.path"), url_path, detail))
    };
    let segments = match url_path.strip_prefix('/') {
        _ if ["", "/"].contains(&url_path) => return,
        None => return invalid("must start with a '/'"),
        Some(segments) => segments.strip_suffix('/').unwrap_or(segments),
    };
    for (index, segment) in segments.split('/').enumerate() {
        if segment.is_empty() {
            invalid(&format!("segment[{index}] may not be empty"));
        } else {
            let problems = dns1123_subdomain_errors(segment);
            problems.iter().for_each(|detail| invalid(&format!("segment[{index}]: {detail}")));
        }
    }
}

/// Validates an enum field that may be absent but not empty.
pub(super) fn check_enum(
    value: &Value,
    field: &str,
    supported: &[&str],
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let actual = str_field(value, field);
    if value.get(field).is_some() && !supported.contains(&actual) {
        errors.push(FieldError::not_supported(format!("{path}.{field}"), actual, supported));
    }
}

/// The name suffix that is reserved for the API server's static manifests.
const RESERVED_SUFFIX: &str = ".static.k8s.io";

/// Checks the name of a new webhook configuration or admission policy.
///
/// Simplified: before 1.37, a reserved name only caused a warning.
/// Source: kubernetes/kubernetes:pkg/apis/admissionregistration/validation/static_suffix.go
/// `ValidateStaticSuffix`, pkg/features/kube_features.go `ManifestBasedAdmissionControlConfig`.
pub(super) fn check_reserved_name(object: &Object, errors: &mut Vec<FieldError>) {
    let is_admission_kind = matches!(
        object.kind(),
        Kind::MutatingAdmissionPolicy
            | Kind::MutatingAdmissionPolicyBinding
            | Kind::MutatingWebhookConfiguration
            | Kind::ValidatingAdmissionPolicy
            | Kind::ValidatingAdmissionPolicyBinding
            | Kind::ValidatingWebhookConfiguration
    );
    let name = &object.meta().name;
    if is_admission_kind && name.ends_with(RESERVED_SUFFIX) {
        let detail = "names ending with \".static.k8s.io\" are reserved for static manifest-based configurations and cannot be managed via the API";
        errors.push(FieldError::invalid_text("metadata.name", name, detail));
    }
}

pub(super) fn check_webhooks(config: &Unstructured, errors: &mut Vec<FieldError>) {
    let mut names = OrderedSet::new();
    for (index, hook) in indexed_items(config.at("/webhooks")) {
        let path = format!("webhooks[{index}]");
        let at = |field: &str| format!("{path}.{field}");
        check_name(str_field(hook, "name"), at("name"), errors);
        check_rules(hook.get("rules"), &at("rules"), errors);
        check_enum(hook, "failurePolicy", &FAILURE_POLICIES, &path, errors);
        check_enum(hook, "matchPolicy", &MATCH_POLICIES, &path, errors);
        if str_field(hook, "sideEffects").is_empty() {
            let detail = format!("must specify one of {}", SIDE_EFFECTS.join(", "));
            errors.push(FieldError::required(at("sideEffects"), &detail));
        } else {
            check_enum(hook, "sideEffects", &SIDE_EFFECTS, &path, errors);
        }
        let seconds = hook.get("timeoutSeconds").and_then(Value::as_i64);
        if let Some(seconds) = seconds.filter(|seconds| !(1..=30).contains(seconds)) {
            let detail = "the timeout value must be between 1 and 30 seconds";
            errors.push(FieldError::invalid(at("timeoutSeconds"), seconds.to_string(), detail));
        }
        check_enum(hook, "reinvocationPolicy", &["IfNeeded", "Never"], &path, errors);
        check_client_config(
            hook.get("clientConfig").unwrap_or(&Value::Null),
            &at("clientConfig"),
            errors,
        );
        check_review_versions(hook, &at("admissionReviewVersions"), errors);
        check_match_conditions(hook, &PolicyEnvironment::default(), &path, errors);
        if !str_field(hook, "name").is_empty() && !names.insert(str_field(hook, "name")) {
            errors.push(FieldError::duplicate(at("name"), str_field(hook, "name")));
        }
    }
}

/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsFullyQualifiedName`.
fn check_name(name: &str, path: String, errors: &mut Vec<FieldError>) {
    if name.is_empty() {
        errors.push(FieldError::required(path, ""));
    } else if !is_dns1123_subdomain(name) {
        check_dns_subdomain(path, name, errors);
    } else if name.split('.').count() < 3 {
        let detail = "should be a domain with at least three segments separated by dots";
        errors.push(FieldError::invalid_text(path, name, detail));
    }
}

/// Validates a webhook's URL or Service reference.
///
/// Source: kubernetes/apiserver:pkg/util/webhook/validation.go.
pub(crate) fn check_client_config(client: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let url = client.get("url").and_then(Value::as_str);
    let service = client.get("service").filter(|service| !service.is_null());
    if url.is_some() == service.is_some() {
        let detail = "exactly one of url or service is required";
        return errors.push(FieldError::required(path, detail));
    }
    for field in ["name", "namespace"] {
        if service.is_some_and(|service| str_field(service, field).is_empty()) {
            let detail = format!("service {field} is required");
            errors.push(FieldError::required(format!("{path}.service.{field}"), &detail));
        }
    }
    if let Some(service) = service {
        check_service(service, &format!("{path}.service"), errors);
    }
    let Some(url) = url else { return };
    let (scheme, rest) = url.split_once("://").unwrap_or(("", ""));
    let host = rest.split(['/', '?', '#']).next().unwrap_or("");
    let mut invalid = |value: &str, detail: &str| {
        errors.push(FieldError::invalid_text(format!("{path}.url"), value, detail));
    };
    if scheme != "https" {
        let detail = "'https' is the only allowed URL scheme; desired format: https://host[/path]";
        invalid(scheme, detail);
    }
    if host.is_empty() {
        invalid(host, "host must be provided; desired format: https://host[/path]");
    }
    if let Some((user, _)) = host.split_once('@') {
        invalid(user, "user information is not permitted in the URL");
    }
    if let Some((_, fragment)) = rest.split_once('#') {
        invalid(fragment, "fragments are not permitted in the URL");
    }
    if let Some((_, query)) = rest.split_once('?') {
        invalid(query, "query parameters are not permitted in the URL");
    }
}

/// Checks that the webhook accepts an AdmissionReview version that the server supports.
fn check_review_versions(hook: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let supported = ["v1", "v1beta1"];
    let versions = hook.get("admissionReviewVersions");
    let mut names =
        indexed_items(versions).map(|(_, version)| version.as_str().unwrap_or("")).peekable();
    if names.peek().is_none() {
        let detail = format!("must specify one of {}", supported.join(", "));
        errors.push(FieldError::required(path, &detail));
    } else if !names.any(|version| supported.contains(&version)) {
        let detail = format!("must include at least one of {}", supported.join(", "));
        let value = versions.map(Value::to_string).unwrap_or_default();
        errors.push(FieldError::invalid(path, value, &detail));
    }
}

/// Validates the rules that select requests.
pub(super) fn check_rules(rules: Option<&Value>, path: &str, errors: &mut Vec<FieldError>) {
    for (index, rule) in indexed_items(rules) {
        let path = format!("{path}[{index}]");
        for (field, others) in [
            ("operations", "operations"),
            ("apiGroups", "API groups"),
            ("apiVersions", "API versions"),
            ("resources", "resources without subresources"),
        ] {
            let at = format!("{path}.{field}");
            let list = rule.get(field);
            let values: Vec<&str> =
                indexed_items(list).map(|(_, value)| value.as_str().unwrap_or("")).collect();
            // For resources, upstream checks only the last entry without a subresource.
            let mut top_level = values.iter().filter(|value| !value.contains('/'));
            let has_other = if field == "resources" {
                top_level.next_back().is_some_and(|value| *value != "*")
            } else {
                values.len() > 1
            };
            if values.is_empty() {
                errors.push(FieldError::required(at.clone(), ""));
            } else if values.contains(&"*") && has_other {
                let detail = format!("if '*' is present, must not specify other {others}");
                let value = list.map(Value::to_string).unwrap_or_default();
                errors.push(FieldError::invalid(at.clone(), value, &detail));
            }
            for (number, value) in values.iter().enumerate() {
                if field == "operations" && !OPERATIONS.contains(value) {
                    let at = format!("{at}[{number}]");
                    errors.push(FieldError::not_supported(at, value, &OPERATIONS));
                } else if value.is_empty() && field != "apiGroups" {
                    errors.push(FieldError::required(format!("{at}[{number}]"), ""));
                }
            }
        }
        check_enum(rule, "scope", &["*", "Cluster", "Namespaced"], &path, errors);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::validation::{validate_create, validate_update, validation_errors_on_create};
    use crate::api::{Kind, Object};

    #[test]
    fn create_rejects_names_ending_in_reserved_static_k8s_io_suffix() {
        let named = |kind: Kind, name: &str| {
            Object::from_json(kind, json!({"metadata": {"name": name}})).expect("an object")
        };
        let is_reserved = |errors: Vec<super::FieldError>| {
            errors
                .iter()
                .any(|error| error.to_string().contains("are reserved for static manifest"))
        };
        for kind in [
            Kind::MutatingAdmissionPolicy,
            Kind::MutatingAdmissionPolicyBinding,
            Kind::MutatingWebhookConfiguration,
            Kind::ValidatingAdmissionPolicy,
            Kind::ValidatingAdmissionPolicyBinding,
            Kind::ValidatingWebhookConfiguration,
        ] {
            let reserved = named(kind, "a.static.k8s.io");
            assert!(is_reserved(validate_create(&reserved)), "{kind}");
            assert!(!is_reserved(validate_update(&reserved, &reserved)), "{kind}");
            assert!(!is_reserved(validate_create(&named(kind, "static.k8s.io.a"))), "{kind}");
        }
        assert!(!is_reserved(validate_create(&named(Kind::ConfigMap, "a.static.k8s.io"))));
    }

    #[test]
    fn invalid_webhook_fields_are_rejected() {
        let hook = |changes: &[(&str, Value)]| {
            let mut hook = json!({"name": "a.b.c", "sideEffects": "None",
                "admissionReviewVersions": ["v1"], "clientConfig": {"url": "https://a/b"},
                "rules": [{"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"],
                    "resources": ["pods", "pods/status"]}]});
            for (field, value) in changes {
                hook[field] = value.clone();
            }
            validation_errors_on_create(
                Kind::ValidatingWebhookConfiguration,
                json!({"webhooks": [hook]}),
            )
        };
        assert_eq!(hook(&[]), [""; 0]);
        for (field, value, expected) in [
            (
                "name",
                json!("hook"),
                "webhooks[0].name: Invalid value: \"hook\": should be a domain",
            ),
            ("sideEffects", Value::Null, "must specify one of None, NoneOnDryRun"),
            ("sideEffects", json!("Some"), "Unsupported value: \"Some\""),
            ("timeoutSeconds", json!(60), "between 1 and 30 seconds"),
            ("clientConfig", json!({"url": "http://a"}), "'https' is the only allowed URL scheme"),
            ("clientConfig", json!({}), "exactly one of url or service"),
            (
                "matchConditions",
                json!([{"name": "a", "expression": "object.spec.replicas >"}]),
                "webhooks[0].matchConditions[0].expression: Invalid value: ",
            ),
            (
                "matchConditions",
                json!([{"name": "a", "expression": "object.spec.paused"}]),
                "must evaluate to bool but got dyn",
            ),
            (
                "matchConditions",
                json!([{"name": "a", "expression": "params.a == 1"}]),
                "undeclared reference to 'params'",
            ),
            ("admissionReviewVersions", json!(["v2"]), "must include at least one of v1, v1beta1"),
            (
                "rules",
                json!([{"operations": ["*", "CREATE"], "apiGroups": ["*"],
                "apiVersions": ["*"], "resources": ["*", "*/scale"]}]),
                "must not specify other operations",
            ),
        ] {
            let errors = hook(&[(field, value)]);
            assert!(errors.len() == 1 && errors[0].contains(expected), "{field}: {errors:?}");
        }
    }
}
