//! Builds the command that opens a file in the user's editor.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::cli::windows_support;

/// A program by its path, which may have blanks in it; else what a shell makes of the words, as
/// for git: `code --wait`, `'/opt/my editor' -n`.
pub(in crate::cli) fn command(editor: &str, file: &str) -> Command {
    let (program, words) = if Path::new(editor).is_file() {
        (PathBuf::from(editor), Vec::new())
    } else if cfg!(unix) {
        ("sh".into(), vec!["-c".to_owned(), format!("{editor} \"$@\""), editor.to_owned()])
    } else {
        let mut words = windows_support::words(editor).into_iter();
        let name = words.next().unwrap_or_default();
        let [path, extensions] =
            ["PATH", "PATHEXT"].map(|it| std::env::var_os(it).unwrap_or_default());
        let folders: Vec<PathBuf> = std::env::split_paths(&path).collect();
        let found = windows_support::program(&name, &folders, &extensions.to_string_lossy());
        (found.unwrap_or_else(|| name.into()), words.collect())
    };
    let mut command = Command::new(program);
    command.args(words).arg(file);
    command
}
