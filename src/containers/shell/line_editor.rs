//! A line editor with a cursor and a history. Each terminal front end decodes keys and renders the line
//! itself.

const MAX_HISTORY_LINES: usize = 500;

/// A key press that the line editor handles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum EditKey {
    Insert(char),
    /// Ctrl and a letter. The key bindings are those of readline.
    Ctrl(char),
    Backspace,
    Delete,
    Left,
    Right,
    WordLeft,
    WordRight,
    Home,
    End,
    Up,
    Down,
    /// Any other key, which leaves the line unchanged.
    Other,
}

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

    /// Inserts text at the cursor. Removes and returns the lines that are completed by newlines in the text.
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
    pub fn handle_key(&mut self, key: impl Into<EditKey>) {
        let key: EditKey = key.into();
        let previous_char = self.before.char_indices().next_back().map_or(0, |(at, _)| at);
        let next_char_length = self.after.chars().next().map_or(0, char::len_utf8);
        match key {
            EditKey::Insert(ch) => self.before.push(ch),
            EditKey::Backspace | EditKey::Ctrl('h') => self.before.truncate(previous_char),
            EditKey::Delete | EditKey::Ctrl('d') => {
                self.after.replace_range(..next_char_length, "")
            }
            EditKey::Left | EditKey::Ctrl('b') => self.move_left_to(previous_char),
            EditKey::Right | EditKey::Ctrl('f') => self.move_right_by(next_char_length),
            EditKey::WordLeft => self.move_left_to(self.previous_word()),
            EditKey::WordRight => {
                let rest = self.after.trim_start_matches(|ch: char| !ch.is_whitespace());
                let length = self.after.len() - rest.trim_start().len();
                self.move_right_by(length);
            }
            EditKey::Home | EditKey::Ctrl('a') => self.move_left_to(0),
            EditKey::End | EditKey::Ctrl('e') => self.move_right_by(self.after.len()),
            EditKey::Ctrl('u') => self.before.clear(),
            EditKey::Ctrl('k') => self.after.clear(),
            EditKey::Ctrl('w') => self.before.truncate(self.previous_word()),
            EditKey::Up | EditKey::Ctrl('p') => self.recall_older(),
            EditKey::Down | EditKey::Ctrl('n') => self.recall_newer(),
            EditKey::Ctrl(_) | EditKey::Other => {}
        }
    }

    /// The offset at which the word before the cursor begins.
    fn previous_word(&self) -> usize {
        strip_last_word(self.before.trim_end()).len()
    }

    fn move_left_to(&mut self, offset: usize) {
        self.after.insert_str(0, &self.before.split_off(offset));
    }

    fn move_right_by(&mut self, bytes: usize) {
        self.before.extend(self.after.drain(..bytes));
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
pub fn strip_last_word(text: &str) -> &str {
    text.trim_end_matches(|ch: char| !ch.is_whitespace())
}
