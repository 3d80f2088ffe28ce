//! The HTTP and TLS server for the loopback interface, and a client for it.
//!
//! One background thread does all network I/O. The thread that owns the simulation takes
//! [`ServerEvent`]s from a [`HttpServer`] and answers by request number; none of its calls waits for a client.
//!
//! | File | Contents |
//! |---|---|
//! | `server` | the interface to the owner: events, responses and streams |
//! | `listening_port` | a port that closes while the API server is down |
//! | `accept_connections` | accepting connections, TLS handshakes, stalled sockets |
//! | `request_handler` | one request: headers, body, waiting for the answer |
//! | `response_body` | response bodies and the backlog of a stream |
//! | `streaming` | the upgraded connections of `exec`, `attach` and `port-forward` |
//! | `tls_certificates` `bearer_tokens` | the certificate authority; bearer tokens and signatures |
//! | `certificate_signer` `client_certificates` | signing users' certificates; authenticating with them |
//! | `kubeconfig` `loopback_client` | the file that clients read; a blocking client |
//! | `server_limits` | all server limits |
//!
//! Invariant: requests passed out of this crate contain no secrets, so secrets never appear in a saved
//! session.

mod accept_connections;
mod bearer_tokens;
mod certificate_signer;
mod client_certificates;
mod kubeconfig;
mod listening_port;
mod loopback_client;
mod request_handler;
mod response_body;
mod server;
pub mod server_limits;
mod streaming;
#[cfg(test)]
mod tests;
mod tls_certificates;

pub use kubeconfig::Kubeconfig;
pub use loopback_client::LoopbackClient;
pub use server::{CONTROL_PREFIX, HttpServer, ServerEvent};
