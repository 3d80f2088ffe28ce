//! `PodTopologySpread`: spreads pods evenly over zones, hosts, or the values of any node label.
//!
//! `DoNotSchedule` constraints filter nodes (`filter`), and `ScheduleAnyway` constraints score them
//! (`score`). A pod that has no constraints and belongs to a Service or ReplicaSet gets the two system
//! defaults.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/podtopologyspread.

mod constraint;
mod filter;
mod score;

pub use filter::{DomainCounts, FilterState};
pub use score::ScoreState;

use crate::api::Str;
use crate::api::well_known_constants::{LABEL_HOSTNAME, LABEL_ZONE};

/// The node violates a hard constraint.
pub const NO_MATCH: &str = "node(s) didn't match pod topology spread constraints";
/// The node lacks a topology key of a hard constraint.
pub const NO_LABEL: &str =
    "node(s) didn't match pod topology spread constraints (missing required label)";

#[derive(Clone, Debug)]
pub struct PodTopologySpread {
    /// The default spread constraints for pods that define none, as `(topology key, maxSkew)` pairs. All of
    /// them use `ScheduleAnyway`.
    ///
    /// Default: a `maxSkew` of 3 across hostnames and 5 across zones.
    pub default_constraints: Vec<(Str, i32)>,
    /// Whether the system defaults are in use. If so, nodes without a zone label still count for hostname
    /// spreading.
    pub system_defaulted: bool,
}

impl Default for PodTopologySpread {
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/podtopologyspread/plugin.go
    /// `systemDefaultConstraints`.
    fn default() -> Self {
        PodTopologySpread {
            default_constraints: vec![(LABEL_HOSTNAME, 3), (LABEL_ZONE, 5)],
            system_defaulted: true,
        }
    }
}
