//! Validates label selectors and node selectors.
//!
//! Source: kubernetes/apimachinery:pkg/apis/meta/v1/validation/validation.go
//! `ValidateLabelSelector`; kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidateNodeSelectorTerm`.

use serde_json::Value;

use crate::api::pod::NodeSelectorTerm;
use crate::api::{LabelSelector, Operator, Requirement, json_deserializer};

use super::object_meta::{check_key, check_labels, check_value, no_subdomain};
use super::{FieldError, items, text};

const UNKNOWN_OPERATOR: &str = "not a valid selector operator";

/// Checks a label selector.
pub(super) fn check_selector(selector: &LabelSelector, path: &str, errors: &mut Vec<FieldError>) {
    if !selector.match_labels.is_empty() {
        check_labels(&selector.match_labels, &format!("{path}.matchLabels"), errors);
    }
    for (place, wanted) in selector.match_expressions.iter().enumerate() {
        let path = format!("{path}.matchExpressions[{place}]");
        if matches!(wanted.operator, Operator::Gt | Operator::Lt) {
            let shown = format!("{:?}", wanted.operator);
            let path = format!("{path}.operator");
            errors.push(FieldError::invalid_text(path, &shown, UNKNOWN_OPERATOR));
        }
        check_requirement(wanted, &path, errors);
    }
}

/// The same for one that is kept as JSON, and may have an operator that there is not.
pub(super) fn check_written_selector(selector: &Value, path: &str, errors: &mut Vec<FieldError>) {
    if let Ok(selector) = json_deserializer::read::<LabelSelector>(selector) {
        return check_selector(&selector, path, errors);
    }
    for (place, wanted) in items(selector.get("matchExpressions")) {
        if json_deserializer::read::<Requirement>(wanted).is_err() {
            let path = format!("{path}.matchExpressions[{place}].operator");
            errors.push(FieldError::invalid_text(path, text(wanted, "operator"), UNKNOWN_OPERATOR));
        }
    }
}

/// Checks a term about nodes; `required` ones are looked at more closely.
pub(super) fn check_node_term(
    term: &NodeSelectorTerm,
    required: bool,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    for (place, wanted) in term.match_expressions.iter().enumerate() {
        let path = format!("{path}.matchExpressions[{place}]");
        let before = errors.len();
        check_requirement(wanted, &path, errors);
        if !required {
            // Values of preferences may be anything.
            let values = format!("{path}.values[");
            let known = errors.split_off(before);
            errors.extend(known.into_iter().filter(|error| !error.path.starts_with(&values)));
        }
    }
    for (place, wanted) in term.match_fields.iter().enumerate() {
        check_node_field(wanted, &format!("{path}.matchFields[{place}]"), errors);
    }
}

fn check_node_field(wanted: &Requirement, path: &str, errors: &mut Vec<FieldError>) {
    match wanted.operator {
        Operator::In | Operator::NotIn if wanted.values.len() != 1 => {
            let why =
                "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
            errors.push(FieldError::required(format!("{path}.values"), why));
        }
        Operator::In | Operator::NotIn => {
            no_subdomain(format!("{path}.values[0]"), &wanted.values[0], errors);
        }
        Operator::Exists | Operator::DoesNotExist | Operator::Gt | Operator::Lt => {
            let shown = format!("{:?}", wanted.operator);
            let path = format!("{path}.operator");
            errors.push(FieldError::invalid_text(path, &shown, UNKNOWN_OPERATOR));
        }
    }
    if wanted.key != "metadata.name" {
        let why = "not a valid field selector key";
        errors.push(FieldError::invalid_text(format!("{path}.key"), &wanted.key, why));
    }
}

fn check_requirement(wanted: &Requirement, path: &str, errors: &mut Vec<FieldError>) {
    let values = || format!("{path}.values");
    match wanted.operator {
        Operator::In | Operator::NotIn if wanted.values.is_empty() => {
            let why = "must be specified when `operator` is 'In' or 'NotIn'";
            errors.push(FieldError::required(values(), why));
        }
        Operator::Exists | Operator::DoesNotExist if !wanted.values.is_empty() => {
            let why = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
            errors.push(FieldError::forbidden(values(), why));
        }
        Operator::Gt | Operator::Lt if wanted.values.len() != 1 => {
            let why = "must be specified single value when `operator` is 'Lt' or 'Gt'";
            errors.push(FieldError::required(values(), why));
        }
        Operator::In
        | Operator::NotIn
        | Operator::Exists
        | Operator::DoesNotExist
        | Operator::Gt
        | Operator::Lt => {}
    }
    check_key(&wanted.key, &format!("{path}.key"), errors);
    for (place, value) in wanted.values.iter().enumerate() {
        check_value(value, &format!("{path}.values[{place}]"), errors);
    }
}
