//! Wakes a node's sleeping probes when it is paused, and switches sleeping off for tests.

use crate::kernel::{Sim, Slot};
use crate::wire::Cx;
use crate::wire::kubelet_messages::KubeletIn;

use super::actor_directory::Role;
use super::message_dispatch::Cluster;

impl Cluster {
    /// Pauses an actor. Unlike [`Sim::pause`] alone, it wakes the probes of a paused kubelet or runtime:
    /// a pause holds their timers and calls back, and so moves their ticks.
    #[doc(hidden)]
    pub fn pause(sim: &mut Sim<Cluster>, slot: Slot) {
        let world = sim.world();
        if let Some(Role::Kubelet(node) | Role::Runtime(node)) = world.directory.role(slot)
            && world.nodes[node as usize].kubelet.has_steady_probes()
        {
            // The kubelet may handle nothing from now on, so the one who pauses it arms its timers.
            let operator = world.directory.slot(Role::Kubectl);
            sim.inject(operator, KubeletIn::WakeProbes(node));
        }
        sim.pause(slot);
    }

    pub(super) fn wake_probes(&mut self, cx: &mut Cx<'_>, node: u32) {
        let slot = self.directory.slot(Role::Kubelet(node));
        self.nodes[node as usize].kubelet.wake_probes_for_pause(cx, slot);
    }

    /// Plays every tick of every probe. It must be called before the first event.
    #[doc(hidden)]
    pub fn keep_probes_awake(&mut self) {
        for node in &mut self.nodes {
            node.kubelet.keep_probes_awake();
            node.runtime.keep_probes_awake();
        }
    }
}
