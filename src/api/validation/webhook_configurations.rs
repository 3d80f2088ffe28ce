//! Validates admission webhook configurations, and the rules that admission policies share with
//! them.
//!
//! Source: kubernetes/kubernetes:pkg/apis/admissionregistration/validation/validation.go.

use serde_json::Value;

use crate::api::cel::dns1035_label_faults;
use crate::api::name_syntax::{dns1123_subdomain_faults, is_dns1123_subdomain, is_port_number};
use crate::api::{Kind, Object, Stored};
use crate::kernel::OrderedSet;

use super::admission_policies::{Names, check_conditions};
use super::field_rule_engine::Row;
use super::field_rule_engine::Rule::{Fields, Optional, Unique, With};
use super::object_meta::{no_path_segment, no_subdomain};
use super::pod::PORT_RANGE;
use super::{FieldError, items, text};

pub(super) const FAILURE_POLICIES: [&str; 2] = ["Fail", "Ignore"];
pub(super) const MATCH_POLICIES: [&str; 2] = ["Equivalent", "Exact"];
const OPERATIONS: [&str; 5] = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
/// Whoever is asked may not change anything elsewhere: he is asked for dry runs, too.
const SIDE_EFFECTS: [&str; 2] = ["None", "NoneOnDryRun"];

/// The rules of single fields of a configuration of webhooks.
pub(super) const WEBHOOKS: &[Row] = &[
    ("webhooks[].admissionReviewVersions", &[Unique("")]),
    ("webhooks[].admissionReviewVersions[]", &[With(check_version)]),
];

/// The same of a policy.
pub(super) const POLICY: &[Row] = &[
    ("spec.paramKind.apiVersion", &[Optional, With(check_group_version)]),
    ("spec.paramKind.kind", &[Optional, With(check_kind)]),
    ("spec.matchConstraints", &[With(check_matching), Fields(NAMED)]),
    ("spec.auditAnnotations", &[Unique("key")]),
];

/// The same of a policy's binding.
pub(super) const BINDING: &[Row] =
    &[("spec.matchResources", &[With(check_matching), Fields(NAMED)])];

const NAMES: &[Row] =
    &[("resourceNames", &[Unique("")]), ("resourceNames[]", &[With(check_segment)])];
const NAMED: &[Row] =
    &[("resourceRules[]", &[Fields(NAMES)]), ("excludeResourceRules[]", &[Fields(NAMES)])];

fn check_segment(name: &Value, path: &str, errors: &mut Vec<FieldError>) {
    no_path_segment(path, name.as_str().unwrap_or_default(), errors);
}

fn check_matching(own: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_word(own, "matchPolicy", &MATCH_POLICIES, path, errors);
    for field in ["resourceRules", "excludeResourceRules"] {
        check_rules(own.get(field), &format!("{path}.{field}"), errors);
    }
}

fn check_version(version: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let faults = dns1035_label_faults(version.as_str().unwrap_or_default());
    errors.extend(faults.iter().map(|why| FieldError::invalid_json(path, version, why)));
}

fn check_kind(kind: &Value, path: &str, errors: &mut Vec<FieldError>) {
    check_version(&kind.as_str().unwrap_or_default().to_lowercase().into(), path, errors);
}

fn check_group_version(both: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let both = both.as_str().unwrap_or_default();
    let (group, version) = both.split_once('/').unwrap_or(("", both));
    if !group.is_empty() {
        no_subdomain(path, group, errors);
    }
    check_version(&version.into(), path, errors);
}

/// Checks port and path of the Service behind which a webhook listens.
///
/// Source: kubernetes/apiserver:pkg/util/webhook/validation.go `ValidateWebhookService`.
fn check_service(service: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Some(port) = service["port"].as_i64().filter(|own| !is_port_number(*own)) {
        let why = format!("port is not valid: {PORT_RANGE}");
        errors.push(FieldError::invalid(format!("{path}.port"), port.to_string(), &why));
    }
    let own = text(service, "path");
    let mut wrong =
        |why: &str| errors.push(FieldError::invalid_text(format!("{path}.path"), own, why));
    let steps = match own.strip_prefix('/') {
        _ if ["", "/"].contains(&own) => return,
        None => return wrong("must start with a '/'"),
        Some(steps) => steps.strip_suffix('/').unwrap_or(steps),
    };
    for (place, step) in steps.split('/').enumerate() {
        if step.is_empty() {
            wrong(&format!("segment[{place}] may not be empty"));
        } else {
            let faults = dns1123_subdomain_faults(step);
            faults.iter().for_each(|why| wrong(&format!("segment[{place}]: {why}")));
        }
    }
}

/// Checks a word that may be missing, but not empty.
pub(super) fn check_word(
    value: &Value,
    field: &str,
    known: &[&str],
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let word = text(value, field);
    if value.get(field).is_some() && !known.contains(&word) {
        errors.push(FieldError::not_supported(format!("{path}.{field}"), word, known));
    }
}

/// How names end that are kept for objects from the API server's own files.
const RESERVED: &str = ".static.k8s.io";

/// Checks the name of a new webhook configuration or admission policy.
///
/// Simplified: before 1.37 the API server only warned of such a name.
/// Source: kubernetes/kubernetes:pkg/apis/admissionregistration/validation/static_suffix.go
/// `ValidateStaticSuffix`, pkg/features/kube_features.go `ManifestBasedAdmissionControlConfig`.
pub(super) fn check_reserved(object: &Object, errors: &mut Vec<FieldError>) {
    let decides = matches!(
        object.kind(),
        Kind::MutatingAdmissionPolicy
            | Kind::MutatingAdmissionPolicyBinding
            | Kind::MutatingWebhookConfiguration
            | Kind::ValidatingAdmissionPolicy
            | Kind::ValidatingAdmissionPolicyBinding
            | Kind::ValidatingWebhookConfiguration
    );
    let name = &object.meta().name;
    if decides && name.ends_with(RESERVED) {
        let why = "names ending with \".static.k8s.io\" are reserved for static manifest-based configurations and cannot be managed via the API";
        errors.push(FieldError::invalid_text("metadata.name", name, why));
    }
}

/// Checks the webhooks of a configuration.
pub(super) fn check_webhooks(own: &Stored, errors: &mut Vec<FieldError>) {
    let mut names = OrderedSet::new();
    for (place, hook) in items(own.at("/webhooks")) {
        let path = format!("webhooks[{place}]");
        let at = |field: &str| format!("{path}.{field}");
        check_name(text(hook, "name"), at("name"), errors);
        check_rules(hook.get("rules"), &at("rules"), errors);
        check_word(hook, "failurePolicy", &FAILURE_POLICIES, &path, errors);
        check_word(hook, "matchPolicy", &MATCH_POLICIES, &path, errors);
        if text(hook, "sideEffects").is_empty() {
            let why = format!("must specify one of {}", SIDE_EFFECTS.join(", "));
            errors.push(FieldError::required(at("sideEffects"), &why));
        } else {
            check_word(hook, "sideEffects", &SIDE_EFFECTS, &path, errors);
        }
        let seconds = hook.get("timeoutSeconds").and_then(Value::as_i64);
        if let Some(seconds) = seconds.filter(|own| !(1..=30).contains(own)) {
            let why = "the timeout value must be between 1 and 30 seconds";
            errors.push(FieldError::invalid(at("timeoutSeconds"), seconds.to_string(), why));
        }
        check_word(hook, "reinvocationPolicy", &["IfNeeded", "Never"], &path, errors);
        check_client(hook.get("clientConfig").unwrap_or(&Value::Null), &at("clientConfig"), errors);
        check_versions(hook, &at("admissionReviewVersions"), errors);
        check_conditions(hook, &Names::default(), &path, errors);
        if !text(hook, "name").is_empty() && !names.insert(text(hook, "name")) {
            errors.push(FieldError::duplicate(at("name"), text(hook, "name")));
        }
    }
}

/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go `IsFullyQualifiedName`.
fn check_name(name: &str, path: String, errors: &mut Vec<FieldError>) {
    if name.is_empty() {
        errors.push(FieldError::required(path, ""));
    } else if !is_dns1123_subdomain(name) {
        no_subdomain(path, name, errors);
    } else if name.split('.').count() < 3 {
        let why = "should be a domain with at least three segments separated by dots";
        errors.push(FieldError::invalid_text(path, name, why));
    }
}

/// Checks where a webhook is reached.
///
/// Source: kubernetes/apiserver:pkg/util/webhook/validation.go.
pub(crate) fn check_client(client: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let url = client.get("url").and_then(Value::as_str);
    let service = client.get("service").filter(|own| !own.is_null());
    if url.is_some() == service.is_some() {
        let why = "exactly one of url or service is required";
        return errors.push(FieldError::required(path, why));
    }
    for field in ["name", "namespace"] {
        if service.is_some_and(|own| text(own, field).is_empty()) {
            let why = format!("service {field} is required");
            errors.push(FieldError::required(format!("{path}.service.{field}"), &why));
        }
    }
    if let Some(service) = service {
        check_service(service, &format!("{path}.service"), errors);
    }
    let Some(url) = url else { return };
    let (scheme, rest) = url.split_once("://").unwrap_or(("", ""));
    let host = rest.split(['/', '?', '#']).next().unwrap_or("");
    let mut wrong = |value: &str, why: &str| {
        errors.push(FieldError::invalid_text(format!("{path}.url"), value, why));
    };
    if scheme != "https" {
        let why = "'https' is the only allowed URL scheme; desired format: https://host[/path]";
        wrong(scheme, why);
    }
    if host.is_empty() {
        wrong(host, "host must be provided; desired format: https://host[/path]");
    }
    if let Some((user, _)) = host.split_once('@') {
        wrong(user, "user information is not permitted in the URL");
    }
    if let Some((_, fragment)) = rest.split_once('#') {
        wrong(fragment, "fragments are not permitted in the URL");
    }
    if let Some((_, query)) = rest.split_once('?') {
        wrong(query, "query parameters are not permitted in the URL");
    }
}

/// Checks that the server and a webhook have a language in common.
fn check_versions(hook: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let known = ["v1", "v1beta1"];
    let versions = hook.get("admissionReviewVersions");
    let mut all = items(versions).map(|(_, own)| own.as_str().unwrap_or("")).peekable();
    if all.peek().is_none() {
        let why = format!("must specify one of {}", known.join(", "));
        errors.push(FieldError::required(path, &why));
    } else if !all.any(|own| known.contains(&own)) {
        let why = format!("must include at least one of {}", known.join(", "));
        let shown = versions.map(Value::to_string).unwrap_or_default();
        errors.push(FieldError::invalid(path, shown, &why));
    }
}

/// Checks which requests are meant.
pub(super) fn check_rules(rules: Option<&Value>, path: &str, errors: &mut Vec<FieldError>) {
    for (place, rule) in items(rules) {
        let path = format!("{path}[{place}]");
        for (field, others) in [
            ("operations", "operations"),
            ("apiGroups", "API groups"),
            ("apiVersions", "API versions"),
            ("resources", "resources without subresources"),
        ] {
            let at = format!("{path}.{field}");
            let list = rule.get(field);
            let words: Vec<&str> = items(list).map(|(_, own)| own.as_str().unwrap_or("")).collect();
            // Of resources upstream looks only at the last one without a subresource.
            let mut plain = words.iter().filter(|word| !word.contains('/'));
            let has_other = if field == "resources" {
                plain.next_back().is_some_and(|word| *word != "*")
            } else {
                words.len() > 1
            };
            if words.is_empty() {
                errors.push(FieldError::required(at.clone(), ""));
            } else if words.contains(&"*") && has_other {
                let why = format!("if '*' is present, must not specify other {others}");
                let shown = list.map(Value::to_string).unwrap_or_default();
                errors.push(FieldError::invalid(at.clone(), shown, &why));
            }
            for (number, word) in words.iter().enumerate() {
                if field == "operations" && !OPERATIONS.contains(word) {
                    let at = format!("{at}[{number}]");
                    errors.push(FieldError::not_supported(at, word, &OPERATIONS));
                } else if word.is_empty() && field != "apiGroups" {
                    errors.push(FieldError::required(format!("{at}[{number}]"), ""));
                }
            }
        }
        check_word(rule, "scope", &["*", "Cluster", "Namespaced"], &path, errors);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::validation::{create, said, update};
    use crate::api::{Kind, Object};

    #[test]
    fn some_names_are_for_files_of_the_api_server() {
        let named = |kind: Kind, name: &str| {
            Object::from_json(kind, json!({"metadata": {"name": name}})).expect("an object")
        };
        let is_reserved = |errors: Vec<super::FieldError>| {
            errors.iter().any(|own| own.to_string().contains("are reserved for static manifest"))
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
            assert!(is_reserved(create(&reserved)), "{kind}");
            assert!(!is_reserved(update(&reserved, &reserved)), "{kind}");
            assert!(!is_reserved(create(&named(kind, "static.k8s.io.a"))), "{kind}");
        }
        assert!(!is_reserved(create(&named(Kind::ConfigMap, "a.static.k8s.io"))));
    }

    #[test]
    fn a_webhook_says_who_is_asked_and_what_for() {
        let hook = |changes: &[(&str, Value)]| {
            let mut hook = json!({"name": "a.b.c", "sideEffects": "None",
                "admissionReviewVersions": ["v1"], "clientConfig": {"url": "https://a/b"},
                "rules": [{"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"],
                    "resources": ["pods", "pods/status"]}]});
            for (field, value) in changes {
                hook[field] = value.clone();
            }
            said(Kind::ValidatingWebhookConfiguration, json!({"webhooks": [hook]}))
        };
        assert_eq!(hook(&[]), [""; 0]);
        for (field, value, wanted) in [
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
            assert!(errors.len() == 1 && errors[0].contains(wanted), "{field}: {errors:?}");
        }
    }
}
