//! What rustdoc shows under `prova::raft` in release 0.2.0. Generated once; never edit it.

use super::*;

paths! {
    prova::raft { Body Bug Bytes Change ConfChange Config Data ELECTION_TICK ElectionTimer Entries Entry Fact HEARTBEAT_TICK HardState Index
        MAX_INFLIGHT_MSGS MAX_SIZE_PER_MSG MAX_UNCOMMITTED_SIZE Message Node NodeId Options Payload Position Progress ProgressState
        ProposalDropped Proposed ReadContext ReadOnly ReadState Ready Role Snapshot Storage Tally Term Transition VoteKind VoterSet Votes
        Write WriteNumber }
}

exhaustive_enums! {
    [D, S] raft::Body<D, S> { Append { prev: raft::Position, entries: raft::Entries<D>, commit: raft::Index } AppendAccepted { index:
        raft::Index } AppendRejected { rejected: raft::Index, hint: raft::Position } Heartbeat { commit: raft::Index, context:
        Option<raft::ReadContext> } HeartbeatResponse { context: Option<raft::ReadContext> } Vote { kind: raft::VoteKind, last:
        raft::Position, transfer: bool } VoteResponse { kind: raft::VoteKind, granted: bool } Snapshot { 0: raft::Snapshot<S> } TimeoutNow
        {} TransferLeader { to: raft::NodeId } Propose { data: D } ReadIndex { context: raft::ReadContext } ReadIndexResponse { context:
        raft::ReadContext, index: raft::Index } }
    [] raft::Fact { BecameRole { role: raft::Role, term: raft::Term } LeaderChanged { leader: Option<raft::NodeId>, term: raft::Term } Voted
        { candidate: raft::NodeId, term: raft::Term } Appended { first: raft::Index, last: raft::Index, term: raft::Term } Truncated { from:
        raft::Index } Restored { index: raft::Index, term: raft::Term } Committed { to: raft::Index } }
    [D] raft::Payload<D> { Empty {} Normal { 0: D } }
    [] raft::ProgressState { Probe {} Replicate {} Snapshot { pending: raft::Index } }
    [] raft::ProposalDropped { NoLeader {} TransferInProgress {} UncommittedLimit {} }
    [] raft::Proposed { Appended { index: raft::Index, term: raft::Term } Forwarded { to: raft::NodeId } }
    [] raft::Role { Follower {} PreCandidate {} Candidate {} Leader {} }
    [] raft::Tally { Won {} Lost {} Pending {} }
    [] raft::VoteKind { PreVote {} Vote {} }
}

variants! {
    [] raft::Bug { CommitOldTerm {} VoteNotPersisted {} NoLogCheck {} ReadWithoutQuorum {} ReadBeforeCommit {} TruncateOnAppend {}
        CommitBeyondMatch {} ResetTimerOnRejectedVote {} OverlappingConfigChanges {} SnapshotOverwritesLog {} ReusedReadContext {} }
    [] raft::Change { AddVoter { 0: raft::NodeId } AddLearner { 0: raft::NodeId } Remove { 0: raft::NodeId } }
    [] raft::ElectionTimer { Etcd {} Paper {} }
    [] raft::ReadOnly { Safe {} Lease {} }
    [] raft::Transition { Auto {} Implicit {} Explicit {} }
}

exhaustive_structs! {
    [] raft::Config { id: raft::NodeId, election_tick: u32, heartbeat_tick: u32, max_size_per_msg: raft::Bytes, max_inflight_msgs: usize,
        max_uncommitted_size: raft::Bytes, pre_vote: bool, check_quorum: bool }
    [D] raft::Entry<D> { term: raft::Term, index: raft::Index, payload: raft::Payload<D> }
    [] raft::HardState { term: raft::Term, vote: Option<raft::NodeId>, commit: raft::Index }
    [D, S] raft::Message<D, S> { from: raft::NodeId, to: raft::NodeId, term: raft::Term, body: raft::Body<D, S> }
    [] raft::NodeId { 0: u64 }
    [] raft::Position { index: raft::Index, term: raft::Term }
    [] raft::ReadContext { 0: u64 }
    [] raft::ReadState { context: raft::ReadContext, index: raft::Index }
    [D, S] raft::Ready<D, S> { write: Option<raft::Write<D, S>>, number: raft::WriteNumber, messages: Vec<raft::Message<D, S>>,
        messages_after_write: Vec<raft::Message<D, S>>, committed: Vec<raft::Entry<D>>, reads: Vec<raft::ReadState>, facts: Vec<raft::Fact>
        }
    [S] raft::Snapshot<S> { position: raft::Position, voters: raft::VoterSet, data: S }
    [D, S] raft::Write<D, S> { number: raft::WriteNumber, hard_state: Option<raft::HardState>, snapshot: Option<raft::Snapshot<S>>, entries:
        Vec<raft::Entry<D>>, must_sync: bool }
}

public_fields! {
    [] raft::ConfChange { transition: raft::Transition, changes: Vec<raft::Change> }
    [] raft::Options { read_only: raft::ReadOnly, max_election_tick: Option<u32>, election_timer: raft::ElectionTimer, step_down_on_removal:
        bool, validate_conf_changes: bool, bug: Option<raft::Bug> }
    [] raft::Progress { matched: raft::Index, next: raft::Index, state: raft::ProgressState, recent_active: bool }
}

implements! {
    raft::Bug: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    raft::Change: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    raft::ConfChange: Clone, Eq, PartialEq, Send, Sync, Debug;
    raft::Config: Clone, Eq, PartialEq, Send, Sync, Debug;
    raft::ElectionTimer: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    raft::Fact: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    raft::HardState: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    raft::NodeId: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Display, Hash;
    raft::Options: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    raft::Position: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    raft::Progress: Clone, Eq, PartialEq, Send, Sync, Debug;
    raft::ProgressState: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    raft::ProposalDropped: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    raft::Proposed: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    raft::ReadContext: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    raft::ReadOnly: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    raft::ReadState: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    raft::Role: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    raft::Tally: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    raft::Transition: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    raft::VoteKind: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    raft::VoterSet: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    raft::Votes: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
}

items! {
    fn check<D, S>(a: &raft::Body<D, S>) -> &'static str { <raft::Body<D, S>>::name(a) }
    fn check() { let _: [raft::Bug; 11] = raft::Bug::ALL; }
    const fn check(a: raft::Bug) -> &'static str { raft::Bug::name(a) }
    fn check(a: &str) -> Option<raft::Bug> { raft::Bug::named(a) }
    fn check(a: &mut raft::Bytes, b: u64) { *a = b }
    fn check(a: raft::Transition, b: impl IntoIterator<Item = raft::Change>) -> raft::ConfChange { raft::ConfChange::new(a, b) }
    fn check() -> raft::ConfChange { raft::ConfChange::leave_joint() }
    fn check(a: &raft::ConfChange) -> bool { raft::ConfChange::leaves_joint(a) }
    fn check(a: raft::NodeId) -> raft::Config { raft::Config::new(a) }
    fn check(a: &raft::Config) -> Result<(), &'static str> { raft::Config::validate(a) }
    fn check<This: raft::Data>(a: &This) -> raft::Bytes { <This as raft::Data>::size(a) }
    fn check<This: raft::Data>(a: &This) -> bool { <This as raft::Data>::changes_members(a) }
    fn check<This: raft::Data>(a: &This) -> bool { <This as raft::Data>::leaves_joint(a) }
    fn check<This: raft::Data>() -> Option<This> { <This as raft::Data>::leave_joint() }
    impl<This: raft::Data> raft::Data for MinimalTraitImpl<This> where Self: Clone { fn size(&self) -> raft::Bytes { unreachable!() } }
    const _: u32 = raft::ELECTION_TICK;
    fn check<D>(a: &mut raft::Entries<D>, b: Arc<[raft::Entry<D>]>) { *a = b }
    fn check<D: raft::Data>(a: &raft::Entry<D>) -> raft::Bytes { <raft::Entry<D>>::size(a) }
    fn check<D>(a: &raft::Entry<D>) -> raft::Position { <raft::Entry<D>>::position(a) }
    fn check<D>(a: &raft::Entry<D>) -> Option<&D> { <raft::Entry<D>>::data(a) }
    const _: u32 = raft::HEARTBEAT_TICK;
    fn check(a: &mut raft::Index, b: u64) { *a = b }
    const _: usize = raft::MAX_INFLIGHT_MSGS;
    const _: raft::Bytes = raft::MAX_SIZE_PER_MSG;
    const _: raft::Bytes = raft::MAX_UNCOMMITTED_SIZE;
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>) { <raft::Node<D, S>>::campaign(a) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>) { <raft::Node<D, S>>::forget_leader(a) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::NodeId) { <raft::Node<D, S>>::transfer_leader(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::NodeId) { <raft::Node<D, S>>::report_unreachable(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::NodeId, c: bool) { <raft::Node<D, S>>::report_snapshot(a, b, c) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: &raft::ConfChange) -> Result<(), &'static str> { <raft::Node<D,
        S>>::apply_conf_change(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::VoterSet) { <raft::Node<D, S>>::reconfigure(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> Option<raft::Index> { <raft::Node<D, S>>::pending_conf_index(a) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::ReadContext) -> Result<(), raft::ProposalDropped> { <raft::Node<D,
        S>>::read_index(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> bool { <raft::Node<D, S>>::holds_read_lease(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> bool { <raft::Node<D, S>>::has_ready(a) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>) -> raft::Ready<D, S> { <raft::Node<D, S>>::ready(a) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::WriteNumber) { <raft::Node<D, S>>::persisted(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::Index) { <raft::Node<D, S>>::applied(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::Index, c: S) -> Option<&raft::Snapshot<S>> { <raft::Node<D,
        S>>::create_snapshot(a, b, c) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::Index, c: raft::Index) { <raft::Node<D, S>>::forget_content(a, b,
        c) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::Index) -> bool { <raft::Node<D, S>>::compact(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::NodeId { <raft::Node<D, S>>::id(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> &raft::Config { <raft::Node<D, S>>::config(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> &raft::Options { <raft::Node<D, S>>::options(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> Option<&'static str> { <raft::Node<D, S>>::failure(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>, b: raft::Index) -> Option<&raft::Entry<D>> { <raft::Node<D, S>>::entry(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> &raft::VoterSet { <raft::Node<D, S>>::voters(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::Term { <raft::Node<D, S>>::term(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> Option<raft::NodeId> { <raft::Node<D, S>>::vote(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::Role { <raft::Node<D, S>>::role(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> Option<raft::NodeId> { <raft::Node<D, S>>::leader(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::Index { <raft::Node<D, S>>::commit(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::Index { <raft::Node<D, S>>::applied_index(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::Index { <raft::Node<D, S>>::stable_index(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::Index { <raft::Node<D, S>>::first_index(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::Position { <raft::Node<D, S>>::last(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>, b: raft::Index) -> Option<raft::Term> { <raft::Node<D, S>>::term_at(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> impl Iterator<Item = &raft::Entry<D>> { <raft::Node<D, S>>::entries(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> Option<&raft::Snapshot<S>> { <raft::Node<D, S>>::snapshot(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> raft::HardState { <raft::Node<D, S>>::hard_state(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> &[(raft::NodeId, raft::Progress)] { <raft::Node<D, S>>::progress(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> &[(raft::NodeId, bool)] { <raft::Node<D, S>>::votes(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> Option<raft::NodeId> { <raft::Node<D, S>>::transferee(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> u32 { <raft::Node<D, S>>::election_elapsed(a) }
    fn check<D: raft::Data, S: Clone>(a: &raft::Node<D, S>) -> Option<u32> { <raft::Node<D, S>>::election_timeout(a) }
    fn check<D: raft::Data, S: Clone>(a: raft::Config, b: &raft::Storage<D, S>) -> Result<raft::Node<D, S>, &'static str> { <raft::Node<D,
        S>>::start(a, b) }
    fn check<D: raft::Data, S: Clone>(a: raft::Config, b: &raft::Storage<D, S>, c: raft::Index) -> Result<raft::Node<D, S>, &'static str> {
        <raft::Node<D, S>>::restart(a, b, c) }
    fn check<D: raft::Data, S: Clone>(a: raft::Node<D, S>, b: raft::Options) -> Result<raft::Node<D, S>, &'static str> { <raft::Node<D,
        S>>::with_options(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: impl FnOnce(u32) -> u32) { <raft::Node<D, S>>::tick(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: raft::Message<D, S>) { <raft::Node<D, S>>::step(a, b) }
    fn check<D: raft::Data, S: Clone>(a: &mut raft::Node<D, S>, b: D) -> Result<raft::Proposed, raft::ProposalDropped> { <raft::Node<D,
        S>>::propose(a, b) }
    fn check(a: &raft::Options, b: &raft::Config) -> Result<(), &'static str> { raft::Options::validate(a, b) }
    fn check(a: &raft::Progress) -> usize { raft::Progress::inflight(a) }
    fn check(a: &raft::Progress) -> bool { raft::Progress::is_inflight_full(a) }
    fn check(a: &raft::Progress) -> bool { raft::Progress::is_paused(a) }
    fn check(a: raft::ProgressState) -> &'static str { raft::ProgressState::name(a) }
    fn check(a: raft::Role) -> &'static str { raft::Role::name(a) }
    fn check<D: Clone, S: Clone>(a: raft::VoterSet) -> raft::Storage<D, S> { <raft::Storage<D, S>>::new(a) }
    fn check<D: Clone, S: Clone>(a: &raft::Storage<D, S>) -> raft::HardState { <raft::Storage<D, S>>::hard_state(a) }
    fn check<D: Clone, S: Clone>(a: &raft::Storage<D, S>) -> Option<&raft::Snapshot<S>> { <raft::Storage<D, S>>::snapshot(a) }
    fn check<D: Clone, S: Clone>(a: &raft::Storage<D, S>) -> &std::collections::VecDeque<raft::Entry<D>> { <raft::Storage<D, S>>::entries(a)
        }
    fn check<D: Clone, S: Clone>(a: &raft::Storage<D, S>) -> &raft::VoterSet { <raft::Storage<D, S>>::voters(a) }
    fn check<D: Clone, S: Clone>(a: &raft::Storage<D, S>) -> raft::Index { <raft::Storage<D, S>>::last_index(a) }
    fn check<D: Clone, S: Clone>(a: &mut raft::Storage<D, S>, b: &raft::Write<D, S>) { <raft::Storage<D, S>>::save(a, b) }
    fn check<D: Clone, S: Clone>(a: &mut raft::Storage<D, S>, b: raft::Snapshot<S>) { <raft::Storage<D, S>>::save_snapshot(a, b) }
    fn check<D: Clone, S: Clone>(a: &mut raft::Storage<D, S>, b: raft::Index, c: raft::Index) { <raft::Storage<D, S>>::forget_content(a, b,
        c) }
    fn check<D: Clone, S: Clone>(a: &mut raft::Storage<D, S>, b: raft::Index) { <raft::Storage<D, S>>::compact(a, b) }
    fn check(a: &mut raft::Term, b: u64) { *a = b }
    fn check(a: &raft::VoterSet, b: &raft::ConfChange) -> Result<raft::VoterSet, &'static str> { raft::VoterSet::changed(a, b) }
    fn check(a: impl IntoIterator<Item = raft::NodeId>) -> raft::VoterSet { raft::VoterSet::new(a) }
    fn check(a: raft::VoterSet, b: impl IntoIterator<Item = raft::NodeId>) -> raft::VoterSet { raft::VoterSet::with_learners(a, b) }
    fn check(a: &raft::VoterSet) -> bool { raft::VoterSet::is_joint(a) }
    fn check(a: &raft::VoterSet) -> &[raft::NodeId] { raft::VoterSet::outgoing(a) }
    fn check(a: &raft::VoterSet) -> &[raft::NodeId] { raft::VoterSet::learners_next(a) }
    fn check(a: &raft::VoterSet) -> bool { raft::VoterSet::auto_leave(a) }
    fn check(a: &raft::VoterSet) -> Vec<raft::NodeId> { raft::VoterSet::all_voters(a) }
    fn check(a: &raft::VoterSet) -> &[raft::NodeId] { raft::VoterSet::learners(a) }
    fn check(a: &raft::VoterSet) -> Vec<raft::NodeId> { raft::VoterSet::everybody(a) }
    fn check(a: &raft::VoterSet, b: raft::NodeId) -> bool { raft::VoterSet::is_member(a, b) }
    fn check(a: &raft::VoterSet) -> &[raft::NodeId] { raft::VoterSet::ids(a) }
    fn check(a: &raft::VoterSet, b: raft::NodeId) -> bool { raft::VoterSet::contains(a, b) }
    fn check(a: &raft::VoterSet, b: raft::NodeId) -> bool { raft::VoterSet::is_only(a, b) }
    fn check(a: &raft::VoterSet) -> usize { raft::VoterSet::majority(a) }
    fn check(a: &raft::VoterSet, b: impl Fn(raft::NodeId) -> raft::Index) -> raft::Index { raft::VoterSet::committed(a, b) }
    fn check(a: &raft::VoterSet, b: impl Fn(raft::NodeId) -> Option<bool>) -> raft::Tally { raft::VoterSet::tally(a, b) }
    fn check(a: &raft::VoterSet, b: impl Fn(raft::NodeId) -> bool) -> bool { raft::VoterSet::is_quorum(a, b) }
    fn check(a: &mut raft::Votes, b: raft::NodeId, c: bool) { raft::Votes::record(a, b, c) }
    fn check(a: &raft::Votes, b: raft::NodeId) -> Option<bool> { raft::Votes::get(a, b) }
    fn check(a: &raft::Votes) -> &[(raft::NodeId, bool)] { raft::Votes::answers(a) }
    fn check(a: &mut raft::WriteNumber, b: u64) { *a = b }
}
