//! Incremental seeking to a time, a fact, a condition or a bookmark.
//!
//! A key press starts a seek and runs the first batch of steps, which in a small cluster completes it. Later
//! ticks run the remaining batches. Esc and Space cancel the seek and leave the cursor where it is,
//! except while a run is extended; see `deferred_input`.

use crate::dashboard::page_model::{Role, Target};
use crate::kernel::{SimTime, Span};
use crate::observe::Observation;
use crate::runner::{
    ExtensionProgress, MultiSeedEvaluation, PredicateSearch, SearchStatus, SeedPredicateIntervals,
    SeekTarget, TimeMarker, TimelinePosition, TimelinePreview,
};
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Lang, fold_case_and_diacritics};

use super::goto_parser::{self, GotoTarget};
use super::playback_controls::BATCH_STEPS;
use super::seek_to_fact::{BackwardSearch, ForwardSearch};
use crate::dashboard::app::App;
use crate::dashboard::app::lecture::StopSeek;
use crate::dashboard::app::open_scenario_state::{ComparisonBase, OpenScenario};
use crate::dashboard::app::ui_state::UiState;

/// The number of simulation steps to run per key press in a small cluster. It exceeds the checkpoint interval
/// of a million-step run, but is small enough to cause no noticeable delay.
const FIRST_BATCH_STEPS: u64 = 10 * BATCH_STEPS;
/// The maximum node count at which running `FIRST_BATCH_STEPS` steps takes no more than a frame or two.
const SMALL_CLUSTER_MAX_NODES: usize = 20;

/// A seek in progress.
#[derive(Debug)]
pub(in crate::app) enum PendingSeek {
    /// Seeks to a timeline position and optionally shows a message when that position is reached.
    To(SeekTarget, Option<SeekMessage>),
    /// The next notable fact in the part of the run that is not simulated yet.
    Fact,
    /// A stop of the lecture.
    Stop(StopSeek),
    /// The next fact that matches the filter.
    Match(Box<ForwardSearch>),
    /// Searches backward from the current time for a recorded fact.
    Before(Box<BackwardSearch>),
    /// A time at which a predicate becomes true.
    Condition(Box<PredicateSearch>),
    /// Seeks to a bookmark whose time is determined by a condition.
    Bookmark(Box<BookmarkSeek>),
    /// Computes the state at another time for comparison, without moving the timeline cursor.
    Moment(Box<TimelinePreview>, String),
    /// Evaluates a query with many random seeds, without moving the timeline cursor.
    Seeds(Box<MultiSeedEvaluation>, String),
    /// Gives the run a later end. The text names the branch that an original run needs.
    Extension(String),
}

/// A notice shown to the user.
#[derive(Clone, Debug)]
pub(in crate::app) enum SeekMessage {
    /// A message template that may include the current time.
    Key(Role, DashboardText),
    /// Preformatted text.
    Text(Role, String),
}

/// The result of a tick.
#[derive(Clone, Debug, Default)]
pub(in crate::app) struct PlaybackUpdate {
    pub(in crate::app) needs_redraw: bool,
    pub(in crate::app) message: Option<SeekMessage>,
    /// The per-seed results and their query.
    pub(in crate::app) seeds: Option<(Vec<SeedPredicateIntervals>, String)>,
}

/// The result of one batch of steps.
pub(in crate::app) enum SeekProgress {
    Pending,
    Done(PlaybackUpdate),
    /// Continue with another seek.
    Then(PendingSeek),
}

impl SeekProgress {
    pub(super) fn done_with_message(role: Role, key: DashboardText) -> SeekProgress {
        SeekProgress::done(Some(SeekMessage::Key(role, key)))
    }

    pub(in crate::app) fn done(message: Option<SeekMessage>) -> SeekProgress {
        SeekProgress::Done(PlaybackUpdate { message, ..PlaybackUpdate::default() })
    }
}

/// A search for a conditional bookmark.
#[derive(Debug)]
pub(in crate::app) struct BookmarkSeek {
    query: String,
    selected: Option<Target>,
    lang: Lang,
    origin: TimelinePosition,
}

impl OpenScenario {
    /// The number of steps that a key press may run synchronously.
    pub(in crate::app) fn first_batch_size(&self) -> u64 {
        let nodes = self.timeline().run().plan().cluster.nodes.len();
        if nodes > SMALL_CLUSTER_MAX_NODES { self.batch_size() } else { FIRST_BATCH_STEPS }
    }

    /// Starts a seek and runs its first batch.
    pub(in crate::app) fn start_seek(&mut self, seek: PendingSeek) -> PlaybackUpdate {
        self.seeking.start = self.now();
        self.seeking.pending = Some(seek);
        self.continue_seek(self.first_batch_size())
    }

    pub(in crate::app) fn seek_to(&mut self, goal: SeekTarget) {
        self.start_seek(PendingSeek::To(goal, None));
    }

    /// Runs one more batch.
    pub(super) fn continue_seek(&mut self, steps: u64) -> PlaybackUpdate {
        while let Some(mut seek) = self.seeking.pending.take() {
            match self.run_seek_batch(&mut seek, steps) {
                SeekProgress::Pending => {
                    self.seeking.pending = Some(seek);
                    break;
                }
                SeekProgress::Then(next) => self.seeking.pending = Some(next),
                SeekProgress::Done(update) => {
                    self.on_seek_finished();
                    return PlaybackUpdate { needs_redraw: true, ..update };
                }
            }
        }
        PlaybackUpdate { needs_redraw: true, ..PlaybackUpdate::default() }
    }

    fn run_seek_batch(&mut self, seek: &mut PendingSeek, steps: u64) -> SeekProgress {
        match seek {
            PendingSeek::To(goal, message) => {
                if self.timeline_mut().go_on(*goal, steps) {
                    SeekProgress::done(message.take())
                } else {
                    SeekProgress::Pending
                }
            }
            PendingSeek::Fact => self.advance_to_next_fact(steps),
            PendingSeek::Stop(search) => self.advance_to_stop(*search, steps),
            PendingSeek::Match(search) => self.advance_forward_search(search, steps),
            PendingSeek::Before(search) => self.advance_backward_search(search, steps),
            PendingSeek::Condition(search) => match self.timeline_mut().search_on(search, steps) {
                SearchStatus::NotYet => SeekProgress::Pending,
                SearchStatus::At(_) => SeekProgress::done(None),
                SearchStatus::Nothing => {
                    SeekProgress::done_with_message(Role::Bad, DashboardText::NeverHolds)
                }
            },
            PendingSeek::Bookmark(search) => self.advance_to_bookmark(search, steps),
            PendingSeek::Extension(name) => {
                if self.extend_by_batch(steps, name) == ExtensionProgress::Pending {
                    return SeekProgress::Pending;
                }
                SeekProgress::done(None)
            }
            PendingSeek::Moment(probe, name) => {
                if !probe.go_on(steps) {
                    return SeekProgress::Pending;
                }
                if let Some(observation) = probe.run().seen() {
                    let other =
                        ComparisonBase::Moment(std::mem::take(name), Box::new(observation.clone()));
                    self.compare_with(other);
                }
                SeekProgress::done(None)
            }
            PendingSeek::Seeds(runs, query) => match runs.go_on(steps) {
                Ok(None) => SeekProgress::Pending,
                Ok(Some(lines)) => {
                    let seeds = Some((lines, std::mem::take(query)));
                    SeekProgress::Done(PlaybackUpdate { seeds, ..PlaybackUpdate::default() })
                }
                Err(error) => {
                    SeekProgress::done(Some(SeekMessage::Text(Role::Bad, error.to_string())))
                }
            },
        }
    }

    fn advance_to_bookmark(&mut self, search: &BookmarkSeek, steps: u64) -> SeekProgress {
        if !self.is_large_cluster() {
            // Simulate a small cluster to its end without moving the cursor.
            let more = self.timeline_mut().explore(steps);
            return if more {
                SeekProgress::Pending
            } else {
                self.resolve_bookmark(search, true).unwrap_or(SeekProgress::Pending)
            };
        }
        for _ in 0..steps {
            let timeline = self.timeline_mut();
            timeline.go_to_frontier();
            let reached = timeline.run().bookmarks().len();
            let ended = !timeline.forward();
            if ended {
                timeline.seek(timeline.end());
            }
            if timeline.run().bookmarks().len() == reached && !ended {
                continue;
            }
            if let Some(progress) = self.resolve_bookmark(search, ended) {
                return progress;
            }
        }
        SeekProgress::Pending
    }

    /// Returns a seek operation that targets the bookmark, or `None` if the run has not reached the bookmark
    /// yet but still might.
    fn resolve_bookmark(&self, search: &BookmarkSeek, ended: bool) -> Option<SeekProgress> {
        let marks = self.marks();
        let target = goto_parser::parse_goto_target(
            &search.query,
            &marks,
            search.selected.as_ref(),
            search.lang,
        );
        match target {
            Ok(target)
                if ended || !self.may_match_pending_bookmark(&search.query, &marks, false) =>
            {
                Some(SeekProgress::Then(self.build_seek_for_target(target)))
            }
            Err(error) if ended => {
                let message = Some(SeekMessage::Text(Role::Bad, error));
                Some(SeekProgress::Then(PendingSeek::To(SeekTarget::Back(search.origin), message)))
            }
            Ok(_) | Err(_) => None,
        }
    }

    /// Whether `query` matches a bookmark that the run has not reached yet. `allow_prefix` is set if the
    /// query cannot be interpreted in any other way.
    fn may_match_pending_bookmark(
        &self,
        query: &str,
        marks: &[TimeMarker],
        allow_prefix: bool,
    ) -> bool {
        let folded = fold_case_and_diacritics(query.trim());
        let timeline = self.timeline();
        let is_reached = marks.iter().any(|mark| {
            fold_case_and_diacritics(&mark.name) == folded
                || fold_case_and_diacritics(&mark.alias) == folded
        });
        let reached = timeline.known().bookmarks();
        let names = timeline.known().plan().bookmarks.iter().enumerate();
        let mut pending = names.filter(|(number, _)| !reached.contains_key(number));
        let matches = pending.any(|(_, bookmark)| {
            let names = [
                fold_case_and_diacritics(&bookmark.name.value),
                fold_case_and_diacritics(&bookmark.alias),
            ];
            names.iter().any(|name| {
                *name == folded && !is_reached || allow_prefix && name.starts_with(&folded)
            })
        });
        matches && !folded.is_empty() && !timeline.is_explored()
    }

    fn build_seek_for_target(&self, target: GotoTarget) -> PendingSeek {
        let timeline = self.timeline();
        match target {
            GotoTarget::Time(at) => PendingSeek::To(SeekTarget::Time(at), None),
            GotoTarget::Step(step) => PendingSeek::To(SeekTarget::Step(step), None),
            GotoTarget::First(predicate) => {
                PendingSeek::Condition(Box::new(timeline.begin_search(&predicate, true)))
            }
            GotoTarget::Last(predicate) => {
                PendingSeek::Condition(Box::new(timeline.begin_search(&predicate, false)))
            }
        }
    }

    /// Returns the observed state of the run up to the latest time that has been simulated.
    pub(super) fn frontier_observation(&self) -> &Observation {
        self.timeline().known().seen().expect("the dashboard observes its runs")
    }

    /// Moves the compared branch toward the cursor. Returns true once it has caught up.
    pub(in crate::app) fn advance_compared_branch(&mut self, steps: u64) -> bool {
        let Some((number, now)) = self.lagging_branch() else {
            self.playback.following = None;
            return true;
        };
        self.playback.following = Some((number, now));
        let arrived = self.live.timeline_of_mut(number).go_on(SeekTarget::Time(now), steps);
        if arrived {
            self.playback.following = None;
        }
        arrived
    }

    /// Returns the branch that has to catch up, and its target time.
    pub(super) fn lagging_branch(&self) -> Option<(usize, SimTime)> {
        let Some(ComparisonBase::Branch(number)) = self.comparison else { return None };
        let timeline = self.live.branch(number)?.timeline();
        // The branch may end earlier than this one, which serving has extended.
        let (at, now) = (timeline.cursor().at, self.now().min(timeline.end()));
        (at != now || self.playback.following == Some((number, now))).then_some((number, now))
    }
}

impl UiState {
    /// Runs a search given on the command line to completion, so that a failure can be reported at startup.
    ///
    /// Errors: no point in the run matches the search.
    pub(in crate::app) fn finish_search(&mut self) -> Result<(), String> {
        while let Some(session) = self.session.as_mut().filter(|session| session.is_searching()) {
            let update = session.tick(Span::ZERO);
            self.try_apply_update(update)?;
        }
        Ok(())
    }

    /// Errors: the update carries an error message.
    fn try_apply_update(&mut self, update: PlaybackUpdate) -> Result<(), String> {
        match &update.message {
            Some(message @ (SeekMessage::Key(Role::Bad, _) | SeekMessage::Text(Role::Bad, _))) => {
                Err(self.format_seek_message(message).1)
            }
            Some(_) | None => {
                self.apply_update(update);
                Ok(())
            }
        }
    }

    fn format_seek_message(&self, message: &SeekMessage) -> (Role, String) {
        match message {
            SeekMessage::Text(role, text) => (*role, text.clone()),
            SeekMessage::Key(role, key) => {
                let at = self.format_current_time();
                (*role, self.words().fill(*key, &[("at", at)]))
            }
        }
    }

    /// Shows the update's message and seed results. Returns true if the screen changed.
    pub(in crate::app) fn apply_update(&mut self, update: PlaybackUpdate) -> bool {
        if let Some(message) = &update.message {
            let (role, text) = self.format_seek_message(message);
            self.notify(role, text);
        }
        if let Some((lines, query)) = update.seeds {
            self.show_seed_results(&lines, &query);
        }
        update.needs_redraw || update.message.is_some()
    }

    /// Cancels a running seed query when another prompt opens.
    pub(in crate::app) fn cancel_seed_query(&mut self) {
        let is_seed_query = |session: &&mut Box<OpenScenario>| {
            matches!(session.seeking.pending, Some(PendingSeek::Seeds(..)))
        };
        if self.overlay.is_some() && self.session.as_mut().filter(is_seed_query).is_some() {
            self.stop_playback();
        }
    }

    /// Stops playback or seeking. Returns false if neither was active.
    pub(in crate::app) fn stop_playback(&mut self) -> bool {
        let Some(session) = &mut self.session else { return false };
        let (was_playing, was_seeking) =
            (session.playback.playing, session.seeking.pending.is_some());
        let in_election = session.playback.election.is_some();
        session.stop();
        // Keep the election on screen if the user pauses during it.
        session.playback.animation.stepped = in_election;
        if was_seeking {
            let (role, text) = self
                .format_seek_message(&SeekMessage::Key(Role::Warning, DashboardText::StoppedHere));
            self.notify(role, text);
        }
        was_playing || was_seeking
    }

    pub(in crate::app) fn toggle_playback(&mut self) {
        if !self.stop_playback()
            && let Some(session) = &mut self.session
        {
            session.play();
            self.focus_run_if_narrow();
        }
    }
}

impl App {
    /// Seeks to the position that the user typed.
    ///
    /// Errors: a message that explains why the query is invalid.
    pub(in crate::app) fn go_to_query(&mut self, query: &str) -> Result<(), String> {
        let lang = self.ui.display.lang;
        let selected = self.selected_target();
        let Some(session) = &mut self.ui.session else { return Ok(()) };
        let marks = session.marks();
        let target = goto_parser::parse_goto_target(query, &marks, selected.as_ref(), lang);
        let seek = if session.may_match_pending_bookmark(query, &marks, target.is_err()) {
            let (query, origin) = (query.to_owned(), session.timeline().cursor());
            PendingSeek::Bookmark(Box::new(BookmarkSeek { query, selected, lang, origin }))
        } else {
            session.build_seek_for_target(target?)
        };
        session.stop_to_seek();
        let update = session.start_seek(seek);
        self.ui.try_apply_update(update)
    }
}
