//! Detects when etcd is idle, so that an Event that was [added after release 0.3.0](crate::wire::additions)
//! can be written without delaying another write.

use crate::kernel::Slot;
use crate::wire::Cx;
use crate::wire::apiserver_messages::ApiServerIn;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

impl Cluster {
    #[inline]
    pub(super) fn suspend_latency_for_added_events(
        &self,
        cx: &mut Cx<'_>,
        server: u32,
        msg: &ApiServerIn,
    ) {
        if matches!(msg, ApiServerIn::WriteAddedEvents) && self.is_etcd_idle(cx, server) {
            cx.suspend_latency();
        }
    }

    /// Whether the API server's etcd member has a running leader, and the disks and network links of all
    /// running members are idle.
    #[cold]
    fn is_etcd_idle(&self, cx: &Cx<'_>, server: u32) -> bool {
        let preferred = self.api_servers[server as usize].preferred_etcd_member();
        let slots = (0..).map(|n| self.directory.slot(ActorRole::Etcd(n)));
        let members: Vec<_> =
            self.etcd.iter().zip(slots).filter(|(_, slot)| cx.is_up(*slot)).collect();
        let local = members.iter().find(|(member, slot)| *slot == preferred && member.is_serving());
        let leader = local.and_then(|(member, _)| member.node().leader());
        let is_idle = |from: Slot, to: Slot| cx.is_stream_idle((from, to));
        members.iter().any(|(member, _)| Some(member.id()) == leader)
            && members.iter().all(|(member, slot)| {
                !member.disk().is_busy()
                    && is_idle(cx.me(), *slot)
                    && is_idle(*slot, cx.me())
                    && members.iter().all(|(_, peer)| is_idle(*slot, *peer))
            })
    }
}
