//! The scheduling queue of pending pods.
//!
//! - *active*: ready for scheduling, ordered by priority and waiting time;
//! - *backoff*: retried when the backoff expires, or as soon as the active queue is empty (except after an
//!   error);
//! - *unschedulable*: rejected by plugins and waiting for a relevant event, for at most five minutes;
//! - *in flight*: being scheduled. Events are recorded meanwhile, since they may be what the pod needs.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/backend/queue/scheduling_queue.go.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::Uid;
use crate::kernel::{FixedMap, OrderedMap, OrderedSet, SimTime, Span};

use super::cluster_events::ClusterEvent;
use super::framework::{PluginSet, Profile};
use super::node_info::PodInfo;
use super::plugins::priority_sort::{SortKey, sort_key};

mod preemption_gate;

/// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go.
pub const POD_INITIAL_BACKOFF: Span = Span::secs(1);
/// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go.
pub const POD_MAX_BACKOFF: Span = Span::secs(10);
/// The maximum time in the unschedulable pool.
/// Source: kubernetes/kubernetes:pkg/scheduler/backend/queue `DefaultPodMaxInUnschedulablePodsDuration`.
pub const MAX_IN_UNSCHEDULABLE: Span = Span::mins(5);
/// How often the backoff queue is flushed. Backoff expiry is rounded down to this.
/// Source: kubernetes/kubernetes:pkg/scheduler/backend/queue/backoff_queue.go.
pub const BACKOFF_FLUSH_PERIOD: Span = Span::secs(1);
/// How often to requeue pods that have been unschedulable for too long.
/// Source: kubernetes/kubernetes:pkg/scheduler/backend/queue/scheduling_queue.go `Run`.
pub const UNSCHEDULABLE_FLUSH_PERIOD: Span = Span::secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueueConfig {
    /// `podInitialBackoffSeconds`.
    pub initial_backoff: Span,
    /// `podMaxBackoffSeconds`.
    pub max_backoff: Span,
    /// `podMaxInUnschedulablePodsDuration`.
    pub max_in_unschedulable: Span,
    /// Whether to pop from the backoff queue when the active queue is empty (feature gate
    /// `SchedulerPopFromBackoffQ`, on by default since 1.33).
    pub pop_from_backoff: bool,
}

impl Default for QueueConfig {
    fn default() -> Self {
        QueueConfig {
            initial_backoff: POD_INITIAL_BACKOFF,
            max_backoff: POD_MAX_BACKOFF,
            max_in_unschedulable: MAX_IN_UNSCHEDULABLE,
            pop_from_backoff: true,
        }
    }
}

/// The exponential backoff after `attempts` failures, starting at `initial` and capped at `max`.
pub fn backoff_duration(initial: Span, max: Span, attempts: u32) -> Span {
    let Some(doublings) = attempts.checked_sub(1) else { return Span::default() };
    let bound = max.as_nanos().checked_shr(doublings).unwrap_or(0);
    if initial.as_nanos() > bound { max } else { Span::nanos(initial.as_nanos() << doublings) }
}

/// The backoff queue's sort key: expiry in whole seconds, then the active queue's key.
type BackoffKey = (SimTime, SortKey);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SubQueue {
    Active,
    Backoff(SimTime),
    /// The pod is backing off after an error. It is never taken from the queue before its backoff expires.
    ErrorBackoff(SimTime),
    Unschedulable(PluginSet),
    /// The pod is being scheduled. The value is the sequence number of the cluster event at which the attempt
    /// began.
    InFlight(u64),
}

#[derive(Clone, Debug)]
struct QueuedPod {
    info: Arc<PodInfo>,
    attempts: u32,
    /// When the pod was added or last failed.
    since: SimTime,
    number: u64,
    location: SubQueue,
    /// Whether the pod itself changed while it was in flight.
    changed: bool,
}

#[derive(Clone, Debug)]
pub struct SchedulingQueue {
    config: QueueConfig,
    pods: FixedMap<Uid, QueuedPod>,
    active: OrderedSet<SortKey>,
    backoff: OrderedSet<BackoffKey>,
    error_backoff: OrderedSet<BackoffKey>,
    unschedulable: OrderedMap<PluginSet, OrderedSet<(SimTime, Uid)>>,
    in_flight: OrderedSet<(u64, Uid)>,
    events: VecDeque<ClusterEvent>,
    first_event: u64,
    last_number: u64,
}

/// The number of pods in each sub-queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueueSizes {
    pub active: usize,
    pub backoff: usize,
    pub unschedulable: usize,
    pub in_flight: usize,
}

impl SchedulingQueue {
    pub fn new(config: QueueConfig) -> Self {
        SchedulingQueue {
            config,
            pods: FixedMap::default(),
            active: OrderedSet::new(),
            backoff: OrderedSet::new(),
            error_backoff: OrderedSet::new(),
            unschedulable: OrderedMap::new(),
            in_flight: OrderedSet::new(),
            events: VecDeque::new(),
            first_event: 0,
            last_number: 0,
        }
    }

    /// The number of pods in each sub-queue.
    pub fn sizes(&self) -> QueueSizes {
        QueueSizes {
            active: self.active.len(),
            backoff: self.backoff.len() + self.error_backoff.len(),
            unschedulable: self.unschedulable.values().map(OrderedSet::len).sum(),
            in_flight: self.in_flight.len(),
        }
    }

    /// Whether the pod is in any sub-queue.
    pub fn contains(&self, uid: Uid) -> bool {
        self.pods.contains(&uid)
    }

    /// Adds or updates a pending pod. A change to its spec or labels requeues it.
    pub fn add(&mut self, info: Arc<PodInfo>, now: SimTime) {
        let uid = info.pod.metadata.uid;
        let Some(entry) = self.pods.get_mut(&uid) else {
            self.last_number += 1;
            let number = self.last_number;
            let location = SubQueue::Active;
            self.active.insert(sort_key(&info.pod, now, number));
            let entry =
                QueuedPod { info, attempts: 0, since: now, number, location, changed: false };
            self.pods.insert(uid, entry);
            return;
        };
        let (old, new) = (&entry.info.pod, &info.pod);
        let matters = old.spec != new.spec || old.metadata.labels != new.metadata.labels;
        if !matters {
            entry.info = info;
            return;
        }
        let location = entry.location;
        self.remove_from_sub_queue(uid);
        if let Some(entry) = self.pods.get_mut(&uid) {
            entry.info = info;
            entry.changed = true;
        }
        match location {
            SubQueue::Unschedulable(_) => self.requeue(uid, now),
            SubQueue::Active
            | SubQueue::Backoff(_)
            | SubQueue::ErrorBackoff(_)
            | SubQueue::InFlight(_) => {
                self.add_to_sub_queue(uid, location);
            }
        }
    }

    /// Removes a pod that was deleted or bound.
    pub fn remove(&mut self, uid: Uid) {
        self.remove_from_sub_queue(uid);
        self.pods.remove(&uid);
        self.forget_old_events();
    }

    /// The next pod to try; it is in flight until [`SchedulingQueue::remove`] or [`SchedulingQueue::give_back`].
    pub fn pop(&mut self) -> Option<Arc<PodInfo>> {
        let first = self.active.first().map(|(.., uid)| *uid);
        let early = || self.backoff.first().map(|(_, (.., uid))| *uid);
        let uid = first.or_else(|| if self.config.pop_from_backoff { early() } else { None })?;
        self.remove_from_sub_queue(uid);
        let entry = self.pods.get_mut(&uid).expect("a queued pod has an entry");
        entry.attempts += 1;
        entry.changed = false;
        let info = Arc::clone(&entry.info);
        let event = self.first_event + self.events.len() as u64;
        self.add_to_sub_queue(uid, SubQueue::InFlight(event));
        Some(info)
    }

    /// Whether [`SchedulingQueue::pop`] would find a pod.
    pub fn is_ready(&self) -> bool {
        !self.active.is_empty() || (self.config.pop_from_backoff && !self.backoff.is_empty())
    }

    /// Stops recording events for a pod that has been scheduled.
    pub fn decided(&mut self, uid: Uid) {
        if let Some(QueuedPod { location: SubQueue::InFlight(event), .. }) = self.pods.get(&uid) {
            self.in_flight.remove(&(*event, uid));
            self.forget_old_events();
        }
    }

    /// Requeues a pod after a failure. If plugins rejected it, it waits for a relevant event, which may
    /// already have occurred. After an error, it backs off.
    pub fn give_back(&mut self, uid: Uid, refused_by: PluginSet, profile: &Profile, now: SimTime) {
        let Some(entry) = self.pods.get_mut(&uid) else { return };
        let SubQueue::InFlight(since_event) = entry.location else { return };
        entry.since = now;
        let info = Arc::clone(&entry.info);
        let changed = entry.changed;
        self.remove_from_sub_queue(uid);
        if refused_by.is_empty() {
            let until = self.backoff_end(uid);
            let expired = until <= floor_to_second(now);
            self.add_to_sub_queue(
                uid,
                if expired { SubQueue::Active } else { SubQueue::ErrorBackoff(until) },
            );
        } else {
            let offset = usize::try_from(since_event.saturating_sub(self.first_event)).unwrap_or(0);
            let helps = |event: &ClusterEvent| profile.hint(refused_by, &info, event);
            if changed || self.events.iter().skip(offset).any(helps) {
                self.requeue(uid, now);
            } else {
                self.add_to_sub_queue(uid, SubQueue::Unschedulable(refused_by));
            }
        }
        self.forget_old_events();
    }

    /// Requeues the unschedulable pods that `event` may help.
    pub fn on_event(&mut self, event: &ClusterEvent, profile: &Profile, now: SimTime) {
        self.on_event_among(&|_| true, event, profile, now);
    }

    /// Like `on_event`, for the pods that pass `pre_check`.
    pub(super) fn on_event_among(
        &mut self,
        pre_check: &dyn Fn(&PodInfo) -> bool,
        event: &ClusterEvent,
        profile: &Profile,
        now: SimTime,
    ) {
        if !self.in_flight.is_empty() {
            self.events.push_back(event.clone());
        }
        let concerned = event.concerns();
        let mut helped = Vec::new();
        for (refused_by, pods) in &self.unschedulable {
            if refused_by.meets(concerned) {
                let helps = |uid: &Uid| {
                    let entry = self.pods.get(uid).filter(|entry| pre_check(&entry.info));
                    entry.is_some_and(|entry| profile.hint(*refused_by, &entry.info, event))
                };
                helped.extend(pods.iter().map(|(_, uid)| *uid).filter(helps));
            }
        }
        for uid in helped {
            self.remove_from_sub_queue(uid);
            self.requeue(uid, now);
        }
    }

    /// Like `on_event`, for an event that concerns only this pod.
    pub(super) fn on_event_for(
        &mut self,
        uid: Uid,
        event: &ClusterEvent,
        profile: &Profile,
        now: SimTime,
    ) {
        let Some(entry) = self.pods.get_mut(&uid) else { return };
        match entry.location {
            SubQueue::InFlight(_) => entry.changed = true,
            SubQueue::Unschedulable(plugins) if profile.hint(plugins, &entry.info, event) => {
                self.wake(uid, now)
            }
            SubQueue::Active
            | SubQueue::Backoff(_)
            | SubQueue::ErrorBackoff(_)
            | SubQueue::Unschedulable(_) => {}
        }
    }

    /// Requeues the pods whose backoff or unschedulable timeout has expired.
    pub fn flush(&mut self, now: SimTime) {
        let second = floor_to_second(now);
        let expired = |keys: &OrderedSet<BackoffKey>| -> Vec<Uid> {
            keys.iter().take_while(|(end, _)| *end <= second).map(|(_, (.., uid))| *uid).collect()
        };
        let mut due = expired(&self.backoff);
        due.extend(expired(&self.error_backoff));
        for uid in due {
            self.remove_from_sub_queue(uid);
            self.add_to_sub_queue(uid, SubQueue::Active);
        }
        let limit = self.config.max_in_unschedulable;
        let old: Vec<Uid> = self
            .unschedulable
            .values()
            .flat_map(|pods| pods.iter().take_while(|(since, _)| now.since(*since) >= limit))
            .map(|(_, uid)| *uid)
            .collect();
        for uid in old {
            self.remove_from_sub_queue(uid);
            self.requeue(uid, now);
        }
    }

    /// When [`SchedulingQueue::flush`] next has work, if ever.
    ///
    /// Upstream flushes every second and every 30 s; empty flushes are skipped here.
    pub fn next_flush(&self, now: SimTime) -> Option<SimTime> {
        let ends = [&self.backoff, &self.error_backoff];
        let ends = ends.iter().filter_map(|keys| keys.first().map(|(end, _)| *end));
        let limit = self.config.max_in_unschedulable;
        let oldest = self.unschedulable.values().filter_map(|pods| pods.first());
        let forced = oldest.map(|(since, _)| {
            let period = UNSCHEDULABLE_FLUSH_PERIOD.as_nanos();
            SimTime::from_nanos((*since + limit).as_nanos().div_ceil(period) * period)
        });
        let soonest = now + Span::nanos(1);
        ends.chain(forced).min().map(|at| at.max(soonest))
    }

    /// Moves a pod to the backoff or active queue.
    fn requeue(&mut self, uid: Uid, now: SimTime) {
        let until = self.backoff_end(uid);
        let expired = until <= floor_to_second(now);
        self.add_to_sub_queue(
            uid,
            if expired { SubQueue::Active } else { SubQueue::Backoff(until) },
        );
    }

    fn backoff_end(&self, uid: Uid) -> SimTime {
        self.pods.get(&uid).map_or(SimTime::ZERO, |entry| {
            let (initial, max) = (self.config.initial_backoff, self.config.max_backoff);
            floor_to_second(entry.since + backoff_duration(initial, max, entry.attempts))
        })
    }

    fn add_to_sub_queue(&mut self, uid: Uid, location: SubQueue) {
        let Some(entry) = self.pods.get_mut(&uid) else { return };
        entry.location = location;
        let key = sort_key(&entry.info.pod, entry.since, entry.number);
        match location {
            SubQueue::Active => {
                self.active.insert(key);
            }
            SubQueue::Backoff(end) => {
                self.backoff.insert((end, key));
            }
            SubQueue::ErrorBackoff(end) => {
                self.error_backoff.insert((end, key));
            }
            SubQueue::Unschedulable(plugins) => {
                self.unschedulable.entry(plugins).or_default().insert((entry.since, uid));
            }
            SubQueue::InFlight(event) => {
                self.in_flight.insert((event, uid));
            }
        }
    }

    /// Removes the pod from its sub-queue but keeps its entry.
    fn remove_from_sub_queue(&mut self, uid: Uid) {
        let Some(entry) = self.pods.get(&uid) else { return };
        let key = sort_key(&entry.info.pod, entry.since, entry.number);
        match entry.location {
            SubQueue::Active => {
                self.active.remove(&key);
            }
            SubQueue::Backoff(end) => {
                self.backoff.remove(&(end, key));
            }
            SubQueue::ErrorBackoff(end) => {
                self.error_backoff.remove(&(end, key));
            }
            SubQueue::Unschedulable(plugins) => {
                // `since` still matches the key in this set, because it changes only while the pod is being
                // scheduled.
                if let Some(pods) = self.unschedulable.get_mut(&plugins) {
                    pods.remove(&(entry.since, uid));
                    if pods.is_empty() {
                        self.unschedulable.remove(&plugins);
                    }
                }
            }
            SubQueue::InFlight(event) => {
                self.in_flight.remove(&(event, uid));
            }
        }
    }

    /// Drops the events older than the oldest in-flight pod.
    fn forget_old_events(&mut self) {
        let end = self.first_event + self.events.len() as u64;
        let needed = self.in_flight.first().map_or(end, |(event, _)| *event);
        while self.first_event < needed {
            self.events.pop_front();
            self.first_event += 1;
        }
    }
}

fn floor_to_second(at: SimTime) -> SimTime {
    let period = BACKOFF_FLUSH_PERIOD.as_nanos();
    SimTime::from_nanos(at.as_nanos() / period * period)
}

#[cfg(test)]
mod tests;
