//! Read-only access for the REST layer: etcd's revisions, API servers and metrics.

use crate::api::{Kind, Object};
use crate::apiserver::ApiServer;
use crate::etcd::store::KeyVersions;
use crate::metrics_server::MetricsServer;

use super::message_dispatch::Cluster;

impl Cluster {
    /// The version history of all keys, from the most up-to-date member.
    pub fn etcd_versions(&self) -> &KeyVersions {
        self.etcd.newest()
    }

    /// The API server with this zero-based index.
    pub fn api_server_at(&self, number: u32) -> Option<&ApiServer> {
        self.api_servers.get(number as usize).map(|server| &**server)
    }

    /// The ClusterRole that the API servers apply although it is not stored.
    pub fn implied_role(&self) -> Option<&Object> {
        let role = self.api_server_at(0)?.implied_role()?;
        self.find(Kind::ClusterRole, &role.key()).is_none().then_some(role)
    }

    pub fn metrics_server(&self) -> Option<&MetricsServer> {
        self.metrics.as_ref()
    }
}
