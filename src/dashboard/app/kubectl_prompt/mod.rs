//! The kubectl prompt: its keys, its completion, and the command that runs.

use crate::api::Kind;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, Press};
use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::{Console, Hint};
use crate::lab::{KubectlProgress, KubectlSession};
use crate::texts::Key as _;
use crate::texts::dashboard::general::Say;
use crate::texts::dashboard::kubectl::Kubectl;

use super::Effect;
use super::lend_timeline_to_clients::Position;
use super::ui_state::UiState;
use line_editor::{LineEditor, before_last_word};
use scrollback::Scrollback;

mod line_editor;
mod scrollback;

/// How many candidates of a completion are listed.
const CANDIDATES_MAX: usize = 60;
/// A branch is named after so many characters of the command that opened it.
const BRANCH_NAME_CHARS: usize = 40;
/// The commands whose keys work while kubectl waits. Other letters are probably typed ahead.
const WHILE_WAITING: [Command; 8] = [
    Command::Play,
    Command::Faster,
    Command::Slower,
    Command::Forward,
    Command::Back,
    Command::NextFact,
    Command::PreviousFact,
    Command::Palette,
];

/// The prompt. Its history outlasts a scenario and an exercise.
#[derive(Debug, Default)]
pub(super) struct Prompt {
    is_open: bool,
    /// The count of opened scenarios when the user was last greeted.
    greeted: Option<usize>,
    editor: LineEditor,
    output: Scrollback,
    running: Option<Running>,
}

/// What a key press in the prompt asks the dashboard to do.
pub(super) enum PromptRequest {
    Command(Command),
    /// Run this command line.
    Run(String),
}

#[derive(Debug)]
struct Running {
    session: KubectlSession,
    branch_name: String,
    /// None before the first poll.
    position: Option<Position>,
    /// It waits for [`App::provide`].
    needs_host: bool,
}

impl Prompt {
    /// Hides the prompt and stops its command.
    pub(super) fn close(&mut self) {
        (self.is_open, self.running) = (false, None);
    }

    /// Closes it and drops its output and its input line.
    pub(super) fn reset(&mut self) {
        self.close();
        (self.greeted, self.output) = (None, Scrollback::default());
        self.editor.take();
    }

    pub(super) fn is_waiting(&self) -> bool {
        self.running.is_some()
    }

    /// Opens it without earlier output and without a greeting for the run of this count.
    pub(super) fn open_empty(&mut self, opened: usize) {
        (self.is_open, self.greeted, self.output) = (true, Some(opened), Scrollback::default());
        self.editor.take();
    }

    /// The input line.
    pub(super) fn line(&self) -> String {
        format!("{}{}", self.editor.before, self.editor.after)
    }

    pub(super) fn take_line(&mut self) {
        self.editor.take();
    }

    /// Shows a command that is not kubectl's.
    pub(super) fn echo(&mut self, line: &str) {
        self.output.begin_command();
        self.note(Role::Strong, &format!("$ {line}"));
    }

    pub(super) fn note(&mut self, role: Role, text: &str) {
        self.output.note(role, text);
    }

    /// Adds a sentence of the course, without the backticks around its code.
    pub(super) fn remark(&mut self, role: Role, text: &str) {
        self.note(role, &text.replace('`', ""));
    }

    /// Prints a text under a title, as the output of a new command.
    pub(super) fn print_section(&mut self, title: &str, text: &str) {
        self.output.begin_command();
        self.output.note(Role::Title, title);
        self.output.write(Role::Plain, text);
    }

    /// Whether keys go to the kubectl prompt.
    pub(super) fn is_in_kubectl(&self, ui: &UiState) -> bool {
        self.is_open && ui.stage.is_some() && ui.overlay.is_none()
    }

    /// Closes a text that lies over the prompt, so that what is typed reaches the prompt.
    pub(super) fn uncover_prompt(&self, ui: &mut UiState) {
        if self.is_open && ui.stage.is_some() {
            ui.overlay.take_if(|overlay| overlay.ask.is_text());
        }
    }

    /// Opens the prompt. The greeting is printed once per scenario.
    pub(super) fn open_kubectl(&mut self, ui: &UiState, greeting: &[Kubectl]) {
        self.is_open = true;
        if self.greeted.replace(ui.opened) != Some(ui.opened) {
            self.output.begin_command();
            for line in greeting {
                self.output.note(Role::Faint, line.text(ui.look.lang));
            }
        }
    }

    /// Stops the running command and adds the line to the history. Returns it without `kubectl`.
    pub(super) fn accept_line<'a>(&mut self, line: &'a str) -> &'a str {
        self.stop_kubectl();
        let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let line = if matches!(first, "kubectl" | "k") { rest.trim_start() } else { line };
        self.editor.remember(line);
        line
    }

    /// Starts kubectl with these arguments. Returns false if they are invalid.
    pub(super) fn start_command(&mut self, line: &str) -> bool {
        let echo = format!("kubectl {line}");
        self.echo(&echo);
        let words = prova_kubectl::split(&echo).map_err(|why| format!("error: {why}"));
        match words.and_then(|words| KubectlSession::new(&words)) {
            Ok(session) => {
                let branch_name = echo.chars().take(BRANCH_NAME_CHARS).collect();
                self.running =
                    Some(Running { session, branch_name, position: None, needs_host: false });
            }
            Err(why) => self.output.note(Role::Warning, &why),
        }
        self.is_waiting()
    }

    pub(super) fn provide_files(&mut self, files: Result<Vec<(String, Vec<u8>)>, String>) {
        if let Some(running) = &mut self.running {
            running.session.provide(files);
            running.needs_host = false;
        }
    }

    pub(super) fn poll_command(&mut self, ui: &mut UiState) -> bool {
        let lang = ui.look.lang;
        let is_ready = ui.position().is_some();
        let running = self.running.take_if(|running| is_ready && !running.needs_host);
        let Some(mut running) = running else { return false };
        if running.position.is_some_and(|before| ui.is_rewound_since(before)) {
            self.output.note(Role::Warning, Kubectl::Rewound.text(lang));
            return true;
        }
        let Some(stage) = &mut ui.stage else { return true };
        let mut progress = KubectlProgress::Waits;
        let lent = stage.lend(&running.branch_name, |timeline| {
            progress = running.session.poll(timeline);
            // After the first write no later action is left, so there is one at most.
            running.session.take_branches().pop()
        });
        let (output, (stdout, stderr)) = (&mut self.output, running.session.take_output());
        if lent.has_branched {
            let number = (stage.current + 1).to_string();
            output.note(Role::Mark, &Kubectl::Branched.fill(lang, &[("number", number)]));
        }
        output.write(Role::Plain, &stdout);
        output.write(Role::Warning, &stderr);
        let effect = match progress {
            KubectlProgress::Exited(_) => return true,
            KubectlProgress::Waits => None,
            KubectlProgress::NeedsManifests(name) => Some(Effect::ReadManifests(name)),
            KubectlProgress::NeedsFile(name) => Some(Effect::ReadFile(name)),
            KubectlProgress::NeedsEdit(text) => Some(Effect::EditText(text)),
        };
        (running.position, running.needs_host) = (ui.position(), effect.is_some());
        ui.effects.extend(effect);
        self.running = Some(running);
        lent.has_written || !stdout.is_empty() || !stderr.is_empty()
    }

    pub(super) fn stop_kubectl(&mut self) {
        if self.running.take().is_some() {
            self.output.note(Role::Faint, "^C");
        }
    }

    /// Handles a key press. `height` is the number of visible output rows.
    pub(super) fn handle_key(
        &mut self,
        ui: &mut UiState,
        press: Press,
        height: usize,
    ) -> Option<PromptRequest> {
        let is_interrupt = press.key == Key::Esc || press.plain() == Press::ctrl('c');
        let (is_waiting, is_empty) = (self.is_waiting(), self.editor.is_empty());
        let page = isize::try_from(height.saturating_sub(1).max(1)).unwrap_or(1);
        // No command line begins with a space or a colon, so these keep their meaning there.
        let is_free = press.ctrl || is_empty && matches!(press.typed(), Some(' ' | ':'));
        let command = ui.keys.command_of(press).filter(|command| WHILE_WAITING.contains(command));
        if is_interrupt && is_waiting {
            self.stop_kubectl();
        } else if is_interrupt && is_empty {
            self.close();
        } else if is_interrupt {
            self.editor.take();
        } else if matches!(press.key, Key::PageUp | Key::PageDown) {
            self.scroll_kubectl(if press.key == Key::PageUp { page } else { -page });
        } else if let Some(command) = command.filter(|_| is_waiting || is_free) {
            return Some(PromptRequest::Command(command));
        } else if is_waiting {
            ui.tell(Role::Unknown, Kubectl::StillRuns.text(ui.look.lang));
        } else if press.key == Key::Enter {
            return self.enter_kubectl();
        } else if press.key == Key::Tab {
            self.complete(ui);
        } else {
            self.editor.press(press);
        }
        None
    }

    /// Pasted text is never run, and its lines become one.
    pub(super) fn paste_in_kubectl(&mut self, text: &str) {
        let text = text.replace("\r\n", "\n").replace('\r', "\n").replace("\\\n", "");
        let letters = text.chars().map(|letter| if letter.is_control() { ' ' } else { letter });
        self.editor.before.extend(letters);
    }

    pub(super) fn scroll_kubectl(&mut self, rows: isize) {
        self.output.scroll(rows);
    }

    fn enter_kubectl(&mut self) -> Option<PromptRequest> {
        match self.editor.take().trim() {
            "" => {}
            "clear" => self.output = Scrollback::default(),
            "exit" => self.close(),
            line => return Some(PromptRequest::Run(line.to_owned())),
        }
        None
    }

    /// Completes the word before the cursor as far as the candidates agree, and else lists them.
    fn complete(&mut self, ui: &UiState) {
        let Some(stage) = &ui.stage else { return };
        let line = &mut self.editor.before;
        let start = before_last_word(line).len();
        let (head, typed) = line.split_at(start);
        let Ok(mut words) = prova_kubectl::split(head) else { return };
        words.push(typed.to_owned());
        let names = |resource: &str, namespace: &str| -> Vec<String> {
            let Ok(kind) = resource.parse::<Kind>() else { return Vec::new() };
            let keys = stage.seen().model.keys(kind);
            let keys = keys.filter(|key| !kind.is_namespaced() || key.namespace == namespace);
            keys.map(|key| key.name.to_string()).collect()
        };
        let candidates = prova_kubectl::complete(&words, &names);
        // They are sorted, so the first and the last differ most.
        let (Some(first), Some(last)) = (candidates.first(), candidates.last()) else { return };
        let shared = first.chars().zip(last.chars()).take_while(|(one, other)| one == other);
        let mut word: String = shared.map(|(letter, _)| letter).collect();
        if candidates.len() == 1 && !word.ends_with('=') {
            word.push(' ');
        }
        if candidates.len() > 1 && word == typed {
            let listed = &candidates[..candidates.len().min(CANDIDATES_MAX)];
            self.output.begin_command();
            self.output.note(Role::Faint, &listed.join("  "));
            if listed.len() < candidates.len() {
                let args = [("count", (candidates.len() - listed.len()).to_string())];
                self.output.note(Role::Faint, &Kubectl::MoreCandidates.fill(ui.look.lang, &args));
            }
        }
        line.replace_range(start.., &word);
    }

    /// What the screen shows of the prompt.
    pub(super) fn console(
        &mut self,
        ui: &UiState,
        height: usize,
        placeholder: Option<String>,
    ) -> Option<Console> {
        let lang = ui.look.lang;
        let stage = ui.stage.as_ref().filter(|_| self.is_open)?;
        let rows = self.output.window(usize::from(ui.look.size.0), height);
        let (state, status) = if stage.playing || stage.chase.is_some() {
            (Say::StatePlays, Kubectl::Waits)
        } else if stage.timeline().run().is_over() {
            (Say::StateStands, Kubectl::WaitsAtEnd)
        } else {
            (Say::StateStands, Kubectl::WaitsPaused)
        };
        let args = [
            ("at", ui.now_words()),
            ("state", state.text(lang).trim_end_matches([' ', '·']).to_owned()),
        ];
        let mut title = Kubectl::Title.fill(lang, &args);
        let Prompt { editor, output, running, .. } = &*self;
        if output.below() > 0 {
            let below = Kubectl::Scrolled.fill(lang, &[("count", output.below().to_string())]);
            title = format!("{title} · {below}");
        }
        Some(Console {
            title,
            rows,
            latest: output.latest(),
            input: (editor.before.clone(), editor.after.clone()),
            placeholder: placeholder.filter(|_| editor.is_empty()).unwrap_or_default(),
            status: running.is_some().then(|| ui.words().text(status)),
        })
    }

    pub(super) fn kubectl_bar(&self, ui: &UiState) -> Vec<Hint> {
        let (play, scroll) =
            (ui.key_hint(Command::Play, None), ui.fixed("PgUp", Kubectl::BarScroll));
        let keys = if self.is_waiting() {
            let [step, fact] =
                [Command::Forward, Command::NextFact].map(|it| ui.key_hint(it, None));
            vec![Some(ui.fixed("Esc", Kubectl::BarStop)), play, step, fact, Some(scroll)]
        } else {
            vec![
                Some(ui.fixed("Enter", Kubectl::BarRun)),
                Some(ui.fixed("Tab", Kubectl::BarComplete)),
                Some(ui.fixed("↑↓", Kubectl::BarHistory)),
                Some(scroll),
                play.filter(|hint| hint.key == "Space"),
                Some(ui.fixed("Esc", Say::BarClose)),
            ]
        };
        keys.into_iter().flatten().collect()
    }
}
