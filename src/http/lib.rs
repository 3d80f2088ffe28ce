//! The HTTP and TLS server.
