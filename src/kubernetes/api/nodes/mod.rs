//! Nodes, their selectors and features, and their devices.

pub mod declared_features;
pub mod device_taint_rule;
pub mod device_taints;
pub mod dra_resource_claims;
pub mod node;
pub mod node_affinity_matching;
