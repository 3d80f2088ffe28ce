//! Resumes a node's suspended probe timers before the node is paused, and lets tests disable timer
//! suspension.

use crate::kernel::{Sim, Slot};
use crate::wire::Cx;
use crate::wire::kubelet_messages::KubeletIn;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

impl Cluster {
    /// Pauses an actor. Unlike [`Sim::pause`], it first resumes the suspended probe timers of a kubelet or
    /// runtime, because a pause delays those timers and shifts the probe schedule.
    pub fn pause(sim: &mut Sim<Cluster>, slot: Slot) {
        let world = sim.world();
        if let Some(ActorRole::Kubelet(node) | ActorRole::Runtime(node)) =
            world.directory.role(slot)
            && world.nodes[node as usize].kubelet.has_steady_probes()
        {
            // A paused kubelet handles no messages, so the timers are set from the kubectl actor instead.
            let operator = world.directory.slot(ActorRole::Kubectl);
            sim.inject(operator, KubeletIn::WakeProbes(node));
        }
        sim.pause(slot);
    }

    pub(super) fn wake_probes(&mut self, cx: &mut Cx<'_>, node: u32) {
        let slot = self.directory.slot(ActorRole::Kubelet(node));
        self.nodes[node as usize].kubelet.wake_probes_for_pause(cx, slot);
    }

    /// Disables the suspension of probe timers, so that every probe execution is simulated. Must be called
    /// before the first event.
    pub fn disable_probe_suspension(&mut self) {
        for node in &mut self.nodes {
            node.kubelet.keep_probes_awake();
            node.runtime.keep_probes_awake();
        }
    }
}
