//! The commands that were entered, oldest first. A command of several lines is one entry.

/// The number of entries that are kept.
pub const MAX_HISTORY_ENTRIES: usize = 1_000;

#[derive(Debug, Default)]
pub struct History {
    entries: Vec<String>,
    /// How many entries at the end were added or continued since the last [`History::take_new`].
    new_count: usize,
    /// Whether the last entry is the command that a continuation line belongs to.
    is_open: bool,
}

impl History {
    pub fn entries(&self) -> &[String] {
        &self.entries
    }

    /// Replaces the entries with those of an earlier program.
    pub fn restore(&mut self, mut entries: Vec<String>) {
        entries.drain(..entries.len().saturating_sub(MAX_HISTORY_ENTRIES));
        *self = History { entries, new_count: 0, is_open: false };
    }

    /// Adds the first line of a command, unless it is blank or the same as the last command.
    pub fn add(&mut self, line: &str) {
        let line = line.trim_end();
        self.is_open = !line.is_empty();
        if line.is_empty() || self.entries.last().is_some_and(|last| last == line) {
            return;
        }
        self.entries.push(line.to_owned());
        if self.entries.len() > MAX_HISTORY_ENTRIES {
            self.entries.remove(0);
        }
        self.new_count = (self.new_count + 1).min(self.entries.len());
    }

    /// Adds a further line of the last command, such as one of a here-document, exactly as it is.
    pub fn continue_last(&mut self, line: &str) {
        let Some(last) = self.entries.last_mut().filter(|_| self.is_open) else {
            return self.add(line);
        };
        last.push('\n');
        last.push_str(line);
        self.new_count = self.new_count.max(1);
    }

    /// The entries that were added or continued since the last call.
    pub fn take_new(&mut self) -> Vec<String> {
        let start = self.entries.len() - std::mem::take(&mut self.new_count);
        self.entries[start..].to_vec()
    }
}
