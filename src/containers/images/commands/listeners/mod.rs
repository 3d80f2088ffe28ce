//! Where well-known servers listen, and how they answer probes.
//!
//! | File | Contents |
//! |---|---|
//! | `probe_responses` `known_health_ports` | probe responses and health ports of well-known servers |
//! | `localhost_bound_servers` | servers that bind to `127.0.0.1` |

pub(super) mod known_health_ports;
pub(super) mod localhost_bound_servers;
pub(super) mod probe_responses;
