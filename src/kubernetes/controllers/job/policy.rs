//! A Job's pod failure policy, and the success policy of an Indexed Job.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/{pod_failure_policy,success_policy}.go.

use crate::api::job::PodReplacementPolicy;
use crate::api::job_policy::{
    FailureAction, OnExitCodes, OnPodCondition, PodFailurePolicy, SuccessPolicy,
};
use crate::api::{Job, Pod, PodPhase};

use super::completion_indexes::IndexIntervals;

/// The result of applying the pod failure policy to a failed pod.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FailurePolicyMatch {
    /// The failure message, if the Job must fail.
    pub fails_job: Option<String>,
    /// Whether the failure counts toward the backoff limit.
    pub counts: bool,
    /// The rule's action, when one matched.
    pub action: Option<FailureAction>,
}

/// Whether terminating pods are replaced only once they have failed.
pub fn should_replace_only_failed(job: &Job) -> bool {
    job.spec.pod_replacement_policy == Some(PodReplacementPolicy::Failed)
        || job.spec.pod_failure_policy.is_some()
}

/// Whether a pod counts as failed. A terminating pod counts as failed if the Job replaces such pods
/// immediately.
pub fn is_failed(pod: &Pod, job: &Job) -> bool {
    let terminating = pod.metadata.is_terminating() && pod.status.phase != PodPhase::Succeeded;
    pod.status.phase == PodPhase::Failed || terminating && !should_replace_only_failed(job)
}

/// Applies the first rule that matches the failed pod.
pub fn match_failure_policy(policy: Option<&PodFailurePolicy>, pod: &Pod) -> FailurePolicyMatch {
    let rules = policy.map_or(&[][..], |policy| &policy.rules);
    for (index, rule) in rules.iter().enumerate() {
        let found = match &rule.on_exit_codes {
            Some(codes) => match_exit_codes(pod, codes).map(|(container, code)| {
                format!(
                    "Container {container} for pod {}/{} failed with exit code {code}",
                    pod.metadata.namespace, pod.metadata.name
                )
            }),
            None => match_pod_conditions(pod, &rule.on_pod_conditions).map(|kind| {
                let meta = &pod.metadata;
                format!("Pod {}/{} has condition {kind}", meta.namespace, meta.name)
            }),
        };
        let Some(found) = found else { continue };
        let action = rule.action;
        let text = || format!("{found} matching {action:?} rule at index {index}");
        return FailurePolicyMatch {
            fails_job: (action == FailureAction::FailJob).then(text),
            counts: action != FailureAction::Ignore,
            action: Some(action),
        };
    }
    FailurePolicyMatch { fails_job: None, counts: true, action: None }
}

/// The first container with a nonzero exit code that matches the rule.
fn match_exit_codes<'p>(pod: &'p Pod, rule: &OnExitCodes) -> Option<(&'p str, i32)> {
    let status = &pod.status;
    let statuses = status.container_statuses.iter().chain(&status.init_container_statuses);
    let named = |name: &str| rule.container_name.as_ref().is_none_or(|expected| expected == name);
    statuses.filter(|status| named(&status.name)).find_map(|status| {
        let code = status.state.terminated.as_ref()?.exit_code;
        let listed = rule.values.contains(&code);
        let matches = if rule.operator == "In" { listed } else { !listed };
        (code != 0 && matches).then_some((status.name.as_str(), code))
    })
}

fn match_pod_conditions<'p>(pod: &'p Pod, rules: &[OnPodCondition]) -> Option<&'p str> {
    let matches = |condition: &&crate::api::Condition| {
        rules.iter().any(|rule| rule.kind == condition.kind && rule.status == condition.status)
    };
    pod.status.conditions.0.iter().find(matches).map(|found| found.kind.as_str())
}

/// The index of the first satisfied rule. At least one index must have succeeded.
pub fn match_success_policy(
    policy: &SuccessPolicy,
    completions: i32,
    done: &IndexIntervals,
) -> Option<usize> {
    if done.total() == 0 {
        return None;
    }
    policy.rules.iter().position(|rule| match (&rule.succeeded_indexes, rule.succeeded_count) {
        (Some(text), count) => {
            let required = IndexIntervals::parse(text, completions);
            let found = required.common(done);
            required.total() > 0
                && (found == required.total() || count.is_some_and(|count| found >= count))
        }
        (None, Some(count)) => done.total() >= count,
        (None, None) => false,
    })
}
