//! The arguments and environment variables of the process, and the language that they select.

use crate::texts::Lang;

/// The words of the command line; what is not UTF-8 is shown with replacement letters.
pub(super) fn words() -> Vec<String> {
    std::env::args_os().map(|word| word.to_string_lossy().into_owned()).collect()
}

/// The language, before anything else can be said: the option, then the environment, then Turkish.
pub(super) fn language(words: &[String]) -> Lang {
    named_language(words).unwrap_or_default()
}

/// The language that the option or the environment names.
pub(super) fn named_language(words: &[String]) -> Option<Lang> {
    let mut said = None;
    for (place, word) in words.iter().enumerate() {
        for option in ["--lang", "--dil"] {
            if word == option {
                said = words.get(place + 1).map(String::as_str).or(said);
            } else if let Some(value) =
                word.strip_prefix(option).and_then(|rest| rest.strip_prefix('='))
            {
                said = Some(value);
            }
        }
    }
    let environment = variable("PROVA_LANG");
    said.and_then(Lang::from_code).or_else(|| environment.as_deref().and_then(Lang::from_code))
}

/// A variable of the environment that says something.
pub(super) fn variable(name: &str) -> Option<String> {
    std::env::var_os(name)?.into_string().ok().filter(|value| !value.is_empty())
}
