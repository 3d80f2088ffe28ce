//! Builds the command that opens a file in the user's editor.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::cli::windows_support;

/// Builds the editor command. `editor` is a path, possibly with spaces, or a shell command as in git: `code
/// --wait`, `'/opt/my editor' -n`.
pub(crate) fn build_editor_command(editor: &str, file: &str) -> Command {
    let (program, args) = if Path::new(editor).is_file() {
        (PathBuf::from(editor), Vec::new())
    } else if cfg!(unix) {
        ("sh".into(), vec!["-c".to_owned(), format!("{editor} \"$@\""), editor.to_owned()])
    } else {
        let mut args = windows_support::split_command(editor).into_iter();
        let name = args.next().unwrap_or_default();
        let [path, extensions] =
            ["PATH", "PATHEXT"].map(|name| std::env::var_os(name).unwrap_or_default());
        let folders: Vec<PathBuf> = std::env::split_paths(&path).collect();
        let found = windows_support::find_program(&name, &folders, &extensions.to_string_lossy());
        (found.unwrap_or_else(|| name.into()), args.collect())
    };
    let mut command = Command::new(program);
    command.args(args).arg(file);
    command
}
