//! Plays part of a run during a lesson, sped up so that it takes only a few seconds.

use crate::course::chapter::chapter_source;
use crate::course::lesson_progress::AnswerOutcome;
use crate::course::lesson_steps::{LessonStep, WatchStep};
use crate::course::script_end::ends_script;
use crate::dashboard::app::input::selection::PaneNavigation;
use crate::dashboard::app::open_scenario_state::{
    LoadedScenario, OpenScenario, load_builtin_scenario, short_name,
};
use crate::dashboard::app::playback::playback_controls::PlaybackSpeed;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::screen_model::Focus;
use crate::kernel::{SimTime, Span};
use crate::scenario::scalar_types::Duration;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

use super::LessonNavigator;
use super::guided_path::{EntryDirection, GuidedPath};

/// How long before its bookmark a scene starts. `SHORT_LEAD_IN` applies instead if the scene stops more than
/// `SHORT_LEAD_IN` after its bookmark.
const LEAD_IN: Span = Span::secs(10);
const SHORT_LEAD_IN: Span = Span::secs(1);
/// The maximum real time for playing a whole interval.
const MAX_PLAYBACK_MILLIS: u64 = 12_000;

/// The playback state of a step. If `plays` is false, the cursor jumps to the end of the interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WatchPhase {
    /// Simulating ahead until the step's target time is known.
    Finding { plays: bool },
    /// Seeking to the start or the end of the interval.
    Seeking { to: SimTime, plays: bool },
    /// Playing at a constant speed until `segment_end`.
    Playing { from: SimTime, segment_end: SimTime, to: SimTime },
    /// Playback has finished, or the step has no run.
    Idle,
}

impl WatchPhase {
    pub(super) fn is_seeking(self) -> bool {
        matches!(self, WatchPhase::Finding { .. } | WatchPhase::Seeking { .. })
    }

    /// Whether playback is pending or in progress, in which case the result stays hidden.
    pub(super) fn is_watching(self) -> bool {
        match self {
            WatchPhase::Finding { plays } | WatchPhase::Seeking { plays, .. } => plays,
            WatchPhase::Playing { .. } => true,
            WatchPhase::Idle => false,
        }
    }
}

impl OpenScenario {
    /// Resolves a bookmark name or a time, defaulting to the end of the run. Returns `None` while the
    /// bookmark may still be reached.
    pub(crate) fn resolve_time(&self, name: Option<&str>) -> Option<SimTime> {
        let (timeline, name) = (self.timeline(), name.unwrap_or_default());
        let bookmark =
            timeline.run().plan().bookmarks.iter().find(|bookmark| bookmark.is_called(name));
        let planned = match bookmark {
            Some(bookmark) => bookmark.at.as_ref().map(|at| at.value),
            None => name.parse::<Duration>().ok(),
        };
        let reached = || self.marks().iter().find(|mark| mark.is_called(name)).map(|mark| mark.at);
        let fallback = (bookmark.is_none() || timeline.is_explored()).then(|| timeline.end());
        let at = planned.map(|at| SimTime::ZERO + at.0).or_else(reached).or(fallback);
        at.map(|at| at.min(timeline.end()))
    }

    /// Sets the playback speed for the segment up to the next timeline marker, and returns that marker's
    /// time. Each segment plays for a few seconds, so a crash is visible even if a long wait follows it.
    fn set_segment_speed(&mut self, from: SimTime, to: SimTime) -> SimTime {
        let (now, min_gap) = (self.now(), Span::nanos(to.since(from.min(to)).as_nanos() / 50));
        let mut ends: Vec<SimTime> = self.marks().iter().map(|mark| mark.at).collect();
        ends.retain(|at| from + min_gap < *at && *at + min_gap < to);
        ends.dedup_by(|next, before| *next <= *before + min_gap);
        let segment_end = ends.iter().copied().find(|at| *at > now).unwrap_or(to);
        let length = segment_end.since(now.min(segment_end));
        let preferred = match length.as_secs() {
            0..30 => 2_500,
            30..120 => 3_500,
            _ => 6_000,
        };
        let segments = u64::try_from(ends.len() + 1).unwrap_or(1);
        let millis = preferred.min(MAX_PLAYBACK_MILLIS / segments).max(1);
        self.playback.pace =
            PlaybackSpeed::Hundredths((length.as_nanos() / 10_000 / millis).max(1));
        segment_end
    }
}

impl LessonNavigator {
    /// Opens a built-in scenario for the current step and extends its run by `extension`.
    pub(super) fn open_step_scenario(&mut self, ui: &mut UiState, scenario: &str, extension: Span) {
        let current = self.guide.as_ref().and_then(|guide| guide.current_step().scene());
        let seed = current.and_then(|(.., marks)| marks.seed);
        let built = load_builtin_scenario(scenario, ui.display.lang).and_then(|opened| {
            let mut opened = opened.with_seed(seed);
            if extension != Span::ZERO {
                let plan = std::sync::Arc::make_mut(&mut opened.plan);
                plan.until += extension;
                // The source text no longer matches the run.
                opened.text = None;
            }
            // An empty id matches no chapter. This hides the lesson panel, which the guided path replaces.
            OpenScenario::new(LoadedScenario { lesson: Some(String::new()), ..opened })
                .map_err(|error| error.to_string())
        });
        match (built, &mut self.guide) {
            (Ok(mut session), _) => {
                session.scenes.seed = seed;
                session.spoilers.hides_future = true;
                ui.session = Some(Box::new(session));
            }
            (Err(error), Some(guide)) => {
                let first = error.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
                guide.error = Some(GuidedPathText::NoRun.fill(ui.display.lang, &[("why", first)]));
            }
            (Err(_), None) => {}
        }
    }

    pub(super) fn begin_watching(
        &mut self,
        ui: &mut UiState,
        watch: &WatchStep,
        direction: EntryDirection,
    ) {
        let cached = self.guide.as_mut().and_then(|guide| guide.cached_session.take());
        ui.session = cached.filter(|session| {
            short_name(session.name()) == watch.scenario && session.scenes.seed == watch.marks.seed
        });
        match &mut ui.session {
            Some(session) => {
                (session.focus, session.explained, session.comparison) = (Focus::Main, None, None);
                session.panes.views.iter_mut().for_each(|pane| *pane = PaneNavigation::default());
            }
            None => self.open_step_scenario(ui, &watch.scenario, Span::ZERO),
        }
        if let (Some(guide), Some(session)) = (&mut self.guide, &mut ui.session) {
            session.show_scene_view(watch.marks.view.as_deref());
            guide.phase = WatchPhase::Finding { plays: direction == EntryDirection::Forward };
        }
    }

    /// Jumps to the end of the interval.
    pub(super) fn fast_forward(&mut self) {
        if let Some(guide) = &mut self.guide {
            guide.phase = WatchPhase::Finding { plays: false };
        }
        self.record_prediction();
    }

    /// Records the result of the learner's prediction, unless an earlier result was already recorded.
    fn record_prediction(&mut self) {
        let Some(guide) = &self.guide else { return };
        let LessonStep::Watch(WatchStep { answers: Some(prediction), .. }) = guide.current_step()
        else {
            return;
        };
        let record = self.lessons.of(&guide.lesson.front_matter.id);
        let Some(guess) = record.guesses.get(&prediction.name).copied() else { return };
        let outcome = prediction
            .correct
            .map_or(AnswerOutcome::Made, |right| AnswerOutcome::of(right == guess));
        record.predictions.entry(prediction.name.clone()).or_insert(outcome);
        self.unsaved.lessons = true;
    }

    /// Simulates toward the step's target time. Only a tick does this, so that a key press never waits.
    /// Returns true if the phase changed.
    pub(crate) fn find_step_time(&mut self, ui: &mut UiState) -> bool {
        let (Some(guide), Some(session)) = (&mut self.guide, &mut ui.session) else { return false };
        let before @ WatchPhase::Finding { plays } = guide.phase else { return false };
        guide.phase = guide.resolve_step_time(session, plays, ui.display.lang);
        guide.phase != before
    }

    /// Returns true if the phase changed.
    pub(super) fn advance_watch_phase(&mut self, ui: &mut UiState) -> bool {
        let (Some(guide), Some(session)) = (&mut self.guide, &mut ui.session) else { return false };
        let before = guide.phase;
        guide.phase = match before {
            WatchPhase::Seeking { .. } | WatchPhase::Playing { .. }
                if session.seeking.pending.is_some() =>
            {
                before
            }
            WatchPhase::Seeking { to, plays: true } if session.now() < to => {
                let from = session.now();
                session.playback.stop_at = Some(to);
                let segment_end = session.set_segment_speed(from, to);
                session.play();
                WatchPhase::Playing { from, segment_end, to }
            }
            // Wait for the playback of a Raft election to finish.
            WatchPhase::Playing { .. } if session.playback.election.is_some() => before,
            WatchPhase::Playing { from, segment_end, to } if session.now() < to => {
                let segment_end = if session.now() < segment_end {
                    segment_end
                } else {
                    session.set_segment_speed(from, to)
                };
                WatchPhase::Playing { from, segment_end, to }
            }
            WatchPhase::Seeking { .. } | WatchPhase::Playing { .. } => {
                session.stop();
                (session.playback.stop_at, session.playback.pace) =
                    (None, PlaybackSpeed::default());
                WatchPhase::Idle
            }
            WatchPhase::Finding { .. } | WatchPhase::Idle => before,
        };
        let has_changed = guide.phase != before;
        if has_changed && guide.phase == WatchPhase::Idle {
            // Clear the "The run is over" notice, which would cover the lesson text.
            ui.notice = None;
            self.record_prediction();
        }
        has_changed
    }
}

impl GuidedPath {
    /// Finds the step's target time, and starts seeking once it is known.
    fn resolve_step_time(
        &mut self,
        session: &mut OpenScenario,
        plays: bool,
        lang: Lang,
    ) -> WatchPhase {
        let lesson = std::sync::Arc::clone(&self.lesson);
        let step = lesson.steps.get(self.step);
        let Some((_, name, marks)) = step.and_then(LessonStep::scene) else {
            return WatchPhase::Idle;
        };
        let (from, is_result) = if let Some(LessonStep::Watch(watch)) = step {
            (watch.from, watch.answers.is_some())
        } else {
            (None, false)
        };
        let steps = session.batch_size();
        let Some(bookmark) = session.resolve_time(name) else {
            session.timeline_mut().explore(steps);
            return WatchPhase::Finding { plays };
        };
        // The frame search runs within a single tick, and in the original run even after a fork. So simulate that
        // run up to the bookmark in earlier ticks.
        let original = session.live.timeline_of_mut(0);
        if !marks.shows.is_empty() && original.frontier().at < bookmark && original.explore(steps) {
            return WatchPhase::Finding { plays };
        }
        let (page, ..) = chapter_source(&lesson.front_matter.id, lang).unwrap_or_default();
        let to = session.find_frame(bookmark, marks, lang).unwrap_or_else(|message| {
            self.error = Some(format!("{page}:{}: {message}", marks.line));
            bookmark
        });
        if matches!(step, Some(LessonStep::Kubectl(_))) && ends_script(&page, marks) {
            session.end_script_keeping_layer(to);
        }
        let now = session.now();
        let lead_in = if to > bookmark + SHORT_LEAD_IN { SHORT_LEAD_IN } else { LEAD_IN };
        let first = from.filter(|from| *from < to);
        let start = match (plays, first) {
            (false, _) => to,
            // Continue from the previous step.
            (true, _) if now > SimTime::ZERO && now <= to && !marks.rewinds => {
                now.max(first.unwrap_or(now))
            }
            (true, Some(from)) => from,
            (true, None) if is_result => SimTime::ZERO,
            (true, None) => bookmark.saturating_sub(lead_in),
        };
        session.go_to_time(start);
        WatchPhase::Seeking { to, plays }
    }
}
