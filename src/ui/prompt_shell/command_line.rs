//! Handles command lines that omit `kubectl`, and tab completion.

use prova_shell::files::absolute_path;

use prova_shell::line_editor::strip_last_word;

use crate::api::Kind;
use crate::kernel::StableSort as _;
use crate::runner::Run;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;
use crate::ui_texts::escaping::quote_word;

use super::programs::PROGRAMS;
use super::{Status, Workstation};

const MAX_COMPLETIONS: usize = 60;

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

impl Workstation {
    /// Extends the last word of `line` to the longest common prefix of its completions. If that adds nothing,
    /// returns the list of completions.
    pub fn complete(&self, line: &mut String, run: &Run) -> Option<String> {
        let start = strip_last_word(line).len();
        let (head, typed) = line.split_at(start);
        let mut candidates = self.candidates(head, typed, run)?;
        candidates.retain(|candidate| candidate.starts_with(typed));
        candidates.stable_sort();
        let (first, last) = (candidates.first()?, candidates.last()?);
        let shared = first.chars().zip(last.chars()).take_while(|(left, right)| left == right);
        let mut word: String = shared.map(|(ch, _)| ch).collect();
        if first == last && !word.ends_with(['=', '/', '.']) {
            word.push(' ');
        }
        if word != typed {
            line.replace_range(start.., &word);
            return None;
        }
        if candidates.len() > MAX_COMPLETIONS {
            let count = candidates.split_off(MAX_COMPLETIONS).len().to_string();
            candidates.push(KubectlPromptText::MoreCandidates.fill(self.lang, &[("count", count)]));
        }
        Some(candidates.join("  "))
    }

    fn candidates(&self, head: &str, typed: &str, run: &Run) -> Option<Vec<String>> {
        let cwd = self.table.cwd(self.shell).filter(|_| self.status == Status::Ready)?;
        let command =
            head.rsplit(['|', ';', '&', '(']).next()?.trim_start().trim_start_matches("watch ");
        let names = |resource: &str, namespace: &str| -> Vec<String> {
            let objects = resource
                .parse::<Kind>()
                .map(|kind| run.sim().world().stored(kind))
                .unwrap_or_default();
            let metas = objects.iter().map(|object| object.meta());
            let metas =
                metas.filter(|meta| meta.namespace.is_empty() || meta.namespace == namespace);
            metas.map(|meta| meta.name.to_string()).collect()
        };
        let mut words =
            prova_kubectl::split_shell_words(command).unwrap_or_else(|_| vec!["--".to_owned()]);
        let is_kubectl =
            words.first().is_none_or(|word| word.starts_with('-') || prova_kubectl::is_verb(word));
        words.push(typed.to_owned());
        let mut candidates =
            if is_kubectl { prova_kubectl::complete(&words, &names) } else { Vec::new() };
        if command.is_empty() {
            candidates.extend(PROGRAMS.map(str::to_owned));
        } else if candidates.is_empty() {
            let folder = typed.trim_end_matches(|ch| ch != '/');
            let entries = self.files.volume.descendants(&absolute_path(cwd, &format!("{folder}.")));
            let entries = entries.into_iter().filter(|(name, _)| !name.contains('/'));
            candidates.extend(entries.map(|(name, inode)| {
                format!("{folder}{name}{}", if inode.is_directory() { "/" } else { "" })
            }));
        }
        Some(candidates)
    }
}
