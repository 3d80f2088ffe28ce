//! The terminal of a session: echo, line editing and history. Only whole lines enter the simulation.
//!
//! Simplified: keys other than Ctrl-C are buffered and not echoed until a program reads input. There is no
//! tab completion.

use std::collections::VecDeque;
use std::fmt::Write as _;

use prova_shell::line_editor::{EditKey, LineEditor};
use unicode_width::UnicodeWidthChar as _;

/// The maximum length of a line. Further characters are dropped. Source: torvalds/linux:drivers/tty/n_tty.c
/// `N_TTY_BUF_SIZE`.
const MAX_LINE_CHARS: usize = 4095;
const MAX_KEY_BYTES: usize = 16;
const CTRL_C: u8 = 3;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum TerminalInput {
    Line(String),
    Interrupt,
    EndOfFile,
}

#[derive(Debug, Default)]
pub(super) struct Terminal {
    /// Whether a program waits for input.
    pub(super) is_reading: bool,
    /// The number of columns, or zero if it is unknown.
    pub(super) width: usize,
    typed: VecDeque<u8>,
    is_interrupted: bool,
    is_closed: bool,
    is_after_return: bool,
    /// The output since the last newline.
    prompt: Vec<char>,
    editor: LineEditor,
}

impl Terminal {
    pub(super) fn type_keys(&mut self, mut keys: &[u8]) {
        if let Some(at) = keys.iter().rposition(|key| *key == CTRL_C) {
            (keys, self.is_interrupted) = (&keys[at + 1..], true);
            self.typed.clear();
        }
        self.typed.extend(keys);
    }

    /// Closes the input. The program reads the remaining buffered keys and then gets EOF.
    pub(super) const fn close(&mut self) {
        self.is_closed = true;
    }

    /// Converts a program's output for a terminal in raw mode.
    pub(super) fn display(&mut self, output: &[u8]) -> Vec<u8> {
        let lines: Vec<&[u8]> = output.split(|byte| *byte == b'\n').collect();
        if lines.len() > 1 {
            self.prompt.clear();
        }
        self.prompt.extend(String::from_utf8_lossy(lines[lines.len() - 1]).chars());
        self.prompt.truncate(MAX_LINE_CHARS);
        lines.join(&b"\r\n"[..])
    }

    /// Processes buffered keys until there is input to send to the program. Returns the text to echo and that
    /// input.
    pub(super) fn edit(&mut self) -> (String, Option<TerminalInput>) {
        let (shown, shown_cursor) = self.line_and_cursor();
        let (mut input, mut is_cleared) =
            (std::mem::take(&mut self.is_interrupted).then_some(TerminalInput::Interrupt), false);
        while self.is_reading && input.is_none() {
            let Some(key) = self.next_key() else {
                input = std::mem::take(&mut self.is_closed).then_some(TerminalInput::EndOfFile);
                break;
            };
            is_cleared |= key == "\x0c";
            input = self.press(&key);
        }
        if input.is_some() {
            self.editor.handle_key(EditKey::End);
        }
        let mut echo = self.redraw((&shown, shown_cursor), is_cleared);
        if let Some(input) = &input {
            echo += match input {
                TerminalInput::Interrupt => "^C\r\n",
                TerminalInput::EndOfFile if self.prompt.is_empty() => "",
                TerminalInput::Line(_) | TerminalInput::EndOfFile => "\r\n",
            };
            self.editor.take_line();
            (self.prompt, self.is_reading) = (Vec::new(), false);
        }
        (echo, input)
    }

    /// Removes the next character or escape sequence from the buffer. Returns `None` if it is incomplete.
    fn next_key(&mut self) -> Option<String> {
        let start: Vec<u8> = self.typed.iter().copied().take(MAX_KEY_BYTES).collect();
        let length = match start.as_slice() {
            [] | [0x1b] => return None,
            [0x1b, b'[' | b'O', rest @ ..] => rest
                .iter()
                .position(|byte| !(0x20..0x40).contains(byte))
                .map_or(MAX_KEY_BYTES, |at| at + 3),
            [0x1b, b'b' | b'f', ..] | [0xc2..=0xdf, ..] => 2,
            [0xe0..=0xef, ..] => 3,
            [0xf0..=0xf4, ..] => 4,
            _ => 1,
        };
        let key = String::from_utf8_lossy(start.get(..length)?).into_owned();
        self.typed.drain(..length);
        Some(key)
    }

    fn press(&mut self, key: &str) -> Option<TerminalInput> {
        let is_after_return = std::mem::replace(&mut self.is_after_return, key == "\r");
        let LineEditor { before, after, .. } = &self.editor;
        let is_full = before.chars().count() + after.chars().count() >= MAX_LINE_CHARS;
        match key {
            "\n" if is_after_return => {}
            "\r" | "\n" => {
                let line = format!("{before}{after}\n");
                self.editor.history.add(&line);
                return Some(TerminalInput::Line(line));
            }
            "\x04" if self.editor.is_empty() => return Some(TerminalInput::EndOfFile),
            _ if is_full && matches!(decode_key(key), EditKey::Insert(_)) => {}
            _ => self.editor.handle_key(decode_key(key)),
        }
        None
    }

    fn line_and_cursor(&self) -> (Vec<char>, usize) {
        let LineEditor { before, after, .. } = &self.editor;
        (before.chars().chain(after.chars()).collect(), before.chars().count())
    }

    /// The row and column after the prompt and `text`.
    fn position(&self, text: &[char]) -> (usize, usize) {
        let columns: usize =
            self.prompt.iter().chain(text).map(|character| character.width().unwrap_or(1)).sum();
        columns.checked_div(self.width).map_or((0, columns), |row| (row, columns % self.width))
    }

    /// Returns the text and escape sequences that update the displayed line and cursor to the current state.
    fn redraw(&self, (shown, shown_cursor): (&[char], usize), is_cleared: bool) -> String {
        let (line, cursor) = self.line_and_cursor();
        let is_appended =
            shown_cursor == shown.len() && cursor == line.len() && line.starts_with(shown);
        let up = |rows: usize| "\x1b[A".repeat(rows) + "\r";
        let prompt: String = self.prompt.iter().collect();
        let (mut echo, from) = match () {
            () if is_cleared => (format!("\x1b[H\x1b[J{prompt}"), 0),
            () if line == shown && cursor == shown_cursor => return String::new(),
            () if is_appended => (String::new(), shown_cursor),
            () => (format!("{}\x1b[J{prompt}", up(self.position(&shown[..shown_cursor]).0)), 0),
        };
        echo.extend(
            line[from..].iter().map(|character| if *character == '\t' { ' ' } else { *character }),
        );
        let ((last_row, last_column), (row, column)) =
            (self.position(&line), self.position(&line[..cursor]));
        // If the line ends exactly at the right edge, print a space to move the cursor to the next row. A
        // terminal wraps only when the next character is printed.
        if last_row > 0 && last_column == 0 {
            echo += " \r";
        }
        if cursor < line.len() {
            let _ = write!(echo, "{}\x1b[{}G", up(last_row - row), column + 1);
        }
        echo
    }
}

/// Maps a character or an escape sequence to an editing key.
fn decode_key(key: &str) -> EditKey {
    match key {
        "\x7f" => EditKey::Backspace,
        "\x1b[3~" => EditKey::Delete,
        "\x1b[H" | "\x1bOH" | "\x1b[1~" => EditKey::Home,
        "\x1b[F" | "\x1bOF" | "\x1b[4~" => EditKey::End,
        "\x1b[D" | "\x1bOD" => EditKey::Left,
        "\x1b[C" | "\x1bOC" => EditKey::Right,
        "\x1bb" | "\x1b[1;5D" => EditKey::WordLeft,
        "\x1bf" | "\x1b[1;5C" => EditKey::WordRight,
        "\x1b[A" | "\x1bOA" => EditKey::Up,
        "\x1b[B" | "\x1bOB" => EditKey::Down,
        _ => match (key.chars().next(), key.as_bytes()) {
            (Some(first), _) if first == '\t' || !first.is_control() => EditKey::Insert(first),
            // This terminal does not draw a search, and Ctrl-Y would get around the limit on a line's length.
            (Some('\x12' | '\x19'), _) => EditKey::Other,
            (_, &[code @ 1..=26]) => EditKey::Ctrl(char::from(b'a' + code - 1)),
            _ => EditKey::Other,
        },
    }
}
