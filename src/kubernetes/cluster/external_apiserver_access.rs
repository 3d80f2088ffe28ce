//! API server access for clients outside the simulation.

use crate::apiserver::ApiServer;
use crate::kernel::{Slot, StableSort as _};
use crate::wire::external_writes::{Credentials, ExternalResult};

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

impl Cluster {
    /// The API servers in the order that an external client tries them, with those that pass the load
    /// balancer's health check first.
    pub fn api_servers_by_health(&self) -> Vec<(Slot, &ApiServer)> {
        let slots = (0..).map(|number| self.directory.slot(ActorRole::ApiServer(number)));
        let servers = self.api_servers.iter().zip(slots).map(|(server, slot)| (slot, &**server));
        let mut servers: Vec<(Slot, &ApiServer)> = servers.collect();
        servers.stable_sort_by_key(|(slot, _)| {
            !self.balancer.healthy().any(|healthy| healthy == *slot)
        });
        servers
    }

    /// The response to an external write, until it is collected.
    pub fn external_result(&self, slot: Slot, id: u64) -> Option<&ExternalResult> {
        let ActorRole::ApiServer(number) = self.directory.role(slot)? else { return None };
        self.api_servers.get(number as usize)?.result(id)
    }

    /// Collects the response to an external write from the API server in `slot`.
    pub fn take_external_result(&mut self, slot: Slot, id: u64) -> Option<ExternalResult> {
        let ActorRole::ApiServer(number) = self.directory.role(slot)? else { return None };
        let server = self.api_servers.get_mut(number as usize)?;
        // Check first, to avoid copying a server that is shared with a checkpoint.
        if server.result(id).is_some() { server.take_result(id) } else { None }
    }

    /// The credentials of kubectl's current context.
    pub fn kubectl_credentials(&self) -> Credentials<'_> {
        self.kubectl.credentials()
    }
}
