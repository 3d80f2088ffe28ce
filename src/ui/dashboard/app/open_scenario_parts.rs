//! The parts of an open scenario's state, each for one job.

use std::collections::VecDeque;

use crate::dashboard::app::input::deferred_input::DeferredInput;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::ui_texts::Lang;

use super::input::selection::PaneNavigation;
use super::lesson_reader::PauseAction;
use super::playback::election_playback::ElectionPlayback;
use super::playback::incremental_seek::PendingSeek;
use super::playback::playback_controls::{FastForward, PlaybackSpeed};
use super::playback::traffic_animation::TrafficAnimation;

/// The selection, filter and open pages of each panel.
#[derive(Debug, Default)]
pub(super) struct Panes {
    pub(super) views: Vec<PaneNavigation>,
    pub(super) lesson: PaneNavigation,
    pub(super) causes: PaneNavigation,
    pub(super) task: PaneNavigation,
    pub(super) comparison: PaneNavigation,
}

/// How the clock moves while the run plays.
#[derive(Debug, Default)]
pub(super) struct Playback {
    pub(super) pace: PlaybackSpeed,
    pub(super) playing: bool,
    /// Elapsed real time that playback has not consumed yet.
    pub(super) pending_time: Span,
    /// Whether playback cannot keep up with its speed.
    pub(super) behind: bool,
    /// The idle period being fast-forwarded.
    pub(super) fast_forward: Option<FastForward>,
    pub(super) animation: TrafficAnimation,
    pub(super) on_pause: PauseAction,
    pub(super) election: Option<ElectionPlayback>,
    /// The start time of an election whose playback timed out without a winner.
    pub(super) last_election: Option<SimTime>,
    /// The time at which the current lesson step pauses playback.
    pub(super) stop_at: Option<SimTime>,
    /// The compared branch that is catching up, and its target time.
    pub(super) following: Option<(usize, SimTime)>,
    /// The simulation step beyond which the run is not simulated in advance.
    pub(super) max_lookahead_step: Option<u64>,
}

/// The seek in progress, and the input that waits for it.
#[derive(Debug, Default)]
pub(super) struct Seeking {
    pub(super) pending: Option<PendingSeek>,
    /// The cursor's time when the seek started.
    pub(super) start: SimTime,
    pub(super) deferred_input: VecDeque<DeferredInput>,
    /// The time at which the pending step to the next or previous event began.
    pub(super) step_origin: Option<SimTime>,
}

/// What decides whether closing the scenario needs a warning.
#[derive(Debug, Default)]
pub(super) struct Closing {
    /// Whether the user's actions were saved.
    pub(super) saved: bool,
    /// Whether a background job of the prompt may still write, so that closing the scenario would cut it off.
    pub(super) has_background_write: bool,
    /// Whether the user was warned about unsaved changes.
    pub(super) warned: bool,
    /// Whether pressing the close key again will close the scenario.
    pub(super) leaving: bool,
}

/// What is hidden so that the learner can predict or solve it.
#[derive(Debug, Default)]
pub(super) struct Spoilers {
    /// Whether future events are hidden so that the user can predict them.
    pub(super) hides_future: bool,
    /// The latest time that the user has seen.
    pub(super) reached: SimTime,
    /// The user's prediction for each bookmark, expressed as the time since the previous bookmark.
    pub(super) predictions: OrderedMap<String, Span>,
    /// The bookmarks for which a prediction was already requested.
    pub(super) prompted: OrderedSet<String>,
    /// Whether the exercise has unanswered questions. If so, timeline markers are hidden even at times that
    /// the user has already visited.
    pub(super) has_open_questions: bool,
    /// Whether the run belongs to an exercise or incident that is not solved yet.
    pub(super) is_unsolved: bool,
    /// The headline while a prediction is shown and future events must stay hidden.
    pub(super) prediction_headline: Option<String>,
}

/// The text that is shown with the run.
#[derive(Debug, Default)]
pub(super) struct Reading {
    /// Whether the scenario was opened from a chapter, to illustrate it.
    pub(super) is_reading: bool,
    /// Whether the lesson text is shown with the cluster diagram, either beside it or as one sentence below
    /// it.
    pub(super) shows_notes: bool,
    /// Whether the learner has opened an exercise's run, which then stays visible beside or around the task.
    pub(super) is_run_open: bool,
    /// The requested chapter id, and the language in which `lesson` was loaded.
    pub(super) lesson_source: (Option<String>, Lang),
    /// The user's own notes, which replace the chapter and the scenario's notes.
    pub(super) own_notes: Option<super::own_notes::OwnNotes>,
}

/// Who uses the run, besides a person who explores a scenario.
#[derive(Debug, Default)]
pub(super) struct Usage {
    /// Whether an API server exposes the timeline to clients.
    pub(super) is_served: bool,
    /// Whether this is a throwaway run for trying commands, which is not simulated ahead.
    pub(super) is_scratch: bool,
    /// Whether the run belongs to a lesson's figure, whose playback stops at the result of each election.
    pub(super) is_figure: bool,
}
