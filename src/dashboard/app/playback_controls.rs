//! Playback controls: playing, stepping and jumping in time.
//!
//! Every way is gone in bites (see `journey`), so that the screen and the keys live on while a big
//! cluster runs; between keys the rest of a small scenario is played ahead, which makes every later
//! way short.

use crate::dashboard::notable_facts::interesting;
use crate::dashboard::page_model::Role;
use crate::kernel::{SimTime, Span};
use crate::lab::{Goal, Mark, MarkKind};
use crate::observe::FactId;
use crate::texts::dashboard::general::Say;

use super::incremental_seek::{Chase, Said, Told};
use super::lesson_reader::Then;
use super::open_scenario_state::Stage;

/// Steps of one bite: some milliseconds of work.
pub(super) const BITE: u64 = 4_000;
/// The same in a large cluster, where a step costs several times as much: mostly one to six
/// milliseconds at 5,000 nodes (`cargo bench --bench dashboard`), which leaves the frame to the page.
const BITE_LARGE: u64 = 500;
/// In the pace of facts, one comes every so often of real time.
const FACT_EVERY: Span = Span::millis(1_500);
/// Where nothing happens for longer than this, time is seen to run.
const SILENCE: Span = Span::secs(3);
/// So long does a silence take, however long it is.
const GLIDE: Span = Span::millis(2_500);
/// Paces in virtual hundredths of a second per real second.
const PACES: &[u64] = &[10, 100, 500, 1_000, 3_000, 6_000, 30_000, FASTEST];
const FASTEST: u64 = 60_000;

/// How fast a run plays.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pace {
    /// One interesting fact after the other: waiting bores nobody.
    Facts,
    /// Virtual hundredths of a second per real second.
    Hundredths(u64),
}

/// A silence that runs by; what ends it, unless it is the beginning of a lesson.
#[derive(Clone, Copy, Debug)]
pub(super) struct Glide {
    from: SimTime,
    to: SimTime,
    fact: Option<FactId>,
}

impl Default for Pace {
    fn default() -> Self {
        Pace::Hundredths(500)
    }
}

impl Pace {
    /// Virtual hundredths of a second per real second.
    pub(super) fn hundredths(self) -> Option<u64> {
        match self {
            Pace::Facts => None,
            Pace::Hundredths(hundredths) => Some(hundredths),
        }
    }

    /// A multiple of real time, at most the fastest pace.
    pub(super) fn times(factor: u32) -> Pace {
        Pace::Hundredths((u64::from(factor) * 100).min(FASTEST))
    }
}

impl Stage {
    pub(super) fn is_chasing(&self) -> bool {
        self.chase.is_some() || self.lags().is_some() || self.foresees().is_some()
    }

    /// Whether a moment is looked for that may not be there.
    pub(super) fn is_searching(&self) -> bool {
        matches!(self.chase, Some(Chase::Condition(_) | Chase::Bookmark(_)))
    }

    pub(super) fn is_busy(&self) -> bool {
        self.playing || self.is_chasing() || self.explores()
    }

    /// Whether there is something left to play ahead. Every write of a client would discard it.
    fn explores(&self) -> bool {
        let is_wanted = !self.is_large() && !self.is_served && !self.is_scratch;
        let is_allowed = self.ahead_max.is_none_or(|most| self.timeline().frontier().step < most);
        is_wanted && is_allowed && !self.timeline().is_explored()
    }

    /// Steps of one bite.
    pub(super) fn bite(&self) -> u64 {
        if self.is_large() { BITE_LARGE } else { BITE }
    }

    /// Whether the last bite of what plays was too small for its pace.
    pub(super) fn is_behind(&self) -> bool {
        self.playing && self.behind
    }

    /// Real time passed.
    pub(super) fn tick(&mut self, passed: Span) -> Told {
        if self.chase.is_some() {
            return self.go_on(self.bite());
        }
        let moved = true;
        if self.lags().is_some() {
            // What is compared keeps step.
            self.follow(self.bite());
        } else if let Some(number) = self.foresees() {
            let steps = self.bite();
            self.branches[number].timeline.explore(steps);
        } else if self.playing {
            return self.play_on(passed);
        } else if self.explores() {
            let steps = self.bite();
            self.timeline_mut().explore(steps);
        } else {
            return Told::default();
        }
        Told { moved, ..Told::default() }
    }

    fn play_on(&mut self, passed: Span) -> Told {
        let moved = self.moves.pass(passed);
        if let Some(votes) = self.votes {
            return self.play_votes(votes, passed, moved);
        }
        let before = count(self.seen().facts.len());
        let told = self.play_at_pace(passed, moved);
        self.begin_votes(before);
        if self.votes.is_some() { Told { moved: true, ..Told::default() } } else { told }
    }

    fn play_at_pace(&mut self, passed: Span, moved: bool) -> Told {
        self.waited += passed;
        self.behind = false;
        let end = self.timeline().end();
        let Some(hundredths) = self.pace.hundredths() else {
            return Told { moved: self.play_facts() || moved, ..Told::default() };
        };
        let virtual_nanos = self.waited.as_nanos().saturating_mul(hundredths) / 100;
        self.waited = Span::ZERO;
        let mut to = (self.now() + Span::nanos(virtual_nanos)).min(end);
        if let Some(mark) = self.stops_at(to) {
            to = mark;
            self.playing = false;
        }
        let steps = if self.is_large() { BITE_LARGE } else { 4 * BITE };
        let there = self.timeline_mut().go_on(Goal::Time(to), steps);
        self.behind = !there;
        if !there && !self.playing {
            // It stops at the very bookmark.
            self.chase = Some(Chase::To(Goal::Time(to), None));
        }
        let mut told = Told { moved: moved || !self.playing, ..Told::default() };
        if there && self.now() >= end && !self.can_extend() {
            told.moved = true;
            self.playing = false;
            told.said = Some(Said::Key(Role::Warning, Say::AtTheEnd));
        }
        told
    }

    /// From fact to fact; true when the run moved.
    fn play_facts(&mut self) -> bool {
        if let Some(glide) = self.glide {
            let part = self.waited.as_nanos().min(GLIDE.as_nanos());
            if part < GLIDE.as_nanos() {
                let way = u128::from(glide.to.since(glide.from).as_nanos());
                let way = way * u128::from(part) / u128::from(GLIDE.as_nanos());
                let to = glide.from + Span::nanos(u64::try_from(way).unwrap_or(0));
                let steps = self.first_bite();
                self.timeline_mut().go_on(Goal::Time(to), steps);
                return true;
            }
            (self.glide, self.waited) = (None, Span::ZERO);
            self.set_out_to(glide.fact.map_or(Goal::Time(glide.to), Goal::Fact));
            self.arrive_since(glide.from);
            return true;
        }
        if self.waited < FACT_EVERY {
            return false;
        }
        if let Some(to) = self.prologue() {
            // How the cluster comes up is another lesson.
            self.waited = Span::ZERO;
            self.glide = Some(Glide { from: self.now(), to, fact: None });
            return true;
        }
        let next = self.next_known_fact();
        if next.is_none() && self.explores() {
            // How long the silence will be is known when it was played.
            let steps = self.bite();
            self.timeline_mut().explore(steps);
            return true;
        }
        self.waited = Span::ZERO;
        let next = next.and_then(|fact| Some((fact, self.known_seen().facts.get(fact)?.at)));
        let from = self.now();
        match next {
            // A long silence is felt: time runs fast, but it runs.
            Some((fact, to)) if to.since(from) > SILENCE => {
                self.glide = Some(Glide { from, to, fact: Some(fact) });
            }
            Some(_) | None => self.seek_fact(),
        }
        true
    }

    /// Beside a lesson, playing stops at bookmarks: there it has something to say. API clients
    /// expect the clock to go on.
    fn stops_at(&self, to: SimTime) -> Option<SimTime> {
        if let Some(at) = self.stop_at {
            return (at <= to).then_some(at);
        }
        self.lesson.as_ref().filter(|_| !self.is_served)?;
        let now = self.now();
        let marks = self.timeline().marks();
        let told = marks.iter().filter(|mark| mark.kind == MarkKind::Bookmark);
        told.map(|mark| mark.at).find(|at| *at > now && *at <= to)
    }

    /// A way is over; a run that plays from fact to fact stops where its lesson has something to
    /// say, and at the end.
    pub(super) fn arrive(&mut self) {
        self.arrive_since(self.left_at);
    }

    pub(super) fn arrive_since(&mut self, before: SimTime) {
        if !self.playing {
            return;
        }
        let now = self.now();
        let is_told =
            |mark: &Mark| mark.kind == MarkKind::Bookmark && mark.at > before && mark.at <= now;
        if self.lesson.is_some() && self.timeline().marks().iter().any(is_told) {
            self.playing = false;
        }
        if now >= self.timeline().end() {
            self.playing = false;
        }
    }

    pub(super) fn stop(&mut self) {
        self.moves.stepped = false;
        (self.votes, self.then) = (None, Then::default());
        self.playing = false;
        self.glide = None;
        self.chase = None;
        self.waited = Span::ZERO;
    }

    pub(super) fn play(&mut self) {
        if self.now() >= self.timeline().end() {
            self.timeline_mut().seek(SimTime::ZERO);
        }
        (self.playing, self.then) = (true, Then::Tell);
        // The first fact comes at once: whoever presses play sees that something plays.
        self.waited = if self.pace == Pace::Facts { FACT_EVERY } else { Span::ZERO };
    }

    pub(super) fn forward(&mut self) {
        self.stop();
        self.moves.stepped = self.timeline_mut().forward();
    }

    pub(super) fn back(&mut self) {
        self.stop();
        self.moves.stepped = true;
        if let Some(step) = self.timeline().cursor().step.checked_sub(1) {
            self.set_out_to(Goal::Step(step));
        }
    }

    pub(super) fn next_fact(&mut self) {
        self.stop();
        (self.moves.stepped, self.then) = (true, Then::Ask);
        self.seek_fact();
    }

    /// Sought among what is known, chased beyond it.
    fn seek_fact(&mut self) {
        match self.next_known_fact() {
            Some(wanted) => self.set_out_to(Goal::Fact(wanted)),
            None if self.timeline().is_explored() => self.go_end(),
            None => {
                self.left_at = self.now();
                self.chase = Some(Chase::Fact);
            }
        }
    }

    /// The next interesting fact, as far as was played.
    fn next_known_fact(&self) -> Option<FactId> {
        let known = self.known_seen();
        let (mut from, all) = (count(self.seen().facts.len()), count(known.facts.len()));
        let mut wanted = None;
        while wanted.is_none() && from < all {
            let to = from.saturating_add(self.fact_page()).min(all);
            wanted = interesting(known, from, to).into_iter().next();
            from = to;
        }
        wanted
    }

    /// Whether a moment lies in what was played.
    pub(super) fn knows(&self, at: SimTime) -> bool {
        at <= self.timeline().frontier().at || !self.is_large() && self.timeline().is_explored()
    }

    pub(super) fn go(&mut self, at: SimTime) {
        self.stop();
        self.set_out_to(Goal::Time(at));
    }

    /// To where a fact has just happened.
    pub(super) fn go_fact(&mut self, wanted: FactId) {
        if self.known_seen().facts.get(wanted).is_some() {
            self.stop();
            self.set_out_to(Goal::Fact(wanted));
        }
    }

    /// Seconds on or back.
    pub(super) fn go_by(&mut self, seconds: i64) {
        let span = Span::secs(seconds.unsigned_abs());
        let now = self.now();
        let at = if seconds < 0 {
            SimTime::ZERO + Span::nanos(now.as_nanos().saturating_sub(span.as_nanos()))
        } else {
            now + span
        };
        self.go(at);
        self.then = if seconds > 0 { Then::Ask } else { Then::Nothing };
    }

    pub(super) fn go_begin(&mut self) {
        self.stop();
        self.set_out_to(Goal::Step(0));
    }

    pub(super) fn go_end(&mut self) {
        let end = self.timeline().end();
        self.go(end);
    }

    /// To a share of the whole, of 10,000.
    pub(super) fn go_share(&mut self, share: u64) {
        let end = self.timeline().end().as_nanos();
        let nanos = u128::from(end) * u128::from(share.min(10_000)) / 10_000;
        self.go(SimTime::ZERO + Span::nanos(u64::try_from(nanos).unwrap_or(end)));
    }

    pub(super) fn change_pace(&mut self, by: i64) {
        self.waited = Span::ZERO;
        self.glide = None;
        let (now, mut paces) = (self.pace.hundredths().unwrap_or(0), PACES.iter().copied());
        self.pace = if by > 0 {
            Pace::Hundredths(paces.find(|pace| *pace > now).unwrap_or(FASTEST))
        } else {
            paces.rfind(|pace| *pace < now).map_or(Pace::Facts, Pace::Hundredths)
        };
    }

    /// Every mark of the current branch.
    pub(super) fn marks(&self) -> Vec<Mark> {
        self.timeline().marks()
    }
}

pub(super) fn count(of: usize) -> u32 {
    u32::try_from(of).unwrap_or(u32::MAX)
}
