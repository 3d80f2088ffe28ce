//! Decides whether a container should be started or restarted.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/container/helpers.go `ShouldContainerBeRestarted`.

use serde_json::Value;

use crate::api::pod::RestartPolicy;
use crate::api::{Container, PodSpec};
use crate::wire::cri::RunState;

/// What is known of the newest run of a container.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LastRun {
    /// It never ran (or everything about its runs is forgotten).
    #[default]
    Never,
    /// The runtime knows it, but not how it is.
    Unknown,
    /// The runtime knows how it is.
    Known(RunState),
}

/// Whether a container is to be started, by the restart policy of its pod.
///
/// A pod that is being deleted starts nothing; a run that nobody can tell of, or that was made
/// and never started, is replaced in any case.
#[must_use]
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

/// The action of the first of a container's rules that is about the exit code `code`.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/pod/util.go `FindMatchingContainerRestartRule`.
pub(super) fn action<'s>(spec: &'s PodSpec, container: &Container, code: i32) -> Option<&'s str> {
    // Only a container with a policy of its own can have rules.
    container.restart_policy?;
    let lists = [("initContainers", &spec.init_containers), ("containers", &spec.containers)];
    let rules = lists.into_iter().find_map(|(list, all)| {
        let place = all.iter().position(|it| it.name == container.name)?;
        spec.rest.at(&format!("/{list}/{place}/restartPolicyRules"))?.as_array()
    })?;
    let means = |rule: &&Value| {
        let values = rule.pointer("/exitCodes/values").and_then(Value::as_array);
        let has = values.is_some_and(|all| all.iter().any(|own| own.as_i64() == Some(code.into())));
        has == (rule.pointer("/exitCodes/operator").and_then(Value::as_str) == Some("In"))
    };
    rules.iter().find(means)?.get("action")?.as_str()
}

/// By which policy a container is started again that ended with `code`: a rule of its own about that
/// code, its own policy, its pod's.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/pod/util.go `ContainerShouldRestart`.
#[must_use]
pub(super) fn policy_after(
    spec: &PodSpec,
    container: &Container,
    code: Option<i32>,
) -> RestartPolicy {
    let Some(own) = container.restart_policy else { return spec.restart_policy };
    let is_met = code.is_some_and(|code| action(spec, container, code).is_some());
    if is_met { RestartPolicy::Always } else { own }
}

/// Whether a container is started again that ended with `code`.
#[must_use]
pub(super) fn starts_again(spec: &PodSpec, container: &Container, code: i32) -> bool {
    match policy_after(spec, container, Some(code)) {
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
    fn a_containers_own_rules_come_before_its_pods_policy() {
        let rules = json!([{"action": "Restart", "exitCodes": {"operator": "In", "values": [42]}}]);
        let json = json!({"metadata": {"name": "p"}, "spec": {"restartPolicy": "Always",
            "containers": [{"name": "a", "image": "x"},
                {"name": "b", "image": "x", "restartPolicy": "Never", "restartPolicyRules": rules}]}});
        let pod = crate::api::Object::from_json(crate::api::Kind::Pod, json).expect("a pod");
        let spec = pod.pod_spec().expect("a pod has a spec");
        let again = |place: usize, code| starts_again(spec, &spec.containers[place], code);
        assert!(again(0, 0) && again(0, 1) && again(1, 42));
        assert!(!again(1, 0) && !again(1, 1));
    }
}
