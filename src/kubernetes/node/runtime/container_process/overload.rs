//! The rule by which a container is overloaded.
//!
//! The rule is specific to Prova. It reads the queue, because neither of the obvious measures works. Arrivals do
//! not exceed the capacity while a pod is unready, and patient clients lose no request for a long time.

use crate::kernel::{SimTime, Span};

use super::{ContainerProcess, Stall};

/// Random arrivals form short queues at any load. Even at 90 % of a container's CPU, a queue is rarely this long,
/// whatever a request costs. Above 100 % it only grows.
const MIN_OVERLOAD_REQUESTS: usize = 40;
/// Slow requests take minutes to form such a queue, so a wait this long is an overload too.
const MIN_OVERLOAD_WAIT: Span = Span::secs(10);
/// A queue that made its container unready drains because the requests stay away. So that overload ends only when
/// the container, ready again, has been without a queue for this long in total.
const IDLE_TIME_AFTER_OVERLOAD: Span = Span::secs(10);

/// What a container's queue has done to its readiness probe.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ReadinessUnderLoad {
    /// The number of probes in a row that have timed out behind the queue.
    timeouts: i32,
    last_failure: Option<ReadinessFailure>,
}

/// The latest probe that timed out behind the queue and left the container unready.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ReadinessFailure {
    pub(crate) at: SimTime,
    /// The wait of the oldest request at that time, and at least the probe's timeout.
    pub(crate) stall: Stall,
    /// The container's total idle time at the last probe that found it unready.
    idle_time: Span,
}

impl ContainerProcess {
    /// Records a readiness probe. `timeout` is set if the probe timed out behind the queue.
    pub(crate) fn record_readiness_probe(
        &mut self,
        now: SimTime,
        timeout: Option<Span>,
        failure_threshold: i32,
    ) {
        let stall = timeout.and_then(|timeout| {
            let stall = self.longest_stall(now)?;
            Some(Stall { duration: stall.duration.max(timeout), ..stall })
        });
        let Some(queue) = &mut self.queue else { return };
        let readiness = &mut queue.readiness;
        let idle_time = self.cpu.at(now).idle_time();

        if readiness.timeouts >= failure_threshold
            && let Some(failure) = &mut readiness.last_failure
        {
            failure.idle_time = idle_time;
        }
        let Some(stall) = stall else {
            readiness.timeouts = 0;
            return;
        };
        readiness.timeouts = readiness.timeouts.saturating_add(1);
        if readiness.timeouts >= failure_threshold {
            readiness.last_failure = Some(ReadinessFailure { at: now, stall, idle_time });
        }
    }

    /// The failure of the readiness probe from which the container has not recovered yet, if there is one.
    pub(crate) fn readiness_failure(&self, now: SimTime) -> Option<ReadinessFailure> {
        let failure = self.queue.as_ref()?.readiness.last_failure?;
        let idle_since = self.cpu.at(now).idle_time().saturating_sub(failure.idle_time);
        (idle_since < IDLE_TIME_AFTER_OVERLOAD).then_some(failure)
    }

    /// The wait for CPU that shows that the container is overloaded, if it is.
    pub(crate) fn overload_delay(&self, now: SimTime) -> Option<Span> {
        let current = self.backlog(now).and_then(|backlog| {
            let wait = backlog.longest_stall.duration;
            (backlog.requests >= MIN_OVERLOAD_REQUESTS || wait >= MIN_OVERLOAD_WAIT).then_some(wait)
        });
        let earlier = self.readiness_failure(now).map(|failure| failure.stall.duration);
        current.max(earlier)
    }
}
