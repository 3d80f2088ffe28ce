//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod runner {
    pub use crate::HostContainers as Aboard;
    pub use crate::HostFailure as Fallen;
    pub use crate::OperatingCost as Kept;
    pub use crate::check_access as can;
    pub use crate::{
        CommandFailure as Failure, ControlPlaneOutage as Halt, DigestDivergence as Difference,
        DigestRecording as Recording, DistributionSummary as Distribution,
        ExpectationEvaluator as Judge, ExpectationFailure as Finding,
        ExpectationOutcome as Outcome, ForkChange as Change, MissingReference as Missing,
        PredicateSearch as Search, RunOptions as Options, RunReport as Report,
        SearchStatus as Found, SeekTarget as Goal, SweepMeasure as Measure, SweepResult as Sweep,
        TimeMarker as Mark, TimelinePosition as Moment, TimelinePreview as Scout,
        UnhealthyReason as Why, VerdictCause as Cause, VerdictReason as Reason,
        VerdictStatus as Status, build_cluster_spec as stage, control_plane_outage as halt,
        event_matches as event_fits, failed_commands as failed, failing_clients as unanswered,
        host_containers as aboard, host_failures as fallen, unhealthy_objects as down,
    };
    pub use crate::{
        MultiSeedEvaluation as RunsBySeed, SeedPredicateIntervals as SeedLine,
        UserActionEntry as Entry, build_rbac_policy as policy_of, evaluate_across_seeds as strip,
        find_measure_by_name as measure, parse_rbac_target as rule_target,
        summarize_distribution as quantiles,
    };
}
