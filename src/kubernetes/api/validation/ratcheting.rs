//! Validation ratcheting: an update may keep an invalid value, so that a stricter rule does not
//! block changes to older objects.
//!
//! Labels, annotations and names are not ratcheted: they must be valid on every update.
//!
//! Simplified: only the rules that Prova validates are ratcheted.
//! Source: kubernetes/kubernetes:pkg/api/pod/util.go `GetValidationOptionsFromPodSpecAndMeta`,
//! pkg/registry/{apps/daemonset,batch/job,policy/poddisruptionbudget}/strategy.go,
//! pkg/apis/core/validation/validation.go `ValidationOptionsForPersistentVolume`.

use crate::api::{Kind, Object};

use super::FieldError;

type ErrorPredicate = fn(&FieldError) -> bool;

/// If the stored object has an error that matches the first predicate, errors that match the second are
/// ignored.
const POD_RULES: &[(ErrorPredicate, ErrorPredicate)] = &[
    (is_pod_affinity_selector_error, |error| {
        is_pod_affinity_selector_error(error) && is_selector_value_error(error)
    }),
    (is_node_affinity_value_error, is_node_affinity_value_error),
    (is_spread_selector_error, is_spread_selector_error),
    (is_spread_key_error, is_spread_key_error),
    (is_deletion_cost_error, is_deletion_cost_error),
    (is_indivisible_huge_pages_error, is_indivisible_huge_pages_error),
    (is_host_sysctl_error, is_host_sysctl_error),
];

/// The rules for kinds whose selector may already contain invalid label values.
const SELECTOR_RULES: &[(ErrorPredicate, ErrorPredicate)] =
    &[(is_object_selector_error, is_object_selector_error)];

/// Removes the update errors that are tolerated because the stored object was already invalid.
pub(super) fn drop_ratcheted_errors(stored: &Object, errors: &mut Vec<FieldError>) {
    if errors.is_empty() {
        return;
    }
    let has_selector = matches!(
        stored.kind(),
        Kind::DaemonSet
            | Kind::Job
            | Kind::PodDisruptionBudget
            | Kind::PersistentVolumeClaim
            | Kind::NetworkPolicy
            | Kind::MutatingWebhookConfiguration
            | Kind::ValidatingWebhookConfiguration
    );
    let rules = POD_RULES.iter().chain(SELECTOR_RULES.iter().filter(|_| has_selector));
    let rules: Vec<_> = rules.filter(|(_, is_ignored)| errors.iter().any(is_ignored)).collect();
    if rules.is_empty() {
        return;
    }
    let mut old_errors = Vec::new();
    stored.check(&mut old_errors);
    for (is_trigger, is_ignored) in rules {
        if old_errors.iter().any(is_trigger) {
            errors.retain(|error| !is_ignored(error));
        }
    }
}

fn is_selector_value_error(error: &FieldError) -> bool {
    error.path.contains(".matchExpressions[") && error.path.contains("].values[")
}

fn is_pod_affinity_selector_error(error: &FieldError) -> bool {
    let is_affinity =
        [".podAffinity.", ".podAntiAffinity."].iter().any(|part| error.path.contains(part));
    is_affinity
        && [".labelSelector.", ".namespaceSelector."].iter().any(|part| error.path.contains(part))
}

fn is_node_affinity_value_error(error: &FieldError) -> bool {
    error.path.contains(".nodeAffinity.required") && is_selector_value_error(error)
}

fn is_spread_selector_error(error: &FieldError) -> bool {
    error.path.contains(".topologySpreadConstraints[") && error.path.contains("].labelSelector.")
}

fn is_spread_key_error(error: &FieldError) -> bool {
    error.path.contains(".topologySpreadConstraints[") && error.path.contains("].matchLabelKeys")
}

fn is_deletion_cost_error(error: &FieldError) -> bool {
    error.path.ends_with(".annotations[controller.kubernetes.io/pod-deletion-cost]")
}

fn is_indivisible_huge_pages_error(error: &FieldError) -> bool {
    error.detail.contains(" is not positive integer multiple of hugepages-")
}

/// Matches a sysctl that is forbidden because the pod shares a host namespace.
fn is_host_sysctl_error(error: &FieldError) -> bool {
    error.path.contains(".sysctls[") && error.detail.starts_with("may not be specified when 'host")
}

fn is_object_selector_error(error: &FieldError) -> bool {
    let in_pod_spec =
        error.path.contains(".affinity.") || error.path.contains(".topologySpreadConstraints[");
    is_selector_value_error(error) && !in_pod_spec
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::validation::validate_update;
    use crate::api::{Kind, Object};

    const INVALID_LABEL: &str = "no label!";

    /// The field paths of the validation errors of a DaemonSet update.
    fn update_error_paths(old: &Value, new: &Value) -> Vec<String> {
        let read = |changes: &Value| {
            let mut json = json!({"metadata": {"name": "a", "namespace": "b"}, "spec": {
                "selector": {"matchLabels": {"app": "a"}}, "template": {
                    "metadata": {"labels": {"app": "a"}}, "spec": {"containers": [{"name": "a", "image": "a",
                        "terminationMessagePolicy": "File", "imagePullPolicy": "Always"}]}}}});
            for (pointer, value) in changes.as_object().expect("changes") {
                let (parent, field) = pointer.rsplit_once('/').expect("a pointer");
                json.pointer_mut(parent).expect("a parent")[field] = value.clone();
            }
            let mut object = Object::from_json(Kind::DaemonSet, json).expect("an object");
            object.complete();
            object
        };
        validate_update(&read(new), &read(old)).iter().map(|error| error.path.clone()).collect()
    }

    fn pod_anti_affinity(value: &str) -> Value {
        json!({"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{
            "topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchExpressions": [
                {"key": "app", "operator": "In", "values": [value]}]}}]}})
    }

    fn node_affinity(value: &str) -> Value {
        json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {
            "nodeSelectorTerms": [{"matchExpressions": [
                {"key": "disk", "operator": "In", "values": [value]}]}]}}})
    }

    #[test]
    fn update_may_keep_an_already_invalid_value() {
        let pointer = "/spec/template/spec/affinity";
        for affinity in [pod_anti_affinity, node_affinity] {
            let (good, bad) =
                (json!({pointer: affinity("x")}), json!({pointer: affinity(INVALID_LABEL)}));
            assert_eq!(update_error_paths(&good, &bad).len(), 1);
            assert_eq!(update_error_paths(&bad, &bad), [""; 0]);
            // Tolerating an existing error in one affinity rule must not allow a new error in the other
            // rule.
            let other = if affinity("") == pod_anti_affinity("") {
                node_affinity(INVALID_LABEL)
            } else {
                pod_anti_affinity(INVALID_LABEL)
            };
            assert_eq!(update_error_paths(&bad, &json!({pointer: other})).len(), 1);
        }
    }

    #[test]
    fn labels_must_always_be_valid() {
        let bad = json!({"/metadata/labels": {"app": INVALID_LABEL}});
        assert_eq!(update_error_paths(&bad, &bad), ["metadata.labels"]);
        let bad = json!({"/spec/template/spec/nodeSelector": {"disk": INVALID_LABEL}});
        assert_eq!(update_error_paths(&bad, &bad), ["spec.template.spec.nodeSelector"]);
    }
}
