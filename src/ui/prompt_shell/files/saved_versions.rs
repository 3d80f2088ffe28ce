//! Hands the session's files and kubectl's kubeconfig, with their earlier versions, to a front end that closes the
//! shell, and takes them back when it opens another.

use std::sync::Arc;

use prova_shell::files::{Content, Inode};

use super::{Changes, KUBECONFIG, SessionFiles, host_name, user_inode};
use crate::Workstation;
use crate::kernel::SimTime;

/// What a path of the session holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileContent {
    File(Arc<Vec<u8>>),
    Directory,
    /// The session hides what the working folder has at this path.
    Deleted,
}

/// The state of a path from a virtual time on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileVersion {
    pub at: SimTime,
    /// The absolute path in the shell.
    pub path: String,
    pub content: FileContent,
    pub mode: u32,
    /// The modification time in Unix seconds.
    pub mtime: i64,
}

impl FileVersion {
    /// The name relative to the working folder, if the path lies in it.
    pub fn working_name(&self) -> Option<&str> {
        host_name(&self.path)
    }

    /// Returns `None` for a path whose contents the session does not have.
    fn of(at: SimTime, path: &str, change: Option<&Inode>) -> Option<FileVersion> {
        let content = match change.map(|inode| &inode.content) {
            Some(Content::File(bytes)) => FileContent::File(Arc::clone(bytes)),
            Some(Content::Directory) => FileContent::Directory,
            Some(Content::ImageFile | Content::ImageDirectory | Content::Device) => return None,
            None => FileContent::Deleted,
        };
        let (mode, mtime) = change.map_or((0, 0), |inode| (inode.mode, inode.mtime));
        Some(FileVersion { at, path: path.to_owned(), content, mode, mtime })
    }

    fn to_change(&self) -> Option<Inode> {
        let content = match &self.content {
            FileContent::File(bytes) => Content::File(Arc::clone(bytes)),
            FileContent::Directory => Content::Directory,
            FileContent::Deleted => return None,
        };
        Some(Inode { mtime: self.mtime, ..user_inode(content, self.mode) })
    }
}

impl Workstation {
    /// A number that changes whenever [`Workstation::file_versions`] may have changed.
    pub fn files_revision(&self) -> u64 {
        self.files.revision
    }

    /// The versions of the session's files that a rewind can reach, oldest first. A file that the user has deleted
    /// has no earlier versions here, because it may have held a Secret.
    pub fn file_versions(&self) -> Vec<FileVersion> {
        let Some((_, latest)) = self.files.history.last() else { return Vec::new() };
        let mut versions: Vec<FileVersion> = Vec::new();
        let mut previous = &Changes::new();
        for (at, changes) in &self.files.history {
            for (path, change) in previous {
                if change.is_some() && changes.get(path).is_none_or(Option::is_none) {
                    versions.retain(|version| version.path != *path);
                }
            }
            for (path, change) in changes {
                if path == KUBECONFIG || previous.get(path) == Some(change) {
                    continue;
                }
                let exists = latest.get(path).is_some_and(Option::is_some);
                if exists || change.is_none() && host_name(path).is_some() {
                    versions.extend(FileVersion::of(*at, path, change.as_ref()));
                }
            }
            previous = changes;
        }
        versions
    }

    /// Restores what [`Workstation::file_versions`] returned in an earlier shell. The clock stands at `now`.
    pub fn restore_file_versions(&mut self, versions: &[FileVersion], now: SimTime) {
        for version in versions {
            self.files.insert_version(version.at, &version.path, version.to_change());
            self.files.restored.insert(version.path.clone(), version.to_change());
        }
        self.files.show_state_at(now);
    }

    /// Each version of the kubeconfig that a rewind can reach, with the time at which it was written.
    pub fn kubeconfigs(&self) -> Vec<(SimTime, String)> {
        let mut versions: Vec<(SimTime, String)> = Vec::new();
        for (at, changes) in &self.files.history {
            if let Some(Some(Inode { content: Content::File(bytes), .. })) = changes.get(KUBECONFIG)
                && let Ok(text) = std::str::from_utf8(bytes)
                && versions.last().is_none_or(|(_, last)| last != text)
            {
                versions.push((*at, text.to_owned()));
            }
        }
        versions
    }

    /// Replaces the kubeconfig with what [`Workstation::kubeconfigs`] returned in an earlier shell.
    pub fn restore_kubeconfigs(&mut self, versions: &[(SimTime, String)], now: SimTime) {
        for (_, changes) in &mut self.files.history {
            changes.remove(KUBECONFIG);
        }
        for (at, text) in versions {
            let content = Content::File(Arc::new(text.clone().into_bytes()));
            self.files.insert_version(*at, KUBECONFIG, Some(user_inode(content, 0o644)));
        }
        self.files.show_state_at(now);
    }
}

impl SessionFiles {
    /// Sets a path from `at` on.
    fn insert_version(&mut self, at: SimTime, path: &str, change: Option<Inode>) {
        let index = self.history.partition_point(|(time, _)| *time < at);
        if self.history.get(index).is_none_or(|(time, _)| *time != at) {
            // The first state is at time zero, so there is an earlier one.
            let earlier = self.history[index - 1].1.clone();
            self.history.insert(index, (at, earlier));
        }
        for (_, changes) in &mut self.history[index..] {
            changes.insert(path.to_owned(), change.clone());
        }
        self.revision += 1;
    }

    fn show_state_at(&mut self, now: SimTime) {
        self.current = self.history.partition_point(|(at, _)| *at <= now).saturating_sub(1);
        self.rebuild();
    }
}
