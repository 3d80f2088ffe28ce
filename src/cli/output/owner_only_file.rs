//! Writes files that only their owner can read, from their first byte on.
//!
//! On Windows a file has the access list of its folder.

use std::fs::{self, OpenOptions};
use std::io::{self, Write as _};
use std::path::Path;

use crate::cli::output::atomic_write;

/// Creates a file in place, for a name that is new.
///
/// Errors: `AlreadyExists` when anything has this name, or the system's reason.
pub(in crate::cli) fn create_in_place(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.write(true).create_new(true).open(path)?;
    let written = file.write_all(bytes).and_then(|()| file.sync_all());
    drop(file);
    written.inspect_err(|_| drop(fs::remove_file(path)))
}

/// Creates a file atomically, and the folders above it.
///
/// Errors: `AlreadyExists` when anything has this name, or the system's reason.
pub(in crate::cli) fn create(path: &Path, bytes: &[u8]) -> io::Result<()> {
    write(path, bytes, atomic_write::rename)
}

/// Replaces or creates a file atomically, and the folders above it.
///
/// Errors: the system's reason.
pub(in crate::cli) fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    write(path, bytes, |from, to| fs::rename(from, to))
}

fn write(path: &Path, bytes: &[u8], rename: fn(&Path, &Path) -> io::Result<()>) -> io::Result<()> {
    atomic_write::with_folders(path, || {
        let temporary = atomic_write::temporary_name(path);
        create_in_place(&temporary, bytes)?;
        rename(&temporary, path).inspect_err(|_| drop(fs::remove_file(&temporary)))
    })
}
