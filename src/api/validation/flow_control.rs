//! Validates API Priority and Fairness objects: FlowSchemas and PriorityLevelConfigurations.
//!
//! Source: kubernetes/kubernetes:pkg/apis/flowcontrol/validation/validation.go.

use serde_json::Value;

use crate::api::Stored;

use super::field_rule_engine::Rule::{
    Alone, Between, Fields, Label, Optional, Required, Subdomain, With, Word,
};
use super::field_rule_engine::{NEEDED, Row};
use super::object_meta::{no_label, no_subdomain};
use super::{FieldError, items, text};

/// `priorityLevelConfigurationQueuingMaxQueues`
const QUEUES_MAX: i64 = 10_000_000;
/// `FlowSchemaMaxMatchingPrecedence`
const PRECEDENCE_MAX: i64 = 10_000;
/// As many hands as a hash can tell apart.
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

/// The rules of single fields of a PriorityLevelConfiguration.
pub(super) const LEVEL: &[Row] =
    &[("spec.limited", &[Fields(SHARES)]), ("spec.exempt", &[Fields(SHARES)])];

const SHARES: &[Row] = &[
    ("nominalConcurrencyShares", &[Between(0, i64::MAX, "must be a non-negative integer")]),
    ("lendablePercent", &[Between(0, 100, "must be between 0 and 100, inclusive")]),
    (
        "borrowingLimitPercent",
        &[Between(0, i64::MAX, "if specified, must be a non-negative integer")],
    ),
];

/// The same of a FlowSchema.
pub(super) const SCHEMA: &[Row] = &[
    ("spec.priorityLevelConfiguration.name", &[Optional, Subdomain]),
    ("spec.distinguisherMethod.type", &[NEEDED, Word(&["ByNamespace", "ByUser"])]),
    ("spec.rules[]", &[Fields(RULE), With(check_covers)]),
];

const RULE: &[Row] = &[
    ("subjects[]", &[With(check_subject)]),
    ("subjects[].kind", &[NEEDED, Word(&["Group", "ServiceAccount", "User"])]),
    ("subjects[].user.name", &[NEEDED]),
    ("subjects[].group.name", &[NEEDED]),
    ("subjects[].serviceAccount.name", &[NEEDED, With(check_account)]),
    (
        "subjects[].serviceAccount.namespace",
        &[Required("must specify namespace for service account"), Label],
    ),
    ("resourceRules[]", &[Fields(ACTIONS), With(check_namespaces)]),
    (
        "resourceRules[].apiGroups",
        &[Required("resource rules must supply at least one api group"), Alone("api groups")],
    ),
    (
        "resourceRules[].resources",
        &[Required("resource rules must supply at least one resource"), Alone("resources")],
    ),
    ("resourceRules[].namespaces", &[Alone("namespaces")]),
    ("nonResourceRules[]", &[Fields(ACTIONS)]),
    (
        "nonResourceRules[].nonResourceURLs",
        &[Required("nonResourceURLs must contain at least one value"), Alone("non-resource URLs")],
    ),
    ("nonResourceRules[].nonResourceURLs[]", &[With(check_url)]),
];

const ACTIONS: &[Row] = &[
    ("verbs", &[Required("verbs must contain at least one value"), Alone("verbs")]),
    ("verbs[]", &[Word(&VERBS)]),
];

fn check_covers(rule: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if ["resourceRules", "nonResourceRules"].iter().all(|own| items(rule.get(own)).next().is_none())
    {
        let why = "at least one of resourceRules and nonResourceRules has to be non-empty";
        errors.push(FieldError::required(path, why));
    }
}

/// A subject has the field of its kind, and no other.
fn check_subject(subject: &Value, path: &str, errors: &mut Vec<FieldError>) {
    for (kind, field) in
        [("User", "user"), ("Group", "group"), ("ServiceAccount", "serviceAccount")]
    {
        let (is_it, at) = (text(subject, "kind") == kind, format!("{path}.{field}"));
        if is_it && subject.get(field).is_none() {
            let why = format!("{field} is required when subject kind is '{kind}'");
            errors.push(FieldError::required(at, &why));
        } else if !is_it && subject.get(field).is_some() {
            let why = format!("{field} is forbidden when subject kind is not '{kind}'");
            errors.push(FieldError::forbidden(at, &why));
        }
    }
}

fn check_account(name: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if name != "*" {
        no_subdomain(path, name.as_str().unwrap_or_default(), errors);
    }
}

fn check_namespaces(rule: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if items(rule.get("namespaces")).next().is_none() && rule["clusterScope"] != true {
        let why = "resource rules that are not cluster scoped must supply at least one namespace";
        errors.push(FieldError::required(format!("{path}.namespaces"), why));
    }
    for (place, name) in items(rule.get("namespaces")).filter(|(_, name)| *name != "*") {
        no_label(format!("{path}.namespaces[{place}]"), name.as_str().unwrap_or_default(), errors);
    }
}

/// Source: `ValidateNonResourceURLPath`.
fn check_url(url: &Value, path: &str, errors: &mut Vec<FieldError>) {
    let why = match url.as_str().unwrap_or_default() {
        "*" => return,
        "" => "must not be empty",
        own if !own.starts_with('/') => "must start with slash",
        own if own.contains(' ') => "must not contain white-space",
        own if own.contains("//") => "must not contain double slash",
        own if own.strip_suffix("/*").unwrap_or(own).contains('*') => {
            "wildcard can only do suffix matching"
        }
        _ => return,
    };
    errors.push(FieldError::invalid_json(path, url, why));
}

/// A number of an object; `usual` where it is left out.
fn number(of: &Value, field: &str, usual: i64) -> i64 {
    of.get(field).and_then(Value::as_i64).filter(|own| *own != 0).unwrap_or(usual)
}

/// Checks a PriorityLevelConfiguration.
pub(super) fn check_level(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/spec").unwrap_or(&Value::Null);
    let kind = text(spec, "type");
    if (own.metadata.name == "exempt") != (kind == "Exempt") {
        let why = "type must be 'Exempt' if and only if name is 'exempt'";
        errors.push(FieldError::invalid_text("spec.type", kind, why));
    }
    for (own, other) in [("Exempt", "limited"), ("Limited", "exempt")] {
        if kind == own && spec.get(other).is_some() {
            let why = format!("must be nil if the type is {own}");
            errors.push(FieldError::forbidden(format!("spec.{other}"), &why));
        }
    }
    match kind {
        "Exempt" => {}
        "Limited" => check_response(spec, errors),
        _ => errors.push(FieldError::not_supported("spec.type", kind, &["Exempt", "Limited"])),
    }
}

/// What becomes of requests for which there is no seat.
fn check_response(spec: &Value, errors: &mut Vec<FieldError>) {
    let response = spec.pointer("/limited/limitResponse").unwrap_or(&Value::Null);
    let path = format!("{RESPONSE}.queuing");
    match (text(response, "type"), response.get("queuing")) {
        ("Reject", None) => {}
        ("Reject", Some(_)) => {
            let why = "must be nil if limited.limitResponse.type is not Limited";
            errors.push(FieldError::forbidden(path, why));
        }
        ("Queue", None) => {
            let why = "must not be empty if limited.limitResponse.type is Limited";
            errors.push(FieldError::required(path, why));
        }
        ("Queue", Some(own)) => check_queuing(own, errors),
        (other, _) => {
            let path = format!("{RESPONSE}.type");
            errors.push(FieldError::not_supported(path, other, &["Queue", "Reject"]));
        }
    }
}

fn check_queuing(own: &Value, errors: &mut Vec<FieldError>) {
    let (length, queues) = (number(own, "queueLengthLimit", 50), number(own, "queues", 64));
    let hand = number(own, "handSize", 8);
    let hands = || i128::from(queues).checked_pow(u32::try_from(hand).unwrap_or(u32::MAX));
    let wrong = if length < 1 {
        ("queueLengthLimit", length, "must be positive")
    } else if queues < 1 {
        ("queues", queues, "must be positive")
    } else if queues > QUEUES_MAX {
        ("queues", queues, "must not be greater than 10000000")
    } else if hand < 1 {
        ("handSize", hand, "must be positive")
    } else if hand > queues {
        ("handSize", hand, "should not be greater than queues (the number of queues)")
    } else if hands().is_none_or(|hands| hands > HANDS_MAX) {
        ("handSize", hand, "required entropy bits should not be greater than 60")
    } else {
        return;
    };
    let (field, value, why) = wrong;
    let path = format!("{RESPONSE}.queuing.{field}");
    errors.push(FieldError::invalid(path, value.to_string(), why));
}

/// Checks a FlowSchema.
pub(super) fn check_schema(own: &Stored, errors: &mut Vec<FieldError>) {
    let spec = own.at("/spec").unwrap_or(&Value::Null);
    let precedence = number(spec, "matchingPrecedence", 1_000);
    let why = match precedence {
        ..1 => "must be a positive value",
        1 if own.metadata.name != "exempt" => {
            "only the schema named 'exempt' may have matchingPrecedence 1"
        }
        1..=PRECEDENCE_MAX => "",
        _ => "must not be greater than 10000",
    };
    if !why.is_empty() {
        let path = "spec.matchingPrecedence";
        errors.push(FieldError::invalid(path, precedence.to_string(), why));
    }
    let level = spec.get("priorityLevelConfiguration").unwrap_or(&Value::Null);
    if text(level, "name").is_empty() {
        let path = "spec.priorityLevelConfiguration.name";
        errors.push(FieldError::required(path, "must reference a priority level"));
    }
    for (place, rule) in items(spec.get("rules")) {
        if items(rule.get("subjects")).next().is_none() {
            let why = "subjects must contain at least one value";
            errors.push(FieldError::required(format!("spec.rules[{place}].subjects"), why));
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::Kind;
    use crate::api::validation::said;

    #[test]
    fn only_the_level_exempt_is_exempt_and_queues_have_bounds() {
        let level = |spec: Value| said(Kind::PriorityLevelConfiguration, json!({"spec": spec}));
        let queuing = |own: Value| {
            let response = json!({"type": "Queue", "queuing": own});
            level(json!({"type": "Limited", "limited": {"limitResponse": response}})).len()
        };
        assert_eq!(queuing(json!({})), 0);
        assert_eq!(queuing(json!({"queues": 4_000_000_000_u64})), 1);
        assert_eq!(queuing(json!({"queues": 4, "handSize": 5})), 1);
        assert_eq!(queuing(json!({"queues": 10_000_000, "handSize": 9})), 1);
        assert_eq!(level(json!({"type": "Exempt"})).len(), 1);
    }

    #[test]
    fn a_schema_names_its_level_and_its_subjects() {
        let schema = |spec: Value| said(Kind::FlowSchema, json!({"spec": spec})).len();
        let level = json!({"name": "a"});
        assert_eq!(schema(json!({"priorityLevelConfiguration": level, "rules": []})), 0);
        let first = json!({"priorityLevelConfiguration": level, "matchingPrecedence": 1});
        assert_eq!(schema(first), 1);
        assert_eq!(schema(json!({"rules": [{}]})), 3);
    }
}
