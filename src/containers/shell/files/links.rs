//! Records the symbolic links that `ln -s` creates, and resolves paths through them.
//!
//! Simplified: a directory's listing omits its links, and a loop of links gives `ENOENT` in place of `ELOOP`.

use std::borrow::Cow;

use super::{FileError, Files, Volume, absolute_path, parent};

/// The maximum number of links that one path lookup follows. Source: path_resolution(7).
const MAX_HOPS: usize = 40;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Link {
    /// The target as it was written. A relative one stays valid in a container that mounts the volume elsewhere.
    pub target: String,
    /// False if the image may have a directory at this path, in which case `ln` has put the link inside it.
    pub is_certain: bool,
}

impl Link {
    /// The absolute path of the target. `path` is the location of the link itself.
    pub fn target_from(&self, path: &str) -> String {
        absolute_path(parent(path), &self.target)
    }
}

impl Files<'_> {
    /// The symbolic link at a path.
    pub fn link(&self, path: &str) -> Option<&Link> {
        self.link_at(&self.follow_links(path, false))
    }

    fn link_at(&self, resolved: &str) -> Option<&Link> {
        let (mount, key) = self.locate_resolved(resolved).ok()?;
        self.volumes[mount.volume].link(&key)
    }

    /// The path with its links replaced by their targets.
    pub(crate) fn resolve<'p>(&self, path: &'p str) -> Cow<'p, str> {
        self.follow_links(path, true)
    }

    /// Like `resolve`, for a path that is read or written as a file. Such a path cannot be a
    /// directory, so a link to a file is followed even if it is not [`Link::is_certain`].
    pub(crate) fn resolve_file<'p>(&self, path: &'p str) -> Cow<'p, str> {
        let path = self.resolve(path);
        if self.has_links()
            && let Some(link) = self.link_at(&path)
        {
            let target = self.resolve(&link.target_from(&path)).into_owned();
            if self.lookup(&target).is_ok_and(|inode| !inode.is_directory()) {
                return target.into();
            }
        }
        path
    }

    fn has_links(&self) -> bool {
        self.volumes.iter().any(Volume::has_links)
    }

    fn follow_links<'p>(&self, path: &'p str, follows_last: bool) -> Cow<'p, str> {
        let mut path = Cow::Borrowed(path);
        if !self.has_links() {
            return path;
        }
        for _ in 0..=MAX_HOPS {
            if path.len() > crate::limits::MAX_PATH_BYTES {
                return path;
            }
            let Some(next) = self.follow_first_link(&path, follows_last) else { return path };
            path = next.into();
        }
        Cow::Borrowed("")
    }

    fn follow_first_link(&self, path: &str, follows_last: bool) -> Option<String> {
        let directories = path.match_indices('/').skip(1).map(|(end, _)| end);
        directories.chain(follows_last.then_some(path.len())).find_map(|end| {
            let (name, rest) = path.split_at(end);
            let link = self.link_at(name).filter(|link| link.is_certain)?;
            Some(absolute_path(&link.target_from(name), &format!(".{rest}")))
        })
    }

    /// Creates or replaces a symbolic link.
    pub fn create_link(&mut self, path: &str, link: Link) -> Result<(), FileError> {
        let (index, key) = self.locate_link(path)?;
        self.volumes[index].insert_link(&key, link);
        Ok(())
    }

    /// Removes a symbolic link, but not its target.
    pub(crate) fn remove_link(&mut self, path: &str) -> Result<(), FileError> {
        let (index, key) = self.locate_link(path)?;
        self.volumes[index].remove(&key);
        Ok(())
    }

    /// The volume and the key at which a link can be created or removed.
    fn locate_link(&self, path: &str) -> Result<(usize, String), FileError> {
        self.writable_parent(path)?;
        let (mount, key) = self.locate_resolved(&self.follow_links(path, false))?;
        if mount.read_only { Err(FileError::ReadOnly) } else { Ok((mount.volume, key)) }
    }

    /// Makes it unknown whether the links in the writable mounts still exist.
    pub fn forget_links(&mut self) {
        for mount in self.mounts.iter().filter(|mount| !mount.read_only) {
            if let Some(volume) = self.volumes.get_mut(mount.volume) {
                volume.forget_links(&mount.sub_path);
            }
        }
    }
}
