//! Plays a stretch of a run on the guided path, in a few seconds however long it is.

use crate::course::lesson_progress::AnswerOutcome;
use crate::course::lesson_steps::{LessonStep, WatchStep};
use crate::dashboard::app::open_scenario_state::{Opened, Stage, from_shelf, short_name};
use crate::dashboard::app::playback_controls::Pace;
use crate::dashboard::app::selection::Pane;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::screen_model::Focus;
use crate::kernel::{SimTime, Span};
use crate::scenario::scalar_types::Duration;
use crate::texts::Key as _;
use crate::texts::dashboard::guided_path::Path;

use super::Lessons;
use super::guided_path::Way;

/// A passage without a stage is watched from so long before its moment.
const LEAD_IN: Span = Span::secs(10);
/// The real time of a whole stretch, at most \[ms\].
const STRETCH_MILLIS: u64 = 12_000;

/// How far the step's run is. With `plays` the stretch is watched; without, its end is sought.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    /// The run is played ahead until the step's moment is known.
    Finding { plays: bool },
    /// The cursor is on its way to where the stretch begins, or ends.
    Seeking { to: SimTime, plays: bool },
    /// It plays; the pace holds until `leg`.
    Playing { from: SimTime, leg: SimTime, to: SimTime },
    /// It has arrived, or the step has no run.
    Still,
}

impl Phase {
    pub(super) fn is_seeking(self) -> bool {
        matches!(self, Phase::Finding { .. } | Phase::Seeking { .. })
    }

    /// Whether the stretch is still to be watched, so that nothing is said of its end.
    pub(super) fn is_watching(self) -> bool {
        match self {
            Phase::Finding { plays } | Phase::Seeking { plays, .. } => plays,
            Phase::Playing { .. } => true,
            Phase::Still => false,
        }
    }
}

impl Stage {
    /// The moment of a bookmark or a time, else the end; none while the bookmark may still come.
    fn moment_called(&self, word: Option<&str>) -> Option<SimTime> {
        let (timeline, word) = (self.timeline(), word.unwrap_or_default());
        let bookmark = timeline.run().plan().bookmarks.iter().find(|own| own.is_called(word));
        let planned = match bookmark {
            Some(bookmark) => bookmark.at.as_ref().map(|at| at.value),
            None => word.parse::<Duration>().ok(),
        };
        let reached = || self.marks().iter().find(|mark| mark.is_called(word)).map(|mark| mark.at);
        let never = (bookmark.is_none() || timeline.is_explored()).then(|| timeline.end());
        let at = planned.map(|at| SimTime::ZERO + at.0).or_else(reached).or(never);
        at.map(|at| at.min(timeline.end()))
    }

    /// Sets the pace for the way to the next mark, which it returns. Each such way takes a few
    /// seconds, so that a crash is not over in a blink because a long wait follows it.
    fn pace_leg(&mut self, from: SimTime, to: SimTime) -> SimTime {
        let (now, least) = (self.now(), Span::nanos(to.since(from.min(to)).as_nanos() / 50));
        let mut ends: Vec<SimTime> = self.marks().iter().map(|mark| mark.at).collect();
        ends.retain(|at| from + least < *at && *at + least < to);
        ends.dedup_by(|next, before| *next <= *before + least);
        let leg = ends.iter().copied().find(|at| *at > now).unwrap_or(to);
        let length = leg.since(now.min(leg));
        let wanted = match length.as_secs() {
            0..30 => 2_500,
            30..120 => 3_500,
            _ => 6_000,
        };
        let legs = u64::try_from(ends.len() + 1).unwrap_or(1);
        let millis = wanted.min(STRETCH_MILLIS / legs).max(1);
        self.pace = Pace::Hundredths((length.as_nanos() / 10_000 / millis).max(1));
        leg
    }
}

impl Lessons {
    /// Opens a built-in scenario for the current step, `longer` than it is written.
    pub(super) fn open_for_step(&mut self, ui: &mut UiState, scenario: &str, longer: Span) {
        let built = from_shelf(scenario, ui.look.lang).and_then(|mut opened| {
            if longer != Span::ZERO {
                let plan = std::sync::Arc::make_mut(&mut opened.plan);
                plan.until += longer;
                // The text would not play this run.
                opened.text = None;
            }
            // No chapter has an empty id: the path tells the lesson, and the panel stays away.
            Stage::new(Opened { lesson: Some(String::new()), ..opened })
                .map_err(|it| it.to_string())
        });
        match (built, &mut self.guide) {
            (Ok(stage), _) => ui.stage = Some(Box::new(Stage { secret: true, ..stage })),
            (Err(why), Some(guide)) => {
                let first = why.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
                guide.trouble = Some(Path::NoRun.fill(ui.look.lang, &[("why", first)]));
            }
            (Err(_), None) => {}
        }
    }

    pub(super) fn begin_watching(&mut self, ui: &mut UiState, watch: &WatchStep, way: Way) {
        let parked = self.guide.as_mut().and_then(|guide| guide.parked.take());
        ui.stage = parked.filter(|stage| short_name(&stage.name) == watch.scenario);
        match &mut ui.stage {
            Some(stage) => {
                (stage.focus, stage.why, stage.other) = (Focus::Main, None, None);
                stage.panes.iter_mut().for_each(|pane| *pane = Pane::default());
            }
            None => self.open_for_step(ui, &watch.scenario, Span::ZERO),
        }
        if let (Some(guide), true) = (&mut self.guide, ui.stage.is_some()) {
            guide.phase = Phase::Finding { plays: way == Way::Forward };
        }
    }

    /// Goes to the end of the stretch without playing it.
    pub(super) fn fast_forward(&mut self) {
        if let Some(guide) = &mut self.guide {
            guide.phase = Phase::Finding { plays: false };
        }
        self.record_prediction();
    }

    /// The first guess whose result is shown counts.
    fn record_prediction(&mut self) {
        let Some(guide) = &self.guide else { return };
        let LessonStep::WatchStep(WatchStep { answers: Some(asked), .. }) = guide.current() else {
            return;
        };
        let record = self.lessons.of(&guide.lesson.front_matter.id);
        let Some(guess) = record.guesses.get(&asked.name).copied() else { return };
        let outcome =
            asked.correct.map_or(AnswerOutcome::Made, |right| AnswerOutcome::of(right == guess));
        record.predictions.entry(asked.name.clone()).or_insert(outcome);
        self.unsaved.lessons = true;
    }

    /// Takes the step's run one phase on, where it can. True when it did.
    pub(super) fn follow_run(&mut self, ui: &mut UiState) -> bool {
        let (Some(guide), Some(stage)) = (&mut self.guide, &mut ui.stage) else { return false };
        let before = guide.phase;
        guide.phase = match before {
            Phase::Finding { plays } => find(stage, guide.current(), plays),
            Phase::Seeking { .. } | Phase::Playing { .. } if stage.chase.is_some() => before,
            Phase::Seeking { to, plays: true } if stage.now() < to => {
                let from = stage.now();
                stage.stop_at = Some(to);
                let leg = stage.pace_leg(from, to);
                stage.play();
                Phase::Playing { from, leg, to }
            }
            // An election is watched to its end.
            Phase::Playing { .. } if stage.votes.is_some() => before,
            Phase::Playing { from, leg, to } if stage.now() < to => {
                let leg = if stage.now() < leg { leg } else { stage.pace_leg(from, to) };
                Phase::Playing { from, leg, to }
            }
            Phase::Seeking { .. } | Phase::Playing { .. } => {
                stage.stop();
                (stage.stop_at, stage.pace) = (None, Pace::default());
                Phase::Still
            }
            Phase::Still => before,
        };
        let has_changed = guide.phase != before;
        if has_changed && guide.phase == Phase::Still {
            // "The run is over" would cover the text.
            ui.notice = None;
            self.record_prediction();
        }
        has_changed
    }
}

/// Looks for the step's moment, and sets out once it is known.
fn find(stage: &mut Stage, step: &LessonStep, plays: bool) -> Phase {
    let (word, from, is_result) = match step {
        LessonStep::WatchStep(watch) => (watch.to.as_deref(), watch.from, watch.answers.is_some()),
        LessonStep::Kubectl(commands) => (Some(commands.moment.bookmark.as_str()), None, false),
        LessonStep::Read(_)
        | LessonStep::Predict(_)
        | LessonStep::Exercise(_)
        | LessonStep::Question(_)
        | LessonStep::Summary => {
            return Phase::Still;
        }
    };
    let Some(to) = stage.moment_called(word) else {
        let steps = stage.bite();
        stage.timeline_mut().explore(steps);
        return Phase::Finding { plays };
    };
    let now = stage.now();
    let lead_in = SimTime::ZERO + Span::nanos(to.as_nanos().saturating_sub(LEAD_IN.as_nanos()));
    let first = from.filter(|from| *from < to);
    let start = match (plays, first) {
        (false, _) => to,
        // The run goes on from the step before.
        (true, _) if now > SimTime::ZERO && now <= to => now.max(first.unwrap_or(now)),
        (true, Some(from)) => from,
        (true, None) if is_result => SimTime::ZERO,
        (true, None) => lead_in,
    };
    stage.go(start);
    Phase::Seeking { to, plays }
}
