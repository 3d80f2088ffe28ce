//! The model of the cluster's processes: where each runs, whether it does, and when it last talked.

use crate::api::Str;
use crate::cluster::Role;
use crate::kernel::SimTime;

/// A process of Kubernetes, or kubectl.
#[derive(Clone, Debug)]
pub struct Process {
    pub role: Role,
    /// `scheduler-1`, `kubelet@n2`.
    pub name: Str,
    /// Empty for what runs outside the cluster.
    pub machine: Str,
    pub runs: bool,
    /// When its last recent message reached the API server; for a runtime, its kubelet.
    pub sent: Option<SimTime>,
    /// When the last recent message from there reached it.
    pub received: Option<SimTime>,
}

/// A key of etcd.
#[derive(Clone, Debug)]
pub struct StoredKey {
    pub key: String,
    /// The object's kind and the most telling columns of `kubectl get`.
    pub value: String,
    pub revision: i64,
}
