//! Checks the safety properties of Raft and etcd after every event, from outside the members.
//!
//! The checks read the member that handled the event and compare only its changes with their own history, so
//! the cost per event is constant.
//!
//! | File | Contents |
//! |---|---|
//! | `observation` | passes the run's events and notes to the checks |
//! | `member_state` | the member state that the checks read |
//! | `elections` | votes, leaders, configurations, monotonic state |
//! | `logs` | log matching, leader completeness, the committed log |
//! | `reference_store` `stores` | a reference model that replays the committed log; store comparisons |
//! | `client_history` `watches` `leases` | the responses to load clients |
//! | `samples` | how many of those responses were examined |
//! | `violations` | property violations and rare situations |

mod client_history;
mod elections;
mod leases;
mod logs;
mod member_state;
mod observation;
mod reference_store;
mod samples;
mod stores;
mod violations;
mod watches;

use std::fmt;

use crate::kernel::{ChunkedList, EventId, SimTime, Slot, Span};
use crate::raft::{NodeId, Position, Role, Term, VoterSet};
use crate::wire::etcd::member_number;
use crate::wire::etcd_load_messages::ClientHistoryEvent;
use crate::wire::etcd_properties::Property;

pub use member_state::{InspectMember, ObservedMemberState};
pub use reference_store::StoreBaseline;
pub use samples::LoadSamples;
pub use violations::{Evidence, PropertyViolation, Situation};

use client_history::ClientHistory;
use elections::ElectionHistory;
use leases::LeaseChecker;
use logs::LogHistory;
use reference_store::ReferenceStore;
use violations::{CheckResults, Exemption};
use watches::WatchChecker;

/// The checks of one run, with their history.
#[derive(Clone, Debug, Default)]
pub struct EtcdChecks {
    results: CheckResults,
    views: Vec<TrackedMember>,
    elections: ElectionHistory,
    logs: LogHistory,
    store: ReferenceStore,
    history: ClientHistory,
    watches: WatchChecker,
    leases: LeaseChecker,
    /// The fault that made a member lose durable state, and the latest affected term.
    state_loss: Option<(&'static str, Term)>,
    /// The setting that lets the leader serve reads without a quorum, if it is enabled.
    lease_reads: Exemption,
    /// Whether a pause or clock fault has made the members tick at different rates.
    has_uneven_ticks: bool,
    /// The index of the member that handles the current event.
    active_member: Option<usize>,
    /// Messages with an event ID lower than this one were sent before etcd was restored.
    since: EventId,
    /// Set if a committed entry was discarded before the checks could read it.
    needs_reset: bool,
    is_converged: bool,
    last_fault: SimTime,
    /// Whether a write and a linearizable read sent after `last_fault` have succeeded.
    served: (bool, bool),
    requests: LoadOutcomeCounts,
    samples: LoadSamples,
    last_summary: (usize, bool, bool),
    elected_at: ChunkedList<SimTime>,
    /// The time at which the first candidate started an election in each term.
    campaigns: ChunkedList<SimTime>,
}

/// The numbers of successful and failed requests across all etcd load generators.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct LoadOutcomeCounts {
    /// The number of successful requests.
    pub answered: u64,
    /// The number of errors and timeouts.
    pub failed: u64,
}

/// The last observed state of a member.
#[derive(Clone, Debug, Default)]
struct TrackedMember {
    state: Option<ObservedMemberState>,
    voters: VoterSet,
    is_down: bool,
    /// Whether the process has stopped or started since the last inspection.
    restarted: bool,
    disk_fault: Exemption,
    /// The fault that made the member lose durable state, and the latest affected term.
    state_loss: Option<(&'static str, Term)>,
    clock_fault: Exemption,
    /// The simulation time and the member's clock reading at the last inspection.
    clock: (SimTime, SimTime),
    /// The total time that the clock has gained. Lost time is not subtracted.
    clock_gain: Span,
}

impl TrackedMember {
    fn record_clock_reading(&mut self, now: SimTime, reading: SimTime) {
        let (last, last_reading) = std::mem::replace(&mut self.clock, (now, reading));
        self.clock_gain += (last + reading.since(last_reading)).since(now);
    }

    fn state_loss_exemption_since(&self, term: Term) -> Exemption {
        self.state_loss.filter(|(_, newest)| term <= *newest).map(|(fault, _)| fault)
    }
}

/// A member's display name, such as `etcd-2`.
#[derive(Clone, Copy)]
struct MemberName(u64);

impl fmt::Display for MemberName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "etcd-{}", self.0)
    }
}

fn member_name(id: NodeId) -> MemberName {
    MemberName(member_number(id.0))
}

impl EtcdChecks {
    /// Returns the first violation of each property, in order. If a fault or setting explains that violation,
    /// the first unexplained violation is also included.
    pub fn violations(&self) -> &[PropertyViolation] {
        &self.results.violations
    }

    /// The first violation of `property`, or of any property if `None`.
    pub fn first_violation(&self, property: Option<Property>) -> Option<&PropertyViolation> {
        self.violations()
            .iter()
            .find(|violation| property.is_none_or(|expected| violation.property == expected))
    }

    /// Returns the rare Raft and etcd edge cases that have occurred during the run.
    pub fn reached_situations(&self) -> impl Iterator<Item = Situation> {
        let reached = self.results.reached;
        Situation::ALL
            .iter()
            .copied()
            .filter(move |situation| reached >> *situation as u32 & 1 == 1)
    }

    /// Whether every member in the leader's configuration is running, follows it, and has applied its entire
    /// log.
    pub fn is_converged(&self) -> bool {
        self.is_converged
    }

    /// Whether a write and a linearizable read, sent since a fault last began or ended, have succeeded.
    pub fn is_serving(&self) -> bool {
        self.served == (true, true)
    }

    pub fn request_counts(&self) -> LoadOutcomeCounts {
        self.requests
    }

    pub fn samples(&self) -> LoadSamples {
        self.samples
    }

    /// The number of elections started and won since `from`.
    pub fn election_counts_since(&self, from: SimTime) -> (usize, usize) {
        let since =
            |times: &ChunkedList<SimTime>| times.len() - times.partition_point(|at| *at < from);
        (since(&self.campaigns), since(&self.elected_at))
    }

    /// A value that changes whenever a predicate's result may change.
    fn predicate_fingerprint(&self) -> (usize, bool, bool) {
        (self.results.violations.len(), self.is_converged, self.is_serving())
    }
}

impl EtcdChecks {
    /// Resets the history to the store state `base` after `entry`. Recorded violations are kept.
    pub fn reset_to_baseline(&mut self, members: usize, entry: Position, base: StoreBaseline) {
        let reset = |view: &TrackedMember| TrackedMember {
            is_down: view.is_down,
            clock_fault: view.clock_fault,
            clock: view.clock,
            clock_gain: view.clock_gain,
            ..TrackedMember::default()
        };
        self.views = self.views.iter().map(reset).collect();
        self.views.resize(members, TrackedMember::default());
        self.logs = LogHistory::new(entry, base.revision);
        self.store = ReferenceStore::new(base);
        (self.elections, self.history, self.watches, self.leases) = Default::default();
        (self.state_loss, self.needs_reset) = (None, false);
    }

    pub fn advance_to(&mut self, now: SimTime) {
        self.results.now = now;
    }

    /// Records that a member's process has stopped or started.
    pub fn on_restart(&mut self, index: usize) {
        self.views.get_mut(index).into_iter().for_each(|view| view.restarted = true);
    }

    /// Handles a member that exited on a failed assertion.
    pub fn on_panic(&mut self, index: usize, reason: &str) {
        // The leader may still rely on entries that this member has lost.
        let exemption = self
            .views
            .get(index)
            .and_then(|view| view.state_loss_exemption_since(view.state?.term));
        let member = MemberName(index as u64 + 1);
        self.results.report_violation(
            Evidence::Panicked,
            exemption,
            &[("member", &member), ("reason", &reason)],
        );
    }

    /// Processes a load client's note. `member_index` maps an address to a member.
    pub fn on_client_note(
        &mut self,
        note: &ClientHistoryEvent,
        member_index: impl Fn(Slot) -> Option<usize>,
    ) {
        match note {
            ClientHistoryEvent::Sent(id, to, request) => {
                let target = member_index(*to).and_then(|index| self.views.get(index)?.state);
                if let Some(target) = target.filter(|state| state.role == Role::Leader)
                    && self.leaders().any(|other| other.term > target.term)
                {
                    self.results.mark_situation_reached(Situation::DeposedLeaderAsked);
                }
                self.on_request(*id, request);
            }
            ClientHistoryEvent::Ended(id, result) => self.on_result(*id, result.as_ref()),
            ClientHistoryEvent::Watches(request) => self.watches.open(request),
            ClientHistoryEvent::Heard(response) => {
                self.samples.watch_events += response.events.len() as u64;
                self.watches.check_response(response, &self.store, &mut self.results);
            }
            ClientHistoryEvent::Unwatches(id) => self.watches.close(*id),
        }
    }

    /// Checks the changes in a member's state since its last inspection.
    pub fn inspect_member<'m, M: InspectMember + 'm>(
        &mut self,
        index: usize,
        members: &impl Fn(usize) -> Option<&'m M>,
    ) {
        let (Some(member), Some(view)) = (members(index), self.views.get_mut(index)) else {
            return;
        };
        view.record_clock_reading(self.results.now, member.clock_at(self.results.now));
        let new = member.observed_state();
        let restarted = std::mem::take(&mut view.restarted);
        if view.state == Some(new) && !restarted {
            return;
        }
        let before = view.state.replace(new).filter(|before| before.id == new.id);
        if before.is_none() {
            view.state_loss = None;
        }
        let voters = (view.voters != *member.voters())
            .then(|| std::mem::replace(&mut view.voters, member.voters().clone()));
        let old = before.filter(|_| !restarted);
        if let Some(before) = &before {
            self.check_state_monotonicity(index, (before, &new), restarted);
            if restarted && before.last.index > new.last.index.max(before.durable_last) {
                self.results.mark_situation_reached(Situation::UnsyncedEntriesLost);
            }
        }
        self.check_log(member, old.as_ref(), &new);
        if self.check_role_transition(before.as_ref(), &new) {
            self.check_leader_completeness(member, &new);
        }
        if old.is_none_or(|old| (old.commit, old.applied) != (new.commit, new.applied))
            && let Some(entry) = self.check_commit(member, &new)
        {
            // The event may have changed the configuration before or after the commit.
            let sets = [Some(member.voters()), voters.as_ref()];
            self.check_durability(entry, (&new, sets), members);
        }
        if voters.is_some() {
            self.check_configuration(member.voters(), new.applied);
        }
        if old.is_none_or(|old| (old.applied, old.revision) != (new.applied, new.revision)) {
            let is_installed = old.is_some_and(|old| old.first > old.applied + 1);
            if is_installed {
                self.results.mark_situation_reached(Situation::SnapshotInstalled);
            }
            self.check_store(member, &new, is_installed || restarted);
        }
        self.update_convergence();
    }

    /// An entry that has just been committed must be on the disks of a quorum.
    fn check_durability<'m, M: InspectMember + 'm>(
        &mut self,
        entry: Position,
        (state, sets): (&ObservedMemberState, [Option<&VoterSet>; 2]),
        members: &impl Fn(usize) -> Option<&'m M>,
    ) {
        let has_entry = |id: NodeId| {
            let index =
                usize::try_from(member_name(id).0).ok().and_then(|number| number.checked_sub(1));
            // A member that was replaced or lost state may have acknowledged the entry earlier.
            let is_replaced = self
                .member_by_name(member_name(id))
                .and_then(|view| view.state)
                .is_some_and(|state| state.id > id);
            is_replaced
                || self.member_by_id(id).is_some_and(|view| {
                    view.state_loss_exemption_since(entry.term).is_some()
                        || index
                            .and_then(members)
                            .is_some_and(|member| member.has_entry_on_disk(entry))
                })
        };
        if !sets.into_iter().flatten().any(|voters| voters.is_quorum(has_entry)) {
            self.results.report_violation(
                Evidence::NotOnQuorum,
                None,
                &[
                    ("member", &member_name(state.id)),
                    ("index", &entry.index),
                    ("term", &entry.term),
                ],
            );
        }
    }

    fn update_convergence(&mut self) {
        let running = || self.views.iter().filter(|view| !view.is_down);
        let is_leader =
            |view: &&TrackedMember| view.state.is_some_and(|state| state.role == Role::Leader);
        let leader = running().find(is_leader).and_then(|view| Some((view.state?, &view.voters)));
        self.is_converged = leader.is_some_and(|(leader, voters)| {
            let expected = (Some(leader.id), leader.term, leader.last.index, leader.revision);
            let agrees = |id: &NodeId| {
                let state =
                    self.member_by_id(*id).filter(|view| !view.is_down).and_then(|view| view.state);
                state.is_some_and(|state| {
                    (state.leader, state.term, state.applied, state.revision) == expected
                })
            };
            leader.applied == leader.last.index
                && voters.ids().iter().chain(voters.learners()).all(agrees)
                && self.first_violation(Some(Property::ReplicaEquality)).is_none()
        });
    }

    fn member_by_name(&self, member: MemberName) -> Option<&TrackedMember> {
        self.views.get(usize::try_from(member.0.checked_sub(1)?).ok()?)
    }

    fn member_by_id(&self, id: NodeId) -> Option<&TrackedMember> {
        self.member_by_name(member_name(id))
            .filter(|view| view.state.is_some_and(|state| state.id == id))
    }
}
