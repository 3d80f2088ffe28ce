//! Routes key presses and command lines to the lesson, the prompt, the exercise or the panels.

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, Press};
use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::console_rows;
use crate::kernel::Span;
use crate::texts::dashboard::general::Say;

use super::kubectl_prompt::PromptRequest;
use super::lessons::{KeyOutcome, Lessons};
use super::prompt_overlay::{Ask, Overlay};
use super::{App, Effect};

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

impl App {
    /// A key was pressed.
    pub fn press(&mut self, press: Press) {
        self.ui.notice = None;
        if press.typed().is_some_and(|letter| letter != ' ') {
            self.kubectl.uncover_prompt(&mut self.ui);
        }
        match self.with_lessons(|lessons, cx| lessons.press_on_path(cx, press)) {
            KeyOutcome::Handled => {}
            KeyOutcome::Entered(line) => self.run_lesson_command(&line),
            KeyOutcome::Ignored if self.kubectl.is_in_kubectl(&self.ui) => {
                self.press_in_kubectl(press)
            }
            KeyOutcome::Ignored => self.press_in_panels(press),
        }
        self.poll_kubectl();
        self.with_lessons(Lessons::follow_path);
    }

    fn press_in_panels(&mut self, press: Press) {
        if press.ctrl && press.key == Key::Letter('c') {
            self.ui.effects.push(Effect::Quit);
            return;
        }
        if self.ui.overlay.is_some() {
            self.press_in_overlay(press);
            return;
        }
        if self.exercises.is_in_task(&self.ui) && matches!(press.key, Key::PageUp | Key::PageDown) {
            return self.turn_task(press.key == Key::PageDown);
        }
        let command = self.ui.keys.command_of(press);
        let command =
            if self.ui.look.projector.is_some() { arrows(press).or(command) } else { command };
        let closes = [Some(Command::Out), Some(Command::Lessons), Some(Command::In)];
        if let Some(stage) = self.ui.stage.as_mut().filter(|_| !closes.contains(&command)) {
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
        self.kubectl.uncover_prompt(&mut self.ui);
        if self.kubectl.is_in_kubectl(&self.ui) {
            return self.kubectl.paste_in_kubectl(text);
        }
        for letter in text.chars().filter(|letter| !letter.is_control()) {
            if self.ui.overlay.is_some() {
                self.press_in_overlay(Press::letter(letter));
            }
        }
    }

    /// A key that writes no time leaves the question and does what it always does; false where it
    /// belongs to the question.
    pub(super) fn passes_bet(&mut self, press: Press) -> bool {
        let asks =
            |overlay: &Overlay| matches!(overlay.ask, Ask::Bet(_)) && overlay.typed.is_empty();
        let writes = press.typed().is_some_and(|letter| letter.is_ascii_digit());
        let leaves = matches!(press.key, Key::Esc | Key::Backspace);
        if writes || leaves || !self.ui.overlay.as_ref().is_some_and(asks) {
            return false;
        }
        self.ui.overlay = None;
        // An empty answer is none: the run goes on.
        if press.key == Key::Enter {
            self.ui.play()
        } else {
            self.press(press)
        }
        true
    }

    fn press_in_kubectl(&mut self, press: Press) {
        let height = self.output_rows();
        match self.kubectl.handle_key(&mut self.ui, press, height) {
            Some(PromptRequest::Command(command)) => self.command(command),
            Some(PromptRequest::Run(line)) => self.run_kubectl(&line),
            None => {}
        }
    }

    fn run_lesson_command(&mut self, line: &str) {
        // A command sees the step's moment, however early it was entered.
        while self.is_chasing() {
            self.tick(Span::ZERO);
        }
        if self.lessons.run_line(&mut self.ui, &mut self.kubectl, line) {
            self.press_in_kubectl(Press::of(Key::Enter));
        }
    }

    /// Starts a command line, with or without the word `kubectl`, in place of a running one.
    pub(super) fn run_kubectl(&mut self, line: &str) {
        let line = self.kubectl.accept_line(line);
        if !self.exercises.incident_line(&mut self.ui, &mut self.kubectl, line)
            && self.kubectl.start_command(line)
        {
            self.poll_kubectl();
        }
    }

    /// Hands kubectl the files that an effect asked for, each with its name, or why there are none.
    pub fn provide(&mut self, files: Result<Vec<(String, Vec<u8>)>, String>) {
        self.kubectl.provide_files(files);
        self.poll_kubectl();
    }

    /// Lets the running command go on at the cursor. True when the screen changed.
    pub(super) fn poll_kubectl(&mut self) -> bool {
        let has_changed = self.kubectl.poll_command(&mut self.ui);
        self.exercises.tend_incident(&mut self.ui, &self.kubectl);
        has_changed
    }

    /// The rows between the prompt's title and its input line.
    pub(super) fn output_rows(&self) -> usize {
        // The step indicator of the guided path takes a row.
        let rows = self.ui.look.size.1.saturating_sub(u16::from(self.lessons.is_active()));
        usize::from(console_rows(rows).0.saturating_sub(2))
    }
}
