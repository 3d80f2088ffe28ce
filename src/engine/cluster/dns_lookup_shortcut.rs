//! Decides whether a DNS lookup must be simulated with messages or can be answered directly.
//!
//! Nearly every connection begins with one, and nearly always its answer is certain. Who routes the
//! messages can see that, and spares them; from the moment that one pod of DNS is dead, cut off or slow,
//! all questions travel and meet what they meet.
//!
//! Simplified: a machine of the control plane that is dead or cut off does not take DNS along, unless
//! `dns-queries` is set. That both pods stand there is true after `kubeadm init` and not of most other
//! clusters, and no scenario has said so. The run tells when its answer rests on this.

use crate::kernel::{Slot, Span};
use crate::runtime::Lookups;
use crate::wire::Cx;
use crate::wire::node_machine_messages::Dial;

use super::actor_directory::Role;
use super::message_dispatch::Cluster;

/// A longer way to a pod of DNS is one that a client would notice.
const NEAR: Span = Span::millis(5);

impl Cluster {
    /// How the machine of a node, which is handling, asks for the name that a connection calls.
    pub(super) fn lookups(&mut self, cx: &mut Cx<'_>, node: u32, dial: &Dial) -> Lookups {
        let (here, now) = (cx.me(), cx.now());
        let runtime = &self.nodes[node as usize].runtime;
        let mut is_assumed = false;
        let all_answer = runtime.name_servers(dial).all(|(server, machine)| {
            let Some(there) = machine else { return true };
            let Some(Role::Runtime(n)) = self.directory.role(there) else { return false };
            let is_reached = cx.is_up(there)
                && cx.is_near((here, there), NEAR)
                && cx.is_near((there, here), NEAR);
            let host = &self.nodes[n as usize].runtime;
            // Rules lead to the pods of before a crash for a while after the machine is back.
            let is_lost = !is_reached || self.assumes_dns && !host.listens_at(now, &server);
            if is_lost && self.is_of_control_plane(there) {
                is_assumed = true;
                return true;
            }
            is_reached && host.answers_at_once(now, &server)
        });
        self.assumes_dns |= all_answer && is_assumed && !runtime.always_asks();
        if all_answer { Lookups::AreAnswered } else { Lookups::Travel }
    }

    fn is_of_control_plane(&self, slot: Slot) -> bool {
        let is_server =
            |slot: &Slot| matches!(self.directory.role(*slot), Some(Role::ApiServer(_)));
        self.directory.machine_of(slot).is_some_and(|machine| machine.slots.iter().any(is_server))
    }

    /// Whether an API server may refuse one of the cluster's own programs what it asks for.
    #[must_use]
    pub fn misses_roles(&self) -> bool {
        self.api_servers.iter().any(|server| server.misses_roles())
    }

    /// Whether a name was ever found although a pod of DNS on the control plane was out of reach.
    #[must_use]
    pub const fn assumes_dns(&self) -> bool {
        self.assumes_dns
    }
}
