//! Sessions of the dashboard on disk.
//!
//! `.prova/oturum.ron` holds the session that changed last. A session that has to make room for
//! another, whether its dashboard has ended or is still open, moves to `.prova/oturum-N.ron`.

use std::io::{self, ErrorKind};
use std::path::Path;

use crate::dashboard::app::App;

use crate::cli::output::file_error::{Trouble, trouble};
use crate::cli::output::{atomic_write, owner_only_file};

/// Where the session that changed last is kept.
pub(in crate::cli) const SESSION: &str = ".prova/oturum.ron";

/// What one dashboard has written of its session.
#[derive(Debug, Default)]
pub(in crate::cli) struct Session {
    /// [`App::done`] at the last attempt to write.
    done: Option<[usize; 3]>,
    /// The text that the next write supersedes.
    written: Option<String>,
    /// The files to which it moved other sessions.
    moved: Vec<String>,
    /// Its own file and the reason, if [`SESSION`] has a later format version and stays.
    pub(in crate::cli) beside: Option<(String, Trouble)>,
}

impl Session {
    /// Writes the session if it has changed, so that neither a closed window nor a crash loses it.
    /// A failure is reported by [`close`](Session::close), which tries again.
    pub(in crate::cli) fn keep(&mut self, app: &App) {
        let Some(done) = app.done().filter(|done| Some(*done) != self.done) else { return };
        // Another scenario was opened, and with it another session.
        if self.done.replace(done).is_some_and(|before| before[0] != done[0]) {
            self.written = None;
        }
        if let Some(text) = app.session(SESSION) {
            let _ = self.write(text);
        }
    }

    /// Makes this session the last one; false when there is nothing to keep.
    ///
    /// Errors: it cannot be written.
    pub(in crate::cli) fn close(&mut self, app: &App) -> Result<bool, Trouble> {
        self.keep(app);
        let Some(text) = app.session(SESSION) else { return Ok(false) };
        self.write(text).map(|()| true).map_err(trouble(SESSION))
    }

    /// The files that hold the sessions for which this one made room.
    pub(in crate::cli) fn moved(&self) -> impl Iterator<Item = &String> {
        self.moved.iter().filter(|name| Path::new(name).exists())
    }

    fn write(&mut self, text: String) -> io::Result<()> {
        let _lock = atomic_write::lock()?;
        let is_own = |bytes: &[u8]| self.written.as_ref().is_some_and(|it| it.as_bytes() == bytes);
        let last = match std::fs::read(SESSION) {
            Ok(bytes) => Some(bytes),
            Err(why) if why.kind() == ErrorKind::NotFound => None,
            Err(why) => return Err(why),
        };
        let Some(other) = last.filter(|bytes| !is_own(bytes)) else {
            replace(Path::new(SESSION), text.as_bytes())?;
            self.written = Some(text);
            return Ok(());
        };
        let former = former();
        let number = former.last().map_or(2, |(number, _)| number.saturating_add(1));
        let aside = numbered(number);
        if let Err(why) = crate::cli::output::newer_format_files::refuse_session(SESSION, &other) {
            let own = self.beside.take().filter(|_| self.written.is_some());
            let (file, _) = self.beside.insert(own.unwrap_or((aside, why)));
            replace(Path::new(file), text.as_bytes())?;
            self.written = Some(text);
            return Ok(());
        }
        create(Path::new(&aside), &other)?;
        replace(Path::new(SESSION), text.as_bytes())
            .inspect_err(|_| drop(std::fs::remove_file(&aside)))?;
        // Another dashboard has moved the earlier state of this session aside.
        let mut names = former.iter().rev().map(|(_, name)| name);
        if let Some(name) = names.find(|name| std::fs::read(name).is_ok_and(|it| is_own(&it))) {
            let _ = std::fs::remove_file(name);
        }
        self.moved.retain(|name| *name != aside);
        self.moved.push(aside);
        self.written = Some(text);
        Ok(())
    }
}

/// Whether a session holds API requests. Their bodies can be Secrets, so only its owner may read it.
fn has_requests(session: &[u8]) -> bool {
    String::from_utf8_lossy(session).contains("do: request(")
}

fn replace(path: &Path, session: &[u8]) -> io::Result<()> {
    let write =
        if has_requests(session) { owner_only_file::replace } else { atomic_write::replace };
    write(path, session)
}

/// Creates a file with the text of a session, wherever it goes.
///
/// Errors: `AlreadyExists` when anything has this name, or the system's reason.
pub(in crate::cli) fn create(path: &Path, session: &[u8]) -> io::Result<()> {
    let write = if has_requests(session) { owner_only_file::create } else { atomic_write::create };
    write(path, session)
}

fn numbered(number: u64) -> String {
    format!(".prova/oturum-{number}.ron")
}

fn number_of(file_name: &str) -> Option<u64> {
    file_name.strip_prefix("oturum-")?.strip_suffix(".ron")?.parse().ok()
}

/// The earlier sessions by number and name, the oldest first.
pub(in crate::cli) fn former() -> Vec<(u64, String)> {
    let entries = std::fs::read_dir(".prova").into_iter().flatten().flatten();
    let numbers = entries.filter_map(|entry| number_of(entry.file_name().to_str()?));
    let mut found: Vec<(u64, String)> = numbers.map(|number| (number, numbered(number))).collect();
    found.sort_unstable();
    found
}

/// The file of the kept session that a name means, if it means one.
pub(in crate::cli) fn named(name: &str) -> Option<String> {
    let mut all = former().into_iter().map(|(_, name)| name).chain([SESSION.to_owned()]);
    all.find(|file| Path::new(name.trim_start_matches("./")) == Path::new(file))
}
