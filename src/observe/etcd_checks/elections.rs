//! Checks elections and configurations, and the marks of each member that must never go back.

use crate::kernel::{OrderedMap, SimTime, Span};
use crate::raft::{Index, NodeId, Role, Term, VoterSet};

use super::member_state::Marks;
use super::violations::{Evidence, Excuse, Situation};
use super::{EtcdChecks, name};

/// A partition counts as present for so long after it last dropped a message between members.
const PARTITION_MEMORY: Span = Span::millis(300);

/// The history of terms and configurations.
#[derive(Clone, Debug, Default)]
pub(super) struct Elections {
    leaders: OrderedMap<Term, NodeId>,
    votes: OrderedMap<(NodeId, Term), NodeId>,
    /// The highest term that had a candidate, and how many it had.
    campaign: (Term, u32),
    /// The member that was last told to campaign at once, and in which term.
    pub(super) successor: Option<(NodeId, Term)>,
    /// The newest configuration, with the applied index at which it was first seen.
    configuration: Option<(VoterSet, Index)>,
    /// When a partition last dropped a message between members.
    pub(super) last_cut: Option<SimTime>,
}

impl EtcdChecks {
    /// A member has given its vote: it is on its disk, or has reached the candidate.
    pub fn vote(&mut self, member: NodeId, term: Term, candidate: NodeId) {
        let first = *self.elections.votes.entry((member, term)).or_insert(candidate);
        if first != candidate {
            let excuse = self.view_of(member).and_then(|view| view.forgot_up_to(term));
            let (member, first, second) = (name(member), name(first), name(candidate));
            self.findings.report(
                Evidence::TwoVotes,
                excuse,
                &[("member", &member), ("term", &term), ("first", &first), ("second", &second)],
            );
        }
    }

    /// Checks a change of term or role; whether the member has just become leader.
    pub(super) fn check_role(&mut self, old: Option<&Marks>, new: &Marks) -> bool {
        let voted = |marks: &Marks| (marks.durable.term, marks.durable.vote);
        if let Some(candidate) = new.durable.vote.filter(|_| old.map(voted) != Some(voted(new))) {
            self.vote(new.id, new.durable.term, candidate);
        }
        if old.is_some_and(|old| (old.term, old.role) == (new.term, new.role)) {
            return false;
        }
        if old.is_some_and(|old| old.role == Role::Leader) && self.leaders().next().is_some() {
            self.leases.contested = self.findings.now;
        }
        if new.role == Role::Candidate {
            self.count_candidate(new.term);
        }
        if new.role == Role::Leader {
            self.elected(new);
        }
        new.role == Role::Leader
    }

    fn count_candidate(&mut self, term: Term) {
        let (newest, count) = self.elections.campaign;
        if term == newest {
            self.elections.campaign.1 += 1;
        } else if term > newest {
            if count > 1 && !self.elections.leaders.contains_key(&newest) {
                self.findings.reach(Situation::SplitVote);
            }
            self.elections.campaign = (term, 1);
            self.campaigns.push(self.findings.now);
        }
    }

    fn elected(&mut self, leader: &Marks) {
        let (id, term) = (leader.id, leader.term);
        self.vote(id, term, id);
        self.elected_at.push(self.findings.now);
        self.leases.contested = self.findings.now;
        if self.leaders().any(|other| other.term < term) {
            self.findings.reach(Situation::DeposedLeader);
        }
        if self.elections.successor.is_some_and(|(to, before)| (to, before + 1) == (id, term)) {
            self.findings.reach(Situation::LeaderTransfer);
        }
        let first = *self.elections.leaders.entry(term).or_insert(id);
        if first != id {
            let (excuse, first, second) = (self.amnesia(term), name(first), name(id));
            self.findings.report_fork(
                Evidence::TwoLeaders,
                excuse,
                &[("first", &first), ("second", &second), ("term", &term)],
            );
        }
    }

    /// The members that hold themselves for the leader.
    pub(super) fn leaders(&self) -> impl Iterator<Item = &Marks> {
        let marks = self.views.iter().filter_map(|view| view.marks.as_ref());
        marks.filter(|marks| marks.role == Role::Leader)
    }

    /// The fault that made a member forget what it promised in this term or a later one.
    pub(super) fn amnesia(&self, term: Term) -> Excuse {
        self.forgotten.filter(|(_, newest)| term <= *newest).map(|(fault, _)| fault)
    }

    /// A restart may lose what was not synced, but nothing else goes back.
    pub(super) fn check_marks(&mut self, place: usize, (old, new): (&Marks, &Marks), is_new: bool) {
        let Some(view) = self.views.get_mut(place) else { return };
        let (was, is) = (old.durable, new.durable);
        let lost_promise =
            is.term < was.term || is.term == was.term && was.vote.is_some() && is.vote != was.vote;
        let lost_entries = is_new && new.durable_last < old.durable_last;
        let damage = view.damage.filter(|_| is_new);
        if let Some(fault) = damage.filter(|_| lost_promise || lost_entries) {
            let newest = |known: Option<(_, Term)>| known.map_or(0, |it| it.1).max(was.term);
            view.forgotten = Some((fault, newest(view.forgotten)));
            self.forgotten = Some((fault, newest(self.forgotten)));
        }
        let member = name(new.id);
        if is.term < was.term || new.durable_last < old.durable_last.min(old.applied) {
            let before = format!("{}/{}", was.term, old.durable_last);
            let after = format!("{}/{}", is.term, new.durable_last);
            self.findings.report(
                Evidence::DiskWentBack,
                damage,
                &[("member", &member), ("before", &before), ("after", &after)],
            );
        }
        let marks = [
            ("term", old.term, new.term),
            ("commit", old.commit, new.commit),
            ("applied", old.applied, new.applied),
        ];
        if let Some((mark, before, after)) = marks.iter().find(|it| !is_new && it.2 < it.1) {
            self.findings.report(
                Evidence::MarkWentBack,
                None,
                &[("member", &member), ("mark", mark), ("before", before), ("after", after)],
            );
        }
    }

    /// Compares a member's new configuration with the newest one so far. Members that lag may
    /// hold any older one: they cannot win an election with it.
    pub(super) fn check_configuration(&mut self, voters: &VoterSet, applied: Index) {
        let newest = &mut self.elections.configuration;
        let is_known = |(known, since): &(VoterSet, Index)| known == voters || applied <= *since;
        if voters.ids().is_empty() || newest.as_ref().is_some_and(is_known) {
            return;
        }
        let Some((before, _)) = newest.replace((voters.clone(), applied)) else { return };
        self.findings.reach(Situation::MembershipChange);
        if self.elections.last_cut.is_some_and(|at| self.findings.now <= at + PARTITION_MEMORY) {
            self.findings.reach(Situation::MembershipChangeUnderPartition);
        }
        if have_disjoint_quorums(&before, voters) {
            let names = |set: &VoterSet| {
                set.ids().iter().map(|id| name(*id).to_string()).collect::<Vec<_>>().join(", ")
            };
            let (before, after) = (names(&before), names(voters));
            self.findings.report(
                Evidence::DisjointQuorums,
                None,
                &[("before", &before), ("after", &after)],
            );
        }
    }
}

/// Tries every way to divide the members that both configurations have.
fn have_disjoint_quorums(one: &VoterSet, other: &VoterSet) -> bool {
    let mut shared = one.everybody();
    shared.retain(|id| other.is_member(*id));
    // No cluster has so many members; the rest would count for both sides.
    shared.truncate(16);
    (0..1u32 << shared.len()).any(|division| {
        let side = |id| shared.iter().position(|own| *own == id).map(|bit| division >> bit & 1);
        one.is_quorum(|id| side(id) != Some(1)) && other.is_quorum(|id| side(id) != Some(0))
    })
}
