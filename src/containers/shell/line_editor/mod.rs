//! A line editor with a cursor and a history. Each terminal front end decodes keys and renders the line
//! itself.

mod history;
mod search;

pub use history::{History, MAX_HISTORY_ENTRIES};
use search::Search;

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
    /// The text before the cursor. A recalled command may have several lines.
    pub before: String,
    /// The text after the cursor.
    pub after: String,
    pub history: History,
    /// The index of the recalled history entry, and the line that the user was typing before recalling it.
    recalled: Option<(usize, String)>,
    search: Option<Search>,
    /// The text of the last search, which Ctrl-R repeats in an empty search.
    last_query: String,
    /// The text that Ctrl-Y inserts.
    killed: String,
    /// Whether the last key killed text, so that the next kill adds to it.
    is_killing: bool,
}

impl LineEditor {
    pub fn is_empty(&self) -> bool {
        self.before.is_empty() && self.after.is_empty() && !self.is_searching()
    }

    /// Empties the line and returns it.
    pub fn take_line(&mut self) -> String {
        self.end_search();
        (self.recalled, self.is_killing) = (None, false);
        std::mem::take(&mut self.before) + &std::mem::take(&mut self.after)
    }

    /// Empties the line and returns its lines, of which a recalled command may have several.
    pub fn take_lines(&mut self) -> Vec<String> {
        self.take_line().split('\n').map(str::to_owned).collect()
    }

    /// Inserts text at the cursor. Removes and returns the lines that are completed by newlines in the text.
    pub fn paste(&mut self, text: &str) -> Vec<String> {
        let mut lines = Vec::new();
        for ch in text.replace("\r\n", "\n").chars() {
            if ch != '\n' && ch != '\r' {
                let ch = if ch.is_control() && ch != '\t' { ' ' } else { ch };
                self.handle_key(EditKey::Insert(ch));
            } else if self.is_searching() {
                lines.extend(self.take_lines());
            } else {
                let after = std::mem::take(&mut self.after);
                lines.extend(self.take_lines());
                self.after = after;
            }
        }
        lines
    }

    /// Handles readline-style editing keys.
    pub fn handle_key(&mut self, key: impl Into<EditKey>) {
        let key: EditKey = key.into();
        if self.handle_search_key(key) {
            return;
        }
        let is_kill = matches!(key, EditKey::Ctrl('u' | 'k' | 'w'));
        if !is_kill {
            self.is_killing = false;
        }

        let previous_char = self.before.char_indices().next_back().map_or(0, |(at, _)| at);
        let next_char_length = self.after.chars().next().map_or(0, char::len_utf8);
        let is_separator = |ch: char| !ch.is_alphanumeric();
        match key {
            EditKey::Insert(ch) => self.before.push(ch),
            EditKey::Backspace | EditKey::Ctrl('h') => self.before.truncate(previous_char),
            EditKey::Delete | EditKey::Ctrl('d') => {
                self.after.replace_range(..next_char_length, "")
            }
            EditKey::Left | EditKey::Ctrl('b') => self.move_left_to(previous_char),
            EditKey::Right | EditKey::Ctrl('f') => self.move_right_by(next_char_length),
            EditKey::WordLeft => {
                let rest = self.before.trim_end_matches(is_separator);
                self.move_left_to(rest.trim_end_matches(char::is_alphanumeric).len());
            }
            EditKey::WordRight => {
                let rest = self.after.trim_start_matches(is_separator);
                let rest = rest.trim_start_matches(char::is_alphanumeric);
                self.move_right_by(self.after.len() - rest.len());
            }
            EditKey::Home | EditKey::Ctrl('a') => self.move_left_to(0),
            EditKey::End | EditKey::Ctrl('e') => self.move_right_by(self.after.len()),
            EditKey::Ctrl('u') => self.kill(0, 0),
            EditKey::Ctrl('k') => self.kill(self.before.len(), self.after.len()),
            EditKey::Ctrl('w') => self.kill(strip_last_word(self.before.trim_end()).len(), 0),
            EditKey::Ctrl('y') => self.before.push_str(&self.killed),
            EditKey::Ctrl('r') => self.begin_search(),
            EditKey::Up | EditKey::Ctrl('p') => self.recall_older(),
            EditKey::Down | EditKey::Ctrl('n') => self.recall_newer(),
            EditKey::Ctrl(_) | EditKey::Other => {}
        }
    }

    /// Removes the text from the offset `start` to `bytes` after the cursor, and keeps it for Ctrl-Y.
    fn kill(&mut self, start: usize, bytes: usize) {
        let left = self.before.split_off(start);
        let right: String = self.after.drain(..bytes).collect();
        if left.is_empty() && right.is_empty() {
            return;
        }
        let earlier = if self.is_killing { self.killed.as_str() } else { "" };
        (self.killed, self.is_killing) = (format!("{left}{earlier}{right}"), true);
    }

    fn move_left_to(&mut self, offset: usize) {
        self.after.insert_str(0, &self.before.split_off(offset));
    }

    fn move_right_by(&mut self, bytes: usize) {
        self.before.extend(self.after.drain(..bytes));
    }

    fn recall_older(&mut self) {
        let current =
            self.recalled.as_ref().map_or(self.history.entries().len(), |(index, _)| *index);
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
        (self.before, self.recalled) = match self.history.entries().get(index) {
            Some(line) => (line.clone(), Some((index, draft))),
            None => (draft, None),
        };
    }
}

/// Returns `text` up to and including its last whitespace.
pub fn strip_last_word(text: &str) -> &str {
    text.trim_end_matches(|ch: char| !ch.is_whitespace())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Types `keys`, in which `<` and `>` move by a word, `^` is Up, and a capital is Ctrl with that letter.
    fn screen_after(keys: &str) -> String {
        let mut editor = LineEditor::default();
        for line in ["get pods", "get nodes", "echo ğ", "get nodes", "cat <<EOF"] {
            editor.history.add(line);
        }
        ["  a ", "", "EOF"].into_iter().for_each(|line| editor.history.continue_last(line));
        for ch in keys.chars() {
            editor.handle_key(match ch {
                '<' => EditKey::WordLeft,
                '>' => EditKey::WordRight,
                '^' => EditKey::Up,
                'A'..='Z' => EditKey::Ctrl(ch.to_ascii_lowercase()),
                _ => EditKey::Insert(ch),
            });
        }
        format!("{}{}|{}", editor.label("$ "), editor.before, editor.after)
    }

    #[test]
    fn keys_act_as_in_bash() {
        for (keys, expected) in [
            ("^", "$ cat <<EOF\n  a \n\nEOF|"),
            ("^^", "$ get nodes|"),
            ("logs deploy/web <", "$ logs deploy/|web "),
            ("logs deploy/web<<>", "$ logs deploy|/web"),
            ("a b cWWxY", "$ a xb c|"),
            ("a bU^UxAY", "$ cat <<EOF\n  a \n\nEOF|x"),
            ("a bBKKAY", "$ b|a "),
            ("Rget", "(reverse-i-search)`get': |get nodes"),
            ("RgetR", "(reverse-i-search)`get': |get pods"),
            ("RgetRR", "(failed reverse-i-search)`get': |get pods"),
            ("RğxH", "(reverse-i-search)`ğ': echo |ğ"),
            ("RechoE!", "$ echo ğ!|"),
            ("Recho^", "$ get nodes|"),
            ("RechoEURR", "(reverse-i-search)`echo': |echo ğ"),
            ("draftRgetG", "$ draft|"),
        ] {
            assert_eq!(screen_after(keys), expected, "{keys}");
        }
    }

    #[test]
    fn a_continued_entry_is_reported_again_as_a_whole() {
        let mut history = History::default();
        history.restore(vec!["old".to_owned()]);
        history.add("for a in b");
        assert_eq!(history.take_new(), ["for a in b"]);
        history.continue_last("do :; done");
        history.add("ls");
        assert_eq!(history.take_new(), ["for a in b\ndo :; done", "ls"]);
        assert!(history.take_new().is_empty());
    }
}
