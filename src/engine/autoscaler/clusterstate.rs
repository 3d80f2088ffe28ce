//! The cluster state registry: upcoming machines, failed scale-ups, and cluster health.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/clusterstate/clusterstate.go.

use std::sync::Arc;

use crate::api::{Node, ObjectKey, Str, well_known_constants};
use crate::client::Told;
use crate::kernel::{SimTime, Span};
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::wire::Cx;
use crate::wire::cloud_provider_messages::{CloudIn, GroupShown, MachineShown};

use super::Autoscaler;
use super::scheduling_simulation::named;

/// After so long without a failure a group's next time of rest is short again.
/// Source: config/flags/flags.go `node-group-backoff-reset-timeout`.
const BACK_OFF_RESET: Span = Span::hours(3);
/// A node that is not ready so long after it has registered has broken down.
/// Source: config/flags/flags.go `max-node-startup-time`.
const STARTUP_MAX: Span = Span::mins(15);
/// So many nodes may be unready, however few there are.
/// Source: config/flags/flags.go `ok-total-unready-count`.
const UNREADY_OK: usize = 3;
/// So many of a hundred nodes may be unready, if they are more than that.
/// Source: config/flags/flags.go `max-total-unready-percentage`.
const UNREADY_PERCENT_MAX: usize = 45;

/// How long a group is left alone.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct BackOff {
    until: Option<SimTime>,
    span: Span,
    failed: SimTime,
}

impl Autoscaler {
    /// Machines without a node: they do not become one, or somebody has deleted it.
    ///
    /// Source: clusterstate/clusterstate.go `updateUnregisteredNodes`.
    pub(super) fn look_for_unregistered(&mut self, groups: &[GroupShown], now: SimTime) {
        let machines = groups.iter().flat_map(|group| &group.machines);
        let without = machines.filter(|machine| self.node(machine).is_none());
        // What was given back and is provisioned again has its time again.
        let since = |machine: &MachineShown| {
            let known = self.unregistered.get(&machine.name);
            known.map_or(now, |since| (*since).max(machine.since))
        };
        self.unregistered = without.map(|own| (own.name.clone(), since(own))).collect();
    }

    /// Machines that have had no node for too long, as many as their group can spare.
    pub(super) fn overdue<'g>(
        &self,
        (number, shown): (usize, &'g GroupShown),
        now: SimTime,
    ) -> Vec<&'g MachineShown> {
        let spare = shown.machines.len().saturating_sub(self.groups[number].min as usize);
        shown.machines.iter().filter(|own| self.is_late(own, now)).take(spare).collect()
    }

    fn is_late(&self, machine: &MachineShown, now: SimTime) -> bool {
        let patience = self.config.max_node_provision_time;
        self.unregistered.get(&machine.name).is_some_and(|since| *since + patience < now)
    }

    /// Gives such machines back.
    ///
    /// Source: core/static_autoscaler.go `removeOldUnregisteredNodes`.
    pub(super) fn give_up_unregistered(
        &mut self,
        cx: &mut Cx<'_>,
        number: usize,
        shown: &GroupShown,
    ) {
        let (now, group) = (cx.now(), u32::try_from(number).unwrap_or(u32::MAX));
        for machine in self.overdue((number, shown), now) {
            let name = machine.name.clone();
            let text = format!("Removed unregistered node {name}");
            self.log(cx, Told::normal("DeleteUnregistered", text));
            cx.stream(self.cloud, CloudIn::Delete { group, machine: name });
        }
    }

    /// Machines that the cloud does not have.
    ///
    /// Source: clusterstate/clusterstate.go `handleInstanceCreationErrors`.
    pub(super) fn hear_of_failures(&mut self, cx: &mut Cx<'_>, number: usize, shown: &GroupShown) {
        let (now, group) = (cx.now(), u32::try_from(number).unwrap_or(u32::MAX));
        if shown.failed > 0 {
            let (name, count) = (&self.groups[number].name, shown.failed);
            let text = format!(
                "Failed adding {count} nodes to group {name} due to \
                 OutOfResource.RESOURCE_POOL_EXHAUSTED; source errors: no machine of this sort is left"
            );
            self.log(cx, Told::warning("ScaleUpFailed", text));
            self.back_off(number, now);
            cx.stream(self.cloud, CloudIn::Delete { group, machine: Str::new() });
        }
    }

    /// Leaves a group alone for a while, each time longer.
    ///
    /// Source: utils/backoff/exponential_backoff.go.
    fn back_off(&mut self, group: usize, now: SimTime) {
        let own = &mut self.back_offs[group];
        let (first, longest) = (
            self.config.initial_node_group_backoff_duration,
            self.config.max_node_group_backoff_duration,
        );
        own.span = match own.until {
            Some(_) if own.failed + BACK_OFF_RESET < now => first,
            Some(until) if until < now => own.span.saturating_mul(2).min(longest),
            Some(_) => own.span,
            None => first,
        };
        (own.until, own.failed) = (Some(now + own.span), now);
    }

    /// Whether a group is left alone at present.
    pub(super) fn is_backed_off(&self, group: usize, now: SimTime) -> bool {
        self.back_offs[group].until.is_some_and(|until| now < until)
    }

    fn node(&self, machine: &MachineShown) -> Option<&Arc<Node>> {
        self.snapshot.nodes.get(&ObjectKey::new("", machine.name.clone()))
    }

    /// Whether a machine has no node yet, or one that was not ready so far.
    fn is_upcoming(&self, machine: &MachineShown, now: SimTime) -> bool {
        match self.node(machine) {
            Some(node) => is_starting(node, now),
            None => !self.is_late(machine, now),
        }
    }

    /// An order is over when all its machines are there, or when its time is.
    ///
    /// Simplified: upstream then asks the cloud for a smaller group; here its machines go one by one.
    /// Source: clusterstate/clusterstate.go `updateScaleRequests`.
    pub(super) fn wait_for_machines(&mut self, cx: &mut Cx<'_>, number: usize, shown: &GroupShown) {
        let now = cx.now();
        let Some(until) = self.awaited[number] else { return };
        if shown.failed == 0 && !shown.machines.iter().any(|own| self.is_upcoming(own, now)) {
            self.awaited[number] = None;
        } else if until < now {
            self.awaited[number] = None;
            let (group, patience) =
                (&self.groups[number].name, self.config.max_node_provision_time);
            let text = format!("Nodes added to group {group} failed to register within {patience}");
            self.log(cx, Told::warning("ScaleUpTimedOut", text));
            self.back_off(number, now);
        }
    }

    /// Machines that are on their way count as if they were there, also when they never come: until they
    /// are late, pods wait for them.
    ///
    /// Source: core/static_autoscaler.go `addUpcomingNodesToClusterSnapshot`; clusterstate/clusterstate.go
    /// `GetUpcomingNodes`.
    pub(super) fn add_upcoming(&self, trial: &mut Snapshot, groups: &[GroupShown], now: SimTime) {
        for (number, group) in groups.iter().enumerate() {
            let mut template = None;
            for machine in group.machines.iter().filter(|own| self.is_upcoming(own, now)) {
                trial.remove_node(&machine.name);
                let template = template.get_or_insert_with(|| self.template(number));
                trial.set_node(named(template, &arcstr::format!("upcoming-{}", machine.name)));
            }
        }
    }

    /// Whether enough nodes are ready for the cluster to be judged at all: where most of them have fallen
    /// silent at once, it is seldom the machines.
    ///
    /// Source: clusterstate/clusterstate.go `IsClusterHealthy`.
    pub(super) fn is_cluster_healthy(&self, now: SimTime) -> bool {
        let nodes = self.snapshot.nodes.lister();
        let is_unready = |node: &&Arc<Node>| !is_ready(node) && !is_starting(node, now);
        let unready = nodes.iter().filter(is_unready).count();
        unready <= UNREADY_OK || unready * 100 <= UNREADY_PERCENT_MAX * nodes.iter().count()
    }
}

/// Whether a node is ready, and neither a taint nor its disk says otherwise.
///
/// Source: utils/kubernetes/ready.go `GetNodeReadiness`.
pub(super) fn is_ready(node: &Node) -> bool {
    let conditions = &node.status.conditions;
    let barring =
        [well_known_constants::TAINT_NOT_READY, well_known_constants::TAINT_DISK_PRESSURE];
    conditions.is_true(&well_known_constants::READY)
        && !conditions.is_true(&well_known_constants::DISK_PRESSURE)
        && !node.spec.taints.iter().any(|taint| barring.contains(&taint.key))
}

/// Whether a node is so young that it need not be ready yet.
///
/// Source: clusterstate/clusterstate.go `updateReadinessStats`.
pub(super) fn is_starting(node: &Node, now: SimTime) -> bool {
    let made = node.metadata.creation_timestamp;
    !is_ready(node) && made.is_some_and(|made| made.0 + STARTUP_MAX > now)
}
