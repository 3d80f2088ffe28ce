//! Plays back a Raft election: opens the Raft diagram, slows time so that votes are visible in flight, and
//! pauses briefly on the new leader.

use crate::cluster::ActorRole;
use crate::kernel::{ActorState, SimTime, Slot, Span};
use crate::observe::{FactId, FactKind};
use crate::runner::SeekTarget;
use crate::wire::Note;
use crate::wire::observer_notes::{RaftNote, RaftRole as Role};

use super::incremental_seek::PlaybackUpdate;
use super::playback_controls::saturating_u32;
use crate::dashboard::app::open_scenario_state::OpenScenario;

/// Votes arrive within milliseconds, so playback runs this many times slower than real time.
const VOTING_SLOWDOWN: u64 = 400;
/// The simulated time that one round of voting takes.
const VOTING_DURATION: Span = Span::millis(8);
/// The slowdown once an election needs another round.
const RETRY_SLOWDOWN: u64 = 8;
/// How long playback pauses on the new leader.
const LEADER_PAUSE: Span = Span::millis(2_500);
/// How long to show an election that has no winner, for example without a quorum.
const ELECTION_PLAYBACK_TIMEOUT: Span = Span::secs(10);

#[derive(Clone, Copy, Debug)]
pub(in crate::app) struct ElectionPlayback {
    /// When the first member requested votes.
    started_at: SimTime,
    /// Real time since the election started.
    elapsed: Span,
    /// Real time since the leader was elected.
    since_elected: Option<Span>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ElectionEvent {
    CampaignStarted,
    LeaderElected,
}

impl OpenScenario {
    fn election_event(&self, id: FactId) -> Option<ElectionEvent> {
        let fact = self.observation().facts.get(id)?;
        let FactKind::Noted(Note::Raft(RaftNote::Role { role, .. })) = &fact.what else {
            return None;
        };
        match role {
            Role::Candidate | Role::PreCandidate => Some(ElectionEvent::CampaignStarted),
            Role::Leader => Some(ElectionEvent::LeaderElected),
            Role::Follower => None,
        }
    }

    /// Finds the first fact for `event`, starting at index `from`.
    fn find_election_event(&self, from: u32, event: ElectionEvent) -> Option<FactId> {
        let total = saturating_u32(self.observation().facts.len());
        (from..total).map(FactId).find(|id| self.election_event(*id) == Some(event))
    }

    /// Whether the map, or the Raft diagram of a lesson, is shown with no detail page or comparison open.
    fn is_picture_visible(&self) -> bool {
        let is_raft_scene =
            self.hides_future && crate::dashboard::views::VIEWS[self.view].id == "raft";
        (self.view == 0 || is_raft_scene)
            && self.comparison.is_none()
            && self.panes[self.view].open_targets.is_empty()
    }

    /// Whether the candidate can reach a quorum. A member that is partitioned, or is the only one left
    /// running, campaigns indefinitely, so its attempts are not shown as an election.
    fn can_reach_quorum(&self, candidate: Slot) -> bool {
        let (sim, directory) = (self.timeline().run().sim(), &self.observation().directory);
        let members = directory.counts().etcd_members;
        let reachable =
            (0..members).map(|number| directory.slot(ActorRole::Etcd(number))).filter(|slot| {
                let is_running = sim.state(*slot) == ActorState::Running;
                is_running && (*slot == candidate || !sim.links().severs(candidate, *slot))
            });
        reachable.count() * 2 > usize::try_from(members).unwrap_or(usize::MAX)
    }

    /// Rewinds to the start of an election if playback has just passed it. An election that continues without
    /// a winner is shown only once.
    pub(super) fn start_election_playback(&mut self, before: u32) {
        let members = self.observation().directory.counts().etcd_members;
        // A large cluster has no nearby checkpoint to rewind to.
        if members < 2 || self.is_large_cluster() || !self.is_picture_visible() {
            return;
        }
        let Some(first) = self.find_election_event(before, ElectionEvent::CampaignStarted) else {
            return;
        };
        let last_elected = (0..first.0)
            .rev()
            .map(FactId)
            .find(|id| self.election_event(*id) == Some(ElectionEvent::LeaderElected));
        let already_shown = self.last_election.is_some_and(|last_shown| {
            last_shown < first && last_elected.is_none_or(|elected| elected < last_shown)
        });
        let Some((started_at, candidate)) =
            self.observation().facts.get(first).map(|fact| (fact.at, fact.actor))
        else {
            return;
        };
        if already_shown || !self.can_reach_quorum(candidate) {
            return;
        }
        self.seek_to(SeekTarget::Fact(first));
        (self.playing, self.fast_forward, self.pending_time) = (true, None, Span::ZERO);
        self.last_election = Some(first);
        self.election =
            Some(ElectionPlayback { started_at, elapsed: Span::ZERO, since_elected: None });
    }

    /// Advances by `elapsed` real time. `frame` is true if a new frame is due.
    pub(super) fn advance_election_playback(
        &mut self,
        mut election: ElectionPlayback,
        elapsed: Span,
        frame: bool,
    ) -> PlaybackUpdate {
        election.elapsed += elapsed;
        self.pending_time += elapsed;
        let update = PlaybackUpdate { needs_redraw: frame, ..PlaybackUpdate::default() };
        if let Some(since_elected) = election.since_elected {
            election.since_elected = Some(since_elected + elapsed);
            let is_done = since_elected + elapsed >= LEADER_PAUSE;
            self.election = Some(election).filter(|_| !is_done);
            if is_done {
                self.pending_time = Span::ZERO;
                self.pause_if_bookmark_passed(election.started_at);
            }
            return PlaybackUpdate { needs_redraw: frame || is_done, ..update };
        }
        if !frame {
            self.election = Some(election);
            return update;
        }
        let slowdown = if self.now().since(election.started_at) < VOTING_DURATION {
            VOTING_SLOWDOWN
        } else {
            RETRY_SLOWDOWN
        };
        let to = self.now() + Span::nanos(self.pending_time.as_nanos() / slowdown);
        self.pending_time = Span::ZERO;
        let (before, steps) =
            (saturating_u32(self.observation().facts.len()), self.first_batch_size());
        // Stop at the lesson's stop time, because its text may describe a moment within the election.
        let end = self.stop_at.filter(|_| self.hides_future).unwrap_or(self.timeline().end());
        self.timeline_mut().go_on(SeekTarget::Time(to.min(end)), steps);
        if let Some(leader) = self.find_election_event(before, ElectionEvent::LeaderElected) {
            self.seek_to(SeekTarget::Fact(leader));
            election.since_elected = Some(Span::ZERO);
        }
        let continues = election.since_elected.is_some()
            || election.elapsed < ELECTION_PLAYBACK_TIMEOUT && to < end;
        self.election = Some(election).filter(|_| continues);
        update
    }
}
