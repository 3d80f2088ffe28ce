//! Pod garbage collector: deletes pods that no other component will remove.
//!
//! Every 20 s it collects: terminated pods beyond a threshold, oldest first; terminating pods on unready,
//! out-of-service nodes; pods on deleted nodes (missing for 40 s and confirmed with the API server); and
//! unscheduled terminating pods. Each pod is marked Failed, so that its controller can count it, and then
//! force-deleted.
//!
//! Soft state: the time at which each node was first found missing is kept only in memory.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podgc/gc_controller.go.

use std::sync::Arc;

use crate::api::well_known_constants::{DISRUPTION_TARGET, READY, TAINT_OUT_OF_SERVICE};
use crate::api::{Condition, Kind, Node, ObjectKey, Pod, PodPhase, Resource, Str, Time, Uid};
use crate::kernel::{OrderedMap, Span, StableSort as _};
use crate::wire::api::{ApiCall, DeleteOptions, Patch, StatusReason};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

/// The interval between collections.
/// Source: kubernetes/kubernetes:pkg/controller/podgc/gc_controller.go `gcCheckPeriod`.
pub const GC_CHECK_PERIOD: Span = Span::secs(20);
/// How long a node must be missing before its pods are deleted.
/// Source: kubernetes/kubernetes:pkg/controller/podgc/gc_controller.go `quarantineTime`.
pub const QUARANTINE_TIME: Span = Span::secs(40);

/// Reason of the condition DisruptionTarget.
const DELETION_BY_POD_GC: Str = arcstr::literal!("DeletionByPodGC");

#[derive(Clone, Debug, Default)]
pub struct PodGarbageCollector {
    missing_since: OrderedMap<Str, Time>,
}

/// The only key in the work queue. Processing it scans all pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PodGcKey;

/// The step of the sync that is waiting for API responses.
#[derive(Clone, Debug)]
pub enum PodGcPhase {
    /// Confirming that the missing nodes were deleted.
    Ask(Vec<Str>),
    /// Marking pods as Failed.
    Mark {
        /// The pods that are being marked as Failed, in the same order as the API calls.
        marked: Vec<PodToDelete>,
        /// The pods that have already terminated.
        ended: Vec<PodToDelete>,
    },
}

/// A pod's key and UID.
pub type PodToDelete = (ObjectKey, Uid);

impl Controller for PodGarbageCollector {
    type Key = PodGcKey;
    type Progress = PodGcPhase;

    const NAME: &'static str = "pod-garbage-collector-controller";
    const ACCOUNT: &'static str = "pod-garbage-collector";
    const KINDS: &'static [Kind] = &[];

    fn new(_config: &Config) -> Self {
        PodGarbageCollector::default()
    }

    fn period(_config: &Config) -> Option<Span> {
        Some(GC_CHECK_PERIOD)
    }

    fn observe(
        &mut self,
        _view: &ControllerView<'_>,
        _change: &InformerEvent,
        _queue: &mut QueueHandle<'_, PodGcKey>,
    ) {
    }

    fn tick(&mut self, _view: &ControllerView<'_>, queue: &mut QueueHandle<'_, PodGcKey>) {
        queue.add(PodGcKey);
    }

    /// Returns the total number of pods, because the upstream controller scans all of them in each sync.
    fn looks_through(&self, view: &ControllerView<'_>, _key: &PodGcKey) -> usize {
        view.caches.all::<Pod>().len()
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        _key: &PodGcKey,
    ) -> ReconcilePlan<PodGcPhase> {
        let missing = self.collect_nodes_past_quarantine(view);
        if missing.is_empty() {
            return mark_failed_and_delete(find_candidates(view, &[]), view.now);
        }
        let get_node = |name: &Str| ApiCall::Get {
            kind: Kind::Node,
            key: ObjectKey { namespace: Str::new(), name: name.clone() },
        };
        ReconcilePlan::then(missing.iter().map(get_node).collect(), PodGcPhase::Ask(missing))
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        _key: &PodGcKey,
        progress: PodGcPhase,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<PodGcPhase> {
        match progress {
            PodGcPhase::Ask(names) => {
                let not_found = |answer: &CallResult| {
                    answer.as_ref().is_err_and(|status| status.reason == StatusReason::NotFound)
                };
                let answered = names.into_iter().zip(&answers);
                let nodes: Vec<Str> = answered
                    .filter(|(_, answer)| not_found(answer))
                    .map(|(name, _)| name)
                    .collect();
                mark_failed_and_delete(find_candidates(view, &nodes), view.now)
            }
            PodGcPhase::Mark { marked, ended } => {
                let marked = marked.into_iter().zip(&answers);
                let marked = marked.filter(|(_, answer)| answer.is_ok()).map(|(pod, _)| pod);
                ReconcilePlan::last(
                    ended.into_iter().chain(marked).map(force_delete_pod_call).collect(),
                )
            }
        }
    }
}

impl PodGarbageCollector {
    /// The nodes that have pods and have been missing for the quarantine time.
    fn collect_nodes_past_quarantine(&mut self, view: &ControllerView<'_>) -> Vec<Str> {
        let is_missing = |name: &&Str| {
            let key = ObjectKey { namespace: Str::new(), name: (*name).clone() };
            view.caches.get::<Node>(&key).is_none()
        };
        let missing: Vec<Str> = view.caches.nodes_with_pods().filter(is_missing).cloned().collect();
        let previous = std::mem::take(&mut self.missing_since);
        for name in &missing {
            let since = previous.get(name).copied().unwrap_or(view.now);
            self.missing_since.insert(name.clone(), since);
        }
        let has_expired = |since: &Time| view.now.0.since(since.0) >= QUARANTINE_TIME;
        let expired = self.missing_since.iter().filter(|(_, since)| has_expired(since));
        expired.map(|(name, _)| name.clone()).collect()
    }
}

/// A pod to delete and its DisruptionTarget message, if any.
type GcCandidate = (Arc<Pod>, Option<Str>);

fn find_candidates(view: &ControllerView<'_>, deleted_nodes: &[Str]) -> Vec<GcCandidate> {
    let mut candidates: Vec<GcCandidate> = Vec::new();
    let threshold = usize::try_from(view.config.terminated_pod_gc_threshold).unwrap_or(0);
    if threshold > 0 {
        let excess = view.caches.ended_pods().count().saturating_sub(threshold);
        if excess > 0 {
            let ended = view.caches.ended_pods().filter(|pod| !is_waiting_for_finalizers(pod));
            let mut ended: Vec<&Arc<Pod>> = ended.collect();
            // Sort evicted pods first, then sort by age, oldest first.
            ended.stable_sort_by_key(|pod| {
                let status = &pod.status;
                let evicted = status.phase == PodPhase::Failed && status.reason == "Evicted";
                (!evicted, pod.metadata.creation_timestamp, pod.key())
            });
            candidates.extend(ended.into_iter().take(excess).map(|pod| (pod.clone(), None)));
        }
    }
    let ended = view.caches.ended_pods().filter(|pod| pod.metadata.is_terminating());
    for pod in view.caches.terminating_pods().chain(ended) {
        if pod.spec.node_name.is_empty() || is_out_of_service(view, &pod.spec.node_name) {
            candidates.push((pod.clone(), None));
        }
    }
    let message = arcstr::literal!("PodGC: node no longer exists");
    for node in deleted_nodes {
        let pods = view.caches.pods_on(node);
        candidates.extend(pods.map(|pod| (pod.clone(), Some(message.clone()))));
    }
    candidates.retain(|(pod, _)| !is_waiting_for_finalizers(pod));
    candidates.stable_sort_by_key(|(pod, _)| pod.key());
    candidates.dedup_by(|a, b| a.0.metadata.uid == b.0.metadata.uid);
    candidates
}

/// Returns whether the pod has terminated and was already force-deleted, so that only its finalizers prevent
/// its removal.
///
/// Source: kubernetes/kubernetes:pkg/controller/podgc/gc_controller.go `isPodBlockedOnFinalizers`.
fn is_waiting_for_finalizers(pod: &Pod) -> bool {
    let meta = &pod.metadata;
    pod.is_terminal()
        && meta.is_terminating()
        && meta.deletion_grace_period_seconds == Some(0)
        && !meta.finalizers.is_empty()
}

/// Whether the node is unready and has the out-of-service taint.
fn is_out_of_service(view: &ControllerView<'_>, node: &Str) -> bool {
    let key = ObjectKey { namespace: Str::new(), name: node.clone() };
    view.caches.get::<Node>(&key).is_some_and(|node| {
        !node.status.conditions.is_true(&READY)
            && node.spec.taints.iter().any(|taint| taint.key == TAINT_OUT_OF_SERVICE)
    })
}

fn mark_failed_and_delete(candidates: Vec<GcCandidate>, now: Time) -> ReconcilePlan<PodGcPhase> {
    let (ended, running): (Vec<GcCandidate>, Vec<GcCandidate>) =
        candidates.into_iter().partition(|(pod, _)| pod.is_terminal());
    let identity = |(pod, _): &GcCandidate| (pod.key(), pod.metadata.uid);
    let calls = running.iter().map(|candidate| mark_pod_failed_call(candidate, now)).collect();
    let marked = running.iter().map(identity).collect();
    ReconcilePlan::then(
        calls,
        PodGcPhase::Mark { marked, ended: ended.iter().map(identity).collect() },
    )
}

fn mark_pod_failed_call((pod, message): &GcCandidate, now: Time) -> ApiCall {
    let mut failed = Pod::clone(pod);
    failed.status.phase = PodPhase::Failed;
    if let Some(message) = message {
        let condition =
            Condition::new(DISRUPTION_TARGET, true, DELETION_BY_POD_GC, message.clone());
        failed.status.conditions.set(condition, now);
    }
    let patch = Box::new(Patch::Status(failed.into()));
    ApiCall::Patch { kind: Kind::Pod, key: pod.key(), patch }
}

fn force_delete_pod_call((key, uid): PodToDelete) -> ApiCall {
    let options =
        DeleteOptions { grace_period_seconds: Some(0), uid: Some(uid), ..Default::default() };
    ApiCall::Delete { kind: Kind::Pod, key, options }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Harness, default_namespace_key};
    use super::*;
    use crate::api::{ObjectMeta, Taint};

    fn new_harness() -> Harness {
        Harness::with_controller::<PodGarbageCollector>()
    }

    fn create_pod(harness: &mut Harness, name: &str, change: impl FnOnce(&mut Pod)) {
        let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Pod::default() };
        change(&mut pod);
        harness.create(pod);
        harness.run_until_idle();
    }

    fn remaining_pods(harness: &Harness) -> Vec<Str> {
        harness.list_objects::<Pod>().iter().map(|pod| pod.metadata.name.clone()).collect()
    }

    #[test]
    fn pods_of_a_deleted_node_are_collected_after_the_quarantine() {
        let mut harness = new_harness();
        create_pod(&mut harness, "lost", |pod| pod.spec.node_name = "n1".into());
        harness.tick();
        harness.advance_clock(Span::secs(20));
        harness.tick();
        assert_eq!(remaining_pods(&harness), ["lost"]);
        harness.advance_clock(Span::secs(20));
        harness.tick();
        assert_eq!(harness.take_writes(), ["patch Pod", "delete Pod"]);
        assert_eq!(remaining_pods(&harness), [""; 0]);
    }

    #[test]
    fn node_missing_only_from_the_cache_keeps_its_pods() {
        let mut harness = new_harness();
        harness.watching = false;
        let mut node = Node::default();
        node.metadata.name = "n1".into();
        harness.create(node);
        harness.drop_pending_changes();
        harness.watching = true;
        create_pod(&mut harness, "kept", |pod| pod.spec.node_name = "n1".into());
        for _ in 0..4 {
            harness.tick();
            harness.advance_clock(Span::secs(20));
        }
        assert_eq!(remaining_pods(&harness), ["kept"]);
    }

    #[test]
    fn unscheduled_terminating_pod_is_force_deleted() {
        let mut harness = new_harness();
        let now = Time(harness.now);
        create_pod(&mut harness, "stuck", |pod| pod.metadata.deletion_timestamp = Some(now));
        create_pod(&mut harness, "pending", |_| {});
        harness.tick();
        assert_eq!(remaining_pods(&harness), ["pending"]);
    }

    #[test]
    fn terminating_pod_on_an_out_of_service_node_is_force_deleted() {
        let mut harness = new_harness();
        let mut node = Node::default();
        node.metadata.name = "n1".into();
        harness.create(node);
        let now = Time(harness.now);
        create_pod(&mut harness, "ending", |pod| {
            pod.metadata.deletion_timestamp = Some(now);
            pod.spec.node_name = "n1".into();
        });
        harness.tick();
        assert_eq!(remaining_pods(&harness), ["ending"]);
        harness.modify::<Node>(&ObjectKey::new("", "n1"), |node| {
            let taint = Taint { key: TAINT_OUT_OF_SERVICE, ..Taint::default() };
            node.spec.taints.push(taint);
        });
        harness.run_until_idle();
        harness.tick();
        assert_eq!(remaining_pods(&harness), [""; 0]);
    }

    #[test]
    fn terminated_pods_beyond_the_threshold_are_deleted_oldest_first() {
        let mut harness = new_harness();
        harness.config.terminated_pod_gc_threshold = 1;
        for name in ["first", "second", "third"] {
            create_pod(&mut harness, name, |pod| pod.status.phase = PodPhase::Succeeded);
            harness.advance_clock(Span::secs(1));
        }
        harness.tick();
        assert_eq!(remaining_pods(&harness), ["third"]);
        assert_eq!(harness.take_writes(), ["delete Pod", "delete Pod"]);
        assert!(harness.get::<Pod>(&default_namespace_key("third")).unwrap().is_terminal());
    }
}
