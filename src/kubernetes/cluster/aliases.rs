//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod cluster {
    pub use crate::{
        ActorCounts as Counts, ActorRole as Role, CHANGED_DEFAULTS as CHANGED,
        ChangedDefault as Changed, ClientLocation as ClientPlace, ClusterMachine as Machine,
        ElectionGroup as Group, InitialSnapshot as Snapshot, KubernetesVersion as Version,
    };
    pub use crate::{EncryptionConfiguration as Encryption, kube_system_objects as kube_system};
}
