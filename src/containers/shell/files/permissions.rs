//! The credentials of a process, and file permission checks.

use super::{FileError, Inode};

/// The credentials of a process. The default is root.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct User {
    /// The user ID.
    pub uid: u32,
    /// The primary group.
    pub gid: u32,
    /// The supplementary groups.
    pub groups: Vec<u32>,
    /// Whether the capability `CHOWN` was dropped. Without it, even root cannot change a file's owner.
    pub lacks_chown: bool,
}

/// A kind of access, as its permission bit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// `r`.
    Read = 4,
    /// `w`.
    Write = 2,
    /// `x`.
    Execute = 1,
}

impl User {
    pub(super) fn check(&self, inode: &Inode, access: Access) -> Result<(), FileError> {
        let bits = if self.uid == 0 {
            6 | u32::from(inode.is_directory() || inode.mode & 0o111 != 0)
        } else if self.uid == inode.uid {
            inode.mode >> 6
        } else if self.gid == inode.gid || self.groups.contains(&inode.gid) {
            inode.mode >> 3
        } else {
            inode.mode
        };
        if bits & access as u32 == 0 { Err(FileError::Denied) } else { Ok(()) }
    }

    pub(super) fn owns(&self, inode: &Inode) -> bool {
        self.uid == 0 || self.uid == inode.uid
    }
}
