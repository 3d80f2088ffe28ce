//! The node's network: name resolution, routing, policies, and the responses of servers in pods.
//!
//! | File | Contents |
//! |---|---|
//! | `pod_requests` | network requests of the shell's commands |
//! | `command_routing/` | name resolution and routing of those requests, across nodes |
//! | `refused_requests` | why a connection is refused |
//! | `http_responses` | a server's response to a command, a probe or a client; proxies |
//! | `data_plane` | rules, connections, requests |
//! | `route_reports` | tells a client the pod of its request |
//! | `client_addresses` | the port at which a client calls a Service |
//! | `variable_addresses` | the address of a Service in an environment variable |
//! | `dns_resolver` | DNS: the resolver's cache, queries to the cluster's DNS |
//! | `service_routing` `endpoint_selection` | connection routing: entry points, policies, proxy modes |
//! | `ingress_forwarding` | request routing in an ingress controller |
//! | `admission_webhook_serving` | serving admission webhook calls |
//! | `kube_proxy_lifetime` | starting and stopping the proxy with its container |
//! | `network_policy_enforcement` | NetworkPolicy enforcement |

pub(super) mod admission_webhook_serving;
pub(super) mod client_addresses;
pub(super) mod command_routing;
pub(super) mod data_plane;
pub(super) mod dns_resolver;
pub(super) mod endpoint_selection;
pub(super) mod http_responses;
pub(super) mod ingress_forwarding;
pub(super) mod kube_proxy_lifetime;
pub(super) mod network_policy_enforcement;
pub(super) mod pod_requests;
mod refused_requests;
mod route_reports;
pub(super) mod service_routing;
pub(super) mod variable_addresses;
