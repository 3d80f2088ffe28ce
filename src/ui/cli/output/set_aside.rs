//! Replaces a file that a person may have edited, and keeps its former contents under a free name.

use std::fs;
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;

use crate::ui_texts::Key as _;
use crate::ui_texts::output_files::OutputFileText;

use crate::cli::exit_codes::CliExit;
use crate::cli::output::atomic_write;
use crate::cli::output::console::{CliScreen, print_stderr};
use crate::cli::output::file_error::write_error_mapper;

const SUFFIX: &str = ".eski";

/// Renames a file to `target`, adding a number if that name is taken. Returns the new name.
///
/// Errors: `NotFound` if there is no such file, or any other I/O error.
pub(crate) fn rename_unique(path: &Path, target: &str) -> io::Result<String> {
    fs::symlink_metadata(path)?;
    let (mut name, mut number) = (target.to_owned(), 1_u64);
    loop {
        match atomic_write::rename_without_overwrite(path, Path::new(&name)) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            result => return result.map(|()| name),
        }
        name = format!("{target}-{number}");
    }
}

/// Renames a file to `FILE.eski`, `FILE.eski-2` and so on. Returns the new name.
///
/// Errors: the same as for [`rename_unique`].
pub(crate) fn set_aside(path: &Path) -> io::Result<String> {
    rename_unique(path, &format!("{}{SUFFIX}", path.display()))
}

/// Writes `bytes` under the backup name that [`set_aside`] would give `file`, and leaves `file`
/// unchanged. Returns that name.
///
/// Errors: any I/O error.
pub(crate) fn write_aside(file: &str, bytes: &[u8]) -> io::Result<String> {
    let (mut name, mut number) = (format!("{file}{SUFFIX}"), 1_u64);
    loop {
        match atomic_write::create_new_file(Path::new(&name), bytes) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            result => return result.map(|()| name),
        }
        name = format!("{file}{SUFFIX}-{number}");
    }
}

/// Whether [`set_aside`] gives such names.
pub(crate) fn is_set_aside_name(name: &str) -> bool {
    let Some((_, rest)) = name.rsplit_once(SUFFIX) else { return false };
    rest.is_empty() || rest.strip_prefix('-').is_some_and(|number| number.parse::<u64>().is_ok())
}

/// Writes `file`. If it exists with other contents, sets it aside first and says where it is.
///
/// Errors: the exit code, after reporting the error. The former file then still has its name.
pub(crate) fn write_editable_file(
    file: &str,
    text: &str,
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let copy = replace_keeping_former(Path::new(file), text.as_bytes())
        .map_err(|error| write_error_mapper(file)(error).report(screen))?;
    if let Some(copy) = copy {
        // This is printed despite `--quiet`, because nothing else says where the edits are.
        screen.flush();
        let args = [("file", file), ("copy", &copy)];
        print_stderr(&OutputFileText::SetAside.fill(screen.lang, &args));
    }
    Ok(())
}

/// Like [`write_editable_file`], but returns the name of the former file instead of printing it.
pub(crate) fn replace_keeping_former(path: &Path, bytes: &[u8]) -> io::Result<Option<String>> {
    let has_contents = fs::symlink_metadata(path).is_ok_and(|old| old.is_file() && old.len() > 0);
    if !has_contents || has_bytes(path, bytes) {
        return atomic_write::replace_file(path, bytes).map(|()| None);
    }

    let mut copy = None;
    let result = atomic_write::replace_with(path, |file| {
        // The former file gives up its name only when the new contents are on the disk.
        file.write_all(bytes)?;
        file.sync_all()?;
        copy = Some(set_aside(path)?);
        Ok(())
    });
    if let (Err(_), Some(copy)) = (&result, &copy) {
        let _ = atomic_write::rename_without_overwrite(Path::new(copy), path);
    }
    result.map(|()| copy)
}

/// Whether `path` is a regular file with exactly these contents.
pub(crate) fn has_bytes(path: &Path, bytes: &[u8]) -> bool {
    fs::metadata(path).is_ok_and(|file| file.is_file() && file.len() == bytes.len() as u64)
        && fs::read(path).is_ok_and(|contents| contents == bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_other_contents_are_set_aside_and_no_copy_is_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("grades.csv");
        let writes = [
            ("", None),
            ("first", None),
            ("first", None),
            ("second", Some((".eski", "first"))),
            ("third", Some((".eski-2", "second"))),
        ];
        for (text, expected) in writes {
            let copy = replace_keeping_former(&path, text.as_bytes()).unwrap();
            assert_eq!(fs::read_to_string(&path).unwrap(), text);
            assert_eq!(copy, expected.map(|(suffix, _)| format!("{}{suffix}", path.display())));
            if let Some((copy, (_, former))) = copy.zip(expected) {
                assert!(is_set_aside_name(&copy));
                assert_eq!(fs::read_to_string(copy).unwrap(), former);
            }
        }
        assert!(!is_set_aside_name("grades.eski.csv") && !is_set_aside_name("grades.csv"));
    }

    #[test]
    #[cfg(unix)]
    fn both_files_have_the_permissions_of_the_original() {
        use std::os::unix::fs::PermissionsExt as _;

        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("codes.csv");
        crate::cli::output::owner_only_file::create(&path, b"secret").unwrap();
        let copy = replace_keeping_former(&path, b"more secrets").unwrap().unwrap();
        for file in [&path, Path::new(&copy)] {
            assert_eq!(fs::metadata(file).unwrap().permissions().mode() & 0o777, 0o600);
        }
    }
}
