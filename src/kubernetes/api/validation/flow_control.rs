//! Validates API Priority and Fairness objects: FlowSchemas and PriorityLevelConfigurations.
//!
//! Source: kubernetes/kubernetes:pkg/apis/flowcontrol/validation/validation.go.

use serde_json::Value;

use crate::api::Unstructured;

use super::field_rule_engine::FieldRule::{
    Between, Custom, DnsLabel, Fields, OneOf, Optional, Required, SoleWildcard, Subdomain,
};
use super::field_rule_engine::{FieldPathRules, REQUIRED};
use super::object_meta::{check_dns_label, check_dns_subdomain};
use super::{FieldError, indexed_items, str_field};

/// Upstream's `priorityLevelConfigurationQueuingMaxQueues`.
const QUEUES_MAX: i64 = 10_000_000;
/// Upstream's `FlowSchemaMaxMatchingPrecedence`.
const PRECEDENCE_MAX: i64 = 10_000;
/// The number of shuffle-sharding hands that the hash can distinguish.
/// Source: kubernetes/apiserver:pkg/util/shufflesharding/shufflesharding.go (`MaxHashBits`).
const HANDS_MAX: i128 = 1 << 60;
const RESPONSE: &str = "spec.limited.limitResponse";

const VERBS: [&str; 10] = [
    "*",
    "create",
    "delete",
    "deletecollection",
    "get",
    "list",
    "patch",
    "proxy",
    "update",
    "watch",
];

pub(super) const PRIORITY_LEVEL_RULES: &[FieldPathRules] =
    &[("spec.limited", &[Fields(SHARES)]), ("spec.exempt", &[Fields(SHARES)])];

const SHARES: &[FieldPathRules] = &[
    ("nominalConcurrencyShares", &[Between(0, i64::MAX, "must be a non-negative integer")]),
    ("lendablePercent", &[Between(0, 100, "must be between 0 and 100, inclusive")]),
    (
        "borrowingLimitPercent",
        &[Between(0, i64::MAX, "if specified, must be a non-negative integer")],
    ),
];

pub(super) const FLOW_SCHEMA_RULES: &[FieldPathRules] = &[
    ("spec.priorityLevelConfiguration.name", &[Optional, Subdomain]),
    ("spec.distinguisherMethod.type", &[REQUIRED, OneOf(&["ByNamespace", "ByUser"])]),
    ("spec.rules[]", &[Fields(RULE), Custom(check_has_rules)]),
];

const RULE: &[FieldPathRules] = &[
    ("subjects[]", &[Custom(check_subject)]),
    ("subjects[].kind", &[REQUIRED, OneOf(&["Group", "ServiceAccount", "User"])]),
    ("subjects[].user.name", &[REQUIRED]),
    ("subjects[].group.name", &[REQUIRED]),
    ("subjects[].serviceAccount.name", &[REQUIRED, Custom(check_service_account_name)]),
    (
        "subjects[].serviceAccount.namespace",
        &[Required("must specify namespace for service account"), DnsLabel],
    ),
    ("resourceRules[]", &[Fields(ACTIONS), Custom(check_namespaces)]),
    (
        "resourceRules[].apiGroups",
        &[
            Required("resource rules must supply at least one api group"),
            SoleWildcard("api groups"),
        ],
    ),
    (
        "resourceRules[].resources",
        &[Required("resource rules must supply at least one resource"), SoleWildcard("resources")],
    ),
    ("resourceRules[].namespaces", &[SoleWildcard("namespaces")]),
    ("nonResourceRules[]", &[Fields(ACTIONS)]),
    (
        "nonResourceRules[].nonResourceURLs",
        &[
            Required("nonResourceURLs must contain at least one value"),
            SoleWildcard("non-resource URLs"),
        ],
    ),
    ("nonResourceRules[].nonResourceURLs[]", &[Custom(check_url)]),
];

const ACTIONS: &[FieldPathRules] = &[
    ("verbs", &[Required("verbs must contain at least one value"), SoleWildcard("verbs")]),
    ("verbs[]", &[OneOf(&VERBS)]),
];

fn check_has_rules(rule: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if ["resourceRules", "nonResourceRules"]
        .iter()
        .all(|field| indexed_items(rule.get(field)).next().is_none())
    {
        let detail = "at least one of resourceRules and nonResourceRules has to be non-empty";
        errors.push(FieldError::required(path, detail));
    }
}

/// A subject must set exactly the field that matches its kind.
fn check_subject(subject: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (kind, field) in
        [("User", "user"), ("Group", "group"), ("ServiceAccount", "serviceAccount")]
    {
        let (is_kind, at) = (str_field(subject, "kind") == kind, format!("{path}.{field}"));
        if is_kind && subject.get(field).is_none() {
            let detail = format!("{field} is required when subject kind is '{kind}'");
            errors.push(FieldError::required(at, &detail));
        } else if !is_kind && subject.get(field).is_some() {
            let detail = format!("{field} is forbidden when subject kind is not '{kind}'");
            errors.push(FieldError::forbidden(at, &detail));
        }
    }
}

fn check_service_account_name(name: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if name != "*" {
        check_dns_subdomain(path, name.as_str().unwrap_or_default(), errors);
    }
}

fn check_namespaces(rule: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if indexed_items(rule.get("namespaces")).next().is_none() && rule["clusterScope"] != true {
        let detail =
            "resource rules that are not cluster scoped must supply at least one namespace";
        errors.push(FieldError::required(format!("{path}.namespaces"), detail));
    }
    for (index, name) in indexed_items(rule.get("namespaces")).filter(|(_, name)| *name != "*") {
        check_dns_label(
            format!("{path}.namespaces[{index}]"),
            name.as_str().unwrap_or_default(),
            errors,
        );
    }
}

/// Source: `ValidateNonResourceURLPath`.
fn check_url(url: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let detail = match url.as_str().unwrap_or_default() {
        "*" => return,
        "" => "must not be empty",
        text if !text.starts_with('/') => "must start with slash",
        text if text.contains(' ') => "must not contain white-space",
        text if text.contains("//") => "must not contain double slash",
        text if text.strip_suffix("/*").unwrap_or(text).contains('*') => {
            "wildcard can only do suffix matching"
        }
        _ => return,
    };
    errors.push(FieldError::invalid_json(path, url, detail));
}

/// Returns a numeric field, or `default` if it is unset or zero.
fn nonzero_field_or(parent: &Value, field: &str, default: i64) -> i64 {
    parent.get(field).and_then(Value::as_i64).filter(|value| *value != 0).unwrap_or(default)
}

pub(super) fn check_priority_level(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = object.at("/spec").unwrap_or(&Value::Null);
    let kind = str_field(spec, "type");
    if (object.metadata.name == "exempt") != (kind == "Exempt") {
        let detail = "type must be 'Exempt' if and only if name is 'exempt'";
        errors.push(FieldError::invalid_text("spec.type", kind, detail));
    }
    for (ty, other) in [("Exempt", "limited"), ("Limited", "exempt")] {
        if kind == ty && spec.get(other).is_some() {
            let detail = format!("must be nil if the type is {ty}");
            errors.push(FieldError::forbidden(format!("spec.{other}"), &detail));
        }
    }
    match kind {
        "Exempt" => {}
        "Limited" => check_limit_response(spec, errors),
        _ => errors.push(FieldError::not_supported("spec.type", kind, &["Exempt", "Limited"])),
    }
}

/// Validates how requests over the concurrency limit are handled.
fn check_limit_response(spec: &Value, errors: &mut Vec<FieldError>) {
    let response = spec.pointer("/limited/limitResponse").unwrap_or(&Value::Null);
    let path = format!("{RESPONSE}.queuing");
    match (str_field(response, "type"), response.get("queuing")) {
        ("Reject", None) => {}
        ("Reject", Some(_)) => {
            let detail = "must be nil if limited.limitResponse.type is not Limited";
            errors.push(FieldError::forbidden(path, detail));
        }
        ("Queue", None) => {
            let detail = "must not be empty if limited.limitResponse.type is Limited";
            errors.push(FieldError::required(path, detail));
        }
        ("Queue", Some(config)) => check_queuing(config, errors),
        (other, _) => {
            let path = format!("{RESPONSE}.type");
            errors.push(FieldError::not_supported(path, other, &["Queue", "Reject"]));
        }
    }
}

fn check_queuing(config: &Value, errors: &mut Vec<FieldError>) {
    let (length, queues) =
        (nonzero_field_or(config, "queueLengthLimit", 50), nonzero_field_or(config, "queues", 64));
    let hand = nonzero_field_or(config, "handSize", 8);
    let hand_count = || i128::from(queues).checked_pow(u32::try_from(hand).unwrap_or(u32::MAX));
    let error = if length < 1 {
        ("queueLengthLimit", length, "must be positive")
    } else if queues < 1 {
        ("queues", queues, "must be positive")
    } else if queues > QUEUES_MAX {
        ("queues", queues, "must not be greater than 10000000")
    } else if hand < 1 {
        ("handSize", hand, "must be positive")
    } else if hand > queues {
        ("handSize", hand, "should not be greater than queues (the number of queues)")
    } else if hand_count().is_none_or(|hand_count| hand_count > HANDS_MAX) {
        ("handSize", hand, "required entropy bits should not be greater than 60")
    } else {
        return;
    };
    let (field, value, detail) = error;
    let path = format!("{RESPONSE}.queuing.{field}");
    errors.push(FieldError::invalid(path, value.to_string(), detail));
}

pub(super) fn check_flow_schema(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let spec = object.at("/spec").unwrap_or(&Value::Null);
    let precedence = nonzero_field_or(spec, "matchingPrecedence", 1_000);
    let detail = match precedence {
        ..1 => "must be a positive value",
        1 if object.metadata.name != "exempt" => {
            "only the schema named 'exempt' may have matchingPrecedence 1"
        }
        1..=PRECEDENCE_MAX => "",
        _ => "must not be greater than 10000",
    };
    if !detail.is_empty() {
        let path = "spec.matchingPrecedence";
        errors.push(FieldError::invalid(path, precedence.to_string(), detail));
    }
    let level = spec.get("priorityLevelConfiguration").unwrap_or(&Value::Null);
    if str_field(level, "name").is_empty() {
        let path = "spec.priorityLevelConfiguration.name";
        errors.push(FieldError::required(path, "must reference a priority level"));
    }
    for (index, rule) in indexed_items(spec.get("rules")) {
        if indexed_items(rule.get("subjects")).next().is_none() {
            let detail = "subjects must contain at least one value";
            errors.push(FieldError::required(format!("spec.rules[{index}].subjects"), detail));
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::Kind;
    use crate::api::validation::validation_errors_on_create;

    #[test]
    fn validates_exempt_level_name_and_queue_limits() {
        let level = |spec: Value| {
            validation_errors_on_create(Kind::PriorityLevelConfiguration, json!({"spec": spec}))
        };
        let queuing = |config: Value| {
            let response = json!({"type": "Queue", "queuing": config});
            level(json!({"type": "Limited", "limited": {"limitResponse": response}})).len()
        };
        assert_eq!(queuing(json!({})), 0);
        assert_eq!(queuing(json!({"queues": 4_000_000_000_u64})), 1);
        assert_eq!(queuing(json!({"queues": 4, "handSize": 5})), 1);
        assert_eq!(queuing(json!({"queues": 10_000_000, "handSize": 9})), 1);
        assert_eq!(level(json!({"type": "Exempt"})).len(), 1);
    }

    #[test]
    fn flow_schema_requires_a_priority_level_and_subjects() {
        let schema = |spec: Value| {
            validation_errors_on_create(Kind::FlowSchema, json!({"spec": spec})).len()
        };
        let level = json!({"name": "a"});
        assert_eq!(schema(json!({"priorityLevelConfiguration": level, "rules": []})), 0);
        let first = json!({"priorityLevelConfiguration": level, "matchingPrecedence": 1});
        assert_eq!(schema(first), 1);
        assert_eq!(schema(json!({"rules": [{}]})), 3);
    }
}
