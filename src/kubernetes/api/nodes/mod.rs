//! Nodes, their selectors and features, and their devices.

pub mod declared_features;
pub mod device_taint_rule;
pub mod device_taints;
pub mod node;
pub mod node_selector;
pub mod resource_claims;
