//! Saves dashboard sessions to disk.
//!
//! `.prova/oturum.ron` holds the most recently changed session. The session that it replaces is moved to
//! `.prova/oturum-N.ron`, even if its dashboard is still open. A branch that the user has left gets such a
//! file too.

#![expect(clippy::disallowed_types, reason = "a failed save is repeated after a real second")]

use std::io::{self, ErrorKind};
use std::path::Path;
use std::time::Instant;

use crate::dashboard::app::App;
use crate::scenario::insert_source_entry::{field_span, with_field};
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::output::file_error::{FileAccessError, write_error_mapper};
use crate::cli::output::private_files::RescueCopy;
use crate::cli::output::{atomic_write, private_files};
use crate::cli::scenario_paths::relocate;
use crate::cli::serving::save_schedule::SaveSchedule;
use crate::cli::serving::session_recorder::RETRY_DELAY;
use crate::cli::workspace_root::{STATE_DIR, locate};

const SESSION_FILE: &str = ".prova/oturum.ron";

/// The file of the most recently changed session.
pub(crate) fn session_file() -> String {
    locate(SESSION_FILE)
}

/// Like [`session_file`], but prefers a newer session in the current folder. Releases before 0.13.0 saved it there
/// even in a subfolder of a workspace.
pub(crate) fn latest_session_file() -> String {
    let modified = |file: &str| std::fs::metadata(file).and_then(|meta| meta.modified()).ok();
    let in_workspace = session_file();
    if modified(SESSION_FILE) > modified(&in_workspace) {
        SESSION_FILE.to_owned()
    } else {
        in_workspace
    }
}

/// The line that continues the dashboard's latest session, if there is one.
pub(crate) fn dashboard_session_hint(lang: Lang) -> Option<String> {
    let file = Some(latest_session_file()).filter(|file| Path::new(file).exists())?;
    Some(ShellText::DashboardSession.fill(lang, &[("file", file)]))
}

/// The name for which the dashboard renders a session. It is in the current folder, like the user's own paths.
const RENDERED_NAME: &str = "session.ron";

/// The current session as a scenario for `file`, or `None` if there is nothing to save.
pub(crate) fn session_text(app: &App, file: &str) -> Option<String> {
    let mut text = app.session(RENDERED_NAME)?;
    // A session of the shell must not continue before the steps that the dashboard has added.
    if let Some(until) = field_span(&text, "clock").and_then(|_| field_span(&text, "until")) {
        text = with_field(&text, &["clock"], &text[until.start..until.end])?;
    }
    relocate(&text, RENDERED_NAME, file)
}

/// The autosave state of one dashboard's session.
#[derive(Debug, Default)]
pub(crate) struct SessionAutosave {
    /// The session state, as returned by [`App::done`], at the last write attempt.
    saved_version: Option<[usize; 3]>,
    schedule: SaveSchedule,
    rescue: RescueCopy,
    failed_at: Option<Instant>,
    /// The session text that was last written to disk.
    written: Option<String>,
    /// The files that other sessions were moved to.
    moved: Vec<String>,
    /// The alternative file to save to if [`session_file`] has a newer format version, and the error that
    /// explains why.
    pub(crate) fallback: Option<(String, FileAccessError)>,
}

impl SessionAutosave {
    /// Writes the session if it has changed, so that neither a closed window nor a crash loses it.
    /// After a failure the session is in the temporary folder, and the write is tried again every second.
    /// Returns the warning for the first failure of a series.
    pub(crate) fn save_if_changed(&mut self, app: &App) -> Option<String> {
        let is_retry_due = self.failed_at.is_some_and(|at| at.elapsed() >= RETRY_DELAY);
        let version =
            app.done().filter(|version| is_retry_due || Some(*version) != self.saved_version)?;
        let (_, timeline) = app.timeline()?;
        let is_same_branch = self.saved_version.is_some_and(|saved| saved[..2] == version[..2]);
        if is_same_branch && self.schedule.can_wait(timeline.run()) {
            return None;
        }
        self.schedule.mark_saved(timeline.run());

        // Opening another scenario starts a new session.
        let before = self.saved_version.replace(version);
        if before.is_some_and(|before| before[0] != version[0]) {
            (self.written, self.rescue) = (None, RescueCopy::default());
        }
        let mut warning = None;
        let had_failed = self.failed_at.take().is_some();
        match session_text(app, &session_file()).map(|text| self.write(text)) {
            Some(Ok(())) => self.rescue.remove(),
            Some(Err(error)) => {
                warning = Some(self.rescue_after(error, app)).filter(|_| !had_failed);
                self.failed_at = Some(Instant::now());
            }
            None => {}
        }
        if !is_same_branch {
            let _ = self.archive_left_branches(app);
        }
        warning
    }

    /// Saves the session in the temporary folder, and returns the warning for the user.
    fn rescue_after(&mut self, error: io::Error, app: &App) -> String {
        let lang = app.look().lang;
        let error = write_error_mapper(&session_file())(error).text(lang);
        match self.save_to_temp_dir(app) {
            Some(file) => {
                ServeCommandText::WrittenElsewhere.fill(lang, &[("error", error), ("file", file)])
            }
            None => OutputFileText::SessionNotSaved.fill(lang, &[("why", error)]),
        }
    }

    /// Saves each branch that the user has left, unless a file already holds it.
    fn archive_left_branches(&mut self, app: &App) -> io::Result<()> {
        let file = session_file();
        for text in app.left_branches(RENDERED_NAME) {
            let text = relocate(&text, RENDERED_NAME, &file).unwrap_or(text);
            let _lock = atomic_write::acquire_state_dir_lock()?;
            let archived = archived_sessions();
            let mut names = archived.iter().map(|(_, name)| name).chain([&file]);
            if !names.any(|name| std::fs::read(name).is_ok_and(|bytes| bytes == text.as_bytes())) {
                let archive = next_archive_path(&archived);
                private_files::create(Path::new(&archive), text.as_bytes())?;
                self.moved.push(archive);
            }
        }
        Ok(())
    }

    /// Saves this session as the most recent one. Returns `false` if there is nothing to save.
    ///
    /// Errors: the file cannot be written.
    pub(crate) fn close(&mut self, app: &App) -> Result<bool, FileAccessError> {
        let file = session_file();
        let _ = self.save_if_changed(app);
        self.archive_left_branches(app).map_err(write_error_mapper(&file))?;
        let Some(text) = session_text(app, &file) else { return Ok(false) };
        self.write(text).map_err(write_error_mapper(&file))?;
        self.rescue.remove();
        Ok(true)
    }

    /// Saves a session that `.prova` cannot take in the system's temporary folder, and returns the file's name.
    pub(crate) fn save_to_temp_dir(&mut self, app: &App) -> Option<String> {
        self.rescue.write(|file| session_text(app, file))
    }

    /// Call this when the user has saved the session under a name, so that a temporary copy is not needed.
    pub(crate) fn on_saved_by_user(&mut self) {
        self.rescue.remove();
    }

    /// Returns the files to which other sessions were moved when this session was saved.
    pub(crate) fn moved_files(&self) -> impl Iterator<Item = &String> {
        self.moved.iter().filter(|name| Path::new(name).exists())
    }

    fn write(&mut self, text: String) -> io::Result<()> {
        let latest = session_file();
        let _lock = atomic_write::acquire_state_dir_lock()?;
        let is_this_session =
            |bytes: &[u8]| self.written.as_ref().is_some_and(|text| text.as_bytes() == bytes);
        let last = match std::fs::read(&latest) {
            Ok(bytes) => Some(bytes),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(error),
        };
        let Some(other) = last.filter(|bytes| !is_this_session(bytes)) else {
            private_files::replace(Path::new(&latest), text.as_bytes())?;
            self.written = Some(text);
            return Ok(());
        };
        let archived = archived_sessions();
        let archive = next_archive_path(&archived);
        if let Err(error) =
            crate::cli::output::newer_format_files::check_session_version(&latest, &other)
        {
            let existing = self.fallback.take().filter(|_| self.written.is_some());
            let (file, _) = self.fallback.insert(existing.unwrap_or((archive, error)));
            private_files::replace(Path::new(file), text.as_bytes())?;
            self.written = Some(text);
            return Ok(());
        }
        private_files::create(Path::new(&archive), &other)?;
        private_files::replace(Path::new(&latest), text.as_bytes())
            .inspect_err(|_| drop(std::fs::remove_file(&archive)))?;
        // Remove this session's earlier state if another dashboard archived it.
        let mut names = archived.iter().rev().map(|(_, name)| name);
        if let Some(name) =
            names.find(|name| std::fs::read(name).is_ok_and(|bytes| is_this_session(&bytes)))
        {
            let _ = std::fs::remove_file(name);
        }
        self.moved.retain(|name| *name != archive);
        self.moved.push(archive);
        self.written = Some(text);
        Ok(())
    }
}

fn archive_path(number: u64) -> String {
    locate(&format!(".prova/oturum-{number}.ron"))
}

fn next_archive_path(archived: &[(u64, String)]) -> String {
    archive_path(archived.last().map_or(2, |(number, _)| number.saturating_add(1)))
}

fn archive_number(file_name: &str) -> Option<u64> {
    file_name.strip_prefix("oturum-")?.strip_suffix(".ron")?.parse().ok()
}

/// The numbers and file names of the archived sessions, oldest first.
pub(crate) fn archived_sessions() -> Vec<(u64, String)> {
    let entries = std::fs::read_dir(locate(STATE_DIR)).into_iter().flatten().flatten();
    let numbers = entries.filter_map(|entry| archive_number(entry.file_name().to_str()?));
    let mut sessions: Vec<(u64, String)> =
        numbers.map(|number| (number, archive_path(number))).collect();
    sessions.sort_unstable();
    sessions
}

/// The saved session file that `name` refers to, if any.
pub(crate) fn find_session(name: &str) -> Option<String> {
    let mut files = archived_sessions().into_iter().map(|(_, name)| name).chain([session_file()]);
    files.find(|file| Path::new(name.trim_start_matches("./")) == Path::new(file))
}
