//! Unfolds an election by Lease into a standby's claim and the refusal of a late one. The story itself tells the
//! result.

use crate::LineSeverity;
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::number_format::rounded_duration;
use crate::observe::election_log::{ElectionEvent, ElectionEventKind};
use crate::simulation_texts::Lang;

use super::super::story_line::{Folding, StoryLine};
use super::{StopKind, StopView};

crate::simulation_texts::texts! {
    enum LeaseStepText {
        Expired { tr: "kira {span} boyunca yenilenmedi, yani süresi doldu; {member} kiraya kendi adını yazıyor", en: "the Lease is unchanged for {span}, so it has expired; {member} writes its own name into it" },
        Claims { tr: "{member} kiraya kendi adını yazıyor", en: "{member} writes its own name into the Lease" },
        Conflict { tr: "API sunucusu {member} adayının yazmasını reddetti: kira bu arada değişmişti", en: "the API server rejects the update of {member}: the Lease has changed in the meantime" },
    }
}

/// The standbys of one Lease since its latest winner, by name.
#[derive(Debug, Default)]
pub(super) struct LeaseSteps {
    /// For how long each had seen no change when it last found the Lease expired.
    expiries: OrderedMap<String, Span>,
    /// A standby repeats its claim for as long as etcd accepts no writes. Only the first has a stop.
    claims: OrderedSet<String>,
}

impl LeaseSteps {
    /// Returns the line that an event of `member` adds.
    pub(super) fn on_event(
        &mut self,
        event: &ElectionEvent,
        member: &str,
        view: StopView,
        lang: Lang,
    ) -> Option<StoryLine> {
        let (kind, text, waited) =
            if let ElectionEventKind::LeaseRead { waited, duration } = event.kind {
                self.expiries.remove(member);
                self.expiries.extend((waited >= duration).then(|| (member.to_owned(), waited)));
                return None;
            } else if let ElectionEventKind::Won { .. } = event.kind {
                *self = LeaseSteps::default();
                return None;
            } else if event.kind == ElectionEventKind::LeaseClaimed
                && self.claims.insert(member.to_owned())
            {
                match self.expiries.remove(member) {
                    Some(waited) => (StopKind::Timer, LeaseStepText::Expired, waited),
                    None => (StopKind::Request, LeaseStepText::Claims, Span::ZERO),
                }
            } else if event.kind == (ElectionEventKind::ClaimFailed { is_conflict: true }) {
                (StopKind::Vote, LeaseStepText::Conflict, Span::ZERO)
            } else {
                return None;
            };

        let args = [("member", member.to_owned()), ("span", rounded_duration(lang, waited))];
        let line = StoryLine::new(event.at, LineSeverity::Neutral, text, &args);
        let line = if kind == StopKind::Vote { line.about(member, Folding::Alike) } else { line };
        Some(line.with_stop(kind, view))
    }
}
