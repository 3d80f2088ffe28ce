//! Connects the prompt to a terminal emulator.
//!
//! Invariant: every escape sequence is written here. The prompt has already escaped the sequences in a
//! command's output.

use prova_dashboard::app::App;
use prova_dashboard::key_press::{Key, KeyPress};
use prova_dashboard::page_model::Role;
use prova_prompt_shell::Status;
use prova_ui_texts::Key as _;

use super::Workbench;
use crate::texts::WebMessage;

/// Erases the screen and the scrollback.
const CLEAR: &str = "\x1b[H\x1b[2J\x1b[3J";
/// The ANSI SGR parameter for each text style (`Role`). Stored transcripts use these numbers too.
const STYLES: [(Role, u8); 7] = [
    (Role::Strong, 1),
    (Role::Title, 4),
    (Role::Bad, 31),
    (Role::Good, 32),
    (Role::Warning, 33),
    (Role::Mark, 36),
    (Role::Faint, 90),
];

pub(super) fn style_of(role: Role) -> u8 {
    STYLES.iter().find(|style| style.0 == role).map_or(0, |style| style.1)
}

pub(super) fn role_of(number: u8) -> Role {
    STYLES.iter().find(|style| style.1 == number).map_or(Role::Plain, |style| style.0)
}

/// The current contents of the terminal emulator's screen.
#[derive(Debug, Default)]
pub(super) struct TerminalScreen {
    lines: Vec<(Role, String)>,
    /// The input line, split at the cursor. `None` if the screen's content is unknown.
    input: Option<[String; 2]>,
}

fn width(text: &str) -> usize {
    ratatui::text::Span::raw(text).width()
}

fn move_cursor(count: usize, direction: char) -> String {
    if count == 0 { String::new() } else { format!("\x1b[{count}{direction}") }
}

impl TerminalScreen {
    /// Returns the output that updates the emulator's screen to the prompt's current state.
    pub(super) fn update(&mut self, app: &App) -> String {
        let (columns, rows) = (usize::from(app.look().size.0), usize::from(app.look().size.1));
        let input = app.prompt_input();
        let mut kept =
            app.prompt_lines().zip(&self.lines).take_while(|(new, old)| new == old).count();
        if kept == self.lines.len().max(app.prompt_lines().count())
            && self.input.as_ref() == Some(&input)
        {
            return String::new();
        }
        let stale: usize =
            self.lines[kept..].iter().map(|(_, line)| width(line).div_ceil(columns).max(1)).sum();
        // Redraw everything if the outdated lines extend into the scrollback, which the cursor cannot reach.
        let reachable =
            self.input.take().filter(|old| stale + width(&old.concat()) / columns < rows);
        let mut out = match reachable.filter(|_| kept > 0) {
            Some([before, _]) => {
                format!("\r{}\x1b[J", move_cursor(stale + width(&before) / columns, 'A'))
            }
            None => {
                kept = 0;
                CLEAR.to_owned()
            }
        };
        self.lines.truncate(kept);
        self.lines.extend(app.prompt_lines().skip(kept).cloned());
        out.extend(
            self.lines[kept..]
                .iter()
                .map(|(role, line)| format!("\x1b[{}m{line}\x1b[m\r\n", style_of(*role))),
        );
        let (cursor, end) = (width(&input[0]), width(&input.concat()));
        out += &input.concat();
        // If the input fills its last row exactly, write a space, because a terminal wraps only at the next
        // character.
        out += if end % columns == 0 { " \r" } else { "\r" };
        out += &move_cursor(end / columns - cursor / columns, 'A');
        out += &move_cursor(cursor % columns, 'C');
        self.input = Some(input);
        out
    }
}

/// Splits off the control character or escape sequence at the start of `data`.
fn split_key(data: &str) -> (Option<KeyPress>, &str) {
    let word_keys = [
        (["\x1bb", "\x1b[1;5D", "\x1b[1;3D"], Key::Left),
        (["\x1bf", "\x1b[1;5C", "\x1b[1;3C"], Key::Right),
    ];
    for (sequences, key) in word_keys {
        if let Some(rest) = sequences.iter().find_map(|sequence| data.strip_prefix(sequence)) {
            return (Some(KeyPress { key, shift: false, ctrl: true }), rest);
        }
    }
    if let Some(sequence) = data.strip_prefix("\x1b[").or_else(|| data.strip_prefix("\x1bO")) {
        let end =
            sequence.find(|ch| ('@'..='~').contains(&ch)).map_or(sequence.len(), |last| last + 1);
        let keys = [
            ("A", Key::Up),
            ("B", Key::Down),
            ("C", Key::Right),
            ("D", Key::Left),
            ("H", Key::Home),
            ("F", Key::End),
            ("3~", Key::Delete),
        ];
        let key = keys.iter().find(|(name, _)| *name == &sequence[..end]);
        return (key.map(|(_, key)| KeyPress::of(*key)), &sequence[end..]);
    }
    let press = match data.as_bytes()[0] {
        b'\t' => Some(KeyPress::of(Key::Tab)),
        0x7f => Some(KeyPress::of(Key::Backspace)),
        code @ 1..=26 => Some(KeyPress::ctrl(char::from(b'a' + code - 1))),
        _ => None,
    };
    (press, &data[1..])
}

impl Workbench {
    pub(super) fn handle_terminal_input(&mut self, data: &str) {
        if data.contains(['\r', '\n']) {
            self.begin_command();
        }
        if data == "\r" {
            self.host.app.press_at_prompt(KeyPress::of(Key::End));
        }
        // Treat a tab as the completion key only if it arrives alone, not as part of pasted text.
        let is_key = |ch: char| ch.is_ascii_control() && (data == "\t" || !"\t\r\n".contains(ch));
        let mut rest = data;
        while !rest.is_empty() {
            let (text, keys) = rest.split_at(rest.find(is_key).unwrap_or(rest.len()));
            self.host.app.paste(text);
            let (press, after) = if keys.is_empty() { (None, "") } else { split_key(keys) };
            match press {
                Some(press) if press == KeyPress::ctrl('l') => self.host.app.clear_prompt(),
                Some(press) => self.host.app.press_at_prompt(press),
                None => {}
            }
            rest = after;
        }
    }

    /// Runs the command lines of a button. First stops any waiting command, because it might never exit.
    pub(super) fn run_lines(&mut self, text: &str) -> Result<(), String> {
        self.begin_command();
        let (lang, app) = (self.host.lang(), &mut self.host.app);
        app.timeline().ok_or(WebMessage::NoRun.text(lang))?;
        if matches!(app.shell_status(), Status::Reading | Status::Waiting(_) | Status::NeedsHost) {
            app.stop_shell_command();
        }
        app.queue_shell_lines(text);
        Ok(())
    }

    fn begin_command(&mut self) {
        // Grade the first seed now, because the command must go to the run that the grader opens.
        if self.host.grader.is_at_first_seed() {
            self.host.grader.grade_next_seed(&mut self.host.app, &self.host.store, false);
        }
        self.finish_seek();
        self.adopt_run();
        self.host.app.ensure_prompt();
        // Pause playback if the student has not changed the scene yet, because it may play much faster than
        // they can type.
        self.open.is_playing &= self.open.is_touched;
        self.begin_change();
    }
}
