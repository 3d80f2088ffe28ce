//! Playback controls: playing, stepping and jumping in time.
//!
//! Seeks run in batches (see `incremental_seek`), so the UI stays responsive while a large cluster is
//! simulated. Between key presses a small scenario is simulated ahead, which speeds up later seeks.

use crate::dashboard::notable_facts::notable_facts;
use crate::dashboard::page_model::Role;
use crate::kernel::{SimTime, Span};
use crate::observe::FactId;
use crate::prompt_shell::last_job_turn;
use crate::runner::SeekTarget;
use crate::ui_texts::dashboard::general::DashboardText;

use super::incremental_seek::{PendingSeek, PlaybackUpdate, SeekMessage};
use crate::dashboard::app::lesson_reader::PauseAction;
use crate::dashboard::app::open_scenario_state::OpenScenario;

/// The number of simulation steps per batch. One batch takes a few milliseconds.
pub(super) const BATCH_STEPS: u64 = 4_000;
/// Steps cost several times more in a large cluster. This batch usually takes 1 to 6 ms at 5,000 nodes
/// (`cargo bench --bench dashboard`), leaving the rest of the frame for rendering.
const LARGE_CLUSTER_BATCH_STEPS: u64 = 500;
/// The wall-clock delay between recorded facts when they are played back one at a time.
const FACT_INTERVAL: Span = Span::millis(1_500);
/// Playback passes over the facts that follow the current one this closely, because holding each of them would
/// look as if the clock were stuck.
const MIN_FACT_GAP: Span = Span::secs(1);
/// Idle periods longer than this are fast-forwarded during playback. Shorter ones are skipped.
const IDLE_THRESHOLD: Span = Span::secs(3);
/// The real time that playback spends on an idle period, whatever its length.
const FAST_FORWARD_DURATION: Span = Span::millis(2_500);
/// Playback speeds in simulated hundredths of a second per real second.
const SPEEDS: &[u64] = &[10, 100, 500, 1_000, 3_000, 6_000, 30_000, MAX_SPEED];
const MAX_SPEED: u64 = 60_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::app) enum PlaybackSpeed {
    /// Steps from one notable fact to the next, compressing idle time.
    Facts,
    /// Plays at a constant speed, given in hundredths of a simulated second per real second.
    Hundredths(u64),
}

/// An idle period being fast-forwarded. It ends at `fact`. If that is `None`, it ends where the lesson starts
/// or next pauses playback.
#[derive(Clone, Copy, Debug)]
pub(in crate::app) struct FastForward {
    from: SimTime,
    to: SimTime,
    fact: Option<FactId>,
}

impl Default for PlaybackSpeed {
    fn default() -> Self {
        PlaybackSpeed::Hundredths(500)
    }
}

impl PlaybackSpeed {
    /// Returns the speed in hundredths of a simulated second per real second, if the speed is constant.
    pub(in crate::app) fn hundredths_per_second(self) -> Option<u64> {
        match self {
            PlaybackSpeed::Facts => None,
            PlaybackSpeed::Hundredths(hundredths) => Some(hundredths),
        }
    }

    /// A multiple of real time, capped at the maximum speed.
    pub(in crate::app) fn from_multiplier(factor: u32) -> PlaybackSpeed {
        PlaybackSpeed::Hundredths((u64::from(factor) * 100).min(MAX_SPEED))
    }
}

impl OpenScenario {
    pub(in crate::app) fn is_seeking(&self) -> bool {
        self.seeking.pending.is_some()
            || !self.seeking.deferred_input.is_empty()
            || self.lagging_branch().is_some()
            || self.unexplored_branch().is_some()
    }

    /// Whether the current seek is a search that may find nothing.
    pub(super) fn is_searching(&self) -> bool {
        matches!(self.seeking.pending, Some(PendingSeek::Condition(_) | PendingSeek::Bookmark(_)))
    }

    pub(in crate::app) fn is_busy(&self) -> bool {
        self.playback.playing || self.is_seeking() || self.should_simulate_ahead()
    }

    /// Whether to simulate ahead of the cursor. This is disabled while API clients are served, because each
    /// write would discard the result.
    fn should_simulate_ahead(&self) -> bool {
        let is_wanted = !self.is_large_cluster() && !self.usage.is_served && !self.usage.is_scratch;
        let is_allowed = self
            .playback
            .max_lookahead_step
            .is_none_or(|max| self.timeline().frontier().step < max);
        is_wanted && is_allowed && !self.timeline().is_explored()
    }

    pub(in crate::app) fn batch_size(&self) -> u64 {
        if self.is_large_cluster() { LARGE_CLUSTER_BATCH_STEPS } else { BATCH_STEPS }
    }

    /// Whether the last batch was too small to keep up with the playback speed.
    pub(in crate::app) fn is_playback_lagging(&self) -> bool {
        self.playback.playing && self.playback.behind
    }

    /// Advances seeking, playback or lookahead by `elapsed` real time.
    pub(in crate::app) fn tick(&mut self, elapsed: Span) -> PlaybackUpdate {
        if self.seeking.pending.is_some() {
            return self.continue_seek(self.batch_size());
        }
        let needs_redraw = true;
        if self.lagging_branch().is_some() {
            // Keep the compared branch in sync.
            self.advance_compared_branch(self.batch_size());
        } else if let Some(number) = self.unexplored_branch() {
            let steps = self.batch_size();
            self.live.timeline_of_mut(number).explore(steps);
        } else if self.playback.playing {
            return self.advance_playback(elapsed);
        } else if self.should_simulate_ahead() {
            let steps = self.batch_size();
            self.timeline_mut().explore(steps);
        } else {
            return PlaybackUpdate::default();
        }
        PlaybackUpdate { needs_redraw, ..PlaybackUpdate::default() }
    }

    fn advance_playback(&mut self, elapsed: Span) -> PlaybackUpdate {
        let moved = self.playback.animation.advance_and_check_redraw(elapsed);
        if let Some(election) = self.playback.election {
            return self.advance_election_playback(election, elapsed, moved);
        }
        let before = self.now();
        let update = self.advance_at_speed(elapsed, moved);
        self.start_election_playback(before);
        if self.playback.election.is_some() {
            PlaybackUpdate { needs_redraw: true, ..PlaybackUpdate::default() }
        } else {
            update
        }
    }

    fn advance_at_speed(&mut self, elapsed: Span, moved: bool) -> PlaybackUpdate {
        self.playback.pending_time += elapsed;
        self.playback.behind = false;
        let end = self.timeline().end();
        let Some(hundredths) = self.playback.pace.hundredths_per_second() else {
            return PlaybackUpdate {
                needs_redraw: self.advance_fact_playback() || moved,
                ..PlaybackUpdate::default()
            };
        };
        let virtual_nanos = self.playback.pending_time.as_nanos().saturating_mul(hundredths) / 100;
        self.playback.pending_time = Span::ZERO;
        let mut to = (self.now() + Span::nanos(virtual_nanos)).min(end);
        if self.closing.has_background_write && to < end {
            let turn = last_job_turn(to).max(self.now());
            self.playback.pending_time =
                Span::nanos(to.since(turn).as_nanos() * 100 / hundredths.max(1));
            to = turn;
        }
        if let Some(mark) = self.next_pause_time(to) {
            to = mark;
            self.playback.playing = false;
        }
        let steps =
            if self.is_large_cluster() { LARGE_CLUSTER_BATCH_STEPS } else { 4 * BATCH_STEPS };
        let before = self.now();
        let arrived = self.timeline_mut().go_on(SeekTarget::Time(to), steps);
        self.playback.behind = !arrived;
        if !arrived && !self.playback.playing {
            // Stop exactly at the bookmark.
            self.seeking.pending = Some(PendingSeek::To(SeekTarget::Time(to), None));
        }
        self.pause_if_election_ended(before);
        let mut update = PlaybackUpdate {
            needs_redraw: moved || !self.playback.playing,
            ..PlaybackUpdate::default()
        };
        if arrived && self.now() >= end && !self.can_extend() {
            update.needs_redraw = true;
            self.playback.playing = false;
            update.message = Some(SeekMessage::Key(Role::Warning, DashboardText::AtTheEnd));
        }
        update
    }

    /// Advances fact-by-fact playback. Returns true if the run advanced.
    fn advance_fact_playback(&mut self) -> bool {
        if let Some(fast_forward) = self.playback.fast_forward {
            let part = self.playback.pending_time.as_nanos().min(FAST_FORWARD_DURATION.as_nanos());
            if part < FAST_FORWARD_DURATION.as_nanos() {
                let distance = u128::from(fast_forward.to.since(fast_forward.from).as_nanos());
                let distance =
                    distance * u128::from(part) / u128::from(FAST_FORWARD_DURATION.as_nanos());
                let to = fast_forward.from + Span::nanos(u64::try_from(distance).unwrap_or(0));
                let steps = self.first_batch_size();
                self.timeline_mut().go_on(SeekTarget::Time(to), steps);
                return true;
            }
            (self.playback.fast_forward, self.playback.pending_time) = (None, Span::ZERO);
            self.seek_to(
                fast_forward.fact.map_or(SeekTarget::Time(fast_forward.to), SeekTarget::Fact),
            );
            self.pause_if_bookmark_passed(fast_forward.from);
            return true;
        }
        // Holding a fact just before a stop would show the same moment twice.
        if let Some(at) = self.next_stop(self.now(), self.now() + MIN_FACT_GAP) {
            self.seek_to(SeekTarget::Time(at));
            return true;
        }
        if self.playback.pending_time < FACT_INTERVAL {
            return false;
        }
        if let Some(to) = self.prologue_end() {
            // Fast-forward through cluster startup, which another lesson covers.
            self.playback.pending_time = Span::ZERO;
            self.playback.fast_forward = Some(FastForward { from: self.now(), to, fact: None });
            return true;
        }
        let next = self.next_known_fact(self.now() + MIN_FACT_GAP);
        let next =
            next.and_then(|fact| Some((fact, self.frontier_observation().facts.get(fact)?.at)));
        let is_unknown = next.is_none() && self.should_simulate_ahead();
        let end = if is_unknown { self.timeline().frontier().at } else { self.timeline().end() };
        let (from, to) = (self.now(), next.map_or(end, |(_, at)| at));
        let stop = self.next_stop(from, to).filter(|at| *at < to);
        if is_unknown && stop.is_none() {
            // Simulate ahead to find the end of the idle period.
            let steps = self.batch_size();
            self.timeline_mut().explore(steps);
            return true;
        }
        self.playback.pending_time = Span::ZERO;
        if let Some(to) = stop {
            self.playback.fast_forward = Some(FastForward { from, to, fact: None });
            return true;
        }
        match next {
            // Fast-forward a long idle period, so that the user notices time passing.
            Some((fact, to)) if to.since(from) > IDLE_THRESHOLD => {
                self.playback.fast_forward = Some(FastForward { from, to, fact: Some(fact) });
            }
            Some((fact, _)) => self.seek_to(SeekTarget::Fact(fact)),
            None if self.timeline().is_explored() => {
                self.playback.fast_forward = Some(FastForward { from, to, fact: None });
            }
            None => self.seek_to_next_fact(),
        }
        true
    }

    /// Returns the next time at which playback pauses. Lessons pause at their scenes, except while the
    /// cluster is being served, because API clients expect the clock to keep running.
    pub(super) fn next_pause_time(&mut self, to: SimTime) -> Option<SimTime> {
        if let Some(at) = self.playback.stop_at {
            // A `sleep` at the prompt may have passed the stop.
            return (at <= to).then_some(at.max(self.now()));
        }
        if self.usage.is_served { None } else { self.next_stop(self.now(), to) }
    }

    /// The first time after `after`, and up to `to`, at which the notes pause playback, an election ends, or
    /// the scenario adds a fault to one of the user's.
    fn next_stop(&mut self, after: SimTime, to: SimTime) -> Option<SimTime> {
        let stops = [
            self.next_pause_of_notes(after, to),
            self.next_pause_of_own_notes(after, to),
            self.next_election_result(after, to),
        ];
        let faults = self.later_scripted_faults().map(|step| step.at);
        stops.into_iter().flatten().chain(faults.filter(|at| after < *at && *at <= to)).min()
    }

    /// Pauses fact-by-fact playback at a lesson's bookmark or at the end of the run, and ends a step at a
    /// passage of the user's own notes.
    pub(super) fn on_seek_finished(&mut self) {
        self.return_to_skipped_passage();
        self.pause_if_bookmark_passed(self.seeking.start);
    }

    pub(super) fn pause_if_bookmark_passed(&mut self, before: SimTime) {
        if !self.playback.playing {
            return;
        }
        let now = self.now();
        if let Some(at) = self.next_stop(before, now) {
            self.playback.playing = false;
            self.seek_to(SeekTarget::Time(at));
        }
        if now >= self.timeline().end() {
            self.playback.playing = false;
        }
    }

    pub(in crate::app) fn stop(&mut self) {
        self.playback.animation.stepped = false;
        (self.playback.election, self.playback.on_pause) = (None, PauseAction::default());
        self.playback.playing = false;
        self.playback.fast_forward = None;
        self.seeking.pending = None;
        self.seeking.step_origin = None;
        self.playback.pending_time = Span::ZERO;
    }

    /// Stops before the user moves the cursor, which the lesson panel then follows.
    pub(super) fn stop_to_seek(&mut self) {
        self.stop();
        self.resume_following();
    }

    /// Stops a step that finds no further event. It can still end at a passage of the user's own notes.
    pub(super) fn stop_after_last_fact(&mut self) {
        let origin = self.seeking.step_origin;
        self.stop();
        self.seeking.step_origin = origin;
    }

    pub(in crate::app) fn play(&mut self) {
        self.resume_following();
        if self.now() >= self.timeline().end() {
            self.timeline_mut().seek(SimTime::ZERO);
        }
        self.close_view_of_notes();
        (self.playback.playing, self.playback.on_pause) = (true, PauseAction::AskPrediction);
        // Show the first fact immediately, as feedback that playback has started.
        self.playback.pending_time =
            if self.playback.pace == PlaybackSpeed::Facts { FACT_INTERVAL } else { Span::ZERO };
        self.resume_election_playback();
    }

    pub(in crate::app) fn step_forward(&mut self) {
        self.stop_to_seek();
        self.playback.animation.stepped = self.timeline_mut().forward();
    }

    pub(in crate::app) fn step_back(&mut self) {
        self.stop_to_seek();
        self.playback.animation.stepped = true;
        if let Some(step) = self.timeline().cursor().step.checked_sub(1) {
            self.seek_to(SeekTarget::Step(step));
        }
    }

    pub(in crate::app) fn step_to_next_fact(&mut self) {
        self.stop_to_seek();
        self.seeking.step_origin = Some(self.now());
        (self.playback.animation.stepped, self.playback.on_pause) =
            (true, PauseAction::AskPrediction);
        self.seek_to_next_fact();
    }

    /// Seeks to the next notable fact, simulating further if none is known yet.
    fn seek_to_next_fact(&mut self) {
        match self.next_known_fact(SimTime::ZERO) {
            Some(fact) => self.seek_to(SeekTarget::Fact(fact)),
            None if self.timeline().is_explored() => {
                self.stop_after_last_fact();
                self.seek_to(SeekTarget::Time(self.timeline().end()));
            }
            None => {
                self.seeking.start = self.now();
                self.seeking.pending = Some(PendingSeek::Fact);
            }
        }
    }

    /// The next notable fact, not before `earliest`, in the part of the run simulated so far.
    fn next_known_fact(&self, earliest: SimTime) -> Option<FactId> {
        let observation = self.frontier_observation();
        let (mut from, total) = (
            saturating_u32(self.observation().facts.len()),
            saturating_u32(observation.facts.len()),
        );
        let mut fact = None;
        while fact.is_none() && from < total {
            let to = from.saturating_add(self.fact_batch_size()).min(total);
            fact = notable_facts(observation, from, to)
                .into_iter()
                .find(|id| observation.facts.get(*id).is_some_and(|fact| fact.at >= earliest));
            from = to;
        }
        fact
    }

    pub(in crate::app) fn go_to_time(&mut self, at: SimTime) {
        self.stop_to_seek();
        self.seek_to(SeekTarget::Time(at));
    }

    /// Seeks to just after a fact.
    pub(in crate::app) fn go_to_fact(&mut self, fact: FactId) {
        if self.frontier_observation().facts.get(fact).is_some() {
            self.stop_to_seek();
            self.seek_to(SeekTarget::Fact(fact));
        }
    }

    pub(in crate::app) fn skip_seconds(&mut self, seconds: i64) {
        let span = Span::secs(seconds.unsigned_abs());
        let now = self.now();
        let at = if seconds < 0 {
            SimTime::ZERO + Span::nanos(now.as_nanos().saturating_sub(span.as_nanos()))
        } else {
            now + span
        };
        self.go_to_time(at);
        self.playback.on_pause =
            if seconds > 0 { PauseAction::AskPrediction } else { PauseAction::Nothing };
    }

    pub(in crate::app) fn go_to_start(&mut self) {
        self.stop_to_seek();
        self.seek_to(SeekTarget::Step(0));
    }

    pub(in crate::app) fn go_to_end(&mut self) {
        let end = self.timeline().end();
        self.go_to_time(end);
    }

    /// Seeks to a fraction of the timeline. `share` ranges from 0 (the start) to 10,000 (the end).
    pub(in crate::app) fn go_to_fraction(&mut self, share: u64) {
        let end = self.timeline().end().as_nanos();
        let nanos = u128::from(end) * u128::from(share.min(10_000)) / 10_000;
        self.go_to_time(SimTime::ZERO + Span::nanos(u64::try_from(nanos).unwrap_or(end)));
    }

    pub(in crate::app) fn change_speed(&mut self, delta: i64) {
        self.playback.pending_time = Span::ZERO;
        self.playback.fast_forward = None;
        let (now, mut speeds) =
            (self.playback.pace.hundredths_per_second().unwrap_or(0), SPEEDS.iter().copied());
        self.playback.pace = if delta > 0 {
            PlaybackSpeed::Hundredths(speeds.find(|speed| *speed > now).unwrap_or(MAX_SPEED))
        } else {
            speeds
                .rfind(|speed| *speed < now)
                .map_or(PlaybackSpeed::Facts, PlaybackSpeed::Hundredths)
        };
    }
}

pub(super) fn saturating_u32(value: usize) -> u32 {
    u32::try_from(value).unwrap_or(u32::MAX)
}
