//! The errors of file operations.

use std::fmt;

use crate::limits::{MAX_FILE_BYTES, MAX_VOLUME_BYTES, MAX_VOLUME_FILES};

/// Why a file operation failed. Displayed as the C library's `strerror` text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum FileError {
    /// `ENOENT`.
    NotFound,
    /// `ENOTDIR`.
    NotDirectory,
    /// `EISDIR`.
    IsDirectory,
    /// `EEXIST`.
    Exists,
    /// `ENOTEMPTY`.
    NotEmpty,
    /// `EACCES`.
    Denied,
    /// `EPERM`.
    NotPermitted,
    /// `EROFS`.
    ReadOnly,
    /// `EBUSY`: the path is a mount point.
    Busy,
    /// `ENAMETOOLONG`.
    NameTooLong,
    /// `EFBIG`: the simulator's limit for one file.
    TooLarge,
    /// `ENOSPC`: the simulator's limit for one volume.
    NoSpace,
    /// The result depends on files of the image that are unknown. Callers report this as not simulated.
    Unknown,
}

impl FileError {
    /// The text to append to the error's message: the simulator's limit, if that is the cause.
    pub fn limit_note(self) -> String {
        if self == Self::TooLarge {
            format!(" (at most {} MiB in a file)", MAX_FILE_BYTES >> 20)
        } else if self == Self::NoSpace {
            let mebibytes = MAX_VOLUME_BYTES >> 20;
            format!(" (at most {mebibytes} MiB and {MAX_VOLUME_FILES} files in a volume)")
        } else {
            String::new()
        }
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::NotFound => "No such file or directory",
            Self::NotDirectory => "Not a directory",
            Self::IsDirectory => "Is a directory",
            Self::Exists => "File exists",
            Self::NotEmpty => "Directory not empty",
            Self::Denied => "Permission denied",
            Self::NotPermitted => "Operation not permitted",
            Self::ReadOnly => "Read-only file system",
            Self::Busy => "Device or resource busy",
            Self::NameTooLong => "File name too long",
            Self::TooLarge => "File too large",
            Self::NoSpace => "No space left on device",
            Self::Unknown => "Not simulated",
        })
    }
}
