//! The network path of a request: each machine's handling of it, and its outcome. Keeps each
//! client's last served and last lost request, and the number of responses per pod.

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{NoteRecord, OrderedMap, SimTime, Slot};
use crate::wire::Note;
use crate::wire::dns::DnsAnswer;
use crate::wire::observer_notes::{RequestLost, RequestNote};
use crate::wire::request_hop::Hop;

/// One request from its beginning to its end.
#[derive(Clone, Debug)]
pub struct Way {
    /// What the machines did with it, in turn.
    pub hops: Vec<Arc<Hop>>,
    /// When it ended.
    pub at: SimTime,
    /// How.
    pub end: RequestNote,
}

/// What is kept of one client.
#[derive(Clone, Debug, Default)]
pub struct ClientWays {
    /// His last request that was served.
    pub served: Option<Arc<Way>>,
    /// His last request that was lost.
    pub lost: Option<Arc<Way>>,
    /// How many of his requests each pod has answered, by its name.
    pub pods: OrderedMap<Str, u64>,
}

/// The ways of all clients.
#[derive(Clone, Debug, Default)]
pub struct Ways {
    /// Nothing is kept.
    brief: bool,
    /// Requests without an end, by client and number.
    open: OrderedMap<(Slot, u64), Vec<Arc<Hop>>>,
    clients: OrderedMap<Str, ClientWays>,
}

impl Ways {
    /// None yet; brief ones stay so.
    pub(super) fn new(brief: bool) -> Self {
        Ways { brief, ..Ways::default() }
    }

    /// What is kept of a client; none before his first request has ended.
    #[must_use]
    pub fn of(&self, client: &str) -> Option<&ClientWays> {
        self.clients.get(client)
    }

    /// A note was taken.
    pub(super) fn note(&mut self, noted: &NoteRecord<Note>) {
        if self.brief {
            return;
        }
        if let Note::Hop(hop) = &noted.note {
            let hops = self.open.entry(hop.request).or_default();
            // A machine that waited for DNS tells again when it has the answer.
            let lookup = hops.last().and_then(|last| last.lookup.as_ref());
            if lookup.is_some_and(|own| matches!(own.answer, DnsAnswer::Awaited)) {
                hops.pop();
            }
            hops.push(hop.clone());
        }
        if let Note::Request(end) = &noted.note {
            self.ended((noted.actor, noted.at), end);
        }
    }

    fn ended(&mut self, (client, at): (Slot, SimTime), end: &RequestNote) {
        let hops = self.open.remove(&(client, end.number)).unwrap_or_default();
        if end.lost == Some(RequestLost::TimedOut) {
            // Clients give up in turn: what is left of older requests came after their end.
            let late = self.open.range((client, 0)..(client, end.number));
            for key in late.map(|(key, _)| *key).collect::<Vec<_>>() {
                self.open.remove(&key);
            }
        }
        let own = self.clients.entry(end.client.clone()).or_default();
        let way = Some(Arc::new(Way { hops, at, end: end.clone() }));
        if end.lost.is_some() {
            own.lost = way;
            return;
        }
        own.served = way;
        if let Some(pod) = &end.pod {
            *own.pods.entry(pod.name.clone()).or_default() += 1;
        }
    }
}
