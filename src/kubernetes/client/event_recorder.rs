//! The Event recorder: builds Events, correlates them, and writes them one at a time.
//!
//! Recording never blocks a component. Each Event is correlated (`event_correlator`), put in a bounded queue,
//! and written through the component's API client with a separate rate limit. If the queue is full, the Event
//! is dropped, as upstream does.
//! Source: kubernetes/client-go:tools/record/event.go.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::meta::EPOCH_UNIX_SECS;
use crate::api::small_core_kinds::EventSource;
use crate::api::well_known_constants::NS_DEFAULT;
use crate::api::{Event, EventType, Kind, ObjectMeta, ObjectReference, Resource, Str, Time};
use crate::kernel::{EventId, Purpose, Shared, SimTime, Span, TimerToken};
use crate::wire::api::{ApiCall, ApiOk, ClientTimer, Patch, Status, StatusReason};
use crate::wire::{Cx, Note, additions};

use super::apiclient::{ApiClient, CallOrigin};
use super::config::Signer;
use super::deadline_timer::DeadlineTimer;
use super::event_correlator::{CorrelateConfig, CorrelationResult, Correlator};
use super::in_flight_table::InFlightTable;
use super::ratelimit::TokenBucket;

/// An input that the API client passes to the recorder.
#[derive(Clone, Debug)]
pub enum EventsInput {
    /// The response to the write with this ID.
    Answer(u64, Result<ApiOk, Status>),
    /// The recorder's timer fired.
    Timer(TimerToken),
}

impl EventsInput {
    /// The ID of the recorder that should receive this input. Returns `None` for timers, which are passed to
    /// all recorders.
    pub const fn lane(&self) -> Option<u64> {
        match self {
            EventsInput::Answer(number, _) => Some(*number >> LANE_BITS),
            EventsInput::Timer(_) => None,
        }
    }
}

/// The number of low bits of a write ID that hold a counter. The remaining bits identify the recorder.
const LANE_BITS: u32 = 48;

/// The type, reason and message of an Event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventDetails {
    /// `Normal` or `Warning`.
    pub kind: EventType,
    /// A short, machine-readable reason.
    pub reason: Str,
    /// A human-readable description.
    pub message: Str,
    /// Whether the Event is an [addition](additions) even though release 0.3.0 already used its reason.
    pub is_addition: bool,
}

impl EventDetails {
    /// Describes a `Normal` Event.
    pub fn normal(reason: impl Into<Str>, message: impl Into<Str>) -> Self {
        let (reason, message) = (reason.into(), message.into());
        EventDetails { kind: EventType::Normal, reason, message, is_addition: false }
    }

    /// Describes a `Warning` Event.
    pub fn warning(reason: impl Into<Str>, message: impl Into<Str>) -> Self {
        let (reason, message) = (reason.into(), message.into());
        EventDetails { kind: EventType::Warning, reason, message, is_addition: false }
    }

    /// Marks the Event as an [addition](additions). Use this if release 0.3.0 did not record it in this
    /// situation.
    #[must_use]
    pub fn added(self) -> Self {
        EventDetails { is_addition: true, ..self }
    }
}

/// The configuration of an Event recorder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventsConfig {
    /// The reporting component and host.
    pub source: EventSource,
    /// The identity used to write Events. Default: the client's.
    pub signer: Option<Signer>,
    /// Writes per second; 0 means no limit. Default: 5 (client-go's; the kubelet's
    /// `event-qps` is 50).
    pub qps: u32,
    /// The burst size for writes. Default: 10 (the kubelet's `event-burst` is 100).
    pub burst: u32,
    /// The maximum number of concurrent writes. Default: 1. The scheduler uses the newer `tools/events`
    /// recorder, which has no such limit.
    pub in_flight_max: usize,
    /// The queue length above which Events are dropped. Default: 1000 (`maxQueuedEvents`).
    pub queue_max: usize,
    /// The maximum number of attempts per write. Default: 12 (`maxTriesPerEvent`).
    pub tries_max: u32,
    /// The delay between attempts. The first delay is a random fraction of it. Default: 10 s
    /// (`defaultSleepDuration`).
    pub retry_pause: Span,
    /// The aggregation and rate limiting settings.
    pub correlate: CorrelateConfig,
}

impl EventsConfig {
    /// Creates the default Event recorder configuration for a component. Kubelets also specify `host`.
    pub fn new(component: impl Into<Str>, host: impl Into<Str>) -> Self {
        EventsConfig {
            source: EventSource { component: component.into(), host: host.into() },
            signer: None,
            qps: 5,
            burst: 10,
            in_flight_max: 1,
            queue_max: 1000,
            tries_max: 12,
            retry_pause: Span::secs(10),
            correlate: CorrelateConfig::default(),
        }
    }

    /// Sets the rate and concurrency limits for writes.
    #[must_use]
    pub const fn limited_to(mut self, qps: u32, burst: u32, in_flight_max: usize) -> Self {
        self.qps = qps;
        self.burst = burst;
        self.in_flight_max = in_flight_max;
        self
    }
}

/// A pending write of an Event.
#[derive(Clone, Debug)]
struct EventWrite {
    event: Arc<Event>,
    /// The ID of the simulator event that caused this Kubernetes Event to be recorded.
    cause: EventId,
    tries: u32,
    /// Whether to create the Event instead of patching it, even if its count is above one.
    recreate: bool,
}

/// Records Kubernetes Events about objects.
#[derive(Clone, Debug)]
pub struct EventRecorder {
    config: EventsConfig,
    correlator: Shared<Correlator>,
    bucket: TokenBucket,
    queue: VecDeque<EventWrite>,
    in_flight: InFlightTable<EventWrite>,
    /// Failed writes with their retry times. They count toward the in-flight limit.
    retries: Vec<(SimTime, EventWrite)>,
    alarm: DeadlineTimer,
    last_write_id: u64,
    /// The suffix of the last generated name, used to keep names unique.
    last_number: u64,
    dropped: u64,
}

impl EventRecorder {
    pub fn new(config: EventsConfig) -> Self {
        EventRecorder {
            correlator: Shared::new(Correlator::new(config.correlate)),
            bucket: TokenBucket::new(config.qps, config.burst),
            config,
            queue: VecDeque::new(),
            in_flight: InFlightTable::default(),
            retries: Vec::new(),
            alarm: DeadlineTimer::default(),
            last_write_id: 0,
            last_number: 0,
            dropped: 0,
        }
    }

    /// Sets the ID that distinguishes this recorder from others sharing the same client. Route responses by
    /// [`EventsInput::lane`] and pass timers to all recorders. Default: 0.
    #[must_use]
    pub const fn in_lane(mut self, lane: u8) -> Self {
        self.last_write_id = (lane as u64) << LANE_BITS;
        self
    }

    /// Records an Event about an object.
    pub fn record<T: Clone + std::fmt::Debug>(
        &mut self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
        involved: &ObjectReference,
        mut details: EventDetails,
    ) {
        let is_addition = details.is_addition || additions::is_new_reason(&details.reason);
        details.is_addition = is_addition;
        if self.queue.len() >= self.config.queue_max && !is_addition {
            self.dropped += 1;
            return;
        }
        let now = cx.now();
        let Some(correlated) = self.correlator.correlate(involved, &details, now) else { return };
        let event = Arc::new(self.build_event(cx, involved, details, correlated));
        if is_addition {
            let patch = (event.count > 1).then(|| patch_for_repeated_event(&event));
            return client.add_event(cx, self.config.signer.clone(), (event, patch));
        }
        let cause = cx.event();
        let write = EventWrite { event, cause, tries: 0, recreate: false };
        if self.queue.is_empty() && self.can_send() && self.bucket.try_take(now) {
            self.send_write(cx, client, write);
        } else {
            self.queue.push_back(write);
        }
        self.send_queued(cx, client);
    }

    /// Handles an `Incoming::Events` input from the client.
    pub fn handle<T: Clone + std::fmt::Debug>(
        &mut self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
        input: EventsInput,
    ) {
        match input {
            EventsInput::Answer(number, result) => {
                if let Some(write) = self.in_flight.remove(number) {
                    self.handle_result(cx, write, result);
                }
            }
            EventsInput::Timer(ticket) => {
                if self.alarm.rings(ticket) {
                    self.requeue_due_retries(cx.now());
                }
            }
        }
        self.send_queued(cx, client);
    }

    /// The number of Events dropped because the queue was full.
    pub const fn dropped(&self) -> u64 {
        self.dropped
    }

    /// The number of Events not yet written.
    pub fn pending(&self) -> usize {
        self.queue.len() + self.in_flight.len() + self.retries.len()
    }

    /// Discards all in-memory state after a process crash.
    pub fn crash(&mut self) {
        self.correlator.clear();
        self.bucket = TokenBucket::new(self.config.qps, self.config.burst);
        self.queue.clear();
        self.in_flight.clear();
        self.retries.clear();
        self.alarm.stop();
    }

    fn build_event(
        &mut self,
        cx: &mut Cx<'_>,
        involved: &ObjectReference,
        details: EventDetails,
        correlated: CorrelationResult,
    ) -> Event {
        let CorrelationResult { message, count, first, name, key } = correlated;
        let name = name.unwrap_or_else(|| {
            let name = self.generate_name(cx, involved);
            self.correlator.set_event_name(key, name.clone());
            name
        });
        let namespace =
            if involved.namespace.is_empty() { NS_DEFAULT } else { involved.namespace.clone() };
        Event {
            metadata: ObjectMeta::named(namespace, name),
            involved_object: involved.clone(),
            reason: self.correlator.texts.intern(details.reason),
            message: self.correlator.texts.intern(message),
            kind: details.kind,
            count,
            first_timestamp: Some(truncate_to_seconds(first)),
            last_timestamp: Some(truncate_to_seconds(cx.now())),
            source: self.config.source.clone(),
        }
    }

    /// Generates `<object name>.<timestamp in hexadecimal nanoseconds>`.
    ///
    /// Unlike in a real cluster, many simulated Events have the same timestamp. To keep names unique, the
    /// suffix is incremented, starting from a different offset in each component.
    fn generate_name(&mut self, cx: &mut Cx<'_>, involved: &ObjectReference) -> Str {
        let nanos = EPOCH_UNIX_SECS * 1_000_000_000 + cx.now().as_nanos();
        let suffix = nanos.wrapping_add(u64::from(cx.me().0));
        self.last_number = suffix.max(self.last_number + 1);
        let mut name = String::with_capacity(involved.name.len() + 17);
        name.push_str(&involved.name);
        name.push('.');
        let digits = (0..=self.last_number.ilog2() / 4).rev();
        let digits =
            digits.map(|position| (self.last_number >> (4 * position)).to_le_bytes()[0] % 16);
        name.extend(digits.filter_map(|digit| char::from_digit(digit.into(), 16)));
        Str::from(name)
    }

    /// Sends as many queued writes as the limits allow.
    fn send_queued<T: Clone + std::fmt::Debug>(
        &mut self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
    ) {
        let now = cx.now();
        while !self.queue.is_empty() && self.can_send() && self.bucket.try_take(now) {
            if let Some(write) = self.queue.pop_front() {
                self.send_write(cx, client, write);
            }
        }
        let token =
            (!self.queue.is_empty() && self.can_send()).then(|| now + self.bucket.wait(now));
        let retry_at = self.retries.iter().map(|(at, _)| *at).min();
        let wrap = client.timer_wrapper();
        let at = token.into_iter().chain(retry_at).min();
        self.alarm.set_if(cx, at, |ticket| wrap(ClientTimer::Events(ticket)));
    }

    fn can_send(&self) -> bool {
        self.in_flight.len() + self.retries.len() < self.config.in_flight_max
    }

    fn send_write<T: Clone + std::fmt::Debug>(
        &mut self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
        write: EventWrite,
    ) {
        self.last_write_id += 1;
        let (event, cause) = (&write.event, write.cause);
        if cause != cx.event() {
            cx.note_in_detail(|| Note::Because(cause));
        }
        let call = if event.count > 1 && !write.recreate {
            patch_for_repeated_event(event)
        } else {
            ApiCall::Create { object: Arc::clone(event).into_object() }
        };
        self.in_flight.insert(self.last_write_id, write);
        let signer = self.config.signer.clone();
        client.call_without_rate_limit(
            cx,
            CallOrigin::Event(self.last_write_id),
            signer,
            call,
            None,
        );
    }

    /// Recreates an Event that has expired, and retries after a lost connection. Other errors are final.
    fn handle_result(
        &mut self,
        cx: &mut Cx<'_>,
        mut write: EventWrite,
        result: Result<ApiOk, Status>,
    ) {
        let Err(status) = result else { return };
        let patched = write.event.count > 1 && !write.recreate;
        if status.reason == StatusReason::NotFound && patched {
            write.recreate = true;
            self.queue.push_front(write);
            return;
        }
        write.tries += 1;
        if status.reason == StatusReason::ConnectionLost && write.tries < self.config.tries_max {
            let mut pause = self.config.retry_pause;
            if write.tries == 1 {
                let rng = cx.chance(Purpose::named("client.events"));
                pause = Span::nanos(rng.below(pause.as_nanos()));
            }
            self.retries.push((cx.now() + pause, write));
        }
    }

    /// Moves the retries that are due to the front of the queue.
    fn requeue_due_retries(&mut self, now: SimTime) {
        let queue = &mut self.queue;
        self.retries.retain(|(at, write)| {
            let due = *at <= now;
            if due {
                queue.push_front(write.clone());
            }
            !due
        });
    }
}

/// The merge patch for a repeated Event.
fn patch_for_repeated_event(event: &Event) -> ApiCall {
    let patch = serde_json::json!({
        "count": event.count,
        "message": event.message.as_str(),
        "lastTimestamp": event.last_timestamp,
    });
    ApiCall::Patch { kind: Kind::Event, key: event.key(), patch: Box::new(Patch::Merge(patch)) }
}

/// Event timestamps have one-second precision in the API.
fn truncate_to_seconds(at: SimTime) -> Time {
    Time(SimTime::from_secs(at.as_secs()))
}

#[cfg(test)]
mod tests;
