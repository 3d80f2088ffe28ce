//! ReplicaSet controller: maintains exactly the desired number of pods.
//!
//! One look at a ReplicaSet: claim pods, make or delete what differs, count, report. What was made
//! or deleted and is not yet seen in the cache is *expected*; until it is seen nothing more is
//! made or deleted.
//!
//! Soft state: the expectations. A restarted controller has none, looks at a fresh list, and at
//! worst makes a pod too many that it deletes again.
//!
//! | file | what lives there |
//! |---|---|
//! | `manage_replicas` | creating pods in slow-start batches, deleting them in the order of `ranking` |
//! | `deletion_order` | the deletion order of pods |
//! | `status` | counts and the condition ReplicaFailure |
//! | `replication_controller` | ReplicationControllers, which are reconciled in the same way |
//!
//! Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set.go.

mod manage_replicas;
mod replication_controller;
pub use manage_replicas::{is_namespace_terminating, pod_from_template};
pub use replication_controller::Replicated;
pub mod deletion_order;
pub mod status;

#[doc(hidden)]
pub use crate::aliases::controllers_replicaset::*;
#[cfg(test)]
mod tests;

use std::marker::PhantomData;
use std::sync::Arc;

use crate::api::well_known_constants::READY;
use crate::api::{Kind, Object, ObjectKey, Pod, ReplicaSet, Resource, Str, Time};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, Part};

use super::config::Config;
use super::controller_ref_manager::{Claims, claim};
use super::controller_trait::{
    Answer, Controller, Next, Plan, Queue, View, answered_object, is_failure,
};
use super::expectations::Expectations;
use super::informers::Change;
use super::pod_control::owner_of;

use deletion_order::is_active;
use manage_replicas::Batch;
use status::Counts;

/// The ReplicaSet controller; with another kind, the controller of that one.
#[derive(Clone, Debug)]
pub struct ReplicaSetController<O = ReplicaSet> {
    expectations: Expectations,
    of: PhantomData<O>,
}

/// One look at a ReplicaSet.
#[derive(Clone, Debug)]
pub struct SyncState {
    rs: Arc<ReplicaSet>,
    /// Its active pods.
    pods: Pods,
    /// Whether the cache showed everything that was expected when the pods were read.
    may_manage: bool,
    /// What went wrong with making or deleting pods.
    failure: Option<Str>,
    doing: Phase,
}

/// The active pods of a ReplicaSet, as far as a look needs them.
#[derive(Clone, Debug)]
enum Pods {
    /// Each of them.
    Listed(Vec<Arc<Pod>>),
    /// How many there are: enough where none is adopted, released or deleted.
    Counted(Counts),
}

impl Pods {
    fn counts(&self, rs: &ReplicaSet, now: Time) -> Counts {
        match self {
            Pods::Listed(pods) => Counts::of(rs, pods, now),
            Pods::Counted(counts) => *counts,
        }
    }

    fn listed(&self) -> &[Arc<Pod>] {
        match self {
            Pods::Listed(pods) => pods,
            Pods::Counted(_) => &[],
        }
    }
}

/// What the calls under way are for.
#[derive(Clone, Debug)]
enum Phase {
    /// The owner is read afresh.
    Recheck(Claims<Pod>),
    /// Pods are adopted and released.
    Claim(Claims<Pod>),
    /// Pods are made.
    Create(Batch),
    /// Pods are deleted.
    Delete(Vec<Arc<Pod>>),
    /// The status is written; whether for the second time.
    Report(bool),
    /// The ReplicaSet is read afresh after the status could not be written.
    Reread,
}

impl<O: Replicated> Controller for ReplicaSetController<O> {
    type Key = ObjectKey;
    type Progress = SyncState;

    const NAME: &'static str = O::CONTROLLER;
    const ACCOUNT: &'static str = O::EVENT_SOURCE;
    const EVENT_SOURCE: &'static str = O::EVENT_SOURCE;
    const KINDS: &'static [Kind] = &[O::KIND, Kind::Pod];

    fn new(_config: &Config) -> Self {
        ReplicaSetController { expectations: Expectations::default(), of: PhantomData }
    }

    fn workers(config: &Config) -> u32 {
        O::workers(config)
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((old, new)) = change.of::<Pod>() {
            self.pod_changed(view, old, new, queue);
        } else if let Some((old, new)) = change.of::<O>() {
            let another = |old: &O| new.is_none_or(|new| new.meta().uid != old.meta().uid);
            if let Some(old) = old.filter(|old| another(old)) {
                self.expectations.forget(&old.key());
            }
            queue.add(change.key());
        }
    }

    fn looks_through(&self, view: &View<'_>, key: &ObjectKey) -> usize {
        let rs = view.caches.get::<O>(key);
        rs.map_or(0, |rs| view.caches.count_controlled_by::<Pod>(rs.meta().uid))
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<SyncState> {
        let Some(rs) = view.caches.get::<O>(key).map(O::as_set) else {
            self.expectations.forget(key);
            return Plan::done();
        };
        let may_manage =
            self.expectations.satisfied(key, view.now) && !rs.metadata.is_terminating();
        let pods = Pods::Listed(Vec::new());
        let mut look =
            SyncState { rs, pods, may_manage, failure: None, doing: Phase::Report(false) };
        if let Some(counts) = counts_suffice(view, &look) {
            look.pods = Pods::Counted(counts);
            return self.manage(view, look);
        }
        let meta = &look.rs.metadata;
        let owned = view.caches.controlled_by::<Pod>(meta.uid).filter(|pod| is_active(pod));
        let orphans = view.caches.adoptable::<Pod>(&key.namespace, &look.rs.spec.selector);
        let orphans = orphans.filter(|pod| is_active(pod));
        let claims = claim(meta, &look.rs.spec.selector, owned, orphans);
        self.claim(view, look, claims)
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        key: &ObjectKey,
        mut look: SyncState,
        answers: Vec<Answer>,
    ) -> Plan<SyncState> {
        match std::mem::replace(&mut look.doing, Phase::Reread) {
            Phase::Recheck(claims) => {
                let fresh = answers.first();
                if !fresh.is_some_and(|fresh| Claims::<Pod>::may_adopt(&look.rs.metadata, fresh)) {
                    return Plan::retry();
                }
                let calls = claims.patches(O::KIND, &look.rs.metadata);
                look.doing = Phase::Claim(claims);
                Plan::then(calls, look)
            }
            Phase::Claim(claims) => self.claimed(view, look, claims, &answers),
            Phase::Create(batch) => self.created(view, key, (look, batch), answers),
            Phase::Delete(pods) => self.deleted(view, key, (look, pods), answers),
            Phase::Report(again) => Self::reported(view, look, again, &answers),
            Phase::Reread => Self::reread(view, look, &answers),
        }
    }
}

impl<O: Replicated> ReplicaSetController<O> {
    fn pod_changed(
        &mut self,
        view: &View<'_>,
        old: Option<&Arc<Pod>>,
        new: Option<&Arc<Pod>>,
        queue: &mut Queue<'_, ObjectKey>,
    ) {
        if let (Some(old), Some(new)) = (old, new)
            && !counts_otherwise(old, new)
        {
            return;
        }
        let of = |pod: Option<&Arc<Pod>>| pod.and_then(|pod| owner_of::<O>(view, &pod.metadata));
        let (old_owner, new_owner) = (of(old), of(new));
        let ends = |pod: &Arc<Pod>| pod.metadata.is_terminating();
        let (Some(pod), false) = (new, new.is_some_and(ends)) else {
            // It is gone, or about to go: from now on it does not count.
            if let (Some(pod), Some(key)) = (new.or(old), new_owner.or(old_owner)) {
                self.expectations.deletion_observed(&key, pod.metadata.uid);
                if new.is_none() || !old.is_some_and(ends) {
                    queue.add(key);
                }
            }
            return;
        };
        if old_owner != new_owner {
            old_owner.into_iter().for_each(|key| queue.add(key));
        }
        match (new_owner, old) {
            (Some(key), None) => {
                self.expectations.creation_observed(&key);
                queue.add(key);
            }
            (Some(key), Some(_)) => queue.add(key),
            (None, old) => {
                let same = |old: &Arc<Pod>| {
                    old.metadata.labels == pod.metadata.labels
                        && old.metadata.owner_references == pod.metadata.owner_references
                };
                if pod.metadata.controller().is_none() && !old.is_some_and(same) {
                    view.caches.selecting::<O>(&pod.metadata).for_each(|rs| queue.add(rs.key()));
                }
            }
        }
    }

    /// Adopts and releases, or goes on at once when there is nothing of that.
    fn claim(
        &mut self,
        view: &View<'_>,
        mut look: SyncState,
        claims: Claims<Pod>,
    ) -> Plan<SyncState> {
        if claims.is_settled() {
            look.pods = Pods::Listed(claims.owned);
            return self.manage(view, look);
        }
        let owner = &look.rs.metadata;
        match claims.recheck(O::KIND, owner) {
            Some(call) => {
                look.doing = Phase::Recheck(claims);
                Plan::then(vec![call], look)
            }
            None => {
                let calls = claims.patches(O::KIND, owner);
                look.doing = Phase::Claim(claims);
                Plan::then(calls, look)
            }
        }
    }

    fn claimed(
        &mut self,
        view: &View<'_>,
        mut look: SyncState,
        claims: Claims<Pod>,
        answers: &[Answer],
    ) -> Plan<SyncState> {
        if answers.iter().any(is_failure) {
            return Plan::retry();
        }
        let mut pods = claims.owned;
        let adopted = answers.iter().take(claims.adopt.len()).filter_map(answered_object);
        pods.extend(adopted.filter_map(Object::as_kind::<Pod>).cloned());
        look.pods = Pods::Listed(pods);
        self.manage(view, look)
    }

    /// Writes the status if it says something new.
    fn report(view: &View<'_>, mut look: SyncState, again: bool) -> Plan<SyncState> {
        let counts = look.pods.counts(&look.rs, view.now);
        let status = status::calculate(&look.rs, counts, look.failure.clone(), view.now);
        if status == look.rs.status {
            return Self::finish(view, &look);
        }
        let mut rs = ReplicaSet::clone(&look.rs);
        rs.status = status;
        look.doing = Phase::Report(again);
        let call = ApiCall::Update { object: O::of_set(rs), part: Part::Status };
        Plan::then(vec![call], look)
    }

    fn reported(
        view: &View<'_>,
        mut look: SyncState,
        again: bool,
        answers: &[Answer],
    ) -> Plan<SyncState> {
        if answers.iter().all(Result::is_ok) {
            return Self::finish(view, &look);
        }
        if again {
            return Plan::retry();
        }
        let call = ApiCall::Get { kind: O::KIND, key: look.rs.key() };
        look.doing = Phase::Reread;
        Plan::then(vec![call], look)
    }

    fn reread(view: &View<'_>, mut look: SyncState, answers: &[Answer]) -> Plan<SyncState> {
        let fresh =
            answers.first().and_then(answered_object).and_then(Object::as_kind::<O>).map(O::as_set);
        let Some(fresh) = fresh.filter(|rs| rs.metadata.uid == look.rs.metadata.uid) else {
            return Plan::retry();
        };
        // The numbers are those of the generation that was looked at, not of a newer one.
        let mut rs = ReplicaSet::clone(&fresh);
        rs.metadata.generation = look.rs.metadata.generation;
        look.rs = Arc::new(rs);
        Self::report(view, look, true)
    }

    /// Fails if pods could not be made; else comes back when a ready pod becomes available.
    fn finish(view: &View<'_>, look: &SyncState) -> Plan<SyncState> {
        if look.failure.is_some() {
            return Plan::retry();
        }
        let least = look.rs.spec.min_ready_seconds;
        let waits = |pod: &Arc<Pod>| status::available_in(pod, least, view.now);
        // Without a least time of being ready nobody waits for it.
        let pods = if least > 0 { look.pods.listed() } else { &[] };
        let after = pods.iter().filter_map(waits).filter(|span| *span > Span::ZERO).min();
        Plan { calls: Vec::new(), events: Vec::new(), next: Next::Done { after } }
    }
}

/// The counts that the caches keep, if a look needs no more: every pod is selected, no orphan is to
/// be adopted, and none is too many.
fn counts_suffice(view: &View<'_>, look: &SyncState) -> Option<Counts> {
    let (meta, spec) = (&look.rs.metadata, &look.rs.spec);
    let counts = Counts::kept(&look.rs, view.caches.pod_counts(meta.uid))?;
    let mut orphans = view.caches.adoptable::<Pod>(&meta.namespace, &spec.selector);
    let claims = !meta.is_terminating() && orphans.any(|pod| is_active(pod));
    let too_many = look.may_manage && counts.replicas > spec.replicas;
    (!claims && !too_many).then_some(counts)
}

/// Whether a change of a pod can change anything that its ReplicaSet counts or claims.
///
/// Upstream looks at the ReplicaSet after every change of a pod; a look after any other change
/// finds nothing to do, and with 150,000 pods those looks are most of the work.
fn counts_otherwise(old: &Pod, new: &Pod) -> bool {
    let ready = |pod: &Pod| {
        let ready = pod.status.conditions.get(&READY);
        ready.map(|ready| (ready.status, ready.last_transition_time))
    };
    old.metadata.uid != new.metadata.uid
        || old.metadata.owner_references != new.metadata.owner_references
        || old.metadata.labels != new.metadata.labels
        || is_active(old) != is_active(new)
        || ready(old) != ready(new)
}
