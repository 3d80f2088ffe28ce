//! The files that may decide an exercise's mark.
//!
//! Invariant: a student, CI and `prova grade` read the same files. `load_submission` reads only
//! from the exercise's folder, and this module reads only those files in it that `prova grade`
//! copies from a hand-in.

use std::cell::OnceCell;
use std::path::Path;

use crate::course::exercise_revision::workspace_path;
use crate::course::shown_solutions::MARKER_FILE;
use crate::course::{Exercise, incident_journal};
use crate::dashboard::hosting::PROGRESS_FILE;
use crate::scenario::source::{ReadError, Sources};
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::input_sources::InputSources;
use crate::cli::workspace_root::{STATE_DIR, locate};

/// The size limit for a file that is read. Parsing a file takes many times its size in memory.
pub(crate) const MAX_FILE_BYTES: u64 = 8 << 20;
/// The size limit for a journal or an exam file. Up to 0.13.0, an hour of a request loop added 18 MB to them.
pub(crate) const MAX_JOURNAL_BYTES: u64 = 256 << 20;

/// Reads the files of one exercise from the workspace.
pub(crate) struct AnswerSources {
    /// The exercise's folder, with a slash at its end.
    folder: String,
    /// The file that is read in place of the incident's journal.
    journal: Option<String>,
    disk: InputSources,
    lang: Lang,
    /// The error for the first file that was not read because of a symbolic link.
    link_error: OnceCell<String>,
}

impl AnswerSources {
    pub(crate) fn new(exercise: &Exercise) -> AnswerSources {
        AnswerSources {
            folder: workspace_path(exercise, ""),
            journal: None,
            disk: InputSources::new(exercise.lang),
            lang: exercise.lang,
            link_error: OnceCell::new(),
        }
    }

    pub(super) fn with_journal(self, journal: Option<String>) -> AnswerSources {
        AnswerSources { journal, ..self }
    }

    pub(super) fn link_error(&self) -> Option<&String> {
        self.link_error.get()
    }

    /// Errors: the reason why this file cannot count for the mark.
    pub(super) fn check(&self, name: &str) -> Result<(), String> {
        let lang = self.lang;
        if self.has_refused_link(name) {
            let reason = GradeCommandText::OutsideLink.text(lang);
            self.link_error.get_or_init(|| format!("{name}: {reason}"));
            return Err(reason.to_owned());
        }
        let is_journal = name.ends_with(incident_journal::FILE);
        let limit = if is_journal { MAX_JOURNAL_BYTES } else { MAX_FILE_BYTES };
        if std::fs::metadata(locate(name)).is_ok_and(|metadata| metadata.len() > limit) {
            return Err(ExamText::TooLarge.text(lang).to_owned());
        }
        Ok(())
    }

    /// Whether a file's path contains a symbolic link that `prova grade` does not follow. Only
    /// `alistirmalar` and the exercise's folder may be links, and only to a place within the
    /// workspace.
    fn has_refused_link(&self, name: &str) -> bool {
        let workspace = Path::new(&locate(".")).canonicalize().unwrap_or_default();
        let ends = name.match_indices('/').map(|(end, _)| end).chain([name.len()]);
        for end in ends {
            let path = locate(&name[..end]);
            let path = Path::new(&path);
            if !path.is_symlink() {
                continue;
            }
            let is_followed = end < self.folder.len()
                && path.canonicalize().is_ok_and(|target| target.starts_with(&workspace));
            if !is_followed {
                return true;
            }
        }
        false
    }
}

impl Sources for AnswerSources {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let name = match &self.journal {
            Some(journal) if name.ends_with(incident_journal::FILE) => journal,
            _ => name,
        };
        if is_ignored(name) {
            return Err(ReadError::NotFound);
        }
        self.check(name).map_err(ReadError::Other)?;
        self.disk.read(name)
    }

    fn has_invalid_bytes(&self, name: &str) -> bool {
        self.disk.has_invalid_bytes(name)
    }
}

pub(crate) fn is_hidden(path: &str) -> bool {
    path.split('/').any(|name| name == "__MACOSX" || name.starts_with('.'))
}

/// Whether a path is Cargo's output or is hidden. The hidden files that record whether the student viewed a
/// solution are not ignored.
pub(crate) fn is_ignored(path: &str) -> bool {
    let records = [PROGRESS_FILE, STATE_DIR, MARKER_FILE];
    let folder = records.iter().find_map(|record| path.strip_suffix(record));
    is_hidden(folder.unwrap_or(path)) || path.contains("/target/debug/")
}
