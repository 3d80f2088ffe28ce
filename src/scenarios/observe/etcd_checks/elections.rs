//! Checks elections, configuration changes and the monotonicity of each member's state.

use crate::kernel::{OrderedMap, SimTime, Span};
use crate::raft::{Index, NodeId, Role, Term, VoterSet};

use super::member_state::ObservedMemberState;
use super::violations::{Evidence, Exemption, Situation};
use super::{EtcdChecks, member_name};

/// How long a partition counts as active after it last dropped a message between members.
const PARTITION_WINDOW: Span = Span::millis(300);

/// The history of terms and configurations.
#[derive(Clone, Debug, Default)]
pub(super) struct ElectionHistory {
    leaders: OrderedMap<Term, NodeId>,
    votes: OrderedMap<(NodeId, Term), NodeId>,
    /// The highest term with a candidate, and its number of candidates.
    campaign: (Term, u32),
    /// The target and term of the latest leadership transfer.
    pub(super) successor: Option<(NodeId, Term)>,
    /// The newest configuration, with the applied index at which it was first seen.
    configuration: Option<(VoterSet, Index)>,
    /// When a partition last dropped a message between members.
    pub(super) last_partition_drop: Option<SimTime>,
}

impl EtcdChecks {
    /// Records a vote that was persisted or has reached the candidate.
    pub fn record_vote(&mut self, member: NodeId, term: Term, candidate: NodeId) {
        let first = *self.elections.votes.entry((member, term)).or_insert(candidate);
        if first != candidate {
            let exemption =
                self.member_by_id(member).and_then(|view| view.state_loss_exemption_since(term));
            let (member, first, second) =
                (member_name(member), member_name(first), member_name(candidate));
            self.results.report_violation(
                Evidence::TwoVotes,
                exemption,
                &[("member", &member), ("term", &term), ("first", &first), ("second", &second)],
            );
        }
    }

    /// Checks a change of term or role. Returns whether the member just became leader.
    pub(super) fn check_role_transition(
        &mut self,
        old: Option<&ObservedMemberState>,
        new: &ObservedMemberState,
    ) -> bool {
        let voted = |state: &ObservedMemberState| (state.durable.term, state.durable.vote);
        if let Some(candidate) = new.durable.vote.filter(|_| old.map(voted) != Some(voted(new))) {
            self.record_vote(new.id, new.durable.term, candidate);
        }
        if old.is_some_and(|old| (old.term, old.role) == (new.term, new.role)) {
            return false;
        }
        if old.is_some_and(|old| old.role == Role::Leader) && self.leaders().next().is_some() {
            self.leases.last_leader_change = self.results.now;
        }
        if new.role == Role::Candidate {
            self.record_candidacy(new.term);
        }
        if new.role == Role::Leader {
            self.on_leader_elected(new);
        }
        new.role == Role::Leader
    }

    fn record_candidacy(&mut self, term: Term) {
        let (newest, count) = self.elections.campaign;
        if term == newest {
            self.elections.campaign.1 += 1;
        } else if term > newest {
            if count > 1 && !self.elections.leaders.contains_key(&newest) {
                self.results.mark_situation_reached(Situation::SplitVote);
            }
            self.elections.campaign = (term, 1);
            self.campaigns.push(self.results.now);
        }
    }

    fn on_leader_elected(&mut self, leader: &ObservedMemberState) {
        let (id, term) = (leader.id, leader.term);
        self.record_vote(id, term, id);
        self.elected_at.push(self.results.now);
        self.leases.last_leader_change = self.results.now;
        if self.leaders().any(|other| other.term < term) {
            self.results.mark_situation_reached(Situation::DeposedLeader);
        }
        if self.elections.successor.is_some_and(|(to, before)| (to, before + 1) == (id, term)) {
            self.results.mark_situation_reached(Situation::LeaderTransfer);
        }
        let first = *self.elections.leaders.entry(term).or_insert(id);
        if first != id {
            let (exemption, first, second) =
                (self.state_loss_exemption(term), member_name(first), member_name(id));
            self.results.report_fork(
                Evidence::TwoLeaders,
                exemption,
                &[("first", &first), ("second", &second), ("term", &term)],
            );
        }
    }

    /// The members that believe they are the leader.
    pub(super) fn leaders(&self) -> impl Iterator<Item = &ObservedMemberState> {
        let state = self.views.iter().filter_map(|view| view.state.as_ref());
        state.filter(|state| state.role == Role::Leader)
    }

    /// The fault that made a member lose durable state from this term or a later one.
    pub(super) fn state_loss_exemption(&self, term: Term) -> Exemption {
        self.state_loss.filter(|(_, newest)| term <= *newest).map(|(fault, _)| fault)
    }

    /// Checks that a member's state never moves backward, except that a restart may lose state that was not
    /// synced to disk.
    pub(super) fn check_state_monotonicity(
        &mut self,
        index: usize,
        (old, new): (&ObservedMemberState, &ObservedMemberState),
        is_new: bool,
    ) {
        let Some(view) = self.views.get_mut(index) else { return };
        let (old_disk, new_disk) = (old.durable, new.durable);
        let lost_promise = new_disk.term < old_disk.term
            || new_disk.term == old_disk.term
                && old_disk.vote.is_some()
                && new_disk.vote != old_disk.vote;
        let lost_entries = is_new && new.durable_last < old.durable_last;
        let damage = view.disk_fault.filter(|_| is_new);
        if let Some(fault) = damage.filter(|_| lost_promise || lost_entries) {
            let newest =
                |previous: Option<(_, Term)>| previous.map_or(0, |loss| loss.1).max(old_disk.term);
            view.state_loss = Some((fault, newest(view.state_loss)));
            self.state_loss = Some((fault, newest(self.state_loss)));
        }
        let member = member_name(new.id);
        if new_disk.term < old_disk.term || new.durable_last < old.durable_last.min(old.applied) {
            let before = format!("{}/{}", old_disk.term, old.durable_last);
            let after = format!("{}/{}", new_disk.term, new.durable_last);
            self.results.report_violation(
                Evidence::DiskWentBack,
                damage,
                &[("member", &member), ("before", &before), ("after", &after)],
            );
        }
        let counters = [
            ("term", old.term, new.term),
            ("commit", old.commit, new.commit),
            ("applied", old.applied, new.applied),
        ];
        if let Some((counter, before, after)) =
            counters.iter().find(|counter| !is_new && counter.2 < counter.1)
        {
            self.results.report_violation(
                Evidence::MarkWentBack,
                None,
                &[("member", &member), ("mark", counter), ("before", before), ("after", after)],
            );
        }
    }

    /// Compares a member's new configuration with the newest one so far. Members that lag may
    /// hold any older one: they cannot win an election with it.
    pub(super) fn check_configuration(&mut self, voters: &VoterSet, applied: Index) {
        let newest = &mut self.elections.configuration;
        let is_known =
            |(previous, since): &(VoterSet, Index)| previous == voters || applied <= *since;
        if voters.ids().is_empty() || newest.as_ref().is_some_and(is_known) {
            return;
        }
        let Some((before, _)) = newest.replace((voters.clone(), applied)) else { return };
        self.results.mark_situation_reached(Situation::MembershipChange);
        if self
            .elections
            .last_partition_drop
            .is_some_and(|at| self.results.now <= at + PARTITION_WINDOW)
        {
            self.results.mark_situation_reached(Situation::MembershipChangeUnderPartition);
        }
        if have_disjoint_quorums(&before, voters) {
            let names = |set: &VoterSet| {
                set.ids()
                    .iter()
                    .map(|id| member_name(*id).to_string())
                    .collect::<Vec<_>>()
                    .join(", ")
            };
            let (before, after) = (names(&before), names(voters));
            self.results.report_violation(
                Evidence::DisjointQuorums,
                None,
                &[("before", &before), ("after", &after)],
            );
        }
    }
}

/// Whether two voter sets have non-overlapping quorums, found by trying every split of their common members.
fn have_disjoint_quorums(a: &VoterSet, b: &VoterSet) -> bool {
    let mut shared = a.everybody();
    shared.retain(|id| b.is_member(*id));
    // Limit the search to 16 shared members, which is more than any cluster has. Additional members would
    // count toward both quorums.
    shared.truncate(16);
    (0..1u32 << shared.len()).any(|split| {
        let side = |id| shared.iter().position(|member| *member == id).map(|bit| split >> bit & 1);
        a.is_quorum(|id| side(id) != Some(1)) && b.is_quorum(|id| side(id) != Some(0))
    })
}
