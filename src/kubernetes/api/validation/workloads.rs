//! Validates Deployments and ReplicaSets, and the fields that other workloads share with them.
//!
//! Source: kubernetes/kubernetes:pkg/apis/apps/validation/validation.go.

use serde::Serialize;
use serde_json::Value;

use crate::api::deployment::{DeploymentStrategy, StrategyType};
use crate::api::name_syntax::is_percent;
use crate::api::pod::RestartPolicy;
use crate::api::{Deployment, IntOrString, LabelSelector, ObjectMeta, PodTemplateSpec, ReplicaSet};

use super::object_meta::{check_annotations, check_labels};
pub(crate) use super::pods::pod::check_spec;
use super::{FieldError, check_non_negative, selector};

pub(crate) fn check_deployment(deployment: &Deployment, errors: &mut Vec<FieldError>) {
    let spec = &deployment.spec;
    check_non_negative(spec.replicas, "spec.replicas", errors);
    check_selector(&deployment.metadata, &spec.selector, &spec.template, "deployment", errors);
    check_template(&spec.selector, &spec.template, errors);
    check_strategy(&spec.strategy, errors);
    check_non_negative(spec.min_ready_seconds, "spec.minReadySeconds", errors);
    check_non_negative(spec.revision_history_limit, "spec.revisionHistoryLimit", errors);
    if spec.progress_deadline_seconds <= spec.min_ready_seconds {
        let value = spec.progress_deadline_seconds.to_string();
        let detail = "must be greater than minReadySeconds";
        errors.push(FieldError::invalid("spec.progressDeadlineSeconds", value, detail));
    }
}

pub(crate) fn check_replica_set(set: &ReplicaSet, errors: &mut Vec<FieldError>) {
    let spec = &set.spec;
    check_non_negative(spec.replicas, "spec.replicas", errors);
    check_non_negative(spec.min_ready_seconds, "spec.minReadySeconds", errors);
    check_selector(&set.metadata, &spec.selector, &spec.template, "deployment", errors);
    check_template(&spec.selector, &spec.template, errors);
}

/// Validates a workload's selector. A missing selector matches nothing, unlike an empty one. `LabelSelector`
/// cannot represent a missing selector, so the REST layer stores a null in the unmodeled fields to mark it.
pub(crate) fn check_selector(
    meta: &ObjectMeta,
    selector: &LabelSelector,
    template: &PodTemplateSpec,
    owner: &str,
    errors: &mut Vec<FieldError>,
) {
    if selector.is_empty() && meta.rest.at("/spec/selector").is_some_and(Value::is_null) {
        // For a DaemonSet, upstream's `ValidateDaemonSetSpec` reports only that the selector does not match
        // the template.
        if owner != "daemonset" {
            errors.push(FieldError::required("spec.selector", ""));
        }
        errors.push(selector_mismatch(template));
    } else if selector.is_empty() {
        let detail = format!("empty selector is invalid for {owner}");
        errors.push(FieldError::invalid_json("spec.selector", selector, &detail));
    }
    selector::check_selector(selector, "spec.selector", errors);
}

fn selector_mismatch(template: &PodTemplateSpec) -> FieldError {
    let detail = "`selector` does not match template `labels`";
    FieldError::invalid_json("spec.template.metadata.labels", &template.metadata.labels, detail)
}

fn check_template(
    selector: &LabelSelector,
    template: &PodTemplateSpec,
    errors: &mut Vec<FieldError>,
) {
    check_template_meta(selector, template, errors);
    check_spec(&template.spec, "spec.template.spec", errors);
    check_long_running_template(template, "ReplicaSet", errors);
}

/// Validates a template's labels and annotations, and that it has no ephemeral containers.
pub(crate) fn check_template_meta(
    selector: &LabelSelector,
    template: &PodTemplateSpec,
    errors: &mut Vec<FieldError>,
) {
    let labels = &template.metadata.labels;
    if !selector.is_empty() && !selector.matches(labels) {
        errors.push(selector_mismatch(template));
    }
    let ephemeral = template.spec.rest.get("ephemeralContainers").and_then(Value::as_array);
    if ephemeral.is_some_and(|list| !list.is_empty()) {
        let path = "spec.template.spec.ephemeralContainers";
        let detail = "ephemeral containers not allowed in pod template";
        errors.push(FieldError::forbidden(path, detail));
    }
    check_labels(labels, "spec.template.labels", errors);
    let path = "spec.template.annotations";
    check_annotations(&template.metadata.annotations, path, errors);
}

/// Long-running workloads require `restartPolicy: Always` and no active deadline.
pub(crate) fn check_long_running_template(
    template: &PodTemplateSpec,
    owner: &str,
    errors: &mut Vec<FieldError>,
) {
    let path = "spec.template.spec.restartPolicy";
    match template.spec.restart_policy {
        RestartPolicy::Always => {}
        RestartPolicy::OnFailure => {
            errors.push(FieldError::not_supported(path, "OnFailure", &["Always"]));
        }
        RestartPolicy::Never => errors.push(FieldError::not_supported(path, "Never", &["Always"])),
    }
    if template.spec.active_deadline_seconds.is_some() {
        let detail = format!("activeDeadlineSeconds in {owner} is not Supported");
        let path = "spec.template.spec.activeDeadlineSeconds";
        errors.push(FieldError::forbidden(path, &detail));
    }
}

fn check_strategy(strategy: &DeploymentStrategy, errors: &mut Vec<FieldError>) {
    let path = "spec.strategy.rollingUpdate";
    match (strategy.kind, &strategy.rolling_update) {
        (StrategyType::Recreate, Some(_)) => {
            let detail = "may not be specified when strategy `type` is 'Recreate'";
            errors.push(FieldError::forbidden(path, detail));
        }
        (StrategyType::RollingUpdate, None) => {
            errors.push(FieldError::required(path, "this should be defaulted and never be nil"));
        }
        (StrategyType::Recreate, None) => {}
        (StrategyType::RollingUpdate, Some(update)) => {
            let unavailable = format!("{path}.maxUnavailable");
            check_int_or_percent(&update.max_unavailable, &unavailable, errors);
            check_int_or_percent(&update.max_surge, &format!("{path}.maxSurge"), errors);
            if is_zero(&update.max_unavailable) && is_zero(&update.max_surge) {
                let detail = "may not be 0 when `maxSurge` is 0";
                let value = &update.max_unavailable;
                errors.push(FieldError::invalid_json(&unavailable, value, detail));
            }
            check_max_100_percent(&update.max_unavailable, &unavailable, errors);
        }
    }
}

/// Source: as above, `IsNotMoreThan100Percent`.
pub(crate) fn check_max_100_percent(value: &IntOrString, path: &str, errors: &mut Vec<FieldError>) {
    let is_percent = matches!(value, IntOrString::String(_));
    if is_percent && value.scaled(100, false).is_ok_and(|value| value > 100) {
        errors.push(FieldError::invalid_json(path, value, "must not be greater than 100%"));
    }
}

pub(crate) fn is_zero(value: &IntOrString) -> bool {
    value.scaled(100, true) == Ok(0)
}

pub(crate) fn check_int_or_percent(value: &IntOrString, path: &str, errors: &mut Vec<FieldError>) {
    match value {
        IntOrString::Int(number) => check_non_negative(*number, path, errors),
        IntOrString::String(text) => {
            if !is_percent(text) {
                let detail = "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')";
                errors.push(FieldError::invalid_text(path, text, detail));
            }
        }
    }
}

/// The selector is immutable, because changing it could orphan the workload's pods.
pub(crate) fn check_selector_unchanged(
    new: &LabelSelector,
    stored: &LabelSelector,
    errors: &mut Vec<FieldError>,
) {
    check_immutable("selector", new, stored, errors);
}

/// Rejects a change to an immutable field of the spec.
/// Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go, `ValidateImmutableField`.
pub(crate) fn check_immutable<T: PartialEq + Serialize>(
    field: &str,
    new: &T,
    stored: &T,
    errors: &mut Vec<FieldError>,
) {
    if new != stored {
        errors.push(FieldError::invalid_json(format!("spec.{field}"), new, "field is immutable"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn validation_errors(spec: serde_json::Value) -> Vec<String> {
        let deployment = serde_json::from_value(json!({"spec": spec})).expect("a deployment");
        let mut errors = Vec::new();
        check_deployment(&deployment, &mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    fn pod_template(app: &str) -> serde_json::Value {
        json!({"metadata": {"labels": {"app": app}}, "spec": {"containers": [{"name": "c", "image": "x"}]}})
    }

    #[test]
    fn selector_must_match_template_labels() {
        let spec = json!({
            "selector": {"matchLabels": {"app": "web"}}, "template": pod_template("other"),
            "strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": "0%"}},
        });
        assert_eq!(
            validation_errors(spec),
            [
                "spec.template.metadata.labels: Invalid value: {\"app\":\"other\"}: `selector` does not match template `labels`",
                "spec.strategy.rollingUpdate.maxUnavailable: Invalid value: \"0%\": may not be 0 when `maxSurge` is 0",
            ]
        );
    }

    #[test]
    fn rejects_an_empty_selector() {
        let spec = json!({"template": pod_template("web"), "strategy": {"type": "Recreate"}});
        let want = "spec.selector: Invalid value: {}: empty selector is invalid for deployment";
        assert_eq!(validation_errors(spec), [want]);
    }
}
