//! Keeps the prompt's history in `.prova/history`, which all terminals of a workspace share. Each line of the file
//! is one command as a JSON string, because a command may have several lines.

use std::io::{self, ErrorKind, IsTerminal as _};
use std::path::{Path, PathBuf};

use crate::prompt_shell::MAX_HISTORY_ENTRIES;

use crate::cli::output::{atomic_write, private_files};
use crate::cli::read_text_file;
use crate::cli::workspace_root::locate;

#[derive(Debug, Default)]
pub(crate) struct HistoryFile {
    /// `None` for a script from a pipe, which has no history.
    path: Option<PathBuf>,
    /// The entry that was stored last. It is replaced if its command gets more lines.
    last_entry: Option<String>,
    /// The entries that could not be written yet.
    unwritten: Vec<String>,
}

fn read_entries(path: &Path) -> io::Result<Vec<String>> {
    let text = match read_text_file::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        result => result?,
    };
    // A line that a user has added without quotes is a command too.
    let parse = |line: &str| serde_json::from_str(line).unwrap_or_else(|_| line.to_owned());
    Ok(text.lines().filter(|line| !line.is_empty()).map(parse).collect())
}

impl HistoryFile {
    pub(crate) fn open() -> HistoryFile {
        let path = io::stdin().is_terminal().then(|| locate(".prova/history").into());
        HistoryFile { path, ..HistoryFile::default() }
    }

    /// The stored commands, oldest first.
    pub(crate) fn entries(&self) -> Vec<String> {
        self.path.as_deref().and_then(|path| read_entries(path).ok()).unwrap_or_default()
    }

    /// Stores the entries that the line editor reports as new. If the write fails, it is retried
    /// with the next entries.
    pub(crate) fn add(&mut self, entries: Vec<String>) {
        let Some(path) = self.path.clone().filter(|_| !entries.is_empty()) else { return };
        self.unwritten.extend(entries);
        if self.merge_into(&path).is_ok() {
            self.unwritten.clear();
        }
    }

    fn merge_into(&mut self, path: &Path) -> io::Result<()> {
        let _lock = atomic_write::acquire_lock_file(&path.with_file_name("lock"))?;
        let mut entries = read_entries(path)?;
        let mut last = self.last_entry.as_ref();
        for entry in &self.unwritten {
            if let Some(start) = last.filter(|start| entry.starts_with(&format!("{start}\n")))
                && let Some(index) = entries.iter().rposition(|stored| stored == start)
            {
                entries.remove(index);
            }
            entries.push(entry.clone());
            last = Some(entry);
        }
        entries.dedup();

        let kept = &entries[entries.len().saturating_sub(MAX_HISTORY_ENTRIES)..];
        let lines =
            kept.iter().map(|entry| serde_json::Value::from(entry.as_str()).to_string() + "\n");
        private_files::replace(path, lines.collect::<String>().as_bytes())?;
        self.last_entry = last.cloned();
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_terminals_keep_each_others_commands_and_a_command_stays_whole() {
        let root = tempfile::tempdir().unwrap();
        let open =
            || HistoryFile { path: Some(root.path().join("history")), ..HistoryFile::default() };
        let (mut first, mut second) = (open(), open());
        first.add(vec!["cat <<EOF".to_owned()]);
        second.add(vec!["ls".to_owned()]);
        first.add(vec!["cat <<EOF\n\"ğ\"\nEOF".to_owned(), "pwd".to_owned()]);
        assert_eq!(open().entries(), ["ls", "cat <<EOF\n\"ğ\"\nEOF", "pwd"]);
    }
}
