//! Lets a front end with its own terminal emulator, such as the web workbench, use the kubectl prompt. Keys
//! sent this way do not trigger dashboard shortcuts.

use crate::dashboard::app::App;
use crate::dashboard::key_press::KeyPress;
use crate::dashboard::page_model::Role;
use crate::prompt_shell::{HostFiles, Status, Workstation};

use super::one_row;
use super::scrollback::Scrollback;

impl App {
    /// The commands that were entered at the prompt, oldest first. A command may have several lines.
    pub fn prompt_history(&self) -> &[String] {
        self.kubectl.editor.history.entries()
    }

    /// Replaces the prompt's history with that of an earlier program.
    pub fn restore_prompt_history(&mut self, entries: Vec<String>) {
        self.kubectl.editor.history.restore(entries);
    }

    /// The entries of the history that were added or continued since the last call.
    pub fn take_new_history(&mut self) -> Vec<String> {
        self.kubectl.editor.history.take_new()
    }

    /// Completes the word at the cursor with the names that `HostEffect::ListForCompletion` has asked for.
    pub fn complete_with(&mut self, listing: HostFiles) {
        self.kubectl.complete_with(&self.ui, listing);
    }
}

impl App {
    /// Opens the prompt without a welcome message, and closes anything that covers it.
    pub fn ensure_prompt(&mut self) {
        self.ui.overlay = None;
        self.kubectl.open_kubectl(&self.ui, &[]);
        self.kubectl.prepare_shell(&self.ui, self.exercises.exercise());
    }

    pub fn shell_mut(&mut self) -> Option<&mut Workstation> {
        self.ensure_prompt();
        self.kubectl.shell.as_mut()
    }

    /// Starts the prompt's shell without opening the prompt.
    pub fn start_shell(&mut self) -> &mut Workstation {
        let exercise = self.exercises.exercise();
        self.kubectl.prepare_shell(&self.ui, exercise);
        self.kubectl.start_shell(&self.ui, exercise)
    }

    /// Tells the open run that the host has something to keep with it, such as a file of the prompt.
    pub fn note_side_change(&mut self) {
        if let Some(session) = &mut self.ui.session {
            session.live.note_side_change();
        }
    }

    /// The prompt's shell, if it has been started.
    pub fn shell(&self) -> Option<&Workstation> {
        self.kubectl.shell.as_ref()
    }

    /// Unlike [`App::shell_mut`], this does not open the prompt.
    pub fn started_shell_mut(&mut self) -> Option<&mut Workstation> {
        self.kubectl.shell.as_mut()
    }

    /// Whether no command runs or waits for its turn.
    pub fn is_shell_idle(&self) -> bool {
        self.kubectl.status() == Status::Ready && self.kubectl.queued.is_empty()
    }

    /// The text that was typed at the prompt and not yet entered.
    pub fn unentered_line(&self) -> String {
        self.kubectl.input_line()
    }

    pub fn shell_status(&self) -> Status {
        self.kubectl.status()
    }

    pub fn stop_shell_command(&mut self) {
        self.kubectl.stop_command();
    }

    /// Queues lines to run one after another, and leaves the input line unchanged.
    pub fn queue_shell_lines(&mut self, text: &str) {
        self.ensure_prompt();
        text.lines().for_each(|line| self.kubectl.queue_line(line));
        self.poll_kubectl();
    }

    /// Handles a key other than a letter. The next line can be edited while a command runs.
    pub fn press_at_prompt(&mut self, press: KeyPress) {
        if self.kubectl.has_running_command() && press != KeyPress::ctrl('c') {
            return self.kubectl.editor.handle_key(press);
        }
        self.kubectl.handle_key(&mut self.ui, press, 1);
        self.poll_kubectl();
        self.ensure_prompt();
    }

    /// The prompt's output lines. They contain no control characters.
    pub fn prompt_lines(&self) -> impl DoubleEndedIterator<Item = &(Role, String)> {
        self.kubectl.output.lines()
    }

    /// The input line with its label, split at the cursor.
    pub fn prompt_input(&self) -> [String; 2] {
        let shell = self.kubectl.shell.as_ref().filter(|_| self.ui.session.is_some());
        let label = shell.and_then(Workstation::prompt).unwrap_or_default();
        let editor = &self.kubectl.editor;
        [one_row(&(editor.label(label) + &editor.before)), one_row(&editor.after)]
    }

    /// Starts a new shell, without files or output.
    pub fn reset_prompt(&mut self) {
        self.kubectl.reset();
    }

    pub fn clear_prompt(&mut self) {
        self.kubectl.output = Scrollback::default();
    }

    /// Prints a message from the front end in the prompt's output.
    pub fn print_at_prompt(&mut self, role: Role, text: &str) {
        self.kubectl.output.print_wrapped(role, text, self.ui.display.size.0.into());
    }

    /// Prints a line from an earlier session. A command is also added to the history again.
    pub fn restore_prompt_line(&mut self, role: Role, line: &str) {
        self.kubectl.print(role, &format!("{line}\n"));
        if let Some(command) = line.strip_prefix("$ ").filter(|_| role == Role::Strong) {
            self.kubectl.editor.history.add(command);
            self.skip_suggestion(command);
        }
    }
}
