//! The arguments and environment variables of the process, and the language that they select.

use std::path::PathBuf;

use crate::ui_texts::Lang;

/// The command-line arguments, with invalid UTF-8 replaced.
pub(super) fn command_line_args() -> Vec<String> {
    std::env::args_os().map(|arg| arg.to_string_lossy().into_owned()).collect()
}

/// Selects the language before anything is printed. `--lang` takes precedence over the environment, and that
/// over the stored language. The default is Turkish.
pub(super) fn detect_language(args: &[String], stored: Option<Lang>) -> Lang {
    explicit_language(args).or(stored).unwrap_or_default()
}

/// The language set by `--lang` or `PROVA_LANG`, if any.
pub(super) fn explicit_language(args: &[String]) -> Option<Lang> {
    let mut code = None;
    for (index, arg) in args.iter().enumerate() {
        for option in ["--lang", "--dil"] {
            if arg == option {
                code = args.get(index + 1).map(String::as_str).or(code);
            } else if let Some(value) =
                arg.strip_prefix(option).and_then(|rest| rest.strip_prefix('='))
            {
                code = Some(value);
            }
        }
    }
    let environment = env_var("PROVA_LANG");
    code.and_then(Lang::from_code).or_else(|| environment.as_deref().and_then(Lang::from_code))
}

/// The value of an environment variable, unless it is unset or empty.
pub(super) fn env_var(name: &str) -> Option<String> {
    std::env::var_os(name)?.into_string().ok().filter(|value| !value.is_empty())
}

/// Prova's directory in the user's data directory, or `None` without a home directory.
pub(super) fn data_dir() -> Option<PathBuf> {
    let env_path =
        |name: &str| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let home =
        |subdir: &str| env_path("HOME").filter(|home| home.is_dir()).map(|path| path.join(subdir));
    let default = || match std::env::consts::OS {
        "windows" => env_path("APPDATA"),
        "macos" => home("Library/Application Support"),
        _ => home(".local/share"),
    };
    Some(env_path("XDG_DATA_HOME").or_else(default)?.join("prova"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_language_applies_unless_one_is_given() {
        // The environment of the test may have `PROVA_LANG`.
        let expected = explicit_language(&[]).unwrap_or(Lang::En);
        assert_eq!(detect_language(&[], Some(Lang::En)), expected);
        assert_eq!(detect_language(&["--lang=tr".to_owned()], Some(Lang::En)), Lang::Tr);
    }
}
