//! The `App` methods that a front end (a "host") calls: the terminal, the browser or the `:serve` server.
//!
//! | File | Contents |
//! |---|---|
//! | `host_api` | routing of the front end's calls to the parts of the dashboard |
//! | `browser_access` `workbench_access` | browser buttons and links; the workbench's access to the run |
//! | `lecture_access` | all stops of a run, for the slides |
//! | `branch_sources` | all branches of a run as scenario sources, to store and reopen them |
//! | `lend_timeline_to_clients` `serving` | timeline access for API clients; the state of `:serve` |

pub(super) mod branch_sources;
pub(super) mod browser_access;
mod host_api;
mod lecture_access;
pub(super) mod lend_timeline_to_clients;
pub(super) mod serving;
pub(super) mod workbench_access;
