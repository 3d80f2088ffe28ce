//! Measures the operating cost of a service: manual commands and downtime.
//!
//! The same rules apply with and without Kubernetes, so that the two can be compared.

use crate::kernel::{NoteRecord, SimTime, Span};
use crate::wire::Note;
use crate::wire::manual_deployment_messages::SET_UP_AT;
use crate::wire::observer_notes::RequestNote;

/// The number of consecutive lost requests that counts as an outage. Isolated losses do not.
const OUTAGE_THRESHOLD: u32 = 5;

/// Tracks the number of manual commands and the downtime of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OperatingCostTracker {
    /// The number of commands during setup.
    pub set_up: u64,
    /// The number of commands after setup.
    pub actions: u64,
    /// The start and end of every finished outage.
    pub stretches: Vec<(SimTime, SimTime)>,
    /// The number of consecutive lost requests, and the send time of the first.
    lost: u32,
    since: SimTime,
}

impl OperatingCostTracker {
    pub(super) fn record_note(&mut self, record: &NoteRecord<Note>) {
        if let Note::Hand(action) = &record.note {
            self.set_up += u64::from(action.what.is_set_up());
            self.actions += u64::from(action.what.is_human_action());
        }
        if let Note::Kubectl { outcome: None, .. } = &record.note {
            let is_setup = record.at <= SimTime::ZERO + SET_UP_AT;
            *(if is_setup { &mut self.set_up } else { &mut self.actions }) += 1;
        }
        if let Note::Request(request) = &record.note {
            self.record_request(record.at, request);
        }
    }

    fn record_request(&mut self, at: SimTime, request: &RequestNote) {
        if request.lost.is_none() {
            if self.lost >= OUTAGE_THRESHOLD {
                self.stretches.push((self.since, at));
            }
            self.lost = 0;
            return;
        }
        if self.lost == 0 {
            // Do not count time twice if the request was sent during the previous outage.
            let sent = SimTime::ZERO + at.since(SimTime::ZERO + request.took);
            self.since = self.stretches.last().map_or(sent, |(_, until)| sent.max(*until));
        }
        self.lost += 1;
    }

    /// The total downtime up to `now`.
    pub fn downtime(&self, now: SimTime) -> Span {
        let finished =
            self.stretches.iter().fold(Span::ZERO, |sum, (from, to)| sum + to.since(*from));
        if self.lost >= OUTAGE_THRESHOLD { finished + now.since(self.since) } else { finished }
    }
}
