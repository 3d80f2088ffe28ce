//! Detects preStop hooks of unknown duration in a cluster dump. These hooks finish immediately in the
//! simulation, so a simulated rollout may drop requests that a real rollout would not.

use crate::api::{Container, PodSpec};
use crate::images::commands::{self, FileChanges};
use crate::plan::{APPLY_AT, Plan};
use crate::steps::Action;
use crate::wire::cri::ContainerIndex;

/// Whether a preStop hook of unknown duration could prevent all lost requests. This is the case if the plan
/// only restarts workloads, and every container with a port has a hook.
pub(super) fn depends_on_unknown_hook(plan: &Plan, spec: &PodSpec) -> bool {
    let catalog = &plan.cluster.catalog;
    let is_unknown = |(index, container): (u16, &Container)| {
        let Some(hook) = container.pre_stop() else { return false };
        let index = ContainerIndex(index);
        hook.http_get.is_some()
            || hook.exec.as_ref().is_some_and(|exec| {
                let files = FileChanges::at_start(catalog, spec, index);
                matches!(
                    commands::predict_exec(catalog, (spec, index), &exec.command, files, &|_| None),
                    (Some(_), None)
                )
            })
    };
    plan.steps
        .iter()
        .all(|step| step.at <= APPLY_AT || matches!(step.action.value, Action::Restart(_)))
        && spec
            .containers
            .iter()
            .all(|container| container.ports.is_empty() || container.pre_stop().is_some())
        && (0..u16::MAX).zip(spec.init_containers.iter().chain(&*spec.containers)).any(is_unknown)
}
