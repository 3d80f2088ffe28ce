//! The file system of a process: volumes, mounts and permission checks.
//!
//! Simplified: `..` is resolved lexically. New files get the umask 022, which callers may correct.

mod error;
mod links;
mod permissions;
mod volume;

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::unknown::{OUTPUT, has_marker};

pub use error::FileError;
pub use links::Link;
pub use permissions::{Access, User};
pub use volume::{Content, Inode, Volume};

/// A device file. [`Files`] only reports that it exists; reads and writes are handled by the code that owns
/// the process's streams.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Device {
    /// `/dev/null`.
    Null,
    /// `/dev/zero`.
    Zero,
    /// `/dev/stdin`.
    Stdin,
    /// `/dev/stdout`.
    Stdout,
    /// `/dev/stderr`.
    Stderr,
}

impl Device {
    /// The device at an absolute path.
    pub fn at(path: &str) -> Option<Self> {
        match path.strip_prefix("/dev/")? {
            "null" => Some(Self::Null),
            "zero" => Some(Self::Zero),
            "stdin" | "fd/0" => Some(Self::Stdin),
            "stdout" | "fd/1" => Some(Self::Stdout),
            "stderr" | "fd/2" => Some(Self::Stderr),
            _ => None,
        }
    }
}

/// A mount of a volume, or of one file or directory in it, at a path in the file system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Mount {
    /// The absolute mount point; `/` for the root file system.
    pub path: String,
    /// An index into [`Files::volumes`].
    pub volume: usize,
    /// The mounted path within the volume, which must exist; empty for its root.
    pub sub_path: String,
    /// Whether writes fail.
    pub read_only: bool,
}

/// Returns the absolute, normalized form of a path. An empty path stays empty and refers to no file.
pub fn absolute_path(cwd: &str, path: &str) -> String {
    if path.is_empty() {
        return String::new();
    }
    let mut names = Vec::new();
    let base = if path.starts_with('/') { "" } else { cwd };
    for name in base.split('/').chain(path.split('/')) {
        match name {
            "" | "." => {}
            ".." => drop(names.pop()),
            _ => names.push(name),
        }
    }
    format!("/{}", names.join("/"))
}

fn parent(path: &str) -> &str {
    path.rfind('/').map_or("", |end| &path[..end.max(1)])
}

/// Returns `path` relative to `directory`, or `None` if it is outside that directory.
pub(crate) fn relative_to<'p>(path: &'p str, directory: &str) -> Option<&'p str> {
    let rest = path.strip_prefix(directory.trim_end_matches('/'))?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
}

/// The mounted volumes, accessed with one user's permissions. Methods expect paths normalized by
/// [`absolute_path`], and `now` in Unix seconds.
#[derive(Debug)]
pub struct Files<'a> {
    /// The volumes that the mounts refer to.
    pub volumes: &'a mut [Volume],
    /// The mounts, in any order. The parents of a mount point exist implicitly.
    pub mounts: &'a [Mount],
    /// The user whose permissions are checked.
    pub user: &'a User,
}

impl<'a> Files<'a> {
    /// A version number that changes whenever a mounted volume is modified.
    pub fn version(&self) -> u64 {
        let mounted = self.mounts.iter().filter_map(|mount| self.volumes.get(mount.volume));
        mounted.map(Volume::version).sum()
    }

    /// The inode at a path.
    pub fn stat(&self, path: &str) -> Result<Inode, FileError> {
        let path = &*self.resolve(path);
        if self.user.uid != 0 {
            for (end, _) in path.match_indices('/').skip(1) {
                let Ok(inode) = self.lookup(&path[..end]) else { break };
                if inode.is_directory() {
                    self.user.check(&inode, Access::Execute)?;
                }
            }
        }
        self.lookup(path)
    }

    /// The inode at a path, if the user has this access to it.
    pub fn access(&self, path: &str, access: Access) -> Result<Inode, FileError> {
        let inode = self.stat(path)?;
        if access == Access::Write && inode.content != Content::Device {
            self.locate_writable(path)?;
        }
        self.user.check(&inode, access).map(|()| inode)
    }

    /// The bytes of a regular file or of `/dev/null`.
    pub fn read(&self, path: &str) -> Result<Arc<Vec<u8>>, FileError> {
        let path = &*self.resolve_file(path);
        match self.access(path, Access::Read)?.content {
            Content::File(bytes) => Ok(bytes),
            Content::Device if Device::at(path) == Some(Device::Null) => Ok(Arc::default()),
            Content::ImageFile | Content::Device => Err(FileError::Unknown),
            Content::Directory | Content::ImageDirectory => Err(FileError::IsDirectory),
        }
    }

    /// The sorted names in a directory.
    pub fn list(&self, path: &str) -> Result<Vec<String>, FileError> {
        match self.access(path, Access::Read)?.content {
            Content::Directory => Ok(self.known_names(path)),
            Content::ImageDirectory => Err(FileError::Unknown),
            Content::File(_) | Content::ImageFile | Content::Device => Err(FileError::NotDirectory),
        }
    }

    /// The sorted names of a directory's known entries. A directory of the image may have more.
    pub fn known_names(&self, path: &str) -> Vec<String> {
        let path = &*self.resolve(path);
        let Ok((mount, key)) = self.locate(path) else { return Vec::new() };
        let stored = self.volumes[mount.volume].descendants(&key).into_iter().map(|(key, _)| key);
        let mounted = self.mounts.iter().filter_map(|mount| relative_to(&mount.path, path));
        let names: BTreeSet<_> =
            stored.chain(mounted).filter_map(|rest| rest.split('/').next()).collect();
        names.into_iter().filter(|name| !name.is_empty()).map(str::to_owned).collect()
    }

    /// Creates or replaces a regular file. Bytes for a device are discarded.
    pub fn write(&mut self, path: &str, bytes: &[u8], now: i64) -> Result<(), FileError> {
        let path = &*self.resolve_file(path);
        let content = if has_marker(bytes) {
            Content::ImageFile
        } else {
            Content::File(Arc::new(bytes.to_vec()))
        };
        match self.access(path, Access::Write) {
            Ok(inode) if inode.is_directory() => Err(FileError::IsDirectory),
            Ok(inode) if inode.is_file() => {
                self.store(path, Inode { content, mtime: now, is_output: false, ..inode })
            }
            Ok(_) => Ok(()),
            Err(FileError::NotFound | FileError::Unknown) => self.create(path, content, now),
            Err(error) => Err(error),
        }?;
        self.mark_output(path, bytes)
    }

    fn mark_output(&mut self, path: &str, bytes: &[u8]) -> Result<(), FileError> {
        let is_output = has_marker(bytes) && String::from_utf8_lossy(bytes).contains(OUTPUT);
        match is_output.then(|| self.stat(path)) {
            Some(Ok(inode)) if inode.is_file() => self.store(path, Inode { is_output, ..inode }),
            Some(_) | None => Ok(()),
        }
    }

    /// Whether a file contains the output of a program that is not simulated.
    pub fn holds_output(&self, path: &str) -> bool {
        self.stat(path).is_ok_and(|inode| inode.is_output)
    }

    /// Appends to a regular file, creating it if necessary. If the file may already exist in the image, the
    /// write succeeds but the file's contents stay unknown.
    pub fn append(&mut self, path: &str, bytes: &[u8], now: i64) -> Result<(), FileError> {
        let path = &*self.resolve_file(path);
        let size_bytes = match self.access(path, Access::Write).map(|inode| inode.content) {
            Ok(Content::File(_)) if has_marker(bytes) => return self.write(path, bytes, now),
            Ok(Content::File(old)) => old.len() + bytes.len(),
            Ok(Content::ImageFile) => {
                return self.touch(path, now).and_then(|()| self.mark_output(path, bytes));
            }
            Err(FileError::Unknown) if !self.is_assumed_new(path) => {
                return self.create(path, Content::ImageFile, now);
            }
            Ok(_) | Err(_) => return self.write(path, bytes, now),
        };
        if !bytes.is_empty() {
            let (index, key) = self.locate_writable(path)?;
            self.volumes[index].check_space(&key, size_bytes)?;
            self.volumes[index].extend(&key, bytes, now);
        }
        Ok(())
    }

    /// Simplified: an image is assumed to have no regular files directly in the directories listed below,
    /// except hidden files such as `.bashrc`.
    fn is_assumed_new(&self, path: &str) -> bool {
        let (parent, name) = path.rsplit_once('/').unwrap_or_default();
        ["/home", "/opt", "/root", "/var", "/var/log"].contains(&parent)
            && !name.starts_with('.')
            && self.locate(path).is_ok_and(|(mount, _)| mount.path == "/")
    }

    /// Sets the modification time, creating an empty file if necessary.
    pub fn touch(&mut self, path: &str, now: i64) -> Result<(), FileError> {
        let Ok(inode) = self.stat(path) else { return self.append(path, &[], now) };
        if !self.user.owns(&inode) {
            self.access(path, Access::Write)?;
        }
        self.store(path, Inode { mtime: now, ..inode })
    }

    /// Creates one directory. Simplified: the image is assumed not to have it already.
    pub fn create_directory(&mut self, path: &str, now: i64) -> Result<(), FileError> {
        match self.stat(path) {
            Ok(_) => Err(FileError::Exists),
            Err(FileError::NotFound) if self.link(path).is_some() => Err(FileError::Exists),
            Err(_) => self.create(path, Content::Directory, now),
        }
    }

    /// Creates a directory and its missing parents.
    pub fn create_directories(&mut self, path: &str, now: i64) -> Result<(), FileError> {
        for end in path.match_indices('/').skip(1).map(|(end, _)| end).chain([path.len()]) {
            let prefix = &path[..end];
            match self.stat(prefix) {
                Ok(inode) if inode.is_directory() || end < path.len() => {}
                // The image may already contain the directory, so a failure to create it is reported as
                // unknown.
                Err(FileError::Unknown) => {
                    self.create(prefix, Content::ImageDirectory, now)
                        .map_err(|_| FileError::Unknown)?;
                }
                Ok(_) | Err(_) => self.create_directory(prefix, now)?,
            }
        }
        Ok(())
    }

    /// Changes the permission bits.
    pub fn set_mode(&mut self, path: &str, mode: u32) -> Result<(), FileError> {
        let inode = self.stat(path)?;
        self.locate_writable(path)?;
        if !self.user.owns(&inode) {
            return Err(FileError::NotPermitted);
        }
        self.store(path, Inode { mode: mode & 0o7777, ..inode })
    }

    /// Changes the owner and the group. `is_named` means that either was given by a name whose numeric ID is
    /// unknown.
    ///
    /// Source: man7.org/linux/man-pages/man2/chown.2.html.
    pub fn set_owner(
        &mut self,
        path: &str,
        (uid, gid): (Option<u32>, Option<u32>),
        is_named: bool,
    ) -> Result<(), FileError> {
        let (inode, user) = (self.stat(path)?, self.user);
        self.locate_writable(path)?;
        let (uid, gid) = (uid.unwrap_or(inode.uid), gid.unwrap_or(inode.gid));
        let is_member = gid == inode.gid || gid == user.gid || user.groups.contains(&gid);
        let is_allowed = user.uid == 0 && !user.lacks_chown
            || user.uid == inode.uid
                && uid == inode.uid
                && is_member
                && !(is_named && user.uid == 0);
        if !is_allowed {
            // The real owners of an image's files are unknown, so for such a file the result is unknown too.
            let is_in_image =
                self.mount_point(path) == Some("/") && user.uid != 0 && inode.uid != user.uid;
            return Err(if is_in_image { FileError::Unknown } else { FileError::NotPermitted });
        }
        let owner_bits = inode.mode >> 6 & 0o7;
        let mode = if is_named { inode.mode | owner_bits << 3 | owner_bits } else { inode.mode };
        self.store(path, Inode { uid, gid, mode, ..inode })
    }

    /// The mount point of the file system that contains a path.
    pub fn mount_point(&self, path: &str) -> Option<&'a str> {
        self.locate(path).ok().map(|(mount, _)| mount.path.as_str())
    }

    /// Records the assumption that an unknown path of the image is a directory.
    pub(crate) fn assume_directory(&mut self, path: &str) {
        if let (Err(FileError::Unknown), Ok((mount, key))) = (self.lookup(path), self.locate(path))
        {
            self.volumes[mount.volume].insert(&key, Inode::new(Content::ImageDirectory, 0o777));
        }
    }

    /// Removes a file, or a directory without known entries. If the path was unknown, it is known to be
    /// absent afterwards.
    pub fn remove(&mut self, path: &str) -> Result<(), FileError> {
        if self.link(path).is_some() {
            return self.remove_link(path);
        }
        let (index, key) = self.check_unlink(path)?;
        if !self.known_names(path).is_empty() {
            return Err(FileError::NotEmpty);
        }
        self.volumes[index].check_space(&key, 0)?;
        self.volumes[index].remove(&key);
        Ok(())
    }

    /// Moves a file or a tree, also between volumes.
    pub fn rename(&mut self, from: &str, to: &str) -> Result<(), FileError> {
        if let Some(link) = self.link(from).filter(|_| from != to).cloned() {
            self.create_link(to, link)?;
            return self.remove_link(from);
        }
        let inode = self.stat(from)?;
        if relative_to(to, from).is_some() {
            return if from == to { Ok(()) } else { Err(FileError::NotPermitted) };
        }
        let (index, key) = self.check_unlink(from)?;
        if self.link(to).is_some() {
            self.remove_link(to)?;
        }
        self.writable_parent(to)?;
        match self.stat(to).map(|old| (inode.is_directory(), old.is_directory())) {
            Ok((false, true)) => return Err(FileError::IsDirectory),
            Ok((true, false)) => return Err(FileError::NotDirectory),
            Ok(_) => self.remove(to)?,
            Err(_) => {}
        }
        let source = self.volumes[index].clone();
        self.store(to, inode)?;
        for (rest, inode) in source.descendants(&key) {
            self.store(&format!("{to}/{rest}"), inode.clone())?;
        }
        self.volumes[index].remove(&key);
        Ok(())
    }

    /// Returns the innermost mount that contains a path, and the path relative to the mount's volume.
    fn locate(&self, path: &str) -> Result<(&'a Mount, String), FileError> {
        self.locate_resolved(&self.resolve(path))
    }

    fn locate_resolved(&self, path: &str) -> Result<(&'a Mount, String), FileError> {
        let usable = self.mounts.iter().filter(|mount| mount.volume < self.volumes.len());
        usable
            .filter_map(|mount| Some((mount, relative_to(path, &mount.path)?)))
            .max_by_key(|(mount, _)| mount.path.len())
            .filter(|_| !path.is_empty())
            .map(|(mount, rest)| (mount, format!("{}/{rest}", mount.sub_path.trim_matches('/'))))
            .ok_or(FileError::NotFound)
    }

    fn locate_writable(&self, path: &str) -> Result<(usize, String), FileError> {
        let (mount, key) = self.locate(path)?;
        if mount.read_only { Err(FileError::ReadOnly) } else { Ok((mount.volume, key)) }
    }

    fn lookup(&self, path: &str) -> Result<Inode, FileError> {
        let path = &*self.resolve(path);
        if path.len() > crate::limits::MAX_PATH_BYTES {
            return Err(FileError::NameTooLong);
        }
        if Device::at(path).is_some() {
            return Ok(Inode::new(Content::Device, 0o666));
        }
        let (mount, key) = self.locate(path)?;
        match self.volumes[mount.volume].get(&key) {
            Ok(inode) => Ok(inode.clone()),
            Err(error) if !self.holds_mount(path) => Err(error),
            Err(FileError::Unknown) => Ok(Inode::new(Content::ImageDirectory, 0o755)),
            Err(_) => Ok(Inode::new(Content::Directory, 0o755)),
        }
    }

    fn holds_mount(&self, path: &str) -> bool {
        self.mounts.iter().any(|mount| relative_to(&mount.path, path).is_some())
    }

    fn writable_parent(&self, path: &str) -> Result<Inode, FileError> {
        if !self.stat(parent(path))?.is_directory() {
            return Err(FileError::NotDirectory);
        }
        self.access(parent(path), Access::Execute)?;
        self.access(parent(path), Access::Write)
    }

    fn check_unlink(&self, path: &str) -> Result<(usize, String), FileError> {
        let inode = match self.stat(path) {
            Err(FileError::Unknown) if self.user.uid == 0 => {
                return self.locate_writable(path).map_err(|_| FileError::Unknown);
            }
            result => result?,
        };
        let directory = self.writable_parent(path)?;
        if self.holds_mount(path) {
            Err(FileError::Busy)
        } else if directory.mode & 0o1000 != 0
            && !self.user.owns(&inode)
            && !self.user.owns(&directory)
        {
            Err(FileError::NotPermitted)
        } else {
            self.locate_writable(path)
        }
    }

    fn create(&mut self, path: &str, content: Content, now: i64) -> Result<(), FileError> {
        // Files in these directories are kernel interfaces, so writes to them are not ordinary file writes.
        let is_special = ["/proc/", "/sys/", "/dev/"].iter().any(|root| path.starts_with(root));
        if is_special && self.stat(path) == Err(FileError::Unknown) {
            return Err(FileError::Unknown);
        }
        let directory = self.writable_parent(path)?;
        let setgid = directory.mode & 0o2000;
        let gid = if setgid == 0 { self.user.gid } else { directory.gid };
        let mut inode = Inode { uid: self.user.uid, gid, mtime: now, ..Inode::new(content, 0o644) };
        if inode.is_directory() {
            inode.mode = 0o755 | setgid;
        }
        self.store(path, inode)
    }

    fn store(&mut self, path: &str, inode: Inode) -> Result<(), FileError> {
        if inode.content != Content::Device {
            let (index, key) = self.locate_writable(path)?;
            self.volumes[index].check_space(&key, inode.bytes().len())?;
            self.volumes[index].insert(&key, inode);
        }
        Ok(())
    }
}
