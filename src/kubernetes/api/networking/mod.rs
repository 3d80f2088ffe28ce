//! Services, Ingresses, network policies and the Gateway API.

pub mod gateway;
pub mod ingress;
pub mod network_policy;
pub mod service;
pub mod service_traffic;
