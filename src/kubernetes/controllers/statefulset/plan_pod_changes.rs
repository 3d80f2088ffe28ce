//! Plans a StatefulSet sync: the pods to create, repair and delete, and their order.
//!
//! A pure function of the cached state. With `OrderedReady`, a pod is created only when all its predecessors
//! are available, and deleted only when all pods are; an unready pod blocks all later ones. So an update with
//! a bad image stalls at its first pod. A terminating pod on a failed node is not replaced, because two pods
//! with one identity would write the same data.
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_control.go
//! (`updateStatefulSet`, `processReplica`, `processCondemned`).

use std::sync::Arc;

use crate::api::stateful_set::{ClaimRetention, PodManagementPolicy, UpdateStrategyType};
use crate::api::{
    IntOrString, Kind, Object, ObjectMeta, PersistentVolumeClaim, Pod, PodPhase, StatefulSet, Str,
    Time,
};
use crate::kernel::{OrderedMap, StableSort as _};
use crate::wire::api::{ApiCall, ObjectPart};
use crate::wire::decision_reasons::{DecisionReason, ReasonNote, RolloutHold, RolloutLimit};

use super::super::replicaset::status::is_available;
use super::pod_identity::{self, TemplateRevision, pod_revision_label};
use super::pvc_retention;

/// The maximum number of pods processed at once.
/// Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_control.go `MaxBatchSize`.
pub const MAX_BATCH_SIZE: usize = 500;

/// The inputs of the planner.
pub struct StatefulSetSnapshot<'a> {
    pub set: &'a StatefulSet,
    /// The StatefulSet's current revision and the revision that it is being updated to.
    pub versions: (&'a TemplateRevision, &'a TemplateRevision),
    pub pods: &'a [Arc<Pod>],
    /// Looks up a claim by name in the StatefulSet's namespace.
    pub claim: &'a dyn Fn(&str) -> Option<Arc<PersistentVolumeClaim>>,
    pub now: Time,
    /// Feature gate MaxUnavailableStatefulSet: whether `maxUnavailable` is honored.
    pub max_unavailable: bool,
}

/// An operation on one pod.
#[derive(Clone, Debug)]
pub struct PodOperation {
    pub pod: Arc<Pod>,
    /// The claims to create first.
    pub claims: Vec<Object>,
    /// The action on the pod itself.
    pub act: PodOperationKind,
}

#[derive(Clone, Debug)]
pub enum PodOperationKind {
    /// Create the pod's PersistentVolumeClaims, but leave the pod unchanged.
    Nothing,
    /// Create the pod.
    Create,
    /// Delete the pod. `true` if this is part of a rolling update.
    Delete(bool),
    /// Update the pod or the owner references of its claims.
    Update(Vec<ApiCall>),
}

/// Operations grouped into sequential phases. Execution stops at the first failed phase.
pub type OperationPhases = Vec<Vec<PodOperation>>;

/// A pod within the desired ordinal range.
enum Replica {
    Existing(Arc<Pod>),
    Missing(Arc<Pod>),
}

impl Replica {
    const fn pod(&self) -> &Arc<Pod> {
        let (Replica::Existing(pod) | Replica::Missing(pod)) = self;
        pod
    }
}

struct SortedPods {
    /// The existing pods in the desired ordinal range, plus the missing pods with the lowest ordinals, sorted
    /// by ordinal.
    replicas: Vec<Replica>,
    /// Whether some of the missing pods were left out of `replicas`.
    is_truncated: bool,
    /// The pods whose ordinals are outside the desired range, sorted from highest to lowest ordinal.
    condemned: Vec<Arc<Pod>>,
}

/// Plans the next pod operations.
pub fn plan_operations(state: &StatefulSetSnapshot<'_>) -> OperationPhases {
    let spec = &state.set.spec;
    // Stop before the ordinal overflows `i32`.
    plan_for_ordinals(
        state,
        &mut (0..spec.replicas).map_while(|offset| spec.start().checked_add(offset)),
    )
}

/// Plans the pod operations for the given `ordinals`. Pods that need no action may be left out of both the
/// snapshot and `ordinals`.
///
/// Invariant: the snapshot includes every pod that affects the rolling update's next deletion.
pub(super) fn plan_for_ordinals(
    state: &StatefulSetSnapshot<'_>,
    ordinals: &mut dyn Iterator<Item = i32>,
) -> OperationPhases {
    let mut plan = OperationPhases::new();
    if state.set.metadata.is_terminating() {
        return plan;
    }
    let ordered = state.set.spec.pod_management_policy == PodManagementPolicy::OrderedReady;
    let SortedPods { replicas, is_truncated, condemned } =
        state.sort_pods(ordinals, if ordered { 1 } else { MAX_BATCH_SIZE });
    let unavailable = replicas.iter().map(Replica::pod).chain(condemned.iter().rev());
    let first_unavailable = unavailable.clone().find(|pod| state.is_unavailable(pod)).cloned();
    let push = |plan: &mut OperationPhases, operations: Vec<PodOperation>| match plan.last_mut() {
        Some(last) if !ordered => last.extend(operations),
        Some(_) | None => plan.extend((!operations.is_empty()).then_some(operations)),
    };
    plan.extend((!ordered).then(Vec::new));
    for replica in &replicas {
        let (operation, stops) = state.plan_replica_operation(replica, ordered);
        push(&mut plan, operation.into_iter().collect());
        if stops && ordered {
            return plan;
        }
    }
    if is_truncated {
        // Leave the remaining work for the next sync, because all pods must be created before any pod is
        // deleted or updated.
        return plan;
    }
    plan.extend((!ordered).then(Vec::new));
    for pod in &condemned {
        let patches = state.retention_patches(pod);
        if !patches.is_empty() {
            push(
                &mut plan,
                vec![PodOperation::without_claims(pod, PodOperationKind::Update(patches))],
            );
        }
    }
    plan.extend((!ordered).then(Vec::new));
    for pod in &condemned {
        if pod.metadata.is_terminating() {
            if ordered {
                return plan;
            }
            continue;
        }
        let is_first = first_unavailable.as_ref().is_some_and(|first| Arc::ptr_eq(first, pod));
        if ordered && !state.is_running_and_available(pod) && !is_first {
            return plan;
        }
        push(&mut plan, vec![PodOperation::without_claims(pod, PodOperationKind::Delete(false))]);
        if ordered {
            return plan;
        }
    }
    if state.set.spec.update_strategy.kind == UpdateStrategyType::RollingUpdate {
        let old = state.pods_to_update(&replicas);
        plan.extend(
            old.into_iter().map(|pod| {
                vec![PodOperation::without_claims(&pod, PodOperationKind::Delete(true))]
            }),
        );
    }
    plan
}

impl PodOperation {
    fn without_claims(pod: &Arc<Pod>, act: PodOperationKind) -> Self {
        PodOperation { pod: pod.clone(), claims: Vec::new(), act }
    }
}

impl StatefulSetSnapshot<'_> {
    /// Sorts the pods and builds at most `max` missing ones, so that the cost does not depend on the replica
    /// count.
    fn sort_pods(&self, ordinals: &mut dyn Iterator<Item = i32>, max: usize) -> SortedPods {
        let spec = &self.set.spec;
        let (mut replicas, mut condemned) = (OrderedMap::new(), Vec::new());
        for pod in self.pods {
            let ordinal = pod_identity::ordinal(pod);
            if pod_identity::is_in_range(spec, ordinal) {
                replicas.insert(ordinal, Replica::Existing(pod.clone()));
            } else if ordinal >= 0 {
                condemned.push(pod.clone());
            }
        }
        condemned.stable_sort_by_key(|pod| std::cmp::Reverse(pod_identity::ordinal(pod)));
        let missing = ordinals.filter(|ordinal| !replicas.contains_key(ordinal));
        let mut missing: Vec<i32> = missing.take(max + 1).collect();
        let is_truncated = missing.len() > max;
        missing.truncate(max);
        for ordinal in missing {
            let pod = pod_identity::new_versioned_pod(self.set, self.versions, ordinal);
            replicas.insert(ordinal, Replica::Missing(Arc::new(pod)));
        }
        SortedPods { replicas: replicas.into_values().collect(), is_truncated, condemned }
    }

    /// Whether the pod needs no action other than a rolling update and blocks no other pod. This holds until
    /// the pod or one of its claims changes.
    pub(super) fn is_settled(&self, pod: &Arc<Pod>) -> bool {
        let spec = &self.set.spec;
        let ordered = spec.pod_management_policy == PodManagementPolicy::OrderedReady;
        if pod.is_ready() && !is_available(pod, spec.min_ready_seconds, self.now) {
            return false;
        }
        if pod_identity::is_in_range(spec, pod_identity::ordinal(pod)) {
            return matches!(
                self.plan_replica_operation(&Replica::Existing(pod.clone()), ordered),
                (None, false)
            );
        }
        !ordered && pod.metadata.is_terminating() && self.retention_patches(pod).is_empty()
    }

    /// The operation that a replica needs, and whether later replicas must wait.
    fn plan_replica_operation(
        &self,
        replica: &Replica,
        ordered: bool,
    ) -> (Option<PodOperation>, bool) {
        let pod = match replica {
            Replica::Missing(pod) if self.has_stale_claim(pod) => return (None, true),
            Replica::Missing(pod) => {
                let claims = self.missing_claims(pod);
                return (
                    Some(PodOperation { pod: pod.clone(), claims, act: PodOperationKind::Create }),
                    true,
                );
            }
            Replica::Existing(pod) => pod,
        };
        let terminating = pod.metadata.is_terminating();
        if pod.is_terminal() {
            // Replace Succeeded pods too: an evicted pod's phase does not reflect why it was stopped.
            return (
                (!terminating)
                    .then(|| PodOperation::without_claims(pod, PodOperationKind::Delete(false))),
                true,
            );
        }
        let pending = pod.status.phase == PodPhase::Pending;
        let claims = if pending { self.missing_claims(pod) } else { Vec::new() };
        let claim_op = (!claims.is_empty()).then(|| PodOperation {
            pod: pod.clone(),
            claims,
            act: PodOperationKind::Nothing,
        });
        if ordered && (terminating || !self.is_running_and_available(pod)) {
            return (claim_op, true);
        }
        let mut calls = self.retention_patches(pod);
        let set = self.set;
        if !pod_identity::has_matching_identity(set, pod)
            || !pod_identity::has_all_claim_volumes(set, pod)
        {
            let mut repaired = Pod::clone(pod);
            pod_identity::update_identity(set, &mut repaired);
            pod_identity::update_storage(set, &mut repaired);
            calls.push(ApiCall::Update { object: repaired.into(), part: ObjectPart::Main });
        }
        if calls.is_empty() {
            return (claim_op, false);
        }
        let claims = claim_op.map_or_else(Vec::new, |claim_op| claim_op.claims);
        (
            Some(PodOperation { pod: pod.clone(), claims, act: PodOperationKind::Update(calls) }),
            false,
        )
    }

    /// Reports what blocks the rolling update, given the operations that were planned from this snapshot.
    pub(super) fn rollout_reason(&self, plan: &OperationPhases) -> ReasonNote {
        DecisionReason::Rollout(self.rollout_hold(plan))
            .about(Kind::StatefulSet, self.set.metadata.key())
    }

    fn rollout_hold(&self, plan: &OperationPhases) -> Option<RolloutHold> {
        let spec = &self.set.spec;
        let bounds = spec.update_strategy.rolling_update.as_ref();
        let first = bounds.map_or(0, |bounds| bounds.partition);
        let awaits_update = |pod: &Arc<Pod>| {
            pod_revision_label(pod) != self.versions.1.revision.as_str()
                && pod_identity::ordinal(pod).saturating_sub(spec.start()) >= first
        };
        let is_step = |operation: &PodOperation| {
            matches!(operation.act, PodOperationKind::Create | PodOperationKind::Delete(_))
        };
        if spec.update_strategy.kind != UpdateStrategyType::RollingUpdate
            || plan.iter().flatten().any(is_step)
            || !self.pods.iter().any(awaits_update)
        {
            return None;
        }
        let unavailable = self.pods.iter().filter(|pod| self.is_unavailable(pod));
        if spec.pod_management_policy == PodManagementPolicy::OrderedReady {
            let pod = unavailable.min_by_key(|pod| pod_identity::ordinal(pod))?;
            return Some(RolloutHold::by_pods(RolloutLimit::OrderedReady, [pod].into_iter()));
        }
        let max = bounds.and_then(|bounds| bounds.max_unavailable.as_ref());
        let max = max_unavailable(max.filter(|_| self.max_unavailable), spec.replicas);
        let unavailable =
            unavailable.filter(|pod| pod_identity::is_in_range(spec, pod_identity::ordinal(pod)));
        (unavailable.clone().count() >= max)
            .then(|| RolloutHold::by_pods(RolloutLimit::Unavailable(max), unavailable))
    }

    /// The pods that the rolling update deletes now, highest ordinal first.
    fn pods_to_update(&self, replicas: &[Replica]) -> Vec<Arc<Pod>> {
        let spec = &self.set.spec;
        let bounds = spec.update_strategy.rolling_update.as_ref();
        let first = bounds.map_or(0, |bounds| bounds.partition);
        let newest = self.versions.1.revision.as_str();
        let is_old =
            |pod: &Arc<Pod>| pod_revision_label(pod) != newest && !pod.metadata.is_terminating();
        let in_partition =
            |pod: &&Arc<Pod>| pod_identity::ordinal(pod).saturating_sub(spec.start()) >= first;
        let updatable = replicas.iter().rev().map(Replica::pod).take_while(in_partition);
        if !self.max_unavailable {
            // Update one pod at a time, once all higher ordinals are available.
            let next = updatable.clone().find(|pod| is_old(pod) || self.is_unavailable(pod));
            return next.filter(|pod| is_old(pod)).cloned().into_iter().collect();
        }
        let max = bounds.and_then(|bounds| bounds.max_unavailable.as_ref());
        let max = max_unavailable(max, spec.replicas);
        let unavailable =
            replicas.iter().filter(|replica| self.is_unavailable(replica.pod())).count();
        let budget = max.saturating_sub(unavailable);
        if spec.pod_management_policy == PodManagementPolicy::OrderedReady {
            return updatable.filter(|pod| is_old(pod)).take(budget).cloned().collect();
        }
        // Delete outdated pods that are already unavailable first, because deleting them does not count
        // against `maxUnavailable`.
        let down = updatable.clone().filter(|pod| is_old(pod) && self.is_unavailable(pod));
        let up = updatable.filter(|pod| is_old(pod) && !self.is_unavailable(pod)).take(budget);
        down.chain(up).cloned().collect()
    }

    fn is_running_and_available(&self, pod: &Pod) -> bool {
        pod.status.phase == PodPhase::Running
            && is_available(pod, self.set.spec.min_ready_seconds, self.now)
    }

    pub(super) fn is_unavailable(&self, pod: &Pod) -> bool {
        pod.metadata.is_terminating() || !self.is_running_and_available(pod)
    }

    fn missing_claims(&self, pod: &Pod) -> Vec<Object> {
        let mut claims = pod_identity::build_claims(self.set, pod_identity::ordinal(pod));
        claims.retain(|claim| (self.claim)(&claim.meta().name).is_none());
        claims
    }

    fn existing_claims(&self, pod: &Pod) -> impl Iterator<Item = Arc<PersistentVolumeClaim>> {
        let names = pod_identity::claim_names(self.set, pod_identity::ordinal(pod));
        names.filter_map(|name: Str| (self.claim)(&name))
    }

    fn retention_patches(&self, pod: &Pod) -> Vec<ApiCall> {
        self.existing_claims(pod)
            .flat_map(|claim| pvc_retention::owner_patches(&claim, self.set, pod))
            .collect()
    }

    /// Whether a claim is still owned by the previous pod of this name and awaits garbage collection.
    fn has_stale_claim(&self, pod: &Pod) -> bool {
        let meta: &ObjectMeta = &pod.metadata;
        let policy = self.set.spec.persistent_volume_claim_retention_policy;
        policy.when_scaled == ClaimRetention::Delete
            && self
                .existing_claims(pod)
                .any(|claim| pvc_retention::has_stale_owner(&claim, Kind::Pod, meta))
    }
}

/// Resolves `maxUnavailable`. Percentages round down, with a minimum of 1.
///
/// Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_utils.go,
/// `getStatefulSetMaxUnavailable`.
pub fn max_unavailable(max: Option<&IntOrString>, replicas: i32) -> usize {
    let max = max.map_or(Ok(1), |max| max.scaled(replicas, false)).unwrap_or(1);
    usize::try_from(max).unwrap_or(0).max(1)
}
