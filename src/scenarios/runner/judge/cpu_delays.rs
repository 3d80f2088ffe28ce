//! Counts the requests that missed a latency bound only because they waited for CPU.

use crate::api::ObjectKey;
use crate::kernel::{OrderedMap, Span};
use crate::observe::invalidation_journal::FinishedRequest;
use crate::wire::cpu_waits::{CpuBottleneck, CpuWait};

/// The requests that one bottleneck of one pod made miss a latency bound.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CpuDelay {
    /// The pod in which they waited longest.
    pub pod: ObjectKey,
    /// Their number.
    pub requests: u64,
    /// The longest of their waits.
    pub longest: CpuWait,
}

/// The requests that missed a latency bound, and those of them that waiting for CPU explains.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SlowRequests {
    /// The value of `p99_at_most`.
    pub bound: Span,
    /// The number of answers that took longer. Timeouts are left out, because they are diagnosed as losses.
    pub count: u64,
    /// The answers that would have met the bound without their waits, by pod and bottleneck.
    pub cpu_delays: Vec<CpuDelay>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct CpuDelays(OrderedMap<(ObjectKey, CpuBottleneck), CpuDelay>);

impl CpuDelays {
    /// Counts a request if it took longer than `bound`, and would not have without its wait for CPU.
    pub(super) fn record(&mut self, request: &FinishedRequest, bound: Span) {
        let Some(waits) = &request.cpu_wait else { return };
        let latency = request.ended.since(request.sent);
        if latency <= bound || latency.saturating_sub(waits.total) > bound {
            return;
        }
        let Some((pod, wait)) = waits.longest() else { return };

        let first = || CpuDelay { pod: pod.clone(), requests: 0, longest: wait.clone() };
        let delay = self.0.entry((pod.clone(), wait.bottleneck.clone())).or_insert_with(first);
        delay.requests += 1;
        if wait.duration > delay.longest.duration {
            delay.longest = wait.clone();
        }
    }

    pub(super) fn to_vec(&self) -> Vec<CpuDelay> {
        self.0.values().cloned().collect()
    }
}
