//! Decides whether clients reach an API server, and whether etcd can serve a consistent read.
//!
//! Clients connect from outside the cluster, like the scenario's kubectl.
//!
//! Simplified: a read takes no virtual time, so it does not wait for the load balancer's health
//! checks or for an election that a connected majority of etcd is about to finish.

use prova_apiserver::ApiServer;
use prova_cluster::ActorRole;
use prova_kernel::{ActorState, Slot};
use prova_raft::NodeId;

use crate::RestContext;

/// The result of connecting to the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ApiConnectivity {
    /// An API server is reachable.
    Open,
    /// Every running API server is paused or partitioned.
    Hangs,
    /// No API server is running.
    Refused,
}

pub(crate) fn api_connectivity(env: RestContext<'_>) -> ApiConnectivity {
    let balancer = slot_for_role(env, ActorRole::Balancer);
    let is_dead = |slot: Slot| env.sim.state(slot) == ActorState::Crashed;
    if is_dead(balancer) || api_servers(env).all(|(_, server)| is_dead(server)) {
        ApiConnectivity::Refused
    } else if can_reach(env, slot_for_role(env, ActorRole::Kubectl), balancer)
        && reachable_servers(env).next().is_some()
    {
        ApiConnectivity::Open
    } else {
        ApiConnectivity::Hangs
    }
}

/// Whether the API accepts connections. A request can still hang.
pub fn is_listening(env: RestContext<'_>) -> bool {
    api_connectivity(env) != ApiConnectivity::Refused
}

/// Whether a reachable API server has synced its caches.
pub(crate) fn is_ready(env: RestContext<'_>) -> bool {
    let cluster = env.sim.world();
    reachable_servers(env)
        .any(|(number, _)| cluster.api_server_at(number).is_some_and(ApiServer::is_ready))
}

/// Whether a reachable API server can get a linearizable read from etcd.
pub(crate) fn has_quorum(env: RestContext<'_>) -> bool {
    let cluster = env.sim.world();
    let members = (0..)
        .zip(cluster.etcd())
        .map(|(number, member)| (slot_for_role(env, ActorRole::Etcd(number)), member));
    let serves =
        |slot: Slot| env.sim.state(slot) == ActorState::Running && !cluster.is_shut_out(slot);
    let members: Vec<_> = members.filter(|(slot, _)| serves(*slot)).collect();
    members.iter().any(|(candidate, member)| {
        let voters = member.node().voters();
        let peers = || members.iter().filter(|(peer, _)| can_reach(env, *candidate, *peer));
        let votes = |id: NodeId| voters.contains(id);
        let is_reachable =
            |peer: Slot| reachable_servers(env).any(|(_, server)| can_reach(env, server, peer));
        peers().filter(|(_, peer)| votes(peer.id())).count() >= voters.majority()
            && peers().any(|(peer, _)| is_reachable(*peer))
    })
}

/// Whether a reachable API server can forward a request to the metrics server.
pub(crate) fn can_reach_metrics_server(env: RestContext<'_>) -> bool {
    is_reachable_from_server(env, slot_for_role(env, ActorRole::Metrics))
}

/// Whether a reachable API server can connect to a process.
pub(crate) fn is_reachable_from_server(env: RestContext<'_>, process: Slot) -> bool {
    reachable_servers(env).any(|(_, server)| can_reach(env, server, process))
}

fn slot_for_role(env: RestContext<'_>, role: ActorRole) -> Slot {
    env.sim.world().directory().slot(role)
}

fn api_servers(env: RestContext<'_>) -> impl Iterator<Item = (u32, Slot)> {
    let count = env.sim.world().directory().counts().control_planes;
    (0..count).map(move |number| (number, slot_for_role(env, ActorRole::ApiServer(number))))
}

fn reachable_servers(env: RestContext<'_>) -> impl Iterator<Item = (u32, Slot)> {
    let client = slot_for_role(env, ActorRole::Kubectl);
    api_servers(env).filter(move |(_, server)| can_reach(env, client, *server))
}

/// Whether `to` runs, and no partition separates it from `from`.
pub(crate) fn can_reach(env: RestContext<'_>, from: Slot, to: Slot) -> bool {
    env.sim.state(to) == ActorState::Running && (from == to || !env.sim.links().severs(from, to))
}
