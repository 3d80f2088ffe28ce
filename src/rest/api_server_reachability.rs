//! Decides whether clients reach an API server, and whether etcd can serve a consistent read.
//!
//! Clients stand where the scenario's kubectl stands, outside the cluster.
//!
//! Simplified: a read takes no virtual time, so it does not wait for the load balancer's health
//! checks or for an election that a connected majority of etcd is about to finish.

use prova_engine::apiserver::ApiServer;
use prova_engine::cluster::ActorRole;
use prova_engine::kernel::{ActorState, Slot};
use prova_engine::raft::NodeId;

use crate::Env;

/// What happens to a connection to the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Connection {
    /// An API server answers.
    Open,
    /// Every API server that is alive is paused or behind a partition.
    Hangs,
    /// No API server process is alive.
    Refused,
}

pub(crate) fn connection(env: Env<'_>) -> Connection {
    let balancer = slot(env, ActorRole::Balancer);
    let is_dead = |slot: Slot| env.sim.state(slot) == ActorState::Crashed;
    if is_dead(balancer) || servers(env).all(|(_, server)| is_dead(server)) {
        Connection::Refused
    } else if reaches(env, slot(env, ActorRole::Kubectl), balancer)
        && reachable(env).next().is_some()
    {
        Connection::Open
    } else {
        Connection::Hangs
    }
}

/// Whether a connection to the API is not refused. A request can still hang.
#[must_use]
pub fn is_listening(env: Env<'_>) -> bool {
    connection(env) != Connection::Refused
}

/// Whether an API server that clients reach has filled its caches.
pub(crate) fn is_ready(env: Env<'_>) -> bool {
    let cluster = env.sim.world();
    reachable(env).any(|(number, _)| cluster.api_server_at(number).is_some_and(ApiServer::is_ready))
}

/// Whether an API server that clients reach can get a linearizable read from etcd.
pub(crate) fn has_quorum(env: Env<'_>) -> bool {
    let cluster = env.sim.world();
    let members =
        (0..).zip(cluster.etcd()).map(|(number, own)| (slot(env, ActorRole::Etcd(number)), own));
    let serves =
        |slot: Slot| env.sim.state(slot) == ActorState::Running && !cluster.is_shut_out(slot);
    let members: Vec<_> = members.filter(|(slot, _)| serves(*slot)).collect();
    members.iter().any(|(candidate, member)| {
        let voters = member.node().voters();
        let peers = || members.iter().filter(|(peer, _)| reaches(env, *candidate, *peer));
        let votes = |id: NodeId| voters.contains(id);
        let is_asked = |peer: Slot| reachable(env).any(|(_, server)| reaches(env, server, peer));
        peers().filter(|(_, peer)| votes(peer.id())).count() >= voters.majority()
            && peers().any(|(peer, _)| is_asked(*peer))
    })
}

/// Whether an API server that clients reach can forward a request to the metrics server.
pub(crate) fn reaches_metrics_server(env: Env<'_>) -> bool {
    is_reached_by_server(env, slot(env, ActorRole::Metrics))
}

/// Whether an API server that clients reach can connect to a process.
pub(crate) fn is_reached_by_server(env: Env<'_>, process: Slot) -> bool {
    reachable(env).any(|(_, server)| reaches(env, server, process))
}

fn slot(env: Env<'_>, role: ActorRole) -> Slot {
    env.sim.world().directory().slot(role)
}

fn servers(env: Env<'_>) -> impl Iterator<Item = (u32, Slot)> {
    let count = env.sim.world().directory().counts().control_planes;
    (0..count).map(move |number| (number, slot(env, ActorRole::ApiServer(number))))
}

fn reachable(env: Env<'_>) -> impl Iterator<Item = (u32, Slot)> {
    let client = slot(env, ActorRole::Kubectl);
    servers(env).filter(move |(_, server)| reaches(env, client, *server))
}

/// Whether `to` runs, and no partition separates it from `from`.
pub(crate) fn reaches(env: Env<'_>, from: Slot, to: Slot) -> bool {
    env.sim.state(to) == ActorState::Running && (from == to || !env.sim.links().severs(from, to))
}
