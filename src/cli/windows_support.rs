//! What Windows leaves to the program: wildcards, the words of a command, `PATHEXT`, the stack.
//!
//! The logic does not depend on the platform, so that it is tested on every one.

use std::path::PathBuf;

use glob::{MatchOptions, glob_with};

use crate::scenario::normalize_windows_paths::with_slashes;

/// The stack of the main thread on Linux and macOS, for which the limits on nesting are set.
const STACK_BYTES: usize = 8 << 20;

/// Runs the program on a stack of the usual size; the main thread of Windows has an eighth of it.
pub(super) fn with_usual_stack<T: Send>(program: impl Fn() -> T + Sync) -> T {
    if !cfg!(windows) {
        return program();
    }
    std::thread::scope(|scope| {
        match std::thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, &program) {
            Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
            Err(_) => program(),
        }
    })
}

/// The input files of a command line as a Unix shell would have passed them.
///
/// Other arguments are not expanded: `*` is also a verb and a resource in `who-can`.
pub(super) fn input_files(given: &[String]) -> Vec<String> {
    if !cfg!(windows) {
        return given.to_vec();
    }
    given.iter().flat_map(|name| expanded(name)).collect()
}

/// The files that `*` and `?` stand for, sorted; the name itself if there are none.
fn expanded(name: &str) -> Vec<String> {
    let name = with_slashes(name);
    if !name.contains(['*', '?']) || name.contains("://") {
        return vec![name];
    }
    let options = MatchOptions {
        case_sensitive: false,
        require_literal_separator: true,
        require_literal_leading_dot: true,
    };
    // A bracket is an ordinary character on Windows.
    let paths = glob_with(&name.replace('[', "[[]"), options).into_iter().flatten().flatten();
    let mut found: Vec<String> = paths.filter_map(|path| path.to_str().map(with_slashes)).collect();
    found.sort_unstable();
    if found.is_empty() { vec![name] } else { found }
}

/// The words of a command such as `"C:\Program Files\Vim\gvim.exe" -f`.
pub(super) fn words(command: &str) -> Vec<String> {
    let mut quoted = false;
    let separates = |letter: char| {
        quoted ^= letter == '"';
        letter.is_whitespace() && !quoted
    };
    command.split(separates).filter(|word| !word.is_empty()).map(|it| it.replace('"', "")).collect()
}

/// The file that a command's name stands for. The standard library tries only `.exe`, but `code`
/// is `code.cmd`.
pub(super) fn program(name: &str, folders: &[PathBuf], extensions: &str) -> Option<PathBuf> {
    let extensions = extensions.to_ascii_lowercase();
    let names: Vec<String> =
        extensions.split_terminator(';').map(|it| format!("{name}{it}")).collect();
    let mut files = folders.iter().flat_map(|folder| names.iter().map(|name| folder.join(name)));
    files.find(|file| file.is_file())
}

/// Whether this is a console of Windows that shows colours; the first call switches them on.
pub(super) fn has_colour_console() -> bool {
    #[cfg(windows)]
    return crossterm::ansi_support::supports_ansi();
    #[cfg(not(windows))]
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A new folder with these empty files.
    fn folder(name: &str, files: &[&str]) -> PathBuf {
        let folder = std::env::temp_dir().join(format!("prova-{name}-{}", std::process::id()));
        std::fs::create_dir(&folder).unwrap();
        for file in files {
            std::fs::write(folder.join(file), "").unwrap();
        }
        folder
    }

    #[test]
    fn wildcards_stand_for_the_files_that_match_and_else_for_themselves() {
        let folder = folder("[wildcards]", &["b.ron", "a.RON", ".hidden.ron", "c.yaml"]);
        let place = with_slashes(folder.to_str().unwrap());
        let [all, one, none] =
            ["*.ron", "?.yaml", "*.json"].map(|it| expanded(&format!(r"{place}\{it}")));
        std::fs::remove_dir_all(&folder).unwrap();
        assert_eq!(all, [format!("{place}/a.RON"), format!("{place}/b.ron")]);
        assert_eq!(one, [format!("{place}/c.yaml")]);
        assert_eq!(none, [format!("{place}/*.json")]);
        for same in ["-", "node-failure", "a**b", "https://example.org/a.yaml?raw"] {
            assert_eq!(expanded(same), [same]);
        }
    }

    #[test]
    fn double_quotes_keep_a_word_together() {
        assert_eq!(words(" code  --wait"), ["code", "--wait"]);
        assert_eq!(words(r#""C:\Program Files\e.exe" -n"#), [r"C:\Program Files\e.exe", "-n"]);
        assert!(words("").is_empty());
    }

    #[test]
    fn a_command_is_the_first_file_with_an_executable_extension() {
        let folders = [PathBuf::from("no-such-folder"), folder("path", &["code", "code.cmd"])];
        let found = ["code", "vim"].map(|name| program(name, &folders, ".EXE;.CMD;"));
        std::fs::remove_dir_all(&folders[1]).unwrap();
        assert_eq!(found, [Some(folders[1].join("code.cmd")), None]);
    }
}
