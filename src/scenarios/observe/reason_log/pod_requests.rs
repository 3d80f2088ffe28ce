//! Sums up the requests that programs in pods send to other pods, as the servers report them.

use crate::api::{Kind, ObjectKey};
use crate::kernel::{ChunkedList, SharedMap, SimTime, Span};

/// The longest period of one entry. It is shorter than the period of a CPU sample.
const MAX_PERIOD: Span = Span::secs(10);

/// The requests that one pod sent to the pods of one controller within a few seconds.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct PodRequests {
    /// The controller of the pods that served them, or a bare pod.
    pub server: (Kind, ObjectKey),
    /// The pod that sent them.
    pub client: ObjectKey,
    /// When the first one arrived.
    pub first_at: SimTime,
    /// When the last one arrived.
    pub last_at: SimTime,
    /// The CPU time that they take together.
    pub cpu: Span,
}

#[derive(Clone, Debug, Default)]
pub(super) struct PodRequestLog {
    entries: ChunkedList<PodRequests, 64>,
    /// The index of the latest entry of each server and client.
    latest: SharedMap<((Kind, ObjectKey), ObjectKey), usize>,
}

impl PodRequestLog {
    pub(super) fn record(
        &mut self,
        at: SimTime,
        server: &(Kind, ObjectKey),
        client: &ObjectKey,
        cpu: Span,
    ) {
        let pair = (server.clone(), client.clone());
        let latest = self.latest.get(&pair).and_then(|index| self.entries.get_mut(*index));
        if let Some(entry) = latest
            && at.since(entry.first_at) < MAX_PERIOD
        {
            entry.last_at = at;
            entry.cpu += cpu;
            return;
        }

        self.latest.insert(pair.clone(), self.entries.len());
        let (server, client) = pair;
        self.entries.push(PodRequests { server, client, first_at: at, last_at: at, cpu });
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &PodRequests> {
        self.entries.iter()
    }
}
