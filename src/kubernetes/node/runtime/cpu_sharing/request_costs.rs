//! Reports whose requests a container spends CPU on, and where their CPU time is only assumed.

use crate::kernel::SimTime;
use crate::runtime::processes::workload_of;
use crate::runtime::{ProgramFinding, Runtime};
use crate::wire::Cx;
use crate::wire::cri::ContainerId;
use crate::wire::decision_reasons::DecisionReason;
use crate::wire::network_messages::Exchange;

impl Runtime {
    /// Reports a request that a container serves for a program in another pod.
    pub(in crate::runtime) fn report_pod_request(
        &self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        exchange: &Exchange,
    ) {
        let Some((process, sandbox)) = self.process_and_sandbox(id) else { return };
        let Some(client) = exchange.forwarded_for.as_ref().or(exchange.pod.as_ref()) else {
            return;
        };
        if client.metadata.uid == process.pod {
            return;
        }
        cx.note(|| {
            let (kind, key) = workload_of(&sandbox.pod);
            let client = client.metadata.key();
            let reason = DecisionReason::PodRequestServed { client, cpu: process.request_cpu() };
            reason.about(kind, key).into()
        });
    }

    /// Records that a container serves requests whose CPU time the scenario does not state.
    pub(super) fn record_assumed_request_cost(&mut self, now: SimTime, id: ContainerId) {
        let Some(process) = self.containers.get_mut(&id) else { return };
        let Some(effect) = process.take_new_cost_effect(now) else { return };
        let Some((process, sandbox)) = self.process_and_sandbox(id) else { return };
        let Some(container) = process.index.of(&sandbox.pod.spec) else { return };
        if self.overrides(&sandbox.pod, container).any(|model| model.cpu_per_request.is_some()) {
            return;
        }
        let (image, cpu) = (container.image.clone(), process.request_cpu());
        let workload = workload_of(&sandbox.pod);
        self.add_finding(workload, ProgramFinding::AssumedRequestCost { image, cpu, effect });
    }
}
