//! Decides whether, and under which names, a session of `prova shell` or `prova serve` is saved while it runs.
//!
//! A session lasts at least as long as the scenario that it started from.

use std::io::ErrorKind;
use std::path::Path;

use crate::runner::Session;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang};

use super::boot_served_cluster::report_failure;
use super::save_as_scenario::{
    SavedScenarioFile, branch_name, check_can_save, create_file, describe_files, left_branches,
    remember_named_session, save_session, scenario_text, unused_name,
};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, print_stderr};
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::growing_scenario::{GrowingScenario, SessionTimes};
use crate::cli::output::session_writer::{
    Revision, SessionState, SessionWriter, Store, StoredSession,
};
use crate::cli::output::{atomic_write, private_files};

#[derive(Debug, Default)]
pub(crate) struct SessionRecorder {
    lang: Lang,
    writer: SessionWriter,
    names: FileNames,
    is_resumed: bool,
    /// Whether a command has moved the clock of a resumed session. Time that passes by itself is no change.
    has_moved_clock: bool,
    /// Whether the session has ever had a change. It stays true after the user has undone every
    /// change, because the file must then be rewritten without them.
    has_been_changed: bool,
}

#[derive(Debug, Default)]
struct FileNames {
    /// The session's file. Without `--save`, it is chosen at the first change.
    session: Option<String>,
    /// Whether the file contains this session, and may therefore be overwritten.
    owns_file: bool,
    /// Whether `--resume` is yet to be told of the name that `--save` gave.
    remembers_name: bool,
    branches: Vec<String>,
    is_for_shell: bool,
    /// The warning to show to the user. It names a new branch file, or the first of a series of failed writes.
    warning: Option<String>,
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
        session: &Session,
        save: Option<String>,
        resumed: Option<&str>,
        screen: &mut CliScreen,
    ) -> Result<Option<SessionRecorder>, CliExit> {
        let resolve = |name: &str| atomic_write::resolve_symlinks(Path::new(name));
        let owns_file = save
            .as_deref()
            .zip(resumed)
            .is_some_and(|(save, resumed)| resolve(save) == resolve(resumed));
        let name = save.clone().filter(|_| !owns_file).unwrap_or_else(|| unused_name(session));
        match check_can_save(session, &name, screen.lang) {
            Ok(()) => Ok(Some(SessionRecorder {
                names: FileNames { session: save, owns_file, ..FileNames::default() },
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
        self.names.remembers_name = self.names.session.is_some();
    }

    /// Makes warnings name the shell's commands, and not those of `prova serve`.
    pub(crate) const fn use_shell_commands(&mut self) {
        self.names.is_for_shell = true;
    }

    /// The warning that the user has not seen yet.
    pub(crate) const fn take_warning(&mut self) -> Option<String> {
        self.names.warning.take()
    }

    /// Call this when a command sleeps or rewinds.
    pub(super) const fn on_clock_moved(&mut self) {
        self.has_moved_clock = self.is_resumed;
    }

    /// Call this when no command or job runs, so that the last requests of a loop are saved at once.
    pub(super) const fn on_idle(&mut self) {
        self.writer.end_loop_delay();
    }

    fn has_changes(&self, session: &Session) -> bool {
        !session.timeline().actions().is_empty()
            || self.has_moved_clock
            || session.branch_count() > 1
            || session.kubeconfig().is_some()
            || self.has_been_changed
    }

    /// Writes the changes since the last call.
    pub(super) fn record(&mut self, session: &Session) {
        if !self.has_changes(session) {
            return;
        }
        self.has_been_changed = true;
        let mut named = NamedSession { session, names: &mut self.names, lang: self.lang };
        if let Some(warning) = self.writer.update(&mut named, self.lang) {
            self.names.warning = Some(warning);
        }
    }

    /// Completes the session's files and reports them on stderr. If its own file cannot be written, the session is
    /// saved under a free name in `.prova`, or else in the system's temporary folder, which may be on another disk.
    pub(crate) fn finish(mut self, session: &Session, screen: &mut CliScreen) -> RecordedSession {
        let lang = self.lang;
        let (files, failure) = match self.write_final_files(session) {
            Ok(files) => {
                self.take_warning().iter().for_each(|warning| print_stderr(warning));
                files.iter().for_each(|saved| screen.print_info(&saved.text(lang)));
                (files, None)
            }
            Err(error) => {
                let exit = report_failure(screen, &error, CliExit::Io);
                let temporary =
                    std::env::temp_dir().join(format!("prova-serve-{}.ron", std::process::id()));
                let names = [unused_name(session), temporary.display().to_string()];
                let files = names.iter().find_map(|file| save_session(session, file, lang).ok());
                files.iter().flatten().for_each(|saved| print_stderr(&saved.text(lang)));
                (files.unwrap_or_default(), Some(exit))
            }
        };
        if !files.is_empty() {
            self.writer.remove_rescue_copy();
        }
        RecordedSession { file: files.first().map(|saved| saved.name().to_owned()), failure }
    }

    /// Writes the final files, unless nothing changed and no file was asked for.
    ///
    /// Errors: a localized message.
    fn write_final_files(&mut self, session: &Session) -> Result<Vec<SavedScenarioFile>, String> {
        if !self.has_changes(session) {
            // An empty session must not hide an earlier one from `--resume`.
            self.names.remembers_name = false;
            if self.names.session.is_none() {
                return Ok(Vec::new());
            }
        }
        let mut named = NamedSession { session, names: &mut self.names, lang: self.lang };
        self.writer.finish(&mut named)?;
        let files = self.names.session.iter().chain(&self.names.branches).cloned();
        Ok(describe_files(session, files, self.lang))
    }
}

struct NamedSession<'a> {
    session: &'a Session,
    names: &'a mut FileNames,
    lang: Lang,
}

impl NamedSession<'_> {
    /// Saves each new branch (a history abandoned by rewinding the clock) beside the file `name`.
    fn save_branches(&mut self, name: &str) -> Result<(), String> {
        for number in left_branches(self.session).skip(self.names.branches.len()) {
            let mut files =
                (self.names.branches.len() + 1..).map(|number| branch_name(name, number));
            let file = files
                .find(|file| !atomic_write::is_path_taken(Path::new(file)))
                .unwrap_or_default();
            create_file(self.session, number, &file, self.lang)?;
            self.names.warning = Some(ShellText::BranchKept.fill(self.lang, &[("file", &file)]));
            self.names.branches.push(file);
        }
        Ok(())
    }
}

impl StoredSession for NamedSession<'_> {
    fn state(&self) -> SessionState<'_> {
        let (number, run) = (self.session.current_number(), self.session.timeline().known());
        SessionState {
            actions: run.actions(),
            now: run.now(),
            times: SessionTimes { end: self.session.end_of(number), clock: run.now() },
            revision: Revision {
                branch: number,
                kubeconfig: self.session.kubeconfig().map(str::to_owned),
                trial_count: run.trial_count(),
            },
        }
    }

    fn text(&self, file: &str) -> Option<String> {
        scenario_text(self.session, self.session.current_number(), file, self.lang).ok()
    }

    fn save_command(&self) -> &'static str {
        if self.names.is_for_shell { "save --session lab.ron" } else { "prova clock save lab.ron" }
    }

    fn rewrite(
        &mut self,
        previous: Option<&GrowingScenario>,
        store: Store<'_>,
    ) -> Result<(), String> {
        // A deleted file is created again. A file that the user has replaced is not overwritten.
        if previous.is_some_and(|file| !file.is_in_place()) {
            self.names.owns_file = false;
        }
        let name = self.names.session.clone().unwrap_or_else(|| unused_name(self.session));
        // The branches come first, because the rewrite removes their steps from the session's file.
        self.save_branches(&name)?;

        let text = scenario_text(self.session, self.session.current_number(), &name, self.lang)?;
        let write =
            if self.names.owns_file { private_files::replace } else { private_files::create };
        match store(&name, &text, write) {
            Ok(()) => {
                if std::mem::take(&mut self.names.remembers_name) {
                    remember_named_session(&name);
                }
                (self.names.session, self.names.owns_file) = (Some(name), true);
                Ok(())
            }
            // Another process has created a file with this name, so warn and retry with an unused name.
            Err(error)
                if error.kind() == ErrorKind::AlreadyExists
                    && name != unused_name(self.session) =>
            {
                (self.names.session, self.names.owns_file) = (None, false);
                self.names.warning = Some(write_error_mapper(&name)(error).text(self.lang));
                self.rewrite(None, store)
            }
            Err(error) => Err(write_error_mapper(&name)(error).text(self.lang)),
        }
    }
}
