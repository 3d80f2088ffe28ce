//! The model of the cluster's processes: their location, state and last messages.

use crate::api::Str;
use crate::cluster::ActorRole;
use crate::kernel::SimTime;

/// A Kubernetes component or kubectl.
#[derive(Clone, Debug)]
pub struct ProcessView {
    pub role: ActorRole,
    /// The process name, such as `scheduler-1` or `kubelet@n2`.
    pub name: Str,
    /// The machine that runs the process, or an empty string if it is outside the cluster.
    pub machine: Str,
    pub is_running: bool,
    /// Whether the process acts as the leader of etcd, of the schedulers or of the controller managers.
    pub is_leader: bool,
    /// The time when this process's last message reached the API server, if it was recent. For a container
    /// runtime, the recipient is the kubelet.
    pub sent: Option<SimTime>,
    /// The time when this process last received a message from the API server, if it was recent. For a
    /// container runtime, the sender is the kubelet.
    pub received: Option<SimTime>,
}

/// A key stored in etcd.
#[derive(Clone, Debug)]
pub struct StoredKey {
    pub key: String,
    /// The object's kind and its main `kubectl get` columns.
    pub value: String,
    pub revision: i64,
}
