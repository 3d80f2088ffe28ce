//! The kubectl prompt: key handling, completion and command execution.

use crate::api::Kind;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::{Console, KeyHint};
use crate::lab::{KubectlProgress, KubectlSession};
use crate::texts::Key as _;
use crate::texts::dashboard::general::DashboardText;
use crate::texts::dashboard::kubectl::KubectlPromptText;

use super::HostEffect;
use super::lend_timeline_to_clients::ClientPosition;
use super::ui_state::UiState;
use line_editor::{LineEditor, strip_last_word};
use scrollback::Scrollback;

mod line_editor;
mod scrollback;

const MAX_COMPLETIONS: usize = 60;
/// The length of the command prefix used as a branch name.
const BRANCH_NAME_CHARS: usize = 40;
/// The dashboard commands that stay available while a kubectl command is waiting. Other key presses are
/// probably the user typing the next command.
const COMMANDS_WHILE_WAITING: [Command; 8] = [
    Command::Play,
    Command::Faster,
    Command::Slower,
    Command::Forward,
    Command::Back,
    Command::NextFact,
    Command::PreviousFact,
    Command::Palette,
];

/// The prompt's state. Its history persists across scenarios and exercises.
#[derive(Debug, Default)]
pub(super) struct KubectlPrompt {
    is_open: bool,
    /// The value of `App::opened` when the welcome message was last shown.
    greeted: Option<usize>,
    editor: LineEditor,
    output: Scrollback,
    running: Option<RunningCommand>,
}

/// A request from the prompt to the dashboard.
pub(super) enum PromptRequest {
    Command(Command),
    /// Run this command line.
    Run(String),
}

#[derive(Debug)]
struct RunningCommand {
    session: KubectlSession,
    branch_name: String,
    /// The timeline position at the last poll, or `None` before the first poll.
    position: Option<ClientPosition>,
    /// Whether the command is waiting for [`App::provide`].
    needs_host: bool,
}

impl KubectlPrompt {
    /// Hides the prompt and stops its command.
    pub(super) fn close(&mut self) {
        (self.is_open, self.running) = (false, None);
    }

    /// Closes the prompt and clears its output and input.
    pub(super) fn reset(&mut self) {
        self.close();
        (self.greeted, self.output) = (None, Scrollback::default());
        self.editor.take_line();
    }

    pub(super) fn has_running_command(&self) -> bool {
        self.running.is_some()
    }

    /// Opens an empty prompt and suppresses the welcome message for this run.
    pub(super) fn open_without_greeting(&mut self, opened: usize) {
        (self.is_open, self.greeted, self.output) = (true, Some(opened), Scrollback::default());
        self.editor.take_line();
    }

    pub(super) fn input_line(&self) -> String {
        format!("{}{}", self.editor.before, self.editor.after)
    }

    pub(super) fn clear_line(&mut self) {
        self.editor.take_line();
    }

    /// Echoes a command other than kubectl.
    pub(super) fn echo_command(&mut self, line: &str) {
        self.output.begin_command();
        self.print(Role::Strong, &format!("$ {line}"));
    }

    pub(super) fn print(&mut self, role: Role, text: &str) {
        self.output.print_line(role, text);
    }

    /// Prints `text` with its backticks removed.
    pub(super) fn print_course_text(&mut self, role: Role, text: &str) {
        self.print(role, &text.replace('`', ""));
    }

    /// Prints a title and a block of text, treating them as the output of a new command.
    pub(super) fn print_section(&mut self, title: &str, text: &str) {
        self.output.begin_command();
        self.output.print_line(Role::Title, title);
        self.output.write(Role::Plain, text);
    }

    /// Whether the kubectl prompt has keyboard focus.
    pub(super) fn has_keyboard_focus(&self, ui: &UiState) -> bool {
        self.is_open && ui.session.is_some() && ui.overlay.is_none()
    }

    /// Closes a text overlay that covers the prompt, so that the prompt receives input.
    pub(super) fn dismiss_text_overlay(&self, ui: &mut UiState) {
        if self.is_open && ui.session.is_some() {
            ui.overlay.take_if(|overlay| overlay.kind.is_read_only());
        }
    }

    /// Opens the prompt. The greeting is printed once per scenario.
    pub(super) fn open_kubectl(&mut self, ui: &UiState, greeting: &[KubectlPromptText]) {
        self.is_open = true;
        if self.greeted.replace(ui.open_count) != Some(ui.open_count) {
            self.output.begin_command();
            for line in greeting {
                self.output.print_line(Role::Faint, line.text(ui.display.lang));
            }
        }
    }

    /// Stops the running command and adds the line to the history. Returns it without `kubectl`.
    pub(super) fn accept_line<'a>(&mut self, line: &'a str) -> &'a str {
        self.interrupt_command();
        let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let line = if matches!(first, "kubectl" | "k") { rest.trim_start() } else { line };
        self.editor.add_to_history(line);
        line
    }

    /// Starts kubectl with these arguments. Returns false if they are invalid.
    pub(super) fn start_command(&mut self, line: &str) -> bool {
        let echo = format!("kubectl {line}");
        self.echo_command(&echo);
        let words =
            prova_kubectl::split_shell_words(&echo).map_err(|error| format!("error: {error}"));
        match words.and_then(|words| KubectlSession::new(&words)) {
            Ok(session) => {
                let branch_name = echo.chars().take(BRANCH_NAME_CHARS).collect();
                self.running = Some(RunningCommand {
                    session,
                    branch_name,
                    position: None,
                    needs_host: false,
                });
            }
            Err(error) => self.output.print_line(Role::Warning, &error),
        }
        self.has_running_command()
    }

    pub(super) fn provide_files(&mut self, files: Result<Vec<(String, Vec<u8>)>, String>) {
        if let Some(running) = &mut self.running {
            running.session.provide_files(files);
            running.needs_host = false;
        }
    }

    pub(super) fn poll_command(&mut self, ui: &mut UiState) -> bool {
        let lang = ui.display.lang;
        let is_ready = ui.client_position().is_some();
        let running = self.running.take_if(|running| is_ready && !running.needs_host);
        let Some(mut running) = running else { return false };
        if running.position.is_some_and(|before| ui.is_rewound_since(before)) {
            self.output.print_line(Role::Warning, KubectlPromptText::Rewound.text(lang));
            return true;
        }
        let Some(session) = &mut ui.session else { return true };
        running.session.set_lang(lang);
        let mut progress = KubectlProgress::Waiting;
        let changes = session.with_timeline_mut(&running.branch_name, |timeline| {
            progress = running.session.poll(timeline);
            // The first write discards all later actions, so there is at most one branch.
            running.session.take_branches().pop()
        });
        let (output, (stdout, stderr)) = (&mut self.output, running.session.take_output());
        if changes.has_branched {
            let number = (session.current + 1).to_string();
            output.print_line(
                Role::Mark,
                &KubectlPromptText::Branched.fill(lang, &[("number", number)]),
            );
        }
        output.write(Role::Plain, &stdout);
        output.write(Role::Warning, &stderr);
        let effect = match progress {
            KubectlProgress::Exited(_) => return true,
            KubectlProgress::Waiting => None,
            KubectlProgress::NeedsManifests(name) => Some(HostEffect::ReadManifests(name)),
            KubectlProgress::NeedsFile(name) => Some(HostEffect::ReadFile(name)),
            KubectlProgress::NeedsEdit(text) => Some(HostEffect::EditText(text)),
        };
        (running.position, running.needs_host) = (ui.client_position(), effect.is_some());
        ui.effects.extend(effect);
        self.running = Some(running);
        changes.has_written || !stdout.is_empty() || !stderr.is_empty()
    }

    pub(super) fn interrupt_command(&mut self) {
        if self.running.take().is_some() {
            self.output.print_line(Role::Faint, "^C");
        }
    }

    /// Handles a key press. `height` is the number of visible output rows.
    pub(super) fn handle_key(
        &mut self,
        ui: &mut UiState,
        press: KeyPress,
        height: usize,
    ) -> Option<PromptRequest> {
        let is_interrupt = press.key == Key::Esc || press.plain() == KeyPress::ctrl('c');
        let (is_waiting, is_empty) = (self.has_running_command(), self.editor.is_empty());
        let page = isize::try_from(height.saturating_sub(1).max(1)).unwrap_or(1);
        // No command starts with a space or a colon, so on an empty line these keys remain shortcuts.
        let is_shortcut = press.ctrl || is_empty && matches!(press.typed(), Some(' ' | ':'));
        let command =
            ui.keys.command_of(press).filter(|command| COMMANDS_WHILE_WAITING.contains(command));
        if is_interrupt && is_waiting {
            self.interrupt_command();
        } else if is_interrupt && is_empty {
            self.close();
        } else if is_interrupt {
            self.editor.take_line();
        } else if matches!(press.key, Key::PageUp | Key::PageDown) {
            self.scroll_output(if press.key == Key::PageUp { page } else { -page });
        } else if let Some(command) = command.filter(|_| is_waiting || is_shortcut) {
            return Some(PromptRequest::Command(command));
        } else if is_waiting {
            ui.notify(Role::Unknown, KubectlPromptText::StillRuns.text(ui.display.lang));
        } else if press.key == Key::Enter {
            return self.submit_kubectl_line();
        } else if press.key == Key::Tab {
            self.complete_word(ui);
        } else {
            self.editor.handle_key(press);
        }
        None
    }

    /// Inserts pasted text as a single line without running it.
    pub(super) fn paste_text(&mut self, text: &str) {
        let text = text.replace("\r\n", "\n").replace('\r', "\n").replace("\\\n", "");
        let chars = text.chars().map(|ch| if ch.is_control() { ' ' } else { ch });
        self.editor.before.extend(chars);
    }

    pub(super) fn scroll_output(&mut self, rows: isize) {
        self.output.scroll(rows);
    }

    fn submit_kubectl_line(&mut self) -> Option<PromptRequest> {
        match self.editor.take_line().trim() {
            "" => {}
            "clear" => self.output = Scrollback::default(),
            "exit" => self.close(),
            line => return Some(PromptRequest::Run(line.to_owned())),
        }
        None
    }

    /// Completes the word before the cursor to the candidates' common prefix, or else lists them.
    fn complete_word(&mut self, ui: &UiState) {
        let Some(session) = &ui.session else { return };
        let line = &mut self.editor.before;
        let start = strip_last_word(line).len();
        let (head, typed) = line.split_at(start);
        let Ok(mut words) = prova_kubectl::split_shell_words(head) else { return };
        words.push(typed.to_owned());
        let names = |resource: &str, namespace: &str| -> Vec<String> {
            let Ok(kind) = resource.parse::<Kind>() else { return Vec::new() };
            let keys = session.observation().model.keys(kind);
            let keys = keys.filter(|key| !kind.is_namespaced() || key.namespace == namespace);
            keys.map(|key| key.name.to_string()).collect()
        };
        let candidates = prova_kubectl::complete(&words, &names);
        // The candidates are sorted, so the first and last determine the common prefix.
        let (Some(first), Some(last)) = (candidates.first(), candidates.last()) else { return };
        let shared = first.chars().zip(last.chars()).take_while(|(left, right)| left == right);
        let mut word: String = shared.map(|(ch, _)| ch).collect();
        if candidates.len() == 1 && !word.ends_with(['=', '.']) {
            word.push(' ');
        }
        if candidates.len() > 1 && word == typed {
            let listed = &candidates[..candidates.len().min(MAX_COMPLETIONS)];
            self.output.begin_command();
            self.output.print_line(Role::Faint, &listed.join("  "));
            if listed.len() < candidates.len() {
                let args = [("count", (candidates.len() - listed.len()).to_string())];
                self.output.print_line(
                    Role::Faint,
                    &KubectlPromptText::MoreCandidates.fill(ui.display.lang, &args),
                );
            }
        }
        line.replace_range(start.., &word);
    }

    /// Builds the prompt's view model.
    pub(super) fn build_console_view(
        &mut self,
        ui: &UiState,
        height: usize,
        placeholder: Option<String>,
    ) -> Option<Console> {
        let lang = ui.display.lang;
        let session = ui.session.as_ref().filter(|_| self.is_open)?;
        let rows = self.output.visible_rows(usize::from(ui.display.size.0), height);
        let (state, status) = if session.playing || session.seek.is_some() {
            (DashboardText::StatePlays, KubectlPromptText::Waits)
        } else if session.timeline().run().is_over() {
            (DashboardText::StateStands, KubectlPromptText::WaitsAtEnd)
        } else {
            (DashboardText::StateStands, KubectlPromptText::WaitsPaused)
        };
        let args = [
            ("at", ui.format_current_time()),
            ("state", state.text(lang).trim_end_matches([' ', '·']).to_owned()),
        ];
        let mut title = KubectlPromptText::Title.fill(lang, &args);
        let KubectlPrompt { editor, output, running, .. } = &*self;
        if output.rows_below() > 0 {
            let below = KubectlPromptText::Scrolled
                .fill(lang, &[("count", output.rows_below().to_string())]);
            title = format!("{title} · {below}");
        }
        Some(Console {
            title,
            rows,
            latest: output.latest_command_lines(),
            input: (editor.before.clone(), editor.after.clone()),
            placeholder: placeholder.filter(|_| editor.is_empty()).unwrap_or_default(),
            status: running.is_some().then(|| ui.words().text(status)),
        })
    }

    pub(super) fn kubectl_key_hints(&self, ui: &UiState) -> Vec<KeyHint> {
        let (play_hint, scroll) = (
            ui.key_hint(Command::Play, None),
            ui.fixed_key_hint("PgUp", KubectlPromptText::BarScroll),
        );
        let keys = if self.has_running_command() {
            let [step, fact] =
                [Command::Forward, Command::NextFact].map(|command| ui.key_hint(command, None));
            vec![
                Some(ui.fixed_key_hint("Esc", KubectlPromptText::BarStop)),
                play_hint,
                step,
                fact,
                Some(scroll),
            ]
        } else {
            vec![
                Some(ui.fixed_key_hint("Enter", KubectlPromptText::BarRun)),
                Some(ui.fixed_key_hint("Tab", KubectlPromptText::BarComplete)),
                Some(ui.fixed_key_hint("↑↓", KubectlPromptText::BarHistory)),
                Some(scroll),
                play_hint.filter(|hint| hint.key == "Space"),
                Some(ui.fixed_key_hint("Esc", DashboardText::BarClose)),
            ]
        };
        keys.into_iter().flatten().collect()
    }
}
