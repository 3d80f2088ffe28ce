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

use super::object_meta::check_key;
use super::{FieldError, not_negative};

/// Most rules of a policy, and most conditions of a rule. Source: as above, `maxSuccessPolicyRule`,
/// `maxPodFailurePolicyRules`, `maxPodFailurePolicyOnPodConditionsPatterns`.
const RULES_MAX: usize = 20;
/// Most exit codes of a rule. Source: as above, `maxPodFailurePolicyOnExitCodesValues`.
const EXIT_CODES_MAX: usize = 255;
/// Longest list of indexes \[bytes\].
/// Source: as above, `maxJobSuccessPolicySucceededIndexesLimit`.
const INDEXES_BYTES_MAX: usize = 64 * 1024;

/// Rules about failed pods. Source: as above, `validatePodFailurePolicy`.
pub(super) fn check_failure(
    policy: &PodFailurePolicy,
    spec: &JobSpec,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    at_most(policy.rules.len(), RULES_MAX, format!("{path}.rules"), errors);
    for (place, rule) in policy.rules.iter().enumerate() {
        let path = format!("{path}.rules[{place}]");
        if rule.action == FailureAction::FailIndex && spec.backoff_limit_per_index.is_none() {
            let why = "requires the backoffLimitPerIndex to be set";
            errors.push(FieldError::invalid_text(format!("{path}.action"), "FailIndex", why));
        }
        if let Some(codes) = &rule.on_exit_codes {
            check_exit_codes(codes, spec, &format!("{path}.onExitCodes"), errors);
        }
        let conditions = &rule.on_pod_conditions;
        at_most(conditions.len(), RULES_MAX, format!("{path}.onPodConditions"), errors);
        for (place, condition) in conditions.iter().enumerate() {
            check_key(&condition.kind, &format!("{path}.onPodConditions[{place}].type"), errors);
        }
        let why = match (&rule.on_exit_codes, conditions.is_empty()) {
            (Some(_), false) => "specifying both OnExitCodes and OnPodConditions is not supported",
            (None, true) => "specifying one of OnExitCodes and OnPodConditions is required",
            (Some(_), true) | (None, false) => continue,
        };
        errors.push(FieldError::invalid(path, "", why));
    }
}

/// Source: as above, `validatePodFailurePolicyRuleOnExitCodes`.
fn check_exit_codes(codes: &OnExitCodes, spec: &JobSpec, path: &str, errors: &mut Vec<FieldError>) {
    if codes.operator.is_empty() {
        let why = "valid values: [\"In\" \"NotIn\"]";
        errors.push(FieldError::required(format!("{path}.operator"), why));
    } else if !["In", "NotIn"].contains(&codes.operator.as_str()) {
        let path = format!("{path}.operator");
        errors.push(FieldError::not_supported(path, &codes.operator, &["In", "NotIn"]));
    }
    if let Some(name) = &codes.container_name {
        let pod = &spec.template.spec;
        if !pod.containers.iter().chain(pod.init_containers.iter()).any(|it| it.name == *name) {
            let why = "must be one of the container or initContainer names in the pod template";
            errors.push(FieldError::invalid_text(format!("{path}.containerName"), name, why));
        }
    }
    let (path, values) = (format!("{path}.values"), &codes.values);
    if values.is_empty() {
        errors.push(FieldError::invalid(&path, "[]", "at least one value is required"));
    }
    at_most(values.len(), EXIT_CODES_MAX, &path, errors);
    let mut known = OrderedSet::new();
    for (place, value) in values.iter().enumerate() {
        let path = format!("{path}[{place}]");
        if codes.operator == "In" && *value == 0 {
            let why = "must not be 0 for the In operator";
            errors.push(FieldError::invalid(&path, "0", why));
        }
        if !known.insert(value) {
            let value = value.to_string();
            errors.push(FieldError { value, ..FieldError::duplicate(path, "") });
        }
    }
    if !values.is_sorted() {
        let shown: Vec<String> = values.iter().map(ToString::to_string).collect();
        let shown = format!("[{}]", shown.join(","));
        errors.push(FieldError::invalid(path, shown, "must be ordered"));
    }
}

/// When an indexed Job is complete early. Source: as above, `validateSuccessPolicy`.
pub(super) fn check_success(
    policy: &SuccessPolicy,
    completions: i32,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let path = format!("{path}.rules");
    if policy.rules.is_empty() {
        let why = "at least one rules must be specified when the successPolicy is specified";
        errors.push(FieldError::required(&path, why));
    }
    at_most(policy.rules.len(), RULES_MAX, &path, errors);
    for (place, rule) in policy.rules.iter().enumerate() {
        check_success_rule(rule, completions, &format!("{path}[{place}]"), errors);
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
        let why = "at least one of succeededCount or succeededIndexes must be specified";
        errors.push(FieldError::required(path, why));
    }
    let mut total = None;
    if let Some(indexes) = &rule.succeeded_indexes {
        let path = format!("{path}.succeededIndexes");
        if indexes.len() > INDEXES_BYTES_MAX {
            errors.push(FieldError::too_long(&path, INDEXES_BYTES_MAX));
        }
        let count = count_indexes(indexes, completions);
        total = Some(*count.as_ref().unwrap_or(&0));
        if let Err(why) = count {
            let why = format!("error parsing succeededIndexes: {why}");
            errors.push(FieldError::invalid_text(path, indexes, &why));
        }
    }
    let Some(count) = rule.succeeded_count else { return };
    let path = format!("{path}.succeededCount");
    not_negative(count, &path, errors);
    let mut most = |most: i64, of: &str| {
        if i64::from(count) > most {
            let why = format!("must be less than or equal to {most} (the number of {of})");
            errors.push(FieldError::invalid(&path, count.to_string(), &why));
        }
    };
    most(completions.into(), "specified completions");
    if let Some(total) = total {
        most(total, "indexes in the specified succeededIndexes field");
    }
}

/// How many indexes `0,2-4` names.
///
/// Errors: what is no index below `completions`, or does not stand in ascending order. Source: as
/// above, `validateIndexesFormat`, `parseIndexInterval`.
fn count_indexes(text: &str, completions: i32) -> Result<i64, String> {
    let (mut total, mut last) = (0, None);
    for part in text.split(',').filter(|_| !text.is_empty()) {
        let ends: Vec<&str> = part.split('-').collect();
        if ends.len() > 2 {
            return Err(format!(
                "the fragment {part:?} violates the requirement that an index interval can have at most two parts separated by '-'"
            ));
        }
        for (place, end) in ends.into_iter().enumerate() {
            let index: i64 = end
                .parse()
                .map_err(|_| format!("cannot convert string to integer for index: {end:?}"))?;
            if index >= completions.into() {
                return Err(format!("too large index: {end:?}"));
            }
            if let Some(last) = last.filter(|last| *last >= index) {
                return Err(format!("non-increasing order, previous: {last}, current: {index}"));
            }
            // The second end stands for all behind the first one.
            total += if place == 0 { 1 } else { index - last.unwrap_or(index) };
            last = Some(index);
        }
    }
    Ok(total)
}

fn at_most(count: usize, most: usize, path: impl Into<String>, errors: &mut Vec<FieldError>) {
    if count > most {
        errors.push(FieldError::too_many(path, count, most));
    }
}

/// A policy as the API server prints it: by the names of its own fields.
pub(super) fn show_success(policy: &SuccessPolicy) -> String {
    let show = |rule: &SuccessPolicyRule| {
        let (indexes, count) = (json(&rule.succeeded_indexes), json(&rule.succeeded_count));
        format!("{{\"SucceededIndexes\":{indexes},\"SucceededCount\":{count}}}")
    };
    let rules: Vec<String> = policy.rules.iter().map(show).collect();
    format!("{{\"Rules\":[{}]}}", rules.join(","))
}

/// As [`show_success`].
pub(super) fn show_failure(policy: &PodFailurePolicy) -> String {
    let show_codes = |codes: &OnExitCodes| {
        let (name, values) = (json(&codes.container_name), json(&codes.values));
        let operator = &codes.operator;
        format!("{{\"ContainerName\":{name},\"Operator\":{operator:?},\"Values\":{values}}}")
    };
    let show = |rule: &PodFailurePolicyRule| {
        let codes = rule.on_exit_codes.as_ref().map_or("null".to_owned(), show_codes);
        let conditions = rule
            .on_pod_conditions
            .iter()
            .map(|own| format!("{{\"Type\":{:?},\"Status\":{}}}", own.kind, json(&own.status)));
        let conditions = match conditions.collect::<Vec<_>>() {
            all if all.is_empty() => "null".to_owned(),
            all => format!("[{}]", all.join(",")),
        };
        let action = json(&rule.action);
        format!("{{\"Action\":{action},\"OnExitCodes\":{codes},\"OnPodConditions\":{conditions}}}")
    };
    let rules: Vec<String> = policy.rules.iter().map(show).collect();
    format!("{{\"Rules\":[{}]}}", rules.join(","))
}

fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).unwrap_or_default()
}
