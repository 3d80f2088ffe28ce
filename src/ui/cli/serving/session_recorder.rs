//! Decides whether, and under which names, a session of `prova shell` or `prova serve` is saved while it runs.
//!
//! Invariant: a file is replaced only if it holds exactly what this session has read or written. Otherwise the
//! session continues in a file beside it.

use std::io::ErrorKind;
use std::path::Path;

use crate::runner::Session;
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang};

use super::boot_served_cluster::report_failure;
use super::save_as_scenario::{
    SavedScenarioFile, branch_name, check_can_save, create_file, describe_files, left_branches,
    name_beside, remember_named_session, save_session, scenario_text, unused_name,
};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::atomic_write::{self, StateDirLock};
use crate::cli::output::console::{CliScreen, print_stderr};
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::growing_scenario::GrowingScenario;
use crate::cli::output::private_files;
use crate::cli::output::prompt_files::PromptFiles;
use crate::cli::output::session_writer::{SessionState, SessionWriter, Store, StoredSession};

/// The file that `--resume` continues.
#[derive(Debug)]
pub(crate) struct ResumedFile {
    pub(crate) name: String,
    /// The contents before the file was loaded, so that no later change is mistaken for this session's.
    bytes: Vec<u8>,
}

impl ResumedFile {
    pub(crate) fn read(name: String) -> ResumedFile {
        // A pipe can be read only once. The loader reports a file that cannot be read.
        let bytes = Path::new(&name).is_file().then(|| std::fs::read(&name).ok()).flatten();
        ResumedFile { name, bytes: bytes.unwrap_or_default() }
    }
}

#[derive(Debug, Default)]
pub(crate) struct SessionRecorder {
    lang: Lang,
    writer: SessionWriter,
    names: FileNames,
    is_resumed: bool,
    /// Whether a command has moved the clock of a resumed session. Time that passes by itself is no change.
    has_moved_clock: bool,
    /// Whether the clock runs by itself, and `--resume` without a file finds the session.
    is_live: bool,
}

#[derive(Debug, Default)]
struct FileNames {
    /// The session's file. Without `--save`, it is chosen at the first change.
    session: Option<String>,
    /// Whether this session has read or written that file, and may therefore replace it.
    owns_file: bool,
    /// The contents of that file when the session was resumed from it.
    resumed_bytes: Vec<u8>,
    /// Whether `--resume` is yet to be told of the file's name.
    remembers_name: bool,
    branches: Vec<String>,
    is_for_shell: bool,
    /// The messages that the user has not seen yet.
    warnings: Vec<String>,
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
        resumed: Option<&ResumedFile>,
        screen: &mut CliScreen,
    ) -> Result<Option<SessionRecorder>, CliExit> {
        let resolve = |name: &str| atomic_write::resolve_symlinks(Path::new(name));
        let continued =
            resumed.filter(|file| save.as_deref().map(resolve) == Some(resolve(&file.name)));
        let owns_file = continued.is_some();
        let name = save.clone().filter(|_| !owns_file).unwrap_or_else(|| unused_name(session));
        match check_can_save(session, &name, screen.lang) {
            Ok(()) => {
                let resumed_bytes = continued.map(|file| file.bytes.clone()).unwrap_or_default();
                Ok(Some(SessionRecorder {
                    names: FileNames {
                        session: save,
                        owns_file,
                        resumed_bytes,
                        ..FileNames::default()
                    },
                    is_resumed: resumed.is_some(),
                    ..SessionRecorder::new(screen.lang)
                }))
            }
            Err(error) if save.is_some() => Err(report_failure(screen, &error, CliExit::Io)),
            Err(error) => {
                screen.print_info(&error);
                Ok(None)
            }
        }
    }

    /// Call this for a server or a terminal. A later `--resume` without a file then finds the session, even if
    /// `--save` has named it.
    pub(crate) fn mark_as_live(&mut self) {
        self.is_live = true;
        self.names.remembers_name = self.names.session.is_some();
    }

    /// Makes warnings name the shell's commands, and not those of `prova serve`.
    pub(crate) const fn use_shell_commands(&mut self) {
        self.names.is_for_shell = true;
    }

    /// The messages that the user has not seen yet.
    pub(crate) fn take_warnings(&mut self) -> Vec<String> {
        std::mem::take(&mut self.names.warnings)
    }

    /// Call this when a command sleeps or rewinds.
    pub(super) const fn on_clock_moved(&mut self) {
        self.has_moved_clock = self.is_resumed;
    }

    /// Call this when a command has ended, so that all it has done is saved before the user is told.
    pub(super) const fn on_command_ended(&mut self) {
        self.writer.flush_next_update();
    }

    fn has_changes(&self, session: &Session) -> bool {
        session.is_touched() || self.has_moved_clock
    }

    /// Writes the changes since the last call.
    pub(super) fn record(&mut self, session: &Session, files: &mut PromptFiles) {
        if !self.has_changes(session) {
            return;
        }
        let mut named = NamedSession { session, files, names: &mut self.names, lang: self.lang };
        let warning = self.writer.update(&mut named, self.lang);
        self.names.warnings.extend(warning);
    }

    /// Completes the session's files and reports them on stderr. If its own file cannot be written, the session is
    /// saved under a free name in `.prova`, or else in the system's temporary folder, which may be on another disk.
    pub(crate) fn finish(
        mut self,
        session: &Session,
        prompt_files: &mut PromptFiles,
        screen: &mut CliScreen,
    ) -> RecordedSession {
        let lang = self.lang;
        let (files, failure) = match self.write_final_files(session, prompt_files) {
            Ok(files) => {
                self.take_warnings().iter().for_each(|warning| print_stderr(warning));
                files.iter().for_each(|saved| screen.print_info(&saved.text(lang)));
                (files, None)
            }
            Err(error) => {
                let exit = report_failure(screen, &error, CliExit::Io);
                let names = [Some(unused_name(session)), private_files::unused_rescue_name()];
                let save = |file: &String| save_session(session, prompt_files, file, lang).ok();
                let files = names.iter().flatten().find_map(save);
                files.iter().flatten().for_each(|saved| print_stderr(&saved.text(lang)));
                (files.unwrap_or_default(), Some(exit))
            }
        };
        if !files.is_empty() {
            self.writer.remove_rescue_copy();
        }
        RecordedSession { file: files.first().map(|saved| saved.name().to_owned()), failure }
    }

    /// Writes the final files, unless nothing changed and no new file was asked for.
    ///
    /// Errors: a localized message.
    fn write_final_files(
        &mut self,
        session: &Session,
        files: &mut PromptFiles,
    ) -> Result<Vec<SavedScenarioFile>, String> {
        let is_idle = !self.has_changes(session);
        let mut named = NamedSession { session, files, names: &mut self.names, lang: self.lang };
        if is_idle {
            // An empty session must not hide an earlier one from `--resume`.
            named.names.remembers_name = false;
            let Some(name) = &named.names.session else { return Ok(Vec::new()) };
            // The time that has passed in an idle window is no reason to displace another one from the file.
            let keeps_file = self.is_live && Path::new(name).exists();
            if named.names.owns_file && (keeps_file || named.is_changed_by_another(name, None)) {
                return Ok(Vec::new());
            }
        }
        self.writer.finish(&mut named)?;
        let files = self.names.session.iter().chain(&self.names.branches).cloned();
        Ok(describe_files(session, files, self.lang))
    }
}

struct NamedSession<'a> {
    session: &'a Session,
    files: &'a mut PromptFiles,
    names: &'a mut FileNames,
    lang: Lang,
}

impl NamedSession<'_> {
    /// Saves each new branch (a history abandoned by rewinding the clock) beside the file `name`.
    fn save_branches(&mut self, name: &str) -> Result<(), String> {
        for number in left_branches(self.session).skip(self.names.branches.len()) {
            let mut files = (number + 1..).map(|number| branch_name(name, number));
            let file = files
                .find(|file| !atomic_write::is_path_taken(Path::new(file)))
                .unwrap_or_default();
            create_file(self.session, number, &file, self.lang)?;
            self.files.copy_to(&file);
            self.names.warnings.push(ShellText::BranchKept.fill(self.lang, &[("file", &file)]));
            self.names.branches.push(file);
        }
        Ok(())
    }

    /// Whether somebody else has written the session's own file. One that was deleted is simply created again.
    fn is_changed_by_another(&self, name: &str, previous: Option<&GrowingScenario>) -> bool {
        let known = previous.map_or(self.names.resumed_bytes.as_slice(), GrowingScenario::contents);
        match std::fs::read(name) {
            Ok(bytes) => bytes != known || self.files.are_changed_by_another(name),
            Err(error) => error.kind() != ErrorKind::NotFound,
        }
    }

    /// Leaves the file `taken` to whoever has written it.
    fn continue_beside(&mut self, taken: &str) {
        let file = name_beside(self.session, taken);
        let args = [("other", taken), ("file", file.as_str())];
        self.names.warnings.push(OutputFileText::SessionContinuesBeside.fill(self.lang, &args));
        self.names.session = Some(file);
        (self.names.owns_file, self.names.remembers_name) = (false, true);
    }
}

impl StoredSession for NamedSession<'_> {
    fn state(&self) -> SessionState<'_> {
        SessionState::of(self.session, self.files)
    }

    fn text(&self, file: &str) -> Option<String> {
        scenario_text(self.session, self.session.current_number(), file, self.lang).ok()
    }

    fn save_command(&self) -> &'static str {
        if self.names.is_for_shell { "save --session lab.ron" } else { "prova clock save lab.ron" }
    }

    fn lock(&self) -> Result<Option<StateDirLock>, String> {
        let name = self.names.session.as_deref();
        Ok(name.and_then(|name| atomic_write::lock_existing_file(Path::new(name))))
    }

    fn keep_prompt_files(&mut self, is_closed: bool) {
        if let Some(name) = self.names.session.as_deref().filter(|_| self.names.owns_file) {
            self.names.warnings.extend(self.files.keep_with(name, is_closed, self.lang));
        }
    }

    fn rewrite(
        &mut self,
        previous: Option<&GrowingScenario>,
        store: Store<'_>,
    ) -> Result<(), String> {
        if let Some(name) = self.names.session.clone()
            && self.names.owns_file
            && self.is_changed_by_another(&name, previous)
        {
            self.continue_beside(&name);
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
            // Another program has just created a file with this name.
            Err(error)
                if error.kind() == ErrorKind::AlreadyExists
                    && atomic_write::is_path_taken(Path::new(&name)) =>
            {
                if self.names.session.is_some() {
                    self.continue_beside(&name);
                }
                self.rewrite(None, store)
            }
            Err(error) => Err(write_error_mapper(&name)(error).text(self.lang)),
        }
    }
}
