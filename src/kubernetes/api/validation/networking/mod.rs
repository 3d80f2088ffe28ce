//! The validation rules of Services, Ingresses, Gateways and network policies.
//!
//! | File | Contents |
//! |---|---|
//! | `service` `service_traffic_policy` | Service, EndpointSlice; traffic policies |
//! | `endpoints` `ingress` `network_policy` | Endpoints; Ingress, NetworkPolicy |
//! | `ip_addresses` | IP addresses and CIDRs |
//! | `gateway_api` | the Gateway API |

pub(super) mod endpoints;
pub(super) mod gateway_api;
pub(crate) mod ingress;
pub(crate) mod ip_addresses;
pub(crate) mod network_policy;
pub(crate) mod service;
pub(super) mod service_traffic_policy;
