//! Explains the periods in which etcd, the schedulers or the controller managers have no leader.

use crate::api::Lease;
use crate::cluster::ElectionGroup;
use crate::observe::{FactId, FactKind};
use crate::simulation_texts::waits::ChainText;
use crate::wire::observer_notes::{RaftNote, RaftRole};
use crate::wire::{FaultEffect, Note};

use super::diagnosis::group_of_lease;
use super::{Args, Explainer, Step};

impl Explainer<'_> {
    /// Explains a change of an etcd member's Raft role. A member becomes a candidate when its election
    /// timeout expires, and the leader when a majority has voted for it.
    pub(super) fn raft_election(&self, id: FactId) -> Option<Step> {
        let fact = self.fact(id)?;
        let FactKind::Noted(Note::Raft(RaftNote::Role { role, .. })) = fact.what else {
            return None;
        };
        let is_win =
            |note: &Note| matches!(note, Note::Raft(RaftNote::Role { role: RaftRole::Leader, .. }));
        let previous = self.latest_note(id, is_win)?;
        let restore = self.latest_note(id, |note| matches!(note, Note::Restored(_)));
        if restore > Some(previous) {
            return Some(Step::to(restore));
        }
        let fault =
            self.process_fault(&[self.fact(previous)?.actor], id).filter(|fault| *fault > previous);
        let fault = fault.or_else(|| self.process_fault(&[fact.actor], id));
        // Find the latest recovery of a member, because after a loss of quorum the election had to wait for
        // it.
        let members = self.members(ElectionGroup::Etcd);
        let recovery = self.latest_note(id, |note| {
            matches!(note, Note::Fault { effect, actors, .. }
                if *effect == FaultEffect::Heals || *effect == FaultEffect::Mends && actors.iter().any(|actor| members.contains(actor)))
        });
        if role == RaftRole::Follower {
            // A member becomes a follower because it restarts, or because another member campaigns or leads.
            let campaign = self.latest_note(id, |note| {
                matches!(
                    note,
                    Note::Raft(RaftNote::Role { role: RaftRole::Candidate | RaftRole::Leader, .. })
                )
            });
            let cause = campaign.max(recovery).max(fault)?;
            return Some(Step::to(cause));
        }
        let cause = recovery.filter(|recovery| *recovery > previous).max(fault)?;
        let wait = self.election_wait(self.time_of(cause)).ended(fact.at);
        if role != RaftRole::Leader {
            return Some(Step::to(cause).after([wait]));
        }
        let (voters, process) = (self.voters().len(), self.observation.directory.name(fact.actor));
        let args: Args<'_> =
            &[("process", &process), ("votes", &(voters / 2 + 1)), ("all", &voters)];
        Some(Step::to(cause).reason(fact.at, self.text(ChainText::Votes, args), Some(wait)))
    }

    /// Explains a leader election in which a standby takes over after the previous leader's Lease has
    /// expired.
    pub(super) fn lease_election(&self, id: FactId) -> Option<Step> {
        let lease = match &self.fact(id)?.what {
            FactKind::Noted(Note::Leading { lease, leads: true, .. }) => lease,
            FactKind::Noted(Note::Leading { lease, .. }) => return self.lost_lease(id, lease),
            FactKind::Noted(_) => return None,
            FactKind::Changed(change) => {
                group_of_lease(change.kind, &change.key).map(|_| &change.key.name)?
            }
        };
        let election = |wanted: bool| {
            self.latest_note(id, |note| matches!(note, Note::Leading { lease: name, leads, .. } if name == lease && *leads == wanted))
        };
        let previous = election(true)?;
        let leader = self.fact(previous)?.actor;
        let fault = self.latest_note(id, |note| {
            matches!(note, Note::Fault { effect: FaultEffect::Silences, actors, .. } if actors.contains(&leader))
        });
        let cause = [fault, election(false), self.process_fault(&[leader], id)]
            .into_iter()
            .flatten()
            .find(|cause| *cause > previous)?;
        // Find the Lease update of the takeover, because its old version has the previous holder's
        // `renewTime`.
        let mut takeovers =
            self.changes(FactId(id.0 + 1)).take_while(|(other, _)| *other > previous);
        let takeover = takeovers
            .find(|(_, change)| change.key.name == *lease)
            .and_then(|(other, _)| self.updated::<Lease>(other));
        let since = takeover
            .and_then(|(old, _)| old.spec.renew_time)
            .map_or(self.time_of(cause), |renewed| renewed.0);
        Some(Step::to(cause).after([self.lease_wait(lease, since).ended(self.time_of(id))]))
    }

    /// Explains a leader that stepped down because it could not renew its Lease through an API server before
    /// the renew deadline.
    fn lost_lease(&self, id: FactId, lease: &str) -> Option<Step> {
        let fact = self.fact(id)?;
        let path =
            [vec![fact.actor], self.api_servers(), self.members(ElectionGroup::Etcd)].concat();
        let slow_disk = self
            .named_fault(id, "slow_disk")
            .filter(|slow| Some(*slow) > self.named_fault(id, "fast_disk"));
        let deadline =
            self.span(self.duration_setting(&format!("{lease}.leader-elect-renew-deadline")));
        let text = self.text(ChainText::RenewDeadline, &[("value", &deadline)]);
        Some(Step::to(self.process_fault(&path, id).max(slow_disk)).reason(fact.at, text, None))
    }
}
