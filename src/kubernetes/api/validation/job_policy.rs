//! Validates a Job's pod failure policy and success policy.
//!
//! Source: kubernetes/kubernetes:pkg/apis/batch/validation/validation.go.

use serde::Serialize;

use crate::api::job::JobSpec;
use crate::api::job_policy::{
    FailureAction, OnExitCodes, PodFailurePolicy, PodFailurePolicyRule, SuccessPolicy,
    SuccessPolicyRule,
};
use crate::kernel::OrderedSet;

use super::object_meta::check_label_key;
use super::{FieldError, check_non_negative};

/// The maximum number of rules per policy and of conditions per rule. Source: as above,
/// `maxSuccessPolicyRule`, `maxPodFailurePolicyRules`, `maxPodFailurePolicyOnPodConditionsPatterns`.
const RULES_MAX: usize = 20;
/// Source: as above, `maxPodFailurePolicyOnExitCodesValues`.
const EXIT_CODES_MAX: usize = 255;
/// The maximum length of `succeededIndexes`.
/// Source: as above, `maxJobSuccessPolicySucceededIndexesLimit`.
const INDEXES_BYTES_MAX: usize = 64 * 1024;

/// Source: as above, `validatePodFailurePolicy`.
pub(super) fn check_pod_failure_policy(
    policy: &PodFailurePolicy,
    spec: &JobSpec,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    check_max_items(policy.rules.len(), RULES_MAX, format!("{path}.rules"), errors);
    for (position, rule) in policy.rules.iter().enumerate() {
        let path = format!("{path}.rules[{position}]");
        if rule.action == FailureAction::FailIndex && spec.backoff_limit_per_index.is_none() {
            let detail = "requires the backoffLimitPerIndex to be set";
            errors.push(FieldError::invalid_text(format!("{path}.action"), "FailIndex", detail));
        }
        if let Some(codes) = &rule.on_exit_codes {
            check_exit_codes(codes, spec, &format!("{path}.onExitCodes"), errors);
        }
        let conditions = &rule.on_pod_conditions;
        check_max_items(conditions.len(), RULES_MAX, format!("{path}.onPodConditions"), errors);
        for (position, condition) in conditions.iter().enumerate() {
            check_label_key(
                &condition.kind,
                &format!("{path}.onPodConditions[{position}].type"),
                errors,
            );
        }
        let detail = match (&rule.on_exit_codes, conditions.is_empty()) {
            (Some(_), false) => "specifying both OnExitCodes and OnPodConditions is not supported",
            (None, true) => "specifying one of OnExitCodes and OnPodConditions is required",
            (Some(_), true) | (None, false) => continue,
        };
        errors.push(FieldError::invalid(path, "", detail));
    }
}

/// Source: as above, `validatePodFailurePolicyRuleOnExitCodes`.
fn check_exit_codes(codes: &OnExitCodes, spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    if codes.operator.is_empty() {
        let detail = "valid values: [\"In\" \"NotIn\"]";
        errors.push(FieldError::required(format!("{path}.operator"), detail));
    } else if !["In", "NotIn"].contains(&codes.operator.as_str()) {
        let path = format!("{path}.operator");
        errors.push(FieldError::not_supported(path, &codes.operator, &["In", "NotIn"]));
    }
    if let Some(name) = &codes.container_name {
        let pod = &spec.template.spec;
        if !pod
            .containers
            .iter()
            .chain(pod.init_containers.iter())
            .any(|container| container.name == *name)
        {
            let detail = "must be one of the container or initContainer names in the pod template";
            errors.push(FieldError::invalid_text(format!("{path}.containerName"), name, detail));
        }
    }
    let (path, values) = (format!("{path}.values"), &codes.values);
    if values.is_empty() {
        errors.push(FieldError::invalid(&path, "[]", "at least one value is required"));
    }
    check_max_items(values.len(), EXIT_CODES_MAX, &path, errors);
    let mut unique = OrderedSet::new();
    for (position, value) in values.iter().enumerate() {
        let path = format!("{path}[{position}]");
        if codes.operator == "In" && *value == 0 {
            let detail = "must not be 0 for the In operator";
            errors.push(FieldError::invalid(&path, "0", detail));
        }
        if !unique.insert(value) {
            let value = value.to_string();
            errors.push(FieldError { value, ..FieldError::duplicate(path, "") });
        }
    }
    if !values.is_sorted() {
        let listed: Vec<String> = values.iter().map(ToString::to_string).collect();
        let listed = format!("[{}]", listed.join(","));
        errors.push(FieldError::invalid(path, listed, "must be ordered"));
    }
}

/// Source: as above, `validateSuccessPolicy`.
pub(super) fn check_success_policy(
    policy: &SuccessPolicy,
    completions: i32,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let path = format!("{path}.rules");
    if policy.rules.is_empty() {
        let detail = "at least one rules must be specified when the successPolicy is specified";
        errors.push(FieldError::required(&path, detail));
    }
    check_max_items(policy.rules.len(), RULES_MAX, &path, errors);
    for (position, rule) in policy.rules.iter().enumerate() {
        check_success_rule(rule, completions, &format!("{path}[{position}]"), errors);
    }
}

/// Source: as above, `validateSuccessPolicyRule`.
fn check_success_rule(
    rule: &SuccessPolicyRule,
    completions: i32,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    if rule.succeeded_indexes.is_none() && rule.succeeded_count.is_none() {
        let detail = "at least one of succeededCount or succeededIndexes must be specified";
        errors.push(FieldError::required(path, detail));
    }
    let mut total = None;
    if let Some(indexes) = &rule.succeeded_indexes {
        let path = format!("{path}.succeededIndexes");
        if indexes.len() > INDEXES_BYTES_MAX {
            errors.push(FieldError::too_long(&path, INDEXES_BYTES_MAX));
        }
        let count = count_indexes(indexes, completions);
        total = Some(*count.as_ref().unwrap_or(&0));
        if let Err(detail) = count {
            let detail = format!("error parsing succeededIndexes: {detail}");
            errors.push(FieldError::invalid_text(path, indexes, &detail));
        }
    }
    let Some(count) = rule.succeeded_count else { return };
    let path = format!("{path}.succeededCount");
    check_non_negative(count, &path, errors);
    let mut check_max = |max: i64, noun: &str| {
        if i64::from(count) > max {
            let detail = format!("must be less than or equal to {max} (the number of {noun})");
            errors.push(FieldError::invalid(&path, count.to_string(), &detail));
        }
    };
    check_max(completions.into(), "specified completions");
    if let Some(total) = total {
        check_max(total, "indexes in the specified succeededIndexes field");
    }
}

/// Counts the indexes in a list such as `0,2-4`.
///
/// Errors: an index is malformed, not below `completions`, or out of order. Source: as above,
/// `validateIndexesFormat`, `parseIndexInterval`.
fn count_indexes(text: &str, completions: i32) -> Result<i64, String> {
    let (mut total, mut last) = (0, None);
    for part in text.split(',').filter(|_| !text.is_empty()) {
        let bounds: Vec<&str> = part.split('-').collect();
        if bounds.len() > 2 {
            return Err(format!(
                "the fragment {part:?} violates the requirement that an index interval can have at most two parts separated by '-'"
            ));
        }
        for (position, bound) in bounds.into_iter().enumerate() {
            let index: i64 = bound
                .parse()
                .map_err(|_| format!("cannot convert string to integer for index: {bound:?}"))?;
            if index >= completions.into() {
                return Err(format!("too large index: {bound:?}"));
            }
            if let Some(last) = last.filter(|last| *last >= index) {
                return Err(format!("non-increasing order, previous: {last}, current: {index}"));
            }
            // For the end of an interval, count all of the interval's indexes except the first, which was
            // already counted.
            total += if position == 0 { 1 } else { index - last.unwrap_or(index) };
            last = Some(index);
        }
    }
    Ok(total)
}

fn check_max_items(
    count: usize,
    max: usize,
    path: impl Into<String>,
    errors: &mut Vec<FieldError>,
) {
    if count > max {
        errors.push(FieldError::too_many(path, count, max));
    }
}

/// Formats a policy like the API server, with Go field names.
pub(super) fn format_success_policy(policy: &SuccessPolicy) -> String {
    let show = |rule: &SuccessPolicyRule| {
        let (indexes, count) = (to_json(&rule.succeeded_indexes), to_json(&rule.succeeded_count));
        format!("{{\"SucceededIndexes\":{indexes},\"SucceededCount\":{count}}}")
    };
    let rules: Vec<String> = policy.rules.iter().map(show).collect();
    format!("{{\"Rules\":[{}]}}", rules.join(","))
}

/// Like [`format_success_policy`], for a pod failure policy.
pub(super) fn format_failure_policy(policy: &PodFailurePolicy) -> String {
    let show_codes = |codes: &OnExitCodes| {
        let (name, values) = (to_json(&codes.container_name), to_json(&codes.values));
        let operator = &codes.operator;
        format!("{{\"ContainerName\":{name},\"Operator\":{operator:?},\"Values\":{values}}}")
    };
    let show = |rule: &PodFailurePolicyRule| {
        let codes = rule.on_exit_codes.as_ref().map_or("null".to_owned(), show_codes);
        let conditions = rule.on_pod_conditions.iter().map(|pattern| {
            format!("{{\"Type\":{:?},\"Status\":{}}}", pattern.kind, to_json(&pattern.status))
        });
        let conditions = match conditions.collect::<Vec<_>>() {
            items if items.is_empty() => "null".to_owned(),
            items => format!("[{}]", items.join(",")),
        };
        let action = to_json(&rule.action);
        format!("{{\"Action\":{action},\"OnExitCodes\":{codes},\"OnPodConditions\":{conditions}}}")
    };
    let rules: Vec<String> = policy.rules.iter().map(show).collect();
    format!("{{\"Rules\":[{}]}}", rules.join(","))
}

fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).unwrap_or_default()
}
