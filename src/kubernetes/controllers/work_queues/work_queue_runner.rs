//! Runs one controller: its work queue, its workers and its rate limit.
//!
//! A worker takes a key, spends simulated processing time that grows with the objects scanned, makes the
//! plan's calls, and holds the key until all responses arrive. Meanwhile the key can be enqueued again, but
//! no other worker takes it, so all changes during one sync are coalesced into the next.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::sync::Arc;

use crate::api::{Kind, Str};
use crate::client::{TokenBucket, WorkQueue};
use crate::kernel::{EventId, SimTime, Span};
use crate::wire::api::{ApiCall, VerbAndSubresource};
use crate::wire::metrics_server_messages::MetricsResponse;

use super::enqueue_causes::EnqueueCauses;
use crate::config::Config;
use crate::controller_trait::{
    CallResult, Controller, ControllerView, MetricsQuery, NextStep, PendingEvent, QueueHandle,
    ReconcilePlan, is_failure,
};
use crate::informers::InformerEvent;
use crate::wire::decision_reasons::ReasonNote;

/// The base processing time of a sync.
///
/// Simplified: all controllers use the same typical value.
pub const SYNC_TIME: Span = Span::millis(1);

/// The simulated processing time for `key`.
fn simulated_sync_duration<C: Controller>(
    controller: &C,
    view: &ControllerView<'_>,
    key: &C::Key,
) -> Span {
    let objects = controller.looks_through(view, key);
    SYNC_TIME + C::LOOK_TIME.saturating_mul(u64::try_from(objects).unwrap_or(u64::MAX))
}

/// An entry in the list of controllers.
#[derive(Clone, Copy, Debug)]
pub struct ControllerEntry {
    pub name: &'static str,
    /// The service account in `kube-system`. If empty, the manager's identity is used.
    pub account: &'static str,
    /// Creates the runner.
    pub make: fn(&Config) -> Box<dyn DynRunner>,
}

/// The type-erased interface through which the manager drives a controller.
pub trait DynRunner: Send + Sync {
    /// Clones the runner with all its state.
    fn boxed(&self) -> Box<dyn DynRunner>;
    fn name(&self) -> &'static str;
    /// The `source.component` of the controller's Events.
    fn event_source(&self) -> &'static str;
    /// The interval between periodic ticks, if any.
    fn period(&self, config: &Config) -> Option<Span>;
    /// Handles a change and returns whether any key was enqueued.
    fn observe(&mut self, view: &ControllerView<'_>, change: &InformerEvent) -> bool;
    /// Whether the controller watches `kind`.
    fn hears_of(&self, kind: Kind) -> bool;
    /// Runs the periodic tick.
    fn tick(&mut self, view: &ControllerView<'_>);
    /// Assigns a key to an idle worker. Returns the worker and its processing time.
    fn take(&mut self, view: &ControllerView<'_>) -> Option<(u16, Span)>;
    /// The event that caused the worker's current sync.
    fn cause(&self, worker: u16) -> Option<EventId>;
    /// Reconciles the worker's key once its processing time has elapsed.
    fn work(&mut self, view: &ControllerView<'_>, worker: u16) -> Vec<PendingEvent>;
    /// Handles an API response. Once all responses have arrived, resumes the sync and returns the Events that
    /// it produced.
    fn answer(
        &mut self,
        view: &ControllerView<'_>,
        call_id: WorkerCallId,
        answer: CallResult,
    ) -> Vec<PendingEvent>;
    /// Removes and returns the decision reason recorded by the latest sync step.
    fn take_reason(&mut self) -> Option<Box<ReasonNote>>;
    /// Takes the pending queries for the metrics server.
    fn questions(&mut self) -> Vec<MetricsQuery>;
    /// Handles a metrics response. `usage` is `None` if there is no metrics server.
    fn told(&mut self, view: &ControllerView<'_>, id: u64, usage: Option<&Arc<MetricsResponse>>);
    /// The next call that the rate limiter allows.
    fn send(&mut self, now: SimTime) -> Option<(WorkerCallId, ApiCall)>;
    /// Returns the user and verb that a real cluster would use for this call, if they differ from the
    /// simulated ones.
    fn in_life(&self, call: &ApiCall) -> (Option<Str>, Option<VerbAndSubresource>);
    /// When the next delayed key or throttled call is due.
    fn next_due(&self, now: SimTime) -> Option<SimTime>;
    /// The numbers of queued keys and busy workers.
    fn load(&self) -> (usize, usize);
    /// The queue status, with at most `max` keys per list.
    fn desk(&self, max: usize) -> QueueStatus;
}

impl Debug for dyn DynRunner {
    /// Prints only the name and load, to avoid generating unused `Debug` code for every controller.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple(self.name()).field(&self.load()).finish()
    }
}

impl Clone for Box<dyn DynRunner> {
    fn clone(&self) -> Self {
        self.boxed()
    }
}

/// A snapshot of a controller's work queue, for observers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QueueStatus {
    /// The keys waiting for a worker, in queue order.
    pub waiting: Vec<String>,
    /// The keys being processed.
    pub working: Vec<String>,
    /// Delayed keys with their due times, earliest first.
    pub delayed: Vec<(SimTime, String)>,
    /// The last finished sync: its time, its key and whether it succeeded.
    pub last: Option<(SimTime, String, bool)>,
}

/// Identifies one API call of one worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkerCallId {
    pub worker: u16,
    /// The index of the API call within the worker's reconcile plan.
    pub call: u16,
}

/// A controller with its queue and its workers.
#[derive(Clone, Debug)]
pub struct Runner<C: Controller> {
    controller: C,
    queue: WorkQueue<C::Key>,
    causes: EnqueueCauses<C::Key>,
    workers: Vec<Option<ActiveSync<C>>>,
    /// Calls waiting for the rate limiter.
    outbox: VecDeque<(WorkerCallId, ApiCall)>,
    bucket: TokenBucket,
    /// The last finished sync, for display only.
    last: Option<(SimTime, C::Key, bool)>,
    reason: Option<Box<ReasonNote>>,
}

/// A worker's sync in progress.
#[derive(Clone, Debug)]
struct ActiveSync<C: Controller> {
    key: C::Key,
    cause: Option<EventId>,
    /// The step to run once the API responses arrive. `None` before the first reconcile.
    next: Option<NextStep<C::Progress>>,
    results: Vec<Option<CallResult>>,
    outstanding: usize,
}

impl<C: Controller> Runner<C> {
    /// The controller's entry in `CONTROLLERS`.
    pub const ENTRY: ControllerEntry = ControllerEntry {
        name: C::NAME,
        account: C::ACCOUNT,
        make: |config| Box::new(Runner::<C>::new(config)),
    };

    /// Creates the runner at process start.
    pub fn new(config: &Config) -> Self {
        let workers = usize::try_from(C::workers(config)).unwrap_or(1).clamp(1, MAX_WORKERS);
        Runner {
            controller: C::new(config),
            queue: WorkQueue::new(C::retry_limit()),
            causes: EnqueueCauses::default(),
            workers: vec![None; workers],
            outbox: VecDeque::new(),
            bucket: TokenBucket::new(config.kube_api_qps, config.kube_api_burst),
            last: None,
            reason: None,
        }
    }

    fn controller_and_queue(
        &mut self,
        view: &ControllerView<'_>,
    ) -> (&mut C, QueueHandle<'_, C::Key>) {
        let (inner, causes) = (&mut self.queue, &mut self.causes);
        let (now, event) = (view.now.0, view.event);
        (&mut self.controller, QueueHandle { inner, now, causes, event, keys_added: false })
    }

    /// Queues the plan's calls, or finishes the sync if there are none.
    fn execute_plan(
        &mut self,
        view: &ControllerView<'_>,
        worker: u16,
        key: C::Key,
        cause: Option<EventId>,
        mut plan: ReconcilePlan<C::Progress>,
    ) -> Vec<PendingEvent> {
        let mut events = std::mem::take(&mut plan.events);
        self.reason = plan.reason.take();
        // If the plan has no API calls to wait for, run the next step immediately.
        while plan.calls.is_empty() {
            let NextStep::Resume(progress) = plan.next else {
                self.finish_sync(view.now.0, worker, &key, cause, sync_outcome(&plan.next, &[]));
                return events;
            };
            plan = self.controller.resume(view, &key, progress, Vec::new());
            events.append(&mut plan.events);
            self.reason = plan.reason.take().or(self.reason.take());
        }
        let outstanding = plan.calls.len();
        let results = queue_calls(&mut self.outbox, worker, plan.calls);
        let sync = ActiveSync { key, cause, next: Some(plan.next), results, outstanding };
        self.workers[usize::from(worker)] = Some(sync);
        events
    }

    fn finish_sync(
        &mut self,
        now: SimTime,
        worker: u16,
        key: &C::Key,
        cause: Option<EventId>,
        outcome: SyncOutcome,
    ) {
        self.workers[usize::from(worker)] = None;
        self.last = Some((now, key.clone(), matches!(outcome, SyncOutcome::Succeeded(_))));
        let keep_cause =
            |causes: &mut EnqueueCauses<C::Key>| causes.record_delayed_cause(key, cause);
        match outcome {
            SyncOutcome::Succeeded(after) => {
                self.queue.forget(key);
                if let Some(span) = after {
                    keep_cause(&mut self.causes);
                    self.queue.add_after(key.clone(), span, now);
                }
            }
            SyncOutcome::Failed(_)
                if C::MAX_RETRIES.is_some_and(|max| self.queue.num_requeues(key) >= max) =>
            {
                self.queue.forget(key);
            }
            SyncOutcome::Failed(within) => {
                keep_cause(&mut self.causes);
                self.queue.add_rate_limited(key.clone(), now);
                if let Some(span) = within {
                    self.queue.add_after(key.clone(), span, now);
                }
            }
        }
        self.queue.done(key);
    }
}

/// Queues a worker's calls, and returns an empty slot for the result of each. This is a free function so that
/// it is compiled once, instead of once per controller.
fn queue_calls(
    outbox: &mut VecDeque<(WorkerCallId, ApiCall)>,
    worker: u16,
    calls: Vec<ApiCall>,
) -> Vec<Option<CallResult>> {
    let results = vec![None; calls.len()];
    for (index, call) in calls.into_iter().enumerate() {
        let call_index = u16::try_from(index).expect("a plan has fewer than 65,536 calls");
        outbox.push_back((WorkerCallId { worker, call: call_index }, call));
    }
    results
}

/// Returns the queued and delayed keys. This is a free function so that it is compiled once per key type,
/// instead of once per controller.
fn queue_status<K: Ord + Clone + ToString>(queue: &WorkQueue<K>, max: usize) -> QueueStatus {
    QueueStatus {
        waiting: queue.waiting().take(max).map(ToString::to_string).collect(),
        delayed: queue.delayed().take(max).map(|(at, key)| (at, key.to_string())).collect(),
        ..QueueStatus::default()
    }
}

#[derive(Clone, Copy, Debug)]
enum SyncOutcome {
    /// The sync succeeded. If a delay is given, the key is requeued after it.
    Succeeded(Option<Span>),
    /// The key must be retried, at the latest after the given delay.
    Failed(Option<Span>),
}

fn sync_outcome<P>(next: &NextStep<P>, results: &[CallResult]) -> SyncOutcome {
    match next {
        NextStep::Done { after } if !results.iter().any(is_failure) => {
            SyncOutcome::Succeeded(*after)
        }
        NextStep::Done { .. } | NextStep::Retry | NextStep::Resume(_) => SyncOutcome::Failed(None),
        NextStep::RetryWithin(span) => SyncOutcome::Failed(Some(*span)),
    }
}

/// An upper bound on the configured worker count.
const MAX_WORKERS: usize = 1_000;

impl<C: Controller> DynRunner for Runner<C> {
    fn boxed(&self) -> Box<dyn DynRunner> {
        Box::new(self.clone())
    }

    fn name(&self) -> &'static str {
        C::NAME
    }

    fn event_source(&self) -> &'static str {
        C::EVENT_SOURCE
    }

    fn period(&self, config: &Config) -> Option<Span> {
        C::period(config)
    }

    fn observe(&mut self, view: &ControllerView<'_>, change: &InformerEvent) -> bool {
        if !C::hears_of(change.kind()) {
            return false;
        }
        let (controller, mut queue) = self.controller_and_queue(view);
        controller.observe(view, change, &mut queue);
        queue.keys_added
    }

    fn hears_of(&self, kind: Kind) -> bool {
        C::hears_of(kind)
    }

    fn tick(&mut self, view: &ControllerView<'_>) {
        let (controller, mut queue) = self.controller_and_queue(view);
        controller.tick(view, &mut queue);
    }

    fn take(&mut self, view: &ControllerView<'_>) -> Option<(u16, Span)> {
        let now = view.now.0;
        // Move delayed keys that are due into the queue, even if all workers are busy. Otherwise they would
        // stay delayed, and `next_due` would keep returning the current time.
        self.queue.wake(now);
        if self.queue.is_empty() {
            return None;
        }
        let free = self.workers.iter().position(Option::is_none)?;
        let key = self.queue.get(now)?;
        let cause = self.causes.take(&key, self.queue.is_delayed(&key));
        let duration = simulated_sync_duration(&self.controller, view, &key);
        self.workers[free] =
            Some(ActiveSync { key, cause, next: None, results: Vec::new(), outstanding: 0 });
        Some((u16::try_from(free).expect("there are fewer workers than MAX_WORKERS"), duration))
    }

    fn cause(&self, worker: u16) -> Option<EventId> {
        self.workers.get(usize::from(worker))?.as_ref()?.cause
    }

    fn work(&mut self, view: &ControllerView<'_>, worker: u16) -> Vec<PendingEvent> {
        let sync = self.workers.get_mut(usize::from(worker)).and_then(Option::take);
        let Some(ActiveSync { key, cause, next: None, .. }) = sync else { return Vec::new() };
        let plan = self.controller.reconcile(view, &key);
        self.execute_plan(view, worker, key, cause, plan)
    }

    fn answer(
        &mut self,
        view: &ControllerView<'_>,
        call_id: WorkerCallId,
        answer: CallResult,
    ) -> Vec<PendingEvent> {
        let slot = &mut self.workers[usize::from(call_id.worker)];
        let Some(sync) = slot.as_mut() else { return Vec::new() };
        let was_missing = sync.results[usize::from(call_id.call)].replace(answer).is_none();
        sync.outstanding -= usize::from(was_missing);
        if sync.outstanding > 0 {
            return Vec::new();
        }
        let Some(ActiveSync { key, cause, next: Some(next), results, .. }) = slot.take() else {
            return Vec::new();
        };
        let results: Vec<CallResult> = results.into_iter().flatten().collect();
        if let NextStep::Resume(progress) = next {
            let plan = self.controller.resume(view, &key, progress, results);
            self.execute_plan(view, call_id.worker, key, cause, plan)
        } else {
            self.finish_sync(
                view.now.0,
                call_id.worker,
                &key,
                cause,
                sync_outcome(&next, &results),
            );
            Vec::new()
        }
    }

    fn take_reason(&mut self) -> Option<Box<ReasonNote>> {
        self.reason.take()
    }

    fn questions(&mut self) -> Vec<MetricsQuery> {
        self.controller.questions()
    }

    fn told(&mut self, view: &ControllerView<'_>, id: u64, usage: Option<&Arc<MetricsResponse>>) {
        let (controller, mut queue) = self.controller_and_queue(view);
        controller.told(id, usage, &mut queue);
    }

    fn send(&mut self, now: SimTime) -> Option<(WorkerCallId, ApiCall)> {
        if self.outbox.is_empty() || !self.bucket.try_take(now) {
            return None;
        }
        self.outbox.pop_front()
    }

    fn in_life(&self, call: &ApiCall) -> (Option<Str>, Option<VerbAndSubresource>) {
        (self.controller.caller(call), C::spelled(call))
    }

    fn next_due(&self, now: SimTime) -> Option<SimTime> {
        let call = (!self.outbox.is_empty()).then(|| now + self.bucket.wait(now));
        call.into_iter().chain(self.queue.next_due()).min()
    }

    fn load(&self) -> (usize, usize) {
        (self.queue.len(), self.workers.iter().flatten().count())
    }

    fn desk(&self, max: usize) -> QueueStatus {
        let mut status = queue_status(&self.queue, max);
        for sync in self.workers.iter().flatten().take(max) {
            status.working.push(sync.key.to_string());
        }
        status.last =
            self.last.as_ref().map(|(at, key, succeeded)| (*at, key.to_string(), *succeeded));
        status
    }
}

impl<K: Ord + Clone> QueueHandle<'_, K> {
    /// Enqueues `key`.
    pub fn add(&mut self, key: K) {
        self.keys_added = true;
        self.causes.add(&key, self.event);
        self.inner.add(key);
    }

    /// Enqueues `key` after `delay`.
    pub fn add_after(&mut self, key: K, delay: Span) {
        if delay.is_zero() {
            return self.add(key);
        }
        self.keys_added = true;
        self.causes.record_delayed_cause(&key, self.event);
        self.inner.add_after(key, delay, self.now);
    }
}
