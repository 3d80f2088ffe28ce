//! Validates pod updates. Only images and a few other fields are mutable, plus node selection while the pod
//! has scheduling gates.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodUpdate`
//! `ValidatePodSpecificAnnotationUpdates` `validateNodeAffinityMutation`.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::pod::{Affinity, NodeSelectorTerm};
use crate::api::{Container, LabelRequirement, Labels, Pod, PodSpec, Toleration};

use super::pod::{MIRROR, check_annotations, check_images, check_spec, check_token_projections};
use super::security_annotations::{APP_ARMOR, check_profiles};
use crate::validation::FieldError;

const IMMUTABLE: &str = "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

/// Checks that a pod update changes only mutable fields.
pub(crate) fn check_update(pod: &Pod, stored: &Pod, errors: &mut Vec<FieldError>) {
    let annotations = [&pod.metadata.annotations, &stored.metadata.annotations];
    let is_changed = pod.spec != stored.spec;
    if is_changed {
        check_spec(&pod.spec, "spec", errors);
        check_images(&pod.spec, errors);
        check_token_projections(&pod.spec, errors);
    }
    if is_changed || annotations[0] != annotations[1] {
        check_annotations(pod, errors);
        check_profiles(annotations[0], &pod.spec, "metadata.annotations", errors);
        check_immutable_annotations(annotations[0], annotations[1], errors);
    }
    if is_changed {
        check_spec_changes(&pod.spec, &stored.spec, errors);
    }
}

/// The mirror pod and AppArmor annotations must not change.
fn check_immutable_annotations(new: &Labels, old: &Labels, errors: &mut Vec<FieldError>) {
    let mut forbid = |key: &str, verb: &str| {
        let subject = match key {
            MIRROR => "mirror pod annotation",
            _ if key.starts_with(APP_ARMOR) => "AppArmor annotations",
            _ => return,
        };
        let path = format!("metadata.annotations[{key}]");
        errors.push(FieldError::forbidden(path, &format!("may not {verb} {subject}")));
    };
    for (key, _) in old.iter().filter(|(key, value)| new.get(key) != Some(value)) {
        forbid(key, "remove or update");
    }
    for (key, _) in new.iter().filter(|(key, _)| old.get(key).is_none()) {
        forbid(key, "add");
    }
}

fn check_spec_changes(new: &PodSpec, old: &PodSpec, errors: &mut Vec<FieldError>) {
    for (list, new, old) in [
        ("containers", &new.containers, &old.containers),
        ("initContainers", &new.init_containers, &old.init_containers),
    ] {
        if new.len() != old.len() {
            let detail = "pod updates may not add or remove containers";
            return errors.push(FieldError::forbidden(format!("spec.{list}"), detail));
        }
    }
    if !check_deadline(new.active_deadline_seconds, old.active_deadline_seconds, errors) {
        return;
    }
    let is_preserved = |existing: &Toleration| {
        let with = |seconds| Toleration { toleration_seconds: seconds, ..existing.clone() };
        new.tolerations.iter().any(|toleration| with(toleration.toleration_seconds) == *toleration)
    };
    if !old.tolerations.iter().all(is_preserved) {
        let detail = "existing toleration can not be modified except its tolerationSeconds";
        errors.push(FieldError::forbidden("spec.tolerations", detail));
    }
    for (index, gate) in new.scheduling_gates.iter().enumerate() {
        if !old.scheduling_gates.contains(gate) {
            let detail =
                format!("only deletion is allowed, but found new scheduling gate '{}'", gate.name);
            let path = format!("spec.schedulingGates[{index}].name");
            errors.push(FieldError::forbidden(path, &detail));
        }
    }
    let mut allowed = PodSpec {
        containers: merge_container_images(&new.containers, &old.containers),
        init_containers: merge_container_images(&new.init_containers, &old.init_containers),
        active_deadline_seconds: new.active_deadline_seconds,
        tolerations: new.tolerations.clone(),
        scheduling_gates: new.scheduling_gates.clone(),
        ..PodSpec::clone(old)
    };
    // An old pod may have a negative grace period, which means immediate termination.
    if old.termination_grace_period_seconds < 0 && new.termination_grace_period_seconds == 1 {
        allowed.termination_grace_period_seconds = 1;
    }
    if !old.scheduling_gates.is_empty() {
        check_gated_pod_update(new, old, errors);
        allowed.node_selector = new.node_selector.clone();
        if has_same_pod_affinity(new.affinity.as_deref(), old.affinity.as_deref()) {
            allowed.affinity = new.affinity.clone();
        }
    }
    if *new != allowed {
        errors.push(FieldError::forbidden("spec", IMMUTABLE));
    }
}

/// Checks that `activeDeadlineSeconds` only decreases. Returns whether validation should continue.
fn check_deadline(new: Option<i64>, old: Option<i64>, errors: &mut Vec<FieldError>) -> bool {
    let (value, detail) = match (new, old) {
        (Some(new), _) if !(0..=i64::from(i32::MAX)).contains(&new) => {
            (new.to_string(), "must be between 0 and 2147483647, inclusive")
        }
        (Some(new), Some(old)) if old < new => {
            (new.to_string(), "must be less than or equal to previous value")
        }
        (None, Some(_)) => {
            ("null".to_owned(), "must not update from a positive integer to nil value")
        }
        (Some(_) | None, _) => return true,
    };
    errors.push(FieldError::invalid("spec.activeDeadlineSeconds", value, detail));
    new.is_none()
}

/// A pod with scheduling gates may only narrow its node selector and node affinity.
fn check_gated_pod_update(new: &PodSpec, old: &PodSpec, errors: &mut Vec<FieldError>) {
    if old.node_selector.iter().any(|(key, value)| new.node_selector.get(key) != Some(value)) {
        let detail = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
        errors.push(FieldError::invalid_json("spec.nodeSelector", &new.node_selector, detail));
    }
    let (old, new) = (node_selector_terms(old), node_selector_terms(new));
    let path = "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";
    if !old.is_empty() && old.len() != new.len() {
        let detail = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
        let value: Value = new.iter().map(term_to_json).collect();
        let value = if new.is_empty() { "null".to_owned() } else { value.to_string() };
        return errors.push(FieldError::invalid(path, value, detail));
    }
    for (index, (old, new)) in old.iter().zip(new).enumerate() {
        let only_grows = old.is_empty() == new.is_empty()
            && new.match_expressions.starts_with(&old.match_expressions)
            && new.match_fields.starts_with(&old.match_fields);
        if !only_grows {
            let detail = "only additions are allowed (no mutations or deletions)";
            let value = term_to_json(new).to_string();
            errors.push(FieldError::invalid(format!("{path}[{index}]"), value, detail));
        }
    }
}

fn node_selector_terms(spec: &PodSpec) -> &[NodeSelectorTerm] {
    let nodes = spec.affinity.as_ref().and_then(|affinity| affinity.node_affinity.as_ref());
    let required = nodes
        .and_then(|affinity| affinity.required_during_scheduling_ignored_during_execution.as_ref());
    required.map_or(&[], |selector| &selector.node_selector_terms)
}

/// Serializes a term with Go field names, as the API server prints it.
fn term_to_json(term: &NodeSelectorTerm) -> Value {
    let to_json = |list: &[LabelRequirement]| match list {
        [] => Value::Null,
        _ => list
            .iter()
            .map(|req| json!({"Key": req.key, "Operator": req.operator, "Values": req.values}))
            .collect(),
    };
    json!({
        "MatchExpressions": to_json(&term.match_expressions), "MatchFields": to_json(&term.match_fields),
    })
}

/// Whether both the pod affinity and the pod anti-affinity are equal.
pub(crate) fn has_same_pod_affinity(new: Option<&Affinity>, old: Option<&Affinity>) -> bool {
    let pod_affinity = |affinity: &'_ Affinity| affinity.pod_affinity.clone();
    let anti_affinity = |affinity: &'_ Affinity| affinity.pod_anti_affinity.clone();
    new.and_then(pod_affinity) == old.and_then(pod_affinity)
        && new.and_then(anti_affinity) == old.and_then(anti_affinity)
}

/// Returns the stored containers with their images taken from `new`.
fn merge_container_images(new: &[Container], stored: &[Container]) -> Arc<[Container]> {
    let pairs = stored.iter().zip(new);
    pairs.map(|(old, new)| Container { image: new.image.clone(), ..old.clone() }).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn make_pod(spec: Value) -> Pod {
        serde_json::from_value(json!({"spec": spec})).expect("a pod")
    }

    fn count_errors(new: Value, old: &Value) -> usize {
        let mut errors = Vec::new();
        check_update(&make_pod(new), &make_pod(old.clone()), &mut errors);
        errors.len()
    }

    #[test]
    fn update_may_change_only_mutable_fields() {
        let old = json!({"containers": [{"name": "c", "image": "a"}]});
        assert_eq!(count_errors(json!({"containers": [{"name": "c", "image": "b"}]}), &old), 0);
        let with = |field: &str, value: Value| {
            let mut new = old.clone();
            new[field] = value;
            new
        };
        assert_eq!(count_errors(with("activeDeadlineSeconds", json!(9)), &old), 0);
        assert_eq!(count_errors(with("nodeName", json!("n1")), &old), 1);
        assert_eq!(count_errors(json!({"containers": [{"name": "d", "image": "a"}]}), &old), 1);
    }

    #[test]
    fn gated_pod_may_only_narrow_its_node_selector() {
        let gated = |selector: Value| {
            json!({"containers": [{"name": "c", "image": "a"}], "nodeSelector": selector,
                "schedulingGates": [{"name": "example.com/quota"}]})
        };
        let old = gated(json!({"disk": "ssd"}));
        assert_eq!(count_errors(gated(json!({"disk": "ssd", "zone": "a"})), &old), 0);
        assert_eq!(count_errors(gated(json!({"zone": "a"})), &old), 1);
    }
}
