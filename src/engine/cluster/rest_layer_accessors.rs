//! Read-only access for the REST layer: etcd's revisions, API servers, metrics and mounted files.

use crate::api::{Kind, Pod};
use crate::apiserver::ApiServer;
use crate::etcd::store::KeyVersions;
use crate::metrics::MetricsServer;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

impl Cluster {
    /// The version history of all keys, from the most up-to-date member.
    #[doc(hidden)]
    pub fn etcd_versions(&self) -> &KeyVersions {
        self.etcd.newest()
    }

    /// The API server with this zero-based index.
    #[doc(hidden)]
    pub fn api_server_at(&self, number: u32) -> Option<&ApiServer> {
        self.api_servers.get(number as usize).map(|server| &**server)
    }

    /// The `resourceVersion` of the ConfigMap or Secret mounted in a pod's volume. Returns 0 if the object
    /// was missing, and `None` if the kubelet has no record.
    #[doc(hidden)]
    pub fn mounted_resource_version(
        &self,
        pod: &Pod,
        volume: &str,
        object: (Kind, &str),
    ) -> Option<u64> {
        let role = self.directory.role(self.runtime_of(&pod.spec.node_name)?)?;
        let ActorRole::Runtime(number) = role else { return None };
        self.nodes.get(number as usize)?.kubelet.mounted_version(pod, volume, object)
    }

    #[doc(hidden)]
    pub fn metrics_server(&self) -> Option<&MetricsServer> {
        self.metrics.as_ref()
    }
}
