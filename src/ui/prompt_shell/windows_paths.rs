//! The hint for a path such as `.\web.yaml`, whose backslashes the shell removes.
//!
//! A backslash has other uses, so the hint is shown only when the name without backslashes appears in an
//! error or as a new file.

use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::Workstation;

/// The number of paths that are remembered for one command.
const MAX_PATHS: usize = 16;

fn path_words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|ch: char| !ch.is_alphanumeric() && !r"\._-:*".contains(ch));
    words.map(|word| word.trim_end_matches([':', '\\']))
}

/// Whether a word looks like a Windows path. Escapes such as `a\n` and `tls\.crt` do not count.
fn is_windows_path(word: &str) -> bool {
    word.split_once('\\').is_some_and(|(folder, rest)| {
        matches!(folder, "." | "..")
            || !folder.is_empty() && rest.len() > 1 && !rest.starts_with(['.', '\\'])
    })
}

impl Workstation {
    pub(super) fn remember_windows_paths(&mut self, line: &str) {
        let paths = path_words(line).filter(|word| is_windows_path(word));
        self.windows_paths.extend(paths.map(str::to_owned));
        self.windows_paths.truncate(MAX_PATHS);
    }

    /// Suggests forward slashes if `text` mentions a Windows path from the current command.
    pub(super) fn hint_at_windows_path(&mut self, text: &str) {
        let is_named = |path: &String| {
            let damaged = path.replace('\\', "");
            // Also match a relative path that still has backslashes. The shell keeps them inside quotes, and
            // kubectl doubles them in its error message.
            let is_relative = path.starts_with(r".\") || path.starts_with(r"..\");
            path_words(text)
                .any(|word| word == damaged || is_relative && word.replace('\\', "") == damaged)
        };
        let Some(index) = self.windows_paths.iter().position(is_named) else { return };
        let path = self.windows_paths.remove(index);
        let fixed = path.replace('\\', "/");
        self.note(&ShellText::UseSlashes.fill(self.lang, &[("path", path), ("fixed", fixed)]));
    }
}
