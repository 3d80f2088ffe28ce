//! The dashboard's state, and its updates on key presses and elapsed time.
//!
//! The host (a terminal loop, a test, a line reader) gives presses and passing time, asks for a
//! [`Screen`](super::screen_model::Screen) when something changed, and carries out the [`Effect`]s. The
//! state opens no file and reads no clock: texts come from the shelf of the course or from the
//! host, time comes in as spans.
//!
//! | file | what lives there |
//! |---|---|
//! | `open_scenario_state` | an open scenario: branches, panes, panels |
//! | `command_dispatch` | execution of commands |
//! | `playback_controls` | playback: playing, stepping |
//! | `incremental_seek` `seek_to_fact` | incremental seeking; seeking to facts |
//! | `selection` | navigation and selection within a page |
//! | `prompt_overlay` | the prompt overlay: an input line and a list of choices |
//! | `prompt_actions` | actions on the answer to a prompt |
//! | `command_palette` | the command palette and the help; the effective keys |
//! | `goto_parser` | parsing of a typed position in time |
//! | `fork_and_compare` | forks and comparisons |
//! | `election_playback` | playback of a Raft election |
//! | `traffic_animation` | animation of the picture during playback |
//! | `display_options` | display options |
//! | `lesson_reader` | a chapter beside the run |
//! | `action_menu` | the action menu of the selected item |
//! | `map_layer_choice` | cycling through the map's layers |
//! | `menu_kubectl_equivalents` | the kubectl line of each action in that menu |
//! | `kubectl_prompt` `line_editor` `scrollback` | the kubectl prompt; its input; its output |
//! | `lend_timeline_to_clients` `serving` | lending the timeline to API clients; the state of `:serve` |
//! | `home_page` | the course overview, and the list of scenarios |
//! | `guided_path` `guided_keys` `guided_pages` | the guided path: its steps; its keys; its texts |
//! | `guided_run` `guided_kubectl` `guided_answers` | its runs; its kubectl commands; its choices |
//! | `open_exercise` `exercise_questions` `jump_to_violation` `exercise_commands` | an exercise: state, answers, violations, commands |
//! | `further_seeds` | the further seeds of a repair |
//! | `open_incident` | an incident: its running cluster and its journal |
//! | `side_panel_content` | previews in the space that a page leaves |
//! | `browser_access` | buttons and links of the browser |
//! | `headline` | the headline of the frame, and what replaces it |
//! | `build_screen` `header_tabs_timeline` `key_bar` | builds the screen; the header; the key bar |

mod action_menu;
mod browser_access;
mod build_screen;
mod command_dispatch;
mod command_palette;
mod display_options;
mod election_playback;
mod exercise_commands;
mod exercise_questions;
mod fork_and_compare;
mod further_seeds;
mod goto_parser;
mod guided_answers;
mod guided_keys;
mod guided_kubectl;
mod guided_pages;
mod guided_path;
mod guided_run;
mod header_tabs_timeline;
mod headline;
mod home_page;
mod incremental_seek;
mod jump_to_violation;
mod key_bar;
mod kubectl_prompt;
mod lend_timeline_to_clients;
mod lesson_reader;
mod line_editor;
mod map_layer_choice;
mod menu_kubectl_equivalents;
mod open_exercise;
mod open_incident;
mod open_scenario_state;
mod playback_controls;
mod prompt_actions;
mod prompt_overlay;
mod scrollback;
mod seek_to_fact;
mod selection;
mod serving;
mod side_panel_content;
mod traffic_animation;

use crate::course::Progress;
use crate::course::lesson_progress::LessonProgress;
use crate::kernel::Span;
use crate::texts::dashboard::prompts_and_notices::Say;

use super::default_key_bindings::Command;
use super::effective_keymap::Keymap;
use super::key_press::{Key, Press};
use super::page_model::{Role, Text};
use super::selectable_lines::Stop;

#[doc(hidden)]
pub use browser_access::CurrentBranch;
pub use display_options::DisplayOptions;
pub use open_exercise::News;
pub use open_scenario_state::{Focus, Opened};

use open_exercise::Sitting;
use open_scenario_state::Stage;
use prompt_overlay::Overlay;
use selection::Pane;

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

/// What the arrows do before an audience: they are all that is needed.
const fn arrows(press: Press) -> Option<Command> {
    match press.key {
        Key::Right => Some(Command::NextFact),
        Key::Left => Some(Command::PreviousFact),
        Key::Up => Some(Command::Why),
        Key::Down => Some(Command::Out),
        Key::Letter(_)
        | Key::Enter
        | Key::Esc
        | Key::Tab
        | Key::Backspace
        | Key::Delete
        | Key::PageUp
        | Key::PageDown
        | Key::Home
        | Key::End => None,
    }
}

/// The dashboard.
#[derive(Debug)]
pub struct App {
    look: DisplayOptions,
    keys: Keymap,
    progress: Progress,
    lessons: LessonProgress,
    unsaved: guided_path::Unsaved,
    /// The open chapter of the guided path; its runs and exercises stand on the stage.
    guide: Option<Box<guided_path::Guide>>,
    /// Lessons and scenarios, and where the reader stands among them.
    home: Pane,
    stage: Option<Box<Stage>>,
    /// The exercise that is open; its runs stand on the stage.
    sitting: Option<Box<Sitting>>,
    overlay: Option<Overlay>,
    kubectl: kubectl_prompt::Prompt,
    served: Option<serving::Served>,
    notice: Option<Text>,
    effects: Vec<Effect>,
    /// How many scenarios were opened.
    opened: usize,
    cache: build_screen::Cache,
    is_in_browser: bool,
}

impl App {
    /// The list of lessons and scenarios.
    #[must_use]
    pub fn new(look: DisplayOptions, progress: Progress) -> App {
        App {
            look,
            keys: Keymap::default(),
            progress,
            lessons: LessonProgress::default(),
            unsaved: guided_path::Unsaved::default(),
            guide: None,
            home: Pane::default(),
            stage: None,
            sitting: None,
            overlay: None,
            kubectl: kubectl_prompt::Prompt::default(),
            served: None,
            notice: None,
            effects: Vec::new(),
            opened: 0,
            cache: build_screen::Cache::default(),
            is_in_browser: false,
        }
    }

    /// Opens a scenario; gives the reason when its cluster cannot be built.
    ///
    /// Errors: the cluster cannot be built, in a sentence.
    pub fn open(&mut self, opened: Opened) -> Result<(), String> {
        let chapter = opened.lesson.is_some();
        let stage = Stage::new(opened).map_err(|why| why.to_string())?;
        self.stage = Some(Box::new(stage));
        (self.sitting, self.guide) = (None, None);
        self.opened += 1;
        self.overlay = None;
        self.kubectl.close();
        self.cache = build_screen::Cache::default();
        if chapter {
            self.begin_reading();
        }
        Ok(())
    }

    /// Goes where a person's words lead: `55s`, a bookmark, `ilk NodeNotReady`. The journey itself
    /// takes [`App::tick`]s.
    ///
    /// Errors: a sentence about what is wrong with the words.
    pub fn go(&mut self, words: &str) -> Result<(), String> {
        self.go_to_words(words)?;
        self.finish_search()
    }

    /// How it looks.
    #[must_use]
    pub fn look(&self) -> DisplayOptions {
        self.look
    }

    /// Columns and rows are others now.
    pub fn resize(&mut self, columns: u16, rows: u16) {
        self.look.size = (columns, rows);
    }

    /// Whether the host has something to do.
    #[must_use]
    pub fn wants(&self) -> bool {
        !self.effects.is_empty()
    }

    /// What the host must do, once each.
    pub fn effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }

    /// A word for the reader, until the next key.
    pub fn tell(&mut self, role: Role, text: impl Into<String>) {
        let text = text.into();
        let first = text.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
        self.notice = Some(Text::state(role, first.trim(), self.look.ascii));
    }

    /// What tells two states of a session apart: which scenario and branch, and how much was done by
    /// hand; none where nothing was.
    #[must_use]
    pub fn done(&self) -> Option<[usize; 3]> {
        let stage = self.stage.as_ref().filter(|stage| stage.is_changed())?;
        Some([self.opened, stage.current, stage.timeline().actions().len()])
    }

    /// The session was written.
    pub fn saved(&mut self) {
        if let Some(stage) = &mut self.stage {
            stage.saved = true;
        }
    }

    /// A run plays.
    #[must_use]
    pub fn is_playing(&self) -> bool {
        self.stage.as_ref().is_some_and(|stage| stage.playing)
    }

    /// The fingerprint of the run at the cursor, for tests and for telling runs apart.
    #[must_use]
    pub fn digest(&self) -> Option<crate::kernel::Digest> {
        self.stage.as_ref().map(|stage| stage.timeline().run().sim().digest())
    }

    /// What was said last is said no more.
    pub fn hush(&mut self) {
        self.notice = None;
    }

    /// Something runs: time shall pass soon again, whether or not a key comes.
    #[must_use]
    pub fn is_busy(&self) -> bool {
        self.stage.as_ref().is_some_and(|stage| stage.is_busy()) || self.is_chasing()
    }

    /// The reader waits for a moment that is being played to.
    #[must_use]
    pub fn is_chasing(&self) -> bool {
        let seeks = self.guide.as_ref().is_some_and(|guide| guide.phase.is_seeking());
        self.stage.as_ref().is_some_and(|stage| seeks || stage.is_chasing())
    }

    /// The branch that is stood on as a scenario's text for a file called `new`; none where nothing
    /// was changed.
    #[must_use]
    pub fn session(&self, new: &str) -> Option<String> {
        self.stage.as_ref().and_then(|stage| stage.session(new))
    }

    /// Whether what plays cannot keep its pace: the machine has no time to lose.
    #[must_use]
    pub fn is_behind(&self) -> bool {
        self.stage.as_ref().is_some_and(|stage| stage.is_behind())
    }

    /// Real time passed. True when the screen changed.
    pub fn tick(&mut self, passed: Span) -> bool {
        self.leave_seeds();
        let Some(stage) = &mut self.stage else { return false };
        let told = stage.tick(passed);
        let heard = self.hear(told);
        let polled = self.poll_kubectl();
        let followed = self.follow_path();
        self.tell_where_it_stands() || followed || heard || polled
    }

    /// A key was pressed.
    pub fn press(&mut self, press: Press) {
        self.notice = None;
        if press.typed().is_some_and(|letter| letter != ' ') {
            self.uncover_prompt();
        }
        match (self.press_on_path(press), self.is_in_kubectl()) {
            (true, _) => {}
            (false, true) => self.press_in_kubectl(press),
            (false, false) => self.press_in_panels(press),
        }
        self.poll_kubectl();
        self.follow_path();
    }

    fn press_in_panels(&mut self, press: Press) {
        if press.ctrl && press.key == Key::Letter('c') {
            self.effects.push(Effect::Quit);
            return;
        }
        if self.overlay.is_some() {
            self.press_in_overlay(press);
            return;
        }
        if self.is_in_task() && matches!(press.key, Key::PageUp | Key::PageDown) {
            return self.turn_task(press.key == Key::PageDown);
        }
        let command = self.keys.command_of(press);
        let command =
            if self.look.projector.is_some() { arrows(press).or(command) } else { command };
        let closes = [Some(Command::Out), Some(Command::Lessons), Some(Command::In)];
        if let Some(stage) = self.stage.as_mut().filter(|_| !closes.contains(&command)) {
            stage.leaving = false;
            stage.warned = false;
        }
        match command {
            Some(command) => self.command(command),
            None => self.tell(Role::Unknown, self.words().text(Say::UnknownKey)),
        }
        self.tell_where_it_stands();
    }

    /// Text was pasted: it goes into the open line, or nowhere.
    pub fn paste(&mut self, text: &str) {
        self.uncover_prompt();
        if self.is_in_kubectl() {
            return self.paste_in_kubectl(text);
        }
        for letter in text.chars().filter(|letter| !letter.is_control()) {
            if self.overlay.is_some() {
                self.press_in_overlay(Press::letter(letter));
            }
        }
    }

    /// Back to the list of lessons; what would be lost is said first.
    pub(super) fn close(&mut self) {
        if self.warned() {
            return;
        }
        self.stage = None;
        (self.sitting, self.guide) = (None, None);
        self.kubectl.close();
        self.cache = build_screen::Cache::default();
    }

    /// What would be lost is said once, before it is.
    fn warned(&mut self) -> bool {
        let unsaved = |stage: &&mut Box<Stage>| stage.is_changed() && !stage.saved && !stage.warned;
        let Some(stage) = self.stage.as_mut().filter(unsaved) else { return false };
        stage.warned = true;
        self.tell(Role::Warning, self.words().text(Say::Unsaved));
        true
    }

    /// Stands on a line, without opening it.
    pub fn stand(&mut self, focus: Focus, stop: &Stop) {
        match (&mut self.stage, &self.overlay) {
            (_, Some(_)) => self.point_in_overlay(stop),
            (Some(stage), None) => {
                stage.point(focus, stop);
            }
            (None, None) => self.lone_pane().chosen = Some(stop.clone()),
        }
    }

    /// Stands on what was pointed at; pointed at again, it opens.
    pub fn point(&mut self, focus: Focus, stop: &Stop) {
        if self.overlay.is_some() {
            self.point_in_overlay(stop);
            return;
        }
        let again = match &mut self.stage {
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
        if let Some(stage) = &mut self.stage {
            stage.go_share(share);
        }
        self.poll_kubectl();
    }
}
