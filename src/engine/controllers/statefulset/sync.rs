//! The state machine of one StatefulSet sync.
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set{,_control}.go and
//! stateful_pod_control.go (the Events).

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::stateful_set::StatefulSetStatus;
use crate::api::{
    ControllerRevision, Kind, Object, ObjectKey, PersistentVolumeClaim, Pod, Resource, StatefulSet,
    Str,
};
use crate::kernel::{OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Part, Status, StatusReason};

use super::super::controller_ref_manager::claim;
use super::super::controller_revisions::{self, History, Search, Searched, Subject};
use super::super::controller_trait::{Answer, Next, Plan, View, Voice, is_failure, same_object};
use super::super::pod_control::{Claimed, Claiming};
use super::super::replicaset::status::available_in;
use super::plan_pod_changes::{self, Act, BATCH_SIZE_MAX, Deed, Situation};
use super::pod_identity::{self, Version, revision_of};
use super::settled_pods::SettledPods;
use super::status;

/// One look at a StatefulSet.
#[derive(Clone, Debug)]
pub struct SyncState {
    set: Arc<StatefulSet>,
    /// Its pods; the settled ones may be left out.
    pods: Vec<Arc<Pod>>,
    /// The history, the oldest first; the revisions of settled pods may be left out.
    revisions: Vec<Arc<ControllerRevision>>,
    /// What is still to be done, phase by phase.
    phases: VecDeque<VecDeque<Deed>>,
    /// How many deeds of a phase are done at once.
    batch: usize,
    status: StatefulSetStatus,
    /// The revisions that this look began with.
    live: [Str; 2],
    /// Pods that were deleted for an update.
    replaced: i32,
    failed: bool,
    voice: Voice,
    doing: Phase,
}

/// What the calls under way are for.
#[derive(Clone, Debug)]
enum Phase {
    Pods(Claiming<Pod>),
    Revisions(Search),
    /// Claims for these deeds are made.
    Claims(Vec<Deed>),
    /// These deeds are done.
    Deeds(Vec<Deed>),
    /// The status is written; whether for the second time.
    Report(bool),
    Reread,
    CleanUp,
    Nothing,
}

impl SyncState {
    pub(super) fn begin(
        view: &View<'_>,
        set: &Arc<StatefulSet>,
        memory: &mut Option<SettledPods>,
    ) -> Plan<Box<SyncState>> {
        let mut look = Box::new(SyncState {
            set: set.clone(),
            pods: Vec::new(),
            revisions: Vec::new(),
            phases: VecDeque::new(),
            batch: 1,
            status: StatefulSetStatus::default(),
            live: [Str::new(), Str::new()],
            replaced: 0,
            failed: false,
            voice: Voice::about(Kind::StatefulSet, &set.metadata),
            doing: Phase::Nothing,
        });
        let meta = &set.metadata;
        let orphans = view.caches.adoptable::<Pod>(&meta.namespace, &set.spec.selector);
        let mut orphans = orphans.filter(|pod| pod_identity::is_member_of(set, pod)).peekable();
        if orphans.peek().is_none() && look.plan_unsettled(view, memory).is_some() {
            return look.work(view);
        }
        let owned = view.caches.controlled_by::<Pod>(meta.uid);
        let claims = claim(meta, &set.spec.selector, owned, orphans);
        let claimed = Claiming::begin(claims, (Kind::StatefulSet, meta));
        look.pods_claimed(view, claimed)
    }

    /// Plans from the unsettled pods alone. None: revisions must be written or a pod released, so
    /// the sync must see all pods.
    fn plan_unsettled(&mut self, view: &View<'_>, memory: &mut Option<SettledPods>) -> Option<()> {
        let set = &self.set;
        let Searched::There(history) = Search::begin(view, &subject(set)) else { return None };
        let [current, update] = versions(set, &history);
        let live = [current.revision.clone(), update.revision.clone()];
        memory.take_if(|known| !known.is_of(set, &live));
        let known = memory.get_or_insert_with(|| SettledPods::new(view, set, &live));
        let claim = claim_finder(view, set);
        let without_pods = situation(view, set, (&current, &update), &claim);
        let pods = known.refresh(view, &without_pods)?;
        let mut deciding = known.deciding_update(&without_pods, &pods);
        deciding.extend(pods.iter().cloned());
        let of = Situation { pods: &deciding, ..without_pods };
        let phases = plan_pod_changes::next_among(&of, &mut known.open_ordinals());
        self.phases = phases.into_iter().map(VecDeque::from).collect();
        let names = (&current.revision, &update.revision, history.collisions);
        self.status = status::calculate(set, &pods, names, view.now);
        known.add_to(&mut self.status);
        (self.live, self.pods, self.revisions) = (live, pods, history.revisions);
        self.revisions.retain(|revision| !known.uses(&revision.metadata.name));
        Some(())
    }

    fn ask(mut self: Box<Self>, calls: Vec<ApiCall>, doing: Phase) -> Plan<Box<SyncState>> {
        self.doing = doing;
        let said = self.voice.take();
        Plan::then(calls, self).saying(said)
    }

    pub(super) fn answered(
        mut self: Box<Self>,
        view: &View<'_>,
        answers: Vec<Answer>,
    ) -> Plan<Box<SyncState>> {
        let set = self.set.clone();
        let owner = (Kind::StatefulSet, &set.metadata);
        match std::mem::replace(&mut self.doing, Phase::Nothing) {
            Phase::Pods(claiming) => self.pods_claimed(view, claiming.answered(owner, &answers)),
            Phase::Revisions(search) => {
                self.searched(view, search.answered(&subject(&set), &answers))
            }
            Phase::Claims(deeds) => self.claims_made(view, deeds, &answers),
            Phase::Deeds(deeds) => self.deeds_done(view, &deeds, answers),
            Phase::Report(again) => self.reported(view, again, &answers),
            Phase::Reread => self.reread(view, &answers),
            Phase::CleanUp | Phase::Nothing => {
                self.failed |= answers.iter().any(is_failure);
                self.finish(view)
            }
        }
    }

    fn pods_claimed(
        mut self: Box<Self>,
        view: &View<'_>,
        claimed: Claimed<Pod>,
    ) -> Plan<Box<SyncState>> {
        match claimed {
            Claimed::Failed => return Plan::retry(),
            Claimed::Asks(calls, claiming) => return self.ask(calls, Phase::Pods(claiming)),
            Claimed::Owned(pods) => self.pods = pods,
        }
        let searched = Search::begin(view, &subject(&self.set));
        self.searched(view, searched)
    }

    /// When the revision of the template is there: decides what to do.
    fn searched(mut self: Box<Self>, view: &View<'_>, of: Searched) -> Plan<Box<SyncState>> {
        let history = match of {
            Searched::Failed => return Plan::retry(),
            Searched::Asks(calls, search) => return self.ask(calls, Phase::Revisions(search)),
            Searched::There(history) => history,
        };
        let set = self.set.clone();
        let [current, update] = versions(&set, &history);
        let names = (&current.revision, &update.revision, history.collisions);
        self.status = status::calculate(&set, &self.pods, names, view.now);
        let claim = claim_finder(view, &set);
        let without_pods = situation(view, &set, (&current, &update), &claim);
        let phases = plan_pod_changes::next(&Situation { pods: &self.pods, ..without_pods });
        self.phases = phases.into_iter().map(VecDeque::from).collect();
        self.live = [current.revision, update.revision];
        self.revisions = history.revisions;
        self.work(view)
    }

    /// Takes the next batch, or reports.
    fn work(mut self: Box<Self>, view: &View<'_>) -> Plan<Box<SyncState>> {
        while self.phases.front().is_some_and(VecDeque::is_empty) {
            self.phases.pop_front();
            self.batch = 1;
        }
        let Some(phase) = self.phases.front_mut().filter(|_| !self.failed) else {
            self.status.current_replicas -= self.replaced;
            status::complete(&self.set, &mut self.status);
            return self.report(view, false);
        };
        let deeds: Vec<Deed> = phase.drain(..self.batch.min(phase.len())).collect();
        self.batch = (self.batch * 2).min(BATCH_SIZE_MAX);
        let create = |object: &Object| ApiCall::Create { object: object.clone() };
        let claims: Vec<ApiCall> = deeds.iter().flat_map(|it| &it.claims).map(create).collect();
        if claims.is_empty() {
            self.act(view, deeds)
        } else {
            self.ask(claims, Phase::Claims(deeds))
        }
    }

    fn claims_made(
        mut self: Box<Self>,
        view: &View<'_>,
        deeds: Vec<Deed>,
        answers: &[Answer],
    ) -> Plan<Box<SyncState>> {
        let mut answers = answers.iter();
        let mut ready = Vec::with_capacity(deeds.len());
        for deed in deeds {
            let mut errors = Vec::new();
            for claim in &deed.claims {
                let (pod, set) = (&deed.pod.metadata.name, &self.set.metadata.name);
                let name = &claim.meta().name;
                match answers.next() {
                    Some(Err(error)) => {
                        errors.push(format!("failed to create PVC {name}: {}", error.message));
                        if error.reason != StatusReason::AlreadyExists {
                            let text = format!(
                                "create Claim {name} for Pod {pod} in StatefulSet {set} failed error: {}",
                                error.message
                            );
                            self.voice.warn("FailedCreate", text);
                        }
                    }
                    Some(Ok(_)) | None => {
                        let text =
                            format!("create Claim {name} Pod {pod} in StatefulSet {set} success");
                        self.voice.say("SuccessfulCreate", text);
                    }
                }
            }
            if errors.is_empty() {
                ready.push(deed);
                continue;
            }
            self.failed = true;
            if matches!(deed.act, Act::Create) {
                self.tell(&deed, Err(&errors.join(", ")));
            }
        }
        self.act(view, ready)
    }

    /// Does the deeds whose claims are there.
    fn act(self: Box<Self>, view: &View<'_>, deeds: Vec<Deed>) -> Plan<Box<SyncState>> {
        let calls: Vec<ApiCall> = deeds.iter().flat_map(calls_of).collect();
        if calls.is_empty() { self.work(view) } else { self.ask(calls, Phase::Deeds(deeds)) }
    }

    fn deeds_done(
        mut self: Box<Self>,
        view: &View<'_>,
        deeds: &[Deed],
        answers: Vec<Answer>,
    ) -> Plan<Box<SyncState>> {
        let mut answers = answers.into_iter();
        for deed in deeds {
            let own = answers.by_ref().take(calls_of(deed).len());
            let errors: Vec<Status> = own.filter_map(Result::err).collect();
            let deletes = matches!(deed.act, Act::Delete(_));
            let gone = |error: &Status| deletes && error.reason == StatusReason::NotFound;
            let error = errors.into_iter().find(|error| !gone(error));
            self.replaced += i32::from(matches!(deed.act, Act::Delete(true)) && error.is_none());
            match error {
                None => self.tell(deed, Ok(())),
                Some(error) => {
                    self.failed = true;
                    // Somebody was faster, or the cache is late; the next look will see it.
                    if error.reason != StatusReason::AlreadyExists {
                        self.tell(deed, Err(&error.message));
                    }
                }
            }
        }
        self.work(view)
    }

    /// The Event about a deed.
    fn tell(&mut self, deed: &Deed, outcome: Result<(), &str>) {
        let (verb, good, bad) = match deed.act {
            Act::Nothing => return,
            Act::Create => ("create", "SuccessfulCreate", "FailedCreate"),
            Act::Delete(_) => ("delete", "SuccessfulDelete", "FailedDelete"),
            Act::Update(_) => ("update", "SuccessfulUpdate", "FailedUpdate"),
        };
        let what = format!(
            "{verb} Pod {} in StatefulSet {}",
            deed.pod.metadata.name, self.set.metadata.name
        );
        match outcome {
            Ok(()) => self.voice.say(good, format!("{what} successful")),
            Err(error) => self.voice.warn(bad, format!("{what} failed error: {error}")),
        }
    }

    /// Writes the status if it says something new.
    fn report(self: Box<Self>, view: &View<'_>, again: bool) -> Plan<Box<SyncState>> {
        if self.status == self.set.status {
            return self.clean_up(view);
        }
        let mut set = StatefulSet::clone(&self.set);
        set.status = self.status.clone();
        let call = ApiCall::Update { object: set.into(), part: Part::Status };
        self.ask(vec![call], Phase::Report(again))
    }

    fn reported(
        mut self: Box<Self>,
        view: &View<'_>,
        again: bool,
        answers: &[Answer],
    ) -> Plan<Box<SyncState>> {
        if answers.iter().all(Result::is_ok) {
            return self.clean_up(view);
        }
        if again {
            self.failed = true;
            return self.finish(view);
        }
        let call = ApiCall::Get { kind: Kind::StatefulSet, key: self.set.key() };
        self.ask(vec![call], Phase::Reread)
    }

    fn reread(mut self: Box<Self>, view: &View<'_>, answers: &[Answer]) -> Plan<Box<SyncState>> {
        let Some(fresh) = same_object(answers, self.set.as_ref()) else {
            return Plan::retry().saying(self.voice.said);
        };
        self.set = fresh.clone();
        self.report(view, true)
    }

    /// Deletes the revisions that nobody uses, beyond the limit.
    fn clean_up(self: Box<Self>, view: &View<'_>) -> Plan<Box<SyncState>> {
        let live = [self.live[0].as_str(), self.live[1].as_str()];
        let calls = superfluous(&self.set, &self.revisions, &self.pods, live);
        if calls.is_empty() { self.finish(view) } else { self.ask(calls, Phase::CleanUp) }
    }

    /// Fails if something failed; else comes back when a ready pod becomes available.
    fn finish(self: Box<Self>, view: &View<'_>) -> Plan<Box<SyncState>> {
        if self.failed {
            return Plan::retry().saying(self.voice.said);
        }
        let least = self.set.spec.min_ready_seconds;
        let waits = |pod: &Arc<Pod>| available_in(pod, least, view.now);
        let pods = if least > 0 { self.pods.as_slice() } else { &[] };
        let after = pods.iter().filter_map(waits).filter(|span| *span > Span::ZERO).min();
        Plan { calls: Vec::new(), events: self.voice.said, next: Next::Done { after } }
    }
}

/// The template before the update, and that of the update.
fn versions(set: &StatefulSet, history: &History) -> [Version; 2] {
    let is_current =
        |it: &&Arc<ControllerRevision>| it.metadata.name == set.status.current_revision;
    let current = history.revisions.iter().find(is_current).unwrap_or(&history.present);
    [current, &history.present].map(|of| Version {
        revision: of.metadata.name.clone(),
        template: of.kept_template().unwrap_or_else(|| set.spec.template.clone()),
    })
}

/// Finds the claims of the set's namespace by name.
fn claim_finder<'v>(
    view: &View<'v>,
    set: &StatefulSet,
) -> impl Fn(&str) -> Option<Arc<PersistentVolumeClaim>> + use<'v> {
    let (caches, namespace) = (view.caches, set.metadata.namespace.clone());
    move |name| caches.get(&ObjectKey::new(namespace.clone(), name)).cloned()
}

/// The situation of a set, without its pods.
fn situation<'a>(
    view: &View<'_>,
    set: &'a StatefulSet,
    versions: (&'a Version, &'a Version),
    claim: &'a dyn Fn(&str) -> Option<Arc<PersistentVolumeClaim>>,
) -> Situation<'a> {
    let max_unavailable = view.config.max_unavailable_stateful_set;
    Situation { set, versions, pods: &[], claim, now: view.now, max_unavailable }
}

fn subject(set: &StatefulSet) -> Subject<'_> {
    Subject {
        kind: Kind::StatefulSet,
        meta: &set.metadata,
        selector: &set.spec.selector,
        template: &set.spec.template,
        collisions: set.status.collision_count,
        releases: false,
    }
}

/// The calls of a deed, but for those that make claims.
fn calls_of(deed: &Deed) -> Vec<ApiCall> {
    match &deed.act {
        Act::Nothing => Vec::new(),
        Act::Create => vec![ApiCall::Create { object: deed.pod.clone().into() }],
        Act::Delete(_) => {
            let (kind, key) = (Kind::Pod, deed.pod.key());
            vec![ApiCall::Delete { kind, key, options: DeleteOptions::default() }]
        }
        Act::Update(calls) => calls.clone(),
    }
}

/// Deletions of the oldest revisions beyond the limit; those in use count for nothing.
///
/// Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_control.go
/// (`truncateHistory`).
#[must_use]
pub fn superfluous(
    set: &StatefulSet,
    revisions: &[Arc<ControllerRevision>],
    pods: &[Arc<Pod>],
    live: [&str; 2],
) -> Vec<ApiCall> {
    let limit = usize::try_from(set.spec.revision_history_limit).unwrap_or(usize::MAX);
    if revisions.len() <= limit {
        return Vec::new();
    }
    let of_pods = pods.iter().map(|pod| revision_of(pod));
    let live: OrderedSet<&str> = live.into_iter().chain(of_pods).collect();
    let is_old = |it: &&Arc<ControllerRevision>| !live.contains(Str::as_str(&it.metadata.name));
    let old: Vec<_> = revisions.iter().filter(is_old).collect();
    let over = old.len().saturating_sub(limit);
    old[..over].iter().map(|revision| controller_revisions::delete(revision)).collect()
}
