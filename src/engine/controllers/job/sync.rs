//! The state machine of one Job sync: the API calls around [`SyncPlan`].

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::{Job, Kind, Object, ObjectKey, Pod, Resource, Uid};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::wire::api::{ApiCall, DeleteOptions, Part, Patch};

use super::super::controller_ref_manager::claim;
use super::super::controller_trait::{
    Answer, Next, Plan, View, Voice, answered_object, is_failure,
};
use super::super::expectations::Expectations;
use super::super::pod_control::{Claimed, Claiming, creations, deletions};
use super::build_pods;
use super::pod_failure_backoff::Failures;
use super::sync_plan::{FINALIZER, Known, Outcome, SyncPlan, Word, Work, is_tracked};

/// What the controller remembers between two looks.
#[derive(Clone, Debug, Default)]
pub(super) struct Memory {
    pub(super) expectations: Expectations,
    /// Failures since the last success, by Job.
    pub(super) failures: OrderedMap<ObjectKey, Failures>,
    /// Pods whose finalizer was taken off and is still shown by the cache, by Job.
    pub(super) handled: OrderedMap<ObjectKey, OrderedSet<Uid>>,
}

impl Memory {
    /// The Job is gone or over.
    pub(super) fn forget(&mut self, key: &ObjectKey) {
        self.expectations.forget(key);
        self.failures.remove(key);
        self.handled.remove(key);
    }

    /// The cache shows a pod without its finalizer, or not at all.
    pub(super) fn released(&mut self, key: &ObjectKey, uid: Uid) {
        if let Some(handled) = self.handled.get_mut(key) {
            handled.remove(&uid);
        }
    }
}

/// One look at a Job.
#[derive(Clone, Debug)]
pub struct SyncState {
    job: Arc<Job>,
    course: Option<SyncPlan>,
    work: Work,
    outcome: Outcome,
    /// Pods to make later.
    create: VecDeque<Pod>,
    batch: usize,
    release: Vec<Arc<Pod>>,
    released: OrderedSet<Uid>,
    /// Whether a finalizer could not be taken off.
    stuck: bool,
    failed: bool,
    voice: Voice,
    doing: Phase,
}

#[derive(Clone, Debug)]
enum Phase {
    Claim(Claiming<Pod>),
    Create,
    /// Pods that are too many lose their finalizer first.
    Free,
    Delete,
    /// The pods that have ended are written into the status.
    Flush,
    Release,
    /// The counts are written.
    Finish(Vec<Word>),
}

type Step = Plan<Box<SyncState>>;

impl SyncState {
    pub(super) fn begin(view: &View<'_>, memory: &mut Memory, job: &Arc<Job>) -> Step {
        let look = Box::new(SyncState {
            job: job.clone(),
            course: None,
            work: Work::Nothing,
            outcome: Outcome::default(),
            create: VecDeque::new(),
            batch: 1,
            release: Vec::new(),
            released: OrderedSet::new(),
            stuck: false,
            failed: false,
            voice: Voice::about(Kind::Job, &job.metadata),
            doing: Phase::Flush,
        });
        let meta = &job.metadata;
        let selector = job.spec.selector.clone().unwrap_or_default();
        let owned = view.caches.pods_of_job(meta.uid, &selector);
        let orphans = view.caches.adoptable::<Pod>(&meta.namespace, &selector);
        let mut claims = claim(meta, &selector, owned, orphans);
        claims.finalizer = Some(FINALIZER);
        let claimed = Claiming::begin(claims, (Kind::Job, meta));
        look.claimed(view, memory, claimed)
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
        match std::mem::replace(&mut self.doing, Phase::Flush) {
            Phase::Claim(claiming) => {
                let job = self.job.clone();
                let claimed = claiming.answered((Kind::Job, &job.metadata), answers);
                self.claimed(view, memory, claimed)
            }
            Phase::Create => self.created(memory, answers),
            Phase::Free => self.freed(memory, answers),
            Phase::Delete => self.deleted(memory, answers),
            Phase::Flush => self.flushed(memory, answers),
            Phase::Release => self.releases_done(memory, answers),
            Phase::Finish(words) => self.finished(words, answers),
        }
    }

    fn claimed(
        mut self: Box<Self>,
        view: &View<'_>,
        memory: &mut Memory,
        of: Claimed<Pod>,
    ) -> Step {
        let pods = match of {
            Claimed::Failed => return Plan::retry(),
            Claimed::Asks(calls, claiming) => return self.ask(calls, Phase::Claim(claiming)),
            Claimed::Owned(pods) => pods,
        };
        let key = self.job.key();
        let handled = memory.handled.get(&key).cloned().unwrap_or_default();
        let (course, work) = SyncPlan::begin(Known {
            job: &self.job,
            pods: &pods,
            handled: &handled,
            seen: memory.expectations.satisfied(&key, view.now),
            failures: memory.failures.get(&key).copied().unwrap_or_default(),
            now: view.now,
        });
        self.work = work;
        match &self.work {
            Work::Nothing => {}
            Work::End(_) => {
                self.course = Some(course);
                return self.delete(memory);
            }
            Work::Shrink(pods) => {
                let uids = pods.iter().map(|pod| pod.metadata.uid);
                memory.expectations.expect_deletions(&key, uids, view.now);
                let calls: Vec<ApiCall> =
                    pods.iter().filter(|it| is_tracked(it)).map(free).collect();
                self.course = Some(course);
                return if calls.is_empty() {
                    self.delete(memory)
                } else {
                    self.ask(calls, Phase::Free)
                };
            }
            Work::Grow(indexes) => {
                memory.expectations.expect_creations(&key, indexes.len(), view.now);
                let mould = build_pods::mould(&self.job);
                let pod = |index: &Option<i32>| {
                    let last = index.and_then(|index| course.replaced.get(&index));
                    build_pods::with(&mould, &self.job, *index, last)
                };
                self.create = indexes.iter().map(pod).collect();
            }
        }
        self.course = Some(course);
        self.make(memory)
    }

    /// Makes the next batch of pods.
    fn make(mut self: Box<Self>, memory: &mut Memory) -> Step {
        if self.create.is_empty() {
            return self.worked(memory);
        }
        let count = self.batch.min(self.create.len());
        self.batch = count * 2;
        let calls = self.create.drain(..count).map(|pod| ApiCall::Create { object: pod.into() });
        let calls = calls.collect();
        self.ask(calls, Phase::Create)
    }

    fn created(mut self: Box<Self>, memory: &mut Memory, answers: &[Answer]) -> Step {
        self.outcome.made += count(answers.iter().filter(|answer| answer.is_ok()));
        let mut missing = creations(&mut self.voice, answers).len();
        if missing > 0 {
            self.failed = true;
            missing += self.create.len();
            self.create.clear();
            memory.expectations.creations_observed(&self.job.key(), missing);
        }
        self.make(memory)
    }

    /// Pods whose finalizer could not be taken off are not deleted.
    fn freed(mut self: Box<Self>, memory: &mut Memory, answers: &[Answer]) -> Step {
        let Work::Shrink(pods) = &mut self.work else { return self.worked(memory) };
        let mut answers = answers.iter();
        let key = self.job.key();
        let mut failed = false;
        pods.retain(|pod| {
            let bad = is_tracked(pod) && answers.next().is_some_and(is_failure);
            if bad {
                memory.expectations.deletion_observed(&key, pod.metadata.uid);
            }
            failed |= bad;
            !bad
        });
        self.failed |= failed;
        self.delete(memory)
    }

    fn delete(self: Box<Self>, memory: &mut Memory) -> Step {
        let (Work::End(pods) | Work::Shrink(pods)) = &self.work else { return self.worked(memory) };
        let delete = |pod: &Arc<Pod>| {
            let (kind, key) = (Kind::Pod, pod.key());
            ApiCall::Delete { kind, key, options: DeleteOptions::default() }
        };
        let calls: Vec<ApiCall> = pods.iter().map(delete).collect();
        if calls.is_empty() { self.worked(memory) } else { self.ask(calls, Phase::Delete) }
    }

    fn deleted(mut self: Box<Self>, memory: &mut Memory, answers: &[Answer]) -> Step {
        let (Work::End(pods) | Work::Shrink(pods)) = self.work.clone() else {
            return self.worked(memory);
        };
        let expectations = (&mut memory.expectations, &self.job.key());
        let refused = deletions(&mut self.voice, expectations, &pods, answers).len();
        self.failed |= refused > 0;
        self.outcome.deleted += count(pods.iter()) - count(0..refused);
        self.outcome.deleted_ready += count(pods.iter().filter(|pod| pod.is_ready()));
        self.worked(memory)
    }

    /// The pods are looked after: the status, as far as it is new, before any finalizer goes.
    fn worked(mut self: Box<Self>, memory: &mut Memory) -> Step {
        let Some(course) = &mut self.course else { return Plan::retry() };
        let word = course.worked(&self.work, self.outcome);
        self.release = course.count();
        word.into_iter().for_each(|word| self.tell(word));
        match self.write() {
            Some(call) => self.ask(vec![call], Phase::Flush),
            None => self.release(memory),
        }
    }

    /// The write of the status, if it says something new.
    fn write(&self) -> Option<ApiCall> {
        let course = self.course.as_ref()?;
        if course.job.status == self.job.status {
            return None;
        }
        let mut job = Job::clone(&self.job);
        job.status = course.job.status.clone();
        Some(ApiCall::Update { object: job.into(), part: Part::Status })
    }

    fn take(&mut self, answers: &[Answer]) -> bool {
        let job = answers.first().and_then(answered_object).and_then(Object::as_kind::<Job>);
        job.map(|job| self.job = job.clone()).is_some()
    }

    fn flushed(mut self: Box<Self>, memory: &mut Memory, answers: &[Answer]) -> Step {
        if !self.take(answers) {
            return Plan::retry().saying(self.voice.said);
        }
        self.release(memory)
    }

    fn release(self: Box<Self>, memory: &mut Memory) -> Step {
        let key = self.job.key();
        if let Some(course) = &self.course {
            memory.failures.insert(key.clone(), course.failures);
        }
        if self.release.is_empty() {
            return self.count();
        }
        let uids = self.release.iter().map(|pod| pod.metadata.uid);
        memory.handled.entry(key).or_default().extend(uids);
        let calls = self.release.iter().map(free).collect();
        self.ask(calls, Phase::Release)
    }

    fn releases_done(mut self: Box<Self>, memory: &mut Memory, answers: &[Answer]) -> Step {
        let key = self.job.key();
        for (pod, answer) in std::mem::take(&mut self.release).iter().zip(answers) {
            let uid = pod.metadata.uid;
            if answer.is_err() {
                memory.released(&key, uid);
            }
            if is_failure(answer) {
                self.stuck = true;
            } else {
                self.released.insert(uid);
            }
        }
        self.count()
    }

    fn count(mut self: Box<Self>) -> Step {
        let released = std::mem::take(&mut self.released);
        let Some(course) = &mut self.course else { return Plan::retry() };
        let words = if self.stuck { Vec::new() } else { course.counted(&released) };
        match self.write() {
            Some(call) => self.ask(vec![call], Phase::Finish(words)),
            None => self.end(),
        }
    }

    fn finished(mut self: Box<Self>, words: Vec<Word>, answers: &[Answer]) -> Step {
        if !self.take(answers) {
            return Plan::retry().saying(self.voice.said);
        }
        words.into_iter().for_each(|word| self.tell(word));
        self.end()
    }

    fn end(self: Box<Self>) -> Step {
        if self.failed || self.stuck {
            return Plan::retry().saying(self.voice.said);
        }
        let after = self.course.as_ref().and_then(|course| course.after);
        Plan { calls: Vec::new(), events: self.voice.said, next: Next::Done { after } }
    }

    fn tell(&mut self, (warns, reason, message): Word) {
        if warns {
            self.voice.warn(reason, message);
        } else {
            self.voice.say(reason, message);
        }
    }
}

fn count(of: impl Iterator) -> i32 {
    i32::try_from(of.count()).unwrap_or(i32::MAX)
}

/// Takes the finalizer off a pod.
pub(super) fn free(pod: &Arc<Pod>) -> ApiCall {
    let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER]));
    ApiCall::Patch { kind: Kind::Pod, key: pod.key(), patch }
}
