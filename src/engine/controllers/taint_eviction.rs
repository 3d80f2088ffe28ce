//! Taint eviction controller: evicts the pods of a node with a NoExecute taint when their
//! tolerations expire.
//!
//! A pod that does not tolerate a taint of its node goes at once. One that tolerates all of them
//! stays for the shortest of the `tolerationSeconds` that it uses, or for ever when none is set
//! (every pod gets 300 s for `not-ready` and `unreachable` at its admission). When the taints go
//! in time, the pod stays. A timer that runs is kept as long as the pod may stay for some time:
//! neither another taint nor a longer toleration moves it.
//!
//! Whenever a timer is stopped, an Event says so: also when the pod is to go at once instead, and
//! when somebody else deleted it before its time.
//!
//! All timers are delayed keys of the one work queue.
//!
//! Soft state: the timers. A new manager begins them anew.
//!
//! Simplified: upstream gives a deletion up after five tries 10 ms apart; here the queue tries
//! it on, later each time.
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
use super::controller_trait::{Answer, Controller, PendingEvent, Plan, Queue, View, is_failure};
use super::informers::Change;

/// How many pods are ended at once.
/// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
/// `UpdateWorkerSize`.
const WORKERS: u32 = 8;
/// Between two tries to end a pod.
/// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
/// `deletePodHandler`.
const RETRY_BASE: Span = Span::millis(10);

const TAINT_MANAGER_EVICTION: Str = arcstr::literal!("TaintManagerEviction");
const DELETION_BY_TAINT_MANAGER: Str = arcstr::literal!("DeletionByTaintManager");
const DELETING: Str = arcstr::literal!("Taint manager: deleting due to NoExecute taint");

/// The taint eviction controller.
#[derive(Clone, Debug, Default)]
pub struct TaintEvictionController {
    evictions: OrderedMap<ObjectKey, Eviction>,
    /// Pods whose timers were stopped; that must be told.
    cancelled: OrderedSet<ObjectKey>,
}

/// Where the eviction of a pod stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Eviction {
    /// A timer runs.
    Waits(Timer),
    /// The pod goes without a timer; that has not been told.
    Due,
    /// The pod is being marked and deleted.
    Ends,
    /// It was deleted and takes its time. No timer starts any more.
    Ended,
}

/// How long a pod that tolerates its node's taints for a time has left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timer {
    /// When it was started.
    pub since: Time,
    /// When the pod goes.
    pub due: Time,
}

/// What becomes of a pod's timer when its node's taints or its tolerations changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// The timer that runs goes on.
    Keep,
    /// The pod may stay; a timer that runs is stopped.
    Stay,
    /// The pod goes at once; a timer that runs is stopped.
    Go,
    /// This timer starts.
    Start(Timer),
}

impl Timer {
    /// Decides about a pod that may `stay` so long from `now` on, while the timer `known` runs.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
    /// `processPodOnNode`.
    #[must_use]
    pub fn decide(known: Option<Timer>, stay: Stay, now: Time) -> Decision {
        match (stay, known) {
            (Stay::Forever, _) => Decision::Stay,
            (Stay::No, _) => Decision::Go,
            (Stay::For(_), Some(_)) => Decision::Keep,
            (Stay::For(span), None) if span.is_zero() => Decision::Go,
            (Stay::For(span), None) => {
                Decision::Start(Timer { since: now, due: Time(now.0 + span) })
            }
        }
    }
}

/// How long a pod may stay on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stay {
    /// It goes at once.
    No,
    /// So long.
    For(Span),
    /// For ever.
    Forever,
}

/// How long a pod with `tolerations` may stay on a node with these NoExecute `taints`.
#[must_use]
pub fn stay(taints: &[Taint], tolerations: &[Toleration]) -> Stay {
    if taints.is_empty() {
        return Stay::Forever;
    }
    let mut used = Vec::with_capacity(taints.len());
    for taint in taints {
        match tolerations.iter().find(|toleration| toleration.tolerates(taint, false)) {
            Some(toleration) => used.push(toleration.toleration_seconds),
            None => return Stay::No,
        }
    }
    shortest(&used)
}

/// The shortest of the times \[s\] of the tolerations in use; unset ones have no end.
///
/// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
/// `getMinTolerationTime`.
#[must_use]
pub fn shortest(times: &[Option<i64>]) -> Stay {
    if times.is_empty() {
        return Stay::For(Span::ZERO);
    }
    let shortest = times.iter().flatten().map(|secs| u64::try_from(*secs).unwrap_or(0)).min();
    shortest.map_or(Stay::Forever, |secs| Stay::For(Span::secs(1).saturating_mul(secs)))
}

/// The taints that end pods.
#[must_use]
pub fn no_execute(taints: &[Taint]) -> Vec<Taint> {
    taints.iter().filter(|taint| taint.effect == TaintEffect::NoExecute).cloned().collect()
}

impl Controller for TaintEvictionController {
    type Key = ObjectKey;
    /// The pod is marked; now it is deleted.
    type Progress = Step;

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

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((old, new)) = change.of::<Pod>() {
            let Some(pod) = new else { return self.stop(&change.key(), queue) };
            if old.is_some_and(|old| same_stay(old, pod)) || pod.spec.node_name.is_empty() {
                return;
            }
            let name = pod.spec.node_name.clone();
            let node = view.caches.get::<Node>(&ObjectKey { namespace: Str::new(), name });
            let taints = node.map_or_else(Vec::new, |node| no_execute(&node.spec.taints));
            if !taints.is_empty() {
                self.look_at(view.now, pod, &taints, queue);
            }
        } else if let Some((old, Some(node))) = change.of::<Node>() {
            let before = old.map(|old| no_execute(&old.spec.taints));
            let taints = no_execute(&node.spec.taints);
            let nothing_to_do = taints.is_empty() && self.evictions.is_empty();
            // A node that was made anew without taints keeps its pods, too.
            if before.as_ref() != Some(&taints) && !nothing_to_do {
                for pod in view.caches.pods_on(&node.metadata.name) {
                    self.look_at(view.now, pod, &taints, queue);
                }
            }
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Step> {
        let mut events = Vec::new();
        if self.cancelled.remove(key) {
            events.push(Notice::Cancelled.about(key));
        }
        match self.evictions.get(key).copied() {
            None | Some(Eviction::Ended) => Plan::done().saying(events),
            Some(Eviction::Waits(timer)) if timer.due > view.now => {
                Plan::done_until(timer.due.0.since(view.now.0)).saying(events)
            }
            Some(Eviction::Waits(_) | Eviction::Due) => {
                events.push(Notice::Marked.about(key));
                self.evictions.insert(key.clone(), Eviction::Ends);
                mark(view.now, key).saying(events)
            }
            Some(Eviction::Ends) => mark(view.now, key).saying(events),
        }
    }

    fn resume(
        &mut self,
        _view: &View<'_>,
        key: &ObjectKey,
        progress: Step,
        answers: Vec<Answer>,
    ) -> Plan<Step> {
        if answers.iter().any(is_failure) {
            return Plan::retry();
        }
        match progress {
            Step::Mark => {
                let options = DeleteOptions::default();
                let delete = ApiCall::Delete { kind: Kind::Pod, key: key.clone(), options };
                Plan::then(vec![delete], Step::Delete)
            }
            Step::Delete => {
                if let Some(eviction @ Eviction::Ends) = self.evictions.get_mut(key) {
                    *eviction = Eviction::Ended;
                }
                Plan::done()
            }
        }
    }
}

/// Where the end of a pod stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// It gets the condition DisruptionTarget.
    Mark,
    /// It is deleted.
    Delete,
}

impl TaintEvictionController {
    /// Decides about a pod whose node has `taints`.
    fn look_at(
        &mut self,
        now: Time,
        pod: &Arc<Pod>,
        taints: &[Taint],
        queue: &mut Queue<'_, ObjectKey>,
    ) {
        let key = pod.key();
        let stay = stay(taints, &pod.spec.tolerations);
        let known = match self.evictions.get(&key) {
            Some(Eviction::Waits(timer)) => Some(*timer),
            // What has begun is not taken back, and not begun twice.
            Some(Eviction::Due | Eviction::Ends) => return,
            // Another taint that is not tolerated deletes the pod once more.
            Some(Eviction::Ended) if matches!(stay, Stay::For(_)) => return,
            Some(Eviction::Ended) | None => None,
        };
        match Timer::decide(known, stay, now) {
            Decision::Keep => {}
            Decision::Stay => self.stop(&key, queue),
            Decision::Go => {
                self.stop(&key, queue);
                self.evictions.insert(key.clone(), Eviction::Due);
                queue.add(key);
            }
            Decision::Start(timer) => {
                self.evictions.insert(key.clone(), Eviction::Waits(timer));
                queue.add_after(key, timer.due.0.since(now.0));
            }
        }
    }

    /// Forgets the eviction of a pod; if its timer was running, that is told.
    fn stop(&mut self, key: &ObjectKey, queue: &mut Queue<'_, ObjectKey>) {
        if let Some(Eviction::Waits(_)) = self.evictions.remove(key) {
            self.cancelled.insert(key.clone());
            queue.add(key.clone());
        }
    }
}

/// Marks the pod; its deletion follows.
fn mark(now: Time, key: &ObjectKey) -> Plan<Step> {
    let (reason, message) = (DELETION_BY_TAINT_MANAGER, DELETING);
    let mut condition = Condition::new(DISRUPTION_TARGET, true, reason, message);
    condition.last_transition_time = Some(now);
    let patch = Box::new(Patch::Conditions(vec![condition]));
    Plan::then(vec![ApiCall::Patch { kind: Kind::Pod, key: key.clone(), patch }], Step::Mark)
}

/// Whether two states of a pod may stay equally long.
fn same_stay(old: &Pod, new: &Pod) -> bool {
    old.spec.node_name == new.spec.node_name
        && (Arc::ptr_eq(&old.spec.tolerations, &new.spec.tolerations)
            || old.spec.tolerations == new.spec.tolerations)
}

/// What is told about an eviction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notice {
    /// The pod is about to be deleted.
    Marked,
    /// A timer was stopped.
    Cancelled,
}

impl Notice {
    /// The Event about a pod, which may be gone: it is called by its name alone.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/tainteviction/taint_eviction.go
    /// `emitPodDeletionEvent` `emitCancelPodDeletionEvent`.
    #[must_use]
    pub fn about(self, pod: &ObjectKey) -> PendingEvent {
        let ObjectKey { namespace, name } = pod.clone();
        let about = ObjectReference { kind: Kind::Pod, namespace, name, uid: Uid::default() };
        let what = match self {
            Notice::Marked => "Marking for deletion Pod",
            Notice::Cancelled => "Cancelling deletion of Pod",
        };
        PendingEvent::normal(about, TAINT_MANAGER_EVICTION, format!("{what} {pod}"))
    }
}
