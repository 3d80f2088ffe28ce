//! The only module that knows every component: it builds the cluster and dispatches messages.
//!
//! [`Cluster`] owns all actors and implements [`kernel::World`](crate::kernel::World): a message
//! is handed to the actor in its slot, and that is all the module does. It takes no decision of
//! Kubernetes. When a process is dead but its machine is not, it answers for the machine's
//! network ("connection refused"); when the machine is dead, nobody answers.
//!
//! | file | what lives there |
//! |---|---|
//! | `spec` | the cluster specification |
//! | `settings` | all configurable defaults of all components, by name |
//! | `versions` | Kubernetes versions and the defaults that changed with them |
//! | `actor_directory` | the component and machine of each slot |
//! | `build` | builds the actors from a specification |
//! | `dispatch` | exhaustive message dispatch |
//! | `dns_lookups` | the choice between simulated and direct DNS lookups |
//! | `cloud` | cloud-provisioned machines |
//! | `kubeadm` | the workloads in `kube-system` |
//! | `snapshot` | starting from an existing cluster |
//! | `queries` | read-only queries over the cluster |
//! | `read_access` | what the REST layer reads: etcd's revisions, API servers, metrics |
//! | `external` | the API servers, for clients outside the simulation |
//! | `etcd_data` | etcd's disks: encryption, snapshots, restore |
//!
//! Layer: 4
//! Imports: kernel, api, raft, wire, apiserver, autoscaler, controllers, etcd, hosts, kubelet, metrics, kubectl, proxy, runtime, scheduler, traffic

mod actor_directory;
mod build;
mod cloud;
mod dispatch;
mod dns_lookups;
mod etcd_data;
mod external;
mod kubeadm;
mod queries;
mod read_access;
mod settings;
mod snapshot;
mod spec;
#[cfg(test)]
mod tests;
mod versions;

pub use crate::apiserver::{Encryption, EncryptionRule};
pub use crate::controllers::WallClock;
pub use actor_directory::{Counts, Directory, Machine, Role};
pub use build::{BuildError, build};
pub use dispatch::Cluster;
pub use etcd_data::Backup;
pub use kubeadm::{SYSTEM_PODS, kube_system};
pub use queries::Group;
pub use settings::{Configs, SettingError, settings};
pub use snapshot::Snapshot;
pub use spec::{
    CONTAINERD, CRI_O, ClientPlace, ClusterSpec, DEFAULT_ZONE, GroupSpec, HOST_LINK, ImageSpec,
    NodeSpec, OUTSIDE_LINK, OUTSIDE_ZONE, PODS_MAX, TrafficSpec, ZONE_LINK, ZoneLink,
};
pub use versions::{CHANGED, Changed, Version};
