//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod root {
    pub use crate::CausalChainEntry as Reason;
    pub use crate::ClientRequestPaths as ClientWays;
    pub use crate::CommittedState as Model;
    pub use crate::EtcdctlHistory as History;
    pub use crate::EtcdctlOperation as Operation;
    pub use crate::FactFields as Told;
    pub use crate::FactKind as What;
    pub use crate::FactStore as Facts;
    pub use crate::InvariantViolation as Violation;
    pub use crate::LatencyHistogram as Latency;
    pub use crate::LoggedCall as Call;
    pub use crate::MessageLog as Tape;
    pub use crate::ObjectChange as Change;
    pub use crate::OperatingCostTracker as Upkeep;
    pub use crate::PodCountsByNode as Tally;
    pub use crate::PodHealth as Health;
    pub use crate::PodStateGroup as Alike;
    pub use crate::PrefixCounts as Folders;
    pub use crate::PrefixStats as Folder;
    pub use crate::PropertyViolation as BrokenProperty;
    pub use crate::RequestPath as Way;
    pub use crate::RequestPaths as Ways;
    pub use crate::RequestTotals as Asked;
    pub use crate::RequestsPerSecond as Flow;
    pub use crate::ResponseCounts as Answers;
    pub use crate::UnsettledWorkloads as Backlog;
    pub use crate::WrittenFileStore as Disks;
    pub use crate::audit_event_to_json as audit_json;
    pub use crate::build_causal_chain as chain;
    pub use crate::describe_fact as tell;
    pub use crate::explain_with_blocker as explain_held;
    pub use crate::format_quota_usage as used;
    pub use crate::format_trace_lines as trace_lines;
    pub use crate::is_system_pod as is_of_system;
    pub use crate::loss_reason_name as lost_name;
    pub use crate::status_columns as columns;
}
