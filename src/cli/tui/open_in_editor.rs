//! Opens an exercise file in the learner's editor.

use crate::dashboard::app::App;
use crate::dashboard::page_model::Role;
use crate::texts::Key as _;
use crate::texts::cli::Refusal;
use crate::texts::dashboard::exercise_panel::Task;

use crate::cli::editor_command::command;
use crate::cli::output::io_error_messages::reason;
use crate::cli::tui::terminal_setup::Held;

/// What a shell answers when it does not find a program, or may not start it.
const NOT_STARTED: [(i32, Refusal); 2] = [(127, Refusal::NotFound), (126, Refusal::Denied)];

/// Editors that are there on most machines, the easiest first.
const USUAL: &[&str] = if cfg!(windows) { &["notepad.exe"] } else { &["nano", "vi"] };

/// The first of these programs that is installed.
fn installed(names: &[&str]) -> Option<String> {
    let path = std::env::var_os("PATH")?;
    let there = |name: &&&str| std::env::split_paths(&path).any(|dir| dir.join(**name).is_file());
    names.iter().find(there).map(|name| (*name).to_owned())
}

/// Opens the file in the learner's editor; what goes wrong is said on the screen.
///
/// Errors: the terminal does not obey.
pub(in crate::cli) fn edit(app: &mut App, file: &str, held: &Held) -> std::io::Result<()> {
    let lang = app.look().lang;
    let named = |name: &str| std::env::var_os(name)?.into_string().ok();
    let mut editors = ["VISUAL", "EDITOR"].into_iter().filter_map(named);
    let own = editors.find(|editor| !editor.trim().is_empty());
    let Some(editor) = own.or_else(|| installed(USUAL)) else {
        app.tell(Role::Unknown, Task::NoEditor.fill(lang, &[("file", file)]));
        return Ok(());
    };
    let ended = held.lend(|| command(&editor, file).status())?;
    let why = match ended {
        Ok(status) => match NOT_STARTED.iter().find(|(code, _)| status.code() == Some(*code)) {
            Some((_, why)) => format!("{editor}: {}", why.text(lang)),
            None => return Ok(()),
        },
        Err(why) => reason(&why, lang),
    };
    let args = [("file", file.to_owned()), ("reason", why)];
    app.tell(Role::Bad, Task::EditorFailed.fill(lang, &args));
    Ok(())
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    fn says(editor: &str) -> String {
        let output = command(editor, "a b.ron").output().expect("a shell is here");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }

    #[test]
    fn without_a_wish_the_first_usual_editor_that_is_there_opens() {
        assert_eq!(installed(&["no-such-editor-here", "sh", "ls"]).as_deref(), Some("sh"));
        assert_eq!(installed(&["no-such-editor-here"]), None);
    }

    #[test]
    fn an_editor_may_have_words_and_quotes() {
        assert_eq!(says("echo"), "a b.ron");
        assert_eq!(says("echo --wait"), "--wait a b.ron");
        assert_eq!(says("'echo' 'x  y'"), "x  y a b.ron");
        let missing = command("no-such-editor-here", "a").output().expect("a shell is here");
        assert_eq!(missing.status.code(), Some(127));
    }
}
