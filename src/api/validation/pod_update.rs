//! Validates pod updates: images and a few other fields may change, and more while the pod has
//! scheduling gates.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodUpdate`
//! `ValidatePodSpecificAnnotationUpdates` `validateNodeAffinityMutation`.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::pod::{Affinity, NodeSelectorTerm};
use crate::api::{Container, Labels, Pod, PodSpec, Requirement, Toleration};

use super::FieldError;
use super::pod::{MIRROR, check_annotations, check_images, check_spec, check_tokens};
use super::security_annotations::{APP_ARMOR, check_profiles};

const IMMUTABLE: &str = "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

/// Checks that nothing changes in a pod that may not.
pub(crate) fn check_update(pod: &Pod, stored: &Pod, errors: &mut Vec<FieldError>) {
    let annotations = [&pod.metadata.annotations, &stored.metadata.annotations];
    let is_changed = pod.spec != stored.spec;
    if is_changed {
        check_spec(&pod.spec, "spec", errors);
        check_images(&pod.spec, errors);
        check_tokens(&pod.spec, errors);
    }
    if is_changed || annotations[0] != annotations[1] {
        check_annotations(pod, errors);
        check_profiles(annotations[0], &pod.spec, "metadata.annotations", errors);
        check_kept(annotations[0], annotations[1], errors);
    }
    if is_changed {
        check_changes(&pod.spec, &stored.spec, errors);
    }
}

/// Annotations that say how a pod runs stay as they are.
fn check_kept(new: &Labels, old: &Labels, errors: &mut Vec<FieldError>) {
    let mut say = |key: &str, does: &str| {
        let what = match key {
            MIRROR => "mirror pod annotation",
            _ if key.starts_with(APP_ARMOR) => "AppArmor annotations",
            _ => return,
        };
        let path = format!("metadata.annotations[{key}]");
        errors.push(FieldError::forbidden(path, &format!("may not {does} {what}")));
    };
    for (key, _) in old.iter().filter(|(key, value)| new.get(key) != Some(value)) {
        say(key, "remove or update");
    }
    for (key, _) in new.iter().filter(|(key, _)| old.get(key).is_none()) {
        say(key, "add");
    }
}

fn check_changes(new: &PodSpec, old: &PodSpec, errors: &mut Vec<FieldError>) {
    for (list, new, old) in [
        ("containers", &new.containers, &old.containers),
        ("initContainers", &new.init_containers, &old.init_containers),
    ] {
        if new.len() != old.len() {
            let why = "pod updates may not add or remove containers";
            return errors.push(FieldError::forbidden(format!("spec.{list}"), why));
        }
    }
    if !check_deadline(new.active_deadline_seconds, old.active_deadline_seconds, errors) {
        return;
    }
    let stays = |known: &Toleration| {
        let with = |seconds| Toleration { toleration_seconds: seconds, ..known.clone() };
        new.tolerations.iter().any(|own| with(own.toleration_seconds) == *own)
    };
    if !old.tolerations.iter().all(stays) {
        let why = "existing toleration can not be modified except its tolerationSeconds";
        errors.push(FieldError::forbidden("spec.tolerations", why));
    }
    for (place, gate) in new.scheduling_gates.iter().enumerate() {
        if !old.scheduling_gates.contains(gate) {
            let why =
                format!("only deletion is allowed, but found new scheduling gate '{}'", gate.name);
            let path = format!("spec.schedulingGates[{place}].name");
            errors.push(FieldError::forbidden(path, &why));
        }
    }
    let mut allowed = PodSpec {
        containers: with_images(&new.containers, &old.containers),
        init_containers: with_images(&new.init_containers, &old.init_containers),
        active_deadline_seconds: new.active_deadline_seconds,
        tolerations: new.tolerations.clone(),
        scheduling_gates: new.scheduling_gates.clone(),
        ..PodSpec::clone(old)
    };
    // An old pod may have a negative time, which means at once.
    if old.termination_grace_period_seconds < 0 && new.termination_grace_period_seconds == 1 {
        allowed.termination_grace_period_seconds = 1;
    }
    if !old.scheduling_gates.is_empty() {
        check_gated(new, old, errors);
        allowed.node_selector = new.node_selector.clone();
        if same_neighbours(new.affinity.as_deref(), old.affinity.as_deref()) {
            allowed.affinity = new.affinity.clone();
        }
    }
    if *new != allowed {
        errors.push(FieldError::forbidden("spec", IMMUTABLE));
    }
}

/// A pod's life is only made shorter; whether the rest is looked at.
fn check_deadline(new: Option<i64>, old: Option<i64>, errors: &mut Vec<FieldError>) -> bool {
    let (value, why) = match (new, old) {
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
    errors.push(FieldError::invalid("spec.activeDeadlineSeconds", value, why));
    new.is_none()
}

/// A pod that waits at a gate may be sent to fewer nodes than before.
fn check_gated(new: &PodSpec, old: &PodSpec, errors: &mut Vec<FieldError>) {
    if old.node_selector.iter().any(|(key, value)| new.node_selector.get(key) != Some(value)) {
        let why = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
        errors.push(FieldError::invalid_json("spec.nodeSelector", &new.node_selector, why));
    }
    let (old, new) = (terms(old), terms(new));
    let path = "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";
    if !old.is_empty() && old.len() != new.len() {
        let why = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
        let shown: Value = new.iter().map(show_term).collect();
        let shown = if new.is_empty() { "null".to_owned() } else { shown.to_string() };
        return errors.push(FieldError::invalid(path, shown, why));
    }
    for (place, (old, new)) in old.iter().zip(new).enumerate() {
        let only_grows = old.is_empty() == new.is_empty()
            && new.match_expressions.starts_with(&old.match_expressions)
            && new.match_fields.starts_with(&old.match_fields);
        if !only_grows {
            let why = "only additions are allowed (no mutations or deletions)";
            let shown = show_term(new).to_string();
            errors.push(FieldError::invalid(format!("{path}[{place}]"), shown, why));
        }
    }
}

fn terms(spec: &PodSpec) -> &[NodeSelectorTerm] {
    let nodes = spec.affinity.as_ref().and_then(|own| own.node_affinity.as_ref());
    let required =
        nodes.and_then(|own| own.required_during_scheduling_ignored_during_execution.as_ref());
    required.map_or(&[], |own| &own.node_selector_terms)
}

/// A term as the API server prints it: by the names of its own fields.
fn show_term(term: &NodeSelectorTerm) -> Value {
    let all = |list: &[Requirement]| match list {
        [] => Value::Null,
        _ => list
            .iter()
            .map(|own| json!({"Key": own.key, "Operator": own.operator, "Values": own.values}))
            .collect(),
    };
    json!({
        "MatchExpressions": all(&term.match_expressions), "MatchFields": all(&term.match_fields),
    })
}

/// Whether two pods say the same about their neighbours.
pub(super) fn same_neighbours(new: Option<&Affinity>, old: Option<&Affinity>) -> bool {
    let next_to = |own: &'_ Affinity| own.pod_affinity.clone();
    let away_from = |own: &'_ Affinity| own.pod_anti_affinity.clone();
    new.and_then(next_to) == old.and_then(next_to)
        && new.and_then(away_from) == old.and_then(away_from)
}

/// The stored containers with the new images.
fn with_images(new: &[Container], stored: &[Container]) -> Arc<[Container]> {
    let pairs = stored.iter().zip(new);
    pairs.map(|(own, new)| Container { image: new.image.clone(), ..own.clone() }).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn pod(spec: Value) -> Pod {
        serde_json::from_value(json!({"spec": spec})).expect("a pod")
    }

    fn count(new: Value, old: &Value) -> usize {
        let mut errors = Vec::new();
        check_update(&pod(new), &pod(old.clone()), &mut errors);
        errors.len()
    }

    #[test]
    fn only_images_and_few_things_more_may_change() {
        let old = json!({"containers": [{"name": "c", "image": "a"}]});
        assert_eq!(count(json!({"containers": [{"name": "c", "image": "b"}]}), &old), 0);
        let with = |field: &str, value: Value| {
            let mut new = old.clone();
            new[field] = value;
            new
        };
        assert_eq!(count(with("activeDeadlineSeconds", json!(9)), &old), 0);
        assert_eq!(count(with("nodeName", json!("n1")), &old), 1);
        assert_eq!(count(json!({"containers": [{"name": "d", "image": "a"}]}), &old), 1);
    }

    #[test]
    fn a_pod_at_a_gate_may_be_bound_to_fewer_nodes() {
        let gated = |selector: Value| {
            json!({"containers": [{"name": "c", "image": "a"}], "nodeSelector": selector,
                "schedulingGates": [{"name": "example.com/quota"}]})
        };
        let old = gated(json!({"disk": "ssd"}));
        assert_eq!(count(gated(json!({"disk": "ssd", "zone": "a"})), &old), 0);
        assert_eq!(count(gated(json!({"zone": "a"})), &old), 1);
    }
}
