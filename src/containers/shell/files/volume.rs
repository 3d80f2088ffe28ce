//! One file tree: a container's root file system or a Kubernetes volume.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{FileError, Link, parent, relative_to};
use crate::limits::{MAX_FILE_BYTES, MAX_PATH_BYTES, MAX_VOLUME_BYTES, MAX_VOLUME_FILES};

/// The type and contents of a file. Simplified: there are no sockets or named pipes, and a link has no inode.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Content {
    /// A regular file.
    File(Arc<Vec<u8>>),
    /// A regular file whose bytes are unknown.
    ImageFile,
    /// A directory whose entries are all known.
    Directory,
    /// A directory that may have unknown entries besides the known ones.
    ImageDirectory,
    /// A character device, such as `/dev/null`.
    Device,
}

/// A file or directory with its metadata.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Inode {
    /// The type and the data.
    pub content: Content,
    /// The owner.
    pub uid: u32,
    /// The group.
    pub gid: u32,
    /// The permission bits, with setgid (`0o2000`) and sticky (`0o1000`).
    pub mode: u32,
    /// The modification time in Unix seconds.
    pub mtime: i64,
    /// Whether the file's unknown contents are the output of a program that is not simulated.
    pub is_output: bool,
}

impl Inode {
    /// An inode that root owns.
    pub fn new(content: Content, mode: u32) -> Self {
        Self { content, uid: 0, gid: 0, mode, mtime: 0, is_output: false }
    }

    /// A regular file that root owns, with mode 0644.
    pub fn file(bytes: &[u8]) -> Self {
        Self::new(Content::File(Arc::new(bytes.to_vec())), 0o644)
    }

    /// Whether this is a directory.
    pub fn is_directory(&self) -> bool {
        matches!(self.content, Content::Directory | Content::ImageDirectory)
    }

    /// Whether this is a regular file.
    pub fn is_file(&self) -> bool {
        matches!(self.content, Content::File(_) | Content::ImageFile)
    }

    /// The bytes of a known regular file; otherwise empty.
    pub fn bytes(&self) -> &[u8] {
        if let Content::File(bytes) = &self.content { bytes } else { &[] }
    }
}

/// A copy-on-write file tree. Its methods check no permissions; leading slashes are optional.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Volume {
    /// Keyed by path without outer slashes. `None` marks a path of the image as known to be absent.
    inodes: Arc<BTreeMap<String, Option<Inode>>>,
    /// The symbolic links, keyed like `inodes`. Only `Files` follows them, since they can lead to another volume.
    links: Arc<BTreeMap<String, Link>>,
    size_bytes: usize,
    version: u64,
}

impl Default for Volume {
    /// An empty volume that everybody may write to, like an `emptyDir`.
    fn default() -> Self {
        Self::new(Inode::new(Content::Directory, 0o777))
    }
}

impl Volume {
    /// A volume with only its root directory.
    pub fn new(root: Inode) -> Self {
        let inodes = Arc::new(BTreeMap::from([(String::new(), Some(root))]));
        Self { inodes, links: Arc::default(), size_bytes: 0, version: 0 }
    }

    /// Creates the root file system of a Linux image. If `is_base_image` is true, `/` has only the standard
    /// entries and the directories for user data are empty. Otherwise only `/tmp` is known to be empty.
    pub fn image(is_base_image: bool, mtime: i64) -> Self {
        let inode = |content, mode| Inode { mtime, ..Inode::new(content, mode) };
        let data = if is_base_image { Content::Directory } else { Content::ImageDirectory };
        let mut volume = Self::new(inode(data.clone(), 0o755));
        for path in ["bin", "dev", "etc", "lib", "proc", "sys", "usr", "usr/bin", "var"] {
            volume.insert(path, inode(Content::ImageDirectory, 0o755));
        }
        volume.insert("home", inode(data.clone(), 0o755));
        volume.insert("root", inode(data, 0o700));
        volume.insert("tmp", inode(Content::Directory, 0o1777));
        volume
    }

    /// A counter that grows with every change.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// The total size of the regular files.
    pub fn size_bytes(&self) -> usize {
        self.size_bytes
    }

    /// The inode at a path.
    pub fn get(&self, path: &str) -> Result<&Inode, FileError> {
        let mut path = path.trim_matches('/');
        if let Some(entry) = self.inodes.get(path) {
            return entry.as_ref().ok_or(FileError::NotFound);
        }
        while !path.is_empty() {
            path = parent(path);
            let Some(entry) = self.inodes.get(path) else { continue };
            return Err(match entry.as_ref().map(|inode| &inode.content) {
                None | Some(Content::Directory) => FileError::NotFound,
                Some(Content::ImageDirectory) => FileError::Unknown,
                Some(_) => FileError::NotDirectory,
            });
        }
        Err(FileError::NotFound)
    }

    /// Every inode below a directory, parents first, with its path relative to that directory.
    pub fn descendants(&self, path: &str) -> Vec<(&str, &Inode)> {
        let path = path.trim_matches('/');
        let prefix = if path.is_empty() { String::new() } else { format!("{path}/") };
        self.inodes
            .range(prefix.clone()..)
            .map_while(|(key, entry)| Some((key.strip_prefix(&prefix)?, entry)))
            .filter_map(|(key, entry)| Some((key, entry.as_ref().filter(|_| !key.is_empty())?)))
            .collect()
    }

    /// Stores an inode at a path and creates its missing parent directories. Size limits are not checked.
    pub fn insert(&mut self, path: &str, inode: Inode) {
        let path = path.trim_matches('/');
        if self.get(path) == Ok(&inode) {
            return;
        }
        for (end, _) in path.match_indices('/') {
            let content = match self.get(&path[..end]) {
                Ok(_) => continue,
                Err(FileError::Unknown) => Content::ImageDirectory,
                Err(_) => Content::Directory,
            };
            self.set(
                &path[..end],
                Some(Inode { mtime: inode.mtime, ..Inode::new(content, 0o755) }),
            );
        }
        self.set(path, Some(inode));
    }

    /// Removes a path and everything below it. Afterwards it is known to be absent.
    pub fn remove(&mut self, path: &str) {
        let path = path.trim_matches('/');
        self.forget_links(path);
        let below = self.descendants(path).into_iter().map(|(key, _)| format!("{path}/{key}"));
        for key in below.chain([path.to_owned()]).collect::<Vec<_>>() {
            let key = key.trim_start_matches('/');
            if !key.is_empty() && self.get(key).is_ok() {
                self.set(key, None);
                Arc::make_mut(&mut self.inodes).remove(key);
            }
        }
        if self.get(path) == Err(FileError::Unknown) {
            self.set(path, None);
        }
    }

    pub(super) fn has_links(&self) -> bool {
        !self.links.is_empty()
    }

    pub(super) fn link(&self, path: &str) -> Option<&Link> {
        self.links.get(path.trim_matches('/'))
    }

    /// Records a symbolic link. Its path is no longer known to be absent.
    pub(super) fn insert_link(&mut self, path: &str, link: Link) {
        let path = path.trim_matches('/');
        if self.link(path) == Some(&link) || self.links.len() >= MAX_VOLUME_FILES {
            return;
        }
        if self.inodes.get(path) == Some(&None) {
            Arc::make_mut(&mut self.inodes).remove(path);
        }
        Arc::make_mut(&mut self.links).insert(path.to_owned(), link);
        self.version += 1;
    }

    /// Drops the symbolic links at and below a path.
    pub(super) fn forget_links(&mut self, path: &str) {
        let path = path.trim_matches('/');
        let is_below = |link: &str| path.is_empty() || relative_to(link, path).is_some();
        if self.links.keys().any(|link| is_below(link)) {
            Arc::make_mut(&mut self.links).retain(|link, _| !is_below(link));
            self.version += 1;
        }
    }

    /// Sets the group of every inode to a pod's `fsGroup`.
    /// Source: kubernetes/kubernetes:pkg/volume/volume_linux.go `changeFilePermission`.
    pub fn apply_fs_group(&mut self, gid: u32, read_only: bool) {
        for inode in Arc::make_mut(&mut self.inodes).values_mut().flatten() {
            let directory_bits = if inode.is_directory() { 0o2110 } else { 0 };
            let mode = inode.mode | directory_bits | if read_only { 0o440 } else { 0o660 };
            self.version += u64::from((inode.gid, inode.mode) != (gid, mode));
            (inode.gid, inode.mode) = (gid, mode);
        }
    }

    /// Checks that a file of this size at `path` would not exceed the file and volume limits.
    pub(super) fn check_space(&self, path: &str, size_bytes: usize) -> Result<(), FileError> {
        let old_bytes = self.get(path).ok().map(|inode| inode.bytes().len());
        let growth = size_bytes.saturating_sub(old_bytes.unwrap_or(0));
        if path.len() > MAX_PATH_BYTES {
            Err(FileError::NameTooLong)
        } else if growth > 0 && size_bytes > MAX_FILE_BYTES {
            Err(FileError::TooLarge)
        } else if growth > MAX_VOLUME_BYTES.saturating_sub(self.size_bytes)
            || (old_bytes.is_none() && self.inodes.len() >= MAX_VOLUME_FILES)
        {
            Err(FileError::NoSpace)
        } else {
            Ok(())
        }
    }

    /// Appends to a regular file in place, so that a log file is not copied for every line.
    pub(super) fn extend(&mut self, path: &str, bytes: &[u8], now: i64) {
        let entry = Arc::make_mut(&mut self.inodes).get_mut(path.trim_matches('/'));
        if let Some(Some(Inode { content: Content::File(data), mtime, .. })) = entry {
            Arc::make_mut(data).extend_from_slice(bytes);
            *mtime = now;
            self.size_bytes += bytes.len();
            self.version += 1;
        }
    }

    fn set(&mut self, path: &str, entry: Option<Inode>) {
        self.size_bytes += entry.as_ref().map_or(0, |inode| inode.bytes().len());
        let old = Arc::make_mut(&mut self.inodes).insert(path.to_owned(), entry);
        self.size_bytes -= old.flatten().map_or(0, |inode| inode.bytes().len());
        self.version += 1;
    }
}
