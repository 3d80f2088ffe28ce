//! Node declared features: the new kubelet features that a node declares and that a pod requires.
//!
//! Declared features matter when kubelets are older than the control plane, as in a cluster dump taken during
//! an upgrade.
//!
//! Simplified: covers only features that are on by default. Kubelet admission and pod resizing ignore them.
//! Source: kubernetes/component-helpers:nodedeclaredfeatures/features/registry.go, and `InferForScheduling` of each.

use serde_json::Value;

use crate::api::{PodSpec, Str};

const RESTART_ALL: Str = arcstr::literal!("RestartAllContainersOnContainerExits");

/// The features that kubelets declare since 1.36, sorted.
pub const DECLARED: [Str; 4] = [
    arcstr::literal!("ExtendWebSocketsToKubelet"),
    arcstr::literal!("InPlacePodLevelResourcesVerticalScaling"),
    arcstr::literal!("InPlacePodVerticalScalingInitContainers"),
    RESTART_ALL,
];

/// Returns the features that a node must declare to run the pod.
pub fn required_features(spec: &PodSpec) -> Vec<Str> {
    let restarts_all = |list: &str, index: usize| {
        let rules = spec.rest.at(&format!("/{list}/{index}/restartPolicyRules"));
        let mut rules = rules.and_then(Value::as_array).into_iter().flatten();
        rules.any(|rule| rule["action"] == "RestartAllContainers")
    };
    let lists = [("initContainers", &spec.init_containers), ("containers", &spec.containers)];
    let is_needed = lists.into_iter().any(|(list, containers)| {
        // A container can have restart rules only if it sets its own restart policy.
        let mut containers = containers
            .iter()
            .enumerate()
            .filter(|(_, container)| container.restart_policy.is_some());
        containers.any(|(index, _)| restarts_all(list, index))
    });
    is_needed.then_some(RESTART_ALL).into_iter().collect()
}
