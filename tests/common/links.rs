//! Symbolic links on every platform.

use std::path::Path;

/// Creates a symbolic link. On Windows this requires a privilege, and under Wine 8.0 no link is created.
pub(crate) fn symlink(target: &Path, link: &Path) {
    #[cfg(unix)]
    let created = std::os::unix::fs::symlink(target, link);
    #[cfg(windows)]
    let created = if target.is_dir() {
        std::os::windows::fs::symlink_dir(target, link)
    } else {
        std::os::windows::fs::symlink_file(target, link)
    };
    created.expect("a symbolic link");
}
