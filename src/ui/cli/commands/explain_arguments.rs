//! Divides the arguments of `prova explain` into its inputs and the object that follows them.

use std::path::Path;

use crate::scenario::load::classify_manifest_name;

use crate::cli::input_sources::{built_in_path, list_dir};

/// Removes and returns the last word, unless it can only be an input. Without other inputs, a single word is one.
pub(super) fn take_object(words: &mut Vec<String>, has_other_inputs: bool) -> Option<String> {
    if words.len() == 1 && !has_other_inputs {
        return None;
    }
    words.pop_if(|word| !is_only_an_input(word))
}

/// Adds the namespace of `-n` to an object or a query that names none itself.
pub(super) fn with_namespace(text: &str, namespace: Option<&str>) -> String {
    let Some(namespace) = namespace else { return text.to_owned() };
    let words: Vec<&str> = text.split([' ', '=']).filter(|word| !word.is_empty()).collect();
    let has_scope =
        words.iter().any(|word| ["-n", "--namespace", "-A", "--all-namespaces"].contains(word));

    match words[..] {
        ["dns", service] if !service.contains(['/', '.']) => format!("dns {namespace}/{service}"),
        [_] | ["who-can" | "can-i", ..] if !has_scope => format!("{text} -n {namespace}"),
        _ => text.to_owned(),
    }
}

/// A folder such as `web` or `deployment/web` may have the name of an object, so it counts only if it is written
/// as no object is.
fn is_only_an_input(word: &str) -> bool {
    let path = Path::new(word);
    if path.is_dir() {
        let is_marked = word.starts_with('.') || word.ends_with(std::path::is_separator);
        return (is_marked || path.is_absolute()) && is_manifest_folder(word);
    }
    if classify_manifest_name(word).is_some() {
        // Windows leaves wildcards to the program.
        return word == "-" || word.contains('*') || path.exists();
    }
    // A pipe, such as `<(helm template .)`.
    path.is_absolute() && path.exists()
}

/// Whether a word that was taken as the object could also be an input.
pub(super) fn may_be_input(word: &str) -> bool {
    classify_manifest_name(word).is_some() || is_manifest_folder(word)
}

pub(super) fn is_manifest_folder(word: &str) -> bool {
    let paths = list_dir(word).unwrap_or_default();
    paths.iter().any(|path| classify_manifest_name(path) == Some(true))
}

/// The first word after the first input that names no input, such as `pod` in `prova explain a.ron pod web`.
pub(super) fn find_stray_word(inputs: &[String]) -> Option<&String> {
    inputs.iter().skip(1).find(|word| {
        classify_manifest_name(word).is_none()
            && !Path::new(word).exists()
            && built_in_path(word).is_none()
    })
}
