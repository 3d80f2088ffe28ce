//! Handles command lines that omit `kubectl`.

use super::programs::PROGRAMS;
use crate::ui_texts::escaping::quote_word;

/// Whether a line is a kubectl command without the leading `kubectl`. For names that are also shell commands,
/// such as `cp` and `diff`, the arguments determine which is meant.
fn omits_kubectl(line: &str) -> bool {
    let command = line.split(['|', ';', '&', '<', '>', '#']).next().unwrap_or_default();
    let words: Vec<&str> = command.split_whitespace().collect();
    let Some((first, args)) = words.split_first() else { return false };
    let has = |prefix: &str| args.iter().any(|word| word.starts_with(prefix));
    let has_operand = args.first().is_some_and(|word| word.starts_with(char::is_alphabetic));
    match *first {
        "cp" => args.iter().any(|word| word.contains(':')),
        "diff" => has("-f") || has("--filename"),
        "set" => has_operand || has("-n") || has("--help"),
        "wait" | "exec" | "help" => has_operand || has("-"),
        word => word.starts_with('-') || prova_kubectl::is_verb(word),
    }
}

/// Prepends `kubectl` to a kubectl command that omits it.
pub fn with_kubectl(line: &str) -> String {
    if omits_kubectl(line) { format!("kubectl {}", line.trim_start()) } else { line.to_owned() }
}

/// Quotes words as one command line. `kubectl` may be left out.
pub fn join_words(words: &[String]) -> String {
    let line = words.iter().map(|word| quote_word(word)).collect::<Vec<_>>().join(" ");
    let is_program =
        |word: &String| PROGRAMS.contains(&word.as_str()) || prova_shell::is_simulated(word);
    if omits_kubectl(&line) || !words.first().is_some_and(is_program) {
        format!("kubectl {line}")
    } else {
        line
    }
}
