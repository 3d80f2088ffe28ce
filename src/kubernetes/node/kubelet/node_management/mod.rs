//! What concerns the node as a whole: its Node object, certificate, network, resources and shutdown.
//!
//! | File | Contents |
//! |---|---|
//! | `network_readiness` | pod network readiness |
//! | `eviction_policy` `eviction_manager` | node-pressure eviction |
//! | `node_shutdown` | graceful node shutdown |
//! | `client_certificate_rotation` | the client certificate and its expiry |
//! | `node_registration` `node_lease` `node_status` | the Node object and its Lease; node status updates |

pub(super) mod client_certificate_rotation;
pub(super) mod eviction_manager;
pub mod eviction_policy;
pub(super) mod network_readiness;
pub(super) mod node_lease;
pub(super) mod node_registration;
pub(super) mod node_shutdown;
pub(super) mod node_status;
