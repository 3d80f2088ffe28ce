//! What a host with buttons and links needs of the dashboard besides keys.

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::views::VIEWS;
use crate::lab::{Goal, Moment, Timeline};
use crate::texts::Key as _;
use crate::texts::dashboard::general::Say;

use super::lessons::Lessons;
use super::screen_frame::pace_words;
use super::{App, DisplayOptions};

/// The branch that the reader stands on.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct CurrentBranch<'a> {
    /// The name of the scenario, from which it names its manifests.
    pub name: &'a str,
    /// The text that plays it without the user's actions, if there is one.
    pub text: Option<&'a str>,
    /// The run.
    pub timeline: &'a Timeline,
    /// The id of the view.
    pub view: &'static str,
}

#[doc(hidden)]
impl App {
    /// From now on, what needs a terminal says that it needs the installed program.
    pub fn set_in_browser(&mut self) {
        self.ui.is_in_browser = true;
    }

    /// The display options, to be changed.
    pub fn look_mut(&mut self) -> &mut DisplayOptions {
        &mut self.ui.look
    }

    /// The branch that the reader stands on.
    #[must_use]
    pub fn current_branch(&self) -> Option<CurrentBranch<'_>> {
        let stage = self.ui.stage.as_ref()?;
        let branch = stage.branches.get(stage.current)?;
        Some(CurrentBranch {
            name: &stage.name,
            text: branch.text.as_deref(),
            timeline: &branch.timeline,
            view: VIEWS.get(stage.view)?.id,
        })
    }

    /// The speed of playback, in words.
    #[must_use]
    pub fn pace_in_words(&self) -> Option<String> {
        let (lang, hundredths) = (self.ui.look.lang, self.ui.stage.as_ref()?.pace.hundredths());
        let facts = || Say::PaceFacts.text(lang).to_owned();
        Some(hundredths.map_or_else(facts, |hundredths| pace_words(hundredths, lang)))
    }

    /// Whether letters go into a line of input.
    #[must_use]
    pub fn is_typing(&self) -> bool {
        self.kubectl.is_in_kubectl(&self.ui) || self.lessons.expects_text(&self.ui, &self.exercises)
    }

    /// Whether the kubectl prompt has the keys.
    #[must_use]
    pub fn is_at_prompt(&self) -> bool {
        self.kubectl.is_in_kubectl(&self.ui)
    }

    /// Carries out the command of a button, which works whatever has the keys.
    pub fn push_button(&mut self, command: Command) {
        (self.ui.notice, self.ui.overlay) = (None, None);
        let closes = command == Command::Kubectl && self.kubectl.is_in_kubectl(&self.ui);
        if closes || command == Command::Why && !self.exercises.is_sealed() {
            self.kubectl.close();
        }
        if !closes {
            self.command(command);
        }
        self.tell_where_it_stands();
        self.poll_kubectl();
        self.with_lessons(Lessons::follow_path);
    }

    /// Runs a command line at the kubectl prompt; false if no run is open.
    pub fn run_at_prompt(&mut self, line: &str) -> bool {
        self.ui.overlay = None;
        self.command(Command::Kubectl);
        if self.kubectl.is_in_kubectl(&self.ui) {
            self.run_kubectl(line);
        }
        self.kubectl.is_in_kubectl(&self.ui)
    }

    /// Closes everything and shows the course overview.
    pub fn go_home(&mut self) {
        self.ui.notice = None;
        self.with_lessons(Lessons::leave_path);
    }

    /// Sets out to a state of the run; without a step, to everything that is due by then.
    pub fn seek(&mut self, at: crate::kernel::SimTime, step: Option<u64>) {
        let Some(stage) = &mut self.ui.stage else { return };
        let at = at.min(stage.timeline().end());
        stage.stop();
        stage.set_out_to(step.map_or(Goal::Time(at), |step| Goal::Back(Moment { step, at })));
    }

    /// Sets out to where `--at` would lead. Unlike [`App::go`], it leaves a search to the ticks.
    ///
    /// Errors: a sentence about what is wrong with the words.
    pub fn seek_words(&mut self, words: &str) -> Result<(), String> {
        self.go_to_words(words)
    }

    /// Ends a seek where it is.
    pub fn stop_seeking(&mut self) {
        self.ui.leave_way();
    }

    /// The most simulation steps that setting out to a moment plays.
    #[must_use]
    pub fn steps_at_once(&self) -> u64 {
        self.ui.stage.as_ref().map_or(0, |stage| stage.first_bite())
    }

    /// The most simulation steps that one tick of a seek plays.
    #[must_use]
    pub fn steps_per_tick(&self) -> u64 {
        self.ui.stage.as_ref().map_or(0, |stage| stage.bite())
    }

    /// The open run is not played ahead beyond so many steps; the reader may still go there.
    pub fn limit_playing_ahead(&mut self, steps: Option<u64>) {
        if let Some(stage) = &mut self.ui.stage {
            stage.ahead_max = steps;
        }
    }
}
