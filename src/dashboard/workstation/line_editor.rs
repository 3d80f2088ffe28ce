//! An input line with a cursor and a history.

use crate::dashboard::key_press::{Key, KeyPress};

const MAX_HISTORY_LINES: usize = 500;

#[derive(Debug, Default)]
pub struct LineEditor {
    /// The text before the cursor.
    pub before: String,
    /// The text after the cursor.
    pub after: String,
    /// Previous lines, oldest first.
    history: Vec<String>,
    /// The index of the recalled history entry, and the line that the user was typing before recalling it.
    recalled: Option<(usize, String)>,
}

impl LineEditor {
    pub fn is_empty(&self) -> bool {
        self.before.is_empty() && self.after.is_empty()
    }

    /// Empties the line and returns it.
    pub fn take_line(&mut self) -> String {
        self.recalled = None;
        std::mem::take(&mut self.before) + &std::mem::take(&mut self.after)
    }

    pub fn add_to_history(&mut self, line: &str) {
        let line = line.trim_end();
        if !line.is_empty() && self.history.last().is_none_or(|last| last != line) {
            self.history.push(line.to_owned());
        }
        if self.history.len() > MAX_HISTORY_LINES {
            self.history.remove(0);
        }
    }

    /// Inserts text at the cursor, and takes the lines that it completes.
    pub fn paste(&mut self, text: &str) -> Vec<String> {
        let mut lines = Vec::new();
        for ch in text.replace("\r\n", "\n").chars() {
            match ch {
                '\n' | '\r' => lines.push(std::mem::take(&mut self.before)),
                _ => self.before.push(if ch.is_control() && ch != '\t' { ' ' } else { ch }),
            }
        }
        lines
    }

    /// Handles readline-style editing keys.
    pub fn handle_key(&mut self, press: KeyPress) {
        match (press.key, press.ctrl) {
            (Key::Letter(ch), false) => self.before.push(ch),
            (Key::Backspace, _) | (Key::Letter('h'), true) => {
                self.before.pop();
            }
            (Key::Delete, _) | (Key::Letter('d'), true) => {
                self.after = self.after.chars().skip(1).collect()
            }
            (Key::Left, _) => {
                if let Some(ch) = self.before.pop() {
                    self.after.insert(0, ch);
                }
            }
            (Key::Right, _) if !self.after.is_empty() => self.before.push(self.after.remove(0)),
            (Key::Home, _) | (Key::Letter('a'), true) => {
                self.after.insert_str(0, &std::mem::take(&mut self.before));
            }
            (Key::End, _) | (Key::Letter('e'), true) => {
                self.before.push_str(&std::mem::take(&mut self.after));
            }
            (Key::Letter('u'), true) => self.before.clear(),
            (Key::Letter('k'), true) => self.after.clear(),
            (Key::Letter('w'), true) => {
                self.before.truncate(strip_last_word(self.before.trim_end()).len());
            }
            (Key::Up, _) => self.recall_older(),
            (Key::Down, _) => self.recall_newer(),
            _ => {}
        }
    }

    fn recall_older(&mut self) {
        let current = self.recalled.as_ref().map_or(self.history.len(), |(index, _)| *index);
        let Some(index) = current.checked_sub(1) else { return };
        let recalled = self.recalled.take();
        let typed = self.take_line();
        self.recall_history_entry(index, recalled.map_or(typed, |(_, draft)| draft));
    }

    fn recall_newer(&mut self) {
        if let Some((index, draft)) = self.recalled.take() {
            self.recall_history_entry(index + 1, draft);
        }
    }

    /// Loads a history entry into the input line. An index past the newest entry restores the line that was
    /// being typed.
    fn recall_history_entry(&mut self, index: usize, draft: String) {
        self.after.clear();
        (self.before, self.recalled) = match self.history.get(index) {
            Some(line) => (line.clone(), Some((index, draft))),
            None => (draft, None),
        };
    }
}

/// Returns `text` up to and including its last whitespace.
pub(super) fn strip_last_word(text: &str) -> &str {
    text.trim_end_matches(|ch: char| !ch.is_whitespace())
}
