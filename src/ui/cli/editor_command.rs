//! Builds the command that opens a file in the user's editor.

use std::io::{ErrorKind, IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::cli::environment::data_dir;
use crate::cli::output::atomic_write;
use crate::cli::windows_support;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::{Key as _, Lang};

/// The file in the user's data folder that says that the note on vi has been shown.
const VI_MARKER_FILE: &str = "vi-note-shown";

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

/// Returns whether the note on vi has never been shown, and records that it now has. Without a data
/// folder, it is shown once in each process.
fn is_first_vi_note() -> bool {
    static IS_SHOWN: AtomicBool = AtomicBool::new(false);
    if IS_SHOWN.swap(true, Ordering::SeqCst) {
        return false;
    }
    let Some(marker) = data_dir().map(|folder| folder.join(VI_MARKER_FILE)) else { return true };
    let created = atomic_write::create_new_file(&marker, b"");
    !created.is_err_and(|error| error.kind() == ErrorKind::AlreadyExists)
}

/// Explains once how to type, save and quit, before vi opens for a user who has not chosen it. On Windows the
/// editor has its own window, so the note says that the terminal waits for it.
pub(crate) fn introduce_fallback(editor: &str, lang: Lang) {
    let (stdin, mut stderr) = (std::io::stdin(), std::io::stderr());
    if editor == "vi"
        && configured_editor().is_none()
        && stdin.is_terminal()
        && stderr.is_terminal()
        && is_first_vi_note()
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
        // Without the trap, a Ctrl-C that the editor handles would end the shell, as if the editor had failed.
        let script = format!("trap : INT QUIT; {editor} \"$@\"");
        ("sh".into(), vec!["-c".to_owned(), script, editor.to_owned()])
    } else {
        let mut args = windows_support::split_command(editor).into_iter();
        let name = args.next().unwrap_or_default();
        (windows_support::resolve_program(&name), args.collect())
    };
    let mut command = Command::new(program);
    command.args(args).arg(file);
    command
}
