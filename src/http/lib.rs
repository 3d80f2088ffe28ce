//! The HTTP and TLS server for the loopback interface, and a client for it.
//!
//! One background thread does all network I/O. The thread that owns the simulation takes
//! [`Event`]s from a [`Server`] and answers by request number; none of its calls waits for a client.
//!
//! | file | what lives there |
//! |---|---|
//! | `server` | the interface to the owner: events, responses and streams |
//! | `connection` | accepting connections, TLS handshakes, stalled sockets |
//! | `service` | one request: headers, body, waiting for the answer |
//! | `body` | response bodies and the backlog of a stream |
//! | `exec` | the WebSocket protocol of `pods/exec` |
//! | `tls` `tokens` | the certificate authority; bearer tokens and signatures |
//! | `kubeconfig` `client` | the file that clients read; a blocking client |
//! | `limits` | every bound |
//!
//! Invariant: no secret leaves this package in a request, so none reaches a saved session.
//!
//! Layer: 7
//! Imports: nothing

mod body;
mod client;
mod connection;
mod exec;
mod kubeconfig;
pub mod limits;
mod server;
mod service;
#[cfg(test)]
mod tests;
mod tls;
mod tokens;

pub use client::Client;
pub use kubeconfig::Kubeconfig;
pub use server::{CONTROL_PREFIX, Event, Server};
