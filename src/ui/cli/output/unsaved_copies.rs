//! Copies the files that exist only at a prompt to the disk whenever they change, so that they survive quitting,
//! an error and a closed terminal.
//!
//! Invariant: a copy is removed only if the user has deleted its file, or if its text is in another file. The copy
//! of a file that vanishes otherwise, as when another exercise opens, stays.

use std::collections::BTreeMap;
use std::io::{self, IsTerminal as _};
use std::path::PathBuf;
use std::sync::Arc;

use crate::prompt_shell::Workstation;
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::output::console::print_stderr;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::output::set_aside::{has_bytes, set_aside};
use crate::cli::output::unsaved_folder::UnsavedFolder;
use crate::cli::workspace_root::{STATE_DIR, locate, locate_if_exercise_file};

type Contents = Arc<Vec<u8>>;

#[derive(Debug, Default)]
pub(crate) struct UnsavedCopies {
    /// Whether a person has typed text. A script from a pipe is itself the copy of what it writes.
    pub(crate) has_typed_text: bool,
    /// The working folder. It is empty, and so the current one, except in tests.
    root: PathBuf,
    folder: Option<UnsavedFolder>,
    /// The temporary folder for the copies that `folder` cannot take.
    overflow: Option<UnsavedFolder>,
    /// The prompt's files at the last update, by name.
    current: BTreeMap<String, Contents>,
    /// The copies that belong to no file of the prompt.
    detached: BTreeMap<String, Contents>,
    /// The files whose copies could not be written.
    failed: BTreeMap<String, Contents>,
    /// The folders of earlier programs, which are reported at the end.
    earlier: Vec<UnsavedFolder>,
}

impl UnsavedCopies {
    /// Begins to copy files if the input is a terminal, and then reports the text of terminals that were closed.
    pub(crate) fn watch_terminal(&mut self, lang: Lang) {
        if !self.has_typed_text && io::stdin().is_terminal() {
            self.has_typed_text = true;
            self.find_earlier(lang);
            self.report_earlier(lang);
        }
    }

    /// Finds the text of terminals that were closed, and returns the messages about it.
    pub(crate) fn find_earlier(&mut self, lang: Lang) -> Vec<String> {
        self.earlier.extend(UnsavedFolder::abandoned(&self.root.join(locate(STATE_DIR))));
        self.earlier.iter().filter_map(|folder| folder.message(lang)).collect()
    }

    fn report_earlier(&mut self, lang: Lang) {
        self.earlier.drain(..).for_each(|folder| folder.report(lang));
    }

    /// Brings the copies up to date with the files of the prompt, if there is one.
    pub(crate) fn update(&mut self, workstation: Option<&Workstation>) {
        if self.has_typed_text {
            self.apply(workstation.map(Workstation::file_changes).unwrap_or_default());
        }
    }

    /// In `changes`, `None` marks a deleted file.
    fn apply(&mut self, changes: BTreeMap<String, Option<Contents>>) {
        let is_vanished = |name: &&String| !matches!(changes.get(*name), Some(Some(_)));
        for name in Vec::from_iter(self.current.keys().filter(is_vanished).cloned()) {
            let Some(contents) = self.current.remove(&name) else { continue };
            if changes.contains_key(&name) || self.is_saved(&name, &contents) {
                self.remove_copy(&name);
            } else {
                self.detached.insert(name, contents);
            }
        }

        for (name, contents) in changes {
            let Some(contents) = contents else { continue };
            if self.current.get(&name) == Some(&contents) {
                continue;
            }
            let equal = self.detached.iter().filter(|(_, other)| **other == contents);
            for other in Vec::from_iter(equal.map(|(other, _)| other.clone())) {
                self.remove_copy(&other);
            }
            self.write_copy(&name, &contents);
            self.current.insert(name, contents);
        }
    }

    /// Keeps text from an editor, until a file of the prompt has the same text.
    pub(crate) fn hold(&mut self, name: &str, text: &[u8]) {
        self.has_typed_text = true;
        let mut name = name.to_owned();
        while self.current.contains_key(&name) {
            name += ".new";
        }
        let contents = Arc::new(text.to_vec());
        self.write_copy(&name, &contents);
        self.detached.insert(name, contents);
    }

    /// Removes the copies that are no longer needed, and says where the others are.
    pub(crate) fn finish(&mut self, lang: Lang) {
        self.report_earlier(lang);
        let mut copies = std::mem::take(&mut self.current);
        copies.append(&mut self.detached);
        for (name, contents) in copies {
            if self.is_saved(&name, &contents) {
                self.remove_copy(&name);
            }
        }

        for (name, contents) in std::mem::take(&mut self.failed) {
            if let Err(error) = self.try_write(&name, &contents) {
                let args = [("file", name), ("why", describe_io_error(&error, lang))];
                print_stderr(&OutputFileText::UnsavedLost.fill(lang, &args));
            }
        }
        for folder in self.folder.take().into_iter().chain(self.overflow.take()) {
            folder.report(lang);
        }
    }

    /// Whether there is nothing to lose. `save /tmp/a.yaml` writes `a.yaml`, so both names are tried.
    fn is_saved(&self, name: &str, contents: &[u8]) -> bool {
        let file_name = name.rsplit('/').next().unwrap_or(name);
        contents.is_empty()
            || [name, file_name]
                .iter()
                .any(|name| has_bytes(&self.root.join(locate_if_exercise_file(name)), contents))
    }

    fn write_copy(&mut self, name: &str, contents: &Contents) {
        if let Some(former) = self.detached.remove(name) {
            let mut folders = self.folder.iter().chain(&self.overflow);
            let is_set_aside = folders.any(|folder| set_aside(&folder.path().join(name)).is_ok());
            if !is_set_aside {
                self.failed.insert(format!("{name}.eski"), former);
            }
        }
        self.failed.remove(name);
        if self.try_write(name, contents).is_err() {
            self.failed.insert(name.to_owned(), contents.clone());
        }
    }

    fn try_write(&mut self, name: &str, contents: &[u8]) -> io::Result<()> {
        let folder = match self.folder.take() {
            Some(folder) => folder,
            None => UnsavedFolder::create(&self.root.join(locate(STATE_DIR)))?,
        };
        let folder = self.folder.insert(folder);
        if folder.write(name, contents).is_ok() {
            self.overflow.iter().for_each(|overflow| overflow.remove_file(name));
            return Ok(());
        }

        let overflow = self.overflow.take().map_or_else(UnsavedFolder::create_temporary, Ok)?;
        self.overflow.insert(overflow).write(name, contents)?;
        folder.remove_file(name);
        Ok(())
    }

    fn remove_copy(&mut self, name: &str) {
        self.detached.remove(name);
        self.failed.remove(name);
        self.folder.iter().chain(&self.overflow).for_each(|folder| folder.remove_file(name));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Applies each state of the prompt, in which `NAME=TEXT` is a file and `NAME` a deleted one. `hold NAME=TEXT`
    /// is text from an editor. Returns the copies that remain.
    fn copies_after(states: &[&str]) -> String {
        let root = tempfile::tempdir().unwrap();
        std::fs::write(root.path().join("saved"), "same").unwrap();
        let mut copies = UnsavedCopies { root: root.path().into(), ..UnsavedCopies::default() };
        for state in states {
            if let Some((name, text)) = state.strip_prefix("hold ").and_then(|s| s.split_once('='))
            {
                copies.hold(name, text.as_bytes());
                continue;
            }
            let changes = state.split_whitespace().map(|word| match word.split_once('=') {
                Some((name, text)) => (name.to_owned(), Some(Arc::new(text.into()))),
                None => (word.to_owned(), None),
            });
            copies.apply(changes.collect());
        }
        copies.finish(Lang::En);

        let mut files = Vec::new();
        for entry in std::fs::read_dir(root.path().join(".prova/unsaved-1")).into_iter().flatten() {
            let entry = entry.unwrap();
            let text = std::fs::read_to_string(entry.path()).unwrap();
            files.push((entry.file_name().into_string().unwrap(), text));
        }
        files.sort_unstable();
        assert_eq!(root.path().join(STATE_DIR).exists(), !files.is_empty(), "{states:?}");
        Vec::from_iter(files.iter().map(|(name, text)| format!("{name}={text}"))).join(" ")
    }

    #[test]
    fn a_copy_stays_unless_its_file_is_deleted_or_its_text_is_elsewhere() {
        let cases: [(&[&str], &str); 10] = [
            (&[""], ""),
            (&["a=1", "a=2 b=3"], "a=2 b=3"),
            (&["a=1", "a"], ""),
            (&["a= saved=same tmp/saved=same"], ""),
            (&["saved=other"], "saved=other"),
            (&["a=1", ""], "a=1"),
            (&["a=1", "", "a=2"], "a=2 a.eski=1"),
            (&["a=1", "", "a=1"], "a=1"),
            (&["a=1", "hold a=2", "a=2"], "a=2"),
            (&["a=1", "hold a=2", "a=1"], "a=1 a.new=2"),
        ];
        for (states, expected) in cases {
            assert_eq!(copies_after(states), expected, "{states:?}");
        }
    }
}
