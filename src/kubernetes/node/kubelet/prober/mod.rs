//! Runs the probes of containers.
//!
//! | File | Contents |
//! |---|---|
//! | `probes` `probe_thresholds` | startup, readiness and liveness probes; their thresholds |
//! | `unhealthy_containers` | the kill after a failed liveness or startup probe |
//! | `sleeping_probes` `probe_schedule` | skipping probes that cannot fail; probe ordering |

pub(super) mod probe_schedule;
pub(super) mod probe_thresholds;
pub(super) mod probes;
pub(super) mod sleeping_probes;
mod unhealthy_containers;
