//! Executes the effects that the dashboard requests of its host: writing, watching and editing
//! files, and serving.

use std::collections::{BTreeMap, VecDeque};
use std::io::ErrorKind;
use std::path::Path;

use crate::dashboard::app::{App, HostEffect};
use crate::dashboard::hosting::file_text_with_answer;
use crate::dashboard::page_model::Role;
use crate::kernel::Span;
use crate::prompt_shell::Workstation;
use crate::ui_texts::Key as _;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::version_compatibility::VersionCompatibilityMessage;

use crate::cli::exercises::watcher::ExerciseWatcher;
use crate::cli::exercises::{learner_workspace, lesson_progress_file, user_data};
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::InputSources;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::{FileAccessError, write_error_mapper};
use crate::cli::output::private_files;
use crate::cli::output::prompt_history::HistoryFile;
use crate::cli::output::session_writer::SessionWriter;
use crate::cli::output::unsaved_copies::UnsavedCopies;
use crate::cli::scenario_paths::expand_home;
use crate::cli::tui::server::DashboardServer;
use crate::cli::tui::session_files::{self, ArchivedFiles, DashboardSession, session_file};
use crate::cli::workspace_root::locate;
use crate::cli::{input_sources, kubectl_files, shell_files};

const MAX_LOADS_PER_FRAME: usize = 100;

/// The event loop's next action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum HostAction {
    Continue,
    Quit,
    /// Open this file in an editor.
    Edit(String),
    /// Open this text in an editor and pass the result to kubectl.
    EditText(String),
    /// Opens a file from the student's shell in the user's editor.
    EditFile {
        program: String,
        name: String,
        text: String,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum WriteTarget {
    /// The progress record of this exercise.
    Progress(String),
    /// The place in the lessons.
    Lessons,
    /// One of the learner's files.
    Work(String),
    /// A saved session file, regardless of its name.
    Save,
}

/// Manages file access and the API server for a dashboard that runs in a terminal.
#[derive(Debug)]
pub(crate) struct TerminalHost {
    /// Watches the learner's files.
    pub(crate) watch: ExerciseWatcher,
    session_writer: SessionWriter,
    /// Identifies the scenario that `session_writer` saves; see [`App::run_number`].
    run_number: usize,
    archived: ArchivedFiles,
    /// The API server that the `:serve` command starts.
    pub(crate) server: DashboardServer,
    /// The copies of the prompt's files.
    pub(crate) unsaved: UnsavedCopies,
    history: HistoryFile,
    /// The file writes that failed and have not been retried successfully.
    failed: BTreeMap<WriteTarget, FileAccessError>,
    /// The session state, as returned by [`App::done`], when the user last saved it to a named file.
    saved: Option<[usize; 3]>,
}

impl TerminalHost {
    pub(crate) fn new(app: &mut App) -> TerminalHost {
        let mut unsaved = UnsavedCopies::default();
        unsaved.has_typed_text = true;
        if let Some(message) = unsaved.find_earlier(app.look().lang).last() {
            // A notice has one line. The whole message is printed on exit.
            let before = app.screen().notice.map(|notice| format!("{} · ", notice.letters()));
            let summary = message.lines().next().unwrap_or_default();
            app.tell(Role::Warning, before.unwrap_or_default() + summary);
        }
        let mut archived = ArchivedFiles::default();
        let messages = archived.reopen(app);
        if !messages.is_empty() {
            app.tell(Role::Warning, messages.join(" "));
        }
        let history = HistoryFile::open();
        app.restore_prompt_history(history.entries());
        TerminalHost {
            watch: ExerciseWatcher::new(),
            session_writer: SessionWriter::default(),
            run_number: app.run_number(),
            archived,
            server: DashboardServer::default(),
            unsaved,
            history,
            failed: BTreeMap::new(),
            saved: None,
        }
    }

    /// Writes the session, and the prompt's files and history, so that neither a closed terminal nor a crash loses
    /// them.
    pub(crate) fn autosave(&mut self, app: &mut App) {
        self.history.add(app.take_new_history());
        self.save_session(app);
        self.unsaved.update(app.shell());
    }

    /// Writes the session if it has changed.
    pub(crate) fn save_session(&mut self, app: &mut App) {
        // Opening another scenario starts a new session.
        if std::mem::replace(&mut self.run_number, app.run_number()) != app.run_number() {
            self.session_writer = SessionWriter::default();
            self.archived.on_run_closed();
        }
        if self.archived.prompt.follow(app.shell()) {
            app.note_side_change();
        }
        if !app.is_playing() && !app.is_chasing() && app.is_shell_idle() {
            self.session_writer.flush_next_update();
        }
        let Some(mut session) = DashboardSession::of(app, &mut self.archived) else { return };
        let warning = self.session_writer.update(&mut session, app.look().lang);
        if let Some(warning) = warning.or(self.archived.warning.take()) {
            app.tell(Role::Warning, warning);
        }
    }

    /// Saves the session as the most recent one, and says where it is if that is not the usual file.
    fn close_session(&mut self, app: &mut App, announce: bool, screen: &mut CliScreen) -> CliExit {
        let lang = screen.lang;
        self.save_session(app);
        let Some(mut session) = DashboardSession::of(app, &mut self.archived) else {
            return CliExit::Success;
        };
        let saved_in = |file: &str| {
            VersionCompatibilityMessage::SessionSavedElsewhere.fill(lang, &[("file", file)])
        };
        if let Err(error) = self.session_writer.finish(&mut session) {
            if self.saved == app.done() {
                return CliExit::Success;
            }
            let text = match self.session_writer.write_rescue_copy(&session) {
                Some(file) => format!("{error}\n{}", saved_in(&file)),
                None => OutputFileText::SessionNotSaved.fill(lang, &[("why", error)]),
            };
            screen.error(&format!("{}: {text}", CliMessage::Error.text(lang)));
            return CliExit::Io;
        }

        if session_files::session_text(app, &session_file()).is_none() {
            return CliExit::Success;
        }
        if let Some((file, error)) = &self.archived.fallback {
            screen.error(&error.text(lang));
            screen.error(&saved_in(file));
        } else if announce {
            screen.print_info(&CliMessage::SessionKept.fill(lang, &[("file", session_file())]));
            session_files::dashboard_session_hint(lang)
                .iter()
                .for_each(|hint| screen.print_info(hint));
        }
        CliExit::Success
    }

    /// Executes the dashboard's pending effects and returns the event loop's next action.
    pub(crate) fn execute_effects(&mut self, app: &mut App) -> HostAction {
        let mut next = HostAction::Continue;
        let mut loads = 0..MAX_LOADS_PER_FRAME;
        self.save_course_state(app);
        let (lang, mut effects) = (app.look().lang, VecDeque::from(app.effects()));
        while let Some(effect) = effects.pop_front() {
            // Handle several file reads in one frame, because `ls -l` reads files one after another and would
            // otherwise wait a frame for each.
            let is_load = matches!(effect, HostEffect::ListFolder(_) | HostEffect::ReadFile(_))
                && loads.next().is_some();
            match effect {
                HostEffect::Quit => next = HostAction::Quit,
                HostEffect::Sit(id) => self.watch.open_exercise(&id, app),
                HostEffect::Again => self.watch.reset_exercise(app),
                HostEffect::Edit(file) if next == HostAction::Continue => {
                    next = HostAction::Edit(file)
                }
                HostEffect::Edit(_) => {}
                HostEffect::Progress(id) => {
                    let result = learner_workspace::save_record(app.progress(), &id);
                    self.record_write_result(app, WriteTarget::Progress(id), result);
                }
                HostEffect::Apply(step) => app.apply(&step, &InputSources::new(app.look().lang)),
                HostEffect::Write { file, text } => self.write(app, &file, &text),
                HostEffect::Journal { file, text } => {
                    let result = learner_workspace::write_file(&file, &text)
                        .map_err(write_error_mapper(&file));
                    self.record_write_result(app, WriteTarget::Work(file), result);
                    self.watch.ignore_current_save();
                }
                HostEffect::Answer { file, name, value } => {
                    self.write_answer(app, &file, (&name, &value))
                }
                HostEffect::Save { name, text } => self.save(app, &expand_home(&name), text),
                HostEffect::ListFolder(name) => app.provide(shell_files::list_folder(&name, lang)),
                HostEffect::ListForCompletion(name) => {
                    app.complete_with(shell_files::list_folder(&name, lang))
                }
                HostEffect::WriteFile { name, bytes, replace } => {
                    app.provide(shell_files::write_file(&name, &bytes, replace, lang))
                }
                HostEffect::EditFile { program, name, text } if next == HostAction::Continue => {
                    next = HostAction::EditFile { program, name, text };
                }
                HostEffect::ReadManifests(name) => {
                    app.provide(kubectl_files::read_manifest_files(&name))
                }
                HostEffect::ReadFile(name) => app.provide(kubectl_files::read_file(&name)),
                HostEffect::EditText(text) if next == HostAction::Continue => {
                    next = HostAction::EditText(text)
                }
                HostEffect::EditText(_) | HostEffect::EditFile { .. } => {}
                HostEffect::Serve => self.server.start(app),
                HostEffect::StopServing => self.server.stop(app),
            }
            if is_load {
                effects.extend(app.effects());
            }
        }
        next
    }

    /// Saves the lesson progress and the language. A failure is shown once, and again on exit.
    fn save_course_state(&mut self, app: &mut App) {
        if let Some(lang) = app.take_unsaved_language() {
            user_data::save_language(lang);
        }
        match app.take_unsaved_lessons().map(lesson_progress_file::save_lesson_progress) {
            Some(Ok(())) => _ = self.failed.remove(&WriteTarget::Lessons),
            Some(Err(error)) => {
                let text = error.text(app.look().lang);
                if self.failed.insert(WriteTarget::Lessons, error).is_none() {
                    app.tell(Role::Warning, text);
                }
            }
            None => {}
        }
    }

    /// Runs the clock until the prompt's background jobs have finished their writes, as a shell does on exit.
    fn finish_background_writes(&mut self, app: &mut App, screen: &mut CliScreen) {
        let lang = screen.lang;
        if !app.finish_background_writes() {
            return;
        }
        while app.is_finishing_background_writes() {
            app.tick(Span::ZERO);
            while app.wants() {
                let action = self.execute_effects(app);
                if matches!(action, HostAction::EditText(_) | HostAction::EditFile { .. }) {
                    app.provide(Err(ShellText::NoEditor.text(lang).to_owned()));
                }
            }
        }
        if app.shell().is_some_and(Workstation::has_background_wait_expired) {
            screen.print_info(ShellText::JobUnfinished.text(lang));
        }
        if app.shell().is_some_and(Workstation::has_listening_job) {
            screen.print_info(ShellText::ListenerStopped.text(lang));
        }
    }

    /// Saves the session on exit, prints its path if `announce`, and reports failed writes.
    pub(crate) fn close(
        mut self,
        app: &mut App,
        announce: bool,
        screen: &mut CliScreen,
    ) -> CliExit {
        app.finish_deferred_action();
        self.finish_background_writes(app, screen);
        let lang = screen.lang;
        let mut exit = self.close_session(app, announce, screen);
        for file in self.archived.moved() {
            screen.print_info(&OutputFileText::FormerSession.fill(lang, &[("file", file)]));
        }
        for error in self.failed.values() {
            exit = error.report(screen);
        }
        screen.flush();
        self.unsaved.update(app.shell());
        self.unsaved.finish(lang);
        exit
    }

    /// Shows a failure and records it for the report on exit. Returns whether the write succeeded.
    fn record_write_result(
        &mut self,
        app: &mut App,
        target: WriteTarget,
        result: Result<(), FileAccessError>,
    ) -> bool {
        let Err(error) = result else {
            self.failed.remove(&target);
            return true;
        };
        app.tell(Role::Bad, error.text(app.look().lang));
        self.failed.insert(target, error);
        false
    }

    fn save(&mut self, app: &mut App, name: &str, text: String) {
        let lang = app.look().lang;
        if let Some(error) = input_sources::check_extension(name, lang) {
            return app.tell(Role::Bad, error);
        }
        // The dashboard does not know the current folder, so its paths are right only for a file inside it.
        let text = session_files::session_text(app, name).unwrap_or(text);
        let result = private_files::create(Path::new(name), text.as_bytes());
        if result.as_ref().is_err_and(|error| error.kind() == ErrorKind::AlreadyExists) {
            app.tell(Role::Bad, CliMessage::FileThere.fill(lang, &[("file", name)]));
        } else if self.record_write_result(
            app,
            WriteTarget::Save,
            result.map_err(write_error_mapper(name)),
        ) {
            app.saved();
            self.archived.prompt.copy_to(name);
            self.session_writer.remove_rescue_copy();
            self.saved = app.done();
            let written = CliMessage::Wrote.fill(lang, &[("file", name)]);
            if app.has_background_write() {
                app.tell(
                    Role::Warning,
                    format!("{written} · {}", ShellText::JobNotSaved.text(lang)),
                );
            } else {
                app.tell(Role::Good, written);
            }
        }
    }

    /// Re-reads the file before inserting the answer, so that other edits are preserved.
    fn write_answer(&mut self, app: &mut App, file: &str, (name, value): (&str, &str)) {
        let text = crate::cli::read_text_file::read(locate(file)).ok();
        let text = text.and_then(|text| file_text_with_answer(app, &text, (name, value)));
        let Some(text) = text else {
            app.tell(Role::Bad, app.words().text(ExercisePanelText::AnswerUnwritable));
            return;
        };
        self.write(app, file, &text);
    }

    /// Replaces the learner's file, which is then graded like any other save.
    fn write(&mut self, app: &mut App, file: &str, text: &str) {
        let result = learner_workspace::write_file(file, text).map_err(write_error_mapper(file));
        if self.record_write_result(app, WriteTarget::Work(file.to_owned()), result) {
            self.watch.expect_save();
            self.watch.poll(app);
        }
    }
}
