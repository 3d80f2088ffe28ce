//! Executes preemption for an unschedulable pod: deletes lower-priority victims and nominates the
//! pod for their node.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/preemption/{preemption,executor}.go.

use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{Condition, Kind, ObjectReference, Pod, PodDisruptionBudget, Str, Time, Uid};
use crate::client::Told;
use crate::kernel::{OrderedMap, OrderedSet, Purpose, SimTime};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, DeleteOptions, Patch};

use super::actor::{Scheduler, Tag};
use super::fit_error::Rejection;
use super::framework::PluginSet;
use super::node_info::{NodeId, PodInfo};
use super::preemption::{
    Candidate, MIN_CANDIDATE_NODES_ABSOLUTE, MIN_CANDIDATE_NODES_PERCENTAGE, Rules, best,
    by_importance, candidates, candidates_to_find,
};
use super::scheduling_cycle::Outcome;

/// Reason of the condition of a victim.
const PREEMPTION: Str = arcstr::literal!("PreemptionByScheduler");

/// What came of looking for victims.
#[derive(Clone, Debug)]
pub(super) enum Attempt {
    /// The pod may not end others, or has to wait for those whom it has ended; whatever node it was
    /// promised stays.
    NotAllowed,
    /// It would not help.
    Nobody,
    /// These make room.
    Found(Candidate),
}

/// Where the search for victims begins.
const OFFSET: Purpose = Purpose::named("scheduler-preemption");

/// The pods for which others are being ended: the deletions may wait in the client for long.
///
/// Source: executor.go, `preempting`.
#[derive(Clone, Debug, Default)]
pub(super) struct Preemptions(OrderedMap<Uid, Preemption>);

/// What is under way for one pod.
#[derive(Clone, Debug)]
struct Preemption {
    /// Whose deletion nobody has answered yet.
    victims: OrderedSet<Uid>,
    refused_by: PluginSet,
    /// Whether the pod would have been tried meanwhile.
    held: bool,
}

impl Preemptions {
    /// Whether the pod is on its way out already.
    fn ends(&self, victim: Uid) -> bool {
        self.0.values().any(|own| own.victims.contains(&victim))
    }
}

impl Scheduler {
    /// Whether the pod must not be tried yet, since others are still being ended for it.
    ///
    /// Source: default_preemption.go, `PreEnqueue`.
    pub(super) fn waits_for_victims(&mut self, pod: &PodInfo) -> bool {
        let uid = pod.pod.metadata.uid;
        let Some(own) = self.preemptions.0.get_mut(&uid) else { return false };
        own.held = true;
        self.queue.hold_back(uid, own.refused_by);
        true
    }

    /// The deletion of a victim was answered; after the last one the pod may be tried again.
    pub(super) fn victim_is_told(&mut self, pod: Uid, victim: Uid, failed: bool, now: SimTime) {
        let Some(own) = self.preemptions.0.get_mut(&pod) else { return };
        own.victims.remove(&victim);
        own.held |= failed;
        if own.victims.is_empty() {
            let held = own.held;
            self.preemptions.0.remove(&pod);
            if held {
                self.queue.wake(pod, now);
            }
        }
    }

    /// Looks for victims when no node suits, and completes the message with what came of it.
    ///
    /// Source: preemption.go `Preempt`.
    pub(super) fn find_victims(
        &mut self,
        cx: &mut Cx<'_>,
        pod: &PodInfo,
        found: &mut Outcome,
    ) -> Attempt {
        let Outcome::Unschedulable { error, .. } = found else { return Attempt::Nobody };
        if let Some(why) = self.may_not_preempt(pod) {
            error.post_filter = format!("preemption: {why}");
            return Attempt::NotAllowed;
        }
        let priority = pod.pod.spec.priority;
        if !self.snapshot.has_pods_below(priority) {
            return Attempt::Nobody;
        }
        let refused = self.algorithm.refused().iter();
        let nodes: Vec<NodeId> =
            refused.filter(|(_, why)| why.resolvable).map(|(node, _)| *node).collect();
        if nodes.is_empty() {
            return Attempt::Nobody;
        }
        let start = cx.chance(OFFSET).index(nodes.len());
        let enough = candidates_to_find(
            nodes.len(),
            MIN_CANDIDATE_NODES_PERCENTAGE,
            MIN_CANDIDATE_NODES_ABSOLUTE,
        );
        let Scheduler { profile, snapshot, nominated, budgets, .. } = self;
        let budgets: Vec<&Arc<PodDisruptionBudget>> = budgets.lister().iter().collect();
        let found = nominated.respected(pod, snapshot, |snapshot| {
            let less = |other: &PodInfo| other.pod.spec.priority < priority;
            let rules = Rules { may_go: less, order: by_importance };
            candidates((&*profile, pod), snapshot, (&nodes, start, enough), &budgets, &rules)
        });
        let Some(chosen) = best(found) else { return Attempt::Nobody };
        error.post_filter.clear();
        Attempt::Found(chosen)
    }

    /// Why the pod may not end others: its class forbids it, or victims of before are still going.
    ///
    /// Source: default_preemption.go, `PodEligibleToPreemptOthers`.
    fn may_not_preempt(&self, pod: &PodInfo) -> Option<&'static str> {
        let policy = pod.pod.spec.rest.get("preemptionPolicy");
        if policy.is_some_and(|policy| policy == "Never") {
            return Some("not eligible due to preemptionPolicy=Never.");
        }
        let node = self.nominated.node_of(pod)?;
        let hopeless = |(at, why): &(NodeId, Rejection)| *at == node && !why.resolvable;
        if self.algorithm.refused().iter().any(hopeless) {
            return None;
        }
        let on_node = self.snapshot.node(node).pods.iter();
        let mut on_node = on_node.filter_map(|uid| self.snapshot.pod(*uid));
        let going = on_node.any(|other| {
            other.pod.spec.priority < pod.pod.spec.priority && goes_for_another(&other.pod)
        });
        going.then_some("not eligible due to a terminating pod on the nominated node.")
    }

    /// Ends the victims; `node` is what they make room on.
    pub(super) fn preempt(
        &mut self,
        cx: &mut Cx<'_>,
        pod: &Arc<PodInfo>,
        chosen: Candidate,
        outcome: &Outcome,
    ) {
        let uid = pod.pod.metadata.uid;
        for other in self.nominated.below(pod.pod.spec.priority, chosen.node) {
            let meta = &other.pod.metadata;
            self.nominated.remove(meta.uid);
            let nominated = Some(Str::new());
            let patch = Box::new(Patch::Unscheduled { conditions: Vec::new(), nominated });
            let call = ApiCall::Patch { kind: Kind::Pod, key: meta.key(), patch };
            self.client.call(cx, Tag::Condition, call);
        }
        let mut victims = OrderedSet::new();
        for victim in chosen.victims {
            let meta = &victim.pod.metadata;
            if !meta.is_terminating() && !self.preemptions.ends(meta.uid) {
                victims.insert(meta.uid);
                self.end_victim(cx, &victim, (uid, chosen.node));
            }
        }
        if let (Outcome::Unschedulable { refused_by, .. }, false) = (outcome, victims.is_empty()) {
            let own = Preemption { victims, refused_by: *refused_by, held: false };
            self.preemptions.0.insert(uid, own);
        }
    }

    /// Writes down on the victim for whom it goes, and deletes it.
    fn end_victim(&mut self, cx: &mut Cx<'_>, victim: &PodInfo, (pod, node): (Uid, NodeId)) {
        let meta = &victim.pod.metadata;
        let why =
            arcstr::literal!("default-scheduler: preempting to accommodate a higher priority pod");
        let mut condition = Condition::new(DISRUPTION_TARGET, true, PREEMPTION, why);
        condition.last_transition_time = Some(Time(cx.now()));
        let (kind, key) = (Kind::Pod, meta.key());
        let patch = Box::new(Patch::Conditions(vec![condition]));
        let call = ApiCall::Patch { kind, key: key.clone(), patch };
        self.client.call(cx, Tag::Condition, call);
        let options = DeleteOptions { uid: Some(meta.uid), ..DeleteOptions::default() };
        let tag = Tag::Victim(pod, meta.uid);
        self.client.call(cx, tag, ApiCall::Delete { kind, key, options });
        let node = &self.snapshot.node(node).name;
        let message = format!("Preempted by pod {pod} on node {node}");
        let told = Told::normal(Str::from("Preempted"), message);
        let about = ObjectReference::to(Kind::Pod, meta);
        self.recorder.record(cx, &mut self.client, &about, told);
    }
}

/// Whether the pod is on its way out since a scheduler ended it for another one.
///
/// Source: default_preemption.go, `podTerminatingByPreemption`.
fn goes_for_another(pod: &Pod) -> bool {
    let target = pod.status.conditions.get(&DISRUPTION_TARGET);
    pod.metadata.is_terminating()
        && target.is_some_and(|own| own.status == ConditionStatus::True && own.reason == PREEMPTION)
}
