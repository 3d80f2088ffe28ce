//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod root {
    pub use crate::FactFields as Told;
    pub use crate::MessageLog as Tape;
    pub use crate::{
        CausalChainEntry as Reason, ClientRequestPaths as ClientWays, CommittedState as Model,
        EtcdctlHistory as History, EtcdctlOperation as Operation, FactKind as What,
        InvariantViolation as Violation, LoggedCall as Call, ObjectChange as Change,
        OperatingCostTracker as Upkeep, PodCountsByNode as Tally, PodHealth as Health,
        PodStateGroup as Alike, PrefixCounts as Folders, PrefixStats as Folder, RequestPath as Way,
        RequestPaths as Ways, RequestTotals as Asked, RequestsPerSecond as Flow,
        ResponseCounts as Answers, describe_fact as tell, explain_with_blocker as explain_held,
        format_quota_usage as used, is_system_pod as is_of_system, loss_reason_name as lost_name,
        status_columns as columns,
    };
}
