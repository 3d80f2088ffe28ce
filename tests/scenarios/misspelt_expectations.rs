//! Misspells the names in the expectations of built-in scenarios, for every kind of predicate.
//!
//! Each misspelt predicate is tried in its own expectation, and inside `never`, where matching nothing would
//! make it hold. `PROVA_SEED` chooses other occurrences and letters.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_runner::{Run, RunOptions, VerdictStatus};
use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, Plan, load};

use super::common::{self, RepositoryFiles};

/// Every call that takes a name, with its parameters in order.
const CALLS: [&str; 23] = [
    "answer to says",
    "audited user verb of",
    "available of",
    "can user verb resource namespace groups name",
    "condition of kind is reason",
    "cordoned node",
    "data of path is container",
    "encrypted of",
    "endpoints service",
    "etcd state",
    "event reason about kind contains",
    "exists of",
    "field of path is",
    "guarantee name",
    "holds property",
    "leader group",
    "linearizable key without",
    "pods of phase ready on",
    "ready of",
    "requests traffic",
    "rolled_out of",
    "tainted node key",
    "who_can verb resource namespace are",
];

/// The predicate arguments in which a misspelling may go undetected, so that the expectation still passes.
const EXCEPTIONS: [&str; 11] = [
    // Users and groups are not objects, and a permission can name an object that does not exist.
    "audited user",
    "can user",
    "can groups",
    "can name",
    "who_can are",
    // These arguments are free text rather than names.
    "answer says",
    "data is",
    "event contains",
    "field is",
    "linearizable without",
    // These predicates deliberately test that an object is absent.
    "exists of",
];

/// Extra expectations for the `stale-read` scenario. They cover the predicates that no built-in scenario
/// uses.
const EXTRA: [&str; 3] = [
    r#"always(that: linearizable("/registry/configmaps/default/fiyat"))"#,
    r#"always(that: holds("election-safety"))"#,
    r#"eventually(that: available("node/n*"))"#,
];

/// A built-in scenario with one more expectation at the top of its list.
struct WithExpectation<'a>(&'a str, &'a str);

impl Sources for WithExpectation<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let text = RepositoryFiles.read(name)?;
        Ok(if name == self.0 {
            text.replacen("expect: [", &format!("expect: [{},", self.1), 1)
        } else {
            text
        })
    }
}

/// Splits the text after an opening parenthesis into arguments, up to the closing one.
fn split_arguments(text: &str) -> Vec<&str> {
    let (mut arguments, mut start, mut depth, mut is_quoted) = (Vec::new(), 0, 0, false);
    for (index, ch) in text.char_indices() {
        match ch {
            '"' if !text[..index].ends_with('\\') => is_quoted = !is_quoted,
            _ if is_quoted => {}
            ',' | ')' if depth == 0 => {
                arguments.push(&text[start..index]);
                start = index + 1;
                if ch == ')' {
                    break;
                }
            }
            '(' | '[' => depth += 1,
            ')' | ']' => depth -= 1,
            _ => {}
        }
    }
    arguments
}

/// Doubles a letter of the last word.
fn misspell(argument: &str, seed: usize) -> Option<String> {
    let is_letter = |ch: char| ch.is_ascii_alphabetic();
    let end = argument.rfind(is_letter)? + 1;
    let start = argument[..end].trim_end_matches(is_letter).len();
    let index = start + seed % (end - start);
    Some(format!("{}{}", &argument[..=index], &argument[index..]))
}

/// The misspelt expectations for the call at `start`.
fn mutants(signature: &[&str], expectation: &str, start: usize, seed: usize) -> Vec<String> {
    let (call, parameters) = (signature[0], &signature[1..]);
    let arguments = split_arguments(&expectation[start + call.len() + 1..]);
    let original = format!("{call}({})", arguments.join(","));
    let mut found = Vec::new();
    for (position, argument) in arguments.iter().enumerate() {
        let label = argument
            .trim()
            .split_once(':')
            .map(|(label, _)| label)
            .filter(|label| !label.contains('"'));
        let parameter =
            label.or(parameters.get(position).copied()).filter(|name| parameters.contains(name));
        let Some((parameter, misspelt)) = parameter.zip(misspell(argument, seed)) else { continue };
        let mut changed = arguments.clone();
        changed[position] = &misspelt;
        let changed = format!("{call}({})", changed.join(","));
        if !EXCEPTIONS.contains(&format!("{call} {parameter}").as_str()) {
            found.push(format!("never(that: {changed})"));
            // Skip expectations with `any`, which may still hold through another alternative.
            found.extend(
                (!expectation.contains("any(")).then(|| expectation.replace(&original, &changed)),
            );
        } else if call == "exists" {
            found.push(format!("eventually(that: {changed})"));
        }
    }
    found
}

#[test]
fn no_expectation_passes_with_a_misspelt_name() {
    let seed = usize::try_from(crate::size::seed()).expect("a small seed");
    let mut written = EXTRA.map(|text| ("stale-read".to_owned(), text.to_owned())).to_vec();
    for name in common::scenario_names() {
        let text = RepositoryFiles.read(&format!("scenarios/{name}.ron")).expect("a scenario");
        for expectation in &common::load_builtin_plan(&name).expect {
            written.push((
                name.clone(),
                text[expectation.span.start..expectation.span.end].to_owned(),
            ));
        }
    }
    let mut chosen = BTreeMap::<&str, Vec<String>>::new();
    for signature in CALLS {
        let signature: Vec<&str> = signature.split(' ').collect();
        let occurrences = written.iter().filter_map(|(name, text)| {
            let start = text
                .find(&format!("{}(", signature[0]))
                .filter(|start| !text[..*start].ends_with('_'))?;
            Some((name, mutants(&signature, text, start, seed)))
                .filter(|(_, found)| !found.is_empty())
        });
        let (name, found) = occurrences
            .cycle()
            .nth(seed * 37 % 1_009)
            .unwrap_or_else(|| panic!("no {signature:?}"));
        chosen.entry(name).or_default().extend(found);
    }
    let (mut passed, mut inconclusive) = (Vec::new(), 0);
    for (name, texts) in chosen {
        let file = format!("scenarios/{name}.ron");
        let accepted = texts.iter().filter_map(|text| {
            let mut plan =
                load(&[&file], &Overrides::default(), &WithExpectation(&file, text)).value?;
            Some((text, plan.expect.swap_remove(0)))
        });
        let (texts, expect): (Vec<_>, Vec<_>) = accepted.unzip();
        if texts.is_empty() {
            continue;
        }
        let plan = Plan { expect, ..Plan::clone(&common::load_builtin_plan(name)) };
        let verdict = Run::new(Arc::new(plan), RunOptions::default())
            .expect("a checked plan")
            .finish()
            .verdict;
        inconclusive += verdict.untested().count();
        let held = texts
            .iter()
            .enumerate()
            .filter(|(number, _)| verdict.expectation(*number) == VerdictStatus::Passed);
        passed.extend(held.map(|(_, text)| format!("{name}: {text}")));
    }
    assert!(passed.is_empty(), "seed {seed}:\n{}", passed.join("\n"));
    assert!(inconclusive >= 5, "only {inconclusive} misspelt names reached a verdict");
}
