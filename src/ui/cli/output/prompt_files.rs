//! Keeps the prompt's files with a session, so that they return when it is opened again.
//!
//! They may hold Secrets, and a session is a file that people share. They are therefore in a private file of their
//! own under `.prova/prompt-files`, whose name is derived from the session's path in the workspace.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::course::learner_progress::fingerprint;
use crate::kernel::SimTime;
use crate::prompt_shell::{FileContent, FileVersion, Workstation};
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::output::atomic_write;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::output::set_aside::has_bytes;
use crate::cli::workspace_root::{locate, locate_if_exercise_file, name_in_workspace};

const FOLDER: &str = ".prova/prompt-files";
/// The size of the earlier versions that are kept for rewinding. The latest version of each file always is.
const MAX_EARLIER_BYTES: usize = 1 << 20;
/// Stands for a directory, or for a file that is too large for the prompt, in [`disk_state`].
const NOT_READ: &str = "";
const MAX_READ_BYTES: u64 = 16 << 20;

#[derive(Default, Deserialize, Serialize)]
#[serde(default)]
struct StoredFiles {
    versions: Vec<StoredVersion>,
    hidden: HiddenFiles,
    /// The session's file when it was closed, by which the files are found if it is renamed.
    closed: Option<ClosedSession>,
}

#[derive(Deserialize, Serialize)]
struct ClosedSession {
    name_in_workspace: String,
    fingerprint: String,
}

crate::ui_texts::texts! {
    enum PromptFilesText {
        Unreadable {
            tr: "Bu oturumun komut satırındaki dosyaları okunamadı ({why}); bozuk kayıt şurada duruyor: {file}",
            en: "The prompt's files of this session cannot be read ({why}); the damaged record is kept as {file}",
        },
    }
}

/// What the working folder held under each name when the session first wrote that name; see [`disk_state`].
type HiddenFiles = BTreeMap<String, Option<String>>;

#[derive(Deserialize, Serialize)]
struct StoredVersion {
    at_nanos: u64,
    path: String,
    content: StoredContent,
    mode: u32,
    mtime: i64,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
enum StoredContent {
    Text(String),
    Bytes(Vec<u8>),
    Directory,
    Deleted,
}

impl StoredVersion {
    fn of(version: &FileVersion) -> StoredVersion {
        let content = match &version.content {
            FileContent::File(bytes) => match String::from_utf8(bytes.to_vec()) {
                Ok(text) => StoredContent::Text(text),
                Err(error) => StoredContent::Bytes(error.into_bytes()),
            },
            FileContent::Directory => StoredContent::Directory,
            FileContent::Deleted => StoredContent::Deleted,
        };
        let FileVersion { at, path, mode, mtime, .. } = version.clone();
        StoredVersion { at_nanos: at.as_nanos(), path, content, mode, mtime }
    }

    fn into_version(self) -> FileVersion {
        let StoredVersion { at_nanos, path, content, mode, mtime } = self;
        let content = match content {
            StoredContent::Text(text) => FileContent::File(Arc::new(text.into_bytes())),
            StoredContent::Bytes(bytes) => FileContent::File(Arc::new(bytes)),
            StoredContent::Directory => FileContent::Directory,
            StoredContent::Deleted => FileContent::Deleted,
        };
        FileVersion { at: SimTime::from_nanos(at_nanos), path, content, mode, mtime }
    }
}

/// The prompt's files of one session.
#[derive(Debug, Default)]
pub(crate) struct PromptFiles {
    versions: Vec<FileVersion>,
    hidden: HiddenFiles,
    /// The value of [`Workstation::files_revision`] at which `versions` was taken.
    shell_revision: Option<u64>,
    /// Counts the changes of `versions`.
    revision: u64,
    /// The session and the revision of the last call of [`PromptFiles::keep_with`].
    kept: Option<(String, u64)>,
    /// The stored bytes that were last read or written, which are none for a session without files.
    known_bytes: Vec<u8>,
    has_failed: bool,
    /// The record that could not be parsed, if the user has not been told of it yet.
    damaged: Option<DamagedRecord>,
}

#[derive(Debug)]
struct DamagedRecord {
    kept_as: PathBuf,
    error: serde_json::Error,
}

impl PromptFiles {
    /// Reads the files of a saved session. A session of an earlier release has none.
    pub(crate) fn read(session: &str) -> PromptFiles {
        let known_bytes = std::fs::read(store_path(session)).unwrap_or_default();
        let stored = if known_bytes.is_empty() {
            read_beside(session).or_else(|| read_of_renamed(session)).unwrap_or_default()
        } else {
            match serde_json::from_slice(&known_bytes) {
                Ok(stored) => stored,
                Err(error) => {
                    let path = store_path(session);
                    let kept_as = set_aside(&path, &known_bytes, "bozuk").unwrap_or(path);
                    let damaged = Some(DamagedRecord { kept_as, error });
                    return PromptFiles { damaged, ..PromptFiles::default() };
                }
            }
        };
        let versions = stored.versions.into_iter().map(StoredVersion::into_version).collect();
        PromptFiles { versions, hidden: stored.hidden, known_bytes, ..PromptFiles::default() }
    }

    /// Whether [`PromptFiles::restore`] has nothing to restore or to report.
    pub(crate) fn is_empty(&self) -> bool {
        self.versions.is_empty() && self.damaged.is_none()
    }

    pub(crate) const fn revision(&self) -> u64 {
        self.revision
    }

    /// Gives the files to a shell whose clock stands at `now`. Returns a message for each that had to be renamed, or for a
    /// damaged record.
    pub(crate) fn restore(&mut self, shell: &mut Workstation, now: SimTime) -> Vec<String> {
        let mut messages = Vec::new();
        if let Some(DamagedRecord { kept_as, error }) = self.damaged.take() {
            let args = [("why", error.to_string()), ("file", kept_as.display().to_string())];
            messages.push(PromptFilesText::Unreadable.fill(shell.lang, &args));
        }
        for (name, hidden) in self.hidden.clone() {
            let state = disk_state(&name);
            if state.is_some()
                && state != hidden
                && let Some(copy) = self.make_way_for(&name)
            {
                let args = [("file", name), ("copy", copy)];
                messages.push(OutputFileText::PromptFileRenamed.fill(shell.lang, &args));
            }
        }
        shell.restore_file_versions(&self.versions, now);
        self.follow(Some(shell));
        messages
    }

    /// Stops hiding a name that has changed on the disk. Returns the new name of the session's version, unless that
    /// holds nothing to lose.
    fn make_way_for(&mut self, name: &str) -> Option<String> {
        let latest = self.versions.iter().rfind(|version| version.working_name() == Some(name))?;
        let (path, on_disk) = (latest.path.clone(), PathBuf::from(locate_if_exercise_file(name)));
        let is_redundant = match &latest.content {
            FileContent::File(bytes) => has_bytes(&on_disk, bytes),
            FileContent::Directory => on_disk.is_dir(),
            FileContent::Deleted => true,
        };
        if is_redundant {
            self.versions.retain(|version| version.path != path);
            return None;
        }

        let is_free = |suffix: &String| {
            let copy = format!("{name}{suffix}");
            !self.hidden.contains_key(&copy) && disk_state(&copy).is_none()
        };
        let numbered = (2..u32::MAX).map(|number| format!(".eski-{number}"));
        let suffix = std::iter::once(".eski".to_owned()).chain(numbered).find(is_free)?;
        for version in &mut self.versions {
            if let Some(rest) = version.path.strip_prefix(&path)
                && (rest.is_empty() || rest.starts_with('/'))
            {
                version.path = format!("{path}{suffix}{rest}");
            }
        }
        Some(format!("{name}{suffix}"))
    }

    /// Takes the present files of a shell. Returns whether they have changed.
    pub(crate) fn follow(&mut self, shell: Option<&Workstation>) -> bool {
        let shell_revision = shell.map(Workstation::files_revision);
        if std::mem::replace(&mut self.shell_revision, shell_revision) == shell_revision {
            return false;
        }
        let versions = shell.map(Workstation::file_versions).unwrap_or_default();
        let mut earlier = std::mem::take(&mut self.hidden);
        for name in versions.iter().filter_map(FileVersion::working_name) {
            let state = || earlier.remove(name).unwrap_or_else(|| disk_state(name));
            self.hidden.entry(name.to_owned()).or_insert_with(state);
        }

        let has_changed = versions != self.versions;
        self.versions = versions;
        self.revision += u64::from(has_changed);
        has_changed
    }

    /// Whether another program has stored files for `session` since this one last read or wrote them.
    pub(crate) fn are_changed_by_another(&self, session: &str) -> bool {
        std::fs::read(store_path(session)).is_ok_and(|bytes| bytes != self.known_bytes)
    }

    /// Stores the files with the session's own file, if they have changed. Returns the warning for the first failure
    /// of a series.
    pub(crate) fn keep_with(
        &mut self,
        session: &str,
        is_closed: bool,
        lang: Lang,
    ) -> Option<String> {
        let state = Some((session.to_owned(), self.revision));
        if self.kept == state && !is_closed {
            return None;
        }
        match self.write(session, is_closed) {
            Ok(bytes) => {
                (self.kept, self.known_bytes, self.has_failed) = (state, bytes, false);
                None
            }
            Err(_) if std::mem::replace(&mut self.has_failed, true) => None,
            Err(error) => {
                let args = [("why", describe_io_error(&error, lang))];
                Some(OutputFileText::PromptFilesNotKept.fill(lang, &args))
            }
        }
    }

    /// Stores the files with a copy or a branch of the session. An error is ignored, because the session has them too.
    pub(crate) fn copy_to(&self, session: &str) {
        let _ = self.write(session, true);
    }

    /// Call this when another session has been moved from the file `old` to `new`. Its files go with it.
    pub(crate) fn on_other_session_moved(&mut self, old: &str, new: &str) {
        remove_files_of(new);
        let _ = std::fs::rename(store_path(old), store_path(new));
        self.kept = None;
    }

    /// Returns the bytes that were written. The write is atomic, but does not wait for the disk, because a script
    /// may change a file in every line.
    fn write(&self, session: &str, is_closed: bool) -> io::Result<Vec<u8>> {
        let path = store_path(session);
        // An earlier session of this name may have been renamed, and still needs its files.
        let is_first_write = self.kept.as_ref().is_none_or(|(kept, _)| kept != session);
        if is_first_write
            && let Ok(other) = std::fs::read(&path)
            && other != self.known_bytes
        {
            set_aside(&path, &other, "json")?;
        }
        if self.versions.is_empty() {
            remove_files_of(session);
            return Ok(Vec::new());
        }

        let closed = is_closed.then(|| fingerprint_of(session)).flatten().map(|fingerprint| {
            ClosedSession { name_in_workspace: name_in_workspace(session), fingerprint }
        });
        let stored =
            StoredFiles { versions: self.versions_to_store(), hidden: self.hidden.clone(), closed };
        let bytes = serde_json::to_vec(&stored)?;
        let folder = PathBuf::from(locate(FOLDER));
        // The rules in `.prova/.gitignore` may be those of an earlier release.
        match atomic_write::create_new_file(&folder.join(".gitignore"), b"*\n") {
            Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
            Ok(()) | Err(_) => {}
        }
        // Only its owner can read a file of `tempfile`.
        let mut file = tempfile::NamedTempFile::new_in(&folder)?;
        file.write_all(&bytes)?;
        file.persist(&path).map_err(|failure| failure.error)?;
        Ok(bytes)
    }

    fn versions_to_store(&self) -> Vec<StoredVersion> {
        let (mut stored, mut paths, mut earlier_bytes) = (Vec::new(), BTreeSet::new(), 0);
        for version in self.versions.iter().rev() {
            let is_latest = paths.insert(&version.path);
            if !is_latest && let FileContent::File(bytes) = &version.content {
                earlier_bytes += bytes.len();
            }
            if is_latest || earlier_bytes <= MAX_EARLIER_BYTES {
                stored.push(StoredVersion::of(version));
            }
        }
        stored.reverse();
        stored
    }
}

/// Removes the files that are stored with a session, if it has any.
pub(crate) fn remove_files_of(session: &str) {
    let _ = std::fs::remove_file(store_path(session));
}

fn store_name(name_in_workspace: &str) -> String {
    format!("{FOLDER}/{}.json", fingerprint(name_in_workspace))
}

fn store_path(session: &str) -> PathBuf {
    locate(&store_name(&name_in_workspace(session))).into()
}

/// Reads the files of a session that is opened from outside its workspace, which is the folder that holds the
/// session or its `.prova`.
fn read_beside(session: &str) -> Option<StoredFiles> {
    let session = Path::new(session).canonicalize().ok()?;
    let read = |workspace: &Path| {
        let name = session.strip_prefix(workspace).ok()?.to_str()?.replace('\\', "/");
        read_record(&workspace.join(store_name(&name)))
    };
    session.ancestors().skip(1).take(2).find_map(read)
}

/// Reads the files of a session that was closed with these contents under another name, which no longer has them.
fn read_of_renamed(session: &str) -> Option<StoredFiles> {
    let entries = std::fs::read_dir(locate(FOLDER)).ok()?;
    let contents = fingerprint_of(session)?;
    let is_renamed = |closed: &ClosedSession| {
        closed.fingerprint == contents
            && fingerprint_of(&locate(&closed.name_in_workspace)).as_ref() != Some(&contents)
    };
    let mut records = entries.flatten().filter_map(|entry| read_record(&entry.path()));
    records.find(|stored| stored.closed.as_ref().is_some_and(is_renamed))
}

fn read_record(path: &Path) -> Option<StoredFiles> {
    serde_json::from_slice(&std::fs::read(path).ok()?).ok()
}

fn fingerprint_of(file: &str) -> Option<String> {
    // A pipe can be read only once.
    let bytes = Path::new(file).is_file().then(|| std::fs::read(file).ok())??;
    Some(fingerprint(&String::from_utf8_lossy(&bytes)))
}

/// Renames a record after its contents, so that no session replaces it. Returns its new path.
fn set_aside(path: &Path, bytes: &[u8], extension: &str) -> io::Result<PathBuf> {
    let name = format!("kept-{}.{extension}", fingerprint(&String::from_utf8_lossy(bytes)));
    let kept_as = path.with_file_name(name);
    std::fs::rename(path, &kept_as)?;
    Ok(kept_as)
}

/// Identifies what the working folder holds under a name. Unlike a modification time, this survives a copy of the
/// folder.
fn disk_state(name: &str) -> Option<String> {
    let path = locate_if_exercise_file(name);
    let metadata = std::fs::metadata(&path).ok()?;
    if !metadata.is_file() || metadata.len() > MAX_READ_BYTES {
        return Some(NOT_READ.to_owned());
    }
    Some(fingerprint(&String::from_utf8_lossy(&std::fs::read(path).unwrap_or_default())))
}
