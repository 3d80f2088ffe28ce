//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod apiserver {
    pub use crate::EncryptionConfiguration as Encryption;
    pub use crate::etcd_keys as keys;
    pub use crate::{
        ApiLoadBalancer as Balancer, NodePortRange as PortRange, WebhookNetwork as Network,
    };
}

pub(crate) mod apiserver_etcd_keys {
    pub use crate::etcd_keys::etcd_entries as pairs;
    pub use crate::etcd_keys::key_prefix_for_kind as prefix;
}
