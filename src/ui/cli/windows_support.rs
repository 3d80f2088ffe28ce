//! Windows support: printed paths, wildcard expansion, command splitting, `PATHEXT` and the stack size.
//!
//! The logic is platform-independent, so that it can be tested on every platform.

use std::path::{Path, PathBuf};

use glob::{MatchOptions, glob_with};

use crate::scenario::normalize_windows_paths::{normalize_path, to_forward_slashes};

/// The main thread's stack size on Linux and macOS, which the nesting limits assume.
const STACK_BYTES: usize = 8 << 20;

/// Runs `program` with an 8 MiB stack. The main thread on Windows has only 1 MiB.
pub(super) fn with_large_stack<T: Send>(program: impl Fn() -> T + Sync) -> T {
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

/// A path as Prova prints and stores it: with `/`, although Windows joins paths with `\`.
pub(super) fn display_path(path: &Path) -> String {
    normalize_path(&path.to_string_lossy())
}

/// Expands wildcards in the input file arguments, as a Unix shell would.
///
/// Other arguments are not expanded: `*` is also a verb and a resource in `who-can`.
pub(super) fn expand_input_wildcards(args: &[String]) -> Vec<String> {
    if !cfg!(windows) {
        return args.to_vec();
    }
    args.iter().flat_map(|name| expand_glob(name)).collect()
}

/// Expands `*` and `?` to a sorted list of files. Returns the name itself if nothing matches.
fn expand_glob(name: &str) -> Vec<String> {
    let name = to_forward_slashes(name);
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
    let mut matches: Vec<String> =
        paths.filter_map(|path| path.to_str().map(to_forward_slashes)).collect();
    matches.sort_unstable();
    if matches.is_empty() { vec![name] } else { matches }
}

/// Splits a command such as `"C:\Program Files\Vim\gvim.exe" -f` into arguments.
pub(super) fn split_command(command: &str) -> Vec<String> {
    let mut quoted = false;
    let is_separator = |ch: char| {
        quoted ^= ch == '"';
        ch.is_whitespace() && !quoted
    };
    command
        .split(is_separator)
        .filter(|word| !word.is_empty())
        .map(|word| word.replace('"', ""))
        .collect()
}

/// Resolves a command name to a program path using `PATHEXT`. The standard library tries only `.exe`, so it
/// would not find a program such as `code.cmd`.
pub(super) fn resolve_program(name: &str) -> PathBuf {
    if !cfg!(windows) {
        return name.into();
    }
    let [path, extensions] =
        ["PATH", "PATHEXT"].map(|name| std::env::var_os(name).unwrap_or_default());
    let folders: Vec<PathBuf> = std::env::split_paths(&path).collect();
    find_program(name, &folders, &extensions.to_string_lossy()).unwrap_or_else(|| name.into())
}

fn find_program(name: &str, folders: &[PathBuf], extensions: &str) -> Option<PathBuf> {
    let extensions = extensions.to_ascii_lowercase();
    let names: Vec<String> =
        extensions.split_terminator(';').map(|extension| format!("{name}{extension}")).collect();
    let mut files = folders.iter().flat_map(|folder| names.iter().map(|name| folder.join(name)));
    files.find(|file| file.is_file())
}

/// Whether this is a Windows console with color support. The first call enables it.
pub(super) fn has_colour_console() -> bool {
    #[cfg(windows)]
    return crossterm::ansi_support::supports_ansi();
    #[cfg(not(windows))]
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    fn temp_dir_with(name: &str, files: &[&str]) -> PathBuf {
        let folder = std::env::temp_dir().join(format!("prova-{name}-{}", std::process::id()));
        std::fs::create_dir(&folder).unwrap();
        for file in files {
            std::fs::write(folder.join(file), "").unwrap();
        }
        folder
    }

    #[test]
    fn wildcards_expand_to_matching_files_or_stay_literal() {
        let folder = temp_dir_with("[wildcards]", &["b.ron", "a.RON", ".hidden.ron", "c.yaml"]);
        let dir = to_forward_slashes(folder.to_str().unwrap());
        let [scenarios, manifests, unmatched] =
            ["*.ron", "?.yaml", "*.json"].map(|pattern| expand_glob(&format!(r"{dir}\{pattern}")));
        std::fs::remove_dir_all(&folder).unwrap();
        assert_eq!(scenarios, [format!("{dir}/a.RON"), format!("{dir}/b.ron")]);
        assert_eq!(manifests, [format!("{dir}/c.yaml")]);
        assert_eq!(unmatched, [format!("{dir}/*.json")]);
        for same in ["-", "node-failure", "a**b", "https://example.org/a.yaml?raw"] {
            assert_eq!(expand_glob(same), [same]);
        }
    }

    #[test]
    fn split_command_treats_quoted_text_as_one_argument() {
        assert_eq!(split_command(" code  --wait"), ["code", "--wait"]);
        assert_eq!(
            split_command(r#""C:\Program Files\e.exe" -n"#),
            [r"C:\Program Files\e.exe", "-n"]
        );
        assert!(split_command("").is_empty());
    }

    #[test]
    fn program_lookup_uses_executable_extensions() {
        let folders =
            [PathBuf::from("no-such-folder"), temp_dir_with("path", &["code", "code.cmd"])];
        let found = ["code", "vim"].map(|name| find_program(name, &folders, ".EXE;.CMD;"));
        std::fs::remove_dir_all(&folders[1]).unwrap();
        assert_eq!(found, [Some(folders[1].join("code.cmd")), None]);
    }
}
