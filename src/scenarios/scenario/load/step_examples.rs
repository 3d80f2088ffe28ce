//! Adds an example of a correct step to each error in a step, and names the steps nearest to an unknown one.

use super::common_mistake_hints::text_argument;
use crate::diagnostic::{Diagnostic, Diagnostics, EXAMPLE_ARG, Severity};
use crate::did_you_mean::find_nearest_words;
use crate::ron;
use crate::simulation_texts::LocalizedText;
use crate::simulation_texts::diagnostics::{CodeText, contradictions, etcd_alone, schema_mismatch};
use crate::source::{FileId, SourceFiles};
use crate::steps::Action;
use crate::syntax_tree::{SyntaxNode, Value};

/// The field of a step that holds its action.
pub(super) const ACTION_FIELD: &str = "do";
/// One line for each of [`Action::WORDS`].
const EXAMPLES: &str = include_str!("step_examples.txt");
const NODE_STEPS: [&str; 4] = ["crash", "recover", "shut_down", "drain"];
/// Words that users guess for a network fault or its end, with the steps that they mean.
const NETWORK_WORDS: [(&[&str], [&str; 2]); 2] = [
    (&["disconnect", "isolate", "unplug", "cut", "split", "netsplit"], ["partition", "slow_link"]),
    (&["reconnect", "connect"], ["heal", "recover"]),
];

static UNKNOWN_STEP: CodeText = CodeText {
    help: Some(LocalizedText {
        tr: "en yakın adımlar: {nearest} (tümü kılavuzda: scenario-steps.md)",
        en: "the nearest steps: {nearest} (the manual has all: scenario-steps.md)",
    }),
    ..schema_mismatch::UNKNOWN_VARIANT
};

/// Adds an example to each error that lies in a step of a RON file.
pub fn add_step_examples(mut diagnostics: Vec<Diagnostic>, files: &SourceFiles) -> Vec<Diagnostic> {
    for (id, file) in (0..).map(FileId).zip(files.iter()) {
        let is_error =
            |error: &Diagnostic| error.severity == Severity::Error && error.place.file == id;
        if super::classify_manifest_name(&file.name) != Some(false)
            || !diagnostics.iter().any(is_error)
        {
            continue;
        }
        let Some(root) = ron::parse_ron_file(file, id, &mut Diagnostics::new()) else { continue };
        for error in diagnostics.iter_mut().filter(|error| is_error(error)) {
            if let Some(action) = find_action(&root, error.place.span.start) {
                add_example(error, action);
            }
        }
    }
    diagnostics
}

/// The action that contains this byte offset. The parser limits the depth of the recursion.
fn find_action(node: &SyntaxNode, offset: usize) -> Option<&SyntaxNode> {
    let contains = |node: &&SyntaxNode| (node.span.start..node.span.end).contains(&offset);
    if let Some(action) = node.get(ACTION_FIELD) {
        return contains(&action).then_some(action);
    }
    find_action(children(node).find(contains)?, offset)
}

fn children(node: &SyntaxNode) -> impl Iterator<Item = &SyntaxNode> {
    node.items().iter().chain(node.entries().iter().map(|entry| &entry.value))
}

fn keyword(node: &SyntaxNode) -> Option<&str> {
    if let Value::Tuple(Some(name), _) | Value::Fields(Some(name), _) = &node.value {
        return Some(&name.text);
    }
    let (Value::Word(word) | Value::Str(word)) = &node.value else { return None };
    Some(word)
}

pub(super) fn add_example(error: &mut Diagnostic, action: &SyntaxNode) {
    let Some(mut word) = keyword(action) else { return };
    let argument = |name: &str| children(action).find(|child| keyword(child) == Some(name));
    // An example of the step's syntax does not help with an error inside an inline manifest.
    if argument("inline")
        .is_some_and(|text| (text.span.start + 1..text.span.end).contains(&error.place.span.start))
    {
        return;
    }
    if !Action::WORDS.contains(&word) && text_argument(error, "choices") == Action::WORDS.join(", ")
    {
        let mut nearest = find_nearest_words(word, Action::WORDS);
        let meant = NETWORK_WORDS
            .iter()
            .find(|(guesses, _)| word.split('_').any(|part| guesses.contains(&part)));
        if let Some((_, steps)) = meant {
            nearest = steps.to_vec();
            error.suggestions.clear();
        } else if word.split('_').any(|part| part == "node") {
            // No step has `node` in its name, so by spelling alone `kill_node` would lead to `fill_inodes`.
            nearest.retain(|step| word.contains(step));
            nearest.extend(NODE_STEPS.into_iter().filter(|step| !word.contains(step)));
            error.suggestions.retain(|step| word.contains(step.as_str()));
        }
        error.code = &UNKNOWN_STEP;
        error.args.push(("nearest", nearest.join(", ").into()));
        word = nearest.first().copied().unwrap_or(word);
    } else if word == "restart"
        && let Some(node) = argument("node").and_then(|target| target.items().first()?.text())
    {
        error.suggestions = vec![format!("recover(node({node:?}))")];
    }
    // These errors say that the cluster lacks Kubernetes or a component, so the example would fail in the same way.
    let without_kubernetes = [
        contradictions::NO_KUBERNETES.code,
        contradictions::NO_SUCH_COMPONENT.code,
        etcd_alone::NEEDS_KUBERNETES.code,
    ];
    if without_kubernetes.contains(&error.code.code) {
        return;
    }
    // Some errors have an example of their own.
    if error.code.help.is_some_and(|help| help.en.contains(&format!("`{word}(\""))) {
        return;
    }
    if let Some(example) = EXAMPLES.lines().find(|line| line.split('(').next() == Some(word)) {
        error.args.push((EXAMPLE_ARG, example.into()));
    }
}
