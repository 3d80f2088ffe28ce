//! The dashboard's state, and its updates on key presses and elapsed time.
//!
//! The host (a terminal loop, a test, a line reader) gives presses and passing time, asks for a
//! [`Screen`](super::screen_model::Screen) when something changed, and carries out the [`Effect`]s. The
//! state opens no file and reads no clock: texts come from the shelf of the course or from the
//! host, time comes in as spans.
//!
//! [`App`] routes input to four parts and builds the screen from them. Each part may use only those
//! before it: `ui_state`, `kubectl_prompt`, `exercises`, `lessons`. The last three have private fields.
//!
//! | file | what lives there |
//! |---|---|
//! | `ui_state` | the shared state: display options, open scenario, overlay, effects |
//! | `kubectl_prompt` | the kubectl prompt |
//! | `exercises` | exercises and incidents |
//! | `lessons` | the guided path and the course overview |
//! | `input_routing` `host_api` | routing of input, and of the host's calls, to these parts |
//! | `open_scenario_state` | an open scenario: branches, panes, panels |
//! | `command_dispatch` | execution of commands |
//! | `playback_controls` | playback: playing, stepping |
//! | `incremental_seek` `seek_to_fact` | incremental seeking; seeking to facts |
//! | `selection` | navigation and selection within a page |
//! | `prompt_overlay` | the prompt overlay: an input line and a list of choices |
//! | `prompt_actions` | actions on the answer to a prompt |
//! | `command_palette` | the command palette and the help; the effective keys |
//! | `goto_parser` | parsing of a typed position in time |
//! | `branches` | forks and comparisons |
//! | `election_playback` | playback of a Raft election |
//! | `traffic_animation` | animation of the picture during playback |
//! | `display_options` | display options |
//! | `lesson_reader` | a chapter beside the run |
//! | `action_menu` | the action menu of the selected item |
//! | `map_layer_choice` | cycling through the map's layers |
//! | `menu_kubectl_equivalents` | the kubectl line of each action in that menu |
//! | `lend_timeline_to_clients` `serving` | lending the timeline to API clients; the state of `:serve` |
//! | `side_panel_content` | previews in the space that a page leaves |
//! | `browser_access` | buttons and links of the browser |
//! | `headline` | the headline of the frame, and what replaces it |
//! | `build_screen` `screen_frame` `key_bar` | builds the screen; the header; the key bar |

mod action_menu;
mod branches;
mod browser_access;
mod build_screen;
mod command_dispatch;
mod command_palette;
mod display_options;
mod election_playback;
mod exercises;
mod goto_parser;
mod headline;
mod host_api;
mod incremental_seek;
mod input_routing;
mod key_bar;
mod kubectl_prompt;
mod lend_timeline_to_clients;
mod lesson_reader;
mod lessons;
mod map_layer_choice;
mod menu_kubectl_equivalents;
mod open_scenario_state;
mod playback_controls;
mod prompt_actions;
mod prompt_overlay;
mod screen_frame;
mod seek_to_fact;
mod selection;
mod serving;
mod side_panel_content;
mod traffic_animation;
mod ui_state;

use crate::course::LearnerProgress;
use crate::kernel::Span;

use super::selectable_lines::Stop;
use exercises::Exercises;
use kubectl_prompt::Prompt;
use lessons::{LessonContext, Lessons};
use open_scenario_state::Stage;
use ui_state::UiState;

pub use super::screen_model::Focus;
#[doc(hidden)]
pub use browser_access::CurrentBranch;
pub use display_options::DisplayOptions;
pub use exercises::News;
pub use open_scenario_state::Opened;

#[doc(hidden)]
pub use crate::aliases::dashboard_app::*;

/// Something that the host must do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// End.
    Quit,
    /// Lay out the files of this exercise, watch the learner's, and tell what becomes of it.
    Sit(String),
    /// The learner's file is to be as at the start again; what the learner had is kept.
    Again,
    /// Open this file in the learner's editor.
    Edit(String),
    /// Write the progress of this exercise.
    Progress(String),
    /// Put an answer into the learner's file, as it is now.
    Answer {
        /// The file.
        file: String,
        /// The question.
        name: String,
        /// The answer, as the file writes it.
        value: String,
    },
    /// Write the learner's file anew, with what was done on the map in it.
    Write {
        /// The file.
        file: String,
        /// Its text.
        text: String,
    },
    /// Write the journal of an incident anew, without judging it.
    Journal {
        /// The file.
        file: String,
        /// Its text.
        text: String,
    },
    /// Call [`App::apply`] with these words and the files: they name a manifest.
    Apply(String),
    /// Write a text to a file that does not exist yet, and say how it went.
    Save {
        /// The file.
        name: String,
        /// The text.
        text: String,
    },
    /// Call [`App::provide`] with the manifests in this file or folder.
    ReadManifests(String),
    /// Call [`App::provide`] with the bytes of this file.
    ReadFile(String),
    /// Let the user edit this text, and call [`App::provide`] with the result.
    EditText(String),
    /// Start a server, call [`App::serving_began`], and from then on [`App::serve`] often.
    Serve,
    /// Close the server, and call [`App::serving_ended`].
    StopServing,
}

/// The dashboard.
#[derive(Debug)]
pub struct App {
    ui: UiState,
    kubectl: Prompt,
    exercises: Exercises,
    lessons: Lessons,
}

impl App {
    /// The list of lessons and scenarios.
    #[must_use]
    pub fn new(look: DisplayOptions, progress: LearnerProgress) -> App {
        App {
            ui: UiState::new(look),
            kubectl: Prompt::default(),
            exercises: Exercises::new(progress),
            lessons: Lessons::default(),
        }
    }

    /// Opens a scenario; gives the reason when its cluster cannot be built.
    ///
    /// Errors: the cluster cannot be built, in a sentence.
    pub fn open(&mut self, opened: Opened) -> Result<(), String> {
        let chapter = opened.lesson.is_some();
        let stage = Stage::new(opened).map_err(|why| why.to_string())?;
        self.ui.stage = Some(Box::new(stage));
        self.exercises.close_exercise();
        self.lessons.close_lesson();
        self.ui.opened += 1;
        self.ui.overlay = None;
        self.kubectl.close();
        self.ui.cache = build_screen::Cache::default();
        if chapter {
            self.ui.begin_reading();
        }
        Ok(())
    }

    /// Goes where a person's words lead: `55s`, a bookmark, `ilk NodeNotReady`. The journey itself
    /// takes [`App::tick`]s.
    ///
    /// Errors: a sentence about what is wrong with the words.
    pub fn go(&mut self, words: &str) -> Result<(), String> {
        self.go_to_words(words)?;
        self.ui.finish_search()
    }

    /// How it looks.
    #[must_use]
    pub fn look(&self) -> DisplayOptions {
        self.ui.look
    }

    /// Columns and rows are others now.
    pub fn resize(&mut self, columns: u16, rows: u16) {
        self.ui.look.size = (columns, rows);
    }

    /// Whether the host has something to do.
    #[must_use]
    pub fn wants(&self) -> bool {
        !self.ui.effects.is_empty()
    }

    /// What the host must do, once each.
    pub fn effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.ui.effects)
    }

    /// What tells two states of a session apart: which scenario and branch, and how much was done by
    /// hand; none where nothing was.
    #[must_use]
    pub fn done(&self) -> Option<[usize; 3]> {
        let stage = self.ui.stage.as_ref().filter(|stage| stage.is_changed())?;
        Some([self.ui.opened, stage.current, stage.timeline().actions().len()])
    }

    /// The session was written.
    pub fn saved(&mut self) {
        if let Some(stage) = &mut self.ui.stage {
            stage.saved = true;
        }
    }

    /// The fingerprint of the run at the cursor, for tests and for telling runs apart.
    #[must_use]
    pub fn digest(&self) -> Option<crate::kernel::Digest> {
        self.ui.stage.as_ref().map(|stage| stage.timeline().run().sim().digest())
    }

    /// What was said last is said no more.
    pub fn hush(&mut self) {
        self.ui.notice = None;
    }

    /// Something runs: time shall pass soon again, whether or not a key comes.
    #[must_use]
    pub fn is_busy(&self) -> bool {
        self.ui.stage.as_ref().is_some_and(|stage| stage.is_busy()) || self.is_chasing()
    }

    /// The branch that is stood on as a scenario's text for a file called `new`; none where nothing
    /// was changed.
    #[must_use]
    pub fn session(&self, new: &str) -> Option<String> {
        self.ui.stage.as_ref().and_then(|stage| stage.session(new))
    }

    /// Whether what plays cannot keep its pace: the machine has no time to lose.
    #[must_use]
    pub fn is_behind(&self) -> bool {
        self.ui.stage.as_ref().is_some_and(|stage| stage.is_behind())
    }

    /// Real time passed. True when the screen changed.
    pub fn tick(&mut self, passed: Span) -> bool {
        self.ui.leave_seeds();
        let Some(stage) = &mut self.ui.stage else { return false };
        let told = stage.tick(passed);
        let heard = self.ui.hear(told);
        let polled = self.poll_kubectl();
        let followed = self.with_lessons(Lessons::follow_path);
        self.tell_where_it_stands() || followed || heard || polled
    }

    /// Back to the list of lessons; what would be lost is said first.
    pub(super) fn close(&mut self) {
        if self.ui.warned() {
            return;
        }
        self.ui.stage = None;
        self.exercises.close_exercise();
        self.lessons.close_lesson();
        self.kubectl.close();
        self.ui.cache = build_screen::Cache::default();
    }

    /// Stands on a line, without opening it.
    pub fn stand(&mut self, focus: Focus, stop: &Stop) {
        match (&mut self.ui.stage, &self.ui.overlay) {
            (_, Some(_)) => self.point_in_overlay(stop),
            (Some(stage), None) => {
                stage.point(focus, stop);
            }
            (None, None) => self.lone_pane().chosen = Some(stop.clone()),
        }
    }

    /// Stands on what was pointed at; pointed at again, it opens.
    pub fn point(&mut self, focus: Focus, stop: &Stop) {
        if self.ui.overlay.is_some() {
            self.point_in_overlay(stop);
            return;
        }
        let again = match &mut self.ui.stage {
            Some(stage) => stage.point(focus, stop),
            None => {
                let pane = self.lone_pane();
                let again = pane.chosen.as_ref() == Some(stop);
                pane.chosen = Some(stop.clone());
                again
            }
        };
        if again {
            self.go_in();
        }
    }

    /// A share (0 to 10,000) of the timeline was pointed at.
    pub fn scrub(&mut self, share: u64) {
        if let Some(stage) = &mut self.ui.stage {
            stage.go_share(share);
        }
        self.poll_kubectl();
    }

    /// Calls `update` with the lessons and the parts that they control.
    fn with_lessons<T>(
        &mut self,
        update: impl FnOnce(&mut Lessons, &mut LessonContext<'_>) -> T,
    ) -> T {
        let App { ui, kubectl, exercises, lessons } = self;
        update(lessons, &mut LessonContext { ui, kubectl, exercises })
    }
}
