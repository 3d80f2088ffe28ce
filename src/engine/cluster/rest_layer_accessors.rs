//! Read-only access for the REST layer: etcd's revisions, API servers, metrics and mounted files.

use crate::api::{Kind, Pod};
use crate::apiserver::ApiServer;
use crate::etcd::store::Versions;
use crate::metrics::MetricsServer;

use super::actor_directory::Role;
use super::message_dispatch::Cluster;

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

    /// The `resourceVersion` of the ConfigMap or Secret that a pod's volume shows; 0 for an object
    /// that was missing, and none when its kubelet does not know.
    #[doc(hidden)]
    #[must_use]
    pub fn mounted_version(&self, pod: &Pod, volume: &str, object: (Kind, &str)) -> Option<u64> {
        let role = self.directory.role(self.runtime_of(&pod.spec.node_name)?)?;
        let Role::Runtime(number) = role else { return None };
        self.nodes.get(number as usize)?.kubelet.mounted_version(pod, volume, object)
    }

    /// The metrics server, if one is installed.
    #[doc(hidden)]
    #[must_use]
    pub fn metrics_server(&self) -> Option<&MetricsServer> {
        self.metrics.as_ref()
    }
}
