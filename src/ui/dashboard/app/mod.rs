//! The dashboard's state, and its updates on key presses and elapsed time.
//!
//! The host (a terminal loop, a test, a line reader) passes in key presses and elapsed time, requests a
//! [`Screen`](super::screen_model::Screen) after a change, and executes the [`HostEffect`]s. The state never
//! opens a file or reads a clock: text comes from the embedded course or from the host, and time is passed in
//! as spans.
//!
//! [`App`] routes input to four parts and builds the screen from them. Each part may use only those
//! before it: `ui_state`, `kubectl_prompt`, `exercises`, `lessons`. The last three have private fields.
//!
//! | Module | Contents |
//! |---|---|
//! | `ui_state` `display_options` | the shared state: open scenario, overlay, effects; display options |
//! | `kubectl_prompt` | the prompt of the student's shell |
//! | `exercises` | exercises and incidents |
//! | `lessons` | the guided path and the course overview |
//! | `lesson_reader` `scene_view` | the lesson panel; the view and the last frame of a lesson's scene |
//! | `lecture` | the stops of the open branch, and projector mode |
//! | `own_notes` | a user's own notes in the lesson panel, which follow the run |
//! | `open_scenario_state` `open_scenario_parts` `branches` | an open scenario with its panes and panels; forks and comparisons |
//! | `changed_settings` | the effect of `--set` on the verdict and on remedies |
//! | `replay_search` | the background search for the causes and remedies of an explanation |
//! | `input` | routing of input to the four parts; commands and selection |
//! | `menus` | the prompt overlay, the command palette and the action menu |
//! | `playback` | playing, stepping and seeking |
//! | `screen` | builds the screen, with its header, headline and key bar |
//! | `host` | the methods for the terminal, the browser and API clients |

mod branches;
mod changed_settings;
mod display_options;
mod exercises;
mod host;
mod input;
mod kubectl_prompt;
mod lecture;
mod lesson_lookup;
mod lesson_reader;
mod lessons;
mod menus;
mod open_scenario_parts;
mod open_scenario_state;
mod own_notes;
mod playback;
mod replay_search;
pub mod scene_view;
mod screen;
mod ui_state;

use crate::course::LearnerProgress;
use crate::kernel::Span;

use super::selectable_lines::LineSelection;
use super::views::remedy_index;
use exercises::Exercises;
use kubectl_prompt::KubectlPrompt;
use lessons::{LessonContext, LessonNavigator};
use open_scenario_state::OpenScenario;
use screen::build_screen::PageCache;
use ui_state::UiState;

pub use super::screen_model::Focus;
pub use display_options::DisplayOptions;
pub use exercises::GradingUpdate;
pub use host::branch_sources::{BranchSelection, BranchSource};
pub use host::browser_access::CurrentBranch;
pub use open_scenario_state::LoadedScenario;

pub use crate::prompt_shell::HostEffect;

/// The state of the dashboard.
#[derive(Debug)]
pub struct App {
    ui: UiState,
    kubectl: KubectlPrompt,
    exercises: Exercises,
    lessons: LessonNavigator,
}

impl App {
    /// Creates a dashboard that shows the list of lessons and scenarios.
    pub fn new(display: DisplayOptions, progress: LearnerProgress) -> App {
        App {
            ui: UiState::new(display),
            kubectl: KubectlPrompt::default(),
            exercises: Exercises::new(progress),
            lessons: LessonNavigator::default(),
        }
    }

    /// Opens a scenario.
    ///
    /// Errors: the cluster cannot be built.
    pub fn open(&mut self, opened: LoadedScenario) -> Result<(), String> {
        let has_chapter = opened.lesson.is_some();
        self.open_at_time_zero(opened)?;
        if has_chapter {
            self.ui.begin_reading();
        }
        self.ui
            .session
            .iter_mut()
            .for_each(|session| session.reading.shows_notes = session.has_notes());
        Ok(())
    }

    fn open_at_time_zero(&mut self, opened: LoadedScenario) -> Result<(), String> {
        let session = OpenScenario::new(opened).map_err(|error| error.to_string())?;
        self.ui.session = Some(Box::new(session));
        self.exercises.close_exercise();
        self.lessons.close_lesson();
        self.ui.open_count += 1;
        self.ui.overlay = None;
        self.kubectl.close();
        self.kubectl.follow_opened_run(&self.ui);
        self.ui.cache = PageCache::default();
        Ok(())
    }

    /// Seeks to a position such as `55s`, a bookmark or `ilk NodeNotReady`. The seek may take several
    /// [`App::tick`]s.
    ///
    /// Errors: a message that explains why the position is invalid.
    pub fn go(&mut self, query: &str) -> Result<(), String> {
        self.go_to_query(query)?;
        self.ui.finish_search()
    }

    /// The current display options.
    pub fn look(&self) -> DisplayOptions {
        self.ui.display
    }

    /// Sets the terminal size.
    pub fn resize(&mut self, columns: u16, rows: u16) {
        self.ui.display.size = (columns, rows);
        self.ui.focus_unseen_own_notes();
    }

    /// Whether any effects are pending.
    pub fn wants(&self) -> bool {
        !self.ui.effects.is_empty()
    }

    /// Removes and returns the pending effects.
    pub fn effects(&mut self) -> Vec<HostEffect> {
        std::mem::take(&mut self.ui.effects)
    }

    /// Identifies the session's state by scenario, branch and number of user actions. `None` if nothing was
    /// changed.
    pub fn done(&self) -> Option<[usize; 3]> {
        let session = self.ui.session.as_ref().filter(|session| session.is_changed())?;
        Some([
            self.ui.open_count,
            session.live.current_number(),
            session.timeline().actions().len(),
        ])
    }

    /// Whether the open run has something of the user's that can be saved as a scenario. In the course, only actions
    /// and forks count, because lessons and exercises set up the prompt themselves.
    pub fn has_work_to_save(&self) -> bool {
        let Some(live) = self.live_session() else { return false };
        let has_source = live.current_branch().source().is_some();
        live.has_savable_changes() || live.has_side_changes() && has_source && !self.is_in_course()
    }

    /// Whether an exercise or a lesson of the guided path is open.
    pub fn is_in_course(&self) -> bool {
        self.current_exercise_id().is_some() || self.current_chapter_id().is_some()
    }

    /// Marks the session as saved.
    pub fn saved(&mut self) {
        if let Some(session) = &mut self.ui.session {
            session.closing.saved = true;
        }
    }

    /// The digest of the run at the cursor, for tests and for comparing runs.
    pub fn digest(&self) -> Option<crate::kernel::Digest> {
        self.ui.session.as_ref().map(|session| session.timeline().run().sim().digest())
    }

    /// Clears the current notice.
    pub fn hush(&mut self) {
        self.ui.notice = None;
    }

    /// Whether work is in progress, so the host should tick again soon even without input.
    pub fn is_busy(&self) -> bool {
        self.ui.session.as_ref().is_some_and(|session| session.is_busy())
            || self.is_chasing()
            || self.kubectl.is_busy()
            || self.is_replaying()
    }

    /// Returns the current branch as scenario source for the file `file_name`, or `None` if nothing was
    /// changed.
    pub fn session(&self, file_name: &str) -> Option<String> {
        self.ui.session.as_ref().and_then(|session| session.session_source(file_name))
    }

    /// Whether playback cannot keep up with its speed or replays are running, so the host should not sleep.
    pub fn is_behind(&self) -> bool {
        self.ui.session.as_ref().is_some_and(|session| session.is_playback_lagging())
            || self.is_replaying()
    }

    /// Advances by `elapsed` real time. Returns true if the screen changed.
    pub fn tick(&mut self, elapsed: Span) -> bool {
        self.ui.cancel_seed_query();
        let replayed = self.advance_replays();
        let Some(session) = &mut self.ui.session else { return false };
        let update = session.tick(elapsed);
        let changed = self.ui.apply_update(update);
        let polled = self.poll_kubectl();
        let handled = self.handle_deferred_input();
        let found = self.lessons.find_step_time(&mut self.ui);
        let advanced = self.with_lessons(LessonNavigator::update_guided_path) || found;
        self.on_playback_paused() || advanced || changed || polled || handled || replayed
    }

    /// Returns to the list of lessons, after warning about unsaved changes.
    pub(super) fn close_scenario(&mut self) {
        if self.cancel_deferred_input() || self.ui.warn_if_unsaved() {
            return;
        }
        self.ui.session = None;
        self.exercises.close_exercise();
        self.lessons.close_lesson();
        self.kubectl.close();
        self.ui.cache = PageCache::default();
    }

    /// Selects a row without opening it.
    pub fn stand(&mut self, focus: Focus, stop: &LineSelection) {
        match (&mut self.ui.session, &self.ui.overlay) {
            (_, Some(_)) => self.click_in_overlay(stop),
            (Some(session), None) => {
                session.select_line(focus, stop);
            }
            (None, None) => self.standalone_pane_mut().selected = Some(stop.clone()),
        }
    }

    /// Selects the clicked row, or opens it if it was already selected or is a remedy.
    pub fn point(&mut self, focus: Focus, stop: &LineSelection) {
        if self.ui.overlay.is_some() {
            self.click_in_overlay(stop);
            return;
        }
        let was_selected = match &mut self.ui.session {
            Some(session) => session.select_line(focus, stop),
            None => {
                let pane = self.standalone_pane_mut();
                let was_selected = pane.selected.as_ref() == Some(stop);
                pane.selected = Some(stop.clone());
                was_selected
            }
        };
        if was_selected || stop.target().and_then(remedy_index).is_some() {
            self.open_selection();
        }
    }

    /// Seeks to a fraction of the timeline, from 0 to 10,000.
    pub fn scrub(&mut self, share: u64) {
        if let Some(queue) = self.deferred_input() {
            return queue.push_back(input::deferred_input::DeferredInput::Scrub(share));
        }
        if let Some(session) = &mut self.ui.session {
            session.go_to_fraction(share);
        }
        self.poll_kubectl();
    }

    /// Calls `update` with the lesson state and the dashboard components that lessons control.
    fn with_lessons<T>(
        &mut self,
        update: impl FnOnce(&mut LessonNavigator, &mut LessonContext<'_>) -> T,
    ) -> T {
        let App { ui, kubectl, exercises, lessons } = self;
        update(lessons, &mut LessonContext { ui, kubectl, exercises })
    }
}
