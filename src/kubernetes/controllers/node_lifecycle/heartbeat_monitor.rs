//! Node health monitoring: detects missing heartbeats and computes the resulting conditions.
//!
//! The controller never compares its clock with the kubelet's. It measures the timeout from when it last
//! observed a change to the Lease or the Ready condition.
//!
//! Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/node_lifecycle_controller.go
//! `tryUpdateNodeHealth`.

use crate::api::conditions::{Condition, ConditionStatus, Conditions};
use crate::api::well_known_constants::{DISK_PRESSURE, MEMORY_PRESSURE, PID_PRESSURE, READY};
use crate::api::{Lease, Node, Pod, Str, Time};
use crate::kernel::Span;

use super::config::Config;

/// The reason of a condition that the kubelet never reported.
pub const NODE_STATUS_NEVER_UPDATED: Str = arcstr::literal!("NodeStatusNeverUpdated");
/// The reason of a condition that the kubelet stopped reporting.
pub const NODE_STATUS_UNKNOWN: Str = arcstr::literal!("NodeStatusUnknown");

const NEVER_POSTED: Str = arcstr::literal!("Kubelet never posted node status.");
const STOPPED_POSTING: Str = arcstr::literal!("Kubelet stopped posting node status.");

/// The conditions that become Unknown when heartbeats stop.
const KUBELET_CONDITIONS: [Str; 4] = [READY, MEMORY_PRESSURE, DISK_PRESSURE, PID_PRESSURE];

/// The controller's last observation of a node's health.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeHealthData {
    /// The Ready condition as it was last seen.
    ready: Option<ReadyTimestamps>,
    /// When the last heartbeat was observed, by this controller's clock.
    pub probe: Time,
    /// When the last Ready status transition was observed, by this controller's clock.
    pub ready_transition: Time,
    lease_renewed: Option<Time>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ReadyTimestamps {
    heartbeat: Option<Time>,
    transition: Option<Time>,
}

impl NodeHealthData {
    /// Updates the health data from the kubelet's two kinds of heartbeat: the node's status and its Lease.
    pub fn observe(
        previous: Option<NodeHealthData>,
        node: &Node,
        lease: Option<&Lease>,
        now: Time,
    ) -> NodeHealthData {
        let ready = node.status.conditions.get(&READY).map(|condition| ReadyTimestamps {
            heartbeat: condition.last_heartbeat_time,
            transition: condition.last_transition_time,
        });
        let mut health = match previous {
            Some(previous) => previous.with_status(ready, now),
            // The controller cannot know how old the first status that it sees is, so the node gets a full
            // grace period.
            None if ready.is_some() => Self::starting_at(now, ready),
            // The kubelet has never posted a status, so it has been silent since the Node was created.
            None => Self::starting_at(node.metadata.creation_timestamp.unwrap_or_default(), None),
        };

        // The kubelet's clock may be wrong. Its timestamp only shows that the Lease was renewed, and
        // the grace period starts now.
        if let Some(lease) = lease
            && lease.spec.renew_time > health.lease_renewed
        {
            health.lease_renewed = lease.spec.renew_time;
            health.probe = now;
        }
        health
    }

    fn starting_at(at: Time, ready: Option<ReadyTimestamps>) -> NodeHealthData {
        NodeHealthData { ready, probe: at, ready_transition: at, lease_renewed: None }
    }

    fn with_status(mut self, ready: Option<ReadyTimestamps>, now: Time) -> NodeHealthData {
        // If the Ready condition was added or removed, there are no timestamps to compare.
        if self.ready.is_some() != ready.is_some() {
            return Self::starting_at(now, ready);
        }

        // This controller changes the condition too, but only the kubelet changes its heartbeat time.
        if let (Some(old), Some(new)) = (self.ready, ready)
            && old.heartbeat != new.heartbeat
        {
            self.ready = ready;
            self.probe = now;
            if old.transition != new.transition {
                self.ready_transition = now;
            }
        }
        self
    }

    /// Whether the grace period has passed since the last heartbeat.
    ///
    /// Upstream compares strictly, but its loop waits for the monitor period after each check. Ten checks
    /// therefore take a little more than 50 s, and the tenth detects the timeout. Here they take exactly 50 s,
    /// so the deadline itself must count.
    ///
    /// Source: as above, and `Run`.
    pub fn is_silent(&self, config: &Config, now: Time) -> bool {
        now.0 >= self.probe.0 + self.grace_period(config)
    }

    fn grace_period(&self, config: &Config) -> Span {
        if self.ready.is_some() { config.monitor_grace_period } else { config.startup_grace_period }
    }

    /// Restarts the node's grace period, because heartbeats may have been missed while the controller itself
    /// was cut off from the network.
    pub fn restart(&mut self, now: Time) {
        self.probe = now;
        self.ready_transition = now;
    }
}

/// The conditions for an unresponsive node, or `None` if Ready is already Unknown.
pub fn unknown_conditions(node: &Node, now: Time) -> Option<Conditions> {
    if node.status.conditions.status(&READY) == Some(ConditionStatus::Unknown) {
        return None;
    }
    let mut conditions = node.status.conditions.clone();
    for kind in KUBELET_CONDITIONS {
        let existing = conditions.0.iter_mut().find(|condition| condition.kind == kind);
        let Some(existing) = existing else {
            let status = ConditionStatus::Unknown;
            let mut never = Condition::new(kind, status, NODE_STATUS_NEVER_UPDATED, NEVER_POSTED);
            never.last_heartbeat_time = node.metadata.creation_timestamp;
            never.last_transition_time = Some(now);
            conditions.0.push(never);
            continue;
        };
        if existing.status != ConditionStatus::Unknown {
            existing.status = ConditionStatus::Unknown;
            existing.reason = NODE_STATUS_UNKNOWN;
            existing.message = STOPPED_POSTING;
            existing.last_transition_time = Some(now);
        }
    }
    Some(conditions)
}

/// The pod's Ready condition set to False, or `None` if no change is needed.
///
/// Source: kubernetes/kubernetes:pkg/controller/util/node/controller_utils.go `MarkPodsNotReady`.
pub fn pod_not_ready_condition(pod: &Pod, now: Time) -> Option<Condition> {
    let mut condition = pod.status.conditions.get(&READY)?.clone();
    if condition.status == ConditionStatus::False {
        return None;
    }
    condition.status = ConditionStatus::False;
    condition.last_transition_time = Some(now);
    Some(condition)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::SimTime;

    fn time_at_secs(secs: u64) -> Time {
        Time(SimTime::from_secs(secs))
    }

    fn node_with_heartbeat(heartbeat: u64) -> Node {
        let mut node = Node::default();
        let (reason, message) = ("KubeletReady".into(), Str::new());
        let mut ready = Condition::new(READY, true, reason, message);
        ready.last_heartbeat_time = Some(time_at_secs(heartbeat));
        ready.last_transition_time = Some(time_at_secs(0));
        node.status.conditions.0.push(ready);
        node
    }

    fn lease_renewed_at(renewed: u64) -> Lease {
        let mut lease = Lease::default();
        lease.spec.renew_time = Some(time_at_secs(renewed));
        lease
    }

    #[test]
    fn heartbeat_timeout_uses_the_controller_clock() {
        // The kubelet's clock is far behind; only changes to its timestamps matter.
        let config = Config::default();
        let first = NodeHealthData::observe(
            None,
            &node_with_heartbeat(0),
            Some(&lease_renewed_at(3)),
            time_at_secs(1000),
        );
        assert!(!first.is_silent(&config, time_at_secs(1049)));
        assert!(first.is_silent(&config, time_at_secs(1050)));
        let second = NodeHealthData::observe(
            Some(first),
            &node_with_heartbeat(0),
            Some(&lease_renewed_at(13)),
            time_at_secs(1045),
        );
        assert!(!second.is_silent(&config, time_at_secs(1094)));
        assert!(second.is_silent(&config, time_at_secs(1095)));
    }

    #[test]
    fn status_update_counts_as_a_heartbeat() {
        let config = Config::default();
        let first = NodeHealthData::observe(None, &node_with_heartbeat(0), None, time_at_secs(0));
        let second =
            NodeHealthData::observe(Some(first), &node_with_heartbeat(40), None, time_at_secs(40));
        assert!(!second.is_silent(&config, time_at_secs(89)));
        assert_eq!(second.ready_transition, time_at_secs(0), "the status is the same as before");
    }

    #[test]
    fn conditions_are_set_to_unknown_only_once() {
        let mut silent = node_with_heartbeat(0);
        let conditions = unknown_conditions(&silent, time_at_secs(60));
        silent.status.conditions = conditions.unwrap_or_default();
        assert_eq!(silent.status.conditions.status(&READY), Some(ConditionStatus::Unknown));
        assert_eq!(unknown_conditions(&silent, time_at_secs(65)), None);
    }
}
