//! Plans a StatefulSet sync: the pods to create, repair and delete, and their order.
//!
//! A pure function of what is known. With `OrderedReady` pods wait for each other: one is made when
//! all before it are available, one is deleted when all are, and whatever is not ready stops
//! everything behind it. So an update with a bad image stands still at its first pod, and a pod on a
//! dead machine, which can be marked but not ended, is not replaced: two pods of one name would
//! write the same data.
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_control.go
//! (`updateStatefulSet`, `processReplica`, `processCondemned`).

use std::sync::Arc;

use crate::api::stateful_set::{ClaimRetention, PodManagementPolicy, UpdateStrategyType};
use crate::api::{
    IntOrString, Kind, Object, ObjectMeta, PersistentVolumeClaim, Pod, PodPhase, StatefulSet, Str,
    Time,
};
use crate::kernel::OrderedMap;
use crate::wire::api::{ApiCall, Part};

use super::super::replicaset::status::is_available;
use super::pod_identity::{self, Version, revision_of};
use super::pvc_retention;

/// Most pods that are worked on at once.
/// Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_control.go `MaxBatchSize`.
pub const BATCH_SIZE_MAX: usize = 500;

/// Everything that the next step depends on.
pub struct Situation<'a> {
    /// The set.
    pub set: &'a StatefulSet,
    /// The template before the update, and that of the update.
    pub versions: (&'a Version, &'a Version),
    /// The set's pods.
    pub pods: &'a [Arc<Pod>],
    /// A claim of the set's namespace, if it is there.
    pub claim: &'a dyn Fn(&str) -> Option<Arc<PersistentVolumeClaim>>,
    /// The moment.
    pub now: Time,
    /// Feature gate MaxUnavailableStatefulSet : whether `maxUnavailable` counts.
    pub max_unavailable: bool,
}

/// Something to do for one pod.
#[derive(Clone, Debug)]
pub struct Deed {
    /// The pod.
    pub pod: Arc<Pod>,
    /// Claims to make before.
    pub claims: Vec<Object>,
    /// What is done with the pod then.
    pub act: Act,
}

/// What is done with a pod.
#[derive(Clone, Debug)]
pub enum Act {
    /// Nothing but its claims.
    Nothing,
    /// It is made.
    Create,
    /// It is deleted; whether for an update.
    Delete(bool),
    /// It, or the owners of its claims, are brought into line.
    Update(Vec<ApiCall>),
}

/// Deeds, phase by phase; a phase that fails is the last one.
pub type Phases = Vec<Vec<Deed>>;

/// A pod of the wanted range.
enum Replica {
    There(Arc<Pod>),
    Missing(Arc<Pod>),
}

impl Replica {
    const fn pod(&self) -> &Arc<Pod> {
        let (Replica::There(pod) | Replica::Missing(pod)) = self;
        pod
    }
}

/// The pods of a set in their order.
struct Sorted {
    /// Those of the wanted range, and the first of those that are missing.
    replicas: Vec<Replica>,
    /// Whether more are missing.
    is_cut: bool,
    /// The others, the highest number first.
    condemned: Vec<Arc<Pod>>,
}

/// What to do next.
pub fn next(of: &Situation<'_>) -> Phases {
    let spec = &of.set.spec;
    // No pod has a number that 31 bits do not hold.
    next_among(of, &mut (0..spec.replicas).map_while(|place| spec.start().checked_add(place)))
}

/// The same, where settled pods are left out of the situation and their ordinals out of `wanted`.
///
/// Invariant: the pods that decide what an update deletes next are not left out.
pub(super) fn next_among(of: &Situation<'_>, wanted: &mut dyn Iterator<Item = i32>) -> Phases {
    let mut plan = Phases::new();
    if of.set.metadata.is_terminating() {
        return plan;
    }
    let ordered = of.set.spec.pod_management_policy == PodManagementPolicy::OrderedReady;
    let Sorted { replicas, is_cut, condemned } =
        of.sorted(wanted, if ordered { 1 } else { BATCH_SIZE_MAX });
    let unavailable = replicas.iter().map(Replica::pod).chain(condemned.iter().rev());
    let first_unavailable = unavailable.clone().find(|pod| of.is_unavailable(pod)).cloned();
    let keep = |plan: &mut Phases, deeds: Vec<Deed>| match plan.last_mut() {
        Some(last) if !ordered => last.extend(deeds),
        Some(_) | None => plan.extend((!deeds.is_empty()).then_some(deeds)),
    };
    plan.extend((!ordered).then(Vec::new));
    for replica in &replicas {
        let (deed, stops) = of.process(replica, ordered);
        keep(&mut plan, deed.into_iter().collect());
        if stops && ordered {
            return plan;
        }
    }
    if is_cut {
        // The next look goes on: nothing is deleted or updated before every pod is made.
        return plan;
    }
    plan.extend((!ordered).then(Vec::new));
    for pod in &condemned {
        let patches = of.retention(pod);
        if !patches.is_empty() {
            keep(&mut plan, vec![Deed::plain(pod, Act::Update(patches))]);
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
        let is_first = first_unavailable.as_ref().is_some_and(|it| Arc::ptr_eq(it, pod));
        if ordered && !of.is_running_and_available(pod) && !is_first {
            return plan;
        }
        keep(&mut plan, vec![Deed::plain(pod, Act::Delete(false))]);
        if ordered {
            return plan;
        }
    }
    if of.set.spec.update_strategy.kind == UpdateStrategyType::RollingUpdate {
        let old = of.outdated(&replicas);
        plan.extend(old.into_iter().map(|pod| vec![Deed::plain(&pod, Act::Delete(true))]));
    }
    plan
}

impl Deed {
    fn plain(pod: &Arc<Pod>, act: Act) -> Self {
        Deed { pod: pod.clone(), claims: Vec::new(), act }
    }
}

impl Situation<'_> {
    /// The pods in their order, with at most `most` missing ones as they would be made: no look
    /// costs more than the pods that there are, however many are wanted.
    fn sorted(&self, wanted: &mut dyn Iterator<Item = i32>, most: usize) -> Sorted {
        let spec = &self.set.spec;
        let (mut replicas, mut condemned) = (OrderedMap::new(), Vec::new());
        for pod in self.pods {
            let ordinal = pod_identity::ordinal(pod);
            if pod_identity::is_in_range(spec, ordinal) {
                replicas.insert(ordinal, Replica::There(pod.clone()));
            } else if ordinal >= 0 {
                condemned.push(pod.clone());
            }
        }
        condemned.sort_by_key(|pod| std::cmp::Reverse(pod_identity::ordinal(pod)));
        let missing = wanted.filter(|ordinal| !replicas.contains_key(ordinal));
        let mut missing: Vec<i32> = missing.take(most + 1).collect();
        let is_cut = missing.len() > most;
        missing.truncate(most);
        for ordinal in missing {
            let pod = pod_identity::new_versioned_pod(self.set, self.versions, ordinal);
            replicas.insert(ordinal, Replica::Missing(Arc::new(pod)));
        }
        Sorted { replicas: replicas.into_values().collect(), is_cut, condemned }
    }

    /// Whether a pod needs nothing but perhaps an update, holds up no other pod, and stays so until it or one
    /// of its claims changes.
    pub(super) fn is_settled(&self, pod: &Arc<Pod>) -> bool {
        let spec = &self.set.spec;
        let ordered = spec.pod_management_policy == PodManagementPolicy::OrderedReady;
        if pod.is_ready() && !is_available(pod, spec.min_ready_seconds, self.now) {
            return false;
        }
        if pod_identity::is_in_range(spec, pod_identity::ordinal(pod)) {
            return matches!(self.process(&Replica::There(pod.clone()), ordered), (None, false));
        }
        !ordered && pod.metadata.is_terminating() && self.retention(pod).is_empty()
    }

    /// What a pod of the wanted range needs, and whether those behind it must wait.
    fn process(&self, replica: &Replica, ordered: bool) -> (Option<Deed>, bool) {
        let pod = match replica {
            Replica::Missing(pod) if self.has_stale_claim(pod) => return (None, true),
            Replica::Missing(pod) => {
                let claims = self.missing_claims(pod);
                return (Some(Deed { pod: pod.clone(), claims, act: Act::Create }), true);
            }
            Replica::There(pod) => pod,
        };
        let goes = pod.metadata.is_terminating();
        if pod.is_terminal() {
            // However it ended: the phase of an evicted pod says nothing about why it was stopped.
            return ((!goes).then(|| Deed::plain(pod, Act::Delete(false))), true);
        }
        let pending = pod.status.phase == PodPhase::Pending;
        let claims = if pending { self.missing_claims(pod) } else { Vec::new() };
        let makes =
            (!claims.is_empty()).then(|| Deed { pod: pod.clone(), claims, act: Act::Nothing });
        if ordered && (goes || !self.is_running_and_available(pod)) {
            return (makes, true);
        }
        let mut calls = self.retention(pod);
        let set = self.set;
        if !pod_identity::identity_matches(set, pod) || !pod_identity::storage_matches(set, pod) {
            let mut mended = Pod::clone(pod);
            pod_identity::update_identity(set, &mut mended);
            pod_identity::update_storage(set, &mut mended);
            calls.push(ApiCall::Update { object: mended.into(), part: Part::Main });
        }
        if calls.is_empty() {
            return (makes, false);
        }
        let claims = makes.map_or_else(Vec::new, |makes| makes.claims);
        (Some(Deed { pod: pod.clone(), claims, act: Act::Update(calls) }), false)
    }

    /// The pods that an update deletes now, the highest number first.
    fn outdated(&self, replicas: &[Replica]) -> Vec<Arc<Pod>> {
        let spec = &self.set.spec;
        let bounds = spec.update_strategy.rolling_update.as_ref();
        let first = bounds.map_or(0, |bounds| bounds.partition);
        let newest = self.versions.1.revision.as_str();
        let is_old = |pod: &Arc<Pod>| revision_of(pod) != newest && !pod.metadata.is_terminating();
        let is_behind =
            |pod: &&Arc<Pod>| pod_identity::ordinal(pod).saturating_sub(spec.start()) >= first;
        let behind = replicas.iter().rev().map(Replica::pod).take_while(is_behind);
        if !self.max_unavailable {
            // One at a time, each when all above it are available again.
            let next = behind.clone().find(|pod| is_old(pod) || self.is_unavailable(pod));
            return next.filter(|pod| is_old(pod)).cloned().into_iter().collect();
        }
        let most = bounds.and_then(|bounds| bounds.max_unavailable.as_ref());
        let most = max_unavailable(most, spec.replicas);
        let missing = replicas.iter().filter(|of| self.is_unavailable(of.pod())).count();
        let room = most.saturating_sub(missing);
        if spec.pod_management_policy == PodManagementPolicy::OrderedReady {
            return behind.filter(|pod| is_old(pod)).take(room).cloned().collect();
        }
        // Those that are down anyway cost nothing; then as many others as may be missing besides.
        let down = behind.clone().filter(|pod| is_old(pod) && self.is_unavailable(pod));
        let up = behind.filter(|pod| is_old(pod) && !self.is_unavailable(pod)).take(room);
        down.chain(up).cloned().collect()
    }

    /// Whether a pod runs, is ready, and has been so long enough.
    fn is_running_and_available(&self, pod: &Pod) -> bool {
        pod.status.phase == PodPhase::Running
            && is_available(pod, self.set.spec.min_ready_seconds, self.now)
    }

    pub(super) fn is_unavailable(&self, pod: &Pod) -> bool {
        pod.metadata.is_terminating() || !self.is_running_and_available(pod)
    }

    fn missing_claims(&self, pod: &Pod) -> Vec<Object> {
        let mut claims = pod_identity::claims_of(self.set, pod_identity::ordinal(pod));
        claims.retain(|claim| (self.claim)(&claim.meta().name).is_none());
        claims
    }

    fn claims(&self, pod: &Pod) -> impl Iterator<Item = Arc<PersistentVolumeClaim>> {
        let names = pod_identity::claim_names(self.set, pod_identity::ordinal(pod));
        names.filter_map(|name: Str| (self.claim)(&name))
    }

    fn retention(&self, pod: &Pod) -> Vec<ApiCall> {
        self.claims(pod).flat_map(|claim| pvc_retention::patches(&claim, self.set, pod)).collect()
    }

    /// Whether a claim still belongs to the pod of the same name before, and is about to go with it.
    fn has_stale_claim(&self, pod: &Pod) -> bool {
        let meta: &ObjectMeta = &pod.metadata;
        let policy = self.set.spec.persistent_volume_claim_retention_policy;
        policy.when_scaled == ClaimRetention::Delete
            && self.claims(pod).any(|claim| pvc_retention::is_stale(&claim, Kind::Pod, meta))
    }
}

/// How many pods may be missing during an update: percentages round down, but one always may.
///
/// Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_utils.go,
/// `getStatefulSetMaxUnavailable`.
#[must_use]
pub fn max_unavailable(most: Option<&IntOrString>, replicas: i32) -> usize {
    let most = most.map_or(Ok(1), |most| most.scaled(replicas, false)).unwrap_or(1);
    usize::try_from(most).unwrap_or(0).max(1)
}
