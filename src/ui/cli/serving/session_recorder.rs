//! Keeps the scenario files that record a session of `prova shell` or `prova serve` up to date while it runs.
//!
//! After SIGKILL or a crash, a file is complete but padded with blank space. A session lasts at least as long as
//! the scenario that it started from.
//! On a full disk, the file stays valid, a copy goes to the temporary folder, and the write is tried again every
//! second.

use std::io::ErrorKind;
use std::path::Path;
use std::time::{Duration, Instant};

use crate::kernel::SimTime;
use crate::runner::{Run, Timeline};
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang};

use super::boot_served_cluster::report_failure;
use super::growing_scenario::{GrowingScenario, WriteFile};
use super::save_as_scenario::{
    SavedScenarioFile, ServedSession, branch_name, remember_named_session,
};
use super::save_schedule::SaveSchedule;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, print_stderr};
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::private_files::RescueCopy;
use crate::cli::output::{atomic_write, private_files};

/// The pause after a failed write, because each attempt renders the whole session.
pub(crate) const RETRY_DELAY: Duration = Duration::from_secs(1);
/// After this many appended steps of loops, the file is rewritten, which merges them.
const MAX_APPENDED_LOOP_STEPS: usize = 60;

#[derive(Debug, Default)]
pub(crate) struct SessionRecorder {
    lang: Lang,
    /// The session's file. Without `--save`, it is chosen at the first change.
    name: Option<String>,
    /// Whether the file contains this session, and may therefore be overwritten.
    owns_file: bool,
    /// Whether `--resume` is yet to be told of the name that `--save` gave.
    remembers_name: bool,
    /// The open file, if it is up to date.
    file: Option<GrowingScenario>,
    schedule: SaveSchedule,
    /// The time at which the file's session continues.
    clock: SimTime,
    is_resumed: bool,
    /// Whether a command has moved the clock of a resumed session. Time that passes by itself is no change.
    has_moved_clock: bool,
    appended_loop_steps: usize,
    kubeconfig: Option<String>,
    /// The number of trial Jobs that had begun when the file was last rewritten.
    trial_count: usize,
    branch_files: Vec<String>,
    failed_at: Option<Instant>,
    rescue: RescueCopy,
    /// The warning to show to the user. It names a new branch file or the first of a series of failed writes.
    pub(crate) warning: Option<String>,
}

/// What became of a session when its command ended.
#[derive(Debug)]
pub(crate) struct RecordedSession {
    /// The file that continues the session, if one was written.
    pub(crate) file: Option<String>,
    /// The exit code, if the session's own file could not be written.
    pub(crate) failure: Option<CliExit>,
}

impl SessionRecorder {
    /// Creates a recorder that chooses the name of its file.
    pub(crate) fn new(lang: Lang) -> SessionRecorder {
        SessionRecorder { lang, ..SessionRecorder::default() }
    }

    /// Creates the recorder for the options `--save` and `--resume`. If the session cannot be saved and no file was
    /// requested, prints a message and returns `None`.
    ///
    /// Errors: the exit code, after printing the error.
    pub(crate) fn create(
        session: &ServedSession,
        timeline: &Timeline,
        save: Option<String>,
        resumed: Option<&str>,
        screen: &mut CliScreen,
    ) -> Result<Option<SessionRecorder>, CliExit> {
        let resolve = |name: &str| atomic_write::resolve_symlinks(Path::new(name));
        let owns_file = save
            .as_deref()
            .zip(resumed)
            .is_some_and(|(save, resumed)| resolve(save) == resolve(resumed));
        let name = save.clone().filter(|_| !owns_file).unwrap_or_else(|| session.unused_name());
        match session.check_can_save(timeline, &name, screen.lang) {
            Ok(()) => Ok(Some(SessionRecorder {
                name: save,
                owns_file,
                is_resumed: resumed.is_some(),
                ..SessionRecorder::new(screen.lang)
            })),
            Err(error) if save.is_some() => Err(report_failure(screen, &error, CliExit::Io)),
            Err(error) => {
                screen.print_info(&error);
                Ok(None)
            }
        }
    }

    /// Lets a later `--resume` without a file find the session, even if `--save` has named it.
    pub(crate) fn remember_name(&mut self) {
        self.remembers_name = self.name.is_some();
    }

    /// Call this when a command sleeps or rewinds.
    pub(super) const fn on_clock_moved(&mut self) {
        self.has_moved_clock = self.is_resumed;
    }

    /// Call this when no command or job runs, so that the last requests of a loop are saved at once.
    pub(super) const fn on_idle(&mut self) {
        self.schedule.end_wait();
    }

    fn has_changes(&self, session: &ServedSession, run: &Run) -> bool {
        !run.actions().is_empty()
            || self.has_moved_clock
            || !session.branches.is_empty()
            || session.kubeconfig.is_some()
            || self.kubeconfig.is_some()
    }

    /// Writes the changes since the last call. The session will continue at the time of `run`, which must have
    /// performed all actions of the current branch.
    pub(super) fn record(&mut self, session: &ServedSession, run: &Run) {
        let is_waiting = self.failed_at.is_some_and(|at| at.elapsed() < RETRY_DELAY)
            || self.is_same_except_steps(session) && self.schedule.can_wait(run);
        if is_waiting || !self.has_changes(session, run) {
            return;
        }
        let Err(error) = self.write_changes(session, run) else {
            self.failed_at = None;
            return self.rescue.remove();
        };

        let copy = self.rescue.write(|file| session.scenario_text(run, file, self.lang).ok());
        if self.failed_at.replace(Instant::now()).is_none() {
            self.warning = Some(match copy {
                Some(file) => ServeCommandText::WrittenElsewhere
                    .fill(self.lang, &[("error", error), ("file", file)]),
                None => ServeCommandText::NotWritten.fill(self.lang, &[("error", error)]),
            });
        }
    }

    /// Completes the session's files and reports them on stderr. If its own file cannot be written, the session is
    /// saved under a free name in `.prova`, or else in the system's temporary folder, which may be on another disk.
    /// `run` is as for [`SessionRecorder::record`].
    pub(crate) fn finish(
        mut self,
        session: &ServedSession,
        timeline: &Timeline,
        run: &Run,
        screen: &mut CliScreen,
    ) -> RecordedSession {
        let lang = self.lang;
        let (files, failure) = match self.write_final_files(session, run) {
            Ok(files) => {
                files.iter().for_each(|saved| screen.print_info(&saved.text(lang)));
                (files, None)
            }
            Err(error) => {
                let exit = report_failure(screen, &error, CliExit::Io);
                let temporary =
                    std::env::temp_dir().join(format!("prova-serve-{}.ron", std::process::id()));
                let names = [session.unused_name(), temporary.display().to_string()];
                let files = names.iter().find_map(|file| session.save(timeline, file, lang).ok());
                files.iter().flatten().for_each(|saved| print_stderr(&saved.text(lang)));
                (files.unwrap_or_default(), Some(exit))
            }
        };
        if !files.is_empty() {
            self.rescue.remove();
        }
        RecordedSession { file: files.first().map(|saved| saved.name().to_owned()), failure }
    }

    /// Writes the final files, unless nothing changed and no file was asked for.
    ///
    /// Errors: a localized message.
    fn write_final_files(
        &mut self,
        session: &ServedSession,
        run: &Run,
    ) -> Result<Vec<SavedScenarioFile>, String> {
        if self.has_changes(session, run) {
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
        let files = std::iter::once(name).chain(self.branch_files.iter().cloned());
        Ok(session.describe_files(run, files, self.lang))
    }

    /// Whether the file has the session's branch and kubeconfig.
    fn is_same_except_steps(&self, session: &ServedSession) -> bool {
        self.branch_files.len() == session.branches.len() && self.kubeconfig == session.kubeconfig
    }

    fn writer(&self) -> WriteFile {
        if self.owns_file { private_files::replace } else { private_files::create }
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
        let (until, saved_count) = (session.end_time(run), self.schedule.saved_count());
        let has_same_trials =
            std::mem::replace(&mut self.trial_count, run.trial_count()) == run.trial_count();
        let has_new_steps = run.actions().len() > saved_count;
        // Only after a step of the session is the list known to end with a comma.
        let can_append = self.is_same_except_steps(session)
            && self.appended_loop_steps < MAX_APPENDED_LOOP_STEPS
            && has_same_trials
            && (saved_count > 0 || !has_new_steps);
        let steps: Vec<String> = run.actions().steps_from(saved_count).collect();
        if !run.actions().is_save_due(saved_count, run.now())
            || steps.iter().any(|step| step.contains(", again: "))
        {
            self.appended_loop_steps += steps.len();
        }
        let is_appended = self.file.as_mut().filter(|_| can_append).is_some_and(|file| {
            // Update `until` first, so that the file never has a step after its end time.
            (run.now() == self.clock || file.set_times(until, run.now()).is_ok())
                && steps.iter().all(|step| file.push_step(step).is_ok())
        });
        if !is_appended {
            self.rewrite(session, run)?;
            self.kubeconfig.clone_from(&session.kubeconfig);
        }
        self.clock = run.now();
        self.schedule.mark_saved(run);
        if std::mem::take(&mut self.remembers_name) {
            self.name.iter().for_each(|name| remember_named_session(name));
        }
        Ok(())
    }

    fn rewrite(&mut self, session: &ServedSession, run: &Run) -> Result<(), String> {
        (self.file, self.appended_loop_steps) = (None, 0);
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
            self.warning = Some(ShellText::BranchKept.fill(lang, &[("file", &file)]));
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
