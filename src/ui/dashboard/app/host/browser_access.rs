//! The dashboard API for hosts with buttons and links, such as the browser.

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::views::VIEWS;
use crate::runner::{SeekTarget, Session, Timeline, TimelinePosition};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::general::DashboardText;

use crate::dashboard::app::lessons::LessonNavigator;
use crate::dashboard::app::screen::screen_frame::format_speed;
use crate::dashboard::app::{App, DisplayOptions};

/// The branch that is currently shown.
#[derive(Clone, Copy, Debug)]
pub struct CurrentBranch<'a> {
    /// The scenario's path, against which its manifests are resolved.
    pub name: &'a str,
    /// The scenario source without the user's actions, if available.
    pub text: Option<&'a str>,
    /// The branch's timeline.
    pub timeline: &'a Timeline,
    /// The id of the view.
    pub view: &'static str,
}

impl App {
    /// Enables browser mode, in which features that need a terminal tell the user that the installed program
    /// is required.
    pub fn enable_browser_mode(&mut self) {
        self.ui.is_in_browser = true;
    }

    /// Mutable access to the display options.
    pub fn display_options_mut(&mut self) -> &mut DisplayOptions {
        &mut self.ui.display
    }

    /// The branch that is currently shown.
    pub fn current_branch(&self) -> Option<CurrentBranch<'_>> {
        let session = self.ui.session.as_ref()?;
        let branch = session.live.current_branch();
        Some(CurrentBranch {
            name: session.name(),
            text: branch.source(),
            timeline: branch.timeline(),
            view: VIEWS.get(session.view)?.id,
        })
    }

    /// The open run with its branches.
    pub fn live_session(&self) -> Option<&Session> {
        self.ui.session.as_ref().map(|session| &session.live)
    }

    /// The playback speed as a localized label.
    pub fn speed_label(&self) -> Option<String> {
        let (lang, hundredths) =
            (self.ui.display.lang, self.ui.session.as_ref()?.playback.pace.hundredths_per_second());
        let facts = || DashboardText::PaceFacts.text(lang).to_owned();
        Some(hundredths.map_or_else(facts, |hundredths| format_speed(hundredths, lang)))
    }

    /// Whether a text input has focus.
    pub fn has_text_input_focus(&self) -> bool {
        self.kubectl.has_keyboard_focus(&self.ui)
            || self.lessons.is_expecting_text_answer(&self.ui, &self.exercises)
    }

    /// Whether a letter would open the answer box instead of acting as a hot key.
    pub fn are_letters_answers(&self) -> bool {
        self.exercises.are_letters_answers(&self.ui)
    }

    /// Whether the kubectl prompt has focus.
    pub fn is_at_prompt(&self) -> bool {
        self.kubectl.has_keyboard_focus(&self.ui)
    }

    /// Whether the open exercise is solved, so that Enter opens the next one.
    pub fn can_advance(&self) -> bool {
        self.exercises.can_advance_from_exercise(&self.ui, &self.kubectl)
    }

    /// Whether the open exercise is solved in an editor, and not with answers or at the prompt.
    pub fn needs_editor(&self) -> bool {
        self.exercises
            .exercise()
            .is_some_and(|exercise| exercise.incident.is_none() && !exercise.kind.answers())
    }

    /// Whether the running command needs more ticks to make progress, without advancing virtual time.
    pub fn is_prompt_busy(&self) -> bool {
        self.kubectl.is_busy() && self.ui.session.is_some()
    }

    /// Executes a button's command, regardless of focus.
    pub fn press_button(&mut self, command: Command) {
        (self.ui.notice, self.ui.overlay) = (None, None);
        let closes = command == Command::Kubectl && self.kubectl.has_keyboard_focus(&self.ui);
        if closes || command == Command::Why && !self.exercises.are_views_locked() {
            self.kubectl.close();
        }
        if !closes {
            self.command(command);
        }
        self.on_playback_paused();
        self.poll_kubectl();
        self.with_lessons(LessonNavigator::update_guided_path);
    }

    /// Runs a command line at the kubectl prompt; false if no run is open.
    pub fn run_at_prompt(&mut self, line: &str) -> bool {
        self.ui.overlay = None;
        self.command(Command::Kubectl);
        if self.kubectl.has_keyboard_focus(&self.ui) {
            self.run_kubectl(line);
        }
        self.kubectl.has_keyboard_focus(&self.ui)
    }

    /// Closes everything and shows the course overview.
    pub fn show_course_overview(&mut self) {
        self.ui.notice = None;
        self.with_lessons(LessonNavigator::leave_guided_path);
    }

    /// Starts seeking to a step of the run or, without a step, past all events due at `at`.
    pub fn seek(&mut self, at: crate::kernel::SimTime, step: Option<u64>) {
        let Some(session) = &mut self.ui.session else { return };
        let at = at.min(session.timeline().end());
        session.stop();
        session.seek_to(
            step.map_or(SeekTarget::Time(at), |step| {
                SeekTarget::Back(TimelinePosition { step, at })
            }),
        );
    }

    /// Starts seeking to a target in `--at` syntax. Unlike [`App::go`], any search continues in later ticks.
    ///
    /// Errors: a message that explains why the target is invalid.
    pub fn seek_to_text(&mut self, text: &str) -> Result<(), String> {
        self.go_to_query(text)
    }

    /// Stops a seek at its current position.
    pub fn stop_seeking(&mut self) {
        self.ui.stop_playback();
    }

    /// The maximum number of simulation steps that run when a seek starts.
    pub fn initial_seek_steps(&self) -> u64 {
        self.ui.session.as_ref().map_or(0, |session| session.first_batch_size())
    }

    /// The maximum number of simulation steps per tick of a seek.
    pub fn steps_per_tick(&self) -> u64 {
        self.ui.session.as_ref().map_or(0, |session| session.batch_size())
    }

    /// Limits how many steps are simulated ahead. The user can still seek beyond the limit.
    pub fn limit_lookahead(&mut self, steps: Option<u64>) {
        if let Some(session) = &mut self.ui.session {
            session.playback.max_lookahead_step = steps;
        }
    }
}
