//! Validation ratcheting: an update may keep an invalid value, so that a stricter rule does not
//! block changes to older objects.
//!
//! Labels, annotations and names are not among it: they must be valid whenever an object changes.
//!
//! Simplified: only rules that are checked here are forgiven.
//! Source: kubernetes/kubernetes:pkg/api/pod/util.go `GetValidationOptionsFromPodSpecAndMeta`,
//! pkg/registry/{apps/daemonset,batch/job,policy/poddisruptionbudget}/strategy.go,
//! pkg/apis/core/validation/validation.go `ValidationOptionsForPersistentVolume`.

use crate::api::{Kind, Object};

use super::FieldError;

/// Whether an error is one of a group.
type Group = fn(&FieldError) -> bool;

/// If the stored object has an error of the first group, those of the second are forgiven.
const PODS: &[(Group, Group)] = &[
    (is_of_neighbours, |own| is_of_neighbours(own) && is_value(own)),
    (is_of_nodes, is_of_nodes),
    (is_of_spreading, is_of_spreading),
    (is_spread_key, is_spread_key),
    (is_deletion_cost, is_deletion_cost),
    (is_odd_page, is_odd_page),
    (is_host_setting, is_host_setting),
];

/// The same for kinds whose own selector may have had values that no label has.
const SELECTORS: &[(Group, Group)] = &[(is_own_value, is_own_value)];

/// Drops the errors of a change that the stored object has a right to.
pub(super) fn forgive(stored: &Object, errors: &mut Vec<FieldError>) {
    if errors.is_empty() {
        return;
    }
    let selects = matches!(
        stored.kind(),
        Kind::DaemonSet
            | Kind::Job
            | Kind::PodDisruptionBudget
            | Kind::PersistentVolumeClaim
            | Kind::NetworkPolicy
            | Kind::MutatingWebhookConfiguration
            | Kind::ValidatingWebhookConfiguration
    );
    let rules = PODS.iter().chain(SELECTORS.iter().filter(|_| selects));
    let rules: Vec<_> = rules.filter(|(_, forgiven)| errors.iter().any(forgiven)).collect();
    if rules.is_empty() {
        return;
    }
    let mut known = Vec::new();
    stored.check(&mut known);
    for (before, forgiven) in rules {
        if known.iter().any(before) {
            errors.retain(|own| !forgiven(own));
        }
    }
}

/// A value in a list of them, where a selector compares with labels.
fn is_value(own: &FieldError) -> bool {
    own.path.contains(".matchExpressions[") && own.path.contains("].values[")
}

/// Anything in the selectors by which a pod looks for its neighbours.
fn is_of_neighbours(own: &FieldError) -> bool {
    let is_affinity = [".podAffinity.", ".podAntiAffinity."].iter().any(|it| own.path.contains(it));
    is_affinity && [".labelSelector.", ".namespaceSelector."].iter().any(|it| own.path.contains(it))
}

/// A value that no label of a node has, where the nodes of a pod or a volume are chosen.
fn is_of_nodes(own: &FieldError) -> bool {
    own.path.contains(".nodeAffinity.required") && is_value(own)
}

fn is_of_spreading(own: &FieldError) -> bool {
    own.path.contains(".topologySpreadConstraints[") && own.path.contains("].labelSelector.")
}

fn is_spread_key(own: &FieldError) -> bool {
    own.path.contains(".topologySpreadConstraints[") && own.path.contains("].matchLabelKeys")
}

fn is_deletion_cost(own: &FieldError) -> bool {
    own.path.ends_with(".annotations[controller.kubernetes.io/pod-deletion-cost]")
}

/// Huge pages that are asked for in parts.
fn is_odd_page(own: &FieldError) -> bool {
    own.detail.contains(" is not positive integer multiple of hugepages-")
}

/// A setting of the kernel that belongs to the machine, since the pod shares its network.
fn is_host_setting(own: &FieldError) -> bool {
    own.path.contains(".sysctls[") && own.detail.starts_with("may not be specified when 'host")
}

/// A value in the selector of the object itself.
fn is_own_value(own: &FieldError) -> bool {
    let of_pod =
        own.path.contains(".affinity.") || own.path.contains(".topologySpreadConstraints[");
    is_value(own) && !of_pod
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::validation::update;
    use crate::api::{Kind, Object};

    const BAD: &str = "no label!";

    /// What a change of a DaemonSet is refused for.
    fn refused(old: &Value, new: &Value) -> Vec<String> {
        let read = |changes: &Value| {
            let mut json = json!({"metadata": {"name": "a", "namespace": "b"}, "spec": {
                "selector": {"matchLabels": {"app": "a"}}, "template": {
                    "metadata": {"labels": {"app": "a"}}, "spec": {"containers": [{"name": "a", "image": "a",
                        "terminationMessagePolicy": "File", "imagePullPolicy": "Always"}]}}}});
            for (pointer, value) in changes.as_object().expect("changes") {
                let (parent, field) = pointer.rsplit_once('/').expect("a pointer");
                json.pointer_mut(parent).expect("a place")[field] = value.clone();
            }
            let mut object = Object::from_json(Kind::DaemonSet, json).expect("an object");
            object.complete();
            object
        };
        update(&read(new), &read(old)).iter().map(|own| own.path.clone()).collect()
    }

    fn near(value: &str) -> Value {
        json!({"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{
            "topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchExpressions": [
                {"key": "app", "operator": "In", "values": [value]}]}}]}})
    }

    fn on(value: &str) -> Value {
        json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {
            "nodeSelectorTerms": [{"matchExpressions": [
                {"key": "disk", "operator": "In", "values": [value]}]}]}}})
    }

    #[test]
    fn what_was_wrong_before_may_stay_wrong() {
        let place = "/spec/template/spec/affinity";
        for affinity in [near, on] {
            let (good, bad) = (json!({place: affinity("x")}), json!({place: affinity(BAD)}));
            assert_eq!(refused(&good, &bad).len(), 1);
            assert_eq!(refused(&bad, &bad), [""; 0]);
            // The other rule does not profit from it.
            let other = if affinity("") == near("") { on(BAD) } else { near(BAD) };
            assert_eq!(refused(&bad, &json!({place: other})).len(), 1);
        }
    }

    #[test]
    fn labels_must_always_be_valid() {
        let bad = json!({"/metadata/labels": {"app": BAD}});
        assert_eq!(refused(&bad, &bad), ["metadata.labels"]);
        let bad = json!({"/spec/template/spec/nodeSelector": {"disk": BAD}});
        assert_eq!(refused(&bad, &bad), ["spec.template.spec.nodeSelector"]);
    }
}
