//! Shows a chapter next to the run, asks for a prediction before an event, and hides the answer until the event
//! occurs.
//!
//! Here the user controls playback, and the current time selects the passage. In a guided lesson (see
//! `lessons`), the current step controls playback. Both show the same passages and stop at the same frames.

use std::sync::Arc;

use crate::course::chapter::ScenarioBookmark;
use crate::course::embedded_assets;
use crate::dashboard::effective_keymap::MessageFormatter;
use crate::dashboard::lesson_panel::{LessonPanel, notes_page, split_sentences};
use crate::dashboard::page_model::{Block, Page, Role, SizeTier, Text};
use crate::dashboard::picture::{ClusterPicture, Headline, Picture};
use crate::dashboard::screen_model::{Focus, Panel, tier_for_screen_size};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::runner::{MarkKind, TimeMarker};
use crate::scenario::scalar_types::Duration;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::general::DashboardText;

use super::App;
use super::lesson_lookup::find_lesson;
use super::menus::prompt_overlay::PromptKind;
use super::open_scenario_state::{OpenScenario, short_name};
use super::ui_state::UiState;

/// How long before the first timeline marker a lesson starts.
const LEAD_IN: Span = Span::secs(8);
/// The chapter about cluster startup, which starts at time zero.
const BOOTSTRAP_CHAPTER: &str = "02-kumenin-haritasi";

/// The action to take when playback next pauses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum PauseAction {
    /// Do nothing, because the user chose this position.
    #[default]
    Nothing,
    AskPrediction,
}

impl OpenScenario {
    /// Records that the user has seen the current time, and finds the passages that it has reached.
    pub(super) fn mark_time_reached(&mut self) {
        self.spoilers.reached = self.spoilers.reached.max(self.now());
        self.find_frames_of_named_scenes();
    }

    /// The time to fast-forward to when playback starts at zero and the lesson skips cluster startup.
    pub(super) fn prologue_end(&self) -> Option<SimTime> {
        let to = self.has_chapter_on_run().then(|| self.lesson_start_time())?;
        (self.now() == SimTime::ZERO && to > SimTime::ZERO).then_some(to)
    }

    /// Whether a chapter is open that has passages about this scenario.
    fn has_chapter_on_run(&self) -> bool {
        let in_scenario = |moment: &ScenarioBookmark| moment.scenario == short_name(self.name());
        let mut passages = self.lesson.iter().flat_map(|lesson| &lesson.passages);
        passages.any(|passage| passage.moment.as_ref().is_some_and(in_scenario))
    }

    /// Makes the lesson panel follow the run again after the user has scrolled it. A text that cannot follow
    /// this run stays where it is.
    pub(super) fn resume_following(&mut self) {
        if let Some(notes) = &mut self.reading.own_notes {
            notes.resume(self.panes.lesson.selected.take());
        } else if self.has_chapter_on_run() && !self.is_fork() {
            self.panes.lesson.selected = None;
        }
    }

    /// Whether the current branch is the user's own, which the scenario's notes do not describe.
    pub(super) fn is_fork(&self) -> bool {
        self.live.current_number() > 0 && !self.live.current_branch().is_original()
    }

    /// The timeline markers of the current branch. In a fork, the scenario's markers lose their notes, which
    /// were written for the original run. One that names a past step is left out unless the step took effect.
    pub(super) fn marks(&self) -> Vec<TimeMarker> {
        let (mut marks, run) = (self.timeline().marks(), self.timeline().known());
        if self.is_fork() {
            let original_steps = &self.live.first_branch().timeline().run().plan().steps;
            let step_times: OrderedSet<SimTime> =
                original_steps.iter().map(|step| step.at).collect();
            let effective = run.effective_step_times();
            marks.retain_mut(|mark| {
                if matches!(mark.kind, MarkKind::Own | MarkKind::Action) {
                    return true;
                }
                mark.note.clear();
                mark.kind == MarkKind::Step && mark.at >= run.now()
                    || !step_times.contains(&mark.at)
                    || effective.contains(&mark.at)
            });
        }
        marks
    }

    /// Calls the closure with the chapter's state at the cursor.
    pub(super) fn with_lesson_reader<T>(
        &self,
        words: MessageFormatter<'_>,
        read: impl FnOnce(LessonPanel<'_>) -> T,
    ) -> Option<T> {
        let lesson = self.lesson.as_ref()?;
        let (mut bookmarks, mut marks): (Vec<_>, Vec<_>) =
            self.bookmarks_of_scenes(words.lang).into_iter().unzip();
        bookmarks.extend_from_slice(&self.timeline().run().plan().bookmarks);
        marks.extend(self.marks());
        let original = self.live.first_branch().timeline().marks();
        Some(read(LessonPanel {
            lesson,
            scenario: short_name(self.name()),
            bookmarks: &bookmarks,
            marks: &marks,
            original: self.is_fork().then_some(original.as_slice()),
            now: self.now(),
            // Visiting a time must not reveal the answer to an exercise question.
            reached: if self.spoilers.has_open_questions {
                SimTime::ZERO
            } else {
                self.spoilers.reached
            },
            secret: self.spoilers.hides_future,
            bets: &self.spoilers.predictions,
            words,
        }))
    }

    /// Whether the lesson panel asks the learner for predictions. It does not when it is only shown beside a
    /// replay, because the countdowns on the cluster map would reveal the answers.
    pub(super) fn notes_ask(&self) -> bool {
        self.reading.is_reading || self.focus == Focus::Lesson
    }

    /// The lesson panel's page: the chapter, or else the scenario's notes.
    pub(super) fn lesson_page(&self, words: MessageFormatter<'_>) -> Page {
        let page = self.with_lesson_reader(words, |reading| {
            reading.page_with_question(reading.question().filter(|_| self.notes_ask()))
        });
        page.unwrap_or_else(|| {
            let plan = self.timeline().run().plan();
            // Never hide the notes of the user's own scenarios.
            let is_builtin = embedded_assets::text(self.name()).is_some();
            let all_reached = self.timeline().known().bookmarks().len() == plan.bookmarks.len();
            let is_revealed =
                all_reached && self.marks().iter().all(|mark| mark.at <= self.spoilers.reached);
            let is_revealed = is_revealed && !self.spoilers.has_open_questions;
            let title = match self.is_fork() {
                true => DashboardText::InOriginalRun.text(words.lang),
                false => &plan.title,
            };
            notes_page(title, &plan.notes, is_revealed || !is_builtin, words)
        })
    }

    /// Returns the visible timeline markers. Future markers are hidden during a prediction, and only the
    /// user's own markers are shown while an exercise has unanswered questions.
    pub(super) fn visible_marks(&self) -> Vec<TimeMarker> {
        let mut marks = self.marks();
        let is_user_mark =
            |mark: &TimeMarker| matches!(mark.kind, MarkKind::Own | MarkKind::Action);
        let is_revealed = |mark: &TimeMarker| {
            !self.spoilers.has_open_questions && mark.at <= self.spoilers.reached
        };
        // Lessons ask the user to predict when a conditional bookmark is reached, regardless of how the
        // scenario was opened.
        let is_asked = |mark: &TimeMarker| {
            let mut bookmarks = self.timeline().run().plan().bookmarks.iter();
            self.lesson.is_some()
                && bookmarks
                    .any(|bookmark| bookmark.first.is_some() && bookmark.name.value == mark.name)
        };
        let is_open = self.shows_future();
        marks.retain(|mark| is_open && !is_asked(mark) || is_user_mark(mark) || is_revealed(mark));
        marks
    }

    /// Whether the timeline may show what the user has not reached yet.
    pub(super) fn shows_future(&self) -> bool {
        !self.spoilers.hides_future && self.spoilers.prediction_headline.is_none()
    }

    /// Returns the lesson's start time, which is shortly before the chapter's first timeline marker, when the
    /// cluster is already running.
    fn lesson_start_time(&self) -> SimTime {
        let is_bootstrap =
            self.lesson.as_ref().is_some_and(|lesson| lesson.head.id == BOOTSTRAP_CHAPTER);
        // Read the bookmarks from the plan too, because a bookmark becomes a timeline marker only when the
        // run reaches it.
        let bookmarks = self.timeline().run().plan().bookmarks.iter();
        let bookmark = bookmarks
            .filter_map(|bookmark| Some(SimTime::ZERO + bookmark.at.as_ref()?.value.0))
            .min();
        let first = self.marks().first().map(|mark| mark.at).or(bookmark).unwrap_or(SimTime::ZERO);
        if is_bootstrap || first.as_nanos() < 3 * LEAD_IN.as_nanos() {
            return SimTime::ZERO;
        }
        SimTime::ZERO + Span::nanos(first.as_nanos() - LEAD_IN.as_nanos())
    }

    pub(super) fn enter_reading_mode(&mut self) {
        (self.reading.is_reading, self.spoilers.hides_future) = (true, true);
        self.focus = Focus::Lesson;
    }
}

impl UiState {
    /// Focuses the text of a newly opened chapter and seeks to its start time.
    pub(super) fn begin_reading(&mut self) {
        let Some(session) = &mut self.session else { return };
        session.enter_reading_mode();
        let at = session.lesson_start_time();
        session.go_to_time(at);
    }

    pub(super) fn translate_lesson(&mut self) {
        let lang = self.display.lang;
        let Some(session) =
            self.session.as_mut().filter(|session| session.reading.lesson_source.1 != lang)
        else {
            return;
        };
        let (id, plan) = (
            session.reading.lesson_source.0.as_deref(),
            session.live.first_branch().timeline().run().plan(),
        );
        session.lesson = find_lesson(id, lang, short_name(session.name()), plan);
        session.reading.lesson_source.1 = lang;
    }

    /// A headline that does not reveal the answer to the pending prediction.
    pub(super) fn prediction_headline(&self) -> Option<Headline> {
        let headline = self.session.as_ref()?.spoilers.prediction_headline.clone()?;
        Some(Headline { says: headline, ..Headline::default() })
    }

    /// Whether the screen is too narrow to show the text and the diagram side by side.
    pub(super) fn is_screen_narrow(&self) -> bool {
        tier_for_screen_size(self.display.size) < SizeTier::Wide
    }

    /// Switches from the text to the view, so that playback is visible on a narrow screen.
    pub(super) fn focus_run_if_narrow(&mut self) {
        let narrow = self.is_screen_narrow();
        let is_reading = |session: &&mut Box<OpenScenario>| {
            narrow && matches!(session.focus, Focus::Lesson | Focus::Task)
        };
        if let Some(session) = self.session.as_mut().filter(is_reading) {
            session.focus = Focus::Main;
        }
    }

    /// Adds the start of the current lesson passage to a cluster diagram that leaves no room for the lesson
    /// panel.
    pub(super) fn add_guiding_sentence(&self, panels: &mut [Panel]) {
        let Some(session) = self.session.as_deref().filter(|session| session.reading.shows_notes)
        else {
            return;
        };
        let [panel] = panels else { return };
        if panel.page.picture().is_none() && !session.has_view_of_notes()
            || session.comparison.is_some()
            || self.display.projector.is_some()
        {
            return;
        }
        let caption_page = |sentences| {
            vec![Arc::new(Page { title: Text::default(), blocks: vec![Block::Prose(sentences)] })]
        };
        if let Some(caption) = session.own_notes_caption(self.display.size.0) {
            panel.spare = caption_page(vec![Text::plain(caption)]);
            return;
        }
        let passage = session.with_lesson_reader(self.words(), |reading| {
            let parts = [reading.in_short(), reading.came()].into_iter().flatten();
            parts.collect::<Vec<_>>().join(" ")
        });
        let notes = || {
            session.timeline().run().plan().notes.split_whitespace().collect::<Vec<_>>().join(" ")
        };
        // Use only the start of a scenario's notes, because later sentences may reveal its outcome.
        let text = passage
            .or_else(|| {
                split_sentences(&notes()).next().filter(|_| !session.is_fork()).map(str::to_owned)
            })
            .unwrap_or_default();
        // Replace a final colon, because the list that it introduces is not shown.
        let text = text.strip_suffix(':').map_or_else(|| text.clone(), |start| format!("{start}."));
        let text = text.replace('`', "");
        panel.spare = caption_page(split_sentences(&text).map(Text::plain).collect());
    }

    pub(super) fn prompt_for_prediction(&mut self, name: &str) {
        let (lang, words) = (self.display.lang, self.words());
        let read = |session: &OpenScenario| {
            session
                .with_lesson_reader(words, |reading| Some((reading.question()?, reading.came())))?
        };
        let Some((question, result)) = self.session.as_deref().and_then(read) else { return };
        if question.name != name {
            return;
        }
        let result = result.map(|result| Text::new(Role::Strong, format!("{result} ")));
        let text = vec![
            result.unwrap_or_default().and(Role::Plain, question.text(lang)),
            Text::new(Role::Faint, words.text(DashboardText::BetOr)),
        ];
        let (title, label) =
            (DashboardText::BetHead.text(lang), DashboardText::BetLabel.text(lang));
        self.open_prompt_with_title(
            PromptKind::Prediction(question.name),
            title,
            Some(label),
            Vec::new(),
        );
        if let Some(overlay) = &mut self.overlay {
            overlay.text = text;
        }
    }

    /// Records a prediction and resumes playback.
    ///
    /// Errors: the input is not a duration.
    pub(super) fn submit_prediction(&mut self, name: &str, typed: &str) -> Result<(), String> {
        let seconds = crate::course::typed_answers::parse_quantity(typed, "s");
        let span = seconds.and_then(|seconds| format!("{seconds:.6}s").parse::<Duration>().ok());
        let span =
            span.ok_or_else(|| DashboardText::BetWrong.text(self.display.lang).to_owned())?;
        if let Some(session) = &mut self.session {
            session.spoilers.predictions.insert(name.to_owned(), span.0);
            session.play();
        }
        self.focus_run_if_narrow();
        Ok(())
    }
}

impl App {
    /// Hides durations in the diagram while a prediction is pending.
    pub(super) fn hide_countdowns(&mut self, panels: &mut [Panel]) {
        let is_asked = self
            .ui
            .overlay
            .as_ref()
            .is_some_and(|overlay| matches!(overlay.kind, PromptKind::Prediction(_)));
        // When the notes are only shown beside a replay, they do not ask for a prediction.
        let is_reading = self.ui.session.as_ref().is_some_and(|session| session.reading.is_reading);
        let is_read =
            panels.iter().any(|panel| panel.focus == Focus::Lesson && (panel.active || is_reading));
        let is_guessing = is_asked || is_read && self.pending_prediction().is_some();
        let mut headline = DashboardText::BetHead.text(self.ui.display.lang).to_owned();
        for panel in panels.iter_mut().filter(|panel| is_guessing && panel.page.picture().is_some())
        {
            let page = Arc::make_mut(&mut panel.page);
            if let Some(Block::Picture(Picture::Cluster(cluster))) = page.blocks.first_mut() {
                remove_countdowns(cluster);
                // Keep the headline unless it contains a number.
                let is_number = |word: &str| word.starts_with(|ch: char| ch.is_ascii_digit());
                if !cluster.head.says.split_whitespace().any(is_number) {
                    headline.clone_from(&cluster.head.says);
                }
            }
        }
        if let Some(session) = &mut self.ui.session {
            session.spoilers.prediction_headline = is_guessing.then_some(headline);
        }
    }

    /// Seeks past the cluster's startup if the lesson text begins at a later time.
    pub fn go_to_start_of_notes(&mut self) {
        if let Some(session) = &mut self.ui.session
            && let Some(at) = session.prologue_end()
        {
            session.go_to_time(at);
        }
    }

    /// Prompts the learner for a prediction if one is pending. Returns whether a prompt was opened.
    pub(super) fn on_playback_paused(&mut self) -> bool {
        let in_exercise = self.exercises.is_open();
        let Some(session) = &mut self.ui.session else { return false };
        if session.playback.playing
            || session.is_seeking()
            || session.playback.on_pause == PauseAction::Nothing
        {
            return false;
        }
        session.mark_time_reached();
        session.playback.on_pause = PauseAction::Nothing;
        // Opening a scene's view searches for its frame, which moves the cursor. Skip this after stepping,
        // because the search cannot restore a cursor that is between two events with the same time.
        if !session.playback.animation.stepped {
            session.open_view_of_notes();
        }
        // While this is set, the map shows the diagram of the election that has just ended.
        session.playback.animation.stepped |= session.is_at_election_result();
        // The lesson panel already shows the question and the passage.
        let is_reading = session.focus == Focus::Lesson;
        self.announce_current_scripted_fault();
        if in_exercise
            || is_reading
            || self.ui.display.projector.is_some()
            || self.ui.overlay.is_some()
            || self.kubectl.has_keyboard_focus(&self.ui)
            || self.is_served()
        {
            return false;
        }
        let unasked = self.pending_prediction().filter(|name| {
            let session = self.ui.session.as_mut();
            session.is_some_and(|session| session.spoilers.prompted.insert(name.clone()))
        });
        unasked.inspect(|name| self.ui.prompt_for_prediction(name)).is_some()
    }

    /// The name of the unanswered prediction at the cursor.
    pub(super) fn pending_prediction(&self) -> Option<String> {
        let session = self.ui.session.as_ref().filter(|_| !self.exercises.is_open())?;
        session
            .with_lesson_reader(self.words(), |reading| reading.question())?
            .map(|question| question.name)
    }
}

fn remove_countdowns(cluster: &mut ClusterPicture) {
    cluster.countdowns.clear();
    for node in cluster.zones.iter_mut().flat_map(|zone| &mut zone.nodes) {
        node.beat = None;
    }
    if let Some(scaler) = &mut cluster.scaler {
        scaler.next = None;
    }
}
