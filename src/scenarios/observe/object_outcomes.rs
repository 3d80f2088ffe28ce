//! Remembers how applied objects ended and what the Jobs of CronJobs did, so that a cleanup does not change
//! the verdict.
//!
//! Invariant: memory grows with the number of applied objects and of steps, not with the number of Jobs.

use std::sync::Arc;

use crate::api::job::COMPLETE;
use crate::api::pod::RestartPolicy;
use crate::api::{CronJob, Job, Kind, Object, ObjectKey, ObjectMeta, PodPhase, Str, Uid};
use crate::cluster::{ActorRole, Cluster, Directory};
use crate::kernel::{Event, EventId, OrderedMap, OrderedSet, Shared, SimTime, Slot};
use crate::wire::Msg;
use crate::wire::api::{ApiCall, ApiOk, ApiReply, CallId, Status, StatusReason};
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::etcd::{EtcdRequest, RequestOp};
use crate::wire::etcdctl_commands::{EtcdctlCommandLine, EtcdctlRequest};

use super::{CommittedState, ObjectChange};

type ObjectId = (Kind, ObjectKey);

const MAX_SCHEDULES: usize = 64;
const DEADLINE_EXCEEDED: &str = "DeadlineExceeded";

/// The beginning of an object's deletion.
#[derive(Clone, Debug)]
pub struct Removal {
    pub at: SimTime,
    /// The state at that time. The final state would mislead, because an evicted server exits with 0.
    pub object: Object,
    pub is_restore: bool,
}

/// What a CronJob did during the run.
#[derive(Clone, Debug, Default)]
pub struct CronJobHistory {
    /// The CronJob at its creation, and after each change of its schedule or of `suspend`.
    pub schedules: Vec<(SimTime, Arc<CronJob>)>,
    /// The newest finished Job that was removed, unless it failed and a step deleted it.
    pub cleaned_up: Option<Removal>,
    pub first_job: Option<Uid>,
    pub has_completed: bool,
    /// The number of unfinished Jobs that were replaced since a Job last completed.
    pub replaced: usize,
    /// The message of the latest `FailedCreate` Event.
    pub refusal: Option<Str>,
    /// The times of the first and the latest such Event since a Job was last created.
    pub refusal_period: Option<(SimTime, SimTime)>,
}

#[derive(Clone, Debug, Default)]
pub struct ObjectOutcomes {
    /// The last instance of each object that a step or a manifest created.
    pub applied: Shared<OrderedMap<ObjectId, (Uid, Option<Removal>)>>,
    /// The objects that a step deleted, or that had completed when they were removed, and their dependents.
    pub excused: Shared<OrderedSet<Uid>>,
    pub cron_jobs: Shared<OrderedMap<Uid, CronJobHistory>>,
    /// The top-level workloads that last ended at a deadline or by replacement, with the Job or pod that did.
    pub timed_out: Shared<OrderedMap<ObjectId, Uid>>,
    /// The unanswered calls of steps: a deletion with its target, or a creation. The slot is where the
    /// response will appear.
    calls: OrderedMap<(Slot, CallId), Option<ObjectId>>,
    /// The objects that only a running etcdctl command excuses, with that command. Which branch of a
    /// transaction ran is known only from its output.
    etcd_deletions: Vec<(Str, ObjectId, Uid)>,
}

impl Removal {
    pub fn has_completed(&self) -> bool {
        matches!(&self.object, Object::Job(job) if job.status.conditions.is_true(&COMPLETE))
            || matches!(&self.object, Object::Pod(pod) if pod.status.phase == PodPhase::Succeeded
                && pod.spec.restart_policy != RestartPolicy::Always)
    }
}

impl ObjectOutcomes {
    /// Records an object of the initial state. Nothing would replace a dump's working bare pod or its
    /// unfinished Job, so they count as applied.
    pub(super) fn record_initial(&mut self, change: &ObjectChange, model: &CommittedState) {
        if let Some(Object::CronJob(cron_job)) = &change.new {
            self.record_schedule(SimTime::ZERO, cron_job);
        } else if let Some(object) = &change.new
            && (matches!(object, Object::Pod(pod) if pod.is_ready())
                || matches!(object, Object::Job(job) if !job.is_finished()))
            && object.meta().owner_references.is_empty()
            && !object.meta().is_terminating()
            && (model.get(Kind::Namespace, &ObjectKey::new("", change.key.namespace.clone())))
                .is_none_or(|namespace| !namespace.meta().is_terminating())
        {
            self.applied.insert((change.kind, change.key.clone()), (object.meta().uid, None));
        }
    }

    /// Records the API calls of steps.
    pub(super) fn record_message(
        &mut self,
        event: &Event<Msg>,
        directory: &Directory,
        model: &CommittedState,
    ) {
        let kubectl = directory.slot(ActorRole::Kubectl);
        if let Msg::ApiServer(ApiServerIn::Request(request)) = &event.msg
            && event.from.slot == kubectl
        {
            self.record_call((kubectl, request.id), &request.call);
        } else if let Msg::Api(ApiReply::Response(response)) = &event.msg
            && event.to.slot == kubectl
        {
            self.record_result((kubectl, response.id), &response.result, model);
        } else if let Msg::ApiServer(ApiServerIn::External(write)) = &event.msg
            && event.cause != EventId::NONE
            && !write.dry_run
        {
            // The writes of a kubectl in a pod are left out, because they have no step as their cause.
            self.record_call((event.to.slot, write.request.id), &write.request.call);
        }
    }

    fn record_call(&mut self, id: (Slot, CallId), call: &ApiCall) {
        if matches!(call, ApiCall::Delete { .. } | ApiCall::Evict { .. }) {
            self.calls.insert(id, Some((call.kind(), call.key())));
        } else if matches!(call, ApiCall::Create { .. }) {
            self.calls.insert(id, None);
        }
    }

    /// Records the responses to `kubectl` and `request` steps, which are not messages.
    #[inline]
    pub(super) fn record_external_results(&mut self, world: &Cluster, model: &CommittedState) {
        let answered = |id: &(Slot, CallId)| Some((*id, world.external_result(id.0, id.1)?));
        while !self.calls.is_empty() {
            let Some((id, response)) = self.calls.keys().find_map(answered) else { break };
            self.record_result(id, &response.result, model);
        }
    }

    fn record_result(
        &mut self,
        id: (Slot, CallId),
        result: &Result<ApiOk, Status>,
        model: &CommittedState,
    ) {
        match (self.calls.remove(&id), result) {
            (Some(None), Ok(ApiOk::Object(object))) => {
                self.applied.insert((object.kind(), object.key()), (object.meta().uid, None));
            }
            // The deletion of an object that is already terminating may change nothing.
            (Some(Some(id)), Ok(_)) => {
                let meta = model.get(id.0, &id.1).map(Object::meta);
                self.excused.extend(meta.filter(|meta| meta.is_terminating()).map(|meta| meta.uid));
            }
            // It does not matter whether the TTL or the step was first to delete a Job.
            (Some(Some(id @ (Kind::Job, _))), Err(status))
                if status.reason == StatusReason::NotFound =>
            {
                self.excused.extend(self.applied.get(&id).map(|(uid, _)| *uid));
            }
            _ => {}
        }
    }

    /// Stops excusing the objects that only the other branch of a finished transaction would have deleted.
    pub(super) fn record_output(&mut self, command: &Str, output: &str) {
        for (_, id, uid) in self.etcd_deletions.extract_if(.., |(other, ..)| other == command) {
            let removal = self.applied.get(&id).and_then(|(_, removal)| removal.as_ref());
            if !deletes_from_etcd(command, output, &id)
                && !removal.is_some_and(Removal::has_completed)
            {
                self.excused.remove(&uid);
            }
        }
    }

    /// Records a committed change. `commands` are the running commands.
    pub(super) fn record(
        &mut self,
        (at, is_restore): (SimTime, bool),
        change: &ObjectChange,
        model: &CommittedState,
        commands: &[(SimTime, Str)],
    ) {
        let Some(object) = change.either() else { return };
        let is_live = |state: &Option<Object>| {
            state.as_ref().is_some_and(|object| !object.meta().is_terminating())
        };
        if is_live(&change.new) {
            if is_restore {
                self.record_restored(at, object, change.old.as_ref());
            }
            return self.record_state(at, object, change.old.as_ref(), model);
        }
        let id = (change.kind, change.key.clone());
        let etcd_deletion = (commands.iter())
            .find(|(_, command)| change.new.is_none() && deletes_from_etcd(command, "", &id));
        let is_by_call = self.calls.values().flatten().any(|target| *target == id);
        if let Some((_, command)) = etcd_deletion
            && !is_by_call
            && !self.excused.contains(&object.meta().uid)
        {
            self.etcd_deletions.push((command.clone(), id.clone(), object.meta().uid));
        }
        let is_by_step = is_by_call || etcd_deletion.is_some();
        if is_by_step {
            self.excused.insert(object.meta().uid);
        }
        if is_by_step && change.kind == Kind::Namespace {
            let inside = self.applied.iter().filter(|((_, key), _)| key.namespace == id.1.name);
            self.excused.extend(inside.map(|(_, (uid, _))| *uid));
        }
        // Had the Jobs that were cleaned up been kept, this command would have deleted them too.
        if is_by_step
            && commands.iter().any(|(_, command)| command.split(' ').any(|word| word == "--all"))
            && let Some(owner) = object.meta().controller()
            && let Some(history) = self.cron_jobs.get_mut(&owner.uid)
        {
            history.cleaned_up = None;
        }
        if is_live(&change.old) {
            self.record_removal(&id, Removal { at, object: object.clone(), is_restore });
        }
    }

    /// A snapshot may bring back an earlier instance, which does not make up for the loss of the last one.
    fn record_restored(&mut self, at: SimTime, restored: &Object, replaced: Option<&Object>) {
        let (id, uid) = ((restored.kind(), restored.key()), restored.meta().uid);
        if let Some(old) = replaced.filter(|old| old.meta().uid != uid) {
            self.record_removal(&id, Removal { at, object: old.clone(), is_restore: true });
        }
        match self.applied.get_mut(&id) {
            Some((last, Some(removal))) if *last != uid && !self.excused.contains(last) => {
                (removal.at, removal.is_restore) = (at, true);
            }
            Some(instance) => {
                *instance = (uid, None);
                self.excused.remove(&uid);
            }
            None => {}
        }
    }

    fn record_state(
        &mut self,
        at: SimTime,
        new: &Object,
        old: Option<&Object>,
        model: &CommittedState,
    ) {
        if let (Object::Job(job), Some(old)) = (new, old)
            && job.metadata.controller().is_none()
            && old.meta().controller().is_some()
        {
            // No CronJob accounts for an orphaned Job.
            self.applied.insert((Kind::Job, new.key()), (job.metadata.uid, None));
        }
        if let Object::Pod(pod) = new
            && pod.status.reason == DEADLINE_EXCEEDED
        {
            let (kind, key) = owner_or_self(Kind::Pod, &pod.metadata);
            let meta = model.get(kind, &key).map_or(&pod.metadata, Object::meta);
            self.timed_out.insert(owner_or_self(kind, meta), meta.uid);
        } else if let Object::Job(job) = new
            && !matches!(old, Some(Object::Job(old)) if old.is_finished())
        {
            self.record_job(job, old.is_none());
        } else if let Object::CronJob(cron_job) = new {
            self.record_schedule(at, cron_job);
        } else if let Object::Event(event) = new
            && event.reason == "FailedCreate"
            && let Some(history) = self.cron_jobs.get_mut(&event.involved_object.uid)
        {
            history.refusal = Some(event.message.clone());
            history.refusal_period.get_or_insert((at, at)).1 = at;
        }
    }

    fn record_schedule(&mut self, at: SimTime, cron_job: &Arc<CronJob>) {
        let schedules = &mut self.cron_jobs.entry(cron_job.metadata.uid).or_default().schedules;
        let timing = |CronJob { spec, .. }: &CronJob| {
            (spec.suspend, spec.schedule.clone(), spec.time_zone.clone())
        };
        if schedules.last().is_none_or(|(_, last)| timing(last) != timing(cron_job)) {
            schedules.push((at, cron_job.clone()));
            schedules.drain(..schedules.len().saturating_sub(MAX_SCHEDULES));
        }
    }

    fn record_job(&mut self, job: &Job, is_new: bool) {
        let (meta, conditions) = (&job.metadata, &job.status.conditions);
        let (workload, is_complete) =
            (owner_or_self(Kind::Job, meta), conditions.is_true(&COMPLETE));
        if conditions.0.iter().any(|condition| condition.reason == DEADLINE_EXCEEDED) {
            self.timed_out.insert(workload, meta.uid);
        } else if is_complete
            || job.is_finished() && self.timed_out.get(&workload) != Some(&meta.uid)
        {
            self.timed_out.remove(&workload);
        }
        if let Some(history) =
            meta.controller().and_then(|owner| self.cron_jobs.get_mut(&owner.uid))
        {
            history.first_job.get_or_insert(meta.uid);
            history.refusal_period.take_if(|_| is_new);
            if is_complete {
                (history.has_completed, history.replaced) = (true, 0);
            }
        }
    }

    fn record_removal(&mut self, id: &ObjectId, removal: Removal) {
        let meta = removal.object.meta();
        let is_applied = self.applied.get(id).is_some_and(|(uid, _)| *uid == meta.uid);
        let is_dependent =
            meta.owner_references.iter().any(|owner| self.excused.contains(&owner.uid));
        if let (Object::Job(job), Some(owner)) = (&removal.object, meta.controller())
            && let Some(history) = self.cron_jobs.get_mut(&owner.uid)
        {
            let is_by_step = self.excused.contains(&meta.uid);
            let newest =
                history.cleaned_up.as_ref().and_then(|last| last.object.meta().creation_timestamp);
            if job.is_finished() && newest <= meta.creation_timestamp {
                // A step excuses only the failure of the Job that it deletes.
                if !is_by_step || removal.has_completed() {
                    history.cleaned_up = Some(removal.clone());
                }
            } else if !job.is_finished() && !is_by_step && !removal.is_restore {
                history.replaced += 1;
                if job.status.failed == 0 {
                    self.timed_out.insert(owner_or_self(Kind::Job, meta), meta.uid);
                }
            }
            // A Job that was started manually counts with its CronJob.
            self.applied.remove(id);
        } else if is_applied {
            self.excused.extend((is_dependent || removal.has_completed()).then_some(meta.uid));
            self.applied.insert(id.clone(), (meta.uid, Some(removal)));
        } else if is_dependent && id.0 != Kind::Pod {
            self.excused.insert(meta.uid);
        }
    }
}

/// Whether `command` is an etcdctl command that deletes the key under which this object is stored. Without
/// `output`, either branch of a transaction may have run.
fn deletes_from_etcd(command: &str, output: &str, (kind, key): &ObjectId) -> bool {
    let line = command.strip_prefix("etcdctl ").and_then(|args| args.parse().ok());
    let Some(EtcdctlCommandLine { request: EtcdctlRequest::Plain(request), .. }) = line else {
        return false;
    };
    let separator = if key.namespace.is_empty() { "" } else { "/" };
    let path = format!("{}{}{separator}{}", kind.facts().etcd, key.namespace, key.name);
    if let EtcdRequest::Txn(txn) = &request {
        let success = txn.success.iter().filter(|_| !output.starts_with("FAILURE"));
        let failure = txn.failure.iter().filter(|_| !output.starts_with("SUCCESS"));
        return success.chain(failure).any(
            |op| matches!(op, RequestOp::DeleteRange(delete) if delete.range.contains(&path)),
        );
    }
    matches!(&request, EtcdRequest::DeleteRange(delete) if delete.range.contains(&path))
}

fn owner_or_self(kind: Kind, meta: &ObjectMeta) -> ObjectId {
    let (kind, name) =
        meta.controller().map_or((kind, &meta.name), |owner| (owner.kind, &owner.name));
    (kind, ObjectKey::new(meta.namespace.clone(), name.clone()))
}
