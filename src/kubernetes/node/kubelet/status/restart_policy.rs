//! Decides whether a container should be started or restarted.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/container/helpers.go `ShouldContainerBeRestarted`.

use serde_json::Value;

use crate::api::pod::RestartPolicy;
use crate::api::{Container, PodSpec};
use crate::wire::cri::RunState;

/// The state of a container's most recent run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LastRun {
    /// The container has never run, or the kubelet no longer has a record of its runs.
    #[default]
    Never,
    /// The runtime has the container, in an unknown state.
    Unknown,
    /// The state that the runtime reported.
    Known(RunState),
}

/// Whether a container should be started under the given restart policy.
///
/// Nothing starts in a pod that is being deleted. A container in an unknown state, or created but never
/// started, is always replaced.
pub const fn should_restart(newest: LastRun, policy: RestartPolicy, deleting: bool) -> bool {
    match newest {
        _ if deleting => false,
        LastRun::Never | LastRun::Unknown | LastRun::Known(RunState::Created) => true,
        LastRun::Known(RunState::Running { .. }) => false,
        LastRun::Known(RunState::Exited { code, .. }) => match policy {
            RestartPolicy::Always => true,
            RestartPolicy::OnFailure => code != 0,
            RestartPolicy::Never => false,
        },
    }
}

/// The action of the first restart rule that matches the exit code.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/pod/util.go `FindMatchingContainerRestartRule`.
pub(crate) fn matching_rule_action<'s>(
    spec: &'s PodSpec,
    container: &Container,
    code: i32,
) -> Option<&'s str> {
    // Restart rules require a container-level restart policy.
    container.restart_policy?;
    let lists = [("initContainers", &spec.init_containers), ("containers", &spec.containers)];
    let rules = lists.into_iter().find_map(|(list, containers)| {
        let index = containers.iter().position(|other| other.name == container.name)?;
        spec.rest.at(&format!("/{list}/{index}/restartPolicyRules"))?.as_array()
    })?;
    let matches = |rule: &&Value| {
        let values = rule.pointer("/exitCodes/values").and_then(Value::as_array);
        let is_listed = values
            .is_some_and(|values| values.iter().any(|value| value.as_i64() == Some(code.into())));
        is_listed == (rule.pointer("/exitCodes/operator").and_then(Value::as_str) == Some("In"))
    };
    rules.iter().find(matches)?.get("action")?.as_str()
}

/// The policy for a container that exited with `code`. A matching rule takes precedence, then the container's
/// policy, then the pod's.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/pod/util.go `ContainerShouldRestart`.
pub(crate) fn effective_restart_policy(
    spec: &PodSpec,
    container: &Container,
    code: Option<i32>,
) -> RestartPolicy {
    let Some(policy) = container.restart_policy else { return spec.restart_policy };
    let is_met = code.is_some_and(|code| matching_rule_action(spec, container, code).is_some());
    if is_met { RestartPolicy::Always } else { policy }
}

pub(crate) fn should_restart_after_exit(spec: &PodSpec, container: &Container, code: i32) -> bool {
    match effective_restart_policy(spec, container, Some(code)) {
        RestartPolicy::Always => true,
        RestartPolicy::OnFailure => code != 0,
        RestartPolicy::Never => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn container_rules_override_the_pod_restart_policy() {
        let rules = json!([{"action": "Restart", "exitCodes": {"operator": "In", "values": [42]}}]);
        let json = json!({"metadata": {"name": "p"}, "spec": {"restartPolicy": "Always",
            "containers": [{"name": "a", "image": "x"},
                {"name": "b", "image": "x", "restartPolicy": "Never", "restartPolicyRules": rules}]}});
        let pod = crate::api::Object::from_json(crate::api::Kind::Pod, json).expect("a pod");
        let spec = pod.pod_spec().expect("a pod has a spec");
        let restarts =
            |index: usize, code| should_restart_after_exit(spec, &spec.containers[index], code);
        assert!(restarts(0, 0) && restarts(0, 1) && restarts(1, 42));
        assert!(!restarts(1, 0) && !restarts(1, 1));
    }
}
