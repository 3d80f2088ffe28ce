//! Delivers the network requests of commands and of clients outside the cluster, and their replies.

use prova_shell::network::NetworkReply;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::Slot;
use crate::runtime::{ClusterNetwork, Runtime, route_request};
use crate::wire::Cx;
use crate::wire::network_messages::{NetworkMessage, Requester};
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::process_messages::ProcessMessage;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

/// The maximum number of unread replies that are kept for clients outside the cluster.
const MAX_OUTSIDE_REPLIES: usize = 256;

impl Cluster {
    /// Removes and returns the reply to a client outside the cluster.
    pub fn take_outside_reply(&mut self, id: u64) -> Option<NetworkReply> {
        self.processes.outside_replies.remove(&id)
    }

    /// Gives the traffic clients the routes that a node's runtime has just reported.
    pub(super) fn pass_route_reports(&mut self, node: u32) {
        for report in self.nodes[node as usize].runtime.take_route_reports() {
            let Some(ActorRole::Traffic(index)) = self.directory.role(report.client) else {
                unreachable!("only traffic clients are told their routes");
            };
            self.clients[index as usize].expect_route(report);
        }
    }

    pub(super) fn deliver_network_message(
        &mut self,
        cx: &mut Cx<'_>,
        from: Slot,
        role: ActorRole,
        message: NetworkMessage,
    ) {
        let node = if let ActorRole::Runtime(number) = role { Some(number) } else { None };
        if let NetworkMessage::Route(exchange) = message {
            let local = node.map(|node| &*self.nodes[node as usize].runtime);
            let routed = route_request(self, cx, local, exchange);
            if let Some(exchange) = routed.api_request {
                self.processes.api_requests.push(exchange);
                self.processes.external_programs_revision += 1;
            }
            self.assumes_dns |= routed.assumes_dns;
        } else if let NetworkMessage::Reply(Requester::Outside(id), reply) = message {
            self.processes.outside_replies.insert(id, reply);
            if self.processes.outside_replies.len() > MAX_OUTSIDE_REPLIES {
                self.processes.outside_replies.pop_first();
            }
        } else if let Some(node) = node {
            let message = ProcessMessage::Network(Box::new(message));
            self.deliver_to_runtime(cx, from, node, RuntimeIn::Process(Box::new(message)));
        }
    }
}

impl ClusterNetwork for Cluster {
    fn runtimes(&self) -> Box<dyn Iterator<Item = &Runtime> + '_> {
        Box::new(self.nodes.iter().filter(|_| self.hosts.is_none()).map(|node| &*node.runtime))
    }

    fn runtime(&self, node: &str) -> Option<&Runtime> {
        Cluster::runtime(self, node)
    }

    fn runtime_of(&self, node: &str) -> Option<Slot> {
        Cluster::runtime_of(self, node)
    }

    fn is_on_control_plane(&self, runtime: Slot) -> bool {
        Cluster::is_on_control_plane(self, runtime)
    }

    fn stored(&self, kind: Kind) -> Vec<Object> {
        Cluster::stored(self, kind)
    }

    fn find(&self, kind: Kind, key: &ObjectKey) -> Option<Object> {
        Cluster::find(self, kind, key)
    }
}
