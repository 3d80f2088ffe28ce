//! Validates label selectors and node selectors.
//!
//! Source: kubernetes/apimachinery:pkg/apis/meta/v1/validation/validation.go
//! `ValidateLabelSelector`; kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidateNodeSelectorTerm`.

use serde_json::Value;

use crate::api::pod::NodeSelectorTerm;
use crate::api::{LabelRequirement, LabelSelector, Operator, json_deserializer};

use super::object_meta::{check_dns_subdomain, check_label_key, check_label_value, check_labels};
use super::{FieldError, indexed_items, str_field};

const UNKNOWN_OPERATOR: &str = "not a valid selector operator";

pub(super) fn check_selector(selector: &LabelSelector, path: &str, errors: &mut Vec<FieldError>) {
    if !selector.match_labels.is_empty() {
        check_labels(&selector.match_labels, &format!("{path}.matchLabels"), errors);
    }
    for (index, requirement) in selector.match_expressions.iter().enumerate() {
        let path = format!("{path}.matchExpressions[{index}]");
        if matches!(requirement.operator, Operator::Gt | Operator::Lt) {
            let operator = format!("{:?}", requirement.operator);
            let path = format!("{path}.operator");
            errors.push(FieldError::invalid_text(path, &operator, UNKNOWN_OPERATOR));
        }
        check_requirement(requirement, &path, errors);
    }
}

/// Validates a label selector that is stored as JSON and may have an unknown operator.
pub(super) fn check_json_selector(selector: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Ok(selector) = json_deserializer::read::<LabelSelector>(selector) {
        return check_selector(&selector, path, errors);
    }
    for (index, requirement) in indexed_items(selector.get("matchExpressions")) {
        if json_deserializer::read::<LabelRequirement>(requirement).is_err() {
            let path = format!("{path}.matchExpressions[{index}].operator");
            errors.push(FieldError::invalid_text(
                path,
                str_field(requirement, "operator"),
                UNKNOWN_OPERATOR,
            ));
        }
    }
}

/// Validates a node selector term. Values are checked only if it is `required`.
pub(super) fn check_node_term(
    term: &NodeSelectorTerm,
    required: bool,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    for (index, requirement) in term.match_expressions.iter().enumerate() {
        let path = format!("{path}.matchExpressions[{index}]");
        let before = errors.len();
        check_requirement(requirement, &path, errors);
        if !required {
            // Preferred terms may have any values.
            let values = format!("{path}.values[");
            let new_errors = errors.split_off(before);
            errors.extend(new_errors.into_iter().filter(|error| !error.path.starts_with(&values)));
        }
    }
    for (index, requirement) in term.match_fields.iter().enumerate() {
        check_node_field(requirement, &format!("{path}.matchFields[{index}]"), errors);
    }
}

fn check_node_field(requirement: &LabelRequirement, path: &str, errors: &mut Vec<FieldError>) {
    match requirement.operator {
        Operator::In | Operator::NotIn if requirement.values.len() != 1 => {
            let detail =
                "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
            errors.push(FieldError::required(format!("{path}.values"), detail));
        }
        Operator::In | Operator::NotIn => {
            check_dns_subdomain(format!("{path}.values[0]"), &requirement.values[0], errors);
        }
        Operator::Exists | Operator::DoesNotExist | Operator::Gt | Operator::Lt => {
            let operator = format!("{:?}", requirement.operator);
            let path = format!("{path}.operator");
            errors.push(FieldError::invalid_text(path, &operator, UNKNOWN_OPERATOR));
        }
    }
    if requirement.key != "metadata.name" {
        let detail = "not a valid field selector key";
        errors.push(FieldError::invalid_text(format!("{path}.key"), &requirement.key, detail));
    }
}

fn check_requirement(requirement: &LabelRequirement, path: &str, errors: &mut Vec<FieldError>) {
    let values = || format!("{path}.values");
    match requirement.operator {
        Operator::In | Operator::NotIn if requirement.values.is_empty() => {
            let detail = "must be specified when `operator` is 'In' or 'NotIn'";
            errors.push(FieldError::required(values(), detail));
        }
        Operator::Exists | Operator::DoesNotExist if !requirement.values.is_empty() => {
            let detail = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
            errors.push(FieldError::forbidden(values(), detail));
        }
        Operator::Gt | Operator::Lt if requirement.values.len() != 1 => {
            let detail = "must be specified single value when `operator` is 'Lt' or 'Gt'";
            errors.push(FieldError::required(values(), detail));
        }
        Operator::In
        | Operator::NotIn
        | Operator::Exists
        | Operator::DoesNotExist
        | Operator::Gt
        | Operator::Lt => {}
    }
    check_label_key(&requirement.key, &format!("{path}.key"), errors);
    for (index, value) in requirement.values.iter().enumerate() {
        check_label_value(value, &format!("{path}.values[{index}]"), errors);
    }
}
