//! The session's files, as an overlay on the working folder.
//!
//! The working folder is loaded on demand, and reloaded for each command line. Until a path is loaded, the
//! shell treats it like a container image file with unknown content.

mod newer_versions;
mod saved_versions;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use prova_shell::DecodedScript;
use prova_shell::files::{Content, FileError, Inode};
use prova_shell::limits::{MAX_FILE_BYTES, MAX_VOLUME_BYTES, MAX_VOLUME_FILES};
use prova_shell::{Event, Files, Mount, NotSimulated, Pid, User, Volume};

use crate::HostEffect;
use crate::api::meta::EPOCH_UNIX_SECS;
use crate::course::exercise_revision::FINGERPRINT_FILE;
use crate::course::incident_journal;
use crate::kernel::SimTime;
use crate::scenario::text_encoding::decode;
use crate::ui_texts::diagnostics::input::InputLimitMessage;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang};

use super::{HostFiles, Workstation};
pub use saved_versions::{FileContent, FileVersion};

/// The path at which the working folder is mounted in the shell.
pub(super) const HOME: &str = "/home/student";
/// The path of the simulated kubeconfig. It is outside the working folder, which may contain a real
/// kubeconfig.
pub(super) const KUBECONFIG: &str = "/run/kubeconfig";
const USER_ID: u32 = 1000;
/// The number of earlier states that a rewind can return to.
const MAX_HISTORY: usize = 64;

/// The files that the session wrote, by absolute path. `None` marks a deleted file.
type Changes = BTreeMap<String, Option<Inode>>;

/// A text that an editor has saved.
#[derive(Debug)]
struct EditorVersion {
    at: SimTime,
    path: String,
    inode: Inode,
}

#[derive(Debug)]
pub(super) struct SessionFiles {
    /// The exercise's folder, with a trailing slash.
    exercise_folder: Option<String>,
    /// The directory in which the shell starts, if it lies below the exercise's folder.
    start_subfolder: Option<String>,
    /// The files without the session's changes.
    base: Volume,
    pub(super) volume: Volume,
    /// Snapshots of the session's file changes, each with its virtual time, oldest first. The first is at
    /// time zero.
    history: Vec<(SimTime, Changes)>,
    current: usize,
    /// What editors have saved at the times that `history` covers, oldest first.
    editor_versions: Vec<EditorVersion>,
    /// The changed files that are yet to be written to the exercise's folder.
    unwritten: BTreeSet<String>,
    has_reported_error: bool,
    /// The files that a lesson has provided.
    given: Changes,
    /// The files that a saved session has brought back, and that it still holds.
    restored: Changes,
    /// Counts the changes of `history`.
    revision: u64,
    /// What the editor last returned to each `kubectl edit`. `None` once kubectl has applied or stored the text, so
    /// the text of one that is interrupted stays.
    pub(super) edits: BTreeMap<Pid, Option<Arc<Vec<u8>>>>,
}

/// The name of a path relative to the working folder, if it is inside.
pub(super) fn host_name(path: &str) -> Option<&str> {
    if path == HOME { Some(".") } else { path.strip_prefix(HOME)?.strip_prefix('/') }
}

/// Decodes a script like a manifest, because users write both in the same editor. A script with
/// invalid bytes is refused, because replacing them would change the text that it writes.
pub(super) fn decode_script(bytes: &[u8], lang: Lang) -> DecodedScript {
    let decoded = decode(bytes.to_vec());
    let refusal = decoded
        .unreadable_line()
        .map(|line| InputLimitMessage::NotUtf8.fill(lang, &[("line", line.to_string())]));
    DecodedScript { text: decoded.text.replace("\r\n", "\n"), refusal }
}

fn is_within(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Creates an inode that the user owns. Its modification time precedes the run, so that every write changes
/// it.
fn user_inode(content: Content, mode: u32) -> Inode {
    Inode {
        uid: USER_ID,
        gid: USER_ID,
        mtime: EPOCH_UNIX_SECS.cast_signed() - 1,
        ..Inode::new(content, mode)
    }
}

impl Workstation {
    /// Returns the session's text files in the working folder. After this call, a rewind no longer reverts
    /// them.
    pub fn keep_files(&mut self) -> BTreeMap<String, String> {
        self.files.forget_history();
        let read = |path| {
            Some((
                host_name(path)?.to_owned(),
                String::from_utf8(self.files.read(path).ok()?).ok()?,
            ))
        };
        self.files.written().filter_map(read).collect()
    }

    /// The files that the session has written outside the exercise's folder, or else outside the working folder,
    /// by absolute path.
    pub fn files_outside_folder(&self) -> BTreeMap<String, Arc<Vec<u8>>> {
        let folder = self.files.exercise_folder.as_deref().unwrap_or(HOME).trim_end_matches('/');
        let mut files = BTreeMap::new();
        for (path, change) in self.files.changes() {
            if let Some(Inode { content: Content::File(bytes), .. }) = change
                && path != KUBECONFIG
                && !is_within(path, folder)
            {
                files.insert(path.clone(), Arc::clone(bytes));
            }
        }
        files
    }

    /// Restores a file that [`Workstation::files_outside_folder`] returned in an earlier shell.
    pub fn restore_file(&mut self, path: &str, text: &str) {
        // The error is ignored, because the earlier shell could write the same file.
        let _ = self.files.write(path, text.as_bytes(), SimTime::ZERO);
    }

    /// Restores the files to their state at `now`, and says where their newer versions are.
    pub(super) fn seek_files(&mut self, now: SimTime) {
        let copies = self.files.seek(now);
        if !copies.is_empty() {
            self.note(&ShellText::NewerFilesKept.fill(self.lang, &[("files", copies.join(" "))]));
        }
    }

    /// Leaves the present files out of [`Workstation::file_changes`] until the user changes them.
    pub fn mark_files_as_given(&mut self) {
        self.files.given = self.files.changes().clone();
    }

    /// The contents of the files that exist only in this session, or `None` for a deleted one. A name is relative
    /// to the working folder, or else to the root. Moving the clock back does not change the result, because the
    /// later files come back with the clock. The text of an unfinished `kubectl edit` counts as a file.
    pub fn file_changes(&self) -> BTreeMap<String, Option<Arc<Vec<u8>>>> {
        let Some((_, latest)) = self.files.history.last() else { return BTreeMap::new() };
        let mut files = BTreeMap::new();
        for (path, change) in latest {
            let is_in = |known: &Changes| known.get(path) == Some(change);
            if path == KUBECONFIG || is_in(&self.files.given) || is_in(&self.files.restored) {
                continue;
            }
            let name = match host_name(path) {
                Some(name) => name.to_owned(),
                None if latest.contains_key(&format!("{HOME}{path}")) => format!("{}~", &path[1..]),
                None => path[1..].to_owned(),
            };
            if let Some(Inode { content: Content::File(bytes), .. }) = change {
                files.insert(name, Some(bytes.clone()));
            } else if change.is_none() {
                files.insert(name, None);
            }
        }
        for (pid, text) in &self.files.edits {
            files.entry(format!("kubectl-edit-{pid}.yaml")).or_insert_with(|| text.clone());
        }
        files
    }
}

impl SessionFiles {
    pub(super) fn new(exercise_folder: Option<String>) -> SessionFiles {
        let mut files = SessionFiles {
            exercise_folder,
            start_subfolder: None,
            base: Volume::default(),
            volume: Volume::default(),
            history: vec![(SimTime::ZERO, Changes::new())],
            current: 0,
            editor_versions: Vec::new(),
            unwritten: BTreeSet::new(),
            has_reported_error: false,
            given: Changes::new(),
            restored: Changes::new(),
            revision: 0,
            edits: BTreeMap::new(),
        };
        files.forget_working_folder();
        files
    }

    pub(super) fn start_directory(&self) -> &str {
        let folder = self.start_subfolder.as_ref().or(self.exercise_folder.as_ref());
        folder.map_or(HOME, |folder| folder.trim_end_matches('/'))
    }

    /// Makes `path` the start directory if it lies below the exercise's folder.
    pub(super) fn start_in(&mut self, path: String) {
        if self.exercise_folder.as_ref().is_some_and(|folder| path.starts_with(folder)) {
            self.start_subfolder = Some(path);
            self.forget_working_folder();
        }
    }

    pub(super) fn changes(&self) -> &Changes {
        &self.history[self.current].1
    }

    /// The regular files that the session has written.
    pub(super) fn written(&self) -> impl Iterator<Item = &str> {
        let files =
            self.changes().iter().filter(|(_, inode)| inode.as_ref().is_some_and(Inode::is_file));
        files.map(|(path, _)| path.as_str())
    }

    /// Whether the session has deleted this path.
    pub(super) fn is_deleted(&self, path: &str) -> bool {
        self.changes().get(path).is_some_and(Option::is_none)
    }

    /// Whether the session has changed this path, something in it, or a directory above it.
    pub(super) fn is_changed(&self, path: &str) -> bool {
        self.changes().keys().any(|changed| is_within(changed, path) || is_within(path, changed))
    }

    pub(super) fn forget_working_folder(&mut self) {
        let mut base = Volume::image(true, EPOCH_UNIX_SECS.cast_signed());
        // Make these directories writable, because exercises from other courses store their answers there.
        for path in ["/", "/opt", "/root", "/run"] {
            base.insert(path, user_inode(Content::Directory, 0o755));
        }
        base.insert(
            "/etc/passwd",
            Inode::file(b"root:x:0:0::/root:/bin/sh\nstudent:x:1000:1000::/home/student:/bin/sh\n"),
        );
        base.insert("/etc/group", Inode::file(b"root:x:0:\nstudent:x:1000:\n"));
        base.insert(HOME, user_inode(Content::ImageDirectory, 0o755));
        // The user owns each directory from the exercise's folder down to the start directory.
        if let Some(folder) = &self.exercise_folder {
            let start = format!("{}/", self.start_directory());
            for (end, _) in start.match_indices('/').filter(|(end, _)| end + 1 >= folder.len()) {
                base.insert(&start[..end], user_inode(Content::ImageDirectory, 0o755));
            }
        }
        (self.base, self.has_reported_error) = (base, false);
        self.rebuild();
    }

    pub(super) fn forget_history(&mut self) {
        (self.history, self.current) = (vec![(SimTime::ZERO, self.changes().clone())], 0);
        self.editor_versions.clear();
        self.revision += 1;
    }

    /// Restores the files to their state at `now`. Returns the paths at which newer versions are kept.
    fn seek(&mut self, now: SimTime) -> Vec<String> {
        let index = self.history.partition_point(|(at, _)| *at <= now).saturating_sub(1);
        let copies =
            if index < self.current { self.keep_newer_versions(index) } else { Vec::new() };
        if std::mem::replace(&mut self.current, index) != index {
            self.rebuild();
        }
        copies
    }

    pub(super) fn forget_future(&mut self) {
        if self.current + 1 < self.history.len() {
            let at = self.history[self.current].0;
            self.editor_versions.retain(|version| version.at <= at);
            self.history.truncate(self.current + 1);
            self.revision += 1;
        }
    }

    /// Records that an editor has just saved the file at `path`.
    pub(super) fn mark_edited(&mut self, path: &str, now: SimTime) {
        if let Some(Some(inode)) = self.changes().get(path) {
            let version = EditorVersion { at: now, path: path.to_owned(), inode: inode.clone() };
            self.editor_versions.push(version);
        }
    }

    fn rebuild(&mut self) {
        let mut volume = self.base.clone();
        for (path, change) in self.changes() {
            for (end, _) in path.match_indices('/') {
                if change.is_some() && volume.get(&path[..end]) == Err(FileError::Unknown) {
                    volume.insert(&path[..end], user_inode(Content::ImageDirectory, 0o755));
                }
            }
            volume.remove(path);
            change.iter().for_each(|inode| volume.insert(path, inode.clone()));
        }
        self.volume = volume;
    }

    /// Calls `access` on a copy of the file system. Returns its result and the modified copy.
    pub(super) fn with_copy<T>(&self, access: impl FnOnce(Files<'_>) -> T) -> (T, Volume) {
        let mut volume = self.volume.clone();
        let result = access(Files {
            volumes: std::slice::from_mut(&mut volume),
            mounts: &[Mount { path: "/".to_owned(), ..Mount::default() }],
            user: &User { uid: USER_ID, gid: USER_ID, groups: Vec::new(), lacks_chown: false },
        });
        (result, volume)
    }

    fn difference(&self, copy: &Volume) -> Changes {
        if copy.version() == self.volume.version() {
            return Changes::new();
        }
        let is_same = |path: &str, new: &Inode| {
            self.volume
                .get(path)
                .is_ok_and(|old| old == new || old.is_directory() && old.content == new.content)
        };
        let written = copy.descendants("").into_iter().filter(|(path, new)| !is_same(path, new));
        let written = written.map(|(path, inode)| (format!("/{path}"), Some(inode.clone())));
        let removed =
            self.volume.descendants("").into_iter().filter(|(path, _)| copy.get(path).is_err());
        removed.map(|(path, _)| (format!("/{path}"), None)).chain(written).collect()
    }

    /// The paths that the processes used but that are not loaded. They must be loaded for the results to be
    /// correct.
    pub(super) fn needed_paths(&self, copy: &Volume, events: &[Event]) -> Vec<String> {
        let mut paths = Vec::new();
        for event in events {
            if let Event::NotSimulated { what: NotSimulated::File(path), .. }
            | Event::Skipped { what: NotSimulated::File(path), .. } = event
            {
                paths.push(path.clone());
            } else if let Event::NotSimulated { what: NotSimulated::Program(argv), .. } = event {
                paths.extend(argv.first().cloned());
            }
        }
        // `>>`, `touch`, `mv` and `mkdir` succeed on paths that are not loaded, so check the changed paths
        // too.
        let changes = self.difference(copy);
        if changes.values().flatten().any(|inode| !matches!(inode.content, Content::File(_))) {
            paths.extend(changes.into_keys());
        }
        paths
    }

    pub(super) fn commit(&mut self, copy: Volume, now: SimTime) {
        let changes = self.difference(&copy);
        self.volume = copy;
        if changes.is_empty() {
            return;
        }
        self.forget_future();
        self.revision += 1;
        if self.history[self.current].0 < now {
            self.history.push((now, self.changes().clone()));
        }
        if self.history.len() > MAX_HISTORY {
            // A change of the namespace keeps its time, which a saved session holds.
            let keeps_namespace = |pair: &[(SimTime, Changes)]| {
                pair[0].1.get(KUBECONFIG) == pair[1].1.get(KUBECONFIG)
            };
            let oldest = self.history[..MAX_HISTORY].windows(2).position(keeps_namespace);
            self.history.remove(1 + oldest.unwrap_or(0));
        }
        self.current = self.history.len() - 1;
        let is_learner_file = |path: &&String| {
            let name = self.exercise_folder.as_ref().and_then(|folder| path.strip_prefix(folder));
            // The journal and the fingerprint file determine the verdict, so only Prova may write them.
            name.is_some_and(|name| {
                ![incident_journal::FILE, FINGERPRINT_FILE].contains(&name.to_lowercase().as_str())
            })
        };
        self.unwritten.extend(changes.keys().filter(is_learner_file).cloned());
        self.history[self.current].1.extend(changes);
    }

    /// Writes a file and creates its parent directories.
    pub(super) fn write(
        &mut self,
        path: &str,
        bytes: &[u8],
        now: SimTime,
    ) -> Result<(), FileError> {
        let seconds = (EPOCH_UNIX_SECS + now.as_secs()).cast_signed();
        let (result, copy) = self.with_copy(|mut files| {
            files.create_directories(
                &path[..path.rfind('/').map_or(0, |end| end.max(1))],
                seconds,
            )?;
            files.write(path, bytes, seconds)
        });
        self.commit(copy, now);
        result
    }

    pub(super) fn read(&self, path: &str) -> Result<Vec<u8>, FileError> {
        self.with_copy(|files| files.read(path)).0.map(|bytes| bytes.to_vec())
    }

    /// Returns the shortest prefix of `path` that is not loaded, and the effect that asks the front end to
    /// load it.
    pub(super) fn next_load(&self, path: &str) -> Option<(String, HostEffect)> {
        let mut ends = path.match_indices('/').map(|(end, _)| end).chain([path.len()]);
        ends.find_map(|end| {
            let part = &path[..end];
            let name = host_name(part).filter(|_| !self.changes().contains_key(part))?.to_owned();
            match self.volume.get(part).ok()?.content {
                Content::ImageDirectory => Some((part.to_owned(), HostEffect::ListFolder(name))),
                Content::ImageFile => Some((part.to_owned(), HostEffect::ReadFile(name))),
                Content::File(_) | Content::Directory | Content::Device => None,
            }
        })
    }

    /// Stores the answer to [`Self::next_load`]. A path that cannot be loaded is marked as unreadable.
    /// Returns an error only for the first failure of a command line.
    pub(super) fn load(&mut self, path: &str, mut answer: HostFiles, lang: Lang) -> Option<String> {
        if self.base.size_bytes() > MAX_VOLUME_BYTES / 2
            || self.base.descendants("").len() > MAX_VOLUME_FILES
        {
            let limits = [("size", MAX_VOLUME_BYTES >> 21), ("count", MAX_VOLUME_FILES)];
            let limits = limits.map(|(name, value)| (name, value.to_string()));
            answer = Err(ShellText::LoadLimit.fill(lang, &limits));
        }
        let is_too_large = match &answer {
            Ok(files) => files.iter().any(|(_, bytes)| bytes.len() > MAX_FILE_BYTES),
            // The front end has its own, higher size limit. Above that limit, it returns an error instead of
            // the file.
            Err(error) => error.ends_with("file too large"),
        };
        if is_too_large {
            let size = (MAX_FILE_BYTES >> 20).to_string();
            answer = Err(ShellText::FileLimit.fill(lang, &[("size", size)]));
        }
        let error = answer.as_ref().err().cloned();
        let mut entries = answer.unwrap_or_default();
        let (content, mode) = if self.volume.get(path).is_ok_and(Inode::is_directory) {
            for (name, _) in entries {
                let content =
                    if name.ends_with('/') { Content::ImageDirectory } else { Content::ImageFile };
                self.base.insert(&format!("{path}/{name}"), user_inode(content, 0o755));
            }
            (Content::Directory, 0o755)
        } else {
            let bytes = entries.pop().unwrap_or_default().1;
            // Decode only six bytes, which is enough for a UTF-16 byte order mark followed by `#!`.
            let is_script = decode(bytes[..bytes.len().min(6)].to_vec()).text.starts_with("#!");
            let mode = if is_script { 0o755 } else { 0o644 };
            (Content::File(bytes.into()), mode)
        };
        self.base.insert(path, user_inode(content, if error.is_some() { 0 } else { mode }));
        self.rebuild();
        error.filter(|_| !std::mem::replace(&mut self.has_reported_error, true))
    }

    /// The next file to write to the exercise's folder.
    pub(super) fn next_write_back(&mut self) -> Option<(String, HostEffect)> {
        loop {
            let path = self.unwritten.pop_first()?;
            if let Ok(bytes) = self.read(&path) {
                let name = host_name(&path)?.to_owned();
                return Some((path, HostEffect::WriteFile { name, bytes, replace: true }));
            }
        }
    }

    /// Handles the result of a save. A saved file is read from the disk from then on, because the user may
    /// edit it there.
    pub(super) fn on_saved(&mut self, path: &str, is_saved: bool) {
        if is_saved && host_name(path).is_some() {
            self.editor_versions.retain(|version| version.path != path);
            for (_, changes) in &mut self.history {
                changes.retain(|changed, _| !is_within(path, changed));
            }
            self.revision += 1;
            self.forget_working_folder();
        }
    }
}
