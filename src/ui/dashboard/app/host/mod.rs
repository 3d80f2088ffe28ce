//! The methods that a host calls: the terminal, the browser or the server of `:serve`.
//!
//! | File | Contents |
//! |---|---|
//! | `host_api` | routing of the host's calls to the parts of the dashboard |
//! | `browser_access` `workbench_access` | buttons and links of the browser; the run in its workbench |
//! | `lend_timeline_to_clients` `serving` | timeline access for API clients; the state of `:serve` |

pub(super) mod browser_access;
mod host_api;
pub(super) mod lend_timeline_to_clients;
pub(super) mod serving;
mod workbench_access;
