//! Node declared features: the new kubelet features that a node declares and that a pod requires.
//!
//! They matter where kubelets are older than the control plane, as in the dump of a cluster during its upgrade.
//!
//! Simplified: only features that are on by default. Neither a kubelet's admission nor a resize looks at them.
//! Source: kubernetes/component-helpers:nodedeclaredfeatures/features/registry.go, and `InferForScheduling` of each.

use serde_json::Value;

use crate::api::{PodSpec, Str};

const RESTART_ALL: Str = arcstr::literal!("RestartAllContainersOnContainerExits");

/// What a kubelet declares since 1.36, sorted.
pub const DECLARED: [Str; 4] = [
    arcstr::literal!("ExtendWebSocketsToKubelet"),
    arcstr::literal!("InPlacePodLevelResourcesVerticalScaling"),
    arcstr::literal!("InPlacePodVerticalScalingInitContainers"),
    RESTART_ALL,
];

/// The features that a node must declare to get such a pod.
#[must_use]
pub fn required(spec: &PodSpec) -> Vec<Str> {
    let restarts_all = |list: &str, place: usize| {
        let rules = spec.rest.at(&format!("/{list}/{place}/restartPolicyRules"));
        let mut rules = rules.and_then(Value::as_array).into_iter().flatten();
        rules.any(|rule| rule["action"] == "RestartAllContainers")
    };
    let lists = [("initContainers", &spec.init_containers), ("containers", &spec.containers)];
    let is_needed = lists.into_iter().any(|(list, all)| {
        // Only a container with a policy of its own can have rules.
        let mut all = all.iter().enumerate().filter(|(_, own)| own.restart_policy.is_some());
        all.any(|(place, _)| restarts_all(list, place))
    });
    is_needed.then_some(RESTART_ALL).into_iter().collect()
}
