//! Checks the safety properties of Raft and etcd after every event, from outside the members.
//!
//! The checks read the state of the member that handled the event and compare what has changed with
//! a history of their own, so an event costs the same however long the run is.
//!
//! | file | what lives there |
//! |---|---|
//! | `observation` | the events and notes of a run, as input of the checks |
//! | `member_state` | what is read of a member |
//! | `elections` | votes, leaders, configurations, marks that never go back |
//! | `logs` | log matching, leader completeness, the committed log |
//! | `reference_store` `stores` | a model that replays that log; the members' stores against it |
//! | `client_history` `watches` `leases` | what the clients of a load were told |
//! | `violations` | broken properties and rare situations |

mod client_history;
mod elections;
mod leases;
mod logs;
mod member_state;
mod observation;
mod reference_store;
mod stores;
mod violations;
mod watches;

use std::fmt;

use crate::kernel::{Chunks, EventId, SimTime, Slot, Span};
use crate::raft::{NodeId, Position, Role, Term, VoterSet};
use crate::wire::etcd::member_number;
use crate::wire::etcd_load_messages::ClientNote;
use crate::wire::etcd_properties::Property;

pub use member_state::{Inspect, Marks};
pub use reference_store::Base;
pub use violations::{BrokenProperty, Evidence, Situation};

use client_history::History;
use elections::Elections;
use leases::Leases;
use logs::Logs;
use reference_store::Reference;
use violations::{Excuse, Findings};
use watches::Watches;

/// The checks of one run, with their history.
#[derive(Clone, Debug, Default)]
pub struct EtcdChecks {
    findings: Findings,
    views: Vec<View>,
    elections: Elections,
    logs: Logs,
    store: Reference,
    history: History,
    watches: Watches,
    leases: Leases,
    /// The fault that made a member forget promises, and the newest term of those.
    forgotten: Option<(&'static str, Term)>,
    /// The setting with which the leader answers reads without asking a quorum.
    lease_reads: Excuse,
    /// Whether a pause or a wrong clock has let the members tick at different rates.
    has_uneven_ticks: bool,
    /// The place of the member that handles the present event.
    acting: Option<usize>,
    /// Messages from before this event belong to the cluster before a restore.
    since: EventId,
    /// A committed entry was gone before it could be read, so the checks must begin again.
    has_lost_track: bool,
    is_converged: bool,
    last_fault: SimTime,
    /// Whether a write and a linearizable read that were sent since then have succeeded.
    served: (bool, bool),
    requests: LoadCounts,
    last_summary: (usize, bool, bool),
    elected_at: Chunks<SimTime>,
    /// When each term got its first candidate.
    campaigns: Chunks<SimTime>,
}

/// How the requests of all loads have ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct LoadCounts {
    /// With success.
    pub answered: u64,
    /// With an error or a time-out.
    pub failed: u64,
}

/// The member in one place, as it was last seen.
#[derive(Clone, Debug, Default)]
struct View {
    marks: Option<Marks>,
    voters: VoterSet,
    is_down: bool,
    /// Its process has ended or started since.
    is_new_life: bool,
    /// The fault that has changed its disk.
    damage: Excuse,
    /// The fault that made it forget promises, and the newest term of those.
    forgotten: Option<(&'static str, Term)>,
    wrong_clock: Excuse,
    /// The true time of the last inspection, and what its clock showed then.
    clock: (SimTime, SimTime),
    /// By how much its clock has run ahead, in all. Time that it lost does not make up for that.
    gained: Span,
}

impl View {
    fn read_clock(&mut self, now: SimTime, shown: SimTime) {
        let (then, shown_then) = std::mem::replace(&mut self.clock, (now, shown));
        self.gained += (then + shown.since(shown_then)).since(now);
    }

    fn forgot_up_to(&self, term: Term) -> Excuse {
        self.forgotten.filter(|(_, newest)| term <= *newest).map(|(fault, _)| fault)
    }
}

/// A member as people call it: `etcd-2`.
#[derive(Clone, Copy)]
struct Name(u64);

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "etcd-{}", self.0)
    }
}

fn name(id: NodeId) -> Name {
    Name(member_number(id.0))
}

/// The results.
impl EtcdChecks {
    /// The first violation of each property, in order; after one with an excuse, also the first without.
    #[must_use]
    pub fn broken(&self) -> &[BrokenProperty] {
        &self.findings.broken
    }

    /// The first violation of a property, or of any.
    #[must_use]
    pub fn first_broken(&self, property: Option<Property>) -> Option<&BrokenProperty> {
        self.broken().iter().find(|own| property.is_none_or(|wanted| own.property == wanted))
    }

    /// The rare situations that the run has reached.
    pub fn reached(&self) -> impl Iterator<Item = Situation> {
        let reached = self.findings.reached;
        Situation::ALL.iter().copied().filter(move |own| reached >> *own as u32 & 1 == 1)
    }

    /// Whether all members of the leader's configuration run, follow it, and have applied its whole log.
    #[must_use]
    pub fn is_converged(&self) -> bool {
        self.is_converged
    }

    /// Whether a write and a linearizable read, sent since a fault last began or ended, have succeeded.
    #[must_use]
    pub fn is_serving(&self) -> bool {
        self.served == (true, true)
    }

    /// How the requests of all loads have ended.
    #[must_use]
    pub fn requests(&self) -> LoadCounts {
        self.requests
    }

    /// How many elections were begun and how many won since a moment.
    #[must_use]
    pub fn elections_since(&self, from: SimTime) -> (usize, usize) {
        let since = |all: &Chunks<SimTime>| all.len() - all.partition_point(|at| *at < from);
        (since(&self.campaigns), since(&self.elected_at))
    }

    /// Changes whenever a predicate may get another result.
    fn summary(&self) -> (usize, bool, bool) {
        (self.findings.broken.len(), self.is_converged, self.is_serving())
    }
}

/// The input.
impl EtcdChecks {
    /// Forgets the history: the store was `base` after `entry`. What was found so far stays.
    pub fn restart_at(&mut self, members: usize, entry: Position, base: Base) {
        let kept = |view: &View| View {
            is_down: view.is_down,
            wrong_clock: view.wrong_clock,
            clock: view.clock,
            gained: view.gained,
            ..View::default()
        };
        self.views = self.views.iter().map(kept).collect();
        self.views.resize(members, View::default());
        self.logs = Logs::new(entry, base.revision);
        self.store = Reference::new(base);
        (self.elections, self.history, self.watches, self.leases) = Default::default();
        (self.forgotten, self.has_lost_track) = (None, false);
    }

    /// Sets the time of what follows.
    pub fn advance_to(&mut self, now: SimTime) {
        self.findings.now = now;
    }

    /// The process of the member in a place has ended or started.
    pub fn restarted(&mut self, place: usize) {
        self.views.get_mut(place).into_iter().for_each(|view| view.is_new_life = true);
    }

    /// A member has exited on a failed assertion.
    pub fn panicked(&mut self, place: usize, reason: &str) {
        // The leader may still count on entries that this member has forgotten.
        let own = self.views.get(place).and_then(|view| view.forgot_up_to(view.marks?.term));
        let member = Name(place as u64 + 1);
        self.findings.report(Evidence::Panicked, own, &[("member", &member), ("reason", &reason)]);
    }

    /// Takes a step of the client history; `place_of` finds the member at an address.
    pub fn client(&mut self, note: &ClientNote, place_of: impl Fn(Slot) -> Option<usize>) {
        match note {
            ClientNote::Sent(id, to, request) => {
                let asked = place_of(*to).and_then(|place| self.views.get(place)?.marks);
                if let Some(asked) = asked.filter(|marks| marks.role == Role::Leader)
                    && self.leaders().any(|other| other.term > asked.term)
                {
                    self.findings.reach(Situation::DeposedLeaderAsked);
                }
                self.sent(*id, request);
            }
            ClientNote::Ended(id, result) => self.ended(*id, result.as_ref()),
            ClientNote::Watches(wish) => self.watches.open(wish),
            ClientNote::Heard(response) => {
                self.watches.heard(response, &self.store, &mut self.findings);
            }
            ClientNote::Unwatches(id) => self.watches.close(*id),
        }
    }

    /// Checks what has changed in the member in a place.
    pub fn inspect<'m, M: Inspect + 'm>(
        &mut self,
        place: usize,
        members: &impl Fn(usize) -> Option<&'m M>,
    ) {
        let (Some(member), Some(view)) = (members(place), self.views.get_mut(place)) else {
            return;
        };
        view.read_clock(self.findings.now, member.clock_at(self.findings.now));
        let new = member.marks();
        let is_new_life = std::mem::take(&mut view.is_new_life);
        if view.marks == Some(new) && !is_new_life {
            return;
        }
        let before = view.marks.replace(new).filter(|before| before.id == new.id);
        if before.is_none() {
            view.forgotten = None;
        }
        let voters = (view.voters != *member.voters())
            .then(|| std::mem::replace(&mut view.voters, member.voters().clone()));
        let old = before.filter(|_| !is_new_life);
        if let Some(before) = &before {
            self.check_marks(place, (before, &new), is_new_life);
            if is_new_life && before.last.index > new.last.index.max(before.durable_last) {
                self.findings.reach(Situation::UnsyncedEntriesLost);
            }
        }
        self.check_log(member, old.as_ref(), &new);
        if self.check_role(before.as_ref(), &new) {
            self.check_completeness(member, &new);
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
                self.findings.reach(Situation::SnapshotInstalled);
            }
            self.check_store(member, &new, is_installed || is_new_life);
        }
        self.update_convergence();
    }

    /// An entry that has just been committed must be on the disks of a quorum.
    fn check_durability<'m, M: Inspect + 'm>(
        &mut self,
        entry: Position,
        (marks, sets): (&Marks, [Option<&VoterSet>; 2]),
        members: &impl Fn(usize) -> Option<&'m M>,
    ) {
        let has = |id: NodeId| {
            let place = usize::try_from(name(id).0).ok().and_then(|it| it.checked_sub(1));
            // A member that was replaced, or has forgotten, may have acknowledged it before.
            let is_replaced =
                self.view_on(name(id)).and_then(|it| it.marks).is_some_and(|it| it.id > id);
            is_replaced
                || self.view_of(id).is_some_and(|view| {
                    view.forgot_up_to(entry.term).is_some()
                        || place.and_then(members).is_some_and(|it| it.has_on_disk(entry))
                })
        };
        if !sets.into_iter().flatten().any(|voters| voters.is_quorum(has)) {
            self.findings.report(
                Evidence::NotOnQuorum,
                None,
                &[("member", &name(marks.id)), ("index", &entry.index), ("term", &entry.term)],
            );
        }
    }

    fn update_convergence(&mut self) {
        let running = || self.views.iter().filter(|view| !view.is_down);
        let leads = |view: &&View| view.marks.is_some_and(|marks| marks.role == Role::Leader);
        let leader = running().find(leads).and_then(|view| Some((view.marks?, &view.voters)));
        self.is_converged = leader.is_some_and(|(leader, voters)| {
            let wanted = (Some(leader.id), leader.term, leader.last.index, leader.revision);
            let agrees = |id: &NodeId| {
                let marks = self.view_of(*id).filter(|view| !view.is_down).and_then(|it| it.marks);
                marks.is_some_and(|it| (it.leader, it.term, it.applied, it.revision) == wanted)
            };
            leader.applied == leader.last.index
                && voters.ids().iter().chain(voters.learners()).all(agrees)
                && self.first_broken(Some(Property::ReplicaEquality)).is_none()
        });
    }

    fn view_on(&self, member: Name) -> Option<&View> {
        self.views.get(usize::try_from(member.0.checked_sub(1)?).ok()?)
    }

    fn view_of(&self, id: NodeId) -> Option<&View> {
        self.view_on(name(id)).filter(|view| view.marks.is_some_and(|marks| marks.id == id))
    }
}
