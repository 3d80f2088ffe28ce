//! Tab completion of commands, kubectl's arguments and file names.

use prova_kubectl::split_shell_words;
use prova_shell::files::absolute_path;

use crate::api::Kind;
use crate::kernel::StableSort as _;
use crate::runner::Run;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;
use crate::ui_texts::escaping::quote_word;

use super::files::{HOME, host_name};
use super::programs::PROGRAMS;
use super::{HostFiles, Status, Workstation};

const MAX_COMPLETIONS: usize = 60;

/// The word at the end of a line.
struct LastWord {
    /// The offset at which it begins.
    start: usize,
    /// The word without its quotes.
    text: String,
}

/// A word that may be completed as a file name.
struct FileWord {
    /// The word's offset in the line, after any `--flag=` and `~/`.
    start: usize,
    /// The folder as it was typed, with its final slash.
    folder: String,
    /// The absolute path of that folder.
    path: String,
    /// What has been typed of the name.
    name: String,
}

fn last_word(line: &str) -> LastWord {
    let (mut word, mut quote, mut is_escaped) =
        (LastWord { start: 0, text: String::new() }, None, false);
    for (offset, ch) in line.char_indices() {
        if std::mem::take(&mut is_escaped) {
            word.text.push(ch);
        } else if quote == Some(ch) {
            quote = None;
        } else if quote.is_some() {
            word.text.push(ch);
        } else if ch == '\\' {
            is_escaped = true;
        } else if ch == '\'' || ch == '"' {
            quote = Some(ch);
        } else if ch.is_whitespace() || "<>|;&(".contains(ch) {
            word = LastWord { start: offset + ch.len_utf8(), text: String::new() };
        } else {
            word.text.push(ch);
        }
    }
    word
}

/// The command that a word at the end of `head` belongs to, without that word.
fn command_of(head: &str) -> &str {
    let command = head.rsplit(['|', ';', '&', '(', '\n']).next().unwrap_or_default();
    command.trim_start().trim_start_matches("watch ")
}

/// The completions of a command's name or of an argument of kubectl.
fn command_candidates(line: &str, word: &LastWord, run: &Run) -> Vec<String> {
    let command = command_of(&line[..word.start]);
    let names = |resource: &str, namespace: &str| -> Vec<String> {
        let objects =
            resource.parse::<Kind>().map(|kind| run.sim().world().stored(kind)).unwrap_or_default();
        let metas = objects.iter().map(|object| object.meta());
        let metas = metas.filter(|meta| meta.namespace.is_empty() || meta.namespace == namespace);
        metas.map(|meta| meta.name.to_string()).collect()
    };
    let mut words = split_shell_words(command).unwrap_or_else(|_| vec!["--".to_owned()]);
    let is_kubectl =
        words.first().is_none_or(|word| word.starts_with('-') || prova_kubectl::is_verb(word));
    words.push(word.text.clone());

    let mut candidates = Vec::new();
    if is_kubectl && !command.trim_end().ends_with(['<', '>']) {
        candidates = prova_kubectl::complete(&words, &names);
    }
    if command.is_empty() {
        candidates.extend(PROGRAMS.map(str::to_owned));
    }
    candidates.retain(|candidate| candidate.starts_with(&word.text));
    candidates
}

impl Workstation {
    /// The folder on the disk whose names [`Self::complete`] needs for this line, if any.
    pub fn folder_to_complete(&self, line: &str, run: &Run) -> Option<String> {
        let word = last_word(line);
        if !command_candidates(line, &word, run).is_empty() {
            return None;
        }
        host_name(&self.file_word(line, &word)?.path).map(str::to_owned)
    }

    /// Extends the last word of `line` to the longest common prefix of its completions. If that adds nothing,
    /// returns the list of completions. `listing` holds the names in [`Self::folder_to_complete`].
    pub fn complete(&self, line: &mut String, listing: HostFiles, run: &Run) -> Option<String> {
        if self.status != Status::Ready {
            return None;
        }
        let word = last_word(line);
        let mut candidates = command_candidates(line, &word, run);
        let file = if candidates.is_empty() { self.file_word(line, &word) } else { None };
        if let Some(file) = &file {
            candidates = self.file_candidates(file, listing);
        }
        candidates.stable_sort();
        candidates.dedup();

        let (first, last) = (candidates.first()?, candidates.last()?);
        let shared = first.chars().zip(last.chars()).take_while(|(left, right)| left == right);
        let shared: String = shared.map(|(ch, _)| ch).collect();
        let is_whole = first == last && !shared.ends_with(['=', '/', '.']);
        if is_whole || shared != *file.as_ref().map_or(&word.text, |file| &file.name) {
            match file {
                Some(file) => {
                    line.replace_range(file.start.., &quote_word(&(file.folder + &shared)))
                }
                None => line.replace_range(word.start.., &shared),
            }
            line.extend(is_whole.then_some(' '));
            return None;
        }

        if candidates.len() > MAX_COMPLETIONS {
            let count = candidates.split_off(MAX_COMPLETIONS).len().to_string();
            candidates.push(KubectlPromptText::MoreCandidates.fill(self.lang, &[("count", count)]));
        }
        Some(candidates.join("  "))
    }

    /// Returns `None` for the name of a command, unless it is a path.
    fn file_word(&self, line: &str, word: &LastWord) -> Option<FileWord> {
        let mut cwd = self.table.cwd(self.shell).filter(|_| self.status == Status::Ready)?;
        if command_of(&line[..word.start]).is_empty() && !word.text.contains('/') {
            return None;
        }
        // Only the unquoted beginning has the same length in the line and in the word.
        let unquoted = line[word.start..].split(['\'', '"', '\\']).next().unwrap_or_default();
        let mut skipped = unquoted.rfind('=').map_or(0, |at| at + 1);
        if unquoted[skipped..].starts_with("~/") {
            (cwd, skipped) = (HOME, skipped + 2);
        }

        let typed = word.text.get(skipped..)?;
        let (folder, name) = typed.split_at(typed.rfind('/').map_or(0, |at| at + 1));
        Some(FileWord {
            start: word.start + skipped,
            folder: folder.to_owned(),
            path: absolute_path(cwd, &format!("{folder}.")),
            name: name.to_owned(),
        })
    }

    fn file_candidates(&self, file: &FileWord, listing: HostFiles) -> Vec<String> {
        let mut names: Vec<String> =
            listing.unwrap_or_default().into_iter().map(|(name, _)| name).collect();
        names.retain(|name| {
            !self.files.is_deleted(&format!("{}/{}", file.path, name.trim_end_matches('/')))
        });
        for (name, inode) in self.files.volume.descendants(&file.path) {
            if !name.contains('/') {
                names.push(format!("{name}{}", if inode.is_directory() { "/" } else { "" }));
            }
        }
        names.retain(|name| {
            let is_hidden = name.starts_with('.') && file.name.is_empty();
            name.starts_with(&file.name) && !is_hidden && !name.contains(char::is_control)
        });
        names
    }
}
