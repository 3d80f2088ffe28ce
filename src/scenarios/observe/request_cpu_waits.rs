//! Matches the waits for CPU that container runtimes report with the requests that clients finish.

use std::sync::Arc;

use crate::api::ObjectKey;
use crate::kernel::{OrderedMap, Slot, Span};
use crate::wire::cpu_waits::CpuWait;
use crate::wire::decision_reasons::{DecisionReason, ReasonNote};
use crate::wire::observer_notes::{RequestLossReason, RequestNote};

/// How long one request waited for CPU, in all the pods that it passed through.
#[derive(Clone, Debug)]
pub struct RequestCpuWait {
    /// The sum of its waits.
    pub total: Span,
    /// The report of the pod in which it waited longest.
    longest: Arc<ReasonNote>,
}

fn reported_wait(note: &ReasonNote) -> Option<&CpuWait> {
    let DecisionReason::RequestWaitedForCpu { wait, .. } = &note.reason else { return None };
    Some(wait)
}

impl RequestCpuWait {
    /// The pod in which the request waited longest, and that wait.
    pub fn longest(&self) -> Option<(&ObjectKey, &CpuWait)> {
        Some((&self.longest.object.1, reported_wait(&self.longest)?))
    }
}

/// The waits of the requests in flight.
#[derive(Clone, Debug, Default)]
pub(super) struct RequestCpuWaits {
    by_request: OrderedMap<(Slot, u64), RequestCpuWait>,
    /// For each client, the last request that timed out. Requests time out in order, and a server still answers them.
    last_timeout: OrderedMap<Slot, u64>,
}

impl RequestCpuWaits {
    /// Records a report if it is about a request's wait, and returns whether it is.
    pub(super) fn record(&mut self, note: &Arc<ReasonNote>) -> bool {
        let DecisionReason::RequestWaitedForCpu { client, number, wait } = &note.reason else {
            return false;
        };
        if self.last_timeout.get(client).is_some_and(|last| number <= last) {
            return true;
        }
        let first = || RequestCpuWait { total: Span::ZERO, longest: note.clone() };
        let waits = self.by_request.entry((*client, *number)).or_insert_with(first);
        waits.total += wait.duration;
        if reported_wait(&waits.longest).is_some_and(|longest| longest.duration < wait.duration) {
            waits.longest = note.clone();
        }
        true
    }

    /// Removes the wait of a request that `client` has finished.
    pub(super) fn take(&mut self, client: Slot, request: &RequestNote) -> Option<RequestCpuWait> {
        if request.lost == Some(RequestLossReason::TimedOut) {
            self.last_timeout.insert(client, request.number);
        }
        self.by_request.remove(&(client, request.number))
    }
}
