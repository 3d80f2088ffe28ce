//! Links each control plane process to its static pod, which is not ready while the process is down.
//!
//! The processes are separate actors. A static pod only shows the state of its process, and never starts or stops it.
//!
//! Simplified: a real kubelet restarts the process, and one that keeps dying shows `CrashLoopBackOff`.

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{ObjectKey, Pod};
use crate::etcd::Member;
use crate::kernel::{ActorState, EventId, OrderedSet, Sim, Slot, Span};
use crate::wire::Cx;
use crate::wire::process_messages::ProcessMessage;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

impl Cluster {
    /// The static pod of a control plane process, if its machine has the manifest.
    fn pod_of_process(&self, process: Slot) -> Option<ObjectKey> {
        let component = match self.directory.role(process) {
            Some(ActorRole::ApiServer(_)) => "kube-apiserver",
            Some(ActorRole::Etcd(_)) => "etcd",
            Some(ActorRole::Scheduler(_)) => "kube-scheduler",
            Some(ActorRole::Controllers(_)) => "kube-controller-manager",
            Some(_) | None => return None,
        };
        let node = &self.directory.machine_of(process)?.name;
        let pod = ObjectKey::new(NS_KUBE_SYSTEM, format!("{component}-{node}"));
        self.kubelet_on(node)?.has_manifest(&pod).then_some(pod)
    }

    /// The control plane process whose state a mirror pod shows.
    pub fn process_of_pod(&self, pod: &Pod) -> Option<Slot> {
        self.process_of_static_pod(&pod.spec.node_name, &pod.metadata.key())
    }

    /// Like [`Cluster::process_of_pod`], for a mirror pod that need not exist yet.
    pub fn process_of_static_pod(&self, node: &str, mirror: &ObjectKey) -> Option<Slot> {
        let mut processes = self.directory.machine(node)?.slots.iter().copied();
        processes.find(|process| self.pod_of_process(*process).as_ref() == Some(mirror))
    }

    /// Whether a pod's status says that its control plane process is down: the container runs, but is not ready.
    pub fn reports_dead_process(&self, pod: &Pod) -> bool {
        let [container] = &pod.status.container_statuses[..] else { return false };
        container.state.running.is_some() && !container.ready && self.process_of_pod(pod).is_some()
    }

    /// Tells the runtime of each live control plane machine which of its processes are down, if that has changed.
    pub fn report_dead_processes(sim: &mut Sim<Cluster>, cause: EventId) {
        let directory = sim.world().directory.clone();
        for index in 0..directory.counts().control_planes {
            let runtime = directory.slot(ActorRole::Runtime(index));
            let Some(machine) = directory.machine_of(runtime) else { continue };
            if sim.state(runtime) == ActorState::Crashed {
                continue;
            }
            let is_dead = |process: &Slot| {
                sim.state(*process) == ActorState::Crashed || sim.world().is_exited_member(*process)
            };
            let dead = machine.slots.iter().copied().filter(is_dead).collect();
            if let Some(message) = sim.world_mut().record_dead_processes(runtime, dead) {
                sim.inject_because(cause, runtime, message);
            }
        }
    }

    /// Tells the runtime that the etcd member on its machine has exited on its own.
    #[cold]
    pub(super) fn report_member_exit(&mut self, cx: &mut Cx<'_>, index: u32) {
        let member = self.directory.slot(ActorRole::Etcd(index));
        let machine = self.directory.machine_of(member);
        let Some(runtime) = machine.and_then(|machine| self.runtime_of(&machine.name)) else {
            return;
        };
        if !cx.is_up(runtime) {
            return;
        }
        let mut dead = self.processes.reported_dead.get(&runtime).cloned().unwrap_or_default();
        dead.insert(member);
        if let Some(message) = self.record_dead_processes(runtime, dead) {
            cx.hand_over(runtime, Span::ZERO, message);
        }
    }

    /// Whether the process is an etcd member that has exited. The actor's state does not show this, because the actor
    /// of a removed member keeps running in order to refuse connections.
    fn is_exited_member(&self, process: Slot) -> bool {
        let Some(ActorRole::Etcd(index)) = self.directory.role(process) else { return false };
        self.etcd.get(index as usize).is_some_and(Member::has_exited)
    }

    /// Records which processes of a machine are down. Returns the message for its runtime if that set has changed.
    fn record_dead_processes(
        &mut self,
        runtime: Slot,
        mut dead: OrderedSet<Slot>,
    ) -> Option<ProcessMessage> {
        dead.retain(|process| self.pod_of_process(*process).is_some());
        let before = self.processes.reported_dead.insert(runtime, dead.clone()).unwrap_or_default();
        let pods = dead.iter().filter_map(|process| self.pod_of_process(*process));
        (before != dead).then(|| ProcessMessage::DeadProcesses(pods.collect()))
    }
}
