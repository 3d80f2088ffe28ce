//! Read-only access for the REST layer: etcd's revisions, the API servers and the metrics server.

use crate::apiserver::ApiServer;
use crate::etcd::store::Versions;
use crate::metrics::MetricsServer;

use super::dispatch::Cluster;

impl Cluster {
    /// Every version of every key, as the member that has applied most knows them.
    #[doc(hidden)]
    #[must_use]
    pub fn etcd_versions(&self) -> &Versions {
        self.etcd.newest()
    }

    /// The API server with this number, from 0.
    #[doc(hidden)]
    #[must_use]
    pub fn api_server_at(&self, number: u32) -> Option<&ApiServer> {
        self.api_servers.get(number as usize).map(|server| &**server)
    }

    /// The metrics server, if one is installed.
    #[doc(hidden)]
    #[must_use]
    pub fn metrics_server(&self) -> Option<&MetricsServer> {
        self.metrics.as_ref()
    }
}
