//! A Job's pod failure policy, and the success policy of an Indexed Job.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/{pod_failure_policy,success_policy}.go.

use crate::api::job::PodReplacementPolicy;
use crate::api::job_policy::{
    FailureAction, OnExitCodes, OnPodCondition, PodFailurePolicy, SuccessPolicy,
};
use crate::api::{Job, Pod, PodPhase};

use super::completion_indexes::Indexes;

/// What follows from a failed pod.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Judgement {
    /// The Job fails, for this reason.
    pub fails_job: Option<String>,
    /// Whether the failure counts.
    pub counts: bool,
    /// The rule's action, when one matched.
    pub action: Option<FailureAction>,
}

/// Whether a pod that is being deleted gets a successor only when it has ended.
#[must_use]
pub fn replaces_only_failed(job: &Job) -> bool {
    job.spec.pod_replacement_policy == Some(PodReplacementPolicy::Failed)
        || job.spec.pod_failure_policy.is_some()
}

/// Whether a pod counts as failed: also one that is being deleted, if it is replaced at once.
#[must_use]
pub fn is_failed(pod: &Pod, job: &Job) -> bool {
    let goes = pod.metadata.is_terminating() && pod.status.phase != PodPhase::Succeeded;
    pod.status.phase == PodPhase::Failed || goes && !replaces_only_failed(job)
}

/// Judges a failed pod by the first rule that matches.
#[must_use]
pub fn judge(policy: Option<&PodFailurePolicy>, pod: &Pod) -> Judgement {
    let rules = policy.map_or(&[][..], |policy| &policy.rules);
    for (place, rule) in rules.iter().enumerate() {
        let found = match &rule.on_exit_codes {
            Some(codes) => exit_code(pod, codes).map(|(container, code)| {
                format!(
                    "Container {container} for pod {}/{} failed with exit code {code}",
                    pod.metadata.namespace, pod.metadata.name
                )
            }),
            None => condition(pod, &rule.on_pod_conditions).map(|kind| {
                let meta = &pod.metadata;
                format!("Pod {}/{} has condition {kind}", meta.namespace, meta.name)
            }),
        };
        let Some(found) = found else { continue };
        let action = rule.action;
        let text = || format!("{found} matching {action:?} rule at index {place}");
        return Judgement {
            fails_job: (action == FailureAction::FailJob).then(text),
            counts: action != FailureAction::Ignore,
            action: Some(action),
        };
    }
    Judgement { fails_job: None, counts: true, action: None }
}

/// The first container that ended badly with such a code.
fn exit_code<'p>(pod: &'p Pod, wanted: &OnExitCodes) -> Option<(&'p str, i32)> {
    let status = &pod.status;
    let all = status.container_statuses.iter().chain(&status.init_container_statuses);
    let named = |name: &str| wanted.container_name.as_ref().is_none_or(|wanted| wanted == name);
    all.filter(|status| named(&status.name)).find_map(|status| {
        let code = status.state.terminated.as_ref()?.exit_code;
        let listed = wanted.values.contains(&code);
        let fits = if wanted.operator == "In" { listed } else { !listed };
        (code != 0 && fits).then_some((status.name.as_str(), code))
    })
}

fn condition<'p>(pod: &'p Pod, wanted: &[OnPodCondition]) -> Option<&'p str> {
    let fits = |of: &&crate::api::Condition| {
        wanted.iter().any(|wanted| wanted.kind == of.kind && wanted.status == of.status)
    };
    pod.status.conditions.0.iter().find(fits).map(|found| found.kind.as_str())
}

/// The place of the first rule by which enough indexes have ended well; without any none is enough.
#[must_use]
pub fn is_success(policy: &SuccessPolicy, completions: i32, done: &Indexes) -> Option<usize> {
    if done.total() == 0 {
        return None;
    }
    policy.rules.iter().position(|rule| match (&rule.succeeded_indexes, rule.succeeded_count) {
        (Some(text), count) => {
            let wanted = Indexes::parse(text, completions);
            let found = wanted.common(done);
            wanted.total() > 0
                && (found == wanted.total() || count.is_some_and(|count| found >= count))
        }
        (None, Some(count)) => done.total() >= count,
        (None, None) => false,
    })
}
