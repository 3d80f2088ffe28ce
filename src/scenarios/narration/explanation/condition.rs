//! Classifies findings, so that a headline can report the most severe one in few words.

use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{EventId, Slot};

use super::diagnosis::MachineFault;
use super::finding::{Finding, FindingLevel};

/// The class of a finding. The variants are ordered by severity, with causes before their symptoms.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Condition {
    ClusterStarting,
    NoApiServer,
    NoQuorum {
        alive: usize,
        voters: usize,
    },
    EtcdFull,
    NoEtcdLeader,
    EtcdUnreachable,
    Machine(MachineFault),
    MemberIsolated(Slot),
    KubeletRejected,
    NodeNotReady,
    NodePressure,
    PodUnscheduled,
    NoScheduler,
    NoControllers,
    PodSlow,
    PodOverloaded,
    PodHangs,
    PodFails,
    CreationRejected,
    DataLost,
    NoEndpoints,
    RequestsLost,
    /// The name of the PodDisruptionBudget that blocks a drain.
    DrainBlocked(Str),
    NodeDeleted,
    /// The machine runs again, but its heartbeats have not arrived yet.
    NodeReturned,
    /// An etcd member is down. `spare` is the number of additional member failures that would lose the
    /// quorum.
    MemberDown {
        spare: usize,
    },
    ComponentUnauthorized(EventId),
    /// The name of the component that lacks a permission.
    ComponentForbidden(String),
    ApiServerDown(Slot),
    Throttled(EventId),
    SlowDisk(Slot),
    OrdersLost,
    /// Any other problem.
    Other,
    RollingOut,
    NodeBooting,
    /// Any other work in progress.
    Settling,
    /// The ConfigMap or Secret that changed after a container had read it.
    StaleConfiguration(Kind, ObjectKey),
}

impl Condition {
    /// Whether the control plane accepts no writes, or one of its components has no leader.
    pub(super) fn is_outage(&self) -> bool {
        *self <= Condition::EtcdUnreachable
            || matches!(self, Condition::NoScheduler | Condition::NoControllers)
    }

    /// Whether a diagnosis reports this condition once for each control plane process that has it.
    pub(super) const fn is_per_process(&self) -> bool {
        use Condition::{ApiServerDown, MemberDown, MemberIsolated, SlowDisk};
        matches!(self, ApiServerDown(_) | MemberDown { .. } | MemberIsolated(_) | SlowDisk(_))
    }
}

impl Finding {
    /// Whether the finding is about one process, or one machine without Kubernetes. Neither has an object, so
    /// only the sentence or the fault distinguishes it from others with the same condition.
    pub(super) fn is_about_process(&self) -> bool {
        self.object.is_none()
            && (self.condition.is_per_process()
                || matches!(self.condition, Condition::Other | Condition::Machine(_)))
    }

    /// Returns the first classified finding that is reached by following each finding's first reason, or else
    /// this finding. A remark is returned only if it is classified itself.
    pub(super) fn into_classified(self) -> Option<Finding> {
        let classified = self.path().find(|finding| finding.condition != Condition::Other);
        match (self.level, classified) {
            (FindingLevel::Remark, _) => (self.condition != Condition::Other).then_some(self),
            (_, Some(finding)) => Some(finding.clone()),
            (FindingLevel::Problem, None) => Some(self),
            (FindingLevel::InProgress, None) => Some(self.classified(Condition::Settling)),
        }
    }

    pub(super) fn classified(self, condition: Condition) -> Finding {
        Finding { condition, ..self }
    }

    /// Classifies this finding only if it has the given level.
    pub(super) fn classified_at(self, level: FindingLevel, condition: Condition) -> Finding {
        if self.level == level { self.classified(condition) } else { self }
    }
}
