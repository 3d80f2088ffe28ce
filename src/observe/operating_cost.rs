//! Measures the operating cost of a service: manual commands and downtime.
//!
//! The same rules for a world with Kubernetes and one without, so that the two can stand side by side.

use crate::kernel::NoteRecord;
use crate::kernel::SimTime;
use crate::kernel::Span;
use crate::wire::Note;
use crate::wire::manual_deployment_messages::SET_UP_AT;
use crate::wire::observer_notes::RequestNote;

/// So many requests in a row must be lost before the shop counts as down: one that fails beside others
/// that are served is a lost order, and no closed shop.
const IN_A_ROW: u32 = 5;

/// Human actions and downtime.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Upkeep {
    /// Commands before the shop was open.
    pub set_up: u64,
    /// Commands after that: to keep it open.
    pub actions: u64,
    /// Every stretch that is over in which it was down: from, until.
    pub stretches: Vec<(SimTime, SimTime)>,
    /// Requests lost since the last one that was served, and when the first of them was sent.
    lost: u32,
    since: SimTime,
}

impl Upkeep {
    /// A note was taken.
    pub(super) fn note(&mut self, noted: &NoteRecord<Note>) {
        if let Note::Hand(hand) = &noted.note {
            self.set_up += u64::from(hand.what.is_set_up());
            self.actions += u64::from(hand.what.is_human_action());
        }
        if let Note::Kubectl { outcome: None, .. } = &noted.note {
            let before = noted.at <= SimTime::ZERO + SET_UP_AT;
            *(if before { &mut self.set_up } else { &mut self.actions }) += 1;
        }
        if let Note::Request(request) = &noted.note {
            self.request(noted.at, request);
        }
    }

    fn request(&mut self, at: SimTime, request: &RequestNote) {
        if request.lost.is_none() {
            if self.lost >= IN_A_ROW {
                self.stretches.push((self.since, at));
            }
            self.lost = 0;
            return;
        }
        if self.lost == 0 {
            // Sent while it was still down before: that time is counted already.
            let sent = SimTime::ZERO + at.since(SimTime::ZERO + request.took);
            self.since = self.stretches.last().map_or(sent, |(_, until)| sent.max(*until));
        }
        self.lost += 1;
    }

    /// How long it was down until `now`, in all.
    #[must_use]
    pub fn downtime(&self, now: SimTime) -> Span {
        let over = self.stretches.iter().fold(Span::ZERO, |sum, (from, to)| sum + to.since(*from));
        if self.lost >= IN_A_ROW { over + now.since(self.since) } else { over }
    }
}
