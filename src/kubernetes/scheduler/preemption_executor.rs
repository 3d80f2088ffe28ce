//! Executes preemption for an unschedulable pod: deletes lower-priority victims and nominates the
//! pod for their node.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/preemption/{preemption,executor}.go.

use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{Condition, Kind, ObjectReference, Pod, PodDisruptionBudget, Str, Time, Uid};
use crate::client::EventDetails;
use crate::kernel::{OrderedMap, OrderedSet, Purpose, SimTime};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, DeleteOptions, Patch};

use super::actor::{Scheduler, SchedulerRequestTag};
use super::fit_error::FilterRejection;
use super::framework::PluginSet;
use super::node_info::{NodeId, PodInfo};
use super::preemption::{
    MIN_CANDIDATE_NODES_ABSOLUTE, MIN_CANDIDATE_NODES_PERCENTAGE, PreemptionCandidate,
    VictimPolicy, compare_by_importance, find_candidates, select_best_candidate,
    target_candidate_count,
};
use super::scheduling_cycle::ScheduleResult;

/// The reason of a victim's DisruptionTarget condition.
const PREEMPTION: Str = arcstr::literal!("PreemptionByScheduler");

#[derive(Clone, Debug)]
pub(super) enum PreemptionResult {
    /// The pod may not preempt, or is waiting for earlier victims. Its nomination is kept.
    NotEligible,
    NoCandidate,
    Found(PreemptionCandidate),
}

/// The random stream for the first candidate node.
const CANDIDATE_OFFSET_STREAM: Purpose = Purpose::named("scheduler-preemption");

/// The preemptions in progress, by preemptor. Deletions may be queued in the client for a long time.
///
/// Source: executor.go, `preempting`.
#[derive(Clone, Debug, Default)]
pub(super) struct ActivePreemptions(OrderedMap<Uid, Preemption>);

#[derive(Clone, Debug)]
struct Preemption {
    /// Victims whose delete request is pending.
    victims: OrderedSet<Uid>,
    refused_by: PluginSet,
    /// Whether to requeue the pod when the preemption finishes.
    requeue: bool,
}

impl ActivePreemptions {
    /// Whether the pod is already being preempted.
    fn is_victim(&self, victim: Uid) -> bool {
        self.0.values().any(|preemption| preemption.victims.contains(&victim))
    }
}

impl Scheduler {
    /// Holds a pod back while its victims are being deleted.
    ///
    /// Source: default_preemption.go, `PreEnqueue`.
    pub(super) fn hold_if_awaiting_victims(&mut self, pod: &PodInfo) -> bool {
        let uid = pod.pod.metadata.uid;
        let Some(preemption) = self.preemptions.0.get_mut(&uid) else { return false };
        preemption.requeue = true;
        self.queue.hold_back(uid, preemption.refused_by);
        true
    }

    /// Handles a delete response. After the last one, the preemptor may be retried.
    pub(super) fn on_victim_deleted(&mut self, pod: Uid, victim: Uid, failed: bool, now: SimTime) {
        let Some(preemption) = self.preemptions.0.get_mut(&pod) else { return };
        preemption.victims.remove(&victim);
        preemption.requeue |= failed;
        if preemption.victims.is_empty() {
            let requeue = preemption.requeue;
            self.preemptions.0.remove(&pod);
            if requeue {
                self.queue.wake(pod, now);
            }
        }
    }

    /// Searches for victims if no node fits, and updates the failure message.
    ///
    /// Source: preemption.go `Preempt`.
    pub(super) fn find_victims(
        &mut self,
        cx: &mut Cx<'_>,
        pod: &PodInfo,
        outcome: &mut ScheduleResult,
    ) -> PreemptionResult {
        let ScheduleResult::Unschedulable { error, .. } = outcome else {
            return PreemptionResult::NoCandidate;
        };
        if let Some(reason) = self.ineligibility_reason(pod) {
            error.post_filter = format!("preemption: {reason}");
            return PreemptionResult::NotEligible;
        }
        let priority = pod.pod.spec.priority;
        if !self.snapshot.has_pods_below(priority) {
            return PreemptionResult::NoCandidate;
        }
        let refused = self.algorithm.refused().iter();
        let nodes: Vec<NodeId> =
            refused.filter(|(_, rejection)| rejection.resolvable).map(|(node, _)| *node).collect();
        if nodes.is_empty() {
            return PreemptionResult::NoCandidate;
        }
        let start = cx.chance(CANDIDATE_OFFSET_STREAM).index(nodes.len());
        let enough = target_candidate_count(
            nodes.len(),
            MIN_CANDIDATE_NODES_PERCENTAGE,
            MIN_CANDIDATE_NODES_ABSOLUTE,
        );
        let Scheduler { profile, snapshot, nominated, budgets, .. } = self;
        let budgets: Vec<&Arc<PodDisruptionBudget>> = budgets.lister().iter().collect();
        let found = nominated.respected(pod, snapshot, |snapshot| {
            let less = |other: &PodInfo| other.pod.spec.priority < priority;
            let rules = VictimPolicy { may_go: less, order: compare_by_importance };
            find_candidates((&*profile, pod), snapshot, (&nodes, start, enough), &budgets, &rules)
        });
        let Some(chosen) = select_best_candidate(found) else {
            return PreemptionResult::NoCandidate;
        };
        error.post_filter.clear();
        PreemptionResult::Found(chosen)
    }

    /// The reason why the pod may not preempt: its policy, or victims that are still terminating.
    ///
    /// Source: default_preemption.go, `PodEligibleToPreemptOthers`.
    fn ineligibility_reason(&self, pod: &PodInfo) -> Option<&'static str> {
        let policy = pod.pod.spec.rest.get("preemptionPolicy");
        if policy.is_some_and(|policy| policy == "Never") {
            return Some("not eligible due to preemptionPolicy=Never.");
        }
        let node = self.nominated.node_of(pod)?;
        let unresolvable =
            |(at, rejection): &(NodeId, FilterRejection)| *at == node && !rejection.resolvable;
        if self.algorithm.refused().iter().any(unresolvable) {
            return None;
        }
        let on_node = self.snapshot.node(node).pods.iter();
        let mut on_node = on_node.filter_map(|uid| self.snapshot.pod(*uid));
        let terminating = on_node.any(|other| {
            other.pod.spec.priority < pod.pod.spec.priority
                && is_terminating_by_preemption(&other.pod)
        });
        terminating.then_some("not eligible due to a terminating pod on the nominated node.")
    }

    /// Evicts the victims and clears lower-priority nominations on their node.
    pub(super) fn preempt(
        &mut self,
        cx: &mut Cx<'_>,
        pod: &Arc<PodInfo>,
        chosen: PreemptionCandidate,
        outcome: &ScheduleResult,
    ) {
        let uid = pod.pod.metadata.uid;
        for other in self.nominated.below(pod.pod.spec.priority, chosen.node) {
            let meta = &other.pod.metadata;
            self.nominated.remove(meta.uid);
            let nominated = Some(Str::new());
            let patch = Box::new(Patch::Unscheduled { conditions: Vec::new(), nominated });
            let call = ApiCall::Patch { kind: Kind::Pod, key: meta.key(), patch };
            self.client.call(cx, SchedulerRequestTag::Condition, call);
        }
        let mut victims = OrderedSet::new();
        for victim in chosen.victims {
            let meta = &victim.pod.metadata;
            if !meta.is_terminating() && !self.preemptions.is_victim(meta.uid) {
                victims.insert(meta.uid);
                self.evict_victim(cx, &victim, (uid, chosen.node));
            }
        }
        if let (ScheduleResult::Unschedulable { refused_by, .. }, false) =
            (outcome, victims.is_empty())
        {
            let preemption = Preemption { victims, refused_by: *refused_by, requeue: false };
            self.preemptions.0.insert(uid, preemption);
        }
    }

    /// Sets the victim's DisruptionTarget condition and deletes it.
    fn evict_victim(&mut self, cx: &mut Cx<'_>, victim: &PodInfo, (pod, node): (Uid, NodeId)) {
        let meta = &victim.pod.metadata;
        let reason =
            arcstr::literal!("default-scheduler: preempting to accommodate a higher priority pod");
        let mut condition = Condition::new(DISRUPTION_TARGET, true, PREEMPTION, reason);
        condition.last_transition_time = Some(Time(cx.now()));
        let (kind, key) = (Kind::Pod, meta.key());
        let patch = Box::new(Patch::Conditions(vec![condition]));
        let call = ApiCall::Patch { kind, key: key.clone(), patch };
        self.client.call(cx, SchedulerRequestTag::Condition, call);
        let options = DeleteOptions { uid: Some(meta.uid), ..DeleteOptions::default() };
        let tag = SchedulerRequestTag::Victim(pod, meta.uid);
        self.client.call(cx, tag, ApiCall::Delete { kind, key, options });
        let node = &self.snapshot.node(node).name;
        let message = format!("Preempted by pod {pod} on node {node}");
        let event = EventDetails::normal(Str::from("Preempted"), message);
        let reference = ObjectReference::to(Kind::Pod, meta);
        self.recorder.record(cx, &mut self.client, &reference, event);
    }
}

/// Source: default_preemption.go, `podTerminatingByPreemption`.
fn is_terminating_by_preemption(pod: &Pod) -> bool {
    let target = pod.status.conditions.get(&DISRUPTION_TARGET);
    pod.metadata.is_terminating()
        && target.is_some_and(|condition| {
            condition.status == ConditionStatus::True && condition.reason == PREEMPTION
        })
}
