//! Writes files that only their owner can read, from the moment of creation.
//!
//! On Windows, a file inherits the ACL of its directory.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write as _};
use std::path::Path;

use crate::cli::output::atomic_write;

/// Creates a new file directly, without a temporary file.
///
/// Errors: `AlreadyExists` if the path exists, or any other I/O error.
pub(crate) fn create_in_place(path: &Path, bytes: &[u8]) -> io::Result<()> {
    create_with(path, |file| file.write_all(bytes))
}

fn create_with(path: &Path, fill: impl FnOnce(&mut File) -> io::Result<()>) -> io::Result<()> {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.write(true).create_new(true).open(path)?;
    let result = fill(&mut file).and_then(|()| file.sync_all());
    drop(file);
    result.inspect_err(|_| drop(fs::remove_file(path)))
}

/// Atomically creates a file, creating its parent directories.
///
/// Errors: `AlreadyExists` if the path exists, or any other I/O error.
pub(crate) fn create(path: &Path, bytes: &[u8]) -> io::Result<()> {
    write(path, bytes, atomic_write::rename_without_overwrite)
}

/// Atomically replaces or creates a file, creating its parent directories.
///
/// Errors: any I/O error.
pub(crate) fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    write(path, bytes, atomic_write::rename)
}

/// Atomically replaces or creates a file in an existing directory, calling `fill` to write its contents.
///
/// Errors: any I/O error.
pub(crate) fn replace_with(
    path: &Path,
    fill: impl FnOnce(&mut File) -> io::Result<()>,
) -> io::Result<()> {
    let temporary = atomic_write::temporary_name(path);
    create_with(&temporary, fill)?;
    atomic_write::rename(&temporary, path).inspect_err(|_| drop(fs::remove_file(&temporary)))
}

fn write(path: &Path, bytes: &[u8], rename: fn(&Path, &Path) -> io::Result<()>) -> io::Result<()> {
    atomic_write::with_parent_dirs(path, || {
        let temporary = atomic_write::temporary_name(path);
        create_in_place(&temporary, bytes)?;
        rename(&temporary, path).inspect_err(|_| drop(fs::remove_file(&temporary)))
    })
}
