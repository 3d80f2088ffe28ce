//! The end of a program's wait for the server that it needs, such as its database.

use crate::images::commands::{self, ServiceDependency};
use crate::images::crash::CrashKind;
use crate::wire::Cx;
use crate::wire::cri::ContainerId;

use super::Runtime;

impl Runtime {
    /// Lets a program that is about to give up on its server continue if that server has become reachable.
    /// Returns whether it continues.
    ///
    /// Simplified: a real program retries several times, and serves as soon as one attempt succeeds. This one
    /// tries at its start and when its time is over.
    pub(super) fn resume_if_dependency_is_reachable(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
    ) -> bool {
        let Some((process, sandbox)) = self.process_and_sandbox(id) else { return false };
        let (pod, index) = (&sandbox.pod, process.index);
        let is_giving_up = process.crash.as_ref().zip(process.end).is_some_and(|(crash, end)| {
            crash.reason.kind == CrashKind::UnreachableServer && crash.code == end.code && !end.oom
        });
        if !is_giving_up
            || process.terminating
            || index.of(&pod.spec).is_none_or(|container| self.is_exit_overridden(pod, container))
        {
            return false;
        }
        let lookup = |need: &ServiceDependency| self.can_reach(need, pod);
        let catalog = &self.config.catalog;
        if commands::predict_behavior(catalog, (&pod.spec, index), &pod.metadata, &lookup).is_some()
        {
            return false;
        }

        let model = self.model_without_command(pod, index);
        let Some(process) = self.containers.get_mut(&id) else { return false };
        process.model = model;
        process.behavior = None;
        process.crash = None;
        self.fail_on_port_conflict(id);
        let now = cx.now();
        self.schedule_natural_exit(cx, id, now);
        true
    }
}
