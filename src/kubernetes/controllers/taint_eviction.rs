//! Taint eviction controller: evicts the pods of a node with a NoExecute taint when their
//! tolerations expire.
//!
//! A pod that does not tolerate a taint is evicted immediately. A pod that tolerates all of them stays for
//! the shortest matching `tolerationSeconds`, or forever if none is set (admission adds 300 s for `not-ready`
//! and `unreachable`). Removing the taints in time cancels the eviction. Neither another tolerated taint nor
//! a longer toleration changes a running timer.
//!
//! Every cancelled timer is reported in an Event, even if the pod is evicted immediately instead or was
//! deleted by another client.
//!
//! The timers are implemented as delayed work queue keys.
//!
//! Soft state: the timers are kept only in memory, so they start over when the controller manager restarts.
//!
//! Simplified: upstream abandons a deletion after five attempts 10 ms apart; here it is retried with backoff.
//!
//! Source: kubernetes/kubernetes:pkg/controller/tainteviction/{taint_eviction,timed_workers}.go.

use std::sync::Arc;

use crate::api::pod::Toleration;
use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{
    Condition, Kind, Node, ObjectKey, ObjectReference, Pod, Resource, Str, Taint, TaintEffect,
    Time, Uid,
};
use crate::client::RetryLimit;
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Patch};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, PendingEvent, QueueHandle, ReconcilePlan, is_failure,
};
use super::informers::InformerEvent;

/// The number of workers.
/// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
/// `UpdateWorkerSize`.
const WORKERS: u32 = 8;
/// The initial delay before retrying a deletion.
/// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
/// `deletePodHandler`.
const RETRY_BASE: Span = Span::millis(10);

const TAINT_MANAGER_EVICTION: Str = arcstr::literal!("TaintManagerEviction");
const DELETION_BY_TAINT_MANAGER: Str = arcstr::literal!("DeletionByTaintManager");
const DELETING: Str = arcstr::literal!("Taint manager: deleting due to NoExecute taint");

#[derive(Clone, Debug, Default)]
pub struct TaintEvictionController {
    evictions: OrderedMap<ObjectKey, TaintEvictionState>,
    /// The pods whose eviction was cancelled, but for which no Event has been recorded yet.
    cancelled: OrderedSet<ObjectKey>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TaintEvictionState {
    Scheduled(EvictionTimer),
    /// Evict immediately. The Event has not been recorded yet.
    Due,
    /// The controller is adding the DisruptionTarget condition and deleting the pod.
    Deleting,
    /// The pod is terminating. No new timer is started.
    Deleted,
}

/// The timer of a pod that tolerates its node's taints for a limited time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EvictionTimer {
    pub since: Time,
    /// When the pod is evicted.
    pub due: Time,
}

/// How to update a pod's timer after its tolerations or its node's taints changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimerDecision {
    /// Keep the running timer.
    Keep,
    /// Do not evict, and cancel any timer.
    Stay,
    /// Evict immediately, and cancel any timer.
    Go,
    /// Start this timer.
    Start(EvictionTimer),
}

impl EvictionTimer {
    /// Decides how to update the eviction timer, given the pod's toleration time and its running timer, if
    /// any.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
    /// `processPodOnNode`.
    pub fn decide(
        running: Option<EvictionTimer>,
        tolerated: TolerationTime,
        now: Time,
    ) -> TimerDecision {
        match (tolerated, running) {
            (TolerationTime::Forever, _) => TimerDecision::Stay,
            (TolerationTime::No, _) => TimerDecision::Go,
            (TolerationTime::For(_), Some(_)) => TimerDecision::Keep,
            (TolerationTime::For(span), None) if span.is_zero() => TimerDecision::Go,
            (TolerationTime::For(span), None) => {
                TimerDecision::Start(EvictionTimer { since: now, due: Time(now.0 + span) })
            }
        }
    }
}

/// How long a pod may stay on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TolerationTime {
    /// The pod cannot stay on the node, because it does not tolerate one of the taints.
    No,
    /// The taints are tolerated for this duration.
    For(Span),
    /// The taints are tolerated indefinitely.
    Forever,
}

/// How long a pod with `tolerations` may stay on a node with these NoExecute `taints`.
pub fn toleration_time(taints: &[Taint], tolerations: &[Toleration]) -> TolerationTime {
    if taints.is_empty() {
        return TolerationTime::Forever;
    }
    let mut used = Vec::with_capacity(taints.len());
    for taint in taints {
        match tolerations.iter().find(|toleration| toleration.tolerates(taint, false)) {
            Some(toleration) => used.push(toleration.toleration_seconds),
            None => return TolerationTime::No,
        }
    }
    min_toleration_time(&used)
}

/// Returns the smallest `tolerationSeconds` of the matching tolerations. An unset value means that there is
/// no time limit.
///
/// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
/// `getMinTolerationTime`.
pub fn min_toleration_time(times: &[Option<i64>]) -> TolerationTime {
    if times.is_empty() {
        return TolerationTime::For(Span::ZERO);
    }
    let shortest = times.iter().flatten().map(|secs| u64::try_from(*secs).unwrap_or(0)).min();
    shortest.map_or(TolerationTime::Forever, |secs| {
        TolerationTime::For(Span::secs(1).saturating_mul(secs))
    })
}

pub fn no_execute_taints(taints: &[Taint]) -> Vec<Taint> {
    taints.iter().filter(|taint| taint.effect == TaintEffect::NoExecute).cloned().collect()
}

impl Controller for TaintEvictionController {
    type Key = ObjectKey;
    type Progress = TaintEvictionStep;

    const NAME: &'static str = "taint-eviction-controller";
    const ACCOUNT: &'static str = "node-controller";
    const KINDS: &'static [Kind] = &[Kind::Node, Kind::Pod];

    fn new(_config: &Config) -> Self {
        TaintEvictionController::default()
    }

    fn workers(_config: &Config) -> u32 {
        WORKERS
    }

    fn retry_limit() -> RetryLimit {
        RetryLimit { base: RETRY_BASE, ..RetryLimit::default() }
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((old, new)) = change.of::<Pod>() {
            let Some(pod) = new else { return self.cancel_eviction(&change.key(), queue) };
            if old.is_some_and(|old| same_node_and_tolerations(old, pod))
                || pod.spec.node_name.is_empty()
            {
                return;
            }
            let name = pod.spec.node_name.clone();
            let node = view.caches.get::<Node>(&ObjectKey { namespace: Str::new(), name });
            let taints = node.map_or_else(Vec::new, |node| no_execute_taints(&node.spec.taints));
            if !taints.is_empty() {
                self.process_pod_on_node(view.now, pod, &taints, queue);
            }
        } else if let Some((old, Some(node))) = change.of::<Node>() {
            let before = old.map(|old| no_execute_taints(&old.spec.taints));
            let taints = no_execute_taints(&node.spec.taints);
            let nothing_to_do = taints.is_empty() && self.evictions.is_empty();
            // Recreating a node without taints also cancels its evictions.
            if before.as_ref() != Some(&taints) && !nothing_to_do {
                for pod in view.caches.pods_on(&node.metadata.name) {
                    self.process_pod_on_node(view.now, pod, &taints, queue);
                }
            }
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<TaintEvictionStep> {
        let mut events = Vec::new();
        if self.cancelled.remove(key) {
            events.push(EvictionEvent::Cancelled.about(key));
        }
        match self.evictions.get(key).copied() {
            None | Some(TaintEvictionState::Deleted) => ReconcilePlan::done().with_events(events),
            Some(TaintEvictionState::Scheduled(timer)) if timer.due > view.now => {
                ReconcilePlan::done_until(timer.due.0.since(view.now.0)).with_events(events)
            }
            Some(TaintEvictionState::Scheduled(_) | TaintEvictionState::Due) => {
                events.push(EvictionEvent::Marked.about(key));
                self.evictions.insert(key.clone(), TaintEvictionState::Deleting);
                add_disruption_target(view.now, key).with_events(events)
            }
            Some(TaintEvictionState::Deleting) => {
                add_disruption_target(view.now, key).with_events(events)
            }
        }
    }

    fn resume(
        &mut self,
        _view: &ControllerView<'_>,
        key: &ObjectKey,
        progress: TaintEvictionStep,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<TaintEvictionStep> {
        if answers.iter().any(is_failure) {
            return ReconcilePlan::retry();
        }
        match progress {
            TaintEvictionStep::Mark => {
                let options = DeleteOptions::default();
                let delete = ApiCall::Delete { kind: Kind::Pod, key: key.clone(), options };
                ReconcilePlan::then(vec![delete], TaintEvictionStep::Delete)
            }
            TaintEvictionStep::Delete => {
                if let Some(eviction @ TaintEvictionState::Deleting) = self.evictions.get_mut(key) {
                    *eviction = TaintEvictionState::Deleted;
                }
                ReconcilePlan::done()
            }
        }
    }
}

/// The current step of an eviction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaintEvictionStep {
    /// Adding the DisruptionTarget condition.
    Mark,
    /// Deleting the pod.
    Delete,
}

impl TaintEvictionController {
    fn process_pod_on_node(
        &mut self,
        now: Time,
        pod: &Arc<Pod>,
        taints: &[Taint],
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        let key = pod.key();
        let tolerated = toleration_time(taints, &pod.spec.tolerations);
        let running = match self.evictions.get(&key) {
            Some(TaintEvictionState::Scheduled(timer)) => Some(*timer),
            // An eviction in progress is neither cancelled nor restarted.
            Some(TaintEvictionState::Due | TaintEvictionState::Deleting) => return,
            // A new untolerated taint triggers another deletion.
            Some(TaintEvictionState::Deleted) if matches!(tolerated, TolerationTime::For(_)) => {
                return;
            }
            Some(TaintEvictionState::Deleted) | None => None,
        };
        match EvictionTimer::decide(running, tolerated, now) {
            TimerDecision::Keep => {}
            TimerDecision::Stay => self.cancel_eviction(&key, queue),
            TimerDecision::Go => {
                self.cancel_eviction(&key, queue);
                self.evictions.insert(key.clone(), TaintEvictionState::Due);
                queue.add(key);
            }
            TimerDecision::Start(timer) => {
                self.evictions.insert(key.clone(), TaintEvictionState::Scheduled(timer));
                queue.add_after(key, timer.due.0.since(now.0));
            }
        }
    }

    /// Cancels a pod's eviction, and queues an Event if its timer was running.
    fn cancel_eviction(&mut self, key: &ObjectKey, queue: &mut QueueHandle<'_, ObjectKey>) {
        if let Some(TaintEvictionState::Scheduled(_)) = self.evictions.remove(key) {
            self.cancelled.insert(key.clone());
            queue.add(key.clone());
        }
    }
}

/// Adds the DisruptionTarget condition ahead of the deletion.
fn add_disruption_target(now: Time, key: &ObjectKey) -> ReconcilePlan<TaintEvictionStep> {
    let (reason, message) = (DELETION_BY_TAINT_MANAGER, DELETING);
    let mut condition = Condition::new(DISRUPTION_TARGET, true, reason, message);
    condition.last_transition_time = Some(now);
    let patch = Box::new(Patch::Conditions(vec![condition]));
    ReconcilePlan::then(
        vec![ApiCall::Patch { kind: Kind::Pod, key: key.clone(), patch }],
        TaintEvictionStep::Mark,
    )
}

fn same_node_and_tolerations(old: &Pod, new: &Pod) -> bool {
    old.spec.node_name == new.spec.node_name
        && (Arc::ptr_eq(&old.spec.tolerations, &new.spec.tolerations)
            || old.spec.tolerations == new.spec.tolerations)
}

/// The Events recorded for an eviction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EvictionEvent {
    /// The pod is about to be deleted.
    Marked,
    /// A pending eviction was cancelled.
    Cancelled,
}

impl EvictionEvent {
    /// Builds the Event. It refers to the pod by name only, since the pod may be deleted.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
    /// `emitPodDeletionEvent` `emitCancelPodDeletionEvent`.
    pub fn about(self, pod: &ObjectKey) -> PendingEvent {
        let ObjectKey { namespace, name } = pod.clone();
        let involved = ObjectReference { kind: Kind::Pod, namespace, name, uid: Uid::default() };
        let prefix = match self {
            EvictionEvent::Marked => "Marking for deletion Pod",
            EvictionEvent::Cancelled => "Cancelling deletion of Pod",
        };
        PendingEvent::normal(involved, TAINT_MANAGER_EVICTION, format!("{prefix} {pod}"))
    }
}
