//! Builds the command that opens a file in the user's editor.

use std::io::{IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::cli::windows_support;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::{Key as _, Lang};

/// Commonly installed editors, easiest first.
pub(crate) const DEFAULT_EDITORS: &[&str] =
    if cfg!(windows) { &["notepad.exe"] } else { &["nano", "vi"] };

pub(crate) fn find_installed_program(names: &[&str]) -> Option<String> {
    let path = std::env::var_os("PATH")?;
    let is_on_path =
        |name: &&&str| std::env::split_paths(&path).any(|dir| dir.join(**name).is_file());
    names.iter().find(is_on_path).map(|name| (*name).to_owned())
}

pub(crate) fn configured_editor() -> Option<String> {
    let env_var = |name: &str| std::env::var_os(name)?.into_string().ok();
    ["VISUAL", "EDITOR"].into_iter().filter_map(env_var).find(|editor| !editor.trim().is_empty())
}

/// Explains how to type, save and quit before vi opens for a user who has not chosen it. On Windows the
/// editor has its own window, so the note says that the terminal waits for it.
pub(crate) fn introduce_fallback(editor: &str, lang: Lang) {
    let (stdin, mut stderr) = (std::io::stdin(), std::io::stderr());
    if editor == "vi"
        && configured_editor().is_none()
        && stdin.is_terminal()
        && stderr.is_terminal()
    {
        // The editor opens even if the note cannot be shown.
        let _ = writeln!(stderr, "\n{}", ExercisePanelText::ViHelp.text(lang));
        let _ = stdin.read_line(&mut String::new());
    } else if cfg!(windows) && stderr.is_terminal() {
        let _ = writeln!(stderr, "{}", ExercisePanelText::WaitsForEditor.text(lang));
    }
}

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
        (windows_support::resolve_program(&name), args.collect())
    };
    let mut command = Command::new(program);
    command.args(args).arg(file);
    command
}
