//! Where well-known servers listen, and how they answer probes.
//!
//! | File | Contents |
//! |---|---|
//! | `probe_responses` `known_health_ports` | probe responses and health ports of well-known servers |
//! | `server_arguments` | the command line of a server, including one started by a script |
//! | `localhost_bound_servers` | servers that bind to `127.0.0.1` |

pub(super) mod known_health_ports;
pub(super) mod localhost_bound_servers;
pub(super) mod probe_responses;
pub(super) mod server_arguments;
