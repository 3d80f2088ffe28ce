//! Distinguishes a graceful stop from a crash, and a transfer of leadership from an election after a timeout.

use crate::cluster::ElectionGroup;
use crate::dashboard::picture::ElectionRow;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{SimTime, Slot};
use crate::observe::election_log::ElectionEventKind as Kind;
use crate::observe::{FactId, FactKind, Observation};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::election::{ElectionStep as Step, HandoverText};
use crate::wire::{FaultKind, Note};

use super::Election;

/// Whether a fault of this kind affected an etcd member at this time.
fn has_fault_at(seen: &Observation, fault: FaultKind, slot: Slot, at: SimTime) -> bool {
    let ids = (0..u32::try_from(seen.facts.len()).unwrap_or(u32::MAX)).rev().map(FactId);
    let facts = ids.filter_map(|id| seen.facts.get(id)).skip_while(|fact| fact.at > at);
    facts.take_while(|fact| fact.at == at).any(|fact| {
        matches!(&fact.what, FactKind::Noted(Note::Fault { kind, actors, .. }) if *kind == fault && actors.contains(&slot))
    })
}

/// Whether the latest exit of a process was a graceful stop.
pub(in crate::dashboard::views) fn has_stopped_gracefully(seen: &Observation, slot: Slot) -> bool {
    seen.facts
        .last_crash(slot)
        .is_some_and(|(at, _)| has_fault_at(seen, FaultKind::MemberStopped, slot, at))
}

/// Rewords the rows of a graceful stop, of a restore, and of a candidacy that the leader asked for.
pub(super) fn reword_rows(cx: &ViewContext<'_>, election: &Election<'_>, rows: &mut [ElectionRow]) {
    if election.group != ElectionGroup::Etcd {
        return;
    }
    // Only a transfer starts a campaign before the member's timer has expired.
    let has_timed_out = |row: &ElectionRow| {
        let events = cx.seen.elections.events(ElectionGroup::Etcd).iter().rev();
        let earlier = events.skip_while(|event| event.at > row.at);
        earlier
            .take_while(|event| !matches!(event.kind, Kind::Won { .. }))
            .any(|event| event.member == row.lane && matches!(event.kind, Kind::TimedOut { .. }))
    };
    for row in rows {
        let Some(&slot) = election.slots.get(row.lane) else { continue };
        let args = [("name", cx.seen.directory.name(slot))];
        if row.step == Step::Crashed
            && has_fault_at(cx.seen, FaultKind::MemberStopped, slot, row.at)
        {
            row.label = HandoverText::StoppedLabel.text(cx.lang).to_owned();
            row.sentence = HandoverText::Stopped.fill(cx.lang, &args);
        } else if row.step == Step::Crashed
            && has_fault_at(cx.seen, FaultKind::SnapshotRestore, slot, row.at)
        {
            row.label = HandoverText::StoppedLabel.text(cx.lang).to_owned();
            row.sentence = HandoverText::StoppedForRestore.fill(cx.lang, &args);
        } else if row.step == Step::Candidate && election.is_takeover() && !has_timed_out(row) {
            row.sentence =
                format!("{} {}", HandoverText::Transfer.fill(cx.lang, &args), row.sentence);
        }
    }
}
