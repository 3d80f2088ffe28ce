//! Starts the program with a data directory that is isolated from the user and other tests.

use std::path::PathBuf;
use std::process::Command;
use std::sync::atomic::{AtomicU64, Ordering};

/// A `prova` command with an empty data directory.
pub(crate) fn command() -> Command {
    isolated_command(env!("CARGO_BIN_EXE_prova"))
}

/// A command with an empty data directory, for programs that start `prova`.
pub(crate) fn isolated_command(program: &str) -> Command {
    let mut command = Command::new(program);
    // Remove `APPDATA`, so that a test that sets an unusable path cannot fall back to the user's data on
    // Windows.
    command.env("XDG_DATA_HOME", unique_unused_path()).env_remove("APPDATA");
    command
}

/// Cargo's temporary directory for tests, as an absolute path. In a Windows build that was cross-compiled on
/// Linux, Cargo's path has no drive letter, and Prova ignores a data directory that is not absolute.
pub(crate) fn temporary_root() -> PathBuf {
    std::path::absolute(env!("CARGO_TARGET_TMPDIR")).expect("the current directory exists")
}

/// A unique path that does not exist yet.
pub(crate) fn unique_unused_path() -> PathBuf {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    let name = format!("{}-{}", std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed));
    let folder = temporary_root().join("user-data").join(name);
    // An earlier run may have had the same process id.
    let _ = std::fs::remove_dir_all(&folder);
    folder
}
