//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod runtime {
    pub use crate::images::aliases::{listens, shell};
    pub use crate::runtime::NodeResourceLimits as Stock;
    pub use crate::runtime::{DnsLookupMode as Lookups, PodNetworkRoutes as Routes};
    pub use crate::runtime::{
        ImageOverrides as ImageSpec, MachineSpec as Machine, PodActivity as Life,
    };
}

pub(crate) mod kubelet {
    pub use crate::kubelet::eviction_policy as pressure;
    pub use crate::kubelet::{
        AdmissionRejection as Rejection, AdmissionRequests as Requests, ObservedContainer as Known,
        PodStatusContext as About,
    };
    pub use crate::kubelet::{
        NodeProperties as NodeFacts, ProbeOutcomeCounter as Thresholds,
        check_pod_admission as admit, has_any_container_started as has_started,
    };
}

pub(crate) mod kubelet_eviction_policy {
    pub use crate::kubelet::eviction_policy::{
        CrossedThreshold as Demand, EvictionCandidate as Contender, EvictionResource as Resource,
    };
    pub use crate::kubelet::eviction_policy::{
        EvictionManagerState as Pressure, sort_by_eviction_order as rank,
    };
}

pub(crate) mod proxy {
    pub use crate::proxy::CacheUpdateMemo as Learned;
}
