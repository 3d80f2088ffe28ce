//! Keeps the scenario files that record a `prova serve` session up to date while the server runs.
//!
//! After SIGKILL or a crash, a file is complete but padded with blank space. A session lasts at least as long as
//! the scenario that it started from.
//! On a full disk, the file stays valid, and the server warns and tries again every second.

use std::io::ErrorKind;
use std::path::Path;
use std::time::{Duration, Instant};

use crate::kernel::SimTime;
use crate::runner::Run;
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::growing_scenario::{GrowingScenario, WriteFile};
use super::save_as_scenario::{SavedScenarioFile, ServedSession, branch_name};
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::{atomic_write, owner_only_file};

/// The pause after a failed write, because each attempt renders the whole session.
const RETRY_DELAY: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct SessionRecorder {
    lang: Lang,
    /// The session's file. Without `--save`, it is chosen at the first change.
    name: Option<String>,
    /// Whether the file contains this session, and may therefore be overwritten.
    owns_file: bool,
    /// The open file, if it is up to date.
    file: Option<GrowingScenario>,
    /// The number of actions in the file, and its end time.
    written: (usize, SimTime),
    /// The number of trial Jobs that had begun when the file was last rewritten.
    trial_count: usize,
    branch_files: Vec<String>,
    failed_at: Option<Instant>,
    /// The warning to show to the user. It is set when a write fails, but not again for repeated failures.
    pub(crate) warning: Option<String>,
}

impl SessionRecorder {
    pub(crate) fn new(name: Option<String>, owns_file: bool, lang: Lang) -> SessionRecorder {
        let (written, branch_files) = ((0, SimTime::ZERO), Vec::new());
        SessionRecorder {
            lang,
            name,
            owns_file,
            file: None,
            written,
            trial_count: 0,
            branch_files,
            failed_at: None,
            warning: None,
        }
    }

    /// Writes the changes since the last call. `run` must be at the latest time that the current branch has
    /// reached.
    pub(super) fn record(&mut self, session: &ServedSession, run: &Run) {
        if run.actions().is_empty() || self.failed_at.is_some_and(|at| at.elapsed() < RETRY_DELAY) {
            return;
        }
        let error = self.write_changes(session, run).err();
        if let (Some(error), None) = (&error, self.failed_at) {
            self.warning = Some(ServeCommandText::NotWritten.fill(self.lang, &[("error", error)]));
        }
        self.failed_at = error.map(|_| Instant::now());
    }

    /// Writes the final files, unless nothing changed and no file was asked for.
    ///
    /// Errors: a localized message.
    pub(crate) fn finish(
        mut self,
        session: &ServedSession,
        run: &Run,
    ) -> Result<Vec<SavedScenarioFile>, String> {
        if !run.actions().is_empty() {
            self.write_changes(session, run)?;
        }
        let Some(name) = self.name.clone() else { return Ok(Vec::new()) };
        let text = session.scenario_text(run, &name, self.lang)?;
        // If the file is up to date, this write only removes its blank space, so a failure (such as a full
        // disk) is not an error.
        let is_up_to_date = self.file.take().is_some() && Path::new(&name).exists();
        if let Err(error) = self.writer()(Path::new(&name), text.as_bytes())
            && !is_up_to_date
        {
            return Err(write_error_mapper(&name)(error).text(self.lang));
        }
        Ok(session.describe_files(run, std::iter::once(name).chain(self.branch_files), self.lang))
    }

    fn writer(&self) -> WriteFile {
        if self.owns_file { owner_only_file::replace } else { owner_only_file::create }
    }

    fn write_changes(&mut self, session: &ServedSession, run: &Run) -> Result<(), String> {
        // A deleted file is created again. A file that the user has replaced is not overwritten.
        if self
            .file
            .as_ref()
            .zip(self.name.as_ref())
            .is_some_and(|(file, name)| !file.is_at(Path::new(name)))
        {
            (self.file, self.owns_file) = (None, false);
        }
        let current = (run.actions().len(), session.end_time(run));
        let is_same_branch = self.branch_files.len() == session.branches.len();
        let has_same_trials =
            std::mem::replace(&mut self.trial_count, run.trial_count()) == run.trial_count();
        let is_appended =
            self.file.as_mut().filter(|_| is_same_branch && has_same_trials).is_some_and(|file| {
                // Update `until` first, so that the file never has a step after its end time.
                current == self.written
                    || file.set_until(current.1).is_ok()
                        && run
                            .actions()
                            .steps_from(self.written.0)
                            .all(|step| file.push_step(&step).is_ok())
            });
        if !is_appended {
            self.rewrite(session, run)?;
        }
        self.written = current;
        Ok(())
    }

    fn rewrite(&mut self, session: &ServedSession, run: &Run) -> Result<(), String> {
        self.file = None;
        let lang = self.lang;
        let name = self.name.clone().unwrap_or_else(|| session.unused_name());
        // Save each branch (a history abandoned by rewinding the clock) to its own file first, because the
        // rewrite removes its steps from the session's file.
        for branch in session.branches.iter().skip(self.branch_files.len()) {
            let mut names =
                (self.branch_files.len() + 1..).map(|number| branch_name(&name, number));
            let file = names
                .find(|file| !atomic_write::is_path_taken(Path::new(file)))
                .unwrap_or_default();
            session.create_file(branch, &file, lang)?;
            self.branch_files.push(file);
        }
        let text = session.scenario_text(run, &name, lang)?;
        match GrowingScenario::write(Path::new(&name), &text, self.writer()) {
            Ok(file) => (self.name, self.owns_file, self.file) = (Some(name), true, Some(file)),
            // Another process has created a file with this name since the server started, so warn and retry
            // with an unused name.
            Err(error)
                if error.kind() == ErrorKind::AlreadyExists && name != session.unused_name() =>
            {
                (self.name, self.owns_file) = (None, false);
                self.warning = Some(write_error_mapper(&name)(error).text(lang));
                return self.rewrite(session, run);
            }
            Err(error) => return Err(write_error_mapper(&name)(error).text(lang)),
        }
        Ok(())
    }
}
