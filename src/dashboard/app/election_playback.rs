//! Plays a Raft election: opens the Raft picture automatically, slows time so that votes are
//! visible in flight, and pauses briefly on the new leader.

use crate::cluster::Role as Seat;
use crate::kernel::{ActorState, SimTime, Slot, Span};
use crate::lab::Goal;
use crate::observe::{FactId, What};
use crate::wire::Note;
use crate::wire::observer_notes::{RaftNote, RaftRole as Role};

use super::incremental_seek::Told;
use super::open_scenario_state::Stage;
use super::playback_controls::count;

/// The votes of one election are there after some milliseconds: in these, time runs so many times
/// slower than outside.
const SLOW: u64 = 400;
/// So long do they take.
const VOTES: Span = Span::millis(8);
/// An election that goes into another round is watched at this pace.
const ROUNDS: u64 = 8;
/// The new leader is looked at for so long.
const LOOK: Span = Span::millis(2_500);
/// Without a majority nobody ever wins: so long is that watched.
const PATIENCE: Span = Span::secs(10);

/// An election that is being watched.
#[derive(Clone, Copy, Debug)]
pub(super) struct Votes {
    /// When the first member asked for votes.
    from: SimTime,
    /// Real time since then.
    watched: Span,
    /// Real time since there is a leader.
    led: Option<Span>,
}

/// Whether a member asks for votes, or leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Turn {
    Asks,
    Leads,
}

impl Stage {
    fn turn(&self, id: FactId) -> Option<Turn> {
        let fact = self.seen().facts.get(id)?;
        let What::Noted(Note::Raft(RaftNote::Role { role, .. })) = &fact.what else { return None };
        match role {
            Role::Candidate | Role::PreCandidate => Some(Turn::Asks),
            Role::Leader => Some(Turn::Leads),
            Role::Follower => None,
        }
    }

    /// The first fact of this turn from a number on.
    fn next_turn(&self, from: u32, turn: Turn) -> Option<FactId> {
        let all = count(self.seen().facts.len());
        (from..all).map(FactId).find(|id| self.turn(*id) == Some(turn))
    }

    /// Whether an election would be seen: on the map, with nothing opened on it.
    fn sees_the_map(&self) -> bool {
        self.view == 0 && self.other.is_none() && self.panes[0].inside.is_empty()
    }

    /// Whether a member that asks for votes can get a majority: who is cut off or left alone asks for
    /// ever, and that is no election.
    fn may_win(&self, asker: Slot) -> bool {
        let (sim, directory) = (self.timeline().run().sim(), &self.seen().directory);
        let members = directory.counts().etcd_members;
        let heard = (0..members).map(|number| directory.slot(Seat::Etcd(number))).filter(|slot| {
            let lives = sim.state(*slot) == ActorState::Running;
            lives && (*slot == asker || !sim.links().severs(asker, *slot))
        });
        heard.count() * 2 > usize::try_from(members).unwrap_or(usize::MAX)
    }

    /// What was played passed the beginning of an election: back there, to watch it. One that goes on
    /// without a winner is watched once.
    pub(super) fn begin_votes(&mut self, before: u32) {
        let members = self.seen().directory.counts().etcd_members;
        // In a large cluster no moment is close by that one could go back to.
        if members < 2 || self.is_large() || !self.sees_the_map() {
            return;
        }
        let Some(first) = self.next_turn(before, Turn::Asks) else { return };
        let led = (0..first.0).rev().map(FactId).find(|id| self.turn(*id) == Some(Turn::Leads));
        let known =
            self.watched.is_some_and(|known| known < first && led.is_none_or(|it| it < known));
        let Some((from, asker)) = self.seen().facts.get(first).map(|it| (it.at, it.actor)) else {
            return;
        };
        if known || !self.may_win(asker) {
            return;
        }
        self.set_out_to(Goal::Fact(first));
        (self.playing, self.glide, self.waited) = (true, None, Span::ZERO);
        self.watched = Some(first);
        self.votes = Some(Votes { from, watched: Span::ZERO, led: None });
    }

    /// Real time passed while members vote; `frame`: there is another one to be drawn.
    pub(super) fn play_votes(&mut self, mut votes: Votes, passed: Span, frame: bool) -> Told {
        votes.watched += passed;
        self.waited += passed;
        let told = Told { moved: frame, ..Told::default() };
        if let Some(led) = votes.led {
            votes.led = Some(led + passed);
            let over = led + passed >= LOOK;
            self.votes = Some(votes).filter(|_| !over);
            if over {
                self.waited = Span::ZERO;
                self.arrive_since(votes.from);
            }
            return Told { moved: frame || over, ..told };
        }
        if !frame {
            self.votes = Some(votes);
            return told;
        }
        let slower = if self.now().since(votes.from) < VOTES { SLOW } else { ROUNDS };
        let to = self.now() + Span::nanos(self.waited.as_nanos() / slower);
        self.waited = Span::ZERO;
        let (before, steps) = (count(self.seen().facts.len()), self.first_bite());
        let end = self.timeline().end();
        self.timeline_mut().go_on(Goal::Time(to.min(end)), steps);
        if let Some(leader) = self.next_turn(before, Turn::Leads) {
            self.set_out_to(Goal::Fact(leader));
            votes.led = Some(Span::ZERO);
        }
        let waits = votes.led.is_some() || votes.watched < PATIENCE;
        self.votes = Some(votes).filter(|_| waits);
        told
    }
}
