//! Routes key presses and command lines to the lesson, the prompt, the exercise or the panels.

use crate::dashboard::app::input::deferred_input::DeferredInput;
use crate::dashboard::cells::paging::task_pane_rows;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::{Focus, console_height_and_panel_fit};
use crate::ui_texts::dashboard::general::DashboardText;

use crate::dashboard::app::lessons::{KeyOutcome, LessonNavigator};
use crate::dashboard::app::menus::prompt_overlay::{PromptKind, PromptOverlay};
use crate::dashboard::app::{App, HostEffect};

/// Maps a key to its command in projector mode, where the arrow keys or a clicker's two keys control the
/// presentation. In the notes, the other keys scroll.
const fn projector_command(press: KeyPress, are_notes_focused: bool) -> Option<Command> {
    match press.key {
        Key::Right => Some(Command::NextFact),
        Key::Left => Some(Command::PreviousFact),
        Key::PageDown if !are_notes_focused => Some(Command::NextFact),
        Key::PageUp if !are_notes_focused => Some(Command::PreviousFact),
        Key::Up if !are_notes_focused => Some(Command::Why),
        Key::Down if !are_notes_focused => Some(Command::Out),
        Key::Letter(_)
        | Key::Enter
        | Key::Esc
        | Key::Tab
        | Key::Backspace
        | Key::Delete
        | Key::Up
        | Key::Down
        | Key::PageUp
        | Key::PageDown
        | Key::Home
        | Key::End => None,
    }
}

impl App {
    /// Handles a key press.
    pub fn press(&mut self, press: KeyPress) {
        if self.defer_key(press) {
            return;
        }
        self.ui.notice = None;
        if self.exercises.buffer_type_ahead(&self.ui, press) {
            return;
        }
        if !self.kubectl.has_keyboard_focus(&self.ui)
            && self.exercises.handle_answer_key(&mut self.ui, press)
        {
            return;
        }
        if press.typed().is_some_and(|ch| ch != ' ') {
            self.kubectl.dismiss_text_overlay(&mut self.ui);
        }
        // A lesson's command runs at the same virtual time however fast the student types.
        let enters_line =
            !self.kubectl.has_running_command() || !self.kubectl.input_line().is_empty();
        if press.key == Key::Enter && enters_line {
            self.stop_seek_at_lesson_prompt();
            self.settle_lesson_prompt();
        }
        match self.with_lessons(|lessons, cx| lessons.handle_guided_key(cx, press)) {
            KeyOutcome::Handled => {}
            KeyOutcome::Entered(line) => self.run_lesson_command(&line),
            KeyOutcome::Ignored if self.kubectl.has_keyboard_focus(&self.ui) => {
                self.handle_kubectl_key(press)
            }
            KeyOutcome::Ignored => self.handle_panel_key(press),
        }
        self.poll_kubectl();
        self.with_lessons(LessonNavigator::update_guided_path);
    }

    fn handle_panel_key(&mut self, press: KeyPress) {
        if press.ctrl && press.key == Key::Letter('c') {
            self.ui.effects.push(HostEffect::Quit);
            return;
        }
        if self.ui.overlay.is_some() {
            self.handle_overlay_key(press);
            return;
        }
        if (self.exercises.is_task_focused(&self.ui) || self.is_in_notes())
            && matches!(press.key, Key::PageUp | Key::PageDown)
        {
            let page = self.focused_page();
            return self.scroll_page(&page, press.key == Key::PageDown);
        }
        if self.try_scroll_causes(press.key) || self.try_scroll_own_notes(press.key) {
            return;
        }
        let command = self.ui.keys.command_of(press);
        let command = match self.ui.session.as_ref().filter(|_| self.ui.display.projector.is_some())
        {
            Some(session) => projector_command(press, session.focus == Focus::Lesson).or(command),
            None => command,
        };
        let closes = [Some(Command::Out), Some(Command::Lessons), Some(Command::In)];
        if let Some(session) = self.ui.session.as_mut().filter(|_| !closes.contains(&command)) {
            session.closing.leaving = false;
            session.closing.warned = false;
        }
        match command {
            Some(Command::Out) if self.is_in_notes() => _ = self.ui.home.try_close_top_page(),
            Some(command) => self.command(command),
            None => self.tell(Role::Unknown, self.words().text(DashboardText::UnknownKey)),
        }
        self.on_playback_paused();
    }

    /// Whether an exercise's answer box holds an answer that Enter would submit.
    pub fn has_pending_answer(&self) -> bool {
        self.ui.overlay.as_ref().is_some_and(PromptOverlay::has_answer)
    }

    /// Inserts pasted text into the open input line, if there is one.
    pub fn paste(&mut self, text: &str) {
        if let Some(queue) = self.deferred_input() {
            return queue.push_back(DeferredInput::Paste(text.to_owned()));
        }
        self.kubectl.dismiss_text_overlay(&mut self.ui);
        if self.kubectl.has_keyboard_focus(&self.ui) {
            self.kubectl.paste_text(text);
            self.poll_kubectl();
            return;
        }
        let mut chars = text.chars().filter(|ch| !ch.is_control());
        if self.ui.overlay.is_none() && self.has_text_input_focus() {
            return chars.for_each(|ch| self.press(KeyPress::letter(ch)));
        }
        let has_input = self.ui.overlay.as_ref().is_some_and(|overlay| overlay.label.is_some());
        // The first character is a key press, because it may dismiss a prediction.
        if let Some(first) = chars.next().filter(|_| has_input) {
            self.handle_overlay_key(KeyPress::letter(first));
            self.ui.append_to_overlay_input(chars);
        }
    }

    /// A key that cannot start a duration closes the prompt and gets its normal handling. Returns false if
    /// the prompt should handle the key.
    pub(in crate::app) fn dismiss_prediction_on_key(&mut self, press: KeyPress) -> bool {
        let is_empty_prompt = |overlay: &PromptOverlay| {
            matches!(overlay.kind, PromptKind::Prediction(_)) && overlay.typed.is_empty()
        };
        let is_digit = press.typed().is_some_and(|ch| ch.is_ascii_digit());
        let is_cancel = matches!(press.key, Key::Esc | Key::Backspace);
        if is_digit || is_cancel || !self.ui.overlay.as_ref().is_some_and(is_empty_prompt) {
            return false;
        }
        self.ui.overlay = None;
        // An empty answer skips the prediction and resumes playback.
        if press.key == Key::Enter {
            self.ui.toggle_playback()
        } else {
            self.press(press)
        }
        true
    }

    fn handle_kubectl_key(&mut self, press: KeyPress) {
        let height = self.output_row_count();
        self.kubectl.prepare_shell(&self.ui, self.exercises.exercise());
        if let Some(command) = self.kubectl.handle_key(&mut self.ui, press, height) {
            self.command(command);
        }
    }

    fn run_lesson_command(&mut self, line: &str) {
        self.kubectl.clear_line();
        self.kubectl.queue_line(line);
    }

    /// Runs a command line, stopping any running command. The `kubectl` prefix is optional.
    pub(in crate::app) fn run_kubectl(&mut self, line: &str) {
        self.kubectl.stop_command();
        self.poll_kubectl();
        self.kubectl.queue_line(line);
        self.poll_kubectl();
    }

    /// Passes the files requested by an effect to kubectl as `(name, contents)` pairs, or the read error.
    pub fn provide(&mut self, files: Result<Vec<(String, Vec<u8>)>, String>) {
        self.kubectl.provide_files(files);
        self.poll_kubectl();
        self.with_lessons(LessonNavigator::update_guided_path);
    }

    /// Polls the running command at the cursor's time. Returns true if the screen changed.
    pub(in crate::app) fn poll_kubectl(&mut self) -> bool {
        let App { ui, kubectl, exercises, lessons } = self;
        kubectl.prepare_shell(ui, exercises.exercise());
        let mut has_changed = false;
        loop {
            has_changed |= kubectl.poll_command(ui);
            let end = ui.session.as_ref().map(|session| session.timeline().end());
            exercises.update_incident(ui, kubectl);
            // If the run was extended, poll the shell again. A `sleep` that was blocked at the run's previous
            // end time can now continue.
            if end != ui.session.as_ref().map(|session| session.timeline().end()) {
                continue;
            }
            let Some(line) = kubectl.next_line(ui) else { return has_changed };
            if !exercises.is_open() {
                lessons.enter_line(ui, kubectl, &line);
            } else if !exercises.run_incident_builtin(ui, kubectl, line.trim()) {
                kubectl.enter_line(&line);
            }
            has_changed = true;
        }
    }

    /// The rows between the prompt's title and its input line.
    pub(in crate::app) fn output_row_count(&self) -> usize {
        // Reserve one row for the lesson's step indicator.
        let rows = self.ui.display.size.1.saturating_sub(u16::from(self.lessons.is_active()));
        if !self.exercises.are_views_locked() {
            return usize::from(console_height_and_panel_fit(rows).0.saturating_sub(2));
        }
        // The task pane or the top bar is above the prompt, and the key bar is below it.
        let above =
            task_pane_rows(&self.exercises.task_page(&self.ui), (self.ui.display.size.0, rows));
        usize::from(rows.saturating_sub(above.unwrap_or(1) + 3))
    }
}
