//! The state machine of one DaemonSet sync.
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go (`syncDaemonSet`,
//! `syncNodes`) and update.go (`constructHistory`, `cleanupHistory`).

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::stateful_set::UpdateStrategyType;
use crate::api::{ControllerRevision, DaemonSet, Kind, Node, ObjectKey, Pod, Resource, Str, Uid};
use crate::client::BackOff;
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Part};

use super::super::controller_ref_manager::claim;
use super::super::controller_revisions::{
    self, History, LABEL_REVISION, Search, Searched, Subject,
};
use super::super::controller_trait::{Answer, Next, Plan, View, Voice, is_failure, same_object};
use super::super::expectations::Expectations;
use super::super::pod_control::{Claimed, Claiming, creations, deletions};
use super::super::replicaset::status::available_in;
use super::node_eligibility::Mould;
use super::plan_pod_changes::{Changes, Survey, has_failed};
use super::status_cache::Tally;

/// Most pods that one step makes or deletes.
/// Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go `BurstReplicas`.
const BURST_REPLICAS: usize = 250;

/// What the controller remembers between two looks.
#[derive(Clone, Debug)]
pub(super) struct Memory {
    pub(super) expectations: Expectations,
    /// How long a failed pod stays before it is replaced, by set, generation and node.
    pub(super) failed: BackOff<(Uid, i64, Str)>,
    /// The counts of each set that was looked at.
    pub(super) tallies: OrderedMap<Uid, Tally>,
}

/// One look at a DaemonSet.
#[derive(Clone, Debug)]
pub struct SyncState {
    set: Arc<DaemonSet>,
    history: History,
    mould: Option<Arc<Mould>>,
    /// Nodes that get a pod later in this step.
    create: VecDeque<Str>,
    delete: Vec<Arc<Pod>>,
    batch: usize,
    /// Whether the standing order is done and the update is under way.
    updates: bool,
    failed: bool,
    /// Whether everything expected had been seen when the look began.
    acted: bool,
    after: Option<Span>,
    voice: Voice,
    doing: Phase,
}

#[derive(Clone, Debug)]
enum Phase {
    Pods(Claiming<Pod>),
    Revisions(Search),
    Create,
    Delete,
    CleanUp,
    Report(bool),
    Reread,
}

type Step = Plan<Box<SyncState>>;

impl SyncState {
    pub(super) fn begin(view: &View<'_>, memory: &mut Memory, set: &Arc<DaemonSet>) -> Step {
        let mut look = Box::new(SyncState {
            set: set.clone(),
            history: History::default(),
            mould: None,
            create: VecDeque::new(),
            delete: Vec::new(),
            batch: 1,
            updates: false,
            failed: false,
            acted: true,
            after: None,
            voice: Voice::about(Kind::DaemonSet, &set.metadata),
            doing: Phase::Reread,
        });
        let meta = &set.metadata;
        if set.spec.selector.is_empty() {
            let text = "This daemon set is selecting all pods. A non-empty selector is required.";
            look.voice.warn("SelectingAll", text.to_owned());
            return Plan::done().saying(look.voice.said);
        }
        if meta.is_terminating() {
            return Plan::done();
        }
        let all_fit = memory.tallies.get(&meta.uid).is_some_and(|own| own.all_fit(set));
        let owned = view.caches.controlled_by::<Pod>(meta.uid).take_while(|_| !all_fit);
        let orphans = view.caches.adoptable::<Pod>(&meta.namespace, &set.spec.selector);
        let claims = claim(meta, &set.spec.selector, owned, orphans);
        let claimed = Claiming::begin(claims, (Kind::DaemonSet, meta));
        look.pods_claimed(view, memory, claimed)
    }

    fn ask(mut self: Box<Self>, calls: Vec<ApiCall>, doing: Phase) -> Step {
        self.doing = doing;
        let said = self.voice.take();
        Plan::then(calls, self).saying(said)
    }

    pub(super) fn answered(
        mut self: Box<Self>,
        view: &View<'_>,
        memory: &mut Memory,
        answers: &[Answer],
    ) -> Step {
        let set = self.set.clone();
        let owner = (Kind::DaemonSet, &set.metadata);
        match std::mem::replace(&mut self.doing, Phase::Reread) {
            Phase::Pods(claiming) => {
                self.pods_claimed(view, memory, claiming.answered(owner, answers))
            }
            Phase::Revisions(search) => {
                self.searched(view, memory, search.answered(&subject(&set), answers))
            }
            Phase::Create => self.created(view, memory, answers),
            Phase::Delete => self.deleted(view, memory, answers),
            Phase::CleanUp => {
                self.failed |= answers.iter().any(is_failure);
                self.report(view, memory, false)
            }
            Phase::Report(again) => self.reported(view, again, answers),
            Phase::Reread => self.reread(view, memory, answers),
        }
    }

    fn pods_claimed(
        self: Box<Self>,
        view: &View<'_>,
        memory: &mut Memory,
        of: Claimed<Pod>,
    ) -> Step {
        match of {
            Claimed::Failed => return Plan::retry(),
            Claimed::Asks(calls, claiming) => return self.ask(calls, Phase::Pods(claiming)),
            // They are read afresh for each step.
            Claimed::Owned(_) => {}
        }
        let searched = Search::begin(view, &subject(&self.set));
        self.searched(view, memory, searched)
    }

    fn searched(mut self: Box<Self>, view: &View<'_>, memory: &mut Memory, of: Searched) -> Step {
        match of {
            Searched::Failed => return Plan::retry(),
            Searched::Asks(calls, search) => return self.ask(calls, Phase::Revisions(search)),
            Searched::There(history) => self.history = history,
        }
        if !memory.expectations.satisfied(&self.set.key(), view.now) {
            self.acted = false;
            return self.report(view, memory, false);
        }
        let mut changes = self.tally(view, memory).unsettled(view).manage();
        debug_assert!(is_large(view) || changes.names() == self.survey(view).manage().names());
        self.replace_ended(view, memory, &mut changes);
        self.work(view, memory, changes)
    }

    /// The counts of the set as the caches show them now.
    fn tally<'m>(&self, view: &View<'_>, memory: &'m mut Memory) -> &'m Tally {
        let (set, hash) = (&self.set, controller_revisions::hash_of(&self.history.present));
        let known = memory.tallies.remove(&set.metadata.uid).filter(|own| own.is_of(set, &hash));
        let mut tally = known.unwrap_or_else(|| Tally::new(view, set, hash));
        tally.refresh(view);
        memory.tallies.entry(set.metadata.uid).or_insert(tally)
    }

    /// The set with all its nodes and pods, as an update needs them.
    fn survey<'a>(&'a self, view: &View<'a>) -> Survey<'a> {
        let set = &self.set;
        let pods = view.caches.controlled_by::<Pod>(set.metadata.uid);
        let pods = pods.filter(|pod| set.spec.selector.matches(&pod.metadata.labels));
        let hash = controller_revisions::hash_of(&self.history.present);
        Survey::new(set, hash, view.caches.all::<Node>().iter(), pods, view.now)
    }

    /// Pods that ended are deleted, failed ones later each time: the kubelet may go on refusing.
    fn replace_ended(&mut self, view: &View<'_>, memory: &mut Memory, changes: &mut Changes) {
        let (now, set) = (view.now.0, self.set.clone());
        for pod in std::mem::take(&mut changes.ended) {
            let (name, node) = (&pod.metadata.name, &pod.spec.node_name);
            let what = format!("daemon pod {}/{name} on node {node}", pod.metadata.namespace);
            if has_failed(&pod) {
                let key = (set.metadata.uid, set.status.observed_generation, node.clone());
                if memory.failed.is_in_back_off_since_update(&key, now) {
                    let delay = memory.failed.get(&key);
                    self.after = Some(self.after.map_or(delay, |after| after.min(delay)));
                    continue;
                }
                memory.failed.next(key, now, now);
                self.voice
                    .warn("FailedDaemonPod", format!("Found failed {what}, will try to kill it"));
            } else {
                let text = format!("Found succeeded {what}, will try to delete it");
                self.voice.say("SucceededDaemonPod", text);
            }
            changes.delete.push(pod);
        }
    }

    /// Makes and deletes pods.
    fn work(mut self: Box<Self>, view: &View<'_>, memory: &mut Memory, changes: Changes) -> Step {
        let Changes { mut create, mut delete, .. } = changes;
        create.truncate(BURST_REPLICAS);
        delete.truncate(BURST_REPLICAS);
        let uids = delete.iter().map(|pod| pod.metadata.uid);
        memory.expectations.expect(&self.set.key(), create.len(), uids, view.now);
        self.create = create.into();
        self.delete = delete;
        self.batch = 1;
        self.make(view, memory)
    }

    /// Makes the next batch of pods, or goes on to the deletions.
    fn make(mut self: Box<Self>, view: &View<'_>, memory: &mut Memory) -> Step {
        if self.create.is_empty() {
            let calls: Vec<ApiCall> = self.delete.iter().map(delete_pod).collect();
            return if calls.is_empty() {
                self.worked(view, memory)
            } else {
                self.ask(calls, Phase::Delete)
            };
        }
        let hash = controller_revisions::hash_of(&self.history.present);
        let set = &self.set;
        let mould = self.mould.get_or_insert_with(|| Arc::new(Mould::new(set, &hash))).clone();
        let count = self.batch.min(self.create.len());
        let create = |node: Str| ApiCall::Create { object: mould.pod_for(&node).into() };
        let calls = self.create.drain(..count).map(create).collect();
        self.batch = count * 2;
        self.ask(calls, Phase::Create)
    }

    fn created(
        mut self: Box<Self>,
        view: &View<'_>,
        memory: &mut Memory,
        answers: &[Answer],
    ) -> Step {
        let mut missing = creations(&mut self.voice, answers).len();
        if missing > 0 {
            self.failed = true;
            missing += self.create.len();
            self.create.clear();
            memory.expectations.creations_observed(&self.set.key(), missing);
        }
        self.make(view, memory)
    }

    fn deleted(
        mut self: Box<Self>,
        view: &View<'_>,
        memory: &mut Memory,
        answers: &[Answer],
    ) -> Step {
        let pods = std::mem::take(&mut self.delete);
        let expectations = (&mut memory.expectations, &self.set.key());
        let refused = deletions(&mut self.voice, expectations, &pods, answers);
        self.failed |= !refused.is_empty();
        self.worked(view, memory)
    }

    /// After the standing order comes the update, then the history.
    fn worked(mut self: Box<Self>, view: &View<'_>, memory: &mut Memory) -> Step {
        if self.failed {
            return self.report(view, memory, false);
        }
        let rolls = self.set.spec.update_strategy.kind == UpdateStrategyType::RollingUpdate;
        let seen = memory.expectations.satisfied(&self.set.key(), view.now);
        if rolls && seen && !self.updates {
            self.updates = true;
            let has_work = self.tally(view, memory).has_old_pods();
            let changes = if has_work { self.survey(view).update() } else { Changes::default() };
            return self.work(view, memory, changes);
        }
        let calls = self.superfluous(view);
        if !calls.is_empty() {
            return self.ask(calls, Phase::CleanUp);
        }
        self.report(view, memory, false)
    }

    /// Deletions of the oldest revisions beyond the limit that no pod was made from.
    fn superfluous(&self, view: &View<'_>) -> Vec<ApiCall> {
        let limit = usize::try_from(self.set.spec.revision_history_limit).unwrap_or(usize::MAX);
        let is_old =
            |it: &&Arc<ControllerRevision>| it.metadata.uid != self.history.present.metadata.uid;
        let old: Vec<_> = self.history.revisions.iter().filter(is_old).collect();
        let over = old.len().saturating_sub(limit);
        if over == 0 {
            return Vec::new();
        }
        let pods = view.caches.controlled_by::<Pod>(self.set.metadata.uid);
        let live: OrderedSet<&Str> =
            pods.filter_map(|pod| pod.metadata.labels.get(&LABEL_REVISION)).collect();
        let dead = old.into_iter().filter(|it| !live.contains(&controller_revisions::hash_of(it)));
        dead.take(over).map(|revision| controller_revisions::delete(revision)).collect()
    }

    /// Writes the status if it says something new.
    fn report(self: Box<Self>, view: &View<'_>, memory: &mut Memory, again: bool) -> Step {
        let (collisions, acted) = (self.history.collisions, self.acted);
        let status = self.tally(view, memory).status(&self.set, collisions, acted);
        debug_assert!(is_large(view) || status == self.survey(view).status(collisions, acted));
        if status == self.set.status {
            return self.finish(view);
        }
        let mut set = DaemonSet::clone(&self.set);
        set.status = status;
        let call = ApiCall::Update { object: set.into(), part: Part::Status };
        self.ask(vec![call], Phase::Report(again))
    }

    fn reported(self: Box<Self>, view: &View<'_>, again: bool, answers: &[Answer]) -> Step {
        if answers.iter().all(Result::is_ok) {
            return self.finish(view);
        }
        if again {
            return Plan::retry().saying(self.voice.said);
        }
        let call = ApiCall::Get { kind: Kind::DaemonSet, key: self.set.key() };
        self.ask(vec![call], Phase::Reread)
    }

    fn reread(
        mut self: Box<Self>,
        view: &View<'_>,
        memory: &mut Memory,
        answers: &[Answer],
    ) -> Step {
        let Some(fresh) = same_object(answers, self.set.as_ref()) else {
            return Plan::retry().saying(self.voice.said);
        };
        // The numbers are those of the generation that was acted on, not of a newer one.
        let mut set = DaemonSet::clone(fresh);
        set.metadata.generation = self.set.metadata.generation;
        self.set = Arc::new(set);
        self.report(view, memory, true)
    }

    /// Fails if something failed; else comes back when a pod becomes available or may be replaced.
    fn finish(self: Box<Self>, view: &View<'_>) -> Step {
        if self.failed {
            return Plan::retry().saying(self.voice.said);
        }
        let least = self.set.spec.min_ready_seconds;
        let mut after = self.after;
        if least > 0 {
            let pods = view.caches.controlled_by::<Pod>(self.set.metadata.uid);
            let waits = pods.filter_map(|pod| available_in(pod, least, view.now));
            after = waits.filter(|span| *span > Span::ZERO).chain(after).min();
        }
        Plan { calls: Vec::new(), events: self.voice.said, next: Next::Done { after } }
    }
}

/// Whether it would take too long to hold every tally against a survey of all nodes, as tests do.
fn is_large(view: &View<'_>) -> bool {
    view.caches.all::<Node>().len() > 50
}

fn subject(set: &DaemonSet) -> Subject<'_> {
    Subject {
        kind: Kind::DaemonSet,
        meta: &set.metadata,
        selector: &set.spec.selector,
        template: &set.spec.template,
        collisions: set.status.collision_count,
        releases: true,
    }
}

fn delete_pod(pod: &Arc<Pod>) -> ApiCall {
    let key: ObjectKey = pod.key();
    ApiCall::Delete { kind: Kind::Pod, key, options: DeleteOptions::default() }
}
